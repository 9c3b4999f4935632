//! The service for people's reviews on their own node: the queue, their acts, open disputes and the
//! audit log.

pub(super) mod actions;
mod backlog;
mod evaluated;
mod open_disputes;
pub(super) mod pages;
mod queue;

use interlock_engine::ledger::rows::{LocalRow, SealedRow, StoredRow};
use interlock_engine::ledger::{
    CUSTOMERS, Column, Ledger as _, LedgerError, MetaKey, number_key, number_of_key, row,
};
use interlock_engine::replica::{BrakeAnswered, Repeated, Write};
use interlock_types::audit::{AuditHead, AuditHeadRow, AuditRow};
use interlock_wire::v1::review_server::Review;
use interlock_wire::{Violations, v1};
use prost::Message;
use tonic::{Request as Call, Response};

pub(crate) use self::evaluated::EvaluatedDisputes;
use crate::borrower::{Borrower, Names};
use crate::queries::journal_stream::Messages;
use crate::requests::person;
use crate::responses::stored_time;
use crate::write::Submission;
use crate::{
    ReadContext, Reply, WriteContext, deref_to_read_context, read_store, requests, responses,
    warning,
};
use pages::{ANY_PAGE, MAX_SCANNED, acts_page, page};

/// The `Review` service.
#[derive(Clone)]
pub(crate) struct ReviewService {
    pub write: WriteContext,
}

deref_to_read_context!(ReviewService);

#[tonic::async_trait]
impl Review for ReviewService {
    async fn list_queue(&self, call: Call<v1::ListQueueRequest>) -> Reply<v1::ListQueueResponse> {
        self.queue(call.get_ref()).await.map(Response::new)
    }

    async fn confirm(&self, call: Call<v1::ConfirmRequest>) -> Reply<v1::ActResponse> {
        self.act(call).await
    }

    async fn refuse(&self, call: Call<v1::RefuseRequest>) -> Reply<v1::ActResponse> {
        self.act(call).await
    }

    async fn exempt(&self, call: Call<v1::ExemptRequest>) -> Reply<v1::ActResponse> {
        self.act(call).await
    }

    async fn r#override(&self, call: Call<v1::OverrideRequest>) -> Reply<v1::ActResponse> {
        self.act(call).await
    }

    async fn lift(&self, call: Call<v1::LiftRequest>) -> Reply<v1::ActResponse> {
        self.act(call).await
    }

    async fn list_local(&self, call: Call<v1::ListLocalRequest>) -> Reply<v1::ListLocalResponse> {
        let mut request = call.into_inner();
        let (limit, page) = page(request.limit, &request.page, ANY_PAGE)?;
        let filtered_by_borrower = request.borrower.is_some();
        if request.subject.is_empty() && !filtered_by_borrower {
            return Ok(Response::new(
                read_store(self, move |this| this.local_acts(limit, &page)).await?,
            ));
        }
        let mut violations = Violations::default();
        let resolver = self
            .resolver(Names::of_tag(&request.subject, request.borrower.as_ref()))
            .await?;
        let borrower =
            resolver.tag_or_borrower(&request.subject, request.borrower.as_mut(), &mut violations);
        let borrower = violations.finish(borrower)?;
        let subjects = read_store(self, move |this| this.local_of(&borrower))
            .await?
            .into_iter()
            .collect();
        Ok(Response::new(v1::ListLocalResponse {
            subjects,
            next_page: String::new(),
            filtered_by_borrower,
        }))
    }

    async fn list_disputes(
        &self,
        call: Call<v1::ListDisputesRequest>,
    ) -> Reply<v1::ListDisputesResponse> {
        let is_current = self.write.refresh_disputes().await;
        if !is_current {
            warning::note_incomplete(v1::DiagnosticCode::CounterDisputesMissing);
        }
        Ok(Response::new(self.disputes(call.get_ref()).await?))
    }

    async fn list_audit(&self, call: Call<v1::ListAuditRequest>) -> Reply<v1::ListAuditResponse> {
        let request = call.into_inner();
        let (limit, _) = page(request.limit, "", ANY_PAGE)?;
        let listed = read_store(self, move |this| this.audit(request.from.max(1), limit)).await?;
        Ok(Response::new(listed))
    }

    async fn answer_brake(
        &self,
        call: Call<v1::AnswerBrakeRequest>,
    ) -> Reply<v1::AnswerBrakeResponse> {
        let (origin, mut request) = self.accept(call)?;
        let mut violations = Violations::default();
        requests::idempotency_key(&request.idempotency_key, &mut violations);
        let person = person::required(&request.by, &request.why, &origin, &mut violations);
        let person = violations.finish(person)?;
        let key = std::mem::take(&mut request.idempotency_key);
        let write = if request.let_through {
            Write::ReleaseBrake
        } else {
            Write::KeepBraked
        };
        let key = requests::idempotency(&self.peppers, origin.method.name(), key, &request);
        let (done, _) = self
            .write
            .commit::<BrakeAnswered>(&origin, Submission::new(write, Some(person), key))
            .await?;
        Ok(Response::new(v1::AnswerBrakeResponse {
            audit: done.audit,
            subjects: done.subjects,
            repeated_request: done.repeated == Repeated::Yes,
        }))
    }

    type ListLookupsStream = Messages<v1::ListLookupsResponse>;

    async fn list_lookups(
        &self,
        call: Call<v1::ListLookupsRequest>,
    ) -> Reply<Self::ListLookupsStream> {
        Ok(Response::new(self.logged_lookups(call.into_inner()).await?))
    }
}

