//! Describes a pending change to the person who has to approve it.

use std::collections::BTreeMap;
use std::time::Duration;

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::{ImportRow, PendingChangeRow, measure};
use interlock_engine::local::{Actor, IdentifierTags, ManualAction, RegistrationKind};
use interlock_engine::replica::{
    Action, CustomerDraft, CustomersChange, LoanReport, SaltedDraft, Seed, Write, own_case_number,
    subject_of,
};
use interlock_node::access::Caller;
use interlock_record::{Flag, Outcome, Statement, SubjectTag};
use interlock_wire::{timestamp, v1};
use tokio::time::timeout;
use tokio_stream::StreamExt as _;
use tonic::Status;

use super::approval_for;
use crate::ReadContext;
use crate::borrower::Borrower;
use crate::loans::loan_state;
use crate::platform::preview_recall;
use crate::responses::{id_type_number, measure_number, saturated, stored_time};

const CORRECTION: &str = "CORRECTION";
const REINSTATEMENT: &str = "REINSTATEMENT";
/// Clients wait 10 s for the request.
const MAX_COUNTING: Duration = Duration::from_secs(5);

/// An item, and the identifiers of the borrower that it is about.
type Item = (v1::PendingItem, Vec<IdentifierTags>);

/// A request with at most `limit` of its items, but without its requester.
pub(super) fn pending_change(
    context: &ReadContext,
    row: &PendingChangeRow,
    limit: usize,
) -> Result<v1::Approval> {
    let stored = &row.change;
    let write = change_of(row);
    let count = write.as_ref().map_or(0, Write::items)
        + stored.counter.as_ref().map_or(0, |it| it.items.len())
        + usize::from(stored.answer.is_some() || stored.confirmation.is_some())
        + usize::from(stored.confirmed_list.is_some());
    let import = stored
        .import
        .or(stored.undo)
        .map(|id| ImportRow::find(&context.store, id))
        .transpose()?;

    let mut items = Vec::new();
    for (mut item, identifiers) in pending_items(context, row, limit)? {
        if let Some(borrower) = borrower(identifiers) {
            item.subject = borrower.preferred().current.0.to_vec();
            if item.customers.is_empty() {
                item.customers = approval_for(context, Some(borrower))?.customers;
            }
        }
        items.push(item);
    }

    let change = v1::PendingChange {
        act: write.map_or_default(|it| it.name()),
        items,
        item_count: saturated(count),
        imported: import.flatten().map(|it| context.import(it)).transpose()?,
        takes_effect: row.is_dispute,
        recall: None,
        flags: Vec::new(),
    };
    let first = first_borrower(context, row)?;
    let borrower = if count == 1 { first } else { None };
    Ok(v1::Approval {
        change: Some(change),
        expires_at: stored_time(row.due_at),
        ..approval_for(context, borrower)?
    })
}

/// The ids of the requests that report a loan with `new_facts`, by loan number. Blocks.
pub(crate) fn pending_reinstatements(context: &ReadContext) -> Result<BTreeMap<String, u64>> {
    let mut requests = BTreeMap::new();
    for row in PendingChangeRow::pending(&context.store, context.now())? {
        if let Some(Write::Loans(batch)) = change_of(&row) {
            let reports = batch.reports.into_iter().filter(|it| it.new_facts);
            requests.extend(reports.map(|it| (it.loan, row.id)));
        }
    }
    Ok(requests)
}

/// The effect of request `id` if it is a recall, unless counting takes too long.
pub(super) async fn pending_recall(
    context: &ReadContext,
    id: u64,
) -> Result<Option<v1::RecallSummary>, Status> {
    let row = context.find_change(id).await?;
    let Some(Write::Statements { mut drafts, .. }) = row.as_ref().and_then(change_of) else {
        return Ok(None);
    };
    let Statement::Recall(recall) = drafts.swap_remove(0).statement else {
        return Ok(None);
    };
    let parts = preview_recall::preview(context, &Caller::require()?, recall);
    let mut summary = parts.filter_map(|part| part.map(|it| it.summary).transpose());
    timeout(MAX_COUNTING, summary.next())
        .await
        .ok()
        .flatten()
        .transpose()
}

pub(super) fn first_borrower(
    context: &ReadContext,
    row: &PendingChangeRow,
) -> Result<Option<Borrower>> {
    Ok(pending_items(context, row, 1)?
        .pop()
        .and_then(|(_, identifiers)| borrower(identifiers)))
}

