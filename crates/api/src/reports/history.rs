//! What became of the flags and disputes on one subject.

use std::collections::BTreeMap;

use interlock_engine::ledger::{LedgerError, Row, evidence_of};
use interlock_engine::replica::{DisputeRole, SubjectEvidence, own_case_number};
use interlock_record::{DisputeGround, Outcome, Position, SubjectTag, Time};
use interlock_rules::evidence::Activity;
use interlock_rules::timeline::{Disputes, dispute_of};
use interlock_wire::{timestamp, v1};

use crate::ReadContext;
use crate::queries::disputes::{ground_number, ground_of};
use crate::responses::ended_because;

/// When and why a flag was taken back.
pub(super) type TakenBack = (Time, v1::EndedBecause);

/// The course of a dispute.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Course {
    pub since: Time,
    deadline: Time,
    /// When it closed, and the answer unless it lapsed.
    pub closed: Option<(Time, Option<Outcome>)>,
}

impl Course {
    fn new(since: Time, deadline: Time, answer: Option<(Time, Outcome)>, now: Time) -> Self {
        let answered = answer.map(|(at, outcome)| (at, Some(outcome)));
        Self {
            since,
            deadline,
            closed: answered.or((deadline <= now).then_some((deadline, None))),
        }
    }

    fn history(self, subject: SubjectTag, ground: Option<DisputeGround>) -> v1::DisputeHistory {
        let outcome = self.closed.and_then(|(_, outcome)| outcome);
        v1::DisputeHistory {
            subject: subject.0.to_vec(),
            ground: ground_number(ground),
            since: Some(timestamp(self.since)),
            deadline: Some(timestamp(self.deadline)),
            closed_at: self.closed.map(|(at, _)| timestamp(at)),
            outcome: outcome.map_or(0, |outcome| outcome.number().into()),
            ..Default::default()
        }
    }
}

impl ReadContext {
    /// For each flag in the evidence, what first took it back.
    pub(crate) fn taken_back(&self, known: &SubjectEvidence) -> Vec<Option<TakenBack>> {
        let all = known.taken_back(self.charters.now().policies(), self.now());
        all.into_iter()
            .map(|it| it.map(|(at, cause)| (at, ended_because(cause))))
            .collect()
    }

    /// Every dispute on a subject, except copies. `role` takes the position at which one opened. Blocks.
    pub(crate) fn dispute_histories(
        &self,
        subject: SubjectTag,
        known: &SubjectEvidence,
        role: impl Fn(Position) -> Result<DisputeRole, LedgerError>,
    ) -> Result<Vec<(Course, v1::DisputeHistory)>, LedgerError> {
        let mut all = activity_dispute_histories(self, subject, known)?;
        for dispute in Disputes::new(self.charters.now().policies(), &known.evidence).all() {
            let DisputeRole { is_copy, is_moot } = role(dispute.opened_by.position)?;
            if is_copy {
                continue;
            }
            let flag = &known.evidence.flags[dispute.opened_by.flag];
            let answer = dispute.answer.map(|it| (it.position.time, it.outcome));
            let course = Course::new(dispute.since(), dispute.deadline, answer, self.now());
            let history = v1::DisputeHistory {
                issuer_name: self.reporter(flag.position.member).name,
                own: flag.position.member == self.me,
                opened_here: dispute.statements().any(|it| it.position.member == self.me),
                reason: v1::Reason::from(flag.reason).into(),
                case_ref: self.own_case(known, dispute.opened_by.flag)?,
                moot: is_moot,
                flag: known.ids.flags[dispute.opened_by.flag].0.to_vec(),
                ..course.history(subject, dispute.statements().find_map(|it| it.ground))
            };
            all.push((course, history));
        }
        Ok(all)
    }
}

/// The subjects in these evidence rows on which this member has made a statement.
pub(super) fn involving_me(
    context: &ReadContext,
    rows: &[Row],
) -> impl Iterator<Item = Result<(SubjectTag, SubjectEvidence), LedgerError>> {
    let read = move |subject| {
        let stored = evidence_of(&context.store, subject)?.unwrap_or_default();
        if stored
            .statements
            .iter()
            .all(|row| row.position.member != context.me)
        {
            return Ok(None);
        }
        Ok(Some((subject, context.evidence_on(subject)?)))
    };
    rows.iter()
        .filter_map(move |(key, _)| read(SubjectTag::from_slice(key)?).transpose())
}

/// Every member's flags on a subject. Blocks.
pub(super) fn flag_histories(
    context: &ReadContext,
    subject: SubjectTag,
    known: &SubjectEvidence,
) -> Result<Vec<v1::FlagHistory>, LedgerError> {
    let (mut accounts, _) = context.flag_accounts(known, context.now());
    context.show_cases(subject, &mut accounts)?;
    let flags = known
        .evidence
        .flags
        .iter()
        .zip(accounts)
        .zip(context.taken_back(known));
    let histories = flags.map(|((flag, mut account), taken_back)| {
        if flag.position.member != context.me {
            // It is only a digest.
            account.case_ref.clear();
        }
        v1::FlagHistory {
            flag: Some(account),
            issuer_name: context.reporter(flag.position.member).name,
            taken_back_at: taken_back.map(|(at, _)| timestamp(at)),
            taken_back_because: taken_back.map_or(0, |(_, because)| because.into()),
            ..Default::default()
        }
    });
    Ok(histories.collect())
}

/// Disputes of applications and loans. Those of other members are only counted: one entry stands
/// for all that were opened together and have the same result.
fn activity_dispute_histories(
    context: &ReadContext,
    subject: SubjectTag,
    known: &SubjectEvidence,
) -> Result<Vec<(Course, v1::DisputeHistory)>, LedgerError> {
    let mut own = Vec::new();
    let mut others = BTreeMap::new();
    for (activity, id) in known.evidence.activities.iter().zip(&known.ids.activities) {
        let Some(course) = activity_course(context, activity) else {
            continue;
        };
        let opened_here = activity.disputes.iter().any(|it| it.member == context.me);
        let mut history = course.history(subject, ground_of(known, *id));
        history.opened_here = opened_here;

        if activity.position.member == context.me {
            history.issuer_name = context.reporter(context.me).name;
            history.case_ref = own_case_number(&context.store, *id)?.unwrap_or_default();
            history.own = true;
            history.activities = 1;
            own.push((course, history));
            continue;
        }

        let key = (
            course.since,
            course.closed.map(|(_, outcome)| outcome),
            opened_here,
        );
        let (last, group) = others.entry(key).or_insert((course, history));
        group.activities += 1;
        last.closed = last.closed.max(course.closed);
        group.closed_at = last.closed.map(|(at, _)| timestamp(at));
    }

    own.extend(others.into_values());
    Ok(own)
}

fn activity_course(context: &ReadContext, activity: &Activity) -> Option<Course> {
    let dispute = dispute_of(context.charters.now().policies(), activity)?;
    // A withdrawal leaves the issuer nothing to answer.
    let withdrawn = activity.withdrawn_at.filter(|at| *at < dispute.deadline);
    let corrected = withdrawn.map(|at| (at.max(dispute.since), Outcome::Corrected));
    Some(Course::new(
        dispute.since,
        dispute.deadline,
        dispute.answer.or(corrected),
        context.now(),
    ))
}
