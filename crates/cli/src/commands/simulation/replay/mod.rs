//! `interlock events replay`: a file of events played through running nodes, and what came of it.

mod map;
mod observer;
mod player;
mod report;
mod settle;
mod speed;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use clap::Args;
use indicatif::{ProgressBar, ProgressStyle};
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::counted;
use interlock_client::{Client, NodeAddress, random_key};
use interlock_import::NodeContext;
use interlock_record::{Country, IdType, Span, Time, WithdrawCause};
use interlock_sim::events::{Events, Purpose, Reading};
use interlock_tables::Zone;
use observer::Observer;
use player::{ObservedAt, Player, RunSettings, Sent};
use report::Report;
use settle::Settling;
use speed::{Pace, Speed};
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::client::{connect, duration};
use crate::event_file;
use crate::exit::say_as_program;
use crate::output::Output;
use crate::term::term;

/// The case number, notice, purpose and consent of everything that a replay sends. With a case
/// number, a later flag can lower an earlier one.
const REFERENCE: &str = "replay";

/// Replay an event file through running nodes and compare their decisions.
///
/// The file is CSV (optionally gzipped) or XLSX. Its header names the columns time, issuer, op and
/// subject, in any order, in English or Chinese. Optional reason, severity, confidence and measure
/// columns override the options for individual flags; other columns are ignored. `add` raises a
/// flag, `del` withdraws the issuer's flags on that subject, including those from an earlier file,
/// and `repay` reports a cure. Issuers run concurrently. Each sends its events to its own node in
/// order, one acknowledged batch at a time. Nothing is sent unless the whole file is valid.
///
/// Events are treated as current: their timestamps set only the order and, with --speed N, the
/// pace. It is for trial nodes: every case number, notice, purpose and consent is `replay`.
///
/// Finishes when all nodes have the same records and every announced measure is in force. Exits
/// with code 0 if all nodes agree, 1 if they do not, and 7 if --settle-limit is exceeded.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock events replay events.csv.gz --map acme=http://127.0.0.1:7101 --map bolt=http://127.0.0.1:7102
  interlock events replay events.csv.gz --map nodes.toml --speed 86400")]
pub(crate) struct Replay {
    /// The event file; - reads stdin.
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// An issuer's node, or a TOML file with lines like `acme = "unix:acme.sock"`; may be repeated.
    /// Issuers that share a node are one member, and their flags replace each other.
    #[arg(long = "map", value_name = "ISSUER=ADDR|FILE", required = true)]
    map: Vec<String>,
    /// Playback speed: a multiple of real time, or max for as fast as the nodes allow.
    #[arg(long, value_name = "max|N", default_value = "max")]
    speed: Speed,
    /// The subjects' identifier type. Default: DEVICE, unless they look like another type.
    #[arg(long, value_name = "TYPE", ignore_case = true, value_parser = term::<IdType>())]
    id_type: Option<IdType>,
    #[command(flatten)]
    said: event_file::SaidArgs,
    /// The cause given for withdrawals.
    #[arg(long, value_name = "CAUSE", ignore_case = true, default_value = "ERROR", value_parser = term::<WithdrawCause>())]
    cause: WithdrawCause,
    /// The observation time to put in each flag: the time of sending, or the event's time.
    #[arg(long, value_enum, default_value = "now")]
    observed_at: ObservedAt,
    /// How long to wait for the nodes to converge after the last event.
    #[arg(long, value_name = "DURATION", default_value = "120s")]
    settle_limit: Span,
    /// Timeout for each call.
    #[arg(long, value_name = "DURATION", default_value = "30s")]
    timeout: Span,
}

impl Replay {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let map = map::read(&self.map)?;
        let said = self.said.said();
        let mapped = map.keys().cloned().collect();
        // A file's mistakes are reported even if a node is unavailable.
        let asked = self.contexts(&map).await;
        let contexts = asked.as_deref().unwrap_or_default();
        let mut countries: Vec<Country> = contexts.iter().map(|it| it.country).collect();
        countries.sort_by_key(|it| it.code());
        countries.dedup();
        if countries.is_empty() {
            countries.push(Country::CHINA);
        }
        let zone = match (self.said.utc_offset, contexts.first()) {
            (Some(offset), _) => offset.into(),
            (None, Some(node)) => node.zone.clone(),
            (None, None) => Zone::UTC,
        };

        let purpose = Purpose::Sending {
            id_type: self.id_type,
            issuers: &mapped,
            countries: &countries,
        };
        let reading = Reading {
            said,
            zone: &zone,
            purpose,
        };
        let events = event_file::read_and_tell(&self.file, &reading).inspect_err(|_| {
            if asked.is_err() && matches!(self.id_type, Some(IdType::IdNumber | IdType::Phone)) {
                say_as_program("a node could not be asked for its country, so China is assumed");
            }
        })?;
        asked?;
        let subjects: BTreeSet<String> = events
            .values()
            .flatten()
            .map(|event| event.subject.clone())
            .collect();
        let issuers = events.len();
        let count = events.values().map(Vec::len).sum::<usize>() as u64;
        let observers = self.observe(&map).await?;

