//! The member's own retention: removes old journal entries and idempotency keys, and the rows that
//! still name a borrower whose evidence is gone. It changes no decision, and no other member sees it.
//!
//! A tick does one bounded piece of work. Ages are measured against [`Work::horizon`], so an
//! unconfirmed clock removes nothing.

mod journal;
mod requests;
mod subjects;
mod sweep;

use crate::ledger::Result;
use crate::local::RetentionSettings;
use crate::replica::publish::Publisher;
use crate::replica::replication::accept::Feeds;
use crate::replica::step::work::Work;
use journal::JournalTrim;
use subjects::Leftovers;

/// The most journal rows that one step removes, and the most idempotency keys that it reads.
pub const MAX_TRIMMED_PER_STEP: usize = 1_024;

/// The state of the member's own retention.
#[derive(Debug, Default)]
pub(crate) struct Trimmer {
    journal: JournalTrim,
    /// Whether the last tick found work, so that the next may too.
    pub is_busy: bool,
}

impl Trimmer {
    /// Does the next piece of work that is due. Touches the subjects whose rows it changes.
    pub(crate) fn tick(
        &mut self,
        settings: RetentionSettings,
        (feeds, publisher): (&Feeds, &Publisher),
        work: &mut Work<'_>,
    ) -> Result<()> {
        self.is_busy = false;
        if let Some(keep) = settings.journal {
            self.is_busy = self.journal.step(keep, work)?
                || Leftovers { feeds, publisher }.sweep(keep, work)?;
        }
        if !self.is_busy
            && let Some(keep) = settings.idempotency_keys
        {
            self.is_busy = requests::sweep(keep, work)?;
        }
        Ok(())
    }
}

/// Removes the rows that belonged to the statements which this step has destroyed.
pub(crate) fn remove_leftovers(
    (feeds, publisher): (&Feeds, &Publisher),
    work: &mut Work<'_>,
) -> Result<()> {
    Leftovers { feeds, publisher }.after_erasure(work)
}
