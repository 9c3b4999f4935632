//! Adds to each report what this node's copies say about the loan's entry at the counter. The engine
//! knows only the loan's reports, not the entries that `RecordActivity` has made or their disputes.

use std::collections::BTreeSet;

use interlock_engine::replica::LoanReport;
use interlock_record::ActivityKind;
use interlock_wire::counter::EntryCopy;
use tonic::Status;

use super::LoansService;
use crate::counter::{Counter, NamedLoan};
use crate::services::read_for_stream;

impl LoansService {
    /// Sets `has_entry` and `lost_entry`. `loans` names the loan of each report.
    pub(super) async fn add_entries(
        &self,
        loans: &[NamedLoan],
        reports: &mut [LoanReport],
    ) -> Result<(), Status> {
        let Ok(Some(counter)) = self.counter() else {
            return Ok(());
        };
        self.note_recorded(counter, loans, reports).await?;

        let counter = counter.clone();
        let context = self.counter_context.clone();
        let loans = loans.to_vec();
        let lost = read_for_stream(move || counter.lost_entries(&context, &loans)).await?;
        for (report, entry) in reports.iter_mut().zip(lost) {
            report.lost_entry = entry;
        }
        Ok(())
    }

    /// Sets `has_entry`, which matters only in the reports of running loans that do not share them.
    async fn note_recorded(
        &self,
        counter: &Counter,
        loans: &[NamedLoan],
        reports: &mut [LoanReport],
    ) -> Result<(), Status> {
        let mut unshared = Vec::new();
        for (report, (number, tags)) in reports.iter_mut().zip(loans) {
            if report.state.granted_at.is_none() && !report.state.status().has_ended() {
                let tags = tags.iter().copied();
                let ids = counter
                    .key
                    .ids(self.me, ActivityKind::Granted, number, tags);
                unshared.push((report, ids));
            }
        }
        if unshared.is_empty() {
            return Ok(());
        }

        let ids: Vec<_> = unshared.iter().flat_map(|(_, ids)| ids).cloned().collect();
        let copies = counter.held(&self.counter_context, &ids).await?;
        let entries = copies.entries.iter().filter_map(EntryCopy::read);
        let recorded: BTreeSet<_> = entries.map(|it| it.id).collect();
        for (report, ids) in unshared {
            report.has_entry = ids.iter().any(|id| recorded.contains(id));
        }
        Ok(())
    }
}
