//! The caller's own requests for approval, and how they ended.

use std::collections::VecDeque;

use interlock_engine::ledger::Result;
use interlock_node::access::Caller;
use interlock_record::{Span, Time};
use interlock_wire::v1;
use tonic::Status;

use super::follower::Progress;
use crate::approvals::{audited_request, own_approvals};
use crate::responses::{instant, person_or_account};
use crate::{CaseworkService, ReadContext, read_store};

/// How long a decided request is listed.
const LISTED_FOR: Span = Span::from_days(14);
/// The most decided requests in a response.
const MAX_LISTED: usize = 1_000;
/// The most decided requests that are remembered, of all requesters together.
const MAX_REMEMBERED: usize = 100_000;
/// The audit entries that end a request.
const OUTCOMES: [&str; 5] = [
    "APPROVAL_GRANTED",
    "APPROVAL_REJECTED",
    "APPROVAL_EXPIRED",
    "APPROVAL_DROPPED",
    "APPROVAL_TIMED_OUT",
];

/// The recent audit entries that ended a request, oldest first.
#[derive(Debug, Default)]
pub(super) struct DecidedRequests(VecDeque<DecidedRequest>);

#[derive(Debug)]
struct DecidedRequest {
    number: u64,
    at: Time,
    /// The requester's `AuditEntry.by` and `AuditEntry.person`.
    by: String,
    person: String,
}

impl DecidedRequests {
    /// Takes the next entry of the audit log. Blocks.
    pub(super) fn add(&mut self, entry: &v1::AuditEntry, context: &ReadContext) -> Result<()> {
        if !OUTCOMES.contains(&entry.act.as_str()) {
            return Ok(());
        }
        let start = context.now().minus(LISTED_FOR);
        if let Some(at) = instant(entry.at).filter(|at| *at >= start) {
            let v1::AuditEntry { by, person, .. } = context.audit_entry(entry.approval)?;
            self.0.push_back(DecidedRequest {
                number: entry.number,
                at,
                by,
                person,
            });
        }
        while self.0.len() > MAX_REMEMBERED || self.0.front().is_some_and(|it| it.at < start) {
            self.0.pop_front();
        }
        Ok(())
    }

    /// The numbers of the entries on the caller's requests, newest first, and one more than is listed.
    pub(super) fn of(&self, caller: &Caller, now: Time) -> Vec<u64> {
        let recent = self
            .0
            .iter()
            .rev()
            .take_while(|it| it.at >= now.minus(LISTED_FOR));
        let own = recent.filter(|it| match it.person.as_str() {
            "" => caller.name() == it.by.split(": ").next(),
            person => caller.person() == Some(person),
        });
        own.map(|it| it.number).take(MAX_LISTED + 1).collect()
    }
}

impl CaseworkService {
    pub(super) async fn own_requests(&self) -> Result<v1::ListOwnRequestsResponse, Status> {
        let caller = Caller::require()?;
        let (audit, progress) = self.summaries.audit.read(self).await?;
        let numbers = audit.decisions.of(&caller, self.now());
        drop(audit);

        read_store(self, move |this| {
            let mut decided = Vec::new();
            for number in numbers.iter().take(MAX_LISTED) {
                let entry = this.audit_entry(*number)?;
                decided.push(v1::DecidedRequest {
                    request: Some(visible(audited_request(&this, entry.approval)?, &caller)),
                    by: person_or_account(&entry),
                    outcome: entry.act,
                    withdrawn: entry.withdrawn,
                    why: entry.why,
                    at: entry.at,
                });
            }

            let pending = own_approvals(&this, &caller)?.into_iter();
            Ok(v1::ListOwnRequestsResponse {
                pending: pending.map(|it| visible(it, &caller)).collect(),
                decided,
                more: progress == Progress::Behind || numbers.len() > MAX_LISTED,
            })
        })
        .await
    }
}

/// Leaves out what the caller's roles could not read elsewhere.
fn visible(mut request: v1::Approval, caller: &Caller) -> v1::Approval {
    if let Some(change) = &mut request.change {
        change.imported = None;
    }
    if !caller.may_look_up() {
        request.borrower = None;
        request.customers.clear();
        request.requested_effect = Some(v1::EffectSummary {
            measures_hidden: true,
            ..Default::default()
        });
    }
    request
}
