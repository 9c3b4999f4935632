//! Rendering, the build-time checks, and the workspace's use of the catalogue.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use crate::diagnostic::ENTRIES;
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
    let cases: [(&str, &str, &str); 15] = [
        ("a = x\nb = x", "a = x", "zh lacks b"),
        ("a = x", "a = x\nb = x", "en lacks b"),
        ("a = x", "a = { $n }", "only one uses $n"),
        ("a = { $n }", "a = x", "only one uses $n"),
        ("a = x\na = y", "a = x", "en: a is defined twice"),
        ("a = x", "a = x\nb = }", "zh: line 2"),
        ("a = { n }", "a = x", "expected a $variable"),
        ("a = x\n .b = y", "a = x", "expected .advice or .staff"),
        ("a = x\n .advice = y", "a = x", "attributes differ"),
        ("a = { DATE($n) }", "a = { $n }", "unknown function DATE"),
        (
            &select("NUMBER($n)", "one"),
            "a = x",
            "expected a $variable",
        ),
        (
            &select("$n", "LOCK"),
            &select("$n", "LOKC"),
            "only one has [LOCK]",
        ),
        (&select("$n", "once"), "a = { $n }", "got [once]"),
        (&select("KNOWN($n)", "true"), "a = { $n }", "got [true]"),
        (
            &select("KNOWN($n)", "yes"),
            "a = { $n }",
            "only one tests KNOWN($n)",
        ),
    ];
    for (english, chinese, expected) in cases {
        let error = check::signatures(&catalogues(english, chinese)).expect_err(expected);
        assert!(error.contains(expected), "{expected}: {error}");
    }
}

#[test]
fn the_build_rejects_a_code_without_an_entry() {
    let files = catalogues("diagnostic_held = x", "diagnostic_held = x");
    let signatures = check::signatures(&files).expect("consistent catalogues");
    let proto = "DIAGNOSTIC_CODE_UNSPECIFIED = 0;\n  DIAGNOSTIC_CODE_HELD = 7;\n";
    let codes = check::codes(proto, &signatures).expect("every code has an entry");
    let codes: Vec<_> = codes
        .iter()
        .map(|it| (it.number, it.key.as_str()))
        .collect();
    assert_eq!(codes, [(7, "diagnostic_held")]);

    let error = check::codes("DIAGNOSTIC_CODE_NEW = 8;", &signatures).err();
    assert_eq!(
        error.as_deref(),
        Some("the code NEW lacks the entry diagnostic_new")
    );
}

#[test]
fn only_the_advice_of_a_cause_names_an_option_or_a_command() {
    for source in [
        include_str!("../catalogue/causes.en.ftl"),
        include_str!("../catalogue/causes.zh.ftl"),
    ] {
        let is_advice = |line: &str| line.starts_with("advice_") || line.contains(".advice =");
        for line in source.lines().filter(|line| !is_advice(line)) {
            assert!(
                !line.contains("--") && !line.contains("interlock "),
                "{line}"
            );
        }
    }
}

/// The workspace's Rust files and templates, without tests and comment lines.
fn sources() -> Vec<(PathBuf, String)> {
    let crates = Path::new(env!("CARGO_MANIFEST_DIR"))
        .parent()
        .expect("the crates directory");
    let (mut pending, mut sources) = (vec![crates.to_owned()], Vec::new());
    while let Some(path) = pending.pop() {
        if path.file_stem().is_some_and(|stem| stem == "tests") {
            continue;
        }
        if path.is_dir() {
            let entries = fs::read_dir(path).expect("a readable directory");
            pending.extend(entries.map(|entry| entry.expect("a readable entry").path()));
        } else if path
            .extension()
            .is_some_and(|extension| extension == "rs" || extension == "html")
        {
            let text = fs::read_to_string(&path).expect("a readable file");
            let lines = text
                .lines()
                .map(str::trim)
                .take_while(|line| *line != "mod tests {");
            sources.push((path, lines.filter(|line| !line.starts_with("//")).collect()));
        }
    }
    sources
}

#[test]
fn every_key_is_used() {
    let sources = sources();
    let calls = sources
        .iter()
        .flat_map(|(_, code)| code.split("msg!(").skip(1));
    let used: BTreeSet<&str> = calls
        .filter_map(|call| call.split([',', ')']).next())
        .collect();
    let files = catalogues(
        include_str!(concat!(env!("OUT_DIR"), "/en.ftl")),
        include_str!(concat!(env!("OUT_DIR"), "/zh.ftl")),
    );
    let keys = check::signatures(&files)
        .expect("the build script accepted them")
        .into_keys();
    let causes = sources
        .iter()
        .flat_map(|(_, code)| code.split("cause!(").skip(1));
    let kinds: BTreeSet<String> = causes
        .filter_map(|call| Some(call.split([',', ')']).next()?.to_lowercase()))
        .collect();
    let is_cause = |key: &str| {
        let kind = key.strip_prefix("cause_");
        kind.is_some_and(|it| kinds.contains(&it.replace('_', "")))
    };
    let has_code = |key: &str| ENTRIES.iter().any(|entry| entry.key == key);
    let unused: Vec<&str> = keys
        .filter(|key| !used.contains(key) && !has_code(key) && !is_cause(key))
        .collect();
    assert!(unused.is_empty(), "remove from the catalogue: {unused:?}");
}

#[test]
fn only_input_synonyms_are_chinese_outside_the_catalogue() {
    let synonyms = [
        "backtest/src/loans.rs",
        "backtest/src/money.rs",
        "client/list.rs",
        "import/src",
        "sim/src/delinquency.rs",
        "sim/src/events/read.rs",
        "tables/src",
    ];
    let mut found = sources();
    found.retain(|(_, code)| code.contains(|c| ('\u{4e00}'..='\u{9fff}').contains(&c)));
    found.retain(|(path, _)| {
        !path
            .ancestors()
            .any(|path| synonyms.iter().any(|it| path.ends_with(it)))
    });
    let paths: Vec<_> = found.iter().map(|(path, _)| path).collect();
    assert!(
        paths.is_empty(),
        "move the text to the catalogue: {paths:?}"
    );
}
