//! The web console's pages, requested over HTTP from a real console in front of a real node.

use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use clap::Args;
use http_body_util::Full;
use hyper::header::{CONTENT_TYPE, COOKIE, HOST, LOCATION, ORIGIN, SET_COOKIE};
use hyper::{Method, Request, StatusCode};
use interlock_test_support::process::Process;
use interlock_torture::consent::CONSENT;
use interlock_torture::consortium::Consortium;
use interlock_torture::node::Node;
use interlock_trials::dice::Dice;
use interlock_wire::v1;
use interlock_wire::v1::casework_client::CaseworkClient;
use interlock_wire::v1::customers_client::CustomersClient;
use interlock_wire::v1::platform_client::PlatformClient;
use tonic::transport::Channel;

use crate::harness::api::{Backend, connect};
use crate::harness::borrowers::Borrower;
use crate::harness::cpu::Processes;
use crate::harness::fill::subject;
use crate::harness::http::HttpClient;
use crate::harness::measurement::{Budget, Case, Schedule};
use crate::harness::own_node::{OwnNode, Tcp, reserve_address};
use crate::harness::samples::Row;

/// One in this many borrowers is a registered customer.
const CUSTOMER_EVERY: usize = 100;
/// The most customers in one request.
const CUSTOMERS_PER_CALL: usize = 1_000;
/// How often the node is asked whether it has read its journal.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The number of open disputes. Every unfiltered page of the work list reads them all.
const DISPUTES: u64 = 500;
const AIM: &str = "p99 100 ms";

/// The console's pages.
#[derive(Debug, Args)]
pub(crate) struct Console {
    /// The program.
    #[arg(long, value_name = "FILE")]
    interlock: PathBuf,
    /// The directory of a node that is not running.
    #[arg(long, value_name = "DIR")]
    home: PathBuf,
    /// How many borrowers `fill` has put into the store.
    #[arg(long)]
    subjects: u64,
    /// How many of them are in the review queue.
    #[arg(long)]
    queued: u64,
}

impl Console {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        ensure!(
            (1..=self.subjects).contains(&self.queued),
            "expected 1 to --subjects queued"
        );
        let node = Node::new(
            "node",
            reserve_address()?,
            self.home.clone(),
            self.interlock.clone(),
        );
        let node = OwnNode::start(Consortium { nodes: vec![node] }, Tcp::Tls).await?;
        let channel = connect(&node.url()).await?;
        self.register_customers(channel.clone()).await?;
        open_disputes(channel.clone()).await?;
        let (console, host) = start(&self.interlock, &node)?;
        let mut browser = Browser::connect(host).await?;
        let roles = [v1::Role::Review, v1::Role::Dispute];
        let token = Backend::with_roles(&node.url(), &roles).await?.token;
        let started = Instant::now();
        browser.submit("/sign-in", format!("token={token}")).await?;
        let first = Row::spans("signing in, and the first Today", vec![started.elapsed()]);
        self.wait_for_overview(channel).await?;
        let counted = Row::of(
            "until Today is complete",
            started.elapsed().as_secs_f64(),
            "s",
        );

        let pages = [
            ("Today", browser.another().await?.page("/")),
            (
                "Borrower, the search and its page",
                self.borrowers(browser.another().await?),
            ),
            (
                "Work list, the first page",
                browser.another().await?.page("/work"),
            ),
            (
                "Work list, reviews only",
                browser.another().await?.page("/work?kind=reviews"),
            ),
            (
                "Work list, customers only",
                browser.another().await?.page("/work?whose=customers"),
            ),
            (
                "Work list, no match",
                browser.another().await?.page("/work?only=CLOSE"),
            ),
            ("Work list, an item", queue_items(browser.another().await?)),
            ("  floor: the icon", browser.page("/assets/icon.svg")),
        ];
        let servers = Processes::These(vec![console.id(), node.process_id()]);
        let (names, cases): (Vec<_>, Vec<_>) = pages
            .into_iter()
            .map(|(name, case)| (name, case.served_by(servers.clone())))
            .unzip();
        let measured = schedule.compare_all(cases).await?;
        let mut rows: Vec<Row> = measured
            .iter()
            .zip(names)
            .map(|(it, name)| it.latency(name))
            .collect();
        let floor = rows.pop().context("the floor is the last page")?;
        rows = rows
            .into_iter()
            .map(|it| it.beside(&floor).aim(AIM))
            .collect();
        rows.extend([floor, first, counted]);
        Ok(rows)
    }

    async fn register_customers(&self, channel: Channel) -> anyhow::Result<()> {
        let customers = (0..self.subjects)
            .step_by(CUSTOMER_EVERY)
            .map(|number| v1::Customer {
                reference: format!("C-{number}"),
                identifiers: vec![subject(number)],
                ..Default::default()
            });
        let mut client = CustomersClient::new(channel);
        for part in customers.collect::<Vec<_>>().chunks(CUSTOMERS_PER_CALL) {
            let request = v1::AddCustomersRequest {
                customers: part.to_vec(),
                ..Default::default()
            };
            client.add_customers(request).await?;
        }
        Ok(())
    }

    async fn wait_for_overview(&self, channel: Channel) -> anyhow::Result<()> {
        let mut client = CaseworkClient::new(channel);
        loop {
            let overview = client
                .get_overview(v1::GetOverviewRequest {})
                .await?
                .into_inner();
            if !overview.counting {
                let got = overview.queued;
                let expected = self.queued;
                ensure!(
                    got == expected,
                    "expected {expected} queued measures, got {got}"
                );
                return Ok(());
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    fn borrowers(&self, mut browser: Browser) -> Case<'static> {
        let mut dice = Dice::new(7);
        let subjects = self.subjects;
        Case::repeating(async move || {
            let number = dice.below(subjects);
            let form = format!(
                "q=C-{}&purpose=ENQUIRY&consent={CONSENT}",
                number - number % CUSTOMER_EVERY as u64
            );
            let started = Instant::now();
            let page = browser.submit("/borrower", form).await?;
            let took = started.elapsed();
            ensure!(
                page.contains("m-REVIEW"),
                "expected a flagged borrower, got {page}"
            );
            Ok(took)
        })
    }
}

/// Flags new borrowers, and disputes each flag.
async fn open_disputes(channel: Channel) -> anyhow::Result<()> {
    let mut client = PlatformClient::new(channel);
    let flags = Borrower::fresh(DISPUTES)
        .map(|number| Borrower(number).flag())
        .collect();
    let raised = client
        .raise_flags(v1::RaiseFlagsRequest {
            flags,
            ..Default::default()
        })
        .await?;
    for flag in raised.into_inner().statements {
        let request = v1::OpenDisputeRequest {
            flag,
            ..Default::default()
        };
        let outcomes = client.open_dispute(request).await?.into_inner().outcomes;
        ensure!(
            matches!(&outcomes[..], [it] if !it.not_opened),
            "expected an open dispute, got {outcomes:?}"
        );
    }
    Ok(())
}

fn queue_items(mut browser: Browser) -> Case<'static> {
    Case::new(async move |budget: Budget| {
        // Links are valid only for a while, so each turn lists them anew.
        let mut items = Vec::new();
        let open = async || {
            if items.is_empty() {
                let list = browser.get("/work?kind=reviews").await?;
                let links = list
                    .split("href=\"")
                    .filter_map(|rest| Some(rest.split_once('"')?.0));
                items.extend(
                    links
                        .filter(|it| it.starts_with("/borrower/"))
                        .map(str::to_owned),
                );
            }
            let item = items.pop().context("expected links to queued items")?;
            let started = Instant::now();
            browser.get(&item).await?;
            Ok(started.elapsed())
        };
        budget.repeat(open).await
    })
}

