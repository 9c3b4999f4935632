//! Handles reports that are resent after a restore.
//!
//! Peers return the signed records, but the rows that tied them to reports are lost. If a resent
//! report has no flag among those records, its flag may have been corrected or erased, and must not
//! come back. Such a flag is *withheld*: only a correction can still raise it.

use std::collections::BTreeMap;

use interlock_record::{
    CureKind, FeedId, Reason, Recall, Statement, StatementId, Time, WithdrawCause, statement_id,
};
use interlock_types::loss::LossRow;

use super::derive::Derived;
use super::easing::FlagTrend;
use super::limits::is_flag;
use super::merge::{MergedLoan, time};
use crate::ledger::rows::{ImportRow, LoanRow, ReturnedRow};
use crate::ledger::{Feature, Ledger, MetaKey, Result, row};
use crate::replica::evidence::index::subject_of;
use crate::replica::evidence::known::{EvidenceReader, History};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::heads::record_at;
use crate::replica::step::interface::{LoanCaveat, LoanReport};

/// How many returned statements the preview of an undo searches. If there are more, it warns anyway.
const MAX_SEARCHED: usize = 16_384;

/// The state of a loss that no operator has acknowledged.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct LossRecovery {
    is_pending: bool,
    /// The time of the last of this member's lost records that peers have returned.
    until: Option<i64>,
}

/// Which of a loan's accepted reports are more than repeats of lost ones.
#[derive(Debug, Default)]
pub(super) struct ResentReports {
    /// Whether any report may have been sent before the loss.
    pub is_possible: bool,
    /// The `as_of` of the reports that may raise flags.
    trusted: Vec<i64>,
}

impl LossRecovery {
    pub(crate) fn read(feeds: &Feeds, ledger: &dyn Ledger) -> Result<Self> {
        let loss = row::<LossRow>(ledger, MetaKey::Loss.bytes())?;
        let Some(loss) = loss.filter(|it| !it.is_store_intact) else {
            return Ok(Self::default());
        };

        let earlier_feeds = feeds
            .heads
            .all()
            .iter()
            .filter(|(it, _)| it.member == feeds.own.member && **it != feeds.own);
        let mut until = earlier_feeds.filter_map(|(_, head)| head.time).max();
        if let Some(returned) = row::<ReturnedRow>(ledger, MetaKey::Returned.bytes())?
            && returned.feed.is_none_or(|it| it == feeds.own.number.0)
            && let Some(last) = record_at(ledger, feeds.own, returned.last)?
        {
            until = until.max(Some(last.verified()?.header().time));
        }

        Ok(Self {
            is_pending: loss.degrades || loss.restored,
            until: until.map(Time::micros).filter(|at| Some(*at) >= loss.since),
        })
    }

    /// Whether the lender may still be resending its reports.
    pub(crate) const fn is_pending(self) -> bool {
        self.is_pending
    }

    /// Whether a report with this `as_of` may have been sent before the loss.
    pub(super) fn may_be_resent(self, as_of: i64) -> bool {
        Some(as_of) <= self.until
    }

    /// Screens a loan's accepted reports. The states of the trusted ones are no longer withheld.
    pub(super) fn screen<'a>(
        self,
        loan: &mut MergedLoan,
        reports: impl Iterator<Item = &'a LoanReport>,
    ) -> ResentReports {
        let mut resent = ResentReports::default();
        for LoanReport {
            state, correction, ..
        } in reports
        {
            let is_resent = self.may_be_resent(state.as_of);
            resent.is_possible |= is_resent;
            if loan.changes.reported.contains(&state.as_of)
                && let Some(dated) = loan.row.state_at_mut(state.as_of)
                && (*correction || !(is_resent || dated.is_withheld))
            {
                dated.is_withheld = false;
                resent.trusted.push(state.as_of);
            }
        }
        resent
    }
}

