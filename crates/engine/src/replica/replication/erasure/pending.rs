//! The statements that an `Erase` names and whose content is not destroyed yet.
//!
//! They have an index in the ledger, so that a start does not read every erasure ever made. A stored
//! ledger may lack it: unless the counters show that it is complete, the index is rebuilt from the
//! column `erasures`, some rows at each step.

use std::collections::BTreeSet;

use interlock_record::StatementId;

use crate::ledger::rows::{CountersRow, ErasureRow, StoredRow as _};
use crate::ledger::{Column, Ledger, PENDING_ERASURES, Result};
use crate::replica::step::work::Work;

/// The most erasures that one step reads to rebuild the index.
const MAX_INDEXED_PER_STEP: usize = 1_024;

#[derive(Debug, Default)]
pub(super) struct PendingErasures {
    ids: BTreeSet<StatementId>,
    /// Where the rebuilding of the index continues.
    next_key: Option<Vec<u8>>,
}

impl PendingErasures {
    pub(super) fn read(ledger: &dyn Ledger) -> Result<Self> {
        let rows = ledger.prefix(Column::Meta, PENDING_ERASURES)?;
        let ids = rows.iter().map(|(key, _)| &key[PENDING_ERASURES.len()..]);
        let counters = CountersRow::read(ledger)?;
        let is_complete = counters.has_erasure_index || counters.arrivals == 0;
        Ok(Self {
            ids: ids.filter_map(StatementId::from_slice).collect(),
            next_key: (!is_complete).then(Vec::new),
        })
    }

    pub(super) const fn ids(&self) -> &BTreeSet<StatementId> {
        &self.ids
    }

    pub(super) const fn is_indexing(&self) -> bool {
        self.next_key.is_some()
    }

    pub(super) fn insert(&mut self, id: StatementId, work: &mut Work<'_>) {
        if self.ids.insert(id) {
            work.draft
                .put_key(Column::Meta, [PENDING_ERASURES, &id.0].concat());
        }
    }

    pub(super) fn remove(&mut self, id: StatementId, work: &mut Work<'_>) {
        if self.ids.remove(&id) {
            work.draft
                .remove(Column::Meta, [PENDING_ERASURES, &id.0].concat());
        }
    }

    /// Continues to rebuild the index, if it is incomplete. Returns the statements that it lacked.
    pub(super) fn index_more(&mut self, work: &mut Work<'_>) -> Result<Vec<StatementId>> {
        let mut found = Vec::new();
        if let Some(from) = self.next_key.take() {
            let mut rows =
                work.draft
                    .range_from(Column::Erasures, &from, MAX_INDEXED_PER_STEP + 1)?;
            self.next_key = rows
                .drain(MAX_INDEXED_PER_STEP.min(rows.len())..)
                .next()
                .map(|row| row.0);
            for (key, value) in rows {
                if !ErasureRow::decode(&value)?.done
                    && let Some(id) = StatementId::from_slice(&key)
                    && !self.ids.contains(&id)
                {
                    self.insert(id, work);
                    found.push(id);
                }
            }
        }
        work.counters.has_erasure_index = !self.is_indexing() && work.counters.arrivals > 0;
        Ok(found)
    }
}
