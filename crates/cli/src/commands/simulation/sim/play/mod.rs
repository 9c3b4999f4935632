//! `interlock sim play`: a scenario through real node processes, held against the run in virtual time.

mod narration;
mod report;

use std::net::{Ipv4Addr, TcpListener};
use std::ops::RangeInclusive;
use std::path::PathBuf;

use anyhow::Context as _;
use clap::Args;
use interlock_admin::exit::{Exit, Failure};
use interlock_sandbox::play::Performance;
use interlock_sim::cascade::scenario::{Follows, Lenders, Setting};
use interlock_sim::cascade::{Play, Scenario};
use itertools::Itertools as _;

use self::narration::Narration;
use self::report::Text;
use super::policy::{OWN, Replacement};
use super::source::Source;
use crate::exit::say_as_program;
use crate::output::Output;
use crate::screen;

/// The most nodes on one machine.
const MAX_NODES: u32 = 64;

/// Run a scenario on real nodes and compare every decision with the simulation.
///
/// Starts one local node per platform, with a clock that the command advances, so a year passes as
/// fast as the nodes can process it. Everything goes through their real APIs, sockets and disks.
/// Each node's journal is then compared with the same scenario in virtual time: what was announced,
/// when and why, what came into force, and what each member applied. Exits with code 1 on any
/// difference. On a terminal, it also tells one borrower's story as the nodes decide it.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock sim play one-platform-fault --policy automatic --nodes 5 --set borrowers.count=2000
  interlock sim play herding --nodes 8 --set borrowers.count=300 -o json

JSON: {\"scenario\",\"seed\",\"nodes\",\"borrowers\",\"statements\",\"answers\",
  \"idle\",\"announced\",\"in_force\",\"applied\",
  \"differences\":[{\"node\",\"borrower\",\"what\",\"virtual\",\"node_says\"}]}")]
pub(crate) struct SimPlay {
    /// The name of a built-in scenario (`interlock sim list`), a scenario file, or a directory
    /// containing one.
    #[arg(value_name = "SCENARIO")]
    scenario: String,
    /// Number of platforms, each with its own node. Default: as in the scenario.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=i64::from(MAX_NODES)))]
    nodes: Option<u32>,
    /// Play under this policy instead of all the scenario's: a sample (`interlock policy show`) or a
    /// file.
    #[arg(long, value_name = "NAME|FILE")]
    policy: Option<String>,
    /// The first node's port on 127.0.0.1; the others take the following ones. Default: free ports.
    #[arg(long, value_name = "PORT", value_parser = clap::value_parser!(u16).range(1..))]
    port: Option<u16>,
    /// Random seed.
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Override a scenario setting, as in `sim run`; may be repeated.
    #[arg(long = "set", value_name = "KEY=VALUE")]
    settings: Vec<Setting>,
    /// A new directory for the nodes' data. Default: a temporary directory, removed on exit.
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
}

impl SimPlay {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let scenario = self.scenario()?;
        let play = Play::of(&scenario, self.seed)
            .map_err(|error| Failure::bad_input(error.to_string()))?;
        let ports = self.ports(scenario.platforms.count)?;
        // Removed when this is dropped, after the nodes.
        let made = self.dir.is_none().then(tempfile::tempdir).transpose();
        let made = made.context("cannot make a directory for the nodes")?;
        let own = made.as_ref().map(|made| made.path().to_owned());
        let home = self.dir.or(own).unwrap_or_default();

        let performance = Performance {
            scenario: &scenario,
            play: &play,
            seed: self.seed,
            directory: &home,
            ports,
            watched: screen::is_for_people().then(|| play.example()).flatten(),
            say: say_as_program,
        };
        let mut narration = Narration::new(&performance, output);
        let report = performance.run(&mut |event| narration.show(event)).await?;
        narration.end()?;

        let is_alike = report.is_alike();
        output.result(&Text(report))?;
        Ok(if is_alike { Exit::Done } else { Exit::No })
    }

    fn ports(&self, nodes: u32) -> Result<Option<RangeInclusive<u16>>, Failure> {
        let Some(first) = self.port else {
            return Ok(None);
        };
        let last = u16::try_from(u32::from(first) + nodes - 1);
        let last = last.map_err(|_| {
            Failure::usage(format!(
                "--port {first}: expected room for {nodes} ports up to 65535"
            ))
        })?;
        // Otherwise only a node's neighbours would fail, after waiting for it.
        for port in first..=last {
            TcpListener::bind((Ipv4Addr::LOCALHOST, port)).map_err(|error| {
                Failure::new(
                    Exit::Failed,
                    format!("cannot listen on 127.0.0.1:{port}: {error}"),
                )
            })?;
        }
        Ok(Some(first..=last))
    }

    /// The scenario, with as many platforms as there are to be nodes.
    fn scenario(&self) -> anyhow::Result<Scenario> {
        let source = Source::find(&self.scenario)?;
        let mut settings = self.settings.clone();
        let policy = Replacement::find(self.policy.as_deref().unwrap_or(OWN))?;
        let mut scenario = source.read_under(policy.as_ref(), &settings)?;
        let wanted = self.nodes.unwrap_or(scenario.platforms.count);
        if wanted > MAX_NODES {
            return Err(Failure::usage(format!(
                "expected at most {MAX_NODES} nodes on one machine, the scenario has {wanted} platforms: say how many with --nodes"
            ))
            .into());
        }

        if wanted != scenario.platforms.count {
            let set = |key: &str, value| Setting {
                key: key.to_owned(),
                value,
            };
            settings.push(set("platforms.count", wanted.to_string()));
            if let Lenders::Drawn(numbers) = &scenario.borrowers.lenders {
                settings.push(set("borrowers.lenders", at_most(numbers, wanted)));
            }
            scenario = source.read_under(policy.as_ref(), &settings)?;
        }
        let by_graph = matches!(scenario.platforms.follows, Follows::Graph(_));
        if by_graph && scenario.later_policies().next().is_some() {
            let message = "later_policy: expected one policy where platforms follow their neighbours in a graph: neighbours are set in each node's configuration, which cannot change during a play";
            return Err(Failure::bad_input(message).into());
        }
        Ok(scenario)
    }
}

/// How many lenders borrowers have where there are so many platforms: no more than those.
fn at_most(numbers: &[(u64, u64)], platforms: u32) -> String {
    let entry = |(count, weight): &(u64, u64)| {
        format!(
            "{{ count = {}, weight = {weight} }}",
            (*count).min(u64::from(platforms))
        )
    };
    format!("[{}]", numbers.iter().map(entry).join(", "))
}
