//! `interlock init` and `join`: from nothing to a consortium of two, with what the commands print.

use std::collections::BTreeSet;
use std::fs::Permissions;
use std::io::{BufRead as _, BufReader, Read as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Output, Stdio};

use interlock_test_support::process::run;
use serde_json::Value;

use crate::eventually;
use crate::support::node::program;
use crate::support::process::{Process, reserve_address};

const COUNTRY: &str = "--country=CN";
const TIME_ZONE: &str = "--time-zone=Asia/Shanghai";

/// Runs the program in a directory.
fn interlock(at: &Path, words: &[&str]) -> Output {
    program()
        .current_dir(at)
        .args(words)
        .output()
        .expect("the program starts")
}

/// What the program printed when it was done.
fn done(at: &Path, words: &[&str]) -> String {
    run(program().current_dir(at).args(words)).expect("the command succeeds")
}

async fn run_node(at: &Path, member: &str) -> Process {
    let config = format!("{member}/node.toml");
    let mut command = program();
    let command = command
        .current_dir(at)
        .args(["node", "run", "--config", &config]);
    let process = Process::spawn(command, at.join(format!("{member}.log")));
    process.node_ready().await;
    process
}

/// Lets a signer keep the key of a member's node.
fn give_key_to_signer(at: &Path, member: &str, consortium: &str) {
    let (config, key) = (
        at.join(member).join("node.toml"),
        at.join(format!("{member}.key")),
    );
    std::fs::rename(at.join(member).join("feed.key"), &key).expect("it is ours");
    let text = std::fs::read_to_string(&config).expect("it is there");
    let (program, key) = (env!("CARGO_BIN_EXE_interlock"), key.display());
    let text = text.replace("\nfeed_key", "\n#feed_key")
        + &format!(
            "[signer]\ncommand = [\"{program}\", \"key\", \"signer\", \"--stdio\", \"--key\", \"{key}\", \"--feed\", \"{member}/1\", \"--consortium\", \"{consortium}\"]\n"
        );
    std::fs::write(&config, text).expect("it is ours");
}

