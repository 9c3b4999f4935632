#![allow(clippy::unwrap_used)]

use std::collections::BTreeMap;

use interlock_engine::ledger::Row as LedgerRow;
use interlock_record::Span;
use interlock_wire::counter::EntryDispute;
use interlock_wire::v1;

use super::*;

const DAY: i64 = Span::from_days(1).micros();

#[derive(Default)]
struct Rows(BTreeMap<Vec<u8>, Vec<u8>>);

impl Ledger for Rows {
    fn get(&self, _: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
        Ok(self.0.get(key).cloned())
    }

    fn range(
        &self,
        _: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<LedgerRow>, LedgerError> {
        let rows = self.0.range(from.to_vec()..to.to_vec()).take(most);
        Ok(rows
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect())
    }
}

impl Rows {
    fn change(&mut self, change: impl FnOnce(&mut CopyDraft<'_>)) -> CopyChanges {
        let mut draft = CopyDraft::new(&*self);
        change(&mut draft);
        let changes = draft.changes;
        for (key, value) in changes.rows.clone() {
            self.0.remove(&key);
            self.0.extend(value.map(|it| (key, it)));
        }
        changes
    }

    fn add(&mut self, copies: &Copies) -> CopyChanges {
        self.change(|it| it.add(copies).unwrap())
    }

    fn entries(&self) -> Vec<Entry> {
        let held = CopyDraft::new(self).held([&vec![1; 32]]).unwrap();
        held.entries.iter().filter_map(EntryCopy::read).collect()
    }
}

fn application(at: i64) -> Entry {
    Entry {
        id: vec![1; 32],
        kind: v1::ActivityKind::Applied.into(),
        id_type: v1::IdType::IdNumber.into(),
        recorded_at: at,
        observed_at: at,
        created_at: at,
        changed_at: at,
        ..Entry::default()
    }
}

fn copy(entry: &Entry) -> Copies {
    let copy = EntryCopy {
        subject: vec![7; 32],
        entry: entry.encode_to_vec(),
        proof: Vec::new(),
    };
    Copies {
        entries: vec![copy],
        ..Copies::default()
    }
}

fn tombstone(at: i64) -> Copies {
    Copies {
        tombstones: vec![Tombstone {
            id: vec![1; 32],
            at,
            ..Tombstone::default()
        }],
        ..Copies::default()
    }
}

#[test]
fn diverged_copies_stay_until_one_covers_both() {
    let (mut rows, first) = (Rows::default(), application(1));
    let changed = Entry {
        senders: vec![0],
        changed_at: 2,
        ..first.clone()
    };
    let dispute = Some(EntryDispute {
        since: 3,
        deadline: DAY,
        ..Default::default()
    });
    let disputed = Entry {
        dispute,
        ..first.clone()
    };
    for entry in [&first, &changed, &disputed, &first] {
        rows.add(&copy(entry));
    }
    let merged = changed.merged(&disputed);
    assert_eq!(rows.entries(), [changed, disputed]);
    let mut latest = copy(&merged);
    rows.add(&latest);
    assert_eq!(rows.add(&latest), CopyChanges::default());
    latest.entries[0].proof = vec![1];
    assert_eq!(
        rows.add(&latest).rows.len(),
        1,
        "a new proof replaces the old one"
    );
    assert_eq!(rows.entries(), [merged]);
}

#[test]
fn a_tombstone_deletes_late_copies_but_not_a_case_that_is_recorded_again() {
    let mut rows = Rows::default();
    rows.add(&copy(&application(2)));
    assert_eq!(rows.add(&tombstone(3)).purged.len(), 2);
    rows.add(&tombstone(1));
    rows.add(&copy(&application(2)));
    assert_eq!(
        rows.0.keys().collect::<Vec<_>>(),
        [&CopyKey::Tombstone.of(&[1; 32])]
    );
    rows.add(&copy(&application(4)));
    assert_eq!(rows.entries(), [application(4)]);
}

#[test]
fn only_the_removal_of_a_document_purges_a_replaced_copy() {
    let mut rows = Rows::default();
    for (changed_at, count, purged) in [(1, 1, 0), (2, 2, 0), (3, 1, 1)] {
        let documents = (0..count).map(|it: u8| vec![it; 32]).collect();
        let entry = Entry {
            changed_at,
            documents,
            ..application(1)
        };
        assert_eq!(rows.add(&copy(&entry)).purged.len(), purged);
    }
}

#[test]
fn copies_and_tombstones_expire_as_at_the_counter() {
    let mut rows = Rows::default();
    for copies in [
        tombstone(0),
        copy(&application(1)),
        copy(&application(100 * DAY)),
    ] {
        rows.add(&copies);
    }
    assert_eq!(rows.entries(), [application(100 * DAY)]);
    for (day, left) in [(189, 3), (190, 1), (1_129, 1), (1_130, 0)] {
        for kind in [CopyKey::Entries, CopyKey::Tombstone] {
            rows.change(|it| drop(it.expire(kind, &[], day * DAY).unwrap()));
        }
        assert_eq!(rows.0.len(), left, "day {day}");
    }
}

#[test]
fn an_application_that_a_link_keeps_is_not_replaced_by_its_repeat() {
    let link = Entry {
        id: vec![2; 32],
        kind: 0,
        applications: vec![vec![1; 32]],
        ..application(1)
    };
    let (mut rows, entries) = (
        Rows::default(),
        [application(1), link, application(100 * DAY)],
    );
    for entry in &entries {
        rows.add(&copy(entry));
    }
    assert_eq!(rows.entries(), entries);
}

#[test]
fn a_reused_number_replaces_no_mark_and_a_call_takes_only_so_many() {
    let mut rows = Rows::default();
    let mark = |number, token| Mark {
        number,
        token,
        ..Mark::default()
    };
    for token in [1, 2] {
        rows.change(|it| it.add_marks(vec![mark(1, token); 2]));
    }
    let stored = CopyDraft::new(&rows).marks().unwrap();
    assert_eq!((stored.marks.len(), stored.has_more), (2, false));
    rows.change(|it| it.add_marks((2..).take(MAX_MARKS).map(|it| mark(it, 0)).collect()));
    let stored = CopyDraft::new(&rows).marks().unwrap();
    assert!(stored.has_more && stored.marks.len() <= MAX_MARKS);
}

#[test]
fn large_rows_are_resent_in_several_pages() {
    let mut rows = Rows::default();
    for subject in [1, 2] {
        let mut large = copy(&Entry {
            id: vec![subject; 32],
            ..application(1)
        });
        large.entries[0].subject = vec![subject; 32];
        large.entries[0].proof = vec![0; MAX_COPIES_BYTES];
        rows.add(&large);
    }
    let mut after = Vec::new();
    for expected in [1, 1, 0] {
        let (page, last) = CopyDraft::new(&rows)
            .resend_page(CopyKey::Entries, &after)
            .unwrap();
        assert_eq!(
            (page.entries.len(), last.is_empty()),
            (expected, expected == 0)
        );
        after = last;
    }
}
