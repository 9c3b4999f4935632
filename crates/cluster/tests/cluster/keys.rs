//! The key file.

use std::fs::{self, File};
use std::io::{ErrorKind, Read as _};
use std::os::unix::fs::PermissionsExt as _;

use interlock_cluster::Keys;

type Outcome = std::io::Result<()>;

#[test]
fn forgetting_is_durable_and_overwrites_the_old_secret() -> Outcome {
    let directory = tempfile::tempdir()?;
    let path = directory.path().join("cluster.keys");
    assert!(Keys::load(&path)?.is_none());
    let keys = Keys::generate(&path)?;
    let (mut old_file, old_secret) = (File::open(&path)?, keys.export()[32..64].to_vec());

    keys.clone().forget_before(7)?;
    keys.forget_before(3)?;
    let loaded = Keys::load(&path)?.expect("the file exists");
    assert_eq!((keys.oldest_epoch(), loaded.oldest_epoch()), (7, 7));
    assert_eq!(loaded.cluster(), keys.cluster());
    assert_ne!(fs::read(&path)?[32..64], old_secret);
    assert_eq!(fs::metadata(&path)?.permissions().mode() & 0o777, 0o600);
    assert_eq!(fs::read_dir(directory.path())?.count(), 1);
    let mut remains = Vec::new();
    old_file.read_to_end(&mut remains)?;
    assert_eq!(remains, [0; 72]);
    Ok(())
}

#[test]
fn nodes_that_forget_at_different_times_agree() -> Outcome {
    let directory = tempfile::tempdir()?;
    let one = Keys::generate(&directory.path().join("one"))?;
    let other = Keys::import(&directory.path().join("other"), &one.export())?;
    (1..=9).try_for_each(|epoch| one.forget_before(epoch))?;
    other.forget_before(9)?;
    assert_eq!(one.export(), other.export());
    assert!(one.forget_before(u64::MAX).is_err());
    Ok(())
}

#[test]
fn damaged_keys_are_refused_and_replace_nothing() -> Outcome {
    let directory = tempfile::tempdir()?;
    let path = directory.path().join("cluster.keys");
    let good = Keys::generate(&path)?.export();
    for index in 0..good.len() {
        let mut flipped = good.to_vec();
        flipped[index] ^= 1;
        for bad in [&flipped[..], &good[..index]] {
            assert_eq!(
                Keys::import(&path, bad).expect_err("damaged").kind(),
                ErrorKind::InvalidData
            );
        }
    }
    assert_eq!(fs::read(&path)?, *good);
    Ok(())
}
