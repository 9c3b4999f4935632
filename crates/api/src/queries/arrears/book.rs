//! Counts this member's running loans, and those that are at risk, not shared or no longer reported.

use std::collections::BTreeMap;

use interlock_engine::ledger::rows::{PackedLoanRow, StoredRow as _};
use interlock_engine::ledger::{LedgerError, Row};
use interlock_node::protection::are_too_many_unreported;
use interlock_record::{Span, Time};
use interlock_types::loans::LoanStatus;
use interlock_wire::{timestamp, v1};

use crate::ReadContext;
use crate::queries::absent::ReportSchedule;
use crate::queries::exposure::{
    AssessedBorrowers, ExposureFilter, ExposureReader, LinkedDocuments,
};
use crate::responses::instant;

const HOUR: i64 = Span::from_secs(3_600).micros();

/// The totals of a scan so far.
pub(super) struct BookCounts {
    context: ReadContext,
    pub now: Time,
    schedule: ReportSchedule,
    /// The running loans, if the node uses a counter.
    running: u64,
    /// Those of them that are neither shared nor marked as private.
    unshared: u64,
    /// The running loans that are not written off.
    open: u64,
    /// Those of them that `ExportExposure` would list.
    pub at_risk: u64,
    borrowers: AssessedBorrowers,
    /// By the hour in which their reports fell due: how many are missing, and when the last fell due.
    unreported: BTreeMap<i64, (u64, Time)>,
    /// Those of the unreported loans that are flagged.
    unreported_flagged: u64,
    /// The overdue loans that their list lacks.
    absent: u64,
    /// The earliest date from which one of them can end.
    first_deadline: Option<Time>,
}

impl BookCounts {
    pub(super) fn new(
        context: &ReadContext,
        schedule: ReportSchedule,
        linked: LinkedDocuments,
    ) -> Self {
        Self {
            context: context.clone(),
            now: context.now(),
            schedule,
            running: 0,
            unshared: 0,
            open: 0,
            at_risk: 0,
            borrowers: AssessedBorrowers::new(linked),
            unreported: BTreeMap::new(),
            unreported_flagged: 0,
            absent: 0,
            first_deadline: None,
        }
    }

    /// Adds the row of a loan. Blocks.
    pub(super) fn add(&mut self, (key, value): &Row) -> Result<(), LedgerError> {
        let PackedLoanRow(loan) = PackedLoanRow::decode(value)?;
        if !loan.is_running() {
            return Ok(());
        }

        if let Ok(Some(counter)) = self.context.counter() {
            let is_shared = loan.grant.is_some()
                || counter.has_copy_of_loan(&self.context.counter_context, key, &loan)?;
            self.running += 1;
            self.unshared += u64::from(!is_shared && !loan.is_private);
        }

        // Many lenders list write-offs less often. Those count as stale before their flags decay.
        if loan.latest.status() == LoanStatus::WrittenOff {
            return Ok(());
        }
        self.open += 1;

        let exposure = ExposureReader::new(&self.context, ExposureFilter::default());
        if exposure.is_in_book(&loan) {
            let found = exposure.assess(&loan, loan.borrower(), &mut self.borrowers)?;
            self.at_risk += u64::from(found.is_some());
        }

        let stale = self.context.unreported_arrears(&loan, &self.schedule)?;
        match stale.map(|(it, _)| it.absence) {
            Some(Some(absence)) => self.add_absent(&absence),
            Some(None) => self.unreported_flagged += 1,
            None => {}
        }

        if let Some(due) = self.schedule.missed_report(&loan) {
            let hour = self.unreported.entry(due.micros() / HOUR);
            let (count, last) = hour.or_insert((0, due));
            *count += 1;
            *last = due.max(*last);
        }
        Ok(())
    }

    fn add_absent(&mut self, absence: &v1::LoanAbsence) {
        self.absent += 1;
        if !absence.unconfirmed {
            let deadline = instant(absence.deadline);
            self.first_deadline = self.first_deadline.into_iter().chain(deadline).min();
        }
    }

    /// Adds the totals to the scan's result.
    pub(super) fn finish(self, status: &mut v1::ReportingStatus) {
        if let Some(sharing) = &mut status.sharing {
            sharing.running_loans = self.running;
            sharing.unshared_loans = self.unshared;
        }

        status.open_loans = self.open;
        status.unreported_flagged_loans = self.unreported_flagged;
        status.absent_loans = self.absent;
        status.first_absence_deadline = self.first_deadline.map(timestamp);
        for (count, due) in self.unreported.into_values() {
            status.unreported_loans += count;
            if are_too_many_unreported(status) {
                status.unreported_since.get_or_insert(timestamp(due));
            }
        }
    }
}
