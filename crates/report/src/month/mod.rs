//! One member's month: flags, measures, mistakes and disputes.

mod html;

use std::cmp::Reverse;
use std::collections::BTreeMap;

use interlock_client::view::{EndedBecause, Term, time};
use interlock_client::{Client, Error, Measure, Reason, Severity, Time, v1};
use interlock_record::{Outcome, hex};
use serde::Serialize;

use crate::Source;
use crate::history::{Dispute, DisputeResult};
use crate::source::{Parts, required};

/// The report on one calendar month in the node's time zone.
#[derive(Debug, Clone, Serialize)]
pub struct MonthReport {
    /// The node and its state.
    #[serde(flatten)]
    pub source: Source,
    /// The month, as `2026-03`.
    pub month: String,
    /// Its start.
    pub from: Time,
    /// The start of the next month.
    pub to: Time,
    /// Whether the month was over when the report was made.
    pub complete: bool,
    /// How many flags this member raised, including renewals.
    pub flags_raised: u64,
    /// The same by reason and severity.
    pub flags: Vec<FlagCount>,
    /// How many repayments it reported.
    pub repayments: u64,
    /// Changes of the measure enforced here, by measure.
    pub measures: Vec<MeasureCount>,
    /// Manual actions by their name in the audit log.
    pub actions: BTreeMap<String, u64>,
    /// The mistakes that were lifted, the slowest first.
    pub mistakes: Vec<Mistake>,
    /// The median of their `seconds`.
    pub median_seconds_to_lift: Option<u64>,
    /// Counts of the disputes.
    pub dispute_counts: DisputeCounts,
    /// The disputes that were open at some time in the month, in their state today.
    pub disputes: Vec<Dispute>,
}

/// How many flags have one reason and severity.
#[derive(Debug, Clone, Serialize)]
pub struct FlagCount {
    /// The reason.
    pub reason: Term<Reason>,
    /// The severity.
    pub severity: Term<Severity>,
    /// How many.
    pub flags: u64,
}

/// How often one measure began and ended.
#[derive(Debug, Clone, Serialize)]
pub struct MeasureCount {
    /// The measure.
    pub measure: Term<Measure>,
    /// On all identifiers.
    pub all: Movements,
    /// On identifiers of registered customers.
    pub customers: Movements,
}

/// Changes to and from a measure.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct Movements {
    /// Rises to it.
    pub imposed: u64,
    /// Falls from it to a milder measure.
    pub eased: u64,
    /// Falls from it to none.
    pub lifted: u64,
}

/// A case whose flags were taken back as wrong.
#[derive(Debug, Clone, Serialize)]
pub struct Mistake {
    /// The subject's tag.
    pub subject: String,
    /// The flags' reason.
    pub reason: Term<Reason>,
    /// The case number.
    pub case_ref: String,
    /// When the first of them was raised.
    pub raised_at: Time,
    /// When they were taken back.
    pub lifted_at: Time,
    /// The time in between, rounded.
    pub seconds: u64,
    /// `MISTAKE` or `UPHELD`.
    pub because: EndedBecause,
    /// The consortium's most severe measure in between.
    pub measure: Term<Measure>,
}

/// What happened to disputes in the month. All but `forwarded` count those that this member must answer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct DisputeCounts {
    /// Opened.
    pub received: u64,
    /// Answered in the borrower's favour.
    pub upheld: u64,
    /// Answered with a correction.
    pub corrected: u64,
    /// Rejected.
    pub rejected: u64,
    /// Past their deadline without an answer.
    pub lapsed: u64,
    /// Unanswered, but nothing that they cover counts. These are neither `lapsed` nor `open`.
    pub moot: u64,
    /// Open at the end of the month, or now if it is not over.
    pub open: u64,
    /// Opened here for other lenders to answer.
    pub forwarded: u64,
}

