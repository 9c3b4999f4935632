//! The rows of the column `timers`, which say when to decide on a subject again.
//!
//! A row holds one subject in its key, or a batch of subjects with the same due time in its value. A batch is
//! never edited: a subject whose timer has moved stays in it, and is skipped when the batch is due.

use interlock_record::{Span, SubjectTag, Time};
use sha2::{Digest as _, Sha256};

use super::keys::ordered;
use super::{Column, Draft, timer_key};

/// The most subjects in one row.
pub(crate) const MAX_BATCHED_TIMERS: usize = 64;
/// Later timers get a row each, so that no batch keeps the tag of an erased borrower for long.
const MAX_BATCH_DELAY: Span = Span::from_secs(600);
/// A batch's key has this much of its first tag, so that batches fire in the order of their subjects, and of its
/// digest. It is thus shorter than any single timer's.
const KEY_PART_BYTES: usize = 12;

/// When the timers in the row with this key are due.
pub fn timer_due(key: &[u8]) -> Option<Time> {
    Time::from_micros((u64::from_be_bytes(*key.first_chunk()?) ^ (1 << 63)).cast_signed())
}

/// The subjects in a row.
pub fn timer_subjects<'a>(key: &'a [u8], value: &'a [u8]) -> impl Iterator<Item = SubjectTag> + 'a {
    let tags = if value.is_empty() {
        key.get(size_of::<i64>()..).unwrap_or_default()
    } else {
        value
    };
    tags.as_chunks().0.iter().copied().map(SubjectTag)
}

impl Draft<'_> {
    /// Writes timers. `now` is the last time that the clock is known to have reached.
    pub(crate) fn put_timers(&mut self, mut timers: Vec<(Time, SubjectTag)>, now: Time) {
        timers.sort_unstable();
        for same_time in timers.chunk_by(|one, other| one.0 == other.0) {
            let due = same_time[0].0;
            let is_batched = due <= now.plus(MAX_BATCH_DELAY);
            for batch in same_time.chunks(if is_batched { MAX_BATCHED_TIMERS } else { 1 }) {
                if let [(_, subject)] = batch {
                    self.put_key(Column::Timers, timer_key(due, *subject));
                } else {
                    let tags = batch
                        .iter()
                        .map(|(_, subject)| subject.0)
                        .collect::<Vec<_>>();
                    let tags = tags.into_flattened();
                    let digest = Sha256::digest(&tags);
                    let key = [
                        &ordered(due),
                        &tags[..KEY_PART_BYTES],
                        &digest[..KEY_PART_BYTES],
                    ]
                    .concat();
                    self.put_bytes(Column::Timers, key, tags);
                }
            }
        }
    }
}
