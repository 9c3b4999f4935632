//! Logs as JSON.

use serde_json::Value;

use super::{ProgramExit, command};
use crate::eventually;
use crate::support::consortium::Consortium;

const FORMAT: &str = "INTERLOCK_LOG_FORMAT";

fn events(log: &str) -> Vec<Value> {
    let parse = |line| serde_json::from_str::<Value>(line).expect(line);
    let events: Vec<_> = log.lines().map(parse).collect();
    for event in &events {
        for field in ["timestamp", "level", "message", "target"] {
            assert!(event[field].is_string(), "{event}");
        }
    }
    events
}

fn run_with(line: &str, variables: &[(&str, &str)]) -> ProgramExit {
    let mut command = command(&line.split(' ').collect::<Vec<_>>());
    command.envs(variables.iter().copied());
    command.output().expect("the program starts").into()
}

#[tokio::test]
async fn a_node_logs_only_json_from_its_first_warning_on() {
    let mut consortium = Consortium::found(&["acme"]);
    let acme = &mut consortium.nodes[0];
    acme.start_told(&[(FORMAT, "json"), ("INTERLOCK_MEMBER", "acme")]);
    eventually("the node is ready", async || {
        let log = acme.log();
        log.contains(r#""message":"ready""#)
            .then_some(())
            .ok_or(log)
    })
    .await;
    assert!(acme.terminate().await.success());

    let log = std::fs::read_to_string(acme.path("node.log")).expect("the log exists");
    let events = events(&log);
    assert!(log.contains("INTERLOCK__MEMBER"), "{log}");
    assert!(events.iter().any(|it| it["level"] == "INFO"), "{log}");
}

#[test]
fn every_server_logs_its_final_error_whatever_the_level() {
    let signer = format!(
        "key signer --key missing --feed acme/1 --stdio --consortium {}",
        "5f".repeat(32)
    );
    for line in [
        "node run --config missing",
        "cluster start --config missing",
        "counter run --config missing",
        "console --listen 127.0.0.1:0 --node unix:missing --tls-certificate missing --tls-key missing",
        &signer,
    ] {
        let variables = [("RUST_LOG", "off"), (FORMAT, "text")];
        let exit = run_with(&format!("{line} --log-format json"), &variables);
        let [error] = &events(&exit.stderr)[..] else {
            panic!("{line}: {exit:?}")
        };
        assert_eq!(error["level"], "ERROR", "{line}");
        assert_eq!(error["exit_code"].as_i64(), exit.code.map(i64::from));
    }
}

#[test]
fn the_format_is_separate_from_the_output_and_only_for_servers() {
    let text = run_with("node run --config missing -o json", &[]);
    assert!(text.stderr.starts_with("interlock: "), "{text:?}");
    let other = run_with("charter show missing", &[(FORMAT, "json")]);
    assert!(other.stderr.starts_with("interlock: "), "{other:?}");
    run_with("node run --config missing", &[(FORMAT, "xml")]).failed(2, "expected text or json");
}
