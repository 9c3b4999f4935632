//! Look-ups and application checks at one node. While its process runs, none may fail or wait for an election.

use std::sync::Arc;
use std::time::Duration;

use interlock_wire::v1;
use interlock_wire::v1::activities_client::ActivitiesClient;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};
use tonic::Status;

use super::deployment::Deployment;
use super::requests::Fresh;
use super::timestamped;
use crate::figures::Figure;
use crate::history::History;
use crate::node::Node;

/// The pause between two calls.
const PAUSE: Duration = Duration::from_millis(80);

/// Calls a node until it is told to stop.
pub async fn probe(
    deployment: Arc<Deployment>,
    history: Arc<History>,
    index: usize,
    stopped: watch::Receiver<bool>,
) {
    let node = &deployment.nodes()[index];
    let site = &deployment.sites[index];
    // The run of the process in which it last answered. Until then it may still be starting.
    let mut answering = site.current_run();
    for is_lookup in [true, false].into_iter().cycle() {
        if *stopped.borrow() {
            return;
        }

        let run = site.current_run();
        let begun = Instant::now();
        let (result, count, longest) = if is_lookup {
            (
                look_up(node).await.map(drop),
                Figure::ProbedLookUps,
                Figure::SlowestLookUpMs,
            )
        } else {
            let answer = apply(node).await;
            let is_unrecorded = answer.as_ref().is_ok_and(|it| it.recorded == Some(false));
            history.add(Figure::Unrecorded, u64::from(is_unrecorded));
            (
                answer.map(drop),
                Figure::ProbedApplications,
                Figure::SlowestApplicationMs,
            )
        };

        let must_answer = run.is_some() && run == answering && run == site.current_run();
        match result {
            Ok(()) if must_answer => history.count(count, longest, begun.elapsed()),
            Ok(()) => answering = run,
            Err(status) if must_answer => {
                history.wrong(timestamped(format!(
                    "{} fails {count:?}: {status}",
                    node.name
                )));
            }
            Err(_) => {}
        }
        sleep(PAUSE).await;
    }
}

/// Looks up a subject of whom nothing is known.
///
/// # Errors
/// When the call fails.
pub async fn look_up(node: &Node) -> Result<v1::LookupResponse, Status> {
    Ok(node
        .platform()
        .await?
        .lookup(Fresh::next().lookup())
        .await?
        .into_inner())
}

/// Checks a new application, which need not be recorded.
///
/// # Errors
/// When the call fails.
pub async fn apply(node: &Node) -> Result<v1::CheckApplicationResponse, Status> {
    let request = v1::CheckApplicationRequest {
        allow_unrecorded: true,
        allow_unknown_counts: true,
        ..Fresh::next().application()
    };
    Ok(ActivitiesClient::new(node.connect().await?)
        .check_application(request)
        .await?
        .into_inner())
}
