//! The service for manual actions that wait for a second person. The engine decides which ones do.

use std::collections::BTreeSet;

use interlock_engine::ledger::rows::ApprovalRow;
use interlock_engine::ledger::{Column, Ledger as _, LedgerError, number_key};
use interlock_engine::local::{ActTarget, ActionError, IdentifierTags, TagRows};
use interlock_engine::replica::{ActRequest, Action};
use interlock_record::{SubjectTag, Time};
use interlock_wire::v1::approvals_server::Approvals;
use interlock_wire::{Violations, timestamp, v1};
use tonic::{Request as Call, Response, Status};

use super::borrower::{Borrower, MAX_IDENTIFIERS, Usage};
use super::review::audit_entry;
use super::review::pages::ANY_PAGE;
use super::{
    ReadContext, Reply, WriteContext, deref_to_read_context, person, read_store, requests,
    responses,
};
use crate::access::Caller;

/// The `Approvals` service.
#[derive(Clone)]
pub(crate) struct ApprovalsService {
    pub read: ReadContext,
    pub write: WriteContext,
}

deref_to_read_context!(ApprovalsService);

#[tonic::async_trait]
impl Approvals for ApprovalsService {
    async fn list_approvals(
        &self,
        call: Call<v1::ListApprovalsRequest>,
    ) -> Reply<v1::ListApprovalsResponse> {
        let (caller, mut request) = (Caller::require()?, call.into_inner());
        let mut violations = Violations::default();
        let borrower = match request.borrower.as_mut() {
            None => None,
            named => self.resolve((None, named), Usage::Read, &mut violations).await?,
        };
        let limit = requests::page_limit(request.limit, ANY_PAGE, &mut violations);
        let after = match request.page.as_str() {
            "" => Ok(0),
            page => page.parse::<u64>().map_err(|_| "expected `next_page` of the previous page"),
        };
        let after = violations.check("page", after);
        let after = violations.finish(after)?;
        let (this, id) = (self.clone(), request.id);
        let listed = read_store(move || {
            let mut rows = ApprovalRow::pending(&this.store, this.now())?;
            let total = rows.len() as u64;
            rows.retain(|row| row.id() > after && (id == 0 || row.id() == id));
            if let Some(borrower) = &borrower {
                this.retain_person(&mut rows, borrower)?;
            }
            let next_page = (rows.len() > limit).then(|| rows[limit - 1].id().to_string());
            let approvals = rows.iter().take(limit).map(|row| this.approval(row, caller.name()));
            Ok(v1::ListApprovalsResponse {
                approvals: approvals.collect::<Result<_, _>>()?,
                next_page: next_page.unwrap_or_default(),
                total,
            })
        });
        Ok(Response::new(listed.await?))
    }

    async fn approve(&self, call: Call<v1::ApproveRequest>) -> Reply<v1::ActResponse> {
        let origin = person::origin(&call)?;
        self.answer_approval(Action::Approve, call.into_inner(), &origin).await
    }

    async fn reject(&self, call: Call<v1::RejectRequest>) -> Reply<v1::ActResponse> {
        let origin = person::origin(&call)?;
        let v1::RejectRequest { id, by, why, idempotency_key } = call.into_inner();
        let request = v1::ApproveRequest { id, by, why, idempotency_key };
        self.answer_approval(Action::Reject, request, &origin).await
    }
}

impl ApprovalsService {
    async fn answer_approval(
        &self,
        action: fn(u64) -> Action,
        mut request: v1::ApproveRequest,
        origin: &person::Origin,
    ) -> Reply<v1::ActResponse> {
        let mut violations = Violations::default();
        requests::idempotency_key(&request.idempotency_key, &mut violations);
        let person = person::required(&request.by, &request.why, origin, &mut violations);
        let person = violations.finish(person)?;
        let borrower = self.borrower_of_approval(request.id).await?;
        let (action, key) = (action(request.id), std::mem::take(&mut request.idempotency_key));
        let request = requests::idempotency(&self.peppers, origin.method.name(), key, &request);
        self.write
            .take_action(
                origin,
                borrower,
                ActRequest { action, person, token: origin.token_name(), request },
            )
            .await
    }
}

