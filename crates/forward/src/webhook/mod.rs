//! The webhook destination. A receiver cannot be read back, so [`state`] records what it was sent.

mod address;
mod http;
mod signature;
mod state;

use std::fmt;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::{Context as _, Result, ensure};
use hyper::header::{CONTENT_TYPE, HeaderMap, HeaderValue};
use serde::Deserialize;
use tokio::task::block_in_place;
use tracing::info;

use self::address::Networks;
use self::signature::Signer;
use self::state::StateFile;
use crate::config::Directory;
use crate::destination::{Connector, Destination, Stored};
use crate::event::{self, Change, Event, sequence_after};
use crate::metrics::Metrics;

const DEFAULT_MAX_IN_FLIGHT: usize = 16;
const MAX_IN_FLIGHT: usize = 256;

/// The `[webhook]` section.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Section {
    url: String,
    secret_file: PathBuf,
    state_directory: PathBuf,
    ca_file: Option<PathBuf>,
    proxy: Option<String>,
    #[serde(default)]
    allow_private_addresses: bool,
    max_in_flight: Option<usize>,
}

/// A configured receiver.
#[derive(Clone)]
pub(crate) struct Endpoint {
    client: Arc<http::Client>,
    signer: Signer,
    source: String,
    state_directory: PathBuf,
    max_in_flight: usize,
}

/// A receiver with its open state.
pub(crate) struct Webhook {
    endpoint: Endpoint,
    state: Mutex<StateFile>,
    /// Without a stored cursor, the receiver may have measures for customers that neither the node nor the
    /// state knows any more. This event lifts them, once all current customers have been delivered.
    reset: Event,
}

impl Section {
    pub(crate) fn validate(self, source: &str, directory: Directory<'_>) -> Result<Endpoint> {
        let networks = if self.allow_private_addresses {
            Networks::All
        } else {
            Networks::Public
        };
        let url = http::Url::parse(&self.url, networks).context("webhook.url")?;
        let ca_pem = self.ca_file.map(|file| directory.read(&file));
        let ca_pem = ca_pem.transpose().context("webhook.ca_file")?;
        let proxy = self
            .proxy
            .map(|text| url.proxy(&text))
            .transpose()
            .context("webhook.proxy")?;
        let client = http::Client::new(url, ca_pem.as_deref(), proxy).context("webhook.ca_file")?;
        let signer = directory
            .secret(&self.secret_file)
            .and_then(|text| Signer::parse(&text));
        let max_in_flight = self.max_in_flight.unwrap_or(DEFAULT_MAX_IN_FLIGHT);
        ensure!(
            (1..=MAX_IN_FLIGHT).contains(&max_in_flight),
            "webhook.max_in_flight: expected 1 to {MAX_IN_FLIGHT}, got {max_in_flight}"
        );
        Ok(Endpoint {
            client: Arc::new(client),
            signer: signer.context("webhook.secret_file")?,
            source: source.to_owned(),
            state_directory: directory.resolve(&self.state_directory),
            max_in_flight,
        })
    }
}

impl Endpoint {
    async fn post(&self, event: &Event) -> Result<()> {
        let timestamp = jiff::Timestamp::now().as_second();
        let mut headers = HeaderMap::new();
        headers.insert(CONTENT_TYPE, HeaderValue::from_static(event::CONTENT_TYPE));
        headers.insert("webhook-id", event.id.parse()?);
        headers.insert("webhook-timestamp", timestamp.into());
        headers.insert(
            "webhook-signature",
            self.signer.sign(event, timestamp).parse()?,
        );
        let status = self.client.post(headers, event.body.clone()).await?;
        ensure!(
            !status.is_redirection(),
            "the receiver answered {status}, and redirects are not followed"
        );
        ensure!(status.is_success(), "the receiver answered {status}");
        Ok(())
    }
}

impl Connector for Endpoint {
    type Destination = Webhook;

    async fn check(&self) -> Result<()> {
        self.client.check().await.with_context(|| self.to_string())
    }

    async fn open(&self, _: &Arc<Metrics>) -> Result<(Webhook, Stored)> {
        let receiver = self.client.url().digest();
        let (state, mut stored) =
            block_in_place(|| StateFile::open(&self.state_directory, &receiver))?;
        if stored.cursor.is_none() {
            info!("no saved cursor for this URL: sending every customer, then a reset event");
        }
        stored.sequence = sequence_after(stored.sequence);
        let reset = Event::reset(&self.source, stored.sequence);
        Ok((
            Webhook {
                endpoint: self.clone(),
                state: Mutex::new(state),
                reset,
            },
            stored,
        ))
    }
}

impl Webhook {
    fn state(&self) -> MutexGuard<'_, StateFile> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Destination for Webhook {
    fn max_in_flight(&self) -> usize {
        self.endpoint.max_in_flight
    }

    fn record_pending(&self, changes: &[Change], last_sequence: u64) -> Result<()> {
        block_in_place(|| self.state().record_pending(changes, last_sequence))
    }

    fn record_delivered(&self, change: &Change) -> Result<()> {
        self.state().record_delivered(change)
    }

    async fn send(&self, _: &Change, event: &Event) -> Result<()> {
        self.endpoint.post(event).await
    }

    async fn save_cursor(&self, cursor: &str) -> Result<()> {
        if !block_in_place(|| self.state().has_cursor()) {
            self.endpoint
                .post(&self.reset)
                .await
                .context("cannot deliver the reset event")?;
        }
        block_in_place(|| self.state().save_cursor(cursor))
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "webhook {}", self.client.url())
    }
}
