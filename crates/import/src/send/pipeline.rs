//! Sends several batches at once, so that the importer, the API, the writer and the disk overlap.

use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use futures_util::{StreamExt as _, stream};
use interlock_client::Error;

use crate::node::MAX_BATCH;
use crate::read::ItemId;

/// How many independent batches are sent at once.
const MAX_IN_FLIGHT: usize = 8;
/// How many batches are sent before their answers are processed. The node runs out of work in between.
pub(crate) const MAX_GROUP: usize = 64;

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
    runs.flat_map(|run| run.chunks(MAX_GROUP)).collect()
}

/// Sends batches in a sliding window until one fails. Returns every batch that succeeded with its answer,
/// in order, and the first failure. If batches crowd each other out, at a busy node or under a token's rate
/// limit, the rest are sent one by one.
pub(crate) async fn send_together<B: Copy, T, F: Future<Output = Result<T, Error>>>(
    batches: &[B],
    send: impl Fn(B) -> F,
) -> (Vec<(B, T)>, Option<Error>) {
    let has_failed = &AtomicBool::new(false);
    let mut calls = Vec::new();
    for batch in batches {
        let call = send(*batch);
        calls.push(async move {
            if has_failed.load(Ordering::Relaxed) {
                return None;
            }
            Some(
                call.await
                    .inspect_err(|_| has_failed.store(true, Ordering::Relaxed)),
            )
        });
    }
    let results: Vec<_> = stream::iter(calls).buffered(MAX_IN_FLIGHT).collect().await;

    let mut answers = Vec::new();
    let mut failure = None;
    for (result, batch) in results.into_iter().zip(batches) {
        let mut result = match result {
            Some(result) => result,
            None if failure.is_none() => send(*batch).await,
            None => continue,
        };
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
        assert_eq!(
            [0, MAX_BATCH, MAX_BATCH + 1, 100 * MAX_BATCH].map(seconds),
            [10, 10, 20, 80]
        );
    }

    #[test]
    fn an_ordered_batch_is_sent_after_all_earlier_ones_and_before_all_later_ones() {
        let items: Vec<ItemId> = (0..142).collect();
        let batches: Vec<_> = items.chunks(2).collect();
        let groups = concurrent_groups(&batches, &[5..=6, 141..=141]);
        assert_eq!(groups.concat(), batches);
        assert_eq!(
            groups.iter().map(|it| it.len()).collect::<Vec<_>>(),
            [2, 1, 1, 64, 2, 1]
        );
    }

    #[tokio::test]
    async fn crowded_batches_are_repeated_until_one_fails_and_later_answers_are_kept() {
        let (sent, address) = (
            RefCell::new(Vec::new()),
            "unix:test".parse().expect("an address"),
        );
        let (answers, failure) = send_together(&[0, 1, 2, 3, 4], |batch| {
            let is_repeat = sent.borrow().contains(&batch);
            sent.borrow_mut().push(batch);
            let result = match batch {
                1 | 3 if !is_repeat => Err(refusal_for_now(
                    ErrorReason::Overloaded,
                    "busy",
                    Duration::from_secs(1),
                )),
                2 => Err(Status::internal("failed")),
                _ => Ok(10 * batch),
            };
            let result = result.map_err(|it| Error::from_status(&address, &it));
            async move {
                tokio::task::yield_now().await;
                result
            }
        })
        .await;
        assert_eq!(sent.into_inner(), [0, 1, 2, 3, 4, 1]);
        assert_eq!(answers, [(0, 0), (1, 10), (4, 40)]);
        assert_eq!(failure.and_then(|it| it.code()), Some(Code::Internal));
    }

    #[tokio::test]
    async fn batches_beyond_the_window_are_sent_after_an_overload_but_not_after_a_failure() {
        let address = &"unix:test".parse().expect("an address");
        let busy = refusal_for_now(ErrorReason::Overloaded, "busy", Duration::from_secs(1));
        for (status, expected) in [
            (busy, 0..20),
            (Status::internal("failed"), 1..MAX_IN_FLIGHT),
        ] {
            let first = &RefCell::new(Some(status));
            let batches: Vec<_> = (0..20).collect();
            let (answers, _) = send_together(&batches, |_| async move {
                let status = first.take();
                tokio::task::yield_now().await;
                status.map_or(Ok(()), |it| Err(Error::from_status(address, &it)))
            })
            .await;
            assert!(answers.iter().map(|it| it.0).eq(expected), "{answers:?}");
        }
    }
}
