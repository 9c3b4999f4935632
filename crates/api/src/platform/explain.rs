//! Explaining decisions: the flags, the measures and the part for the borrower.

use std::collections::BTreeMap;

use interlock_engine::ledger::{Result, decision_of};
use interlock_engine::replica::{SubjectEvidence, case_and_notice, may_have_number};
use interlock_record::{Position, StatementId, SubjectTag, Time};
use interlock_rules::timeline::{EvaluationContext, Explanation, explain};
use interlock_wire::{timestamp, v1};

use super::borrower_part::{ends_protection, explains_start, last_ending};
use super::place_token::token;
use crate::borrower::{Borrower, PersonEvidence};
use crate::{ReadContext, responses};

impl ReadContext {
    /// Everything that led to the decision for a person at `at`: the flags under all tags, and the
    /// arithmetic of the deciding one.
    pub(crate) fn explanation(
        &self,
        asked: &Borrower,
        at: Time,
        (after, size): (Option<Position>, usize),
    ) -> Result<v1::ExplainResponse> {
        let profile = self.profile(asked)?;
        let all = self.evidence(&profile)?;
        let person = self.decide(asked, &profile, at);
        let (subject, decision) = self.result(&person, &all)?;
        let known = &all[&subject];
        let (flags, next_page_token) = flags_page(self, &all, at, (after, size))?;
        let (_, explanation) = self.flag_accounts(known, at);

        let row = decision_of(&self.store, subject)?;
        let mut borrower = self.borrower_part(&person, &all, &decision, at)?;
        let ended = last_ending(self, subject, row.as_ref(), borrower.measure, at)?;
        borrower.ended = ended.filter(|it| explains_start(it, borrower.since.as_ref()));
        borrower.protection_ended = row
            .as_ref()
            .zip(borrower.ended.as_ref())
            .is_some_and(|(row, it)| ends_protection(row, it));

        let transitions = row.iter().filter_map(|row| row.consortium.as_ref());
        let split_evidence = all
            .iter()
            .filter(|(tag, _)| **tag != subject)
            .any(|(_, other)| {
                let Explanation {
                    flags, activities, ..
                } = self.flag_accounts(other, at).1;
                flags.iter().any(|flag| flag.points > 0)
                    || activities.iter().any(|rule| rule.lenders > 0)
            });
        let counter = self.uses_counter().then(v1::CounterPart::default);
        // With a counter, the feeds show only the rules that activity from before the switch still meets.
        let rules = explanation
            .activities
            .iter()
            .filter(|it| counter.is_none() || it.until.is_some());
        let counts = || self.activity_counts(&all, &profile, asked.preferred().current, at);
        let has_counts = self.counter_context.counts_in_feeds();
        let is_outdated =
            self.counter_context.counts_are_partial() || !self.counter_context.lacks_counter();

        Ok(v1::ExplainResponse {
            split_evidence,
            decision: Some(decision),
            flags,
            measures: explanation.measures.iter().map(Into::into).collect(),
            activities: rules.map(Into::into).collect(),
            counts: has_counts.then(counts),
            counts_partial: has_counts && is_outdated,
            last_check: None,
            counter,
            transitions: transitions
                .flat_map(|scope| scope.transitions.iter().map(responses::transition))
                .collect(),
            freshness: None,
            at: Some(timestamp(at)),
            local: Some(v1::LocalPart {
                subject: subject.to_vec(),
                acts: person.actions(),
                customers: Vec::new(),
            }),
            borrower: Some(borrower),
            next_page_token,
        })
    }

    /// The account of every flag in the consortium's decision, with the deadline of its dispute.
    pub(crate) fn flag_accounts(
        &self,
        known: &SubjectEvidence,
        at: Time,
    ) -> (Vec<v1::FlagAccount>, Explanation) {
        let charters = self.charters.now();
        let setting = EvaluationContext::consortium(&charters);
        let explanation = explain(&setting, &known.evidence, at);
        (
            responses::flag_accounts(known, &explanation.flags, charters.policy_at(at), at),
            explanation,
        )
    }

    /// Puts this member's case numbers back in the place of the digests that others get, and adds its references of
    /// notices.
    pub(crate) fn show_cases(
        &self,
        subject: SubjectTag,
        flags: &mut [v1::FlagAccount],
    ) -> Result<()> {
        let local = self.local_row(subject)?;
        let mut known = BTreeMap::new();
        // Opening a number reads a whole record, and the case's latest flag is the likeliest to have it.
        for flag in flags
            .iter_mut()
            .rev()
            .filter(|flag| flag.issuer == self.me.as_str())
        {
            let Some(id) = StatementId::from_slice(&flag.statement) else {
                continue;
            };
            let lacks_case =
                !known.contains_key(&flag.case_ref) && may_have_number(&local, &flag.case_ref);
            if !lacks_case && local.notices.is_empty() {
                continue;
            }
            let (case, notice) = case_and_notice(&self.store, &local, id)?;
            flag.notice_ref = notice.unwrap_or_default();
            if lacks_case && let Some(case) = case {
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

/// One page of a person's flags in the order of statements, and the token of the next page.
fn flags_page(
    context: &ReadContext,
    all: &PersonEvidence,
    at: Time,
    (after, size): (Option<Position>, usize),
) -> Result<(Vec<v1::FlagAccount>, String)> {
    let mut merged = BTreeMap::new();
    for (tag, known) in all {
        let positions = known.evidence.flags.iter().map(|flag| flag.position);
        let later = positions
            .zip(context.flag_accounts(known, at).0)
            .filter(|(position, _)| Some(*position) > after);
        let (positions, mut flags): (Vec<_>, Vec<_>) = later.take(size + 1).unzip();
        context.show_cases(*tag, &mut flags)?;
        merged.extend(positions.into_iter().zip(flags));
    }

    let last = if merged.len() > size {
        merged.keys().nth(size - 1)
    } else {
        None
    };
    let next = last.copied().map_or_default(token);
    Ok((merged.into_values().take(size).collect(), next))
}
