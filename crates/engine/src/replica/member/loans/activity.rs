//! Derives the statements that record and end a loan's activity, which tells other members that the
//! borrower has a running loan. With a counter, the planner drops new activity, and `counter` sends
//! the loan there instead.

use interlock_record::{Activity, ActivityKind, Statement, StatementId, Time, WithdrawCause};
use interlock_rules::limits::activity_kept;
use interlock_rules::{evidence, timeline};
use interlock_types::loans::LoanStatus;

use crate::ledger::rows::LoanRow;
use crate::replica::evidence::known::{History, KnownFlag, TagHistory};
use crate::replica::member::loans::derive::Derivation;
use crate::replica::member::loans::merge::time;
use crate::replica::publish::{activities_of_case, withdrawal};
use crate::replica::step::interface::LoanCaveat;

/// The signed activities of a loan that are not being retracted.
struct LoanActivities<'a> {
    /// The oldest first.
    known: Vec<(StatementId, &'a evidence::Activity)>,
    /// The grant date of the activity that a reinstatement must record again.
    reinstated_grant: Option<Time>,
}

impl<'a> LoanActivities<'a> {
    /// Those that are not withdrawn.
    fn running(&self) -> impl Iterator<Item = &(StatementId, &'a evidence::Activity)> {
        self.known
            .iter()
            .filter(|(_, it)| it.withdrawn_at.is_none())
    }
}

/// This member's GRANTED activities with a loan number on one tag.
pub(super) fn grants<'a>(
    history: &History<'_>,
    on: &'a TagHistory<'_>,
    number: &str,
) -> Vec<(StatementId, &'a evidence::Activity)> {
    own_activities(history, on, ActivityKind::Granted, number)
}

