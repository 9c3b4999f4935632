//! How far a charter version is from its two quorums: that of its predecessor, and its own.

use std::collections::BTreeSet;
use std::fmt;

use serde::Serialize;

use super::{Charter, CharterSignature, SignerKey};

/// The groups of one version that have signed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Signers {
    /// The version whose groups are counted.
    pub of_version: u32,
    /// The number of groups that must sign.
    pub needed: u32,
    /// The groups that have signed.
    pub signed: BTreeSet<String>,
    /// The groups that have not signed.
    pub missing: BTreeSet<String>,
}

impl Signers {
    /// The groups of `previous` that have signed `next`, and then those of `next`.
    pub fn of(previous: &Charter, next: &Charter, signatures: &[CharterSignature]) -> [Self; 2] {
        let valid = signatures
            .iter()
            .filter(|it| it.signer().counts(previous, next) && it.is_valid(&next.text));
        Self::of_keys(
            previous,
            next,
            &valid.map(CharterSignature::signer).collect(),
        )
    }

    /// The same, assuming that these keys have signed.
    pub fn of_keys(previous: &Charter, next: &Charter, keys: &BTreeSet<SignerKey>) -> [Self; 2] {
        [previous, next].map(|of| {
            let groups: BTreeSet<&str> = keys
                .iter()
                .filter_map(|it| it.group_in(of, previous, next))
                .collect();
            let (signed, missing): (BTreeSet<String>, BTreeSet<String>) = of
                .groups()
                .into_iter()
                .map(str::to_owned)
                .partition(|it| groups.contains(it.as_str()));
            Self {
                of_version: of.version,
                needed: of.quorum,
                signed,
                missing,
            }
        })
    }

    /// Whether they are a quorum.
    pub fn suffice(&self) -> bool {
        self.signed.len() >= self.needed as usize
    }
}

impl fmt::Display for Signers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            of_version,
            needed,
            signed,
            missing,
        } = self;
        let names = |groups: &BTreeSet<String>| {
            let groups: Vec<&str> = groups.iter().map(String::as_str).collect();
            if groups.is_empty() {
                "nobody".to_owned()
            } else {
                groups.join(", ")
            }
        };
        let needed = match needed {
            1 => "1 group needed has signed".to_owned(),
            more => format!("{more} groups needed have signed"),
        };
        let count = signed.len();
        let signed = names(signed);
        let missing = names(missing);
        write!(
            f,
            "of version {of_version}: {count} of {needed} ({signed}), not yet: {missing}"
        )
    }
}
