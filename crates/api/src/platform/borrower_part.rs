//! The part of an explanation that a borrower may see.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::{DecisionRow, measure};
use interlock_engine::local::{PrincipalReason, Reports};
use interlock_engine::replica::{DisputeRole, SubjectEvidence, disputes_resume_at, ending};
use interlock_record::{IdType, Measure, MemberId, Outcome, Position, Span, SubjectTag, Time};
use interlock_rules::timeline::{
    ActivityAccount, Coverage, EvaluationContext, attributes, dispute_of, scored_arrears,
};
use interlock_wire::{timestamp, v1};
use prost_types::Timestamp;

use super::later_reports::{LaterReports, is_lost};
use crate::borrower::{PersonDecision, PersonEvidence};
use crate::queries::disputes::ground_number;
use crate::responses::{saturated, stored_time};
use crate::{ReadContext, responses};

/// How long the result of a dispute is shown.
const RESULT_SHOWN_FOR: Span = Span::from_days(90);
const MAX_DISPUTES: usize = 32;
const MAX_DISPUTABLE_FLAGS: usize = 1_000;
const MICROS_PER_DAY: i64 = 86_400_000_000;

impl ReadContext {
    /// What the member may show to a person, over all of their tags. Blocks.
    pub(crate) fn borrower_part(
        &self,
        person: &PersonDecision<'_>,
        all: &PersonEvidence,
        decision: &v1::SubjectDecision,
        at: Time,
    ) -> Result<v1::BorrowerPart> {
        let charters = self.charters.now();
        let view = self.own_view();
        let setting = EvaluationContext::member(self.me, &view.policies, &charters);
        // What is reported under a placeholder is about strangers.
        let blank = SubjectEvidence::default();
        let known = person.tags.iter().map(|tag| {
            let is_placeholder = self.settings.placeholders.contains(&tag.rows.tag);
            if is_placeholder {
                &blank
            } else {
                &all[&tag.rows.tag]
            }
        });
        let known: Vec<_> = known.collect();
        let mut reports = Reports::new(&setting, self.me, at);
        for (tag, known) in person.tags.iter().zip(&known) {
            reports.add(tag.rows.identifier, &known.evidence, tag.applied());
        }

        let mut disputes = flag_disputes(
            self,
            &reports,
            &known,
            &self.dispute_roles(all, Some(at))?,
            at,
        )?;
        disputes.extend(activity_disputes(self, &setting, &known, at)?);
        disputes.sort_by_key(|it| it.closed_at.map(|at| Reverse((at.seconds, at.nanos))));
        disputes.truncate(MAX_DISPUTES);

        let disputable_flags = reports.tags.iter().zip(&known).flat_map(|(tag, known)| {
            let flags = tag
                .counting()
                .filter(|(_, flag, _)| reports.is_disputable(tag, flag));
            flags.map(|(index, ..)| known.ids.flags[index].0.to_vec())
        });
        let activities = known
            .iter()
            .flat_map(|known| self.disputable_activities(known, at));
        let activities: Vec<_> = activities
            .filter(|(_, it)| it.position.time <= at)
            .collect();
        let kinds: BTreeSet<_> = activities.iter().map(|(_, it)| it.kind).collect();

        let v1::Reporter { name, contact } = self.reporter(self.me);
        let days = view.policies.at(at).dispute_deadline.micros() / MICROS_PER_DAY;
        let is_overridden = person.tags.iter().any(|tag| {
            tag.decision.apply == decision.apply
                && tag.decision.applied_because() == v1::AppliedBecause::Overridden
        });
        let own = self.own_measure(person, all)?;

        let mut part = v1::BorrowerPart {
            own_measure: own
                .lasting
                .filter(|it| *it > Measure::Observe)
                .map(responses::measure_number),
            reported_measure: own.overruling.map(|(measure, at)| v1::ReportedMeasure {
                measure: responses::measure_number(measure),
                reported_at: Some(timestamp(at)),
            }),
            scored_history: scored_history(self, &known, at),
            measure: decision.apply,
            reasons: reports
                .principal_reasons()
                .iter()
                .map(|it| principal_reason(self, it))
                .collect(),
            since: person.since(&self.settings).map(timestamp),
            until: decision.apply_until,
            next_measure: decision
                .apply_until
                .and(person.next_measure())
                .map(responses::measure_number),
            member_name: name,
            contact,
            because: decision.applied_because,
            answer_days: saturated(days),
            lasting_change: decision
                .apply_until
                .and(person.lasting_change())
                .map(|(at, next)| v1::PlannedMeasure {
                    at: Some(timestamp(at)),
                    measure: responses::measure_number(next),
                }),
            activities: met_rules(&reports),
            // An override sets the measure whatever the flags say, so a repayment would not ease it.
            repayment_helps: !is_overridden && reports.repayment_helps(),
            disputes,
            disputable_flags: disputable_flags.take(MAX_DISPUTABLE_FLAGS).collect(),
            disputable_activities: saturated(activities.len()),
            disputable_kinds: kinds.iter().map(|kind| kind.number().into()).collect(),
            protection: reports
                .protection()
                .map(|(until, issuers, id_type)| v1::Protection {
                    shared_id_type: shared(id_type),
                    until: Some(timestamp(until)),
                    reporters: issuers
                        .iter()
                        .map(|issuer| self.reporter(*issuer))
                        .collect(),
                }),
            ..Default::default()
        };
        apply_dispute_limit(self, &mut part, at)?;
        Ok(part)
    }