/// This member's activities of one kind with a case number on one tag.
pub(super) fn own_activities<'a>(
    history: &History<'_>,
    on: &'a TagHistory<'_>,
    kind: ActivityKind,
    number: &str,
) -> Vec<(StatementId, &'a evidence::Activity)> {
    let own = activities_of_case(&on.known, history.reader.member, (on.tag, number));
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
pub(super) fn disproved_at(history: &History<'_>, activity: &evidence::Activity) -> Option<Time> {
    let reader = history.reader;
    timeline::disproved_at(reader.charters.policies(), activity).filter(|at| *at <= reader.now)
}

/// Whether a dispute has ended an activity.
pub(super) fn is_disproved(history: &History<'_>, activity: &evidence::Activity) -> bool {
    disproved_at(history, activity).is_some()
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
    let states = row.history.iter().map(|it| &it.state);
    let valid = states.filter(|it| it.status() != LoanStatus::ReportedInError);
    let mut shared = valid.skip_while(|it| it.granted_at.is_none());
    shared.any(|it| !it.status().has_ended())
}

impl<'a> Derivation<'a> {
    /// Brings the loan's activity in line with its latest state.
    pub(super) fn follow_activity(&mut self) {
        let activities = self.retract_mistaken_activities();

        let Some(cause) = self.end_or_replace_activity(&activities) else {
            return;
        };
        let ends = activities.running().map(|(id, _)| withdrawal(*id, cause));
        self.derived.statements.extend(ends);

        self.record_ended_loan(&activities, cause);
    }

    /// Retracts the activities whose reports had a wrong grant date or are void, and returns the others.
    fn retract_mistaken_activities(&mut self) -> LoanActivities<'a> {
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

        // Once the loan is reinstated, an activity that a dispute has ended no longer stands for it.
        let mut reinstated_grant = None;
        if self.derived.standing.uncounted.is_none() {
            let last_grant = known.last().map(|(_, it)| it.observed_at);
            known.retain(|(_, it)| !is_disproved(self.history, it));
            if known.is_empty() {
                reinstated_grant = last_grant;
            }
        }
        LoanActivities {
            known,
            reinstated_grant,
        }
    }

    /// Records a running loan's activity if that is missing or has to move. Returns the cause with which
    /// to withdraw the earlier activities, or `None` if they stay.
    fn end_or_replace_activity(
        &mut self,
        activities: &LoanActivities<'a>,
    ) -> Option<WithdrawCause> {
        let row = &self.loan.row;
        match row.latest.status() {
            LoanStatus::Settled => return Some(WithdrawCause::Repaid),
            LoanStatus::Sold => return Some(WithdrawCause::Other),
            _ => {}
        }
        if self.all_flags().iter().any(KnownFlag::is_disowned) {
            return Some(WithdrawCause::DisputeUpheld);
        }
        if self.derived.standing.uncounted.is_some() {
            return None;
        }

        // An activity moves to a more preferred identifier, unless that would escape a dispute.
        let requested = requested_grant(row);
        let preferred = self.loan.borrower.first().and_then(|it| it.id_type);
        let stays = |activity: &evidence::Activity| {
            requested.is_none()
                || Some(activity.id_type) == preferred
                || !activity.disputes.is_empty()
        };
        if activities.running().any(|(_, it)| stays(it)) {
            return None;
        }

        let granted_at = requested.or(activities.reinstated_grant);
        if let Some(new) = self.activity(granted_at, activities.known.last().copied()) {
            self.derived.statements.push(Statement::Activity(new));
            return Some(WithdrawCause::ExpiredEarly);
        }
        if row.latest.granted_at.and(requested).is_some() && !was_already_too_old(row) {
            self.derived.caveat.get_or_insert(LoanCaveat::NotCounted);
        }
        None
    }

    /// Records a loan that has already ended but has no activity, to be withdrawn at once for `cause`.
    /// Had its reports come in order, it would have been recorded, and would still count as granted.
    fn record_ended_loan(&mut self, activities: &LoanActivities<'a>, cause: WithdrawCause) {
        let history = self.history;
        let row = &self.loan.row;
        let was_voided = |id| {
            history
                .withdrawals(id)
                .any(|(end, cause)| cause == WithdrawCause::Error && row.has_derived(end.id))
        };

        if row.latest.status().has_ended()
            && activities.known.iter().all(|(id, _)| was_voided(*id))
            && has_run(row)
            && let Some(activity) = self.activity(requested_grant(row), None)
        {
            self.derived.statements.push(Statement::Activity(activity));
            self.derived.activity_ended = Some(cause);
        }
    }

    /// For a loan that an undo leaves without a current state: withdraws the activity that the import
    /// recorded, or records again the one from another call that it ended.
    pub(super) fn undo_activity(&mut self) {
        let loan = self.loan;
        let known = self.grants();
        let Some(&(id, last)) = known.iter().max_by_key(|(_, it)| it.position) else {
            return;
        };

        if loan.row.has_derived(id) {
            if loan.stored.grant.is_some() {
                self.withdraw_as_error(id);
            }
        } else if self
            .history
            .withdrawals(id)
            .any(|(end, _)| loan.is_undone_end(end.id))
        {
            self.derived.statements.extend(
                self.activity(None, Some((id, last)))
                    .map(Statement::Activity),
            );
        }
    }

    fn grants(&self) -> Vec<(StatementId, &'a evidence::Activity)> {
        self.borrower_tags()
            .flat_map(|on| grants(self.history, on, self.number))
            .collect()
    }

    /// The activity to sign for a running loan, if a report has asked to share it, or an earlier
    /// report has withdrawn its `last` activity. `None` if a dispute or a later call has ended that
    /// one, or the grant is too old.
    fn activity(
        &self,
        mut granted_at: Option<Time>,
        last: Option<(StatementId, &evidence::Activity)>,
    ) -> Option<Activity> {
        if let Some((id, activity)) = last
            && let Some((end, cause)) = self.history.withdrawals(id).last()
        {
            let is_later = end.position.time >= time(self.loan.row.latest.as_of);
            if cause == WithdrawCause::DisputeUpheld || (is_later && self.overrules_report(end.id))
            {
                return None;
            }
            if cause != WithdrawCause::Error && self.loan.row.has_derived(end.id) {
                granted_at = granted_at.or(Some(activity.observed_at));
            }
        }

        let kind = ActivityKind::Granted;
        let now = self.history.reader.now;
        let identifier = self.loan.borrower.first()?;
        Some(Activity {
            observed_at: granted_at
                .filter(|at| at.plus(activity_kept(kind)) > now)?
                .min(now),
            subject: self.history.tag_for_activity(identifier, kind),
            id_type: identifier.id_type?,
            kind,
            case_ref: Some(self.number.to_owned()),
            journey: None,
        })
    }
}
