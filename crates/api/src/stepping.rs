//! The service that steps the clock of a node in a simulation.

use std::collections::BTreeMap;

use interlock_node::access::Caller;
use interlock_node::writer::{WriterGone, WriterView};
use interlock_node_transport::system::clock::SteppedClock;
use interlock_record::{FeedId, Time};
use interlock_wire::v1::stepping_server::Stepping;
use interlock_wire::{Violations, time, v1};
use tokio::sync::Mutex;
use tonic::{Request, Response};

use crate::{Reply, shutting_down};

/// The most records for which a step waits.
const MAX_AWAITED: usize = 1_024;

/// Steps the clock, one call after another.
pub(crate) struct SteppingService {
    pub clock: Mutex<SteppedClock>,
    pub writer: WriterView,
    /// Whether other nodes take their time from this one's commits.
    pub has_standbys: bool,
}

#[tonic::async_trait]
impl Stepping for SteppingService {
    async fn step(&self, call: Request<v1::StepRequest>) -> Reply<v1::StepResponse> {
        Caller::require()?;
        let clock = self.clock.lock().await;
        let request = call.get_ref();
        let mut violations = Violations::default();
        let to = request.to.as_ref().ok_or("expected a time".to_owned());
        let to = to.and_then(|to| time(to).map_err(|error| error.to_string()));
        let to = violations.check("to", to.and_then(|to| not_before(clock.now(), to)));
        let after = violations.check("after", awaited(&request.after));
        let (to, after) = violations.finish(to.zip(after))?;
        self.wait_for_records(&after)
            .await
            .map_err(|WriterGone| shutting_down())?;
        self.advance(&clock, to)
            .await
            .map_err(|WriterGone| shutting_down())?;
        Ok(Response::new(v1::StepResponse {}))
    }
}

impl SteppingService {
    /// Waits until the node has accepted these records.
    async fn wait_for_records(&self, after: &BTreeMap<FeedId, u64>) -> Result<(), WriterGone> {
        let mut fresh = self.writer.watch_freshness();
        loop {
            let report = self.writer.next_report().await?;
            let has = |(feed, sequence): (&FeedId, &u64)| {
                report
                    .heads
                    .iter()
                    .any(|(known, head)| known == feed && head.sequence >= *sequence)
            };
            if after.iter().all(has) {
                return Ok(());
            }
            fresh.changed().await.map_err(|_| WriterGone)?;
        }
    }

    /// Moves the clock from one due timer to the next, so that each fires at its own time.
    async fn advance(&self, clock: &SteppedClock, to: Time) -> Result<(), WriterGone> {
        // The writer runs due timers before it replies.
        loop {
            let report = self.writer.next_report().await?;
            // If it does not go by this clock, no timer fires because of it.
            let goes_by_it = !report.clock.state.is_wrong();
            let Some(due) = report.due.filter(|due| goes_by_it && *due <= to) else {
                break;
            };
            clock.move_to(due);
        }
        clock.move_to(to);
        if self.has_standbys {
            self.writer.next_report().await?;
        }
        Ok(())
    }
}

fn not_before(now: Time, to: Time) -> Result<Time, String> {
    if to < now {
        Err(format!("expected a time from {now} on, got {to}"))
    } else {
        Ok(to)
    }
}

fn awaited(after: &[v1::KnownRecord]) -> Result<BTreeMap<FeedId, u64>, String> {
    if after.len() > MAX_AWAITED {
        return Err(format!(
            "expected at most {MAX_AWAITED} records, got {}",
            after.len()
        ));
    }
    let record = |record: &v1::KnownRecord| {
        let member = record.member.parse().map_err(|error| format!("{error}"))?;
        Ok((FeedId::new(member, record.feed), record.sequence))
    };
    after.iter().map(record).collect()
}
