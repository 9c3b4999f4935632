//! This node's copy of the member's state. It applies steps and tells the API what has changed, in
//! the same way whether this node or another one has taken them.

use std::sync::Arc;

use anyhow::Result;
use interlock_cluster::Position;
use interlock_engine::ledger::{Column, MetaKey, PURGES};
use interlock_engine::replica::with_stored_charters;
use interlock_node::access::Access;
use interlock_node::custody::last_commit::LastCommitFile;
use interlock_node::storage::destroyer::PurgeHandle;
use interlock_node::writer::{Mirror, Report};
use interlock_node_transport::system::Mutex;
use interlock_node_transport::system::clock::Clock;
use interlock_rules::charter::Charters;
use interlock_store::Store;
use interlock_wire::sibling::{LeaderState, Step};
use interlock_wire::v1::DegradedReason;
use tokio::sync::watch;
use tokio::time::Instant;

use super::Cluster;
use super::state::{self, ClockOffset, MAX_CLOCK_OFFSET};
use super::step::{Applied, ungroup};

/// The copy, shared by the task that follows the log and the leader's commit thread.
/// It is locked while a step is being applied.
pub(super) type SharedCopy = Arc<Mutex<LocalCopy>>;

pub(super) struct LocalCopy {
    pub cluster: Arc<Cluster>,
    pub store: Store,
    pub applied: Applied,
    pub last_commit: LastCommitFile,
    pub mirror: Mirror,
    pub charters: watch::Sender<Arc<Charters>>,
    pub access: Access,
    pub destructions: PurgeHandle,
    pub clock: Clock,
    /// The digest of this node's settings.
    pub settings: Vec<u8>,
    /// The leader's latest state, and when it was new.
    pub state: Option<(LeaderState, Instant)>,
    pub offset: ClockOffset,
    /// Set until what the store has is loaded, which a program that is too old cannot do.
    pub are_charters_stale: bool,
    pub are_tokens_stale: bool,
}

/// Where a state comes from.
#[derive(Debug, Clone, Copy)]
pub(super) enum Source {
    /// This node's writer, whose clock is this many microseconds ahead of its time.
    Own { correction: i64 },
    /// The log. `is_new`: it cannot have been written more than a moment ago.
    Log { is_new: bool },
}

impl LocalCopy {
    /// Applies steps in one commit, after which the copy is at `position`. Blocks.
    pub(super) fn apply(&mut self, steps: &[Step], position: Position) -> Result<()> {
        let rows = ungroup(steps.iter().flat_map(|step| &step.changes))?;
        let applied = Applied {
            position,
            ..self.applied
        };
        applied.commit(&self.store, &rows)?;
        self.applied = applied;
        self.cluster.database.note_position(position);
        self.last_commit.follow(&self.store)?;
        for (column, key, _) in rows {
            if column == Column::Retention && key.starts_with(PURGES) {
                self.destructions.wake();
            }
            self.are_charters_stale |= column == Column::Charters;
            self.are_tokens_stale |= column == Column::Meta && key == MetaKey::Tokens.bytes();
        }

        let mut view = self.cluster.view_mut();
        if !steps.is_empty() {
            view.write_error = None;
        }
        view.applied_step = position.step;
        view.committed_step = view.committed_step.max(position.step);
        Ok(())
    }

    /// Makes the API accept the tokens that the store has, if it has any.
    pub(super) fn load_tokens(&self) -> Result<()> {
        let Some(row) = self.store.meta(MetaKey::Tokens)? else {
            return Ok(());
        };
        if let Err(error) = self.access.tokens().replace(str::from_utf8(&row)?)? {
            tracing::warn!("the cluster's tokens are in use, but not in their file: {error:#}");
        }
        Ok(())
    }

    /// Tells the API about the store and the leader's state.
    pub(super) fn publish(&mut self, state: LeaderState, source: Source) -> Result<()> {
        if self.are_charters_stale {
            let charters =
                with_stored_charters(Charters::clone(&self.charters.borrow()), &self.store)?;
            self.charters.send_replace(Arc::new(charters));
        }
        // The leader's own tokens may already be newer than its store's.
        if self.are_tokens_stale && matches!(source, Source::Log { .. }) {
            self.load_tokens()?;
        }
        self.are_charters_stale = false;
        self.are_tokens_stale = false;

        if let Some(clock) = self.clock.stepped() {
            clock.move_to(state::time(state.at));
        }
        let is_same = |old: &LeaderState| (old.term, old.beat) == (state.term, state.beat);
        let seen_at = self
            .state
            .as_ref()
            .filter(|(old, _)| is_same(old))
            .map(|(_, at)| *at);
        let difference = self.clock.now().micros().saturating_sub(state.at);
        let (correction, is_mistimed) = match source {
            _ if self.clock.stepped().is_some() => (0, false),
            Source::Own { correction } => {
                self.offset = ClockOffset::default();
                (correction, false)
            }
            Source::Log { is_new } => {
                if is_new && seen_at.is_none() {
                    self.offset.add(difference);
                }
                let offset = self.offset.estimate(difference);
                (offset, offset.saturating_abs() > MAX_CLOCK_OFFSET.micros())
            }
        };

        let is_new = seen_at.is_none() && !matches!(source, Source::Log { is_new: false });
        let seen_at = seen_at.unwrap_or_else(Instant::now);
        let fresh = state::freshness(&state, self.store.loss()?, correction, seen_at);
        let report = Report {
            customers: state::customers(&state)?,
            awaits_answers: state.is_catching_up,
            horizon: state::time(state.horizon),
            ..Report::of_store(&self.store, &fresh)?
        };

        {
            let mut view = self.cluster.view_mut();
            // A reason that only a newer leader knows still degrades the answer.
            let reason = |number: &i32| DegradedReason::try_from(*number).unwrap_or_default();
            view.inherited = state.degraded.iter().map(reason).collect();
            let new_at = is_new.then(|| seen_at.into_std()).or(view.inherited_from.1);
            view.inherited_from = (state.term, new_at);
            view.settings_differ = !state.settings.is_empty() && state.settings != self.settings;
            view.is_mistimed = is_mistimed;
            view.comparison.is_partial = state.counts_partial;
            view.comparison.is_after_switch = state.compared_after_switch;
        }

        self.mirror.publish(fresh, report);
        self.state = Some((state, seen_at));
        Ok(())
    }

    /// Notes that the destroyer has finished a purge. Its first one covers what was in no queue. Blocks.
    pub(super) fn purged(&mut self) -> Result<()> {
        if std::mem::take(&mut self.applied.needs_purge) {
            self.apply(&[], self.applied.position)?;
        }
        Ok(())
    }
}
