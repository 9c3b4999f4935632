//! The part of an explanation that a borrower may see.

use interlock_engine::ledger::LedgerFault;
use interlock_engine::ledger::rows::{DecisionRow, measure};
use interlock_engine::local::principal_reasons;
use interlock_engine::replica::{SubjectEvidence, ending};
use interlock_engine::timeline::{ActivityAccount, Setting, View, explain};
use interlock_record::{Measure, MemberId, SubjectTag, Time};
use interlock_wire::{timestamp, v1};

use super::super::{Services, responses};

const MICROS_PER_DAY: i64 = 86_400_000_000;

impl Services {
    /// The end of the last measure that was graver than what is applied at `at`.
    pub(super) fn last_ending(
        &self,
        subject: SubjectTag,
        row: Option<&DecisionRow>,
        applied: i32,
        at: Time,
    ) -> Result<Option<v1::Ending>, LedgerFault> {
        let Some(row) = row else { return Ok(None) };
        let scope = row.own.as_ref().or(row.consortium.as_ref());
        let steps = scope.map_or(&[][..], |scope| &scope.transitions[..]);
        let last = steps.iter().rev().find(|step| step.at <= at.micros() && step.to < step.from);
        let Some(last) = last.filter(|last| i64::from(applied) < i64::from(last.from)) else {
            return Ok(None);
        };
        let Some(then) = Time::from_micros(last.at) else { return Ok(None) };
        let from = measure(last.from);
        let ended = ending(&self.store, &self.charters.now(), (subject, row), (from, then))?;
        // What never came into force need not be told.
        let ended = ended.filter(|ended| ended.since.is_some());
        Ok(ended.map(|ended| v1::Ending {
            at: Some(timestamp(then)),
            measure: responses::measure_number(from),
            ..responses::ending(ended)
        }))
    }

    /// The part of an explanation that the member may show to the borrower. Its reasons name who has reported them.
    pub(super) fn borrower_part(
        &self,
        known: &SubjectEvidence,
        decision: &v1::SubjectDecision,
        row: Option<&DecisionRow>,
        at: Time,
    ) -> v1::BorrowerPart {
        let charters = self.charters.now();
        let members = charters.member_ids();
        let view = self.own_view();
        let setting = Setting { policies: &view.policies, members, view: View::Member(self.me) };
        let applied = measure(u32::try_from(decision.apply).unwrap_or(0));
        let explanation = explain(&setting, &known.evidence, at);
        let reasons = principal_reasons(&known.evidence, &explanation, applied);
        let members = &charters.newest().members;
        let me = members.get(&self.me);
        let reporter = |issuer: &MemberId| {
            let member = members.get(issuer);
            v1::Reporter {
                name: member.map_or_else(|| issuer.to_string(), |it| it.name.clone()),
                contact: member.map(|it| it.contact.clone()).unwrap_or_default(),
            }
        };
        let brings_about = |account: &&ActivityAccount| {
            account.until.is_some() && applied > Measure::None && account.rule.measure >= applied
        };
        let activities = explanation.activities.iter().filter(brings_about);
        let current = row.filter(|row| measure(row.applied) == applied);
        let days = view.policies.at(at).dispute_deadline.micros() / MICROS_PER_DAY;
        v1::BorrowerPart {
            measure: decision.apply,
            reasons: reasons
                .iter()
                .map(|reason| v1::PrincipalReason {
                    reason: v1::Reason::from(reason.reason).into(),
                    points: reason.points,
                    since: Some(timestamp(reason.since)),
                    reporters: reason.issuers.iter().map(reporter).collect(),
                })
                .collect(),
            since: current.and_then(|row| Time::from_micros(row.applied_since?)).map(timestamp),
            until: decision.apply_until,
            member_name: me.map(|member| member.name.clone()).unwrap_or_default(),
            contact: me.map(|member| member.contact.clone()).unwrap_or_default(),
            because: decision.applied_because,
            answer_days: u32::try_from(days).unwrap_or(u32::MAX),
            ended: None,
            activities: activities.map(responses::activity_account).collect(),
        }
    }
}
