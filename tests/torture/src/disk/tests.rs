//! What survives a power cut, and what need not.

use std::collections::BTreeSet;

use super::*;

fn name(text: &str) -> &OsStr {
    OsStr::new(text)
}

/// A disk with one file, synced with its name.
fn with_file(content: &[u8]) -> (Disk, u64) {
    let mut disk = Disk::default();
    let file = disk
        .make(ROOT, name("wal"), 0o600, false)
        .expect("a free name")
        .inode;
    disk.write(file, 0, content).expect("there is room");
    disk.sync(file).expect("it is there");
    disk.sync(ROOT).expect("it is there");
    (disk, file)
}

fn content(disk: &Disk, file: &str) -> Option<Vec<u8>> {
    let found = disk.find(ROOT, name(file)).ok()?;
    disk.read(found.inode, 0, usize::MAX).ok()
}

#[test]
fn what_was_synced_survives_and_the_rest_may_or_may_not() {
    let (before, after) = ([1; 3_000], [2; 6_000]);
    let mut seen = BTreeSet::new();
    for seed in 0..200 {
        let (mut disk, file) = with_file(&before);
        disk.write(file, before.len(), &after)
            .expect("there is room");
        let now = content(&disk, "wal").expect("it is there");
        assert_eq!(
            now,
            [&before[..], &after[..]].concat(),
            "a process reads what was written"
        );
        let lost = disk.after_power_cut(&mut Dice::new(seed));
        let left = content(&disk, "wal").expect("its name was synced");
        assert_eq!(left[..before.len()], before);
        // Torn at sectors: what did not reach the disk is zeros, or not there.
        let rest = &left[before.len()..];
        assert!(rest.is_empty() || rest.len() == after.len());
        assert!(rest.iter().all(|byte| [0, 2].contains(byte)));
        let whole = rest == after;
        assert_eq!(whole, lost.sectors == 0, "seed {seed}: {lost:?}");
        seen.insert((
            rest.is_empty(),
            whole,
            rest.contains(&0) && rest.contains(&2),
        ));
    }
    assert_eq!(
        seen.len(),
        4,
        "nothing, everything, zeros, and a torn write: {seen:?}"
    );
}

#[test]
fn names_survive_in_the_order_in_which_they_changed() {
    let mut seen = BTreeSet::new();
    for seed in 0..100 {
        let (mut disk, _) = with_file(b"old");
        let new = disk
            .make(ROOT, name("new"), 0o600, false)
            .expect("a free name")
            .inode;
        disk.write(new, 0, b"new").expect("there is room");
        disk.sync(new).expect("it is there");
        disk.rename(ROOT, name("new"), name("wal"))
            .expect("it is there");
        disk.remove(ROOT, name("wal")).expect("it is there");
        disk.after_power_cut(&mut Dice::new(seed));
        seen.insert((content(&disk, "wal"), content(&disk, "new")));
    }
    let (old, new) = (Some(b"old".to_vec()), Some(b"new".to_vec()));
    let expected = [
        (old.clone(), None),
        (old, new.clone()),
        (new, None),
        (None, None),
    ];
    assert_eq!(seen, BTreeSet::from(expected));
}

#[test]
fn a_shorter_file_that_grows_again_has_zeros() {
    let (mut disk, file) = with_file(&[7; 5_000]);
    disk.resize(file, 10).expect("it is a file");
    disk.write(file, 4_999, &[8]).expect("there is room");
    let expected = [&[7; 10][..], &[0; 4_989], &[8]].concat();
    assert_eq!(content(&disk, "wal"), Some(expected.clone()));
    disk.sync(file).expect("it is there");
    assert_eq!(disk.after_power_cut(&mut Dice::new(1)), Lost::default());
    assert_eq!(content(&disk, "wal"), Some(expected));
}

#[test]
fn a_full_disk_takes_nothing_more_until_there_is_room() {
    let (mut disk, file) = with_file(&[1; 100]);
    disk.capacity = 150;
    assert_eq!(disk.write(file, 100, &[2; 51]), Err(ErrorKind::StorageFull));
    assert_eq!(disk.write(file, 0, &[2; 100]), Ok(()), "it does not grow");
    disk.capacity = usize::MAX;
    assert_eq!(disk.write(file, 100, &[2; 51]), Ok(()));
    disk.remove(ROOT, name("wal")).expect("it is there");
    disk.sync(ROOT).expect("it is there");
    assert_eq!(disk.used(), 0);
}
