//! What follows from a step once it is on disk: replies to callers, news for watchers, and the
//! replica's effects.

use std::sync::Arc;

use interlock_engine::ledger::Changes;
use interlock_engine::mailbox::DraftResult;
use interlock_engine::replica::{Effect, WriteResponse};
use tokio::sync::{oneshot, watch};

use super::purge::PurgeHandle;
use super::queue::ReportCaller;
use super::view::Published;
use super::{CharterResult, Freshness, Report};
use crate::custody::unconfirmed::UnconfirmedMarker;
use crate::peers::PeerEffects;

/// What to do once a step is on disk.
pub struct AfterCommit {
    /// Set in the step that confirms the head of this node's feed.
    pub(super) obsolete_marker: Option<UnconfirmedMarker>,
    pub(super) changes: Arc<Changes>,
    pub(super) actions: Vec<Action>,
    /// The number of the latest journal entry.
    pub(super) journal: u64,
    pub(super) freshness: Option<Freshness>,
    /// Callers that wait for the commit alone.
    pub(super) committed: Vec<oneshot::Sender<()>>,
    pub(super) report: Option<Arc<Report>>,
    /// Callers that wait for the report.
    pub(super) report_callers: Vec<ReportCaller>,
}

impl AfterCommit {
    /// The freshness to publish after the commit.
    pub const fn freshness(&self) -> Option<&Freshness> {
        self.freshness.as_ref()
    }

    /// The report to publish after the commit, if the step made one.
    pub const fn report(&self) -> Option<&Arc<Report>> {
        self.report.as_ref()
    }
}

/// An effect of the replica. One that is a result has its caller, unless nobody waits for it.
pub(super) enum Action {
    ReplyToWrite(Option<oneshot::Sender<WriteResponse>>, WriteResponse),
    ReplyToCharter(Option<oneshot::Sender<CharterResult>>, CharterResult),
    ReplyToDrafts(Option<oneshot::Sender<DraftResult>>, DraftResult),
    Run(Effect),
}

/// Runs effects. Nothing here waits: it runs on the thread that commits.
pub(super) struct EffectRunner {
    pub(super) published: Published,
    pub(super) peers: PeerEffects,
    pub(super) destructions: Option<PurgeHandle>,
}

impl EffectRunner {
    pub(super) fn run(&mut self, after: AfterCommit) {
        if let Some(marker) = after.obsolete_marker {
            marker.remove();
        }

        // The previous step is freed after the replies.
        let _previous = self.published.last_commit.send_replace(after.changes);
        for action in after.actions {
            match action {
                Action::ReplyToWrite(caller, result) => reply(caller, result),
                Action::ReplyToCharter(caller, result) => reply(caller, result),
                Action::ReplyToDrafts(caller, result) => reply(caller, result),
                Action::Run(Effect::Destroy(_)) => {
                    if let Some(destructions) = &self.destructions {
                        destructions.wake();
                    }
                }
                Action::Run(effect) => self.peers.run(effect),
            }
        }

        publish(
            &self.published.journal,
            after.journal,
            &self.published.freshness,
            after.freshness,
        );
        for caller in after.committed {
            reply(Some(caller), ());
        }
        if let Some(report) = after.report {
            // Before the replies, so that a stream is never behind an earlier status call.
            self.published.report.send_replace(report.clone());
            for caller in after.report_callers {
                reply(Some(caller), report.clone());
            }
        }
    }
}

/// Publishes under one lock, so that a stream that sees either of the two also sees the other.
fn publish<F: PartialEq>(
    journal: &watch::Sender<u64>,
    position: u64,
    freshness: &watch::Sender<F>,
    fresh: Option<F>,
) {
    freshness.send_if_modified(|last| {
        journal.send_if_modified(|end| std::mem::replace(end, position) != position);
        fresh.is_some_and(|fresh| std::mem::replace(last, fresh) != *last)
    });
}

/// Sends a result to its caller. If the caller has gone, its write still stands.
fn reply<T>(caller: Option<oneshot::Sender<T>>, result: T) {
    if let Some(caller) = caller {
        let _ = caller.send(result);
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::sync::{Arc, OnceLock};
    use std::task::{Context, Wake, Waker};

    use tokio::sync::watch;

    /// Records the state of the freshness channel when it is woken.
    struct Observer {
        freshness: watch::Receiver<&'static str>,
        seen: OnceLock<String>,
    }

    impl Wake for Observer {
        fn wake(self: Arc<Self>) {
            // `borrow` would deadlock. Only `Debug` tries the lock without waiting.
            self.seen.get_or_init(|| format!("{:?}", self.freshness));
        }
    }

    #[test]
    fn freshness_is_locked_while_the_journal_position_is_published() {
        let (journal, mut position) = watch::channel(0);
        let (freshness, receiver) = watch::channel("ready");
        let observer = Arc::new(Observer {
            freshness: receiver,
            seen: OnceLock::new(),
        });
        let waker = Waker::from(Arc::clone(&observer));
        let changed = pin!(position.changed());
        assert!(changed.poll(&mut Context::from_waker(&waker)).is_pending());

        super::publish(&journal, 1, &freshness, Some("degraded"));

        let seen = observer
            .seen
            .get()
            .expect("a new position wakes its receivers");
        assert!(
            seen.contains("<locked>"),
            "a stream could see one without the other: {seen}"
        );
        assert_eq!((*journal.borrow(), *freshness.borrow()), (1, "degraded"));
    }
}
