//! Deciding on subjects with very many statements: most of these can change nothing any more.
//!
//! After such a decision, a checkpoint stays in memory: a time, and the statements that may still matter
//! after it. If later statements are all that comes, the next decision goes on from there: what was
//! decided of the time before the checkpoint stays, and only the rest is computed. The result is that of
//! [`timeline`] over all statements. Whatever else happens to a subject ends its checkpoint.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{
    Digest, FeedId, Measure, MemberId, Position, Reason, Span, Statement, StatementId, SubjectTag,
    Time,
};
use interlock_rules::evidence::{Evidence, Ids, PositionedStatement};
use interlock_rules::timeline::{EvaluationContext, flags_at, over_at, timeline, timeline_after};

use crate::ledger::rows::{LocalRow, ScopeRow, StatementRow};
use crate::ledger::{Draft, Result};
use crate::replica::decide::{scope_row, without_entry_numbers};
use crate::replica::evidence::index::{Eligibility, SubjectEvidence, subject_evidence_by};

/// A subject with fewer statements gets no checkpoint.
const MIN_STATEMENTS: usize = 64;
/// The most statements that all checkpoints have together.
const MAX_STATEMENTS: usize = 131_072;
/// How far a checkpoint lies before the latest statement, because earlier ones may still be in transit.
const LATENESS: Span = Span::from_secs(2);

/// From where the decision on a subject can go on.
#[derive(Debug)]
struct Checkpoint {
    /// What was decided of the time until then stays.
    through: Time,
    /// The statements that may matter for the time after it, in order.
    statements: Vec<PositionedStatement>,
    /// In each setting, the flags and activities among them that are over, but that other statements name.
    over: Vec<BTreeSet<StatementId>>,
    /// In each setting, the measure that the flags alone had triggered by then.
    by_flags: Vec<Measure>,
    /// How many statements it began with.
    began_with: usize,
}

/// The checkpoints of all subjects that have one.
#[derive(Debug, Default)]
pub(super) struct Checkpoints {
    /// Under which charter version they were made.
    charter: Option<Digest>,
    subjects: BTreeMap<SubjectTag, Checkpoint>,
    /// How many statements they have together.
    statements: usize,
}

impl Checkpoints {
    /// Drops all checkpoints if they were made under another charter version.
    pub(super) fn keep_for(&mut self, charter: Digest) {
        if self.charter != Some(charter) {
            self.clear();
            self.charter = Some(charter);
        }
    }

    pub(super) fn clear(&mut self) {
        self.subjects.clear();
        self.statements = 0;
    }

    fn take(&mut self, subject: SubjectTag) -> Option<Checkpoint> {
        let taken = self.subjects.remove(&subject)?;
        self.statements -= taken.statements.len();
        Some(taken)
    }

    fn put(&mut self, subject: SubjectTag, checkpoint: Checkpoint) {
        if self.statements + checkpoint.statements.len() > MAX_STATEMENTS {
            self.clear();
        }
        self.statements += checkpoint.statements.len();
        self.subjects.insert(subject, checkpoint);
    }

    /// What a decision on the subject is computed from: its checkpoint, where `added` is all that
    /// has happened since, and otherwise all evidence.
    pub(super) fn known(
        &mut self,
        subject: SubjectTag,
        added: Option<&[StatementRow]>,
        eligibility: &mut Eligibility<'_>,
        draft: &Draft<'_>,
    ) -> Result<Known> {
        if let Some(mut checkpoint) = self.take(subject)
            && let Some(added) = added
            && !has_simulated_flags(subject, draft)?
            && checkpoint.add(added, eligibility)?
        {
            let evidence = SubjectEvidence::of(std::mem::take(&mut checkpoint.statements));
            return Ok(Known {
                evidence,
                checkpoint: Some(checkpoint),
            });
        }
        let evidence = subject_evidence_by(eligibility, draft, subject)?;
        Ok(Known {
            evidence,
            checkpoint: None,
        })
    }

