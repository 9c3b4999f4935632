#![allow(clippy::unwrap_used)]

use interlock_engine::ledger::{Draft, Ledger as _};
use proptest::prelude::*;
use sha2::{Digest as _, Sha256};

use super::*;

fn tag(number: usize) -> SubjectTag {
    SubjectTag(Sha256::digest(number.to_be_bytes()).into())
}

fn open() -> (tempfile::TempDir, Store, TagFilterBuilder) {
    let directory = tempfile::tempdir().unwrap();
    let store = Store::open(&directory.path().join("data"), [1; 8]).unwrap();
    (directory, store.clone(), TagFilterBuilder::new(store))
}

fn finish(builder: &mut TagFilterBuilder) {
    while builder.has_work() {
        builder.step().unwrap();
    }
}

/// Writes as a leader does, or as a standby does.
fn write(store: &Store, column: Column, numbers: std::ops::Range<usize>, is_standby: bool) {
    let mut draft = Draft::new(store);
    numbers.for_each(|it| draft.put_key(column, tag(it).0));
    let changes = draft.into_changes();
    if is_standby {
        store.apply(changes.iter())
    } else {
        store.commit(&changes)
    }
    .unwrap();
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(8))]

    #[test]
    fn no_stored_tag_is_missed_while_filters_are_built_and_replaced(
        steps in prop::collection::vec((0..2_usize, any::<bool>(), 0..12_usize), 40),
    ) {
        let (_directory, store, mut builder) = open();
        for (index, (column, is_standby, builds)) in steps.into_iter().enumerate() {
            write(&store, COLUMNS[column], 4 * index..4 * index + 4, is_standby);
            for _ in 0..builds {
                prop_assert!((0..4 * index + 4).all(|it| !store.lacks_tag(tag(it))));
                builder.step().unwrap();
            }
        }
        finish(&mut builder);
        let tags: Vec<_> = (0..400).rev().map(tag).collect();
        let keys: Vec<&[u8]> = tags.iter().map(|it| &it.0[..]).collect();
        for column in COLUMNS {
            let singly: Vec<_> = keys.iter().map(|key| store.get(column, key).unwrap()).collect();
            prop_assert_eq!(store.get_many(column, &keys).unwrap(), singly);
        }
    }
}

#[test]
fn a_commit_that_races_with_a_replacement_is_not_missed() {
    let (_directory, store, mut builder) = open();
    let changes = |number| {
        write(&store, Column::Local, number..number + 1, false);
        assert!(!store.lacks_tag(tag(number)));
    };
    std::thread::scope(|scope| {
        let writer = scope.spawn(|| (0..200).for_each(changes));
        while !writer.is_finished() {
            builder.step().unwrap();
        }
    });
}

#[test]
fn it_grows_with_the_store_and_excludes_most_other_tags() {
    let (_directory, store, mut builder) = open();
    assert!(!store.lacks_tag(tag(0)), "there is no filter yet");
    finish(&mut builder);
    for column in COLUMNS {
        write(&store, column, 0..30_000, false);
    }
    finish(&mut builder);
    assert!(
        (30_000..31_000)
            .filter(|it| store.lacks_tag(tag(*it)))
            .count()
            > 970
    );
    assert!(builder.generation.unwrap().bloom.num_bits() <= 16 * 30_000);
}

#[test]
fn a_preview_sees_its_own_rows() {
    let (_directory, store, mut builder) = open();
    finish(&mut builder);
    let mut draft = Draft::new(&store);
    draft.put_key(Column::Local, tag(1).0);
    let preview = store.with_changes(draft.into_changes());
    assert!(store.lacks_tag(tag(1)) && !preview.lacks_tag(tag(1)));
    assert_eq!(
        preview.get_many(Column::Local, &[&tag(1).0]).unwrap(),
        [Some(Vec::new())]
    );
}

#[test]
fn the_rare_rows_of_entries_are_found_whenever_they_were_written() {
    let (_directory, store, mut builder) = open();
    let keys = |numbers: std::ops::Range<usize>| -> Vec<_> {
        let key = |number: usize| RARE_ROWS[number % 3].of(&tag(number).0);
        numbers.map(key).collect()
    };
    for numbers in [0..60, 60..66] {
        let mut draft = Draft::new(&store);
        for key in keys(numbers) {
            draft.put_key(Column::Retention, key);
        }
        store.commit(&draft.into_changes()).unwrap();
        finish(&mut builder);
    }

    let is_excluded = |key: &&Vec<u8>| store.filter.excludes(Column::Retention, key);
    assert_eq!(keys(0..66).iter().filter(is_excluded).count(), 0);
    assert!(keys(66..166).iter().filter(is_excluded).count() > 90);
}