fn pending_items(context: &ReadContext, row: &PendingChangeRow, limit: usize) -> Result<Vec<Item>> {
    match change_of(row) {
        Some(Write::Statements { drafts, .. }) => drafts
            .into_iter()
            .take(limit)
            .map(|it| pending_statement(context, it))
            .collect(),
        Some(Write::Loans(batch)) => batch
            .reports
            .into_iter()
            .take(limit)
            .map(|it| pending_report(context, it, batch.is_backfill))
            .collect(),
        Some(Write::Customers(CustomersChange::Add {
            customers, kind, ..
        })) => customers
            .into_iter()
            .take(limit)
            .map(|it| pending_customer(context, it, kind))
            .collect(),
        Some(Write::Customers(CustomersChange::Remove(references, _))) => {
            let removal = |reference: String| {
                let identifiers = registered_identifiers(context, &reference)?;
                let item = v1::PendingItem {
                    customers: vec![reference],
                    ..Default::default()
                };
                Ok((item, identifiers))
            };
            references.into_iter().take(limit).map(removal).collect()
        }
        Some(Write::Counter(write)) => {
            let items = write.items.into_iter().take(limit).map(|written| {
                let item = v1::PendingItem {
                    term: Outcome::Upheld.to_string(),
                    reference: written.loan.unwrap_or_default(),
                    issuer: context.me.to_string(),
                    ..Default::default()
                };
                let tag = SubjectTag::from_slice(&written.subject)
                    .map(|tag| IdentifierTags::of_tag(tag, None));
                (item, Vec::from_iter(tag))
            });
            Ok(items.collect())
        }
        Some(Write::Action {
            action: Action::Take { target, act, .. },
            ..
        }) if limit > 0 => {
            let mut item = v1::PendingItem::default();
            match act {
                ManualAction::Refuse { measure, .. } | ManualAction::Confirm { measure, .. } => {
                    item.measure = Some(measure_number(measure));
                }
                ManualAction::Lift(kind) => item.term = kind.name().into(),
                _ => {}
            }
            Ok(vec![(item, target.identifiers)])
        }
        Some(Write::ConfirmAbsences(edition)) if limit > 0 => {
            let item = v1::PendingItem {
                reference: edition.name,
                until: stored_time(edition.as_of),
                ..Default::default()
            };
            Ok(vec![(item, Vec::new())])
        }
        _ => Ok(Vec::new()),
    }
}

fn pending_statement(
    context: &ReadContext,
    SaltedDraft {
        statement,
        mut borrower,
        terms,
        ..
    }: SaltedDraft,
) -> Result<Item> {
    let mut item = v1::PendingItem::default();
    let mut subject = statement.subject();
    let mut id_type = None;

    if let Some(id) = statement.target()
        && let Some(tag) = subject_of(&context.store, id)?
    {
        subject = Some(tag);
        let known = context.evidence_on(tag)?.statements;
        if let Some(named) = known.iter().find(|it| it.id == id) {
            if let Statement::Flag(flag) = &named.statement {
                item = of_flag(flag);
                id_type = Some(flag.id_type);
            }
            item.issuer = named.position.member.to_string();
            if named.position.member == context.me {
                item.reference = own_case_number(&context.store, id)?.unwrap_or_default();
            }
        }
    }

    match statement {
        Statement::Flag(flag) => {
            item = v1::PendingItem {
                reference: flag.case_ref.clone().unwrap_or_default(),
                new_facts: terms.is_new,
                confidence: flag.confidence.into(),
                from: Some(timestamp(flag.observed_at)),
                until: flag.expires_at.map(timestamp),
                term: if flag.derived_from.is_empty() {
                    ""
                } else {
                    "ECHO"
                }
                .to_owned(),
                ..of_flag(&flag)
            };
        }
        Statement::Recall(recall) => {
            item.from = recall.from.map(timestamp);
            item.until = recall.to.map(timestamp);
            item.term = recall.cause.to_string();
            item.reference = recall.rule_version.unwrap_or_default();
            item.set_reason(recall.reason.map_or_default(Into::into));
        }
        Statement::Cure(cure) => {
            item.term = cure.kind.to_string();
            item.reference = cure.case_ref.unwrap_or_default();
        }
        Statement::Withdraw(it) => item.term = it.cause.to_string(),
        Statement::Dispute(dispute) => {
            item.term = dispute.ground.map_or_default(|it| it.to_string());
        }
        Statement::Resolve(it) => item.term = it.outcome.to_string(),
        Statement::Erase(it) => item.term = it.ground.to_string(),
        Statement::Receipt(it) => item.measure = Some(measure_number(it.measure)),
        Statement::Release(release) => {
            item.issuer = release.feed.member.to_string();
            item.reference = format!("#{}", release.sequence);
        }
        Statement::Activity(_) | Statement::Seen(_) => {}
    }

    if borrower.is_empty() {
        borrower.extend(subject.map(|tag| IdentifierTags::of_tag(tag, id_type)));
    }
    Ok((item, borrower))
}

