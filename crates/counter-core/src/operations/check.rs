//! Records an application with its links, and counts.

use interlock_record::{IdType, StatementId};
use interlock_wire::counter::{Answer, CallResponse, Check, Entry, Identifier};
use sha2::{Digest as _, Sha256};
use tonic::Status;

use super::{Call, entries, identifiers, owned, pseudonyms};
use crate::transaction::Transaction;

/// How many of a member's answers about one person are kept, in case it deletes the latest applications.
const MAX_ANSWERS: usize = 4;

impl Call {
    pub(super) fn check(
        &self,
        check: &Check,
        rows: &mut Transaction,
        response: &mut CallResponse,
    ) -> Result<(), Status> {
        let person = identifiers(check.person.as_ref());
        let draft = check
            .application
            .as_ref()
            .expect("the request was validated");
        self.admit("CHECK", person, rows)?;
        let subjects = pseudonyms(person);
        let same = entries(&subjects, rows)
            .filter(|(_, it)| it.member == self.member() && draft.ids.contains(&it.id));
        let same: Vec<_> = same.map(owned).collect();
        let (subject, application, is_known) = self.record(draft, &same, rows);
        // Without a document, nobody can tell whether two applicants are one person.
        if application
            .id_type()
            .try_into()
            .is_ok_and(IdType::is_document)
            && !check.shared.is_empty()
        {
            let times = (draft.observed_at.min(rows.now), rows.now);
            rows.update(&subject, |row| {
                for index in &check.shared {
                    link(
                        &mut row.entries,
                        (&subject, &application),
                        &person[*index as usize],
                        times,
                    );
                }
            });
        }
        let repeats = if same.is_empty() {
            Vec::new()
        } else {
            self.repeats(check, (&subject, &application), rows)
        };
        let is_recovering = rows.recovering_until().is_some();
        let is_partial = rows.is_partial();
        let answer = Answer {
            is_recovering,
            is_partial,
            ..rows.answer(self.feed.member, person, &check.shared)
        };
        let exempt = check
            .shared
            .iter()
            .copied()
            .filter(|it| check.exempt.contains(it));
        rows.change_answers(&subject, |row| {
            let own = row
                .entries
                .iter_mut()
                .filter(|it| it.member == self.member());
            let mut answered: Vec<_> = own
                .filter(|it| it.id == application.id || it.answer.is_some())
                .collect();
            answered
                .sort_by_key(|it| (it.id == application.id, it.answer.as_ref().map(|it| it.at)));
            for (age, entry) in answered.into_iter().rev().enumerate() {
                if entry.id == application.id {
                    let exempt = exempt.clone().collect();
                    let repeats = repeats.clone();
                    entry.answer = Some(Answer {
                        attributes: None,
                        shared_alone: Vec::new(),
                        fully_read: Vec::new(),
                        exempt,
                        repeats,
                        ..answer.clone()
                    });
                } else if age >= MAX_ANSWERS || entry.answer.iter().any(|it| it.at >= answer.at) {
                    entry.answer = None;
                }
            }
        });
        if is_known {
            // The caller may have missed the response to an earlier attempt.
            let own = self.entries_under(&subject, rows);
            let named = own
                .filter(|it| it.id == application.id || it.applications.contains(&application.id));
            let named: Vec<_> = named.map(|it| (it.id.clone(), subject.clone())).collect();
            rows.touched.shown.extend(named);
        }
        (response.answer, response.known, response.id) = (Some(answer), is_known, application.id);
        Ok(())
    }
}

/// Notes that an application has named a phone, card or device.
pub(super) fn link(
    entries: &mut Vec<Entry>,
    (subject, application): (&[u8], &Entry),
    identifier: &Identifier,
    (named_at, now): (i64, i64),
) {
    let Entry {
        id,
        member,
        observed_at,
        ..
    } = application;
    let is_added = named_at > *observed_at;
    let is_same = |it: &Entry| it.member == *member && identifier.pseudonyms.contains(&it.linked);
    if let Some(link) = entries
        .iter_mut()
        .find(|it| is_same(it) && it.applications.contains(id))
    {
        // An application that was closed and recorded again has a new date.
        if *observed_at > link.observed_at {
            (link.observed_at, link.is_added) = (*observed_at, false);
        }
        return;
    }
    // A dispute covers only the applications before it.
    let is_open = |it: &Entry| it.dispute.is_none() && it.closed_at.is_none() && !it.is_added;
    if let Some(link) = entries
        .iter_mut()
        .find(|it| !is_added && is_same(it) && is_open(it))
    {
        link.applications.push(id.clone());
        link.observed_at = link.observed_at.max(*observed_at);
        link.sealed.clone_from(&application.sealed);
        return;
    }
    let linked = identifier.pseudonyms[0].clone();
    let id_of = |hash: &[u8]| {
        StatementId::of_counter(Sha256::digest(hash).into())
            .0
            .to_vec()
    };
    let mut link_id = id_of(&[member.as_bytes(), subject, id, &linked].concat());
    // A link outlives the application that it is named after, which may be recorded again.
    while entries.iter().any(|it| it.id == link_id) {
        link_id = id_of(&link_id);
    }
    entries.push(Entry {
        id: link_id,
        member: member.clone(),
        id_type: identifier.id_type,
        recorded_at: now,
        observed_at: named_at.max(*observed_at),
        is_added,
        sealed: application.sealed.clone(),
        applications: vec![id.clone()],
        linked,
        ..Entry::default()
    });
}
