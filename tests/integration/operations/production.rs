//! `--production`: bad input, and the doctor's advice. `docs/guides/production.md` runs the nodes.

use std::fs;
use std::net::TcpListener;
use std::path::Path;
use std::process::Output;

use serde_json::Value;

use crate::support::node::program;
use crate::support::process::reserve_address;

fn interlock(at: &Path, line: &str) -> Output {
    program()
        .current_dir(at)
        .args(line.split_whitespace())
        .output()
        .expect("the program starts")
}

fn expect_exit(at: &Path, line: &str, code: i32, message: &str) {
    let output = interlock(at, line);
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{line}: {stderr}");
    assert!(stderr.contains(message), "{line}: {stderr}");
}

fn init() -> String {
    format!(
        "init --consortium north --member acme --address {} --country KE --time-zone Africa/Nairobi",
        reserve_address()
    )
}

/// The doctor's findings of one kind, for acme's node.
fn findings(at: &Path, options: &str, check: &str) -> Vec<Value> {
    let line = format!("node doctor --config acme/node.toml --lang en -o json {options}");
    let stdout = String::from_utf8(interlock(at, &line).stdout).expect("the output is UTF-8");
    let all = stdout
        .lines()
        .map(|it| serde_json::from_str::<Value>(it).expect("a line of JSON"));
    all.filter(|it| it["check"] == check).collect()
}

#[test]
fn bad_production_options_create_nothing() {
    let directory = tempfile::tempdir().expect("a temporary directory can be created");
    let at = directory.path();
    expect_exit(at, "key generate --governance g", 0, "");
    expect_exit(at, "key generate --governance r", 0, "");
    let (free, taken) = (reserve_address(), reserve_address());
    let _listener = TcpListener::bind(&taken).expect("the address is reserved");
    let valid = format!(
        "{} --production --governance-key g/governance.pub --recovery-key r/governance.pub \
         --borrower-contact desk --metrics-listen {free}",
        init()
    );
    for (right, wrong, code, message) in [
        ("--borrower-contact desk", "", 2, "needs --borrower-contact"),
        (
            "--recovery-key r/governance.pub",
            "",
            2,
            "needs --recovery-key",
        ),
        ("Africa/Nairobi", "Nairobi", 2, "the name of a time zone"),
        (free.as_str(), "0.0.0.0:9100", 2, "a loopback address"),
        (free.as_str(), taken.as_str(), 2, "is in use"),
        (
            "r/governance.pub",
            "r/governance.key",
            3,
            "expected a public key",
        ),
        (
            "g/governance.pub",
            "g/governance.key",
            3,
            "expected a public key",
        ),
        (
            "r/governance.pub",
            "g/governance.pub",
            3,
            "expected a second key",
        ),
    ] {
        expect_exit(at, &valid.replace(right, wrong), code, message);
        assert!(!at.join("acme").exists(), "{wrong}");
    }
    let peers = valid
        .split(' ')
        .skip_while(|it| *it != "--address")
        .nth(1)
        .expect("it has one");
    expect_exit(at, &valid.replace(&free, peers), 2, "is in use");
    expect_exit(at, &valid, 0, "has no counter");
    assert!(!at.join("acme/governance").exists());
    assert_eq!(
        findings(at, "--production", "PRODUCTION_SETTING")[0]["state"],
        "GOOD"
    );
    let keys = findings(at, "--production", "PRODUCTION_KEY");
    assert_eq!(
        keys[0]["state"], "WRONG",
        "a stopped node's charter cannot be checked"
    );
}

#[test]
fn following_the_doctor_gives_every_production_setting() {
    let directory = tempfile::tempdir().expect("a temporary directory can be created");
    let at = directory.path();
    expect_exit(at, &init(), 0, "");
    assert!(findings(at, "", "PRODUCTION_SETTING").is_empty());
    assert_eq!(
        findings(at, "--production", "GOVERNANCE_KEY")[0]["state"],
        "WRONG"
    );

    let minimal = "member = 'acme'\ncharter = 'charter.json'\nfeed_key = 'feed.key'\n\
                   pepper = 'pepper.key'\ndata = 'state/data'\ncountry = 'KE'\ntime_zone = 'UTC'";
    let config = at.join("acme/node.toml");
    let lax = format!("{minimal}\nallow_core_dumps = true\nlocal.simulated = true");
    fs::write(&config, lax).expect("the file is writable");
    let mut lines = vec![minimal.to_owned()];
    for finding in findings(at, "--production", "PRODUCTION_SETTING") {
        let [what, fix] = ["what", "fix"].map(|it| finding[it].as_str().expect("a sentence"));
        let (name, _) = what.split_once(' ').expect("the setting comes first");
        let (_, rest) = fix.split_once(" = ").expect("the advice has a value");
        let parts = rest
            .split_once(" under [")
            .or_else(|| rest.split_once(" at the top"));
        lines.push(format!(
            "{name} = {}",
            parts.expect("the advice has a place").0
        ));
    }
    let text = lines
        .join("\n")
        .replace("127.0.0.1:7600", &reserve_address());
    fs::write(&config, &text).expect("the file is writable");
    expect_exit(at, "node run --check --config acme/node.toml", 0, "");
    assert_eq!(
        findings(at, "--production", "PRODUCTION_SETTING")[0]["state"],
        "GOOD",
        "{text}"
    );

    // An opt-out is only a warning.
    fs::write(&config, text + "\nlocal.require_notice = false").expect("the file is writable");
    let found = findings(at, "--production", "PRODUCTION_SETTING");
    let states: Vec<_> = found.iter().map(|it| &it["state"]).collect();
    assert_eq!(states, ["WARNING"]);
}

#[test]
fn mistakes_while_founding_name_their_cause() {
    let directory = tempfile::tempdir().expect("a temporary directory can be created");
    let at = directory.path();
    expect_exit(
        at,
        "init --member acme --address 127.0.0.1:7100 --country CN --time-zone UTC",
        0,
        "",
    );
    expect_exit(
        at,
        "join --dir acme",
        3,
        "save the consortium's charter there",
    );
    expect_exit(at, "key generate --pepper pepper", 0, "");
    let policy = interlock(at, "policy show cautious --flags-only").stdout;
    fs::write(at.join("policy"), policy).expect("it is writable");
    let init = "charter init --name north --policy policy --pepper pepper --out charter";
    let wrong_file = format!("{init} --member-file pepper");
    expect_exit(at, &wrong_file, 3, "pepper:1: expected the .member file");
    let secret = fs::read_to_string(at.join("pepper")).expect("it was written");
    assert!(!String::from_utf8_lossy(&interlock(at, &wrong_file).stderr).contains(secret.trim()));
    let one_secret = format!("{init} --member-file acme/acme.member --counter-key pepper");
    expect_exit(at, &one_secret, 0, "are the same secret");
}
