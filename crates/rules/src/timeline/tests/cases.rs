//! Policy version 2: a lender's several cases, objections at the lender that reported them, errors.

use super::story::{POLICY, example};

/// Asserts the transitions of stories under version 1 and under version 2 of the same policy.
fn check(cases: &[(&str, &str, &str, &str)]) {
    let newer = POLICY.replace("version = 1", "version = 2");
    for (what, story, one, two) in cases {
        assert_eq!(
            example(POLICY, story).transitions(),
            *one,
            "version 1: {what}"
        );
        assert_eq!(
            example(&newer, story).transitions(),
            *two,
            "version 2: {what}"
        );
    }
}

#[test]
fn a_flag_takes_the_place_of_one_about_the_same_case() {
    check(&[
        (
            "a mild loan's flag does not erase the grave one's",
            "1 acme flag a HIGH case=L1\n 2 acme flag b LOW case=L2",
            "1 REVIEW a, 12 NONE b",
            "1 REVIEW a, 31 NONE a",
        ),
        (
            "having no case is a case too",
            "1 acme flag a HIGH case=L1\n 2 acme flag b LOW\n 3 acme flag c LOW",
            "1 REVIEW a, 13 NONE c",
            "1 REVIEW a, 31 NONE a",
        ),
        (
            "the same case is replaced",
            "1 acme flag a HIGH case=L1\n 2 acme flag b LOW case=L1",
            "1 REVIEW a, 12 NONE b",
            "1 REVIEW a, 12 NONE b",
        ),
    ]);
}

#[test]
fn of_an_issuers_cases_the_weightiest_counts() {
    check(&[
        (
            "four loans are no witness more, and no points more",
            "1 acme flag a MEDIUM case=L1\n 1 acme flag b MEDIUM case=L2\n 1 acme flag c HIGH case=L3\n 1 acme flag d HIGH case=L4\n 2 beta flag e MEDIUM",
            "1 REVIEW d, 31 NONE d",
            "1 REVIEW a+b+c+d, 31 NONE a+b+c+d",
        ),
        (
            "with the grave one repaid, the next counts",
            "1 acme flag a CRITICAL case=L1\n 1 acme flag b MEDIUM case=L2\n 2 beta flag e MEDIUM\n 4 acme withdraw a",
            "1 REVIEW b, 31 NONE b",
            "1 REVIEW a+b, 2 LOCK a+b+e, 4 REVIEW a, 31 NONE b",
        ),
        (
            "for each measure the weightiest that supports it",
            "1 acme flag a CRITICAL case=L1 applied_measure=REVIEW\n 1 acme flag b HIGH case=L2\n 1 beta flag c HIGH",
            "1 LOCK b+c, 21 REVIEW b+c, 31 NONE b+c",
            "1 LOCK b+c, 21 REVIEW b+c, 31 NONE a+b+c",
        ),
    ]);
}

#[test]
fn what_was_replaced_stays_replaced_when_the_policy_changes() {
    let newer = POLICY.replace("version = 1", "version = 2");
    let story =
        "1 acme flag a HIGH case=L1\n 2 acme flag b LOW case=L2\n 5 acme flag c LOW case=L3";
    assert_eq!(
        example(POLICY, story).then("4", &newer).transitions(),
        "1 REVIEW a, 15 NONE c"
    );
    assert_eq!(
        example(&newer, story).then("4", POLICY).transitions(),
        "1 REVIEW a, 15 NONE c",
        "the flag of day 5 takes all places"
    );
}

#[test]
fn a_cure_may_name_a_case_under_both_versions() {
    check(&[
        (
            "its own case",
            "1 acme flag a HIGH case=L1\n 2 acme cure c REPAID case=L1",
            "1 REVIEW a, 2 NONE a",
            "1 REVIEW a, 2 NONE a",
        ),
        (
            "another case, and a flag without any",
            "1 acme flag a HIGH\n 2 acme cure c REPAID case=L1",
            "1 REVIEW a, 31 NONE a",
            "1 REVIEW a, 31 NONE a",
        ),
        (
            "nobody else's case, though the policy lets such a cure touch anybody's flags",
            "1 acme flag a HIGH case=L1\n 1 beta flag b HIGH case=L1\n 2 acme cure c INCOME_VERIFIED case=L1",
            "1 LOCK a+b, 2 REVIEW a, 31 NONE a+b",
            "1 LOCK a+b, 2 REVIEW a, 31 NONE a+b",
        ),
    ]);
}

#[test]
fn an_objection_may_come_from_the_lender_that_reported() {
    check(&[(
        "most borrowers object there",
        "1 acme flag a HIGH\n 1 beta flag b HIGH\n 3 acme dispute d a\n 4 acme resolve a UPHELD",
        "1 LOCK a+b, 21 REVIEW a+b, 31 NONE a+b",
        "1 LOCK a+b, 3 REVIEW a, 31 NONE b",
    )]);
}

#[test]
fn a_corrected_error_leaves_the_other_cases() {
    check(&[
        (
            "the wrong one is withdrawn, and the others count again at once",
            "1 acme flag a HIGH case=L1\n 1 beta flag b HIGH\n 3 beta dispute d a\n 5 acme resolve a CORRECTED",
            "1 LOCK a+b, 3 REVIEW a, 5 LOCK a+b, 21 REVIEW a+b, 31 NONE a+b",
            "1 LOCK a+b, 3 REVIEW a, 5 LOCK a+b, 21 REVIEW a+b, 31 NONE a+b",
        ),
        (
            "nothing rests: the next dispute opens",
            "1 acme flag a HIGH case=L1\n 1 beta flag b HIGH\n 3 beta dispute d a\n 5 acme resolve a CORRECTED\n 6 beta dispute e a\n 7 acme resolve a CORRECTED",
            "1 LOCK a+b, 3 REVIEW a, 5 LOCK a+b, 6 REVIEW a, 7 LOCK a+b, 21 REVIEW a+b, 31 NONE a+b",
            "1 LOCK a+b, 3 REVIEW a, 5 LOCK a+b, 6 REVIEW a, 7 LOCK a+b, 21 REVIEW a+b, 31 NONE a+b",
        ),
        (
            "another case number does not shake a dispute off",
            "1 acme flag a HIGH case=L1\n 1 beta flag b HIGH\n 3 beta dispute d a\n 4 acme flag c HIGH case=L2",
            "1 LOCK a+b, 3 REVIEW a, 31 NONE b",
            "1 LOCK a+b, 3 REVIEW a, 31 NONE b",
        ),
    ]);
}
