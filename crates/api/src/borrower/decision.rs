//! The decision for a person, behind every view of it. Each tag is decided on its own evidence, with
//! the person's manual actions and group limit, and the most severe tag decides.

use std::borrow::Cow;
use std::cmp::Reverse;
use std::sync::Arc;

use interlock_engine::ledger::rows::{LocalRow, measure};
use interlock_engine::local::{
    ActKind, ApplyInputs, IdentifierTags, LocalSettings, Profile, TagRows,
};
use interlock_node::custody::peppers::RequiredPeppers;
use interlock_node::sentences::sentence_and_code;
use interlock_record::{Measure, Span, SubjectTag, Time};
use interlock_wire::{timestamp, v1};

use super::{Borrower, PersonEvidence, customer_gap};
use crate::diagnostics::Gap;
use crate::responses::{Detail, OwnView};
use crate::{ReadContext, responses};

/// When an announced measure counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Timing {
    /// After the notice delay.
    InForce,
    /// At once, as for a new application.
    Announced,
}

/// The decisions on all of a person's tags at one instant.
pub(crate) struct PersonDecision<'a> {
    pub tags: Vec<TagDecision<'a>>,
    pub profile: &'a Profile,
    gap: Option<Gap>,
    view: Arc<OwnView>,
    pub at: Time,
}

/// The decision on one tag, for one person.
pub(crate) struct TagDecision<'a> {
    pub rows: &'a TagRows,
    /// The local state that applies to the person, if it is not the stored one.
    pub adjusted: Option<Box<LocalRow>>,
    pub decision: v1::SubjectDecision,
}

impl TagDecision<'_> {
    /// The local state that applies to the person.
    pub(crate) fn local(&self) -> &LocalRow {
        self.adjusted
            .as_deref()
            .unwrap_or_else(|| self.rows.stored_local())
    }

    /// The measure to enforce because of this tag.
    pub(crate) fn applied(&self) -> Measure {
        measure(self.decision.apply.unsigned_abs())
    }
}

impl ReadContext {
    /// Decides which measure is in force for a borrower, whose rows `profile` has.
    pub(crate) fn decide<'a>(
        &self,
        borrower: &Borrower,
        profile: &'a Profile,
        at: Time,
    ) -> PersonDecision<'a> {
        self.decide_as((Timing::InForce, Detail::Full), borrower, profile, at)
    }

    /// The same with any timing and detail.
    pub(super) fn decide_as<'a>(
        &self,
        form: (Timing, Detail),
        borrower: &Borrower,
        profile: &'a Profile,
        at: Time,
    ) -> PersonDecision<'a> {
        let view = self.own_view();
        let tags = profile.tags.iter().map(|rows| {
            let local = profile.local(rows, &self.settings);
            let stored = (rows.decision.as_deref(), Some(&*local));
            let decision = responses::decision_as(form, &view, rows.tag, stored, at);
            let adjusted = match local {
                Cow::Owned(adjusted) => Some(Box::new(adjusted)),
                Cow::Borrowed(_) => None,
            };
            TagDecision {
                rows,
                adjusted,
                decision,
            }
        });

        let gap = borrower.gap.or_else(|| customer_gap(self, profile));
        PersonDecision {
            tags: tags.collect(),
            profile,
            gap,
            view,
            at,
        }
    }
}

impl<'a> PersonDecision<'a> {
    /// The measure to enforce, as the API numbers it.
    pub(crate) fn apply(&self) -> i32 {
        self.tags
            .iter()
            .map(|tag| tag.decision.apply)
            .max()
            .unwrap_or_default()
    }

    /// The deciding tag and the person's decision. Of tags that are otherwise equal, one with evidence decides.
    pub(crate) fn overall(&self, evidence: &PersonEvidence) -> (SubjectTag, v1::SubjectDecision) {
        let has_evidence = |tag| {
            evidence
                .get(&tag)
                .map(|it| (!it.evidence.flags.is_empty(), !it.statements.is_empty()))
        };
        let deciding = self.tags.iter().max_by_key(|tag| {
            (
                self.severity(tag),
                has_evidence(tag.rows.tag),
                self.preference(tag),
            )
        });
        let deciding = deciding.expect("a resolved borrower has a tag");
        (deciding.rows.tag, self.combine(deciding, |_| true))
    }

