//! This member's customers: whose identifier a subject is, by the platform's own references. Nothing of it leaves the
//! node, and no decision of the consortium depends on it.

use std::collections::BTreeSet;

use interlock_record::{Measure, SubjectTag};
use interlock_rules::charter::Charters;

use crate::ledger::rows::{
    ApprovalRow, CustomerRow, DecisionRow, LocalRow, MembershipRow, measure,
};
use crate::ledger::{Column, Draft, MetaKey, Result, customer_key};
use crate::local::{
    ActionFate, ActionMove, ActionMoves, Actor, AuditDetail, Registration, RegistrationKind,
    RegistrationWarning,
};
use crate::replica::decide::{Decisions, recheck_queue};
use crate::replica::evidence::known::{EvidenceReader, KnownFlag};
use crate::replica::member::acts::drop_outdated_requests;
use crate::replica::publish::reader;
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::revisit::{RevisitCause, revisit_all};
use crate::replica::step::interface::{CustomerDraft, CustomersChange, CustomersChanged};
use crate::replica::step::journal::{JournalEvent, LocalEvent};
use crate::replica::step::work::Work;

/// Reads ahead the rows that registering these customers reads.
fn prefetch(customers: &[CustomerDraft], draft: &mut Draft<'_>) -> Result<()> {
    let keys: Vec<_> = customers
        .iter()
        .map(|it| customer_key(&it.reference))
        .collect();
    let identifiers = customers.iter().flat_map(|it| &it.identifiers);
    let tags: Vec<_> = identifiers
        .flat_map(|it| &it.tags)
        .map(|(_, tag)| *tag)
        .collect();
    draft.reserve(Column::Local, keys.len() + tags.len());
    let local = keys
        .iter()
        .map(Vec::as_slice)
        .chain(tags.iter().map(|it| it.0.as_slice()));
    draft.prefetch_keys(Column::Local, local)?;
    draft.prefetch(Column::Decisions, &tags)
}