#[tokio::test]
async fn who_founds_a_consortium_and_who_joins_it_copy_no_key_and_no_pepper() {
    let directory = tempfile::tempdir().expect("a directory of our own");
    let at = directory.path();
    let [acme, bolt] = [(); 2].map(|()| reserve_address());
    let founding = [
        "init",
        "--consortium",
        "north",
        "--member",
        "acme",
        "--address",
        &acme,
        COUNTRY,
        TIME_ZONE,
    ];
    let founded = done(at, &founding);
    assert!(
        founded.contains("interlock node run --config acme/node.toml"),
        "{founded}"
    );
    let consortium = founded
        .split_whitespace()
        .nth(3)
        .expect("founded the consortium ID");
    assert_eq!(
        interlock(at, &founding).status.code(),
        Some(3),
        "nothing is overwritten"
    );
    let acme_node = run_node(at, "acme").await;
    let node = ["--node", "unix:acme/interlock.sock"];
    eventually("acme's node signs", async || {
        let status = interlock(at, &[&["node", "status"][..], &node].concat());
        let text = String::from_utf8_lossy(&status.stdout).into_owned();
        if text.contains("signing      yes") {
            Ok(())
        } else {
            Err(text)
        }
    })
    .await;

    let alone = done(at, &["join", "--dir", "acme"]);
    assert!(
        alone.contains("as the only member in its charter"),
        "{alone}"
    );

    done(
        at,
        &[
            "join",
            "acme/charter.json",
            "--member",
            "bolt",
            "--address",
            &bolt,
            COUNTRY,
            TIME_ZONE,
        ],
    );
    let early = interlock(at, &["join", "--dir", "bolt"]);
    assert_eq!(early.status.code(), Some(7));
    let early = String::from_utf8(early.stderr).expect("text");
    assert!(early.contains("bolt is no member yet for acme"), "{early}");

    let proposal = [
        "charter",
        "propose",
        "--join",
        "bolt/bolt.join",
        "--out",
        "next.toml",
    ];
    let proposed = done(at, &[&proposal[..], &node].concat());
    assert!(
        proposed.contains("ask bolt whether the fingerprint of its request is"),
        "{proposed}"
    );
    let signers = "1 group of version 1 (acme) and 2 groups of version 2 (acme, bolt)";
    assert!(proposed.contains(signers), "{proposed}");
    let apply = ["charter", "apply", "next.toml", "--signature", "acme.sig"];
    let apply = [&apply[..], &node].concat();
    for member in ["acme", "bolt"] {
        let (key, out) = (
            format!("{member}/governance/governance.key"),
            format!("{member}.sig"),
        );
        let sign = [
            "charter",
            "sign",
            "next.toml",
            "--member",
            member,
            "--key",
            &key,
            "--out",
            &out,
        ];
        let signed = done(at, &sign);
        assert!(
            signed.contains(&format!("apply next.toml --signature {out}")),
            "{signed}"
        );
        assert!(
            !signed.contains("group"),
            "it cannot know whose signatures are missing: {signed}"
        );
        if member == "acme" {
            let refused = interlock(at, &apply);
            assert_eq!(refused.status.code(), Some(1), "bolt has not signed");
            let refused = String::from_utf8(refused.stdout).expect("text");
            assert!(
                refused.contains("interlock charter sign next.toml"),
                "{refused}"
            );
        }
    }
    let apply = [&apply[..], &["--signature", "bolt.sig"]].concat();
    let applied = done(at, &apply);
    assert!(
        applied.contains("bolt runs: interlock join --dir bolt"),
        "{applied}"
    );
    assert!(done(at, &apply).contains("it held before"));

    give_key_to_signer(at, "bolt", consortium);
    let joined = done(at, &["join", "--dir", "bolt"]);
    assert!(
        joined.contains("interlock node run --config bolt/node.toml"),
        "{joined}"
    );
    let pepper =
        |member: &str| std::fs::read(at.join(member).join("pepper.key")).expect("it is there");
    assert_eq!(pepper("bolt"), pepper("acme"));
    // A pepper that somebody has put there stays.
    std::fs::copy(at.join("acme/charter.json"), at.join("bolt/charter.json"))
        .expect("both are ours");
    assert!(done(at, &["join", "--dir", "bolt"]).contains("bolt is a member"));
    // Whoever waits need not have started the node yet.
    let mut waiting = program()
        .current_dir(at)
        .args(["join", "--dir", "bolt", "--wait", "1m"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let mut errors = BufReader::new(waiting.stderr.take().expect("it is piped"));
    let mut says = String::new();
    errors.read_line(&mut says).expect("text");
    assert!(
        says.contains("interlock node run --config bolt/node.toml"),
        "{says}"
    );
    let bolt_node = run_node(at, "bolt").await;
    let level = waiting.wait_with_output().expect("it ends");
    let text = String::from_utf8_lossy(&level.stdout);
    assert!(level.status.success(), "{text}");
    assert!(
        text.contains("bolt has caught up with the other members"),
        "{text}"
    );
    // What it waits for is told once.
    errors.read_to_string(&mut says).expect("text");
    let lines: BTreeSet<&str> = says.lines().collect();
    assert_eq!(lines.len(), says.lines().count(), "{says}");

    // A node that has heard from nobody since its start cannot know what it lacks.
    drop((acme_node, bolt_node));
    let _bolt = run_node(at, "bolt").await;
    let isolated = interlock(at, &["join", "--dir", "bolt"]);
    let text = String::from_utf8_lossy(&isolated.stdout);
    assert!(
        text.contains("bolt is not connected to another member"),
        "{text}"
    );
    assert_eq!(isolated.status.code(), Some(7));
}

#[tokio::test]
async fn waiting_for_the_founder_prints_no_error() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let at = directory.path();
    let line = |line: &str| done(at, &line.split(' ').collect::<Vec<_>>());
    for member in ["acme", "bolt"] {
        let address = reserve_address();
        line(&format!(
            "init --member {member} --address {address} {COUNTRY} {TIME_ZONE}"
        ));
    }
    line("key generate --pepper acme/pepper.key");
    let policy = line("policy show cautious --flags-only");
    std::fs::write(at.join("policy.toml"), policy).expect("the directory is writable");
    line(
        "charter init --name north --policy policy.toml --pepper acme/pepper.key \
         --member-file acme/acme.member bolt/bolt.member --out acme/charter.json",
    );
    std::fs::copy(at.join("acme/charter.json"), at.join("bolt/charter.json")).expect("it exists");

    let timed_out = interlock(at, &["join", "--dir", "bolt", "--wait", "1ms"]);
    let said = String::from_utf8_lossy(&timed_out.stderr);
    assert!(said.contains("no member answers (acme: "), "{said}");

    let mut waiting = program()
        .current_dir(at)
        .args(["join", "--dir", "bolt", "--wait", "1m"])
        .stdout(Stdio::null())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let mut errors = BufReader::new(waiting.stderr.take().expect("it is piped"));
    let mut said = String::new();
    errors.read_line(&mut said).expect("text");
    let _acme = run_node(at, "acme").await;
    errors.read_to_string(&mut said).expect("text");
    assert!(waiting.wait().expect("it ends").success(), "{said}");
    assert_eq!(
        said,
        "interlock: waits until a member that knows this node answers\n"
    );
}

/// What `interlock node doctor` finds wrong or worth a look, by the names for scripts.
fn findings(at: &Path, config: &str) -> (Option<i32>, Vec<String>) {
    let output = interlock(at, &["node", "doctor", "--config", config, "-o", "json"]);
    let text = String::from_utf8(output.stdout).expect("text");
    let lines = text
        .lines()
        .map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    let found = lines.filter(|line| line["state"] == "WRONG" || line["state"] == "WARNING");
    let names = found.map(|line| line["check"].as_str().expect("text").to_owned());
    (output.status.code(), names.collect())
}

#[tokio::test]
async fn the_doctor_says_what_is_wrong_and_how_to_mend_it() {
    let directory = tempfile::tempdir().expect("a directory of our own");
    let at = directory.path();
    let address = reserve_address();
    let init = [
        "init",
        "--consortium",
        "north",
        "--member",
        "acme",
        "--address",
        &address,
        COUNTRY,
        TIME_ZONE,
    ];
    done(
        at,
        &[&init[..], &["--borrower-contact", "help@acme.example"]].concat(),
    );
    let config = "acme/node.toml";
    let (code, found) = findings(at, config);
    assert_eq!(code, Some(1));
    assert!(found.contains(&"RUNNING".to_owned()), "{found:?}");

    let _acme = run_node(at, "acme").await;
    std::fs::rename(at.join("acme/governance"), at.join("safe")).expect("it is ours");
    eventually(
        "the doctor warns only that a lone member is unprotected",
        async || {
            let (code, mut found) = findings(at, config);
            found.retain(|it| !it.starts_with("DISK"));
            let is_expected = code == Some(0) && found == ["STACKING", "LONE_NODE"];
            if is_expected {
                Ok(())
            } else {
                Err(format!("{code:?} {found:?}"))
            }
        },
    )
    .await;

    let key = at.join("acme/feed.key");
    std::fs::set_permissions(&key, Permissions::from_mode(0o644)).expect("it is ours");
    let output = interlock(at, &["node", "doctor", "--config", config]);
    assert_eq!(output.status.code(), Some(1));
    let text = String::from_utf8(output.stdout).expect("text");
    assert!(text.contains("do: chmod 600 acme/feed.key"), "{text}");
    let output = interlock(at, &["node", "doctor", "--config", config, "--lang", "zh"]);
    let text = String::from_utf8(output.stdout).expect("text");
    assert!(text.contains("其他用户可以读取 acme/feed.key"), "{text}");
}
