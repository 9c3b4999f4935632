//! The backup job, beside real nodes.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

use interlock_wire::v1::{DegradedReason, Severity};

use super::snapshots::acknowledge;
use crate::replication::reinstallation::{roll_back, take_snapshot};
use crate::support::backups::restored;
use crate::support::calls::{flag, tag};
use crate::support::consortium::Consortium;
use crate::support::needles::files;
use crate::support::node::{Node, PROGRAM, program_at};

const JOB: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../node-config/backup.sh");

/// A directory that a rollback of the node leaves alone.
fn off_site(node: &Node, name: &str) -> PathBuf {
    let directory = node.home.with_file_name(name);
    fs::create_dir_all(&directory).expect("the directory is writable");
    directory
}

fn run_job(node: &Node) -> Output {
    let programs = Path::new(PROGRAM)
        .parent()
        .expect("the program is in a directory");
    let path = format!(
        "{}:{}",
        programs.display(),
        std::env::var("PATH").expect("it is set")
    );
    program_at(Path::new(JOB))
        .env("PATH", path)
        .env("INTERLOCK_NODE", node.api())
        .env("STATE_DIR", &node.home)
        .env("BACKUP_DIR", off_site(node, "backups"))
        .env("LOG_DIR", off_site(node, "logs"))
        .env("KEY_DIR", off_site(node, "keys"))
        .output()
        .expect("the job starts")
}

fn job_succeeds(node: &Node) {
    let job = run_job(node);
    assert!(job.status.success(), "{job:?}");
}

fn job_fails(node: &Node, why: &str) {
    let job = run_job(node);
    let is_explained = String::from_utf8_lossy(&job.stderr).contains(why);
    assert!(!job.status.success() && is_explained, "{why}: {job:?}");
}

/// Also makes the next run take a backup.
fn enable(node: &Node) {
    fs::write(node.path("copy-enabled"), "\n").expect("the directory is writable");
}

/// The backups, the oldest first.
fn backups(node: &Node) -> Vec<PathBuf> {
    let entries = fs::read_dir(off_site(node, "backups")).expect("the directory exists");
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
    let keys = off_site(node, "keys").join("content-keys");
    fs::rename(keys, node.path("content-keys")).expect("the copy exists");

    let report = restored(&backups(node).pop().expect("there is a backup"), node, &[]);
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
        let logs = off_site(acme, "logs");
        let keys = off_site(acme, "keys");
        crate::support::tokens::create(acme, "backend", &["--role", "lookup"]);
        job_fails(acme, "copy-enabled is missing");
        assert_eq!((count_files(&logs), count_files(&keys)), (0, 0));

        let expired = off_site(acme, "backups").join("interlock-20200101T000000.0.backup");
        let file = fs::File::create(&expired).expect("the directory is writable");
        file.set_modified(std::time::UNIX_EPOCH)
            .expect("the file is ours");
        acme.raise(flag(tag(1), Severity::High)).await;
        enable(acme);
        job_succeeds(acme);
        assert!(!expired.exists());
        assert_eq!(
            count_files(&logs),
            3,
            "the look-up log, an export and a checksum"
        );
        assert!(keys.join("tokens.toml").exists() && !keys.join("content-keys.new").exists());

        // The first run of a day takes a backup. Of two runs, at most one is the first.
        fs::rename(&backups(acme)[0], &expired).expect("the backup exists");
        job_succeeds(acme);
        assert_eq!(backups(acme).len(), 2);
        job_succeeds(acme);
        job_succeeds(acme);
        assert!(backups(acme).len() <= 3);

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
        assert_eq!(backups(acme).len(), 2);

        acknowledge(acme);
        acme.signs().await;
        job_succeeds(acme);
        assert_eq!(backups(acme).len(), 3, "one that fits the node's keys");

        // A node that waits for its peers may have lost data too, but still logs look-ups.
        bolt.kill();
        acme.kill();
        acme.start();
        acme.answers().await;
        let logs = off_site(acme, "logs");
        let before = count_files(&logs);
        job_fails(acme, "does not sign");
        assert_eq!((count_files(&logs), backups(acme).len()), (before + 1, 3));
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
        let keys = off_site(acme, "keys");
        fs::write(keys.join("tokens.toml"), "# after").expect("the directory is writable");
        fs::write(acme.path("tokens.toml"), "# before it").expect("the directory is writable");

        enable(acme);
        job_succeeds(acme);
        assert!(files(&keys).iter().any(|(_, text)| text == b"# after"));
    }
}
