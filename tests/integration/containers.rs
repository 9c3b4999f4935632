//! A node as a container runs it: settings in the environment, and files that belong to a group.

use crate::auditing::cli;
use crate::consortium::Consortium;
use crate::node::program;
use crate::tokens::create;

const VARIABLES: [(&str, &str); 7] = [
    ("INTERLOCK__ALLOW_GROUP_SECRETS", "true"),
    ("INTERLOCK__DATA", "volume"),
    ("INTERLOCK__API__TOKENS", "tokens.toml"),
    ("INTERLOCK_PORT", "tcp://127.0.0.1:7100"),
    ("INTERLOCK_API_SERVICE_HOST", "127.0.0.1"),
    ("INTERLOCK_PASSPHRASE", "not a setting"),
    ("INTERLOCK_SEEN_EVERY", "5s"),
];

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
    assert_eq!(acme.log().matches("did you mean").count(), 1, "{}", acme.log());
    let token = create(acme, "ops", &["--role", "operate"]);
    acme.terminate().await;

    // What mounting the volume again with an fsGroup does.
    for (file, mode) in [("volume", 0o2770), ("content-keys", 0o2770), ("tokens.toml", 0o660)] {
        acme.set_mode(file, mode);
    }
    let config = acme.path("node.toml");
    let run = |line: &str| {
        let mut command = program();
        command.args(line.split(' ')).arg("--config").arg(&config).envs(VARIABLES);
        command.output().expect("the program starts")
    };
    for line in ["node run --check", "store check"] {
        let output = run(line);
        assert!(output.status.success(), "{output:?}");
    }
    let findings = String::from_utf8(run("doctor --lang en").stdout).expect("UTF-8");
    assert!(
        findings.contains("INTERLOCK__*: settings, charter and keys are consistent"),
        "{findings}"
    );
    acme.start_told(&VARIABLES);
    acme.answers().await;
    cli(acme, &token, "status").expect("the token still works");

    for mode in [0o444, 0o460] {
        acme.set_mode("feed.key", mode);
        for line in ["node run --check", "node run"] {
            assert_eq!(run(line).status.code(), Some(3), "{line} with mode {mode:o}");
        }
    }
}
