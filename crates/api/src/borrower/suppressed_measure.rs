//! The measure that this member applies according to loan reports that a dispute keeps from being
//! flagged. Its flags no longer show that measure, but its loan system still enforces it.

use std::collections::BTreeSet;

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::{DatedState, measure};
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::{SubjectEvidence, own_case_number};
use interlock_record::{ActivityKind, CureKind, Measure, Reason, Time};
use interlock_rules::timeline::Disputes;

use crate::ReadContext;
use crate::borrower::PersonEvidence;

/// The most severe measure in a person's suppressed loan reports at `at`, and the date of that report.
/// Only a loan whose borrower has an identifier that `is_selected` counts. Blocks.
pub(super) fn suppressed_measure(
    context: &ReadContext,
    all: &PersonEvidence,
    is_selected: impl Fn(&IdentifierTags) -> bool,
    at: Time,
) -> Result<Option<(Measure, Time)>> {
    let charters = context.charters.now();
    let mut most_severe = None;

    for number in disputed_loans(context, all)? {
        let Some(loan) = context.stored_loan(&number)? else {
            continue;
        };

        // A correction may have moved the loan to somebody else.
        let is_person =
            |it: &IdentifierTags| is_selected(it) && it.all.iter().any(|tag| all.contains_key(tag));
        if !loan.identifiers().iter().any(is_person) {
            continue;
        }

        let row = &loan.row;
        let latest = row
            .history
            .iter()
            .rfind(|it| !it.is_backfilled && it.observed_at() <= at.micros());
        let has_arrears = |it: &&DatedState| it.state.severity(charters.policy_at(at)).is_some();
        let Some(report) = latest.filter(has_arrears) else {
            continue;
        };

        // The standing describes only the present row. For an earlier time, the missing flag must do.
        let is_present = row.reported_at <= at.micros();
        let is_suppressed = !is_flagged(context, all, (&number, report), at)?
            || (is_present && context.loan_standing(&number, row)?.is_suppressed);
        let received_at = if is_present {
            row.reported_at
        } else {
            report.observed_at()
        };

        if is_suppressed && !is_repaid_after(context, all, (&number, received_at), at)? {
            let applied = measure(report.state.applied_measure);
            let dated = Time::from_micros(report.observed_at()).map(|date| (applied, date));
            most_severe = most_severe.max(dated);
        }
    }
    Ok(most_severe)
}

/// The numbers of this member's cases that were disputed, or conceded by a withdrawal.
fn disputed_loans(context: &ReadContext, all: &PersonEvidence) -> Result<BTreeSet<String>> {
    let charters = context.charters.now();
    let mut statements = Vec::new();

    for SubjectEvidence { evidence, ids, .. } in all.values() {
        let disputes = Disputes::new(charters.policies(), evidence);
        let mut cases = BTreeSet::new();
        for (id, flag) in ids.flags.iter().zip(&evidence.flags).rev() {
            let is_disputed =
                flag.retracted_at.is_some() || disputes.covering(flag).next().is_some();
            if flag.position.member == context.me && is_disputed && cases.insert(&flag.case) {
                statements.push(*id);
            }
        }

        for (id, activity) in ids.activities.iter().zip(&evidence.activities) {
            let is_own_loan =
                activity.position.member == context.me && activity.kind == ActivityKind::Granted;
            if is_own_loan && (activity.retracted_at.is_some() || !activity.disputes.is_empty()) {
                statements.push(*id);
            }
        }
    }

    let mut numbers = BTreeSet::new();
    for id in statements {
        numbers.extend(own_case_number(&context.store, id)?);
    }
    // A dispute of its entry can block a loan that has never had a flag.
    if let Ok(Some(counter)) = context.counter() {
        numbers.extend(counter.disputed_loans_of(&context.counter_context, all.keys().copied())?);
    }
    Ok(numbers)
}

/// Whether a loan's report had a flag at `at` that no dispute had ended: its own, or an earlier one that
/// covers it.
fn is_flagged(
    context: &ReadContext,
    all: &PersonEvidence,
    (number, report): (&str, &DatedState),
    at: Time,
) -> Result<bool> {
    let dates = [
        Some(report.state.as_of),
        report.arrived_at,
        report.covered_by,
    ];
    let charters = context.charters.now();
    for known in all.values() {
        let disputes = Disputes::new(charters.policies(), &known.evidence);
        for (index, flag) in known.evidence.flags.iter().enumerate() {
            let mut ends = disputes.covering(flag).filter_map(|it| it.ends(flag));
            if flag.reason == Reason::Overdue
                && flag.position.time <= at
                && dates.contains(&Some(flag.observed_at.micros()))
                && ends.all(|end| at < end)
                && context.own_case(known, index)? == number
            {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Whether this member has sent a `REPAID` cure for a loan after `since` (µs), which would have ended a flag too.
fn is_repaid_after(
    context: &ReadContext,
    all: &PersonEvidence,
    (number, since): (&str, i64),
    at: Time,
) -> Result<bool> {
    for known in all.values() {
        let repayments = known.evidence.cures.iter().filter(|it| {
            (it.position.member, it.kind) == (context.me, CureKind::Repaid)
                && since < it.position.time.micros()
                && it.position.time <= at
                && it.withdrawn_at.is_none_or(|end| at < end)
        });

        for cure in repayments {
            if cure.case.is_none() {
                return Ok(true);
            }
            let mut flags = known.evidence.flags.iter();
            if let Some(index) = flags.rposition(|it| it.case == cure.case)
                && context.own_case(known, index)? == number
            {
                return Ok(true);
            }
        }
    }
    Ok(false)
}
