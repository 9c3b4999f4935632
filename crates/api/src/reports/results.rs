//! Scans the store for this member's results. The engine's `results` says what is counted.

use std::ops::Range;
use std::sync::Arc;

use interlock_engine::ledger::rows::PackedLoanRow;
use interlock_engine::ledger::{Column, Row};
use interlock_engine::replica::{Ending, MILDEST_RESTRICTION, subject_evidence};
use interlock_engine::results::{LenderResults, LoanOutcome, LoanPerformance, LoanTotal};
use interlock_node::config::Amount;
use interlock_record::{SubjectTag, Time};
use interlock_rules::timeline::{EvaluationContext, timeline};
use interlock_types::loans::BadLoanCriteria;
use interlock_wire::{Violations, timestamp, v1};
use tonic::Status;

use super::Period;
use super::losses::lost_period;
use super::scan::{Found, ROWS_PER_STEP, Scanner, source_after_loss};
use crate::casework::Summaries;
use crate::responses::{instant, measure_number};
use crate::{ReadContext, SubjectScan, audit_entry, decode_row};

type Part = v1::ReportResultsResponse;

/// Wrongful measures, by whether this member would have imposed them alone.
struct WrongfulCounts {
    uncounted: Vec<(SubjectTag, Ending, Time)>,
    own: u64,
    others: u64,
    is_partial: bool,
}

pub(super) fn read_criteria(request: &v1::ReportResultsRequest) -> Result<BadLoanCriteria, Status> {
    let mut violations = Violations::default();
    let defaults = BadLoanCriteria::DEFAULT;
    let longest = BadLoanCriteria::MAX_WINDOW_DAYS;
    let mut days = |field: &str, given: Option<u32>, default: u16, most: u16| {
        let given = given.unwrap_or(u32::from(default));
        let valid = u16::try_from(given)
            .ok()
            .filter(|it| (1..=most).contains(it));
        violations.check(
            field,
            valid.ok_or_else(|| format!("expected 1 to {most} days, got {given}")),
        )
    };

    let window = days(
        "window_days",
        request.window_days,
        defaults.window_days,
        longest,
    );
    let bad = days(
        "bad_days",
        request.bad_days,
        defaults.bad_days,
        window.unwrap_or(longest),
    );

    let (window_days, bad_days) = violations.finish(window.zip(bad))?;
    Ok(BadLoanCriteria {
        window_days,
        bad_days,
    })
}

pub(super) async fn send(
    scanner: Scanner<Part>,
    summaries: Arc<Summaries>,
    period: Period,
    criteria: BadLoanCriteria,
) -> Result<Part, Status> {
    let context = &scanner.context;
    // Checks are stored in the background, and the scan below reads only the store.
    context.checks.flush(&context.writer).await;
    let now = context.now();
    let retention = context.charters.now().limits_at(now).retention;
    let mut results = LenderResults::new(&(period.from..period.to), criteria, retention, now);
    let loans = || SubjectScan::loans(&context.store, ROWS_PER_STEP);
    results = scanner.rows(loans(), results, read_loans).await?;
    let period_shortened = results.exclude_truncated();
    if period_shortened {
        results = scanner.rows(loans(), results, read_loans).await?;
    }
    let (_, results) = scanner
        .repeat((Some(Vec::new()), results), read_checks)
        .await?;
    let wrongful = count_wrongful(&scanner, &summaries, &results.application_period).await?;
    let audit = SubjectScan::new(&context.store, Column::Audit, ROWS_PER_STEP);
    let last_loss = scanner.rows(audit, None, read_losses).await?;
    // A restore loses the earlier checks too, so a loss after the period also counts.
    let source = (last_loss >= Some(results.loan_period.start)).then(|| source_after_loss(context));

    let to = period.to.min(now);
    let measures = results
        .measures
        .iter()
        .map(|(&(alone, sharing), it)| v1::MeasureResults {
            alone: measure_number(alone),
            sharing: measure_number(sharing),
            applications: it.applications,
            loans: Some(performance(&it.loans)),
        });
    let message = v1::LenderResults {
        from: Some(timestamp(results.loan_period.start.min(to))),
        to: Some(timestamp(to)),
        applications_from: Some(timestamp(results.application_period.start.min(to))),
        window_days: criteria.window_days.into(),
        bad_days: criteria.bad_days.into(),
        measures: measures.collect(),
        unmatched: Some(performance(&results.unmatched)),
        undated_loans: results.undated_loans,
        unusable_applications: results.unusable_applications,
        degraded_applications: results.degraded_applications,
        incomplete_applications: results.incomplete_applications,
        wrongful_own: wrongful.own,
        wrongful_others: wrongful.others,
        wrongful_partial: wrongful.is_partial,
        period_shortened,
    };
    Ok(Part {
        source,
        results: Some(message),
        ..Part::default()
    })
}

