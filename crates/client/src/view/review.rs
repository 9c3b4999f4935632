//! People's part: the queue, their acts, disputes, the audit log.

use std::fmt;

use interlock_record::{DisputeGround, IdType, Measure, Reason, Time, hex};
use interlock_wire::v1;
use serde::{Serialize, Serializer};

use super::{ActKind, FlagView, SubjectView, Term, some, time, views};

/// A measure that waits for a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct QueueView {
    /// The subject's tag.
    pub subject: String,
    /// The measure concerned.
    pub measure: Term<Measure>,
    /// When it began.
    pub since: Option<Time>,
    /// The measure in force, which follows after the notice delay.
    pub effective: Term<Measure>,
    /// The measure to enforce at this member.
    pub apply: Term<Measure>,
    /// The flags on the subject.
    pub flags: Vec<FlagView>,
    /// The total number of flags.
    pub flag_count: u32,
    /// The platform's references of the customers whose identifier it is.
    pub customers: Vec<String>,
    /// Whether it waits because of the brake.
    pub braked: bool,
}

/// An act that was done.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ActView {
    /// The number of its audit log entry.
    pub audit: u64,
    /// The resulting decision.
    pub decision: SubjectView,
    /// Whether an earlier call with this idempotency key did the work.
    pub repeated_request: bool,
}

/// What people did about one subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LocalView {
    /// The subject's tag.
    pub subject: String,
    /// The manual actions on the subject.
    pub acts: Vec<LocalActView>,
}

/// An act that is kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LocalActView {
    /// Its kind.
    pub kind: ActKind,
    /// The measure concerned.
    pub measure: Term<Measure>,
    /// When it happened.
    pub at: Option<Time>,
    /// When it ends, unless new evidence arrives.
    pub until: Option<Time>,
    /// Who did it.
    pub by: String,
    /// The reason they gave.
    pub why: String,
    /// The number of its audit log entry.
    pub audit: u64,
    /// Whether it gives way to FREEZE or more, because it had no second approval.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub yields: bool,
}

/// An open dispute.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct DisputeView {
    /// The subject's tag.
    pub subject: String,
    /// The member that reported it.
    pub issuer: String,
    /// The reported reason. An application or loan has none, which is `-` in JSON.
    #[serde(serialize_with = "reason_or_dash")]
    pub reason: Option<Term<Reason>>,
    /// When it began.
    pub since: Option<Time>,
    /// When the issuer must have answered.
    pub deadline: Option<Time>,
    /// The time left until the deadline.
    pub left_seconds: i64,
    /// The id of the disputed statement.
    pub flag: String,
    /// Whether this member must answer.
    pub own: bool,
    /// The issuer's case number, or its digest.
    pub case_ref: String,
    /// What the borrower says is wrong.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ground: Option<Term<DisputeGround>>,
    /// The other cases that UPHELD or a missed deadline would also end.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub other_cases: Vec<FlaggedCaseView>,
    /// Whether nothing that it covers counts any more, even as history.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub moot: bool,
    /// Set if it is about the use of a phone, card or device in the application `case_ref`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shared_id_type: Option<Term<IdType>>,
}

/// A case with a live flag.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct FlaggedCaseView {
    /// The flag's id.
    pub flag: String,
    /// This member's case number, if there is one.
    pub case_ref: String,
    /// Whether the borrower has disputed this case too.
    pub disputed: bool,
}

impl From<v1::FlaggedCase> for FlaggedCaseView {
    fn from(case: v1::FlaggedCase) -> Self {
        Self {
            flag: hex(&case.flag),
            case_ref: case.case_ref,
            disputed: case.disputed,
        }
    }
}

impl fmt::Display for FlaggedCaseView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let note = if self.disputed {
            " (also disputed)"
        } else {
            ""
        };
        match self.case_ref.as_str() {
            "" => write!(f, "flag {}{note}", self.flag),
            case => write!(f, "{case:?}{note}"),
        }
    }
}

