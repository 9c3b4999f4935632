//! What became of a statement that somebody asked this node to publish.

use interlock_record::{StatementId, Time};

use crate::ledger::rows::OutcomeRow;

/// What became of a statement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StatementOutcome {
    /// It is in a record, and counts.
    InEffect,
    /// It is in a record that the breaker holds.
    Held,
    /// It is in a record and means nothing: the feed's limit of statements a day is used up.
    OverDailyLimit,
    /// Nothing was written, because it would change nothing or only do harm.
    NoEffect {
        /// Why.
        why: NoEffect,
        /// The statement that stands instead, if one does.
        stands: Option<StatementId>,
    },
    /// Nothing was written: the breaker would hold it, and the caller did not want that.
    OverQuota {
        /// When there is room for it; none: never.
        room_at: Option<Time>,
    },
    /// Nothing was written, because the caller has left out something that the flag needs.
    Refused {
        /// Why.
        why: FlagRefusal,
        /// The signed flag that it would have replaced.
        stands: Option<StatementId>,
    },
}

/// Why a caller's flag is refused. The numbers are stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FlagRefusal {
    /// It has points, but would support no measure.
    NoAppliedMeasure = 1,
    /// It has no case number, so it may be about another problem than the flag that it would lower.
    WouldLower = 2,
}

/// Why a statement would have had no effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NoEffect {
    /// A later flag of the same request has its subject and reason.
    Repeated,
    /// The flag has expired, or is older than the policy lets flags live; a live one stands.
    Expired,
    /// The case was repaid after the ground of the flag was observed.
    Repaid,
    /// A dispute was upheld after the ground of the flag was observed.
    Upheld,
    /// A later flag has replaced the one to withdraw.
    Replaced,
    /// What is to be withdrawn was taken back before.
    TakenBack,
    /// The flag that stands was observed later, and is about the same case or at least as severe.
    Older,
    /// This member has recorded the application or loan before, with the same case number.
    Recorded,
    /// The loan's entry at the counter was erased.
    Erased,
    /// The flag's case has lost a dispute, and no person raises it with a new notice.
    Blocked,
}

const ALL: [NoEffect; 10] = [
    NoEffect::Repeated,
    NoEffect::Expired,
    NoEffect::Repaid,
    NoEffect::Upheld,
    NoEffect::Replaced,
    NoEffect::TakenBack,
    NoEffect::Older,
    NoEffect::Recorded,
    NoEffect::Erased,
    NoEffect::Blocked,
];
const HELD: u32 = 1;
const OVER_DAILY_LIMIT: u32 = 2;
/// Any refusal. [`OutcomeRow::refusal`] has the cause.
const REFUSED: u32 = 3;
/// The number of the first [`NoEffect`].
const NO_EFFECT: u32 = 16;

impl StatementOutcome {
    /// Whether the statement was refused, for the quota or another cause.
    pub const fn is_refused(&self) -> bool {
        matches!(self, Self::OverQuota { .. } | Self::Refused { .. })
    }

    /// Whether the flag needs something that only its caller can add, so that no approval would write it.
    pub const fn needs_caller(&self) -> bool {
        matches!(
            self,
            Self::Refused { .. }
                | Self::NoEffect {
                    why: NoEffect::Blocked,
                    ..
                }
        )
    }

    /// Why the flag was refused, if not for the quota.
    pub const fn flag_refusal(&self) -> Option<FlagRefusal> {
        match self {
            Self::Refused { why, .. } => Some(*why),
            _ => None,
        }
    }

    /// Its row for the statement at `index` of a request; none if it is in effect.
    pub(crate) fn row(&self, index: usize) -> Option<OutcomeRow> {
        let (code, stands, room_at) = match self {
            Self::InEffect => return None,
            Self::Held => (HELD, None, None),
            Self::OverDailyLimit => (OVER_DAILY_LIMIT, None, None),
            Self::OverQuota { room_at } => (REFUSED, None, *room_at),
            Self::Refused { stands, .. } => (REFUSED, *stands, None),
            Self::NoEffect { why, stands } => {
                let number = ALL.iter().position(|it| it == why).unwrap_or_default();
                (
                    NO_EFFECT + u32::try_from(number).unwrap_or_default(),
                    *stands,
                    None,
                )
            }
        };
        Some(OutcomeRow {
            index: u32::try_from(index).ok()?,
            code,
            stands: stands.map_or_default(StatementId::to_vec),
            room_at: room_at.map(Time::micros),
            refusal: self.flag_refusal().map_or(0, |why| why as u32),
        })
    }

    /// The outcomes of a request with so many statements.
    pub(crate) fn of_rows(rows: &[OutcomeRow], statements: usize) -> Vec<Self> {
        let mut outcomes = vec![Self::InEffect; statements];
        for row in rows {
            if let Some(outcome) = outcomes.get_mut(row.index as usize) {
                *outcome = Self::of_row(row);
            }
        }
        outcomes
    }

    pub(crate) fn of_row(row: &OutcomeRow) -> Self {
        let stands = StatementId::from_slice(&row.stands);
        let mut refusals = [FlagRefusal::NoAppliedMeasure, FlagRefusal::WouldLower].into_iter();
        if let Some(why) = refusals.find(|it| *it as u32 == row.refusal) {
            return Self::Refused { why, stands };
        }

        match row.code {
            HELD => Self::Held,
            OVER_DAILY_LIMIT => Self::OverDailyLimit,
            REFUSED => Self::OverQuota {
                room_at: row.room_at.and_then(Time::from_micros),
            },
            code => Self::NoEffect {
                why: ALL
                    .get(code.wrapping_sub(NO_EFFECT) as usize)
                    .copied()
                    .unwrap_or(NoEffect::TakenBack),
                stands,
            },
        }
    }
}

/// What a written statement left in place.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WriteWarning {
    /// The policy gives this kind of cure no effect.
    NoCureRule,
    /// The cure matched no flag. These cases of this member are open; an empty one is a flag without a case.
    NothingMatched(Vec<String>),
    /// The cure has no case, and left flags on an identifier that someone else also uses.
    SharedIdentifier {
        /// This member's open cases on that identifier.
        cases: Vec<String>,
        /// Whether the cure matched no flag elsewhere either.
        nothing_matched: bool,
    },
    /// The cure has no case, and lowered flags on a phone, card or device that may be another person's.
    /// These are this member's case numbers among them.
    CuredOnShared(Vec<String>),
    /// The withdrawn flag had been replaced by this one, which is still live.
    StillFlagged(StatementId),
    /// The flag's dispute is open until this deadline, although nothing in its scope counts.
    MootDispute(Time),
}