fn read_checks(
    context: &ReadContext,
    (next, results): &mut (Option<Vec<u8>>, LenderResults),
) -> Option<Found<Part>> {
    Some(
        results
            .add_checks(&context.store, &next.take()?)
            .map(|from| {
                *next = from;
                Vec::new()
            }),
    )
}

fn read_loans(context: &ReadContext, results: &mut LenderResults, rows: &[Row]) -> Found<Part> {
    for (key, value) in rows {
        let PackedLoanRow(loan) = decode_row(value)?;
        results.add_loan(&context.store, key, &loan)?;
    }
    Ok(Vec::new())
}

#[allow(clippy::unnecessary_wraps, reason = "the signature is the scanner's")]
fn read_losses(_: &ReadContext, last_loss: &mut Option<Time>, rows: &[Row]) -> Found<Part> {
    let losses = rows
        .iter()
        .filter_map(|(key, value)| lost_period(&audit_entry(key, value)));
    *last_loss = losses
        .filter_map(|it| instant(it.until))
        .chain(*last_loss)
        .max();
    Ok(Vec::new())
}

async fn count_wrongful(
    scanner: &Scanner<Part>,
    summaries: &Summaries,
    period: &Range<Time>,
) -> Result<WrongfulCounts, Status> {
    let causes = loop {
        if let Some(causes) = summaries.wrongful_causes(&scanner.context, period).await? {
            break causes;
        }
        // Keeps the client from timing out.
        scanner.send([Part::default()]).await?;
    };
    let counts = WrongfulCounts {
        uncounted: causes.measures,
        own: 0,
        others: 0,
        is_partial: causes.is_partial,
    };
    scanner.repeat(counts, read_wrongful).await
}

fn read_wrongful(context: &ReadContext, counts: &mut WrongfulCounts) -> Option<Found<Part>> {
    let (subject, ending, lifted_at) = counts.uncounted.pop()?;
    let charters = context.charters.now();
    let own_view = context.own_view();
    let setting = EvaluationContext::member(context.me, &own_view.policies, &charters);
    let known = subject_evidence(&context.store, &charters, subject);
    Some(known.map(|known| {
        let mistake = known
            .statements
            .iter()
            .find(|it| Some(it.id) == ending.flag);
        let issuer = mistake.map(|it| it.position.member);
        // Its own mistake may have led to a restriction only together with other members' flags.
        let alone = timeline(&setting, &known.evidence.alone(context.me));
        let mut times = ending.since.into_iter().chain([lifted_at.just_before()]);
        if issuer == Some(context.me) && times.any(|at| alone.announced(at) >= MILDEST_RESTRICTION)
        {
            counts.own += 1;
        } else {
            counts.others += 1;
        }
        counts.is_partial |= issuer.is_none();
        Vec::new()
    }))
}

fn performance(loans: &LoanPerformance) -> v1::LoanPerformance {
    let [good, bad, immature, unknown] = [
        LoanOutcome::Good,
        LoanOutcome::Bad,
        LoanOutcome::Immature,
        LoanOutcome::Unknown,
    ]
    .map(|outcome| {
        let LoanTotal {
            count,
            with_balance,
            balance,
        } = loans.get(&outcome).copied().unwrap_or_default();
        let balance = if with_balance > 0 {
            Amount::decimal(balance)
        } else {
            String::new()
        };
        Some(v1::LoanTotal {
            count,
            with_balance,
            balance,
        })
    });
    v1::LoanPerformance {
        good,
        bad,
        immature,
        unknown,
    }
}
