//! Clocks that jump, or go at half speed.

use std::time::{Duration, SystemTime};

use anyhow::{Context as _, ensure};
use interlock_wire::v1::review_client::ReviewClient;
use interlock_wire::v1::{self, Measure};
use tokio::time::sleep;

use super::{Injector, signs};
use crate::callers::SUBJECTS;
use crate::clock::ClockError;
use crate::consent::lookup_request;
use crate::consortium::settled;
use crate::history::subject;
use crate::node::Node;

/// Jumps that a node must detect, and never sign by: eight hours and a year.
const FAR_AHEAD_MS: [i64; 2] = [8 * 3_600_000, 365 * 86_400_000];
/// The largest undetected jump ahead. What a node signs by it must be over soon.
const MOST_AHEAD_MS: u64 = 2_000;
/// How far a clock jumps back, at most.
const MOST_BEHIND_MS: u64 = 3_600_000;
/// How long a clock is wrong, at most.
const MOST_WRONG_MS: u64 = 4_000;
/// How many nodes in a thousand start while their clock is wrong.
const STARTS: u64 = 250;
/// How long an override lasts: less than every jump in [`FAR_AHEAD_MS`].
const OVERRIDE_LIFE: Duration = Duration::from_secs(3_600);

impl Injector<'_> {
    /// Has a node's clock be wrong for a while, and sets it right again. Sometimes the node starts
    /// meanwhile. An override that the wrong clock would expire must survive.
    pub(super) async fn disturb_clock(&mut self, victim: &Node) -> anyhow::Result<()> {
        let clock = victim.clock.as_ref().context("its clock is the system's")?;
        let error = match self.dice.below(5) {
            0 => ClockError::Slow,
            1 => ClockError::Ahead(i64::try_from(self.dice.below(MOST_AHEAD_MS))?),
            2 => ClockError::Ahead(FAR_AHEAD_MS[0]),
            3 => ClockError::Ahead(FAR_AHEAD_MS[1]),
            _ => ClockError::Ahead(-i64::try_from(self.dice.below(MOST_BEHIND_MS))?),
        };
        settled("an override is accepted", async || {
            set_override(victim).await
        })
        .await?;
        clock.set(error)?;
        if self.dice.permille(STARTS) {
            victim.kill();
            victim.start()?;
        }
        sleep(Duration::from_millis(self.dice.below(MOST_WRONG_MS))).await;
        // A node that is still starting gives no answer, and so no wrong one.
        if let Ok((measure, is_ready)) = look_up(victim).await {
            let name = &victim.name;
            ensure!(
                measure == Measure::Lock || !is_ready,
                "{name} is ready without its override"
            );
        }
        clock.set(ClockError::None)?;
        signs(victim).await?;
        settled(
            &format!("{} applies its override", victim.name),
            async || {
                let (measure, _) = look_up(victim).await?;
                ensure!(measure == Measure::Lock, "it answers {measure:?}");
                Ok(())
            },
        )
        .await
    }
}

/// Locks a subject that no caller flags.
async fn set_override(node: &Node) -> anyhow::Result<()> {
    let Some(v1::subject::By::Tag(tag)) = subject(SUBJECTS).by else {
        unreachable!("subjects are tags")
    };
    let request = v1::OverrideRequest {
        subject: tag,
        measure: Measure::Lock.into(),
        until: Some((SystemTime::now() + OVERRIDE_LIFE).into()),
        by: "torture".to_owned(),
        why: "must survive a clock jump".to_owned(),
        ..Default::default()
    };
    ReviewClient::new(node.connect().await?)
        .r#override(request)
        .await?;
    Ok(())
}

/// The measure on the overridden subject, and whether the answer is marked as ready.
async fn look_up(node: &Node) -> anyhow::Result<(Measure, bool)> {
    let request = lookup_request(vec![subject(SUBJECTS)]);
    let answer = node.platform().await?.lookup(request).await?.into_inner();
    let measure = answer
        .decisions
        .first()
        .context("the answer has no decision")?
        .apply();
    Ok((
        measure,
        answer
            .freshness
            .and_then(|it| it.readiness)
            .is_some_and(|it| it.ready),
    ))
}
