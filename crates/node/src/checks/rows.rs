//! Converts between the answers to checks and their stored rows.

use interlock_engine::ledger::rows::{CheckRow, CheckSummary, measure};
use interlock_record::{ActivityKind, Time};
use interlock_rules::limits::activity_kept;
use interlock_wire::counter::time;
use interlock_wire::{timestamp, v1};
use prost::Message as _;

/// The part of a row that follows from its counts. An undated application has [`Time::MAX`] as `observed_at`.
pub fn new_row(at: Time, findings: Option<&v1::LastCheck>, observed_at: Time) -> CheckRow {
    let counts = findings.and_then(|it| it.counts);
    CheckRow {
        summary: CheckSummary {
            at: at.micros(),
            lenders: counts.map(|it| it.lenders),
            loans: counts.map(|it| it.loans),
            ..CheckSummary::default()
        },
        findings: findings.map(v1::LastCheck::encode_to_vec),
        expires_at: observed_at
            .min(at)
            .plus(activity_kept(ActivityKind::Applied))
            .micros(),
        ..CheckRow::default()
    }
}

/// Records in a check's summary that a degraded node gave this response.
pub fn note_degradation(summary: &mut CheckSummary, response: &v1::CheckApplicationResponse) {
    let readiness = response.freshness.iter().flat_map(|it| &it.readiness);
    for reason in readiness.flat_map(v1::Readiness::reasons) {
        summary.degraded_reasons |= 1 << i32::from(reason);
    }
    if summary.is_degraded() {
        summary.is_raised = response.apply() != v1::Measure::None && response.decided_by.is_none();
        // Without this measure, results leave the check out even where the fields above are unknown or lost.
        summary.own_measure = None;
    }
}

/// The counts of a check, the measure that they required, and the node's faults. `None` if it has none of these.
pub fn findings_of(row: &CheckRow) -> Option<v1::LastCheck> {
    let summary = row.summary;
    let findings = match row.findings.as_deref() {
        Some(bytes) => v1::LastCheck::decode(bytes).ok()?,
        None if summary.is_degraded() => v1::LastCheck {
            at: Some(timestamp(time(summary.at))),
            ..Default::default()
        },
        None => return None,
    };

    let reasons = (0..64).filter(|number| (summary.degraded_reasons >> number) & 1 == 1);
    Some(v1::LastCheck {
        degraded_reasons: reasons.collect(),
        raised_by_degradation: summary.is_raised,
        counts_partial: summary.is_partial,
        drawdown: row.is_drawdown(),
        ..findings
    })
}

/// What a borrower may see of the findings: not how many others have used an identifier.
pub fn reasons(check: &v1::LastCheck) -> Option<v1::CheckReasons> {
    // The findings called for less than the answer, so they are not its reasons.
    if check.raised_by_degradation {
        return Some(v1::CheckReasons {
            at: check.at,
            drawdown: check.drawdown,
            degraded: true,
            ..Default::default()
        });
    }

    let mut shared_id_types: Vec<_> = check
        .shared_identifiers
        .iter()
        .filter(|it| it.review)
        .map(|it| it.id_type)
        .collect();
    shared_id_types.sort_unstable();
    shared_id_types.dedup();

    (check.measure() != v1::Measure::None).then(|| v1::CheckReasons {
        at: check.at,
        drawdown: check.drawdown,
        activities: check
            .activities
            .iter()
            .filter(|it| it.measure == check.measure)
            .copied()
            .collect(),
        shared_id_types,
        degraded: false,
    })
}

/// A row as reports and exports show it.
pub fn recorded_check(row: &CheckRow) -> v1::RecordedCheck {
    let in_api = |number: u32| i32::from(v1::Measure::from(measure(number)));
    v1::RecordedCheck {
        subject: row.subject.clone(),
        case_ref: row.case_ref.clone(),
        drawdown: row.is_drawdown(),
        at: Some(timestamp(time(row.summary.at))),
        apply: row.summary.measure.map(in_api),
        own_measure: row.summary.own_measure.map(in_api),
        complete: row.summary.is_complete,
        lenders: row.summary.lenders,
        loans: row.summary.loans,
        counts_partial: row.summary.is_partial,
        degraded: row.summary.is_degraded(),
        reasons: findings_of(row).as_ref().and_then(reasons),
        attributes: row
            .attributes
            .as_deref()
            .and_then(|it| v1::Attributes::decode(it).ok()),
        expires_at: Some(timestamp(time(row.expires_at))),
    }
}