impl ReviewService {
    /// The manual actions that apply to a person, if there are any.
    fn local_of(&self, borrower: &Borrower) -> Result<Option<v1::LocalPart>, LedgerError> {
        let profile = self.profile(borrower)?;
        let acts = self.decide(borrower, &profile, self.now()).actions();
        if acts.is_empty() {
            return Ok(None);
        }

        let stored = profile
            .tags
            .iter()
            .find(|rows| rows.local.as_deref().is_some_and(LocalRow::has_acts));
        Ok(stored.map(|rows| v1::LocalPart {
            subject: rows.tag.to_vec(),
            acts,
            customers: Vec::new(),
        }))
    }

    fn local_acts(&self, limit: usize, from: &[u8]) -> Result<v1::ListLocalResponse, LedgerError> {
        let rows = self
            .store
            .range(Column::Local, from, CUSTOMERS, MAX_SCANNED)?;
        acts_page(&rows, limit)
    }

    fn audit(&self, from: u64, limit: usize) -> Result<v1::ListAuditResponse, LedgerError> {
        let head = self.audit_head()?;
        Ok(v1::ListAuditResponse {
            entries: self.audit_entries(from, limit)?,
            head_number: head.number,
            head_hash: head.hash.to_vec(),
        })
    }
}

impl ReadContext {
    /// The last entry of the audit log. Blocks.
    pub(super) fn audit_head(&self) -> Result<AuditHead, LedgerError> {
        let head = row::<AuditHeadRow>(&self.store, MetaKey::AuditHead.bytes())?;
        Ok(AuditHead::of_row(head.as_ref()))
    }

    /// At most `limit` entries of the audit log, from the number `from` on. Blocks.
    pub(super) fn audit_entries(
        &self,
        from: u64,
        limit: usize,
    ) -> Result<Vec<v1::AuditEntry>, LedgerError> {
        let rows = self
            .store
            .range_from(Column::Audit, &number_key(from), limit)?;
        let entries = rows.iter().map(|(key, value)| audit_entry(key, value));
        Ok(entries.collect())
    }
}

/// An entry of the audit log as it is stored. One that was tampered with is returned too, so that
/// readers can see it.
pub fn audit_entry(key: &[u8], value: &[u8]) -> v1::AuditEntry {
    let (hash, entry) = match <SealedRow as StoredRow>::decode(value) {
        Ok(sealed) => (sealed.hash.to_vec(), sealed.entry),
        Err(_) => (Vec::new(), value.to_vec()),
    };
    let row = <AuditRow as Message>::decode(entry.as_slice()).unwrap_or_default();
    let facts = row.facts();

    let at = if row.number > 0 {
        stored_time(row.at)
    } else {
        None
    };

    v1::AuditEntry {
        person: row.person.unwrap_or_default(),
        measure: facts
            .measure
            .map(|it| responses::measure_number(interlock_engine::ledger::rows::measure(it))),
        until: facts.until.and_then(stored_time),
        ended_at: facts.ended_at.and_then(stored_time),
        approval: facts.approval.unwrap_or_default(),
        statement: facts.statement,
        import_id: facts.import.unwrap_or_default(),
        file: facts.file.map(|file| v1::AuditedFile {
            name: file.name,
            digest: file.digest,
            items: file.items,
            changes: file.changes,
            refused: file.refused,
        }),
        group: facts.group,
        requested: facts.requested,
        withdrawn: facts.withdrawn,
        effect: facts.effect.as_ref().map(crate::responses::effect::to_wire),
        approved_by: facts.approved_by.unwrap_or_default(),
        assignment: facts
            .assignment
            .and_then(|bytes| Message::decode(bytes.as_slice()).ok()),
        number: number_of_key(key).unwrap_or_default(),
        at,
        by: row.by,
        uid: row.uid,
        act: row.act,
        subject: row.subject,
        customers: Vec::new(),
        detail: row.detail,
        why: row.why,
        previous: row.previous,
        entry,
        hash,
    }
}
