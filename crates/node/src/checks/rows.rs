//! Converts between the answers to checks and their stored rows.

use interlock_engine::ledger::rows::{CheckRow, CheckSummary, LenderRange, measure};
use interlock_engine::policy::Policy;
use interlock_engine::replica::activity_kept;
use interlock_record::{ActivityKind, IdType, Span, Time};
use interlock_wire::counter::{Answer, LINK_LIFE, time};
use interlock_wire::{timestamp, v1};
use prost::Message as _;

use crate::counter::Counter;
use crate::services::ReadContext;

/// The part of a row that follows from its counts. An undated application has [`Time::MAX`] as `observed_at`.
pub(crate) fn new_row(at: Time, findings: Option<&v1::LastCheck>, observed_at: Time) -> CheckRow {
    let counts = findings.and_then(|it| it.counts);
    CheckRow {
        summary: CheckSummary {
            at: at.micros(),
            lenders: counts.map(|it| it.lenders),
            loans: counts.map(|it| it.loans),
            ..CheckSummary::default()
        },
        findings: findings.map(v1::LastCheck::encode_to_vec),
        expires_at: observed_at.min(at).plus(activity_kept(ActivityKind::Applied)).micros(),
        ..CheckRow::default()
    }
}

/// As [`new_row`], for an answer of the counter.
pub(crate) fn counted_row(
    node: &ReadContext,
    counter: &Counter,
    answer: &Answer,
    id_type: IdType,
    observed_at: Time,
) -> CheckRow {
    let at = time(answer.at);
    let mut row = new_row(at, Some(&counter.findings(answer.clone())), observed_at);
    row.summary.is_partial = answer.is_partial || answer.is_recovering;
    row.id_type = id_type.number().into();
    row.lender_ranges = lender_ranges(answer, id_type, node.charters.now().policy_at(at));
    if id_type.is_document() && !answer.shared.is_empty() {
        (row.has_links, row.expires_at) = (true, observed_at.min(at).plus(LINK_LIFE).micros());
    }
    row
}

fn lender_ranges(answer: &Answer, id_type: IdType, policy: &Policy) -> Vec<LenderRange> {
    let micros = |within: Option<prost_types::Duration>| {
        within.map_or(0, |it| {
            it.seconds.saturating_mul(1_000_000).saturating_add(i64::from(it.nanos / 1_000))
        })
    };
    let range = |kind: ActivityKind, within: i64, least: u64, most: u64| LenderRange {
        kind: kind.number().into(),
        within,
        least,
        most,
    };
    let counts = answer.counts.unwrap_or_default();
    let mut ranges = vec![
        range(
            ActivityKind::Applied,
            micros(counts.within),
            counts.lenders.into(),
            counts.lenders.into(),
        ),
        range(ActivityKind::Granted, i64::MAX, 0, counts.loans.into()),
    ];
    for rule in policy.activities.iter().filter(|it| it.covers(id_type, policy)) {
        let (kind, within) = (v1::ActivityKind::from(rule.kind), rule.within.micros());
        let met = answer.rules.iter().filter_map(|it| it.account);
        let same = met.filter(|it| it.kind() == kind && micros(it.within) == within);
        ranges.push(match same.map(|it| u64::from(it.counted)).max() {
            Some(counted) => range(rule.kind, within, counted, counted),
            None => range(rule.kind, within, 0, rule.lenders.saturating_sub(1)),
        });
    }
    // Attributes cover only documents, and also count what has been closed since.
    if let Some(all) = answer.attributes.as_ref().filter(|_| id_type.is_document()) {
        for (kind, windows) in
            [(ActivityKind::Applied, &all.applied), (ActivityKind::Granted, &all.granted)]
        {
            ranges.extend(windows.iter().map(|it| {
                let within = Span::from_days(1).micros().saturating_mul(it.days.into());
                range(kind, within, 0, it.lenders.into())
            }));
        }
    }
    ranges
}

/// The counts of a check, and the measure that they called for.
pub(crate) fn findings_of(row: &CheckRow) -> Option<v1::LastCheck> {
    let findings = v1::LastCheck::decode(row.findings.as_deref()?).ok()?;
    Some(v1::LastCheck { counts_partial: row.summary.is_partial, ..findings })
}

/// What a borrower may see of the findings: not how many others have used an identifier.
pub(crate) fn reasons(check: &v1::LastCheck) -> Option<v1::CheckReasons> {
    let mut shared_id_types: Vec<_> =
        check.shared_identifiers.iter().filter(|it| it.review).map(|it| it.id_type).collect();
    shared_id_types.sort_unstable();
    shared_id_types.dedup();
    (check.measure() != v1::Measure::None).then(|| v1::CheckReasons {
        at: check.at,
        activities: check
            .activities
            .iter()
            .filter(|it| it.measure == check.measure)
            .copied()
            .collect(),
        shared_id_types,
    })
}

/// A row as reports and exports show it.
pub(crate) fn recorded_check(row: &CheckRow) -> v1::RecordedCheck {
    let in_api = |number: u32| i32::from(v1::Measure::from(measure(number)));
    v1::RecordedCheck {
        subject: row.subject.clone(),
        case_ref: row.case_ref.clone(),
        at: Some(timestamp(time(row.summary.at))),
        apply: row.summary.measure.map(in_api),
        own_measure: row.summary.own_measure.map(in_api),
        complete: row.summary.is_complete,
        lenders: row.summary.lenders,
        loans: row.summary.loans,
        counts_partial: row.summary.is_partial,
        reasons: findings_of(row).as_ref().and_then(reasons),
        attributes: row.attributes.as_deref().and_then(|it| v1::Attributes::decode(it).ok()),
        expires_at: Some(timestamp(time(row.expires_at))),
    }
}
