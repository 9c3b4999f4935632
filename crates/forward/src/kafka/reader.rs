//! Reads a topic from its beginning, without joining a consumer group.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Context as _, Result};
use rdkafka::config::{ClientConfig, RDKafkaLogLevel};
use rdkafka::consumer::{Consumer as _, ConsumerContext, StreamConsumer};
use rdkafka::error::{KafkaError, RDKafkaErrorCode};
use rdkafka::message::OwnedMessage;
use rdkafka::{ClientContext, Offset, TopicPartitionList};
use tokio::time::timeout;
use tracing::debug;

/// How long reading to the end may make no progress.
const MAX_SILENCE: Duration = Duration::from_secs(30);

pub(super) struct Reader {
    consumer: StreamConsumer<Quiet>,
    topic: String,
    partitions: i32,
}

/// For clients besides the producer, which already logs every connection error.
pub(super) struct Quiet;

enum Read {
    Record(OwnedMessage),
    EndOfPartition(i32),
}

impl Reader {
    pub(super) fn open(client: &ClientConfig, topic: &str, partitions: i32) -> Result<Self> {
        let consumer: StreamConsumer<Quiet> = client
            .clone()
            // librdkafka needs a group to assign partitions. It is never joined, and commits nothing.
            .set("group.id", "interlock-forward")
            .set("enable.auto.commit", "false")
            .set("enable.partition.eof", "true")
            // Reports a topic that was truncated or recreated.
            .set("auto.offset.reset", "error")
            .set("fetch.queue.backoff.ms", "10")
            .create_with_context(Quiet)?;
        let mut assignment = TopicPartitionList::new();
        for partition in 0..partitions {
            assignment.add_partition_offset(topic, partition, Offset::Beginning)?;
        }
        consumer.assign(&assignment)?;
        Ok(Self {
            consumer,
            topic: topic.to_owned(),
            partitions,
        })
    }

    /// Visits all records that the topic has now.
    pub(super) async fn read_to_end(&self, mut visit: impl FnMut(&OwnedMessage)) -> Result<()> {
        let mut unread: BTreeSet<i32> = (0..self.partitions).collect();
        while !unread.is_empty() {
            let read = timeout(MAX_SILENCE, self.read()).await;
            match read.with_context(|| format!("cannot read {}", self.topic))?? {
                Read::Record(record) => visit(&record),
                Read::EndOfPartition(partition) => drop(unread.remove(&partition)),
            }
        }
        Ok(())
    }

    /// Waits for the next record, also through an outage of the brokers.
    pub(super) async fn next(&self) -> Result<OwnedMessage> {
        loop {
            if let Read::Record(record) = self.read().await? {
                return Ok(record);
            }
        }
    }

    async fn read(&self) -> Result<Read> {
        use RDKafkaErrorCode as Code;
        loop {
            match self.consumer.recv().await {
                Ok(record) => return Ok(Read::Record(record.detach())),
                Err(KafkaError::PartitionEOF(number)) => return Ok(Read::EndOfPartition(number)),
                Err(KafkaError::MessageConsumption(
                    Code::BrokerTransportFailure
                    | Code::AllBrokersDown
                    | Code::Resolve
                    | Code::OperationTimedOut
                    | Code::GroupAuthorizationFailed,
                )) => {}
                Err(error) => return Err(error).context(format!("cannot read {}", self.topic)),
            }
        }
    }
}

impl ClientContext for Quiet {
    fn log(&self, _: RDKafkaLogLevel, facility: &str, message: &str) {
        debug!("Kafka: {facility}: {message}");
    }

    fn error(&self, _: KafkaError, reason: &str) {
        debug!("Kafka: {reason}");
    }
}

impl ConsumerContext for Quiet {}
