//! Collects the metrics and writes them in Prometheus' text format.

use std::path::Path;
use std::sync::Arc;

use interlock_node::access::CallDurations;
use interlock_node::checks::CheckCounts;
use interlock_node::readiness::cluster::ClusterNode as _;
use interlock_node::readiness::disk_space::{DiskSpace, DiskState};
use interlock_node::readiness::{Verdict, probes, reason_name};
use interlock_node::storage::lookup_log::LookupLogState;
use interlock_node::writer::Report;
use interlock_node::writer::meters::WriterMeters;
use interlock_node_api::ServiceHandles;
use interlock_node_api::last_backup_at;
use interlock_node_transport::metrics::{Endpoint, MetricsBuilder, Probe};
use interlock_node_transport::system::threads::run_blocking;
use interlock_record::Time;
use interlock_wire::v1::{ClusterStatus, CounterStatus, DegradedReason};

use super::leader::LeaderScrape;
use super::{cluster, counter};
use crate::runtime::handles::NodeHandles;

/// Timers that are due are counted up to this.
pub const MAX_DUE_COUNTED: usize = 10_000;

/// Where the metrics come from.
pub struct Source {
    pub(crate) handles: NodeHandles,
    pub(crate) meters: WriterMeters,
}

/// The values of one scrape, except the writer's durations.
struct Scrape {
    report: Arc<Report>,
    verdict: Verdict,
    calls: Vec<((&'static str, String, &'static str), u64)>,
    durations: CallDurations,
    lookup_log: LookupLogState,
    checks: CheckCounts,
    store_bytes: u64,
    disk: DiskSpace,
    /// When the API's certificate ends.
    certificate_ends: Option<Time>,
    last_backup: Option<Time>,
    /// `None` on a standby.
    leader: Option<LeaderScrape>,
    cluster: Option<ClusterStatus>,
    counter: Option<CounterStatus>,
}

impl Source {
    async fn leader(&self) -> anyhow::Result<Option<LeaderScrape>> {
        let Some(cluster) = &self.handles.cluster else {
            let report = self.handles.writer.report().await?;
            return LeaderScrape::read(&self.handles, report).await.map(Some);
        };
        let Some(term) = cluster.leading() else {
            return Ok(None);
        };
        // The term may have ended meanwhile, and its writer with it.
        let Ok(report) = term.writer.report().await else {
            return Ok(None);
        };
        LeaderScrape::read(&term, report).await.map(Some)
    }
}

impl Endpoint for Source {
    fn probe(&self, path: &str) -> Option<Probe> {
        probes::of_node(path, || self.handles.read.readiness.verdict())
    }

    async fn text(&self) -> anyhow::Result<String> {
        let ServiceHandles {
            read,
            writer,
            access,
            disk,
            protection,
            ..
        } = &self.handles.services;
        let cluster = &self.handles.cluster;
        let leader = self.leader().await?;
        let protection = protection.clone();
        let store = read.store.clone();
        let (store_bytes, certificate_ends, last_backup) = run_blocking(move || {
            anyhow::Ok((
                bytes_in(store.path())?,
                protection.certificate_end(),
                last_backup_at(&store)?,
            ))
        })
        .await??;

        let scrape = Scrape {
            report: leader
                .as_ref()
                .map_or_else(|| writer.last_report(), |it| it.report.clone()),
            verdict: read.readiness.verdict(),
            calls: access.counts().all(),
            durations: access.counts().durations.clone(),
            lookup_log: read.lookup_log.state(),
            checks: read.checks.counts(),
            store_bytes,
            disk: disk.now(),
            certificate_ends,
            last_backup,
            leader,
            cluster: cluster.as_ref().map(|cluster| cluster.status()),
            counter: read.counter_context.counter_status(),
        };
        Ok(scrape.text(&self.meters)?)
    }
}

