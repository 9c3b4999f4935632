//! One call through several nodes. A client with a single address does not come here.
//!
//! Cheap calls are hedged: if a node is slow, the next is asked too. Any other call runs on one
//! node at a time. HTTP/2 pings end it if that node freezes, and a hedged health check finds the next.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::Poll;
use std::time::Duration;

use backon::{BackoffBuilder as _, ExponentialBuilder};
use interlock_wire::v1::{self, DegradedReason};
use tokio::time::{Instant, sleep_until, timeout_at};
use tonic::Response;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;
use tonic_health::pb::{HealthCheckRequest, HealthCheckResponse};

use crate::erased::{AnyRequest, AnyResponse, GrpcCall, erase};
use crate::nodes::AVOID_DEGRADED;
use crate::token::Channel;
use crate::{Client, Error, Rpc};

/// How long a hedged call waits before it asks another node. A standby needs 250 ms to answer an
/// application check without its leader.
const HEDGE_AFTER: Duration = Duration::from_millis(300);
/// The waits once every node has failed. The longest is the most that a write adds to an election.
const BACK_OFF: ExponentialBuilder = ExponentialBuilder::new()
    .with_min_delay(Duration::from_millis(25))
    .with_max_delay(Duration::from_millis(250))
    .without_max_times();

/// A response, and the node that gave it.
pub(crate) type Answer = Result<(usize, AnyResponse), Error>;

/// When a hedged call gives up before its deadline.
#[derive(Clone, Copy, PartialEq, Eq)]
enum GiveUp {
    Never,
    WhenAllFailed,
}

/// The standard health check, which needs no token and counts against no rate.
#[derive(Clone)]
struct Probe;

impl Client {
    /// Tries the nodes until one answers or the timeout has passed. `outage` gets the last failure
    /// after which a call that is not hedged was repeated.
    pub(crate) async fn fail_over(
        &self,
        request: &dyn AnyRequest,
        outage: &mut Option<Error>,
    ) -> Answer {
        let deadline = self.deadline();
        if request.is_hedged() {
            return self.hedge(request, deadline, GiveUp::Never).await;
        }

        let is_repeatable = request.is_retried() && !request.lacks_key();
        let mut node = if is_repeatable {
            self.nodes.preferred()
        } else {
            self.find_node(deadline, GiveUp::Never).await?
        };

        let mut failures = 0;
        let mut refusal = None;
        loop {
            let error = match timeout_at(deadline, self.send(node, request)).await {
                Ok(Ok(response)) => return Ok((node, response)),
                Ok(Err(error)) if !error.is_transient() => return Err(error),
                Ok(Err(error)) => error,
                Err(_) => refusal.take().unwrap_or_else(|| self.timed_out()),
            };

            self.nodes.demote(node);
            failures += 1;
            let retry_at = Instant::now() + self.back_off(failures);
            if !is_repeatable || retry_at >= deadline {
                return Err(error);
            }

            sleep_until(retry_at).await;
            match self.find_node(deadline, GiveUp::Never).await {
                Ok(next) => node = next,
                Err(_) => return Err(error),
            }
            *outage = Some(error.clone());
            refusal = error.refusal().is_some().then_some(error).or(refusal);
        }
    }

    /// Checks that some node answers, and prefers it.
    pub(crate) async fn reach_any(&self) -> Result<(), Error> {
        let address = self.address().clone();
        match self.find_node(self.deadline(), GiveUp::WhenAllFailed).await {
            Err(Error::Disconnected { cause, .. }) => Err(Error::Connect { address, cause }),
            result => result.map(drop),
        }
    }

    async fn find_node(&self, deadline: Instant, give_up: GiveUp) -> Result<usize, Error> {
        Ok(Box::pin(self.hedge(&Probe, deadline, give_up)).await?.0)
    }

