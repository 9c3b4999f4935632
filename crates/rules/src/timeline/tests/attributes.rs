//! Scorecard attributes by example.

use interlock_record::{Severity, Time};

use super::story::{POLICY, day, example};
use crate::timeline::{Attributes, Coverage, attributes};

fn policy() -> String {
    POLICY
        .replacen(
            "version = 1",
            "version = 3\ngroups = [[\"acme\", \"acme-cash\"]]",
            1,
        )
        .replacen("[reason.OVERDUE]", "[trust]\nliar = 0\n[reason.OVERDUE]", 1)
}

/// The attributes on a day, with one story for each of the person's tags.
fn on(at: &str, stories: &[&str]) -> Attributes {
    let tags: Vec<_> = stories
        .iter()
        .map(|story| example(&policy(), story))
        .collect();
    let evidence: Vec<_> = tags.iter().map(|it| &it.evidence).collect();
    attributes(
        &tags[0].setting(),
        &evidence,
        Coverage {
            flags: day("1"),
            activities: Time::MAX,
        },
        day(at),
    )
}

#[test]
fn only_true_reports_are_history() {
    for (rest, is_history) in [
        ("", true),
        ("\n 2 acme cure c REPAID", true),
        ("\n 2 acme withdraw a cause=REPAID", true),
        ("\n 2 acme withdraw a cause=EXPIRED_EARLY", true),
        ("\n 2 acme flag b LOW\n 3 acme withdraw b", true),
        ("\n 2 beta dispute d a\n 3 acme resolve a REJECTED", true),
        ("\n 11 acme withdraw a\n 11 beta dispute d a", true),
        (" held=true\n 2 beta release a\n 2 ceto release a", true),
        ("\n 2 acme withdraw a", false),
        ("\n 2 acme withdraw a cause=SYSTEM_FAULT", false),
        (
            "\n 2 acme withdraw a cause=REPAID\n 3 acme withdraw a",
            false,
        ),
        ("\n 2 acme recall cause=OTHER", false),
        (
            "\n 2 acme flag b LOW\n 3 beta dispute d b\n 4 acme resolve b UPHELD",
            false,
        ),
        ("\n 2 beta dispute d a", false),
        ("\n 9 beta dispute d a", false),
        (" held=true", false),
        (" held=true\n 11 beta release a\n 11 ceto release a", false),
        (" id_type=PHONE", false),
    ] {
        let story = format!("1 acme flag a HIGH{rest}");
        let worst = on("10", &[&story]).overdue[0].worst_severity;
        assert_eq!(worst, is_history.then_some(Severity::High), "{story}");
    }
    for story in [
        "1 acme echo a HIGH",
        "1 liar flag a HIGH",
        "11 acme flag a HIGH observed_at=1",
    ] {
        assert_eq!(on("10", &[story]), on("10", &[""]), "{story}");
    }
}

#[test]
fn a_lender_counts_as_repaid_only_if_it_has_said_so_of_its_last_arrears() {
    for (rest, lenders) in [
        ("", 0),
        ("2 acme withdraw a cause=EXPIRED_EARLY", 0),
        ("2 acme withdraw a cause=REPAID", 1),
        ("2 acme cure c REPAID", 1),
        ("2 beta cure c REPAID", 0),
        ("401 acme cure c REPAID", 0),
        ("2 acme cure c REPAID\n 3 acme withdraw c", 0),
        ("2 acme cure c REPAID\n 3 acme withdraw a", 0),
        ("2 acme cure c REPAID\n 3 acme flag b LOW", 0),
        ("2 acme cure c REPAID\n 3 acme-cash flag b LOW", 0),
        ("2 acme cure c REPAID\n 3 beta flag b LOW", 1),
        (
            "2 acme cure c REPAID\n 3 beta flag b LOW\n 4 beta cure d REPAID",
            2,
        ),
    ] {
        let story = format!("1 acme flag a HIGH\n {rest}");
        assert_eq!(
            on("400", &[story.trim()]).repaid_lenders,
            lenders,
            "{story}"
        );
    }
}

