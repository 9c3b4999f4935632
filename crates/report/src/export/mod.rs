//! Exports of decisions, flags, loans, checks and the logs, written row by row as they arrive.

mod columns;
mod spreadsheet;

pub use columns::act_name;
pub use spreadsheet::as_text;

use std::io::{self, Write};

use interlock_client::{Client, Error, Language, v1};
use interlock_i18n::Message;
use serde::{Serialize, Serializer};

use self::columns::{
    AUDIT, CHECKS, CUSTOMERS, Column, DECISIONS, EXPOSURE, FLAGS, LOOKUPS, STALE_LOANS,
    UNFILTERED_AUDIT_COLUMNS,
};
use self::spreadsheet::Spreadsheet;
use crate::Source;
use crate::source::Parts;

/// The most data rows that Excel reads; it drops the rest.
pub const MAX_EXCEL_ROWS: u64 = 1_048_575;

/// What to export.
#[derive(Debug, Clone)]
pub enum Request {
    /// Current decisions, by tag or by customer.
    Decisions(v1::ExportDecisionsRequest),
    /// This member's flags.
    Flags(v1::ExportFlagsRequest),
    /// This member's unpaid loans that need a new report.
    StaleLoans(v1::ExportStaleLoansRequest),
    /// This member's application checks.
    Checks(v1::ExportChecksRequest),
    /// This member's loans at risk.
    Exposure(v1::ExportExposureRequest),
    /// The audit log.
    Audit(v1::ExportAuditRequest),
    /// The look-up log.
    Lookups(v1::ExportLookupsRequest),
}

/// How rows are written. Both formats have the same field names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// CSV for spreadsheets, with times in the node's time zone.
    Csv,
    /// One JSON object per line, with exact text and times in UTC.
    JsonLines,
}

/// Why an export is incomplete. Discard what was written.
#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    /// The node or the connection failed.
    #[error(transparent)]
    Node(#[from] Error),
    /// The output failed.
    #[error(transparent)]
    Write(#[from] io::Error),
}

/// An export that the node has audited and started.
#[derive(Debug)]
pub struct Export {
    request: Request,
    parts: Parts<v1::ExportResponse>,
    /// The language of CSV titles and terms, unless they are API names.
    translation: Option<Language>,
}

impl Export {
    /// Starts an export.
    ///
    /// # Errors
    /// When the node cannot be reached or refuses.
    pub async fn start(client: &Client, request: Request) -> Result<Self, Error> {
        let parts = match &request {
            Request::Decisions(request) => Parts::open(client, request).await,
            Request::Flags(request) => Parts::open(client, request).await,
            Request::StaleLoans(request) => Parts::open(client, request).await,
            Request::Checks(request) => Parts::open(client, request).await,
            Request::Exposure(request) => Parts::open(client, request).await,
            Request::Audit(request) => Parts::open(client, request).await,
            Request::Lookups(request) => Parts::open(client, request).await,
        }?;
        Ok(Self {
            request,
            parts,
            translation: None,
        })
    }

    /// Translates the titles and terms of a CSV file. English keeps the API's names.
    #[must_use]
    pub fn in_language(self, language: Language) -> Self {
        Self {
            translation: (language != Language::English).then_some(language),
            ..self
        }
    }

    /// The node and its state. Check it again after [`Self::write`]: the node may have become degraded.
    pub const fn source(&self) -> &Source {
        &self.parts.source
    }

    /// [`Source::unheard`], if the rows depend on what other members report.
    pub fn unheard(&self) -> Option<Message> {
        let has_measures = matches!(self.request, Request::Decisions(_) | Request::Exposure(_));
        self.source().unheard().filter(|_| has_measures)
    }

    /// Writes all rows, and returns their number. Only one message is in memory at a time.
    ///
    /// # Errors
    /// [`ExportError`].
    pub async fn write(&mut self, format: Format, out: impl Write) -> Result<u64, ExportError> {
        match &self.request {
            Request::Decisions(request) => {
                let columns = if request.customers {
                    CUSTOMERS
                } else {
                    DECISIONS
                };
                self.write_rows(format, out, &columns.concat(), |part| part.decisions)
                    .await
            }
            Request::Flags(_) => self.write_rows(format, out, FLAGS, |part| part.flags).await,
            Request::StaleLoans(_) => {
                self.write_rows(format, out, STALE_LOANS, |part| part.stale_loans)
                    .await
            }
            Request::Checks(_) => {
                self.write_rows(format, out, CHECKS, |part| part.checks)
                    .await
            }
            Request::Exposure(_) => {
                self.write_rows(format, out, EXPOSURE, |part| part.exposed_loans)
                    .await
            }
            Request::Audit(request) => {
                let columns = if request.filter.is_some() {
                    AUDIT
                } else {
                    &AUDIT[..UNFILTERED_AUDIT_COLUMNS]
                };
                self.write_rows(format, out, columns, |part| part.audit)
                    .await
            }
            Request::Lookups(_) => {
                self.write_rows(format, out, LOOKUPS, |part| part.lookups)
                    .await
            }
        }
    }

    async fn write_rows<M, R: From<M>>(
        &mut self,
        format: Format,
        mut out: impl Write,
        columns: &[Column<R>],
        items: fn(v1::ExportResponse) -> Vec<M>,
    ) -> Result<u64, ExportError> {
        let source = self.source().clone();
        let mut sink = match format {
            Format::Csv => {
                let titles = columns.iter().map(|(title, _)| *title);
                Sink::Csv(Box::new(Spreadsheet::new(
                    &mut out,
                    titles,
                    &source,
                    self.translation,
                )?))
            }
            Format::JsonLines => Sink::JsonLines(&mut out),
        };
        let mut count = 0;
        while let Some(part) = self.parts.next().await? {
            for row in items(part).into_iter().map(R::from) {
                sink.write(columns, &row)?;
                count += 1;
            }
        }
        match sink {
            Sink::Csv(mut sheet) => sheet.flush(),
            Sink::JsonLines(out) => out.flush(),
        }?;
        Ok(count)
    }
}

/// Serialises loans at risk with the fields that their export has.
pub(crate) fn serialize_exposed<S: Serializer>(
    loans: &[v1::ExposedLoan],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(loans.iter().map(|loan| Object(EXPOSURE, loan)))
}

enum Sink<'a, W: Write> {
    Csv(Box<Spreadsheet<'a, W>>),
    JsonLines(W),
}

impl<W: Write> Sink<'_, W> {
    fn write<R>(&mut self, columns: &[Column<R>], row: &R) -> io::Result<()> {
        match self {
            Self::Csv(sheet) => sheet.write(columns.iter().map(|(_, value)| value(row))),
            Self::JsonLines(out) => {
                serde_json::to_writer(&mut *out, &Object(columns, row))?;
                out.write_all(b"\n")
            }
        }
    }
}

struct Object<'a, R>(&'a [Column<R>], &'a R);

impl<R> Serialize for Object<'_, R> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(name, value)| (name, value(self.1))))
    }
}
