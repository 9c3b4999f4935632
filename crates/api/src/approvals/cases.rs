//! Ties requests for approval to the people, flags and disputes that they are about.

use std::collections::BTreeSet;

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::PendingChangeRow;
use interlock_engine::replica::{SubjectEvidence, own_case_number};
use interlock_node::access::Caller;
use interlock_record::{Reason, Statement, StatementId, Time};
use interlock_wire::v1;
use interlock_wire::v1::Role;

use super::{Request, pending_statements, requests, retain_person};
use crate::ReadContext;
use crate::borrower::{Borrower, PersonEvidence};
use crate::responses::id_bytes;

/// The audit log's name for the answer to a dispute.
const RESOLVE: &str = "RESOLVE";

impl ReadContext {
    /// A person's flags that a request names, with their renewals and copies. Blocks.
    pub(crate) fn flags_of_request(
        &self,
        row: &PendingChangeRow,
        all: &PersonEvidence,
    ) -> Result<BTreeSet<StatementId>> {
        let mut ids = BTreeSet::new();
        for id in pending_statements(row).iter().filter_map(Statement::target) {
            for known in all.values() {
                let Some(index) = known.ids.flags.iter().position(|it| *it == id) else {
                    continue;
                };
                ids.extend(flags_of_case(known, index));
                for other in all.values() {
                    if let Some(copy) = copy_of_flag(self, known, index, other)? {
                        ids.extend(flags_of_case(other, copy));
                    }
                }
            }
        }
        Ok(ids)
    }
}

/// The pending requests on a person that the caller may see. Blocks.
pub(crate) fn approvals_of(
    context: &ReadContext,
    borrower: &Borrower,
    evidence: &PersonEvidence,
    caller: &Caller,
) -> Result<Vec<v1::Approval>> {
    let mut rows = requests(context)?;

    // A refusal of everything that the brake holds names nobody.
    let keeps_braked =
        |request: &mut Request| matches!(request, Request::Change(row) if row.change.keeps_braked);
    let mut of_brake: Vec<_> = rows.extract_if(.., keeps_braked).collect();
    retain_person(context, &mut rows, borrower)?;
    for tag in evidence.keys() {
        if !of_brake.is_empty()
            && context
                .queue_item_of(*tag, context.now())?
                .is_some_and(|item| item.braked)
        {
            rows.append(&mut of_brake);
        }
    }

    let mut approvals = Vec::new();
    for row in &rows {
        let mut approval = context.request(row, caller, 1)?;
        // Of several items, any may be about another person.
        if let Some(change) = approval.change.as_mut().filter(|it| it.item_count > 1) {
            change.items.clear();
        }
        if !approval.own && !caller.has_any(&[Role::Review]) {
            let may_see = approval
                .change
                .as_ref()
                .is_some_and(|change| could_repeat(caller, change));
            if !may_see {
                continue;
            }
            approval.why.clear();
        }

        if let (Request::Change(row), Some(change)) = (row, &mut approval.change) {
            let flags = context.flags_of_request(row, evidence)?;
            change.flags = id_bytes(&flags);
        }
        approvals.push(approval);
    }
    Ok(approvals)
}

/// Whether the caller made the request that an audit entry is about. Blocks.
pub(crate) fn is_requester(
    context: &ReadContext,
    caller: &Caller,
    entry: &v1::AuditEntry,
) -> Result<bool> {
    let request = context.audit_entry(entry.approval)?;
    Ok(caller.person() == Some(request.person.as_str()))
}

/// The one flag under another document that was signed for the same report of a loan.
fn copy_of_flag(
    context: &ReadContext,
    known: &SubjectEvidence,
    index: usize,
    other: &SubjectEvidence,
) -> Result<Option<usize>> {
    let named = &known.evidence.flags[index];
    let mut copies = Vec::new();
    for (place, flag) in other.evidence.flags.iter().enumerate() {
        let both = [named, flag];
        let [one, another] = both.map(|it| (it.position.member, it.observed_at, it.severity));
        if one == another
            && named.id_type != flag.id_type
            && both
                .iter()
                .all(|it| it.reason == Reason::Overdue && it.id_type.is_document())
            && context.own_case(known, index)? == context.own_case(other, place)?
        {
            copies.push(place);
        }
    }

    Ok(match copies[..] {
        [only] => Some(only),
        _ => None,
    })
}

/// Sets `pending_answer` in the disputes whose answer waits for a second person. Blocks.
pub(crate) fn add_pending_answers(
    context: &ReadContext,
    disputes: &mut [v1::OpenDispute],
    at: Time,
) -> Result<()> {
    for row in PendingChangeRow::pending(&context.store, at)? {
        for id in answered_by(&row) {
            let Some(open) = context.dispute_row_of(id, at)? else {
                continue;
            };

            // One answer closes the disputes under all of a loan's documents.
            let number = own_case_number(&context.store, id)?.unwrap_or_default();
            let documents = context.loan_identifiers(&number)?;
            let has_loan = |tag: &[u8]| {
                documents
                    .iter()
                    .flat_map(|document| &document.all)
                    .any(|known| known.0 == tag)
            };

            for dispute in disputes.iter_mut().filter(|it| it.own) {
                let is_same_loan = dispute.case_ref == number
                    && i64::from(dispute.reason) == i64::from(open.reason)
                    && has_loan(&dispute.subject)
                    && has_loan(&open.subject);
                if dispute.flag == open.flag || is_same_loan {
                    dispute.pending_answer = row.id;
                }
            }
        }
    }
    Ok(())
}

/// Whether the caller's roles would let them make the same request about the same flag.
fn could_repeat(caller: &Caller, change: &v1::PendingChange) -> bool {
    match change.act.as_str() {
        "DISPUTE" | RESOLVE => caller.has_any(&[Role::Dispute]),
        "WITHDRAW" | "FLAG_RAISED" | "LOAN_REINSTATED" => caller.has_any(&[Role::Flag]),
        _ => false,
    }
}

/// The flags, activities and entries at the counter whose disputes a request answers.
fn answered_by(row: &PendingChangeRow) -> Vec<StatementId> {
    let statements = pending_statements(row);
    let answers = statements
        .iter()
        .filter(|it| matches!(it, Statement::Resolve(_)));
    let entries = row
        .change
        .counter
        .iter()
        .filter(|it| it.act == RESOLVE)
        .flat_map(|it| &it.items);
    let entries = entries.filter_map(|it| StatementId::from_slice(&it.id));
    answers
        .filter_map(Statement::target)
        .chain(entries)
        .collect()
}

fn flags_of_case(known: &SubjectEvidence, index: usize) -> impl Iterator<Item = StatementId> {
    let named = &known.evidence.flags[index];
    let case = (named.position.member, named.reason, &named.case);
    let all = known.ids.flags.iter().zip(&known.evidence.flags);
    all.filter(move |(_, it)| (it.position.member, it.reason, &it.case) == case)
        .map(|(id, _)| *id)
}
