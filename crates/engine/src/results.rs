//! Counts a member's applications and loans by the answers to their checks, and judges how the loans performed.
//! Only stored answers are used: evaluating a borrower again would use what became known later.

mod applications;

use std::collections::BTreeMap;
use std::ops::Range;

use interlock_record::{ActivityKind, Measure, Span, Time};
use interlock_rules::limits::activity_kept;
use interlock_types::loans::{BadLoanCriteria, LoanState, LoanStatus};

use self::applications::{ApplicationBatch, MAX_APPLICATIONS};
use crate::ledger::rows::{CheckPage, CheckRow, CheckSummary, LoanCheckRow, LoanRow};
use crate::ledger::{Ledger, Result};

/// How long after the end of its window a report still shows that a loan was good. It allows for monthly lists.
const MAX_REPORT_DELAY: Span = Span::from_days(35);

/// The counts so far.
#[derive(Debug)]
pub struct LenderResults {
    /// The grant dates that are counted. Repaid loans expire before unpaid ones, so older dates would be biased.
    pub loan_period: Range<Time>,
    /// The times of the applications that are counted. Of older ones, only those with links are still stored.
    pub application_period: Range<Time>,
    /// By the measure alone, and the measure with sharing.
    pub measures: BTreeMap<(Measure, Measure), MeasureResults>,
    /// The loans without a usable check.
    pub unmatched: LoanPerformance,
    /// The loans without a grant date.
    pub undated_loans: u64,
    /// The applications without a usable check.
    pub unusable_applications: u64,
    /// Those of them that were checked while the node was degraded.
    pub degraded_applications: u64,
    /// The applications in `measures` whose answers were incomplete or had partial counts.
    pub incomplete_applications: u64,
    applications: ApplicationBatch,
    /// The latest grant of a loan whose outcome was dropped with its early states.
    last_truncated: Option<i64>,
    criteria: BadLoanCriteria,
    retention: Span,
    now: Time,
}

/// The applications and loans with one pair of measures.
#[derive(Debug, Default)]
pub struct MeasureResults {
    /// The number of applications.
    pub applications: u64,
    /// The loans.
    pub loans: LoanPerformance,
}

/// Loans by their outcome.
pub type LoanPerformance = BTreeMap<LoanOutcome, LoanTotal>;

/// How a loan performed within its window.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum LoanOutcome {
    /// It was reported until its window ended, and never as bad.
    Good,
    /// It was written off, or reached the days overdue.
    Bad,
    /// The window has not ended. Counting early outcomes would bias the rates.
    Immature,
    /// Its reports do not tell.
    Unknown,
}

/// A number of loans, and their balances.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LoanTotal {
    /// The number of loans.
    pub count: u64,
    /// How many of them have a balance.
    pub with_balance: u64,
    /// The sum of those balances, in the unit of [`LoanState::balance`].
    pub balance: u128,
}

impl LenderResults {
    /// Starts to count the part of a period that is still stored completely. `retention` is the charter's.
    pub fn new(
        period: &Range<Time>,
        criteria: BadLoanCriteria,
        retention: Span,
        now: Time,
    ) -> Self {
        let within = |kept: Span| period.start.max(now.minus(kept))..period.end;
        Self {
            loan_period: within(retention),
            application_period: within(activity_kept(ActivityKind::Applied).min(retention)),
            measures: BTreeMap::new(),
            unmatched: LoanPerformance::new(),
            undated_loans: 0,
            unusable_applications: 0,
            degraded_applications: 0,
            incomplete_applications: 0,
            applications: ApplicationBatch::new(MAX_APPLICATIONS),
            last_truncated: None,
            criteria,
            retention,
            now,
        }
    }

