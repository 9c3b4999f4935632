//! Breaks the recommended set-up in each way that leaves a lender unprotected. `doctor`, the metrics and Today
//! must name the same conditions, and stop when the cause has gone.

mod calls;
mod lists;
mod reports;

use std::collections::{BTreeMap, BTreeSet};

use interlock_client::Client;
use interlock_node::protection::codes;
use interlock_record::Span;
use interlock_wire::v1;
use serde_json::Value;
use toml_edit::DocumentMut;

use crate::eventually;
use crate::support::approvals::owner;
use crate::support::console_session::ConsoleSession;
use crate::support::doctor::doctor_output;
use crate::support::metrics::http;
use crate::support::node::Node;
use crate::support::tokens::create;
use crate::year::book::Loan;
use crate::year::setup::{CounterDatabase, Plan, Setup};

/// The counts of the conditions at a node, after a new scan of its store.
pub(crate) async fn fresh_conditions(node: &Node) -> BTreeMap<String, u64> {
    let client = owner(node).with_timeout(crate::DEADLINE);
    eventually("the list is complete", async || {
        let scan = client.call(&v1::GetReportingStatusRequest {}).await;
        scan.expect("the node scans its store");
        let list = client.call(&v1::GetProtectionRequest {}).await;
        let list = list.expect("the node has a list");
        if list.incomplete {
            return Err(format!("{list:?}"));
        }
        Ok(list
            .conditions
            .into_iter()
            .map(|it| (it.code, it.count))
            .collect())
    })
    .await
}

pub(crate) async fn back_up(node: &Node) {
    let client = owner(node).with_timeout(crate::DEADLINE);
    let backup = client.stream(&v1::MakeBackupRequest {}).await;
    let mut pieces = backup.expect("the backup starts");
    while pieces.next().await.expect("it succeeds").is_some() {}
}

/// Waits until all three places show exactly these conditions. Returns the page.
pub(crate) async fn expect_everywhere(
    node: &Node,
    metrics: &str,
    console: &ConsoleSession,
    expected: &[(&str, u64)],
) -> String {
    let counts: BTreeMap<_, _> = expected.iter().copied().collect();
    let expected: BTreeSet<_> = counts.keys().copied().collect();
    eventually(&format!("{counts:?} is shown everywhere"), async || {
        let in_doctor = warned_checks(node);
        let in_metrics = exported_counts(metrics).await;
        let page = console.get("/").body;
        let on_today = codes().filter(|code| page.contains(&format!("<code>{code}</code>")));
        let on_today: BTreeSet<_> = on_today.collect();

        if in_doctor == expected && in_metrics == counts && on_today == expected {
            Ok(page)
        } else {
            Err(format!(
                "doctor {in_doctor:?}, metrics {in_metrics:?}, Today {on_today:?}"
            ))
        }
    })
    .await
}

fn findings(node: &Node) -> Vec<Value> {
    let (_, output) = doctor_output(node);
    let lines = output.lines().map(serde_json::from_str);
    lines.collect::<Result<_, _>>().expect("JSON")
}

fn warned_checks(node: &Node) -> BTreeSet<&'static str> {
    let mut findings = findings(node);
    findings.retain(|it| it["state"] != "GOOD");
    let is_found = |code: &&str| findings.iter().any(|it| it["check"] == *code);
    codes().filter(is_found).collect()
}

async fn exported_counts(address: &str) -> BTreeMap<&'static str, u64> {
    let (_, text) = http(address, "GET /metrics").await;
    let counts = codes().map(|code| {
        let series = format!("interlock_unprotected{{condition=\"{code}\"}} ");
        let value = text.lines().find_map(|line| line.strip_prefix(&series));
        (
            code,
            value
                .expect("every code is exported")
                .parse()
                .expect("a count"),
        )
    });
    counts.filter(|(_, count)| *count > 0).collect()
}

/// The first lender of the recommended set-up, with its backend and its console.
struct Lender {
    setup: Setup,
    token: String,
    backend: Client,
    metrics: String,
    console: ConsoleSession,
    has_counter: bool,
}

impl Lender {
    async fn start() -> Self {
        Self::start_with(Some(CounterDatabase::in_memory()), |_| {}).await
    }

    async fn start_with(
        database: Option<CounterDatabase>,
        adjust: impl Fn(&mut DocumentMut),
    ) -> Self {
        let has_counter = database.is_some();
        let plan = Plan {
            lenders: &["acme", "bolt", "coin"],
            database,
            released: None,
        };
        // Commands compare times with the system clock, so the stepped one is ahead of it.
        let start = "2090-01-01T01:00:00Z".parse().expect("a time");
        let setup = Setup::start_with(start, plan, |_, config| adjust(config)).await;

        let node = &setup.nodes[0];
        let token = create(
            node,
            "loans",
            &["--backend", "--role", "lookup,watch,flag,apply"],
        );
        let backend = owner(node).with_token(&token).expect("the token is valid");
        let clerk = create(node, "li", &["--person", "li.na", "--role", "lookup"]);
        let config = std::fs::read_to_string(node.path("node.toml")).expect("it exists");
        let config: DocumentMut = config.parse().expect("valid TOML");

        let this = Self {
            token,
            backend: backend.with_timeout(crate::DEADLINE),
            metrics: config["metrics"]["listen"]
                .as_str()
                .expect("an address")
                .to_owned(),
            console: ConsoleSession::start_in(&node.home, &node.api(), &clerk).await,
            setup,
            has_counter,
        };
        this.expect(&[]).await;
        this
    }

    fn node(&self) -> &Node {
        &self.setup.nodes[0]
    }

    /// Today must be green exactly if nothing is listed, and no condition may degrade the node.
    async fn expect(&self, conditions: &[(&str, u64)]) -> String {
        let mut conditions = conditions.to_vec();
        // A consortium that shares only flags does not notice stacking.
        if !self.has_counter {
            conditions.push(("STACKING", 1));
        }
        let badge = if conditions.is_empty() {
            "The node is ready"
        } else {
            "You are not fully protected"
        };
        eventually(badge, async || {
            let page =
                expect_everywhere(self.node(), &self.metrics, &self.console, &conditions).await;
            if page.contains(badge) {
                Ok(page)
            } else {
                Err(page)
            }
        })
        .await
    }

    /// The finding of `doctor` with this `check`.
    fn finding(&self, check: &str) -> Value {
        let found = findings(self.node())
            .into_iter()
            .find(|it| it["check"] == check);
        found.unwrap_or_else(|| panic!("doctor has no {check}"))
    }

    /// Lets hours pass, and makes a backup.
    async fn wait(&self, hours: u32) {
        let later = self.setup.now().plus(Span::from_secs(hours * 3_600));
        self.setup.advance(later).await;
        back_up(self.node()).await;
    }

    /// Reports that these borrowers' loans are paid on time.
    fn current(&self, borrowers: impl IntoIterator<Item = usize>) -> v1::ReportLoansRequest {
        let now = self.setup.now();
        let granted_at = "2089-09-01T00:00:00Z".parse().expect("a time");
        let reports = borrowers
            .into_iter()
            .map(|who| Loan::new(who, granted_at).report(now));
        v1::ReportLoansRequest {
            loans: reports.collect(),
            ..Default::default()
        }
    }

    /// Returns how many reports were refused.
    async fn send(&self, request: &v1::ReportLoansRequest) -> usize {
        let answer = self.backend.call(request).await.expect("it is answered");
        let results = answer.outcomes.iter().map(v1::LoanOutcome::result);
        results.filter(|it| *it == v1::LoanResult::Refused).count()
    }
}
