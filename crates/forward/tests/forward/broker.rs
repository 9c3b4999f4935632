//! A Kafka broker from the libraries in `INTERLOCK_KAFKA`, with one listener for each kind of security.

use std::net::SocketAddr;
use std::process::Command;
use std::time::Duration;

use rdkafka::admin::{AdminClient, AdminOptions, NewPartitions, NewTopic, TopicReplication};
use rdkafka::client::DefaultClientContext;
use rdkafka::consumer::{BaseConsumer, Consumer as _};
use rdkafka::error::{KafkaError, RDKafkaErrorCode};
use rdkafka::message::OwnedMessage;
use rdkafka::producer::{FutureProducer, FutureRecord};
use rdkafka::{ClientConfig, Message as _, Offset, TopicPartitionList};
use serde_json::Value;
use tempfile::TempDir;

use crate::certificates::Authority;
use crate::forwarder::Section;
use crate::process::Process;
use crate::receiver::text;
use crate::{Measures, eventually, reserve_address, write_secret};

pub(crate) const PASSWORD: &str = "hunter2";
const TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) struct Broker {
    pub process: Process,
    authority: Authority,
    plaintext: SocketAddr,
    ssl: SocketAddr,
    sasl_ssl: SocketAddr,
    _directory: TempDir,
}

impl Broker {
    pub(crate) async fn start() -> Self {
        let (directory, authority) = (tempfile::tempdir().expect("a directory"), Authority::new());
        let [plaintext, ssl, sasl_ssl, controller] = std::array::from_fn(|_| reserve_address());
        let (certificate, key) = authority.certify();
        let jaas = "org.apache.kafka.common.security";
        let properties = format!(
            "process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@{controller}
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://{plaintext},SSL://{ssl},SASL_SSL://{sasl_ssl},CONTROLLER://{controller}
            listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
            log.dirs=data
            log.cleaner.dedupe.buffer.size=8000000
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            broker.heartbeat.interval.ms=500
            broker.session.timeout.ms=4000
            ssl.keystore.type=PEM
            ssl.keystore.location=broker.pem
            ssl.truststore.type=PEM
            ssl.truststore.location=ca.crt
            listener.name.ssl.ssl.client.auth=required
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512
            listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config={jaas}.scram.ScramLoginModule required;
            listener.name.sasl_ssl.plain.sasl.jaas.config={jaas}.plain.PlainLoginModule required user_acme=\"{PASSWORD}\";"
        );
        write_secret(&directory.path().join("broker.properties"), &properties);
        write_secret(&directory.path().join("broker.pem"), &(key + &certificate));
        write_secret(&directory.path().join("ca.crt"), &authority.pem);
        let java = |arguments: &str| {
            let libraries = std::env::var("INTERLOCK_KAFKA").expect("crates/forward/test sets it");
            let mut command = Command::new("java");
            command.args([
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
            ]);
            command
                .arg(format!("{libraries}/*"))
                .arg("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn");
            command
                .args(arguments.split(' '))
                .current_dir(directory.path());
            command
        };
        let format = java(&format!(
            "kafka.tools.StorageTool format -t MkU3OEVBNTcwNTJENDM2Qk -c broker.properties \
             --add-scram SCRAM-SHA-512=[name=acme,password={PASSWORD}]"
        ));
        let output = tokio::process::Command::from(format)
            .output()
            .await
            .expect("Java starts");
        assert!(output.status.success(), "{output:?}");
        let log = directory.path().join("broker.log");
        let mut process = Process::new(java("kafka.Kafka broker.properties"), log);
        process.start();
        Self {
            process,
            authority,
            plaintext,
            ssl,
            sasl_ssl,
            _directory: directory,
        }
    }

    pub(crate) fn plaintext(&self, topic: &str) -> Section {
        Section {
            text: section(self.plaintext, topic, "PLAINTEXT"),
            files: Vec::new(),
        }
    }

    pub(crate) fn mutual_tls(&self, topic: &str) -> Section {
        let (certificate, key) = self.authority.certify();
        let keys = "ca_file = 'ca.crt'\ncertificate_file = 'client.crt'\nkey_file = 'client.key'\n";
        let ca = self.authority.pem.clone();
        let files = vec![
            ("ca.crt", ca),
            ("client.crt", certificate),
            ("client.key", key),
        ];
        Section {
            text: section(self.ssl, topic, "SSL") + keys,
            files,
        }
    }

    pub(crate) fn sasl(&self, topic: &str, mechanism: &str) -> Section {
        let keys = format!(
            "ca_file = 'ca.crt'\nsasl_mechanism = '{mechanism}'\nsasl_username = 'acme'\n\
             sasl_password_file = 'password'\n"
        );
        let files = vec![
            ("ca.crt", self.authority.pem.clone()),
            ("password", format!("{PASSWORD}\n")),
        ];
        Section {
            text: section(self.sasl_ssl, topic, "SASL_SSL") + &keys,
            files,
        }
    }

