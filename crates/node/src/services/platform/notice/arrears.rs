//! The overdue loans that a notice lists: how long each was overdue, and whether it was repaid.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use interlock_engine::evidence::Flag;
use interlock_engine::replica::SubjectEvidence;
use interlock_engine::timeline::{FlagStatus, scored_arrears};
use interlock_record::{CureKind, MemberId, Reason, Statement, Time, WithdrawCause};
use interlock_wire::{timestamp, v1};

use crate::services::ReadContext;
use crate::services::borrower::PersonEvidence;
use crate::services::disputable::flags_on_file;

/// A lender's latest report of one loan.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Report {
    is_current: bool,
    observed_at: Time,
    days: (u32, Option<u32>),
    lender: Reverse<MemberId>,
    repaid_at: Option<Time>,
    is_backfill: bool,
}

/// The least days overdue and the date of a loan's most severe report, unless that is its latest.
type Peak = Option<(u32, Time)>;

/// The loans under one tag, by their latest report.
type Loans = BTreeMap<Report, Vec<Peak>>;

impl Report {
    /// Whether this ended without a repayment, and `later` is as severe and may be the same loan. Case
    /// numbers tell loans apart only under one tag, and not in a back-fill.
    fn is_continued_by(&self, peak: Peak, later: &Self, tags: &[Loans]) -> bool {
        let share_tag = || tags.iter().any(|it| it.contains_key(self) && it.contains_key(later));
        !self.is_current
            && self.repaid_at.is_none()
            && self.lender == later.lender
            && (self.observed_at, self) < (later.observed_at, later)
            && peak.map_or(self.days.0, |(days, _)| days) <= later.days.0
            && (self.is_backfill || !share_tag())
    }
}

impl ReadContext {
    pub(super) fn reported_arrears(
        &self,
        all: &PersonEvidence,
        at: Time,
    ) -> Vec<v1::ReportedArrears> {
        let tags: Vec<Loans> = all.values().map(|known| self.arrears_of_tag(known, at)).collect();
        // Equal reports are different loans under one tag, but copies under several.
        let mut loans: BTreeMap<&Report, &Vec<Peak>> = BTreeMap::new();
        for (report, peaks) in tags.iter().flatten() {
            let fullest = loans.entry(report).or_insert(peaks);
            if (peaks.len(), peaks) > (fullest.len(), *fullest) {
                *fullest = peaks;
            }
        }
        let mut listed = Vec::new();
        for (&report, &peaks) in loans.iter().rev() {
            for &peak in peaks {
                if loans.keys().any(|later| report.is_continued_by(peak, later, &tags)) {
                    continue;
                }
                listed.push(v1::ReportedArrears {
                    reporter: Some(self.reporter(report.lender.0)),
                    observed_at: Some(timestamp(report.observed_at)),
                    min_days: report.days.0,
                    max_days: report.days.1,
                    repaid_at: report.repaid_at.map(timestamp),
                    current: report.is_current,
                    peak_at: peak.map(|(_, at)| timestamp(at)),
                    peak_min_days: peak.map_or(0, |(days, _)| days),
                });
            }
        }
        listed
    }

    fn arrears_of_tag(&self, known: &SubjectEvidence, at: Time) -> Loans {
        let charters = self.charters.now();
        let setting = self.evidence_reader(&charters).setting();
        let history = scored_arrears(&setting, &known.evidence, at);
        let scores = self.flag_accounts(known, at).1.flags;
        let counts = |index: usize| scores[index].standing == FlagStatus::Counts;
        let days = |it: &Flag| charters.policy_at(it.position.time).overdue_range(it.severity);
        let mut loans = Loans::new();
        for index in flags_on_file(&setting, &known.evidence, at, counts) {
            let flag = &known.evidence.flags[index];
            // A loan under a phone, card or device may be another person's.
            if flag.reason != Reason::Overdue || !flag.id_type.is_document() {
                continue;
            }
            let worse = history.iter().filter(|it| {
                (it.position.member, &it.case) == (flag.position.member, &flag.case)
                    && it.observed_at < flag.observed_at
                    && it.severity > flag.severity
            });
            let peak = worse.map(|&it| (days(it).0, it.observed_at)).max();
            let repaid_at = repayment(known, index, at);
            let report = Report {
                is_current: counts(index) && repaid_at.is_none(),
                observed_at: flag.observed_at,
                days: days(flag),
                lender: Reverse(flag.position.member),
                repaid_at,
                is_backfill: flag.is_only_history(),
            };
            loans.entry(report).or_default().push(peak);
        }
        loans
    }
}

/// When a flag's issuer reported its repayment, whatever the policy makes of that.
fn repayment(known: &SubjectEvidence, index: usize, at: Time) -> Option<Time> {
    let flag = &known.evidence.flags[index];
    let cures = known.evidence.cures.iter().filter(|cure| {
        cure.kind == CureKind::Repaid
            && (cure.case.is_none() || cure.case == flag.case)
            && cure.withdrawn_at.is_none_or(|end| at < end)
    });
    let withdrawals = known.statements.iter().filter(|placed| {
        matches!(&placed.statement, Statement::Withdraw(it)
            if it.cause == WithdrawCause::Repaid && it.statement == known.ids.flags[index])
    });
    let reports = cures.map(|it| it.position).chain(withdrawals.map(|it| it.position));
    reports
        .filter(|it| it.member == flag.position.member && *it > flag.position && it.time <= at)
        .map(|it| it.time)
        .min()
}
