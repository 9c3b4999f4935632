use interlock_admin::times::in_zone;
use proptest::prelude::*;

use super::*;

/// What a duration and a day mean.
type Reading = (Direction, Edge);

const SINCE: Reading = (Direction::Ago, Edge::Beginning);
const UNTIL: Reading = (Direction::Ahead, Edge::End);

fn time(text: &str) -> Time {
    text.parse().expect(text)
}

fn named(name: &str) -> TimeZone {
    TimeZone::get(name).expect(name)
}

fn read_in(name: &str, text: &str, reading: Reading) -> Result<String, String> {
    let now = time("2026-12-24T10:00:00Z");
    let moment = read(text, reading.0, reading.1)?.in_zone(&named(name));
    Ok(moment.map_err(|it| it.to_string())?.from(now).to_string())
}

#[test]
fn a_time_is_read_as_people_type_it() {
    for (text, since, until) in [
        ("2h", "2026-12-24T08:00:00Z", "2026-12-24T12:00:00Z"),
        ("+30d", "2027-01-23T10:00:00Z", "2027-01-23T10:00:00Z"),
        ("2026-12-24", "2026-12-23T16:00:00Z", "2026-12-24T16:00:00Z"),
        ("2026-12-31", "2026-12-30T16:00:00Z", "2026-12-31T16:00:00Z"),
        (
            "2026-12-24 18:30",
            "2026-12-24T10:30:00Z",
            "2026-12-24T10:30:00Z",
        ),
        (
            "2026-12-24T18:30:05",
            "2026-12-24T10:30:05Z",
            "2026-12-24T10:30:05Z",
        ),
        (
            "2026-12-24T18:30:00Z",
            "2026-12-24T18:30:00Z",
            "2026-12-24T18:30:00Z",
        ),
        (
            "2026-12-24T18:30:00+08",
            "2026-12-24T10:30:00Z",
            "2026-12-24T10:30:00Z",
        ),
        (
            "2026-12-24 18:30:00.5+05:30",
            "2026-12-24T13:00:00.5Z",
            "2026-12-24T13:00:00.5Z",
        ),
    ] {
        assert_eq!(
            read_in("Asia/Shanghai", text, SINCE).as_deref(),
            Ok(since),
            "{text}"
        );
        assert_eq!(
            read_in("Asia/Shanghai", text, UNTIL).as_deref(),
            Ok(until),
            "{text}"
        );
    }
}

#[test]
fn only_a_time_with_its_offset_is_exact() {
    for (text, is_exact) in [
        ("2026-12-24T18:30:00Z", true),
        ("2026-12-24T18:30:00+08", true),
        ("2026-12-24 18:30", false),
        ("2026-12-24", false),
        ("2h", false),
        ("+2h", false),
    ] {
        let moment = since(text).expect(text);
        let found = matches!(moment, TypedTime::Anywhere(Moment::Exact(_)));
        assert_eq!(found, is_exact, "{text}");
    }
}

#[test]
fn nanoseconds_are_cut() {
    let expected = Some(time("2026-12-22T20:25:24.420807Z"));
    for text in [
        "2026-12-22T20:25:24.420807Z",
        "2026-12-22T20:25:24.4208079Z",
        "2026-12-22T20:25:24.420807672Z",
        "2026-12-23T04:25:24.420807672+08:00",
    ] {
        assert_eq!(exact(text), expected, "{text}");
    }
}

#[test]
fn what_may_be_misread_is_refused() {
    for text in [
        "",
        "+",
        "-2h",
        "1.5h",
        "2h30m",
        "tomorrow",
        "18:30",
        "24.12.2026",
        "24-12-26",
        "20261224",
        "12/24/2026",
        "2026-12",
        "2026-02-30",
        "2026-12-24 18",
        "2026-12-24 25:00",
        "2026-12-24 6:30 pm",
        "2026-12-24 18:30 CST",
        "2026-12-24 18:30[Asia/Shanghai]",
        "2026-12-24 18:30+99",
        "2016-12-31T23:59:60Z",
        "2016-12-31T23:59:60+00:00",
        "2016-12-31 23:59:60",
        "2026-12-22T20:25:24.4208076721Z",
        "2026-12-22T20:25:24.42080767xZ",
        "2026-12-24T18:30:00Z ",
        "２０２６-12-24",
    ] {
        let error = read_in("Asia/Shanghai", text, SINCE).expect_err(text);
        assert!(
            error.contains("2026-12-24 18:30") && error.contains("+30d"),
            "{error}"
        );
    }
}

#[test]
fn days_and_hours_follow_the_clocks_of_the_zone() {
    // 23 hours long, and in Cairo the day begins at one o'clock.
    assert_eq!(
        read_in("Europe/Berlin", "2026-03-29", SINCE),
        Ok("2026-03-28T23:00:00Z".into())
    );
    assert_eq!(
        read_in("Europe/Berlin", "2026-03-29", UNTIL),
        Ok("2026-03-29T22:00:00Z".into())
    );
    assert_eq!(
        read_in("Africa/Cairo", "2026-04-24", SINCE),
        Ok("2026-04-23T22:00:00Z".into())
    );
    for text in ["2026-03-29 02:30", "2026-10-25 02:30"] {
        let error = read_in("Europe/Berlin", text, SINCE).expect_err(text);
        assert!(error.contains("twice or never in Europe/Berlin"), "{error}");
    }
}

#[test]
fn a_terminal_shows_the_offset() {
    let at = time("2026-12-24T10:30:00.123456Z");
    for (zone, shown) in [
        ("UTC", "2026-12-24T10:30:00Z"),
        ("Europe/London", "2026-12-24T10:30:00Z"),
        ("Asia/Shanghai", "2026-12-24T18:30:00+08"),
        ("Asia/Kolkata", "2026-12-24T16:00:00+05:30"),
        ("America/New_York", "2026-12-24T05:30:00-05"),
    ] {
        assert_eq!(in_zone(at, &named(zone)), shown);
    }
    assert_eq!(
        in_zone(Time::MAX, &named("Asia/Shanghai")),
        Time::MAX.to_string()
    );
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn what_is_shown_can_be_typed(
        micros in -2_000_000_000_000_000_i64..200_000_000_000_000_000,
        zone in prop::sample::select(vec!["Asia/Shanghai", "America/St_Johns", "Europe/Dublin", "Africa/Monrovia"]),
    ) {
        let at = Time::from_micros(micros).expect("in range");
        let second = Time::from_micros(micros - micros.rem_euclid(1_000_000)).expect("in range");
        prop_assert_eq!(exact(&in_zone(at, &named(zone))), Some(second));
    }

    #[test]
    fn no_text_does_harm(text in "[-+0-9TZ:. dhms]{0,24}") {
        let _ = read_in("Asia/Shanghai", &text, UNTIL);
    }
}

#[test]
fn what_is_shown_begins_at_a_time_that_has_come() {
    let come = |text: &str| since(text).expect(text).without_node()?.come("--since");
    assert!(come("2h").is_ok() && come("+1s").is_ok());
    let error = come("+30d").expect_err("it has not come").to_string();
    assert!(
        error.starts_with("--since: expected a time that is not in the future, got 2"),
        "{error}"
    );
}
