//! Four eyes: which manual actions need a second person, and the life of a request for approval.

use std::collections::BTreeSet;

use interlock_record::{SubjectTag, Time};
use interlock_types::audit::AuditFacts;

use super::coverage::Coverage;
use super::{Checked, Performed, authored, conflict, detail};
use crate::ledger::rows::{
    ApprovalRow, CustomerRow, DecisionRow, PendingChangeRow, RequestRow, UnapprovedRow, measure,
};
use crate::ledger::{Column, Result, approval_key};
use crate::local::{
    APPROVAL_LIFETIME, ActKind, ActionError, ActionOutcome, Actor, AuditDetail, LEAST_GUARDED,
    MAX_PENDING_APPROVALS, ManualAction, Registration, tag_bytes,
};
use crate::replica::decide::Decisions;
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{IdempotencyKey, Repeated};
use crate::replica::step::work::Work;

/// Removes expired requests.
#[derive(Debug, Default)]
pub(crate) struct ApprovalExpiry {
    /// No request expires before this time, µs; `None` until the ledger has been read.
    next: Option<i64>,
}

impl ApprovalExpiry {
    pub(crate) fn run(&mut self, work: &mut Work<'_>) -> Result<()> {
        let horizon = work.horizon();
        if self.next.is_some_and(|next| horizon.micros() < next) {
            return Ok(());
        }
        let mut next = i64::MAX;
        let node = Actor::node();
        for row in ApprovalRow::stored(&work.draft)? {
            if row.is_expired(horizon) {
                close(&row, "APPROVAL_EXPIRED", &node, work)?;
            } else {
                next = next.min(row.expires_at);
            }
        }
        self.next = Some(next);
        Ok(())
    }
}

/// Whether an action can impose, lift or bring back FREEZE or more.
pub(super) fn is_needed(checked: &Checked, work: &Work<'_>) -> Result<bool> {
    match checked.act {
        ManualAction::Exempt { .. } | ManualAction::Override { .. }
            if checked.terms.measure >= LEAST_GUARDED =>
        {
            Ok(true)
        }
        // After a pepper rotation, the action may cover tags that are unknown here.
        ManualAction::Exempt { .. }
        | ManualAction::Override { .. }
        | ManualAction::Lift(ActKind::Exemption | ActKind::Override) => {
            Ok(checked.coverage.has_other_tags || involves_guarded(checked, work)?)
        }
        ManualAction::Lift(_) | ManualAction::Confirm { .. } | ManualAction::Refuse { .. } => {
            Ok(false)
        }
    }
}

/// Whether FREEZE or more is set by an override, announced or scheduled, on any tag that the action may cover.
fn involves_guarded(checked: &Checked, work: &Work<'_>) -> Result<bool> {
    let mut tags = checked.subjects();
    for member in checked.changes.values().flat_map(|local| &local.customers) {
        let customer = work.customer(&member.reference)?;
        tags.extend(customer.iter().flat_map(CustomerRow::subjects));
    }
    is_guarded(tags, work)
}

