//! Which look-ups are logged, and `ListLookups`, which reads the log.

use std::iter::once;
use std::path::PathBuf;

use interlock_engine::ledger::LedgerFault;
use interlock_record::{Measure, SubjectTag, Time, unhex};
use interlock_wire::{Violations, refusal, timestamp, v1};
use tokio_stream::Stream;
use tonic::{Code, Status};

use super::borrower::{Applicant, Names, Resolver};
use super::journal_stream::{MAX_WAITING, MessageSender, stream};
use super::{Services, read_for_stream, requests, responses};
use crate::access::Caller;
use crate::lookup_log::{LogLine, LogQuery, LogReader, PendingLookup, RequiredField};

/// The longest text that says what a look-up is for, in bytes.
const MAX_PURPOSE_BYTES: usize = 64;
/// The longest reference of a borrower's consent, in bytes.
const MAX_CONSENT_BYTES: usize = 128;

impl Services {
    /// Finds room in the log for a look-up that is about to be answered.
    ///
    /// # Errors
    /// When it does not say what it must, or there is no room and the log must be complete.
    pub(super) fn log_lookup(
        &self,
        resolver: &Resolver,
        texts: (String, String),
        people: &[Applicant],
    ) -> Result<PendingLookup, Status> {
        self.check_lookup_texts(resolver, &texts, self.lookup_log.required())?;
        let subjects = people.iter().flat_map(|person| &person.entries).map(|entry| entry.tag);
        self.lookup_log.begin(&Caller::require()?, texts, subjects)
    }

    /// The same for an explanation or a notice, which shows the decision too.
    ///
    /// # Errors
    /// When there is no room and the log must be complete.
    pub(super) fn log_explanation(&self, subject: SubjectTag) -> Result<PendingLookup, Status> {
        self.lookup_log.begin(&Caller::require()?, Default::default(), once(Some(subject)))
    }

    /// Validates a purpose and a consent reference, if look-ups are logged.
    pub(super) fn check_lookup_texts(
        &self,
        resolver: &Resolver,
        (purpose, consent): &(String, String),
        required: &[RequiredField],
    ) -> Result<(), Status> {
        if !self.lookup_log.is_on() {
            return Ok(());
        }
        let mut violations = Violations::default();
        for (field, text, kind, most) in [
            ("purpose", purpose, RequiredField::Purpose, MAX_PURPOSE_BYTES),
            ("consent", consent, RequiredField::Consent, MAX_CONSENT_BYTES),
        ] {
            if text.is_empty() && required.contains(&kind) {
                violations.add(field, "required, since this node logs who is looked up and why");
            }
            if text.len() > most {
                violations.add(field, format!("expected at most {most} bytes, got {}", text.len()));
            }
        }
        requests::free_text("purpose".into(), purpose, &mut violations);
        resolver.check_text("consent", consent, &mut violations);
        violations.finish(Some(())).map_err(|e| *e)
    }

    /// The look-ups of the log that a request asks for.
    ///
    /// # Errors
    /// When it is malformed, or there is no log.
    pub(super) async fn logged_lookups(
        &self,
        mut request: v1::ListLookupsRequest,
    ) -> Result<impl Stream<Item = Result<v1::ListLookupsResponse, Status>> + Send + use<>, Status>
    {
        let mut violations = Violations::default();
        let from = requests::optional_time("from", request.from.as_ref(), &mut violations);
        let to = requests::optional_time("to", request.to.as_ref(), &mut violations);
        let filtered_by_borrower = request.borrower.is_some();
        let mut borrower = None;
        if filtered_by_borrower || !request.subject.is_empty() {
            let resolver =
                self.resolver(Names::of_tag(&request.subject, request.borrower.as_ref())).await?;
            borrower = resolver.tag_or_borrower(
                &request.subject,
                request.borrower.as_mut(),
                &mut violations,
            );
        }
        let (from, to) = violations.finish(from.zip(to)).map_err(|e| *e)?;
        let subjects = match borrower {
            Some(borrower) => self.with_customer(borrower).await?.tags().collect(),
            None => Vec::new(),
        };
        let directory = self.lookup_log.directory().ok_or_else(|| {
            let why =
                "this node does not log look-ups: set `log` under [lookups] in its configuration";
            refusal(Code::FailedPrecondition, "NO_LOOKUP_LOG", why)
        })?;
        let (from, to) = (from.unwrap_or(Time::MIN), to.unwrap_or(Time::MAX));
        let (query, log) = (LogQuery { from, to, subjects }, self.lookup_log.clone());
        Ok(stream(MAX_WAITING, async move |sender| {
            if filtered_by_borrower {
                let first = v1::ListLookupsResponse { filtered_by_borrower, ..Default::default() };
                sender.send(Ok(first)).await.ok()?;
            }
            log.flush().await;
            send(directory, query, filtered_by_borrower, &sender).await.err()
        }))
    }
}

async fn send(
    directory: PathBuf,
    query: LogQuery,
    filtered_by_borrower: bool,
    sender: &MessageSender<v1::ListLookupsResponse>,
) -> Result<(), Status> {
    let mut reader = read(move || LogReader::open(directory, query)).await?;
    let mut more = true;
    while more {
        let lookups;
        (reader, lookups, more) = read(move || {
            let mut lookups = Vec::new();
            let more = reader.next(|at, line| lookups.push(logged_lookup(at, &line)))?;
            Ok((reader, lookups, more))
        })
        .await?;
        let part = v1::ListLookupsResponse { lookups, filtered_by_borrower, ..Default::default() };
        if !part.lookups.is_empty() && sender.send(Ok(part)).await.is_err() {
            return Ok(());
        }
    }
    match reader.damaged().first() {
        None => Ok(()),
        Some(first) => {
            tracing::error!(damaged = ?reader.damaged(), "parts of the log of look-ups cannot be read");
            let why = format!(
                "all look-ups were sent but those in damaged parts of the log, first in {first}"
            );
            Err(refusal(Code::Internal, "STORE_FAILED", why))
        }
    }
}

/// Reads files on a thread that may wait for the disk.
pub(super) async fn read<T: Send + 'static>(
    work: impl FnOnce() -> std::io::Result<T> + Send + 'static,
) -> Result<T, Status> {
    let read = read_for_stream(move || Ok::<_, LedgerFault>(work())).await?;
    read.map_err(|error| {
        tracing::error!(%error, "cannot read the log of look-ups");
        refusal(
            Code::Internal,
            "STORE_FAILED",
            "the log of look-ups cannot be read, see the node's log",
        )
    })
}

pub(super) fn logged_lookup(at: Time, line: &LogLine<'_>) -> v1::LoggedLookup {
    let apply = line.apply.parse::<Measure>().unwrap_or(Measure::None);
    v1::LoggedLookup {
        at: Some(timestamp(at)),
        caller: line.caller.to_string(),
        purpose: line.purpose.to_string(),
        consent: line.consent.to_string(),
        subject: unhex(&line.subject).unwrap_or_default(),
        apply: responses::measure_number(apply),
    }
}
