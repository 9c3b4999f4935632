//! Statements: flags, withdrawals, disputes and so on, with the limits of their fields. The engine
//! decides who may publish which, and what they do.
//!
//! A statement has one canonical encoding. Every other encoding is inert ([`Inert::NotCanonical`]):
//! it may have a field that this node does not know and a newer one does, and the two would decide
//! differently.

mod codec;
mod error;

pub use error::{Inert, StatementError};

use crate::{
    ActivityKind, CureKind, Digest, DisputeGround, EraseGround, FeedId, IdType, Measure, Outcome,
    Reason, RecordId, Severity, StatementId, SubjectTag, Time, WithdrawCause, limits,
};

/// A statement of a member.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Statement {
    /// Evidence against a subject.
    Flag(Flag),
    /// A flag, cure or activity of one's own counts for nothing from here on.
    Withdraw(Withdraw),
    /// Withdraws many flags of one's own at once.
    Recall(Recall),
    /// A borrower objects to a flag or an activity.
    Dispute(Dispute),
    /// The issuer of the flag or activity answers the objection.
    Resolve(Resolve),
    /// The subject's situation has improved.
    Cure(Cure),
    /// The measure that this member has enforced.
    Receipt(Receipt),
    /// Which heads this member knows.
    Seen(Seen),
    /// Ends the hold of a record.
    Release(Release),
    /// Ends every effect of a statement and has its content destroyed.
    Erase(Erase),
    /// A subject applied for credit, or got it.
    Activity(Activity),
}

/// Evidence against a subject. A later flag of the same issuer, subject and reason replaces it; under a policy of
/// version 2 only one of the same case.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Flag {
    /// The subject.
    pub subject: SubjectTag,
    /// Which kind of identifier the tag was made from.
    pub id_type: IdType,
    /// Why it was raised.
    pub reason: Reason,
    /// How grave it is within its reason.
    pub severity: Severity,
    /// How sure the issuer is, in percent, 1 to 100.
    pub confidence: u8,
    /// What the issuer itself does about the subject.
    pub applied_measure: Measure,
    /// When it was observed; not after the record's time.
    pub observed_at: Time,
    /// When it ends by itself.
    pub expires_at: Option<Time>,
    /// Digest of the evidence, which stays with the issuer.
    pub evidence_digest: Option<Digest>,
    /// The issuer's rule or model that raised it: 1 to 64 bytes, no control characters.
    pub rule_version: Option<String>,
    /// The issuer's own reference: 1 to 128 bytes, no control characters.
    pub case_ref: Option<String>,
    /// The flags this one merely repeats, at most 16; with any, it is no witness.
    pub derived_from: Vec<StatementId>,
}

/// A flag, cure or activity of one's own counts for nothing from here on.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Withdraw {
    /// The flag, cure or activity.
    pub statement: StatementId,
    /// Why.
    pub cause: WithdrawCause,
}

/// Withdraws every earlier flag of the issuer's own that all given selectors name; with none
/// given, every earlier flag of its own.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Recall {
    /// Flags not before this time.
    pub from: Option<Time>,
    /// Flags before this time; later than `from`.
    pub to: Option<Time>,
    /// Flags raised by this rule version.
    pub rule_version: Option<String>,
    /// Flags for this reason.
    pub reason: Option<Reason>,
    /// Why.
    pub cause: WithdrawCause,
}

/// A borrower disputes a flag or an activity. The dispute covers the flag's case under policy
/// version 3, and its whole identity under older versions.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Dispute {
    /// The flag or activity.
    pub flag: StatementId,
    /// What the borrower says is wrong; from rules 3 on.
    pub ground: Option<DisputeGround>,
}

/// The issuer of the flag or activity answers the objection.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Resolve {
    /// The flag or activity.
    pub flag: StatementId,
    /// The answer.
    pub outcome: Outcome,
}

/// The subject's situation has improved.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Cure {
    /// The subject.
    pub subject: SubjectTag,
    /// What has improved.
    pub kind: CureKind,
    /// The one case of its issuer's that it touches: 1 to 128 bytes, no control characters; from rules 2 on. None: all
    /// flags that the policy names.
    pub case_ref: Option<String>,
}

/// What its issuer saw a subject do; from rules 2 on. It accuses nobody.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Activity {
    /// The subject.
    pub subject: SubjectTag,
    /// Which kind of identifier the tag was made from.
    pub id_type: IdType,
    /// What it did.
    pub kind: ActivityKind,
    /// When; not after the record's time.
    pub observed_at: Time,
    /// The issuer's own reference: 1 to 128 bytes, no control characters.
    pub case_ref: Option<String>,
    /// The same at all lenders that the subject reached at once, through a marketplace: 1 to 64 bytes, no control
    /// characters.
    pub journey: Option<String>,
}

impl Activity {
    /// The first version of the charter's rules that knows them.
    pub const SINCE_RULES: u32 = 2;
}

