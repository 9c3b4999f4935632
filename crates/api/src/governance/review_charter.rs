//! `ReviewCharter`: runs the engine's review of a draft on a snapshot of the store, never in the writer.

use std::time::Duration;

use interlock_engine::ledger::LedgerError;
use interlock_engine::local::MAX_MOVE_EXAMPLES;
use interlock_engine::replica::{
    CharterReview, CustomerEffect, ReviewBudget, ReviewError, ReviewedNode,
};
use interlock_node::access::Caller;
use interlock_rules::charter::{Charter, Charters, KeyChange};
use interlock_wire::{ErrorReason, refusal, timestamp, v1};
use tokio::sync::Semaphore;
use tokio::time::Instant;
use tonic::{Result, Status};

use super::preview_policy::{MAX_EXAMPLES, caveat_messages, examples_for_caller, policy_moves};
use super::{parse_draft, refused};
use crate::queries::journal_stream::{MAX_WAITING, MessageSender, Messages, stream};
use crate::{ReadContext, read_store, read_store_in, shutting_down, turn};

/// The memory for the rows that a review changes.
const MAX_REVIEW_BYTES: usize = 1 << 30;
const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);

/// Reviews run one at a time, because each takes a core and its own memory.
static REVIEWS: Semaphore = Semaphore::const_new(1);

type Message = v1::ReviewCharterResponse;

pub(super) async fn charter_review(
    context: &ReadContext,
    document: Vec<u8>,
) -> Result<Messages<Message>> {
    let reader = context.clone();
    // That role may list restricted customers anyway. Others would bypass the look-up log.
    let may_list = Caller::require()?.has_any(&[v1::Role::Review]);
    let examples = examples_for_caller(if may_list {
        MAX_MOVE_EXAMPLES
    } else {
        MAX_EXAMPLES
    })?;
    let draft = read_store(&context.charters.now(), |charters| {
        Ok(checked_draft(document, &charters))
    })
    .await??;
    context.checks.flush(&context.writer).await;
    Ok(stream(MAX_WAITING, async move |sender| {
        let progress = sender.clone();
        let review = move || run_review(&reader, &draft, examples, &progress);
        let last = match read_store_in(turn(&REVIEWS).await, review).await {
            Ok(last) => last,
            Err(failed) => return Some(failed),
        };
        // The caller may have gone.
        let _ = sender.send(last).await;
        None
    }))
}

/// Returns the stream's last message. Blocks.
fn run_review(
    context: &ReadContext,
    draft: &Charter,
    examples: usize,
    sender: &MessageSender<Message>,
) -> Result<Result<Message>, LedgerError> {
    let mut progress = 0;
    let mut reported_at = Instant::now();
    let mut may_continue = || {
        progress += 1;
        if reported_at.elapsed() >= PROGRESS_INTERVAL {
            reported_at = Instant::now();
            // A caller that does not read must not keep the snapshot open.
            let _ = sender.try_send(Ok(Message {
                progress,
                review: None,
            }));
        }
        !sender.is_closed() && !context.shutdown.is_cancelled()
    };
    let mut budget = ReviewBudget {
        bytes: MAX_REVIEW_BYTES,
        may_continue: &mut may_continue,
    };

    let result: Result<_, ReviewError> = context.store.with_long_snapshot(|ledger| {
        let charters = context.charters.now();
        let readiness = context.readiness.verdict();
        let node = ReviewedNode {
            ledger,
            charters: &charters,
            feed: context.feed,
            settings: &context.settings,
            now: context.now(),
        };
        let review = node.review(draft, &mut budget)?;

        let change = |KeyChange { key, before, after }| v1::CharterKeyChange { key, before, after };
        let warnings = draft.policy_warnings().into_iter().map(|it| it.to_string());
        let gaps = draft.protection_gaps().into_iter().map(|it| it.to_string());
        Ok(v1::CharterReview {
            changes: charters
                .newest()
                .changes_to(draft)
                .into_iter()
                .map(change)
                .collect(),
            policy_warnings: warnings.chain(gaps).collect(),
            has_brake: context.settings.brake.is_some(),
            readiness: Some(readiness.into()),
            ..figures(&review, examples)
        })
    });

    match result {
        Ok(review) => Ok(Ok(Message {
            progress,
            review: Some(review),
        })),
        Err(error) => status_of(error).map(Err),
    }
}

/// A failure of the store is left to [`read_store_in`], which logs it.
fn status_of(error: ReviewError) -> Result<Status, LedgerError> {
    match error {
        ReviewError::Ledger(error) => Err(error),
        ReviewError::Refused(error) => Ok(refused(&error)),
        ReviewError::TooLarge => Ok(refusal(ErrorReason::TooMany, error)),
        ReviewError::Cancelled => Ok(shutting_down()),
    }
}

/// Refuses a draft that cannot be applied, before it waits for its turn.
fn checked_draft(document: Vec<u8>, charters: &Charters) -> Result<Charter> {
    let draft = parse_draft(document)?;
    if charters.chain().iter().any(|it| it.id() == draft.id()) {
        let message = format!("version {} is already applied", draft.version);
        return Err(refusal(ErrorReason::NotASuccessor, message));
    }
    charters
        .with_draft(draft.clone())
        .map_err(|error| refused(&error))?;
    Ok(draft)
}

fn figures(review: &CharterReview, examples: usize) -> v1::CharterReview {
    let effect = |it: &CustomerEffect| v1::CustomerEffect {
        at: Some(timestamp(it.at)),
        moves: policy_moves(&it.moves, examples),
        braked: policy_moves(&it.braked, examples),
        unconfirmed: policy_moves(&it.unconfirmed, examples),
        kept: policy_moves(&it.kept, examples),
        brake_engaged: it.brake_engaged,
        brake_engaged_without: it.brake_engaged_without,
    };
    let voided = review.voided.iter().map(|it| v1::VoidedFeed {
        member: it.feed.member.to_string(),
        feed: it.feed.number.0,
        records: it.records as u64,
        repaid_flags: it.repaid_flags as u64,
        repaid_loans: it.repaid_loans as u64,
        partial: it.is_partial,
    });
    v1::CharterReview {
        voided: voided.collect(),
        accounts: review.accounts,
        now: Some(effect(&review.now)),
        effective: Some(effect(&review.effective)),
        after_notice: Some(effect(&review.after_notice)),
        // Naming other lenders' borrowers would be a look-up.
        borrowers: policy_moves(&review.borrowers.moves, 0),
        borrowers_kept: policy_moves(&review.borrowers.kept, 0),
        if_effective_today: review
            .if_effective_today
            .as_ref()
            .map(|it| v1::PolicyToday {
                customers: Some(effect(&it.customers)),
                borrowers: policy_moves(&it.borrowers.moves, 0),
                borrowers_kept: policy_moves(&it.borrowers.kept, 0),
            }),
        caveats: caveat_messages(review.caveats.iter()),
        ..Default::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_review_that_is_too_large_is_not_worth_a_retry() {
        let status = status_of(ReviewError::TooLarge).expect("the store works");
        assert_eq!(status.code(), refusal(ErrorReason::TooMany, "").code());
        assert_ne!(status.code(), tonic::Code::Unavailable);
    }
}
