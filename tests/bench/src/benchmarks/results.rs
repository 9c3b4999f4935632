//! The report on a lender's results, over a year of loans. Their rows go straight into the store, because
//! reporting a year of states through the API would take far longer than the measurement.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use clap::Args;
use interlock_engine::ledger::rows::{
    CheckRow, CheckSummary, DatedState, GrantRow, LoanCheckRow, LoanIdentifierRow, LoanRow,
};
use interlock_engine::ledger::{Column, Draft, loan_key};
use interlock_engine::local::IdentifierTags;
use interlock_node::Config;
use interlock_record::{IdType, Measure, Span, SubjectTag, Time, normalise, tag};
use interlock_store::Store;
use interlock_torture::node::Node;
use interlock_types::loans::{LoanState, LoanStatus};
use interlock_wire::v1;
use interlock_wire::v1::reports_client::ReportsClient;
use tonic::transport::Channel;

use crate::benchmarks::loans::LoanReports;
use crate::harness::api::Link;
use crate::harness::borrowers::Borrower;
use crate::harness::callers::Caller as _;
use crate::harness::measurement::{Case, Schedule};
use crate::harness::own_node::{Notice, OwnNode, Site, Tcp, found};
use crate::harness::samples::Row;

/// The days over which the grants are spread.
const BOOK_DAYS: u64 = 360;
/// Younger loans are immature, and still have their whole checks.
const WINDOW_DAYS: u16 = 90;
const LOANS_PER_COMMIT: u16 = 10_000;
/// The pause between two timed writes.
const WRITE_INTERVAL: Duration = Duration::from_millis(20);

/// `ReportResults`, and single writes meanwhile.
#[derive(Debug, Args)]
pub(crate) struct Results {
    #[command(flatten)]
    site: Site,
    /// The number of loans.
    #[arg(long, default_value_t = 1_000_000)]
    pub subjects: u64,
}

/// A loan, by its number.
#[derive(Clone, Copy)]
struct Loan(u64);

impl Results {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let begun = Instant::now();
        let (node, floor) = self.start(1).await?;
        let set_up = Row::of("set-up", begun.elapsed().as_secs_f64(), "s");

        let link = node.socket.link().await?;
        let expected = self.expected();
        let mut during = Vec::new();
        let report = Case::repeating(async || {
            let fetching = tokio::spawn(fetch(link.channel.clone()));
            loop {
                during.push(timed_write(link.clone()).await?);
                if fetching.is_finished() {
                    break;
                }
            }
            let (counts, took) = fetching.await??;
            ensure!(counts == expected, "expected {expected:?}, got {counts:?}");
            Ok(took)
        });
        let idle = Case::repeating(async || timed_write(link.clone()).await);
        let [report, idle] = schedule.compare([report, idle]).await?;
        let idle = idle.latency("  floor: without a report");
        Ok(vec![
            report
                .latency(format!("results of {} loans", self.subjects))
                .beside(&floor),
            floor,
            Row::spans("a write meanwhile", during).beside(&idle),
            idle,
            set_up,
        ])
    }

    /// Starts a consortium whose first member has the loans. Also returns the time of one pass over them.
    pub(crate) async fn start(&self, members: usize) -> anyhow::Result<(OwnNode, Row)> {
        let consortium = found(
            &self.site.interlock,
            &self.site.directory.join("interlock"),
            members,
            Notice::Short,
        )?;
        // The node creates its own store.
        consortium.nodes.iter().try_for_each(Node::start)?;
        consortium.connected().await?;
        for node in &consortium.nodes {
            node.stop().await?;
        }
        let floor = self.fill(Config::load_file(
            &consortium.nodes[0].home.join("node.toml"),
        )?)?;
        let node = OwnNode::start(consortium, Tcp::Plain).await?;
        node.process().idle().await?;
        Ok((node, floor))
    }

    /// Fills the store of a stopped node, and times one pass over the new rows.
    fn fill(&self, config: Config) -> anyhow::Result<Row> {
        let store = Store::open(&config.data, [0; 8])?;
        let materials = config.materials()?;
        let epoch = materials.first.pepper_epoch;
        let pepper = materials.peppers.of(epoch);
        let pepper = pepper.context("expected the charter's pepper")?;
        let now = interlock_node_transport::system::clock::now();
        for first in (0..self.subjects).step_by(LOANS_PER_COMMIT.into()) {
            let mut draft = Draft::new(&store);
            for number in (first..self.subjects).take(LOANS_PER_COMMIT.into()) {
                let id = normalise(IdType::IdNumber, &Borrower(number).id_number(), 3)?;
                Loan(number).put(&mut draft, tag(pepper, &id), epoch, now);
            }
            store.commit(&draft.into_changes())?;
        }
        let begun = Instant::now();
        store.scan(Column::Retention, |_, _| true)?;
        Ok(Row::spans(
            "  floor: reading the rows in order",
            vec![begun.elapsed()],
        ))
    }

    /// The applications, and the good, bad and immature loans.
    fn expected(&self) -> [u64; 4] {
        let mature = || {
            (0..self.subjects)
                .map(Loan)
                .filter(|it| it.age_days() >= WINDOW_DAYS)
        };
        let all = mature().count() as u64;
        let bad = mature().filter(|it| it.is_bad()).count() as u64;
        [self.subjects - all, all - bad, bad, self.subjects - all]
    }
}

