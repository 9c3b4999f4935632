//! Has a released program write its extended data: runs its servers, and the commands in its `history`.
//!
//! Without `INTERLOCK_BLESS`, these tests only show that the data can still be written.

use std::path::Path;
use std::process::Command;

use super::cluster_data::{self, ARCHIVE, DUMP, elected};
use super::continuing::assert_coverage;
use super::counter::{self, Counter};
use super::fixture::{MEMBERS, Released, records_answers};
use super::releases::{
    EXTENDED_0AC3781C, EXTENDED_2D1D4D7F, EXTENDED_4A2FDDE6, EXTENDED_42095E34, RELEASE_0AC3781C,
    RELEASE_2D1D4D7F, RELEASE_42095E34, Release,
};
use super::versioned_node::run;
use crate::support::governed::word;

/// After the last phase of the single nodes, and before the time of the recorded answers.
const CLUSTER_TIME: &str = "2090-01-01T06:30:00Z";

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow, and needs PostgreSQL: runs in `scripts/test full`"]
async fn release_4a2fdde6() {
    let Some(program) = EXTENDED_4A2FDDE6.program() else {
        return;
    };
    let released = Released::unpack(&EXTENDED_42095E34);
    write_single_nodes(&released, &EXTENDED_4A2FDDE6, &program).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow, and needs PostgreSQL: runs in `scripts/test full`"]
async fn release_42095e34() {
    let Some(program) = RELEASE_42095E34.program() else {
        return;
    };
    write_single_nodes(
        &Released::unpack(&RELEASE_42095E34),
        &EXTENDED_42095E34,
        &program,
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow, and needs PostgreSQL: runs in `scripts/test full`"]
async fn release_0ac3781c() {
    let Some(program) = RELEASE_0AC3781C.program() else {
        return;
    };
    write_single_nodes(
        &Released::unpack(&RELEASE_0AC3781C),
        &EXTENDED_0AC3781C,
        &program,
    )
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow, and needs PostgreSQL: runs in `scripts/test full`"]
async fn release_2d1d4d7f() {
    let Some(program) = RELEASE_2D1D4D7F.program() else {
        return;
    };
    let (released, extended) = (Released::unpack(&RELEASE_2D1D4D7F), &EXTENDED_2D1D4D7F);
    write_single_nodes(&released, extended, &program).await;
    // Today's code must not open the store from which the cluster is made.
    let copy = released.path("coil.copy");
    succeed(
        Command::new("cp")
            .arg("-a")
            .arg(released.path("coil"))
            .arg(&copy),
    );
    assert_coverage(&copy.join("data"), &released.path("bolt/data"));
    write_cluster(&released, extended, &program).await;
    let configured = ["node.toml", "charter.toml", "*.key"].map(|it| format!("--exclude={it}"));
    let mut words = configured.each_ref().map(String::as_str).to_vec();
    words.extend(["coil", "coil.b", "coil.c", "zhao.token", DUMP]);
    pack(&released, extended, ARCHIVE, &words);
}

async fn write_single_nodes(released: &Released<'_>, extended: &Release, program: &Path) {
    let mut nodes = MEMBERS.map(|member| released.node(member).node);
    for line in history(released, extended, program, "phases").lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        let [phase, time, servers @ ..] = &words[..] else {
            panic!("not a phase: {line}")
        };
        let counter = if servers.contains(&"counter") {
            Some(Counter::start(released, program, time).await)
        } else {
            None
        };
        let mut running: Vec<_> = nodes
            .iter_mut()
            .filter(|node| servers.contains(&node.name.as_str()))
            .collect();
        let is_alone = running.len() == 1;
        for node in &mut running {
            node.reconfigure(|config| config["clock"]["stands_at"] = (*time).into());
            node.forced = is_alone;
            node.start_program(program);
            node.answers().await;
        }
        history(released, extended, program, phase);
        for node in running {
            assert!(node.terminate().await.success(), "{}", node.log());
        }
        if let Some(counter) = counter {
            save_dump(&counter.dump(), &released.path(counter::DUMP));
        }
    }
    pack(released, extended, "data.tar.zst", &["."]);
}

async fn write_cluster(released: &Released<'_>, extended: &Release, program: &Path) {
    let (cluster, mut nodes) = cluster_data::configure(released, program);
    for (index, command) in ["init", "join", "join"].into_iter().enumerate() {
        let node = &mut nodes[index];
        node.node
            .reconfigure(|config| config["clock"]["stands_at"] = CLUSTER_TIME.into());
        run(
            program,
            &[
                "cluster",
                command,
                "--config",
                word(&node.node.path("node.toml")),
            ],
        );
        // The other members stay as they were packed.
        node.node.forced = index == 0;
        node.start();
        elected(&nodes[..=index].iter().collect::<Vec<_>>()).await;
    }
    let [a, b, c] = nodes.each_mut().map(|node| &mut node.node);
    c.terminate().await;
    history(released, extended, program, "cluster");
    b.kill();
    a.kill();
    save_dump(&cluster.dump(), &released.path(DUMP));
}

fn save_dump(dump: &str, file: &Path) {
    // Older versions of psql do not know `\restrict`.
    let is_portable =
        |line: &&str| !line.starts_with("\\restrict") && !line.starts_with("\\unrestrict");
    let lines: Vec<&str> = dump.lines().filter(is_portable).collect();
    std::fs::write(file, lines.join("\n")).expect("the directory is writable");
}

fn history(released: &Released<'_>, extended: &Release, program: &Path, phase: &str) -> String {
    let mut command = Command::new(extended.file("history"));
    command.env("COUNTER_ADDRESS", &released.counter_address);
    succeed(
        command
            .arg(phase)
            .current_dir(released.path(""))
            .env("INTERLOCK", program),
    )
}

/// With `INTERLOCK_BLESS`, replaces an archive in the repository.
fn pack(released: &Released<'_>, extended: &Release, archive: &str, files: &[&str]) {
    if records_answers() {
        let mut tar = Command::new("tar");
        tar.args(["--create", "--use-compress-program=zstd -19", "--file"]);
        tar.arg(extended.file(archive));
        tar.args(["--exclude=node.log", "--exclude=*.sock", "--exclude=LOG*"]);
        succeed(tar.args(files).current_dir(released.path("")));
    }
}

/// Runs a command that must succeed, and returns its output.
fn succeed(command: &mut Command) -> String {
    let output = command.output().expect("the command starts");
    assert!(
        output.status.success(),
        "{command:?}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8(output.stdout).expect("the output is text")
}
