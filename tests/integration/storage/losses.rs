//! A node whose store has lost or damaged something, or whose disk is full, says so and does not go
//! on as if all were well.

use std::fs::File;
use std::io::Write as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use interlock_wire::v1::{self, Severity};
use tonic::Code;

use crate::eventually;
use crate::support::calls::{flag, raising, tag};
use crate::support::commands::CONSENT;
use crate::support::consortium::{Consortium, run};
use crate::support::hostile::reason;
use crate::support::node::{Node, program};

fn keyed(number: u8) -> v1::RaiseFlagsRequest {
    let mut request = raising(flag(tag(number), Severity::High));
    request.idempotency_key = format!("write {number}");
    request
}

async fn raise(node: &Node, request: v1::RaiseFlagsRequest) -> v1::PublishResponse {
    node.platform()
        .await
        .raise_flags(request)
        .await
        .expect("it is written")
        .into_inner()
}

/// Runs `interlock store ...`; its exit code, and all that it says.
fn store(node: &Node, words: &[&str]) -> (Option<i32>, String) {
    let mut command = program();
    command
        .arg("store")
        .args(words)
        .arg("--config")
        .arg(node.path("node.toml"));
    let done = command.output().expect("the program starts");
    let said = [done.stdout, done.stderr].concat();
    (done.status.code(), String::from_utf8(said).expect("text"))
}

fn newest(directory: &Path, ending: &str) -> PathBuf {
    let files = std::fs::read_dir(directory)
        .expect("ours")
        .map(|entry| entry.expect("ours").path());
    let files = files.filter(|file| file.to_string_lossy().contains(ending));
    files.max().expect("there is one")
}

#[tokio::test]
async fn a_damaged_log_is_refused_and_after_the_repair_nothing_is_written_twice() {
    let mut consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let mut written = Vec::new();
    for number in 1..30 {
        written.push(raise(&consortium.nodes[0], keyed(number)).await.statements);
    }
    consortium.agreed().await;
    let before = consortium.nodes[0].status().await;
    consortium.nodes[0].kill();
    let acme = &consortium.nodes[0];
    let log = newest(&acme.path("data"), ".log");
    let mut bytes = std::fs::read(&log).expect("ours");
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    std::fs::write(&log, bytes).expect("ours");

    let refused = acme.refused().await;
    let name = log
        .file_name()
        .expect("a file")
        .to_string_lossy()
        .into_owned();
    for expected in [name.as_str(), "is damaged", "`interlock store check`"] {
        assert!(refused.stderr.contains(expected), "{expected}: {refused:?}");
    }
    let (code, said) = store(acme, &["check"]);
    assert!(
        code == Some(1) && said.contains("`interlock store repair`"),
        "{said}"
    );
    let (code, said) = store(acme, &["repair"]);
    assert!(code == Some(0) && said.contains("LOST"), "{said}");
    let (code, said) = store(acme, &["check"]);
    assert!(code == Some(0) && said.contains("whole"), "{said}");

    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    let acme = &consortium.nodes[0];
    let loss = acme.status().await.loss.expect("it is shown");
    assert!(loss.entries > 0 && loss.records > 0, "{loss:?}");
    let request = v1::WatchJournalRequest {
        cursor: before.cursor,
        ..Default::default()
    };
    let status = acme
        .operator()
        .await
        .watch_journal(request)
        .await
        .expect_err("it was cut");
    assert_eq!(reason(&status), "CURSOR_OF_OTHER_STORE");
    acme.signs().await;
    for (number, statements) in (1..).zip(written) {
        let again = raise(acme, keyed(number)).await;
        assert_eq!(
            (again.repeated_request, again.statements),
            (true, statements),
            "{number}"
        );
    }
    let new = raise(acme, keyed(40)).await;
    assert!(!new.repeated_request);

    let words = [
        "acknowledge",
        "--why",
        "looked at it",
        "--node",
        &acme.api(),
    ];
    let acknowledged = program()
        .arg("store")
        .args(words)
        .output()
        .expect("the program starts");
    assert!(acknowledged.status.success(), "{acknowledged:?}");
    assert_eq!(acme.status().await.loss, None);
    let kinds: Vec<String> = acme
        .journal_after("")
        .await
        .into_iter()
        .map(|entry| entry.kind)
        .collect();
    for kind in ["COMMITS_LOST", "LOSS_ACKNOWLEDGED"] {
        assert_eq!(
            kinds.iter().filter(|found| *found == kind).count(),
            1,
            "{kind}: {kinds:?}"
        );
    }
    consortium.agreed().await;
}

