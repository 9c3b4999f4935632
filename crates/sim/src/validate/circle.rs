//! The circle of restrictions and arrears for 20 people, whose results can be worked out by hand.
//!
//! Each has two of 20 lenders. On day 0, one of these freezes the account by mistake. They need all their
//! credit, so they fall behind on day 7. Both lenders report that on day 8 (LOW), 37 (MEDIUM, with a reduced
//! limit), 67 (HIGH, with a freeze) and 97, and eight more times within the year: 12 flags each. Two HIGH
//! flags freeze at all 20 lenders. Without those consequences, they would catch up a week after the withdrawal.

use super::small_cases::{FLAGGED, MISTAKE, MONTHLY, TWO_LENDERS, alone_and_sharing, read};
use super::{Row, exact};
use crate::cascade::GENERATIONS;

const PEOPLE: u32 = 20;

/// One person's figures in each generation.
struct Circle {
    what: &'static str,
    setting: &'static str,
    flags: [u32; GENERATIONS],
    locks: [u32; GENERATIONS],
    defaults: [u32; GENERATIONS],
}

const CIRCLES: [Circle; 4] = [
    // They catch up on day 27, after one report from each lender.
    Circle {
        what: "withdrawn on day 20",
        setting: "cause.0.withdrawn={share_ppm=1000000,after='20d',cause='ERROR'}",
        flags: [1, 2, 0],
        locks: [1, 0, 0],
        defaults: [0, 0, 0],
    },
    // From day 47, only the reduced limits keep them behind.
    Circle {
        what: "withdrawn on day 40",
        setting: "cause.0.withdrawn={share_ppm=1000000,after='40d',cause='ERROR'}",
        flags: [1, 2 * 2, 2 * 10],
        locks: [1, 0, 20],
        defaults: [0, 0, 1],
    },
    // The freezes come before day 72, on which they would have caught up.
    Circle {
        what: "withdrawn on day 65",
        setting: "cause.0.withdrawn={share_ppm=1000000,after='65d',cause='ERROR'}",
        flags: [1, 2 * 3, 2 * 9],
        locks: [1, 20, 0],
        defaults: [0, 0, 1],
    },
    // The mistake alone keeps them behind, and its lender needs no further reason to freeze.
    Circle {
        what: "repeated every month",
        setting: MONTHLY,
        flags: [13, 2 * 12, 0],
        locks: [1, 19, 0],
        defaults: [0, 1, 0],
    },
];

#[expect(clippy::cast_precision_loss, reason = "the counts are below 1,000")]
pub(super) fn rows() -> Vec<Row> {
    let mut rows = Vec::new();
    for circle in CIRCLES {
        let settings = [
            MISTAKE,
            TWO_LENDERS,
            "cut_off.needs_ppm=1000000",
            circle.setting,
        ];
        let [_, sharing] = alone_and_sharing(&read(FLAGGED, &settings).expect("it is valid"));
        let figures = [
            ("flags", circle.flags, sharing.circle.flags),
            ("locks", circle.locks, sharing.circle.locks),
            ("defaults", circle.defaults, sharing.circle.defaults),
        ];
        for (figure, expected, found) in figures {
            for generation in 0..GENERATIONS {
                let what = format!(
                    "a mistake, {}: {figure} of generation {generation}",
                    circle.what
                );
                let expected = f64::from(PEOPLE * expected[generation]);
                rows.push(exact(what, expected, found[generation] as f64, 1));
            }
        }
    }
    rows
}