    async fn hedge(
        &self,
        request: &dyn AnyRequest,
        mut deadline: Instant,
        give_up: GiveUp,
    ) -> Answer {
        let nodes = &self.nodes;
        let delay = HEDGE_AFTER.min(self.timeout / 3);
        // In the order in which they started.
        let mut running: Vec<(usize, _)> = Vec::new();
        let mut start_at = Instant::now();
        let mut failures = 0;
        let mut failure = None::<Error>;
        let mut degraded = None;

        loop {
            if Instant::now() >= start_at
                && let Some(node) = nodes.first_idle(|node| running.iter().any(|it| it.0 == node))
            {
                running.push((node, Box::pin(self.send(node, request))));
                start_at = Instant::now() + delay;
            }

            let may_start = running.len() < nodes.count() && degraded.is_none();
            let wake_at = if may_start {
                start_at.min(deadline)
            } else {
                deadline
            };
            let Ok((position, result)) = timeout_at(wake_at, first_ready(&mut running)).await
            else {
                if wake_at < deadline {
                    continue;
                }
                running
                    .iter()
                    .rev()
                    .for_each(|(slow, _)| nodes.demote(*slow));
                // A node's refusal says more than the timeout. A broken connection is reported only if
                // no other attempt was still running.
                let failure = failure.filter(|it| it.refusal().is_some() || running.is_empty());
                return degraded.ok_or_else(|| failure.unwrap_or_else(|| self.timed_out()));
            };

            let (node, _) = running.remove(position);
            let result = match result {
                Err(error) if error.is_transient() => {
                    nodes.demote(node);
                    failures += 1;
                    let all_failed = failures >= nodes.count() && running.is_empty();
                    if degraded.is_some() || (all_failed && give_up == GiveUp::WhenAllFailed) {
                        return degraded.ok_or(error);
                    }
                    start_at = Instant::now() + self.back_off(failures);
                    if failure.is_none() || error.refusal().is_some() {
                        failure = Some(error);
                    }
                    continue;
                }
                result => result,
            };

            // The nodes that were asked earlier have been overtaken.
            running[..position]
                .iter()
                .rev()
                .for_each(|(slow, _)| nodes.demote(*slow));
            let response = match result {
                Ok(response) => response,
                Err(error) => return degraded.ok_or(error),
            };

            let has_left_node =
                request.is_degraded(&response) && nodes.leave_degraded(node, AVOID_DEGRADED);
            if !has_left_node || degraded.is_some() {
                return Ok((node, response));
            }

            // One other node gets a short time to do better.
            degraded = Some((node, response));
            running.clear();
            start_at = Instant::now();
            deadline = deadline.min(start_at + delay);
        }
    }

    pub(crate) fn deadline(&self) -> Instant {
        // A caller may pass `Duration::MAX` for no limit.
        Instant::now() + self.timeout.min(Duration::from_secs(u32::MAX.into()))
    }

    fn back_off(&self, failures: usize) -> Duration {
        let retries = failures.checked_sub(self.nodes.count());
        retries
            .and_then(|n| BACK_OFF.build().nth(n))
            .unwrap_or_default()
    }
}

impl Rpc for Probe {
    type Response = HealthCheckResponse;

    fn is_degraded(response: &HealthCheckResponse) -> bool {
        response.status() != ServingStatus::Serving
    }

    fn send(&self, channel: Channel) -> GrpcCall {
        Box::pin(async move {
            let mut client = HealthClient::new(channel);
            let response = match client.check(HealthCheckRequest::default()).await {
                // A refusal also shows that the node is alive.
                Err(status) if !crate::error::is_transient(&status) => {
                    Response::new(HealthCheckResponse::default())
                }
                result => result?,
            };
            Ok(response.map(erase))
        })
    }
}

/// Whether an answer is degraded for a reason that the member's other nodes may not share.
pub(crate) fn is_locally_degraded(readiness: Option<&v1::Readiness>) -> bool {
    use DegradedReason::{
        Configuration, Disk, Diverged, MissingPepper, NoDatabase, ReplicationLag,
    };
    readiness
        .into_iter()
        .flat_map(v1::Readiness::reasons)
        .any(|it| {
            matches!(
                it,
                NoDatabase | ReplicationLag | Diverged | Configuration | Disk | MissingPepper
            )
        })
}

/// The position and output of the first attempt to finish. Never ready if there is none.
async fn first_ready<F: Future>(running: &mut [(usize, Pin<Box<F>>)]) -> (usize, F::Output) {
    poll_fn(|context| {
        for (position, (_, attempt)) in running.iter_mut().enumerate() {
            if let Poll::Ready(output) = attempt.as_mut().poll(context) {
                return Poll::Ready((position, output));
            }
        }
        Poll::Pending
    })
    .await
}