    /// Keeps a checkpoint for the next decision on the subject.
    pub(super) fn keep(
        &mut self,
        subject: SubjectTag,
        known: Known,
        settings: &[EvaluationContext<'_>],
        now: Time,
    ) {
        if let Some(checkpoint) = known.into_checkpoint(settings, now) {
            self.put(subject, checkpoint);
        }
    }
}

/// The decision with simulated flags needs all evidence.
fn has_simulated_flags(subject: SubjectTag, draft: &Draft<'_>) -> Result<bool> {
    let local = draft.row::<LocalRow>(subject.as_bytes())?;
    Ok(local.is_some_and(|local| !local.simulated_flags.is_empty() || local.simulated.is_some()))
}

impl Checkpoint {
    /// Adds new statements; returns whether the decision can still go on from here.
    fn add(&mut self, added: &[StatementRow], eligibility: &mut Eligibility<'_>) -> Result<bool> {
        for row in added {
            let (placed, ineligible) = eligibility.check(row)?;
            // A dispute or an answer may name a flag that is not here.
            let names_a_flag = matches!(
                placed.statement,
                Statement::Dispute(_) | Statement::Resolve(_)
            );
            if placed.position.time <= self.through || names_a_flag {
                return Ok(false);
            }
            let place = self
                .statements
                .binary_search_by_key(&placed.position, |it| it.position);
            if let (Err(place), None) = (place, ineligible) {
                self.statements.insert(place, placed);
            }
        }
        Ok(true)
    }
}

/// What a decision on a subject is computed from.
pub(super) struct Known {
    /// All statements that count, or those that the checkpoint has.
    pub evidence: SubjectEvidence,
    /// Without its statements.
    checkpoint: Option<Checkpoint>,
}

impl Known {
    /// The decision in the setting with this index, as a row of which nothing is journaled yet.
    /// `earlier` is the stored one.
    pub(super) fn decide(
        &self,
        index: usize,
        setting: &EvaluationContext<'_>,
        earlier: &ScopeRow,
    ) -> ScopeRow {
        let SubjectEvidence { evidence, ids, .. } = &self.evidence;
        let Some((through, by_flags)) = self.known_flags(index) else {
            let timeline = timeline(setting, evidence);
            return scope_row(&timeline, ids, setting.policies);
        };

        let mut scope = without_entry_numbers(earlier);
        scope.journaled_measure = 0;
        scope.journaled_through = 0;
        scope.transitions.retain(|step| step.at <= through.micros());
        scope.effective.retain(|step| step.at <= through.micros());
        let later = timeline_after(setting, &self.evidence_in(index), (through, by_flags));
        scope.go_on(&later, ids, setting.policies, Some(through));
        scope
    }

    /// If the decision continues from a checkpoint: its time, and the measure that the flags had triggered
    /// by then in the setting with this index.
    fn known_flags(&self, index: usize) -> Option<(Time, Measure)> {
        let checkpoint = self.checkpoint.as_ref()?;
        let by_flags = checkpoint
            .by_flags
            .get(index)
            .copied()
            .unwrap_or(Measure::None);
        Some((checkpoint.through, by_flags))
    }

    /// The time before which no change matters to decisions that continue from the checkpoint.
    pub(super) fn settled_before(&self, settings: &[EvaluationContext<'_>]) -> Option<Time> {
        let policies = settings.iter().flat_map(|setting| setting.policies.all());
        let notice = policies
            .map(|policy| policy.notice_delay)
            .max()
            .unwrap_or_default();
        self.checkpoint
            .as_ref()
            .map(|checkpoint| checkpoint.through.minus(notice))
    }

    /// The evidence for the setting with this index.
    fn evidence_in(&self, index: usize) -> Cow<'_, Evidence> {
        let SubjectEvidence { evidence, ids, .. } = &self.evidence;
        let checkpoint = self.checkpoint.as_ref();
        let over = checkpoint.and_then(|it| Some((it.through, it.over.get(index)?)));
        let Some((through, over)) = over.filter(|(_, over)| !over.is_empty()) else {
            return Cow::Borrowed(evidence);
        };
        // The statements that ended them may be missing from the checkpoint.
        let mut evidence = evidence.clone();
        let flags = evidence
            .flags
            .iter_mut()
            .map(|flag| &mut flag.withdrawn_at)
            .zip(&ids.flags);
        let activities = evidence
            .activities
            .iter_mut()
            .map(|it| &mut it.withdrawn_at);
        for (withdrawn_at, id) in flags.chain(activities.zip(&ids.activities)) {
            if over.contains(id) {
                *withdrawn_at = Some(withdrawn_at.map_or(through, |at| at.min(through)));
            }
        }
        Cow::Owned(evidence)
    }

