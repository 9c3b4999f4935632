//! Decides whether one of this member's loans is at risk: its borrower has a measure, and another
//! member's flag on an identity document. `elsewhere.rs` reads those flags.
//!
//! Nothing here logs. A caller that discloses a loan must write its subjects to the look-up log.

mod elsewhere;

use std::sync::Arc;

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::{LoanRow, ScopeRow};
use interlock_engine::local::{IdentifierTags, Mode, Profile, TagRows};
use interlock_engine::replica::subject_evidence;
use interlock_node::config::Amount;
use interlock_record::{Measure, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_rules::timeline::EvaluationContext;
use interlock_wire::{timestamp, v1};

use self::elsewhere::Elsewhere;
use crate::ReadContext;
use crate::borrower::{Borrower, PersonEvidence, TagDecision, Timing, name_borrower};
use crate::responses::{OwnView, measure_number};

/// Selects among the loans at risk.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct ExposureFilter {
    pub min_measure: Option<Measure>,
    pub news_since: Option<Time>,
}

/// A loan at risk.
pub(crate) struct LoanAtRisk {
    pub row: v1::ExposedLoan,
    pub worst_measure: Measure,
    /// The borrower's preferred identifier, and every other one about which the row says something.
    pub subjects: Vec<SubjectTag>,
}

/// Reads loans as of one time. It is cheap to make, so a long scan keeps none.
pub(crate) struct ExposureReader<'a> {
    context: &'a ReadContext,
    charters: Arc<Charters>,
    view: Arc<OwnView>,
    filter: ExposureFilter,
    now: Time,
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

impl<'a> ExposureReader<'a> {
    pub(crate) fn new(context: &'a ReadContext, filter: ExposureFilter) -> Self {
        Self {
            context,
            charters: context.charters.now(),
            view: context.own_view(),
            filter,
            now: context.now(),
        }
    }

    /// Whether a loan is running or written off. An expired row stays on disk until it is purged.
    pub(crate) fn is_in_book(&self, loan: &LoanRow) -> bool {
        let retention = self.charters.limits_at(self.now).retention;
        loan.is_running() && self.now < loan.expires_at(retention)
    }

    /// Whether a document lacks its tag under the current pepper. A report also stores the tags
    /// under the peppers that are scheduled.
    pub(crate) fn is_outdated(&self, loan: &LoanRow, document: &IdentifierTags) -> bool {
        let newest_first = document.all.iter().rev();
        let scheduled = newest_first.take_while(|tag| **tag != document.current);
        let epoch = self.charters.at(self.now).pepper_epoch;
        scheduled.count() < epoch.saturating_sub(loan.epoch) as usize
    }

    /// `None` if the loan is not at risk, or the filter leaves it out. Blocks.
    pub(crate) fn assess(
        &self,
        loan: &LoanRow,
        identifiers: Vec<IdentifierTags>,
    ) -> Result<Option<LoanAtRisk>, LedgerError> {
        let context = self.context;
        let has_document = identifiers.iter().any(IdentifierTags::is_document);
        let borrower = Borrower {
            identifiers,
            ..Borrower::default()
        };
        if !has_document || borrower.tags().all(|tag| context.store.lacks_tag(tag)) {
            return Ok(None);
        }

        let profile = context.profile(&borrower)?;
        let person = context.decide(&borrower, &profile, Timing::InForce, self.now);
        let applied = person.tags.iter().map(TagDecision::applied).max();
        let measures = self.measures(
            &profile.tags.iter(),
            applied.unwrap_or(Measure::None),
            self.now,
        );
        let worst_measure = measures.worst();
        if worst_measure == Measure::None || Some(worst_measure) < self.filter.min_measure {
            return Ok(None);
        }

        let evidence = self.document_evidence(&profile)?;
        let elsewhere = self.elsewhere(&evidence, self.now);
        if elsewhere.is_empty() || !self.is_news(loan, &profile, evidence, measures) {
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

        let state = &loan.latest;
        let amount = |units: Option<u64>| units.map(|it| Amount(it).to_string());
        let (_, decision) = person.overall(&PersonEvidence::new());
        let is_applied = measures.applied > Measure::None;
        let since = is_applied.then(|| person.since(&context.settings));
        let pending = Some(measures.announced).filter(|it| *it > measures.decided);
        let row = v1::ExposedLoan {
            loan: loan.number.clone().unwrap_or_default(),
            status: state.status,
            days_overdue: state.days_overdue,
            overdue_amount: amount(state.overdue_amount).unwrap_or_default(),
            balance: amount(state.balance).unwrap_or_default(),
            as_of: Time::from_micros(state.as_of).map(timestamp),
            on_time: state.is_caught_up(),
            borrower: name_borrower(&borrower.identifiers, &profile),
            apply: decision.apply,
            applied_because: decision.applied_because,
            apply_since: since.flatten().map(timestamp),
            apply_until: decision.apply_until,
            decided: measure_number(measures.decided),
            announced: measure_number(pending.unwrap_or(Measure::None)),
            worst_measure: measure_number(worst_measure),
            ..elsewhere.describe(self.view.policies.at(self.now))
        };
        Ok(Some(LoanAtRisk {
            row,
            worst_measure,
            subjects: subjects.collect(),
        }))
    }

    /// Whether the loan passes the filter for news. Where the rows do not reach back far enough,
    /// the earlier measure reads as NONE, so the loan passes.
    fn is_news(
        &self,
        loan: &LoanRow,
        profile: &Profile,
        mut evidence: PersonEvidence,
        measures: Measures,
    ) -> bool {
        let Some(then) = self.filter.news_since else {
            return true;
        };
        let settings = &self.context.settings;
        let applied = profile.applied_at(settings, &self.view.policies, then, self.now);

        // A customer's other identifiers may have been registered since.
        let reported = profile
            .tags
            .iter()
            .filter(|it| it.identifier < profile.given);
        evidence.retain(|tag, _| reported.clone().any(|it| it.tag == *tag));

        loan.latest_start() >= then.micros()
            || measures.has_risen_from(self.measures(&reported, applied, then))
            || self.elsewhere(&evidence, then).is_empty()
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

    fn document_evidence(&self, profile: &Profile) -> Result<PersonEvidence, LedgerError> {
        let documents = profile.identifiers.iter().filter(|it| it.is_document());
        let read = |tag: &SubjectTag| {
            let known = subject_evidence(&self.context.store, &self.charters, *tag)?;
            Ok((*tag, known))
        };
        documents.flat_map(|it| &it.all).map(read).collect()
    }

    fn elsewhere(&self, evidence: &PersonEvidence, at: Time) -> Elsewhere {
        let me = self.context.me;
        let setting = EvaluationContext::member(me, &self.view.policies, &self.charters);
        Elsewhere::read(&setting, me, evidence, at)
    }
}
