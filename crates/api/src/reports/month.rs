//! The data of a monthly report. Flags, mistakes and disputes come from the evidence; measures and
//! manual actions from the journal.

use std::collections::BTreeMap;

use interlock_engine::ledger::rows::measure;
use interlock_engine::ledger::{Column, LedgerError, Row, decision_of};
use interlock_engine::replica::{JournalEntry, JournalEvent, LocalEvent, SubjectEvidence};
use interlock_record::{CureKind, Measure, Position, Reason, Severity, SubjectTag, Time};
use interlock_rules::evidence::Cure;
use interlock_store::Store;
use interlock_wire::{timestamp, v1};
use jiff::civil::Date;
use jiff::tz::TimeZone;
use tonic::Status;

use super::Period;
use super::history::involving_me;
use super::losses::PeriodLosses;
use super::scan::{Found, ROWS_PER_STEP, Scanner, chunked, source_after_loss};
use crate::activities::counted_disputes;
use crate::queries::journal_stream::{check_retained, floor, last_before};
use crate::responses::{instant, measure_change, measure_number, start_of_day};
use crate::{ReadContext, SubjectScan};

type Part = v1::ReportMonthResponse;
type Changes = BTreeMap<(Measure, Measure), u64>;
/// When and why the flags of a case were taken back, their reason, and the case's number or digest.
type MistakeKey = (Time, v1::EndedBecause, Reason, Option<String>);

/// The flags of one mistake on one subject.
struct MistakenFlags {
    first: Position,
    /// An index into the evidence.
    latest: usize,
    /// Empty if this node has none.
    number: String,
}

/// A calendar month in the node's time zone.
pub(super) struct Month {
    /// As `2026-03`.
    pub name: String,
    pub period: Period,
}

impl Month {
    pub(super) fn read(text: &str, zone: &TimeZone, now: Time) -> Result<Self, &'static str> {
        let first = if text.len() == 7 {
            format!("{text}-01").parse::<Date>().ok()
        } else {
            None
        };
        let period = first.and_then(|first| {
            Some(Period {
                from: start_of_day(first, zone)?,
                to: start_of_day(first.last_of_month().tomorrow().ok()?, zone)?,
            })
        });
        let period = period.ok_or("expected a month such as 2026-03")?;
        if now < period.from {
            return Err("expected a month that has begun");
        }
        Ok(Self {
            name: text.to_owned(),
            period,
        })
    }
}

struct Tally {
    period: Period,
    flags: BTreeMap<(Reason, Severity), u64>,
    repayments: u64,
    changes: Changes,
    customer_changes: Changes,
    actions: BTreeMap<String, u64>,
    losses: PeriodLosses,
}

pub(super) async fn send(scanner: Scanner<Part>, period: Period) -> Result<Part, Status> {
    let context = &scanner.context;
    let mut disputes = counted_disputes(context).await?;
    disputes.retain(|dispute| {
        let [since, closed_at] = [dispute.since, dispute.closed_at].map(instant);
        since < Some(period.to) && closed_at.is_none_or(|at| period.from <= at)
    });
    scanner
        .send_list(disputes, |part| &mut part.disputes)
        .await?;

    let first = last_before(context, period.from).await? + 1;
    let tally = Tally {
        period,
        flags: BTreeMap::new(),
        repayments: 0,
        changes: Changes::new(),
        customer_changes: Changes::new(),
        actions: BTreeMap::new(),
        losses: PeriodLosses::new(period, first),
    };
    let scan = SubjectScan::new(&context.store, Column::Evidence, ROWS_PER_STEP);
    let tally = scanner.rows(scan, tally, read_evidence).await?;
    // Read to the end: after the clock was set back, later entries can belong to the month.
    let end = context.journal_end() + 1;
    let tally = scanner.journal(first..end, tally, read_entries).await?;

    // Retention may have reached the month meanwhile.
    check_retained(floor(context).await?, period.from)?;
    let source = tally.losses.is_affected.then(|| source_after_loss(context));
    Ok(Part {
        source,
        totals: Some(tally.into()),
        ..Part::default()
    })
}

