//! Changes the owner of disputes or requests. The audit entry is the change. It has neither a borrower's
//! tag nor free text, so it is no part of their history, and an erasure has nothing to remove from it.

use std::collections::BTreeSet;

use interlock_engine::ledger::LedgerError;
use interlock_node::access::Caller;
use interlock_record::{StatementId, hex};
use interlock_wire::v1::{self, HandoverReason, Role};
use interlock_wire::{ErrorReason, Violations, refusal, timestamp};
use prost::Message as _;
use tonic::Result;

use super::colleagues::{author, caller_name, deciding_role};
use super::owners::Item;
use super::records::REFERENCE_BYTES;
use crate::approvals::pending_ids;
use crate::requests::person::Origin;
use crate::write::{AuditEntry, AuditedChange};
use crate::{CaseworkService, ReadContext, read_store};

/// The most items in one call.
const MAX_ITEMS: usize = 1_000;

impl CaseworkService {
    pub(super) async fn assign(&self, request: v1::SetOwnerRequest, origin: Origin) -> Result<()> {
        let caller = Caller::require()?;
        let role = deciding_role(&request.approvals);
        if !caller.has_any(&[role, Role::Review]) {
            let why = "assigning a request for approval needs the role review";
            return Err(refusal(ErrorReason::MissingRole, why));
        }

        let _marking = self.summaries.marking.lock().await;
        let (mut audit, progress) = self.summaries.audit.read(self).await?;
        progress.require_caught_up()?;
        audit.sso_users.add_caller(&caller, self.now());
        let colleagues = self.colleagues(role, &audit.sso_users);
        let single_sign_on = audit.sso_users.with(role).contains(&request.owner);
        let owners = audit.owners.clone();
        drop(audit);

        let name = caller_name(&caller);
        let (act, reason) = match request.owner.as_str() {
            "" => ("ITEM_RELEASED", None),
            owner if owner == name => ("ITEM_TAKEN", None),
            _ => ("ITEM_HANDED_OVER", Some(request.reason())),
        };
        Self::check_assignment(&request, reason, &colleagues)?;

        let mut assignment = v1::Assignment {
            owner: request.owner.clone(),
            reason: reason.unwrap_or_default().into(),
            single_sign_on,
            ..Default::default()
        };
        let previous_owners = request.previous_owners.clone();
        for item in read_store(self, move |this| open_items(&this, &request)).await?? {
            let current = owners.of(&item);
            if current.unwrap_or_default() == assignment.owner {
                continue;
            }
            if let Some(owner) = current
                && owner != name
                && colleagues.contains(owner)
                && !previous_owners.iter().any(|it| it == owner)
            {
                let why = format!(
                    "{owner:?} owns an item: to replace them, name them in previous_owners"
                );
                return Err(refusal(ErrorReason::ActionConflict, why));
            }
            match item {
                Item::Approval(id) => assignment.approvals.push(id),
                Item::Dispute { since, disputed } => {
                    let since = Some(timestamp(since));
                    assignment
                        .disputes
                        .push(v1::AssignedDispute { disputed, since });
                }
            }
        }

        if assignment.disputes.is_empty() && assignment.approvals.is_empty() {
            return Ok(());
        }
        let entry = entry(&origin, act, &assignment);
        self.write.submit(&origin, AuditedChange(entry, None)).await
    }

    /// `reason` is set for a handover.
    fn check_assignment(
        request: &v1::SetOwnerRequest,
        reason: Option<HandoverReason>,
        colleagues: &BTreeSet<String>,
    ) -> Result<()> {
        let mut violations = Violations::default();
        let counts = (request.disputes.len(), request.approvals.len());
        if !matches!(counts, (1..=MAX_ITEMS, 0) | (0, 1..=MAX_ITEMS)) {
            let expected = format!("expected either disputes or approvals, 1 to {MAX_ITEMS}");
            violations.add("disputes", expected);
        }
        if request
            .disputes
            .iter()
            .any(|id| StatementId::from_slice(id).is_none())
        {
            violations.add("disputes", "expected ids of 32 bytes");
        }
        if reason == Some(HandoverReason::Unspecified) {
            violations.add("reason", "expected the reason for the handover");
        }

        if !request.owner.is_empty() && !colleagues.contains(&request.owner) {
            violations.add(
                "owner",
                "expected a person whom ListOwners names for such items",
            );
        }
        violations.finish(Some(()))
    }
}

/// The items of a request, or its refusal. Blocks.
fn open_items(
    context: &ReadContext,
    request: &v1::SetOwnerRequest,
) -> Result<Result<BTreeSet<Item>>, LedgerError> {
    let mut items = BTreeSet::new();
    for id in request
        .disputes
        .iter()
        .filter_map(|id| StatementId::from_slice(id))
    {
        let row = context.dispute_row_of(id, context.now())?;
        let Some(item) = row
            .map(|it| Item::of_row(context, it))
            .transpose()?
            .flatten()
        else {
            let why = format!(
                "this member has no open dispute of {} to answer",
                hex(&id.0)
            );
            return Ok(Err(refusal(ErrorReason::NoSuchDispute, why)));
        };
        items.insert(item);
    }

    let pending = pending_ids(context)?;
    for &id in &request.approvals {
        if !pending.contains(&id) {
            let why = format!("request {id} is not pending");
            return Ok(Err(refusal(ErrorReason::NotPending, why)));
        }
        if author(&context.audit_entry(id)?) == request.owner {
            let why = format!(
                "{:?} made request {id}, and so cannot approve it",
                request.owner
            );
            return Ok(Err(refusal(ErrorReason::OwnRequest, why)));
        }
        items.insert(Item::Approval(id));
    }
    Ok(Ok(items))
}

fn entry(origin: &Origin, act: &'static str, assignment: &v1::Assignment) -> AuditEntry {
    let disputes = assignment.disputes.iter().map(|it| {
        let reference = it.disputed.get(..REFERENCE_BYTES).unwrap_or_default();
        format!("dispute of {}", hex(reference))
    });
    let requests = assignment
        .approvals
        .iter()
        .map(|id| format!("request {id}"));
    let mut parts: Vec<_> = disputes.chain(requests).collect();
    if !assignment.owner.is_empty() {
        parts.push(format!("owner {}", assignment.owner));
    }
    if assignment.reason() != HandoverReason::Unspecified {
        let reason = assignment.reason().as_str_name();
        parts.push(reason.replace("HANDOVER_REASON_", "reason "));
    }

    let mut entry = origin.without_reason().entry(act, parts.join(", "));
    entry.detail.facts.assignment = Some(assignment.encode_to_vec());
    entry
}
