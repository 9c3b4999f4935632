//! The `node.toml` that `init` and `join` write, and the settings that also change an existing one.

use std::fs::File;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf, absolute};

use anyhow::Result;
use interlock_node::Config;
use interlock_node::config::{Amount, LoansConfig};
use interlock_record::{Country, MemberId, PublicKey};
use serde::Deserialize;
use toml_edit::{Array, DocumentMut, Value};

use super::files::NodeFiles;
use crate::config_edit::replace;
use crate::exit::Failure;
use crate::file::read_toml_text;
use crate::secret::write_public;

/// Where the service's API is, and where every command looks for it. Only the service's user can
/// use its socket.
const SERVICE_API: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 7200);

/// Settings that may not be known yet when a node is created. `None` leaves one as it is.
#[derive(Debug, Default)]
pub struct Settings {
    /// The address of the API.
    pub api_listen: Option<SocketAddr>,
    /// The API's TLS certificate chain.
    pub api_certificate: Option<PathBuf>,
    /// That certificate's private key.
    pub api_key: Option<PathBuf>,
    /// A file with the table that `interlock counter init` printed.
    pub counter_table: Option<PathBuf>,
    /// The least arrears that raise a flag.
    pub min_overdue_amount: Option<Amount>,
    /// The address for metrics.
    pub metrics_listen: Option<SocketAddr>,
}

/// What is taken from the file of the counter's operator.
#[derive(Deserialize)]
struct CounterFile {
    counter: CounterTable,
}

#[derive(Deserialize)]
struct CounterTable {
    addresses: Vec<String>,
    public_key: PublicKey,
}

/// The configuration of a new node, before [`Settings`] are applied.
pub(super) fn new_configuration(
    files: &NodeFiles,
    member: MemberId,
    country: Country,
    time_zone: &str,
) -> Result<DocumentMut> {
    let path = |path: &Path| Value::from(files.relative(path).display().to_string());
    let text = format!(
        "# Paths are relative to this file. docs/reference/configuration.md has all settings.

charter = {charter}
member = \"{member}\"
feed_key = \"feed.key\"
pepper = {pepper}
data = {data}
last_signed = {last_signed}  # never part of a backup
country = \"{country}\"  # of identity numbers and phones that name none
time_zone = \"{time_zone}\"  # of times without an offset, and of the dates that borrowers are told

[api]
socket = {socket}
{tables}",
        charter = path(&files.charters()),
        pepper = path(&files.pepper()),
        data = path(&files.state.join("data")),
        last_signed = path(&files.state.join("last-signed")),
        socket = path(&files.socket),
        tables = recommended_tables(),
    );
    let mut config = text.parse()?;
    if files.is_service {
        set(&mut config, "api", "listen", SERVICE_API.to_string());
    }
    Ok(config)
}

/// What a new node sets differently from the defaults, which must also suit existing nodes.
pub fn recommended_tables() -> String {
    format!(
        "
[retention]
journal = \"400d\"  # also removes the remaining traces of erased borrowers
idempotency_keys = \"400d\"

[lookups]
keep = \"1100d\"  # just over three years: docs/guides/laws.md

[loans]
report_interval = \"{}\"  # raise it if you report less often than nightly
",
        LoansConfig::NIGHTLY_INTERVAL
    )
}

impl Settings {
    /// Where a new node's API will listen.
    pub fn api_address(&self, is_service: bool) -> Option<SocketAddr> {
        self.api_listen.or(is_service.then_some(SERVICE_API))
    }

    /// Sets them in a node's configuration.
    pub(super) fn apply(&self, files: &NodeFiles, config: &mut DocumentMut) -> Result<()> {
        if let Some(listen) = self.api_listen {
            set(config, "api", "listen", listen.to_string());
        }
        for (key, file) in [
            ("certificate", &self.api_certificate),
            ("key", &self.api_key),
        ] {
            let Some(file) = file else { continue };
            File::open(file).map_err(|error| {
                let file = file.display();
                Failure::bad_input(format!("--api-{key}: cannot read {file}: {error}"))
            })?;
            let file = absolute(file)?;
            let file = file
                .strip_prefix(absolute(&files.directory)?)
                .unwrap_or(&file);
            set(config, "api", key, file.display().to_string());
        }

        if let Some(amount) = self.min_overdue_amount {
            set(config, "loans", "min_overdue_amount", amount.to_string());
        }
        if let Some(listen) = self.metrics_listen {
            set(config, "metrics", "listen", listen.to_string());
        }

        if let Some(file) = &self.counter_table {
            let table = CounterTable::read(file)?;
            set(
                config,
                "counter",
                "addresses",
                Array::from_iter(table.addresses),
            );
            set(
                config,
                "counter",
                "public_key",
                table.public_key.to_string(),
            );
            if config["counter"].get("key").is_none() {
                set(config, "counter", "key", "counter.key");
            }
        }
        Ok(())
    }

    /// Sets them in the file of an existing node. Returns whether that changed it.
    ///
    /// # Errors
    /// When a file cannot be used, or the node would not start. The configuration is then unchanged.
    pub fn update(&self, files: &NodeFiles) -> Result<bool> {
        let path = files.config();
        let mut config: DocumentMut = read_toml_text(&path)?.parse()?;
        let before = config.to_string();
        self.apply(files, &mut config)?;
        let after = config.to_string();
        if after == before {
            return Ok(false);
        }

        replace(&path, &path, |new| {
            write_public(new, &after)?;
            Config::load(new).map_err(|error| refusal(&error))?;
            Ok(())
        })?;
        Ok(true)
    }
}

/// The error for options that give an invalid configuration.
pub(super) fn refusal(error: &anyhow::Error) -> Failure {
    Failure::bad_input(format!("the node would not start: {}", error.root_cause()))
}

impl CounterTable {
    fn read(file: &Path) -> Result<Self> {
        let wrong = |why: &str| Failure::bad_input(format!("{}: {why}", file.display()));
        // The whole error would quote a line, and the file may be a secret key.
        let CounterFile { counter } = toml::from_str(&read_toml_text(file)?).map_err(|error| {
            wrong(&format!(
                "expected the [counter] table that `interlock counter init` printed: {}",
                error.message()
            ))
        })?;
        if counter.addresses.iter().any(|it| it.starts_with("HOST:")) {
            return Err(wrong("replace HOST with the counter's host name").into());
        }
        Ok(counter)
    }
}

fn set(config: &mut DocumentMut, table: &str, key: &str, value: impl Into<Value>) {
    config.entry(table).or_insert_with(toml_edit::table)[key] = toml_edit::value(value);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_service_has_one_api_address_and_writes_only_to_its_state_directory() -> Result<()> {
        let files = NodeFiles::service();
        let directory = tempfile::tempdir()?;
        let path = directory.path().join("node.toml");
        let mut text = new_configuration(&files, "acme".parse()?, Country::CHINA, "UTC")?;
        let other = "[::1]:9".parse()?;
        for (api_listen, expected) in [(None, SERVICE_API), (Some(other), other)] {
            let settings = Settings {
                api_listen,
                ..Settings::default()
            };
            settings.apply(&files, &mut text)?;
            std::fs::write(&path, text.to_string())?;

            let config = Config::load_file(&path)?;
            assert_eq!(config.api.listen, Some(expected));
            for written in [config.content_keys(), config.api.tokens, config.lookups.log] {
                assert!(written.starts_with(crate::service::STATE), "{written:?}");
            }
        }
        Ok(())
    }
}