fn read_evidence(context: &ReadContext, tally: &mut Tally, rows: &[Row]) -> Found<Part> {
    let period = tally.period;
    let mut mistakes = Vec::new();
    let mut disputes = Vec::new();
    let charters = context.charters.now();
    let reader = context.evidence_reader(&charters);

    for subject in involving_me(context, rows) {
        let (subject, known) = subject?;
        let counts = |at: Position| at.member == context.me && period.contains(at.time);
        for flag in known
            .evidence
            .flags
            .iter()
            .filter(|flag| counts(flag.position))
        {
            *tally.flags.entry((flag.reason, flag.severity)).or_default() += 1;
        }
        for cure in &known.evidence.cures {
            if cure.kind == CureKind::Repaid && counts(cure.position) {
                tally.repayments += u64::from(!is_copy_of_cure(context, subject, cure)?);
            }
        }

        mistakes.extend(find_mistakes(context, subject, &known, period)?);
        let role = |opened_by| reader.dispute_role(subject, opened_by);
        for (course, dispute) in context.dispute_histories(subject, &known, role)? {
            let was_open =
                course.since < period.to && course.closed.is_none_or(|(at, _)| period.from <= at);
            if was_open && (dispute.own || dispute.opened_here) {
                disputes.push(dispute);
            }
        }
    }

    let mut parts = chunked(mistakes, |part: &mut Part| &mut part.mistakes);
    parts.extend(chunked(disputes, |part: &mut Part| &mut part.disputes));
    Ok(parts)
}

fn read_entries(context: &ReadContext, tally: &mut Tally, entries: &[JournalEntry]) -> Found<Part> {
    let period = tally.period;
    for entry in entries {
        tally.losses.note(entry.recorded_at, &entry.event);
    }
    for entry in entries
        .iter()
        .filter(|entry| period.contains(entry.recorded_at))
    {
        match &entry.event {
            JournalEvent::Local(LocalEvent::Applied {
                subject, from, to, ..
            }) if from != to => {
                *tally.changes.entry((*from, *to)).or_default() += 1;
                if !context.references(*subject)?.is_empty() {
                    *tally.customer_changes.entry((*from, *to)).or_default() += 1;
                }
            }
            JournalEvent::Local(LocalEvent::Acted { act, .. }) => {
                *tally.actions.entry((*act).to_owned()).or_default() += 1;
            }
            _ => {}
        }
    }
    Ok(Vec::new())
}

