//! Why a measure ended. A lender that cut a limit because of a wrong report owes the borrower a remedy.

use interlock_record::{
    CureKind, Flag, Measure, Outcome, Statement, StatementId, SubjectTag, Time, WithdrawCause,
};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::{PositionedStatement, recalls};
use interlock_rules::policy::Schedule;
use interlock_rules::timeline::{Disputes, FlagDispute};

use crate::ledger::rows::{DecisionRow, ScopeRow, TransitionRow, measure};
use crate::ledger::{Ledger, Result, decision_of};
use crate::replica::evidence::index::{SubjectEvidence, subject_evidence};
use crate::replica::step::interface::{EndCause, Ending};
use crate::replica::step::journal::{JournalEvent, LocalEvent};

/// Why the measure of a journal event ended, if the event ends one.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn ending_of(
    ledger: &dyn Ledger,
    charters: &Charters,
    event: &JournalEvent,
) -> Result<Option<Ending>> {
    let (subject, from, to, at) = match event {
        JournalEvent::Announced(it) | JournalEvent::Effective(it) => {
            (it.subject, it.from, it.to, it.at)
        }
        JournalEvent::Local(LocalEvent::Applied {
            subject,
            from,
            to,
            at,
            ..
        }) => (*subject, *from, *to, *at),
        _ => return Ok(None),
    };
    if to >= from {
        return Ok(None);
    }
    let Some(row) = decision_of(ledger, subject)? else {
        return Ok(None);
    };
    ending(ledger, charters, (subject, &row), (from, at))
}

/// Why the measure `from` ended at `at`; `None` if a person ended it, and not a decision.
///
/// # Errors
/// [`LedgerError`](crate::ledger::LedgerError).
pub fn ending(
    ledger: &dyn Ledger,
    charters: &Charters,
    (subject, row): (SubjectTag, &DecisionRow),
    (from, at): (Measure, Time),
) -> Result<Option<Ending>> {
    let Some(scope) = row.own.as_ref().or(row.consortium.as_ref()) else {
        return Ok(None);
    };
    if fall_at(scope, at).is_none() {
        return Ok(None);
    }
    let known = subject_evidence(ledger, charters, subject)?;
    Ok(ending_in(&known, charters.policies(), scope, (from, at)))
}

fn fall_at(scope: &ScopeRow, at: Time) -> Option<&TransitionRow> {
    scope
        .transitions
        .iter()
        .find(|step| step.at == at.micros() && step.to < step.from)
}

/// As [`ending`], for the given evidence and decision.
pub(crate) fn ending_in(
    known: &SubjectEvidence,
    policies: &Schedule,
    scope: &ScopeRow,
    (from, at): (Measure, Time),
) -> Option<Ending> {
    let step = fall_at(scope, at)?;
    let disputes = Disputes::new(policies, &known.evidence);
    let because = step
        .because
        .iter()
        .chain(&step.activities)
        .filter_map(|id| StatementId::from_slice(id));
    let causes = because.filter_map(|id| Some((known.cause(id, &disputes, at)?, id)));
    let gravest = causes.max_by_key(|(cause, _)| *cause);
    gravest.map(|(cause, flag)| Ending {
        cause,
        flag: (cause > EndCause::Cured).then_some(flag),
        since: in_force_since(scope, from, at),
    })
}

impl From<WithdrawCause> for EndCause {
    fn from(cause: WithdrawCause) -> Self {
        match cause {
            WithdrawCause::Error | WithdrawCause::SystemFault => Self::Mistake,
            WithdrawCause::Repaid => Self::Repaid,
            WithdrawCause::DisputeUpheld => Self::Upheld,
            WithdrawCause::ExpiredEarly | WithdrawCause::Other => Self::Withdrawn,
        }
    }
}

/// Since when `least` or a more severe measure was in force just before `at`.
fn in_force_since(scope: &ScopeRow, least: Measure, at: Time) -> Option<Time> {
    let mut since = None;
    for step in scope
        .effective
        .iter()
        .take_while(|step| step.at < at.micros())
    {
        since = (measure(step.measure) >= least).then(|| since.unwrap_or(step.at));
    }
    since.and_then(Time::from_micros)
}

impl SubjectEvidence {
    /// For each flag in the evidence, when and why it was first taken back.
    pub fn taken_back(&self, policies: &Schedule, now: Time) -> Vec<Option<(Time, EndCause)>> {
        let disputes = Disputes::new(policies, &self.evidence);
        let first = |(index, flag)| {
            let by_dispute = disputes.covering(flag).filter_map(|dispute| {
                let at = dispute.ends(flag)?;
                match dispute.answer {
                    Some(_) => Some((at, EndCause::Upheld)),
                    None => (at <= now).then_some((at, EndCause::Unanswered)),
                }
            });
            by_dispute
                .chain(self.withdrawal(index))
                .min_by_key(|(at, _)| *at)
        };
        self.evidence.flags.iter().enumerate().map(first).collect()
    }

