//! Gives the counter this node's copies of the entries that a call names. Reads and writes of the
//! member's own entries are then right even before a loss has been detected.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::LoanRow;
use interlock_engine::ledger::{Ledger, Result, loan_key};
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::update::Action;
use interlock_wire::counter::{Copies, Entry, Expiry, Ids, MAX_BATCH, Put, Update};
use interlock_wire::v1::ActivityKind;
use prost::Message as _;
use tokio::time::timeout;
use tonic::Status;

use super::buffer::CopyBuffer;
use super::copies::{CopyDraft, MAX_COPIES_BYTES};
use super::keys::tags;
use super::{Counter, CounterContext, unavailable};

impl Counter {
    /// This node's copies and tombstones for these ids.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub async fn held(&self, node: &CounterContext, ids: &[Vec<u8>]) -> Result<Copies, Status> {
        let buffer = self.buffer.clone();
        let ids: BTreeSet<_> = ids.iter().cloned().collect();
        node.read(move |store| buffer.held(store, &ids)).await
    }

    /// Whether the stored copies have an entry for the loan with this key. An unshared loan's row
    /// lacks its number, so this searches the borrower's entries. Blocks.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn has_copy_of_loan(
        &self,
        node: &CounterContext,
        key: &[u8],
        loan: &LoanRow,
    ) -> Result<bool> {
        let is_of_loan = |entry: Entry| {
            entry.kind() == ActivityKind::Granted
                && self
                    .key
                    .open(node.me, &entry)
                    .is_some_and(|it| loan_key(&it.case_ref) == key)
        };

        let copies = CopyDraft::new(&node.store);
        for tag in tags(&loan.counted().borrower) {
            let stored = copies.stored(&self.key.pseudonym(tag))?;
            if stored.read_entries().any(is_of_loan) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether this node has a copy of one of these entries that still runs. Also asks the counter, because
    /// a copy may lack a dispute or a deletion. Waits no longer than a check does.
    ///
    /// # Errors
    /// If the counter is unavailable, or the store cannot be read or written.
    pub async fn is_any_running(
        &self,
        node: &CounterContext,
        ids: &[Vec<u8>],
    ) -> Result<bool, Status> {
        let held = self.held(node, ids).await?;
        if held.entries.is_empty() {
            return Ok(false);
        }

        let get = Operation::Get(Ids {
            ids: ids.to_vec(),
            with_tombstones: true,
        });
        let found = timeout(self.config.timeout(), self.call(node, get))
            .await
            .map_err(|_| unavailable("the counter has not answered in time"))??;

        let copies = held.read_entries();
        Ok(copies.filter(|it| ids.contains(&it.id)).any(|copy| {
            let stored = found.entries.iter().find(|it| it.id == copy.id);
            let entry = stored.map(|it| it.merged(&copy)).unwrap_or(copy);
            entry.is_running(found.at)
                && found.at < Expiry::new([]).of(&entry)
                && !found.tombstones.iter().any(|it| it.deletes(&entry))
        }))
    }

    /// Gets entries, after resending those of which the counter has an older state than this node.
    pub(super) async fn get_current(
        &self,
        node: &CounterContext,
        ids: &[Vec<u8>],
    ) -> Result<Vec<Entry>, Status> {
        let held = self.held(node, ids).await?;
        let get = Operation::Get(Ids {
            ids: ids.to_vec(),
            with_tombstones: false,
        });
        let found = self.call(node, get.clone()).await?.entries;
        let outdated = outdated(ids, &found, &held);
        if outdated.is_empty() || !self.keeps_history(node).await? {
            return Ok(found);
        }

        let buffer = self.buffer.clone();
        let parts = node
            .read(move |store| {
                let parts = buffer.split(store, &outdated, |id| vec![id.clone()])?;
                Ok(parts.into_iter().map(|(_, held)| held).collect::<Vec<_>>())
            })
            .await?;
        for held in parts {
            self.call(node, Operation::Resend(held)).await?;
        }
        Ok(self.call(node, get).await?.entries)
    }
}

impl CopyBuffer {
    /// The calls that send these updates. Blocks.
    pub(super) fn puts(&self, ledger: &dyn Ledger, updates: &[Update]) -> Result<Vec<Put>> {
        let parts = self.split(ledger, updates, named_ids)?.into_iter();
        Ok(parts
            .map(|(part, held)| Put {
                updates: part.to_vec(),
                held: Some(held),
                position: None,
            })
            .collect())
    }

    /// Splits items into parts that each fit in a call, together with their copies.
    fn split<'a, T>(
        &self,
        ledger: &dyn Ledger,
        mut items: &'a [T],
        ids: impl Fn(&T) -> Vec<Vec<u8>>,
    ) -> Result<Vec<(&'a [T], Copies)>> {
        let mut parts = Vec::new();
        let mut most = MAX_BATCH;
        while !items.is_empty() {
            let (part, rest) = items.split_at(most.min(items.len()));
            let held = self.held(ledger, &part.iter().flat_map(&ids).collect())?;
            if part.len() > 1 && held.encoded_len() > MAX_COPIES_BYTES {
                most = part.len() / 2;
            } else {
                parts.push((part, held));
                items = rest;
            }
        }
        Ok(parts)
    }
}

fn named_ids(update: &Update) -> Vec<Vec<u8>> {
    match &update.action {
        Some(Action::Record(draft)) => draft.ids.clone(),
        Some(Action::Loan(loan)) => loan
            .draft
            .iter()
            .flat_map(|it| &it.ids)
            .chain(&loan.former_ids)
            .cloned()
            .collect(),
        _ => vec![update.id.clone()],
    }
}

/// The ids for which `held` has news.
fn outdated(ids: &[Vec<u8>], found: &[Entry], held: &Copies) -> Vec<Vec<u8>> {
    let asked: BTreeSet<_> = ids.iter().collect();
    let found: BTreeMap<_, _> = found.iter().map(|it| (&it.id, it)).collect();
    let copies = held.read_entries();
    let newer = copies.filter(|copy| {
        asked.contains(&copy.id) && !found.get(&copy.id).is_some_and(|it| it.covers(copy))
    });
    let deleted = held
        .tombstones
        .iter()
        .filter(|it| found.get(&it.id).is_some_and(|entry| it.deletes(entry)));
    newer
        .map(|it| it.id)
        .chain(deleted.map(|it| it.id.clone()))
        .collect()
}

#[cfg(test)]
mod tests {
    use interlock_engine::ledger::MemoryLedger;
    use interlock_wire::counter::{CallResponse, EntryCopy};

    use super::*;

    #[test]
    fn updates_are_split_until_their_copies_fit() {
        let buffer = CopyBuffer::default();
        let updates = [1, 2, 3, 4].map(|it| Update {
            id: vec![it],
            action: None,
            queued_at: 0,
        });
        for Update { id, .. } in &updates {
            let entry = Entry {
                id: id.clone(),
                ..Entry::default()
            }
            .encode_to_vec();
            let copy = EntryCopy {
                subject: id.clone(),
                entry,
                proof: vec![0; MAX_COPIES_BYTES / 3],
            };
            let copies = Some(Copies {
                entries: vec![copy],
                ..Copies::default()
            });
            buffer.push(&mut CallResponse {
                copies,
                ..CallResponse::default()
            });
        }
        let parts = buffer
            .split(&MemoryLedger::default(), &updates, named_ids)
            .expect("memory");
        let sizes: Vec<_> = parts
            .iter()
            .map(|(part, held)| (part.len(), held.entries.len()))
            .collect();
        assert_eq!(sizes, [(2, 2), (2, 2)]);
    }
}
