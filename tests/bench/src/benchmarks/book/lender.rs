//! A lender's node with a stepped clock, which follows real time under load and then skips a day.

use std::cell::Cell;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context as _, ensure};
use interlock_node_transport::system::clock;
use interlock_record::{Span, Time};
use interlock_test_support::process::{self, Process};
use interlock_test_support::program;
use interlock_torture::consortium::settled;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::stepping_client::SteppingClient;
use interlock_wire::{timestamp, v1};
use tokio::task::JoinSet;
use tokio::time::{interval, sleep};

use super::loans::{Loan, LoanSink, Loans};
use crate::benchmarks::loans::overdue;
use crate::harness::api::Link;
use crate::harness::callers::Caller as _;
use crate::harness::cpu::proc_value;
use crate::harness::load::{Applications, BATCH_CALLERS};
use crate::harness::measurement::{Budget, Case, Turn};
use crate::harness::own_node::{OwnNode, Tcp, found_with_counter};

/// The default of `[loans] renew_every`.
pub(super) const RENEW_EVERY_DAYS: u32 = 14;
const LIST: &str = "nightly";
const DAY: Duration = Duration::from_secs(86_400);
/// A check starts this often, whether or not the last one has been answered.
const CHECK_EVERY: Duration = Duration::from_millis(10);
/// The checks of an idle node for each of `--seconds`: enough for a 99th percentile.
const IDLE_CHECKS: f64 = 1_000.0;
/// How often the clock is moved under load.
const STEP_EVERY: Duration = Duration::from_millis(100);

/// Whether the reports share their loans with the counter.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Sharing {
    Shared,
    Private,
}

/// How a night's reports reach the node.
#[derive(Clone, Copy)]
pub(super) enum Sender {
    Api,
    /// The API, as a complete list.
    List,
    /// A CSV file with a complete list, through `interlock loan import`.
    Import,
}

/// What one night has cost.
#[derive(Clone, Copy)]
pub(super) struct NightCost {
    /// Until the last report was answered.
    pub took: Duration,
    /// The node's, including that day's timers and sending to the counter.
    pub cpu: Duration,
}

pub(super) struct Lender {
    node: OwnNode,
    program: PathBuf,
    _counter: Process,
    loans: Loans,
    reports: Reports,
    /// Checks and the clock do not share the nightly job's connection.
    online: Link,
    night: Cell<u32>,
    now: Cell<SystemTime>,
}

#[derive(Clone)]
struct Reports {
    link: Link,
    /// The grant date, if the loans are shared.
    shared_since: Option<Time>,
    list: Option<v1::CompleteList>,
}

impl Lender {
    /// Starts a node, and its counter on the database at `url`.
    pub(super) async fn start(
        program: &Path,
        directory: &Path,
        url: &str,
        loans: Loans,
        sharing: Sharing,
    ) -> anyhow::Result<Self> {
        let (consortium, mut run_counter) = found_with_counter(program, directory, url)?;
        let counter = Process::start(&mut run_counter, directory.join("counter.log"))?;

        let file = consortium.nodes[0].home.join("node.toml");
        let started_at = clock::now();
        let config = std::fs::read_to_string(&file)?;
        std::fs::write(
            file,
            format!("{config}\n[clock]\nstands_at = \"{started_at}\"\n"),
        )?;

        let node = OwnNode::start(consortium, Tcp::Tls).await?;
        let online = node.tcp.link().await?;
        let now: SystemTime = timestamp(started_at).try_into()?;
        let year_ago = started_at.minus(Span::from_days(365)).to_string();
        let granted_at = format!("{}T00:00:00Z", &year_ago[..10]).parse()?;
        let reports = Reports {
            link: node.tcp.link().await?,
            shared_since: (sharing == Sharing::Shared).then_some(granted_at),
            list: None,
        };

        let this = Self {
            node,
            program: program.canonicalize()?,
            _counter: counter,
            loans,
            reports,
            online,
            night: Cell::new(0),
            now: Cell::new(now),
        };
        this.settle().await?;
        Ok(this)
    }