#[tokio::test]
async fn zeros_at_the_end_of_the_manifest_are_repaired_without_loss() {
    let mut consortium = Consortium::start(&["acme"], 1).await;
    raise(&consortium.nodes[0], keyed(1)).await;
    let before = consortium.nodes[0].status().await;
    consortium.nodes[0].kill();
    let acme = &consortium.nodes[0];
    let manifest = newest(&acme.path("data"), "MANIFEST");
    let mut bytes = std::fs::read(&manifest).expect("ours");
    bytes.extend([0; 4_096]);
    std::fs::write(&manifest, bytes).expect("ours");
    let refused = acme.refused().await;
    assert!(
        refused.stderr.contains("MANIFEST") && refused.stderr.contains("zeros"),
        "{refused:?}"
    );
    let (code, said) = store(acme, &["repair"]);
    assert!(
        code == Some(0) && said.contains("nothing, as far as known"),
        "{said}"
    );
    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    let after = consortium.nodes[0].status().await;
    let store = |cursor: &str| cursor.split('.').next().map(str::to_owned);
    assert_eq!(
        (after.loss, store(&after.cursor)),
        (None, store(&before.cursor))
    );
}

#[tokio::test]
async fn everything_that_a_node_stores_is_its_owners_only() {
    let mut consortium = Consortium::start(&["acme"], 1).await;
    raise(&consortium.nodes[0], keyed(1)).await;
    consortium.nodes[0].terminate().await;
    let open_to_all = |directory: &Path| {
        let files = std::fs::read_dir(directory).expect("ours");
        let files = files
            .map(|entry| entry.expect("ours").path())
            .chain([directory.to_owned()]);
        let mode = |file: &PathBuf| file.metadata().expect("ours").permissions().mode();
        files
            .filter(|file| mode(file) & 0o077 != 0)
            .collect::<Vec<_>>()
    };
    let acme = &consortium.nodes[0];
    // As the usual umask leaves it.
    acme.set_mode("data", 0o755);
    acme.set_mode("data/CURRENT", 0o644);
    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    raise(&consortium.nodes[0], keyed(2)).await;
    for directory in ["data", "content-keys"] {
        assert_eq!(
            open_to_all(&consortium.nodes[0].path(directory)),
            Vec::<PathBuf>::new()
        );
    }
}

/// Whether this machine lets tests have a disk of their own.
fn can_mount() -> bool {
    let tried = Command::new("unshare")
        .args([
            "--user",
            "--map-root-user",
            "--mount",
            "mount",
            "-t",
            "tmpfs",
            "tmpfs",
            "/mnt",
        ])
        .output();
    tried.is_ok_and(|tried| tried.status.success())
}

#[tokio::test]
async fn a_node_on_a_full_disk_answers_and_takes_writes_once_there_is_room() {
    const DISK: usize = 400 * 1024 * 1024;
    if !can_mount() {
        interlock_test_support::skip("this machine does not allow mounting a small disk");
        return;
    }
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    let acme = &mut consortium.nodes[0];
    acme.edit(
        "node.toml",
        "data = \"data\"",
        "data = \"disk/data\"\nallow_core_dumps = true",
    );
    std::fs::create_dir(acme.path("disk")).expect("ours");
    acme.start_on_disk("disk", DISK);
    consortium.nodes[1].start();
    consortium.connected(2).await;
    let (acme, bolt) = (&consortium.nodes[0], &consortium.nodes[1]);
    acme.signs().await;
    raise(acme, keyed(1)).await;
    consortium.agreed().await;

    // The test is outside the node's mounts, and reaches them through its process.
    let disk = format!(
        "/proc/{}/root{}",
        acme.process_id(),
        acme.path("disk").display()
    );
    let ballast = Path::new(&disk).join("ballast");
    let state = async || acme.status().await.disk.expect("it is known").state;
    assert_eq!(state().await, "ENOUGH");
    let mut file = File::create(&ballast).expect("there is room");
    while file.write_all(&[0; 4_096]).is_ok() {}
    eventually("it notices", async || match state().await.as_str() {
        "FULL" => Ok(()),
        other => Err(other.to_owned()),
    })
    .await;
    let status = acme
        .platform()
        .await
        .raise_flags(keyed(2))
        .await
        .expect_err("there is no room");
    assert_eq!(
        (status.code(), reason(&status).as_str()),
        (Code::ResourceExhausted, "DISK_FULL")
    );
    let person = format!("--id-number {}", crate::importing::person(1));
    let checked = acme.ask(&format!("activity check {person} --case-ref A-1 {CONSENT}"));
    assert_eq!(checked.success()["complete"], false);
    bolt.raise(flag(tag(3), Severity::High)).await;
    assert_eq!(
        acme.decision(tag(1)).await.announced(),
        v1::Measure::Review,
        "it answers"
    );
    assert_eq!(acme.decision(tag(3)).await.announced(), v1::Measure::None);
    acme.degraded(&[v1::DegradedReason::Disk]).await;

    drop(file);
    std::fs::remove_file(&ballast).expect("it is ours");
    consortium.agreed().await;
    assert!(!raise(acme, keyed(2)).await.repeated_request);
    consortium.agreed().await;
    assert_eq!(acme.decision(tag(3)).await.announced(), v1::Measure::Review);
    assert!(
        run(&["export", "checks", "--node", &acme.api()]).contains("A-1"),
        "the check has waited"
    );
}
