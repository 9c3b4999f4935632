//! What a borrower meets at this member: the measure that the node applies, or the one that the member's
//! loan system has reported, whichever is more severe. Everything that people read takes it from here.

use interlock_engine::ledger::Result;
use interlock_engine::local::{IdentifierTags, Reports};
use interlock_record::{Measure, SubjectTag, Time};
use interlock_rules::timeline::EvaluationContext;
use interlock_wire::v1;

use super::suppressed_measure::suppressed_measure;
use super::{Borrower, PersonDecision, PersonEvidence};
use crate::ReadContext;
use crate::responses::measure_number;

/// The measures that this member's loan system applies to a person by itself.
#[derive(Default)]
pub(crate) struct OwnMeasure {
    /// The most severe one in its flags and loan reports, which stays until the member lifts it.
    pub lasting: Option<Measure>,
    /// That or the one in its receipt, with the date of the report, if it is more severe than the node's.
    pub overruling: Option<(Measure, Time)>,
}

impl ReadContext {
    /// The decision for a borrower, with its `result`. Blocks.
    pub(crate) fn result_for(&self, borrower: &Borrower, at: Time) -> Result<v1::SubjectDecision> {
        let profile = self.profile(borrower)?;
        self.result_of(&self.decide(borrower, &profile, at))
    }

    /// The same for a person who has been decided. Blocks.
    pub(crate) fn result_of(&self, person: &PersonDecision<'_>) -> Result<v1::SubjectDecision> {
        Ok(self.result(person, &self.evidence(person.profile)?)?.1)
    }

    /// The deciding tag and the person's decision, with its `result`. Blocks.
    pub(crate) fn result(
        &self,
        person: &PersonDecision<'_>,
        all: &PersonEvidence,
    ) -> Result<(SubjectTag, v1::SubjectDecision)> {
        let (tag, mut decision) = person.overall(all);
        let own = self.own_measure(person, all)?.overruling;
        decision.result = Some(own.map_or(decision.apply, |it| measure_number(it.0)));
        Ok((tag, decision))
    }

    /// Blocks.
    pub(crate) fn own_measure(
        &self,
        person: &PersonDecision<'_>,
        all: &PersonEvidence,
    ) -> Result<OwnMeasure> {
        let charters = self.charters.now();
        let view = self.own_view();
        let setting = EvaluationContext::member(self.me, &view.policies, &charters);
        let mut reports = Reports::new(&setting, self.me, person.at);
        for tag in &person.tags {
            if self.settings.placeholders.contains(&tag.rows.tag) {
                continue;
            }
            let known = &all[&tag.rows.tag];
            // Lists ask about many people on whom this member has said nothing.
            if known
                .statements
                .iter()
                .any(|it| it.position.member == self.me)
            {
                reports.add(tag.rows.identifier, &known.evidence, tag.applied());
            }
        }

        // A loan or a receipt under a phone, card or device may be another customer's.
        let has_document = person.has_document();
        let is_selected = |it: &IdentifierTags| {
            (!has_document || it.is_document())
                && !self.settings.is_placeholder(it.all.iter().copied())
        };
        let lasting = reports.own_measure(has_document).max(suppressed_measure(
            self,
            all,
            is_selected,
            person.at,
        )?);
        let receipt = reports.own_receipt(|it| is_selected(&person.profile.identifiers[it]));
        Ok(OwnMeasure {
            lasting: lasting.map(|(measure, _)| measure),
            overruling: lasting
                .max(receipt)
                .filter(|(measure, _)| measure_number(*measure) > person.apply()),
        })
    }
}
