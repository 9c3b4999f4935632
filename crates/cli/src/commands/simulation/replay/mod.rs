//! `interlock events replay`: a file of events played through running nodes, and what came of it.

mod map;
mod report;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use clap::{Args, ValueEnum};
use interlock_admin::exit::{Exit, Failure};
use interlock_client::{Client, NodeAddress};
use interlock_import::NodeContext;
use interlock_record::{Country, IdType, Span, WithdrawCause};
use interlock_sandbox::replay::{self, Speed};
use interlock_sim::events::{Purpose, Reading};
use interlock_tables::Zone;

use self::report::Text;
use crate::client::{connect, duration};
use crate::event_file;
use crate::exit::say_as_program;
use crate::output::Output;
use crate::progress;
use crate::term::term;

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

#[derive(Debug, Clone, Copy, ValueEnum)]
enum ObservedAt {
    /// The time of sending: all events are treated as current.
    Now,
    /// The event's own time; flags from years ago will have decayed accordingly.
    Event,
}

/// A connected node, with its country and time zone.
struct Node {
    client: Client,
    context: NodeContext,
}

impl Replay {
    pub(crate) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let map = map::read(&self.map)?;
        let said = self.said.said();
        let mapped = map.keys().cloned().collect();
        // A file's mistakes are reported even if a node is unavailable.
        let asked = self.connect(&map).await;
        let contexts: Vec<_> = asked.iter().flatten().map(|(_, it)| &it.context).collect();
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
        let nodes = asked?;

        let node_of = |(issuer, address): (&String, &NodeAddress)| {
            (issuer.clone(), nodes[address].client.clone())
        };
        let replay = replay::Replay {
            file: self.file.display().to_string(),
            nodes: map.iter().map(node_of).collect(),
            id_type: self.id_type.unwrap_or(IdType::Device),
            observed_at: match self.observed_at {
                ObservedAt::Now => replay::ObservedAt::Now,
                ObservedAt::Event => replay::ObservedAt::Event,
            },
            cause: self.cause,
            speed: self.speed,
            settle_limit: duration(self.settle_limit),
            say: say_as_program,
        };
        let count: usize = events.values().map(Vec::len).sum();
        let bar = progress::bar(count as u64, 0, "events");
        let report = replay
            .run(events, Box::new(move |sent| bar.inc(sent)))
            .await?;

        let exit = if report.alike { Exit::Done } else { Exit::No };
        output.result(&Text(report))?;
        Ok(exit)
    }

    async fn connect(&self, map: &map::NodeMap) -> Result<BTreeMap<NodeAddress, Node>, Failure> {
        let mut nodes = BTreeMap::new();
        for address in map.values().collect::<BTreeSet<_>>() {
            let client = connect(address, duration(self.timeout)).await?;
            let context = NodeContext::of(&client).await?;
            nodes.insert(address.clone(), Node { client, context });
        }
        Ok(nodes)
    }
}
