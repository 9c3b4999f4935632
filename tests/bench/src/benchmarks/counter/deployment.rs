//! One node and one counter process, with a database of their own.

use std::process::Command;

use interlock_test_support::process::Process;
use interlock_torture::consortium::settled;

use super::database::Database;
use super::drawdowns::Drawdowns;
use super::{CALLERS, Checks, Device};
use crate::harness::callers::{Caller as _, calling, drive};
use crate::harness::cpu::Processes;
use crate::harness::measurement::{Budget, Case};
use crate::harness::own_node::{OwnNode, Site, Tcp, found_with_counter};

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
        let directory = site.directory.join(name);
        let (consortium, run_counter) =
            found_with_counter(&site.interlock, &directory, &database.create(name)?)?;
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
        for link in self.node.socket.links(callers).await? {
            all.push(Drawdowns::of_new_loans(link, loans / callers as u64).await?);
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
        let links = self.node.socket.links(count).await?.into_iter();
        Ok(links.map(|it| Checks(it, device)).collect())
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
