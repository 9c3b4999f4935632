//! Retention: at intervals, the node publishes erasures of its member's statements, in all of the
//! member's feeds, that are past their retention. It remembers how far it got, so that each round
//! reads only new records and pending ones.

use std::time::Duration;

use interlock_engine::replica::{Drafted, Input, RetentionRound};
use interlock_record::{Erase, EraseGround, FeedId, MemberId, Statement, StatementId};
use interlock_store::Store;

use crate::charter_watch::CharterWatch;
use crate::clock::{Clock, random};
use crate::shutdown::Shutdown;
use crate::threads::run_blocking;
use crate::writer::{PublishRequest, WriterHandle};

/// The default interval between rounds.
pub const RETENTION_EVERY: Duration = Duration::from_secs(3_600);
/// How many records are read at once.
const RECORDS_AT_ONCE: usize = 1_024;

/// The task that enforces retention.
pub struct Retention {
    /// The node's own member.
    pub me: MemberId,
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
    pub async fn keep(self, shutdown: Shutdown) {
        loop {
            tokio::select! {
                () = self.clock.sleep(self.every) => {}
                () = shutdown.begun() => return,
            }
            if let Err(error) = self.once().await {
                tracing::warn!(%error, "cannot erase what is past its retention: tried again later");
            }
        }
    }

    async fn once(&self) -> anyhow::Result<()> {
        let charters = self.charters.now();
        let mine = charters.newest().members.get(&self.me);
        for number in mine.iter().flat_map(|state| state.feeds.keys()) {
            self.look_through(FeedId { member: self.me, number: *number }).await?;
        }
        Ok(())
    }

    async fn look_through(&self, feed: FeedId) -> anyhow::Result<()> {
        let now = self.writer.report().await?.horizon;
        let mut round = RetentionRound::begin(&self.store, &self.charters.now(), feed, now)?;
        let mut more = true;
        while more {
            let (store, charters) = (self.store.clone(), self.charters.now());
            let look = move || {
                let found = round.scan(&store, &charters, now, RECORDS_AT_ONCE);
                found.map(|found| (round, found))
            };
            let found;
            (round, found) = run_blocking(look).await??;
            more = found.more;
            if !found.expired.is_empty() {
                self.erase(found.expired).await?;
            }
        }
        if let Some(mark) = round.end(&self.store)? {
            self.writer.submit(Input::Retained(mark)).await?;
        }
        Ok(())
    }

    async fn erase(&self, over: Vec<StatementId>) -> anyhow::Result<()> {
        let erase = |statement| -> anyhow::Result<Drafted> {
            let ground = EraseGround::Retention;
            let statement = Statement::Erase(Erase { statement, ground });
            Ok(Drafted::new(random()?, statement))
        };
        let drafts = over.into_iter().map(erase).collect::<anyhow::Result<Vec<_>>>()?;
        let statements = drafts.len();
        let publishing = PublishRequest { statements: drafts, request: None, person: None };
        self.writer.publish_own(publishing).await??;
        tracing::info!(statements, "asked for the erasure of what is past its retention");
        Ok(())
    }
}
