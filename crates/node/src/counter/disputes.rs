//! Copies the open disputes of this member's entries into its queue.

use std::collections::BTreeSet;

use interlock_engine::ledger::rows::DisputeRow;
use interlock_engine::replica::{Input, counter_disputes};
use interlock_record::MemberId;
use interlock_wire::counter::list::Of;
use interlock_wire::counter::{Entry, MAX_IDS};
use prost::Message as _;
use tonic::Result;

use super::{Counter, CounterContext};
use crate::writer::WriterHandle;

/// The queue shows this many pages of the counter's disputes, those with the earliest deadlines.
const MAX_DISPUTE_PAGES: usize = 16;

impl Counter {
    /// Brings the queue of disputes up to date.
    ///
    /// # Errors
    /// If the counter is unavailable, or the store cannot be read or written.
    pub async fn copy_disputes(&self, node: &CounterContext, writer: &WriterHandle) -> Result<()> {
        let _copying = self.copying_disputes.lock().await;
        let mut listed = self
            .list(node, Of::Disputed(true), Vec::new(), MAX_DISPUTE_PAGES)
            .await?;
        let queued = node.read(move |store| counter_disputes(store)).await?;

        // A dispute may be missing only because the counter has lost it.
        let ids: BTreeSet<_> = listed.entries.iter().map(|it| it.id.clone()).collect();
        let missing: Vec<_> = queued
            .values()
            .map(|it| it.flag.clone())
            .filter(|id| !ids.contains(id))
            .collect();
        for ids in missing.chunks(MAX_IDS) {
            let mut found = Box::pin(self.get_current(node, ids)).await?;
            found.retain(|it| it.open_dispute(listed.at).is_some());
            listed.entries.extend(found);
        }

        let mut open: Vec<_> = listed
            .entries
            .iter()
            .filter_map(|it| self.dispute_row(node.me, it))
            .collect();
        open.sort_by_key(|it| (it.deadline, it.subject.clone(), it.flag.clone()));
        if queued.values().ne(&open) {
            writer.commit(Input::CounterDisputes(open)).await?;
        }
        Ok(())
    }

    fn dispute_row(&self, member: MemberId, entry: &Entry) -> Option<DisputeRow> {
        let dispute = entry.dispute.as_ref()?;
        Some(DisputeRow {
            subject: self.key.open(member, entry)?.subject.to_vec(),
            issuer: member.to_string(),
            since: dispute.since,
            deadline: dispute.deadline,
            flag: entry.id.clone(),
            entry: entry.encode_to_vec(),
            ..DisputeRow::default()
        })
    }
}
