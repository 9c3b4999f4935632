//! Settings from environment variables: `INTERLOCK__API__LISTEN` sets `listen` under `[api]`.
//!
//! The double underscore keeps them apart from the clients' variables, such as `INTERLOCK_NODE`, and
//! from those that Kubernetes derives from service names, such as `INTERLOCK_API_PORT`. That is what
//! allows an unknown name to be an error.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::path::Path;

use anyhow::{Context as _, Result, anyhow, ensure};
use interlock_rules::text::check_toml_limits;
use serde::de::DeserializeOwned;
use toml::{Table, Value};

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
        Self::of(all)
    }

    /// Those of these variables that hold settings.
    pub fn of(all: impl Iterator<Item = (String, OsString)>) -> Self {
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
    ) -> Result<(T, RetiredKeys)> {
        let mut settings = self.read::<T>(file, path)?;
        let config = settings.build(&self.describe(path));
        let config = accept(config, &settings.faults)?;
        Ok((config, settings.retired))
    }

    /// The settings of a file with the variables applied, without the retired keys.
    ///
    /// # Errors
    /// When the file cannot be read, or settings or variables are invalid.
    pub fn settings<T: DeserializeOwned>(&self, file: ConfigFile, path: &Path) -> Result<Table> {
        let settings = self.read::<T>(file, path)?;
        accept(Some(settings.table), &settings.faults)
    }

    /// As [`Self::settings`], but returns the faults beside the valid settings.
    ///
    /// # Errors
    /// When the file cannot be read, or is not TOML.
    pub fn read<T: DeserializeOwned>(&self, file: ConfigFile, path: &Path) -> Result<Settings> {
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

fn read_file<T: DeserializeOwned>(file: ConfigFile, path: &Path) -> Result<Settings> {
    let text = interlock_files::read_to_string(path)
        .with_context(|| format!("cannot read the configuration {}", path.display()))?;
    check_toml_limits(&path.display().to_string(), &text)?;

    let describe = |error: &_| locate(error, path, &text);
    Settings::parse::<T>(file, &text, describe).map_err(|error| anyhow!(describe(&error)))
}

/// A variable's setting, in its type: `7` is a number for `feed` and text for `member`.
fn parse<T: DeserializeOwned>(file: ConfigFile, keys: &str, text: &OsStr) -> Result<Settings> {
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
fn validate<T: DeserializeOwned>(file: ConfigFile, keys: &str, value: Value) -> Result<Settings> {
    let mut alone = Table::new();
    insert(&mut alone, keys, value)?;
    let text = toml::to_string(&alone)?;
    let settings = Settings::parse::<T>(file, &text, |error| error.message().to_owned())?;
    ensure!(settings.faults.is_empty(), settings.faults.join("; "));
    Ok(settings)
}

fn insert(table: &mut Table, keys: &str, value: Value) -> Result<()> {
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

/// Names the file, line and setting of an error.
fn locate(error: &toml::de::Error, path: &Path, text: &str) -> String {
    let offset = error.span().map_or(0, |span| span.start);
    let line = text[..offset].matches('\n').count() + 1;
    let setting = setting_before(&text[..offset]);
    let setting = setting.map_or_else(String::new, |setting| format!("{setting}: "));
    let message = error.message().replace('\n', ", ");
    format!("{}:{line}: {setting}{message}", path.display())
}

/// The setting whose value begins behind this text, such as `api.listen`; none: no value begins there.
fn setting_before(text: &str) -> Option<String> {
    let (above, line) = text.rsplit_once('\n').unwrap_or(("", text));
    let key = line
        .trim_end()
        .strip_suffix('=')?
        .rsplit(['{', ','])
        .next()?
        .trim();
    let header = |line: &str| {
        let (table, _) = line.trim_start().strip_prefix('[')?.split_once(']')?;
        Some(table.to_owned())
    };
    let table = above.lines().rev().find_map(header);
    Some(table.map_or_else(|| key.to_owned(), |table| format!("{table}.{key}")))
}
