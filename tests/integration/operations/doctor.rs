//! `interlock node doctor` and `node run --check`: each fault is found before a start, and the command that is named for it
//! mends it.

use std::net::TcpListener;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::Path;
use std::process::Command;

use interlock_wire::v1::ClockState;
use serde_json::Value;

use crate::eventually;
use crate::operations::clocks::{clock_is, set_clock};
use crate::support::consortium::{Consortium, run};
use crate::support::doctor::{NOBODY, check, config, doctor, found, text};
use crate::support::node::{Node, program, unprivileged_program};

const CONTACT: &str = "borrower_contact = \"help@acme.example\"\n";

fn checks(findings: &[Value]) -> Vec<&str> {
    findings
        .iter()
        .map(|finding| finding["check"].as_str().expect("text"))
        .collect()
}

/// Pastes what a finding says into a shell.
fn paste(finding: &Value) -> String {
    let command = finding["fix"].as_str().expect("text");
    let directory = Path::new(program().get_program())
        .parent()
        .expect("it is in one")
        .to_owned();
    let paths = std::env::var("PATH").unwrap_or_default();
    let ended = Command::new("sh")
        .args(["-ec", command])
        .env("PATH", format!("{}:{paths}", directory.display()))
        .env_remove("INTERLOCK_NODE")
        .output()
        .expect("there is a shell");
    assert!(ended.status.success(), "{command}: {ended:?}");
    text(&ended.stdout)
}

fn is_root(directory: &Path) -> bool {
    std::fs::metadata(directory).expect("it is there").uid() == 0
}

#[tokio::test]
async fn files_of_another_user_are_named_with_the_command_that_gives_them_back() {
    let mut consortium = Consortium::start(&["acme"], 1).await;
    consortium.nodes[0].terminate().await;
    let acme = &consortium.nodes[0];
    let file = acme.path("last-signed");
    let is_root = is_root(&acme.home);
    if is_root {
        // The node's user is nobody, and somebody has run the node as root.
        let owner = Some(NOBODY);
        let entries = std::fs::read_dir(&acme.home).expect("it is ours");
        for path in entries.map(|entry| entry.expect("it is there").path()) {
            std::os::unix::fs::chown(path, owner, owner).expect("root may");
        }
        std::os::unix::fs::chown(&acme.home, owner, owner).expect("root may");
        std::os::unix::fs::chown(&file, Some(0), Some(0)).expect("root may");
    } else {
        acme.set_mode("last-signed", 0o000);
    }
    let (code, findings) = doctor(acme);
    assert_eq!(code, Some(1));
    let finding = found(&findings, "FILE_OWNER");
    assert!(
        finding["what"]
            .as_str()
            .expect("text")
            .contains("last-signed"),
        "{finding}"
    );
    paste(finding);
    let (_, findings) = doctor(acme);
    assert_eq!(checks(&findings), ["RUNNING"], "{findings:?}");
    let mended = std::fs::metadata(&file).expect("it is there");
    let owner = if is_root {
        NOBODY
    } else {
        rustix::process::geteuid().as_raw()
    };
    assert_eq!(mended.uid(), owner);
    assert_eq!(mended.permissions().mode() & 0o600, 0o600);
}

#[tokio::test]
async fn a_service_manager_is_told_whether_to_start_the_node_again() {
    let mut consortium = Consortium::start(&["acme"], 1).await;
    consortium.nodes[0].terminate().await;
    let acme = &consortium.nodes[0];
    acme.set_mode("last-signed", 0o000);
    let ended = unprivileged_program()
        .args(["node", "run", "--config", &config(acme)])
        .output();
    let ended = ended.expect("it starts");
    assert_eq!(ended.status.code(), Some(3), "it needs somebody: {ended:?}");
    assert!(
        text(&ended.stderr).contains("last-signed: Permission denied"),
        "{ended:?}"
    );

    acme.set_mode("last-signed", 0o600);
    let _taken = TcpListener::bind(&acme.address).expect("the node has released its port");
    let ended = acme.refused().await;
    assert_eq!(ended.code, Some(8), "the port may be free soon: {ended:?}");
}

#[tokio::test]
async fn a_port_in_use_is_found_also_where_only_the_charter_names_it() {
    let consortium = Consortium::found(&["acme", "bolt"]);
    let acme = &consortium.nodes[0];
    let taken = TcpListener::bind(&acme.address).expect("it was free");
    let (_, findings) = doctor(acme);
    let what = found(&findings, "ADDRESS")["what"].as_str().expect("text");
    assert!(
        what.contains(&format!("process {}", std::process::id())),
        "{what}"
    );
    assert!(what.contains(&acme.address), "{what}");
    drop(taken);
    interlock_test_support::ports::closed(&acme.address).await;
    let (_, findings) = doctor(acme);
    assert_eq!(checks(&findings), ["RUNNING"]);
}

