//! Explaining decisions: the flags, the measures and the part for the borrower.

use std::collections::BTreeMap;

use interlock_engine::ledger::rows::LocalRow;
use interlock_engine::ledger::{LedgerFault, decision_of};
use interlock_engine::replica::{SubjectEvidence, case_number, notice_ref, subject_evidence};
use interlock_engine::timeline::{Explanation, Setting, View, explain};
use interlock_record::{Position, StatementId, SubjectTag, Time};
use interlock_wire::{timestamp, v1};

use super::super::place_token::token;
use super::super::{Services, responses};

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
}