    /// The answer for the given identifier that has this tag. A document also answers for the
    /// customer's identifiers that were not given.
    pub(crate) fn of_identifier(&self, tag: SubjectTag) -> Option<v1::SubjectDecision> {
        let index = self
            .tags
            .iter()
            .find(|it| it.rows.tag == tag)?
            .rows
            .identifier;
        // A caller may lift an action by the tag that a look-up returns.
        let stores_action = |it: &TagDecision<'_>| {
            let kinds = [ActKind::Override, ActKind::Exemption].into_iter();
            kinds
                .filter_map(|kind| self.profile.action(kind, it.rows))
                .any(|(source, _)| source == it.rows.tag)
        };
        let epochs = self.tags.iter().filter(|it| it.rows.identifier == index);
        let shown =
            epochs.max_by_key(|it| (stores_action(it), self.severity(it), self.preference(it)))?;
        let is_document = self.profile.identifiers[index].is_document();
        Some(self.combine(shown, |other| {
            other == index || (is_document && other >= self.profile.given)
        }))
    }

    /// Whether the person is known by an identity document.
    pub(crate) fn has_document(&self) -> bool {
        self.profile
            .identifiers
            .iter()
            .any(IdentifierTags::is_document)
    }

    /// The measure that follows the person's current one.
    pub(crate) fn next_measure(&self) -> Option<Measure> {
        self.next_change(&self.tags.iter().collect::<Vec<_>>(), self.at)
            .map(|(_, next)| next)
    }

    /// The next different measure that lasts at least a day, and its start. Reports of one day age
    /// minutes apart, and the steps in between mean nothing to a borrower.
    pub(crate) fn lasting_change(&self) -> Option<(Time, Measure)> {
        let tags: Vec<_> = self.tags.iter().collect();
        let after = |at| self.next_change(&tags, at);
        std::iter::successors(after(self.at), |(at, _)| after(*at)).find(|(at, next)| {
            responses::measure_number(*next) != self.apply()
                && after(*at).is_none_or(|(end, _)| end.since(*at) >= Span::from_days(1))
        })
    }

    /// Since when the person's measure has applied without interruption, under whichever tag.
    pub(crate) fn since(&self, settings: &LocalSettings) -> Option<Time> {
        self.profile.since(settings, &self.view.policies, self.at)
    }

    /// The manual actions that apply to the person, each once.
    pub(crate) fn actions(&self) -> Vec<v1::LocalAct> {
        let mut acts = Vec::new();
        for act in self
            .tags
            .iter()
            .flat_map(|tag| responses::local_part(tag.rows.tag, tag.local()).acts)
        {
            if !acts.contains(&act) {
                acts.push(act);
            }
        }
        acts
    }

    /// The answer for one of the person's customer references.
    pub(crate) fn of_customer(
        &self,
        reference: &str,
        peppers: &RequiredPeppers,
    ) -> v1::CustomerDecision {
        let row = self.profile.customers.get(reference);
        v1::CustomerDecision {
            reference: reference.to_owned(),
            group: row.map_or_default(|row| row.group.clone()),
            apply: self.apply(),
            removed: row.is_none(),
            outdated: row.is_some_and(|row| peppers.is_outdated(row)),
            result: None,
        }
    }

    /// The tags whose measures await approval for this person.
    pub(crate) fn waiting(&self) -> impl Iterator<Item = &TagDecision<'a>> {
        self.tags
            .iter()
            .filter(|tag| self.ground(tag).proposal(self.at).is_some())
    }

    /// Those of them that are not in the review queue.
    pub(super) fn unqueued(&self) -> Vec<SubjectTag> {
        self.waiting()
            .filter(|tag| tag.local().queued.is_none())
            .map(|tag| tag.rows.tag)
            .collect()
    }

    /// The decision of `shown`, with what to enforce for all identifiers whose index is included.
    fn combine(
        &self,
        shown: &TagDecision<'a>,
        includes: impl Fn(usize) -> bool,
    ) -> v1::SubjectDecision {
        let mut answer = shown.decision.clone();
        (answer.warning, answer.warning_diagnostic) = sentence_and_code(self.gap.as_ref());
        if self.tags.len() == 1 {
            return answer;
        }

        let tags: Vec<_> = self
            .tags
            .iter()
            .filter(|tag| includes(tag.rows.identifier))
            .collect();
        let deciding = tags
            .iter()
            .max_by_key(|tag| (self.severity(tag), self.preference(tag)));
        if let Some(deciding) = deciding.filter(|tag| self.severity(tag).0 > self.severity(shown).0)
        {
            answer.apply = deciding.decision.apply;
            answer.applied_because = deciding.decision.applied_because;
            answer
                .deciding_subject
                .clone_from(&deciding.decision.subject);
        }

        answer.verify_identity = tags.iter().any(|tag| tag.decision.verify_identity);
        answer.would_apply = tags
            .iter()
            .map(|tag| tag.decision.would_apply)
            .max()
            .unwrap_or_default();
        answer.apply_until = if answer.simulated {
            None
        } else {
            self.next_change(&tags, self.at)
                .map(|(at, _)| timestamp(at))
        };
        answer
    }

    /// When the most severe measure of these tags next changes, and to what.
    fn next_change(&self, tags: &[&TagDecision<'a>], after: Time) -> Option<(Time, Measure)> {
        let grounds = || tags.iter().map(|tag| self.ground(tag));
        let measure = |at| grounds().map(|ground| ground.apply(at).measure).max();
        let changes = std::iter::successors(Some(after), |at| {
            grounds().filter_map(|ground| ground.until(*at)).min()
        });
        let now = measure(after)?;
        changes
            .skip(1)
            .filter_map(|at| Some((at, measure(at)?)))
            .find(|(_, then)| *then != now)
    }

    fn ground<'b>(&'b self, tag: &'b TagDecision<'a>) -> ApplyInputs<'b> {
        ApplyInputs {
            scope: tag.rows.scope(),
            policies: &self.view.policies,
            local: tag.local(),
        }
    }

    /// Orders tags by their measures, and those without one by when their last measure ended.
    fn severity(&self, tag: &TagDecision<'_>) -> ((i32, Measure, Measure), Option<i64>) {
        let scope = tag.rows.scope();
        let announced = scope.announced(self.at);
        let ended = if announced == Measure::None {
            scope.latest(self.at).map(|step| step.at)
        } else {
            None
        };
        (
            (tag.decision.apply, scope.in_force(self.at), announced),
            ended,
        )
    }

    /// Breaks ties in favour of the preferred identifier and its current tag.
    fn preference(&self, tag: &TagDecision<'_>) -> (Reverse<(usize, usize)>, bool) {
        let identifier = &self.profile.identifiers[tag.rows.identifier];
        (
            Reverse((identifier.rank(), tag.rows.identifier)),
            identifier.current == tag.rows.tag,
        )
    }
}
