//! Settings from environment variables: `INTERLOCK__API__LISTEN` sets `listen` under `[api]`.
//!
//! The double underscore keeps them apart from the clients' variables, such as `INTERLOCK_NODE`, and
//! from those that Kubernetes derives from service names, such as `INTERLOCK_API_PORT`. That is what
//! allows an unknown name to be an error.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::path::Path;

use anyhow::{Context as _, bail, ensure};
use interlock_text::check_toml_limits;
use serde::Deserialize as _;
use serde::de::DeserializeOwned;
use toml::de::{DeTable, Deserializer};
use toml::{Table, Value};

use super::locate;
use super::retired::{ConfigFile, RetiredKeys, remove_from_file, remove_from_settings};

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
    pub fn misspelled<T: DeserializeOwned>() -> impl Iterator<Item = (String, String)> {
        std::env::vars_os().filter_map(|(name, text)| {
            let name = name.into_string().ok()?;
            let rest = name.strip_prefix("INTERLOCK_")?;
            let spellings = [rest.to_owned(), rest.replacen('_', SEPARATOR, 1)];
            let meant = spellings
                .into_iter()
                .find(|keys| parse::<T>(&keys.to_lowercase(), &text, &[]).is_ok())?;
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
        let (settings, retired) = self.settings::<T>(file, path)?;
        let config = settings.try_into().map_err(|error: toml::de::Error| {
            anyhow::anyhow!(
                "{}: {}",
                self.describe(path),
                error.to_string().trim().replace('\n', " ")
            )
        })?;
        Ok((config, retired))
    }

    /// The settings of a file with the variables applied, and the retired keys that are left out.
    ///
    /// # Errors
    /// When the file cannot be read, or a setting or variable is invalid.
    pub fn settings<T: DeserializeOwned>(
        &self,
        file: ConfigFile,
        path: &Path,
    ) -> anyhow::Result<(Table, RetiredKeys)> {
        let retired = file.retired_keys();
        let (mut settings, mut found) = if self.replaces(path) {
            (Table::new(), RetiredKeys::default())
        } else {
            self.read::<T>(path, retired)?
        };

        for (name, text) in &self.0 {
            let keys = name[PREFIX.len()..].to_lowercase();
            if let Some(key) = retired.iter().find(|it| it.replace('.', SEPARATOR) == keys) {
                found.extend([*key]);
                continue;
            }
            parse::<T>(&keys, text, retired)
                .and_then(|value| insert(&mut settings, &keys, value))
                .with_context(|| name.clone())?;
        }

        // A variable can hold a whole table.
        found.extend(remove_from_settings(&mut settings, retired));
        Ok((settings, found))
    }

    fn replaces(&self, path: &Path) -> bool {
        !self.is_empty()
            && [DEFAULT_PATH, DEFAULT_COUNTER_PATH]
                .map(Path::new)
                .contains(&path)
            && matches!(path.try_exists(), Ok(false))
    }

    fn read<T: DeserializeOwned>(
        &self,
        path: &Path,
        retired: &[&'static str],
    ) -> anyhow::Result<(Table, RetiredKeys)> {
        let text = interlock_files::read_as(path, interlock_files::TextFormat::TOML)
            .with_context(|| format!("cannot read the configuration {}", path.display()))?;
        check_toml_limits(&path.display().to_string(), &text)?;

        let mut file = DeTable::parse(&text).map_err(|error| locate(&error, path, &text))?;
        let mut found = RetiredKeys::default();
        found.extend(remove_from_file(file.get_mut(), retired));

        // Line numbers are lost once the variables are merged in.
        match T::deserialize(Deserializer::from(file.clone())) {
            Err(error) if self.is_empty() || !is_incomplete(&error) => {
                Err(locate(&error, path, &text))
            }
            _ => Ok((Table::deserialize(Deserializer::from(file))?, found)),
        }
    }
}

/// A variable's value, in the type of its setting: `7` is a number for `feed` and text for `member`.
fn parse<T: DeserializeOwned>(
    keys: &str,
    text: &OsStr,
    retired: &[&'static str],
) -> anyhow::Result<Value> {
    let text = text.to_str().context("expected UTF-8")?;
    ensure!(!text.is_empty(), "expected a value, got an empty one");
    // A type error would quote the value.
    ensure!(
        keys != "passphrase",
        "expected {PREFIX}PASSPHRASE__FILE or {PREFIX}PASSPHRASE__ENV"
    );
    let validate = |keys, value| validate::<T>(keys, value, retired);
    match text.parse::<Value>() {
        Ok(value @ (Value::Array(_) | Value::Table(_))) => validate(keys, value),
        Ok(value @ (Value::Integer(_) | Value::Boolean(_))) => {
            validate(keys, value).or_else(|error| validate(keys, text.into()).map_err(|_| error))
        }
        _ => validate(keys, text.into()),
    }
}

/// Tries a value as a configuration's only setting, so that no second list of settings is needed.
fn validate<T: DeserializeOwned>(
    keys: &str,
    value: Value,
    retired: &[&'static str],
) -> anyhow::Result<Value> {
    let mut alone = Table::new();
    insert(&mut alone, keys, value.clone())?;
    remove_from_settings(&mut alone, retired);
    match alone.try_into::<T>() {
        Err(error) if !is_incomplete(&error) => bail!("{}", error.message()),
        _ => Ok(value),
    }
}

/// Serde reports a missing field only after it has accepted the table's other fields.
fn is_incomplete(error: &toml::de::Error) -> bool {
    error.message().starts_with("missing field")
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
        let text = "charter = 'c'\nmember = 'acme'\nfeed_key = 'f'\npepper = 'p'\ndata = 'd'\n[api]\nsocket = 's'";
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
        assert!(config.api.listen.is_some() && config.api.socket.is_some());
        assert!(
            matches!(config.pepper, crate::config::PepperFiles::Epochs(files) if files.len() == 2)
        );
        assert_eq!(config.lookups.map(|lookups| lookups.require.len()), Some(1));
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
        for value in ["true", "false", "yes", ""] {
            let variables = [("COMPACT_ROWS", value), ("BATCHED_ROWS", value)];
            assert_eq!(warning(load(&variables)), expected, "{value}");
            let with_file = load_after("batched_rows = true\n", &variables);
            assert_eq!(warning(with_file), expected, "{value}");
        }
        assert_eq!(warning(load(&[])), Ok(None));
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
            ("LOOKUPS__KEEP", "1d", "missing field `log`"),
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
