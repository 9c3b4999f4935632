//! How far a node has come in copying its entries from the counter, or in sending them again.

use interlock_engine::ledger::rows::{CopyKey, OutboxRow};
use interlock_engine::ledger::{Ledger, Result};
use interlock_wire::counter::{Copies, Entry, Synced};

use super::copies::CopyDraft;

/// The stages that follow a loss, in order. A node without copies goes through them too.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, prost::Enumeration)]
#[repr(i32)]
pub enum ReconcileStage {
    /// Sends the tombstones again.
    ResendTombstones = 0,
    /// Sends the copies of entries again.
    ResendEntries = 1,
    /// Copies this member's entries from the counter.
    Copy = 2,
    /// Only after the first copy: queues the reported loans that the counter lacks.
    CompareLoans = 3,
    /// Nothing is left to do.
    Done = 4,
}

/// Backups omit this row together with the copies, so a restored node starts again.
#[derive(Clone, PartialEq, prost::Message)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "they are independent findings"
)]
pub(super) struct ReconcileProgress {
    #[prost(enumeration = "ReconcileStage", tag = "1")]
    pub stage: i32,
    /// Where the stage continues.
    #[prost(bytes = "vec", tag = "2")]
    pub position: Vec<u8>,
    /// The counter's public key, on which the proofs of the copies depend.
    #[prost(string, tag = "3")]
    pub public_key: String,
    /// Whether a loss has started the stages.
    #[prost(bool, tag = "4")]
    pub is_after_loss: bool,
    /// The last item of the outbox when the loans had been compared.
    #[prost(uint64, optional, tag = "5")]
    pub loans_queued: Option<u64>,
    /// Whether the counter has rejected copies after the last loss.
    #[prost(bool, tag = "6")]
    pub is_rejected: bool,
    /// The counter's time when the first copy was complete; 0 once those copies have outlived a loss.
    #[prost(sint64, optional, tag = "10")]
    pub copied_at: Option<i64>,
    /// Whether a loss came before that. It lasts until the counter's operator confirms this member.
    #[prost(bool, tag = "11")]
    pub has_gap: bool,
    /// Whether the counter does not wait for the current resend, so that the nodes must mark the counts.
    #[prost(bool, tag = "12")]
    pub is_unawaited: bool,
}

impl ReconcileProgress {
    pub(super) fn read(ledger: &dyn Ledger) -> Result<Self> {
        Ok(CopyDraft::new(ledger)
            .get::<Self>(CopyKey::Progress.prefix())?
            .unwrap_or_default())
    }

    pub(super) fn begin(&mut self, stage: ReconcileStage) {
        self.set_stage(stage);
        self.position.clear();
        self.is_after_loss &= stage != ReconcileStage::Done;
    }

    /// Whether the node lacks copies that a counter with this key would accept.
    pub(super) fn is_copying(&self, public_key: &str) -> bool {
        self.stage() != ReconcileStage::Done
            || self.copied_at.is_none()
            || self.public_key != public_key
    }

    pub(super) fn is_resending(&self) -> bool {
        self.is_after_loss && self.stage() < ReconcileStage::Copy
    }

    /// Starts to send everything again.
    pub(super) fn begin_resend(&mut self) {
        self.is_after_loss = true;
        self.is_rejected = false;
        self.begin(ReconcileStage::ResendTombstones);
    }

    /// Applies the answer to a poll of the counter with this key.
    pub(super) fn follow(&mut self, synced: &Synced, public_key: String) {
        if synced.is_lost {
            self.copied_at = self.copied_at.and(Some(0));
            self.begin_resend();
        } else if synced.is_stale {
            self.begin(ReconcileStage::ResendTombstones);
        } else if self.public_key != public_key {
            self.begin(self.stage().min(ReconcileStage::Copy));
        } else if self.copied_at.is_none()
            && self.stage() > ReconcileStage::Copy
            && !synced.has_more
        {
            self.copied_at = synced.cursor.as_ref().map(|it| it.at);
        }

        self.is_unawaited = (self.is_unawaited || synced.is_lost)
            && !synced.is_awaited
            && (self.is_resending() || self.is_rejected);
        self.public_key = public_key;
        self.has_gap = synced.has_gap;
    }

    /// Whether the counter has everything that this node can give back.
    pub(super) fn is_settled(&self, outbox: OutboxRow) -> bool {
        self.stage() >= ReconcileStage::Copy
            && !self.is_rejected
            && self.loans_queued.is_some_and(|last| last <= outbox.sent)
    }

