//! Commits that the ledger has lost: the store's owner notices it and leaves a [`LossRow`], or peers
//! return records of this node's own feed. The loss is journaled once, and shown until an operator
//! acknowledges it. Records that a charter version voids raise the same alarm.

use interlock_record::{MemberId, Time};
use interlock_rules::charter::Charter;
use interlock_types::loss::LossRow;

use crate::ledger::rows::PendingChangeRow;
use crate::ledger::{Column, Ledger, MetaKey, Result, STORE_ID_BYTES, row};
use crate::local::DISPUTE_TIMEOUT;
use crate::replica::evidence::voided::voided_records;
use crate::replica::step::heads::Heads;
use crate::replica::step::interface::Seed;
use crate::replica::step::journal::JournalEvent;
use crate::replica::step::work::Work;

/// The loss that no operator has acknowledged yet, if there is one.
#[derive(Debug)]
pub(crate) struct Loss(pub Option<LossRow>);

impl Loss {
    pub(crate) fn read(ledger: &dyn Ledger) -> Result<Self> {
        Ok(Self(row(ledger, MetaKey::Loss.bytes())?))
    }

    /// Gives pending disputes their full time again after a new loss, which may include their rejection.
    pub(crate) fn restart_timeouts(&self, work: &mut Work<'_>) -> Result<()> {
        if self.0.is_some_and(|loss| !loss.journaled) {
            let due_at = work.now.plus(DISPUTE_TIMEOUT).micros();
            for row in PendingChangeRow::pending(&work.draft, work.now)? {
                if row.is_dispute && row.granted.is_none() {
                    work.draft.put(
                        PendingChangeRow::key(row.id),
                        &PendingChangeRow { due_at, ..row },
                    );
                }
            }
        }
        Ok(())
    }

    /// Journals the loss, unless the journal has it already.
    pub(crate) fn journal(&mut self, work: &mut Work<'_>) {
        let Some(loss) = self.0.as_mut().filter(|loss| !loss.journaled) else {
            return;
        };
        work.events.push(JournalEvent::CommitsLost {
            entries: loss.entries,
            records: loss.records,
            since: loss.since.and_then(Time::from_micros),
            committed_at: loss.committed_at.and_then(Time::from_micros),
        });
        loss.journaled = true;
        work.draft.put(MetaKey::Loss.bytes(), loss);
    }

    /// Peers have returned own records that the ledger lacked, so it is an old copy or replaces a lost one.
    /// `kept` is the time of the last own record that it had, and `returned` that of the last one now.
    pub(crate) fn note_returned(
        &mut self,
        kept: Option<Time>,
        returned: Time,
        seed: Option<&mut Seed>,
        work: &mut Work<'_>,
    ) -> Result<()> {
        // The records of a loss may arrive after its acknowledgement. One that is dated in the future
        // was given by a wrong clock, and covers nothing.
        let is_acknowledged = work
            .counters
            .loss_acknowledged_at
            .is_some_and(|at| returned.micros() < at && at <= work.now.micros());
        if is_acknowledged || self.0.is_some_and(|loss| loss.degrades) {
            return Ok(());
        }

        let since = kept.map(Time::micros);
        let earlier = self.0.unwrap_or(LossRow {
            since,
            ..LossRow::default()
        });
        self.0 = Some(LossRow {
            found_at: work.now.micros(),
            // An unknown start sorts first, and so stays unknown.
            since: earlier.since.min(since),
            committed_at: None,
            degrades: true,
            is_store_intact: false,
            journaled: false,
            ..earlier
        });

        // The journal's numbers are being reused, so cursors from before the loss would skip entries.
        if let Some(seed) = seed {
            let id = seed.bytes::<STORE_ID_BYTES>().to_vec();
            work.draft
                .put_bytes(Column::Meta, MetaKey::StoreId.bytes(), id);
        }
        self.restart_timeouts(work)?;
        self.journal(work);
        Ok(())
    }

    /// Adds the records of `member` that `next` voids and `previous` did not.
    pub(crate) fn note_voided(
        &mut self,
        member: MemberId,
        (previous, next): (&Charter, &Charter),
        heads: &Heads,
        work: &mut Work<'_>,
    ) -> Result<()> {
        for (feed, last) in next
            .retired_since(previous)
            .filter(|(feed, _)| feed.member == member)
        {
            let records = voided_records(&work.draft, feed, last)?;
            let Some(first) = records.first() else {
                continue;
            };

            let since = Some(first.time.micros());
            let until = heads.time(feed).map(Time::micros);
            let intact = LossRow {
                since,
                committed_at: until,
                is_store_intact: true,
                ..LossRow::default()
            };
            let loss = self.0.get_or_insert(intact);

            // An earlier loss's unknown start or end stays unknown.
            loss.since = loss.since.min(since);
            loss.committed_at = loss.committed_at.and(loss.committed_at.max(until));
            loss.records += records.len() as u64;
            loss.voided_records += records.len() as u64;
            loss.found_at = work.now.micros();
            loss.journaled = false;
        }

        self.journal(work);
        Ok(())
    }

    /// Ends the loss, if there is one.
    pub(crate) fn acknowledge(&mut self, reason: String, work: &mut Work<'_>) {
        if self.0.take().is_some() {
            work.events.push(JournalEvent::LossAcknowledged { reason });
            work.counters.loss_acknowledged_at = Some(work.now.micros());
            work.draft.remove(Column::Meta, MetaKey::Loss.bytes());
        }
    }
}
