//! The index rows, which are derived from a subject's row whenever that changes. Every value begins
//! with the subject's pseudonym.

use std::collections::BTreeMap;

use interlock_wire::counter::{Entry, LinkRow, SubjectRow};
use interlock_wire::v1::{ActivityKind, IdType};
use prost::Message as _;

use crate::retention;
use crate::stolen::is_stolen;
use crate::store::Range;

/// The length of a pseudonym or an entry's id.
pub(crate) const HASH_BYTES: usize = 32;
/// Under how many other pseudonyms a default is noted, for each of the loan's documents.
const MAX_JOINED: usize = 8;
/// From this layout on, a thief's device keeps its links, and links with defaults have a second row. A row of
/// layout 0 must give the keys that are stored for it.
pub(crate) const RING_LAYOUT: u32 = 1;

/// The lists of one member.
#[derive(Debug, Clone, Copy)]
#[repr(u8)]
pub(crate) enum List {
    /// Its entries, by id.
    Entries = b'e',
    /// Its imported entries, by sender and id.
    Imported = b'i',
    /// Its entries with an open dispute, by deadline and id.
    Disputed = b'd',
    /// The subjects on which it has opened or received a dispute.
    Opened = b'o',
    /// The subjects with a link that it has an application on, by each further document that this names.
    Joined = b'j',
}

impl List {
    pub(crate) fn key(self, member: &str, rest: &[&[u8]]) -> Vec<u8> {
        [&[self as u8], member.as_bytes(), &[0], &rest.concat()].concat()
    }
}

/// The row of one entry.
pub(crate) fn entry(member: &str, id: &[u8]) -> Range {
    Range::first(List::Entries.key(member, &[id]), 1)
}

/// The subjects that a member has checked together with a document.
pub(crate) fn joined(member: &str, document: &[u8]) -> Range {
    Range::first(List::Joined.key(member, &[document]), MAX_JOINED)
}

/// The most recently used links of a phone, card or device.
pub fn links(identifier: &[u8], limit: usize) -> Range {
    Range::first([b"l", identifier].concat(), limit)
}

/// Those of [`links`] whose user has since defaulted.
pub(crate) fn defaulted_links(identifier: &[u8], limit: usize) -> Range {
    Range::first([b"f", identifier].concat(), limit)
}

/// The prefix of a key in [`links`] or [`defaulted_links`], and the rest.
pub(crate) fn split_link(key: &[u8]) -> Option<(&[u8], &[u8])> {
    let (prefix, rest) = key.split_at_checked(1 + HASH_BYTES)?;
    matches!(prefix[0], b'l' | b'f').then_some((prefix, rest))
}

/// The id at the end of a key.
pub(crate) fn id_of(key: &[u8]) -> &[u8] {
    &key[key.len().saturating_sub(HASH_BYTES)..]
}

/// The pseudonym at the start of a value, and the rest.
pub(crate) fn split(value: &[u8]) -> (&[u8], &[u8]) {
    value.split_at(HASH_BYTES.min(value.len()))
}

/// Enough of a pseudonym to tell apart the users of one identifier.
pub(crate) fn short(pseudonym: &[u8]) -> u64 {
    pseudonym
        .first_chunk()
        .copied()
        .map_or(0, u64::from_be_bytes)
}

pub(crate) fn derive(subject: &[u8], row: &SubjectRow) -> BTreeMap<Vec<u8>, Vec<u8>> {
    let mut rows = BTreeMap::new();
    let now = row.updated_at;
    let has_link = row.entries.iter().any(Entry::is_link);

    for entry @ Entry { member, id, .. } in &row.entries {
        let mut keys = Vec::new();
        // Only a dispute names a link.
        if !entry.is_link() || entry.dispute.is_some() {
            keys.push(List::Entries.key(member, &[id]));
        }
        let imports = entry.senders.iter().filter(|it| **it != 0);
        keys.extend(imports.map(|it| List::Imported.key(member, &[&it.to_be_bytes(), id])));
        keys.extend(
            entry
                .open_dispute(now)
                .map(|it| List::Disputed.key(member, &[&it.deadline.to_be_bytes(), id])),
        );
        // Who has used a disputed identifier is not for the member that disputes it.
        for dispute in entry.dispute_results() {
            keys.push(List::Opened.key(member, &[subject]));
            keys.extend((!entry.is_link()).then(|| List::Opened.key(&dispute.member, &[subject])));
        }
        if has_link && entry.kind() == ActivityKind::Applied && entry.is_true(now) {
            let others = entry.documents.iter().filter(|it| *it != subject);
            keys.extend(others.map(|it| List::Joined.key(member, &[it, subject])));
        }
        rows.extend(keys.into_iter().map(|key| (key, subject.to_vec())));

        if let Some(link) = link_row(entry, row) {
            let key =
                |range: Range| [&range.prefix[..], &(!link.used_at).to_be_bytes(), id].concat();
            let value = [subject, &link.encode_to_vec()].concat();
            if row.layout >= RING_LAYOUT && !link.defaults.is_empty() {
                rows.insert(key(defaulted_links(&entry.linked, 0)), value.clone());
            }
            rows.insert(key(links(&entry.linked, 0)), value);
        }
    }

    for dispute in row.disputes.iter().flat_map(|it| &it.dispute) {
        rows.insert(
            List::Opened.key(&dispute.member, &[subject]),
            subject.to_vec(),
        );
    }
    rows
}

