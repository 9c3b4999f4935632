//! Derives the statements that record and end a loan's activity.

use interlock_record::{
    Activity, ActivityKind, DisputeGround, Outcome, Statement, StatementId, Time, WithdrawCause,
};

use crate::evidence;
use crate::ledger::rows::{LoanRow, LoanStatus};
use crate::replica::evidence::known::{History, KnownFlag, TagHistory};
use crate::replica::member::loans::derive::Derivation;
use crate::replica::member::loans::merge::time;
use crate::replica::publish::{activities_of_case, withdrawal};
use crate::replica::replication::erasure::activity_kept;
use crate::replica::step::interface::LoanCaveat;
use crate::timeline::dispute_of;

/// An upheld dispute of a loan's activity, in the feeds or at the counter.
#[derive(Debug, Clone, Copy)]
pub(super) struct UpheldActivity {
    pub at: Time,
    /// Whether its ground was REPAID.
    pub is_repaid: bool,
}

/// This member's GRANTED activities with a loan number on one tag.
pub(super) fn grants<'a>(
    history: &History<'_>,
    on: &'a TagHistory<'_>,
    number: &str,
) -> Vec<(StatementId, &'a evidence::Activity)> {
    own_activities(history, on, ActivityKind::Granted, number)
}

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

/// Whether a dispute has ended an activity.
pub(super) fn is_disproved(history: &History<'_>, activity: &evidence::Activity) -> bool {
    dispute_of(history.reader.charters.policies(), activity).is_some_and(|it| match it.answer {
        Some((_, outcome)) => outcome != Outcome::Rejected,
        None => it.deadline <= history.reader.now,
    })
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

impl<'a> Derivation<'a> {
    pub(super) fn follow_activity(&mut self) {
        let history = self.history;
        let row = &self.loan.row;
        let mut known = self.grants();
        let is_disproved = known.iter().any(|(_, it)| is_disproved(history, it));
        let requested = row.grant.map(|grant| time(grant.granted_at));
        let previous = self.loan.stored.grant.map(|grant| time(grant.granted_at));
        let valid = row
            .history
            .iter()
            .filter(|it| it.state.status() != LoanStatus::ReportedInError);
        let mut shared = valid.skip_while(|it| it.state.granted_at.is_none());
        let has_run = shared.any(|it| !it.state.status().has_ended());
        let is_void = !has_run && row.voided_at != self.loan.stored.voided_at;
        for (id, it) in &known {
            let is_misdated = previous != requested && requested != Some(it.observed_at);
            if (is_misdated || is_void) && row.has_derived(*id) {
                self.withdraw_as_error(*id);
            }
        }
        known.retain(|(id, _)| !self.is_retracted(*id));
        known.sort_by_key(|(_, it)| it.position);
        let running = || known.iter().filter(|(_, it)| it.withdrawn_at.is_none());
        // An activity moves to a more preferred identifier, unless that would shake off a dispute.
        let preferred = self.loan.borrower.first().and_then(|it| it.id_type);
        let stays = |it: &evidence::Activity| {
            requested.is_none() || Some(it.id_type) == preferred || !it.disputes.is_empty()
        };
        let cause = match row.latest.status() {
            LoanStatus::Settled => WithdrawCause::Repaid,
            LoanStatus::Sold => WithdrawCause::Other,
            _ if self.all_flags().iter().any(KnownFlag::is_disowned) => {
                let caveat = row.latest.granted_at.map(|_| LoanCaveat::NotCounted);
                self.derived.caveat = self.derived.caveat.or(caveat);
                WithdrawCause::DisputeUpheld
            }
            _ if !is_disproved && running().any(|(_, it)| stays(it)) => return,
            _ => {
                let new = self
                    .activity(requested, known.last().copied())
                    .filter(|_| !is_disproved);
                let Some(new) = new else {
                    if row.latest.granted_at.and(requested).is_some() && !was_already_too_old(row) {
                        self.derived.caveat.get_or_insert(LoanCaveat::NotCounted);
                    }
                    return;
                };
                self.derived.statements.push(Statement::Activity(new));
                WithdrawCause::ExpiredEarly
            }
        };
        self.derived
            .statements
            .extend(running().map(|(id, _)| withdrawal(*id, cause)));
        let was_voided = |id| {
            history
                .withdrawals(id)
                .any(|(end, cause)| cause == WithdrawCause::Error && row.has_derived(end.id))
        };
        // Had the reports come in order, the loan would have run, and would still count as granted.
        if row.latest.status().has_ended()
            && known.iter().all(|(id, _)| was_voided(*id))
            && has_run
            && let Some(activity) = self.activity(requested, None)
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

    pub(super) fn upheld_activities(&self) -> Vec<UpheldActivity> {
        let policies = self.history.reader.charters.policies();
        let in_feeds = self.grants().into_iter().filter_map(|(id, activity)| {
            let (at, outcome) = dispute_of(policies, activity)?.answer?;
            let is_repaid = self.history.dispute_ground(id) == Some(DisputeGround::Repaid);
            (outcome == Outcome::Upheld).then_some(UpheldActivity { at, is_repaid })
        });
        in_feeds.chain(self.loan.upheld_entry).collect()
    }

    fn grants(&self) -> Vec<(StatementId, &'a evidence::Activity)> {
        self.borrower_tags()
            .flat_map(|on| grants(self.history, on, self.number))
            .collect()
    }

    /// The activity of a running loan, if a report asked for it or an earlier report had ended it.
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
