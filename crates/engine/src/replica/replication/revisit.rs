//! Re-evaluating subjects without new evidence: all of them after a change of the charter or of
//! this member's settings, after a restore, or after the clock was ahead; some of them when a part
//! of a feed becomes void or valid again.
//!
//! All causes share one mechanism. One row stores why all subjects are being re-evaluated and which
//! subject is next; the column `revisits` lists single subjects. Each step takes a bounded number
//! of both and evaluates them like any touched subject. The progress is committed with the
//! decisions, so a restart resumes where it was.
//!
//! "All" are the subjects with evidence, local state or a decision. A subject that is new meanwhile
//! is decided under the new conditions anyway.

use std::collections::BTreeMap;

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{FeedId, Position, Statement, SubjectTag};
use interlock_rules::charter::Charters;

use crate::ledger::rows::{LocalRow, RevisitRow, StoredRow as _};
use crate::ledger::{
    Column, Draft, KEYS_END, Ledger, MetaKey, RECALL_TASKS, Result, end_of_prefix, row,
};
use crate::replica::evidence::index::{subject_of, subjects_flagged_in, touch_later_disputes};
use crate::replica::replication::erasure::update_erased;
use crate::replica::replication::recalls::{begin_recall, continue_recalls};
use crate::replica::step::heads::{Heads, verified_at};
use crate::replica::step::work::Work;

/// Why all subjects are re-evaluated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u32)]
pub(crate) enum RevisitCause {
    /// A charter version has changed something that decisions depend on.
    Charter = 1,
    /// This member's settings have changed: what follows from that takes effect at once.
    Settings = 2,
    /// The ledger was restored, and some statements came back erased.
    Restored = 3,
    /// The clock was ahead: what was journaled by it may be wrong.
    ClockSet = 4,
}

impl RevisitRow {
    /// Whether this is one of the causes.
    fn is_for(&self, cause: RevisitCause) -> bool {
        self.causes.contains(&(cause as u32))
    }
}

/// The stored progress, while a re-evaluation of all subjects is under way.
fn progress(ledger: &dyn Ledger) -> Result<Option<RevisitRow>> {
    let all = row::<RevisitRow>(ledger, MetaKey::Revisit.bytes())?;
    Ok(all.filter(|all| !all.done))
}

/// Whether all subjects are being re-evaluated for a cause.
pub(crate) fn is_revisited_for(cause: RevisitCause, draft: &Draft<'_>) -> Result<bool> {
    Ok(progress(draft)?.is_some_and(|all| all.is_for(cause)))
}

/// Starts to re-evaluate all subjects, some at each step. If that is under way, it starts over,
/// with this cause added.
pub(crate) fn revisit_all(cause: RevisitCause, work: &mut Work<'_>) -> Result<()> {
    let mut all = progress(&work.draft)?.unwrap_or_default();
    all.next.clear();
    if !all.is_for(cause) {
        all.causes.push(cause as u32);
    }
    work.draft.put(MetaKey::Revisit.bytes(), &all);
    work.revisits = true;
    Ok(())
}

/// Marks some waiting subjects as touched, so that this step evaluates them, and goes on with recalls.
pub(crate) fn revisit(charters: &Charters, work: &mut Work<'_>) -> Result<()> {
    if work.revisits {
        mark_waiting(work)?;
        work.revisits |= continue_recalls(charters, work)?;
    }
    Ok(())
}

fn mark_waiting(work: &mut Work<'_>) -> Result<()> {
    let some = work.draft.range(
        Column::Revisits,
        &[],
        RECALL_TASKS,
        work.limits.step_revisits,
    )?;
    let room = work.limits.step_revisits - some.len();
    for (key, _) in some {
        work.touched.extend(SubjectTag::from_slice(&key));
        work.draft.remove(Column::Revisits, key);
    }
    let all = progress(&work.draft)?;
    work.revisits = room == 0 || all.is_some();
    match all {
        Some(all) if room > 0 => revisit_next(all, room, work),
        _ => Ok(()),
    }
}

/// Marks the next of all subjects; after the last one the row is removed.
fn revisit_next(mut all: RevisitRow, room: usize, work: &mut Work<'_>) -> Result<()> {
    let subjects = next_subjects(&work.draft, &all.next, room)?;
    // Most subjects are customers of whom nothing is known. No charter changes that.
    let is_for_charter = all.causes == [RevisitCause::Charter as u32];
    for (&subject, &is_known) in &subjects {
        if is_known || !is_for_charter {
            work.touched.insert(subject);
        }
    }
    if all.is_for(RevisitCause::Settings) {
        work.changes_now.extend(subjects.keys());
    }

    let key = MetaKey::Revisit.bytes().to_vec();
    match subjects.last_key_value() {
        Some((last, _)) if subjects.len() == room => {
            all.next = last.0.to_vec();
            all.next.push(0);
            work.draft.put(key, &all);
        }
        _ => {
            work.draft.remove(Column::Meta, key);
            work.revisits = false;
        }
    }
    Ok(())
}

