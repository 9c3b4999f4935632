//! Ends the activity that the feeds already have of a loan. A loan never enters the feeds: `counter`
//! shares it instead.

use interlock_record::{ActivityKind, StatementId, Time, WithdrawCause};
use interlock_rules::limits::activity_kept;
use interlock_rules::{evidence, timeline};
use interlock_types::loans::LoanStatus;

use super::derive::Derivation;
use super::merge::time;
use crate::ledger::rows::LoanRow;
use crate::replica::evidence::known::{History, KnownFlag, TagHistory};
use crate::replica::publish::{activities_of_case, withdrawal};
use crate::replica::step::interface::LoanCaveat;

impl History<'_> {
    /// This member's GRANTED activities with a loan number, on all tags.
    pub(super) fn grants(
        &self,
        number: &str,
    ) -> impl Iterator<Item = (StatementId, &evidence::Activity)> {
        self.tags
            .iter()
            .flat_map(move |on| self.grants_on(on, number))
    }

    /// The same on one tag.
    pub(super) fn grants_on<'a>(
        &self,
        on: &'a TagHistory<'_>,
        number: &str,
    ) -> Vec<(StatementId, &'a evidence::Activity)> {
        self.own_activities(on, ActivityKind::Granted, number)
    }

    /// This member's activities of one kind with a case number on one tag.
    pub(super) fn own_activities<'a>(
        &self,
        on: &'a TagHistory<'_>,
        kind: ActivityKind,
        number: &str,
    ) -> Vec<(StatementId, &'a evidence::Activity)> {
        let own = activities_of_case(&on.known, self.reader.member, (on.tag, number));
        let all = on
            .known
            .ids
            .activities
            .iter()
            .copied()
            .zip(&on.known.evidence.activities);
        all.filter(|(id, it)| it.kind == kind && own.iter().any(|own| own.id == *id))
            .collect()
    }

    /// When a dispute has ended an activity, if one has.
    pub(super) fn disproved_at(&self, activity: &evidence::Activity) -> Option<Time> {
        timeline::disproved_at(self.reader.charters.policies(), activity)
            .filter(|at| *at <= self.reader.now)
    }

    /// Whether a dispute has ended an activity.
    pub(super) fn is_disproved(&self, activity: &evidence::Activity) -> bool {
        self.disproved_at(activity).is_some()
    }
}

/// Whether the previous report got the warning that the loan was granted too long ago to count.
fn was_already_too_old(row: &LoanRow) -> bool {
    let Some(previous) = &row.previous else {
        return false;
    };
    let kept = activity_kept(ActivityKind::Granted);
    !previous.status().has_ended()
        && previous.granted_at == row.latest.granted_at
        && previous
            .granted_at
            .is_some_and(|at| time(at).plus(kept) <= time(previous.as_of))
}

/// The grant date in the latest report that asks to share the loan.
fn requested_grant(row: &LoanRow) -> Option<Time> {
    row.grant.map(|grant| time(grant.granted_at))
}

/// Whether the loan was running in any state since a report first asked to share it.
fn has_run(row: &LoanRow) -> bool {
    let valid = row
        .states()
        .filter(|it| it.status() != LoanStatus::ReportedInError);
    let mut shared = valid.skip_while(|it| it.granted_at.is_none());
    shared.any(|it| !it.status().has_ended())
}

impl<'a> Derivation<'a> {
    /// Ends the loan's activity if its latest state requires that. Returns a caveat if a loan that is
    /// to be shared cannot count.
    pub(super) fn follow_activity(&mut self) -> Option<LoanCaveat> {
        let known = self.retract_mistaken_activities();
        let mut running = known.iter().filter(|(_, it)| it.withdrawn_at.is_none());

        if let Some(cause) = self.end_of_activity() {
            let ends = running.map(|(id, _)| withdrawal(*id, cause));
            self.statements.extend(ends);
            return None;
        }

        let is_not_counted = running.next().is_none()
            && self.standing.uncounted.is_none()
            && self.cannot_count(known.last().map(|(id, _)| *id));
        is_not_counted.then_some(LoanCaveat::NotCounted)
    }

    /// Retracts the activities whose reports had a wrong grant date or are void. Returns the others,
    /// the oldest first.
    fn retract_mistaken_activities(&mut self) -> Vec<(StatementId, &'a evidence::Activity)> {
        let loan = self.loan;
        let mut known = self.grants();

        let requested = requested_grant(&loan.row);
        let is_date_changed = requested != requested_grant(&loan.stored);
        let is_void = !has_run(&loan.row) && loan.row.voided_at != loan.stored.voided_at;
        for (id, activity) in &known {
            let is_misdated = is_date_changed && requested != Some(activity.observed_at);
            if (is_misdated || is_void) && loan.row.has_derived(*id) {
                self.withdraw_as_error(*id);
            }
        }

        known.retain(|(id, _)| !self.is_retracted(*id));
        known.sort_by_key(|(_, it)| it.position);

        // An activity that a dispute has ended no longer stands for a loan that counts again.
        if self.standing.uncounted.is_none() {
            known.retain(|(_, it)| !self.history.is_disproved(it));
        }
        known
    }

    /// Why the loan no longer runs, if it does not.
    fn end_of_activity(&self) -> Option<WithdrawCause> {
        match self.loan.row.latest.status() {
            LoanStatus::Settled => Some(WithdrawCause::Repaid),
            _ if self.loan.row.has_ended_as_absent() => Some(WithdrawCause::Other),
            LoanStatus::Sold => Some(WithdrawCause::Other),
            _ => {
                let is_disowned = self.all_flags().iter().any(KnownFlag::is_disowned);
                is_disowned.then_some(WithdrawCause::DisputeUpheld)
            }
        }
    }

    /// Whether the latest report asks in vain to share the loan: the grant is too old, or a dispute or
    /// a later call has ended its `last` activity.
    fn cannot_count(&self, last: Option<StatementId>) -> bool {
        let row = &self.loan.row;
        let Some(granted_at) = row.latest.granted_at.and(requested_grant(row)) else {
            return false;
        };

        let kept_until = granted_at.plus(activity_kept(ActivityKind::Granted));
        let end = last.and_then(|id| self.history.withdrawals(id).last());
        let has_ended = end.is_some_and(|(end, cause)| {
            let is_later = end.position.time >= time(row.latest.as_of);
            cause == WithdrawCause::DisputeUpheld || (is_later && self.overrules_report(end.id))
        });
        (has_ended || kept_until <= self.history.reader.now) && !was_already_too_old(row)
    }

    /// For a loan that an undo leaves without a current state: withdraws the activity that the import
    /// recorded.
    pub(super) fn undo_activity(&mut self) {
        let last = self.grants().into_iter().max_by_key(|(_, it)| it.position);
        if let Some((id, _)) = last
            && self.loan.row.has_derived(id)
            && self.loan.stored.grant.is_some()
        {
            self.withdraw_as_error(id);
        }
    }

    fn grants(&self) -> Vec<(StatementId, &'a evidence::Activity)> {
        self.borrower_tags()
            .flat_map(|on| self.history.grants_on(on, self.number))
            .collect()
    }
}
