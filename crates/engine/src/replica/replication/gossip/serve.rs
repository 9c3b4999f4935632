//! Answers a peer's pull from the ledger.

use interlock_record::limits::MAX_STATEMENTS;
use interlock_record::{Entry, SignedRecord};
use interlock_types::claims::{MissingContent, PullRange, RequestedRange};

use crate::ledger::rows::IndexRow;
use crate::ledger::{Ledger, Result, index_key, row};
use crate::replica::replication::forks::BranchReader;
use crate::replica::step::heads::record_at;
use crate::replica::step::interface::BatchLimits;

/// A pull that exceeds the [`BatchLimits`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected at most {most} {what}")]
pub struct PullTooLarge {
    what: &'static str,
    most: usize,
}

/// Reads the records that answer a pull, one by one, so that a sender can pause between two.
#[derive(Debug)]
pub struct PullReader {
    ranges: std::iter::Zip<std::ops::RangeFrom<u32>, std::vec::IntoIter<RequestedRange>>,
    current: Option<RangeReader>,
    confirmed: Vec<u32>,
}

#[derive(Debug)]
enum RangeReader {
    Whole(BranchReader),
    /// Only records that have some of the missing content. `next` is an index into its statements.
    Content {
        range: PullRange,
        missing: MissingContent,
        next: usize,
    },
}

impl PullReader {
    /// Checks the size of a pull.
    ///
    /// # Errors
    /// [`PullTooLarge`].
    pub fn new(ranges: Vec<RequestedRange>, limits: &BatchLimits) -> Result<Self, PullTooLarge> {
        if ranges.len() > limits.pull_ranges {
            return Err(PullTooLarge {
                what: "ranges",
                most: limits.pull_ranges,
            });
        }
        let missing = ranges.iter().filter_map(|it| it.missing.as_ref());
        let most = limits.pull_statements + MAX_STATEMENTS;
        if missing.map(|it| it.statements.len()).sum::<usize>() > most {
            return Err(PullTooLarge {
                what: "missing statements",
                most,
            });
        }
        Ok(Self {
            ranges: (0..).zip(ranges),
            current: None,
            confirmed: Vec::new(),
        })
    }

    /// The next record, encoded; `None` at the end.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn next(&mut self, ledger: &dyn Ledger) -> Result<Option<Vec<u8>>> {
        loop {
            if let Some(reader) = &mut self.current
                && let Some(record) = reader.next(ledger)?
            {
                return Ok(Some(record));
            }
            self.current = None;
            let Some((index, RequestedRange { range, missing })) = self.ranges.next() else {
                return Ok(None);
            };
            let Some(missing) = missing else {
                let span = (range.first, range.last);
                let reader = BranchReader::new(ledger, range.feed, span, range.head)?;
                self.current = Some(RangeReader::Whole(reader));
                continue;
            };
            // Records form a chain, so the same last record means that all are the same.
            let last = row::<IndexRow>(ledger, &index_key(range.feed, range.last))?;
            if last.is_some_and(|last| last.id == missing.last_id.0) {
                self.confirmed.push(index);
            }
            self.current = Some(RangeReader::Content {
                range,
                missing,
                next: 0,
            });
        }
    }

    /// After the last record: the indexes of the ranges whose records this ledger has. It lacks all of
    /// their missing content that it did not send.
    pub fn take_confirmed(&mut self) -> Vec<u32> {
        std::mem::take(&mut self.confirmed)
    }
}

impl RangeReader {
    fn next(&mut self, ledger: &dyn Ledger) -> Result<Option<Vec<u8>>> {
        let (range, missing, next) = match self {
            Self::Whole(reader) => return Ok(reader.next(ledger)?.map(|row| row.record)),
            Self::Content {
                range,
                missing,
                next,
            } => (range, missing, next),
        };
        for wanted in missing.statements[*next..].chunk_by(|one, other| one.0 == other.0) {
            *next += wanted.len();
            let Some(row) = record_at(ledger, range.feed, wanted[0].0)? else {
                break;
            };
            let has_any = |record: SignedRecord| {
                let mut entries = wanted
                    .iter()
                    .map(|(_, index)| record.body.get(*index as usize));
                entries.any(|entry| matches!(entry, Some(Entry::Kept { .. })))
            };
            // A damaged record is sent, so that it is refused and not taken for an answer.
            if SignedRecord::decode(&row.record).map_or(true, has_any) {
                return Ok(Some(row.record));
            }
        }
        Ok(None)
    }
}