    /// The `as_of` up to which the counter needs no report of the loan with these ids.
    pub(super) fn loan_known_until(&self, ids: &[Vec<u8>], held: &Copies) -> Option<i64> {
        // Without a loss, an earlier state is the result of an undo that a restored node has forgotten.
        let until = |it: Entry| {
            if self.is_after_loss {
                it.as_of
            } else {
                it.as_of.max(it.changed_at)
            }
        };

        let entries = held.read_entries().filter(|it| ids.contains(&it.id));
        // A tombstone of another id only shows that the loan has moved.
        let deleted = held
            .tombstones
            .iter()
            .filter(|it| ids.first() == Some(&it.id));
        // With a version, the counter decides.
        entries
            .map(until)
            .chain(deleted.filter(|it| it.loan.is_none()).map(|it| it.at))
            .max()
    }
}

#[cfg(test)]
mod tests {
    use interlock_wire::counter::{EntryCopy, LoanVersion, Mark, Tombstone};
    use prost::Message as _;

    use super::*;

    fn synced() -> Synced {
        let cursor = Mark {
            at: 7,
            ..Default::default()
        };
        Synced {
            cursor: Some(cursor),
            ..Synced::default()
        }
    }

    #[test]
    fn a_node_is_copying_until_a_poll_confirms_its_copy_and_again_after_a_key_change() {
        let mut progress = ReconcileProgress {
            public_key: "old".into(),
            ..ReconcileProgress::default()
        };
        progress.follow(&synced(), "old".into());
        progress.begin(ReconcileStage::Done);
        progress.follow(
            &Synced {
                has_more: true,
                ..synced()
            },
            "old".into(),
        );
        assert!(progress.is_copying("old"));
        progress.follow(&synced(), "old".into());
        assert!(!progress.is_copying("old") && progress.is_copying("new"));

        progress.follow(&synced(), "new".into());
        assert!(progress.is_copying("new"));
        assert_eq!(
            (progress.stage(), progress.copied_at),
            (ReconcileStage::Copy, Some(7))
        );
        progress.follow(
            &Synced {
                is_lost: true,
                ..synced()
            },
            "new".into(),
        );
        assert_eq!(progress.copied_at, Some(0));
    }

    #[test]
    fn a_node_marks_a_resend_that_the_counter_does_not_wait_for() {
        for is_awaited in [false, true] {
            let mut progress = ReconcileProgress::default();
            progress.follow(
                &Synced {
                    is_lost: true,
                    is_awaited,
                    ..synced()
                },
                String::new(),
            );
            progress.follow(&synced(), String::new());
            assert_eq!(
                (progress.is_unawaited, progress.copied_at),
                (!is_awaited, None)
            );
            progress.begin(ReconcileStage::Copy);
            progress.follow(&synced(), String::new());
            assert!(!progress.is_unawaited);
        }
    }

    #[test]
    fn a_node_is_settled_once_its_copies_and_missing_loans_are_sent() {
        for (stage, loans_queued, expected) in [
            (ReconcileStage::ResendEntries, Some(5), false),
            (ReconcileStage::Copy, None, false),
            (ReconcileStage::Copy, Some(5), true),
            (ReconcileStage::Done, Some(6), false),
        ] {
            let progress = ReconcileProgress {
                stage: stage.into(),
                loans_queued,
                ..ReconcileProgress::default()
            };
            assert_eq!(
                progress.is_settled(OutboxRow {
                    sent: 5,
                    last: 9,
                    ..OutboxRow::default()
                }),
                expected
            );
        }
    }

    #[test]
    fn a_later_change_or_deletion_of_a_loan_outranks_its_report() {
        let entry = Entry {
            id: vec![1],
            as_of: 10,
            changed_at: 20,
            ..Entry::default()
        };
        let held = Copies {
            entries: vec![EntryCopy {
                entry: entry.encode_to_vec(),
                ..EntryCopy::default()
            }],
            tombstones: vec![
                Tombstone {
                    id: vec![2],
                    at: 30,
                    ..Tombstone::default()
                },
                Tombstone {
                    id: vec![4],
                    loan: Some(LoanVersion::default()),
                    ..Tombstone::default()
                },
            ],
        };
        for (ids, is_after_loss, expected) in [
            ([1, 2], false, Some(20)),
            ([1, 2], true, Some(10)),
            ([2, 3], true, Some(30)),
            ([3, 2], true, None),
            ([4, 3], true, None),
        ] {
            let progress = ReconcileProgress {
                is_after_loss,
                ..ReconcileProgress::default()
            };
            assert_eq!(
                progress.loan_known_until(&ids.map(|it| vec![it]), &held),
                expected
            );
        }
    }
}
