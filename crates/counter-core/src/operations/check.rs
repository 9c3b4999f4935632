//! An application check: records the application, and answers with the counts of all lenders.
//!
//! A *link* is an entry which says that the applicant has used a phone, card or device. `counting`
//! finds the other users of such a *shared identifier* through their links.

use interlock_record::{IdType, StatementId};
use interlock_wire::counter::{
    Answer, CallResponse, Check, Draft, Entry, Identifier, RepeatedCheck,
};
use sha2::{Digest as _, Sha256};
use tonic::Result;

use super::{Call, Found, entries, identifiers, owned, pseudonyms};
use crate::transaction::Transaction;

/// How many of a member's answers about one person are kept, in case it deletes the latest applications.
const MAX_ANSWERS: usize = 4;

impl Call {
    /// Records the application before it counts, so the counts include it.
    pub(super) fn check(
        &self,
        check: &Check,
        rows: &mut Transaction,
        response: &mut CallResponse,
    ) -> Result<()> {
        let person = identifiers(check.person.as_ref());
        let draft = check
            .application
            .as_ref()
            .expect("the request was validated");
        self.charge_and_log("CHECK", person, rows)?;

        // The caller's entries about this person that have the application's case number.
        let subjects = pseudonyms(person);
        let earlier: Vec<_> = entries(&subjects, rows)
            .filter(|(_, it)| it.member == self.member() && draft.ids.contains(&it.id))
            .map(owned)
            .collect();
        let (subject, application, is_known) = self.record(draft, &earlier, rows);
        let recorded: Found<'_> = (&subject, &application);
        link_shared_identifiers(check, draft, recorded, rows);

        // If the database turns out to have lost this case's end, `recheck` applies these again.
        let repeats = if earlier.is_empty() {
            Vec::new()
        } else {
            self.repeats(check, recorded, rows)
        };
        let answer = rows.answer(self.feed.member, person, &check.shared);
        self.store_answer(check, recorded, &answer, &repeats, rows);

        if is_known {
            // The caller may have missed the response to an earlier attempt.
            self.return_copies(recorded, rows);
        }
        response.answer = Some(answer);
        response.known = is_known;
        response.id = application.id;
        Ok(())
    }

    /// Stores the answer with its application, and drops the caller's answers beyond [`MAX_ANSWERS`].
    fn store_answer(
        &self,
        check: &Check,
        (subject, application): Found<'_>,
        answer: &Answer,
        repeats: &[RepeatedCheck],
        rows: &mut Transaction,
    ) {
        let is_checked = |entry: &Entry| entry.id == application.id;
        rows.change_answers(subject, |row| {
            let mut answered: Vec<_> = row
                .entries
                .iter_mut()
                .filter(|it| it.member == self.member())
                .filter(|it| is_checked(it) || it.answer.is_some())
                .collect();
            answered
                .sort_by_key(|entry| (is_checked(entry), entry.answer.as_ref().map(|it| it.at)));

            for (age, entry) in answered.into_iter().rev().enumerate() {
                if is_checked(entry) {
                    let shared = check.shared.iter().copied();
                    entry.answer = Some(Answer {
                        attributes: None,
                        shared_alone: Vec::new(),
                        fully_read: Vec::new(),
                        exempt: shared.filter(|it| check.exempt.contains(it)).collect(),
                        repeats: repeats.to_vec(),
                        ..answer.clone()
                    });
                } else if age >= MAX_ANSWERS || entry.answer.iter().any(|it| it.at >= answer.at) {
                    entry.answer = None;
                }
            }
        });
    }

    /// Adds copies of an application and its links to the response, even if they have not changed.
    fn return_copies(&self, (subject, application): Found<'_>, rows: &mut Transaction) {
        let named: Vec<_> = self
            .entries_under(subject, rows)
            .filter(|it| it.id == application.id || it.applications.contains(&application.id))
            .map(|it| (it.id.clone(), subject.to_vec()))
            .collect();
        rows.touched.shown.extend(named);
    }
}

/// Links the applicant to each phone, card and device that the application names.
fn link_shared_identifiers(
    check: &Check,
    draft: &Draft,
    (subject, application): Found<'_>,
    rows: &mut Transaction,
) {
    // Without a document, nobody can tell whether two applicants are one person.
    let has_document = IdType::try_from(application.id_type()).is_ok_and(IdType::is_document);
    if !has_document || check.shared.is_empty() {
        return;
    }

    let person = identifiers(check.person.as_ref());
    let times = (draft.observed_at.min(rows.now), rows.now);
    rows.update(subject, |row| {
        for index in &check.shared {
            let identifier = &person[*index as usize];
            link(&mut row.entries, (subject, application), identifier, times);
        }
    });
}

/// Notes that an application has named a phone, card or device at `named_at`. It reuses the
/// lender's link between the person and that identifier where it can.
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
    // Whether a later check of the application has named the identifier.
    let is_added = named_at > *observed_at;
    let is_same = |it: &Entry| it.member == *member && identifier.pseudonyms.contains(&it.linked);

    if let Some(link) = entries
        .iter_mut()
        .find(|it| is_same(it) && it.applications.contains(id))
    {
        // An application that was closed and recorded again has a new date.
        if *observed_at > link.observed_at {
            link.observed_at = *observed_at;
            link.is_added = false;
        }
        return;
    }

    // A dispute covers only the applications before it, so a disputed link takes no further ones.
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
    // The id can be taken: a link outlives the application from which its id is derived, and that
    // application may be recorded again.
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
