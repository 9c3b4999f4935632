//! The configuration file. Each destination's section is defined beside that destination.

use std::fmt;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use interlock_client::{Client, NodeAddress, Options};
use interlock_files::{SecretAccess, read_to_string};
use serde::Deserialize;

use crate::{kafka, webhook};

const DEFAULT_RESYNC_INTERVAL: &str = "1h";
const DEFAULT_FORGET_UNKNOWN_AFTER: &str = "1h";
const MAX_DURATION: Duration = Duration::from_hours(365 * 24);

/// The validated settings that all destinations share.
pub(crate) struct Config {
    /// The `source` attribute of every event.
    pub source: String,
    pub client: Client,
    pub resync_interval: Duration,
    pub forget_unknown_after: Duration,
    pub metrics: Option<SocketAddr>,
}

/// The configured destination.
pub(crate) enum Target {
    Kafka(kafka::Cluster),
    Webhook(webhook::Endpoint),
}

/// An error that a restart cannot fix.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct Misconfigured(pub String);

/// The directory against which the configuration's relative paths are resolved.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Directory<'a>(pub &'a Path);

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    source: String,
    node: NodeSection,
    kafka: Option<kafka::Section>,
    webhook: Option<webhook::Section>,
    metrics: Option<MetricsSection>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct NodeSection {
    address: String,
    token_file: Option<PathBuf>,
    ca_file: Option<PathBuf>,
    resync_interval: Option<String>,
    forget_unknown_after: Option<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct MetricsSection {
    listen: SocketAddr,
}

impl Config {
    /// Reads the file and the secrets that it names. Needs a Tokio runtime.
    pub(crate) fn load(path: &Path) -> Result<(Self, Target), Misconfigured> {
        let directory = Directory(path.parent().unwrap_or(Path::new("")));
        read_to_string(path)
            .map_err(anyhow::Error::from)
            .and_then(|text| Self::parse(&text, directory))
            .map_err(|error| Misconfigured(format!("{}: {error:#}", path.display())))
    }

    fn parse(text: &str, directory: Directory<'_>) -> Result<(Self, Target)> {
        interlock_rules::text::check_toml_limits("", text)
            .map_err(|error| anyhow::anyhow!("line {}: {}", error.line, error.message))?;

        let Document {
            source,
            node,
            kafka,
            webhook,
            metrics,
        } = toml::from_str(text).map_err(|error| without_excerpt(&error, text))?;

        let is_uri_byte = |it: u8| it.is_ascii_alphanumeric() || b"-._~:/".contains(&it);
        ensure!(
            !source.is_empty() && source.bytes().all(is_uri_byte),
            "source: expected a URI reference such as \"/interlock/acme\""
        );
        let target = match (kafka, webhook) {
            (Some(kafka), None) => Target::Kafka(kafka.validate(directory)?),
            (None, Some(webhook)) => Target::Webhook(webhook.validate(&source, directory)?),
            _ => bail!("expected either [kafka] or [webhook]: run one forwarder per destination"),
        };

        let resync_interval = node
            .resync_interval
            .as_deref()
            .unwrap_or(DEFAULT_RESYNC_INTERVAL);
        let forget = node
            .forget_unknown_after
            .as_deref()
            .unwrap_or(DEFAULT_FORGET_UNKNOWN_AFTER);
        let config = Self {
            source,
            client: node.client(directory)?,
            resync_interval: duration(resync_interval).context("node.resync_interval")?,
            forget_unknown_after: duration(forget).context("node.forget_unknown_after")?,
            metrics: metrics.map(|section| section.listen),
        };
        ensure!(
            !config.resync_interval.is_zero(),
            "node.resync_interval: expected more than 0s"
        );
        Ok((config, target))
    }
}

impl NodeSection {
    fn client(&self, directory: Directory<'_>) -> Result<Client> {
        let address: NodeAddress = self.address.parse().context("node.address")?;
        let token = self.token_file.as_ref().map(|file| directory.secret(file));
        let ca_pem = self.ca_file.as_ref().map(|file| directory.read(file));
        let options = Options {
            token: token.transpose().context("node.token_file")?,
            ca_pem: ca_pem
                .transpose()
                .context("node.ca_file")?
                .map(String::into_bytes),
            ..Options::default()
        };
        Client::connect_lazy(&address, options).context("[node]")
    }
}

impl Directory<'_> {
    pub(crate) fn resolve(self, path: &Path) -> PathBuf {
        self.0.join(path)
    }

    pub(crate) fn read(self, path: &Path) -> Result<String> {
        let path = self.resolve(path);
        read_to_string(&path).with_context(|| cannot_read(&path))
    }

    /// Reads a file that other users must not be able to access, without its final line break.
    pub(crate) fn secret(self, path: &Path) -> Result<String> {
        let file = self.resolve(path);
        SecretAccess::Group
            .check(&file)
            .with_context(|| cannot_read(&file))?;
        let text = self.read(path)?;
        ensure!(!text.trim().is_empty(), "{} is empty", file.display());
        Ok(text.trim_end_matches(['\r', '\n']).to_owned())
    }
}

fn cannot_read(path: &Path) -> impl fmt::Display + use<> {
    format!("cannot read {}", path.display())
}

/// The parser's own message quotes the line, which may hold a misplaced secret.
fn without_excerpt(error: &toml::de::Error, text: &str) -> anyhow::Error {
    match error
        .span()
        .filter(|span| span.end > 0)
        .and_then(|span| text.get(..span.start))
    {
        Some(before) => anyhow!("line {}: {}", before.split('\n').count(), error.message()),
        None => anyhow!("{}", error.message()),
    }
}

fn duration(text: &str) -> Result<Duration> {
    let span = text.parse::<jiff::Span>().ok();
    let days = jiff::SpanRelativeTo::days_are_24_hours;
    span.and_then(|span| Duration::try_from(span.to_duration(days()).ok()?).ok())
        .filter(|duration| *duration <= MAX_DURATION)
        .with_context(|| format!("expected a duration up to 365d, such as \"15m\", got {text:?}"))
}

#[cfg(test)]
mod tests;
