//! Look-ups by identifier in every way that a service can ask, each beside empty calls over the
//! same transport.

mod attributes;
mod json;

use std::time::{Duration, Instant};

use clap::{Args, ValueEnum};

use self::json::{JsonEmptyCalls, JsonLookups};
use crate::harness::api::Link;
use crate::harness::borrowers::Applicants;
use crate::harness::callers::drive;
use crate::harness::http::HttpClient;
use crate::harness::load::{EmptyCalls, Flags, IN_FLIGHT, Lookups, Questions, StreamedLookups};
use crate::harness::measurement::{Case, Schedule};
use crate::harness::own_node::{NOTICE_DELAY, OwnNode, Site, Tcp};
use crate::harness::samples::Row;

/// How many callers make single calls at the same time.
pub(crate) const CALLERS: usize = 16;
/// How many borrowers a stream's message has where it has several.
pub(crate) const PER_MESSAGE: u64 = 16;
/// The size of the batches of flags that arrive during look-ups.
const ARRIVING_BATCH: u64 = 500;

/// Look-ups at one node.
#[derive(Debug, Args)]
pub(crate) struct Lookup {
    #[command(flatten)]
    site: Site,
    /// The number of flagged borrowers in the store.
    #[arg(long, default_value_t = 1_000_000, value_parser = clap::value_parser!(u64).range(1..))]
    subjects: u64,
    /// Measure only this part; may be repeated.
    #[arg(long = "only", value_enum)]
    parts: Vec<Part>,
    /// How many flags per second arrive in the part `busy`, if the node can take that many.
    #[arg(long, default_value_t = 50_000, value_parser = clap::value_parser!(u32).range(1..))]
    flags_a_second: u32,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Part {
    /// One caller.
    Latency,
    /// Concurrent single calls.
    Single,
    /// The same in JSON.
    Json,
    /// One stream.
    Stream,
    /// Scorecard attributes.
    Attributes,
    /// One caller while flags arrive.
    Busy,
}

/// A node with flagged borrowers, and both ways to it.
struct Run {
    node: OwnNode,
    subjects: u64,
    schedule: Schedule,
    /// Over the Unix socket.
    plain: Link,
    /// Over TCP, with TLS.
    secure: Link,
}

impl Lookup {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let node = OwnNode::fresh(&self.site, Tcp::Tls).await?;
        node.fill(self.subjects).await?;
        let secure = node.tcp.link().await?;
        let plain = node.socket.link().await?;
        let run = Run {
            node,
            subjects: self.subjects,
            schedule,
            plain,
            secure,
        };
        let mut rows = Vec::new();
        for part in if self.parts.is_empty() {
            Part::value_variants()
        } else {
            &self.parts
        } {
            rows.extend(match part {
                Part::Latency => run.latency().await?,
                Part::Single => run.single().await?,
                Part::Json => run.json().await?,
                Part::Stream => run.stream().await?,
                Part::Attributes => attributes::rows(&run.node, schedule).await?,
                Part::Busy => run.busy(self.flags_a_second).await?,
            });
        }
        Ok(rows)
    }
}

impl Run {
    fn questions(&self) -> Questions {
        Questions::new(Applicants::mixed(self.subjects))
    }

