//! The service for people's reviews on their own node: the queue, their acts, open disputes and the
//! audit log.

mod actions;
mod pages;

use std::pin::Pin;

use interlock_engine::ledger::rows::{
    AuditHeadRow, AuditRow, DecisionRow, DisputeRow, LocalRow, QueueRow, ScopeRow, SealedRow,
    StoredRow, measure,
};
use interlock_engine::ledger::{
    CUSTOMERS, Column, KEYS_END, Ledger as _, LedgerFault, MetaKey, number_key, number_of_key,
    timer_of_key,
};
use interlock_engine::local::{Act, ActKind, AuditHead};
use interlock_engine::replica::{Repeated, subject_evidence};
use interlock_engine::timeline::{Setting, View, explain};
use interlock_record::{Measure, SubjectTag, Time};
use interlock_wire::v1::review_server::Review;
use interlock_wire::{Violations, time, timestamp, v1};
use prost::Message;
use prost_types::Timestamp;
use tokio_stream::Stream;
use tonic::{Request as Call, Response, Status};

use super::borrower::{Borrower, Names, Timing};
use super::{Reply, Services, decode_row, not_queued, person, read_store, requests, responses};
use crate::writer::BrakeAnswerRequest;
use pages::{ANY_PAGE, MAX_SCANNED, QUEUE_PAGE, acts_page, next_page, page, weightiest};

#[tonic::async_trait]
impl Review for Services {
    async fn list_queue(&self, call: Call<v1::ListQueueRequest>) -> Reply<v1::ListQueueResponse> {
        let request = call.get_ref();
        let (limit, page) = page(request.limit, &request.page, QUEUE_PAGE).map_err(|e| *e)?;
        let this = self.clone();
        let listed = read_store(move || this.queue(limit, &page, this.now())).await?;
        Ok(Response::new(listed))
    }

    async fn confirm(&self, call: Call<v1::ConfirmRequest>) -> Reply<v1::ActResponse> {
        let origin = person::origin(&call)?;
        let request = call.into_inner();
        let act = |request: &v1::ConfirmRequest, violations: &mut Violations| {
            let seen = seen(request.measure, request.since.as_ref(), violations);
            seen.map(|(measure, seen_since)| Act::Confirm { measure, seen_since })
        };
        self.act("Confirm", request, &origin, act).await
    }

    async fn refuse(&self, call: Call<v1::RefuseRequest>) -> Reply<v1::ActResponse> {
        let origin = person::origin(&call)?;
        let request = call.into_inner();
        let act = |request: &v1::RefuseRequest, violations: &mut Violations| {
            let seen = seen(request.measure, request.since.as_ref(), violations);
            seen.map(|(measure, seen_since)| Act::Refuse { measure, seen_since })
        };
        self.act("Refuse", request, &origin, act).await
    }

    async fn exempt(&self, call: Call<v1::ExemptRequest>) -> Reply<v1::ActResponse> {
        let origin = person::origin(&call)?;
        let request = call.into_inner();
        let act = |request: &v1::ExemptRequest, violations: &mut Violations| {
            let greatest = requests::measure("greatest".into(), request.greatest, violations);
            let until = required_time("until", request.until.as_ref(), violations);
            Some(Act::Exempt { greatest: greatest?, until: until? })
        };
        self.act("Exempt", request, &origin, act).await
    }