#[tokio::test]
async fn a_wrong_clock_is_one_fault_and_one_that_drifts_is_named_before() {
    let mut consortium = Consortium::found(&["acme", "bolt", "coil"]).configure(CONTACT);
    let noon = "2026-03-01T12:00:00";
    for (node, ahead) in consortium.nodes.iter_mut().zip([".4Z", "Z", "Z"]) {
        set_clock(node, &format!("{noon}{ahead}"));
        node.start();
    }
    consortium.nodes[0].answers().await;
    eventually("acme's clock is compared", async || {
        let status = consortium.nodes[0].status().await;
        let clock = status.clock.clone().unwrap_or_default();
        let is_known = clock.ahead_micros.is_some_and(|ahead| ahead > 200_000);
        let is_ready = is_known && status.not_signing.is_empty();
        if is_ready {
            Ok(())
        } else {
            Err(format!("{status:?}"))
        }
    })
    .await;
    let (_, findings) = doctor(&consortium.nodes[0]);
    let clock = found(&findings, "CLOCK");
    assert_eq!(clock["state"], "WARNING", "{clock}");
    assert!(
        clock["what"]
            .as_str()
            .expect("text")
            .contains(" s ahead of"),
        "{clock}"
    );
    assert!(
        clock["fix"]
            .as_str()
            .expect("text")
            .contains("chronyc tracking"),
        "{clock}"
    );

    consortium.nodes[0].terminate().await;
    set_clock(&consortium.nodes[0], "2026-03-01T13:00:00Z");
    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    clock_is(&consortium.nodes[0], ClockState::Wrong).await;
    eventually("only the clock is wrong", async || {
        let (code, findings) = doctor(&consortium.nodes[0]);
        assert_eq!(code, Some(1));
        if checks(&findings) == ["CLOCK"] {
            Ok(())
        } else {
            Err(format!("{findings:?}"))
        }
    })
    .await;
    let zh = program()
        .args([
            "node",
            "doctor",
            "--config",
            &config(&consortium.nodes[0]),
            "--lang",
            "zh",
        ])
        .output()
        .expect("the program starts");
    let zh = text(&zh.stdout);
    assert!(
        zh.contains("错误   本机时钟比其他机构快 3600.000 秒\n       原文："),
        "{zh}"
    );
}

#[tokio::test]
async fn the_commands_for_a_token_that_has_ended_work_when_pasted() {
    let mut consortium = Consortium::found(&["acme"]).configure(CONTACT);
    consortium.nodes[0].start();
    let acme = &consortium.nodes[0];
    acme.answers().await;
    let make = [
        "token",
        "create",
        "--name",
        "loans",
        "--backend",
        "--role",
        "lookup,flag",
        "--until",
        "1s",
    ];
    run(&[&make[..], &["--node", &acme.api()]].concat());
    let ended = eventually("the token ends", async || {
        let (code, findings) = doctor(acme);
        let ended = findings.iter().find(|finding| {
            finding["what"]
                .as_str()
                .is_some_and(|what| what.contains("loans expired"))
        });
        ended
            .map(|ended| (code, ended.clone()))
            .ok_or_else(|| format!("{findings:?}"))
    });
    let (code, ended) = ended.await;
    assert_eq!(code, Some(0), "the node does what it should");
    assert!(paste(&ended).contains("ilk_"), "there is a new one");
    assert_eq!(doctor(acme), (Some(0), Vec::new()));
}

#[tokio::test]
async fn a_lost_pepper_comes_back_with_the_command_that_is_named() {
    let mut consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let chain = consortium.path("chain.json").display().to_string();
    run(&[
        "charter",
        "export",
        "--out",
        &chain,
        "--node",
        &consortium.nodes[1].api(),
    ]);
    consortium.nodes[0].terminate().await;
    let acme = &consortium.nodes[0];
    std::fs::copy(&chain, acme.path("charter.toml")).expect("both are ours");
    let pepper = std::fs::read(acme.path("pepper.key")).expect("it is there");
    std::fs::remove_file(acme.path("pepper.key")).expect("it is ours");
    let (_, findings) = doctor(acme);
    paste(found(&findings, "PEPPER"));
    assert_eq!(
        std::fs::read(acme.path("pepper.key")).expect("it is there"),
        pepper
    );
    let (_, findings) = doctor(acme);
    assert_eq!(checks(&findings), ["RUNNING"], "{findings:?}");
}

type Mistake = (&'static str, &'static str, fn(&Consortium, &Node));