    /// Creates a topic with four partitions, once the broker is ready.
    pub(crate) async fn create(&self, name: &str, cleanup_policy: &str) {
        let topic = NewTopic::new(name, 4, TopicReplication::Fixed(1));
        let (topic, admin) = (topic.set("cleanup.policy", cleanup_policy), self.admin());
        eventually("the topic is created", async || {
            match admin
                .create_topics([&topic], &AdminOptions::new())
                .await?
                .remove(0)
            {
                Ok(_) | Err((_, RDKafkaErrorCode::TopicAlreadyExists)) => {}
                Err((_, error)) => anyhow::bail!(error),
            }
            self.read(name)
        })
        .await;
    }

    pub(crate) async fn delete(&self, topic: &str) {
        let (admin, options) = (
            self.admin(),
            AdminOptions::new().operation_timeout(Some(TIMEOUT)),
        );
        let deleted = admin.delete_topics(&[topic], &options).await;
        deleted
            .expect("the broker answers")
            .remove(0)
            .expect("the topic exists");
    }

    pub(crate) async fn add_partitions(&self, topic: &str, total: usize) {
        let (admin, options) = (
            self.admin(),
            AdminOptions::new().operation_timeout(Some(TIMEOUT)),
        );
        let added = admin
            .create_partitions([&NewPartitions::new(topic, total)], &options)
            .await;
        added
            .expect("the broker answers")
            .remove(0)
            .expect("the topic exists");
    }

    /// Writes a copy of a record without its headers, as a late write of another forwarder would be.
    pub(crate) async fn repeat(&self, record: &OwnedMessage) {
        let producer: FutureProducer = self.config().create().expect("a producer");
        let mut copy = FutureRecord::to(record.topic()).partition(record.partition());
        (copy.key, copy.payload) = (record.key(), record.payload());
        producer
            .send(copy, TIMEOUT)
            .await
            .expect("the broker accepts it");
    }

    /// One customer's records.
    pub(crate) fn records(&self, topic: &str, reference: &str) -> Vec<OwnedMessage> {
        let mut records = self.read(topic).expect("the topic is readable");
        records.retain(|record| record.key() == Some(reference.as_bytes()));
        records
    }

    /// What compaction would leave. While the topic cannot be read, that error is the only entry.
    pub(crate) fn measures(&self, topic: &str) -> Measures {
        let records = match self.read(topic) {
            Ok(records) => records,
            Err(error) => return [("error".to_owned(), error.to_string())].into(),
        };
        let mut measures = Measures::new();
        for record in records {
            let key = String::from_utf8_lossy(record.key().expect("a key")).into_owned();
            match event(&record) {
                Some(event) => measures.insert(key, text(&event["data"]["measure"])),
                None => measures.remove(&key),
            };
        }
        measures
    }

    fn read(&self, topic: &str) -> anyhow::Result<Vec<OwnedMessage>> {
        let mut config = self.config();
        config
            .set("group.id", "test")
            .set("enable.auto.commit", "false");
        config
            .set("enable.partition.eof", "true")
            .set("fetch.wait.max.ms", "10");
        let consumer: BaseConsumer = config.create()?;
        let metadata = consumer.fetch_metadata(Some(topic), TIMEOUT)?;
        let mut assignment = TopicPartitionList::new();
        for partition in metadata.topics()[0].partitions() {
            assignment.add_partition_offset(topic, partition.id(), Offset::Beginning)?;
        }
        anyhow::ensure!(assignment.count() > 0, "there is no such topic");
        consumer.assign(&assignment)?;
        let (mut records, mut ended) = (Vec::new(), std::collections::BTreeSet::new());
        while ended.len() < assignment.count() {
            match consumer.poll(TIMEOUT) {
                Some(Err(KafkaError::PartitionEOF(partition))) => drop(ended.insert(partition)),
                Some(record) => records.push(record?.detach()),
                None => anyhow::bail!("the broker is silent"),
            }
        }
        Ok(records)
    }

    fn admin(&self) -> AdminClient<DefaultClientContext> {
        self.config().create().expect("a client")
    }

    fn config(&self) -> ClientConfig {
        let mut config = ClientConfig::new();
        config.set("bootstrap.servers", self.plaintext.to_string());
        config
            .set("allow.auto.create.topics", "false")
            .set("reconnect.backoff.max.ms", "500");
        config
    }
}

/// `None` for a tombstone.
pub(crate) fn event(record: &OwnedMessage) -> Option<Value> {
    Some(serde_json::from_slice(record.payload()?).expect("JSON"))
}

fn section(broker: SocketAddr, topic: &str, protocol: &str) -> String {
    format!("[kafka]\nbrokers = '{broker}'\ntopic = '{topic}'\nsecurity_protocol = '{protocol}'\n")
}
