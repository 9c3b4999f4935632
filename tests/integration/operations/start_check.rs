//! `node run --check` before an upgrade: it lists everything at once, beside a running node.

use std::collections::BTreeSet;
use std::path::PathBuf;

use crate::released::releases::NEWEST_RELEASE;
use crate::support::consortium::Consortium;
use crate::support::doctor::{check, text};
use crate::support::governed::{outcome, word};
use crate::support::node::{Node, program_at};
use crate::support::process::reserve_address;

const CAUTIOUS: &str = include_str!("../../../node-config/policy-cautious.toml");

/// The exit code, and the lines of stderr.
fn checked(node: &Node) -> (Option<i32>, Vec<String>) {
    let output = check(node);
    let lines = text(&output.stderr).lines().map(str::to_owned).collect();
    (output.status.code(), lines)
}

fn count(lines: &[String], start: &str, part: &str) -> usize {
    let is_match = |line: &&String| line.starts_with(start) && line.contains(part);
    lines.iter().filter(is_match).count()
}

fn file_names(node: &Node) -> BTreeSet<PathBuf> {
    let directories = [node.home.clone(), node.path("data")];
    let entries = directories
        .iter()
        .flat_map(|it| std::fs::read_dir(it).expect("it exists"));
    entries.map(|it| it.expect("an entry").path()).collect()
}

#[tokio::test]
async fn every_fault_and_every_unstated_default_is_listed_in_one_run() {
    let mut consortium = Consortium::found(&["acme"]);
    let acme = &mut consortium.nodes[0];
    acme.set("api.listen", reserve_address());
    acme.set("lookups.log", "lookups");
    assert_eq!(checked(acme), (Some(0), Vec::new()), "it has no data yet");
    acme.start();
    acme.answers().await;

    let defaults = [
        "api.tokens",
        "lookups.require",
        "local.require_notice",
        "local.strict_four_eyes",
        "brake.customers",
        "loans.min_overdue_amount",
    ];
    let (code, lines) = checked(acme);
    let retired = count(&lines, "note: ", "always on");
    assert_eq!((code, retired), (Some(0), 5), "{lines:#?}");
    assert_eq!(lines.len(), defaults.len() + retired, "{lines:#?}");

    acme.edit("node.toml", "country = \"CN\"\ntime_zone = \"UTC\"\n", "");
    acme.set("api.strict_input", false);
    acme.set("loans.strict", false);
    acme.set("imports.require_map", true);
    acme.set("cache_mib", "much");
    acme.set("retention.journal", "1d");
    acme.set_mode("feed.key", 0o644);
    let (code, lines) = checked(acme);
    assert_eq!(code, Some(3), "{lines:#?}");
    for fault in [
        "missing field `country`",
        "missing field `time_zone`",
        "api.strict_input: cannot be turned off",
        "loans.strict: cannot be turned off",
        "cache_mib: invalid type",
        "retention.journal: expected at least",
        "others may read",
    ] {
        assert_eq!(
            count(&lines, "interlock: ", fault),
            1,
            "{fault}: {lines:#?}"
        );
    }
    assert_eq!(count(&lines, "warning: ", "imports.require_map"), 1);
    for key in defaults {
        assert_eq!(
            count(&lines, &format!("note: {key}: "), ""),
            1,
            "{lines:#?}"
        );
    }
}

#[tokio::test]
async fn nothing_is_noted_once_the_defaults_are_in_use_or_stated() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let acme = &consortium.nodes[0];
    assert_eq!(checked(acme), (Some(0), Vec::new()));

    acme.set("lookups.log", "lookups");
    acme.set("lookups.require", toml_edit::Array::new());
    acme.set("local.require_notice", true);
    acme.set("local.strict_four_eyes", false);
    acme.set("brake.customers", "none");
    assert_eq!(checked(acme), (Some(0), Vec::new()));
}

#[tokio::test]
async fn a_missing_country_is_named_if_the_store_has_one() {
    let consortium = Consortium::found(&["acme"]);
    consortium.nodes[0].set("country", "MX");
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];
    acme.edit("node.toml", "country =", "# country =");
    let (_, lines) = checked(acme);
    assert_eq!(count(&lines, "interlock: ", "= \"MEX\""), 1, "{lines:#?}");
    assert_eq!(count(&lines, "warning: ", "changed"), 0, "{lines:#?}");
}

#[tokio::test]
async fn a_store_without_a_country_marker_is_chinese() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let acme = &consortium.nodes[0];
    assert!(!acme.path("acme.country").exists());
    acme.set("country", "ID");
    let (code, lines) = checked(acme);
    assert_eq!(code, Some(0));
    assert_eq!(
        count(&lines, "warning: ", "from CHN to IDN"),
        1,
        "{lines:#?}"
    );
}

#[tokio::test]
async fn activity_rules_without_a_counter_fail_the_check_but_not_the_start() {
    let consortium = Consortium::found_with(&["acme"], CAUTIOUS).run(1).await;
    let (code, lines) = checked(&consortium.nodes[0]);
    assert_eq!(code, Some(3), "{lines:#?}");
    for remedy in [
        "switch to a counter",
        "vote the [[activity]] rules out",
        "0.6.0 first",
    ] {
        assert_eq!(count(&lines, "interlock: ", remedy), 1, "{lines:#?}");
    }
}

mod ci {
    use super::*;

    #[tokio::test]
    #[ignore = "needs the newest release"]
    async fn the_check_reads_the_newest_charter_of_a_running_release_and_changes_nothing() {
        let Some(released) = NEWEST_RELEASE.program() else {
            return;
        };
        let mut consortium = Consortium::found_governed(&["acme"], |_| String::new());
        let acme = &mut consortium.nodes[0];
        acme.set("api.tokens", "tokens.toml");
        acme.start_program(&released);
        acme.answers().await;
        let acme = &consortium.nodes[0];
        let at_release = |line: &str| {
            let mut command = program_at(&released);
            command
                .args(line.split(' '))
                .args(["-o", "json", "--node", &acme.api()]);
            outcome(&mut command).success();
        };
        at_release("token create --name desk --role review");
        assert_eq!(checked(acme).0, Some(0));

        let (policy, draft) = (consortium.path("cautious.toml"), consortium.path("v2.toml"));
        std::fs::write(&policy, CAUTIOUS).expect("the directory is writable");
        at_release(&format!(
            "charter propose --policy {} --effective-from +48h --out {}",
            word(&policy),
            word(&draft)
        ));
        let signature = consortium.sign(&draft, "acme");
        at_release(&format!(
            "charter apply {} --signature {} --yes",
            word(&draft),
            word(&signature)
        ));

        let before = file_names(acme);
        let (code, lines) = checked(acme);
        assert_eq!(code, Some(3), "{lines:#?}");
        assert_eq!(count(&lines, "interlock: ", "0.6.0"), 1, "{lines:#?}");
        assert_eq!(count(&lines, "note: ", "(unmarked: desk)"), 1, "{lines:#?}");
        assert_eq!(file_names(acme), before);
    }
}
