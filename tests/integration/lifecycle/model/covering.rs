//! For `[loans] renew_every`, a recent flag covers later reports of the same arrears.

use super::account::Flag;
use super::policy::{self, DAY};
use super::{Account, Api, Model, Report, TICK};
use crate::lifecycle::cast::{Lender, Loan};

/// So short that every second daily report renews the flag.
pub(crate) const RENEW_EVERY: i64 = 2 * DAY;
/// The fewest equal reports in a row of which a node packs one.
pub(crate) const PACKED_RUN: usize = 3;

impl Model {
    /// Whether any report is covered, or the next one may be.
    pub(super) fn has_covering(&self) -> bool {
        !self.renewing.is_empty() || self.accounts.values().any(|it| !it.covered.is_empty())
    }

    /// The reports of the last operations, if the lender's node must have packed them.
    pub(crate) fn packed_run(&self, lender: Lender) -> Option<(Loan, [Report; PACKED_RUN])> {
        let mut own = self.accounts.iter().filter(|(loan, _)| loan.0 == lender);
        own.find_map(|(loan, account)| {
            let run = *account.delivered.last_chunk::<PACKED_RUN>()?;
            let is_packed = (0..).zip(run.iter().rev()).all(|(age, it)| {
                *it == Report {
                    as_of: self.now - age * TICK,
                    ..run[0]
                } && account.covered.contains_key(&it.as_of)
            });
            is_packed.then_some((*loan, run))
        })
    }

    /// Decides whether a new or corrected report needs a flag of its own.
    pub(super) fn cover(&mut self, loan: Loan, report: Report) {
        if !self.renewing.contains(&loan.0) || self.is_disputed(loan) {
            return;
        }
        let has_dispute = self.dispute_covering(loan).is_some();
        let account = self.accounts.entry(loan).or_default();
        let Some(flag) = account.covering_flag(report) else {
            return;
        };
        let is_since = |it: &&Report| it.as_of > flag.observed_at;
        let was_replaced = (account.replaced.iter().filter(is_since))
            .any(|it| it.flag().is_some_and(|it| it.severity != flag.severity));
        // The model does not know under which documents and peppers such a flag stands.
        self.is_unspecified |= has_dispute
            || account.was_disputed
            || was_replaced
            || flag.observed_at < self.rotated_at;
        // `RaiseFlags` has named only one of the documents.
        if account.report_of(flag).is_some() {
            account.covered.insert(report.as_of, flag.observed_at);
        }
    }
}

impl Account {
    /// The report's own flag, or the one that covers it.
    pub(crate) fn flag_of(&self, report: Report) -> Option<Flag> {
        let observed_at = self
            .covered
            .get(&report.as_of)
            .copied()
            .unwrap_or(report.as_of);
        report.flag().map(|flag| Flag {
            observed_at,
            ..flag
        })
    }

    /// The loan report that raised a flag.
    pub(crate) fn report_of(&self, flag: Flag) -> Option<&Report> {
        self.delivered
            .iter()
            .find(|it| (it.as_of, it.api) == (flag.observed_at, Api::Reports))
    }

    /// A late report is covered by the flag that counted at its time.
    fn covering_flag(&self, report: Report) -> Option<Flag> {
        let is_late = self
            .delivered
            .iter()
            .any(|it| it.as_of > report.as_of && !it.status.is_sale());
        let earlier = self
            .past
            .iter()
            .copied()
            .filter(|it| it.observed_at <= report.as_of);
        let flag = if is_late {
            earlier.max_by_key(|it| it.observed_at)
        } else {
            self.flag
        }?;
        let mut between = self
            .delivered
            .iter()
            .filter(|it| (flag.observed_at..report.as_of).contains(&it.as_of));
        let person = report.borrower as usize;
        let covers = (flag.borrower, flag.severity)
            == (report.borrower, policy::severity(report.status)?)
            && (1..RENEW_EVERY).contains(&(report.as_of - flag.observed_at))
            && between.all(|it| self.flag_of(*it) == Some(flag))
            && self.lost_at[person].max(self.resumed_after[person]) < Some(flag.observed_at);
        covers.then_some(flag)
    }

    /// The flags observed in this period were mistakes. The later reports that they cover are still true,
    /// and get flags of their own.
    pub(super) fn uncover(&mut self, from: i64, until: i64) {
        let mut current = None;
        for report in self
            .delivered
            .clone()
            .into_iter()
            .filter(|it| it.as_of > until)
        {
            if let Some(flag) = self.flag_of(report)
                && (from..=until).contains(&flag.observed_at)
                && self.past.contains(&flag)
            {
                self.covered.remove(&report.as_of);
                self.add_late(report);
                current = (self.flag == Some(flag)).then_some(report);
            }
        }
        if let Some(report) = current {
            self.flag = None;
            self.update_flag(report);
        }
    }
}
