//! Evaluating every subject that a step has touched or whose timer is due, and journaling what
//! changed.

use std::collections::BTreeSet;
use std::sync::Arc;

use interlock_record::mutants::in_order;
use interlock_record::{Digest, Measure, MemberId, StatementId, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_rules::evidence::Ids;
use interlock_rules::policy::{PeerReceipts, Schedule};
use interlock_rules::timeline::{
    EvaluationContext, Perspective, Timeline, effective_changes, protection,
};

use crate::ledger::rows::{
    CustomerCountsRow, DecisionRow, EffectiveRow, LocalRow, ScopeRow, TransitionRow, measure,
};
use crate::ledger::{Column, Draft, Ledger, MetaKey, Result, row, timer_key};
use crate::local::LocalSettings;
use crate::replica::decide::brake::Brake;
use crate::replica::decide::checkpoint::Checkpoints;
use crate::replica::decide::diff::DecisionDiff;
use crate::replica::decide::local::LocalEvidence;
use crate::replica::decide::mistakes::Mistakes;
use crate::replica::decide::placeholders::PlaceholderSweep;
use crate::replica::evidence::index::{Eligibility, Voids};
use crate::replica::replication::revisit::has_revisits;
use crate::replica::step::heads::Heads;
use crate::replica::step::work::Work;

mod brake;
mod checkpoint;
mod counts;
mod customers;
mod diff;
mod expiry;
mod history;
mod local;
mod mistakes;
mod placeholders;
mod queue;
mod timers;

pub(crate) use counts::MeasureCounts;
pub(crate) use queue::{APPLICANT_FOR, recheck_queue};

/// The state of decisions: this member's settings, timers, and counters.
#[derive(Debug)]
pub(crate) struct Decisions {
    me: MemberId,
    pub settings: LocalSettings,
    /// The charter's policies with this member's overlay, cached until the charter changes.
    own_policies: Option<(Digest, Arc<Schedule>)>,
    /// Whether the settings have changed and the ledger does not record that yet.
    settings_changed: bool,
    /// The same for the tags that have become placeholders, or have ceased to be.
    changed_placeholders: BTreeSet<SubjectTag>,
    pub placeholder_sweep: PlaceholderSweep,
    /// Whether subjects wait to be re-evaluated.
    pub revisiting: bool,
    checkpoints: Checkpoints,
    pub counts: MeasureCounts,
    pub brake: Brake,
    pub customers: CustomerCountsRow,
    /// The customers whose measures may have changed in this step.
    pub touched_customers: BTreeSet<String>,
    /// No timer is due before this.
    pub fired_through: Time,
}

/// The result of evaluating a subject.
struct Evaluated {
    consortium: ScopeRow,
    /// This member's own decision, where it differs.
    own: Option<ScopeRow>,
    local: LocalEvidence,
    /// See [`DecisionRow::protection`].
    protection: Vec<i64>,
    /// Changes from before this stay as they are, as long as decisions go on from a checkpoint.
    settled_before: Option<Time>,
    mistakes: Option<Mistakes>,
}

/// A subject's rows before it is decided.
struct Stored {
    decision: Option<DecisionRow>,
    local: Option<LocalRow>,
}

impl Stored {
    fn prefetch(subjects: &[SubjectTag], draft: &mut Draft<'_>) -> Result<()> {
        draft.prefetch(Column::Decisions, subjects)?;
        draft.prefetch(Column::Local, subjects)
    }

    fn read(subject: SubjectTag, draft: &Draft<'_>) -> Result<Self> {
        Ok(Self {
            decision: draft.row(subject.as_bytes())?,
            local: draft.row(subject.as_bytes())?,
        })
    }
}

impl Evaluated {
    /// A stored decision as it is, for when the evidence has not changed.
    fn unchanged(decided: &DecisionRow) -> Self {
        Self {
            consortium: decided
                .consortium
                .as_ref()
                .map_or_default(without_entry_numbers),
            own: decided.own.as_ref().map(without_entry_numbers),
            local: LocalEvidence::default(),
            protection: decided.protection.clone(),
            settled_before: None,
            mistakes: None,
        }
    }
}

/// Whether a member's own decision can differ from the consortium's at all.
pub fn own_may_differ(charters: &Charters) -> bool {
    charters.policies().all().any(|policy| {
        policy.peer_receipts == PeerReceipts::Count
            || policy.reasons.values().any(|reason| !reason.propagates)
    })
}

impl Decisions {
    pub(crate) fn read(ledger: &dyn Ledger, me: MemberId) -> Result<Self> {
        Ok(Self {
            me,
            settings: LocalSettings::default(),
            own_policies: None,
            settings_changed: false,
            changed_placeholders: BTreeSet::new(),
            placeholder_sweep: PlaceholderSweep::default(),
            revisiting: has_revisits(ledger)?,
            checkpoints: Checkpoints::default(),
            counts: MeasureCounts::read(ledger)?,
            brake: Brake::read(ledger)?,
            customers: row(ledger, MetaKey::Customers.bytes())?.unwrap_or_default(),
            touched_customers: BTreeSet::new(),
            fired_through: Time::MIN,
        })
    }

    /// A throwaway copy that decides alike.
    pub(crate) fn for_preview(&self) -> Self {
        Self {
            settings: self.settings.clone(),
            own_policies: self.own_policies.clone(),
            changed_placeholders: BTreeSet::new(),
            placeholder_sweep: PlaceholderSweep::default(),
            checkpoints: Checkpoints::default(),
            brake: self.brake.clone(),
            customers: self.customers.clone(),
            touched_customers: BTreeSet::new(),
            ..*self
        }
    }

    /// Whether the platform has named its customers.
    pub(crate) fn has_customers(&self) -> bool {
        !self.customers.by_epoch.is_empty()
    }

    /// Evaluates every subject that the step has touched.
    pub(crate) fn decide_touched(
        &mut self,
        charters: &Charters,
        heads: &Heads,
        work: &mut Work<'_>,
    ) -> Result<()> {
        work.write_events();
        if work.revisits || std::mem::take(&mut work.voids_changed) {
            // The past of subjects that are not evaluated in this step may have changed.
            self.checkpoints.clear();
        }
        self.checkpoints.keep_for(charters.newest().id());

        let touched = std::mem::take(&mut work.touched);
        let grown = std::mem::take(&mut work.grown);
        if touched.is_empty() && grown.is_empty() {
            return Ok(());
        }

        let members = charters.member_ids();
        let own_policies = self.own_policies(charters);
        let own_too = own_may_differ(charters) || self.settings.overlay.is_some();
        let mut voids = Voids::new();
        let settings = [
            EvaluationContext {
                policies: charters.policies(),
                members,
                view: Perspective::Consortium,
            },
            EvaluationContext {
                policies: &own_policies,
                members,
                view: Perspective::Member(self.me),
            },
        ];
        let settings = if own_too {
            &settings[..]
        } else {
            &settings[..1]
        };

        let all = touched
            .iter()
            .chain(grown.keys())
            .copied()
            .collect::<BTreeSet<_>>();
        let all: Vec<SubjectTag> = in_order(all).collect();
        Stored::prefetch(&all, &mut work.draft)?;
        for subject in all {
            let added = if touched.contains(&subject) {
                None
            } else {
                grown.get(&subject).map(Vec::as_slice)
            };
            let mut eligibility = Eligibility::new(&work.draft, charters);
            eligibility.voids = voids;
            let known = self
                .checkpoints
                .known(subject, added, &mut eligibility, &work.draft)?;
            voids = eligibility.voids;

            let stored = Stored::read(subject, &work.draft)?;
            let decided = stored.decision.as_ref();
            let blank = ScopeRow::default();
            let earlier = decided
                .and_then(|it| it.consortium.as_ref())
                .unwrap_or(&blank);
            let earlier_own = decided.and_then(|it| it.own.as_ref()).unwrap_or(earlier);
            let consortium = known.decide(0, &settings[0], earlier);
            let mut own = settings.get(1).map(|own| known.decide(1, own, earlier_own));
            if self.settings.placeholders.contains(&subject) {
                own = Some(ScopeRow::default());
            }
            let own = own.filter(|own| *own != consortium);

            let local = self.evaluate_local(
                subject,
                &known.evidence,
                stored.local.as_ref(),
                charters,
                work.now,
            )?;
            let own_context = &settings[settings.len() - 1];
            // A decision that continues from a checkpoint has only part of the evidence.
            let mistakes = if added.is_none() {
                let found = (
                    &known.evidence,
                    own.as_ref().unwrap_or(&consortium),
                    decided,
                );
                Mistakes::find(subject, found, own_context, work)
            } else {
                None
            };
            let protection = protection(own_context, &known.evidence.evidence);
            let protection: Vec<i64> = protection.into_iter().map(Time::micros).collect();

            let settled_before = known.settled_before(settings);
            // Work that waits for later steps, such as a recall, may still change this subject's past.
            if !work.revisits {
                self.checkpoints.keep(subject, known, settings, work.now);
            }

            let nothing = consortium.is_empty() && own.is_none() && protection.is_empty();
            if nothing && local.is_empty() && stored.decision.is_none() && stored.local.is_none() {
                // Nothing was decided before, and nothing is now.
                continue;
            }
            let evaluated = Evaluated {
                consortium,
                own,
                local,
                protection,
                settled_before,
                mistakes,
            };
            self.decide(
                subject,
                (stored, evaluated),
                (charters, heads.digest()),
                work,
            )?;
        }

        work.write_decided();
        Ok(())
    }

    /// Decides again on a subject of which only this member's local state has changed. What follows from that takes
    /// effect now, not at a time in the timeline.
    pub(crate) fn redecide(
        &mut self,
        subject: SubjectTag,
        charters: &Charters,
        heads: &Heads,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let stored = Stored::read(subject, &work.draft)?;
        let evaluated =
            Evaluated::unchanged(stored.decision.as_ref().unwrap_or(&DecisionRow::default()));
        let first = work.changes_now.insert(subject);
        self.decide(
            subject,
            (stored, evaluated),
            (charters, heads.digest()),
            work,
        )?;
        work.write_decided();
        if first {
            work.changes_now.remove(&subject);
        }
        Ok(())
    }

    /// Stores a subject's new decision. Its journal entries and its next timer wait for [`Work::write_decided`].
    fn decide(
        &mut self,
        subject: SubjectTag,
        (stored, evaluated): (Stored, Evaluated),
        (charters, frontier): (&Charters, Digest),
        work: &mut Work<'_>,
    ) -> Result<()> {
        let Evaluated {
            mut consortium,
            mut own,
            local,
            protection,
            settled_before,
            mistakes,
        } = evaluated;
        let key = subject.as_bytes().to_vec();
        work.note_affected([subject]);

        let known = stored.decision.is_some();
        let mut old = stored.decision.unwrap_or_default();
        history::align(subject, &mut old, (&mut consortium, &mut own), work)?;
        // Destroying old activities changes the past, but that must not be journaled as a revision.
        if work.aged.remove(&subject) {
            let new_own = own.as_ref().unwrap_or(&consortium);
            if let Some(old) = &mut old.own {
                old.take_past_of(new_own, work.now);
            }
            if let Some(old) = &mut old.consortium {
                old.take_past_of(&consortium, work.now);
            }
        }

        let diff = DecisionDiff {
            subject,
            frontier,
            arrivals: work.counters.arrivals,
            now: work.now,
        };
        let first = work.next_entry();
        let old_consortium = old.consortium.take().unwrap_or_default();
        // A member's own decision was the consortium's until the two diverged, and is again once
        // they are equal.
        let old_own = old.own.as_ref().unwrap_or(&old_consortium);
        let differs = own.is_some();
        let new_own = own.or_else(|| old.own.as_ref().map(|_| consortium.clone()));
        let consortium = diff.append(false, &old_consortium, consortium, first, &mut work.events);
        let next = work.next_entry();
        let own = new_own.map(|own| diff.append(true, old_own, own, next, &mut work.events));
        // An own decision that is the consortium's again has its changes journaled, but is not stored.
        let own = if differs { own } else { None };

        let scope = own.as_ref().unwrap_or(&consortium);
        let local = self.decide_local(
            subject,
            (scope, &old),
            (stored.local, local),
            charters,
            work,
        )?;

        let due = [Some(&consortium), own.as_ref()]
            .into_iter()
            .flatten()
            .filter_map(|scope| next_change(scope, work.now))
            .chain(local.due)
            .min();
        if old.due != due.map(Time::micros) {
            if let Some(old) = old.due.and_then(Time::from_micros) {
                work.draft.remove(Column::Timers, timer_key(old, subject));
            }
            if let Some(due) = due {
                self.fired_through = self.fired_through.min(due);
                work.timers.push((due, subject));
            }
        }

        self.counts.update(&old_consortium, &consortium);
        let mut decided = DecisionRow {
            consortium: Some(consortium),
            own,
            due: due.map(Time::micros),
            applied: u32::from(local.applied.number()),
            applied_since: local.applied_since,
            applied_before: old.history_before(local.applied),
            protection,
        };
        if let Some(mistakes) = mistakes {
            mistakes.journal((&old, &decided), first, charters.policies(), work);
        }

        if decided.is_blank() || is_forgotten(&decided, subject, &work.draft)? {
            if known {
                work.draft.remove(Column::Decisions, key);
            }
            return Ok(());
        }

        if let Some(before) = settled_before {
            history::divide(subject, before, &mut decided, work);
        }
        if known && work.next_entry() == first {
            return work.draft.put_if_changed(key, &decided);
        }
        work.draft.put(key, &decided);
        Ok(())
    }
}

/// Whether the ledger can drop a decision: there is no evidence, and the local state only says which
/// customers have the identifier.
fn is_forgotten(decided: &DecisionRow, subject: SubjectTag, draft: &Draft<'_>) -> Result<bool> {
    Ok(decided
        .consortium
        .as_ref()
        .is_none_or(|scope| scope.transitions.is_empty())
        && draft.get(Column::Evidence, subject.as_bytes())?.is_none()
        && draft
            .row::<LocalRow>(subject.as_bytes())?
            .is_none_or(|local| local.is_membership_only()))
}

/// A timeline as a row of which nothing is journaled yet, with the ids of the evidence that it was made from.
pub fn scope_row(timeline: &Timeline, ids: &Ids<StatementId>, policies: &Schedule) -> ScopeRow {
    let mut scope = ScopeRow::default();
    scope.go_on(timeline, ids, policies, None);
    scope
}

impl ScopeRow {
    /// Adds the changes of a timeline, which begins after `after`, to those before it.
    fn go_on(
        &mut self,
        timeline: &Timeline,
        ids: &Ids<StatementId>,
        policies: &Schedule,
        after: Option<Time>,
    ) {
        self.transitions
            .extend(timeline.transitions.iter().map(|step| {
                TransitionRow {
                    at: step.at.micros(),
                    from: u32::from(step.from.number()),
                    to: u32::from(step.to.number()),
                    because: step
                        .because
                        .iter()
                        .map(|flag| ids.flags[*flag].0.to_vec())
                        .collect(),
                    number: 0,
                    activities: step
                        .activities
                        .iter()
                        .map(|it| ids.activities[*it].0.to_vec())
                        .collect(),
                }
            }));

        // An announcement older than the longest notice delay cannot affect what is in force after `after`,
        // unless it is the last such one.
        let longest = policies
            .all()
            .map(|policy| policy.notice_delay)
            .max()
            .unwrap_or_default();
        let from = after.map_or(i64::MIN, |after| after.minus(longest).micros());
        let first = self
            .transitions
            .partition_point(|step| step.at <= from)
            .saturating_sub(1);
        let steps: Vec<(Time, Measure)> = self.transitions[first..]
            .iter()
            .filter_map(|step| Some((Time::from_micros(step.at)?, measure(step.to))))
            .collect();

        let changes = effective_changes(&steps, policies, after).into_iter();
        self.effective
            .extend(changes.map(|(at, measure)| EffectiveRow {
                at: at.micros(),
                measure: u32::from(measure.number()),
            }));
    }

    /// Adopts the past transitions of `other` as already journaled, so that a difference causes no revision.
    fn take_past_of(&mut self, other: &Self, now: Time) {
        let journaled = |step: &&TransitionRow| step.number > 0;
        let numbers = self.transitions.iter().filter(journaled);
        let last = numbers.map(|step| step.number).max().unwrap_or(1);
        let known = std::mem::take(&mut self.transitions);
        let past = other
            .transitions
            .iter()
            .filter(|step| step.at <= now.micros());
        self.transitions = past
            .map(|step| {
                let same = known
                    .iter()
                    .filter(journaled)
                    .find(|other| other.same_as(step));
                let number = same.map_or(last, |same| same.number);
                TransitionRow {
                    number,
                    ..step.clone()
                }
            })
            .collect();
    }
}

/// The same decision without the numbers of journal entries: these are taken from the old row.
pub(crate) fn without_entry_numbers(scope: &ScopeRow) -> ScopeRow {
    let mut scope = scope.clone();
    for step in &mut scope.transitions {
        step.number = 0;
    }
    scope
}

pub(crate) fn next_change(scope: &ScopeRow, now: Time) -> Option<Time> {
    scope
        .until(now)
        .into_iter()
        .chain(scope.effective_until(now))
        .min()
}
