//! Finds the loans whose entries have lost a dispute, in the node's copies. An index of the entries that
//! were ever disputed spares nearly all reports the reading of their copies.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{CopyKey, LostActivity};
use interlock_engine::ledger::{Column, Ledger as _, Result};
use interlock_record::SubjectTag;
use interlock_wire::counter::{Entry, EntryDispute};
use interlock_wire::v1;

use super::copies::{CopyDraft, is_disputed_loan};
use super::{Counter, CounterContext, NamedLoan};

impl Counter {
    /// For each loan, the dispute that keeps its entry from counting. Blocks.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn lost_entries(
        &self,
        node: &CounterContext,
        loans: &[NamedLoan],
    ) -> Result<Vec<Option<LostActivity>>> {
        let mut lost = vec![None; loans.len()];
        let mut keys = Vec::new();
        let mut owners = Vec::new();
        for (index, loan) in loans.iter().enumerate() {
            for id in self.ids_of(node, loan) {
                keys.push(CopyKey::Disputed.of(&id));
                owners.push(index);
            }
        }

        let keys: Vec<_> = keys.iter().map(Vec::as_slice).collect();
        let found = node.store.get_many(Column::Retention, &keys)?;
        let disputed = owners.into_iter().zip(found).filter(|(_, it)| it.is_some());
        let now = node.now().micros();
        for (index, _) in disputed {
            let entries = self.copied_entries(node, self.ids_of(node, &loans[index]))?;
            // A loan that was recorded under two documents counts as long as either entry does.
            if !entries.iter().any(|it| it.is_running(now)) {
                let disputes = entries.iter().filter_map(|it| lost_activity(it, now));
                lost[index] = LostActivity::deciding(disputes);
            }
        }
        Ok(lost)
    }

    /// The loans whose entries have lost a dispute, each with the tag of its entry. Blocks.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn loans_with_lost_entries(
        &self,
        node: &CounterContext,
    ) -> Result<Vec<(NamedLoan, Entry)>> {
        let prefix = CopyKey::Disputed.prefix();
        let index = node.store.prefix(Column::Retention, prefix)?;
        let ids = index
            .into_iter()
            .map(|(key, _)| key[prefix.len()..].to_vec());

        let mut loans = Vec::new();
        for entry in self.copied_entries(node, ids)? {
            if entry.has_lost_dispute(node.now().micros())
                && let Some(opened) = self.key.open(node.me, &entry)
                && !opened.case_ref.is_empty()
            {
                loans.push(((opened.case_ref, vec![opened.subject]), entry));
            }
        }
        Ok(loans)
    }

    /// The numbers of the loans under these tags whose entries have ever been disputed. Blocks.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn disputed_loans_of(
        &self,
        node: &CounterContext,
        tags: impl Iterator<Item = SubjectTag>,
    ) -> Result<Vec<String>> {
        let copies = CopyDraft::new(&node.store);
        let mut numbers = Vec::new();
        for tag in tags {
            let stored = copies.stored(&self.key.pseudonym(tag))?;
            let entries = stored.read_entries();
            for entry in entries.filter(is_disputed_loan) {
                numbers.extend(self.key.open(node.me, &entry).map(|it| it.case_ref));
            }
        }
        Ok(numbers)
    }

    /// The entries with these ids, each merged from all of its copies.
    fn copied_entries(
        &self,
        node: &CounterContext,
        ids: impl IntoIterator<Item = Vec<u8>>,
    ) -> Result<Vec<Entry>> {
        let ids: BTreeSet<_> = ids.into_iter().collect();
        let held = self.buffer.held(&node.store, &ids)?;

        let mut entries = BTreeMap::<_, Entry>::new();
        for copy in held.read_entries() {
            if ids.contains(&copy.id) {
                entries
                    .entry(copy.id.clone())
                    .and_modify(|known| *known = known.merged(&copy))
                    .or_insert(copy);
            }
        }
        Ok(entries.into_values().collect())
    }

    pub(super) fn ids_of(&self, node: &CounterContext, (number, tags): &NamedLoan) -> Vec<Vec<u8>> {
        self.key.loan_ids(node.me, number, tags)
    }
}

/// The dispute that has ended an entry by `now`.
fn lost_activity(entry: &Entry, now: i64) -> Option<LostActivity> {
    if !entry.has_lost_dispute(now) {
        return None;
    }

    // A call can close an entry as upheld without any dispute at the counter.
    let disproved_at = entry.disproved_at().filter(|at| *at <= now);
    let is_conceded = entry.cause() == v1::WithdrawCause::DisputeUpheld;
    let conceded_at = if is_conceded { entry.closed_at } else { None };
    let closed_at = disproved_at.into_iter().chain(conceded_at).min()?;
    let dispute = entry.dispute.as_ref();
    Some(LostActivity {
        opened_at: dispute.map_or(closed_at, |it| it.since),
        closed_at,
        is_upheld: dispute.is_some_and(|it| it.outcome() == v1::Outcome::Upheld),
        is_denial: dispute.is_none_or(EntryDispute::is_denial),
        is_permanent: entry.is_denied(),
    })
}
