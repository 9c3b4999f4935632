use super::*;

const SECOND: i64 = 1_000_000;

fn clock() -> Time {
    "2026-01-01T12:00:00Z".parse().expect("a time")
}

/// Nothing is known, in a consortium with so many other groups.
fn nothing(other_groups: usize) -> ClockEvidence {
    ClockEvidence {
        clock: clock(),
        limit: Span::from_secs(1),
        other_groups,
        compared: Vec::new(),
        records: None,
        ahead_of_before: 0,
    }
}

/// Compared with clocks of which this one is so many seconds ahead.
fn compared(other_groups: usize, seconds: &[i64]) -> ClockStatus {
    let sample = |seconds: &i64| ClockSample {
        ahead: seconds * SECOND,
        round_trip: Span::from_millis(40),
    };
    let compared = seconds.iter().map(sample).collect();
    ClockEvidence {
        compared,
        ..nothing(other_groups)
    }
    .verdict()
}

#[test]
fn a_clock_is_wrong_if_more_than_half_of_the_other_groups_say_so() {
    use ClockState::{Apart, Good, Uncertain};
    for (others, seconds, expected) in [
        (0, &[][..], Good),
        (1, &[0][..], Good),
        // Of two clocks nobody can say which is wrong.
        (1, &[3_600], Uncertain),
        (2, &[3_600, 0], Good),
        (2, &[3_600, 3_600], Apart),
        // The third group is silent.
        (2, &[3_600], Uncertain),
        (3, &[3_600, 3_600], Apart),
        (3, &[3_600, 0, 0], Good),
        (3, &[-3_600, -3_600, 0], Apart),
        // Two that differ from this one and from each other.
        (3, &[3_600, -3_600, 0], Good),
        (4, &[3_600, 3_600], Uncertain),
        (4, &[3_600, 3_600, 0, 0], Good),
        (5, &[9, 10, 11, 0, 0], Apart),
    ] {
        let status = compared(others, seconds);
        assert_eq!(status.state, expected, "{others} {seconds:?}");
        if expected != Apart {
            assert_eq!(status.time(clock()), clock(), "it goes by its own clock");
        }
    }
}

#[test]
fn a_wrong_clock_is_corrected_by_the_median() {
    let status = compared(5, &[9, 10, 11, 12, 100_000]);
    assert_eq!(status.ahead, Some(11 * SECOND));
    assert_eq!(status.time(clock()), clock().minus(Span::from_secs(11)));
    let status = compared(3, &[-9, -9, 0]);
    assert_eq!(status.time(clock()), clock().plus(Span::from_secs(9)));
}

#[test]
fn another_clock_may_confirm_the_time_before_and_not_this_one() {
    let confirmed = |ahead: i64, before: i64| {
        let sample = ClockSample {
            ahead: ahead * SECOND,
            round_trip: Span::from_millis(40),
        };
        let ahead_of_before = before * SECOND;
        ClockEvidence {
            compared: vec![sample],
            ahead_of_before,
            ..nothing(1)
        }
        .confirms_time_before()
    };
    assert!(confirmed(3_600, 3_600));
    assert!(confirmed(-3_600, -3_600));
    assert!(!confirmed(0, 3_600), "it confirms this one");
    assert!(!confirmed(60, 3_600), "it confirms neither");
    assert!(!confirmed(0, 0));
}

#[test]
fn a_slow_network_speaks_against_no_clock() {
    let sample = ClockSample {
        ahead: 2 * SECOND,
        round_trip: Span::from_secs(3),
    };
    let slow = ClockEvidence {
        compared: vec![sample; 3],
        ..nothing(3)
    };
    assert_eq!(slow.verdict().state, ClockState::Good);
}

#[test]
fn with_no_other_clock_in_reach_records_and_the_time_before_show_what_is_wrong() {
    let later = clock().plus(Span::from_secs(3_600));
    let records = ClockEvidence {
        records: Some(later),
        ..nothing(3)
    }
    .verdict();
    assert_eq!(
        (records.state, records.time(clock())),
        (ClockState::BehindRecords, later)
    );
    let before = ClockEvidence {
        ahead_of_before: -3_600 * SECOND,
        ..nothing(3)
    };
    let status = before.verdict();
    assert_eq!(
        (status.state, status.time(clock())),
        (ClockState::Unconfirmed, later)
    );
    // Another clock confirms this one.
    let sample = ClockSample {
        ahead: 0,
        round_trip: Span::ZERO,
    };
    let confirmed = ClockEvidence {
        compared: vec![sample],
        ..before.clone()
    }
    .verdict();
    assert_eq!(
        (confirmed.state, confirmed.time(clock())),
        (ClockState::Good, clock())
    );
    // Nobody else could ever confirm it.
    let alone = ClockEvidence {
        other_groups: 0,
        ..before
    }
    .verdict();
    assert_eq!(alone.state, ClockState::Good);
}
