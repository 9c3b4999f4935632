//! The backup job, beside real nodes.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, SystemTime};

use interlock_wire::v1::{DegradedReason, Severity};
use tempfile::TempDir;

use super::snapshots::acknowledge;
use crate::replication::reinstallation::{roll_back, take_snapshot};
use crate::support::backups::restored;
use crate::support::calls::{flag, tag};
use crate::support::consortium::Consortium;
use crate::support::needles::files;
use crate::support::node::{Node, PROGRAM, program_at};

const JOB: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../node-config/backup.sh");

thread_local! {
    /// Stands for another machine's share: it is on neither the root file system nor the node's.
    static SHARE: TempDir = TempDir::new_in("/dev/shm").expect("the directory is writable");
}

/// A directory that a rollback of the node leaves alone.
fn off_site(name: &str) -> PathBuf {
    let directory = SHARE.with(|it| it.path().join(name));
    fs::create_dir_all(&directory).expect("the directory is writable");
    directory
}

/// The job, which prefers the programs in the node's directory `bin`.
fn job(node: &Node) -> Command {
    let programs = Path::new(PROGRAM)
        .parent()
        .expect("the program is in a directory");
    let path = format!(
        "{}:{}:{}",
        node.path("bin").display(),
        programs.display(),
        std::env::var("PATH").expect("it is set")
    );
    let mut job = program_at(Path::new(JOB));
    job.env("PATH", path)
        .env("INTERLOCK_NODE", node.api())
        .env("STATE_DIR", &node.home)
        .env("BACKUP_DIR", off_site("backups"))
        .env("LOG_DIR", off_site("logs"))
        .env("KEY_DIR", off_site("keys"));
    job
}

fn job_succeeds(node: &Node) {
    let job = job(node).output().expect("the job starts");
    assert!(job.status.success(), "{job:?}");
}

fn job_fails(node: &Node, why: &str) {
    fails(&mut job(node), why);
}

fn fails(job: &mut Command, why: &str) {
    let job = job.output().expect("the job starts");
    let is_explained = String::from_utf8_lossy(&job.stderr).contains(why);
    assert!(!job.status.success() && is_explained, "{why}: {job:?}");
}

/// Adds a backup of this age.
fn old_backup(name: &str, hours: u64) -> PathBuf {
    let path = off_site("backups").join(format!("interlock-20200101T{name}.backup"));
    let file = fs::File::create(&path).expect("the directory is writable");
    file.set_modified(SystemTime::now() - Duration::from_hours(hours))
        .expect("the file is ours");
    path
}

/// Also makes the next run take a backup.
fn enable(node: &Node) {
    fs::write(node.path("copy-enabled"), "\n").expect("the directory is writable");
}

/// The backups, the oldest first.
fn backups() -> Vec<PathBuf> {
    let entries = fs::read_dir(off_site("backups")).expect("the directory exists");
    let mut files: Vec<_> = entries
        .map(|it| it.expect("it is readable").path())
        .collect();
    files.sort();
    files
}

/// Restores the latest backup with the copy of the keys, and asserts that no key is missing.
fn restore_latest(node: &mut Node) {
    node.kill();
    fs::remove_dir_all(node.path("data")).expect("the store exists");
    if node.path("content-keys").exists() {
        fs::remove_dir_all(node.path("content-keys")).expect("the directory is writable");
    }
    let keys = off_site("keys").join("content-keys");
    let moved = Command::new("mv").arg(keys).arg(&node.home).status();
    assert!(moved.expect("it starts").success());

    let report = restored(&backups().pop().expect("there is a backup"), node, &[]);
    assert_eq!(report["without_content_key"], 0, "{report}");
}

async fn start_signing(node: &mut Node) {
    node.start();
    node.answers().await;
    node.signs().await;
}

/// Snapshots the first node, lets it back up a later flag, and rolls it back. All nodes are then stopped.
async fn rolled_back(members: &[&str]) -> Consortium {
    let mut consortium = Consortium::start(members, members.len()).await;
    let acme = &mut consortium.nodes[0];
    acme.raise(flag(tag(1), Severity::High)).await;
    enable(acme);
    job_succeeds(acme);
    acme.kill();
    take_snapshot(acme);

    start_signing(acme).await;
    acme.raise(flag(tag(2), Severity::High)).await;
    enable(acme);
    job_succeeds(acme);
    consortium.agreed().await;

    consortium.nodes.iter_mut().for_each(Node::kill);
    roll_back(&consortium.nodes[0]);
    consortium
}

fn count_files(directory: &Path) -> usize {
    fs::read_dir(directory)
        .expect("the directory exists")
        .count()
}

mod ci {
    use super::*;

