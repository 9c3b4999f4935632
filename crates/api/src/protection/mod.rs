//! Gathers the facts from which [`interlock_node::protection`] lists what leaves the lender unprotected.
//! It reads no loans: those figures come from the last background scan.

mod last_backup;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use interlock_engine::ledger::rows::{ImportRow, LoanListRow, RefusalsRow};
use interlock_node::access::Access;
use interlock_node::access::certificate::ApiCertificate;
use interlock_node::protection::{Facts, conditions};
use interlock_node::writer::Report;
use interlock_record::Time;
use interlock_wire::sibling::sibling_client::SiblingClient;
use interlock_wire::sibling::{GetNodeFactsRequest, NodeFacts};
use interlock_wire::{timestamp, v1};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tonic::Result;

pub use self::last_backup::last_backup_at;
use self::last_backup::unsaved_since;
use crate::{ArrearsMonitor, ReadContext, read_for_stream};

/// How long another node of the cluster has to answer. One that is down has no callers either.
const SIBLING_TIMEOUT: Duration = Duration::from_millis(500);

/// How many imports are searched for unfinished ones.
const RECENT_IMPORTS: usize = 100;

/// The sources of facts that a [`ReadContext`] lacks. One serves all terms of a node.
pub struct ProtectionMonitor {
    access: Access,
    /// Counts the loans in arrears, in the background.
    pub arrears: Arc<ArrearsMonitor>,
    /// When the node started.
    started_at: Time,
    /// Set once the API listens, if it speaks TLS.
    pub certificate: OnceLock<Arc<ApiCertificate>>,
}

impl ProtectionMonitor {
    /// A monitor for a node that started at `started_at`.
    pub fn new(access: &Access, arrears: ArrearsMonitor, started_at: Time) -> Arc<Self> {
        Arc::new(Self {
            access: access.clone(),
            arrears: Arc::new(arrears),
            started_at,
            certificate: OnceLock::new(),
        })
    }

    /// The member's list. `report` must be that of a single node's writer, or of a leader's.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub async fn list(
        self: &Arc<Self>,
        context: &ReadContext,
        report: &Report,
    ) -> Result<v1::GetProtectionResponse> {
        let (reporting, mut nodes) =
            tokio::join!(self.arrears.update(context), sibling_facts(context));
        nodes.push(self.node_facts(context).await?);

        let started_at = self.started_at;
        let store = context.store.clone();
        let now = context.now();
        let (refusals, lists, imports, last_backup, unsaved_since) = read_for_stream(move || {
            Ok((
                RefusalsRow::read(&store, now)?,
                LoanListRow::all(&store)?,
                ImportRow::list(&store, u64::MAX, RECENT_IMPORTS)?,
                last_backup_at(&store)?,
                unsaved_since(&store, started_at)?,
            ))
        })
        .await?;

        let incomplete = reporting.is_none();
        let facts = Facts {
            counter: context.counter_context.counter_status(),
            reporting: reporting.unwrap_or_default(),
            brake: v1::BrakeStatus {
                waiting: report.brake.waiting,
                engaged_at: report.brake.engaged_at.map(timestamp),
                ..Default::default()
            },
            tokens: self.tokens(),
            customers: report.customers.total(),
            refusals,
            lists,
            imports,
            unsaved_since: Some(unsaved_since),
            nodes,
        };
        Ok(v1::GetProtectionResponse {
            conditions: conditions(&facts, &context.charters.now(), now),
            incomplete,
            last_backup_at: last_backup.map(timestamp),
            exposure: self.arrears.exposure(),
        })
    }

    /// What only this node knows.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub async fn node_facts(self: &Arc<Self>, context: &ReadContext) -> Result<NodeFacts> {
        let this = self.clone();
        let certificate_end = read_for_stream(move || Ok(this.certificate_end())).await?;
        let counter = &context.counter_context;
        let mut failing = self.access.counts().failing_callers(context.clock.now());
        // A revoked token makes no further call that could succeed. The other callers' names are in brackets.
        let tokens = self.tokens();
        failing
            .retain(|(name, _)| name.starts_with('(') || tokens.iter().any(|it| it.name == *name));

        Ok(NodeFacts {
            lacks_counter: counter.lacks_counter()
                || counter
                    .counter_status()
                    .is_some_and(|it| !it.problem.is_empty()),
            counter_lost_at: counter.monitor.lost_at.borrow().map(timestamp),
            certificate_ends_at: certificate_end.map(timestamp),
            customer_streams: context.customer_streams.receiver_count() as u64,
            failing_callers: failing
                .into_iter()
                .map(|(name, since)| (name, timestamp(since)))
                .collect(),
        })
    }

    /// When the API's certificate ends. Blocks.
    pub fn certificate_end(&self) -> Option<Time> {
        self.certificate.get()?.ends_at()
    }

    /// The API's tokens, without their secrets.
    pub fn tokens(&self) -> Vec<v1::Token> {
        self.access.tokens().list()
    }
}

/// The facts of the cluster's other nodes, without those that are down.
async fn sibling_facts(context: &ReadContext) -> Vec<NodeFacts> {
    let siblings = context.cluster.iter().flat_map(|it| it.siblings());
    let calls: JoinSet<_> = siblings
        .map(async |(_, channel)| {
            let mut client = SiblingClient::new(channel);
            let call = client.get_node_facts(GetNodeFactsRequest {});
            Some(
                timeout(SIBLING_TIMEOUT, call)
                    .await
                    .ok()?
                    .ok()?
                    .into_inner(),
            )
        })
        .collect();
    calls.join_all().await.into_iter().flatten().collect()
}