    /// Reports the book without checks.
    pub(super) async fn night_without_checks(&self, sender: Sender) -> anyhow::Result<NightCost> {
        let cpu_before = self.node.process().cpu_time()?;
        let send = async {
            match sender {
                Sender::Api => Ok(self.send_book(None).await?.took),
                Sender::List => self.send_list().await,
                Sender::Import => self.import_book().await,
            }
        };
        let took = tokio::select! {
            took = send => took?,
            error = self.run_clock() => return Err(error),
        };
        self.advance(DAY).await?;
        self.settle().await?;
        let cpu = self.node.process().cpu_time()?.saturating_sub(cpu_before);
        Ok(NightCost { took, cpu })
    }

    /// Sends the book as a complete list.
    async fn send_list(&self) -> anyhow::Result<Duration> {
        let begun = Instant::now();
        let list = v1::CompleteList {
            name: LIST.to_owned(),
            as_of: Some(self.now.get().into()),
            ..Default::default()
        };
        self.send_book(Some(list.clone())).await?;

        let last = v1::ReportLoansRequest {
            list: Some(v1::CompleteList {
                size: Some(self.loans.count),
                ..list
            }),
            ..Default::default()
        };
        let link = &self.reports.link;
        let mut client = LoansClient::new(link.channel.clone());
        let list = client
            .report_loans(link.request(last))
            .await?
            .into_inner()
            .list;
        ensure!(
            list.as_ref()
                .is_some_and(|it| it.finished && it.absent == 0),
            "the list is not complete: {list:?}"
        );
        Ok(begun.elapsed())
    }

    /// Imports the night's list.
    async fn import_book(&self) -> anyhow::Result<Duration> {
        let night = self.night.replace(self.night.get() + 1);
        let as_of = interlock_wire::time(&self.now.get().into())?.to_string();
        let list = self.node.home().join("loans.csv");
        let granted_at = self
            .reports
            .shared_since
            .context("an import shares its loans")?;
        self.loans
            .write_list(&list, night, &granted_at.to_string())?;

        let mut command = program::command(&self.program);
        command
            .env("INTERLOCK_TOKEN", &self.node.tcp.token)
            .args([
                "loan",
                "import",
                "--applied-measure",
                "FREEZE",
                "--record-activity",
                "--yes",
                "--output=json",
            ])
            .args([
                "--complete-list",
                LIST,
                "--as-of",
                &as_of,
                "--node",
                &self.node.url(),
            ])
            .arg(list);
        let begun = Instant::now();
        let output = tokio::task::spawn_blocking(move || process::run(&mut command)).await??;
        let import: serde_json::Value = serde_json::from_str(&output)?;
        ensure!(
            import["rows"]["applied"] == self.loans.count,
            "not every row was applied: {output}"
        );
        Ok(begun.elapsed())
    }

    /// Waits until the counter has everything, and the node is idle.
    async fn settle(&self) -> anyhow::Result<()> {
        let mut client = OperatorClient::new(self.online.channel.clone());
        settled("the counter has caught up", async || {
            let status = client
                .get_status(self.online.request(v1::GetStatusRequest {}))
                .await?;
            let counter = status.into_inner().counter;
            ensure!(
                counter
                    .as_ref()
                    .is_some_and(|it| it.keeps_history && !it.copying && it.unsent == 0),
                "{counter:?}"
            );
            Ok(())
        })
        .await?;
        self.node.process().idle().await
    }

    /// Reports the book for this many nights, without measuring.
    pub(super) async fn age(&self, nights: u32) -> anyhow::Result<()> {
        for night in 1..=nights {
            let took = self.report_book().await?.took;
            if night.is_multiple_of(100) {
                eprintln!("night {night}: {} loans in {took:.1?}", self.loans.count);
            }
        }
        Ok(())
    }

