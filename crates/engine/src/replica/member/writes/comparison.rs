//! Compares people's measures before and after a trial.

use std::collections::BTreeSet;

use interlock_record::{Measure, SubjectTag, Time};
use interlock_rules::policy::Schedule;
use interlock_types::effects::MeasureChangeRow;

use crate::ledger::rows::{DecisionRow, LocalRow, ScopeRow};
use crate::ledger::{Column, Draft, LedgerError, Result};
use crate::local::{ApplyInputs, IdentifierTags, LEAST_GUARDED, LocalSettings, Mode, Profile};
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::step::interface::EffectWarning;

/// The state before and after a trial.
pub(super) struct TrialComparison<'a> {
    pub before: Draft<'a>,
    pub after: EvidenceReader<'a>,
    /// When the write begins. Its last record can be dated later.
    pub start: Time,
    /// This member's own policies.
    pub policies: &'a Schedule,
    pub settings: &'a LocalSettings,
    /// The subjects and customers whose measures may differ.
    pub subjects: &'a BTreeSet<SubjectTag>,
    pub customers: &'a BTreeSet<String>,
}

/// The people whose measures differ.
#[derive(Default)]
pub(super) struct Moves {
    pub rows: Vec<MeasureChangeRow>,
    /// The identifiers of the first of them.
    pub first: Vec<IdentifierTags>,
}

impl TrialComparison<'_> {
    /// One move for each person whose measure differs. Registrations say best which tags are one
    /// person's, then the write's own `borrowers`, and then the links between the flags of a case.
    pub(super) fn moves(
        &mut self,
        borrowers: &[Vec<IdentifierTags>],
        counts_accounts: bool,
        warnings: &mut Vec<EffectWarning>,
    ) -> Result<Moves> {
        let subjects: Vec<_> = self.subjects.iter().copied().collect();
        self.before.prefetch(Column::Decisions, &subjects)?;
        self.before.prefetch(Column::Local, &subjects)?;

        let mut moves = Moves::default();
        let mut seen = BTreeSet::new();
        let mut counted = BTreeSet::new();
        let mut interrupted = BTreeSet::new();
        // A person with several accounts or loans counts once, unless they move differently.
        let mut count = |profiles: [Profile; 2]| {
            let documents = || profiles[1].documents().map(|it| it.tag);
            if self.is_interrupted(&profiles) && documents().all(|it| !interrupted.contains(&it)) {
                interrupted.extend(documents());
                warnings.push(EffectWarning::Interrupted);
            }

            let Some(moved) = self.compare(&profiles)? else {
                return Ok(());
            };
            // A customer who is removed has documents only before.
            let person = &profiles[usize::from(!profiles[1].tags.is_empty())];
            let documents = || person.documents().map(|it| (it.tag, moved.from, moved.to));
            if documents().all(|it| !counted.contains(&it)) {
                if moves.rows.is_empty() {
                    moves.first.clone_from(&person.identifiers);
                }
                moves.rows.push(moved);
            }
            if !counts_accounts {
                counted.extend(documents());
            }
            Ok::<_, LedgerError>(())
        };

        for reference in self.customers {
            count(self.profiles(&[], Some(reference), &mut seen)?)?;
        }
        for identifiers in borrowers {
            let mut tags = identifiers.iter().flat_map(|it| &it.all);
            if tags.any(|tag| self.subjects.contains(tag) && !seen.contains(tag)) {
                count(self.profiles(identifiers, None, &mut seen)?)?;
            }
        }

        for tag in subjects {
            if !seen.contains(&tag) {
                let links = self
                    .before
                    .row::<LocalRow>(&tag.0)?
                    .unwrap_or_default()
                    .case_links;
                let linked = links
                    .iter()
                    .filter_map(|it| SubjectTag::from_slice(&it.other));
                let tags = linked.filter(|it| self.subjects.contains(it) && !seen.contains(it));
                let tags: Vec<_> = tags
                    .chain([tag])
                    .map(|it| IdentifierTags::of_tag(it, None))
                    .collect();
                count(self.profiles(&tags, None, &mut seen)?)?;
            }
        }
        Ok(moves)
    }

    /// Reads a person before and after, and adds their tags to `seen`.
    fn profiles(
        &self,
        identifiers: &[IdentifierTags],
        customer: Option<&str>,
        seen: &mut BTreeSet<SubjectTag>,
    ) -> Result<[Profile; 2]> {
        let epoch = self.after.charters.at(self.after.now).pepper_epoch;
        let before = Profile::read(&self.before, identifiers, customer, epoch)?;
        let after = Profile::read(self.after.ledger, identifiers, customer, epoch)?;
        seen.extend(before.tags.iter().chain(&after.tags).map(|it| it.tag));
        Ok([before, after])
    }

    /// The consortium's measure reaches every lender, so its change is preferred to that of the applied
    /// measure, unless only the latter is severe.
    fn compare(&self, [before, after]: &[Profile; 2]) -> Result<Option<MeasureChangeRow>> {
        let announced = |row: Option<&DecisionRow>| {
            let scope = row.and_then(|it| it.consortium.as_ref());
            scope.map_or(Measure::None, |it| it.announced(self.after.now))
        };
        // On the same tags, because a registration changes nothing for other lenders.
        let mut shared = (Measure::None, Measure::None);
        for rows in &after.tags {
            shared.0 = shared
                .0
                .max(announced(self.before.row(&rows.tag.0)?.as_ref()));
            shared.1 = shared.1.max(announced(rows.decision.as_deref()));
        }
        let changes = [shared, (self.applied(before), self.applied(after))].into_iter();
        let change = changes
            .filter(|(from, to)| from != to)
            .min_by_key(|(from, to)| *from.max(to) < LEAST_GUARDED);
        Ok(change.map(|(from, to)| MeasureChangeRow {
            from: from.number().into(),
            to: to.number().into(),
            subjects: 1,
        }))
    }

    /// Whether a measure that a person has before and after ends in between, so that its notice delay restarts.
    fn is_interrupted(&self, profiles: &[Profile; 2]) -> bool {
        let now = self.after.now;
        let restarts = |scope: fn(&DecisionRow) -> Option<&ScopeRow>| {
            let scopes = profiles.each_ref().map(|it| {
                it.tags
                    .iter()
                    .filter_map(|rows| scope(rows.decision.as_deref()?))
            });
            let [old, new] = scopes
                .clone()
                .map(|all| all.map(|it| it.announced(now)).max());
            let Some(kept) = old.min(new).filter(|it| *it > Measure::None) else {
                return false;
            };
            let [old, new] =
                scopes.map(|all| all.filter_map(|it| it.at_least_since(kept, now)).min());
            new > old && new >= Some(self.start)
        };
        restarts(|it| it.consortium.as_ref())
            || restarts(|it| it.own.as_ref().or(it.consortium.as_ref()))
    }

    /// What this member applies to a person once the notice delay is over.
    fn applied(&self, person: &Profile) -> Measure {
        let tags = if self.settings.mode == Mode::Real {
            &person.tags[..]
        } else {
            &[]
        };
        let measures = tags.iter().map(|rows| {
            let local = person.local(rows, self.settings);
            let inputs = ApplyInputs {
                scope: rows.scope(),
                policies: self.policies,
                local: &local,
            };
            inputs.apply_at_once(self.after.now).measure
        });
        measures.max().unwrap_or(Measure::None)
    }
}
