//! Who has to sign a charter version: a quorum of the groups of the version before it, and one of its own.

use std::collections::BTreeSet;
use std::fmt;

use interlock_engine::charter::{Charter, CharterSignature, missing_groups};
use interlock_record::MemberId;
use serde::Serialize;
use toml_edit::value;

use super::edit::NextDocument;
use super::member::MemberLine;
use crate::clock::now;
use crate::exit::Failure;
use crate::output::counted;

/// The groups of one version that have signed.
#[derive(Debug, Serialize)]
pub(super) struct Signers {
    of_version: u32,
    needed: u32,
    signed: BTreeSet<String>,
    missing: BTreeSet<String>,
}

impl Signers {
    /// Who has signed `next`, of the version before it and of itself.
    pub(super) fn of(
        previous: &Charter,
        next: &Charter,
        signatures: &[CharterSignature],
    ) -> [Self; 2] {
        let [before, own] = missing_groups(previous, next, signatures);
        let of = |charter: &Charter, missing: BTreeSet<&str>| Self {
            of_version: charter.version,
            needed: charter.quorum,
            signed: charter
                .groups()
                .difference(&missing)
                .map(|group| (*group).to_owned())
                .collect(),
            missing: missing.into_iter().map(str::to_owned).collect(),
        };
        [of(previous, before), of(next, own)]
    }

    /// Whether that are enough.
    pub(super) fn suffice(&self) -> bool {
        self.signed.len() >= self.needed as usize
    }
}

impl fmt::Display for Signers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { of_version, needed, signed, missing } = self;
        let names = |groups: &BTreeSet<String>| {
            let groups: Vec<&str> = groups.iter().map(String::as_str).collect();
            if groups.is_empty() { "nobody".to_owned() } else { groups.join(", ") }
        };
        let needed = match needed {
            1 => "1 group needed has signed".to_owned(),
            more => format!("{more} groups needed have signed"),
        };
        let (count, signed, missing) = (signed.len(), names(signed), names(missing));
        write!(f, "of version {of_version}: {count} of {needed} ({signed}), not yet: {missing}")
    }
}

/// The groups that can sign for a version: one of their members has a governance key.
fn able(charter: &Charter) -> BTreeSet<&str> {
    let members = charter.active().filter(|(_, member)| member.governance_key.is_some());
    members.map(|(_, member)| member.group.as_str()).collect()
}

/// Whose signatures a version takes, in words.
pub(in crate::commands) fn needed(previous: &Charter, next: &Charter) -> String {
    let of = |charter: &Charter| {
        let groups: Vec<&str> = able(charter).into_iter().collect();
        (counted(charter.quorum, "group"), groups.join(", "))
    };
    let (before, own) = (of(previous), of(next));
    if before == own {
        return format!("{} of: {}", own.0, own.1);
    }
    format!(
        "{} of version {} ({}) and {} of version {} ({})",
        before.0, previous.version, before.1, own.0, next.version, own.1
    )
}

/// The version by which a new member would join.
///
/// # Errors
/// When the members would have to refuse it.
pub(in crate::commands) fn with_member(
    previous: &Charter,
    member: &MemberLine,
) -> anyhow::Result<Charter> {
    let mut next = NextDocument::after(previous)?;
    let now = now().to_string();
    next.set("issued_at", value(now.as_str()));
    next.set("effective_from", value(now));
    next.add_member(member)?;
    Charter::parse("the charter", &next.text()).map_err(|error| {
        Failure::bad_input(format!("the members would have to refuse this: {}", error.message))
            .into()
    })
}

/// Whether a version cannot hold without the signature of this member's group. Says beside whom; none: it can.
pub(in crate::commands) fn must_sign_beside(charter: &Charter, member: MemberId) -> Option<String> {
    let own = charter.group_of(member)?;
    let groups = able(charter);
    let must = groups.contains(own) && (2..=charter.quorum as usize).contains(&groups.len());
    let others: Vec<&str> = groups.into_iter().filter(|group| *group != own).collect();
    must.then(|| others.join(", "))
}
