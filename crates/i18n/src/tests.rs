//! Rendering, the build-time checks, and the workspace's use of the catalogue.

use crate::{Language, Message, UnknownLanguage, check, msg};

fn catalogues(english: &str, chinese: &str) -> [(String, String); 2] {
    [("en", english), ("zh", chinese)].map(|(file, text)| (file.to_owned(), text.to_owned()))
}

#[test]
fn language_codes_round_trip() {
    for language in Language::ALL {
        assert_eq!(language.code().parse(), Ok(language));
    }
    assert_eq!("fr".parse::<Language>(), Err(UnknownLanguage));
}

#[test]
fn counts_select_plurals_and_keep_every_digit() {
    for (count, expected) in [
        (0, "0 days"),
        (1, "1 day"),
        (1_000_000, "1000000 days"),
        (u64::MAX, "18446744073709551615 days"),
    ] {
        assert_eq!(msg!(days, count).text(Language::English), expected);
    }
}

#[test]
fn arguments_are_inserted_unchanged() {
    for text in ["no", "007", "1.50", "{ $name }", " a\n b ", "<b>", ""] {
        let message = msg!(notice_contact, name = text, contact = Some(text));
        assert_eq!(message.text(Language::English), format!("{text}, {text}"));
    }
    let message = msg!(notice_contact, name = "Acme", contact = None::<&str>);
    assert_eq!(message.text(Language::English), "Acme");
}

#[test]
fn nested_messages_follow_the_language() {
    let items = [msg!(days, count = 1), Message::verbatim("x")];
    let contact = Message::list(items, msg!(separator_semicolon));
    let message = msg!(notice_contact, name = "Acme", contact);
    assert_eq!(message.text(Language::English), "Acme, 1 day; x");
    assert_eq!(message.text(Language::Chinese), "Acme，1 天；x");
    assert_eq!(Message::list([], msg!(separator_semicolon)), None);
}

#[test]
fn the_build_rejects_inconsistent_catalogues() {
    let select = |on: &str, key: &str| format!("a = {{ {on} ->\n *[{key}] x\n}}");
    let cases: [(&str, &str, &str); 13] = [
        ("a = x\nb = x", "a = x", "zh lacks b"),
        ("a = x", "a = x\nb = x", "en lacks b"),
        ("a = x", "a = { $n }", "only one uses $n"),
        ("a = { $n }", "a = x", "only one uses $n"),
        ("a = x\na = y", "a = x", "en: a is defined twice"),
        ("a = x", "a = x\nb = }", "zh: line 2"),
        ("a = { n }", "a = x", "expected a $variable"),
        ("a = x\n .b = y", "a = x", "not supported"),
        (&select("NUMBER($n)", "one"), "a = x", "expected a $variable"),
        (&select("$n", "LOCK"), &select("$n", "LOKC"), "only one has [LOCK]"),
        (&select("$n", "once"), "a = { $n }", "got [once]"),
        (&select("KNOWN($n)", "true"), "a = { $n }", "got [true]"),
        (&select("KNOWN($n)", "yes"), "a = { $n }", "only one tests KNOWN($n)"),
    ];
    for (english, chinese, expected) in cases {
        let error = check::signatures(&catalogues(english, chinese)).expect_err(expected);
        assert!(error.contains(expected), "{expected}: {error}");
    }
}
