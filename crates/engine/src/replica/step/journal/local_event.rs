//! Journal events of this node alone: applied measures, people's acts, measures that wait for a
//! person, and disputes.

use std::ops::RangeInclusive;

use interlock_record::{Measure, MemberId, Reason, StatementId, SubjectTag, Time};
use serde::Serialize;

use crate::ledger::rows::{JournalRow, measure};
use crate::local::{ActKind, AppliedReason, ManualAction};

/// The kinds of these entries in the journal.
pub(crate) const KINDS: RangeInclusive<u32> = 30..=39;
const APPLIED: u32 = 30;
const SIMULATED: u32 = 31;
const ACTED: u32 = 32;
const EXPIRED: u32 = 33;
const PROPOSED: u32 = 34;
const DISPUTE_OPENED: u32 = 35;
const DISPUTE_CLOSED: u32 = 36;
const SIMULATED_FLAG: u32 = 37;
const CUSTOMER: u32 = 38;
const BRAKED: u32 = 39;
/// The `reason` of a `CUSTOMER` row that is a change of measure. Any other is a registration.
const MEASURE_CHANGED: u32 = 1;

/// An event of this node alone. It serialises as the `detail` of `WatchJournal`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum LocalEvent {
    /// What this member applies to a subject has changed.
    Applied {
        /// The subject.
        subject: SubjectTag,
        /// The measure before.
        from: Measure,
        /// The measure from then on.
        to: Measure,
        /// When.
        at: Time,
        /// Why it is that.
        because: AppliedReason,
    },
    /// What this member would apply, if nothing were simulated, has changed.
    Simulated {
        /// The subject.
        subject: SubjectTag,
        /// The measure before.
        from: Measure,
        /// The measure from then on.
        to: Measure,
        /// When.
        at: Time,
    },
    /// A person acted on a subject.
    Acted {
        /// The act: a stable name.
        #[serde(skip)]
        act: &'static str,
        /// The subject.
        subject: SubjectTag,
        /// Which measure it is about.
        measure: Measure,
        /// When it ends, if it has a time limit.
        until: Option<Time>,
        /// Its entry in the audit log.
        audit: u64,
    },
    /// An act has ended by time.
    Expired {
        /// What kind of act.
        kind: ActKind,
        /// The subject.
        subject: SubjectTag,
        /// Which measure it was about.
        measure: Measure,
        /// When.
        at: Time,
    },
    /// A measure waits for a person.
    Proposed {
        /// The subject.
        subject: SubjectTag,
        /// The measure.
        measure: Measure,
        /// Since when it is announced.
        #[serde(rename = "since")]
        at: Time,
    },
    /// A dispute was opened, and its deadline runs.
    DisputeOpened {
        /// The subject.
        subject: SubjectTag,
        /// Who must answer.
        issuer: MemberId,
        /// The reason of the disputed flags.
        reason: Reason,
        /// The latest flag of the disputed case; `None` if the stored entry lacks it.
        flag: Option<StatementId>,
        /// Since when.
        #[serde(rename = "since")]
        at: Time,
        /// When the flags lapse unless it is answered before.
        deadline: Time,
    },
    /// A dispute was closed.
    DisputeClosed {
        /// The subject.
        subject: SubjectTag,
        /// Who had to answer.
        issuer: MemberId,
        /// The reason of the disputed flags.
        reason: Reason,
        /// The latest flag of the disputed case; `None` if the stored entry lacks it.
        flag: Option<StatementId>,
        /// When.
        at: Time,
        /// How.
        end: DisputeEnd,
    },
    /// A simulated flag was raised: it is not signed and stays at this node.
    SimulatedFlag {
        /// Its id, by which it can be withdrawn at this node.
        #[serde(rename = "statement")]
        id: StatementId,
        /// The subject.
        subject: SubjectTag,
    },
    /// A subject to which a measure is applied became an identifier of a customer, or is none any more.
    Customer {
        /// The subject.
        subject: SubjectTag,
        /// The platform's own reference of the customer.
        #[serde(rename = "customer")]
        reference: String,
        /// What is applied to the subject.
        measure: Measure,
        /// Whether he is a customer now.
        #[serde(skip)]
        is_added: bool,
        /// When.
        at: Time,
    },
    /// A customer's measure has changed in a way that the events of the customer's tags do not show.
    CustomerApplied {
        /// The deciding tag.
        subject: SubjectTag,
        /// The customer's reference.
        #[serde(rename = "customer")]
        reference: String,
        /// The measure before.
        from: Measure,
        /// The measure from then on.
        to: Measure,
        /// When.
        at: Time,
    },
    /// The brake began to make measures wait for a person.
    Braked {
        /// The first subject that waits.
        subject: SubjectTag,
        /// The measure.
        measure: Measure,
        /// Since when it would be applied.
        at: Time,
    },
}

