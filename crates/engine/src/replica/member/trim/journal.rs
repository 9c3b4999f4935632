//! Removes the oldest entries of the journal, once a day.

use interlock_record::{Span, Time};

use super::MAX_TRIMMED_PER_STEP;
use crate::ledger::rows::{JournalFloorRow, JournalRow, StoredRow as _};
use crate::ledger::{Column, Ledger as _, MetaKey, Result, number_key, number_of_key};
use crate::replica::replication::erasure::purge;
use crate::replica::step::work::Work;

/// The pause between two runs. Each ends with a purge, which is too expensive for every tick.
const TRIM_INTERVAL: Span = Span::from_days(1);
/// The most key prefixes that describe the purged range.
const MAX_PREFIXES: u64 = 256;

/// The daily run. A restart begins another at the stored floor.
#[derive(Debug, Default)]
pub(super) struct JournalTrim {
    /// When the last run started.
    started_at: Option<Time>,
    run: Option<Run>,
}

#[derive(Debug, Default)]
struct Run {
    /// The last entry that was read.
    scanned: u64,
    /// The entries up to this one are to be removed.
    expired: u64,
    /// Whether the scan has reached an entry that stays, or the end.
    is_scanned: bool,
}

impl JournalTrim {
    /// Continues a run, or starts one that is due; returns whether it did.
    pub(super) fn step(&mut self, keep: Span, work: &mut Work<'_>) -> Result<bool> {
        let horizon = work.horizon();
        if self.run.is_none() {
            if self
                .started_at
                .is_some_and(|at| (at..at.plus(TRIM_INTERVAL)).contains(&horizon))
            {
                return Ok(false);
            }
            self.started_at = Some(horizon);
        }

        let key = MetaKey::JournalFloor.bytes();
        let whole = || JournalFloorRow {
            recorded_at: Time::MIN.micros(),
            ..Default::default()
        };
        let before = work
            .draft
            .row::<JournalFloorRow>(key)?
            .unwrap_or_else(whole);
        let mut floor = before.clone();

        let cutoff = horizon.minus(keep);
        let run = self.run.get_or_insert_with(|| Run {
            scanned: floor.through,
            ..Run::default()
        });
        if run.expired <= floor.through {
            run.scan(cutoff, work)?;
        }

        for (number, row) in rows_between(floor.through, run.expired, work)? {
            work.draft.remove(Column::Journal, number_key(number));
            floor.state.apply(number, &row);
            floor.through = number;
            // A future time is from a wrong clock, and would make the journal seem incomplete until then.
            if row.recorded_at <= work.now.micros() {
                floor.recorded_at = floor.recorded_at.max(row.recorded_at);
            }
        }

        if run.is_scanned && run.expired <= floor.through {
            self.run = None;
            let prefixes = covering_prefixes(floor.purged + 1, floor.through);
            for prefix in prefixes {
                purge(Column::Journal, &prefix, work);
            }
            floor.purged = floor.through;
        }

        if floor != before {
            work.draft.put(key, &floor);
        }
        Ok(true)
    }
}

impl Run {
    /// Looks for further entries that were written before `cutoff`.
    fn scan(&mut self, cutoff: Time, work: &Work<'_>) -> Result<()> {
        let rows = rows_between(self.scanned, work.counters.journal, work)?;
        self.is_scanned = rows.len() < MAX_TRIMMED_PER_STEP;
        for (number, row) in rows {
            // An entry from the future was written by a wrong clock. It goes with the next expired one.
            if row.recorded_at < cutoff.micros() {
                self.expired = number;
            } else if row.recorded_at <= work.now.micros() {
                self.is_scanned = true;
                break;
            }
            self.scanned = number;
        }
        Ok(())
    }
}

/// The first rows after the entry `after`, up to the entry `last`.
fn rows_between(after: u64, last: u64, work: &Work<'_>) -> Result<Vec<(u64, JournalRow)>> {
    let from = number_key(after + 1);
    let to = number_key(last + 1);
    let rows = work
        .draft
        .range(Column::Journal, &from, &to, MAX_TRIMMED_PER_STEP)?;
    let decoded = rows.iter().map(|(key, value)| {
        Ok((
            number_of_key(key).unwrap_or_default(),
            JournalRow::decode(value)?,
        ))
    });
    decoded.collect()
}

/// The longest prefixes, at most [`MAX_PREFIXES`], that cover the keys of the numbers `first..=last`.
fn covering_prefixes(first: u64, last: u64) -> impl Iterator<Item = Vec<u8>> {
    let mut from = first;
    let mut to = last;
    let mut len = size_of::<u64>();
    while to.saturating_sub(from) >= MAX_PREFIXES {
        from >>= u8::BITS;
        to >>= u8::BITS;
        len -= 1;
    }
    (from..=to).map(move |prefix| number_key(prefix).split_off(size_of::<u64>() - len))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn few_prefixes_cover_any_range_and_little_else() {
        assert_eq!(covering_prefixes(8, 7).count(), 0);
        for (first, last) in [
            (1, 1),
            (1, 256),
            (1, 257),
            (65_000, 3_000_000),
            (1 << 40, 1 << 50),
        ] {
            let prefixes: Vec<_> = covering_prefixes(first, last).collect();
            let covers = |number| prefixes.iter().any(|it| number_key(number).starts_with(it));
            assert!(prefixes.len() as u64 <= MAX_PREFIXES);
            assert!([first, first.midpoint(last), last].into_iter().all(covers));
            assert!(!covers(2 * last + 1), "{first} to {last}");
        }
    }
}
