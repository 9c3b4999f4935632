//! The web console's pages, requested over HTTP from a real console in front of a real node.

use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use clap::Args;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Bytes;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::header::{CONTENT_TYPE, COOKIE, HOST, LOCATION, ORIGIN, SET_COOKIE};
use hyper::{Method, Request, StatusCode};
use hyper_util::rt::TokioIo;
use interlock_trials::dice::Dice;
use interlock_wire::v1;
use interlock_wire::v1::casework_client::CaseworkClient;
use interlock_wire::v1::customers_client::CustomersClient;
use tokio::net::TcpStream;
use tonic::transport::Channel;

use crate::api::{connect, device};
use crate::fill::identifier;
use crate::heal::Process;
use crate::own_node::{OwnNode, OwnNodeArgs};
use crate::samples::Row;

/// One in this many borrowers is a registered customer.
const CUSTOMER_EVERY: usize = 100;
/// The most customers in one request.
const CUSTOMERS_PER_CALL: usize = 1_000;
/// How often the node is asked whether it has read its journal.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
const AIM: &str = "p99 100 ms";

/// The console's pages.
#[derive(Debug, Args)]
pub(crate) struct Console {
    #[command(flatten)]
    node: OwnNodeArgs,
    /// How many borrowers `fill` has put into the store.
    #[arg(long)]
    subjects: u64,
    /// How many of them are in the review queue.
    #[arg(long)]
    queued: u64,
    /// How often each page is requested.
    #[arg(long, default_value_t = 200)]
    requests: usize,
}

impl Console {
    pub(crate) async fn run(self) -> anyhow::Result<Vec<Row>> {
        ensure!((1..=self.subjects).contains(&self.queued), "expected 1 to --subjects queued");
        let node = OwnNode::start(&self.node, v1::Role::Review).await?;
        let channel = connect(&node.url()).await?;
        self.register_customers(channel.clone()).await?;
        let (_console, host) = start(&self.node.interlock, &node, &self.node.config)?;
        let mut browser = Browser::connect(host).await?;
        let token = node.token.to_str()?.trim_start_matches("Bearer ");
        let started = Instant::now();
        browser.submit("/sign-in", format!("token={token}")).await?;
        let first = Row::spans("signing in, and the first Today", vec![started.elapsed()]);
        self.wait_for_overview(channel).await?;
        let counted = Row::of("until Today is complete", started.elapsed().as_secs_f64(), "s");

        let floor = self.repeat(&mut browser, "floor: the icon", "/assets/icon.svg").await?;
        let mut rows = vec![self.repeat(&mut browser, "Today", "/").await?];
        rows.push(self.borrowers(&mut browser).await?);
        for (name, path) in [
            ("Queues, the first page", "/queues"),
            ("Queues, customers only", "/queues?whose=customers"),
            ("Queues, a filter that matches nothing", "/queues?only=CLOSE"),
        ] {
            rows.push(self.repeat(&mut browser, name, path).await?);
        }
        rows.push(self.queue_items(&mut browser).await?);
        let mut rows: Vec<Row> =
            rows.into_iter().map(|it| it.over(floor.value()).aim(AIM)).collect();
        rows.extend([first, counted, floor]);
        Ok(rows)
    }

    async fn register_customers(&self, channel: Channel) -> anyhow::Result<()> {
        let customers = (0..self.subjects).step_by(CUSTOMER_EVERY).map(|number| v1::Customer {
            reference: format!("C-{number}"),
            identifiers: vec![device(identifier(number))],
            ..Default::default()
        });
        let mut client = CustomersClient::new(channel);
        for part in customers.collect::<Vec<_>>().chunks(CUSTOMERS_PER_CALL) {
            let request = v1::AddCustomersRequest { customers: part.to_vec(), partial: false };
            client.add_customers(request).await?;
        }
        Ok(())
    }

