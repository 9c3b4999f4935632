//! The entries of the codes, and how their arguments are shown.

use jiff::tz::offset;

use super::*;
use crate::Language::{self, Chinese, English};

const PROTO: &str = include_str!("../../../../proto/interlock/v1/diagnostic.proto");
const AT: &str = "2026-12-24T20:30:00.25Z";

fn message(key: &str, args: &[(&str, &str)], zone: &TimeZone) -> Option<Message> {
    let entry = ENTRIES.iter().find(|entry| entry.key == key);
    let args = args
        .iter()
        .map(|&(name, value)| (name.to_owned(), value.to_owned()));
    diagnostic(entry.expect("a known key").code, &args.collect(), zone)
}

/// The comments of `Diagnostic.args` and of a code.
fn documentation(code: i32) -> String {
    let ends = ["args = 2".to_owned(), format!(" = {code}")];
    let definitions = PROTO.split(";\n");
    definitions
        .filter(|text| ends.iter().any(|end| text.ends_with(end)))
        .collect()
}

#[test]
fn every_code_renders_in_both_languages_with_its_documented_arguments() {
    for entry in ENTRIES {
        let key = entry.key;
        let documentation = documentation(entry.code);
        let mut all = Vec::new();
        let mut required = Vec::new();
        for parameter in entry.parameters {
            let name = parameter.name;
            assert!(
                documentation.contains(&format!("`{name}`")),
                "{key} uses ${name}, which is not documented"
            );
            let value = if parameter.kind == Kind::Time {
                AT
            } else {
                "2"
            };
            all.push((name, value));
            if !parameter.is_optional {
                required.push((name, value));
            }
        }

        for args in [all, required] {
            let message = message(key, &args, &TimeZone::fixed(offset(8))).expect(key);
            for language in Language::ALL {
                for text in [message.text(language), message.text_with_advice(language)] {
                    let is_clause = !text.contains('\n') && !text.ends_with(['.', '。', ' ']);
                    assert!(!text.is_empty() && is_clause, "{key}: {text:?}");
                }
                let sentence = message.sentence(language);
                assert!(
                    !sentence.contains("--"),
                    "{key} names an option: {sentence}"
                );
            }
        }
    }
}

#[test]
fn times_are_shown_in_the_readers_zone() {
    for (zone, expected) in [
        (TimeZone::UTC, AT),
        (TimeZone::fixed(offset(8)), "2026-12-25T04:30:00+08"),
    ] {
        let open = message(
            "diagnostic_dispute_already_open",
            &[("deadline", AT)],
            &zone,
        );
        let text = open.expect("a valid diagnostic").text(English);
        assert!(text.ends_with(expected), "{text}");
    }
}

#[test]
fn each_reader_gets_their_own_remedy() {
    let message = msg!(diagnostic_would_lower_flag);
    let text = "without a case number, it would replace a more severe flag";
    assert_eq!(message.text(English), text);
    assert_eq!(
        message.text_with_advice(English),
        format!("{text}: send a case_ref, or withdraw that flag first")
    );
    assert_eq!(
        message.into_sentence().text(English),
        "Without a case number, it would replace a more severe flag: enter a case number, or withdraw that flag first."
    );
}

#[test]
fn only_programmers_get_the_description_of_invalid_input() {
    let args = [("field", "flags[0].subject"), ("description", "wrong")];
    let invalid = message("diagnostic_identifier_character", &args, &TimeZone::UTC);
    let invalid = invalid.expect("a valid diagnostic");
    assert_eq!(invalid.text_with_advice(English), "flags[0].subject: wrong");
    assert_eq!(invalid.sentence(Chinese), "号码中含有无效字符。");
}

#[test]
fn unknown_codes_and_bad_arguments_have_no_message() {
    let zone = TimeZone::UTC;
    assert_eq!(diagnostic(0, &BTreeMap::new(), &zone), None);
    assert_eq!(diagnostic(9_999, &BTreeMap::new(), &zone), None);
    for (key, argument) in [
        ("diagnostic_feed_forked", ("feed", "acme/1")),
        ("diagnostic_clock_skewed", ("ahead_micros", "soon")),
    ] {
        assert_eq!(message(key, &[argument], &zone), None, "{key}");
    }
}
