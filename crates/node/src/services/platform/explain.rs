//! Explaining decisions: the flags, the measures and the part for the borrower.

use std::collections::BTreeMap;

use interlock_engine::ledger::rows::{DecisionRow, LocalRow, measure};
use interlock_engine::ledger::{LedgerFault, decision_of};
use interlock_engine::local::principal_reasons;
use interlock_engine::replica::{
    SubjectEvidence, case_number, ending, notice_ref, subject_evidence,
};
use interlock_engine::timeline::{ActivityAccount, Explanation, Setting, View, explain};
use interlock_record::{Measure, MemberId, Position, StatementId, SubjectTag, Time};
use interlock_wire::{timestamp, v1};

use super::super::place_token::token;
use super::super::{Services, responses};

const MICROS_PER_DAY: i64 = 86_400_000_000;

impl Services {
    /// Everything that led to the decision on a subject at `at`.
    pub(super) fn explanation(
        &self,
        subject: SubjectTag,
        at: Time,
        (after, size): (Option<Position>, usize),
    ) -> Result<v1::ExplainResponse, LedgerFault> {
        let charters = self.charters.now();
        let known = subject_evidence(&self.store, &charters, subject)?;
        let (mut flags, explanation) = self.flag_accounts(&known, at);
        let places: Vec<Position> = known.evidence.flags.iter().map(|flag| flag.position).collect();
        let first = after.map_or(0, |after| places.partition_point(|place| *place <= after));
        let end = places.len().min(first + size);
        flags.truncate(end);
        flags.drain(..first);
        self.show_cases(subject, &mut flags)?;
        let row = decision_of(&self.store, subject)?;
        let local = self.row::<LocalRow>(subject)?;
        let decision = responses::subject_decision(
            &self.own_view(),
            subject,
            row.as_ref(),
            local.as_ref(),
            at,
        );
        let mut borrower = self.borrower_part(&known, &decision, row.as_ref(), at);
        borrower.ended = self.last_ending(subject, row.as_ref(), borrower.measure, at)?;
        let transitions = row.iter().filter_map(|row| row.consortium.as_ref());
        Ok(v1::ExplainResponse {
            decision: Some(decision),
            flags,
            measures: explanation.measures.iter().map(responses::measure_account).collect(),
            activities: explanation.activities.iter().map(responses::activity_account).collect(),
            counts: Some(responses::activity_counts(&explanation.counts)),
            transitions: transitions
                .flat_map(|scope| scope.transitions.iter().map(responses::transition))
                .collect(),
            freshness: None,
            at: Some(timestamp(at)),
            local: Some(responses::local_part(subject, &local.unwrap_or_default())),
            borrower: Some(borrower),
            next_page_token: if end < places.len() {
                token(places[end - 1])
            } else {
                String::new()
            },
        })
    }

    /// The account of every flag in the consortium's decision, with the deadline of its dispute.
    pub(super) fn flag_accounts(
        &self,
        known: &SubjectEvidence,
        at: Time,
    ) -> (Vec<v1::FlagAccount>, Explanation) {
        let charters = self.charters.now();
        let members = charters.member_ids();
        let setting = Setting { policies: charters.policies(), members, view: View::Consortium };
        let explanation = explain(&setting, &known.evidence, at);
        (responses::flag_accounts(known, &explanation.flags), explanation)
    }

    /// Puts this member's case numbers back in the place of the digests that others get, and adds its references of
    /// notices.
    pub(in crate::services) fn show_cases(
        &self,
        subject: SubjectTag,
        flags: &mut [v1::FlagAccount],
    ) -> Result<(), LedgerFault> {
        let Some(local) = self.row::<LocalRow>(subject)? else { return Ok(()) };
        if local.cases.is_empty() && local.notices.is_empty() {
            return Ok(());
        }
        let mut known = BTreeMap::new();
        for flag in flags.iter_mut().filter(|flag| flag.issuer == self.me.as_str()) {
            let Some(id) = StatementId::from_slice(&flag.statement) else { continue };
            flag.notice_ref = notice_ref(&self.store, &local, id)?.unwrap_or_default();
            if let Some(case) = case_number(&self.store, &local, (id, &flag.case_ref))? {
                known.insert(flag.case_ref.clone(), case);
            }
        }
        for flag in flags {
            if let Some(case) = known.get(&flag.case_ref) {
                flag.case_ref.clone_from(case);
            }
        }
        Ok(())
    }

    /// The end of the last measure that was graver than what is applied at `at`.
    fn last_ending(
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
    fn borrower_part(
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
