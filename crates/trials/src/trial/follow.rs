//! A backend that follows its node's journal, as platforms do: from a cursor on, which it keeps itself.

use interlock_engine::ledger::MemoryLedger;
use interlock_engine::replica::{
    DecidedMeasure, EntryFilter, JournalEntry, JournalEvent, Replica, read_journal,
    subject_evidence,
};
use interlock_record::Measure;

/// Follows a node's journal.
#[derive(Debug, Clone, Default)]
pub struct Follower {
    /// The last entry that it has seen, as it was.
    last: Option<JournalEntry>,
}

impl Follower {
    /// Begins again, as with the journal of another store.
    pub fn begin_again(&mut self) {
        self.last = None;
    }

    /// Whether there is nothing after the last entry that it has seen.
    pub(super) fn is_level(&self, replica: &Replica) -> bool {
        self.last
            .as_ref()
            .is_some_and(|last| last.number == replica.counters().journal)
    }

    /// Reads on.
    ///
    /// # Errors
    /// What is wrong: an entry that is missing, that comes twice or is another than it was; a measure
    /// without its evidence.
    ///
    /// # Panics
    /// When an entry does not decode.
    pub fn read_on(&mut self, replica: &Replica, ledger: &MemoryLedger) -> Result<(), String> {
        // From the last entry that it has seen, to find it unchanged.
        let from = self.last.as_ref().map_or(1, |last| last.number);
        let read = read_journal(ledger, from, usize::MAX, EntryFilter::All).expect("whole entries");
        let mut events = read.entries.into_iter();
        if let Some(last) = &self.last
            && events.next().as_ref() != Some(last)
        {
            return Err(format!(
                "journal entry {} was told and is gone or changed",
                last.number
            ));
        }
        for entry in events {
            let expected = self.last.as_ref().map_or(1, |last| last.number + 1);
            if entry.number != expected {
                let number = entry.number;
                return Err(format!(
                    "journal entry {expected} is missing, {number} comes next"
                ));
            }
            if let JournalEvent::Announced(decided) | JournalEvent::Revised { decided, .. } =
                &entry.event
            {
                has_evidence(entry.number, decided, replica, ledger)?;
            }
            self.last = Some(entry);
        }
        Ok(())
    }
}

/// A measure names flags, and they are on that subject. What a forked feed says may mean nothing by now.
fn has_evidence(
    number: u64,
    decided: &DecidedMeasure,
    replica: &Replica,
    ledger: &MemoryLedger,
) -> Result<(), String> {
    if decided.to == Measure::None || replica.forked_feeds().next().is_some() {
        return Ok(());
    }
    let known = subject_evidence(ledger, replica.charters(), decided.subject)
        .expect("memory does not fail");
    let strange = decided
        .because
        .iter()
        .find(|id| !known.ids.flags.contains(id));
    // Applications and loans are counted and not named. Alone they reduce a limit at most.
    // A backup leaves them out, so a restored member may not have them yet.
    let may_have_activities = !known.ids.activities.is_empty() || replica.missing_statements() > 0;
    let needs_flags = decided.to > Measure::ReduceLimit || !may_have_activities;
    match strange {
        _ if decided.because.is_empty() && needs_flags => Err(format!(
            "journal entry {number} announces {} and names no flag",
            decided.to
        )),
        Some(id) => Err(format!(
            "journal entry {number} announces {} because of {id:.12}, which is no flag on that subject",
            decided.to
        )),
        None => Ok(()),
    }
}
