//! Manual actions that wait for a second person.

use interlock_record::{IdType, Measure, Reason, Severity, Time, hex};
use interlock_wire::v1;
use interlock_wire::v1::identifier::By;
use serde::Serialize;

use super::{
    ActKind, ImportView, LoanStateView, RecallView, Term, UndoPreviewView, some, time, views,
};

/// A request for approval.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ApprovalView {
    /// The request's id.
    pub id: u64,
    /// An exemption or an override.
    pub kind: ActKind,
    /// Whether it lifts the action, instead of taking it.
    pub lift: bool,
    /// The cap of an exemption, or the measure of an override.
    pub measure: Term<Measure>,
    /// When the action would end.
    pub until: Option<Time>,
    /// The person's tags; empty if the request named a customer.
    pub subjects: Vec<String>,
    /// The references of the customers that it concerns.
    pub customers: Vec<String>,
    /// Who requested it.
    pub requested_by: String,
    /// The requester's reason.
    pub why: String,
    /// When it was requested.
    pub requested_at: Option<Time>,
    /// When it expires without an answer.
    pub expires_at: Option<Time>,
    /// Whether the caller's own token requested it.
    pub own: bool,
    /// The write, unless it is an exemption or an override.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub change: Option<PendingChangeView>,
}

/// A write that waits because of `strict_four_eyes`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PendingChangeView {
    /// Its name in the audit log.
    pub act: String,
    /// Its first statements, loans or customers.
    pub items: Vec<PendingItemView>,
    /// How many there are.
    pub item_count: u32,
    /// The import to admit or to undo.
    pub import: Option<ImportView>,
    /// Whether it takes effect, instead of expiring, if nobody answers.
    pub takes_effect: bool,
    /// What a recall would change, if the request was selected by its id.
    pub recall: Option<RecallView>,
    /// What an undo would change. It takes a call of its own, so the caller has to set it.
    pub undo: Option<UndoPreviewView>,
}

/// One statement, loan report or customer. [`v1::PendingItem`] describes the fields.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[expect(missing_docs, reason = "the fields are those of the API")]
pub struct PendingItemView {
    pub subject: String,
    pub former_subject: String,
    pub customers: Vec<String>,
    pub reference: String,
    pub issuer: String,
    pub reason: Option<Term<Reason>>,
    pub severity: Option<Term<Severity>>,
    pub measure: Option<Term<Measure>>,
    pub confidence: Option<u32>,
    pub from: Option<Time>,
    pub until: Option<Time>,
    pub term: String,
    pub loan: Option<LoanStateView>,
    pub group: Option<String>,
    pub added_identifiers: Vec<Term<IdType>>,
    pub new_facts: bool,
    /// The new notice of a reinstatement.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub notice_ref: Option<String>,
}

impl From<v1::PendingChange> for PendingChangeView {
    fn from(
        v1::PendingChange {
            act,
            items,
            item_count,
            imported,
            takes_effect,
            recall,
            ..
        }: v1::PendingChange,
    ) -> Self {
        let items = items.into_iter().map(|it| PendingItemView {
            subject: hex(&it.subject),
            former_subject: hex(&it.former_subject),
            customers: it.customers,
            reference: it.reference,
            issuer: it.issuer,
            reason: Term::optional(it.reason),
            severity: Term::optional(it.severity),
            measure: it.measure.map(Term::from_wire),
            confidence: Some(it.confidence).filter(|percent| *percent != 0),
            from: time(it.from),
            until: time(it.until),
            term: it.term,
            loan: it.loan.map(Into::into),
            group: it.group,
            added_identifiers: Term::all(&it.added_identifiers),
            new_facts: it.new_facts,
            notice_ref: some(it.notice_ref),
        });
        Self {
            act,
            items: items.collect(),
            item_count,
            import: imported.map(Into::into),
            takes_effect,
            recall: recall.map(Into::into),
            undo: None,
        }
    }
}

/// One page of the pending requests.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ApprovalPage {
    /// The requests on this page, the oldest first.
    pub approvals: Vec<ApprovalView>,
    /// The token of the next page; empty on the last.
    pub next_page: String,
    /// How many are pending in all.
    pub total: u64,
}

impl From<v1::Approval> for ApprovalView {
    fn from(approval: v1::Approval) -> Self {
        let kind = approval.kind().into();
        let subjects = approval
            .borrower
            .into_iter()
            .flat_map(|it| it.identifiers)
            .filter_map(|it| match it.by? {
                By::Tag(tag) => Some(hex(&tag)),
                By::Value(_) => None,
            });
        Self {
            id: approval.id,
            kind,
            lift: approval.lift,
            measure: Term::from_wire(approval.measure),
            until: time(approval.until),
            subjects: subjects.collect(),
            customers: approval.customers,
            requested_by: approval.requested_by,
            why: approval.why,
            requested_at: time(approval.requested_at),
            expires_at: time(approval.expires_at),
            own: approval.own,
            change: approval.change.map(Into::into),
        }
    }
}

impl From<v1::ListApprovalsResponse> for ApprovalPage {
    fn from(page: v1::ListApprovalsResponse) -> Self {
        Self {
            approvals: views(page.approvals),
            next_page: page.next_page,
            total: page.total,
        }
    }
}
