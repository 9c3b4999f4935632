//! Scenarios of 20 people under the sample policy, whose results can be worked out by hand.

use interlock_rules::text::FileError;

use super::{Row, exact, share};
use crate::cascade::scenario::Setting;
use crate::cascade::{Run, SAMPLE_POLICY, Scenario, Tally};

/// Proof stops nobody, a reduced limit pays half, and everyone falls behind after a week with less than a
/// quarter of their credit.
const COMMON: &str = "version = 1
name = 'small'
horizon = '365d'
policy = 'policy.toml'
platforms = { count = 20 }
effects = { proof_stops_ppm = 0, reduced_ppm = 500_000 }
cut_off = { after = '7d', defaults_ppm = 1_000_000, needs_ppm = 250_000, recovers_ppm = 0, amount = 100 }
";

/// Each borrower has one lender, which freezes the account at once.
pub(super) const FLAGGED: &str = "watch = 'FREEZE'
borrowers = { count = 20, lenders = [{ count = 1, weight = 1 }] }
[[cause]]
name = 'arrears'
share_ppm = 1_000_000
onset = '0s'
seers = 'one-lender'
reason = 'OVERDUE'
stages = [{ severity = 'CRITICAL', applied = 'FREEZE', deserves = 'FREEZE' }]
";

/// Each applicant asks ten lenders. After four loans, the other six ask for proof.
const RING: &str = "[[applicants]]
name = 'ring'
count = 20
onset = '0s'
lenders = 10
within = '1d'
amount = 100
repays = 'never'
";

const DRAWS: &str = "cause.0.draws={at='lenders',count=4,within='1d',amount=100}";
const AFTER_EXPIRY: &str = "cause.0.draws.within=200d";
pub(super) const MONTHLY: &str = "cause.0.reported_every=30d";
const PROOF_WORKS: &str = "effects.proof_stops_ppm=1000000";
const REVIEW: &str = "cause.0.stages=[{severity='HIGH',applied='REVIEW',deserves='LOCK'}]";
const HALF: &str = "cause.0.stages=[{severity='HIGH',applied='REDUCE_LIMIT',deserves='LOCK'}]";
const ZERO: &str = "cause.0.stages=[{severity='HIGH',applied='ZERO_LIMIT',deserves='LOCK'}]";
pub(super) const MISTAKE: &str =
    "cause.0.stages=[{severity='CRITICAL',applied='FREEZE',deserves='NONE'}]";
pub(super) const TWO_LENDERS: &str = "borrowers.lenders=[{count=2,weight=1}]";
const TOGETHER: &str = "cause.0.together_ppm=1000000";
const RING_HALF: &str = "policy.activity.3.measure=REDUCE_LIMIT";
/// Only p1 flags the customers of p2. One CRITICAL flag reduces their limit there.
const ELSEWHERE: &[&str] = &[
    DRAWS,
    "platforms.count=2",
    "cause.0.customers_of=p2",
    "cause.0.seers=p1",
];

/// A description, a scenario, its settings, and the expected figure alone and with sharing.
type SmallCase = (
    &'static str,
    &'static str,
    &'static [&'static str],
    [u32; 2],
);

const PERCENT_PREVENTED: &[SmallCase] = &[
    (
        "timely freeze, 1 platform",
        FLAGGED,
        &[DRAWS, "platforms.count=1"],
        [100, 100],
    ),
    ("timely freeze, 20 platforms", FLAGGED, &[DRAWS], [100, 100]),
    (
        "late freeze",
        FLAGGED,
        &[DRAWS, "cause.0.noticed=2d"],
        [0, 0],
    ),
    ("useless proof", FLAGGED, &[DRAWS, REVIEW], [0, 0]),
    (
        "perfect proof",
        FLAGGED,
        &[DRAWS, REVIEW, PROOF_WORKS],
        [100, 100],
    ),
    ("half limit", FLAGGED, &[DRAWS, HALF], [50, 50]),
    (
        "half limit, perfect proof",
        FLAGGED,
        &[DRAWS, HALF, PROOF_WORKS],
        [100, 100],
    ),
    ("zero limit", FLAGGED, &[DRAWS, ZERO], [100, 100]),
    ("another lender's flag", FLAGGED, ELSEWHERE, [0, 50]),
    (
        "day 200, one report",
        FLAGGED,
        &[DRAWS, AFTER_EXPIRY],
        [0, 0],
    ),
    (
        "day 200, monthly reports",
        FLAGGED,
        &[DRAWS, AFTER_EXPIRY, MONTHLY],
        [100, 100],
    ),
    ("ring, useless proof", RING, &[], [0, 0]),
    ("ring, perfect proof", RING, &[PROOF_WORKS], [0, 60]),
    ("ring, half limit", RING, &[RING_HALF], [0, 30]),
    (
        "ring, half limit, perfect proof",
        RING,
        &[RING_HALF, PROOF_WORKS],
        [0, 60],
    ),
];

