//! The service for manual actions that wait for a second person. The engine decides which ones do.

mod cases;
mod changes;
mod reviews;

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::join_all;
use interlock_engine::ledger::rows::{ApprovalRow, EffectLimit, PendingChangeRow};
use interlock_engine::ledger::{Column, Ledger as _, Result, number_key};
use interlock_engine::local::{ActTarget, IdentifierTags, TagRows};
use interlock_engine::replica::{Action, Write, WriteMode};
use interlock_node::access::Caller;
use interlock_record::SubjectTag;
use interlock_wire::methods::Method;
use interlock_wire::v1::approvals_server::Approvals;
use interlock_wire::{Violations, timestamp, v1};
use tokio::time::timeout;
use tonic::{Request as Call, Response, Status};

pub(super) use self::cases::{add_pending_answers, approvals_of, is_requester};
pub(super) use self::changes::{change_of, pending_reinstatements, pending_statements};
use self::changes::{first_borrower, pending_change, pending_recall};
pub(super) use self::reviews::PendingReviews;
use crate::borrower::{Borrower, MAX_IDENTIFIERS};
use crate::requests::person;
use crate::responses::{effect, person_or_account, stored_time, tag_identifier};
use crate::review::audit_entry;
use crate::review::pages::ANY_PAGE;
use crate::write::Submission;
use crate::{
    ReadContext, Reply, WriteContext, deref_to_read_context, read_store, requests, responses,
};

/// How many items of a change a list shows.
const ITEMS_LISTED: usize = 10;
/// How long a list waits for the effects of its requests.
const EFFECTS_TIMEOUT: Duration = Duration::from_secs(3);
/// How many of a list's previews can be ahead of a write.
const CONCURRENT_PREVIEWS: usize = 8;

/// A request for approval.
enum Request {
    /// An exemption or an override.
    Action(ApprovalRow),
    Change(PendingChangeRow),
}

impl Request {
    const fn id(&self) -> u64 {
        match self {
            Self::Action(row) => row.id(),
            Self::Change(row) => row.id,
        }
    }
}

/// The `Approvals` service.
#[derive(Clone)]
pub(crate) struct ApprovalsService {
    pub write: WriteContext,
}

deref_to_read_context!(ApprovalsService);

#[tonic::async_trait]
impl Approvals for ApprovalsService {
    async fn list_approvals(
        &self,
        call: Call<v1::ListApprovalsRequest>,
    ) -> Reply<v1::ListApprovalsResponse> {
        let caller = Caller::require()?;
        let mut request = call.into_inner();
        let mut violations = Violations::default();
        let borrower = self
            .resolve_optional(request.borrower.as_mut(), &mut violations)
            .await?;
        let limit = requests::page_limit(request.limit, ANY_PAGE, &mut violations);
        let after = match request.page.as_str() {
            "" => Ok(0),
            page => page
                .parse::<u64>()
                .map_err(|_| "expected `next_page` of the previous page"),
        };
        let after = violations.check("page", after);
        let after = violations.finish(after)?;

        let id = request.id;
        let listed = read_store(self, move |this| {
            let mut rows = requests(&this)?;
            let total = rows.len() as u64;
            rows.retain(|row| row.id() > after && (id == 0 || row.id() == id));
            if let Some(borrower) = &borrower {
                retain_person(&this, &mut rows, borrower)?;
            }

            let next_page = (rows.len() > limit).then(|| rows[limit - 1].id().to_string());
            let items = if id == 0 { ITEMS_LISTED } else { usize::MAX };
            let approvals = rows
                .iter()
                .take(limit)
                .map(|row| this.request(row, &caller, items));
            Ok(v1::ListApprovalsResponse {
                approvals: approvals.collect::<Result<_, _>>()?,
                next_page: next_page.unwrap_or_default(),
                total,
            })
        });
        let mut listed = listed.await?;

        if let Some(approval) = listed.approvals.iter_mut().find(|it| it.id == id) {
            let (recall, ()) =
                tokio::try_join!(pending_recall(self, id), self.add_current_effect(approval))?;
            if let Some(change) = &mut approval.change {
                change.recall = recall;
            }
        } else if request.with_effects {
            // The preview of a request about several borrowers can take seconds.
            let previews: Vec<_> = listed
                .approvals
                .iter_mut()
                .filter(|it| it.borrower.is_some())
                .map(|it| self.add_current_effect(it))
                .collect();
            run_previews(previews).await;
        }
        Ok(Response::new(listed))
    }

    async fn approve(&self, call: Call<v1::ApproveRequest>) -> Reply<v1::ActResponse> {
        let (origin, request) = self.accept(call)?;
        self.answer_approval(Action::Approve, request, &origin)
            .await
    }

