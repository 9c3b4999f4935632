//! Retention: at intervals, the node publishes erasures of its member's statements, in all of the
//! member's feeds, that are past their retention. It remembers how far it got, so that each round
//! reads only new records and due statements.

use std::time::Duration;

use anyhow::Result;
use interlock_engine::replica::{Input, RetentionRound, SaltedDraft};
use interlock_node_transport::system::clock::{Clock, random};
use interlock_node_transport::system::threads::run_blocking;
use interlock_record::{Erase, EraseGround, FeedId, Statement, StatementId};
use interlock_store::Store;
use tokio_util::sync::CancellationToken;

use crate::charter_watch::CharterWatch;
use crate::writer::WriterHandle;

/// The default interval between rounds.
pub const RETENTION_EVERY: Duration = Duration::from_secs(3_600);
/// The longest pause after a round that has used up its share of the daily limit.
const CATCH_UP_EVERY: Duration = Duration::from_secs(3_600);
/// How many statements are checked at once.
const STATEMENTS_AT_ONCE: usize = 1_024;

/// The task that enforces retention.
pub struct Retention {
    /// The feed in which the node signs.
    pub feed: FeedId,
    /// The current charters, which have the retention periods.
    pub charters: CharterWatch,
    /// The store.
    pub store: Store,
    /// The writer.
    pub writer: WriterHandle,
    /// The interval between rounds.
    pub every: Duration,
    /// The clock.
    pub clock: Clock,
}

impl Retention {
    /// Runs rounds until the node shuts down.
    pub async fn keep(self, shutdown: CancellationToken) {
        let mut pause = self.every;
        loop {
            tokio::select! {
                () = self.clock.sleep(pause) => {}
                () = shutdown.cancelled() => return,
            }
            pause = match self.once().await {
                Ok(round) if round.is_out_of_room() => self.every.min(CATCH_UP_EVERY),
                Ok(_) => self.every,
                Err(error) => {
                    tracing::warn!(%error, "cannot erase what is past its retention: tried again later");
                    self.every
                }
            };
        }
    }

    async fn once(&self) -> Result<RetentionRound> {
        let now = self.writer.report().await?.horizon;
        let charters = self.charters.now();
        let mut round = RetentionRound::begin(&self.store, &charters, self.feed, now)?;
        // A charter version that arrives meanwhile may lengthen the retention.
        while charters.newest().id() == self.charters.now().newest().id() {
            let store = self.store.clone();
            let charters = charters.clone();
            let look = move || {
                let found = round.scan(&store, &charters, STATEMENTS_AT_ONCE);
                found.map(|found| (round, found))
            };
            let found;
            (round, found) = run_blocking(look).await??;
            if !found.expired.is_empty() {
                self.erase(found.expired).await?;
            }
            if let Some(mark) = found.mark {
                self.writer.commit(Input::Retained(mark)).await?;
            }
            if !found.more {
                break;
            }
        }
        Ok(round)
    }

    async fn erase(&self, over: Vec<StatementId>) -> Result<()> {
        let erase = |statement| -> Result<SaltedDraft> {
            let ground = EraseGround::Retention;
            let statement = Statement::Erase(Erase { statement, ground });
            Ok(SaltedDraft::new(random()?, statement))
        };
        let drafts = over.into_iter().map(erase).collect::<Result<Vec<_>>>()?;
        let statements = drafts.len();
        self.writer.write_own(drafts.into()).await?.result?;
        tracing::info!(
            statements,
            "asked for the erasure of what is past its retention"
        );
        Ok(())
    }
}
