//! Flags and disputes with what became of them.

use interlock_client::view::{EndedBecause, FlagView, Standing, Term, time};
use interlock_client::{IdType, Reason, Time, v1};
use interlock_i18n::{Message, msg};
use interlock_record::{DisputeGround, Outcome, hex};
use serde::{Serialize, Serializer};

/// A flag and what became of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct FlagHistory {
    /// The flag.
    #[serde(flatten)]
    pub flag: FlagView,
    /// Its issuer's name.
    pub issuer_name: String,
    /// This member's reference of the notice to the borrower.
    pub notice_ref: String,
    /// When it was withdrawn or recalled, or ended by a dispute.
    pub taken_back_at: Option<Time>,
    /// Why.
    pub taken_back_because: Option<EndedBecause>,
    /// Whether it was only simulated at this node.
    pub simulated: bool,
    /// The references of the customers that it is about.
    #[serde(skip)]
    pub customers: Vec<String>,
}

/// A dispute from its opening to its end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Dispute {
    /// The subject's tag.
    pub subject: String,
    /// Who must answer; empty for other lenders' applications and loans.
    pub issuer_name: String,
    /// Whether this member must answer.
    pub own: bool,
    /// Whether this member opened it.
    pub opened_here: bool,
    /// The disputed flag's reason; `None` for applications and loans.
    pub reason: Option<Term<Reason>>,
    /// How many applications and loans it stands for.
    pub activities: u32,
    /// The identifier's type, if it is about the uses of a phone, card or device.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shared_id_type: Option<Term<IdType>>,
    /// The case number, if it is this member's.
    pub case_ref: String,
    /// What the borrower says is wrong.
    pub ground: Option<Term<DisputeGround>>,
    /// When it opened.
    pub since: Option<Time>,
    /// When the answer is or was due.
    pub deadline: Option<Time>,
    /// When it closed.
    pub closed_at: Option<Time>,
    /// Its state now.
    pub result: DisputeResult,
    /// Whether it is unanswered, and nothing that it covers counts, or counted at its deadline.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub moot: bool,
    /// The id of the flag that it named, if it named one.
    #[serde(skip)]
    pub flag: Vec<u8>,
}

impl Dispute {
    /// What it is about, in plain words.
    pub fn about(&self) -> Message {
        match (self.reason, self.shared_id_type) {
            (Some(reason), _) => msg!(report_reason, reason),
            (None, Some(id_type)) => {
                msg!(
                    report_disputed_identifier,
                    identifier = msg!(notice_identifier, id_type)
                )
            }
            (None, None) => msg!(report_disputed_activities, count = self.activities),
        }
    }

    /// Its state in plain words.
    pub fn state(&self) -> Message {
        if self.result == DisputeResult::Undisclosed {
            return msg!(report_dispute_undisclosed);
        }
        let result = if self.moot {
            "MOOT".to_owned()
        } else {
            self.result.to_string()
        };
        msg!(report_dispute_result, result)
    }
}

/// The state of a dispute. In JSON: `OPEN`, `LAPSED`, `UNDISCLOSED`, or the name of the answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DisputeResult {
    /// The answer is still due.
    Open,
    /// The deadline passed without an answer.
    Lapsed,
    /// The dispute of a phone, card or device has ended. The counter does not disclose the answers.
    Undisclosed,
    /// It was answered in time.
    Answered(Term<Outcome>),
}

impl std::fmt::Display for DisputeResult {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Open => f.write_str("OPEN"),
            Self::Lapsed => f.write_str("LAPSED"),
            Self::Undisclosed => f.write_str("UNDISCLOSED"),
            Self::Answered(outcome) => outcome.fmt(f),
        }
    }
}

impl Serialize for DisputeResult {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl FlagHistory {
    /// Whether the flag counts, or why not, in plain words.
    pub fn state(&self) -> Message {
        let standing = match self.flag.standing {
            _ if self.simulated => "SIMULATED",
            _ if self.flag.is_history() => "HISTORY",
            Standing::Counts if self.flag.cured == 0 => "CURED",
            Standing::Counts if self.flag.disputed_since.is_some() => "DISPUTED",
            standing => standing.name(),
        };
        msg!(report_standing, standing)
    }
}

impl From<v1::FlagHistory> for FlagHistory {
    fn from(history: v1::FlagHistory) -> Self {
        let taken_back_because = history
            .taken_back_at
            .map(|_| history.taken_back_because().into());
        let flag = history.flag.unwrap_or_default();
        Self {
            notice_ref: flag.notice_ref.clone(),
            flag: flag.into(),
            issuer_name: history.issuer_name,
            taken_back_at: time(history.taken_back_at),
            taken_back_because,
            simulated: history.simulated,
            customers: history.customers,
        }
    }
}

impl From<v1::DisputeHistory> for Dispute {
    fn from(dispute: v1::DisputeHistory) -> Self {
        Self {
            subject: hex(&dispute.subject),
            issuer_name: dispute.issuer_name,
            own: dispute.own,
            opened_here: dispute.opened_here,
            reason: Term::optional(dispute.reason),
            activities: dispute.activities,
            shared_id_type: Term::optional(dispute.shared_id_type),
            case_ref: dispute.case_ref,
            ground: Term::optional(dispute.ground),
            since: time(dispute.since),
            deadline: time(dispute.deadline),
            closed_at: time(dispute.closed_at),
            moot: dispute.moot,
            flag: dispute.flag,
            result: match (Term::optional(dispute.outcome), dispute.closed_at) {
                (Some(outcome), _) => DisputeResult::Answered(outcome),
                (None, Some(_)) if dispute.shared_id_type != 0 && !dispute.own => {
                    DisputeResult::Undisclosed
                }
                (None, Some(_)) => DisputeResult::Lapsed,
                (None, None) => DisputeResult::Open,
            },
        }
    }
}