    async fn reject(&self, call: Call<v1::RejectRequest>) -> Reply<v1::ActResponse> {
        let origin = person::origin(&call, self.country)?;
        let v1::RejectRequest {
            id,
            by,
            why,
            idempotency_key,
        } = call.into_inner();
        let request = v1::ApproveRequest {
            id,
            by,
            why,
            idempotency_key,
            approved_effect: None,
        };
        self.answer_approval(Action::Reject, request, &origin).await
    }
}

impl ApprovalsService {
    /// Sets what approving a request would do now, unless that would be refused.
    async fn add_current_effect(&self, approval: &mut v1::Approval) -> Result<(), Status> {
        // Without a token, so that the requester can see the effect too.
        let write = Write::Action {
            action: Action::Approve(approval.id),
            token: None,
            entries: Vec::new(),
        };
        let preview = self.write.preview(write, WriteMode::Preview).await?;
        let after = self.with_changes(preview.state.changes);
        let effect = preview.result.is_ok().then_some(preview.effect);
        approval.effect = after.effect_on_person(effect, false).await;
        Ok(())
    }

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

        if origin.method == Method::Approve
            && let Some(row) = self.find_change(request.id).await?
            && !(row.change.drafts.is_empty() && row.change.reports.is_empty())
        {
            // Approving it signs statements.
            self.write.check_can_sign()?;
        }

        let borrower = borrower_of_approval(self, request.id).await?;
        // A retry is the same call, even if its sender can no longer find the effect.
        let mut approved = request.approved_effect.take();
        if approved.is_none() && origin.method == Method::Approve {
            // The effect that the request had when it was made. Those of early releases have none.
            let id = request.id;
            approved = read_store(self, move |this| this.audit_entry(id))
                .await?
                .effect;
        }
        let limit = approved.map(|it| EffectLimit::of(&effect::from_wire(&it)));
        let write = Write::Action {
            action: action(request.id),
            token: origin.token_name(),
            entries: Vec::new(),
        };
        let key = std::mem::take(&mut request.idempotency_key);
        let key = requests::idempotency(&self.peppers, origin.method.name(), key, &request);
        let submission = Submission {
            write,
            person: Some(person),
            key,
            limit,
        };
        self.write.take_action(origin, borrower, submission).await
    }
}

impl ReadContext {
    /// The audit entry with this number, or an empty one. Blocks.
    pub(super) fn audit_entry(&self, number: u64) -> Result<v1::AuditEntry> {
        let key = number_key(number);
        Ok(self
            .store
            .get(Column::Audit, &key)?
            .map_or_default(|it| audit_entry(&key, &it)))
    }

    /// The pending change with this id.
    pub(super) async fn find_change(&self, id: u64) -> Result<Option<PendingChangeRow>, Status> {
        read_store(self, move |this| {
            PendingChangeRow::find(&this.store, id, this.now())
        })
        .await
    }

    fn request(&self, request: &Request, caller: &Caller, items: usize) -> Result<v1::Approval> {
        let entry = self.audit_entry(request.id())?;
        let approval = match request {
            Request::Action(row) => approval(self, row, caller.name())?,
            Request::Change(row) => pending_change(self, row, items)?,
        };
        let own = approval.own || caller.person() == Some(&entry.person);
        Ok(with_requester(v1::Approval { own, ..approval }, entry))
    }
}

/// The person whom a request is about, or the first of several. For a closed one, whose answer may
/// be retried, only the audit log knows.
pub(super) async fn borrower_of_approval(
    context: &ReadContext,
    id: u64,
) -> Result<Option<Borrower>, Status> {
    if let Some(row) = read_store(context, move |reader| {
        ApprovalRow::find(&reader.store, id, reader.now())
    })
    .await?
    {
        return context
            .affected_by(&row.act(), borrower_of(&row))
            .await
            .map(Some);
    }
    read_store(context, move |reader| {
        match PendingChangeRow::find(&reader.store, id, reader.now())? {
            Some(row) => first_borrower(&reader, &row),
            None => {
                Ok(SubjectTag::from_slice(&reader.audit_entry(id)?.subject).map(Borrower::of_tag))
            }
        }
    })
    .await
}

/// The caller's pending requests, without their items. Blocks.
pub(super) fn own_approvals(context: &ReadContext, caller: &Caller) -> Result<Vec<v1::Approval>> {
    let mut own = Vec::new();
    for row in requests(context)? {
        own.extend(Some(context.request(&row, caller, 0)?).filter(|it| it.own));
    }
    Ok(own)
}

/// The ids of all pending requests. Blocks.
pub(super) fn pending_ids(context: &ReadContext) -> Result<BTreeSet<u64>> {
    Ok(requests(context)?.iter().map(Request::id).collect())
}