/// Starts a console on a free loopback port, and returns its host and port.
fn start(interlock: &Path, node: &OwnNode) -> anyhow::Result<(Process, String)> {
    let mut command = Command::new(interlock);
    command.args([
        "console",
        "-o",
        "json",
        "--listen",
        "127.0.0.1:0",
        "--node",
        &node.url(),
    ]);
    let process = Process::start(
        command.stdout(Stdio::piped()),
        node.home().join("console.log"),
    )?;
    let mut line = String::new();
    BufReader::new(process.stdout().expect("it is piped")).read_line(&mut line)?;
    ensure!(
        !line.is_empty(),
        "the console does not start:\n{}",
        process.log()
    );
    let listening: serde_json::Value = serde_json::from_str(&line)?;
    let url = listening["url"]
        .as_str()
        .context("expected the console's URL")?;
    Ok((
        process,
        url.trim_start_matches("http://")
            .trim_end_matches('/')
            .to_owned(),
    ))
}

/// One HTTP/1.1 connection with the session's cookie.
struct Browser {
    client: HttpClient,
    host: String,
    cookie: String,
}

impl Browser {
    async fn connect(host: String) -> anyhow::Result<Self> {
        Ok(Self {
            client: HttpClient::tcp(host.parse()?).await?,
            host,
            cookie: String::new(),
        })
    }

    /// Another connection in the same session.
    async fn another(&self) -> anyhow::Result<Self> {
        Ok(Self {
            cookie: self.cookie.clone(),
            ..Self::connect(self.host.clone()).await?
        })
    }

    /// A case that requests one page again and again.
    fn page(mut self, path: &'static str) -> Case<'static> {
        Case::repeating(async move || {
            let started = Instant::now();
            self.get(path).await?;
            Ok(started.elapsed())
        })
    }

    /// The page at a path. A redirect is an error, since it may lead to the sign-in page.
    async fn get(&mut self, path: &str) -> anyhow::Result<String> {
        Ok(self
            .send(Method::GET, path, String::new(), StatusCode::OK)
            .await?
            .into_body())
    }

    /// Posts a form, and returns the page that it redirects to.
    async fn submit(&mut self, path: &str, form: String) -> anyhow::Result<String> {
        let response = self
            .send(Method::POST, path, form, StatusCode::SEE_OTHER)
            .await?;
        let headers = response.headers();
        if let Some(cookie) = headers.get(SET_COOKIE) {
            cookie
                .to_str()?
                .split(';')
                .next()
                .unwrap_or_default()
                .clone_into(&mut self.cookie);
        }
        self.get(
            headers
                .get(LOCATION)
                .context("expected a location")?
                .to_str()?,
        )
        .await
    }

    async fn send(
        &mut self,
        method: Method,
        path: &str,
        form: String,
        expected: StatusCode,
    ) -> anyhow::Result<hyper::Response<String>> {
        let request = Request::builder()
            .method(method)
            .uri(path)
            .header(HOST, &self.host)
            .header(ORIGIN, format!("http://{}", self.host))
            .header(COOKIE, &self.cookie)
            .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
            .body(Full::from(form))?;
        let response = self.client.send(request).await?;
        let status = response.status();
        let body = response.body();
        ensure!(
            status == expected,
            "{path}: expected {expected}, got {status}\n{body}"
        );
        Ok(response)
    }
}
