//! Sends several batches at once, so that the importer, the API, the writer and the disk overlap.

use std::ops::RangeInclusive;
use std::time::Duration;

use interlock_client::Error;

use crate::items::ItemId;
use crate::node::MAX_BATCH;

/// How many independent batches are sent at once.
pub(crate) const MAX_IN_FLIGHT: usize = 8;

/// The timeout of each batch of this many items. A batch may wait for the others in flight, so it gets
/// their time too.
pub(crate) fn batch_timeout(timeout: Duration, items: usize) -> Duration {
    let in_flight = items.div_ceil(MAX_BATCH).clamp(1, MAX_IN_FLIGHT);
    timeout.saturating_mul(in_flight.try_into().unwrap_or(1))
}

/// Groups the batches that may be applied in any order. A batch with an item in one of the ascending
/// ranges `ordered` stays alone.
pub(crate) fn concurrent_groups<'a>(
    batches: &'a [&'a [ItemId]],
    ordered: &[RangeInclusive<ItemId>],
) -> Vec<&'a [&'a [ItemId]]> {
    let is_independent = |batch: &[ItemId]| {
        let next = ordered.get(ordered.partition_point(|it| *it.end() < batch[0]));
        next.is_none_or(|it| batch.last() < Some(it.start()))
    };
    let runs = batches.chunk_by(|one, next| is_independent(one) && is_independent(next));
    runs.flat_map(|run| run.chunks(MAX_IN_FLIGHT)).collect()
}

/// Sends batches concurrently. Returns every batch that succeeded with its answer, in order, and the
/// first failure. Batches that crowd each other out, at a busy node or under a token's rate limit, are
/// sent again one by one.
pub(crate) async fn send_together<B: Copy, T, F: Future<Output = Result<T, Error>>>(
    batches: &[B],
    send: impl Fn(B) -> F,
) -> (Vec<(B, T)>, Option<Error>) {
    let mut calls = Vec::new();
    for batch in batches {
        calls.push(send(*batch));
    }
    let results = futures_util::future::join_all(calls).await;
    let (mut answers, mut failure) = (Vec::new(), None);
    for (mut result, batch) in results.into_iter().zip(batches) {
        if batches.len() > 1
            && failure.is_none()
            && let Err(error) = &result
            && error.refusal().is_some_and(|it| it.retry_after.is_some())
        {
            result = send(*batch).await;
        }
        match result {
            Ok(answer) => answers.push((*batch, answer)),
            Err(error) => failure = failure.or(Some(error)),
        }
    }
    (answers, failure)
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use interlock_wire::{ErrorReason, refusal_for_now};
    use tonic::{Code, Status};

    use super::*;

    #[test]
    fn a_batch_gets_the_time_of_all_batches_in_flight() {
        let seconds = |items| batch_timeout(Duration::from_secs(10), items).as_secs();
        assert_eq!([0, MAX_BATCH, MAX_BATCH + 1, 100 * MAX_BATCH].map(seconds), [10, 10, 20, 80]);
    }

    #[test]
    fn an_ordered_batch_is_sent_after_all_earlier_ones_and_before_all_later_ones() {
        let items: Vec<ItemId> = (0..30).collect();
        let batches: Vec<_> = items.chunks(2).collect();
        let groups = concurrent_groups(&batches, &[5..=6, 29..=29]);
        assert_eq!(groups.concat(), batches);
        assert_eq!(groups.iter().map(|it| it.len()).collect::<Vec<_>>(), [2, 1, 1, 8, 2, 1]);
    }

    #[tokio::test]
    async fn crowded_batches_are_repeated_until_one_fails_and_later_answers_are_kept() {
        let (sent, address) = (RefCell::new(Vec::new()), "unix:test".parse().expect("an address"));
        let (answers, failure) = send_together(&[0, 1, 2, 3, 4], |batch| {
            let is_repeat = sent.borrow().contains(&batch);
            sent.borrow_mut().push(batch);
            let result = match batch {
                1 | 3 if !is_repeat => {
                    Err(refusal_for_now(ErrorReason::Overloaded, "busy", Duration::from_secs(1)))
                }
                2 => Err(Status::internal("failed")),
                _ => Ok(10 * batch),
            };
            std::future::ready(result.map_err(|it| Error::from_status(&address, &it)))
        })
        .await;
        assert_eq!(sent.into_inner(), [0, 1, 2, 3, 4, 1]);
        assert_eq!(answers, [(0, 0), (1, 10), (4, 40)]);
        assert_eq!(failure.and_then(|it| it.code()), Some(Code::Internal));
    }
}