    async fn wait_for_overview(&self, channel: Channel) -> anyhow::Result<()> {
        let mut client = CaseworkClient::new(channel);
        loop {
            let overview = client.get_overview(v1::GetOverviewRequest {}).await?.into_inner();
            if !overview.counting {
                let (got, expected) = (overview.queued, self.queued);
                ensure!(got == expected, "expected {expected} queued measures, got {got}");
                return Ok(());
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn repeat(&self, browser: &mut Browser, name: &str, path: &str) -> anyhow::Result<Row> {
        let mut spans = Vec::with_capacity(self.requests);
        for _ in 0..self.requests {
            let started = Instant::now();
            browser.get(path).await?;
            spans.push(started.elapsed());
        }
        Ok(Row::spans(name, spans))
    }

    async fn borrowers(&self, browser: &mut Browser) -> anyhow::Result<Row> {
        let (mut dice, mut spans) = (Dice::new(7), Vec::with_capacity(self.requests));
        for _ in 0..self.requests {
            let number = dice.below(self.subjects);
            let form = format!("q=C-{}&purpose=ENQUIRY", number - number % CUSTOMER_EVERY as u64);
            let started = Instant::now();
            let page = browser.submit("/borrower", form).await?;
            spans.push(started.elapsed());
            ensure!(page.contains("m-REVIEW"), "expected a flagged borrower, got {page}");
        }
        Ok(Row::spans("Borrower, the search and its page", spans))
    }

    async fn queue_items(&self, browser: &mut Browser) -> anyhow::Result<Row> {
        let mut spans = Vec::with_capacity(self.requests);
        while spans.len() < self.requests {
            let list = browser.get("/queues").await?;
            let links = list.split("href=\"").filter_map(|rest| Some(rest.split_once('"')?.0));
            let items: Vec<&str> = links.filter(|link| link.starts_with("/borrower/")).collect();
            ensure!(!items.is_empty(), "expected links to queued items, got {list}");
            for item in items.into_iter().take(self.requests - spans.len()) {
                let started = Instant::now();
                browser.get(item).await?;
                spans.push(started.elapsed());
            }
        }
        Ok(Row::spans("Queues, an item", spans))
    }
}

/// Starts a console on a free loopback port, and returns its host and port.
fn start(interlock: &Path, node: &OwnNode, config: &Path) -> anyhow::Result<(Process, String)> {
    let log = config.with_file_name("console.log");
    let child = Command::new(interlock)
        .args(["console", "-o", "json", "--listen", "127.0.0.1:0", "--node", &node.url()])
        .stdout(Stdio::piped())
        .stderr(std::fs::File::create(&log)?)
        .spawn();
    let mut process = Process(child.context("cannot start the console")?);
    let mut line = String::new();
    BufReader::new(process.0.stdout.as_mut().expect("it is piped")).read_line(&mut line)?;
    ensure!(!line.is_empty(), "the console does not start:\n{}", std::fs::read_to_string(log)?);
    let listening: serde_json::Value = serde_json::from_str(&line)?;
    let url = listening["url"].as_str().context("expected the console's URL")?;
    Ok((process, url.trim_start_matches("http://").trim_end_matches('/').to_owned()))
}

/// One HTTP/1.1 connection with the session's cookie.
struct Browser {
    sender: SendRequest<Full<Bytes>>,
    host: String,
    cookie: String,
}

impl Browser {
    async fn connect(host: String) -> anyhow::Result<Self> {
        let stream = TcpStream::connect(&host).await?;
        stream.set_nodelay(true)?;
        let (sender, connection) = handshake(TokioIo::new(stream)).await?;
        tokio::spawn(connection);
        Ok(Self { sender, host, cookie: String::new() })
    }

    /// The page at a path. A redirect is an error, since it may lead to the sign-in page.
    async fn get(&mut self, path: &str) -> anyhow::Result<String> {
        Ok(self.send(Method::GET, path, String::new(), StatusCode::OK).await?.into_body())
    }

    /// Posts a form, and returns the page that it redirects to.
    async fn submit(&mut self, path: &str, form: String) -> anyhow::Result<String> {
        let response = self.send(Method::POST, path, form, StatusCode::SEE_OTHER).await?;
        let headers = response.headers();
        if let Some(cookie) = headers.get(SET_COOKIE) {
            cookie.to_str()?.split(';').next().unwrap_or_default().clone_into(&mut self.cookie);
        }
        self.get(headers.get(LOCATION).context("expected a location")?.to_str()?).await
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
        self.sender.ready().await?;
        let (head, body) = self.sender.send_request(request).await?.into_parts();
        let body = String::from_utf8(body.collect().await?.to_bytes().into())?;
        ensure!(
            head.status == expected,
            "{path}: expected {expected}, got {}\n{body}",
            head.status
        );
        Ok(hyper::Response::from_parts(head, body))
    }
}