    /// A case in which each turn is a night. Its operations are loans, and its latencies those of checks.
    pub(super) fn nights(&self) -> Case<'_> {
        Case::new(async |_| self.report_book().await).served_by(self.node.process())
    }

    /// A case with the same rate of checks, and no reports.
    pub(super) fn idle(&self) -> Case<'_> {
        Case::new(async |budget: Budget| {
            let checks = budget.operations_at(IDLE_CHECKS);
            let length = CHECK_EVERY * u32::try_from(checks)?;
            let wait = async {
                sleep(length).await;
                Ok(Turn::of(checks, length))
            };
            self.with_checks(wait).await
        })
    }

    pub(super) fn peak_memory_mib(&self) -> anyhow::Result<f64> {
        let file = format!("/proc/{}/status", self.node.process_id());
        Ok(proc_value(&file, "VmHWM:")? as f64 / 1_024.0)
    }

    /// Reports every loan, and lets a day's timers fire.
    async fn report_book(&self) -> anyhow::Result<Turn> {
        let turn = self.with_checks(self.send_book(None)).await?;
        self.advance(DAY).await?;
        Ok(turn)
    }

    async fn send_book(&self, list: Option<v1::CompleteList>) -> anyhow::Result<Turn> {
        let night = self.night.replace(self.night.get() + 1);
        let callers = vec![
            Reports {
                list,
                ..self.reports.clone()
            };
            BATCH_CALLERS
        ];
        self.loans.send(&callers, night, self.now.get()).await
    }

    /// Checks applications and keeps the clock running until a load ends.
    async fn with_checks(
        &self,
        load: impl Future<Output = anyhow::Result<Turn>>,
    ) -> anyhow::Result<Turn> {
        let mut checks = JoinSet::new();
        let start_checks = async {
            let mut ticks = interval(CHECK_EVERY);
            ticks.reset();
            loop {
                ticks.tick().await;
                let mut caller = Applications::new(self.online.clone());
                let begun = Instant::now();
                checks.spawn(async move { caller.call().await.map(|_| begun.elapsed()) });
            }
        };
        let turn = tokio::select! {
            turn = load => turn?,
            error = self.run_clock() => return Err(error),
            never = start_checks => never,
        };
        let latencies = checks
            .join_all()
            .await
            .into_iter()
            .collect::<anyhow::Result<_>>()?;
        Ok(Turn { latencies, ..turn })
    }

    /// Moves the clock in real time, until that fails.
    async fn run_clock(&self) -> anyhow::Error {
        let mut ticks = interval(STEP_EVERY);
        ticks.reset();
        loop {
            ticks.tick().await;
            if let Err(error) = self.advance(STEP_EVERY).await {
                return error;
            }
        }
    }

    async fn advance(&self, by: Duration) -> anyhow::Result<()> {
        self.now.set(self.now.get() + by);
        let request = v1::StepRequest {
            to: Some(self.now.get().into()),
            after: Vec::new(),
        };
        SteppingClient::new(self.online.channel.clone())
            .step(self.online.request(request))
            .await?;
        Ok(())
    }
}

impl LoanSink for Reports {
    async fn store(&mut self, loans: Vec<Loan>, as_of: SystemTime) -> anyhow::Result<()> {
        let reports = loans.iter().map(|it| v1::LoanReport {
            record_activity: self.shared_since.is_some(),
            keep_private: self.shared_since.is_none(),
            granted_at: self.shared_since.map(timestamp),
            ..report(it, as_of)
        });
        let request = v1::ReportLoansRequest {
            loans: reports.collect(),
            list: self.list.clone(),
            ..Default::default()
        };
        let mut client = LoansClient::new(self.link.channel.clone());
        let outcomes = client
            .report_loans(self.link.request(request))
            .await?
            .into_inner()
            .outcomes;
        ensure!(
            outcomes.len() == loans.len(),
            "expected an outcome for each loan"
        );
        let failed = outcomes
            .iter()
            .find(|it| it.result() != v1::LoanResult::Applied);
        ensure!(failed.is_none(), "a report was not applied: {failed:?}");
        Ok(())
    }
}

fn report(loan: &Loan, as_of: SystemTime) -> v1::LoanReport {
    let mut report = v1::LoanReport {
        loan: loan.number.clone(),
        as_of: Some(as_of.into()),
        days_overdue: loan.days_overdue,
        balance: loan.balance.to_string(),
        overdue_amount: loan.overdue_amount.to_string(),
        ..overdue(loan.borrower)
    };
    if loan.days_overdue == 0 {
        report.status = v1::LoanStatus::Current.into();
        report.applied_measure = None;
    }
    report
}
