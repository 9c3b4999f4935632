//! Charter versions whose rules this program does not know. It cannot tell what they say, but it can
//! tell that they hold: from the signatures of the version before.

use std::collections::BTreeSet;

use crate::text::parse_toml;
use interlock_record::{Digest, Time, saturating_u32};

use super::{
    Charter, Charters, MAX_CHARTER_BYTES, NEWEST_CHARTER_RULES, SignedCharter, Status, id_of,
};

/// A version that a quorum has signed and whose rules are newer than those that this program knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "charter version {version} has rules {rules}, and this program knows no rules after {}: upgrade the program. Until then it accepts no record that was made under this version",
    NEWEST_CHARTER_RULES
)]
pub struct UnreadableCharter {
    /// Its hash.
    pub id: Digest,
    /// The version.
    pub version: u32,
    /// The version of its rules.
    pub rules: u32,
    /// When it was written, by its author's clock: no record under it is older.
    pub issued_at: Time,
}

/// What every version says, whatever its rules are.
struct Outline {
    version: u32,
    rules: u32,
    previous: Digest,
    issued_at: Time,
}

impl Outline {
    fn read(text: &str) -> Option<Self> {
        let outline = parse_toml("charter", text, |table| {
            let mut number = |key| table.require(key)?.whole(1..=u64::from(u32::MAX));
            let version = number("version")?;
            let rules = number("rules")?;
            let outline = Self {
                version: saturating_u32(version),
                rules: saturating_u32(rules),
                previous: table.require("previous")?.parse()?,
                issued_at: table.require("issued_at")?.parse()?,
            };
            table.take_rest();
            Ok(outline)
        });
        outline.ok()
    }
}

impl UnreadableCharter {
    /// Whether it keeps `next` from being applied, because that resolves neither it nor a known fork.
    pub fn overtakes(&self, next: &Charter, known: &Charters) -> bool {
        !next.resolves.contains(&self.id) && known.rivals().is_none()
    }

    /// Reads a version that this program cannot parse. None if newer rules are not the reason, or if
    /// no quorum of the version before it, which `known` finds, has signed it.
    pub(super) fn read<'a>(
        signed: &SignedCharter,
        known: impl FnOnce(&Digest) -> Option<&'a Charter>,
    ) -> Option<Self> {
        let text = &signed.document;
        if text.len() > MAX_CHARTER_BYTES {
            return None;
        }
        let Outline {
            version,
            rules,
            previous,
            issued_at,
        } = Outline::read(text)?;
        let previous = known(&previous)?;
        let is_next = previous.version.checked_add(1) == Some(version);
        let holds = is_next && rules > NEWEST_CHARTER_RULES && has_quorum(previous, signed);
        holds.then(|| Self {
            id: id_of(text),
            version,
            rules,
            issued_at,
        })
    }
}

/// Whether enough groups of `previous` have signed the version after it. The keys that the new version
/// names are not known, so a recovery key counts like the governance key that it may replace.
fn has_quorum(previous: &Charter, signed: &SignedCharter) -> bool {
    let group = |signature: &super::CharterSignature| {
        let member = previous.members.get(&signature.member)?;
        let is_named = [member.governance_key, member.recovery_key].contains(&Some(signature.key));
        let counts = member.status == Status::Active && is_named;
        (counts && signature.is_valid(&signed.document)).then_some(member.group.as_str())
    };
    let groups: BTreeSet<&str> = signed.signatures.iter().filter_map(group).collect();
    groups.len() >= previous.quorum as usize
}
