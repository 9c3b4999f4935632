//! A node as a container runs it: settings in the environment, and files that belong to a group.

use std::process::Command;

use crate::support::commands::cli;
use crate::support::consortium::Consortium;
use crate::support::doctor::NOBODY;
use crate::support::node::{Node, program, unprivileged_program};
use crate::support::process::Process;
use crate::support::tokens::create;

const VARIABLES: [(&str, &str); 7] = [
    ("INTERLOCK__ALLOW_GROUP_SECRETS", "true"),
    ("INTERLOCK__DATA", "volume"),
    ("INTERLOCK__API__TOKENS", "tokens.toml"),
    ("INTERLOCK_PORT", "tcp://127.0.0.1:7100"),
    ("INTERLOCK_API_SERVICE_HOST", "127.0.0.1"),
    ("INTERLOCK_PASSPHRASE", "not a setting"),
    ("INTERLOCK_SEEN_EVERY", "5s"),
];

/// Changes the modes of a node's files as Kubernetes does when it mounts a writable volume.
pub(crate) fn mount_with_fs_group(node: &Node) {
    let status = Command::new("chmod")
        .args(["-R", "ug+rwX"])
        .arg(node.path("."))
        .status();
    assert!(status.expect("chmod starts").success());
}

#[tokio::test]
async fn the_node_and_its_tools_agree_on_variables_and_group_access() {
    let mut consortium = Consortium::found(&["acme"]);
    let acme = &mut consortium.nodes[0];
    acme.set_mode("feed.key", 0o440);
    acme.set_mode("pepper.key", 0o440);
    assert!(acme.refused().await.stderr.contains("allow_group_secrets"));
    acme.edit("node.toml", "data = \"data\"\n", "");
    acme.start_told(&VARIABLES);
    acme.answers().await;
    assert_eq!(
        acme.log().matches("did you mean").count(),
        1,
        "{}",
        acme.log()
    );
    let token = create(acme, "ops", &["--role", "operate"]);
    acme.terminate().await;

    std::fs::copy(acme.path("feed.key"), acme.path("governance.key")).expect("a new file");
    mount_with_fs_group(acme);
    let config = acme.path("node.toml");
    let run = |line: &str| {
        let mut command = program();
        command
            .args(line.split(' '))
            .arg("--config")
            .arg(&config)
            .envs(VARIABLES);
        command.output().expect("the program starts")
    };
    for line in ["node run --check", "store check"] {
        let output = run(line);
        assert!(output.status.success(), "{output:?}");
    }
    let findings = String::from_utf8(run("node doctor --lang en").stdout).expect("UTF-8");
    assert!(
        findings.contains("INTERLOCK__*: settings, charter and keys are consistent"),
        "{findings}"
    );
    assert!(!findings.contains("others may read"), "{findings}");
    acme.start_told(&VARIABLES);
    acme.answers().await;
    cli(acme, &token, "node status").expect("the token still works");

    for mode in [0o444, 0o662] {
        acme.set_mode("feed.key", mode);
        for line in ["node run --check", "node run"] {
            assert_eq!(
                run(line).status.code(),
                Some(3),
                "{line} with mode {mode:o}"
            );
        }
    }
}

#[tokio::test]
async fn content_keys_of_another_user_are_accepted_only_with_group_access() {
    if !rustix::process::geteuid().is_root() {
        interlock_test_support::skip("only root can give files to another user");
        return;
    }
    let mut consortium = Consortium::start(&["acme"], 1).await;
    let acme = &mut consortium.nodes[0];
    acme.terminate().await;
    // A volume that an earlier pod wrote under another user. The node cannot change its modes.
    for (tool, change) in [("chmod", "g+rwX".to_owned()), ("chown", NOBODY.to_string())] {
        let status = Command::new(tool)
            .args(["-R", &change])
            .arg(acme.path("content-keys"))
            .status();
        assert!(status.expect("the tool starts").success());
    }
    let config = acme.path("node.toml");
    let command = |allowed: &str| {
        let mut command = unprivileged_program();
        command
            .args(["node", "run", "--config"])
            .arg(&config)
            .env(VARIABLES[0].0, allowed);
        command
    };
    for (mode, allowed) in [(0o775, "true"), (0o770, "false")] {
        acme.set_mode("content-keys", mode);
        let process = Process::spawn(&mut command(allowed), acme.path("refused.log"));
        assert_eq!(process.exited().await.code(), Some(3), "{}", process.log());
        assert!(
            process.log().contains(&format!("its mode is {mode:o}")),
            "{}",
            process.log()
        );
    }
    acme.start_as(command("true"));
    acme.answers().await;
}

#[test]
fn commands_without_a_configuration_accept_group_access_only_with_the_variable() {
    let consortium = Consortium::found(&["acme"]);
    let acme = &consortium.nodes[0];
    std::fs::write(acme.path("secret"), "ab".repeat(32)).expect("a new file");
    let propose = "charter propose --base charter.toml --effective-from +48h --out next.toml";
    for (line, mode) in [
        ("key show secret".to_owned(), 0o660),
        ("key decrypt secret --out plain".to_owned(), 0o660),
        (
            "key encrypt feed.key --out sealed --new-passphrase-file secret".to_owned(),
            0o440,
        ),
        (format!("{propose} --pepper secret"), 0o440),
    ] {
        for (mode, allowed, code) in [(mode, "false", 3), (0o444, "true", 3), (mode, "true", 0)] {
            acme.set_mode("secret", mode);
            let mut command = program();
            command
                .args(line.split(' '))
                .current_dir(acme.path("."))
                .env(VARIABLES[0].0, allowed);
            let output = command.output().expect("the program starts");
            assert_eq!(output.status.code(), Some(code), "{line}: {output:?}");
            let is_advised = String::from_utf8_lossy(&output.stderr).contains(VARIABLES[0].0);
            assert_eq!(is_advised, allowed == "false", "{line}: {output:?}");
        }
    }
}
