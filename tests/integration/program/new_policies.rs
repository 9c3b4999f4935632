//! What a policy needs when it is new or changes, and that a stored one needs none of it.

use std::fs;
use std::path::Path;

use interlock_record::SigningKey;
use interlock_test_support::program::found;
use tempfile::TempDir;

use crate::program::founding::run_line;
use crate::program::{ProgramExit, run};

const CAUTIOUS: &str = include_str!("../../../node-config/policy-cautious.toml");
const INIT: &str =
    "init --consortium north --member acme --address h:1 --country CN --time-zone UTC";
const COUNTER: &str = "--counter-key counter.key";

/// A directory with a pepper, a counter key, and `cautious` in several forms.
fn directory() -> TempDir {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let flags_only = run(&["policy", "show", "cautious", "--flags-only"]).stdout;
    for (name, text) in [
        ("cautious", CAUTIOUS.to_owned()),
        (
            "no-ceiling",
            flags_only.replace("id_type.PHONE", "id_type.PASSPORT"),
        ),
        ("no-reasons", "version = 2\n".to_owned()),
        ("flags-only", flags_only),
    ] {
        fs::write(dir.path().join(name), text).expect("the directory is writable");
    }
    run_line(dir.path(), "key generate --pepper pepper.key").ended(0);
    run_line(dir.path(), "counter key --out counter.key").ended(0);
    dir
}

/// Drafts the version after `base`, in the file `draft`.
fn propose(at: &Path, base: &str, changes: &str) -> ProgramExit {
    let _ = fs::remove_file(at.join("draft"));
    let changes = format!("{changes} --node unix:absent.sock --allow-outdated");
    run_line(
        at,
        &format!("charter propose --base {base} --out draft {changes}"),
    )
}

#[track_caller]
fn assert_accepted(ended: &ProgramExit) {
    assert_eq!(ended.code, Some(0), "{ended:?}");
}

#[test]
fn a_new_policy_needs_every_ceiling_and_reason() {
    let dir = directory();
    let at = dir.path();
    assert_accepted(&run_line(at, INIT));
    let key = SigningKey::from_seed([1; 32]).public();
    for command in [
        "policy check".to_owned(),
        format!("{INIT} --dir other --policy"),
        format!(
            "charter init --name n --pepper pepper.key --member a=h:1={key} --out out --policy"
        ),
        "charter propose --base acme/charter.json --out out --policy".to_owned(),
    ] {
        run_line(at, &format!("{command} no-ceiling")).failed(3, "lacks [id_type.PHONE]:");
        // Version 2 has no IDENTITY_THEFT_VICTIM, which would come last.
        run_line(at, &format!("{command} no-reasons")).failed(3, "[reason.OTHER]: a flag");
        assert!(!at.join("out").exists() && !at.join("other").exists());
    }
}

#[test]
fn activity_rules_need_a_counter_from_the_time_they_apply() {
    let dir = directory();
    let at = dir.path();
    run_line(at, &format!("{INIT} --policy cautious")).failed(3, "--flags-only");
    assert_accepted(&run_line(at, INIT));
    assert_accepted(&run_line(at, &format!("{INIT} --dir counted {COUNTER}")));
    for (member, rules) in [("acme", 0), ("counted", 5)] {
        let charter = fs::read_to_string(at.join(member).join("charter.json")).expect("it exists");
        assert_eq!(charter.matches("[[policy.activity]]").count(), rules);
    }

    let adopt = |more: &str| {
        let changes = format!("--policy cautious --effective-from +7d {more}");
        propose(at, "acme/charter.json", &changes)
    };
    adopt("").failed(3, "without a counter");
    adopt(&format!("{COUNTER} --counter-from +8d")).failed(3, "without a counter");
    assert_accepted(&adopt(&format!("{COUNTER} --counter-from +7d")));

    fs::rename(at.join("draft"), at.join("pending")).expect("it exists");
    for changes in [
        "--no-counter",
        "--counter-from +9d",
        "--no-counter --policy flags-only",
    ] {
        let changes = format!("--effective-from +10d {changes}");
        propose(at, "pending", &changes).failed(3, "rules of version 2");
    }
}

#[test]
fn a_stored_policy_blocks_no_other_vote() {
    let dir = directory();
    let at = dir.path();
    let stored = "version = 3\n[[activity]]\nkind = 'GRANTED'\nwithin = '1d'\nlenders = 2\nmeasure = 'REVIEW'";
    let program = Path::new(env!("CARGO_BIN_EXE_interlock"));
    let members = ["acme=h:1,governance".to_owned()];
    found(program, at, stored, &["--name", "north"], members).expect("it is founded");

    let key = SigningKey::from_seed([1; 32]).public();
    for changes in [
        "--policy flags-only".to_owned(),
        format!("{COUNTER} --counter-from +7d"),
        format!("--add-member bolt=h:2={key}"),
    ] {
        assert_accepted(&propose(at, "charter.toml", &changes));
    }
    let draft = fs::read_to_string(at.join("draft")).expect("it exists");
    assert_eq!(draft.matches("flags = 500").count(), 2, "{draft}");
}
