//! The loans that are no longer reported, and the complete lists that lack them.

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::{Absence, LoanListRow, LoanRow};
use interlock_node::sentences;
use interlock_record::{Span, Time};
use interlock_wire::counter::time;
use interlock_wire::v1::DiagnosticCode as Code;
use interlock_wire::{timestamp, v1};

use crate::ReadContext;

/// Says when each loan's next report is due.
pub(crate) struct ReportSchedule {
    now: Time,
    interval: Option<Span>,
    lists: Vec<LoanListRow>,
}

impl ReadContext {
    /// A loan's absence from its list. Blocks.
    pub(crate) fn absence(&self, row: &LoanRow) -> Result<Option<v1::LoanAbsence>, LedgerError> {
        let (Some(absence), Some(member)) = (row.absence(), &row.list) else {
            return Ok(None);
        };
        let list = LoanListRow::read(&self.store, &member.edition.name)?;
        Ok(Some(describe_absence(absence, &list)))
    }

    /// An overdue loan that its list lacks, or a flagged one that has missed its reports, with the time from
    /// which its flag ages. Blocks.
    pub(crate) fn unreported_arrears(
        &self,
        row: &LoanRow,
        schedule: &ReportSchedule,
    ) -> Result<Option<(v1::StaleLoan, Time)>, LedgerError> {
        let due = schedule.missed_report(row);
        let is_unreported = due.is_some() && row.latest.is_overdue();
        if !(is_unreported || row.is_absent_and_overdue()) {
            return Ok(None);
        }

        let charters = self.charters.now();
        let retention = charters.limits_at(schedule.now).retention;
        let flagged_at = self.evidence_reader(&charters).flagged_at(row)?;
        if row.expires_at(retention) <= schedule.now || (is_unreported && flagged_at.is_none()) {
            return Ok(None);
        }

        let as_of = time(row.latest.as_of);
        let stale = v1::StaleLoan {
            loan: row.number().to_owned(),
            as_of: Some(timestamp(as_of)),
            absence: self.absence(row)?,
            report_due_at: due.map(timestamp),
            ..Default::default()
        };
        Ok(Some((stale, flagged_at.unwrap_or(as_of))))
    }
}

impl ReportSchedule {
    /// `interval` is the setting `loans.report_interval`. Blocks.
    pub(crate) fn read(context: &ReadContext, interval: Option<Span>) -> Result<Self, LedgerError> {
        Ok(Self {
            now: context.now(),
            interval,
            lists: LoanListRow::all(&context.store)?,
        })
    }

    /// When a running loan's next report was due, if that has passed. A loan of a monthly list has a month more.
    pub(crate) fn missed_report(&self, row: &LoanRow) -> Option<Time> {
        let name = row.list.as_ref().map(|it| &it.edition.name);
        let list = self.lists.iter().find(|it| Some(&it.edition.name) == name);
        let interval = self.interval?;
        let usual = list.and_then(|it| Span::from_micros(it.interval));
        let reported_at = if row.is_resent {
            row.latest.as_of
        } else {
            row.reported_at
        };
        let due = time(reported_at).plus(interval);
        let due = due.plus(usual.filter(|it| *it > interval).unwrap_or(Span::ZERO));
        (due < self.now && row.absence().is_none()).then_some(due)
    }
}

pub(crate) fn describe_absence(absence: Absence, list: &LoanListRow) -> v1::LoanAbsence {
    v1::LoanAbsence {
        list: list.edition.name.clone(),
        since: Some(timestamp(time(absence.since))),
        deadline: Some(timestamp(time(absence.deadline()))),
        unconfirmed: absence.is_unconfirmed(list),
        ended: absence.has_ended,
    }
}

/// The result of a list's latest edition, without its loans.
pub(crate) fn describe_list(list: &LoanListRow) -> v1::ListOutcome {
    let totals = list.totals;
    let mut diagnostics = Vec::new();
    if totals.unconfirmed > 0 {
        let unconfirmed = Code::ListUnconfirmed.with("count", totals.unconfirmed);
        diagnostics.push(unconfirmed.with("name", &list.edition.name));
    }
    v1::ListOutcome {
        name: list.edition.name.clone(),
        as_of: Some(timestamp(time(list.edition.as_of))),
        finished: true,
        received: totals.received,
        absent: totals.absent,
        overdue: totals.absent_overdue,
        unconfirmed: totals.unconfirmed,
        ended: totals.ended,
        loans: Vec::new(),
        why: sentences::why(&diagnostics).0,
        diagnostics,
    }
}
