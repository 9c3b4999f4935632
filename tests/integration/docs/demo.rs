//! `interlock demo`: what it tells is what its nodes did.

use crate::support::consortium::run;

#[test]
fn the_demo_tells_how_a_lock_comes_and_goes() {
    let told = run(&["demo", "--lang", "en", "--borrowers", "20"]);
    let lines: Vec<&str> = told.lines().collect();
    let at = |what: &str, measure: &str| {
        let found = lines
            .iter()
            .position(|line| line.contains(what) && line.contains(measure));
        found.unwrap_or_else(|| panic!("{what} {measure}: {told}"))
    };
    let suspicion = at(
        "lender-1 suspects fraud",
        "REVIEW at all 5, decided within ",
    );
    let lock = at(
        "lender-2 reports a loan 180 days overdue",
        "LOCK   at all 5, in force within ",
    );
    let end = at(
        "lender-2 withdraws its report as a mistake",
        "REVIEW at all 5, lifted after ",
    );
    assert!(suspicion < lock && lock < end, "{told}");
    assert!(
        told.contains("125 from two lenders trigger a lock"),
        "{told}"
    );
    let good = at("she owes only lender-1", "NONE   at lender-1");
    let stacked = at(
        "she borrows from three others",
        "REVIEW at all 4, including lender-1",
    );
    let released = at("she repays lender-4", "NONE   at the other 3");
    assert!(end < good && good < stacked && stacked < released, "{told}");
    assert!(told.contains("This is not a benchmark"), "{told}");
    assert!(
        told.trim_end()
            .ends_with("all five lenders agreed on every decision"),
        "{told}"
    );
}