impl ReadContext {
    /// Whether overrides and exemptions wait for a second token.
    pub(super) fn four_eyes(&self) -> bool {
        self.settings.four_eyes
    }

    /// The pending requests on a person, as the holder of `token` sees them. Blocks.
    pub(super) fn approvals_of(
        &self,
        borrower: &Borrower,
        token: Option<&str>,
    ) -> Result<Vec<v1::Approval>, LedgerError> {
        let mut rows = ApprovalRow::pending(&self.store, self.now())?;
        self.retain_person(&mut rows, borrower)?;
        rows.iter().map(|row| self.approval(row, token)).collect()
    }

    /// The person whom a request is about. For a closed one, whose answer may be retried, only the
    /// audit log knows.
    pub(super) async fn borrower_of_approval(&self, id: u64) -> Result<Borrower, Status> {
        let this = self.clone();
        if let Some(row) =
            read_store(move || ApprovalRow::find(&this.store, id, this.now())).await?
        {
            return self.affected_by(&row.act(), borrower_of(&row)).await;
        }
        let (store, key) = (self.store.clone(), number_key(id));
        let entry = read_store(move || {
            Ok(store.get(Column::Audit, &key)?.map(|it| audit_entry(&key, &it)))
        });
        let subject = entry.await?.and_then(|entry| SubjectTag::from_slice(&entry.subject));
        subject
            .map(Borrower::of_tag)
            .ok_or_else(|| responses::act_refused(&ActionError::NotPending(id)))
    }

    fn retain_person(
        &self,
        rows: &mut Vec<ApprovalRow>,
        borrower: &Borrower,
    ) -> Result<(), LedgerError> {
        let tags = self.profile(borrower)?.subjects();
        rows.retain(|row| row.subjects().any(|tag| tags.contains(&tag)));
        Ok(())
    }

    fn approval(
        &self,
        row: &ApprovalRow,
        token: Option<&str>,
    ) -> Result<v1::Approval, LedgerError> {
        let borrower = borrower_of(row);
        let profile = self.profile(&borrower)?;
        let mut customers: BTreeSet<&String> = profile.customers.keys().collect();
        if customers.is_empty() {
            customers.extend(profile.tags.iter().flat_map(TagRows::references));
        }
        // A customer who has been removed since can only be named by tags.
        let named = match borrower.customer.filter(|it| profile.customers.contains_key(it)) {
            Some(customer) => v1::Borrower { customer, identifiers: Vec::new() },
            None => v1::Borrower {
                identifiers: borrower
                    .identifiers
                    .iter()
                    .flat_map(by_tags)
                    .take(MAX_IDENTIFIERS)
                    .collect(),
                customer: String::new(),
            },
        };
        let kind = if row.is_override { v1::ActKind::Override } else { v1::ActKind::Exemption };
        Ok(v1::Approval {
            id: row.id(),
            kind: kind.into(),
            lift: row.is_lift,
            measure: responses::measure_number(row.terms.measure()),
            until: row.terms.ends_at().map(timestamp),
            borrower: Some(named),
            requested_by: row.terms.by.clone(),
            why: row.terms.why.clone(),
            requested_at: Time::from_micros(row.terms.at).map(timestamp),
            expires_at: Time::from_micros(row.expires_at).map(timestamp),
            own: token == Some(row.token.as_str()),
            customers: customers.into_iter().cloned().collect(),
        })
    }
}

fn borrower_of(row: &ApprovalRow) -> Borrower {
    let ActTarget { identifiers, customer } = row.target();
    let by_tag = identifiers.iter().all(|it| it.id_type.is_none());
    Borrower { identifiers, customer, gap: None, by_tag }
}

/// An identifier's tags under every pepper, since its evidence may be under any of them.
fn by_tags(identifier: &IdentifierTags) -> impl Iterator<Item = v1::Identifier> {
    identifier.all.iter().map(|tag| v1::Identifier {
        id_type: identifier.id_type.map_or(0, |it| v1::IdType::from(it).into()),
        by: Some(v1::identifier::By::Tag(tag.0.to_vec())),
    })
}
