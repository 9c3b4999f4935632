//! Reads the state of each reported loan's entry, which the engine plans the report with. The node's copies
//! decide, so only a counter with schema 1, which gives out none, is called.

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_engine::ledger::rows::LoanRow;
use interlock_engine::ledger::{LedgerError, loan_key, row};
use interlock_engine::replica::{CounterEntry, LoanBatch, LoanReport};
use interlock_wire::counter::Entry;
use tokio::time::timeout;
use tonic::Result;

use super::{Counter, CounterContext, NamedLoan};
use crate::storage::reads::read_for_stream;

/// What a report depends on. Every report depends on a lost dispute, which an index shows cheaply.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Dependency {
    DisputeOnly,
    /// It does not share its running loan, which another call may have done.
    Existence,
    /// It ends its loan, and with it a running entry.
    Running,
}

impl Dependency {
    fn of(report: &LoanReport, batch: &LoanBatch) -> Self {
        if batch.is_backfill {
            Self::DisputeOnly
        } else if report.state.status().has_ended() {
            Self::Running
        } else if report.state.granted_at.is_none() {
            Self::Existence
        } else {
            Self::DisputeOnly
        }
    }
}

/// The ids that a loan's entry may have.
struct WantedEntry {
    dependency: Dependency,
    /// Empty for [`Dependency::DisputeOnly`].
    ids: Vec<Vec<u8>>,
}

impl Counter {
    /// Sets the `entry` of each report. `loans` names the loan of each.
    ///
    /// # Errors
    /// If the counter is unavailable, or the store cannot be read or written.
    pub async fn add_entries(
        self: &Arc<Self>,
        node: &CounterContext,
        loans: &[NamedLoan],
        batch: &mut LoanBatch,
    ) -> Result<()> {
        let reports = batch.reports.iter();
        let dependencies: Vec<_> = reports.map(|it| Dependency::of(it, batch)).collect();
        let this = self.clone();
        let reader = node.clone();
        let loans = loans.to_vec();
        let (lost, wanted) = read_for_stream(move || {
            let lost = this.lost_entries(&reader, &loans)?;
            let mut wanted = Vec::new();
            for (loan, dependency) in loans.into_iter().zip(dependencies) {
                wanted.push(this.wanted_entry(&reader, loan, dependency)?);
            }
            Ok((lost, wanted))
        })
        .await?;

        let now = node.now().micros();
        let mut by_id = BTreeMap::new();
        for entry in self.find_entries(node, &wanted).await? {
            let state = if !entry.is_running(now) {
                CounterEntry::Ended
            } else if entry.senders.is_empty() {
                CounterEntry::Running
            } else {
                CounterEntry::Recorded(entry.observed_at)
            };
            let known = by_id.entry(entry.id).or_insert(state);
            if *known == CounterEntry::Ended {
                *known = state;
            }
        }

        for ((report, lost), wanted) in batch.reports.iter_mut().zip(lost).zip(wanted) {
            let found = wanted.ids.iter().filter_map(|id| by_id.get(id).copied());
            let found = found.max_by_key(|it| *it != CounterEntry::Ended);
            report.entry = lost.map(CounterEntry::Lost).or(found).unwrap_or_default();
        }
        Ok(())
    }

    /// Blocks.
    fn wanted_entry(
        &self,
        node: &CounterContext,
        mut loan: NamedLoan,
        dependency: Dependency,
    ) -> Result<WantedEntry, LedgerError> {
        let ids = match dependency {
            Dependency::DisputeOnly => Vec::new(),
            Dependency::Existence => self.ids_of(node, &loan),
            Dependency::Running => {
                // Earlier reports may have named further documents.
                let (number, tags) = &mut loan;
                let stored = row::<LoanRow>(&node.store, &loan_key(number))?.unwrap_or_default();
                tags.extend(stored.counted().borrower.into_iter().flat_map(|it| it.all));
                self.ids_of(node, &loan)
            }
        };
        Ok(WantedEntry { dependency, ids })
    }

    /// The wanted entries, and possibly others of the same borrowers.
    async fn find_entries(
        &self,
        node: &CounterContext,
        wanted: &[WantedEntry],
    ) -> Result<Vec<Entry>> {
        let has_no_copies = self
            .health
            .borrow()
            .as_ref()
            .is_ok_and(|it| !it.keeps_history);
        let mut copied = Vec::new();
        let mut asked = Vec::new();
        for WantedEntry { dependency, ids } in wanted {
            // Few reports end a loan. The others must not wait for the counter.
            if has_no_copies && *dependency == Dependency::Running {
                asked.extend_from_slice(ids);
            } else {
                copied.extend_from_slice(ids);
            }
        }

        let mut entries = Vec::new();
        if !copied.is_empty() {
            let held = self.held(node, &copied).await?;
            entries.extend(held.read_entries());
        }
        // An outage must not fail the reports.
        if !asked.is_empty()
            && let Ok(Ok(found)) = timeout(self.config.timeout(), self.get_sent(node, &asked)).await
        {
            entries.extend(found);
        }
        Ok(entries)
    }
}
