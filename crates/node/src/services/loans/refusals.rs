//! Has the engine remember refused reports, so that the node warns of them until their loans are accepted.

use interlock_engine::ledger::rows::{MAX_REFUSED_LOANS, RefusalsRow, RefusedReports};
use interlock_engine::replica::{LoanOutcome, LoanResult};
use interlock_record::{Span, find_identifier_in, hex};
use interlock_wire::v1;
use tonic::Status;
use tonic_types::StatusExt as _;

use super::{LoansService, ValidationNotes};

/// The reporting interval that is assumed without the setting: a night, and time for a late job.
const DEFAULT_INTERVAL: Span = Span::from_secs(36 * 3_600);

impl LoansService {
    /// Notes the refusals of a committed call.
    pub(super) async fn note_refused_reports(
        &self,
        reports: &[v1::LoanReport],
        outcomes: &[LoanOutcome],
        notes: &ValidationNotes,
    ) {
        let mut invalid = notes.invalid.iter().peekable();
        let mut outcomes = outcomes.iter();
        let mut loans = Vec::new();
        for (index, report) in reports.iter().enumerate() {
            if let Some((_, item)) = invalid.next_if(|(at, _)| *at == index) {
                loans.push(self.hash_of_invalid(&report.loan, &item.0));
            } else if outcomes
                .next()
                .is_some_and(|it| it.result == LoanResult::Refused)
            {
                loans.push(RefusalsRow::hash(&report.loan));
            }
        }

        if !loans.is_empty() {
            // The other reports are stored, so a node that is shutting down must still answer.
            let _ = self.note_refusals(loans, None).await;
        }
    }

    /// Notes the rows that an importer does not send, and the loan numbers of some of them.
    pub(in crate::services) async fn note_refused_rows(
        &self,
        rows: u64,
        loans: &[String],
    ) -> Result<(), Status> {
        // The plain hash of an identifier would reveal it. Such a row is only counted.
        let numbers = loans
            .iter()
            .take(MAX_REFUSED_LOANS)
            .filter(|it| find_identifier_in(self.country, it).is_none());
        let hashes = numbers.map(|it| RefusalsRow::hash(it)).collect();
        self.note_refusals(hashes, Some(rows)).await
    }

    async fn note_refusals(&self, loans: Vec<u64>, rows: Option<u64>) -> Result<(), Status> {
        let interval = self.report_interval.unwrap_or(DEFAULT_INTERVAL);
        let refused = RefusedReports {
            loans,
            rows,
            expires_at: self.now().plus(interval).plus(interval),
        };
        self.write.note_refusals(refused).await
    }

    /// The hash of an invalid report's loan number, as the corrected report will have it.
    fn hash_of_invalid(&self, number: &str, status: &Status) -> u64 {
        let violations = status.get_details_bad_request();
        let faults = violations.iter().flat_map(|it| &it.field_violations);
        let faults = faults.filter(|it| it.field.ends_with("].loan")).count();
        let has_spaces = number.trim() != number;

        // A number with another fault may contain an identifier, which a plain hash would reveal.
        if faults > usize::from(has_spaces)
            && let Some((_, pepper)) = self.peppers.all().next()
        {
            return RefusalsRow::hash(&hex(&pepper.key_digest(number).0));
        }
        RefusalsRow::hash(number.trim())
    }
}
