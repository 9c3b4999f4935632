//! The index rows that keep an old copy from reviving a deleted entry. They have no pseudonym.

use interlock_record::ActivityKind;
use interlock_rules::limits::activity_kept;
use interlock_wire::counter::{LoanVersion, MAX_BATCH, Tombstone};
use prost::Message as _;

use crate::index;
use crate::store::{Query, Range};
use crate::transaction::Transaction;

/// No entry lasts longer.
const KEPT: i64 = activity_kept(ActivityKind::Granted).micros();
/// The prefix of the rows that order the tombstones by time. Their values are the tombstones' keys.
const BY_TIME: &[u8] = b"x";

/// A page of a member's tombstones, by id.
pub(crate) fn page(member: &str, from: &[u8]) -> Range {
    Range {
        prefix: key(member, &[]),
        from: from.to_vec(),
        limit: MAX_BATCH,
    }
}

/// The row of one tombstone.
pub(crate) fn of_entry(member: &str, id: &[u8]) -> Range {
    Range::first(key(member, id), 1)
}

pub(crate) fn read((key, value): (&[u8], &[u8])) -> Tombstone {
    let mut rest = value.get(size_of::<i64>() + 1..).unwrap_or_default();
    let loan = LoanVersion::decode_length_delimited(&mut rest).ok();
    Tombstone {
        id: index::id_of(key).to_vec(),
        at: time_in(value),
        bars_loan: value.get(size_of::<i64>()) == Some(&1),
        loan,
        moved_to: rest.to_vec(),
    }
}

impl Transaction {
    /// An entry's tombstone, if it has been read.
    pub(crate) fn tombstone(&self, member: &str, id: &[u8]) -> Option<Tombstone> {
        self.range(&of_entry(member, id)).pop().map(read)
    }

    pub(crate) fn put_tombstone(&mut self, member: &str, tombstone: &Tombstone) {
        let Tombstone {
            id,
            at,
            bars_loan,
            loan,
            moved_to,
        } = tombstone;
        let version = loan.map(|it| it.encode_length_delimited_to_vec());
        let loan = version.map_or_default(|it| [&it[..], moved_to].concat());

        let key = key(member, id);
        let time = at.to_be_bytes();
        self.commit
            .index
            .insert([BY_TIME, &time, &key].concat(), Some(key.clone()));
        self.commit.index.insert(
            key,
            Some([&time[..], &[u8::from(*bars_loan)], &loan].concat()),
        );
        self.touched
            .deleted
            .insert((member.to_owned(), id.clone()), tombstone.clone());
    }

    /// Makes the tombstone that the running call has left for a loan keep it from being recorded again.
    pub(crate) fn bar_loan(&mut self, member: &str, id: &[u8]) {
        if let Some(tombstone) = self
            .touched
            .deleted
            .remove(&(member.to_owned(), id.to_vec()))
        {
            self.put_tombstone(
                member,
                &Tombstone {
                    bars_loan: true,
                    ..tombstone
                },
            );
        }
    }

    /// Adds a loan's version to its tombstone, if there is one and it has no later version.
    pub(crate) fn note_loan_version(&mut self, member: &str, id: &[u8], version: LoanVersion) {
        let Some(old) = self.tombstone(member, id) else {
            return;
        };
        let loan = Some(LoanVersion {
            reported_at: version.reported_at.min(self.now),
            ..version
        });
        let new = Tombstone {
            loan,
            ..old.clone()
        };
        if new.supersedes(&old) {
            self.put_tombstone(member, &new);
        }
    }

    /// Adds a loan's current id to the tombstone of a former one.
    pub(crate) fn note_move(&mut self, member: &str, from: &[u8], to: &[u8]) {
        if let Some(old) = self
            .tombstone(member, from)
            .filter(|it| from != to && it.moved_to != to)
        {
            self.put_tombstone(
                member,
                &Tombstone {
                    moved_to: to.to_vec(),
                    ..old
                },
            );
        }
    }

    /// Asks for a page of the oldest tombstones.
    pub fn want_expired_tombstones(&self, query: &mut Query) {
        query.ranges.insert(oldest());
        query
            .ranges
            .extend(self.expired_tombstones().into_iter().map(|(_, it)| it));
    }

    /// Deletes those of them that have expired.
    pub fn expire_tombstones(&mut self) {
        for (by_time, tombstone) in self.expired_tombstones() {
            // The entry may have been recorded and deleted again since.
            if self
                .range(&tombstone)
                .iter()
                .any(|(_, at)| time_in(at) + KEPT <= self.now)
            {
                self.commit.index.insert(tombstone.prefix, None);
            }
            self.commit.index.insert(by_time, None);
        }
    }

    fn expired_tombstones(&self) -> Vec<(Vec<u8>, Range)> {
        let rows = self.range(&oldest()).into_iter();
        let expired = rows.filter(|(key, _)| time_in(&key[BY_TIME.len()..]) + KEPT <= self.now);
        expired
            .map(|(key, value)| (key.to_vec(), Range::first(value.to_vec(), 1)))
            .collect()
    }
}

fn key(member: &str, id: &[u8]) -> Vec<u8> {
    [&b"t"[..], member.as_bytes(), &[0], id].concat()
}

fn oldest() -> Range {
    Range::first(BY_TIME.to_vec(), MAX_BATCH)
}

fn time_in(bytes: &[u8]) -> i64 {
    bytes.first_chunk().copied().map_or(0, i64::from_be_bytes)
}
