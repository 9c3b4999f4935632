//! Gathers what a [`Planner`] needs from the ledger and from the counter.

use std::collections::BTreeMap;

use interlock_counter_core::operations::DryRun;
use interlock_engine::local::Mode;
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::{Entry, Ids, LostPeriod, MAX_IDS, Tombstone};
use tonic::Result;

use super::plan::{CaseIds, Planner, ReplayState};
use super::{Counter, CounterContext};
use crate::storage::reads::{CALLS, read_store_in, turn};

impl Counter {
    /// The planner for these cases. A node in simulated mode has no entries.
    ///
    /// # Errors
    /// If the counter is unavailable, or the store cannot be read or written.
    pub async fn planner(
        &self,
        node: &CounterContext,
        mut cases: Vec<CaseIds>,
    ) -> Result<Planner<'_>> {
        // The ledger is read first, so a deferred write that is released meanwhile is not missed.
        let mut planner = self.planner_with(node, &cases, Vec::new()).await?;
        if node.settings.mode == Mode::Simulated {
            return Ok(planner);
        }

        if let Some(lost) = planner.replay.lost {
            planner.deleted = self.tombstones(node, all_ids(&cases), lost).await?;
        }
        if planner.deleted.values().any(|it| !it.moved_to.is_empty()) {
            for case in &mut cases {
                planner.follow_move(&mut case.ids);
            }
            planner.replay = node.replay_state(cases.clone()).await?;
        }

        planner.entries = by_id(self.get(node, &all_ids(&cases)).await?);
        Ok(planner)
    }

    /// The same for entries that the caller has fetched.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub async fn planner_with(
        &self,
        node: &CounterContext,
        cases: &[CaseIds],
        entries: Vec<Entry>,
    ) -> Result<Planner<'_>> {
        Ok(Planner {
            replay: node.replay_state(cases.to_vec()).await?,
            key: &self.key,
            member: node.me,
            now: node.now(),
            dry_run: DryRun::new((*node.charters.now()).clone(), node.me),
            entries: by_id(entries),
            deleted: BTreeMap::new(),
        })
    }

    /// Asks for the tombstones of the lost period, which may not be copied yet.
    async fn tombstones(
        &self,
        node: &CounterContext,
        mut ids: Vec<Vec<u8>>,
        lost: LostPeriod,
    ) -> Result<BTreeMap<Vec<u8>, Tombstone>> {
        let mut deleted = BTreeMap::new();
        while !ids.is_empty() {
            let page = ids.split_off(ids.len().saturating_sub(MAX_IDS));
            let get = Operation::Get(Ids {
                ids: page,
                with_tombstones: true,
            });
            let tombstones = self.call(node, get).await?.tombstones.into_iter();
            for tombstone in tombstones.filter(|it| lost.contains(it.at)) {
                if !tombstone.moved_to.is_empty() && !deleted.contains_key(&tombstone.id) {
                    // It may have moved again.
                    ids.push(tombstone.moved_to.clone());
                }
                deleted.insert(tombstone.id.clone(), tombstone);
            }
        }
        Ok(deleted)
    }
}

impl CounterContext {
    /// Reads the replay state of these cases. It is empty in simulated mode.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub async fn replay_state(&self, cases: Vec<CaseIds>) -> Result<ReplayState> {
        if self.settings.mode == Mode::Simulated {
            return Ok(ReplayState::default());
        }
        let store = self.store.clone();
        read_store_in(turn(&CALLS).await, move || {
            ReplayState::read(&store, &cases)
        })
        .await
    }
}

fn all_ids(cases: &[CaseIds]) -> Vec<Vec<u8>> {
    cases.iter().flat_map(|it| &it.ids).cloned().collect()
}

fn by_id(entries: Vec<Entry>) -> BTreeMap<Vec<u8>, Entry> {
    entries.into_iter().map(|it| (it.id.clone(), it)).collect()
}
