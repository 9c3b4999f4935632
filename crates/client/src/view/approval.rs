//! Manual actions that wait for a second person.

use interlock_record::{Measure, Time, hex};
use interlock_wire::v1;
use interlock_wire::v1::identifier::By;
use serde::Serialize;

use super::{ActKind, Term, time};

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
        let identifiers = approval.borrower.into_iter().flat_map(|it| it.identifiers);
        let subjects = identifiers.filter_map(|it| match it.by? {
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
        }
    }
}

impl From<v1::ListApprovalsResponse> for ApprovalPage {
    fn from(page: v1::ListApprovalsResponse) -> Self {
        let approvals = page.approvals.into_iter().map(Into::into).collect();
        Self { approvals, next_page: page.next_page, total: page.total }
    }
}