/// The measure that this member has enforced, and the flags that led to it.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Receipt {
    /// The subject.
    pub subject: SubjectTag,
    /// The measure.
    pub measure: Measure,
    /// The flags it was done for, at most 16.
    pub caused_by: Vec<StatementId>,
}

/// The last record known of one feed.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct SeenHead {
    /// The feed.
    pub feed: FeedId,
    /// The record's sequence number, from 1.
    pub sequence: u64,
    /// The record.
    pub id: RecordId,
}

/// Which heads this member knows.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Seen {
    /// The heads, 1 to 16.
    pub heads: Vec<SeenHead>,
}

/// Ends the hold of a record that exceeded its feed's quota.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Release {
    /// The record's feed.
    pub feed: FeedId,
    /// The record's sequence number, from 1.
    pub sequence: u64,
}

/// Ends every effect of a statement and has its content destroyed.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Erase {
    /// The flag, dispute, cure or receipt.
    pub statement: StatementId,
    /// On what ground.
    pub ground: EraseGround,
}

impl Statement {
    /// The name of the statement's kind, as the documents write it in small letters.
    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Flag(_) => "flag",
            Self::Withdraw(_) => "withdraw",
            Self::Recall(_) => "recall",
            Self::Dispute(_) => "dispute",
            Self::Resolve(_) => "resolve",
            Self::Cure(_) => "cure",
            Self::Receipt(_) => "receipt",
            Self::Seen(_) => "seen",
            Self::Release(_) => "release",
            Self::Erase(_) => "erase",
            Self::Activity(_) => "activity",
        }
    }

    /// The subject that the statement itself names.
    pub const fn subject(&self) -> Option<SubjectTag> {
        match self {
            Self::Flag(flag) => Some(flag.subject),
            Self::Cure(cure) => Some(cure.subject),
            Self::Receipt(receipt) => Some(receipt.subject),
            Self::Activity(activity) => Some(activity.subject),
            Self::Withdraw(_)
            | Self::Recall(_)
            | Self::Dispute(_)
            | Self::Resolve(_)
            | Self::Seen(_)
            | Self::Release(_)
            | Self::Erase(_) => None,
        }
    }

    /// The one statement that this statement is about.
    pub const fn target(&self) -> Option<StatementId> {
        match self {
            Self::Withdraw(withdraw) => Some(withdraw.statement),
            Self::Dispute(dispute) => Some(dispute.flag),
            Self::Resolve(resolve) => Some(resolve.flag),
            Self::Erase(erase) => Some(erase.statement),
            Self::Flag(_)
            | Self::Recall(_)
            | Self::Cure(_)
            | Self::Receipt(_)
            | Self::Seen(_)
            | Self::Release(_)
            | Self::Activity(_) => None,
        }
    }

    /// The oldest rules of a charter under which the statement means anything.
    pub fn since_rules(&self) -> u32 {
        match self {
            Self::Flag(flag) => flag.id_type.since_rules().max(flag.reason.since_rules()),
            Self::Recall(Recall {
                reason: Some(reason),
                ..
            }) => reason.since_rules(),
            Self::Dispute(Dispute {
                ground: Some(_), ..
            }) => DisputeGround::SINCE_RULES,
            Self::Activity(_) => Activity::SINCE_RULES,
            Self::Cure(Cure {
                case_ref: Some(_), ..
            })
            | Self::Resolve(Resolve {
                outcome: Outcome::Corrected,
                ..
            }) => 2,
            _ => 1,
        }
    }

    /// The statement's bytes.
    ///
    /// # Errors
    /// When a field is out of range (the error names it) or the whole is too long. That a flag's
    /// `observed_at` is not after its record's time cannot be checked here.
    pub fn encode(&self) -> Result<Vec<u8>, StatementError> {
        self.check()?;
        let bytes = codec::to_bytes(self);
        if bytes.len() > limits::MAX_STATEMENT_BYTES {
            return Err(StatementError::TooLong { bytes: bytes.len() });
        }
        Ok(bytes)
    }

    /// Decodes a statement under these rules of the charter, in a record of this time.
    ///
    /// # Errors
    /// When the bytes are inert, for good and at every node.
    pub fn decode(bytes: &[u8], rules: u32, record_time: Time) -> Result<Self, Inert> {
        if bytes.len() > limits::MAX_STATEMENT_BYTES {
            return Err(Inert::TooLong);
        }
        Self::read(codec::Read::new(bytes), rules, record_time)
    }

    /// As [`Statement::decode`], and whether the bytes are one of the flags that a header counts: a
    /// flag in its canonical encoding, whatever its length and the values of its fields.
    pub(crate) fn decode_counted(
        bytes: &[u8],
        rules: u32,
        record_time: Time,
    ) -> (Result<Self, Inert>, bool) {
        let read = codec::Read::new(bytes);
        let is_flag = read.is_flag();
        if bytes.len() > limits::MAX_STATEMENT_BYTES {
            return (Err(Inert::TooLong), is_flag);
        }
        (Self::read(read, rules, record_time), is_flag)
    }

    /// Decodes bytes that this node has decoded and stored before, without checking the fields
    /// again; `None` if they are damaged.
    pub fn reread(bytes: &[u8]) -> Option<Self> {
        codec::reread(bytes)
    }

    fn read(read: codec::Read, rules: u32, record_time: Time) -> Result<Self, Inert> {
        let statement = read.statement(rules)?;
        statement.check().map_err(|error| match error {
            StatementError::OutOfRange { field, .. } => Inert::OutOfRange { field },
            StatementError::TooLong { .. } => Inert::TooLong,
        })?;
        let observed_at = match &statement {
            Self::Flag(flag) => Some(flag.observed_at),
            Self::Activity(activity) => Some(activity.observed_at),
            _ => None,
        };
        if observed_at.is_some_and(|at| at > record_time) {
            return Err(Inert::OutOfRange {
                field: "observed_at",
            });
        }
        Ok(statement)
    }

    /// Whether the bytes are a flag in its canonical encoding, whatever its length and the values
    /// of its fields. A header counts these.
    pub fn is_flag_bytes(bytes: &[u8]) -> bool {
        codec::Read::new(bytes).is_flag()
    }

    /// Whether the bytes of a statement are an activity, by their first one: there is only one encoding.
    pub fn is_activity_bytes(bytes: &[u8]) -> bool {
        bytes.first() == Some(&codec::ACTIVITY_BEGINS)
    }

    /// Checks every field against its range.
    fn check(&self) -> Result<(), StatementError> {
        match self {
            Self::Flag(flag) => {
                require(
                    (1..=limits::MAX_CONFIDENCE).contains(&flag.confidence),
                    "confidence",
                    "1 to 100",
                )?;
                check_rule_version(flag.rule_version.as_deref())?;
                check_case_ref(flag.case_ref.as_deref())?;
                check_list("derived_from", flag.derived_from.len())
            }
            Self::Recall(recall) => {
                check_rule_version(recall.rule_version.as_deref())?;
                let in_order = match (recall.from, recall.to) {
                    (Some(from), Some(to)) => from < to,
                    _ => true,
                };
                require(in_order, "to", "a time later than from")
            }
            Self::Receipt(receipt) => check_list("caused_by", receipt.caused_by.len()),
            Self::Seen(seen) => {
                check_list("heads", seen.heads.len())?;
                require(!seen.heads.is_empty(), "heads", "at least one head")?;
                seen.heads
                    .iter()
                    .try_for_each(|head| check_place(head.feed, head.sequence))
            }
            Self::Release(release) => check_place(release.feed, release.sequence),
            Self::Cure(cure) => check_case_ref(cure.case_ref.as_deref()),
            Self::Activity(activity) => {
                check_case_ref(activity.case_ref.as_deref())?;
                require(
                    is_short_text(activity.journey.as_deref(), limits::MAX_JOURNEY_BYTES),
                    "journey",
                    "1 to 64 bytes without control characters",
                )
            }
            Self::Withdraw(_) | Self::Dispute(_) | Self::Resolve(_) | Self::Erase(_) => Ok(()),
        }
    }
}

