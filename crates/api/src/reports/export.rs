//! The rows of the exports.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{CheckPage, CheckRow, DecisionRow, LocalRow, PackedLoanRow};
use interlock_engine::ledger::{Column, LedgerError, Row, reference_of_key};
use interlock_node::checks::recorded_check;
use interlock_record::{Span, SubjectTag};
use interlock_wire::{ErrorReason, refusal, v1};
use prost_types::Timestamp;
use tokio_stream::StreamExt as _;
use tonic::Status;

use super::Period;
use super::audit_search::AuditSearch;
use super::history::{flag_histories, involving_me};
use super::scan::{ROWS_PER_STEP, Scanner, chunked};
use crate::borrower::Borrower;
use crate::queries::absent::ReportSchedule;
use crate::queries::arrears::ArrearsReader;
use crate::queries::journal_stream::Messages;
use crate::responses::instant;
use crate::{ReadContext, SubjectScan, decode_row, read_for_stream, responses};

type Part = v1::ExportResponse;

pub(super) async fn decisions(scanner: Scanner<Part>) -> Result<Part, Status> {
    let scan = SubjectScan::new(&scanner.context.store, Column::Decisions, ROWS_PER_STEP);
    let read = |context: &ReadContext, rows: &[Row]| {
        let mut found = Vec::new();
        for (key, value) in rows {
            if let Some(subject) = SubjectTag::from_slice(key) {
                found.extend(exported_decision(context, subject, &decode_row(value)?)?);
            }
        }
        Ok(found)
    };
    scanner.list(scan, |part| &mut part.decisions, read).await
}

pub(super) async fn customers(scanner: Scanner<Part>) -> Result<Part, Status> {
    let scan = SubjectScan::customers(&scanner.context.store, ROWS_PER_STEP);
    let read = |context: &ReadContext, rows: &[Row]| {
        let mut found = Vec::new();
        for reference in rows.iter().filter_map(|(key, _)| reference_of_key(key)) {
            found.extend(exported_customer(context, reference)?);
        }
        Ok(found)
    };
    scanner.list(scan, |part| &mut part.decisions, read).await
}

pub(super) async fn flags(scanner: Scanner<Part>, period: Period) -> Result<Part, Status> {
    let scan = SubjectScan::new(&scanner.context.store, Column::Evidence, ROWS_PER_STEP);
    let read = move |context: &ReadContext, rows: &[Row]| {
        let mut found = Vec::new();
        for subject in involving_me(context, rows) {
            let (subject, known) = subject?;
            let customers = context.references(subject)?;
            let own = flag_histories(context, subject, &known)?
                .into_iter()
                .filter(|history| {
                    history.flag.as_ref().is_some_and(|flag| {
                        flag.issuer == context.me.as_str() && is_within(flag.time, period)
                    })
                });
            found.extend(own.map(|flag| v1::FlagHistory {
                customers: customers.clone(),
                ..flag
            }));
        }
        Ok(found)
    };
    scanner.list(scan, |part| &mut part.flags, read).await
}

pub(super) async fn stale_loans(
    scanner: Scanner<Part>,
    with_disputed: bool,
    report_interval: Option<Span>,
) -> Result<Part, Status> {
    let Some(reader) = ArrearsReader::new(&scanner.context) else {
        return Ok(Part::default());
    };

    let context = scanner.context.clone();
    let schedule = read_for_stream(move || ReportSchedule::read(&context, report_interval)).await?;

    // The loans that are listed for other reasons than their flags' age. They may be listed for that too.
    let loans = SubjectScan::loans(&scanner.context.store, ROWS_PER_STEP);
    let found = scanner.rows(
        loans,
        (Vec::new(), schedule),
        |context, (found, schedule), rows| {
            for (_, value) in rows {
                let PackedLoanRow(row) = decode_row(value)?;
                found.extend(context.unreported_arrears(&row, schedule)?);
            }
            Ok(Vec::new())
        },
    );
    let mut others = BTreeMap::new();
    for (stale, flagged_at) in found.await?.0 {
        others.insert(stale.loan.clone(), reader.with_dates(stale, flagged_at));
    }
    if with_disputed {
        let context = scanner.context.clone();
        for disputed in read_for_stream(move || context.disputed_loans()).await? {
            let standing = disputed.standing;
            others
                .entry(disputed.loan.clone())
                .or_insert(disputed)
                .standing = standing;
        }
    }

    let sent = scanner.rows(
        reader.scan(),
        (reader, BTreeSet::new(), others),
        |_, (reader, seen, others), rows| {
            let mut found = reader.stale_loans(rows)?;
            found.retain(|it| seen.insert(it.loan.clone()));
            for stale in &mut found {
                let other = others.remove(&stale.loan).unwrap_or_default();
                stale.standing = other.standing;
                stale.absence = other.absence;
                stale.report_due_at = other.report_due_at;
            }
            Ok(chunked(found, |part| &mut part.stale_loans))
        },
    );
    let (_, _, others) = sent.await?;

    let rest: Vec<_> = others.into_values().collect();
    scanner
        .send_list(rest, |part| &mut part.stale_loans)
        .await?;
    Ok(Part::default())
}

