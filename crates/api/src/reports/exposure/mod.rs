//! Scans this member's loans for those at risk, and logs their borrowers before it sends them.
//! `queries/exposure` says which loans are at risk.

mod totals;

use std::sync::Arc;

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::PackedLoanRow;
use interlock_node::access::Caller;
use interlock_record::{Measure, SubjectTag, Time};
use interlock_types::loans::LoanStatus;
use interlock_wire::{Violations, v1};
use tonic::Status;

use self::totals::{DistinctTags, Total, Totals};
use super::scan::{ROWS_PER_STEP, Scanner};
use crate::queries::exposure::{
    AssessedBorrowers, ExposureFilter, ExposureReader, LinkedDocuments, LoanAtRisk,
};
use crate::{ArrearsMonitor, ReadContext, SubjectScan, decode_row, read_for_stream, requests};

/// The scan pauses while this many look-ups wait for their log, so that it leaves room for checks.
const MAX_UNLOGGED: u64 = 20_000;

type Part = v1::ExportResponse;

/// A validated `ExportExposure` request.
pub(super) struct ExposureExport {
    pub filter: ExposureFilter,
    pub caller: Caller,
    pub purpose: String,
    /// Keeps the count that Today shows.
    pub monitor: Arc<ArrearsMonitor>,
}

/// The state of a scan between its steps.
struct BookScan {
    loans: SubjectScan,
    borrowers: AssessedBorrowers,
    totals: Totals,
}

pub(super) fn read_filter(
    request: &v1::ExportExposureRequest,
    now: Time,
) -> Result<ExposureFilter, Status> {
    let mut violations = Violations::default();
    let min_measure = requests::measure("min_measure", request.min_measure, &mut violations);
    let since = requests::optional_time("news_since", request.news_since.as_ref(), &mut violations);
    // Such a list would be empty, and look like good news.
    if since.flatten() > Some(now) {
        violations.add("news_since", "expected a time that is not in the future");
    }
    let (min_measure, news_since) = violations.finish(min_measure.zip(since))?;
    let min_measure = Some(min_measure).filter(|it| *it > Measure::None);
    Ok(ExposureFilter {
        min_measure,
        news_since,
        include_mild: request.include_mild && min_measure.is_none(),
    })
}

impl ExposureExport {
    /// The detail of its audit entry.
    pub(super) fn describe(&self) -> String {
        let least = self
            .filter
            .min_measure
            .map(|it| format!(" of {it} or more"));
        let since = self.filter.news_since.map(|it| format!(" since {it}"));
        let mild = if self.filter.include_mild {
            " with mild arrears"
        } else {
            ""
        };
        format!(
            "exposure{mild}{}{}",
            least.unwrap_or_default(),
            since.unwrap_or_default()
        )
    }

    pub(super) async fn send(self, scanner: Scanner<Part>) -> Result<Part, Status> {
        let context = &scanner.context;
        let started_at = context.now();
        let mut logged = DistinctTags::default();
        let customers = SubjectScan::customers(&context.store, ROWS_PER_STEP);
        let linked = scanner.rows(customers, LinkedDocuments::default(), |_, linked, rows| {
            rows.iter().try_for_each(|row| linked.add(row))?;
            Ok(Vec::new())
        });
        let mut scan = BookScan {
            loans: SubjectScan::loans(&context.store, ROWS_PER_STEP),
            borrowers: AssessedBorrowers::new(linked.await?),
            totals: Totals {
                mild: self.filter.include_mild.then(Total::default),
                ..Totals::default()
            },
        };

        loop {
            let step_context = context.clone();
            let filter = self.filter;
            let step = read_for_stream(move || {
                let found = scan.step(&step_context, filter)?;
                Ok((scan, found))
            });
            let found;
            (scan, found) = step.await?;
            let Some(found) = found else { break };

            self.log(context, &found, &mut logged).await?;
            let exposed_loans = found.into_iter().map(|it| it.row).collect();
            let part = Part {
                exposed_loans,
                ..Part::default()
            };
            scanner.send([part]).await?;
        }

        let totals = scan.totals.finish();
        if self.filter.min_measure.is_none() && self.filter.news_since.is_none() {
            let loans = totals.listed.as_ref().map_or(0, |it| it.loans);
            self.monitor.note_exposure(loans, started_at);
        }
        Ok(Part {
            exposure: Some(totals),
            ..Part::default()
        })
    }

    /// Writes the borrowers of these loans to the look-up log, unless they are in `logged`.
    async fn log(
        &self,
        context: &ReadContext,
        found: &[LoanAtRisk],
        logged: &mut DistinctTags,
    ) -> Result<(), Status> {
        let mut answers: Vec<(SubjectTag, i32)> = Vec::new();
        for loan in found {
            let unlogged = loan.subjects.iter().filter(|tag| logged.insert(**tag));
            answers.extend(unlogged.map(|tag| (*tag, loan.row.result)));
        }
        if answers.is_empty() {
            return Ok(());
        }

        let log = &context.lookup_log;
        if log.state().waiting > MAX_UNLOGGED {
            log.flush().await;
        }
        let texts = (self.purpose.clone(), String::new());
        let subjects = answers.iter().map(|(tag, _)| Some(*tag));
        log.begin(&self.caller, texts, subjects)?
            .answered(context.now(), answers.iter().map(|(_, apply)| *apply));
        Ok(())
    }
}

impl BookScan {
    /// Adds the next loans to the totals, and returns those to list. `None` at the end. Blocks.
    fn step(
        &mut self,
        context: &ReadContext,
        filter: ExposureFilter,
    ) -> Result<Option<Vec<LoanAtRisk>>, LedgerError> {
        let Some(rows) = self.loans.next()? else {
            return Ok(None);
        };
        let reader = ExposureReader::new(context, filter);
        let mut found = Vec::new();
        for (_, value) in rows {
            found.extend(self.add(&reader, &value)?);
        }
        Ok(Some(found))
    }

    fn add(
        &mut self,
        reader: &ExposureReader<'_>,
        value: &[u8],
    ) -> Result<Option<LoanAtRisk>, LedgerError> {
        let PackedLoanRow(loan) = decode_row(value)?;
        if !reader.is_in_book(&loan) {
            return Ok(None);
        }
        let identifiers = loan.borrower();
        let Some(preferred) = identifiers.first() else {
            return Ok(None);
        };
        let totals = &mut self.totals;
        let borrower = preferred.current;
        let balance = loan.latest.balance;

        if loan.latest.status() == LoanStatus::WrittenOff {
            totals.written_off_book.add(borrower, balance);
            let found = reader.assess(&loan, identifiers, &mut self.borrowers)?;
            if found.is_some() {
                totals.written_off.add(borrower, balance);
            }
            return Ok(found);
        }

        totals.book.add(borrower, balance);
        if !preferred.is_document() {
            totals.without_document.add(borrower, balance);
        } else if reader.is_outdated(&loan, preferred) {
            totals.outdated.add(borrower, balance);
        }

        let Some(found) = reader.assess(&loan, identifiers, &mut self.borrowers)? else {
            return Ok(None);
        };
        if found.row.mild {
            totals.mild.get_or_insert_default().add(borrower, balance);
        } else {
            totals.listed.add(borrower, balance);
            let of_measure = totals.measures.entry(found.row.worst_measure).or_default();
            of_measure.add(borrower, balance);
            if found.row.on_time {
                totals.on_time.add(borrower, balance);
            }
        }
        Ok(Some(found))
    }
}
