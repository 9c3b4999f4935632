//! Has 2d1d4d7f write `tests/released/2d1d4d7f/extended`: runs its nodes, and the commands in `history` there.

use std::path::Path;
use std::process::Command;

use super::cluster_data::{self, ARCHIVE, DUMP, elected};
use super::continuing::assert_coverage;
use super::data::{MEMBERS, Released, records_answers};
use super::releases::{EXTENDED_2D1D4D7F, RELEASE_2D1D4D7F};
use super::versioned_node::run;
use crate::governed::word;

/// After the last phase of the single nodes, and before the time of the recorded answers.
const CLUSTER_TIME: &str = "2090-01-01T06:30:00Z";

/// Without `INTERLOCK_BLESS`, this only shows that the data can still be made.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow, and needs PostgreSQL: runs in `scripts/test full`"]
async fn the_released_program_writes_the_extended_data() {
    let Some(program) = RELEASE_2D1D4D7F.program() else { return };
    let released = Released::unpack(&RELEASE_2D1D4D7F);
    write_single_nodes(&released, &program).await;
    pack(&released, "data.tar.zst", &["."]);
    // Today's code must not open the store from which the cluster is made.
    let copy = released.path("coil.copy");
    succeed(Command::new("cp").arg("-a").arg(released.path("coil")).arg(&copy));
    assert_coverage(&copy.join("data"), &released.path("bolt/data"));
    write_cluster(&released, &program).await;
    let configured = ["node.toml", "charter.toml", "*.key"].map(|it| format!("--exclude={it}"));
    let mut words = configured.each_ref().map(String::as_str).to_vec();
    words.extend(["coil", "coil.b", "coil.c", "zhao.token", DUMP]);
    pack(&released, ARCHIVE, &words);
}

async fn write_single_nodes(released: &Released<'_>, program: &Path) {
    let mut nodes = MEMBERS.map(|member| released.node(member).node);
    for line in history(released, program, "phases").lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        let [phase, time, members @ ..] = &words[..] else { panic!("not a phase: {line}") };
        let mut running: Vec<_> =
            nodes.iter_mut().filter(|node| members.contains(&node.name.as_str())).collect();
        for node in &mut running {
            node.reconfigure(|config| config["clock"]["stands_at"] = (*time).into());
            node.forced = members.len() == 1;
            node.start_program(program);
            node.answers().await;
        }
        history(released, program, phase);
        for node in running {
            assert!(node.terminate().await.success(), "{}", node.log());
        }
    }
}

async fn write_cluster(released: &Released<'_>, program: &Path) {
    let (cluster, mut nodes) = cluster_data::configure(released, program);
    for (index, command) in ["init", "join", "join"].into_iter().enumerate() {
        let node = &mut nodes[index];
        node.node.reconfigure(|config| config["clock"]["stands_at"] = CLUSTER_TIME.into());
        run(program, &["cluster", command, "--config", word(&node.node.path("node.toml"))]);
        // The other members stay as they were packed.
        node.node.forced = index == 0;
        node.start();
        elected(&nodes[..=index].iter().collect::<Vec<_>>()).await;
    }
    let [a, b, c] = nodes.each_mut().map(|node| &mut node.node);
    c.terminate().await;
    history(released, program, "cluster");
    b.kill();
    a.kill();
    // Older versions of psql do not know `\restrict`.
    let dump = cluster.dump();
    let is_portable =
        |line: &&str| !line.starts_with("\\restrict") && !line.starts_with("\\unrestrict");
    let lines: Vec<&str> = dump.lines().filter(is_portable).collect();
    std::fs::write(released.path(DUMP), lines.join("\n")).expect("the directory is writable");
}

fn history(released: &Released<'_>, program: &Path, phase: &str) -> String {
    let mut command = Command::new(EXTENDED_2D1D4D7F.file("history"));
    succeed(command.arg(phase).current_dir(released.path("")).env("INTERLOCK", program))
}

/// With `INTERLOCK_BLESS`, replaces an archive in the repository.
fn pack(released: &Released<'_>, archive: &str, files: &[&str]) {
    if records_answers() {
        let mut tar = Command::new("tar");
        tar.args(["--create", "--use-compress-program=zstd -19", "--file"]);
        tar.arg(EXTENDED_2D1D4D7F.file(archive));
        tar.args(["--exclude=node.log", "--exclude=*.sock", "--exclude=LOG*"]);
        succeed(tar.args(files).current_dir(released.path("")));
    }
}

/// Runs a command that must succeed, and returns its output.
fn succeed(command: &mut Command) -> String {
    let output = command.output().expect("the command starts");
    assert!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("the output is text")
}