/// The applications that a link rests on, if the entry is a link that counts.
fn uses<'a>(link: &'a Entry, row: &'a SubjectRow) -> impl Iterator<Item = &'a Entry> {
    let now = row.updated_at;
    let keeps_stolen = row.layout >= RING_LAYOUT && link.id_type() == IdType::Device;
    let entries = if link.is_link() && link.is_true(now) {
        &row.entries[..]
    } else {
        &[]
    };
    entries
        .iter()
        .filter(move |it| it.member == link.member && link.applications.contains(&it.id))
        .filter(move |it| it.is_true(now) || (keeps_stolen && is_stolen(it)))
}

/// `None` unless the entry is a link that counts.
fn link_row(link: &Entry, row: &SubjectRow) -> Option<LinkRow> {
    let time_of = |it: &Entry| {
        if link.is_added {
            link.observed_at
        } else {
            it.observed_at
        }
    };
    let used_at = uses(link, row).map(time_of).max()?;
    // A victim's defaults say nothing about the thief's device.
    let first = uses(link, row)
        .filter(|it| it.is_true(row.updated_at))
        .map(time_of)
        .min();

    let mut documents: Vec<_> = uses(link, row)
        .flat_map(|it| &it.documents)
        .map(|it| short(it))
        .collect();
    documents.sort_unstable();
    documents.dedup();

    Some(LinkRow {
        member: link.member.clone(),
        documents,
        used_at,
        defaults: retention::defaults(row)
            .filter(|it| first.is_some_and(|first| it.at >= first))
            .map(|it| it.member.clone())
            .collect(),
    })
}

#[cfg(test)]
mod tests {
    use interlock_wire::counter::LoanDefault;
    use interlock_wire::v1::WithdrawCause;

    use super::*;

    /// An application with a device, and a default under another document that it names.
    fn ring_member(layout: u32) -> SubjectRow {
        let (kind, id_type) = (ActivityKind::Applied.into(), IdType::Device.into());
        let entries = vec![
            Entry {
                id: vec![1],
                kind,
                documents: vec![vec![9]],
                ..Entry::default()
            },
            Entry {
                id: vec![2],
                id_type,
                applications: vec![vec![1]],
                ..Entry::default()
            },
        ];
        let defaults = vec![LoanDefault {
            until: 10,
            via: vec![vec![9]],
            ..Default::default()
        }];
        SubjectRow {
            entries,
            defaults,
            layout,
            ..SubjectRow::default()
        }
    }

    fn prefixes(row: &SubjectRow) -> String {
        derive(&[0], row)
            .keys()
            .map(|key| char::from(key[0]))
            .collect()
    }

    #[test]
    fn rows_of_each_layout_keep_their_keys() {
        for (layout, defaulted, stolen) in [(0, "ejl", "e"), (RING_LAYOUT, "efjl", "el")] {
            let mut row = ring_member(layout);
            assert_eq!(prefixes(&row), defaulted);
            row.entries[0].set_cause(WithdrawCause::DisputeUpheld);
            assert_eq!(prefixes(&row), "e");
            row.entries[0].is_disowned = true;
            assert_eq!(prefixes(&row), stolen);
        }
    }

    #[test]
    fn a_default_waits_for_the_application_that_joins_its_documents() {
        let mut row = ring_member(RING_LAYOUT);
        let restored_later = std::mem::take(&mut row.entries);
        retention::apply(&mut row, 1, |_| ());
        assert_eq!(retention::defaults(&row).count(), 0);
        row.entries = restored_later;
        assert_eq!(prefixes(&row), "efjl");
    }
}