    fn empty_calls(&self, link: &Link, callers: usize) -> Case<'static> {
        self.node
            .case((0..callers).map(|_| EmptyCalls::new(link.channel.clone())))
    }

    fn lookups(&self, link: &Link, callers: usize) -> Case<'static> {
        self.node
            .case((0..callers).map(|_| Lookups::new(link, self.questions())))
    }

    fn brief_lookups(&self, link: &Link, callers: usize) -> Case<'static> {
        self.node
            .case((0..callers).map(|_| Lookups::new(link, self.questions().brief())))
    }

    async fn latency(&self) -> anyhow::Result<Vec<Row>> {
        let flagged = Questions::new(Applicants::all_flagged(self.subjects));
        let cases = [
            self.lookups(&self.plain, 1),
            self.brief_lookups(&self.plain, 1),
            self.node.case([Lookups::new(&self.plain, flagged)]),
            self.node
                .case([StreamedLookups::open(&self.plain, self.questions(), 1).await?]),
            self.empty_calls(&self.plain, 1),
        ];
        let [mixed, brief, flagged, streamed, empty] = self.schedule.compare(cases).await?;
        let empty = empty.latency("  floor: empty call");
        Ok(vec![
            mixed.latency("one caller").beside(&empty).aim("<= 1.4"),
            brief
                .latency("one caller, brief")
                .beside(&empty)
                .aim("<= 1.4"),
            flagged
                .latency("one caller, flagged borrowers only")
                .beside(&empty),
            streamed.latency("one caller, streamed").beside(&empty),
            empty,
        ])
    }

    async fn single(&self) -> anyhow::Result<Vec<Row>> {
        let cases = [
            self.lookups(&self.plain, CALLERS),
            self.brief_lookups(&self.plain, CALLERS),
            self.empty_calls(&self.plain, CALLERS),
            self.lookups(&self.secure, CALLERS),
            self.brief_lookups(&self.secure, CALLERS),
            self.empty_calls(&self.secure, CALLERS),
        ];
        let measured = self.schedule.compare(cases).await?;
        let mut rows = Vec::new();
        for (transport, measured) in ["", ", TLS"].into_iter().zip(measured.chunks(3)) {
            let empty = measured[2].rate("  floor: empty calls", "calls/s");
            for (form, lookups) in ["", ", brief"].into_iter().zip(measured) {
                let row = lookups.rate(format!("{CALLERS} callers{transport}{form}"), "look-ups/s");
                rows.push(row.beside(&empty).aim(">= 0.8"));
            }
            rows.push(empty);
        }
        Ok(rows)
    }

    async fn json(&self) -> anyhow::Result<Vec<Row>> {
        let socket = self.node.home().join("interlock.sock");
        let mut lookups = Vec::new();
        let mut empty = Vec::new();
        for _ in 0..CALLERS {
            let applicants = Applicants::mixed(self.subjects);
            lookups.push(JsonLookups::new(
                HttpClient::unix(&socket).await?,
                applicants,
            ));
            empty.push(JsonEmptyCalls(HttpClient::unix(&socket).await?));
        }
        let cases = [self.node.case(lookups), self.node.case(empty)];
        let [lookups, empty] = self.schedule.compare(cases).await?;
        let empty = empty.rate("  floor: empty calls", "calls/s");
        let lookups = lookups.rate(format!("{CALLERS} callers, JSON"), "look-ups/s");
        Ok(vec![lookups.beside(&empty), empty])
    }

    async fn stream(&self) -> anyhow::Result<Vec<Row>> {
        let forms = [
            (1, "", &self.plain, self.questions()),
            (1, ", brief", &self.plain, self.questions().brief()),
            (1, ", brief, TLS", &self.secure, self.questions().brief()),
            (
                PER_MESSAGE,
                ", brief",
                &self.plain,
                self.questions().brief(),
            ),
        ];
        let mut names = Vec::new();
        let mut cases = Vec::new();
        for (borrowers, form, link, questions) in forms {
            names.push(format!(
                "stream, {IN_FLIGHT} in flight, {borrowers} per message{form}"
            ));
            let questions = questions.per_request(borrowers);
            cases.push(
                self.node
                    .case([StreamedLookups::open(link, questions, IN_FLIGHT).await?]),
            );
        }
        let measured = self.schedule.compare_all(cases).await?;
        Ok(measured
            .iter()
            .zip(names)
            .map(|(it, name)| it.rate(name, "look-ups/s"))
            .collect())
    }

    async fn busy(&self, flags_per_second: u32) -> anyhow::Result<Vec<Row>> {
        let mut lookups = vec![Lookups::new(&self.plain, self.questions())];
        let mut raised = 0;
        let mut took = Duration::ZERO;
        let busy = Case::new(async |budget| {
            let begun = Instant::now();
            let rate = (ARRIVING_BATCH, flags_per_second);
            let calls = drive(&mut lookups, budget);
            let (turn, count) = Flags::during(self.node.socket.clone(), rate, calls).await?;
            raised += count;
            took += begun.elapsed();
            Ok(turn)
        });
        let busy = busy.served_by(self.node.process()).deferring(NOTICE_DELAY);
        let [busy, idle] = self
            .schedule
            .compare([busy, self.lookups(&self.plain, 1)])
            .await?;
        let idle = idle.p99("  floor: p99 of an idle node");
        Ok(vec![
            busy.p99("one caller, p99 while flags arrive")
                .beside(&idle)
                .aim("<= 3"),
            Row::rate(
                "  flags meanwhile",
                usize::try_from(raised)?,
                took,
                "flags/s",
            ),
            idle,
        ])
    }
}
