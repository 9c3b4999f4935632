//! A store on a full disk, in a process that has a small disk of its own.

use std::fs::File;
use std::io::Write as _;
use std::process::Command;
use std::time::{Duration, Instant};

use interlock_test_support::skip;

use super::*;

/// In the process with the small disk: where that is.
const DISK: &str = "INTERLOCK_TEST_DISK";
/// How the shell ends where it may not mount anything.
const NO_DISK: i32 = 77;
const BYTES: &str = "size=192m";

/// Runs a test of this program again, in a process with a small disk.
fn run_on_small_disk(test: &str) {
    let dir = tempfile::tempdir().unwrap();
    let script = format!(
        "mount -t tmpfs -o {BYTES} tmpfs \"$1\" || exit {NO_DISK}; exec \"$2\" --exact \"$3\" --nocapture"
    );
    let mut command = Command::new("unshare");
    command.args([
        "--user",
        "--map-root-user",
        "--mount",
        "sh",
        "-c",
        &script,
        "sh",
    ]);
    command
        .arg(dir.path())
        .arg(std::env::current_exe().unwrap())
        .arg(test)
        .env(DISK, dir.path());
    match command.output() {
        Ok(done) if done.status.success() => {}
        Ok(done) if done.stderr.starts_with(b"unshare:") || done.status.code() == Some(NO_DISK) => {
            let error = String::from_utf8_lossy(&done.stderr);
            skip(&format!(
                "this machine does not allow mounting a small disk: {error}"
            ));
        }
        Ok(done) => panic!(
            "{}",
            String::from_utf8_lossy(&[done.stdout, done.stderr].concat())
        ),
        Err(error) => skip(&format!("cannot run `unshare`: {error}")),
    }
}

/// Takes all room that is left.
fn fill(path: &Path) {
    let mut file = File::create(path).unwrap();
    while file.write_all(&[0; 4_096]).is_ok() {}
}

#[test]
fn a_store_on_a_full_disk_is_read_and_takes_writes_once_there_is_room() {
    let Some(disk) = std::env::var_os(DISK) else {
        run_on_small_disk(
            "tests::full_disk::a_store_on_a_full_disk_is_read_and_takes_writes_once_there_is_room",
        );
        return;
    };
    let disk = Path::new(&disk);
    let (path, ballast) = (disk.join("data"), disk.join("ballast"));
    let key = |number: u32| number.to_be_bytes().repeat(16_384);
    let store = Store::open(&path, ID).unwrap();
    let commit = |number| store.commit(&put(&store, Column::Timers, &key(number)));
    commit(0).unwrap();
    fill(&ballast);
    let mut next = 1;
    let refused = loop {
        match commit(next) {
            Ok(()) => next += 1,
            Err(error) => break error,
        }
    };
    assert!(refused.is_disk_full(), "{refused}");
    assert!(
        commit(next).unwrap_err().is_disk_full(),
        "also the next time"
    );
    assert!(store.get(Column::Timers, &key(next - 1)).unwrap().is_some());
    std::fs::remove_file(ballast).unwrap();
    let deadline = Instant::now() + Duration::from_secs(60);
    while let Err(error) = commit(next) {
        assert!(error.is_disk_full() && Instant::now() < deadline, "{error}");
        std::thread::sleep(Duration::from_millis(20));
    }
    drop(store);
    let store = Store::open(&path, ID).unwrap();
    for number in 0..=next {
        assert!(
            store.get(Column::Timers, &key(number)).unwrap().is_some(),
            "{number} of {next}"
        );
    }
}