/// The size of the files in a directory, without those that are deleted meanwhile.
fn bytes_in(directory: &Path) -> std::io::Result<u64> {
    let mut bytes: u64 = 0;
    for entry in std::fs::read_dir(directory)? {
        let file = entry?.metadata().ok().filter(std::fs::Metadata::is_file);
        bytes = bytes.saturating_add(file.map_or(0, |file| file.len()));
    }
    Ok(bytes)
}

impl Scrape {
    fn text(&self, meters: &WriterMeters) -> Result<String, std::fmt::Error> {
        let mut builder = MetricsBuilder::default();
        self.readiness(&mut builder);
        self.node(&mut builder);
        if let Some(leader) = &self.leader {
            leader.register(&mut builder);
        }
        if let Some(status) = &self.cluster {
            cluster::register(status, &mut builder);
        }
        if let Some(status) = &self.counter {
            counter::register(status, &mut builder);
        }
        let registry = &mut builder.registry;
        registry.register(
            "writer_step_seconds",
            "Time to process a batch",
            meters.step.clone(),
        );
        registry.register(
            "writer_commit_seconds",
            "Time to commit a batch, including fsync",
            meters.commit.clone(),
        );
        builder.text()
    }

    fn readiness(&self, to: &mut MetricsBuilder) {
        let reasons = &self.verdict.reasons;
        to.condition(
            "ready",
            "1 while the node's answers can be relied on",
            reasons.is_empty(),
        );
        let all = (1..)
            .map_while(|number| DegradedReason::try_from(number).ok())
            .map(|reason| {
                (
                    vec![("reason", reason_name(reason).to_owned())],
                    reasons.contains(&reason).into(),
                )
            });
        to.gauges(
            "degraded",
            "1 while the node is degraded for this reason",
            all,
        );
    }

    /// What is true of every node, also of a standby.
    fn node(&self, to: &mut MetricsBuilder) {
        let counters = self.report.counters;
        to.counter("records", "Records accepted", counters.arrivals);
        to.counter(
            "statements",
            "Statements in accepted records",
            counters.statements,
        );
        to.counter(
            "journal_entries",
            "Entries in the journal",
            counters.journal,
        );
        to.gauge(
            "customers",
            "Registered customers",
            self.report.customers.total(),
        );

        let LookupLogState { waiting, missing } = self.lookup_log;
        to.gauge(
            "lookup_log_waiting",
            "Look-ups waiting to be logged, at most 200,000",
            waiting,
        );
        to.counter(
            "lookup_log_missing",
            "Answered look-ups that could not be logged",
            missing,
        );

        let CheckCounts { stored, dropped } = self.checks;
        to.counter(
            "checks_stored",
            "Application checks stored with their answers",
            stored,
        );
        to.counter(
            "checks_dropped",
            "Answered checks that could not be stored",
            dropped,
        );

        to.gauge("store_bytes", "Size of the store on disk", self.store_bytes);
        to.gauge(
            "disk_free_bytes",
            "Free space on the store's disk",
            self.disk.free,
        );
        to.gauge("disk_bytes", "Size of the store's disk", self.disk.total);
        to.condition(
            "disk_full",
            "1 while the disk is too full to accept records",
            self.disk.state == DiskState::Full,
        );

        let calls = self.calls.iter().map(|((method, token, code), count)| {
            let labels = [("method", *method), ("token", token), ("code", *code)];
            (
                labels
                    .map(|(name, value)| (name, value.to_owned()))
                    .to_vec(),
                *count,
            )
        });
        to.counters(
            "api_calls",
            "Completed API calls, by token name (empty if none) and gRPC code",
            calls,
        );
        to.registry.register(
            "api_call_seconds",
            "Time to answer an API call, without streams",
            self.durations.0.clone(),
        );

        to.moment(
            "api_certificate_end_timestamp_seconds",
            "Earliest expiry in the API's certificate chain; absent without TLS",
            self.certificate_ends,
        );
        to.moment(
            "last_backup_timestamp_seconds",
            "Time of the last backup; 0 if none is known",
            self.last_backup.or(Time::from_micros(0)),
        );
    }
}

#[cfg(test)]
mod tests;
