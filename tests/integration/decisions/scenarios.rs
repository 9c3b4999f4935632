//! Scenarios through real nodes: what these decide is what is decided in virtual time.

use crate::support::consortium::run;

/// Plays a scenario of few borrowers; what the program says of it.
fn played(scenario: &str, nodes: &str, settings: &[&str]) -> serde_json::Value {
    let mut words = vec!["sim", "play", scenario, "--nodes", nodes, "-o", "json"];
    words.extend(settings.iter().flat_map(|setting| ["--set", setting]));
    // It ends well only if nothing differs.
    let said = run(&words);
    serde_json::from_str(&said).expect("a document")
}

fn count(report: &serde_json::Value, key: &str) -> u64 {
    report[key]
        .as_u64()
        .unwrap_or_else(|| panic!("{key} in {report}"))
}

#[test]
fn a_fault_with_copies_held_records_and_a_recall() {
    let few = [
        "borrowers.count=160",
        "platforms.breaker.flags=8",
        "platforms.breaker.releases=all",
    ];
    let report = played("one-platform-fault", "4", &few);
    assert!(count(&report, "statements") > 40, "{report}");
    assert!(count(&report, "in_force") > 20, "{report}");
}

#[test]
fn the_arrears_that_a_mistake_causes() {
    let statements = |share: &str| {
        let settings = [
            "borrowers.count=40",
            &format!("cut_off.defaults_ppm={share}"),
        ];
        count(&played("collective-lock", "3", &settings), "statements")
    };
    assert!(statements("1000000") > statements("0"));
}

#[test]
fn members_that_count_each_others_receipts() {
    let report = played("herding", "5", &["borrowers.count=200"]);
    // The flags of a few persons, and what everybody did about them.
    assert!(count(&report, "statements") > 40, "{report}");
    assert!(
        count(&report, "applied") > 5 * count(&report, "borrowers"),
        "{report}"
    );
}

#[test]
fn arrears_that_become_graver_for_months() {
    let settings = [
        "borrowers.count=120",
        "cause.default-everywhere.share_ppm=100000",
        "policy.measure.REDUCE_LIMIT.confirm=manual",
    ];
    let report = played("missed-payments", "3", &settings);
    assert!(count(&report, "statements") > 20, "{report}");
    assert!(count(&report, "announced") > 20, "{report}");
    // A limit is reduced only after somebody has looked at it.
    assert!(count(&report, "answers") > 0, "{report}");
}

#[test]
fn monthly_reports_that_lenders_make_together_and_withdraw() {
    let settings = [
        "borrowers.count=3",
        "borrowers.lenders=[{count=2,weight=1}]",
        "cause.wrong-account.share_ppm=1000000",
        "cause.wrong-account.together_ppm=1000000",
        "cause.wrong-account.withdrawn.after=50d",
    ];
    let report = played("missed-payments", "3", &settings);
    assert!(count(&report, "statements") >= 24, "{report}");
}

#[test]
fn a_policy_that_changes_on_the_way() {
    let shipped = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../sim/scenarios/frozen-account"
    );
    let read = |name: &str| std::fs::read_to_string(format!("{shipped}/{name}")).expect("shipped");
    let directory = tempfile::tempdir().expect("a directory");
    let write = |name: &str, text: &str| {
        std::fs::write(directory.path().join(name), text).expect("it is ours");
    };
    let policy = read("policy.toml");
    // What froze an account alone takes more from then on.
    let later = policy.replace("points = 40", "points = 60");
    assert_ne!(policy, later);
    let scenario = read("scenario.toml");
    write(
        "scenario.toml",
        &format!("{scenario}\n[[later_policy]]\nafter = \"45d\"\npolicy = \"later.toml\"\n"),
    );
    write("policy.toml", &policy);
    write("later.toml", &later);
    let scenario = directory.path().display().to_string();
    let report = played(&scenario, "3", &["borrowers.count=250"]);
    let before = played("frozen-account", "3", &["borrowers.count=250"]);
    assert!(count(&report, "announced") > 15, "{report}");
    assert_ne!(
        count(&report, "announced"),
        count(&before, "announced"),
        "it changes nothing"
    );
}

#[test]
fn policies_of_versions_1_and_2() {
    for version in ["policy.version=1", "policy.version=2"] {
        let report = played("frozen-account", "3", &["borrowers.count=100", version]);
        assert!(count(&report, "announced") > 0, "{report}");
    }
}

#[test]
fn objections_that_are_answered_or_not() {
    let report = played("frozen-account", "3", &["borrowers.count=250"]);
    assert!(count(&report, "announced") > 15, "{report}");
}
