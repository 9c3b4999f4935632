//! Sends the events of a file through running nodes, and compares their decisions.

mod observer;
mod player;
mod report;
mod settle;
mod speed;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::try_join_all;
use interlock_admin::exit::Failure;
use interlock_admin::wording::{Say, counted};
use interlock_client::{Client, random_key};
use interlock_record::{IdType, Time, WithdrawCause, saturating_u64};
use interlock_sim::events::Events;
use tokio::task::JoinSet;
use tokio::time::Instant;

use self::observer::Observer;
pub use self::player::{ObservedAt, Sent};
use self::player::{Player, RunSettings};
pub use self::report::{LockReport, Quantiles, Report};
use self::settle::Settling;
use self::speed::Pace;
pub use self::speed::Speed;

/// The case number, notice, purpose and consent of everything that a replay sends. With a case
/// number, a later flag can lower an earlier one.
const REFERENCE: &str = "replay";

/// Called with the size of each acknowledged batch, and dropped after the last one.
pub type Progress = Box<dyn Fn(u64) + Send + Sync>;

/// How events are sent, and through which nodes.
#[derive(Debug)]
pub struct Replay {
    /// The name of the events' file, for errors.
    pub file: String,
    /// The node of each issuer. The events of any other issuer are not sent.
    pub nodes: BTreeMap<String, Client>,
    /// The subjects' identifier type.
    pub id_type: IdType,
    /// The observation time of each flag.
    pub observed_at: ObservedAt,
    /// The cause given for withdrawals.
    pub cause: WithdrawCause,
    /// How fast the events are sent.
    pub speed: Speed,
    /// How long the nodes may take to converge after the last event.
    pub settle_limit: Duration,
    /// Told about outages of the nodes.
    pub say: Say,
}

impl Replay {
    /// Sends the events, waits until every announced measure is in force, and compares the nodes.
    ///
    /// # Errors
    /// If the nodes belong to different consortia, refuse an event, or do not converge in time.
    pub async fn run(&self, events: Events, progress: Progress) -> anyhow::Result<Report> {
        let subjects: BTreeSet<String> = events
            .values()
            .flatten()
            .map(|event| event.subject.clone())
            .collect();
        let issuers = events.len();
        let count = events.values().map(Vec::len).sum::<usize>() as u64;
        let observers = self.observe().await?;

        let started = Instant::now();
        let sent = self.send(events, progress).await?;
        let sending = started.elapsed();

        let settling = Settling {
            observers: &observers,
            subjects: subjects.iter().map(String::as_str).collect(),
            id_type: self.id_type,
            limit: self.settle_limit,
        };
        let outcome = settling.outcome().await.map_err(|failure| {
            let flags = counted(sent.flags, "flag");
            let withdrawals = counted(sent.withdrawals, "withdrawal");
            let sent = format!("{flags} and {withdrawals} were sent");
            anyhow::Error::from(failure).context(sent)
        })?;
        let locks: Vec<_> = observers.iter().map(Observer::locks).collect();
        let sending_ms = saturating_u64(sending.as_millis());
        Ok(Report {
            nodes: observers.len(),
            issuers,
            events: count,
            sent,
            subjects: subjects.len(),
            subjects_at: outcome.subjects_at.into_iter().rev().collect(),
            sending_ms,
            flags_per_second: sent.flags.saturating_mul(1_000) / sending_ms.max(1),
            locks: LockReport::of(&locks),
            alike: outcome.differing == 0,
            differing: outcome.differing,
            differences: outcome.differences,
        })
    }

    /// Begins to watch every node.
    async fn observe(&self) -> Result<Vec<Observer>, Failure> {
        let nodes: BTreeMap<_, _> = self.nodes.values().map(|it| (it.address(), it)).collect();
        let starts = nodes
            .into_values()
            .map(|node| Observer::start(node.clone(), self.say));
        let mut observers = try_join_all(starts).await?;
        observers.sort_by(|one, other| one.member.cmp(&other.member));

        if let Some(pair) = observers
            .windows(2)
            .find(|pair| pair[0].consortium != pair[1].consortium)
        {
            return Err(Failure::bad_input(format!(
                "expected nodes of one consortium: those at {} and {} belong to different ones",
                pair[0].node.address(),
                pair[1].node.address()
            )));
        }
        Ok(observers)
    }

    /// Sends every issuer's events through its node, all at once.
    async fn send(&self, events: Events, progress: Progress) -> anyhow::Result<Sent> {
        let first = events
            .values()
            .filter_map(|events| events.first())
            .map(|event| event.at)
            .min();
        let settings = Arc::new(RunSettings {
            file: self.file.clone(),
            run: random_key()?,
            id_type: self.id_type,
            observed_at: self.observed_at,
            cause: self.cause,
            pace: Pace::starting_now(self.speed, first.unwrap_or(Time::MIN)),
            progress,
        });

        let mut players = JoinSet::new();
        for (issuer, events) in events {
            let Some(node) = self.nodes.get(&issuer) else {
                continue;
            };
            let is_same = |other: &&Client| other.address() == node.address();
            let is_alone = self.nodes.values().filter(is_same).count() == 1;
            let player = Player::new(Arc::clone(&settings), node.clone(), is_alone);
            players.spawn(player.play(events));
        }

        let mut sent = Sent::default();
        while let Some(done) = players.join_next().await {
            sent.add(done??);
        }
        Ok(sent)
    }
}