pub(super) async fn checks(scanner: Scanner<Part>, period: Period) -> Result<Part, Status> {
    scanner.context.checks.flush(&scanner.context.writer).await;
    let sent = scanner.repeat(Some(Vec::<u8>::new()), move |context, next| {
        let page = CheckPage::read(&context.store, &next.take()?);
        Some(page.map(|page| {
            *next = page.next;
            let rows = page
                .tags
                .into_values()
                .flat_map(|it| CheckRow::current(it, context.now()));
            let found = rows
                .map(|it| recorded_check(&it))
                .filter(|it| is_within(it.at, period));
            chunked(found.collect(), |part: &mut Part| &mut part.checks)
        }))
    });
    sent.await.map(|_| Part::default())
}

pub(super) async fn audit(scanner: Scanner<Part>, search: AuditSearch) -> Result<Part, Status> {
    let scan = SubjectScan::new(&scanner.context.store, Column::Audit, ROWS_PER_STEP);
    let sent = scanner.rows(scan, search, |context, search, rows| {
        let found = rows
            .iter()
            .filter_map(|row| search.select(context, row).transpose());
        Ok(chunked(found.collect::<Result<_, _>>()?, |part| {
            &mut part.audit
        }))
    });
    sent.await.map(|_| Part::default())
}

pub(super) async fn lookups(
    scanner: Scanner<Part>,
    mut log: Messages<v1::ListLookupsResponse>,
) -> Result<Part, Status> {
    while let Some(part) = log.try_next().await? {
        if let Some(node) = part.missing_nodes.first() {
            let why = format!("the look-up log of the node {node} cannot be read");
            return Err(refusal(ErrorReason::StoreFailed, why));
        }
        scanner
            .send([Part {
                lookups: part.lookups,
                ..Part::default()
            }])
            .await?;
    }
    Ok(Part::default())
}

/// A damaged row has no time. No filter hides it.
fn is_within(at: Option<Timestamp>, period: Period) -> bool {
    instant(at).is_none_or(|at| period.contains(at))
}

/// Removes the evidence, which may be other members' applications and loans.
fn without_evidence(mut decision: v1::SubjectDecision) -> v1::SubjectDecision {
    for scope in decision.consortium.iter_mut().chain(&mut decision.own) {
        (scope.because, scope.activities) = Default::default();
    }
    decision
}

impl ReadContext {
    /// The references of the customers registered with a tag.
    pub(crate) fn references(&self, subject: SubjectTag) -> Result<Vec<String>, LedgerError> {
        let local = self.local_row(subject)?;
        Ok(local
            .customers
            .into_iter()
            .map(|customer| customer.reference)
            .collect())
    }
}

/// `None` if no measure is announced or in force on the tag.
fn exported_decision(
    context: &ReadContext,
    subject: SubjectTag,
    row: &DecisionRow,
) -> Result<Option<v1::SubjectDecision>, LedgerError> {
    let at = context.now();
    let local = context.row::<LocalRow>(subject)?;
    let mut decision =
        responses::subject_decision(&context.own_view(), subject, Some(row), local.as_ref(), at);
    let mut scopes = decision.consortium.iter().chain(&decision.own);
    if decision.would_apply.max(decision.apply) == 0
        && scopes.all(|scope| scope.announced.max(scope.effective) == 0)
    {
        return Ok(None);
    }
    for customer in local.iter().flat_map(|local| &local.customers) {
        decision
            .customers
            .push(context.customer_decision(&customer.reference, at)?.0);
    }
    decision.result = context.result_for(&Borrower::of_tag(subject), at)?.result;
    Ok(Some(without_evidence(decision)))
}

/// `None` if the customer was removed during the scan.
fn exported_customer(
    context: &ReadContext,
    reference: &str,
) -> Result<Option<v1::SubjectDecision>, LedgerError> {
    let borrower = Borrower::of_customer(reference);
    let profile = context.profile(&borrower)?;
    if profile.tags.is_empty() {
        return Ok(None);
    }
    let person = context.decide(&borrower, &profile, context.now());
    let decision = context.result_of(&person)?;
    let customers = vec![person.of_customer(reference, &context.required_peppers())];
    Ok(Some(without_evidence(v1::SubjectDecision {
        customers,
        ..decision
    })))
}