    #[tokio::test]
    #[ignore = "needs rsync: runs in `scripts/test ci`"]
    async fn its_copies_restore_a_node_and_survive_the_loss() {
        let mut consortium = Consortium::start(&["acme"], 1).await;
        let acme = &mut consortium.nodes[0];
        let logs = off_site("logs");
        let keys = off_site("keys");
        crate::support::tokens::create(acme, "backend", &["--role", "lookup"]);
        job_fails(acme, "copy-enabled is missing");
        assert_eq!((count_files(&logs), count_files(&keys)), (0, 0));

        let expired = old_backup("expired", 30 * 24 + 1);
        let kept = old_backup("kept", 30 * 24 - 1);
        acme.raise(flag(tag(1), Severity::High)).await;
        enable(acme);
        job_succeeds(acme);
        assert!(!expired.exists());
        fs::remove_file(kept).expect("it is kept");
        assert_eq!(
            count_files(&logs),
            3,
            "the look-up log, an export and a checksum"
        );
        assert!(keys.join("tokens.toml").exists() && !keys.join("content-keys.new").exists());

        // The first run of a day takes a backup. Of two runs, at most one is the first.
        fs::rename(&backups()[0], &expired).expect("the backup exists");
        job_succeeds(acme);
        assert_eq!(backups().len(), 2);
        job_succeeds(acme);
        job_succeeds(acme);
        assert!(backups().len() <= 3);

        // A failed copy of the keys leaves the previous one, and the logs are still copied.
        let copied = count_files(&logs);
        fs::remove_dir_all(acme.path("content-keys")).expect("the keys exist");
        job_fails(acme, "content keys");
        assert_eq!(count_files(&logs), copied + 1);

        restore_latest(acme);
        acme.start();
        acme.answers().await;
        job_fails(acme, "has lost data");
        assert!(!keys.join("content-keys").exists());
    }

    #[tokio::test]
    #[ignore = "needs rsync: runs in `scripts/test ci`"]
    async fn it_copies_nothing_to_the_nodes_own_disk() {
        let consortium = Consortium::start(&["acme"], 1).await;
        let acme = &consortium.nodes[0];
        enable(acme);
        let unmounted = acme.home.with_file_name("unmounted");
        fs::create_dir(&unmounted).expect("the directory is writable");

        for target in ["BACKUP_DIR", "LOG_DIR", "KEY_DIR"] {
            fails(job(acme).env(target, &unmounted), "own disk");
        }
        assert_eq!((count_files(&unmounted), backups().len()), (0, 0));
    }

    #[tokio::test]
    #[ignore = "needs rsync: runs in `scripts/test ci`"]
    async fn it_finishes_on_a_share_with_fixed_modes() {
        let mut consortium = Consortium::start(&["acme"], 1).await;
        let acme = &mut consortium.nodes[0];
        acme.raise(flag(tag(1), Severity::High)).await;
        enable(acme);

        // As on an SMB share, every copy gets the mount's mode.
        let rsync = acme.path("bin").join("rsync");
        let script = "#!/bin/sh\nPATH=${PATH#*:} rsync \"$@\" && chmod -R 750 \"$KEY_DIR\"\n";
        fs::create_dir(acme.path("bin")).expect("the directory is writable");
        fs::write(&rsync, script).expect("the directory is writable");
        fs::set_permissions(rsync, fs::Permissions::from_mode(0o700)).expect("the file is ours");

        job_succeeds(acme);
        restore_latest(acme);
    }

    #[tokio::test]
    #[ignore = "needs rsync: runs in `scripts/test ci`"]
    async fn a_rolled_back_node_replaces_no_keys_until_the_loss_is_acknowledged() {
        let mut consortium = rolled_back(&["acme", "bolt"]).await;
        let [acme, bolt] = &mut consortium.nodes[..] else {
            unreachable!("two members")
        };
        acme.start();
        acme.answers().await;
        job_fails(acme, "is older than the last copy");

        bolt.start();
        acme.degraded(&[DegradedReason::DataLoss]).await;
        job_fails(acme, "has lost data");
        assert_eq!(backups().len(), 2);

        acknowledge(acme);
        acme.signs().await;
        job_succeeds(acme);
        assert_eq!(backups().len(), 3, "one that fits the node's keys");

        // A node that waits for its peers may have lost data too, but still logs look-ups.
        bolt.kill();
        acme.kill();
        acme.start();
        acme.answers().await;
        let logs = off_site("logs");
        let before = count_files(&logs);
        job_fails(acme, "does not sign");
        assert_eq!((count_files(&logs), backups().len()), (before + 1, 3));
        restore_latest(acme);
    }

    #[tokio::test]
    #[ignore = "needs rsync: runs in `scripts/test ci`"]
    async fn it_keeps_the_keys_after_a_rollback_that_the_node_cannot_detect() {
        let mut consortium = rolled_back(&["acme"]).await;
        let acme = &mut consortium.nodes[0];
        start_signing(acme).await;
        assert_eq!(acme.status().await.loss, None);
        job_fails(acme, "is older than the last copy");
        restore_latest(acme);
    }

    #[tokio::test]
    #[ignore = "needs rsync: runs in `scripts/test ci`"]
    async fn accepting_a_rollback_keeps_the_copy_that_lacks_a_revoked_token() {
        let mut consortium = rolled_back(&["acme"]).await;
        let acme = &mut consortium.nodes[0];
        start_signing(acme).await;
        let keys = off_site("keys");
        fs::write(keys.join("tokens.toml"), "# after").expect("the directory is writable");
        fs::write(acme.path("tokens.toml"), "# before it").expect("the directory is writable");

        enable(acme);
        job_succeeds(acme);
        assert!(files(&keys).iter().any(|(_, text)| text == b"# after"));
    }
}
