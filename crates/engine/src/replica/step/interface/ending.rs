//! The end of a measure, and why it ended.

use interlock_record::{Measure, StatementId, Time};

/// Why a measure ended, in rising order of the remedy that a platform owes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum EndCause {
    /// What it rested on became too old, or expired.
    RanOut,
    /// A later flag took the place of one that it rested on.
    Replaced,
    /// Something got better: an identity or an income was verified.
    Cured,
    /// The debt was paid.
    Repaid,
    /// A flag was taken back for another reason.
    Withdrawn,
    /// An objection was made, and counts while it is looked into.
    Disputed,
    /// An objection was never answered.
    Unanswered,
    /// Many flags were recalled.
    Recalled,
    /// A flag was a mistake.
    Mistake,
    /// An objection was upheld.
    Upheld,
}

/// The end of a measure.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Ending {
    /// Why it ended.
    pub cause: EndCause,
    /// The flag that this is about, if it is one.
    pub flag: Option<StatementId>,
    /// Since when that measure, or a more severe one, had been in force; none: it never was.
    pub since: Option<Time>,
}

/// A restriction that rested on a mistake.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WrongfulMeasure {
    /// The measure that was enforced.
    pub measure: Measure,
    /// The time in the journal entry that lifted or eased it. With the measure, it identifies that entry.
    pub journaled_at: Time,
    /// When it was lifted or eased. This differs if the correction arrived with its erasure.
    pub lifted_at: Time,
    /// The cause is [`EndCause::Mistake`] or [`EndCause::Upheld`].
    pub ending: Ending,
    /// When the flag was taken back.
    pub corrected_at: Time,
}
