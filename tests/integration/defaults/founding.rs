//! What a new consortium gets if its founder chooses nothing.

use std::path::Path;

use interlock_rules::charter::{Charter, NEWEST_CHARTER_RULES, file};
use interlock_rules::policy::Policy;

use crate::support::consortium::run;
use crate::support::doctor::text;
use crate::support::node::program;

/// Runs a command on a machine in UTC. Returns its output or its error message.
fn run_in(dir: &Path, line: &str) -> Result<String, String> {
    let mut command = program();
    command.current_dir(dir).env("TZ", "UTC");
    let output = command.args(line.split(' ')).output().expect("it starts");
    if output.status.success() {
        Ok(text(&output.stdout))
    } else {
        Err(text(&output.stderr))
    }
}

fn flags_only() -> String {
    run(&["policy", "show", "cautious", "--flags-only"])
}

#[test]
fn init_asks_where_the_lender_is_and_founds_with_the_recommended_policy() {
    let dir = tempfile::tempdir().expect("a directory");
    let mut line = "init --member acme --address 127.0.0.1:7101 --consortium north".to_owned();
    for (option, value) in [("--country", "ID"), ("--time-zone", "Asia/Jakarta")] {
        let message = run_in(dir.path(), &line).expect_err(&line);
        assert!(message.contains(option), "{message}");
        line = format!("{line} {option} {value}");
    }
    let founded_rules = |home: &str, options: &str| {
        let line = format!("{line} --dir {home}{options}");
        run_in(dir.path(), &line).expect("nothing else is needed");
        let file = dir.path().join(home).join("charter.json");
        let text = std::fs::read_to_string(file).expect("it exists");
        let (charter, _) = file::read("charter.json", &text).expect("a charter");
        charter.policy.activities
    };

    assert_eq!(founded_rules("flags", ""), []);
    run_in(dir.path(), "counter key --out counter.key").expect("a key");
    let cautious = Policy::from_toml("cautious", &run(&["policy", "show", "cautious"]));
    assert_eq!(
        founded_rules("counted", " --counter-key counter.key"),
        cautious.expect("a policy").activities
    );
}

#[test]
fn a_first_charter_has_quotas_the_newest_rules_and_a_policy_that_works() {
    let dir = tempfile::tempdir().expect("a directory");
    let run_here = |line: &str| run_in(dir.path(), line);
    run_here("key generate --pepper pepper.key").expect("a pepper");
    run_here("key generate --out acme").expect("a key");
    let key = std::fs::read_to_string(dir.path().join("acme/feed.pub")).expect("it exists");
    let found = |policy: &str| {
        std::fs::write(dir.path().join("policy.toml"), policy).expect("it is writable");
        let files = "--policy policy.toml --pepper pepper.key --out charter.toml";
        let member = format!("acme=127.0.0.1:7101={}", key.trim());
        run_here(&format!(
            "charter init --name north {files} --member {member}"
        ))
    };

    let with_activity = found(&run(&["policy", "show", "cautious"]));
    let message = with_activity.expect_err("there is no counter");
    assert!(message.contains("--flags-only"), "{message}");
    let mut without_ceilings: toml::Table = flags_only().parse().expect("TOML");
    without_ceilings.remove("id_type");
    let refusals = [
        found(&without_ceilings.to_string()),
        run_here("policy check policy.toml"),
    ];
    for message in refusals.map(|it| it.expect_err("a phone could be locked")) {
        assert!(message.contains("id_type.PHONE"), "{message}");
    }

    found(&flags_only()).expect("it is complete");
    let text = std::fs::read_to_string(dir.path().join("charter.toml")).expect("it exists");
    let charter = Charter::parse("charter.toml", &text).expect("a charter");
    assert_eq!(charter.rules, NEWEST_CHARTER_RULES);
    assert!(text.contains("flags = 500\nwindow = \"1h\""), "{text}");
}