    async fn r#override(&self, call: Call<v1::OverrideRequest>) -> Reply<v1::ActResponse> {
        let origin = person::origin(&call)?;
        let request = call.into_inner();
        let act = |request: &v1::OverrideRequest, violations: &mut Violations| {
            let measure = requests::measure("measure".into(), request.measure, violations);
            let until = required_time("until", request.until.as_ref(), violations);
            Some(Act::Override { measure: measure?, until: until? })
        };
        self.act("Override", request, &origin, act).await
    }

    async fn lift(&self, call: Call<v1::LiftRequest>) -> Reply<v1::ActResponse> {
        let origin = person::origin(&call)?;
        let request = call.into_inner();
        let act = |request: &v1::LiftRequest, violations: &mut Violations| {
            let kind = match request.kind() {
                v1::ActKind::Exemption => Ok(ActKind::Exemption),
                v1::ActKind::Override => Ok(ActKind::Override),
                v1::ActKind::Confirmation => Ok(ActKind::Confirmation),
                v1::ActKind::Refusal => Ok(ActKind::Refusal),
                v1::ActKind::Unspecified => Err("expected a kind of act"),
            };
            violations.check("kind", kind).map(Act::Lift)
        };
        self.act("Lift", request, &origin, act).await
    }

    async fn list_local(&self, call: Call<v1::ListLocalRequest>) -> Reply<v1::ListLocalResponse> {
        let mut request = call.into_inner();
        let (limit, page) = page(request.limit, &request.page, ANY_PAGE).map_err(|e| *e)?;
        let this = self.clone();
        let filtered_by_borrower = request.borrower.is_some();
        if request.subject.is_empty() && !filtered_by_borrower {
            return Ok(Response::new(read_store(move || this.local_acts(limit, &page)).await?));
        }
        let mut violations = Violations::default();
        let resolver =
            self.resolver(Names::of_tag(&request.subject, request.borrower.as_ref())).await?;
        let borrower =
            resolver.tag_or_borrower(&request.subject, request.borrower.as_mut(), &mut violations);
        let borrower = violations.finish(borrower).map_err(|e| *e)?;
        let subjects = read_store(move || this.local_of(&borrower)).await?.into_iter().collect();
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
        let request = call.into_inner();
        let (limit, page) = page(request.limit, &request.page, ANY_PAGE).map_err(|e| *e)?;
        let this = self.clone();
        let own_only = request.own_only;
        let listed = read_store(move || this.disputes(own_only, limit, &page, this.now())).await?;
        Ok(Response::new(listed))
    }

    async fn list_audit(&self, call: Call<v1::ListAuditRequest>) -> Reply<v1::ListAuditResponse> {
        let request = call.into_inner();
        let (limit, _) = page(request.limit, "", ANY_PAGE).map_err(|e| *e)?;
        let this = self.clone();
        let listed = read_store(move || this.audit(request.from.max(1), limit)).await?;
        Ok(Response::new(listed))
    }

    async fn answer_brake(
        &self,
        call: Call<v1::AnswerBrakeRequest>,
    ) -> Reply<v1::AnswerBrakeResponse> {
        let origin = person::origin(&call)?;
        let mut request = call.into_inner();
        let mut violations = Violations::default();
        requests::idempotency_key(&request.idempotency_key, &mut violations);
        let person = person::required(&request.by, &request.why, &origin, &mut violations);
        let person = violations.finish(person).map_err(|e| *e)?;
        let key = std::mem::take(&mut request.idempotency_key);
        let answer = BrakeAnswerRequest {
            lets_through: request.let_through,
            person,
            request: requests::idempotency(&self.peppers, "AnswerBrake", key, &request),
        };
        let done = self.writer.answer_brake(answer).await.map_err(not_queued)?;
        let done = done.map_err(|refused| responses::act_refused(&refused))?;
        Ok(Response::new(v1::AnswerBrakeResponse {
            audit: done.audit,
            subjects: done.subjects,
            repeated_request: done.repeated == Repeated::Yes,
        }))
    }

    type ListLookupsStream =
        Pin<Box<dyn Stream<Item = Result<v1::ListLookupsResponse, Status>> + Send>>;

    async fn list_lookups(
        &self,
        call: Call<v1::ListLookupsRequest>,
    ) -> Reply<Self::ListLookupsStream> {
        Ok(Response::new(Box::pin(self.logged_lookups(call.into_inner()).await?)))
    }
}

/// What a person saw who confirms or refuses: the measure, and since when it was announced.
fn seen(
    measure: i32,
    since: Option<&Timestamp>,
    violations: &mut Violations,
) -> Option<(Measure, Option<Time>)> {
    let measure = requests::measure("measure".into(), measure, violations);
    let since = requests::optional_time("since", since, violations);
    Some((measure?, since?))
}

fn required_time(field: &str, at: Option<&Timestamp>, violations: &mut Violations) -> Option<Time> {
    match at {
        None => {
            violations.add(field, "required, but not given");
            None
        }
        Some(at) => violations.check(field, time(at)),
    }
}

impl Services {
    fn queue(
        &self,
        limit: usize,
        from: &[u8],
        at: Time,
    ) -> Result<v1::ListQueueResponse, LedgerFault> {
        let rows = self.store.range_from(Column::Queue, from, limit)?;
        let next_page = next_page(rows.last().map(|(key, _)| key), rows.len(), limit);
        let mut items = Vec::with_capacity(rows.len());
        for (key, value) in rows {
            let Some((since, subject)) = timer_of_key(&key) else { continue };
            let measure = measure(decode_row::<QueueRow>(&value)?.measure);
            items.extend(self.queue_item(subject, measure, since, at)?);
        }
        Ok(v1::ListQueueResponse { items, next_page, as_of: Some(timestamp(at)) })
    }