    /// A member as borrowers see it. The charter's `contact` is for operators and is never shown.
    pub(crate) fn reporter(&self, id: MemberId) -> v1::Reporter {
        let charters = self.charters.now();
        let member = charters.newest().members.get(&id);
        let configured = if id == self.me {
            self.borrower_contact.as_deref()
        } else {
            None
        };
        let contact = configured.or_else(|| member?.borrower_contact.as_deref());
        v1::Reporter {
            name: member.map_or_else(|| id.to_string(), |it| it.name.clone()),
            contact: contact.unwrap_or_default().to_owned(),
        }
    }
}

/// The end of the last measure that was more severe than what is applied at `at`.
pub(super) fn last_ending(
    context: &ReadContext,
    subject: SubjectTag,
    row: Option<&DecisionRow>,
    applied: i32,
    at: Time,
) -> Result<Option<v1::Ending>> {
    let Some(row) = row else { return Ok(None) };
    let scope = row.own.as_ref().or(row.consortium.as_ref());
    let steps = scope.map_or(&[][..], |scope| &scope.transitions[..]);
    let last = steps
        .iter()
        .rev()
        .find(|step| step.at <= at.micros() && step.to < step.from);
    let Some(last) = last.filter(|last| i64::from(applied) < i64::from(last.from)) else {
        return Ok(None);
    };
    let Some(then) = Time::from_micros(last.at) else {
        return Ok(None);
    };

    let from = measure(last.from);
    let ended = ending(
        &context.store,
        &context.charters.now(),
        (subject, row),
        (from, then),
    )?;
    // What never came into force need not be told.
    let ended = ended.filter(|ended| ended.since.is_some());
    Ok(ended.map(|ended| v1::Ending {
        at: Some(timestamp(then)),
        measure: responses::measure_number(from),
        ..responses::ending(ended)
    }))
}

/// What the scorecard attributes show of a person's past.
fn scored_history(
    context: &ReadContext,
    known: &[&SubjectEvidence],
    at: Time,
) -> Option<v1::ScoredHistory> {
    let charters = context.charters.now();
    let setting = context.evidence_reader(&charters).setting();
    let tags: Vec<_> = known.iter().map(|it| &it.evidence).collect();
    let arrears: Vec<_> = tags
        .iter()
        .flat_map(|it| scored_arrears(&setting, it, at))
        .collect();
    let issuers: BTreeSet<_> = arrears.iter().map(|flag| flag.position.member).collect();

    // Coverage only marks windows as partial.
    let scored = attributes(
        &setting,
        &tags,
        Coverage {
            flags: at,
            activities: at,
        },
        at,
    );
    let has_activity = scored.running_loans > 0
        || scored
            .applied
            .iter()
            .chain(&scored.granted)
            .any(|window| window.lenders > 0);
    (has_activity || !arrears.is_empty()).then(|| v1::ScoredHistory {
        last_overdue: arrears
            .iter()
            .map(|flag| flag.observed_at)
            .max()
            .map(timestamp),
        reporters: issuers
            .into_iter()
            .map(|issuer| context.reporter(issuer))
            .collect(),
        has_activity,
    })
}

