//! Rebuilding a restored ledger. A backup lacks the columns that follow from the log alone; this
//! code applies the log's statements again to fill them, without journaling.
//!
//! Some statements come back erased: they were erased after the backup was made, or their content
//! key is gone. Then every subject with a decision is re-evaluated, and differences from the
//! journal are journaled as revised. Only after that may the node serve requests.
//!
//! The restore itself only checks that headers and bodies match, since it has no charter. Here
//! every record's signature is verified against the charter's key before its statements are
//! applied.

use interlock_record::{Digest, Header, Time, VerifiedRecord, verify_header};

use crate::ledger::rows::{IndexRow, LogRow, RestoreRow, StoredRow};
use crate::ledger::{
    Changes, Column, Ledger, LedgerError, MetaKey, Result, index_key, number_key, number_of_key,
    row,
};
use crate::replica::Replica;
use crate::replica::replication::forks::ForkResolution;
use crate::replica::replication::recalls::{continue_recalls, has_unfinished_recalls};
use crate::replica::replication::revisit::{RevisitCause, is_revisited_for, revisit, revisit_all};
use crate::replica::step::journal::JournalEvent;
use crate::replica::step::work::Work;

impl Replica {
    /// Runs the next step of a rebuild; none if the ledger is complete. The caller commits each
    /// step's changes before it calls again, and finishes the rebuild before anything else.
    ///
    /// # Errors
    /// [`LedgerError`] when the ledger cannot be read. The replica must not be used again then.
    pub fn rebuild(&mut self, ledger: &dyn Ledger, now: Time) -> Result<Option<Changes>> {
        let Some(mut restore) = row::<RestoreRow>(ledger, MetaKey::Restore.bytes())? else {
            return Ok(None);
        };
        let before = self.decisions.counts;
        let mut work = self.begin(ledger, now)?;
        self.decisions.note_settings(&mut work)?;
        let marker = MetaKey::Restore.bytes().to_vec();
        if self.rebuild_records(&mut restore, &mut work)?
            || self.revisit_restored(&restore, &mut work)?
        {
            work.draft.put(marker, &restore);
        } else {
            work.draft.remove(Column::Meta, marker);
            // All `Seen` statements are applied only now.
            self.feeds.forks.resolution = ForkResolution::On;
            self.feeds.update_all_finality(&mut work)?;
            work.events.push(JournalEvent::Restored {
                backup: Digest::from_slice(&restore.backup).unwrap_or(Digest([0; 32])),
                made_at: Time::from_micros(restore.made_at).unwrap_or(now),
                erased: restore.erased,
            });
            work.write_events();
        }
        Ok(Some(self.finish(before, work).0))
    }

    /// Applies the statements of the next records; returns whether there were any.
    fn rebuild_records(&mut self, restore: &mut RestoreRow, work: &mut Work<'_>) -> Result<bool> {
        if has_unfinished_recalls(&work.draft)? {
            if restore.rebuilt == 0 {
                // The backup was made while a recall was being carried out, so some of its decisions
                // are from before the recall.
                revisit_all(RevisitCause::Restored, work)?;
            }
            continue_recalls(&self.feeds.charters, work)?;
            work.touched.clear();
            work.grown.clear();
            return Ok(true);
        }

        let from = number_key(restore.rebuilt + 1);
        let rows = work
            .draft
            .range_from(Column::Log, &from, work.limits.step_rebuilt_records)?;
        self.feeds.forks.resolution = ForkResolution::Off;
        for (key, value) in &rows {
            let row = LogRow::decode(value)?;
            let record = row.verified()?;
            self.check_signature(&record)?;

            let header = record.header();
            let arrival = number_of_key(key).ok_or_else(|| {
                LedgerError::corrupt(Column::Log, "a key is not a valid arrival number")
            })?;
            let index = work
                .draft
                .row::<IndexRow>(&index_key(header.feed, header.sequence))?;
            // Skips records of other branches, and older copies of a record that is in the log
            // twice.
            if index.is_some_and(|index| index.arrival == arrival) {
                let all: Vec<u32> = (0..header.statements).collect();
                self.feeds.note_holes(arrival, &record, work);
                self.feeds
                    .apply_statements(arrival, &row, &record, &all, work)?;
            }
            restore.rebuilt = arrival;
        }

        // The backup contains the journal and the decisions.
        work.events.clear();
        work.effects.clear();
        work.touched.clear();
        work.grown.clear();
        Ok(!rows.is_empty())
    }

    /// Whoever can change a backup can make its digests fit, but cannot forge a member's signature.
    fn check_signature(&self, record: &VerifiedRecord) -> Result<()> {
        let Header { feed, sequence, .. } = *record.header();
        let corrupt = |why: &dyn std::fmt::Display| {
            LedgerError::corrupt(
                Column::Log,
                format!(
                    "record {sequence} of feed {feed} is not what its member signed ({why}): the backup that it was restored from was changed"
                ),
            )
        };
        let named = self
            .feeds
            .charters
            .feed(feed)
            .ok_or_else(|| corrupt(&"no charter version names the feed"))?;
        let signed = record.signed();
        let consortium = self.feeds.charters.consortium();
        verify_header(&signed.header, &signed.signature, &consortium, &named.key)
            .map(drop)
            .map_err(|error| corrupt(&error))
    }

    /// If statements came back erased, re-evaluates the next subjects; returns whether some are
    /// left.
    fn revisit_restored(&mut self, restore: &RestoreRow, work: &mut Work<'_>) -> Result<bool> {
        if restore.erased == 0 {
            return Ok(false);
        }
        if !is_revisited_for(RevisitCause::Restored, &work.draft)? {
            revisit_all(RevisitCause::Restored, work)?;
        }
        revisit(&self.feeds.charters, work)?;
        self.decisions
            .decide_touched(&self.feeds.charters, &self.feeds.heads, work)?;
        is_revisited_for(RevisitCause::Restored, &work.draft)
    }
}