    /// Reads the page of checks that starts at `from`, which is empty at first. Returns where to continue, or `None`
    /// once all applications are counted. It makes several passes if they do not fit in memory together.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn add_checks(&mut self, ledger: &dyn Ledger, from: &[u8]) -> Result<Option<Vec<u8>>> {
        let page = CheckPage::read(ledger, from)?;
        for check in page
            .tags
            .into_values()
            .flat_map(|it| CheckRow::current(it, self.now))
        {
            if !check.is_drawdown() {
                self.applications.add(check);
            }
        }
        Ok(page
            .next
            .or_else(|| self.count_applications().then(Vec::new)))
    }

    /// Starts the period after the last loan whose early states are gone, because of such old grants only the
    /// loans that ended early have outcomes. If it returns true, add the loans again, and only then the checks.
    pub fn exclude_truncated(&mut self) -> bool {
        let Some(start) = self
            .last_truncated
            .take()
            .and_then(|at| Time::from_micros(at + 1))
        else {
            return false;
        };
        self.loan_period.start = start;
        self.undated_loans = 0;
        self.measures.clear();
        self.unmatched.clear();
        true
    }

    /// Counts each application with its most severe answer, at the time of its first check.
    /// Returns whether another pass is needed.
    fn count_applications(&mut self) -> bool {
        self.applications.finish_pass(|check| {
            if !contains(&self.application_period, check.at) {
                return;
            }
            if let Some(pair) = check.measures() {
                self.measures.entry(pair).or_default().applications += 1;
                self.incomplete_applications += u64::from(!is_complete(&check));
            } else {
                self.unusable_applications += 1;
                self.degraded_applications += u64::from(check.is_degraded());
            }
        })
    }

    /// Counts the loan with this key. Its row may be packed.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn add_loan(&mut self, ledger: &dyn Ledger, key: &[u8], loan: &LoanRow) -> Result<()> {
        let is_undone = !loan.has_latest() && loan.history.is_empty();
        if is_undone
            || loan.shown().status() == LoanStatus::ReportedInError
            || loan.expires_at(self.retention) <= self.now
        {
            return Ok(());
        }
        let Some(granted_at) = loan.granted_at() else {
            self.undated_loans += 1;
            return Ok(());
        };
        if !contains(&self.loan_period, granted_at) {
            return Ok(());
        }

        // The daily scan may not have seen the loan's latest report yet.
        let candidates = [
            LoanCheckRow::of_loan(ledger, key, loan)?.filter(|it| it.fits(loan)),
            LoanCheckRow::of_best_check(ledger, key, loan, self.now)?,
        ];
        let matched = candidates
            .into_iter()
            .flatten()
            .min_by_key(LoanCheckRow::rank);

        let (outcome, balance) = judge(self.criteria, loan, granted_at, self.now);
        if outcome == LoanOutcome::Unknown && is_truncated(self.criteria, loan, granted_at) {
            self.last_truncated = self.last_truncated.max(Some(granted_at));
        }

        let performance =
            match matched.and_then(|it| it.most_severe.unwrap_or(it.check.summary).measures()) {
                Some(pair) => &mut self.measures.entry(pair).or_default().loans,
                None => &mut self.unmatched,
            };
        let total = performance.entry(outcome).or_default();
        total.count += 1;
        total.with_balance += u64::from(balance.is_some());
        total.balance += u128::from(balance.unwrap_or(0));
        Ok(())
    }
}

/// A loan's outcome, with the balance in its first bad state or else in its latest.
fn judge(
    criteria: BadLoanCriteria,
    loan: &LoanRow,
    granted_at: i64,
    now: Time,
) -> (LoanOutcome, Option<u64>) {
    let end = granted_at + days(criteria.window_days.into());
    let balance = loan.shown().balance;
    if now.micros() < end {
        return (LoanOutcome::Immature, balance);
    }
    // The remaining states could prove the loan bad but never good, which would bias the rates.
    if is_truncated(criteria, loan, granted_at) {
        return (LoanOutcome::Unknown, balance);
    }
    // All states of a packed run have one status.
    let unpaid = loan
        .history
        .iter()
        .filter(|it| !it.state.is_caught_up() && it.state.status() != LoanStatus::ReportedInError);
    let bad = unpaid
        .flat_map(|it| it.run_from(granted_at))
        .find(|it| is_bad(criteria, &it.state, end));
    match bad {
        Some(first) => (LoanOutcome::Bad, first.state.balance),
        None if is_observed(criteria, loan, granted_at, end) => (LoanOutcome::Good, balance),
        None => (LoanOutcome::Unknown, balance),
    }
}

/// Whether states that could have been bad were dropped for lack of room.
fn is_truncated(criteria: BadLoanCriteria, loan: &LoanRow, granted_at: i64) -> bool {
    loan.state_count() >= LoanRow::MAX_STATES
        && loan.history[0].state.as_of > granted_at + days(criteria.bad_days.into())
}

/// Whether a state, even a later one, shows that the loan had turned bad by `end`.
fn is_bad(criteria: BadLoanCriteria, state: &LoanState, end: i64) -> bool {
    (state.status() == LoanStatus::WrittenOff && state.as_of <= end)
        || turns_bad_at(criteria, state) <= end.min(state.as_of)
}

/// Whether the reports reach `end`, or come too close to it for the loan to turn bad.
fn is_observed(criteria: BadLoanCriteria, loan: &LoanRow, granted_at: i64, end: i64) -> bool {
    let is_on_books = |it: &LoanState| it.is_caught_up() || it.status() == LoanStatus::Overdue;
    let next = loan.states_from(end).next().map(|it| it.state);
    if next.is_some_and(|it| is_on_books(&it) && it.as_of <= end + MAX_REPORT_DELAY.micros()) {
        return true;
    }
    let last = loan
        .states_from(granted_at)
        .map(|it| it.state)
        .take_while(|it| it.as_of < end)
        .last();
    last.is_some_and(|it| {
        it.status() == LoanStatus::Settled
            || (is_on_books(&it) && end < turns_bad_at(criteria, &it))
    })
}

/// When a loan in this state reached the days overdue, or can reach them at the earliest.
fn turns_bad_at(criteria: BadLoanCriteria, state: &LoanState) -> i64 {
    state.as_of + days(criteria.bad_days.into()) - days(state.days_overdue)
}

fn is_complete(check: &CheckSummary) -> bool {
    !check.is_partial && check.is_complete != Some(false)
}

fn contains(period: &Range<Time>, micros: i64) -> bool {
    Time::from_micros(micros).is_some_and(|at| period.contains(&at))
}

/// So many days in µs.
fn days(count: u32) -> i64 {
    i64::from(count) * Span::from_days(1).micros()
}

#[cfg(test)]
mod tests;
