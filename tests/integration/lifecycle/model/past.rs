//! A loan's past: the arrears that count for attributes, and the operations that change only them.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use interlock_wire::v1::Severity;
use jiff::{Timestamp, ToSpan as _, tz};

use super::account::Flag;
use super::policy::{self, DAY};
use super::{Account, Answer, Api, Model, Report};
use crate::lifecycle::cast::{LENDERS, Loan, Person};
use crate::lifecycle::cluster::START;
use crate::lifecycle::history::{Op, Status};

const MONTH: i64 = 30 * DAY;

/// The lenders, the months with arrears and the worst severity in a window.
pub(crate) type Window = (usize, usize, Severity);

impl Account {
    pub(super) fn remember(&mut self, flag: Flag) {
        self.forget(flag.observed_at);
        self.past.push(flag);
        let last = &mut self.last_flagged[flag.borrower as usize];
        *last = (*last).max(Some(flag.observed_at));
    }

    pub(super) fn forget(&mut self, as_of: i64) {
        self.past.retain(|it| it.observed_at != as_of);
    }

    /// An error or another borrower voids the earlier reports, whichever arrives first.
    pub(super) fn void_before(&mut self, report: Report) {
        if report.status == Status::InError {
            self.uncover(i64::MIN, report.as_of);
        }
        let is_void = |as_of, borrower| as_of < report.as_of && voids(report, borrower);
        self.past.retain(|it| !is_void(it.observed_at, it.borrower));
        self.backfilled.retain(|it| !is_void(it.as_of, it.borrower));
        self.has_new_passport &= report.status != Status::InError;
    }

    fn is_void(&self, report: Report) -> bool {
        let mut known = self.delivered.iter().chain(&self.replaced);
        known.any(|it| it.as_of > report.as_of && voids(*it, report.borrower))
    }

    /// Adds a report that is not the latest to the history, unless a dispute has settled its time.
    pub(super) fn add_late(&mut self, report: Report) -> Answer {
        let (Some(flag), person) = (self.flag_of(report), report.borrower as usize) else {
            return Answer::Done;
        };
        if self.is_void(report)
            || self.lost_at[person].is_some()
            || Some(report.as_of) <= self.cleared_at[person].max(self.resumed_after[person])
        {
            return Answer::Suppressed;
        }
        self.remember(flag);
        Answer::Done
    }

    fn backfill(&mut self, report: Report) -> Answer {
        let known = self.backfilled.iter().find(|it| it.as_of == report.as_of);
        if self.is_void(report) || known.is_some_and(|it| *it != report) {
            return Answer::Refused;
        }
        if known.is_some() {
            let has_ended = report.flag().is_some_and(|it| !self.past.contains(&it));
            return if has_ended {
                Answer::Suppressed
            } else {
                Answer::Repeated
            };
        }
        self.backfilled.push(report);
        self.add_late(report)
    }

    /// The correction of a report before the latest, if the later ones decide the flag without it.
    pub(super) fn past_correction(&self, nth: usize, status: Status) -> Option<Report> {
        let wrong = *self.delivered.iter().nth_back(nth + 1)?;
        let is_plain = |it: &Report| it.status != Status::InError && !it.status.is_sale();
        let latest = self.flag_of(self.stored()?);
        let is_possible = self.stored().is_some_and(|it| is_plain(&it))
            && wrong.api == Api::Reports
            && is_plain(&wrong)
            && !(wrong.correction || wrong.new_facts.is_some() || self.is_void(wrong))
            && self.flag.is_none_or(|it| it.observed_at > wrong.as_of || Some(it) == latest)
            // An error would take the documents with it.
            && (status != Status::InError || self.stored().is_some_and(|it| !it.by_phone))
            && policy::severity(status) != policy::severity(wrong.status);
        is_possible.then_some(Report {
            status,
            correction: true,
            by_phone: false,
            ..wrong
        })
    }

    fn correct_past(&mut self, correction: Report) -> Answer {
        let wrong = self
            .delivered
            .iter_mut()
            .find(|it| it.as_of == correction.as_of);
        self.replaced.push(std::mem::replace(
            wrong.expect("it was delivered"),
            correction,
        ));
        self.uncover(correction.as_of, correction.as_of);
        self.forget(correction.as_of);
        self.has_new_passport = false;
        self.void_before(correction);
        if correction.status == Status::InError && self.flag.is_some() {
            // The caller may have meant the whole loan.
            return Answer::Suppressed;
        }
        self.add_late(correction)
    }

    /// Erases all of the loan's flags. The node still knows that it was repaid.
    pub(super) fn erase(&mut self) {
        self.past.clear();
        if !self.delivered.last().is_some_and(|it| it.status.is_paid()) {
            self.end_flag();
        }
    }
}

fn voids(report: Report, borrower: Person) -> bool {
    report.status == Status::InError || report.borrower != borrower
}

