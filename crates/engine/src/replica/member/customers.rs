//! This member's customers: whose identifier a subject is, by the platform's own references. Nothing of it leaves the
//! node, and no decision of the consortium depends on it.

use interlock_record::{Measure, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_types::audit::AuditFacts;

use crate::ledger::rows::{
    ApprovalRow, CustomerRow, DecisionRow, LocalRow, MembershipRow, measure,
};
use crate::ledger::{Column, Draft, LedgerError, MetaKey, customer_key};
use crate::local::{
    ActionFate, ActionMove, ActionMoves, Actor, AuditDetail, AuditEntry, Registration,
    RegistrationKind, RegistrationWarning, append_audit,
};
use crate::replica::decide::{Decisions, recheck_queue};
use crate::replica::evidence::known::{EvidenceReader, KnownFlag};
use crate::replica::member::acts::drop_outdated_requests;
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::revisit::{RevisitCause, revisit_all};
use crate::replica::step::interface::{CustomerDraft, CustomersChange, CustomersChanged};
use crate::replica::step::journal::{JournalEvent, LocalEvent};
use crate::replica::step::work::Work;

/// Reads ahead the rows that registering these customers reads.
fn prefetch(customers: &[CustomerDraft], draft: &mut Draft<'_>) -> Result<(), LedgerError> {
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
) -> Result<CustomersChanged, LedgerError> {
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
                let key = customer_key(&customer.reference);
                let stored = work.draft.row::<CustomerRow>(&key)?;
                let row = customer.row_after(stored.as_ref(), kind, &decisions.settings);
                let new = Registration {
                    reference: &customer.reference,
                    row: &row,
                    kind,
                };
                let moves = ActionMoves::plan(&work.draft, new, &decisions.settings, work.now)?;
                changed
                    .warnings
                    .extend(moves.warnings().map(|warning| (index, warning)));
                if kind == RegistrationKind::Correction && omits_flagged_document(new, feeds, work)?
                {
                    changed
                        .warnings
                        .push((index, RegistrationWarning::WrongDocumentFlagged));
                }

                // The audit and the check of requests need the earlier registration, which `add` replaces.
                audit_registration(new, &person, decisions, work)?;
                store_moves(&moves, &person, work)?;
                for id in drop_outdated_requests(&mut pending, new, &person, work)? {
                    changed
                        .warnings
                        .push((index, RegistrationWarning::RequestDropped(id)));
                }

                let rows = (stored, row);
                add(
                    (index, customer.reference),
                    rows,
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
            .put(MetaKey::Customers.bytes().to_vec(), &decisions.customers);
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
    new: Registration<'_>,
    feeds: &Feeds,
    work: &Work<'_>,
) -> Result<bool, LedgerError> {
    let old = work
        .draft
        .row::<CustomerRow>(&customer_key(new.reference))?
        .unwrap_or_default();
    let charters = &feeds.charters;
    let member = feeds.own.member;
    let reader = EvidenceReader {
        ledger: &work.draft,
        charters,
        member,
        now: work.now,
    };
    let omitted = reader.history(old.documents().filter(|tag| !new.row.has(*tag)))?;
    Ok(omitted.own_flags(|_| true).iter().any(KnownFlag::is_live))
}

/// Audits a correction or a change of group by anyone, and any other change by a person. The ledger
/// must still have the earlier registration.
fn audit_registration(
    new: Registration<'_>,
    person: &Actor,
    decisions: &Decisions,
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    let old = work
        .draft
        .row::<CustomerRow>(&customer_key(new.reference))?;
    let group = &new.row.group;
    let changes_group = match &old {
        Some(old) => old.group != *group,
        None => decisions.settings.groups.contains_key(group),
    };

    let old = old.unwrap_or_default();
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
    let entry = AuditEntry {
        person,
        act,
        subject: new.row.preferred(),
        detail,
    };
    append_audit(&mut work.draft, work.now, entry).map(drop)
}

fn store_moves(
    planned: &ActionMoves,
    person: &Actor,
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    for (tag, local) in &planned.rows {
        if *local == LocalRow::default() {
            work.draft.remove(Column::Local, tag.0.to_vec());
        } else {
            work.draft.put(tag.0.to_vec(), local);
        }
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

        let detail = AuditDetail {
            text: format!("{} of {measure} from entry {audit} {how}", kind.name()),
            facts: AuditFacts {
                measure: Some(measure.number().into()),
                ..AuditFacts::default()
            },
        };
        let entry = AuditEntry {
            person,
            act,
            subject: Some(subject),
            detail,
        };
        append_audit(&mut work.draft, work.now, entry)?;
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
) -> Result<(), LedgerError> {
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
    for subject in tags_of(known.iter().chain([&row])) {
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
) -> Result<bool, LedgerError> {
    let key = customer_key(reference);
    let Some(known) = work.draft.row::<CustomerRow>(&key)? else {
        return Ok(false);
    };

    // Removing a customer also ends the limit of their group.
    if person.is_always_audited() || decisions.settings.groups.contains_key(&known.group) {
        let subject = known.preferred();
        let detail = AuditDetail::default();
        let entry = AuditEntry {
            person,
            act: "CUSTOMER_REMOVED",
            subject,
            detail,
        };
        append_audit(&mut work.draft, work.now, entry)?;
    }

    decisions.customers.remove(&known);
    work.note_affected(known.subjects());
    work.draft.remove(Column::Local, key);
    if let Some((applied, subject)) = known.applied.zip(known.subjects().next()) {
        journal(subject, (reference, false, measure(applied)), work)?;
    }
    for subject in tags_of([&known]) {
        set_membership(subject, (reference, None), decisions, feeds, work)?;
    }
    Ok(true)
}

/// The distinct tags of these registrations, ascending.
fn tags_of<'a>(rows: impl IntoIterator<Item = &'a CustomerRow>) -> Vec<SubjectTag> {
    let mut tags: Vec<_> = rows.into_iter().flat_map(CustomerRow::subjects).collect();
    tags.sort_unstable();
    tags.dedup();
    tags
}

/// Notes whether a subject is an identifier of a customer, and in which group the customer is.
fn set_membership(
    subject: SubjectTag,
    (reference, member): (&str, Option<&MembershipRow>),
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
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
        && let Some(customer) = work.draft.row::<CustomerRow>(&customer_key(reference))?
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

    if local == LocalRow::default() {
        work.draft.remove(Column::Local, subject.0.to_vec());
    } else {
        work.draft.put(subject.0.to_vec(), &local);
    }

    let Some(old) = decided else { return Ok(()) };
    let applied = measure(old.applied);
    // For a new customer, `journal` below reports the measure that this decision gives.
    if member.is_some() {
        decisions.redecide(subject, &feeds.charters, &feeds.heads, work)?;
    }
    if was != member.is_some() && applied != Measure::None {
        journal(subject, (reference, member.is_some(), applied), work)?;
    } else if was && member.is_none() && old.applied_since.is_some() {
        // The entry that ended the measure names only the tag. A follower that has yet to read it
        // would no longer find the customer there, and would keep the measure.
        let reference = reference.to_owned();
        let measure = Measure::None;
        let event = LocalEvent::Customer {
            subject,
            reference,
            measure,
            is_added: false,
            at: work.now,
        };
        work.events.push(JournalEvent::Local(event));
        work.write_events();
    }
    if member.is_none() {
        decisions.redecide(subject, &feeds.charters, &feeds.heads, work)?;
    }
    Ok(())
}

/// Journals that a customer has gained a measure by being added, or lost it by being removed.
fn journal(
    subject: SubjectTag,
    (reference, is_added, before): (&str, bool, Measure),
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    let now = work.draft.row::<DecisionRow>(subject.as_bytes())?;
    let now = now.map_or(Measure::None, |decided| measure(decided.applied));
    let measure = if is_added { now } else { before };
    if measure != Measure::None {
        let at = work.now;
        let reference = reference.to_owned();
        let event = LocalEvent::Customer {
            subject,
            reference,
            measure,
            is_added,
            at,
        };
        work.events.push(JournalEvent::Local(event));
        work.write_events();
    }
    Ok(())
}

/// Notes that the platform has looked somebody up: a measure that waits for a person concerns it from now on.
pub(crate) fn note_lookup(
    subject: SubjectTag,
    decisions: &mut Decisions,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    let key = subject.0.to_vec();
    let mut local = work.draft.row::<LocalRow>(&key)?.unwrap_or_default();
    local.stranger_waits = local.for_stranger() != local;
    if !(decisions.has_customers() || local.stranger_waits) || local.queued.is_some() {
        return Ok(());
    }
    local.looked_up_at = Some(Time::micros(work.now));
    work.draft.put(key, &local);
    decisions.redecide(subject, &feeds.charters, &feeds.heads, work)
}
