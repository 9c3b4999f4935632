//! The overdue loans that a notice lists: how long each was overdue, and whether it was repaid.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::LoanRow;
use interlock_engine::replica::SubjectEvidence;
use interlock_record::{MemberId, Reason, Time};
use interlock_rules::evidence::Flag;
use interlock_rules::timeline::{FlagStatus, scored_arrears};
use interlock_wire::{timestamp, v1};

use crate::ReadContext;
use crate::borrower::PersonEvidence;
use crate::queries::disputable::flags_on_file;

/// A lender's latest report of one loan.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Report {
    is_current: bool,
    observed_at: Time,
    days: (u32, Option<u32>),
    lender: Reverse<MemberId>,
    repaid_at: Option<Time>,
    is_backfill: bool,
    exact_days: Option<u32>,
}

/// A loan's most severe report, unless that is its latest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Peak {
    min_days: u32,
    observed_at: Time,
    exact_days: Option<u32>,
}

/// The loans under one tag, by their latest report.
type Loans = BTreeMap<Report, Vec<Option<Peak>>>;

impl Report {
    /// Whether this ended without a repayment, and `later` is as severe and may be the same loan. Case
    /// numbers tell loans apart only under one tag, and not in a back-fill.
    fn is_continued_by(&self, peak: Option<Peak>, later: &Self, tags: &[Loans]) -> bool {
        let share_tag = || {
            tags.iter()
                .any(|it| it.contains_key(self) && it.contains_key(later))
        };
        !self.is_current
            && self.repaid_at.is_none()
            && self.lender == later.lender
            && (self.observed_at, self) < (later.observed_at, later)
            && peak.map_or(self.days.0, |it| it.min_days) <= later.days.0
            && (self.is_backfill || !share_tag())
    }
}

pub(super) fn reported_arrears(
    context: &ReadContext,
    all: &PersonEvidence,
    at: Time,
) -> Result<Vec<v1::ReportedArrears>> {
    let tags: Vec<Loans> = all
        .values()
        .map(|known| arrears_of_tag(context, known, at))
        .collect::<Result<_, _>>()?;

    // Equal reports are different loans under one tag, but copies under several.
    let mut loans: BTreeMap<&Report, &Vec<Option<Peak>>> = BTreeMap::new();
    for (report, peaks) in tags.iter().flatten() {
        let fullest = loans.entry(report).or_insert(peaks);
        if (peaks.len(), peaks) > (fullest.len(), *fullest) {
            *fullest = peaks;
        }
    }

    let mut listed = Vec::new();
    for (&report, &peaks) in loans.iter().rev() {
        for &peak in peaks {
            if loans
                .keys()
                .any(|later| report.is_continued_by(peak, later, &tags))
            {
                continue;
            }
            listed.push(v1::ReportedArrears {
                reporter: Some(context.reporter(report.lender.0)),
                observed_at: Some(timestamp(report.observed_at)),
                min_days: report.days.0,
                max_days: report.days.1,
                repaid_at: report.repaid_at.map(timestamp),
                current: report.is_current,
                days: report.exact_days,
                peak_days: peak.and_then(|it| it.exact_days),
                peak_at: peak.map(|it| timestamp(it.observed_at)),
                peak_min_days: peak.map_or(0, |it| it.min_days),
            });
        }
    }
    Ok(listed)
}

fn arrears_of_tag(context: &ReadContext, known: &SubjectEvidence, at: Time) -> Result<Loans> {
    let charters = context.charters.now();
    let setting = context.evidence_reader(&charters).setting();
    let history = scored_arrears(&setting, &known.evidence, at);
    let scores = context.flag_accounts(known, at).1.flags;
    let counts = |index: usize| scores[index].standing == FlagStatus::Counts;
    let days = |it: &Flag| {
        charters
            .policy_at(it.position.time)
            .overdue_range(it.severity)
    };

    let mut loans = Loans::new();
    let mut own_loans = BTreeMap::<String, LoanRow>::new();
    for index in flags_on_file(&setting, &known.evidence, at, counts) {
        let flag = &known.evidence.flags[index];
        // A loan under a phone, card or device may be another person's.
        if flag.reason != Reason::Overdue || !flag.id_type.is_document() {
            continue;
        }

        let number = context.own_case(known, index)?;
        if !number.is_empty()
            && !own_loans.contains_key(&number)
            && let Some(loan) = context.stored_loan(&number)?
        {
            own_loans.insert(number.clone(), loan.row);
        }
        let exact_days = |it: &Flag| reported_days(own_loans.get(&number)?, it, days(it));

        let worse = history.iter().filter(|it| {
            (it.position.member, &it.case) == (flag.position.member, &flag.case)
                && it.observed_at < flag.observed_at
                && it.severity > flag.severity
        });
        let peak = worse
            .map(|&it| Peak {
                min_days: days(it).0,
                observed_at: it.observed_at,
                exact_days: exact_days(it),
            })
            .max();

        let repaid_at = known.evidence.repayment(flag, at);
        let report = Report {
            is_current: counts(index) && repaid_at.is_none(),
            observed_at: flag.observed_at,
            days: days(flag),
            lender: Reverse(flag.position.member),
            repaid_at,
            is_backfill: flag.is_only_history(),
            exact_days: exact_days(flag),
        };
        loans.entry(report).or_default().push(peak);
    }
    Ok(loans)
}

/// The days overdue in the report behind a flag, if they are in the range of the flag's severity.
/// A write-off may state fewer, and a flag that was raised directly may have another severity.
fn reported_days(loan: &LoanRow, flag: &Flag, (min, max): (u32, Option<u32>)) -> Option<u32> {
    let report = loan
        .history
        .iter()
        .rfind(|it| it.observed_at() == flag.observed_at.micros())?;
    Some(report.state.days_overdue).filter(|days| (min..=max.unwrap_or(u32::MAX)).contains(days))
}