/// Whether a cure repeats one that was signed just before it, for the same case on another tag.
fn is_copy_of_cure(
    context: &ReadContext,
    subject: SubjectTag,
    cure: &Cure,
) -> Result<bool, LedgerError> {
    let links = context.local_row(subject)?.case_links;
    for link in links.iter().filter(|it| it.case == cure.case) {
        let Some(other) = SubjectTag::from_slice(&link.other) else {
            continue;
        };
        let cures = context.evidence_on(other)?.evidence.cures;
        let signed = |it: &Cure| (it.position.member, it.position.time, it.kind);
        if cures.iter().any(|it| {
            signed(it) == signed(cure) && it.case == link.other_case && it.position < cure.position
        }) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// This member's mistakes on a subject that were lifted in `period`. A loan with several documents
/// is listed under the one that was flagged first.
fn find_mistakes(
    context: &ReadContext,
    subject: SubjectTag,
    known: &SubjectEvidence,
    period: Period,
) -> Result<Vec<v1::Mistake>, LedgerError> {
    let charters = context.charters.now();
    let mut mistakes = Vec::new();
    'cases: for (key, flags) in mistaken_flags(context, known, period)? {
        let MistakenFlags {
            first,
            latest,
            number,
        } = flags;
        let tags = context
            .evidence_reader(&charters)
            .loan_tags(known.ids.flags[latest])?;
        for tag in tags.into_iter().filter(|tag| *tag != subject) {
            let evidence = context.evidence_on(tag)?;
            let other = mistaken_flags(context, &evidence, period)?;
            if other.get(&key).is_some_and(|it| it.first < first) {
                continue 'cases;
            }
        }

        let (lifted, because, reason, _) = key;
        mistakes.push(v1::Mistake {
            subject: subject.0.to_vec(),
            reason: v1::Reason::from(reason).into(),
            case_ref: number,
            raised_at: Some(timestamp(first.time)),
            lifted_at: Some(timestamp(lifted)),
            because: because.into(),
            measure: measure_number(worst_measure(&context.store, subject, first.time, lifted)?),
        });
    }
    Ok(mistakes)
}

/// Flags of one case that were taken back together are one mistake, with a loan's history flags.
fn mistaken_flags(
    context: &ReadContext,
    known: &SubjectEvidence,
    period: Period,
) -> Result<BTreeMap<MistakeKey, MistakenFlags>, LedgerError> {
    let mut signed = BTreeMap::new();
    let flags = known
        .evidence
        .flags
        .iter()
        .zip(context.taken_back(known))
        .enumerate();
    for (index, (flag, taken_back)) in flags {
        if let Some((at, because @ (v1::EndedBecause::Mistake | v1::EndedBecause::Upheld))) =
            taken_back
            && flag.position.member == context.me
            && period.contains(at)
        {
            let case = signed.entry((at, because, flag.reason, &flag.case));
            case.or_insert((flag.position, index)).1 = index;
        }
    }

    let mut cases = BTreeMap::new();
    for ((at, because, reason, digest), (first, latest)) in signed {
        let number = context.own_case(known, latest)?;
        let case = if number.is_empty() {
            digest.clone()
        } else {
            Some(number.clone())
        };
        let flags = cases.entry((at, because, reason, case));
        let flags = flags.or_insert(MistakenFlags {
            first,
            latest,
            number,
        });
        flags.first = flags.first.min(first);
    }
    Ok(cases)
}

/// The consortium's most severe measure in force from `from` to `to`.
fn worst_measure(
    store: &Store,
    subject: SubjectTag,
    from: Time,
    to: Time,
) -> Result<Measure, LedgerError> {
    let scope = decision_of(store, subject)?
        .and_then(|row| row.consortium)
        .unwrap_or_default();
    let during = scope
        .effective
        .iter()
        .filter(|it| (from.micros()..to.micros()).contains(&it.at));
    Ok(during
        .map(|step| measure(step.measure))
        .fold(scope.in_force(from), Measure::max))
}

impl From<Tally> for v1::MonthTotals {
    fn from(tally: Tally) -> Self {
        let changes = |counts: Changes| counts.into_iter().map(measure_change).collect();
        let flags = tally
            .flags
            .into_iter()
            .map(|((reason, severity), flags)| v1::FlagCount {
                reason: v1::Reason::from(reason).into(),
                severity: v1::Severity::from(severity).into(),
                flags,
            });
        Self {
            from: Some(timestamp(tally.period.from)),
            to: Some(timestamp(tally.period.to)),
            flags: flags.collect(),
            repayments: tally.repayments,
            changes: changes(tally.changes),
            customer_changes: changes(tally.customer_changes),
            actions: tally.actions,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_month_is_that_of_the_time_zone_and_must_have_begun() {
        let now = "2026-12-31T16:00:00Z".parse().expect("a time");
        let read = |text, zone| {
            let month = Month::read(text, &TimeZone::get(zone).expect("a time zone"), now);
            month
                .map(|Month { period, .. }| format!("{} {}", period.from, period.to))
                .ok()
        };
        for (text, zone, expected) in [
            (
                "2026-12",
                "Asia/Shanghai",
                Some("2026-11-30T16:00:00Z 2026-12-31T16:00:00Z"),
            ),
            (
                "2026-03",
                "Europe/Berlin",
                Some("2026-02-28T23:00:00Z 2026-03-31T22:00:00Z"),
            ),
            (
                "2027-01",
                "Asia/Shanghai",
                Some("2026-12-31T16:00:00Z 2027-01-31T16:00:00Z"),
            ),
            ("2027-01", "UTC", None),
            ("2026-13", "UTC", None),
            ("2026-03-01T00", "UTC", None),
            ("9999-12", "UTC", None),
            ("", "UTC", None),
        ] {
            assert_eq!(read(text, zone).as_deref(), expected, "{text} in {zone}");
        }
    }
}
