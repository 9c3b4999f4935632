//! Checks that topics exist and are compacted, and creates the cursor topic.

use anyhow::{Context as _, Result, bail};
use rdkafka::admin::{AdminClient, AdminOptions, NewTopic, ResourceSpecifier, TopicReplication};
use rdkafka::config::ClientConfig;
use rdkafka::error::RDKafkaErrorCode;
use rdkafka::producer::Producer as _;
use tokio::task::spawn_blocking;
use tracing::{info, warn};

use super::reader::Quiet;
use super::{REQUEST_TIMEOUT, Writer};
use crate::config::Misconfigured;

/// As [`inspect`], for a topic that must exist.
pub(super) async fn require(client: &ClientConfig, writer: &Writer, topic: &str) -> Result<i32> {
    let partitions = inspect(client, writer, topic).await?;
    partitions.with_context(|| {
        format!("the topic {topic} does not exist: create it with cleanup.policy=compact")
    })
}

/// The number of a compacted topic's partitions, or `None` if it does not exist.
pub(super) async fn inspect(
    client: &ClientConfig,
    writer: &Writer,
    topic: &str,
) -> Result<Option<i32>> {
    let producer = writer.producer.clone();
    let name = topic.to_owned();
    let described = spawn_blocking(move || {
        let metadata = producer
            .client()
            .fetch_metadata(Some(&name), REQUEST_TIMEOUT);
        let metadata = metadata.context("cannot connect to a broker")?;
        let topic = metadata
            .topics()
            .first()
            .context("the broker described no topic")?;
        anyhow::Ok((
            topic.error().map(RDKafkaErrorCode::from),
            topic.partitions().len(),
        ))
    });
    let partitions = match described.await?? {
        (None, partitions @ 1..) => i32::try_from(partitions)?,
        (None | Some(RDKafkaErrorCode::UnknownTopicOrPartition), _) => return Ok(None),
        (Some(error), _) => bail!("cannot describe the topic {topic}: {error}"),
    };

    match cleanup_policy(client, topic).await?.as_deref() {
        Some("compact") => {}
        // With `compact,delete`, a lock that lasts longer than the retention would disappear too.
        Some(policy) => bail!(Misconfigured(format!(
            "the topic {topic} has cleanup.policy={policy}, so Kafka would delete measures that \
             are in force: set cleanup.policy=compact"
        ))),
        None => warn!(
            "cannot verify that the topic {topic} has cleanup.policy=compact: allow DescribeConfigs"
        ),
    }
    Ok(Some(partitions))
}

pub(super) async fn create_cursor_topic(client: &ClientConfig, topic: &str) -> Result<()> {
    let admin: AdminClient<Quiet> = client.create_with_context(Quiet)?;
    // -1 is the brokers' default replication factor. Short segments let heartbeats be compacted away.
    let new = NewTopic::new(topic, 1, TopicReplication::Fixed(-1))
        .set("cleanup.policy", "compact")
        .set("segment.ms", "86400000");
    let context = || format!("cannot create the topic {topic} with cleanup.policy=compact");
    match admin
        .create_topics([&new], &options())
        .await
        .with_context(context)?
        .pop()
    {
        Some(Err((_, RDKafkaErrorCode::TopicAlreadyExists))) | None => {}
        Some(Err((_, error))) => return Err(error).with_context(context),
        Some(Ok(_)) => info!("created the topic {topic}"),
    }
    Ok(())
}

/// `None` if the broker withholds it.
async fn cleanup_policy(client: &ClientConfig, topic: &str) -> Result<Option<String>> {
    let admin: AdminClient<Quiet> = client.create_with_context(Quiet)?;
    let described = admin
        .describe_configs([&ResourceSpecifier::Topic(topic)], &options())
        .await;
    let mut described = described.with_context(|| format!("cannot describe the topic {topic}"))?;
    let settings = described.pop().and_then(Result::ok);
    Ok(settings.and_then(|settings| settings.get("cleanup.policy")?.value.clone()))
}

fn options() -> AdminOptions {
    let timeout = Some(REQUEST_TIMEOUT);
    AdminOptions::new()
        .request_timeout(timeout)
        .operation_timeout(timeout)
}
