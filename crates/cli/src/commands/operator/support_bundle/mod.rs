//! `interlock node support-bundle`: what somebody needs who helps with a node, and nothing that is secret.

mod log;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, anyhow};
use clap::Args;
use flate2::Compression;
use flate2::write::GzEncoder;
use interlock_admin::clock::now;
use interlock_admin::exit::Exit;
use interlock_admin::refusal::with_advice;
use interlock_admin::secret::create_private_file;
use interlock_admin::service;
use interlock_admin::wording::{counted, printable, short};
use interlock_client::Client;
use interlock_i18n::Language;
use interlock_node::Config;
use interlock_node_transport::config::{ConfigFile, Environment};
use interlock_record::{Span, Time};
use interlock_wire::v1;
use serde::Serialize;
use serde_json::Value;

use super::doctor::examine;
use super::membership::node_of;
use crate::exit::say;
use crate::output::Output;
use crate::view::{time, timestamp};

/// How long the metrics may take.
const METRICS_TIMEOUT: Duration = Duration::from_secs(10);

/// Collect a node's diagnostics in one file for support.
///
/// The bundle contains findings, status, peers, journal, metrics and log, and lists anything that
/// could not be collected. Run it as root: the service user is not allowed to read the log.
///
/// The bundle contains no keys, tokens, borrower identifiers or full tags. It does contain member
/// names and addresses. Review it before sending: it is a .tar.gz of text files.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  sudo interlock node support-bundle
  sudo interlock node support-bundle --config acme/node.toml --since 7d")]
pub(crate) struct SupportBundle {
    /// The node's configuration file.
    #[arg(long, value_name = "FILE", default_value = service::CONFIG)]
    config: PathBuf,
    /// How much journal and log history to include.
    #[arg(long, value_name = "DURATION", default_value = "1d")]
    since: Span,
    /// The systemd unit that runs the node. Default: detected automatically.
    #[arg(long, value_name = "UNIT")]
    unit: Option<String>,
    /// Output file; must not exist. Default: interlock-support-TIME.tar.gz in the current
    /// directory.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

#[derive(Debug, Serialize)]
struct Written {
    file: PathBuf,
    parts: Vec<&'static str>,
    /// Why a part is not there, by its name.
    missing: BTreeMap<&'static str, String>,
}

/// The parts of a bundle, each a text file.
#[derive(Default)]
struct Parts {
    texts: Vec<(&'static str, String)>,
    missing: BTreeMap<&'static str, String>,
}

impl Parts {
    fn add(&mut self, name: &'static str, text: anyhow::Result<String>) {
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

impl SupportBundle {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let out = self.out.unwrap_or_else(|| file_name(now()));
        let file = create_private_file(&out)?;

        let config = Config::load(&self.config);
        let mut parts = Parts::default();
        parts.add("findings.txt", findings(&self.config).await);
        parts.add("system.txt", Ok(system()));
        parts.add(
            "log.txt",
            log::log(self.unit, config.as_ref().ok(), self.since).await,
        );
        if let Ok(config) = config {
            parts.add("configuration.toml", configuration(&self.config));
            match node_of(&config).await? {
                Some(node) => {
                    parts.add("status.json", status(&node).await);
                    parts.add("peers.json", peers(&node).await);
                    parts.add("journal.txt", journal(&node, self.since).await);
                }
                None => parts.add("status.json", Err(anyhow!("no node answers here"))),
            }
            if let Some(metrics) = &config.metrics {
                parts.add("metrics.txt", metrics_at(metrics.listen));
            }
        }

        let mut archive = tar::Builder::new(GzEncoder::new(file, Compression::default()));
        for (name, text) in &parts.texts {
            let mut header = tar::Header::new_gnu();
            header.set_size(text.len() as u64);
            header.set_mode(0o600);
            archive.append_data(
                &mut header,
                format!("interlock-support/{name}"),
                text.as_bytes(),
            )?;
        }
        archive.into_inner()?.finish()?.sync_all()?;

        for (name, why) in &parts.missing {
            say(&format!("{name} is missing: {why}"));
        }
        let Parts { texts, missing } = parts;
        let names = texts.iter().map(|(name, _)| *name);
        let names = names.filter(|name| !missing.contains_key(name)).collect();
        output.result(&Written {
            file: out,
            parts: names,
            missing,
        })?;
        Ok(Exit::Done)
    }
}

/// The file's name at this time: an earlier one stays.
fn file_name(now: Time) -> PathBuf {
    let time: String = now
        .to_string()
        .chars()
        .filter(char::is_ascii_alphanumeric)
        .collect();
    format!(
        "interlock-support-{}Z.tar.gz",
        &time[.."20261224T103000".len()]
    )
    .into()
}

async fn findings(config: &Path) -> anyhow::Result<String> {
    let (findings, _) = examine(config).await?;
    let lines: Vec<String> = findings
        .into_iter()
        .map(|finding| finding.redact().text(Language::English))
        .collect();
    Ok(lines.join("\n") + "\n")
}

/// The settings without the comments beside them, and of a signer's command the program alone: both may say more than
/// is meant for others.
fn configuration(path: &Path) -> anyhow::Result<String> {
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

fn system() -> String {
    let mut text = format!("interlock {}\n", crate::version::LONG);
    for file in [
        "/proc/version",
        "/proc/loadavg",
        "/etc/os-release",
        "/proc/meminfo",
    ] {
        let found = std::fs::read_to_string(file).unwrap_or_default();
        let _ = writeln!(
            text,
            "\n{file}\n{}",
            found.lines().take(10).collect::<Vec<_>>().join("\n")
        );
    }
    text
}

async fn status(node: &Client) -> anyhow::Result<String> {
    let status = node.status().await?;
    Ok(serde_json::to_string_pretty(&status)?)
}

async fn peers(node: &Client) -> anyhow::Result<String> {
    let peers = node.peers().await?;
    Ok(serde_json::to_string_pretty(&peers)?)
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

async fn journal(node: &Client, since: Span) -> anyhow::Result<String> {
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
        let at = time(entry.recorded_at)
            .map(|at| at.0.to_string())
            .unwrap_or_default();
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
fn metrics_at(listen: SocketAddr) -> anyhow::Result<String> {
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

impl std::fmt::Display for Written {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let parts = counted(self.parts.len() as u64, "text file");
        write!(
            f,
            "{} has {parts}: look through it before you send it",
            self.file.display()
        )
    }
}
