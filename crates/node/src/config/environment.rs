//! Settings from environment variables: `INTERLOCK__API__LISTEN` sets `listen` under `[api]`.
//!
//! The double underscore keeps them apart from the clients' variables, such as `INTERLOCK_NODE`, and
//! from those that Kubernetes derives from service names, such as `INTERLOCK_API_PORT`. That is what
//! allows an unknown name to be an error.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::path::Path;

use anyhow::{Context as _, anyhow, ensure};
use interlock_rules::text::check_toml_limits;
use serde::de::DeserializeOwned;
use toml::{Table, Value};

use super::locate;
use super::retired::{ConfigFile, RetiredKeys};
use super::settings::{Settings, accept};

/// The default configuration file, and the only one that variables can replace entirely.
pub const DEFAULT_PATH: &str = "/etc/interlock/node.toml";
/// The same for a counter.
pub const DEFAULT_COUNTER_PATH: &str = "/etc/interlock/counter.toml";

const PREFIX: &str = "INTERLOCK__";
const SEPARATOR: &str = "__";

/// The variables that hold settings, by name. A table sorts before its keys.
#[derive(Default)]
pub struct Environment(BTreeMap<String, OsString>);

impl Environment {
    /// This process's variables.
    pub fn of_process() -> Self {
        let all =
            std::env::vars_os().map(|(name, text)| (name.to_string_lossy().into_owned(), text));
        Self(all.filter(|(name, _)| name.starts_with(PREFIX)).collect())
    }

    /// This process's variables that would be settings with double underscores, each with that name.
    pub fn misspelled<T: DeserializeOwned>(
        file: ConfigFile,
    ) -> impl Iterator<Item = (String, String)> {
        std::env::vars_os().filter_map(move |(name, text)| {
            let name = name.into_string().ok()?;
            let rest = name.strip_prefix("INTERLOCK_")?;
            let spellings = [rest.to_owned(), rest.replacen('_', SEPARATOR, 1)];
            let meant = spellings.into_iter().find(|keys| {
                parse::<T>(file, &keys.to_lowercase(), &text).is_ok_and(|it| !it.table.is_empty())
            })?;
            Some((name, format!("{PREFIX}{meant}")))
        })
    }

    /// Whether no variable holds a setting.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The variables' names.
    pub fn names(&self) -> impl Iterator<Item = String> {
        self.0.keys().cloned()
    }

    /// Where the settings come from, for messages.
    pub fn describe(&self, path: &Path) -> String {
        if self.is_empty() {
            path.display().to_string()
        } else if self.replaces(path) {
            format!("{PREFIX}*")
        } else {
            format!("{} + {PREFIX}*", path.display())
        }
    }

    /// Reads a configuration from a file and the variables.
    ///
    /// # Errors
    /// As [`Self::settings`], or when a required setting is missing.
    pub fn load<T: DeserializeOwned>(
        &self,
        file: ConfigFile,
        path: &Path,
    ) -> anyhow::Result<(T, RetiredKeys)> {
        let mut settings = self.read::<T>(file, path)?;
        let config = settings.build(&self.describe(path));
        let config = accept(config, &settings.faults)?;
        Ok((config, settings.retired))
    }

    /// The settings of a file with the variables applied, without the retired keys.
    ///
    /// # Errors
    /// When the file cannot be read, or settings or variables are invalid.
    pub fn settings<T: DeserializeOwned>(
        &self,
        file: ConfigFile,
        path: &Path,
    ) -> anyhow::Result<Table> {
        let settings = self.read::<T>(file, path)?;
        accept(Some(settings.table), &settings.faults)
    }

