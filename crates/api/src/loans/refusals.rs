//! Has the engine remember refused reports, so that the node warns of them until their loans are accepted.

use interlock_engine::ledger::rows::{MAX_REFUSED_LOANS, RefusedReports};
use interlock_engine::replica::{LoanOutcome, LoanResult};
use interlock_node::config::LoansConfig;
use interlock_wire::v1;
use prost_types::Timestamp;
use tonic::Result;

use super::{LoansService, ValidationNotes};
use crate::responses::instant;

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
            // An invalid report has no outcome.
            let is_refused = invalid.next_if(|(at, _)| *at == index).is_some()
                || outcomes
                    .next()
                    .is_some_and(|it| it.result == LoanResult::Refused);
            if is_refused {
                loans.push((report.loan.clone(), report.as_of));
            }
        }

        if !loans.is_empty() {
            // The other reports are stored, so a node that is shutting down must still answer.
            let _ = self.note_refusals(&loans, &[], None).await;
        }
    }

    /// Notes refused loans, each with the date of its report. An import also gives the number of all the rows that it refuses, and
    /// the loans whose refusal an `unchanged` row ends.
    pub(crate) async fn note_refusals(
        &self,
        loans: &[(String, Option<Timestamp>)],
        unchanged: &[String],
        rows: Option<u64>,
    ) -> Result<()> {
        let key = self.settings.loans.refusal_key;
        let dated = |(number, as_of): &(String, Option<Timestamp>)| {
            (
                key.hash(number),
                instant(*as_of).unwrap_or_else(|| self.now()),
            )
        };
        let unchanged = unchanged.iter().take(MAX_REFUSED_LOANS);
        let interval = self
            .arrears
            .report_interval
            .unwrap_or(LoansConfig::NIGHTLY_INTERVAL);
        let refused = RefusedReports {
            loans: loans.iter().take(MAX_REFUSED_LOANS).map(dated).collect(),
            unchanged: unchanged.map(|it| key.hash(it)).collect(),
            rows,
            expires_at: self.now().plus(interval).plus(interval),
        };
        self.write.note_refusals(refused).await
    }
}