const WRONGFUL_MEASURES: &[SmallCase] = &[
    ("real arrears", FLAGGED, &[TWO_LENDERS], [0, 0]),
    (
        "one of two lenders errs",
        FLAGGED,
        &[MISTAKE, TWO_LENDERS],
        [20, 40],
    ),
];

const FROZEN_ELSEWHERE: &[SmallCase] = &[
    (
        "one of two lenders errs",
        FLAGGED,
        &[MISTAKE, TWO_LENDERS, "cause.0.together_ppm=0"],
        [0, 0],
    ),
    (
        "both lenders err",
        FLAGGED,
        &[MISTAKE, TWO_LENDERS, TOGETHER],
        [0, 20],
    ),
];

const INDUCED_DEFAULTS: &[SmallCase] = &[
    ("real arrears", FLAGGED, &[], [0, 0]),
    (
        "one of two lenders errs",
        FLAGGED,
        &[MISTAKE, TWO_LENDERS],
        [0, 0],
    ),
    (
        "both lenders err",
        FLAGGED,
        &[MISTAKE, TWO_LENDERS, TOGETHER],
        [20, 20],
    ),
    (
        "one mistake freezes everywhere",
        FLAGGED,
        &[
            MISTAKE,
            TWO_LENDERS,
            MONTHLY,
            "policy.measure.FREEZE.rule.0.issuers=1",
        ],
        [0, 20],
    ),
];

#[expect(clippy::cast_precision_loss, reason = "the counts are below 100")]
pub(super) fn rows() -> Vec<Row> {
    [
        rows_of(PERCENT_PREVENTED, "% prevented", |it| {
            share(100 * it.gain.prevented, it.gain.at_risk)
        }),
        rows_of(WRONGFUL_MEASURES, "wrongful measures", |it| {
            it.gain.wrongful_measures as f64
        }),
        rows_of(FROZEN_ELSEWHERE, "frozen elsewhere", |it| {
            it.persons_locked_elsewhere as f64
        }),
        rows_of(INDUCED_DEFAULTS, "defaults caused", |it| {
            it.gain.induced_defaults as f64
        }),
    ]
    .concat()
}

fn rows_of(cases: &[SmallCase], figure: &str, value: fn(&Tally) -> f64) -> Vec<Row> {
    let mut rows = Vec::new();
    for &(what, text, settings, expected) in cases {
        let found = alone_and_sharing(&read(text, settings).expect("the cases are valid"));
        for ((side, expected), tally) in ["alone", "sharing"].into_iter().zip(expected).zip(found) {
            let what = format!("{what}: {figure}, {side}");
            rows.push(exact(what, expected.into(), value(&tally), 1));
        }
    }
    rows
}

pub(super) fn read(text: &str, settings: &[&str]) -> Result<Scenario, FileError> {
    let settings: Vec<Setting> = settings
        .iter()
        .map(|it| it.parse().expect("each has the form KEY=VALUE"))
        .collect();
    let load = |_: &str, _: usize| Ok::<_, String>(SAMPLE_POLICY.to_owned());
    Scenario::parse("small", &format!("{COMMON}{text}"), &settings, &load)
}

pub(super) fn alone_and_sharing(scenario: &Scenario) -> [Tally; 2] {
    [&scenario.alone(), scenario].map(|scenario| {
        let first = Run::of(scenario, 1, 0);
        first
            .expect("the cases have no graphs, and their receipts settle")
            .tally
    })
}

#[cfg(test)]
mod tests;
