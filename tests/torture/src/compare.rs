//! Asks all nodes about one borrower after the other while callers write: they must come to say the same.

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use anyhow::ensure;
use interlock_trials::dice::Dice;
use interlock_wire::v1::{ExplainRequest, ExplainResponse};
use prost_types::Timestamp;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use crate::callers::SUBJECTS;
use crate::consortium::{Consortium, SETTLING};
use crate::figures::Figure;
use crate::history::{History, subject};

/// How long to wait before they are asked again.
const RETRY: Duration = Duration::from_millis(5);
/// The pause between two borrowers.
const PAUSE: Duration = Duration::from_millis(10);

/// Compares the nodes that run.
pub struct Comparer {
    /// The nodes.
    pub consortium: Arc<Consortium>,
    /// Where it notes what must not be.
    pub history: Arc<History>,
    /// Whom it asks about next.
    pub dice: Dice,
}

impl Comparer {
    /// Compares until it is told to stop.
    pub async fn compare(mut self, stopped: watch::Receiver<bool>) {
        while !*stopped.borrow() {
            let number = self.dice.below(SUBJECTS);
            let begun = Instant::now();
            while let Err(difference) = self.decide_alike_on(number).await {
                if begun.elapsed() > SETTLING {
                    return self.history.wrong(format!("{difference:#}"));
                }
                sleep(RETRY).await;
            }
            let count = Figure::ComparedMeanwhile;
            let longest = Figure::LongestUnlikeMs;
            self.history.count(count, longest, begun.elapsed());
            sleep(PAUSE).await;
        }
    }

    /// Compares what the nodes say of a borrower. One may be down.
    async fn decide_alike_on(&self, number: u64) -> anyhow::Result<()> {
        let at = Some(Timestamp::from(SystemTime::now()));
        let mut first: Option<(&str, ExplainResponse)> = None;
        let mut answered = 0;
        for node in &self.consortium.nodes {
            let Ok(mut platform) = node.platform().await else {
                continue;
            };
            let request = ExplainRequest {
                subject: Some(subject(number)),
                at,
                ..Default::default()
            };
            let Ok(answer) = platform.explain(request).await else {
                continue;
            };
            let mut answer = answer.into_inner();
            answered += 1;
            // Only the issuer has the notice, and other members get a digest of the case.
            for flag in &mut answer.flags {
                flag.notice_ref.clear();
                flag.case_ref.clear();
            }
            let (name, other) = first.get_or_insert_with(|| (&node.name, answer.clone()));
            ensure!(
                decide_alike(other, &answer),
                "{name} and {} decide differently on {number}: {:?}, {:?}",
                node.name,
                other.transitions,
                answer.transitions
            );
        }
        let all = self.consortium.nodes.len();
        ensure!(answered + 1 >= all, "{answered} of {all} nodes answer");
        Ok(())
    }
}

/// Whether two nodes know the same of a borrower, and weigh it alike.
pub fn decide_alike(a: &ExplainResponse, b: &ExplainResponse) -> bool {
    (&a.flags, &a.measures, &a.transitions) == (&b.flags, &b.measures, &b.transitions)
}
