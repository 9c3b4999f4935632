//! A node's settings from environment variables, and its retired keys.

use interlock_node_transport::config::Environment;

use crate::Config;

fn load(variables: &[(&str, &str)]) -> Result<Config, String> {
    load_after("", variables)
}

/// Loads a file that begins with `first_lines`.
fn load_after(first_lines: &str, variables: &[(&str, &str)]) -> Result<Config, String> {
    let file = tempfile::NamedTempFile::new().expect("a temporary file");
    let text = "charter = 'c'\nmember = 'acme'\nfeed_key = 'f'\npepper = 'p'\ndata = 'd'\ncountry = 'CN'\ntime_zone = 'UTC'\napi.socket = 's'";
    std::fs::write(&file, format!("{first_lines}{text}")).expect("file is writable");
    let variables = variables
        .iter()
        .map(|(name, text)| (format!("INTERLOCK__{name}"), text.into()));
    Config::load_with(file.path(), &Environment::of(variables))
        .map_err(|error| format!("{error:#}"))
}

#[test]
fn variables_override_the_file_in_the_type_of_their_setting() {
    let config = load(&[
        ("MEMBER", "360"),
        ("FEED", "2"),
        ("BORROWER_CONTACT", "+8695555"),
        ("PEPPER", "{ 1 = 'one' }"),
        ("PEPPER__2", "two"),
        ("API__LISTEN", "[::1]:7200"),
        ("METRICS__LISTEN", "0.0.0.0:9100"),
        ("METRICS__ALLOW_REMOTE", "true"),
        ("LOOKUPS__LOG", "/log"),
        ("LOOKUPS__REQUIRE", "['purpose']"),
        ("CLOCK__STANDS_AT", "2026-01-01T00:00:00Z"),
    ])
    .expect("all are valid");
    assert_eq!((config.member.as_str(), config.feed), ("360", 2));
    assert_eq!(config.borrower_contact.as_deref(), Some("+8695555"));
    assert!(config.api.listen.is_some() && config.api.socket.ends_with("s"));
    assert!(matches!(config.pepper, crate::config::PepperFiles::Epochs(files) if files.len() == 2));
    assert_eq!(config.lookups.require.len(), 1);
}

#[test]
fn retired_keys_load_with_any_value_and_one_warning() {
    let warning = |config: Result<Config, String>| config.map(|it| it.retired_keys.warning());
    let both = "retired settings are ignored, and can be removed: batched_rows, compact_rows";
    let expected = Ok(Some(both.to_owned()));

    for value in [
        "true",
        "false",
        "'yes'",
        "[1]",
        "{ a = 1 }",
        "99999999999999999999",
    ] {
        let lines = format!("compact_rows = {value}\nbatched_rows = {value}\n");
        assert_eq!(warning(load_after(&lines, &[])), expected, "{value}");
    }
    for value in ["true", "false", "yes"] {
        let variables = [("COMPACT_ROWS", value), ("BATCHED_ROWS", value)];
        assert_eq!(warning(load(&variables)), expected, "{value}");
        let with_file = load_after("batched_rows = true\n", &variables);
        assert_eq!(warning(with_file), expected, "{value}");
    }
    assert_eq!(warning(load(&[])), Ok(None));
}

#[test]
fn a_retired_safeguard_loads_only_if_it_is_on() {
    for key in [
        "api.restrict_lender_names",
        "api.strict_input",
        "imports.require_map",
        "loans.confirm_reinstatement",
        "loans.strict",
    ] {
        let (table, name) = key.split_once('.').expect("a key in a table");
        let variable = key.replace('.', "__").to_uppercase();
        let load_each = |value: &str| {
            let whole_table = format!("{{ {name} = {value} }}");
            [
                load_after(&format!("{key} = {value}\n"), &[]),
                load(&[(&variable, value)]),
                load(&[(&table.to_uppercase(), &whole_table)]),
            ]
        };

        for config in load_each("true") {
            let warning = config.expect(key).retired_keys.warning();
            assert!(warning.is_some_and(|it| it.ends_with(key)), "{key}");
        }
        for config in load_each("false").into_iter().chain(load_each("'yes'")) {
            let error = config.expect_err(key);
            let expected = format!("{key}: cannot be turned off");
            assert!(error.contains(&expected), "{error}");
        }
        let overridden = load_after(&format!("{key} = false\n"), &[(&variable, "true")]);
        overridden.expect(key);
    }
}

#[test]
fn a_retired_key_hides_no_error_and_belongs_to_one_file() {
    let error = load_after("batched_rows = true\nhistory = true\n", &[]).expect_err("unknown");
    assert!(error.contains(":2: unknown field `history`"), "{error}");
    assert!(!error.contains("batched_rows"), "{error}");
}

#[test]
fn unknown_and_malformed_variables_are_errors() {
    for (name, text, expected) in [
        (
            "API__LISTN",
            "x",
            "INTERLOCK__API__LISTN: unknown field `listn`",
        ),
        ("API_LISTEN", "x", "INTERLOCK__API_LISTEN: unknown field"),
        ("VARIABLES", "[]", "unknown field"),
        ("", "x", "unknown field"),
        ("FEED", "-1", "INTERLOCK__FEED: invalid value"),
        ("DATA", "", "INTERLOCK__DATA: expected a value"),
        ("ALLOW_GROUP_SECRETS", "yes", "expected a boolean"),
        ("PEPPER__2", "two", "single value"),
        ("PASSPHRASE", "sesame", "PASSPHRASE__FILE"),
        ("METRICS__ALLOW_REMOTE", "true", "missing field `listen`"),
        ("METRICS__LISTEN", "0.0.0.0:9100", "metrics.allow_remote"),
    ] {
        let error = load(&[(name, text)]).expect_err(name);
        assert!(
            error.contains(expected) && !error.contains("sesame"),
            "{name}: {error}"
        );
    }
}