#[test]
fn history_is_counted_by_group_and_month() {
    let found = on(
        "201",
        &[
            "21 acme flag a CRITICAL\n 111 acme-cash flag b HIGH\n 112 beta flag c MEDIUM\n 140 beta flag d LOW",
            "171 beta flag e LOW\n 172 beta cure f REPAID",
        ],
    );
    let windows = found
        .overdue
        .iter()
        .map(|it| (it.lenders, it.overdue_months, it.worst_severity, it.partial));
    let (medium, high, critical) = (
        Some(Severity::Medium),
        Some(Severity::High),
        Some(Severity::Critical),
    );
    let expected = [
        (1, 2, medium, false),
        (2, 3, high, false),
        (2, 4, critical, true),
        (2, 4, critical, true),
    ];
    assert_eq!(windows.collect::<Vec<_>>(), expected);
    assert_eq!(
        (
            found.days_since_overdue,
            found.overdue_lenders,
            found.risk_points
        ),
        (Some(30), 0, 0)
    );
}

/// The calendar months of the shortest window, after reports as of these days that arrive `delay` days later.
fn calendar_months(at: u32, days: &[u32], delay: u32) -> u32 {
    let report = |day| format!("{} acme flag f{day} LOW observed_at={day}", day + delay);
    let story: Vec<_> = days.iter().copied().map(report).collect();
    on(&at.to_string(), &[&story.join("\n")]).overdue[0].calendar_months
}

#[test]
fn calendar_months_do_not_dip_between_monthly_lists() {
    let (month_ends, firsts) = ([31, 59, 90, 120, 151], [1, 32, 60, 91, 121]);
    for (days, delay) in [(month_ends, 0), (month_ends, 15), (firsts, 3)] {
        let mut counts: Vec<_> = (1..270)
            .map(|at| calendar_months(at, &days, delay))
            .collect();
        counts.dedup();
        assert_eq!(counts, [0, 1, 2, 3, 2, 1, 0], "{days:?}, {delay} days late");
    }
}

#[test]
fn a_calendar_month_counts_once_and_leaves_the_window_on_a_sixteenth() {
    // Days 135 and 136 are 15 and 16 May.
    assert_eq!(
        [31, 135, 136].map(|at| calendar_months(at, &[1, 2, 31], 0)),
        [1, 1, 0]
    );
    assert_eq!(
        calendar_months(100, &[31, 91], 0),
        1,
        "no three months have January and April"
    );
}

#[test]
fn calendar_months_begin_at_midnight_in_china() {
    // These are 22:24 on 31 January and 00:48 on 1 February in China.
    for (day, months) in [("31.6", 1), ("31.7", 2)] {
        let found = on(
            "40",
            &["1 acme flag a LOW", &format!("{day} beta flag b LOW")],
        );
        assert_eq!(found.overdue[0].calendar_months, months, "{day}");
    }
}

#[test]
fn points_are_not_summed_across_tags_and_a_repeated_dispute_counts_once() {
    let disputed = "1 ceto flag x CRITICAL\n 2 beta dispute d x\n";
    let first = format!("{disputed} 1 acme flag a HIGH\n 1 acme flag f LOW reason=FRAUD_SUSPECTED");
    let second =
        format!("{disputed} 1 beta flag b LOW\n 1 dune flag c CRITICAL\n 2 dune cure r REPAID");
    let it = on("3", &[&first, &second]);
    assert_eq!(
        (it.risk_points, it.overdue_lenders, it.worst_severity),
        (140, 2, Some(Severity::High))
    );
    assert_eq!(
        (it.fraud_lenders, it.open_disputes, it.victim_marker),
        (1, 1, false)
    );
}

#[test]
fn repaid_loans_count_as_granted_and_a_journey_as_one_lender() {
    let it = on(
        "100",
        &[
            "1 acme activity g GRANTED\n 80 beta activity h GRANTED\n 90 beta withdraw h cause=REPAID\n \
             80 ceto activity i GRANTED\n 90 ceto withdraw i\n 80 dune activity j GRANTED\n 81 acme dispute d j",
            "95 acme activity a APPLIED\n 99.5 beta activity b APPLIED journey=m\n \
             99.5 ceto activity c APPLIED journey=m\n 99.5 dune activity p APPLIED id_type=PHONE\n \
             101 dune activity l APPLIED observed_at=99",
        ],
    );
    let lenders =
        [&it.applied, &it.granted].map(|all| all.iter().map(|it| it.lenders).collect::<Vec<_>>());
    assert_eq!(
        (lenders, it.running_loans),
        ([vec![1, 2, 2, 2], vec![1, 1, 2]], 1)
    );
    assert!(it.applied[0].partial);
}