/// A closed request, for its requester. Only the audit log still has it. Blocks.
pub(super) fn audited_request(context: &ReadContext, id: u64) -> Result<v1::Approval> {
    let entry = context.audit_entry(id)?;
    let borrower = SubjectTag::from_slice(&entry.subject).map(Borrower::of_tag);
    let approval = v1::Approval {
        own: true,
        change: Some(v1::PendingChange {
            act: entry.requested.clone(),
            ..Default::default()
        }),
        ..approval_for(context, borrower)?
    };
    Ok(with_requester(approval, entry))
}

/// All pending requests, the oldest first.
fn requests(context: &ReadContext) -> Result<Vec<Request>> {
    let actions = ApprovalRow::pending(&context.store, context.now())?
        .into_iter()
        .map(Request::Action);
    let changes = PendingChangeRow::pending(&context.store, context.now())?
        .into_iter()
        .map(Request::Change);
    let mut rows: Vec<_> = actions.chain(changes).collect();
    rows.sort_by_key(Request::id);
    Ok(rows)
}

fn retain_person(
    context: &ReadContext,
    rows: &mut Vec<Request>,
    borrower: &Borrower,
) -> Result<()> {
    let tags = context.profile(borrower)?.subjects();
    rows.retain(|row| match row {
        Request::Action(row) => row.subjects().any(|tag| tags.contains(&tag)),
        Request::Change(row) => row.subjects().any(|tag| tags.contains(&tag)),
    });
    Ok(())
}

/// An approval with only the fields that name a borrower, if there is one.
fn approval_for(context: &ReadContext, borrower: Option<Borrower>) -> Result<v1::Approval> {
    let Some(borrower) = borrower else {
        return Ok(v1::Approval::default());
    };

    let profile = context.profile(&borrower)?;
    let mut customers: BTreeSet<&String> = profile.customers.keys().collect();
    if customers.is_empty() {
        customers.extend(profile.tags.iter().flat_map(TagRows::references));
    }

    // A customer who has been removed since can only be named by tags.
    let named = match borrower
        .customer
        .filter(|it| profile.customers.contains_key(it))
    {
        Some(customer) => v1::Borrower {
            customer,
            identifiers: Vec::new(),
        },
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

    let customers = customers.into_iter().cloned().collect();
    Ok(v1::Approval {
        borrower: Some(named),
        customers,
        ..Default::default()
    })
}

fn approval(context: &ReadContext, row: &ApprovalRow, token: Option<&str>) -> Result<v1::Approval> {
    let kind = if row.is_override {
        v1::ActKind::Override
    } else {
        v1::ActKind::Exemption
    };
    Ok(v1::Approval {
        kind: kind.into(),
        lift: row.is_lift,
        measure: responses::measure_number(row.terms.measure()),
        until: row.terms.ends_at().map(timestamp),
        expires_at: stored_time(row.expires_at),
        own: token == Some(row.token.as_str()),
        ..approval_for(context, Some(borrower_of(row)))?
    })
}

/// Gives up on previews that fail or take too long, so that a busy writer cannot hide the requests.
async fn run_previews<F: Future>(mut previews: Vec<F>) {
    let all = async move {
        while !previews.is_empty() {
            let later = previews.split_off(previews.len().min(CONCURRENT_PREVIEWS));
            join_all(std::mem::replace(&mut previews, later)).await;
        }
    };
    _ = timeout(EFFECTS_TIMEOUT, all).await;
}

/// Adds what the request's audit entry records.
fn with_requester(approval: v1::Approval, entry: v1::AuditEntry) -> v1::Approval {
    v1::Approval {
        id: entry.number,
        requested_by: person_or_account(&entry),
        why: entry.why,
        requested_at: entry.at,
        requested_effect: entry.effect,
        ..approval
    }
}

fn borrower_of(row: &ApprovalRow) -> Borrower {
    let ActTarget {
        identifiers,
        customer,
    } = row.target();
    Borrower {
        customer,
        ..Borrower::stored(identifiers)
    }
}

/// An identifier's tags under every pepper, since its evidence may be under any of them.
fn by_tags(identifier: &IdentifierTags) -> impl Iterator<Item = v1::Identifier> {
    identifier
        .all
        .iter()
        .map(|tag| tag_identifier(identifier.id_type, *tag))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn slow_previews_are_given_up_and_finished_ones_are_kept() {
        let mut done = [false; 3 * CONCURRENT_PREVIEWS];
        let previews = done.iter_mut().map(|it| async move {
            tokio::time::sleep(EFFECTS_TIMEOUT * 2 / 5).await;
            *it = true;
        });
        run_previews(previews.collect::<Vec<_>>()).await;
        assert_eq!(
            done.iter().position(|it| !*it),
            Some(2 * CONCURRENT_PREVIEWS)
        );
    }
}