/// How a dispute ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum DisputeEnd {
    /// Its issuer answered.
    Answered,
    /// The issuer did not answer in time: the flags have lapsed.
    Lapsed,
}

impl DisputeEnd {
    /// A stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Answered => "ANSWERED",
            Self::Lapsed => "LAPSED",
        }
    }
}

impl LocalEvent {
    /// A stable name of what happened.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Applied { .. } => "DECISION_APPLIED",
            Self::Simulated { .. } => "DECISION_SIMULATED",
            Self::Acted { act, .. } => act,
            Self::Expired { .. } => "LOCAL_EXPIRED",
            Self::Proposed { .. } => "PROPOSED",
            Self::DisputeOpened { .. } => "DISPUTE_OPENED",
            Self::DisputeClosed { .. } => "DISPUTE_CLOSED",
            Self::SimulatedFlag { .. } => "FLAG_SIMULATED",
            Self::Customer { is_added: true, .. } => "CUSTOMER_ADDED",
            Self::Customer {
                is_added: false, ..
            } => "CUSTOMER_REMOVED",
            Self::CustomerApplied { .. } => "CUSTOMER_APPLIED",
            Self::Braked { .. } => "BRAKE_ENGAGED",
        }
    }

    pub(crate) fn to_row(&self) -> JournalRow {
        let about = |kind, subject: SubjectTag| JournalRow {
            kind,
            subject: subject.to_vec(),
            ..JournalRow::default()
        };
        let change = |kind, subject, to: Measure, at: Time| JournalRow {
            to: to.number().into(),
            at: at.micros(),
            ..about(kind, subject)
        };
        let dispute =
            |kind, subject, issuer: MemberId, reason: Reason, flag: Option<StatementId>| {
                JournalRow {
                    member: issuer.to_string(),
                    reason: reason.number().into(),
                    statement: flag.map_or_default(StatementId::to_vec),
                    ..about(kind, subject)
                }
            };

        match *self {
            Self::Applied {
                subject,
                from,
                to,
                at,
                because,
            } => JournalRow {
                from: from.number().into(),
                code: because.name().to_owned(),
                ..change(APPLIED, subject, to, at)
            },
            Self::Simulated {
                subject,
                from,
                to,
                at,
            } => JournalRow {
                from: from.number().into(),
                ..change(SIMULATED, subject, to, at)
            },
            Self::Acted {
                act,
                subject,
                measure,
                until,
                audit,
            } => JournalRow {
                to: measure.number().into(),
                until: until.map(Time::micros),
                sequence: audit,
                code: act.to_owned(),
                ..about(ACTED, subject)
            },
            Self::Expired {
                kind,
                subject,
                measure,
                at,
            } => JournalRow {
                code: kind.name().to_owned(),
                ..change(EXPIRED, subject, measure, at)
            },
            Self::Proposed {
                subject,
                measure,
                at,
            } => change(PROPOSED, subject, measure, at),
            Self::DisputeOpened {
                subject,
                issuer,
                reason,
                flag,
                at,
                deadline,
            } => JournalRow {
                at: at.micros(),
                until: Some(deadline.micros()),
                ..dispute(DISPUTE_OPENED, subject, issuer, reason, flag)
            },
            Self::DisputeClosed {
                subject,
                issuer,
                reason,
                flag,
                at,
                end,
            } => JournalRow {
                at: at.micros(),
                code: end.name().to_owned(),
                ..dispute(DISPUTE_CLOSED, subject, issuer, reason, flag)
            },
            Self::SimulatedFlag { id, subject } => JournalRow {
                statement: id.to_vec(),
                ..about(SIMULATED_FLAG, subject)
            },
            Self::Customer {
                subject,
                ref reference,
                measure,
                is_added,
                at,
            } => JournalRow {
                own: is_added,
                code: reference.clone(),
                ..change(CUSTOMER, subject, measure, at)
            },
            Self::CustomerApplied {
                subject,
                ref reference,
                from,
                to,
                at,
            } => JournalRow {
                from: from.number().into(),
                own: true,
                reason: MEASURE_CHANGED,
                code: reference.clone(),
                ..change(CUSTOMER, subject, to, at)
            },
            Self::Braked {
                subject,
                measure,
                at,
            } => change(BRAKED, subject, measure, at),
        }
    }

    pub(crate) fn of(row: &JournalRow) -> Option<Self> {
        let subject = SubjectTag::from_slice(&row.subject)?;
        let at = || Time::from_micros(row.at);
        let from = measure(row.from);
        let to = measure(row.to);
        let reason = || Reason::from_number(row.reason);
        Some(match row.kind {
            APPLIED => {
                let mut grounds = AppliedReason::ALL.iter().copied();
                let because = grounds.find(|because| because.name() == row.code)?;
                Self::Applied {
                    subject,
                    from,
                    to,
                    at: at()?,
                    because,
                }
            }
            SIMULATED => Self::Simulated {
                subject,
                from,
                to,
                at: at()?,
            },
            ACTED => Self::Acted {
                act: ManualAction::NAMES
                    .into_iter()
                    .find(|name| *name == row.code)?,
                subject,
                measure: to,
                until: row.until.and_then(Time::from_micros),
                audit: row.sequence,
            },
            EXPIRED => {
                let kind = ActKind::ALL
                    .iter()
                    .copied()
                    .find(|kind| kind.name() == row.code)?;
                Self::Expired {
                    kind,
                    subject,
                    measure: to,
                    at: at()?,
                }
            }
            PROPOSED => Self::Proposed {
                subject,
                measure: to,
                at: at()?,
            },
            DISPUTE_OPENED => Self::DisputeOpened {
                subject,
                issuer: row.member.parse().ok()?,
                reason: reason()?,
                flag: StatementId::from_slice(&row.statement),
                at: at()?,
                deadline: row.until.and_then(Time::from_micros)?,
            },
            DISPUTE_CLOSED => {
                let ends = [DisputeEnd::Answered, DisputeEnd::Lapsed];
                Self::DisputeClosed {
                    subject,
                    issuer: row.member.parse().ok()?,
                    reason: reason()?,
                    flag: StatementId::from_slice(&row.statement),
                    at: at()?,
                    end: ends.into_iter().find(|end| end.name() == row.code)?,
                }
            }
            SIMULATED_FLAG => Self::SimulatedFlag {
                id: StatementId::from_slice(&row.statement)?,
                subject,
            },
            CUSTOMER if row.reason == MEASURE_CHANGED => Self::CustomerApplied {
                subject,
                reference: row.code.clone(),
                from,
                to,
                at: at()?,
            },
            CUSTOMER => Self::Customer {
                subject,
                reference: row.code.clone(),
                measure: to,
                is_added: row.own,
                at: at()?,
            },
            BRAKED => Self::Braked {
                subject,
                measure: to,
                at: at()?,
            },
            _ => return None,
        })
    }
}
