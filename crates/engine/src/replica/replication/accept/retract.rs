//! Retracting the statements of a record that is no longer on this node's branch of its feed.

use interlock_record::{FeedId, Position, Statement, StatementId, SubjectTag, VerifiedRecord};

use crate::ledger::rows::{AwaitedRow, DisputeDayRow, ErasureRow, SeenRow};
use crate::ledger::{
    Column, Result, dispute_day_key, recall_key, release_key, seen_key, target_key,
};
use crate::replica::evidence::index::{
    SearchLimits, recalled_subjects, subject_of, touch_later_disputes,
};
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::erasure::{close_hole, holes_of, update_erased};
use crate::replica::step::heads::record_at;
use crate::replica::step::work::Work;

impl Feeds {
    /// Removes the statements of a record from all evidence. `arrival` is its arrival number.
    pub(crate) fn retract_statements(
        &mut self,
        arrival: u64,
        record: &VerifiedRecord,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let feed = record.header().feed;
        let sequence = record.header().sequence;
        let rules = self.charters.rules_at(record.header().time);

        self.content.forget_feed(feed);
        for key in holes_of(feed, sequence, &work.draft)? {
            close_hole(key, work);
        }

        for (index, id, decoded) in record.statements(rules) {
            work.draft
                .remove(Column::Targets, target_key(id, arrival, index));
            let Ok(statement) = decoded else { continue };
            let position = record.position(index);
            if let Some(subject) = statement.subject() {
                remove_evidence(subject, position, id, work)?;
            }
            match &statement {
                Statement::Flag(_)
                | Statement::Cure(_)
                | Statement::Receipt(_)
                | Statement::Activity(_) => {}
                Statement::Withdraw(withdraw) => {
                    remove_reference(withdraw.statement, position, id, work)?;
                }
                Statement::Resolve(resolve) => remove_reference(resolve.flag, position, id, work)?,
                Statement::Dispute(dispute) => {
                    remove_reference(dispute.flag, position, id, work)?;
                    let key = dispute_day_key(position);
                    if let Some(row) = work.draft.row::<DisputeDayRow>(&key)? {
                        work.draft.remove(Column::DisputeDays, key);
                        touch_later_disputes(row.subject, position, work)?;
                    }
                }
                Statement::Recall(recall) => {
                    work.draft.remove(Column::Recalls, recall_key(position));
                    // All at once: the records of another branch come next.
                    let mut limits = SearchLimits::NONE;
                    let found = recalled_subjects(
                        (recall, position),
                        &[],
                        &mut limits,
                        &self.charters,
                        &work.draft,
                    )?;
                    for subject in found.subjects {
                        remove_evidence(subject, position, id, work)?;
                    }
                }
                Statement::Release(release) => {
                    let key = release_key(release.feed, release.sequence, position);
                    work.draft.remove(Column::Releases, key);
                    let Some(row) = record_at(&work.draft, release.feed, release.sequence)? else {
                        continue;
                    };
                    for (_, _, decoded) in row.verified()?.statements(rules) {
                        if let Ok(Statement::Flag(flag)) = decoded {
                            remove_evidence(flag.subject, position, id, work)?;
                        }
                    }
                }
                Statement::Seen(seen) => {
                    for head in &seen.heads {
                        remove_seen(head.feed, feed, sequence, work)?;
                    }
                }
                Statement::Erase(erase) => {
                    let key = erase.statement.to_vec();
                    if let Some(mut row) = work.draft.row::<ErasureRow>(&key)? {
                        row.erases.retain(|erase| erase.id != id);
                        work.draft.put(key, &row);
                        update_erased(erase.statement, &self.charters, work)?;
                    }
                }
            }
        }
        Ok(())
    }
}

/// Removes a statement that refers to another from that one's evidence, or from the statements that
/// wait for it.
fn remove_reference(
    target: StatementId,
    position: Position,
    id: StatementId,
    work: &mut Work<'_>,
) -> Result<()> {
    if let Some(subject) = subject_of(&work.draft, target)? {
        return remove_evidence(subject, position, id, work);
    }
    let key = target.to_vec();
    if let Some(mut row) = work.draft.row::<AwaitedRow>(&key)? {
        row.by.retain(|waiting| waiting.id != id);
        work.draft.put(key, &row);
    }
    Ok(())
}

fn remove_evidence(
    subject: SubjectTag,
    position: Position,
    id: StatementId,
    work: &mut Work<'_>,
) -> Result<()> {
    if !work
        .draft
        .remove_evidence(subject, (position, id))?
        .is_empty()
    {
        work.touched.insert(subject);
    }
    Ok(())
}

/// Removes the heads of a feed that one record named.
fn remove_seen(of: FeedId, source: FeedId, sequence: u64, work: &mut Work<'_>) -> Result<()> {
    let key = seen_key(of, source.member);
    let Some(mut row) = work.draft.row::<SeenRow>(&key)? else {
        return Ok(());
    };
    row.heads
        .retain(|mark| mark.source != source.number.0 || mark.source_sequence != sequence);
    work.draft.put(key, &row);
    Ok(())
}