/// One entry of the audit log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct AuditView {
    /// The entry's number.
    pub number: u64,
    /// When it happened.
    pub at: Option<Time>,
    /// Who did it.
    pub by: String,
    /// The caller's user id, for calls over the Unix socket.
    pub uid: Option<u32>,
    /// The name of the action.
    pub act: String,
    /// The subject's tag.
    pub subject: Option<String>,
    /// The action's arguments.
    pub detail: String,
    /// The reason they gave.
    pub why: String,
    /// The entry's hash in the chain.
    pub hash: String,
    /// The person whom the node authenticated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub person: Option<String>,
    /// The measure concerned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub measure: Option<Term<Measure>>,
    /// When the exemption or override ends.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<Time>,
    /// The request for approval that it is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub approval: Option<u64>,
    /// The statement that was signed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub statement: Option<String>,
    /// The import that it belongs to.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub import: Option<u64>,
    /// The action that this request is for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requested: Option<String>,
    /// Whether the requester has rejected their own request.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub withdrawn: bool,
    /// A customer's new group.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// The references of the customers that it is about.
    #[serde(skip)]
    pub customers: Vec<String>,
    /// Who approved the request.
    #[serde(skip)]
    pub approved_by: Option<String>,
}

impl From<v1::QueueItem> for QueueView {
    fn from(item: v1::QueueItem) -> Self {
        Self {
            subject: hex(&item.subject),
            measure: Term::from_wire(item.measure),
            since: time(item.since),
            effective: Term::from_wire(item.effective),
            apply: Term::from_wire(item.apply),
            flags: views(item.flags),
            flag_count: item.flag_count,
            customers: item
                .customers
                .into_iter()
                .map(|customer| customer.reference)
                .collect(),
            braked: item.braked,
        }
    }
}

impl From<v1::ActResponse> for ActView {
    fn from(response: v1::ActResponse) -> Self {
        Self {
            audit: response.audit,
            decision: response.decision.unwrap_or_default().into(),
            repeated_request: response.repeated_request,
        }
    }
}

impl From<v1::LocalPart> for LocalView {
    fn from(part: v1::LocalPart) -> Self {
        Self {
            subject: hex(&part.subject),
            acts: views(part.acts),
        }
    }
}

impl From<v1::LocalAct> for LocalActView {
    fn from(act: v1::LocalAct) -> Self {
        Self {
            kind: act.kind().into(),
            measure: Term::from_wire(act.measure),
            at: time(act.at),
            until: time(act.until),
            by: act.by,
            why: act.why,
            audit: act.audit,
            yields: act.yields,
        }
    }
}

impl From<v1::OpenDispute> for DisputeView {
    fn from(dispute: v1::OpenDispute) -> Self {
        Self {
            subject: hex(&dispute.subject),
            issuer: dispute.issuer,
            reason: Term::optional(dispute.reason),
            since: time(dispute.since),
            deadline: time(dispute.deadline),
            left_seconds: dispute.left_seconds,
            flag: hex(&dispute.flag),
            own: dispute.own,
            case_ref: dispute.case_ref,
            ground: Term::optional(dispute.ground),
            other_cases: views(dispute.other_cases),
            moot: dispute.moot,
            shared_id_type: Term::optional(dispute.shared_id_type),
        }
    }
}

impl From<v1::AuditEntry> for AuditView {
    fn from(entry: v1::AuditEntry) -> Self {
        Self {
            number: entry.number,
            at: time(entry.at),
            by: entry.by,
            uid: entry.uid,
            act: entry.act,
            subject: some(hex(&entry.subject)),
            detail: entry.detail,
            why: entry.why,
            hash: hex(&entry.hash),
            person: some(entry.person),
            measure: entry.measure.map(Term::from_wire),
            until: time(entry.until),
            approval: Some(entry.approval).filter(|id| *id != 0),
            statement: some(hex(&entry.statement)),
            import: Some(entry.import_id).filter(|id| *id != 0),
            requested: some(entry.requested),
            withdrawn: entry.withdrawn,
            group: entry.group,
            customers: entry.customers,
            approved_by: some(entry.approved_by),
        }
    }
}

#[expect(
    clippy::ref_option,
    clippy::trivially_copy_pass_by_ref,
    reason = "serde's signature"
)]
fn reason_or_dash<S: Serializer>(reason: &Option<Term<Reason>>, to: S) -> Result<S::Ok, S::Error> {
    to.serialize_str(&reason.map_or("-".into(), Term::name))
}

/// The result of verifying the audit log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct AuditVerdict {
    /// Whether the hash chain is intact.
    pub verified: bool,
    /// The number of entries.
    pub entries: u64,
    /// The hash of the log's last entry.
    pub head_hash: String,
    /// Where the chain breaks.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub broken: Option<String>,
}