        let started = Instant::now();
        let sent = self.play(events, &map, &observers, count).await?;
        let sending = started.elapsed();

        let settling = Settling {
            observers: &observers,
            subjects: subjects.iter().map(String::as_str).collect(),
            id_type: self.id_type(),
            limit: duration(self.settle_limit),
        };
        let outcome = settling.outcome().await.map_err(|failure| {
            let flags = counted(sent.flags, "flag");
            let withdrawals = counted(sent.withdrawals, "withdrawal");
            let sent = format!("{flags} and {withdrawals} were sent");
            anyhow::Error::from(failure).context(sent)
        })?;
        let locks: Vec<_> = observers.iter().map(Observer::locks).collect();
        let report = Report {
            issuers,
            events: count,
            subjects: subjects.len(),
            ..Report::new(sent, sending, &locks, outcome)
        };
        output.result(&report)?;
        Ok(if report.alike { Exit::Done } else { Exit::No })
    }

    fn id_type(&self) -> IdType {
        self.id_type.unwrap_or(IdType::Device)
    }

    /// The country and time zone of each node.
    async fn contexts(&self, map: &map::NodeMap) -> Result<Vec<NodeContext>, Failure> {
        let mut contexts = Vec::new();
        for address in map.values().collect::<BTreeSet<_>>() {
            let node = connect(address, duration(self.timeout)).await?;
            contexts.push(NodeContext::of(&node).await?);
        }
        Ok(contexts)
    }

    /// Reaches every node and begins to watch it.
    async fn observe(&self, map: &map::NodeMap) -> anyhow::Result<Vec<Observer>> {
        let addresses: BTreeSet<&NodeAddress> = map.values().collect();
        let mut starts = JoinSet::new();
        for address in addresses {
            let address = address.clone();
            let timeout = duration(self.timeout);
            starts.spawn(async move { Observer::start(connect(&address, timeout).await?).await });
        }
        let observers: Result<Vec<_>, Failure> = starts.join_all().await.into_iter().collect();
        let mut observers = observers?;
        observers.sort_by(|one, other| one.member.cmp(&other.member));
        if let Some(pair) = observers
            .windows(2)
            .find(|pair| pair[0].consortium != pair[1].consortium)
        {
            let message = format!(
                "expected nodes of one consortium: those at {} and {} belong to different ones",
                pair[0].node.address(),
                pair[1].node.address()
            );
            return Err(Failure::bad_input(message).into());
        }
        Ok(observers)
    }

    /// Plays every issuer's events through its node, all at once.
    async fn play(
        &self,
        events: Events,
        map: &map::NodeMap,
        observers: &[Observer],
        count: u64,
    ) -> anyhow::Result<Sent> {
        let nodes: BTreeMap<&NodeAddress, &Client> = observers
            .iter()
            .map(|observer| (observer.node.address(), &observer.node))
            .collect();
        let first = events
            .values()
            .filter_map(|events| events.first())
            .map(|event| event.at)
            .min();
        let settings = Arc::new(RunSettings {
            file: self.file.display().to_string(),
            run: random_key()?,
            id_type: self.id_type(),
            observed_at: self.observed_at,
            cause: self.cause,
            pace: Pace::starting_now(self.speed, first.unwrap_or(Time::MIN)),
            progress: progress(count),
        });

        let mut players = JoinSet::new();
        for (issuer, events) in events {
            // Reading the file made sure that every issuer has a node.
            let Some(address) = map.get(&issuer) else {
                continue;
            };
            if let Some(node) = nodes.get(address) {
                let is_alone = map.values().filter(|other| *other == address).count() == 1;
                let player = Player::new(Arc::clone(&settings), (*node).clone(), is_alone);
                players.spawn(player.play(events));
            }
        }

        let mut sent = Sent::default();
        while let Some(done) = players.join_next().await {
            sent.add(done??);
        }
        settings.progress.finish_and_clear();
        Ok(sent)
    }
}

/// A bar on stderr; hidden where that is no terminal.
fn progress(events: u64) -> ProgressBar {
    let bar = ProgressBar::new(events);
    let template =
        "{elapsed_precise} {wide_bar} {human_pos}/{human_len} events, {per_sec}, {eta} left";
    if let Ok(style) = ProgressStyle::with_template(template) {
        bar.set_style(style);
    }
    bar.enable_steady_tick(Duration::from_millis(200));
    bar
}