/// The error that names `field`, unless `holds`.
const fn require(
    holds: bool,
    field: &'static str,
    expected: &'static str,
) -> Result<(), StatementError> {
    if holds {
        Ok(())
    } else {
        Err(StatementError::OutOfRange { field, expected })
    }
}

fn check_list(field: &'static str, len: usize) -> Result<(), StatementError> {
    require(len <= limits::MAX_LIST, field, "at most 16 entries")
}

fn check_rule_version(text: Option<&str>) -> Result<(), StatementError> {
    require(
        is_short_text(text, limits::MAX_RULE_VERSION_BYTES),
        "rule_version",
        "1 to 64 bytes without control characters",
    )
}

fn check_case_ref(text: Option<&str>) -> Result<(), StatementError> {
    require(
        is_short_text(text, limits::MAX_CASE_REF_BYTES),
        "case_ref",
        "1 to 128 bytes without control characters",
    )
}

fn check_place(feed: FeedId, sequence: u64) -> Result<(), StatementError> {
    require(feed.number.0 >= 1, "feed", "a feed number from 1")?;
    require(sequence >= 1, "sequence", "a sequence number from 1")
}

/// Whether a text is left out, or neither empty nor too long and fit to be shown on a terminal.
fn is_short_text(text: Option<&str>, max_bytes: usize) -> bool {
    text.is_none_or(|text| {
        !text.is_empty() && text.len() <= max_bytes && !text.chars().any(char::is_control)
    })
}

#[cfg(test)]
mod tests;
