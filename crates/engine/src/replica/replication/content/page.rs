//! Turns the next holes into the ranges of one pull.

use std::collections::BTreeMap;

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{FeedId, RecordId};
use interlock_types::claims::{MissingContent, PullRange, RequestedRange};

use crate::ledger::rows::IndexRow;
use crate::ledger::{Column, Ledger as _, Result, Row, hole_of_key, index_key};
use crate::replica::step::work::Work;

/// For each feed, the record up to which holes are left out.
type Skipped<'a> = Option<&'a BTreeMap<FeedId, u64>>;

/// One pull. It includes all the holes of a record or none.
pub(super) struct Page {
    pub ranges: Vec<RequestedRange>,
    /// The key at which the next page begins.
    pub after: Vec<u8>,
}

impl Page {
    /// Reads the holes from `from` on and before `end`, except those that are `skipped`. With `may_span`, a
    /// range may span records without holes.
    pub(super) fn read(
        (from, end): (&[u8], &[u8]),
        skipped: Skipped<'_>,
        may_span: bool,
        work: &Work<'_>,
    ) -> Result<Self> {
        let (rows, mut after) = read_rows((from, end), skipped, work)?;
        let mut ranges: Vec<(PullRange, Vec<(u64, u32)>)> = Vec::new();
        for (key, _) in rows {
            let Some((feed, sequence, index)) = hole_of_key(&key) else {
                continue;
            };
            let through = skipped.and_then(|it| it.get(&feed));
            if through.is_some_and(|through| sequence <= *through) {
                continue;
            }

            let is_full =
                ranges.len() >= work.limits.pull_ranges && !mutated(Mutant::RangesWithoutLimit);
            match ranges.last_mut() {
                Some((range, statements))
                    if range.feed == feed && (may_span || sequence <= range.last + 1) =>
                {
                    range.last = sequence;
                    statements.push((sequence, index));
                }
                _ if is_full => {
                    after = index_key(feed, sequence);
                    break;
                }
                _ => {
                    let range = PullRange {
                        feed,
                        first: sequence,
                        last: sequence,
                        head: None,
                    };
                    ranges.push((range, vec![(sequence, index)]));
                }
            }
        }

        let requested = ranges.into_iter().map(|(range, statements)| {
            let last = work
                .draft
                .row::<IndexRow>(&index_key(range.feed, range.last))?;
            let last_id = last.and_then(|it| RecordId::from_slice(&it.id));
            let missing = last_id.map(|last_id| MissingContent {
                last_id,
                statements,
            });
            Ok(RequestedRange { range, missing })
        });
        Ok(Self {
            ranges: requested.collect::<Result<_, _>>()?,
            after,
        })
    }
}

/// The rows of one page, and the key after them.
fn read_rows(
    (from, end): (&[u8], &[u8]),
    skipped: Skipped<'_>,
    work: &Work<'_>,
) -> Result<(Vec<Row>, Vec<u8>)> {
    let read = |from: &[u8], end: &[u8], most| {
        if from < end {
            work.draft.range(Column::Holes, from, end, most)
        } else {
            Ok(Vec::new())
        }
    };

    let mut from = from.to_vec();
    // What is skipped can be most of a feed, so it is not even read.
    while let Some(skipped) = skipped
        && let Some((key, _)) = read(&from, end, 1)?.pop()
        && let Some((feed, sequence, _)) = hole_of_key(&key)
        && let Some(through) = skipped.get(&feed).filter(|through| sequence <= **through)
    {
        from = index_key(feed, through + 1);
    }

    let mut rows = read(&from, end, work.limits.pull_statements)?;
    if rows.len() != work.limits.pull_statements {
        return Ok((rows, end.to_vec()));
    }
    let last = rows.last();
    let Some((key, (feed, sequence, _))) = last.and_then(|(key, _)| Some((key, hole_of_key(key)?)))
    else {
        return Ok((rows, end.to_vec()));
    };

    // A page must not end within a record, because the next page starts at the next record.
    let after = index_key(feed, sequence + 1);
    rows.extend(read(&[&key[..], &[0]].concat(), &after, usize::MAX)?);
    Ok((rows, after))
}
