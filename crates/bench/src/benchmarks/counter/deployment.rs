//! One node and one counter process, with a database of their own.

use std::path::Path;
use std::process::Command;

use interlock_node::CounterKey;
use interlock_record::{SigningKey, hex};
use interlock_test_support::process::{self, Process};
use interlock_test_support::program;
use interlock_torture::consortium::settled;
use interlock_wire::v1::activities_client::ActivitiesClient;

use super::database::Database;
use super::drawdowns::Drawdowns;
use super::{CALLERS, Checks, Device};
use crate::harness::callers::{Caller as _, calling, drive};
use crate::harness::cpu::Processes;
use crate::harness::measurement::{Budget, Case};
use crate::harness::own_node::{Notice, OwnNode, Site, Tcp, found, reserve_address};

const COUNTER_KEY: [u8; 32] = [5; 32];
const SIGNING_SEED: [u8; 32] = [6; 32];

/// Gives the node in `home` a counter on the database at `url`. Returns the command that runs the counter.
pub(crate) fn set_up_counter(interlock: &Path, home: &Path, url: &str) -> anyhow::Result<Command> {
    let address = reserve_address()?;
    for (file, secret) in [("counter.key", COUNTER_KEY), ("signing.key", SIGNING_SEED)] {
        program::write_secret(&home.join(file), &hex(&secret));
    }
    let key_check = CounterKey::new(&COUNTER_KEY).check();
    // As the reference program, 0.6.0 needs `history` to do the same work.
    let config = format!(
        "charter = 'charter.json'\nsigning_key = 'signing.key'\nkey_check = '{key_check}'\n\
             listen = '{address}'\ndatabase = '{url}'\ndaily_budget = 1_000_000_000\nhistory = true\n"
    );
    std::fs::write(home.join("counter.toml"), config)?;
    let config = format!(
        "{}\n[counter]\naddresses = ['{address}']\npublic_key = '{}'\nkey = 'counter.key'\ntimeout = '30s'\n",
        std::fs::read_to_string(home.join("node.toml"))?,
        SigningKey::from_seed(SIGNING_SEED).public(),
    );
    std::fs::write(home.join("node.toml"), config)?;
    let [mut init, run_counter] = ["init", "run"].map(|verb| {
        let mut command = program::command(interlock);
        command
            .args(["counter", verb, "--config"])
            .arg(home.join("counter.toml"));
        command
    });
    process::run(&mut init)?;
    Ok(run_counter)
}

pub(super) struct Deployment<'a> {
    database: &'a Database,
    name: &'static str,
    node: OwnNode,
    run_counter: Command,
    counter: Option<Process>,
}

impl<'a> Deployment<'a> {
    pub(super) async fn start(
        site: &Site,
        database: &'a Database,
        name: &'static str,
    ) -> anyhow::Result<Self> {
        let consortium = found(
            &site.interlock,
            &site.directory.join(name),
            1,
            Notice::Default,
        )?;
        let run_counter = set_up_counter(
            &site.interlock,
            &consortium.nodes[0].home,
            &database.create(name)?,
        )?;
        let node = OwnNode::start(consortium, Tcp::Plain).await?;
        let mut this = Self {
            database,
            name,
            node,
            run_counter,
            counter: None,
        };
        this.start_counter().await?;
        Ok(this)
    }

    /// Checks at least this many applications, and returns their number.
    pub(super) async fn check(&self, count: u64, device: Device) -> anyhow::Result<u64> {
        let mut callers = self.callers(CALLERS, device).await?;
        Ok(drive(&mut callers, Budget::Operations(count))
            .await?
            .operations)
    }

    /// The same, followed by a vacuum and a checkpoint.
    pub(super) async fn fill(&self, count: u64, device: Device) -> anyhow::Result<u64> {
        let checked = self.check(count, device).await?;
        self.database.vacuum(self.name)?;
        Ok(checked)
    }

    /// Multiplies the entries while the counter is stopped.
    pub(super) async fn multiply(&mut self, factor: u64) -> anyhow::Result<()> {
        self.counter = None;
        self.database.multiply(self.name, factor).await?;
        self.start_counter().await
    }

    /// Its server time is that of the node, the counter and PostgreSQL together.
    pub(super) async fn case(
        &self,
        callers: usize,
        device: Device,
    ) -> anyhow::Result<Case<'static>> {
        Ok(calling(self.callers(callers, device).await?).served_by(self.servers()))
    }

    /// A case of drawdown checks, whose callers share this many new loans.
    pub(super) async fn drawdowns(
        &self,
        callers: usize,
        loans: u64,
    ) -> anyhow::Result<Case<'static>> {
        let mut all = Vec::new();
        for channel in self.node.channels(callers).await? {
            all.push(Drawdowns::of_new_loans(channel, loans / callers as u64).await?);
        }
        Ok(calling(all).served_by(self.servers()))
    }

    fn servers(&self) -> Processes {
        let counter = Processes::These(self.counter.iter().map(Process::id).collect());
        Processes::All(vec![
            self.node.process(),
            counter,
            self.database.processes(),
        ])
    }

    async fn callers(&self, count: usize, device: Device) -> anyhow::Result<Vec<Checks>> {
        let channels = self.node.channels(count).await?.into_iter();
        Ok(channels
            .map(|it| Checks(ActivitiesClient::new(it), device))
            .collect())
    }

    async fn start_counter(&mut self) -> anyhow::Result<()> {
        let counter = Process::start(&mut self.run_counter, self.node.home().join("counter.log"))?;
        let mut callers = self.callers(1, Device::None).await?;
        let answered = settled("the counter answers", async || callers[0].call().await).await;
        answered.map_err(|error| error.context(counter.log()))?;
        self.counter = Some(counter);
        Ok(())
    }
}
