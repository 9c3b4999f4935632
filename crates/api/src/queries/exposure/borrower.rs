//! The part of a loan's assessment that is the same for all loans of its borrower.

use std::collections::BTreeSet;

use interlock_engine::ledger::rows::{LoanRow, ScopeRow, StatementRow};
use interlock_engine::ledger::{LedgerError, evidence_of};
use interlock_engine::local::{Mode, Profile, TagRows};
use interlock_record::{Measure, SubjectTag, Time};
use interlock_rules::timeline::EvaluationContext;
use interlock_wire::{timestamp, v1};

use super::elsewhere::Elsewhere;
use super::{ExposureReader, LinkedDocuments};
use crate::borrower::{Borrower, PersonEvidence, TagDecision, name_borrower};
use crate::responses::measure_number;

/// A borrower who is in trouble at another lender.
pub(crate) struct BorrowerAtRisk {
    /// A row without the fields about the loan.
    pub(super) row: v1::ExposedLoan,

    /// The preferred identifier, and every other one about which the row says something.
    pub(super) subjects: Vec<SubjectTag>,
    /// Whether the borrower passes the filter for news, even with an old loan.
    pub(super) is_news: bool,
    /// The numbers of the loans that were ever disputed. `None` if any loan may have been.
    disputed_loans: Option<BTreeSet<String>>,
}

/// A person's measures at one instant.
#[derive(Clone, Copy)]
struct Measures {
    applied: Measure,
    decided: Measure,
    announced: Measure,
}

impl Measures {
    fn worst(self) -> Measure {
        self.applied.max(self.decided).max(self.announced)
    }

    fn has_risen_from(self, earlier: Self) -> bool {
        self.applied > earlier.applied
            || self.decided > earlier.decided
            || self.announced > earlier.announced
    }
}

impl BorrowerAtRisk {
    /// Whether the loan needs a look at its standing, which reads all evidence on the borrower.
    pub(super) fn may_have_disputed(&self, number: &str, loan: &LoanRow) -> bool {
        let disputed = self.disputed_loans.as_ref();
        loan.remembers_dispute() || disputed.is_none_or(|it| it.contains(number))
    }
}