impl MergedLoan {
    /// Removes the new flags of resent reports.
    pub(super) fn withhold_resent(&mut self, history: &History<'_>, derived: &mut Derived) {
        let trusted = &self.resent.trusted;
        let is_withheld = |as_of: i64| {
            let is_resent = self.resent.is_possible
                && (trusted.is_empty() || self.changes.reported.contains(&as_of));
            !trusted.contains(&as_of)
                && (is_resent || self.row.state_at(as_of).is_some_and(|it| it.is_withheld))
        };

        let mut withheld: Vec<_> = derived
            .past
            .flags
            .extract_if(.., |it| is_withheld(it.0))
            .map(|it| it.0)
            .collect();

        let is_new_easing = |as_of| {
            derived.current.trend == FlagTrend::Easing
                && derived
                    .summary
                    .last_flag
                    .is_some_and(|(_, at)| at.micros() < as_of)
        };
        if let Some(as_of) = self.row.deciding_as_of()
            && derived.statements.iter().any(is_flag)
            && is_withheld(as_of)
            && !is_new_easing(as_of)
        {
            // The flags that it would have replaced on other tags stay.
            let is_replaced = |it: &Statement| {
                matches!(it, Statement::Withdraw(it) if it.cause == WithdrawCause::ExpiredEarly
                    && history.tags.iter().any(|on| on.known.ids.flags.contains(&it.statement)))
            };
            derived
                .statements
                .retain(|it| !is_flag(it) && !is_replaced(it));
            // A sale requires no flag, so its report succeeds without the one for the earlier
            // state.
            derived.current.caveat =
                (as_of == self.row.latest.as_of).then_some(LoanCaveat::BeforeRestore);
            withheld.push(as_of);
        }

        for as_of in withheld
            .into_iter()
            .filter(|it| self.changes.reported.contains(it))
        {
            derived
                .past
                .caveats
                .insert(as_of, LoanCaveat::BeforeRestore);
            if let Some(dated) = self.row.state_at_mut(as_of) {
                dated.is_withheld = true;
            }
        }
    }

    /// The statements for which to store the loan's number, in case the node has lost it. Peers
    /// return only its digest.
    pub(super) fn numbered(&self, history: &History<'_>) -> Vec<StatementId> {
        let mut ids: Vec<_> = history.grants(&self.number).map(|(id, _)| id).collect();
        if self.resent.is_possible {
            let flags = history.own_flags(|it| it.has_case(Some(&self.number)) && it.is_live());
            ids.extend(flags.iter().map(|it| it.placed.id));
        }
        ids
    }

    /// For a report that signs nothing: whether it is resent, and the returned records already have
    /// its flag or its repayment.
    pub(super) fn is_already_signed(&self, report: &LoanReport, history: &History<'_>) -> bool {
        if !self.resent.is_possible {
            return false;
        }
        let number = report.loan.as_str();
        let status = report.state.status();
        let Some(dated) = self.row.state_at(report.state.as_of) else {
            return false;
        };

        let flags = history.own_flags(|it| {
            it.flag.reason == Reason::Overdue && it.is_of_loan(number) && it.is_valid()
        });
        if status.is_in_arrears() {
            return !dated.is_withheld
                && flags
                    .iter()
                    .any(|it| dated.is_flagged_by(it.flag.observed_at));
        }

        status.is_paid()
            && (history
                .repayment(Reason::Overdue, Some(number))
                .is_some_and(|it| it.position.time.micros() >= dated.observed_at())
                || history
                    .grants(number)
                    .any(|(_, it)| it.withdrawn_at.is_some()))
    }

    /// For an undo: treats the returned flags and activity that match the undone states as derived
    /// from them. Cures are left out. They have no `as_of` to match, and withdrawing a true one
    /// would restrict a borrower who has repaid.
    pub(super) fn claim_returned(&mut self, history: &History<'_>) -> Result<()> {
        let Some(returned) = row::<ReturnedRow>(history.reader.ledger, MetaKey::Returned.bytes())?
        else {
            return Ok(());
        };

        for placed in history.own_statements() {
            let mut states = self.undone.states.iter();
            let is_match = match &placed.statement {
                Statement::Flag(flag) => {
                    states.any(|it| it.observed_at() == flag.observed_at.micros())
                }
                Statement::Activity(activity) => {
                    states.any(|it| it.state.granted_at == Some(activity.observed_at.micros()))
                        && history.grants(&self.number).any(|(id, _)| id == placed.id)
                }
                _ => false,
            };
            if is_match && returned.contains(placed.position) && !self.row.has_derived(placed.id) {
                self.row.derived.push(LoanRow::id_prefix(placed.id));
            }
        }
        Ok(())
    }
}