/// Leaves nothing disputable while this member's daily limit is used up. Blocks.
fn apply_dispute_limit(context: &ReadContext, part: &mut v1::BorrowerPart, at: Time) -> Result<()> {
    if (!part.disputable_flags.is_empty() || part.disputable_activities > 0)
        && let Some(reset) =
            disputes_resume_at(&context.store, &context.charters.now(), context.me, at)?
    {
        part.disputes_resume_at = Some(timestamp(reset));
        part.disputable_flags.clear();
        part.disputable_kinds.clear();
        part.disputable_activities = 0;
        part.reasons
            .iter_mut()
            .for_each(|reason| reason.disputable = false);
    }
    Ok(())
}

fn principal_reason(context: &ReadContext, reason: &PrincipalReason) -> v1::PrincipalReason {
    v1::PrincipalReason {
        reason: v1::Reason::from(reason.reason).into(),
        points: reason.points,
        since: Some(timestamp(reason.since)),
        earlier_arrears: reason.earlier_arrears.map(timestamp),
        last_reported: Some(timestamp(reason.last_reported)),
        reporters: reason
            .issuers
            .iter()
            .map(|issuer| context.reporter(*issuer))
            .collect(),
        disputable: reason.disputable,
        shared_id_types: reason
            .shared_id_types
            .iter()
            .map(|it| v1::IdType::from(*it).into())
            .collect(),
    }
}

fn flag_disputes(
    context: &ReadContext,
    reports: &Reports<'_>,
    person: &[&SubjectEvidence],
    roles: &BTreeMap<Position, DisputeRole>,
    at: Time,
) -> Result<Vec<v1::BorrowerDispute>> {
    let mut shown = Vec::new();
    for (tag, known) in reports.tags.iter().zip(person) {
        for dispute in tag.disputes.all().filter(|dispute| dispute.since() <= at) {
            let closed = (!dispute.is_open(at)).then(|| (dispute.closes_at(), dispute.outcome()));
            let rests_until = dispute
                .rests_until
                .filter(|until| closed.is_some() && at < *until);
            let role = roles
                .get(&dispute.opened_by.position)
                .copied()
                .unwrap_or_default();
            let is_old = rests_until.is_none() && dispute.closes_at().plus(RESULT_SHOWN_FOR) <= at;
            if is_old || role.is_copy {
                continue;
            }

            let flags = [
                dispute.opened_by.flag,
                dispute.latest_flag(tag.evidence, at),
            ];
            let ends = flags.map(|index| tag.evidence.flags[index].retracted_at);
            let mut state = v1::BorrowerDispute {
                retracted: ends.iter().all(|end| end.is_some_and(|end| end <= at)),
                rests_until: rests_until.map(timestamp),
                moot: role.is_moot,
                ground: ground_number(dispute.statements().find_map(|it| it.ground)),
                ..progress(dispute.since(), dispute.deadline, closed)
            };

            if closed.is_some() && is_lost(dispute.outcome()) {
                let mut later = LaterReports::default();
                later.add_flags(context, (known, dispute), person, at)?;
                later.describe(&mut state);
            }

            shown.push(with_disputed_flag(
                context,
                state,
                known,
                dispute.opened_by.flag,
            )?);
        }
    }
    Ok(shown)
}

/// Describes the flag that a dispute names. Blocks.
pub(super) fn with_disputed_flag(
    context: &ReadContext,
    mut dispute: v1::BorrowerDispute,
    known: &SubjectEvidence,
    index: usize,
) -> Result<v1::BorrowerDispute> {
    let flag = &known.evidence.flags[index];
    dispute.set_reason(flag.reason.into());
    dispute.reporter = Some(context.reporter(flag.position.member));
    dispute.case_ref = context.own_case(known, index)?;
    dispute.flag = known.ids.flags[index].0.to_vec();
    dispute.reported_at = Some(timestamp(flag.position.time));
    dispute.shared_id_type = shared(flag.id_type);
    Ok(dispute)
}

/// The API's number of a type of identifier that several people can use; otherwise 0.
fn shared(id_type: IdType) -> i32 {
    if id_type.is_document() {
        0
    } else {
        v1::IdType::from(id_type).into()
    }
}