impl ExposureReader<'_> {
    /// A cheap test, which most borrowers fail.
    pub(super) fn may_be_at_risk(
        &self,
        tags: &[SubjectTag],
        linked: &LinkedDocuments,
    ) -> Result<bool, LedgerError> {
        let store = &self.context.store;
        // Mild arrears leave no decision, only evidence.
        if !self.filter.include_mild && tags.iter().all(|tag| store.lacks_tag(*tag)) {
            return Ok(false);
        }

        let is_from_other = |it: &StatementRow| it.position.member != self.context.me;
        for &tag in tags {
            let evidence = evidence_of(store, tag)?.unwrap_or_default();
            if linked.may_contain(tag) || evidence.statements.iter().any(is_from_other) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// `None` if the borrower is not at risk, or the filter leaves out all their loans.
    pub(super) fn assess_borrower(
        &self,
        borrower: &Borrower,
    ) -> Result<Option<BorrowerAtRisk>, LedgerError> {
        let context = self.context;
        let profile = context.profile(borrower)?;
        let person = context.decide(borrower, &profile, self.now);
        let applied = person.tags.iter().map(TagDecision::applied).max();
        let measures = self.measures(
            &profile.tags.iter(),
            applied.unwrap_or(Measure::None),
            self.now,
        );
        let is_mild = measures.worst() == Measure::None;
        if is_mild && !self.filter.include_mild {
            return Ok(None);
        }

        let mut evidence = context.evidence(&profile)?;
        let (_, decision) = context.result(&person, &evidence)?;
        let result = Measure::try_from(decision.result()).unwrap_or(Measure::None);
        let worst_measure = if is_mild {
            Measure::None
        } else {
            measures.worst().max(result)
        };
        if Some(worst_measure) < self.filter.min_measure {
            return Ok(None);
        }

        let documents = profile.identifiers.iter().filter(|it| it.is_document());
        evidence.retain(|tag, _| documents.clone().any(|it| it.all.contains(tag)));
        let elsewhere = self.elsewhere(&evidence, self.now);
        if elsewhere.is_empty() || (is_mild && elsewhere.unpaid_arrears().is_none()) {
            return Ok(None);
        }

        let revealing = person.tags.iter().filter(|it| {
            it.rows.identifier == 0
                || it.applied() > Measure::None
                || self.scope(it.rows).announced(self.now) > Measure::None
                || elsewhere.tags.contains(&it.rows.tag)
                || elsewhere.disputed.contains(&it.rows.tag)
        });
        let subjects = revealing.map(|it| profile.identifiers[it.rows.identifier].current);

        let is_applied = measures.applied > Measure::None;
        let since = is_applied.then(|| person.since(&context.settings));
        let pending = Some(measures.announced).filter(|it| *it > measures.decided);
        let row = v1::ExposedLoan {
            borrower: name_borrower(&borrower.identifiers, &profile),
            apply: decision.apply,
            result: measure_number(result),
            applied_because: decision.applied_because,
            apply_since: since.flatten().map(timestamp),
            apply_until: decision.apply_until,
            decided: measure_number(measures.decided),
            announced: measure_number(pending.unwrap_or(Measure::None)),
            worst_measure: measure_number(worst_measure),
            mild: is_mild,
            ..elsewhere.describe(self.view.policies.at(self.now))
        };
        Ok(Some(BorrowerAtRisk {
            row,
            subjects: subjects.collect(),
            is_news: self.is_news(&profile, evidence, measures, &elsewhere),
            disputed_loans: self.disputed_loans(borrower)?,
        }))
    }

    /// Whether the borrower passes the filter for news. Where the rows do not reach back far enough,
    /// the earlier measure reads as NONE, so the borrower passes.
    fn is_news(
        &self,
        profile: &Profile,
        mut evidence: PersonEvidence,
        measures: Measures,
        elsewhere: &Elsewhere,
    ) -> bool {
        let Some(then) = self.filter.news_since else {
            return true;
        };

        // A customer's other identifiers may have been registered since.
        let reported = profile
            .tags
            .iter()
            .filter(|it| it.identifier < profile.given);
        evidence.retain(|tag, _| reported.clone().any(|it| it.tag == *tag));
        let earlier = self.elsewhere(&evidence, then);
        if measures.worst() == Measure::None {
            return elsewhere.unpaid_arrears() > earlier.unpaid_arrears();
        }

        let settings = &self.context.settings;
        let applied = profile.applied_at(settings, &self.view.policies, then, self.now);
        earlier.is_empty() || measures.has_risen_from(self.measures(&reported, applied, then))
    }

    /// The loans with a dispute in the feeds or at the counter.
    fn disputed_loans(&self, borrower: &Borrower) -> Result<Option<BTreeSet<String>>, LedgerError> {
        let context = self.context;
        let tags: Vec<_> = borrower.tags().collect();
        let reader = context.evidence_reader(&self.charters);
        let Some(mut numbers) = reader.disputed_cases(&tags)? else {
            return Ok(None);
        };

        if let Ok(Some(counter)) = context.counter() {
            numbers.extend(counter.disputed_loans_of(&context.counter_context, borrower.tags())?);
        }
        Ok(Some(numbers))
    }

    fn measures<'b>(
        &self,
        tags: &(impl Iterator<Item = &'b TagRows> + Clone),
        applied: Measure,
        at: Time,
    ) -> Measures {
        let most_severe = |measure: fn(&ScopeRow, Time) -> Measure| {
            let scopes = tags.clone().map(|rows| self.scope(rows));
            scopes.fold(Measure::None, |most, scope| most.max(measure(scope, at)))
        };
        Measures {
            applied,
            decided: most_severe(ScopeRow::in_force),
            announced: most_severe(ScopeRow::announced),
        }
    }

    /// This member's decision on a tag, with the flags that it only simulates.
    fn scope<'b>(&self, rows: &'b TagRows) -> &'b ScopeRow {
        match (self.view.mode, &rows.stored_local().simulated) {
            (Mode::Simulated, Some(scope)) => scope,
            _ => rows.scope(),
        }
    }

    fn elsewhere(&self, evidence: &PersonEvidence, at: Time) -> Elsewhere {
        let me = self.context.me;
        let setting = EvaluationContext::member(me, &self.view.policies, &self.charters);
        Elsewhere::read(&setting, me, evidence, at)
    }
}
