//! Callers that load a server at the same time, each in a closed loop.

use std::time::{Duration, Instant};

use tokio::task::JoinSet;

use crate::harness::measurement::{Budget, Case, Turn};

/// A client that makes one call after the other.
pub(crate) trait Caller: Send + 'static {
    /// Waits for one answer and checks it. Returns the number of operations that it completes.
    fn call(&mut self) -> impl Future<Output = anyhow::Result<u64>> + Send;
}

/// A case in which these callers run concurrently.
pub(crate) fn calling<C: Caller>(callers: impl IntoIterator<Item = C>) -> Case<'static> {
    let mut callers: Vec<C> = callers.into_iter().collect();
    Case::new(async move |budget| drive(&mut callers, budget).await)
}

/// Runs the callers for one turn.
///
/// Even a lone caller gets a task: on the main thread, each of its calls would include two
/// needless thread switches.
pub(crate) async fn drive<C: Caller>(callers: &mut Vec<C>, budget: Budget) -> anyhow::Result<Turn> {
    let budget = budget.shared_by(callers.len());
    let begun = Instant::now();
    let mut tasks: JoinSet<_> = callers.drain(..).map(|it| run(it, budget, begun)).collect();
    let mut all = Turn::default();
    while let Some(ended) = tasks.join_next().await {
        let (caller, turn) = ended??;
        callers.push(caller);
        all.operations += turn.operations;
        all.took = all.took.max(turn.took);
        all.latencies.extend(turn.latencies);
    }
    Ok(all)
}

async fn run<C: Caller>(
    mut caller: C,
    budget: Budget,
    begun: Instant,
) -> anyhow::Result<(C, Turn)> {
    let mut turn = Turn::default();
    let mut called: Duration = begun.elapsed();
    while !budget.is_spent(turn.took, turn.operations) {
        turn.operations += caller.call().await?;
        turn.took = begun.elapsed();
        turn.latencies.push(turn.took.saturating_sub(called));
        called = turn.took;
    }
    Ok((caller, turn))
}