/// Whether the borrower's measure changed on account of this ending. One that was capped, exempted or
/// overridden did not, and neither does an ending explain a later change.
pub(super) fn explains_start(ending: &v1::Ending, since: Option<&Timestamp>) -> bool {
    let seconds = ending
        .at
        .zip(since)
        .map(|(ended, since)| since.seconds - ended.seconds);
    // The statement that ended the measure may have arrived late.
    seconds.is_some_and(|it| (0..MICROS_PER_DAY / 1_000_000).contains(&it))
}

/// Whether a measure ended because the last victim marker did.
pub(super) fn ends_protection(row: &DecisionRow, ending: &v1::Ending) -> bool {
    let mut ends = row.protection.iter().skip(1).step_by(2);
    ending.measure() <= v1::Measure::Review && ends.any(|end| stored_time(*end) == ending.at)
}

/// Removes the names that only a notice gives.
pub(crate) fn remove_reporters(part: &mut v1::BorrowerPart) {
    part.reasons
        .iter_mut()
        .for_each(|reason| reason.reporters.clear());
    part.disputes
        .iter_mut()
        .for_each(|dispute| dispute.reporter = None);
    part.protection
        .iter_mut()
        .for_each(|protection| protection.reporters.clear());
    part.scored_history
        .iter_mut()
        .for_each(|history| history.reporters.clear());
}

/// The activity rules that trigger the applied measure, each under the tag where it lasts longest.
fn met_rules(reports: &Reports<'_>) -> Vec<v1::ActivityAccount> {
    let applied = reports.applied();
    let mut met: BTreeMap<usize, &ActivityAccount> = BTreeMap::new();
    for tag in reports
        .tags
        .iter()
        .filter(|tag| tag.applied == applied && applied > Measure::None)
    {
        for (rule, account) in tag.explanation.activities.iter().enumerate() {
            if account.rule.measure >= applied
                && account.until > met.get(&rule).and_then(|it| it.until)
            {
                met.insert(rule, account);
            }
        }
    }
    met.into_values().map(Into::into).collect()
}

/// The disputes of applications and loans, without names. Those that were opened together and have
/// the same result form one entry. Blocks.
fn activity_disputes(
    context: &ReadContext,
    setting: &EvaluationContext<'_>,
    person: &[&SubjectEvidence],
    at: Time,
) -> Result<Vec<v1::BorrowerDispute>> {
    let activities = person
        .iter()
        .flat_map(|known| (0..known.evidence.activities.len()).map(|index| (*known, index)));
    let mut groups = BTreeMap::new();
    for (known, index) in activities {
        let activity = &known.evidence.activities[index];
        let Some(dispute) = dispute_of(setting.policies, activity) else {
            continue;
        };
        // A withdrawal leaves the issuer nothing to answer.
        let withdrawn = activity.withdrawn_at.filter(|end| *end < dispute.deadline);
        let answer = dispute
            .answer
            .or(withdrawn.map(|end| (end, Outcome::Corrected)));
        let end = answer.map_or(dispute.deadline, |(end, _)| end);

        if dispute.since <= at && at < end.plus(RESULT_SHOWN_FOR) {
            let result = (end <= at).then_some(answer.map(|(_, outcome)| outcome));
            let (count, last, later) = groups
                .entry((dispute.since, dispute.deadline, result))
                .or_insert((0, end, LaterReports::default()));
            *count += 1;
            *last = end.max(*last);
            if result.is_some_and(is_lost) {
                later.add_activities(context, (known, index), person, (end, at))?;
            }
        }
    }

    let mut entries = Vec::new();
    for ((since, deadline, result), (activities, end, later)) in groups {
        let mut entry = v1::BorrowerDispute {
            activities,
            ..progress(since, deadline, result.map(|outcome| (end, outcome)))
        };
        later.describe(&mut entry);
        entries.push(entry);
    }
    Ok(entries)
}

fn progress(
    since: Time,
    deadline: Time,
    closed: Option<(Time, Option<Outcome>)>,
) -> v1::BorrowerDispute {
    v1::BorrowerDispute {
        since: Some(timestamp(since)),
        deadline: Some(timestamp(deadline)),
        closed_at: closed.map(|(at, _)| timestamp(at)),
        outcome: closed
            .and_then(|(_, outcome)| outcome)
            .map_or(0, |it| it.number().into()),
        ..Default::default()
    }
}