    /// The checkpoint from which the next decision can go on: another one, if there are many more
    /// statements than the last one began with.
    fn into_checkpoint(self, settings: &[EvaluationContext<'_>], now: Time) -> Option<Checkpoint> {
        let statements = self.evidence.statements.len();
        let began_with = self.checkpoint.as_ref().map_or(0, |last| last.began_with);
        let latest = self.evidence.statements.last()?.position.time;
        let through = latest.min(now).minus(LATENESS);
        let is_later = self
            .checkpoint
            .as_ref()
            .is_none_or(|last| last.through < through);
        if statements < MIN_STATEMENTS + 2 * began_with || !is_later {
            let statements = self.evidence.statements;
            return self
                .checkpoint
                .map(|last| Checkpoint { statements, ..last });
        }

        let mut over: Vec<Ids<bool>> = Vec::with_capacity(settings.len());
        let mut by_flags = Vec::with_capacity(settings.len());
        for (index, setting) in settings.iter().enumerate() {
            let evidence = self.evidence_in(index);
            over.push(over_at(setting, &evidence, through));
            by_flags.push(flags_at(
                setting,
                &evidence,
                self.known_flags(index),
                through,
            ));
        }

        let needed = Needed::after(through, &self.evidence, &over);
        let ids = &self.evidence.ids;
        let over = over.iter().map(|over| {
            let flags = ids.flags.iter().zip(&over.flags);
            let all = flags.chain(ids.activities.iter().zip(&over.activities));
            let over = all.filter(|(_, over)| **over).map(|(id, _)| *id);
            over.filter(|id| needed.targets.contains(id)).collect()
        });
        let over = over.collect();

        let mut statements = self.evidence.statements;
        statements.retain(|placed| needed.has(placed));
        Some(Checkpoint {
            through,
            began_with: statements.len(),
            statements,
            over,
            by_flags,
        })
    }
}

/// Which statements may matter for the time after a checkpoint.
struct Needed {
    through: Time,
    /// Flags, cures and activities.
    targets: BTreeSet<StatementId>,
    /// The records with these flags, for releases.
    records: BTreeSet<(FeedId, u64)>,
    /// The latest of each member.
    receipts: BTreeSet<StatementId>,
    /// Whether recalls are needed, because they may say when a retained flag ended.
    recalls: bool,
}

impl Needed {
    /// `over` says for each setting which flags and activities are over at `through`.
    fn after(through: Time, known: &SubjectEvidence, over: &[Ids<bool>]) -> Self {
        let SubjectEvidence {
            statements,
            evidence,
            ids,
        } = known;
        let named: BTreeSet<StatementId> = statements.iter().filter_map(disputed).collect();
        let mut needed = Self {
            through,
            recalls: !named.is_empty(),
            targets: named,
            records: BTreeSet::new(),
            receipts: BTreeSet::new(),
        };

        // Of each disputed case, the latest flag is shown to people.
        let disputed = evidence
            .disputes
            .iter()
            .map(|dispute| &evidence.flags[dispute.flag]);
        let mut disputed: BTreeSet<(MemberId, Reason, &Option<String>)> = disputed
            .map(|flag| (flag.position.member, flag.reason, &flag.case))
            .collect();

        // A cure touches only flags from before it.
        let mut first: Option<Position> = None;
        for (index, (flag, id)) in evidence.flags.iter().zip(&ids.flags).enumerate().rev() {
            let position = flag.position;
            // Periods of protection are always computed from the beginning.
            let is_marker = flag.reason == Reason::IdentityTheftVictim;
            needed.recalls |= is_marker;
            let may_count =
                is_marker || position.time > through || over.iter().any(|over| !over.flags[index]);
            if may_count {
                first = Some(position);
            }
            let is_latest = position.time <= through
                && disputed.remove(&(position.member, flag.reason, &flag.case));
            if may_count || is_latest {
                needed.targets.insert(*id);
            }
            if needed.targets.contains(id) {
                let feed = position.feed_id();
                needed.records.insert((feed, position.sequence));
            }
        }

        for (index, id) in ids.activities.iter().enumerate() {
            if over.iter().any(|over| !over.activities[index]) {
                needed.targets.insert(*id);
            }
        }

        let mut receipts = BTreeMap::new();
        for placed in statements
            .iter()
            .filter(|placed| placed.position.time <= through)
        {
            match &placed.statement {
                Statement::Cure(_) if first.is_some_and(|first| first < placed.position) => {
                    needed.targets.insert(placed.id);
                }
                // Only each member's latest receipt counts.
                Statement::Receipt(_) => _ = receipts.insert(placed.position.member, placed.id),
                _ => {}
            }
        }
        needed.receipts = receipts.into_values().collect();
        needed
    }

    fn has(&self, placed: &PositionedStatement) -> bool {
        placed.position.time > self.through
            || match &placed.statement {
                Statement::Flag(_) | Statement::Cure(_) | Statement::Activity(_) => {
                    self.targets.contains(&placed.id)
                }
                Statement::Withdraw(withdraw) => self.targets.contains(&withdraw.statement),
                Statement::Dispute(_) | Statement::Resolve(_) => true,
                Statement::Receipt(_) => self.receipts.contains(&placed.id),
                Statement::Release(release) => {
                    self.records.contains(&(release.feed, release.sequence))
                }
                Statement::Recall(_) => self.recalls,
                Statement::Seen(_) | Statement::Erase(_) => false,
            }
    }
}

/// The flag or activity that a dispute or an answer to one names.
fn disputed(placed: &PositionedStatement) -> Option<StatementId> {
    match &placed.statement {
        Statement::Dispute(dispute) => Some(dispute.flag),
        Statement::Resolve(resolve) => Some(resolve.flag),
        _ => None,
    }
}
