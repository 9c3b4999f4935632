//! Has the newest release's program write its extended data: runs its servers, and the commands in its `history`.
//!
//! Without `INTERLOCK_BLESS`, this test only shows that the data can still be written.

use std::path::Path;
use std::process::Command;

use interlock_test_support::process::run;

use super::counter::{Counter, DUMP};
use super::fixture::{MEMBERS, Released, records_answers};
use super::releases::{EXTENDED_4A2FDDE6, NEWEST_RELEASE};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow, and needs PostgreSQL: runs in `scripts/test full`"]
async fn the_newest_release_writes_its_extended_data() {
    let Some(program) = NEWEST_RELEASE.program() else {
        return;
    };
    let released = Released::unpack(&EXTENDED_4A2FDDE6);
    let mut nodes = MEMBERS.map(|member| released.node(member).node);
    for line in history(&released, &program, "phases").lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        let [phase, time, servers @ ..] = &words[..] else {
            panic!("not a phase: {line}")
        };
        let counter = if servers.contains(&"counter") {
            Some(Counter::start(&released, &program, time).await)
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
            node.start_program(&program);
            node.answers().await;
        }
        history(&released, &program, phase);
        for node in running {
            assert!(node.terminate().await.success(), "{}", node.log());
        }
        if let Some(counter) = counter {
            save_dump(&counter.dump(), &released.path(DUMP));
        }
    }

    if records_answers(&NEWEST_RELEASE) {
        replace_archive(&released);
    }
}

fn save_dump(dump: &str, file: &Path) {
    // Older versions of psql do not know `\restrict`.
    let is_portable =
        |line: &&str| !line.starts_with("\\restrict") && !line.starts_with("\\unrestrict");
    let lines: Vec<&str> = dump.lines().filter(is_portable).collect();
    std::fs::write(file, lines.join("\n")).expect("the directory is writable");
}

fn history(released: &Released<'_>, program: &Path, phase: &str) -> String {
    let mut command = Command::new(NEWEST_RELEASE.file("history"));
    command
        .arg(phase)
        .current_dir(released.path(""))
        .env("INTERLOCK", program);
    run(&mut command).expect(phase)
}

fn replace_archive(released: &Released<'_>) {
    let mut tar = Command::new("tar");
    tar.args(["--create", "--use-compress-program=zstd -19", "--file"]);
    tar.arg(NEWEST_RELEASE.file("data.tar.zst"));
    tar.args(["--exclude=node.log", "--exclude=*.sock", "--exclude=LOG*"]);
    run(tar.arg(".").current_dir(released.path(""))).expect("tar succeeds");
}
