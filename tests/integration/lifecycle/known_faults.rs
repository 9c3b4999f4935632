//! Proves that the test finds faults: random histories must expose the known ones of the releases.
//!
//! Common faults would hide rare ones, so each search has one check and a few kinds of operation.

use super::cast::Person;
use super::cluster::Target;
use super::history::{Op, generate};
use super::violation::Check::{
    self, Answer, Call, Counts, Disputes, Documents, Explanation, Flags, Lookup, MissingPepper,
    Notice, PastAttributes, Quota, Stream,
};
use super::{describe, driver, shrink};
use crate::released::releases::{RELEASE_2D1D4D7F, RELEASE_C1959F6, Release};

const MAX_SEEDS: u64 = 60;

/// A fault, the check that exposes it, the kinds of operation in its shrunk history, and text in its report.
type Fault = (&'static str, Check, &'static str, &'static str);

const ID_LIKE: &str = "a loan number is refused as an ID number";
const SALE: &str = "a sale to a member leaves the flag";

#[rustfmt::skip]
const FAULTS_OF_C1959F6: &[Fault] = &[
    ("rotation: no explanation", Explanation, "Report RotatePepper", "got None"),
    ("rotation: the notice says no restriction", Notice, "Report RotatePepper", "got None"),
    ("rotation: own flags are not found", Flags, "Report RotatePepper", "got []"),
    ("rotation: no proof", Call, "Report RotatePepper Prove", "decision export"),
    ("rotation: repayment lifts nothing", Lookup, "Report RotatePepper", "RepaidIsUnrestricted"),
    ("rotation: an override misses a tag", Lookup, "Report RotatePepper Override", ""),
    ("rotation: a new flag defeats a dispute", Lookup, "Report RotatePepper Dispute", "..=Review"),
    ("rotation: a retry fails", Call, "Report RotatePepper Retry", ""),
    ("rotation: counts restart", Counts, "Apply RotatePepper", ""),
    ("rotation: a watch finds nothing", Stream, "Report RotatePepper", "got None"),
    ("a missing pepper goes unreported", MissingPepper, "Report RotatePepper OmitPepper", ""),
    ("the order of documents splits counts", Counts, "Apply Respell", "Reversed"),
    ("the notice ignores the phone", Notice, "Register FlagPhone", "got None"),
    ("a stranger gets a customer's cap", Lookup, "Register FlagPhone", "Bob at"),
    ("a mistyped phone fails an application", Call, "Apply Respell", "Mistyped"),
    (ID_LIKE, Call, "Grant", "case_ref"),
    ("a cure suppresses another loan's flag", Answer, "Report Delay Deliver", "Stale, expected Done"),
    ("a stale flag replaces a milder one", Answer, "Delay Deliver", "Done, expected Stale"),
    ("a stale first flag follows a cure", Lookup, "Report Delay Deliver", "RepaidIsUnrestricted"),
    ("an unmatched cure is silent", Answer, "Report MistypeCure", "expected Unmatched"),
    ("an unset time is accepted", Answer, "OmitDate", "expected Refused"),
    ("a dispute is listed under another loan", Disputes, "Report Dispute", ""),
];

#[rustfmt::skip]
const FAULTS_OF_0_2_0: &[Fault] = &[
    ("a late report is no history", PastAttributes, "UseReports Report Delay Deliver", ""),
    ("a batch loses its earlier reports", PastAttributes, "UseReports Delay Batch", ""),
    ("a past correction is superseded", Answer, "UseReports Report CorrectPast", "Stale"),
    ("a mistake waits for the quota", Quota, "UseReports Report FillQuota Correct", "a mistake waits"),
    (SALE, Lookup, "UseReports Report", "SoldToMember"),
    ("a second document is not flagged", Documents, "UseReports Report", ""),
    ("a new passport lifts a manual action", Lookup, "Register Override Reregister", "renewed"),
    ("a disowned loan still runs", Counts, "Rules3 Grant Report Disown Resolve", ""),
    ("a recalled report is unchanged", Answer, "UseReports Report Recall Retry", "expected Suppressed"),
    ("a repaid flag cannot become an error", Answer, "Report RepaidThenError", "Stale"),
    ("an erasure lets a stale flag return", Answer, "Report Erase", "after the erasure"),
    ("the notice denies the lender's own measure", Notice, "Report Override", "no restriction"),
];

/// The report of the first seed that exposes the fault.
async fn search(released: &Target, (name, check, kinds, symptom): Fault) -> Option<String> {
    let kinds: Vec<&str> = kinds.split(' ').collect();
    let wanted = |op: Op| {
        // A refused call ends a history.
        let is_refused = op.loan().is_some_and(|loan| loan.2 == 3)
            || matches!(op, Op::Register(_, Person::Bob, _));
        // A sold loan takes no further part.
        let is_sale = matches!(op, Op::Report(_, status) if status.is_sale());
        kinds.contains(&op.kind().as_str())
            && released.supports(op)
            && (name == SALE || !is_sale)
            && (name == ID_LIKE || !is_refused)
    };
    let has_all = |ops: &[Op]| {
        kinds
            .iter()
            .all(|kind| ops.iter().any(|op| op.kind() == *kind))
    };
    for seed in 0..MAX_SEEDS {
        let ops = generate(seed, wanted);
        if has_all(&ops)
            && let Some((violation, length)) = driver::run(released, seed, &ops, Some(check)).await
            && has_all(&ops[..length])
        {
            let (violation, ops) = shrink(released, seed, violation, &ops[..length]).await;
            let report = describe(&violation, &ops);
            if has_all(&ops) && report.contains(symptom) {
                return Some(format!(
                    "seed {seed}, shrunk from {length} to {}\n{report}",
                    ops.len()
                ));
            }
        }
    }
    None
}

#[tokio::test]
#[ignore = "slow: runs in `scripts/test full`"]
async fn random_histories_expose_the_faults_of_c1959f6() {
    expose(&RELEASE_C1959F6, FAULTS_OF_C1959F6).await;
}

#[tokio::test]
#[ignore = "slow: runs in `scripts/test full`"]
async fn random_histories_expose_the_faults_of_0_2_0() {
    expose(&RELEASE_2D1D4D7F, FAULTS_OF_0_2_0).await;
}

async fn expose(release: &Release, faults: &[Fault]) {
    let Some(released) = release.program().map(Target::new) else {
        return;
    };
    let mut missed = Vec::new();
    for fault in faults {
        match search(&released, *fault).await {
            Some(report) => println!("{}: {report}\n", fault.0),
            None => missed.push(fault.0),
        }
    }
    assert!(
        missed.is_empty(),
        "not found within {MAX_SEEDS} seeds: {missed:?}"
    );
}