impl EvidenceReader<'_> {
    /// The warning about a recall whose period ends before the last lost record. A flag that was
    /// signed after the period may have waited since then, and the node no longer knows.
    pub(crate) fn late_flags_unknown(self, recall: &Recall) -> Result<Option<LoanCaveat>> {
        if let Some((feed, returned)) = self.returned()?
            && let (Some(end), None | Some(Reason::Overdue)) = (recall.to, recall.reason)
            && Feature::Loans.is_used_by(self.ledger)?
            && let Some(last) = record_at(self.ledger, feed, returned.last)?
            && last.verified()?.header().time >= end
        {
            return Ok(Some(LoanCaveat::RecallIncomplete));
        }
        Ok(None)
    }

    /// After an undo: the warnings about returned statements that may come from rows of its list that were not resent.
    pub(crate) fn returned_statements_left(
        self,
        import: &ImportRow,
    ) -> Result<[Option<LoanCaveat>; 2]> {
        let Some((feed, returned)) = self.returned()? else {
            return Ok([None; 2]);
        };
        let Some(as_of) = import.file.as_of.map(time) else {
            return Ok([None; 2]);
        };

        let mut searched = 0;
        let mut has_flags = false;
        let mut cleared_at = None;
        for sequence in (returned.latest_from..=returned.last).rev() {
            let Some(stored) = record_at(self.ledger, feed, sequence)? else {
                continue;
            };
            let record = stored.verified()?;
            if record.header().time < as_of {
                break;
            }
            searched += record.signed().body.len().max(1);
            if searched > MAX_SEARCHED {
                has_flags = true;
                break;
            }
            for (index, entry) in (0..).zip(&record.signed().body) {
                let id = statement_id(&record.id(), index);
                match entry.statement().and_then(Statement::reread) {
                    Some(Statement::Flag(flag)) => {
                        has_flags = has_flags
                            || ((flag.reason, flag.observed_at) == (Reason::Overdue, as_of)
                                && self
                                    .tag(flag.subject)?
                                    .flags()
                                    .any(|it| it.placed.id == id && it.is_valid()));
                    }
                    Some(other) if cleared_at.is_none() && self.clears_arrears(id, &other)? => {
                        cleared_at = Some(record.header().time);
                    }
                    _ => {}
                }
            }
        }

        Ok([
            has_flags.then_some(LoanCaveat::ReturnedFlagsLeft(as_of)),
            cleared_at.map(LoanCaveat::RepaymentLeft),
        ])
    }

    /// The records that peers have returned, if their feed is known.
    fn returned(self) -> Result<Option<(FeedId, ReturnedRow)>> {
        let returned = row::<ReturnedRow>(self.ledger, MetaKey::Returned.bytes())?;
        Ok(returned.and_then(|it| {
            let feed = FeedId::new(self.member, it.feed?);
            Some((feed, it))
        }))
    }

    /// Whether a statement is a repayment or a sale that ends the latest flag of a loan.
    fn clears_arrears(self, id: StatementId, statement: &Statement) -> Result<bool> {
        let tag = match statement {
            Statement::Cure(it) if it.kind == CureKind::Repaid => Some(it.subject),
            Statement::Withdraw(it)
                if matches!(
                    it.cause,
                    WithdrawCause::Repaid | WithdrawCause::ExpiredEarly
                ) =>
            {
                subject_of(self.ledger, it.statement)?
            }
            _ => None,
        };

        let history = self.history(tag)?;
        let flags = history
            .own_flags(|it| it.flag.reason == Reason::Overdue && it.retracted_at().is_none());
        let latest: BTreeMap<_, _> = flags
            .iter()
            .map(|it| (it.flag.case_ref.as_deref(), it.placed))
            .collect();
        Ok(latest.into_iter().any(|(case, flag)| {
            statement.target() == Some(flag.id)
                || history
                    .repayment(Reason::Overdue, case)
                    .is_some_and(|it| it.id == id && it.position > flag.position)
        }))
    }
}
