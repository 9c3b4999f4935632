//! The Kafka destination: a compacted topic keyed by customer reference, and a second one for the cursor.
//!
//! The topic itself is the record of what was sent. It is read at every start and watched afterwards, so a
//! late write of a killed or superseded forwarder is noticed and corrected. The forwarder whose claim is the
//! last one in the cursor topic is active, and the others stand by.

mod config;
mod reader;
mod topics;

use std::collections::HashMap;
use std::convert::Infallible;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use rdkafka::ClientContext;
use rdkafka::config::{ClientConfig, RDKafkaLogLevel};
use rdkafka::error::{KafkaError, RDKafkaErrorCode};
use rdkafka::message::{Header, Headers as _, Message as _, OwnedHeaders, OwnedMessage};
use rdkafka::producer::future_producer::Delivery;
use rdkafka::producer::{FutureProducer, FutureRecord, Producer as _};
use rdkafka::util::Timeout;
use tokio::time::{sleep, timeout};
use tracing::{debug, warn};

pub(crate) use self::config::Section;
use self::reader::Reader;
use crate::destination::{Connector, Destination, Stored, Superseded};
use crate::event::{CONTENT_TYPE, Change, Event, sequence_after};
use crate::metrics::Metrics;
use crate::mirror::{Entry, Status};

const MAX_IN_FLIGHT: usize = 10_000;
/// How long a request may take while the topics are opened.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(3);
/// A standby takes over when the cursor topic has been silent for this long.
const TAKEOVER_TIMEOUT: Duration = Duration::from_secs(15);

/// The header that names the run which wrote a record.
const WRITER_HEADER: &str = "interlock-writer";
// The keys in the cursor topic.
const CLAIM: &str = "claim";
const HEARTBEAT: &str = "heartbeat";
const CURSOR: &str = "cursor";

/// The configured brokers and topics.
pub(crate) struct Cluster {
    client: ClientConfig,
    topic: String,
    cursor_topic: String,
}

/// An open topic.
pub(crate) struct Topic {
    writer: Writer,
    name: String,
    cursor_name: String,
    records: Reader,
    claims: Reader,
    /// Where each key is. A key stays there when partitions are added: compaction would never remove a
    /// lock from its old partition.
    partitions: Mutex<HashMap<String, i32>>,
    metrics: Arc<Metrics>,
}

struct Writer {
    id: String,
    producer: FutureProducer<LogErrors>,
}

/// Logs librdkafka's errors, such as a failed TLS handshake, which it otherwise retries silently.
struct LogErrors;

impl Connector for Cluster {
    type Destination = Topic;

    async fn check(&self) -> Result<()> {
        let writer = Writer::new(&self.client)?;
        topics::require(&self.client, &writer, &self.topic).await?;
        topics::inspect(&self.client, &writer, &self.cursor_topic)
            .await
            .map(drop)
    }

    async fn open(&self, metrics: &Arc<Metrics>) -> Result<(Topic, Stored)> {
        let writer = Writer::new(&self.client)?;
        let partitions = topics::require(&self.client, &writer, &self.topic).await?;
        if topics::inspect(&self.client, &writer, &self.cursor_topic)
            .await?
            .is_none()
        {
            topics::create_cursor_topic(&self.client, &self.cursor_topic).await?;
        }
        let claim = writer.write_control(&self.cursor_topic, CLAIM, &writer.id);
        let claim = timeout(REQUEST_TIMEOUT, claim)
            .await
            .context("cannot claim the topic")??;
        let topic = Topic {
            writer,
            name: self.topic.clone(),
            cursor_name: self.cursor_topic.clone(),
            records: Reader::open(&self.client, &self.topic, partitions)?,
            claims: Reader::open(&self.client, &self.cursor_topic, 1)?,
            partitions: Mutex::default(),
            metrics: metrics.clone(),
        };
        let cursor = topic.read_cursor(claim.offset).await?;
        let mut stored = tokio::select! {
            stored = topic.read_records() => stored?,
            Err(error) = topic.send_heartbeats(|| true) => return Err(error),
        };
        // An empty topic is new, whatever the cursor says.
        if !stored.customers.is_empty() {
            stored.cursor = cursor;
        }
        Ok((topic, stored))
    }

    async fn stand_by(&self) {
        let Ok(reader) = Reader::open(&self.client, &self.cursor_topic, 1) else {
            return;
        };
        while let Ok(Ok(_)) = timeout(TAKEOVER_TIMEOUT, reader.next()).await {}
    }
}

impl Topic {
    async fn read_cursor(&self, claim_offset: i64) -> Result<Option<String>> {
        let mut cursor = None;
        let mut is_superseded = false;
        let read = self.claims.read_to_end(|record| match key(record) {
            Some(CURSOR) => {
                cursor = record
                    .payload()
                    .map(|it| String::from_utf8_lossy(it).into());
            }
            Some(CLAIM) => is_superseded |= record.offset() > claim_offset,
            _ => {}
        });
        read.await?;
        if is_superseded {
            Err(Superseded.into())
        } else {
            Ok(cursor)
        }
    }

    async fn read_records(&self) -> Result<Stored> {
        let mut stored = Stored::default();
        let mut foreign = 0_u64;
        let read = self.records.read_to_end(|record| {
            let Some(reference) = key(record) else {
                return foreign += 1;
            };
            if record.payload().is_none() {
                stored.customers.remove(reference);
            } else if let Some((sequence, change)) = record.payload().and_then(Change::decode) {
                // A removal is complete only with its tombstone.
                let status = if change.removed {
                    Status::Uncertain
                } else {
                    Status::Stored
                };
                stored
                    .customers
                    .insert(reference.to_owned(), Entry::new(&change, status));
                stored.sequence = stored.sequence.max(sequence);
            } else if let Some(overwritten) = stored.customers.get_mut(reference) {
                overwritten.status = Status::Uncertain;
            } else {
                return foreign += 1;
            }
            self.partitions()
                .insert(reference.to_owned(), record.partition());
        });
        read.await?;

        if foreign > 0 {
            warn!(
                "ignoring {foreign} records in {} that no forwarder wrote",
                self.name
            );
        }
        Ok(stored)
    }