impl MonthReport {
    /// Asks the node, which audits the request.
    ///
    /// # Errors
    /// When the node cannot be reached or refuses, or its response breaks off.
    pub async fn fetch(client: &Client, request: &v1::ReportMonthRequest) -> Result<Self, Error> {
        let mut parts = Parts::open(client, request).await?;
        let mut totals = None;
        let mut mistakes = Vec::new();
        let mut disputes = Vec::new();
        while let Some(part) = parts.next().await? {
            totals = totals.or(part.totals);
            for mistake in part.mistakes {
                mistakes.push(Mistake::try_from(mistake)?);
            }
            disputes.extend(part.disputes.into_iter().map(Dispute::from));
        }
        mistakes.sort_by_key(|mistake| Reverse(mistake.seconds));
        disputes.sort_by_key(|dispute| dispute.since);

        let totals = required(totals, "totals")?;
        let (from, to) = required(time(totals.from).zip(time(totals.to)), "period")?;
        let flags = totals.flags.iter().map(|count| FlagCount {
            reason: Term::from_wire(count.reason),
            severity: Term::from_wire(count.severity),
            flags: count.flags,
        });
        Ok(Self {
            month: request.month.clone(),
            from,
            to,
            complete: to <= parts.source.as_of,
            source: parts.source,
            flags_raised: totals.flags.iter().map(|count| count.flags).sum(),
            flags: flags.collect(),
            repayments: totals.repayments,
            measures: measure_counts(&totals),
            actions: totals.actions,
            median_seconds_to_lift: median(&mistakes),
            mistakes,
            dispute_counts: DisputeCounts::new(&disputes, from, to),
            disputes,
        })
    }
}

impl DisputeCounts {
    fn new(disputes: &[Dispute], from: Time, to: Time) -> Self {
        let in_month = |at: Option<Time>| at.is_some_and(|at| (from..to).contains(&at));
        let mut counts = Self::default();
        for dispute in disputes {
            if !dispute.own {
                counts.forwarded += u64::from(in_month(dispute.since));
                continue;
            }
            counts.received += u64::from(in_month(dispute.since));
            *match dispute.result {
                _ if dispute.moot => &mut counts.moot,
                _ if !in_month(dispute.closed_at) => &mut counts.open,
                DisputeResult::Answered(Term::Known(Outcome::Upheld)) => &mut counts.upheld,
                DisputeResult::Answered(Term::Known(Outcome::Corrected)) => &mut counts.corrected,
                DisputeResult::Answered(Term::Known(Outcome::Rejected)) => &mut counts.rejected,
                DisputeResult::Lapsed => &mut counts.lapsed,
                DisputeResult::Answered(Term::Unknown(_))
                | DisputeResult::Open
                | DisputeResult::Undisclosed => continue,
            } += 1;
        }
        counts
    }
}

impl TryFrom<v1::Mistake> for Mistake {
    type Error = Error;

    fn try_from(mistake: v1::Mistake) -> Result<Self, Error> {
        let times = time(mistake.raised_at).zip(time(mistake.lifted_at));
        let (raised_at, lifted_at) = required(times, "times of a mistake")?;
        Ok(Self {
            subject: hex(&mistake.subject),
            reason: Term::from_wire(mistake.reason),
            because: mistake.because().into(),
            case_ref: mistake.case_ref,
            raised_at,
            lifted_at,
            seconds: (lifted_at.since(raised_at).micros().unsigned_abs() + 500_000) / 1_000_000,
            measure: Term::from_wire(mistake.measure),
        })
    }
}

fn measure_counts(totals: &v1::MonthTotals) -> Vec<MeasureCount> {
    let mut counts = BTreeMap::<i32, [Movements; 2]>::new();
    for (index, changes) in [&totals.changes, &totals.customer_changes]
        .into_iter()
        .enumerate()
    {
        for &v1::MeasureChange { from, to, subjects } in changes {
            let movements = &mut counts.entry(from.max(to)).or_default()[index];
            *match to {
                0 => &mut movements.lifted,
                _ if to < from => &mut movements.eased,
                _ => &mut movements.imposed,
            } += subjects;
        }
    }
    let count = |(measure, [all, customers]): (i32, [Movements; 2])| MeasureCount {
        measure: Term::from_wire(measure),
        all,
        customers,
    };
    counts.into_iter().map(count).collect()
}

/// The median time of mistakes that are sorted by it.
fn median(sorted: &[Mistake]) -> Option<u64> {
    let last = sorted.len().checked_sub(1)?;
    Some(
        sorted[last / 2]
            .seconds
            .midpoint(sorted[last.div_ceil(2)].seconds),
    )
}