    /// The first withdrawal or recall of a flag, given as an index into the evidence.
    fn withdrawal(&self, index: usize) -> Option<(Time, EndCause)> {
        let flag = &self.evidence.flags[index];
        let id = self.ids.flags[index];
        let at = flag.withdrawn_at?;
        let placed = self
            .statements
            .binary_search_by_key(&flag.position, |it| it.position)
            .ok()?;
        let rule_version = match &self.statements[placed].statement {
            Statement::Flag(flag) => flag.rule_version.as_deref(),
            _ => None,
        };
        let start = self.statements.partition_point(|it| it.position.time < at);
        let then = self.statements[start..]
            .iter()
            .take_while(|it| it.position.time == at);
        let mut by_issuer = then.filter(|it| it.position.member == flag.position.member);
        let cause = by_issuer.find_map(|placed| match &placed.statement {
            Statement::Withdraw(withdraw) if withdraw.statement == id => Some(withdraw.cause),
            Statement::Recall(recall) => {
                recalls(recall, flag.position.time, flag.reason, rule_version)
                    .then_some(recall.cause)
            }
            _ => None,
        });
        Some((at, cause.map_or(EndCause::Withdrawn, EndCause::from)))
    }

    /// Why an activity no longer counted at `at`.
    fn cause_of_activity(&self, id: StatementId, at: Time) -> Option<EndCause> {
        let issuer = self
            .statements
            .iter()
            .find(|placed| placed.id == id && matches!(placed.statement, Statement::Activity(_)))?;
        let issuer = issuer.position.member;
        let about = self
            .statements
            .iter()
            .filter(|it| it.statement.target() == Some(id));
        let then = about.clone().filter(|it| it.position.time == at);
        let by = then
            .filter(|it| it.position.member == issuer)
            .find_map(|it| match &it.statement {
                Statement::Withdraw(withdraw) => Some(withdraw.cause.into()),
                Statement::Resolve(_) => Some(EndCause::Upheld),
                _ => None,
            });
        let mut before = about
            .filter(|it| it.position.time < at)
            .map(|it| &it.statement);
        let is_disputed = before.clone().any(|it| matches!(it, Statement::Dispute(_)));
        let is_answered = before.any(|it| matches!(it, Statement::Resolve(_)));
        let ran_out = if is_disputed && !is_answered {
            EndCause::Unanswered
        } else {
            EndCause::RanOut
        };
        Some(by.unwrap_or(ran_out))
    }

    /// Why a flag or an activity lost its weight at `at`.
    fn cause(&self, id: StatementId, disputes: &Disputes<'_>, at: Time) -> Option<EndCause> {
        if let Some(cause) = self.cause_of_activity(id, at) {
            return Some(cause);
        }
        let (placed, flag) = self
            .statements
            .iter()
            .find_map(|placed| match &placed.statement {
                Statement::Flag(flag) if placed.id == id => Some((placed, flag)),
                _ => None,
            })?;
        let then = self
            .statements
            .iter()
            .filter(|other| other.position.time == at);
        let causes = then.filter_map(|other| Self::cause_by(other, (placed, flag)));
        let index = self.ids.flags.iter().position(|flag| *flag == id)?;
        let disputes = disputes.covering(&self.evidence.flags[index]);
        let causes = causes.chain(disputes.filter_map(|dispute| cause_by_dispute(dispute, at)));
        Some(causes.max().unwrap_or(EndCause::RanOut))
    }

    /// What a statement did to a flag.
    fn cause_by(
        by: &PositionedStatement,
        (placed, flag): (&PositionedStatement, &Flag),
    ) -> Option<EndCause> {
        let issuer = placed.position.member;
        let own = by.position.member == issuer;
        match &by.statement {
            Statement::Withdraw(withdraw) if own && withdraw.statement == placed.id => {
                Some(withdraw.cause.into())
            }
            Statement::Recall(recall) if own => {
                let version = flag.rule_version.as_deref();
                recalls(recall, placed.position.time, flag.reason, version)
                    .then_some(EndCause::Recalled)
            }
            Statement::Cure(cure)
                if cure.case_ref.is_none() || (own && cure.case_ref == flag.case_ref) =>
            {
                Some(if cure.kind == CureKind::Repaid {
                    EndCause::Repaid
                } else {
                    EndCause::Cured
                })
            }
            Statement::Flag(later) if own && later.reason == flag.reason && by.id != placed.id => {
                Some(EndCause::Replaced)
            }
            _ => None,
        }
    }
}

/// What a dispute did at `at` to a flag in its scope.
fn cause_by_dispute(dispute: &FlagDispute<'_>, at: Time) -> Option<EndCause> {
    if dispute.closes_at() != at {
        return (dispute.since() == at).then_some(EndCause::Disputed);
    }
    match dispute.outcome() {
        None => Some(EndCause::Unanswered),
        Some(Outcome::Upheld) => Some(EndCause::Upheld),
        Some(Outcome::Rejected | Outcome::Corrected) => None,
    }
}