fn pending_report(context: &ReadContext, report: LoanReport, is_backfill: bool) -> Result<Item> {
    let stored = context.loan_identifiers(&report.loan)?;
    let term = if report.correction {
        CORRECTION
    } else if report.reinstated_at.is_some() {
        REINSTATEMENT
    } else if is_backfill {
        "BACKFILL"
    } else {
        ""
    };
    let applied = measure_number(measure(report.state.applied_measure));
    let borrower = if report.borrower.is_empty() {
        stored.clone()
    } else {
        report.borrower
    };

    let item = v1::PendingItem {
        reference: report.loan,
        term: term.to_owned(),
        measure: report.state.status().is_in_arrears().then_some(applied),
        loan: Some(loan_state(&report.state)),
        // A report need not repeat every identifier, unless it is a correction.
        former_subject: omitted(
            if report.correction {
                &stored
            } else {
                &stored[..stored.len().min(1)]
            },
            &borrower,
        ),
        added_identifiers: added(&stored, &borrower),
        new_facts: report.new_facts,
        notice_ref: match report.state.notice {
            Some(notice) if report.new_facts => notice,
            _ => String::new(),
        },
        ..Default::default()
    };
    Ok((item, borrower))
}

fn pending_customer(
    context: &ReadContext,
    customer: CustomerDraft,
    kind: RegistrationKind,
) -> Result<Item> {
    let identifiers = customer.row().identifier_tags(context.epoch());
    let stored = registered_identifiers(context, &customer.reference)?;
    let item = v1::PendingItem {
        former_subject: omitted(&stored, &identifiers),
        added_identifiers: added(&stored, &identifiers),
        customers: vec![customer.reference],
        group: Some(customer.group),
        term: if kind == RegistrationKind::Correction {
            CORRECTION
        } else {
            ""
        }
        .to_owned(),
        ..Default::default()
    };
    Ok((item, identifiers))
}

fn registered_identifiers(context: &ReadContext, reference: &str) -> Result<Vec<IdentifierTags>> {
    Ok(context
        .customer(reference)?
        .unwrap_or_default()
        .identifier_tags(context.epoch()))
}

/// The statements that a request would sign.
pub(crate) fn pending_statements(row: &PendingChangeRow) -> Vec<Statement> {
    match change_of(row) {
        Some(Write::Statements { drafts, .. }) => {
            drafts.into_iter().map(|it| it.statement).collect()
        }
        _ => Vec::new(),
    }
}

/// The change, only to read it: its salts are not random.
pub(crate) fn change_of(row: &PendingChangeRow) -> Option<Write> {
    let mut write = row
        .change
        .change(row.id, Actor::node(), Seed::new([0; 32]))?;
    // To spare victim markers, a recall without a reason is stored as one recall for each other reason.
    if let Write::Statements { drafts, .. } = &mut write {
        drafts.dedup_by(
            |next, first| match (&mut first.statement, &next.statement) {
                (Statement::Recall(recall), Statement::Recall(_)) => {
                    recall.reason = None;
                    true
                }
                _ => false,
            },
        );
    }
    Some(write)
}

fn borrower(identifiers: Vec<IdentifierTags>) -> Option<Borrower> {
    (!identifiers.is_empty()).then(|| Borrower::stored(identifiers))
}

fn of_flag(flag: &Flag) -> v1::PendingItem {
    v1::PendingItem {
        reason: v1::Reason::from(flag.reason).into(),
        severity: v1::Severity::from(flag.severity).into(),
        measure: Some(measure_number(flag.applied_measure)),
        ..Default::default()
    }
}

/// The tag of the first old identifier that is not among the new ones.
fn omitted(old: &[IdentifierTags], new: &[IdentifierTags]) -> Vec<u8> {
    old.iter()
        .find(|it| !is_among(it, new))
        .map_or_default(|it| it.current.0.to_vec())
}

/// The types of the new identifiers that are not among the old ones.
fn added(old: &[IdentifierTags], new: &[IdentifierTags]) -> Vec<i32> {
    let added = new.iter().filter(|it| !is_among(it, old));
    added.map(|it| id_type_number(it.id_type)).collect()
}

fn is_among(identifier: &IdentifierTags, others: &[IdentifierTags]) -> bool {
    others
        .iter()
        .flat_map(|it| &it.all)
        .any(|tag| identifier.all.contains(tag))
}