/// The next subjects with local state, evidence or a decision; at most `most`. The value says whether
/// anything is known of one, other than the customers that have it.
fn next_subjects(
    ledger: &dyn Ledger,
    from: &[u8],
    most: usize,
) -> Result<BTreeMap<SubjectTag, bool>> {
    let mut subjects = BTreeMap::new();
    let mut to = KEYS_END.to_vec();
    for column in [Column::Local, Column::Evidence, Column::Decisions] {
        for (subject, row) in next_subjects_in(column, ledger, from, &to, most)? {
            let is_known = column != Column::Local || !LocalRow::decode(&row)?.is_membership_only();
            *subjects.entry(subject).or_default() |= is_known;
        }
        if let Some(&excess) = subjects.keys().nth(most) {
            subjects.split_off(&excess);
        }
        if let Some(last) = subjects.keys().nth(most - 1) {
            to = end_of_prefix(&last.0);
        }
    }
    Ok(subjects)
}

/// The next subjects in this column, each with its first row; at most `most`.
fn next_subjects_in(
    column: Column,
    ledger: &dyn Ledger,
    from: &[u8],
    to: &[u8],
    most: usize,
) -> Result<Vec<(SubjectTag, Vec<u8>)>> {
    let mut subjects = Vec::new();
    let mut from = from.to_vec();
    while subjects.len() < most && from.as_slice() < to {
        let rows = ledger.range(column, &from, to, most - subjects.len())?;
        let Some((last, _)) = rows.last() else { break };
        // Further rows of a subject have longer keys. They are skipped at once.
        from = match last.split_at_checked(size_of::<SubjectTag>()) {
            Some((subject, [_, ..])) => end_of_prefix(subject),
            _ => [last.as_slice(), &[0]].concat(),
        };
        subjects.extend(
            rows.into_iter()
                .filter_map(|(key, row)| Some((SubjectTag::from_slice(&key)?, row))),
        );
    }
    Ok(subjects)
}

/// Whether subjects wait in a ledger to be re-evaluated.
pub(crate) fn has_revisits(ledger: &dyn Ledger) -> Result<bool> {
    Ok(progress(ledger)?.is_some() || !ledger.range_from(Column::Revisits, &[], 1)?.is_empty())
}

/// Marks the subjects of a feed's records `first..=last` for re-evaluation.
pub(crate) fn revisit_feed(
    feed: FeedId,
    (first, last): (u64, u64),
    charters: &Charters,
    heads: &Heads,
    work: &mut Work<'_>,
) -> Result<()> {
    work.voids_changed = true;
    if mutated(Mutant::VoidNotDecidedAgain) {
        return Ok(());
    }
    let head = heads.sequence(feed);
    for sequence in first.max(1)..=last.min(head) {
        let Some(record) = verified_at(&work.draft, feed, sequence)? else {
            break;
        };
        let rules = charters.rules_at(record.header().time);
        for (index, _, decoded) in record.statements(rules) {
            let Ok(statement) = decoded else { continue };
            revisit_statement(&statement, record.position(index), charters, work)?;
        }
    }
    Ok(())
}

fn revisit_statement(
    statement: &Statement,
    position: Position,
    charters: &Charters,
    work: &mut Work<'_>,
) -> Result<()> {
    let mut subjects: Vec<_> = statement.subject().into_iter().collect();
    match statement {
        Statement::Withdraw(withdraw) => {
            subjects.extend(subject_of(&work.draft, withdraw.statement)?);
        }
        Statement::Resolve(resolve) => subjects.extend(subject_of(&work.draft, resolve.flag)?),
        Statement::Dispute(dispute) => {
            // The daily limit of disputes may now leave room for later ones.
            touch_later_disputes(None, position, work)?;
            subjects.extend(subject_of(&work.draft, dispute.flag)?);
        }
        Statement::Recall(_) => begin_recall(position, work)?,
        Statement::Release(release) => {
            subjects = subjects_flagged_in(release, charters, &work.draft)?;
        }
        // The statement may be erased now, or no longer.
        Statement::Erase(erase) => update_erased(erase.statement, charters, work)?,
        Statement::Flag(_)
        | Statement::Cure(_)
        | Statement::Receipt(_)
        | Statement::Activity(_)
        | Statement::Seen(_) => {}
    }

    for subject in subjects {
        work.revisit(subject);
    }
    Ok(())
}
