//! The `[kafka]` section, and its translation into librdkafka's settings.

use std::path::PathBuf;

use anyhow::{Context as _, Result, bail, ensure};
use rdkafka::config::ClientConfig;
use rdkafka::producer::FutureProducer;
use serde::Deserialize;

use super::Cluster;
use super::reader::Quiet;
use crate::config::Directory;

/// Kafka's limit.
const MAX_TOPIC_BYTES: usize = 249;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Section {
    brokers: String,
    topic: String,
    cursor_topic: Option<String>,
    security_protocol: Protocol,
    ca_file: Option<PathBuf>,
    certificate_file: Option<PathBuf>,
    key_file: Option<PathBuf>,
    sasl_mechanism: Option<Mechanism>,
    sasl_username: Option<String>,
    sasl_password_file: Option<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
enum Protocol {
    Plaintext,
    Ssl,
    SaslPlaintext,
    SaslSsl,
}

#[derive(Clone, Copy, Deserialize)]
enum Mechanism {
    #[serde(rename = "PLAIN")]
    Plain,
    #[serde(rename = "SCRAM-SHA-256")]
    ScramSha256,
    #[serde(rename = "SCRAM-SHA-512")]
    ScramSha512,
}

impl Section {
    pub(crate) fn validate(self, directory: Directory<'_>) -> Result<Cluster> {
        ensure!(
            !self.brokers.trim().is_empty(),
            "kafka.brokers: expected HOST:PORT,HOST:PORT"
        );

        let topic = self.topic.clone();
        let cursor_topic = self
            .cursor_topic
            .clone()
            .unwrap_or_else(|| format!("{topic}-cursor"));
        check_name(&topic).context("kafka.topic")?;
        check_name(&cursor_topic).context("kafka.cursor_topic")?;
        ensure!(
            topic != cursor_topic,
            "kafka.cursor_topic: expected another name than topic"
        );

        let protocol = match self.security_protocol {
            Protocol::Plaintext => "plaintext",
            Protocol::Ssl => "ssl",
            Protocol::SaslPlaintext => "sasl_plaintext",
            Protocol::SaslSsl => "sasl_ssl",
        };
        let mut client = ClientConfig::new();
        client
            .set("client.id", "interlock-forward")
            .set("security.protocol", protocol);
        // A topic that the broker creates on demand would not be compacted.
        client.set("allow.auto.create.topics", "false");
        client
            .set("socket.keepalive.enable", "true")
            .set("reconnect.backoff.max.ms", "2000");
        self.configure_tls(&mut client, directory)?;
        self.configure_sasl(&mut client, directory)?;

        // librdkafka parses certificates when a client is created. This one has no broker to connect to.
        let trial = client.create_with_context::<_, FutureProducer<Quiet>>(Quiet);
        drop(trial.context("[kafka]")?);

        client.set("bootstrap.servers", self.brokers);
        Ok(Cluster {
            client,
            topic,
            cursor_topic,
        })
    }

    fn configure_tls(&self, client: &mut ClientConfig, directory: Directory<'_>) -> Result<()> {
        let has_tls = matches!(self.security_protocol, Protocol::Ssl | Protocol::SaslSsl);
        ensure!(
            has_tls || [&self.ca_file, &self.certificate_file, &self.key_file] == [&None; 3],
            "[kafka]: ca_file, certificate_file and key_file need security_protocol SSL or SASL_SSL"
        );
        if let Some(file) = &self.ca_file {
            client.set("ssl.ca.pem", directory.read(file).context("kafka.ca_file")?);
        }
        match (&self.certificate_file, &self.key_file) {
            (Some(certificate), Some(key)) => {
                let certificate = directory
                    .read(certificate)
                    .context("kafka.certificate_file")?;
                client.set("ssl.certificate.pem", certificate);
                client.set(
                    "ssl.key.pem",
                    directory.secret(key).context("kafka.key_file")?,
                );
            }
            (None, None) => {}
            _ => bail!("[kafka]: expected both certificate_file and key_file, or neither"),
        }
        Ok(())
    }

    fn configure_sasl(&self, client: &mut ClientConfig, directory: Directory<'_>) -> Result<()> {
        let has_sasl = matches!(
            self.security_protocol,
            Protocol::SaslPlaintext | Protocol::SaslSsl
        );
        let (mechanism, username, password) = match (
            has_sasl,
            self.sasl_mechanism,
            &self.sasl_username,
            &self.sasl_password_file,
        ) {
            (false, None, None, None) => return Ok(()),
            (true, Some(mechanism), Some(username), Some(file)) => (mechanism, username, file),
            (true, ..) => {
                bail!("[kafka]: SASL needs sasl_mechanism, sasl_username and sasl_password_file")
            }
            (false, ..) => {
                bail!("[kafka]: sasl_* keys need security_protocol SASL_SSL or SASL_PLAINTEXT")
            }
        };

        let mechanism = match mechanism {
            Mechanism::Plain if self.security_protocol == Protocol::SaslPlaintext => {
                bail!("[kafka]: PLAIN would send the password unencrypted: use SASL_SSL")
            }
            Mechanism::Plain => "PLAIN",
            Mechanism::ScramSha256 => "SCRAM-SHA-256",
            Mechanism::ScramSha512 => "SCRAM-SHA-512",
        };

        let password = directory
            .secret(password)
            .context("kafka.sasl_password_file")?;
        client
            .set("sasl.mechanism", mechanism)
            .set("sasl.username", username);
        client.set("sasl.password", password);
        Ok(())
    }
}

fn check_name(topic: &str) -> Result<()> {
    let is_valid = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    ensure!(
        (1..=MAX_TOPIC_BYTES).contains(&topic.len()) && topic.bytes().all(is_valid),
        "expected 1 to {MAX_TOPIC_BYTES} letters, digits, `.`, `_` and `-`, got {topic:?}"
    );
    Ok(())
}
