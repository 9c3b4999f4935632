//! What somebody needs who helps with a node, and nothing that is secret.

mod log;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, anyhow};
use flate2::Compression;
use flate2::write::GzEncoder;
use interlock_client::{Client, Error};
use interlock_i18n::Language;
use interlock_node::Config;
use interlock_node_transport::config::{ConfigFile, Environment};
use interlock_record::Span;
use interlock_wire::{timestamp, v1};
use itertools::Itertools as _;
use serde::Serialize;
use serde_json::Value;

use crate::clock::now;
use crate::connection::node_of;
use crate::doctor::examine;
use crate::refusal::with_advice;
use crate::times::time;
use crate::wording::{printable, short};

/// How long the metrics may take.
const METRICS_TIMEOUT: Duration = Duration::from_secs(10);

/// The parts of a bundle, each a text file.
#[derive(Debug, Default)]
pub struct Bundle {
    texts: Vec<(&'static str, String)>,
    /// Why a part is not there, by its name.
    pub missing: BTreeMap<&'static str, String>,
}

impl Bundle {
    /// Collects the parts for the node configured at `path`, with its journal and log of the last
    /// `since`. `unit` is its systemd unit, if known, and `version` that of this program.
    ///
    /// # Errors
    /// When the path of the node's socket is no address.
    pub async fn gather(
        path: &Path,
        unit: Option<String>,
        since: Span,
        version: &str,
    ) -> Result<Self> {
        let config = Config::load(path);
        let mut bundle = Self::default();
        bundle.add("findings.txt", findings(path).await);
        bundle.add("system.txt", Ok(system(version)));
        bundle.add("log.txt", log::log(unit, config.as_ref().ok(), since).await);
        if let Ok(config) = config {
            bundle.add("configuration.toml", configuration(path));
            match node_of(&config).await? {
                Some(node) => {
                    bundle.add("status.json", json(node.status().await));
                    bundle.add("peers.json", json(node.peers().await));
                    bundle.add("journal.txt", journal(&node, since).await);
                }
                None => bundle.add("status.json", Err(anyhow!("no node answers here"))),
            }
            if let Some(metrics) = &config.metrics {
                bundle.add("metrics.txt", metrics_at(metrics.listen));
            }
        }
        Ok(bundle)
    }

    /// The names of the parts that were collected.
    pub fn parts(&self) -> Vec<&'static str> {
        let names = self.texts.iter().map(|(name, _)| *name);
        names
            .filter(|name| !self.missing.contains_key(name))
            .collect()
    }

    /// Writes it as a .tar.gz.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn write(&self, file: File) -> io::Result<()> {
        let mut archive = tar::Builder::new(GzEncoder::new(file, Compression::default()));
        for (name, text) in &self.texts {
            let mut header = tar::Header::new_gnu();
            header.set_size(text.len() as u64);
            header.set_mode(0o600);
            archive.append_data(
                &mut header,
                format!("interlock-support/{name}"),
                text.as_bytes(),
            )?;
        }
        archive.into_inner()?.finish()?.sync_all()
    }

    fn add(&mut self, name: &'static str, text: Result<String>) {
        // What is missing says something too.
        let text = text.unwrap_or_else(|error| {
            let why = format!("{:#}", with_advice(error));
            let text = format!("not available: {why}\n");
            self.missing.insert(name, why);
            text
        });
        self.texts.push((name, text));
    }
}

async fn findings(config: &Path) -> Result<String> {
    let (findings, _) = examine(config).await?;
    let mut lines = findings
        .into_iter()
        .map(|finding| finding.redact().text(Language::English));
    Ok(lines.join("\n") + "\n")
}

/// The settings without the comments beside them, and of a signer's command the program alone: both may say more than
/// is meant for others.
fn configuration(path: &Path) -> Result<String> {
    let mut settings = Environment::of_process().settings::<Config>(ConfigFile::Node, path)?;
    let command = settings
        .get_mut("signer")
        .and_then(|signer| signer.get_mut("command"));
    if let Some(toml::Value::Array(words)) = command {
        words.truncate(1);
    }
    // The URL may contain a password.
    if let Some(url) = settings
        .get_mut("cluster")
        .and_then(|cluster| cluster.get_mut("database"))
    {
        *url = "(not shown)".into();
    }
    Ok(toml::to_string(&settings)?)
}

fn system(version: &str) -> String {
    let mut text = format!("interlock {version}\n");
    for file in [
        "/proc/version",
        "/proc/loadavg",
        "/etc/os-release",
        "/proc/meminfo",
    ] {
        let found = std::fs::read_to_string(file).unwrap_or_default();
        let _ = writeln!(text, "\n{file}\n{}", found.lines().take(10).join("\n"));
    }
    text
}

fn json(response: Result<impl Serialize, Error>) -> Result<String> {
    Ok(serde_json::to_string_pretty(&response?)?)
}

/// How long an id is, or a tag: only its first digits are shown.
const ID_DIGITS: usize = 64;

/// What of an entry's details is shown: no text that people wrote, no reference of a customer.
const SHOWN: [&str; 31] = [
    "arrivals",
    "at",
    "before",
    "code",
    "committed_at",
    "corrects",
    "deadline",
    "end",
    "entries",
    "erased",
    "feed",
    "first",
    "flags",
    "from",
    "hash",
    "issuer",
    "kind",
    "last",
    "made_at",
    "measure",
    "record",
    "records",
    "rivals",
    "scope",
    "sequence",
    "since",
    "statement",
    "subject",
    "time",
    "to",
    "until",
];

async fn journal(node: &Client, since: Span) -> Result<String> {
    let since = Some(timestamp(now().minus(since)));
    let request = v1::WatchJournalRequest {
        since,
        until_now: true,
        ..Default::default()
    };
    let mut entries = node.stream(&request).await?;
    let mut text = String::new();
    while let Some(entry) = entries.next().await? {
        // In UTC, wherever the file is made: like this it can be compared with other nodes' files.
        let at = time(entry.recorded_at).map_or_default(|at| at.0.to_string());
        let _ = write!(text, "{} {at} {}", entry.number, entry.kind);
        if let Ok(Value::Object(detail)) = serde_json::from_str(&entry.detail) {
            for (key, value) in detail
                .iter()
                .filter(|(key, _)| SHOWN.contains(&key.as_str()))
            {
                let value = match value {
                    Value::Null | Value::Array(_) | Value::Object(_) => continue,
                    Value::String(text) if text.len() == ID_DIGITS => short(text),
                    Value::String(text) => printable(text),
                    value => value.to_string(),
                };
                let _ = write!(text, " {key}={value}");
            }
        }
        text.push('\n');
    }
    Ok(text)
}

/// The metrics as Prometheus reads them.
fn metrics_at(listen: SocketAddr) -> Result<String> {
    let mut stream = TcpStream::connect_timeout(&listen, METRICS_TIMEOUT)?;
    stream.set_read_timeout(Some(METRICS_TIMEOUT))?;
    write!(stream, "GET /metrics HTTP/1.0\r\nHost: {listen}\r\n\r\n")?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer)?;
    let (_, metrics) = answer
        .split_once("\r\n\r\n")
        .context("the response is not HTTP")?;
    Ok(metrics.to_owned())
}
