//! The result of checking a bundle.

use interlock_record::{
    ConsortiumId, Digest, FeedId, Measure, Position, Statement, StatementId, SubjectTag, Time,
};
use interlock_rules::timeline::Explanation;

use super::evaluate::claim_of;
use super::{check, file};
use crate::replica::Ineligible;

/// What no bundle can prove.
pub const CANNOT_SHOW: [&str; 4] = [
    "that nothing is missing: a withdrawal, a later flag, a dispute, a proof that a feed forked, or a \
     Seen to the contrary may have been left out; `interlock audit recompute` at a node checks the whole log",
    "that the node had not received more than it says it had at that moment",
    "that a record's count of flags fits statements of it that are not revealed here",
    "that its charter chain is the newest: a later version may have ended a feed",
];

/// Why a file is refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum VerifyError {
    /// It is not a bundle, or one of a newer version.
    #[error("unreadable: expected a bundle, got {what}")]
    Unreadable {
        /// What it is.
        what: &'static str,
    },
    /// Its digest does not match its bytes.
    #[error("the file is damaged or was changed: its digest does not match")]
    Damaged,
    /// Its encoding is not canonical.
    #[error("the bundle is not canonically encoded: it has an unknown or repeated field")]
    NotCanonical,
    /// It belongs to another consortium.
    #[error("the bundle belongs to consortium {found}, not to {expected}")]
    OtherConsortium {
        /// The one in the file.
        found: ConsortiumId,
        /// The expected one.
        expected: ConsortiumId,
    },
    /// One of its claims is not true.
    #[error("{place}: {why}")]
    Refused {
        /// Where.
        place: String,
        /// What is wrong.
        why: String,
    },
}

impl VerifyError {
    // By value, so that the many callers need no `&`.
    #[allow(clippy::needless_pass_by_value)]
    pub(super) fn at(place: impl ToString, why: impl ToString) -> Self {
        Self::Refused {
            place: place.to_string(),
            why: why.to_string(),
        }
    }

    /// A stable name.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Unreadable { .. } => "UNREADABLE",
            Self::Damaged => "DAMAGED",
            Self::NotCanonical => "NOT_CANONICAL",
            Self::OtherConsortium { .. } => "OTHER_CONSORTIUM",
            Self::Refused { .. } => "REFUSED",
        }
    }
}

/// The journal entry of the decision, at the node that exported the bundle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DecidingEntry {
    /// Its number.
    pub entry: u64,
    /// `ANNOUNCED`, `EFFECTIVE` or `REVISED`.
    pub kind: &'static str,
    /// The measure before.
    pub from: Measure,
    /// The measure from then on.
    pub to: Measure,
    /// When, by the timeline.
    pub changed_at: Time,
}

/// When the decision was taken, as claimed by the node that exported the bundle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DecisionMoment {
    /// The instant for which the decision is given.
    pub at: Time,
    /// How many records had arrived.
    pub arrivals: u64,
    /// The digest of the frontier.
    pub frontier: Digest,
    /// The journal entry; none: the bundle has the decision as of its export.
    pub entry: Option<DecidingEntry>,
}

/// How many groups confirm a record's place in its feed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Countersigned {
    /// How many groups other than its issuer's have named it or a later record of its branch.
    pub groups: u64,
    /// How many such groups there are.
    pub of: u64,
}

/// A statement of the bundle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BundleStatement {
    /// Its id.
    pub id: StatementId,
    /// Its position among all statements.
    pub position: Position,
    /// Its content.
    pub statement: Statement,
    /// Why it does not count, if so.
    pub ineligible: Option<Ineligible>,
    /// Whether the breaker held its record.
    pub held: bool,
    /// The groups that have seen its record.
    pub seen_by: Countersigned,
}

/// The decision that follows from the statements.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VerifiedDecision {
    /// Changes of the announced measure: when, from, to, because of which flags.
    pub transitions: Vec<(Time, Measure, Measure, Vec<StatementId>)>,
    /// Changes of the measure in force.
    pub effective: Vec<(Time, Measure)>,
    /// Announced at the instant.
    pub announced_now: Measure,
    /// In force at the instant.
    pub effective_now: Measure,
}

/// The result for a valid bundle.
#[derive(Debug, Clone)]
pub struct Verdict {
    /// The consortium.
    pub consortium: ConsortiumId,
    /// Whether the caller had given its id.
    pub consortium_checked: bool,
    /// The consortium's name, by its newest charter here.
    pub consortium_name: String,
    /// The newest charter version here.
    pub charter_version: u32,
    /// The subject.
    pub subject: SubjectTag,
    /// When the decision was taken.
    pub taken: DecisionMoment,
    /// Every statement, in their order.
    pub statements: Vec<BundleStatement>,
    /// The calculation at that instant: one account for each flag that counts, in order.
    pub explanation: Explanation,
    /// The decision.
    pub decided: VerifiedDecision,
    /// The forks that the bundle proves.
    pub forks: Vec<(FeedId, u64)>,
    /// From where on feeds were void, as claimed by the exporting node.
    pub voids: Vec<(FeedId, u64)>,
    /// How many signatures were checked.
    pub signatures: u32,
    /// Claims of the exporting node that the bundle does not prove.
    pub on_its_word: Vec<String>,
}

/// Checks a bundle. `expected` is the consortium that it must belong to; without it, the whole
/// consortium could be made up.
///
/// # Errors
/// [`VerifyError`] with the first thing that does not hold.
pub fn verify(bytes: &[u8], expected: Option<ConsortiumId>) -> Result<Verdict, VerifyError> {
    let bundle = file::open(bytes)?;
    let checked = check::check(&bundle, expected)?;

    let Some(claim) = &bundle.claim else {
        return Err(VerifyError::at("claim", "it is missing"));
    };
    if *claim != claim_of(&checked.decided, checked.verdict.taken.at) {
        return Err(VerifyError::at(
            "claim",
            "the statements do not lead to the claimed decision",
        ));
    }
    checked.check_entry()?;
    Ok(checked.verdict)
}