    /// `None` if manual actions have settled the measure for every customer with this tag.
    fn queue_item(
        &self,
        subject: SubjectTag,
        measure: Measure,
        since: Time,
        at: Time,
    ) -> Result<Option<v1::QueueItem>, LedgerFault> {
        let charters = self.charters.now();
        let known = subject_evidence(&self.store, &charters, subject)?;
        let decided = self.row::<DecisionRow>(subject)?.unwrap_or_default();
        let local = self.row::<LocalRow>(subject)?.unwrap_or_default();
        let scope: ScopeRow = decided.own.or(decided.consortium).unwrap_or_default();
        let view = self.own_view();
        let members = charters.member_ids();
        let setting = Setting { policies: &view.policies, members, view: View::Member(self.me) };
        let explanation = explain(&setting, &known.evidence, at);
        let mut flags = responses::flag_accounts(&known, &explanation.flags);
        self.show_cases(subject, &mut flags)?;
        let (flags, flag_count) = weightiest(flags, measure);
        let mut people: Vec<Borrower> =
            local.customers.iter().map(|it| Borrower::of_customer(&it.reference)).collect();
        if people.is_empty() {
            people.push(Borrower::of_tag(subject));
        }
        let (mut customers, mut apply) = (Vec::new(), 0);
        let mut waits = local.stranger_waits || local.customers.is_empty();
        for borrower in &people {
            let profile = self.profile(borrower)?;
            let person = self.decide(borrower, &profile, Timing::InForce, at);
            waits |= person.waiting().any(|tag| tag.rows.tag == subject);
            apply = apply.max(person.apply());
            customers
                .extend(borrower.customer.as_ref().map(|it| person.of_customer(it, self.epoch())));
        }
        Ok(waits.then(|| v1::QueueItem {
            subject: subject.0.to_vec(),
            measure: responses::measure_number(measure),
            since: Some(timestamp(since)),
            effective: responses::measure_number(scope.in_force(at)),
            apply,
            flags,
            flag_count,
            customers,
            braked: local.braked.is_some(),
        }))
    }

    /// The manual actions that apply to a person, if there are any.
    fn local_of(&self, borrower: &Borrower) -> Result<Option<v1::LocalPart>, LedgerFault> {
        let profile = self.profile(borrower)?;
        let acts = self.decide(borrower, &profile, Timing::InForce, self.now()).actions();
        let stored =
            profile.tags.iter().find(|rows| rows.local.as_deref().is_some_and(LocalRow::has_acts));
        Ok(stored
            .filter(|_| !acts.is_empty())
            .map(|rows| v1::LocalPart { subject: rows.tag.0.to_vec(), acts }))
    }

    fn local_acts(&self, limit: usize, from: &[u8]) -> Result<v1::ListLocalResponse, LedgerFault> {
        let rows = self.store.range(Column::Local, from, CUSTOMERS, MAX_SCANNED)?;
        acts_page(&rows, limit)
    }

    fn disputes(
        &self,
        own_only: bool,
        limit: usize,
        from: &[u8],
        at: Time,
    ) -> Result<v1::ListDisputesResponse, LedgerFault> {
        // Those that this member must answer have the least first byte.
        let to = if own_only { &[1][..] } else { &KEYS_END };
        let rows = self.store.range(Column::Disputes, from, to, limit)?;
        let next_page = next_page(rows.last().map(|(key, _)| key), rows.len(), limit);
        let mut disputes = Vec::with_capacity(rows.len());
        for (_, value) in rows {
            disputes.push(self.listed_dispute(decode_row::<DisputeRow>(&value)?, at)?);
        }
        // What lapses at this very moment is taken out by a timer a moment later.
        disputes.retain(|dispute| dispute.left_seconds >= 0);
        Ok(v1::ListDisputesResponse { disputes, next_page, as_of: Some(timestamp(at)) })
    }

    fn audit(&self, from: u64, limit: usize) -> Result<v1::ListAuditResponse, LedgerFault> {
        let head = self.store.get(Column::Meta, MetaKey::AuditHead.bytes())?;
        let head = head.map(|bytes| decode_row::<AuditHeadRow>(&bytes)).transpose()?;
        let head = AuditHead::of_row(head.as_ref());
        let rows = self.store.range_from(Column::Audit, &number_key(from), limit)?;
        let entries = rows.iter().map(|(key, value)| audit_entry(key, value));
        Ok(v1::ListAuditResponse {
            entries: entries.collect(),
            head_number: head.number,
            head_hash: head.hash.0.to_vec(),
        })
    }
}

/// An entry of the audit log as it is stored. One that was tampered with is returned too, so that
/// readers can see it.
pub(super) fn audit_entry(key: &[u8], value: &[u8]) -> v1::AuditEntry {
    let (hash, entry) = match <SealedRow as StoredRow>::decode(value) {
        Ok(sealed) => (sealed.hash.0.to_vec(), sealed.entry),
        Err(_) => (Vec::new(), value.to_vec()),
    };
    let row = <AuditRow as Message>::decode(entry.as_slice()).unwrap_or_default();
    v1::AuditEntry {
        number: number_of_key(key).unwrap_or_default(),
        at: (row.number > 0).then(|| Time::from_micros(row.at)).flatten().map(timestamp),
        by: row.by,
        uid: row.uid,
        act: row.act,
        subject: row.subject,
        detail: row.detail,
        why: row.why,
        previous: row.previous,
        entry,
        hash,
    }
}
