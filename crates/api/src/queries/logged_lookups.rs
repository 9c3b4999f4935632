//! Which look-ups are logged, and `ListLookups`, which reads the log.

use std::iter::once;

use interlock_engine::ledger::LedgerError;
use interlock_node::access::Caller;
use interlock_node::storage::lookup_log::{PendingLookup, RequiredField};
use interlock_record::{SubjectTag, Time};
use interlock_wire::sibling::ReadLookupsRequest;
use interlock_wire::{ErrorReason, Violations, refusal, v1};
use tonic::Status;

use super::journal_stream::{MAX_WAITING, MessageSender, stream};
use super::merged_lookups::MergedLookups;
use crate::borrower::{Applicant, Names, Resolver};
use crate::queries::journal_stream::Messages;
use crate::{ReadContext, read_for_stream, requests};

/// The longest text that says what a look-up is for, in bytes.
const MAX_PURPOSE_BYTES: usize = 64;
/// The longest reference of a borrower's consent, in bytes.
const MAX_CONSENT_BYTES: usize = 128;
/// The most purposes in a filter.
const MAX_PURPOSES: usize = 16;

impl Resolver {
    /// Validates a purpose and a consent reference.
    pub(crate) fn check_lookup_texts(
        &self,
        (purpose, consent): &(String, String),
        required: &[RequiredField],
    ) -> Result<(), Status> {
        let mut violations = Violations::default();
        for (field, text, kind, most) in [
            (
                "purpose",
                purpose,
                RequiredField::Purpose,
                MAX_PURPOSE_BYTES,
            ),
            (
                "consent",
                consent,
                RequiredField::Consent,
                MAX_CONSENT_BYTES,
            ),
        ] {
            if text.is_empty() && required.contains(&kind) {
                violations.add(
                    field,
                    "required, since this node logs who is looked up and why",
                );
            }
            if text.len() > most {
                violations.add(
                    field,
                    format!("expected at most {most} bytes, got {}", text.len()),
                );
            }
        }

        requests::free_text(self.country, "purpose", purpose, &mut violations);
        self.check_foreign("purpose", purpose, None, &mut violations);
        self.check_text("consent", consent, &mut violations);
        violations.finish(Some(()))
    }
}

impl ReadContext {
    /// Finds room in the log for a look-up that is about to be answered.
    ///
    /// # Errors
    /// When it does not say what it must, or there is no room and the log must be complete.
    pub(crate) fn log_lookup(
        &self,
        resolver: &Resolver,
        texts: (String, String),
        people: &[Applicant],
    ) -> Result<PendingLookup, Status> {
        resolver.check_lookup_texts(&texts, self.lookup_log.required())?;
        let subjects = people
            .iter()
            .flat_map(|person| &person.entries)
            .map(|entry| entry.tag);
        self.lookup_log.begin(&Caller::require()?, texts, subjects)
    }

    /// The look-ups of the log that a request asks for.
    ///
    /// # Errors
    /// When it is malformed.
    pub(crate) async fn logged_lookups(
        &self,
        mut request: v1::ListLookupsRequest,
    ) -> Result<Messages<v1::ListLookupsResponse>, Status> {
        let mut violations = Violations::default();
        let from = requests::optional_time("from", request.from.as_ref(), &mut violations);
        let to = requests::optional_time("to", request.to.as_ref(), &mut violations);

        let filtered_by_borrower = request.borrower.is_some();
        let mut borrower = None;
        if filtered_by_borrower || !request.subject.is_empty() {
            let resolver = self
                .resolver(Names::of_tag(&request.subject, request.borrower.as_ref()))
                .await?;
            borrower = resolver.tag_or_borrower(
                &request.subject,
                request.borrower.as_mut(),
                &mut violations,
            );
        }

        let filter = request.filter.take();
        if filter
            .as_ref()
            .is_some_and(|it| it.purposes.len() > MAX_PURPOSES)
        {
            violations.add(
                "filter.purposes",
                format!("expected at most {MAX_PURPOSES}"),
            );
        }
        let (from, to) = violations.finish(from.zip(to))?;

        let subjects = match borrower {
            Some(borrower) => self
                .with_customer(borrower)
                .await?
                .tags()
                .map(|tag| tag.0.to_vec())
                .collect(),
            None => Vec::new(),
        };
        let from = from.map(Time::micros);
        let to = to.map(Time::micros);
        let request = ReadLookupsRequest {
            from,
            to,
            subjects,
            with_since: false,
        };
        let logs = self.merged_lookups(request).await?;

        let this = self.clone();
        Ok(stream(MAX_WAITING, async move |sender| {
            // The first message confirms that the filter `borrower` is applied, even if nothing matches.
            if filtered_by_borrower {
                let first = v1::ListLookupsResponse {
                    filtered_by_borrower,
                    ..Default::default()
                };
                sender.send(Ok(first)).await.ok()?;
            }
            send(&this, logs, filter, filtered_by_borrower, &sender)
                .await
                .err()
        }))
    }
}

/// The same for an explanation or a notice, whose purpose and consent are always optional.
///
/// # Errors
/// When either is invalid, or there is no room and the log must be complete.
pub(crate) fn log_explanation(
    context: &ReadContext,
    resolver: &Resolver,
    texts: (String, String),
    subject: SubjectTag,
) -> Result<PendingLookup, Status> {
    resolver.check_lookup_texts(&texts, &[])?;
    context
        .lookup_log
        .begin(&Caller::require()?, texts, once(Some(subject)))
}

/// The look-ups that match a filter, with their customers. Blocks.
fn select(
    context: &ReadContext,
    mut lookups: Vec<v1::LoggedLookup>,
    filter: &v1::LookupFilter,
) -> Result<Vec<v1::LoggedLookup>, LedgerError> {
    let caller = filter.caller.to_lowercase();
    let purposes: Vec<_> = filter.purposes.iter().map(|it| it.to_lowercase()).collect();
    lookups.retain(|it| {
        let purpose = it.purpose.to_lowercase();
        it.caller.to_lowercase().contains(&caller)
            && (purposes.is_empty() || purposes.iter().any(|part| purpose.contains(part)))
    });
    for lookup in &mut lookups {
        if let Some(subject) = SubjectTag::from_slice(&lookup.subject) {
            lookup.customers = context.references(subject)?;
        }
    }
    Ok(lookups)
}

async fn send(
    context: &ReadContext,
    mut logs: MergedLookups,
    filter: Option<v1::LookupFilter>,
    filtered_by_borrower: bool,
    sender: &MessageSender<v1::ListLookupsResponse>,
) -> Result<(), Status> {
    let mut more = true;
    while more {
        let lookups = logs.next().await?;
        more = lookups.is_some();

        // Missing nodes are named at once, because a client may read only the first page.
        let missing_nodes = std::mem::take(&mut logs.coverage.missing_nodes);
        let mut lookups = lookups.unwrap_or_default();
        let has_news = !lookups.is_empty() || !missing_nodes.is_empty();
        // A part is sent even if the filter empties it, so that the client does not time out.
        if let Some(filter) = filter.clone() {
            let context = context.clone();
            lookups = read_for_stream(move || select(&context, lookups, &filter)).await?;
        }

        let part = v1::ListLookupsResponse {
            lookups,
            filtered_by_borrower,
            missing_nodes,
        };
        if sender.is_closed() || (has_news && sender.send(Ok(part)).await.is_err()) {
            return Ok(());
        }
    }

    let Some(first) = logs.damaged else {
        return Ok(());
    };
    let why =
        format!("all look-ups were sent but those in damaged parts of the log, first in {first}");
    Err(refusal(ErrorReason::StoreFailed, why))
}
