//! The counter's metrics and readiness probe. Labels are members and fixed names, never pseudonyms.

use std::time::{Instant, UNIX_EPOCH};

use interlock_node_transport::metrics::{Endpoint, Labels, MetricsBuilder, Probe, durations};
use interlock_record::MemberId;
use interlock_wire::counter::CallResponse;
use interlock_wire::counter::call_request::Operation;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::metrics::histogram::Histogram;
use serde_json::json;
use tonic::Result;
use tonic_types::StatusExt as _;

use crate::health::Monitor;

/// What an instance has counted since it started.
pub(crate) struct Meters {
    calls: Family<Labels, Counter>,
    durations: Family<[(&'static str, &'static str); 1], Histogram>,
    refused_connections: Family<[(&'static str, &'static str); 1], Counter>,
    losses: Counter,
    /// In seconds since 1970; 0 before the first.
    last_loss: Gauge,
    restored: Family<Labels, Counter>,
    rejected: Family<Labels, Counter>,
}

/// Counts a call when dropped, so that it also counts if the node has stopped waiting.
pub(crate) struct MeteredCall<'a> {
    meters: &'a Meters,
    member: MemberId,
    operation: &'static str,
    started_at: Instant,
    result: Option<String>,
}

impl Meters {
    pub(crate) fn new() -> Self {
        let (calls, refused_connections, losses, restored, rejected) = Default::default();
        Self {
            calls,
            durations: Family::new_with_constructor(durations),
            refused_connections,
            losses,
            last_loss: Gauge::default(),
            restored,
            rejected,
        }
    }

    pub(crate) fn begin(&self, member: MemberId, operation: Option<&Operation>) -> MeteredCall<'_> {
        let operation = operation.map_or("Unknown", |operation| match operation {
            Operation::Check(_) => "Check",
            Operation::Drawdown(_) => "Drawdown",
            Operation::Dispute(_) => "Dispute",
            Operation::Put(_) => "Put",
            Operation::Get(_) => "Get",
            Operation::List(_) => "List",
            Operation::Read(_) => "Read",
            Operation::Undo(_) => "Undo",
            Operation::Offer(_) => "Offer",
            Operation::Sync(_) => "Sync",
            Operation::Fetch(_) => "Fetch",
            Operation::Resend(_) => "Resend",
            Operation::CopyFrom(_) => "CopyFrom",
        });
        MeteredCall {
            meters: self,
            member,
            operation,
            started_at: Instant::now(),
            result: None,
        }
    }

    pub(crate) fn count_loss(&self) {
        self.losses.inc();
        // Prometheus compares it with its own wall clock.
        let now = UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
        self.last_loss.set(now.cast_signed());
    }

    pub(crate) fn count_restored(&self, member: MemberId, entries: u64) {
        self.restored.get_or_create(&label(member)).inc_by(entries);
    }

    pub(crate) fn count_rejected(&self, member: MemberId, copies: u64) {
        self.rejected.get_or_create(&label(member)).inc_by(copies);
    }

    pub(crate) fn refuse_connection(&self, reason: &'static str) {
        self.refused_connections
            .get_or_create(&[("reason", reason)])
            .inc();
    }
}

fn label(member: MemberId) -> Labels {
    vec![("member", member.to_string())]
}

impl MeteredCall<'_> {
    pub(crate) fn end(mut self, answer: &Result<CallResponse>) {
        self.result = Some(match answer {
            Ok(response) if response.needs_charters => "NEEDS_CHARTER".to_owned(),
            Ok(_) => "OK".to_owned(),
            Err(error) => error
                .get_details_error_info()
                .map_or_else(|| "INVALID".to_owned(), |it| it.reason),
        });
    }
}

impl Drop for MeteredCall<'_> {
    fn drop(&mut self) {
        let labels = vec![
            ("member", self.member.to_string()),
            ("operation", self.operation.to_owned()),
            (
                "result",
                self.result.take().unwrap_or_else(|| "CANCELLED".to_owned()),
            ),
        ];
        self.meters.calls.get_or_create(&labels).inc();
        let seconds = self.started_at.elapsed().as_secs_f64();
        self.meters
            .durations
            .get_or_create(&[("operation", self.operation)])
            .observe(seconds);
    }
}

impl Endpoint for Monitor {
    fn probe(&self, path: &str) -> Option<Probe> {
        let reasons = Vec::from_iter(self.health().is_err().then_some("DATABASE"));
        let ready = reasons.is_empty();
        (path == "/readyz").then(|| (ready, json!({ "ready": ready, "reasons": reasons })))
    }

    async fn text(&self) -> anyhow::Result<String> {
        let mut to = MetricsBuilder::default();
        let health = self.health();
        let meters = &self.shared.meters;
        let Meters {
            calls,
            durations,
            refused_connections,
            losses,
            last_loss,
            restored,
            rejected,
        } = meters;

        // Prometheus misses the first increase of a series that did not start at zero.
        for member in health.iter().flat_map(|it| it.used.keys()) {
            meters.count_restored(*member, 0);
            meters.count_rejected(*member, 0);
        }

        to.registry.register(
            "counter_losses",
            "Losses of commits that this instance was the first to detect",
            losses.clone(),
        );
        to.registry.register(
            "counter_last_loss_timestamp_seconds",
            "When this instance last detected a loss of commits; 0 before the first",
            last_loss.clone(),
        );
        to.registry.register(
            "counter_restored_entries",
            "Entries that a member's copies have added or changed",
            restored.clone(),
        );
        to.registry.register(
            "counter_rejected_copies",
            "Copies that the signing key could not verify",
            rejected.clone(),
        );

        to.registry.register(
            "counter_calls",
            "Calls that this instance has finished",
            calls.clone(),
        );
        to.registry.register(
            "counter_call_seconds",
            "Time to answer a call, including the queue and the commit",
            durations.clone(),
        );
        to.registry.register(
            "counter_refused_connections",
            "Failed handshakes, and connections over the limit",
            refused_connections.clone(),
        );

        to.gauge(
            "counter_database_up",
            "1 while the database accepts commits",
            health.is_ok().into(),
        );
        if let Ok(health) = health {
            let help = "1 if synchronous_standby_names is set, and on Aurora";
            let is_synchronous = health.database.as_ref().is_some_and(|it| it.is_synchronous);
            to.gauge("counter_database_synchronous", help, is_synchronous.into());
            let help = "Groups that have asked a question in the last 30 days";
            to.gauge("counter_groups", help, health.groups.into());
            to.gauge(
                "counter_schema",
                "The database's schema",
                health.schema.into(),
            );

            let help = "1 while answers are incomplete after a loss";
            to.gauge(
                "counter_recovering",
                help,
                health.recovering_until.is_some().into(),
            );
            let help = "Members that have not confirmed their entries since a loss, or cannot";
            let gaps = health
                .gaps
                .iter()
                .filter(|it| !health.awaited.contains(it))
                .count();
            to.gauge(
                "counter_awaited_members",
                help,
                (health.awaited.len() + gaps) as u64,
            );

            let limits = &self.shared.options.limits;
            let budgets = health
                .used
                .keys()
                .map(|it| (label(*it), limits.budget_of(*it)));
            to.gauges(
                "counter_member_budget",
                "Identifiers allowed per day",
                budgets,
            );
            let used = health
                .used
                .iter()
                .map(|(member, used)| (label(*member), *used));
            to.gauges(
                "counter_member_budget_used",
                "Identifiers asked about since midnight UTC, at all instances together",
                used,
            );
        }
        Ok(to.text()?)
    }
}