/// Whether FREEZE or more is set by an override, in force, announced or scheduled on any of these tags.
pub(crate) fn is_guarded(tags: BTreeSet<SubjectTag>, work: &Work<'_>) -> Result<bool> {
    for tag in tags {
        let overriding = work.local(tag)?.overriding;
        let decided = work.draft.row::<DecisionRow>(&tag.0)?.unwrap_or_default();
        let scope = decided.own.or(decided.consortium).unwrap_or_default();
        let later = scope
            .transitions
            .iter()
            .filter(|step| step.at > work.now.micros());
        let mut measures = later
            .map(|step| measure(step.to))
            .chain([scope.announced(work.now), scope.in_force(work.now)])
            .chain(overriding.map(|act| act.measure()));
        if measures.any(|measure| measure >= LEAST_GUARDED) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Stores a request for approval in place of performing the action.
pub(super) fn request(
    checked: &Checked,
    token: String,
    request: Option<IdempotencyKey>,
    work: &mut Work<'_>,
) -> Result<ActionError> {
    if ApprovalRow::stored(&work.draft)?.len() >= MAX_PENDING_APPROVALS {
        return Ok(ActionError::TooManyPending);
    }

    let Checked {
        target,
        act,
        person,
        terms,
        ..
    } = checked;
    // An action cannot be approved after its own end, so the request expires by then.
    let end = work
        .now
        .plus(APPROVAL_LIFETIME)
        .min(terms.until.unwrap_or(Time::MAX));
    let row = ApprovalRow {
        terms: terms.fill(&authored(person, work)?),
        is_override: matches!(
            act,
            ManualAction::Override { .. } | ManualAction::Lift(ActKind::Override)
        ),
        is_lift: matches!(act, ManualAction::Lift(_)),
        identifiers: target.identifiers.iter().map(Into::into).collect(),
        customer: target.customer.clone(),
        tags: tag_bytes(&checked.subjects()),
        token,
        uid: person.uid(),
        expires_at: end.micros(),
        request_key: request
            .as_ref()
            .map(|request| request.stored_key().to_owned()),
        superseded_by: None,
    };

    let mut detail = detail(act, *terms);
    detail.text = format!("{} {}", act.name(), detail.text);
    detail.facts.approval = Some(row.id());
    act.name().clone_into(&mut detail.facts.requested);
    let id = work.append_audit(
        person,
        "APPROVAL_REQUESTED",
        Some(checked.subject()),
        detail,
    )?;

    work.draft.put(approval_key(id), &row);
    if let Some(request) = request {
        remember_unapproved(&request, id, false, work);
    }
    Ok(ActionError::Pending(id))
}

/// Stores under an idempotency key that its write has not been approved.
pub(crate) fn remember_unapproved(
    request: &IdempotencyKey,
    id: u64,
    is_rejected: bool,
    work: &mut Work<'_>,
) {
    let unapproved = UnapprovedRow {
        id,
        digest: request.digest.to_vec(),
        is_rejected,
    };
    let stored = RequestRow {
        unapproved: Some(unapproved),
        ..RequestRow::default()
    };
    work.draft.put(request.stored_key(), &stored);
}

/// The answer to a retry of a write that has not been approved.
pub(crate) fn state(row: &UnapprovedRow, work: &Work<'_>) -> Result<ActionError> {
    Ok(match ApprovalRow::find(&work.draft, row.id, work.now)? {
        Some(ApprovalRow {
            superseded_by: Some(audit),
            ..
        }) => conflict::with(audit, work)?,
        Some(_) => ActionError::Pending(row.id),
        None if row.is_rejected => ActionError::Rejected(row.id),
        None => match PendingChangeRow::find(&work.draft, row.id, work.now)? {
            Some(_) => ActionError::Pending(row.id),
            None => ActionError::Expired(row.id),
        },
    })
}

/// Performs a pending action in the requester's name, after checking it again.
pub(super) fn approve(
    id: u64,
    (approver, token): (&Actor, Option<&str>),
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<Performed> {
    let Some(row) = ApprovalRow::find(&work.draft, id, work.now)? else {
        return Ok(Err(ActionError::NotPending(id)));
    };

    let requester = work.author_of(id)?;
    // Tokens are compared by name, which survives re-creating the token.
    if token == Some(row.token.as_str()) {
        return Ok(Err(ActionError::OwnRequest(id)));
    }
    if let Err(refused) = check_approver(id, &requester, (approver, token), decisions) {
        return Ok(Err(refused));
    }

    let target = row.target();
    let act = row.act();
    let coverage = Coverage::read(&target, &act, &feeds.charters, work)?;
    let stored = conflict::latest_stored(&coverage.profile).filter(|audit| *audit > id);
    if let Some(audit) = row.superseded_by.max(stored) {
        return Ok(Err(conflict::with(audit, work)?));
    }
    let checked = match Checked::of((target, act, requester), coverage, decisions, feeds, work)? {
        Ok(checked) => checked,
        Err(refused) => return Ok(Err(refused)),
    };

    let done = checked.apply(decisions, feeds, work)?;
    close(&row, "APPROVAL_GRANTED", approver, work)?;
    // Without a token, nothing shows that the approver is a second person.
    if token.is_none() && decisions.settings.four_eyes {
        audit_bypass(approver, Some(checked.subject()), done.audit, work)?;
    }

    update_request(&row, work, |unapproved| RequestRow {
        digest: unapproved.digest,
        sequence: done.audit,
        ..RequestRow::default()
    })?;
    Ok(Ok(done))
}

/// Refuses an approver who is not a second person. One without a token is the socket's owner.
pub(crate) fn check_approver(
    id: u64,
    requester: &Actor,
    (approver, token): (&Actor, Option<&str>),
    decisions: &Decisions,
) -> Result<(), ActionError> {
    match (token, &approver.person) {
        (Some(_), None) if decisions.settings.four_eyes => Err(ActionError::NotAPerson(id)),
        (Some(_), Some(_)) if approver.person == requester.person => {
            Err(ActionError::OwnRequest(id))
        }
        _ => Ok(()),
    }
}

/// Discards a pending action.
pub(super) fn reject(id: u64, person: &Actor, work: &mut Work<'_>) -> Result<Performed> {
    let Some(row) = ApprovalRow::find(&work.draft, id, work.now)? else {
        return Ok(Err(ActionError::NotPending(id)));
    };
    let audit = refuse(&row, "APPROVAL_REJECTED", person, work)?;
    let applied = work.applied_to(row.target().identifiers[0].current)?;
    Ok(Ok(ActionOutcome {
        audit,
        applied,
        repeated: Repeated::No,
    }))
}

/// Discards the requests in `pending` that a registration outdates, and returns their ids. `old` is the
/// registration that it replaces, or an empty one.
pub(crate) fn drop_outdated_requests(
    pending: &mut Vec<ApprovalRow>,
    old: &CustomerRow,
    new: Registration<'_>,
    person: &Actor,
    work: &mut Work<'_>,
) -> Result<Vec<u64>> {
    let outdated = pending.extract_if(.., |row| row.is_outdated_by(old, new));
    outdated
        .map(|row| refuse(&row, "APPROVAL_DROPPED", person, work).map(|_| row.id()))
        .collect()
}

/// Removes a request so that a retry finds it rejected, and returns the number of the audit entry.
fn refuse(row: &ApprovalRow, act: &str, person: &Actor, work: &mut Work<'_>) -> Result<u64> {
    update_request(row, work, |unapproved| RequestRow {
        unapproved: Some(UnapprovedRow {
            is_rejected: true,
            ..unapproved
        }),
        ..RequestRow::default()
    })?;
    close(row, act, person, work)
}

/// Marks the requests on any of these tags as overtaken by the action with this audit number.
pub(super) fn supersede(
    tags: &BTreeSet<SubjectTag>,
    audit: u64,
    work: &mut Work<'_>,
) -> Result<()> {
    for row in ApprovalRow::stored(&work.draft)? {
        if row.subjects().any(|tag| tags.contains(&tag)) {
            work.draft.put(
                approval_key(row.id()),
                &ApprovalRow {
                    superseded_by: Some(audit),
                    ..row
                },
            );
        }
    }
    Ok(())
}

/// Removes a request, and returns the number of the audit entry that says why.
fn close(row: &ApprovalRow, act: &str, person: &Actor, work: &mut Work<'_>) -> Result<u64> {
    work.draft.remove(Column::Meta, approval_key(row.id()));
    audit_answer(row.id(), act, person, work)
}

/// Audits the end of a request, and returns the entry's number.
pub(crate) fn audit_answer(id: u64, act: &str, person: &Actor, work: &mut Work<'_>) -> Result<u64> {
    let requested = work.read_audit(id)?.unwrap_or_default();
    let detail = AuditDetail {
        text: format!("request {id}, {}", requested.detail),
        facts: AuditFacts {
            approval: Some(id),
            effect: None,
            withdrawn: act == "APPROVAL_REJECTED"
                && person.person.is_some()
                && person.person == requested.person,
            ..requested.facts()
        },
    };
    work.append_audit(person, act, requested.subject(), detail)
}

pub(crate) fn audit_bypass(
    person: &Actor,
    subject: Option<SubjectTag>,
    audit: u64,
    work: &mut Work<'_>,
) -> Result<()> {
    let detail = format!("entry {audit}, without a second token").into();
    work.append_audit(person, "APPROVAL_BYPASSED", subject, detail)
        .map(drop)
}

/// Changes what a retry with the requester's idempotency key is told.
fn update_request(
    row: &ApprovalRow,
    work: &mut Work<'_>,
    answer: impl FnOnce(UnapprovedRow) -> RequestRow,
) -> Result<()> {
    let Some(key) = &row.request_key else {
        return Ok(());
    };
    let stored = work.draft.row::<RequestRow>(key.as_bytes())?;
    if let Some(unapproved) = stored.and_then(|stored| stored.unapproved) {
        work.draft.put(key, &answer(unapproved));
    }
    Ok(())
}