    /// As [`Self::settings`], but fails only if the file cannot be read or is not TOML.
    pub(super) fn read<T: DeserializeOwned>(
        &self,
        file: ConfigFile,
        path: &Path,
    ) -> anyhow::Result<Settings> {
        let mut settings = if self.replaces(path) {
            Settings::default()
        } else {
            read_file::<T>(file, path)?
        };

        for (name, text) in &self.0 {
            let keys = name[PREFIX.len()..].to_lowercase();
            let applied = parse::<T>(file, &keys, text).and_then(|variable| {
                let value = variable.value(&keys.replace(SEPARATOR, ".")).cloned();
                settings.retired.extend(variable.retired);
                value.map_or(Ok(()), |value| insert(&mut settings.table, &keys, value))
            });
            if let Err(error) = applied {
                settings.faults.push(format!("{name}: {error:#}"));
                settings
                    .invalid
                    .extend(keys.rsplit(SEPARATOR).next().map(str::to_owned));
            }
        }

        let source = self.describe(path);
        let retired = settings.retired.faults();
        settings
            .faults
            .extend(retired.map(|fault| format!("{source}: {fault}")));
        Ok(settings)
    }

    fn replaces(&self, path: &Path) -> bool {
        !self.is_empty()
            && [DEFAULT_PATH, DEFAULT_COUNTER_PATH]
                .map(Path::new)
                .contains(&path)
            && matches!(path.try_exists(), Ok(false))
    }
}

fn read_file<T: DeserializeOwned>(file: ConfigFile, path: &Path) -> anyhow::Result<Settings> {
    let text = interlock_files::read_to_string(path)
        .with_context(|| format!("cannot read the configuration {}", path.display()))?;
    check_toml_limits(&path.display().to_string(), &text)?;

    let describe = |error: &_| locate(error, path, &text);
    Settings::parse::<T>(file, &text, describe).map_err(|error| anyhow!(describe(&error)))
}

/// A variable's setting, in its type: `7` is a number for `feed` and text for `member`.
fn parse<T: DeserializeOwned>(
    file: ConfigFile,
    keys: &str,
    text: &OsStr,
) -> anyhow::Result<Settings> {
    let text = text.to_str().context("expected UTF-8")?;
    ensure!(!text.is_empty(), "expected a value, got an empty one");
    // A type error would quote the value.
    ensure!(
        keys != "passphrase",
        "expected {PREFIX}PASSPHRASE__FILE or {PREFIX}PASSPHRASE__ENV"
    );
    let validate = |value| validate::<T>(file, keys, value);
    match text.parse::<Value>() {
        Ok(value @ (Value::Array(_) | Value::Table(_))) => validate(value),
        Ok(value @ (Value::Integer(_) | Value::Boolean(_))) => {
            validate(value).or_else(|error| validate(text.into()).map_err(|_| error))
        }
        _ => validate(text.into()),
    }
}

/// Reads a value as a file that has only this setting.
fn validate<T: DeserializeOwned>(
    file: ConfigFile,
    keys: &str,
    value: Value,
) -> anyhow::Result<Settings> {
    let mut alone = Table::new();
    insert(&mut alone, keys, value)?;
    let text = toml::to_string(&alone)?;
    let settings = Settings::parse::<T>(file, &text, |error| error.message().to_owned())?;
    ensure!(settings.faults.is_empty(), settings.faults.join("; "));
    Ok(settings)
}

fn insert(table: &mut Table, keys: &str, value: Value) -> anyhow::Result<()> {
    let Some((key, rest)) = keys.split_once(SEPARATOR) else {
        table.insert(keys.to_owned(), value);
        return Ok(());
    };
    let inner = table
        .entry(key)
        .or_insert_with(|| Table::new().into())
        .as_table_mut();
    insert(
        inner.with_context(|| format!("`{key}` is already set to a single value"))?,
        rest,
        value,
    )
}

#[cfg(test)]
mod tests {
    use super::*;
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
            .map(|(name, text)| (format!("{PREFIX}{name}"), text.into()));
        Config::load_with(file.path(), &Environment(variables.collect()))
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
        assert!(
            matches!(config.pepper, crate::config::PepperFiles::Epochs(files) if files.len() == 2)
        );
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
            let variable = key.replace('.', SEPARATOR).to_uppercase();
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
}
