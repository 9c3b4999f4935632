//! Policies that are allowed and not meant, and what is said of each.

use super::*;

const SOUND: &str = "
    version = 1
    [reason.OVERDUE]
    points = { LOW = 10, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }
    max_life = \"180d\"
    ceiling = \"LOCK\"
    [[measure.LOCK.rule]]
    points = 100
    issuers = 2
";

fn found(text: &str) -> String {
    let policy = Policy::from_toml("p.toml", text).expect(text);
    warnings(&policy)
        .iter()
        .map(ToString::to_string)
        .collect::<Vec<_>>()
        .join("\n")
}

#[test]
fn a_sound_policy_has_no_warning() {
    assert_eq!(found(SOUND), "");
}

const ACTIVITY: &str = "
[[activity]]
kind = \"APPLIED\"
within = \"7d\"
lenders = 4
measure = \"OBSERVE\"
[[activity]]
kind = \"APPLIED\"
within = \"7d\"
lenders = 6
measure = \"REVIEW\"
";

#[test]
fn each_warning_about_activity_has_its_cause() {
    let sound = SOUND.replace("version = 1", "version = 2") + ACTIVITY;
    assert_eq!(found(&sound), "");
    for (replace, with, expected) in [
        (
            "lenders = 4",
            "lenders = 7",
            "activity: rule 1 adds nothing: it asks for 7 lenders with APPLIED, and a rule of REVIEW for 6",
        ),
        (
            "lenders = 4",
            "lenders = 6",
            "activity: rule 1 adds nothing",
        ),
        (
            "lenders = 4",
            "lenders = 2",
            "activity: rule 1 is met by everybody who compares two offers",
        ),
        (
            "lenders = 6",
            "lenders = 6000",
            "activity: rule 2 is never met: it takes 6000 lenders",
        ),
        (
            "within = \"7d\"\nlenders = 6",
            "within = \"0d\"\nlenders = 6",
            "activity: rule 2 is never met: within is 0",
        ),
        // Fewer lenders within a shorter time are another matter.
        (
            "within = \"7d\"\nlenders = 6",
            "within = \"1d\"\nlenders = 3",
            "",
        ),
        (
            "kind = \"APPLIED\"\nwithin = \"7d\"\nlenders = 6",
            "kind = \"GRANTED\"\nwithin = \"7d\"\nlenders = 2",
            "",
        ),
    ] {
        assert!(sound.contains(replace), "{replace}");
        let found = found(&sound.replace(replace, with));
        assert!(
            found.contains(expected) && found.is_empty() == expected.is_empty(),
            "{with}: {found:?}"
        );
    }
    let ceilings = |ceiling: &str| -> String {
        let of = |id_type: &IdType| format!("[id_type.{id_type}]\nceiling = \"{ceiling}\"\n");
        IdType::ALL.iter().map(of).collect()
    };
    let found = found(&(sound + &ceilings("OBSERVE")));
    assert!(
        found.contains("activity: rule 2 is never met: no id_type has a ceiling of REVIEW"),
        "{found}"
    );
    assert!(!found.contains("activity: rule 1"), "{found}");
}

#[test]
fn what_stands_in_for_a_measure_that_waits_should_be_milder_to_a_borrower() {
    let waits = |measure: &str| format!("\n[measure.{measure}]\nconfirm = \"manual\"\n");
    let lock = SOUND.replace(
        "[[measure.LOCK.rule]]",
        "[measure.LOCK]\nconfirm = \"manual\"\n[[measure.LOCK.rule]]",
    );
    let zero_limit = "measure.FREEZE: while it waits for a person, ZERO_LIMIT applies";
    assert_eq!(found(&lock), "");
    assert!(found(&(lock.clone() + &waits("FREEZE"))).starts_with(zero_limit));
    assert_eq!(
        found(&(lock.clone() + &waits("FREEZE") + &waits("ZERO_LIMIT"))),
        ""
    );
    // Where nothing graver waits, it makes no difference.
    assert_eq!(
        found(&(SOUND.to_owned() + &waits("FREEZE"))),
        "measure.FREEZE: it has no rule, so it is never entered"
    );
}

#[test]
fn a_reason_may_be_meant_to_have_no_effect() {
    let without = |ceiling: &str| {
        let points = "points = { LOW = 0, MEDIUM = 0, HIGH = 0, CRITICAL = 0 }";
        let rest = format!("max_life = \"1d\"\nceiling = \"{ceiling}\"\n");
        found(&format!("{SOUND}\n[reason.OTHER]\n{points}\n{rest}"))
    };
    assert_eq!(without("NONE"), "");
    assert_eq!(without("LOCK"), "reason.OTHER: all its points are 0");
}

#[test]
fn each_warning_has_its_cause() {
    for (replace, with, expected) in [
        (
            "ceiling = \"LOCK\"",
            "ceiling = \"REVIEW\"",
            "measure.LOCK: rule 1 is never met: no flag",
        ),
        (
            "issuers = 2",
            "issuers = 2\npeer_permille = 1",
            "never met: it asks for peers",
        ),
        ("points = 100", "points = 80", ""),
        ("issuers = 2", "issuers = 0", ""),
        (
            "points = 100\n    issuers = 2",
            "points = 80",
            "by the flags of one group alone",
        ),
        ("points = 100", "points = 1000000", "it takes 12500 groups"),
        (
            "version = 1",
            "version = 1\nwitness_points = 101",
            "witness_points: 101 is above issuer_cap (100)",
        ),
        (
            "version = 1",
            "version = 1\nwitness_points = 90",
            "fewer than witness_points (90)",
        ),
        (
            "version = 1",
            "version = 1\nissuer_cap = 0",
            "issuer_cap: 0",
        ),
        (
            "version = 1",
            "version = 1\nnotice_delay = \"1s\"",
            "notice_delay: 1s is less",
        ),
        (
            "version = 1",
            "version = 1\npeers = [\"a\"]",
            "peers: they are named",
        ),
        ("LOW = 10", "LOW = 30", "fall with rising severity"),
        (
            "ceiling = \"LOCK\"",
            "ceiling = \"LOCK\"\ndisputed_ceiling = \"LOCK\"",
            "a dispute changes nothing",
        ),
        (
            "ceiling = \"LOCK\"",
            "ceiling = \"LOCK\"\ndecay = [{ after = \"200d\", percent = 1 }]",
            "does not live to the step after 200d",
        ),
        (
            "measure.LOCK",
            "measure.CLOSE",
            "CLOSE always waits for a person",
        ),
        (
            "issuers = 2",
            "issuers = 2\n[[measure.LOCK.rule]]\npoints = 200\nissuers = 2",
            "measure.LOCK: rule 2 adds nothing",
        ),
        (
            "points = 100",
            "points = 10\n    issuers = 2\n    [[measure.FREEZE.rule]]\n    points = 90",
            "measure.LOCK: rule 1 asks for 10 points, and a rule of FREEZE, which is milder, for 90",
        ),
        (
            "version = 1",
            "version = 1\n[cure.REPAID]\nreasons = [\"OTHER\"]\nscope = \"own\"\npercent = 0",
            "cure.REPAID: none of its reasons",
        ),
    ] {
        let text = SOUND.replace(replace, with);
        let found = found(&text);
        assert!(found.contains(expected), "{with}: {found:?}");
        assert!(
            !expected.is_empty() || found.is_empty(),
            "{with}: {found:?}"
        );
    }
}