    async fn watch_records(&self) -> Result<Infallible> {
        loop {
            let record = self.records.next().await?;
            if self.writer.wrote(&record) {
                continue;
            }
            let is_customer = key(&record).is_some_and(|it| self.partitions().contains_key(it));
            if is_customer || record.payload().and_then(Change::decode).is_some() {
                // If the writer is a newer forwarder, its claim gets time to arrive.
                sleep(HEARTBEAT_INTERVAL).await;
                bail!("another producer wrote a customer's record, so the topic is read again");
            }
        }
    }

    async fn watch_claims(&self) -> Result<Infallible> {
        while key(&self.claims.next().await?) != Some(CLAIM) {}
        Err(Superseded.into())
    }

    async fn send_heartbeats(&self, is_working: impl Fn() -> bool) -> Result<Infallible> {
        loop {
            sleep(HEARTBEAT_INTERVAL).await;
            if let Some((_, reason)) = self.writer.producer.client().fatal_error() {
                bail!("the producer failed: {reason}");
            }
            if is_working() {
                self.writer
                    .write_control(&self.cursor_name, HEARTBEAT, &self.writer.id)
                    .await?;
            }
        }
    }

    fn partitions(&self) -> MutexGuard<'_, HashMap<String, i32>> {
        self.partitions
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }
}

impl Destination for Topic {
    fn max_in_flight(&self) -> usize {
        MAX_IN_FLIGHT
    }

    async fn send(&self, change: &Change, event: &Event) -> Result<()> {
        let reference = change.reference.as_str();
        let mut record = self
            .writer
            .record(&self.name, reference)
            .payload(&event.body[..]);
        let content_type = Header {
            key: "content-type",
            value: Some(CONTENT_TYPE),
        };
        record.headers = record.headers.map(|headers| headers.insert(content_type));
        record.partition = self.partitions().get(reference).copied();
        let Delivery { partition, .. } = self.writer.write(record).await?;
        self.partitions().insert(reference.to_owned(), partition);
        // Compaction may remove the event at any time, so consumers must handle the tombstone too.
        if change.removed {
            self.writer
                .write(
                    self.writer
                        .record(&self.name, reference)
                        .partition(partition),
                )
                .await?;
        }
        Ok(())
    }

    async fn save_cursor(&self, cursor: &str) -> Result<()> {
        self.writer
            .write_control(&self.cursor_name, CURSOR, cursor)
            .await
            .map(drop)
    }

    async fn interrupted(&self) -> anyhow::Error {
        // A forwarder that cannot reach its node falls silent, so that a standby gets a try.
        let is_working = || self.metrics.node_connected.get() == 1;
        let Err(error) = tokio::select! {
            result = self.watch_claims() => result,
            result = self.watch_records() => result,
            result = self.send_heartbeats(is_working) => result,
        };
        error
    }
}

impl Writer {
    fn new(client: &ClientConfig) -> Result<Self> {
        let producer = client
            .clone()
            .set("enable.idempotence", "true")
            // The default of Java producers, so that the topic can be joined with theirs.
            .set("partitioner", "murmur2_random")
            // A record that timed out might still be written, after a newer one.
            .set("message.timeout.ms", "0")
            .create_with_context(LogErrors)?;
        Ok(Self {
            id: format!("{}-{}", sequence_after(0), std::process::id()),
            producer,
        })
    }

    /// A tombstone, until it is given a payload.
    fn record<'a>(&self, topic: &'a str, key: &'a str) -> FutureRecord<'a, str, [u8]> {
        let writer = Header {
            key: WRITER_HEADER,
            value: Some(&self.id),
        };
        FutureRecord::to(topic)
            .key(key)
            .headers(OwnedHeaders::new().insert(writer))
    }

    async fn write(&self, record: FutureRecord<'_, str, [u8]>) -> Result<Delivery> {
        let topic = record.topic;
        let result = self.producer.send(record, Timeout::Never).await;
        result
            .map_err(|(error, _)| error)
            .with_context(|| format!("cannot write to {topic}"))
    }

    async fn write_control(&self, topic: &str, key: &str, value: &str) -> Result<Delivery> {
        self.write(
            self.record(topic, key)
                .payload(value.as_bytes())
                .partition(0),
        )
        .await
    }

    fn wrote(&self, record: &OwnedMessage) -> bool {
        let mut headers = record
            .headers()
            .into_iter()
            .flat_map(|headers| headers.iter());
        headers.any(|it| it.key == WRITER_HEADER && it.value == Some(self.id.as_bytes()))
    }
}

impl ClientContext for LogErrors {
    fn log(&self, _: RDKafkaLogLevel, facility: &str, message: &str) {
        debug!("Kafka: {facility}: {message}");
    }

    fn error(&self, error: KafkaError, reason: &str) {
        if error.rdkafka_error_code() != Some(RDKafkaErrorCode::AllBrokersDown) {
            warn!("Kafka: {reason}");
        }
    }
}

impl fmt::Display for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Kafka topic {}", self.topic)
    }
}

fn key(record: &OwnedMessage) -> Option<&str> {
    std::str::from_utf8(record.key()?).ok()
}