/// What a start would find, and what the check says of it.
const MISTAKES: &[Mistake] = &[
    (
        "an address without a port",
        "node.toml:8: listen: expected host:port",
        |_, node| {
            node.edit("node.toml", "[api]", "listen = \"0.0.0.0\"\n[api]");
        },
    ),
    (
        "a key that others may read",
        "others may read",
        |_, node| node.set_mode("feed.key", 0o644),
    ),
    (
        "a key of somebody else",
        "is not the one that the charter names",
        |consortium, node| {
            std::fs::copy(consortium.nodes[1].path("feed.key"), node.path("feed.key"))
                .expect("ours");
        },
    ),
    ("no pepper", "pepper.key: No such file", |_, node| {
        std::fs::remove_file(node.path("pepper.key")).expect("it is ours");
    }),
    ("no charter", "charter.toml: No such file", |_, node| {
        std::fs::remove_file(node.path("charter.toml")).expect("it is ours");
    }),
    (
        "a signer that is no program",
        "there is no \"interlock-hsm\" in PATH",
        |_, node| {
            node.edit("node.toml", "feed_key = \"feed.key\"\n", "");
            node.edit(
                "node.toml",
                "[api]",
                "[signer]\ncommand = [\"interlock-hsm\"]\n[api]",
            );
        },
    ),
    (
        "a signer's socket that is a file",
        "signer.socket: expected a socket",
        |_, node| {
            crate::support::signer::hand_over(node, "socket = \"held.key\"");
        },
    ),
    (
        "a socket's path that is too long",
        "api.socket: expected a shorter path",
        |_, node| node.set("api.socket", "s".repeat(120)),
    ),
    (
        "a brake for nobody",
        "brake.customers: expected 1 to",
        |_, node| {
            node.edit("node.toml", "[api]", "[brake]\ncustomers = 0\n[api]");
        },
    ),
];

#[tokio::test]
async fn the_check_finds_what_a_start_would() {
    for (what, expected, mistake) in MISTAKES {
        let consortium = Consortium::found(&["acme", "bolt"]);
        let acme = &consortium.nodes[0];
        let before = check(acme);
        assert_eq!(before.status.code(), Some(0), "{before:?}");
        mistake(&consortium, acme);
        let checked = check(acme);
        assert_eq!(checked.status.code(), Some(3), "{what}: {checked:?}");
        assert!(
            text(&checked.stderr).contains(expected),
            "{what}: {checked:?}"
        );
        assert!(!acme.path("data").exists(), "{what}: it made a store");
    }
    let consortium = Consortium::found(&["acme"]);
    let acme = &consortium.nodes[0];
    for file in ["charter.toml", "feed.key", "pepper.key"] {
        std::fs::remove_file(acme.path(file)).expect("it is ours");
    }
    let alone = check(acme);
    assert_eq!(
        alone.status.code(),
        Some(0),
        "a configuration under version control: {alone:?}"
    );
    assert!(
        text(&alone.stdout).contains("keys are not here"),
        "{alone:?}"
    );
}

#[tokio::test]
async fn the_directory_of_what_was_signed_last_is_made_with_its_mode() {
    let mut consortium = Consortium::found(&["acme"]);
    let signer = crate::support::signer::signer(&consortium, &consortium.nodes[0]);
    let acme = &consortium.nodes[0];
    std::fs::rename(acme.path("feed.key"), acme.path("held.key")).expect("it is ours");
    let program = program().get_program().to_string_lossy().into_owned();
    let words: Vec<String> = std::iter::once(program)
        .chain(signer)
        .chain(["--stdio".to_owned()])
        .map(|word| format!("{word:?}"))
        .collect();
    let command = format!("[signer]\ncommand = [{}]\n[api]", words.join(", "));
    acme.edit(
        "node.toml",
        "feed_key = \"feed.key\"\n",
        "last_signed = \"state/own/last-signed\"\n",
    );
    acme.edit("node.toml", "[api]", &command);
    consortium.nodes[0].start();
    let acme = &consortium.nodes[0];
    acme.answers().await;
    let made = std::fs::metadata(acme.path("state/own")).expect("it is there");
    assert_eq!(made.permissions().mode() & 0o777, 0o700);
}

#[tokio::test]
async fn a_missing_contact_for_borrowers_is_a_warning() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let (code, findings) = doctor(&consortium.nodes[0]);
    assert_eq!(code, Some(0));
    let fix = found(&findings, "BORROWER_CONTACT")["fix"]
        .as_str()
        .expect("text");
    assert!(fix.contains("--borrower-contact acme=TEXT"), "{fix}");
}

#[test]
fn a_look_up_log_that_is_kept_too_briefly_is_a_warning() {
    let consortium = Consortium::found(&["acme"]);
    let acme = &consortium.nodes[0];
    let warning = || found(&doctor(acme).1, "LOOKUP_LOG").to_string();
    acme.set("lookups.keep", "183d");
    assert!(warning().contains("only 183d"));
    for (from, to) in [("183d", "184d"), ("keep =", "#keep =")] {
        acme.edit("node.toml", from, to);
        assert!(!checks(&doctor(acme).1).contains(&"LOOKUP_LOG"));
    }
}