/// Adds customers, or removes them.
pub(crate) fn change_customers(
    change: CustomersChange,
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<CustomersChanged> {
    let had_some = decisions.has_customers();
    let counts = decisions.customers.clone();
    let mut changed = CustomersChanged::default();

    match change {
        CustomersChange::Add {
            customers,
            kind,
            person,
        } => {
            prefetch(&customers, &mut work.draft)?;
            let mut pending = ApprovalRow::pending(&work.draft, work.now)?;

            for (index, customer) in customers.into_iter().enumerate() {
                let stored = work.customer(&customer.reference)?;
                let row = customer.row_after(stored.as_ref(), kind, &decisions.settings);
                let new = Registration {
                    reference: &customer.reference,
                    row: &row,
                    kind,
                };
                let empty = CustomerRow::default();
                let old = stored.as_ref().unwrap_or(&empty);
                let moves = ActionMoves::plan(&work.draft, new, &decisions.settings, work.now)?;
                changed
                    .warnings
                    .extend(moves.warnings().map(|warning| (index, warning)));
                if kind == RegistrationKind::Correction
                    && omits_flagged_document(old, &row, reader(feeds, work))?
                {
                    changed
                        .warnings
                        .push((index, RegistrationWarning::WrongDocumentFlagged));
                }

                audit_registration(stored.as_ref(), new, &person, decisions, work)?;
                store_moves(&moves, &person, work)?;
                for id in drop_outdated_requests(&mut pending, old, new, &person, work)? {
                    changed
                        .warnings
                        .push((index, RegistrationWarning::RequestDropped(id)));
                }

                add(
                    (index, customer.reference),
                    (stored, row),
                    &mut changed,
                    decisions,
                    feeds,
                    work,
                )?;
                for tag in moves.rows.keys() {
                    decisions.redecide(*tag, &feeds.charters, &feeds.heads, work)?;
                }
            }
        }
        CustomersChange::Remove(references, person) => {
            for reference in references {
                changed.removed += u32::from(remove(&reference, &person, decisions, feeds, work)?);
            }
        }
    }

    if changed.added + changed.changed + changed.removed > 0 || decisions.customers != counts {
        work.draft
            .put(MetaKey::Customers.bytes(), &decisions.customers);
    }
    match (had_some, decisions.has_customers()) {
        // From now on the queue is for those who have something to do with this member.
        (false, true) => recheck_queue(work)?,
        (true, false) => revisit_all(RevisitCause::Settings, work)?,
        _ => {}
    }
    Ok(changed)
}

/// Whether this member has a live flag under a document that a registration omits.
fn omits_flagged_document(
    old: &CustomerRow,
    new: &CustomerRow,
    reader: EvidenceReader<'_>,
) -> Result<bool> {
    let omitted = reader.history(old.documents().filter(|tag| !new.has(*tag)))?;
    Ok(omitted.own_flags(|_| true).iter().any(KnownFlag::is_live))
}

/// Audits a correction or a change of group by anyone, and any other change by a person. `old` is the
/// registration that it replaces.
fn audit_registration(
    old: Option<&CustomerRow>,
    new: Registration<'_>,
    person: &Actor,
    decisions: &Decisions,
    work: &mut Work<'_>,
) -> Result<()> {
    let group = &new.row.group;
    let changes_group = match old {
        Some(old) => old.group != *group,
        None => decisions.settings.groups.contains_key(group),
    };

    let empty = CustomerRow::default();
    let old = old.unwrap_or(&empty);
    let act =
        if new.kind == RegistrationKind::Correction && old.subjects().any(|it| !new.row.has(it)) {
            "CUSTOMER_CORRECTED"
        } else if changes_group {
            "CUSTOMER_GROUP_CHANGED"
        } else if person.is_always_audited() && old.tags != new.row.tags {
            "CUSTOMER_REGISTERED"
        } else {
            return Ok(());
        };

    let mut detail = AuditDetail::default();
    if changes_group {
        detail.text = format!("from group {:?} to {group:?}", old.group);
        detail.facts.group = Some(group.clone());
    }
    work.append_audit(person, act, new.row.preferred(), detail)
        .map(drop)
}

fn store_moves(planned: &ActionMoves, person: &Actor, work: &mut Work<'_>) -> Result<()> {
    for (tag, local) in &planned.rows {
        work.store_local(*tag, local);
    }

    for &ActionMove {
        fate,
        kind,
        measure,
        audit,
        subject,
    } in &planned.moves
    {
        let (act, how) = match fate {
            ActionFate::Followed => ("ACTION_MOVED", "follows the customer to a new identifier"),
            ActionFate::Kept => (
                "ACTION_MOVED",
                "stays with a customer whose identity changed",
            ),
            ActionFate::LeftBehind => ("ACTION_LEFT", "no longer applies to the customer"),
            ActionFate::Released => ("ACTION_RELEASED", "no longer applies to a wrong identifier"),
            ActionFate::NotReleased => ("ACTION_LEFT", "stays on a wrong identifier"),
            ActionFate::Eases => ("ACTION_MOVED", "eases the measure on an added document"),
            ActionFate::GivesWay => (
                "ACTION_LEFT",
                "gives way to the measure on an added document",
            ),
        };

        let text = format!("{} of {measure} from entry {audit} {how}", kind.name());
        let mut detail = AuditDetail::from(text);
        detail.facts.measure = Some(measure.number().into());
        work.append_audit(person, act, Some(subject), detail)?;
    }
    Ok(())
}

fn add(
    (index, reference): (usize, String),
    (known, row): (Option<CustomerRow>, CustomerRow),
    changed: &mut CustomersChanged,
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<()> {
    let row = CustomerRow {
        applied: known.as_ref().and_then(|known| known.applied),
        last_change: known.as_ref().and_then(|known| known.last_change),
        counted_at: known.as_ref().and_then(|known| known.counted_at),
        ..row
    };
    if known.as_ref() == Some(&row) {
        changed.unchanged.push(index);
        return Ok(());
    }

    if let Some(known) = &known {
        // Adding the types to a row without them changes nothing that the caller has sent.
        let is_same =
            (&known.group, &known.tags, known.epoch) == (&row.group, &row.tags, row.epoch);
        if is_same && !changes_peppers(known, &row, &feeds.charters) {
            changed.unchanged.push(index);
        } else {
            changed.changed += 1;
            work.note_affected(known.subjects().chain(row.subjects()));
        }
        decisions.customers.remove(known);
        decisions.touched_customers.insert(reference.clone());
    } else {
        changed.added += 1;
    }

    decisions.customers.add(&row);
    work.draft.put(customer_key(&reference), &row);
    let group = row.group.clone();
    let member = MembershipRow { reference, group };
    let tags = known.iter().chain([&row]).flat_map(CustomerRow::subjects);
    for subject in tags.collect::<BTreeSet<_>>() {
        let now = row.has(subject).then_some(&member);
        set_membership(subject, (&member.reference, now), decisions, feeds, work)?;
    }
    Ok(())
}

/// Whether a registration with the same tags can end the customer's mark as outdated. Importers
/// skip the customers that a preview reports as unchanged.
fn changes_peppers(old: &CustomerRow, new: &CustomerRow, charters: &Charters) -> bool {
    let mut tagged = new.peppers.iter().filter(|it| it.epoch <= new.epoch);
    let adds_one = !old.peppers.is_empty() && tagged.any(|it| !old.peppers.contains(it));
    adds_one || (old.peppers != new.peppers && !charters.with_rival_peppers().is_empty())
}

fn remove(
    reference: &str,
    person: &Actor,
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<bool> {
    let Some(known) = work.customer(reference)? else {
        return Ok(false);
    };

    // Removing a customer also ends the limit of their group.
    if person.is_always_audited() || decisions.settings.groups.contains_key(&known.group) {
        work.append_audit(
            person,
            "CUSTOMER_REMOVED",
            known.preferred(),
            AuditDetail::default(),
        )?;
    }

    decisions.customers.remove(&known);
    work.note_affected(known.subjects());
    work.draft.remove(Column::Local, customer_key(reference));
    if let Some((applied, subject)) = known.applied.zip(known.subjects().next())
        && measure(applied) != Measure::None
    {
        journal(subject, (reference, false, measure(applied)), work);
    }
    for subject in known.subjects().collect::<BTreeSet<_>>() {
        set_membership(subject, (reference, None), decisions, feeds, work)?;
    }
    Ok(true)
}

/// Notes whether a subject is an identifier of a customer, and in which group the customer is.
fn set_membership(
    subject: SubjectTag,
    (reference, member): (&str, Option<&MembershipRow>),
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<()> {
    let before = work.draft.row::<LocalRow>(&subject.0)?;
    let decided = work.draft.row::<DecisionRow>(&subject.0)?;
    let mut local = before.clone().unwrap_or_default();
    let was = local
        .customers
        .iter()
        .any(|known| known.reference == reference);

    // A tag without rows has no measure to journal.
    if before.is_some() || decided.is_some() {
        // The group limit of the person's other accounts can change too.
        let touched = local
            .customers
            .iter()
            .chain(member)
            .map(|it| it.reference.clone());
        decisions.touched_customers.extend(touched);
    }

    if !was
        && local.has_acts()
        && let Some(customer) = work.customer(reference)?
    {
        // The identifier is shared from now on. Another person's action stays under that person's documents.
        for slot in [&mut local.exemption, &mut local.overriding] {
            slot.take_if(|act| {
                !act.holder.is_empty() && !act.holder.iter().any(|tag| customer.tags.contains(tag))
            });
        }
    }

    local.customers.retain(|known| known.reference != reference);
    local.customers.extend(member.cloned());
    local
        .customers
        .sort_by(|one, other| one.reference.cmp(&other.reference));
    let limit = decisions.settings.group_limit(&local.customers);
    local.group_limit = limit.map(|limit| limit.number().into());
    if before.as_ref() == Some(&local) {
        return Ok(());
    }

    work.store_local(subject, &local);

    let Some(old) = decided else { return Ok(()) };
    let applied = measure(old.applied);
    if member.is_none() {
        // The entry that ended a measure names only the tag. A follower that has yet to read it
        // would no longer find the customer there, and would keep the measure.
        let had_measure = applied != Measure::None || old.applied_since.is_some();
        if was && had_measure {
            journal(subject, (reference, false, applied), work);
        }
        return decisions.redecide(subject, &feeds.charters, &feeds.heads, work);
    }

    decisions.redecide(subject, &feeds.charters, &feeds.heads, work)?;
    if !was && applied != Measure::None {
        let gained = work.applied_to(subject)?;
        if gained != Measure::None {
            journal(subject, (reference, true, gained), work);
        }
    }
    Ok(())
}

/// Journals that a customer was added or removed, with the measure at that time.
fn journal(
    subject: SubjectTag,
    (reference, is_added, measure): (&str, bool, Measure),
    work: &mut Work<'_>,
) {
    let event = LocalEvent::Customer {
        subject,
        reference: reference.to_owned(),
        measure,
        is_added,
        at: work.now,
    };
    work.events.push(JournalEvent::Local(event));
    work.write_events();
}

/// Notes that the platform has looked somebody up: a measure that waits for a person concerns it from now on.
pub(crate) fn note_lookup(
    subject: SubjectTag,
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<()> {
    let mut local = work.local(subject)?;
    local.stranger_waits = local.for_stranger() != local;
    if !(decisions.has_customers() || local.stranger_waits) || local.queued.is_some() {
        return Ok(());
    }
    local.looked_up_at = Some(work.now.micros());
    work.store_local(subject, &local);
    decisions.redecide(subject, &feeds.charters, &feeds.heads, work)
}