impl Loan {
    fn age_days(self) -> u16 {
        u16::try_from(self.0 % BOOK_DAYS).expect("a year's days fit")
    }

    /// Whether it is never repaid.
    const fn is_bad(self) -> bool {
        self.0.is_multiple_of(19)
    }

    /// Writes its row and its check's summary, and the check unless that has expired.
    fn put(self, draft: &mut Draft<'_>, tag: SubjectTag, epoch: u32, now: Time) {
        let case_ref = format!("A-{}", self.0);
        let key = loan_key(&Borrower(self.0).case_ref());
        // Any hash serves as an id.
        let hash = |purpose: &str| CheckRow::unrecorded_id(&format!("{purpose} {}", self.0)).0;
        let granted_at = now.minus(Span::from_days(self.age_days()));
        let history: Vec<_> = (0..=self.age_days())
            .step_by(30)
            .map(|age| self.state(granted_at, age))
            .collect();
        let latest = history[history.len() - 1].state.clone();
        let borrower = IdentifierTags::of_tag(tag, Some(IdType::IdNumber));
        let row = LoanRow {
            content_id: hash("loan").to_vec(),
            reported_at: latest.as_of,
            grant_dates: vec![GrantRow {
                as_of: latest.as_of,
                granted_at: granted_at.micros(),
            }],
            identifiers: vec![LoanIdentifierRow::from(&borrower)],
            number: Some(Borrower(self.0).case_ref()),
            epoch,
            latest,
            history,
            ..LoanRow::default()
        };
        draft.put(&key, &row);

        let at = granted_at.minus(Span::from_secs(60));
        let measure = if self.0.is_multiple_of(7) {
            Measure::Review
        } else {
            Measure::None
        };
        let check = CheckRow {
            summary: CheckSummary {
                at: at.micros(),
                measure: Some(measure.number().into()),
                own_measure: Some(Measure::None.number().into()),
                is_complete: Some(true),
                ..CheckSummary::default()
            },
            subject: tag.0.to_vec(),
            application: hash("application").to_vec(),
            case_ref,
            expires_at: at.plus(Span::from_days(WINDOW_DAYS)).micros(),
            answered_at: Some(at.micros()),
            ..CheckRow::default()
        };
        if self.age_days() < WINDOW_DAYS {
            draft.put(check.key(), &check);
        }
        let summary = LoanCheckRow {
            content_id: hash("summary").to_vec(),
            loan: key,
            check,
            ..LoanCheckRow::default()
        };
        draft.put(summary.key(), &summary);
    }

    fn state(self, granted_at: Time, age_days: u16) -> DatedState {
        let days_overdue = if self.is_bad() {
            age_days.saturating_sub(30)
        } else {
            0
        };
        let status = if days_overdue > 0 {
            LoanStatus::Overdue
        } else {
            LoanStatus::Current
        };
        let state = LoanState {
            as_of: granted_at.plus(Span::from_days(age_days)).micros(),
            status: status.into(),
            days_overdue: days_overdue.into(),
            balance: Some((BOOK_DAYS - u64::from(age_days)) * (100_000 + self.0)),
            ..LoanState::default()
        };
        DatedState {
            state,
            ..DatedState::default()
        }
    }
}

/// The counts in the order of [`Results::expected`], and how long the report took.
pub(crate) async fn fetch(channel: Channel) -> anyhow::Result<([u64; 4], Duration)> {
    let begun = Instant::now();
    let request = v1::ReportResultsRequest::default();
    let mut parts = ReportsClient::new(channel)
        .report_results(request)
        .await?
        .into_inner();
    let results = loop {
        let part = parts.message().await?.context("the report is incomplete")?;
        if let Some(results) = part.results {
            break results;
        }
    };
    let mut counts = [0; 4];
    for pair in results.measures {
        let loans = pair.loans.unwrap_or_default();
        counts[0] += pair.applications;
        for (count, total) in counts[1..]
            .iter_mut()
            .zip([loans.good, loans.bad, loans.immature])
        {
            *count += total.unwrap_or_default().count;
        }
    }
    Ok((counts, begun.elapsed()))
}

/// Reports a loan without a grant date, which changes none of those counts.
async fn timed_write(link: Link) -> anyhow::Result<Duration> {
    tokio::time::sleep(WRITE_INTERVAL).await;
    let begun = Instant::now();
    LoanReports::new(link, 1).call().await?;
    Ok(begun.elapsed())
}
