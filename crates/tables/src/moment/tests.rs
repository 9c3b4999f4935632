//! Dates, months and offsets as people write them.

use super::*;

fn read(text: &str) -> String {
    let offset: UtcOffset = "+08:00".parse().expect("an offset");
    match moment(text, offset) {
        Ok(Moment { at, has_offset }) => {
            format!("{at}{}", if has_offset { "" } else { " local" })
        }
        Err(MomentError::Unknown(_)) => "unknown".to_owned(),
        Err(MomentError::YearLast(_)) => "year last".to_owned(),
        Err(MomentError::Impossible(_)) => "impossible".to_owned(),
    }
}

#[test]
fn times_are_read_as_people_write_them() {
    for (text, expected) in [
        ("2026-01-05T09:00:00Z", "2026-01-05T09:00:00Z"),
        ("2026-01-05T09:00:00+08:00", "2026-01-05T01:00:00Z"),
        ("2026-01-05 09:00:00 +0800", "2026-01-05T01:00:00Z"),
        (
            "2026-01-05T09:00:00.123456789Z",
            "2026-01-05T09:00:00.123456Z",
        ),
        ("2026/1/5 9:00", "2026-01-05T01:00:00Z local"),
        ("2026-1-5", "2026-01-04T16:00:00Z local"),
        ("2026.01.05", "2026-01-04T16:00:00Z local"),
        ("2026年1月5日", "2026-01-04T16:00:00Z local"),
        ("2026年 1月 5日 9:30", "2026-01-05T01:30:00Z local"),
        ("2026/1/5 下午 1:05:06", "2026-01-05T05:05:06Z local"),
        ("2026/1/5 下午 3:00 +08:00", "2026-01-05T07:00:00Z"),
        ("05.1月.26", "2026-01-04T16:00:00Z local"),
        ("Jan - 5 - 2026", "2026-01-04T16:00:00Z local"),
        ("2026/1/5 12:00 am", "2026-01-04T16:00:00Z local"),
        ("20260105", "2026-01-04T16:00:00Z local"),
        ("20260105 09:00", "2026-01-05T01:00:00Z local"),
        ("46027", "2026-01-04T16:00:00Z local"),
        ("46027.375", "2026-01-05T01:00:00Z local"),
        ("5-Jan-26", "2026-01-04T16:00:00Z local"),
        ("05JAN2026", "2026-01-04T16:00:00Z local"),
        ("05-1月 -26", "2026-01-04T16:00:00Z local"),
        ("2026-Jan-05", "2026-01-04T16:00:00Z local"),
        ("January 5, 2026 9:00 AM", "2026-01-05T01:00:00Z local"),
        ("5. Sept. 68", "1968-09-04T16:00:00Z local"),
        ("Jan-5-26", "2026-01-04T16:00:00Z local"),
        ("05-JAN-26 01.05.06.5 PM", "2026-01-05T05:05:06.5Z local"),
        ("2026/1/5 1:05\u{202f}PM", "2026-01-05T05:05:00Z local"),
        ("Jan-26", "unknown"),
        ("Jan 2026", "unknown"),
        ("5-Jan-6", "unknown"),
        ("5-Jan-20261", "unknown"),
        ("2026-01-0509:00", "unknown"),
        ("2026-01-05 12345", "unknown"),
        ("2026015", "unknown"),
        ("12/31/26", "year last"),
        ("1/2/2026", "year last"),
        ("31.12.2026 10:00", "year last"),
        ("2026-02-30", "impossible"),
        ("2026-13-01", "unknown"),
        ("2026-01-05 24:00", "unknown"),
        ("20261301", "unknown"),
        ("2026-01/05", "unknown"),
        ("26-1-5", "unknown"),
        ("2026-01-05 9", "unknown"),
        ("2026-01-05 13:00 pm", "unknown"),
        ("2026-01-05 09:00 CST", "unknown"),
        ("1767225600", "unknown"),
        ("123", "unknown"),
        ("", "unknown"),
    ] {
        assert_eq!(read(text), expected, "{text}");
    }
}

#[test]
fn months_are_read_as_spreadsheets_write_them() {
    for text in [
        "2005-04",
        "2005年4月",
        "200504",
        "2005/4/1",
        "Apr-05",
        "April 2005",
        "4月-05",
    ] {
        assert_eq!(month(text), "2005-04-01T00:00:00Z".parse().ok(), "{text}");
    }
    assert_eq!((month("2005-04-02"), month("Apr")), (None, None));
}

#[test]
fn the_ends_of_calendars_are_no_dates() {
    for text in [
        "0",
        "0000-00-00 00:00:00",
        "00000000",
        "0001-01-01T00:00:00Z",
        "1753-01-01",
        "1899/12/30",
        "1900/1/0",
        "19000101",
        "1969-12-31 19:00",
        "1970-01-01 08:00:00",
        "9999-12-31 23:59:59",
    ] {
        assert!(is_no_date(text), "{text}");
    }
    for text in [
        "2026-01-05",
        "1970-01-02",
        "1965-03-01",
        "2099-12-31",
        "soon",
    ] {
        assert!(!is_no_date(text), "{text}");
    }
}

#[test]
fn offsets_are_read_in_their_usual_forms() {
    for (text, minutes) in [("z", 0), ("+8", 480), ("-0330", -210), ("+05:45", 345)] {
        assert_eq!(text.parse(), Ok(UtcOffset(minutes)));
    }
    for text in ["", "8", "+", "+15", "+08:60", "+8:", "+\u{e9}a", "+123"] {
        assert!(text.parse::<UtcOffset>().is_err(), "{text}");
    }
}

proptest::proptest! {
    #[test]
    fn any_text_is_an_instant_or_an_error(text in "[0-9TZ:./ 年月日+-]{0,30}") {
        let _ = moment(&text, UtcOffset::default());
    }
}