impl Model {
    pub(super) fn can_erase(&self, loan: Loan) -> bool {
        let (account, former) = (self.account(loan), self.borrower(loan).other() as usize);
        // Disputes go with their flags, and the node keeps only what they decided for the present borrower.
        let loses_dispute = self.disputes.iter().any(|it| it.covers(loan, it.borrower))
            || account.cleared_at[former].is_some();
        // A repayment by `RaiseCure` is remembered only as long as idempotency keys are.
        let loses_repayment = self.api(loan.0) == Api::Statements && self.trimming == Some(loan.0);
        // Under rules 2, its dispute may have cleared another loan. The node refuses to revive that one.
        let cleared_at = self
            .all_cleared_at
            .get(&(loan.0, self.borrower(loan)))
            .copied();
        let others = self
            .accounts
            .iter()
            .filter(|(it, _)| it.0 == loan.0 && **it != loan);
        let revives_other = others.flat_map(|(_, it)| &it.delivered).any(|it| {
            it.borrower == self.borrower(loan)
                && it.flag().is_some()
                && Some(it.as_of) <= cleared_at
        });
        !(account.past.is_empty() || revives_other || loses_dispute || loses_repayment)
    }

    pub(super) fn change_past(&mut self, loan: Loan, op: Op) -> Answer {
        let mut account = self.account(loan);
        let (sent, answer) = match op {
            Op::Backfill(_, months, status) => {
                let sent = Report {
                    as_of: -months * MONTH,
                    ..self.new_report(loan, status)
                };
                // The dispute may be older than the loan's first report.
                let cleared_at = &mut account.cleared_at[sent.borrower as usize];
                *cleared_at = self
                    .all_cleared_at
                    .get(&(loan.0, sent.borrower))
                    .copied()
                    .max(*cleared_at);
                (sent, account.backfill(sent))
            }
            Op::CorrectPast(_, nth, status) => {
                let sent = account
                    .past_correction(nth, status)
                    .expect("the change is possible");
                self.accounts
                    .entry(loan)
                    .or_default()
                    .covered
                    .remove(&sent.as_of);
                self.cover(loan, sent);
                account = self.account(loan);
                (sent, account.correct_past(sent))
            }
            _ => unreachable!("{op:?} does not change the past"),
        };
        self.accounts.insert(loan, account);
        self.note_report(loan, sent);
        self.note_statement(sent.borrower);
        answer
    }

    /// The arrears that count for a person's attributes at `at`, each with its age.
    fn arrears(&self, person: Person, at: i64) -> impl Iterator<Item = (Loan, Severity, i64)> {
        let undisputed = self
            .accounts
            .iter()
            .filter(|(loan, _)| !self.is_disputed(**loan));
        let flags = undisputed.flat_map(|(loan, it)| it.past.iter().map(|flag| (*loan, flag)));
        flags
            .filter(move |(_, it)| it.borrower == person)
            .map(move |(loan, it)| (loan, it.severity, at - it.observed_at))
    }

    pub(crate) fn days_since_overdue(&self, person: Person, at: i64) -> Option<i64> {
        self.arrears(person, at).map(|(.., age)| age / DAY).min()
    }

    /// The lenders whose last arrears have a reported repayment. It is certain only for a flag that has
    /// been repaid since `before`: late reports and corrections can leave a repayment unreported.
    pub(crate) fn repaid_lenders(&self, before: &Self, person: Person) -> RangeInclusive<usize> {
        let mut certain = 0;
        let mut possible = 0;
        for lender in LENDERS {
            let own = self.arrears(person, self.now).filter(|it| it.0.0 == lender);
            let Some((loan, _, age)) = own.min_by_key(|it| it.2) else {
                continue;
            };
            if self
                .flags(person)
                .any(|(it, _)| it.0 == lender && !self.is_disputed(it))
            {
                continue;
            }
            let account = self.account(loan);
            let observed_at = self.now - age;
            let mut reports = account.delivered.iter().chain(&account.replaced);
            possible +=
                usize::from(reports.any(|it| it.status.is_paid() && it.as_of >= observed_at));
            let was_flagged = before
                .account(loan)
                .flag
                .is_some_and(|it| it.observed_at == observed_at);
            certain += usize::from(was_flagged && self.sent.is_some_and(|it| it.status.is_paid()));
        }
        certain..=possible
    }

    /// A window ends with this month, the previous one or, up to the 15th, the one before that.
    pub(crate) fn calendar_months(&self, person: Person, months: i64, at: i64) -> usize {
        let date = |at| {
            let at = Timestamp::from_second(START + at).expect("the time is in range");
            tz::offset(8).to_datetime(at).date()
        };
        let reported: BTreeSet<_> = self
            .arrears(person, at)
            .map(|(.., age)| date(at - age).first_of_month())
            .collect();
        let has_arrears =
            |ago: &i64| reported.contains(&(date(at).first_of_month() - ago.months()));
        let ends = if date(at).day() <= 15 { 0..3 } else { 0..2 };
        ends.map(|end| (end..end + months).filter(has_arrears).count())
            .fold(0, usize::max)
    }

    pub(crate) fn window(&self, person: Person, months: i64, at: i64) -> Window {
        let within = || {
            self.arrears(person, at)
                .filter(|(.., age)| *age < months * MONTH)
        };
        let lenders: BTreeSet<_> = within().map(|(loan, ..)| loan.0).collect();
        let months: BTreeSet<_> = within().map(|(.., age)| age / MONTH).collect();
        (
            lenders.len(),
            months.len(),
            within().map(|it| it.1).max().unwrap_or_default(),
        )
    }
}
