//! Look-ups while a loan application waits: by tag and by identifier, one and many at a call, on
//! subjects that the node has (`fill`) and on such that it has not, while flags come in, and in every way in which a
//! service can ask.

mod attributes;
mod json_client;
mod ways;

use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::Args;
use interlock_trials::dice::Dice;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, subject::By};
use tokio::sync::watch;
use tonic::transport::Channel;

use crate::api::{connect, device, fresh_name, hard_flag, raise};
use crate::fill::identifier;
use crate::floor;
use crate::own_node::{OwnNode, OwnNodeArgs};
use crate::samples::Row;

/// How many flags a call raises where flags come in meanwhile.
const FLAGS_A_CALL: u64 = 500;
/// How long look-ups are measured while flags come in.
const LONG_ENOUGH: Duration = Duration::from_secs(3);
/// How many subjects a batch asks for.
const BATCH: u64 = 100;
/// How many callers there are where there are many.
const CALLERS: usize = 16;

/// Look-ups by tag and by identifier.
#[derive(Debug, Args)]
pub(crate) struct Lookup {
    #[command(flatten)]
    node: OwnNodeArgs,
    /// How many subjects `fill` has put into its store.
    #[arg(long)]
    subjects: u64,
    /// How many calls of each kind.
    #[arg(long, default_value_t = 5_000)]
    calls: usize,
    /// How many flags a second are to come in meanwhile, where the machine can take so many.
    #[arg(long, default_value_t = 50_000)]
    flags_a_second: u32,
    /// A directory on the node's disk, for the floor.
    #[arg(long, value_name = "DIR")]
    directory: PathBuf,
}

impl Lookup {
    pub(crate) async fn run(self) -> anyhow::Result<Vec<Row>> {
        ensure!(self.subjects > 0, "expected subjects in the store: see fill");
        let node = OwnNode::start(&self.node, v1::Role::Lookup).await?;
        let channel = connect(&node.url()).await?;
        let mut dice = Dice::new(7);
        let mut tags = Vec::new();
        let mut client = PlatformClient::new(channel.clone());
        let mut rows = Vec::new();
        let calls =
            Row::spans("floor: an empty call", floor::empty_calls(&channel, self.calls).await?);
        let empty = calls.value();
        let raw = |dice: &mut Dice| device(identifier(dice.below(self.subjects)));
        let mut spans = Vec::with_capacity(self.calls);
        for _ in 0..self.calls {
            let (took, found) = ask(&mut client, vec![raw(&mut dice)]).await?;
            spans.push(took);
            tags.extend(found.decisions.into_iter().map(|found| found.subject));
        }
        rows.push(Row::spans("by identifier, any of them", spans).over(empty).aim("p99 2 ms"));
        let mut spans = Vec::with_capacity(self.calls);
        for tag in &tags {
            spans.push(ask(&mut client, vec![by_tag(tag)]).await?.0);
        }
        rows.push(Row::spans("by tag, asked for before", spans).over(empty).aim("1.25"));
        let mut spans = Vec::with_capacity(self.calls);
        for number in 0..self.calls {
            spans.push(ask(&mut client, vec![device(format!("stranger-{number}"))]).await?.0);
        }
        rows.push(Row::spans("by identifier, of whom nothing is known", spans).over(empty));
        let mut spans = Vec::new();
        for _ in 0..self.calls / 10 {
            let subjects = (0..BATCH).map(|_| raw(&mut dice)).collect();
            spans.push(ask(&mut client, subjects).await?.0);
        }
        rows.push(Row::spans(format!("by identifier, {BATCH} a call"), spans).over(empty));
        rows.extend(attributes::rows(&mut client, self.calls).await?);
        let empty_rate = empty_rate(&channel, tags.len()).await?;
        rows.push(many_callers(&channel, &tags).await?.over(empty_rate).aim("0.8"));
        rows.extend(ways::rows(&node, &channel, (empty, empty_rate), &tags).await?);
        let busy = self.while_flags_come(&node, &channel, &tags).await?;
        rows.push(busy.over(empty).aim("p99 2 ms"));
        rows.push(calls);
        rows.push(Row::spans(
            "floor: a row read, of as many as were written",
            floor::store_reads(&self.directory, self.calls)?,
        ));
        Ok(rows)
    }

    /// One look-up after the other, while another connection raises as many flags as it is to.
    async fn while_flags_come(
        &self,
        node: &OwnNode,
        channel: &Channel,
        tags: &[Vec<u8>],
    ) -> anyhow::Result<Row> {
        let (stop, stopped) = watch::channel(false);
        let flags = raise_until(connect(&node.url()).await?, self.flags_a_second, stopped);
        let flags = tokio::spawn(flags);
        let begun = Instant::now();
        let mut client = PlatformClient::new(channel.clone());
        let mut spans = Vec::with_capacity(tags.len());
        // For long enough to meet more than one fsync.
        for tag in tags.iter().cycle() {
            spans.push(ask(&mut client, vec![by_tag(tag)]).await?.0);
            if spans.len() >= tags.len() && begun.elapsed() >= LONG_ENOUGH {
                break;
            }
        }
        stop.send_replace(true);
        let rate = flags.await?? as f64 / begun.elapsed().as_secs_f64();
        Ok(Row::spans(format!("by tag, while {rate:.0} flags/s come in"), spans))
    }
}

/// Sixteen callers at once.
async fn many_callers(channel: &Channel, tags: &[Vec<u8>]) -> anyhow::Result<Row> {
    let (spans, took) = ways::single(channel, None, tags, CALLERS).await?;
    Ok(Row::rate(format!("by tag, {CALLERS} callers"), spans.len(), took, "calls/s"))
}

/// How many empty calls a second as many callers get.
async fn empty_rate(channel: &Channel, calls: usize) -> anyhow::Result<f64> {
    let begun = Instant::now();
    let done = floor::calls_at_once(&vec![channel.clone(); CALLERS], calls).await?;
    Ok(Row::rate("", done, begun.elapsed(), "calls/s").value())
}

/// Raises flags, many a call, so many a second or as many as there can be; says how many.
async fn raise_until(
    channel: Channel,
    a_second: u32,
    stopped: watch::Receiver<bool>,
) -> anyhow::Result<u64> {
    let mut client = PlatformClient::new(channel);
    let run = fresh_name()?;
    let begun = Instant::now();
    let mut raised = 0;
    while !*stopped.borrow() {
        let flags = (0..FLAGS_A_CALL).flat_map(|number| {
            let mut one = hard_flag(device(format!("{run}-{}", raised + number)));
            one.flags.iter_mut().for_each(|flag| flag.severity = v1::Severity::Low.into());
            one.flags
        });
        let request = v1::RaiseFlagsRequest {
            flags: flags.collect(),
            idempotency_key: String::new(),
            ..Default::default()
        };
        raise(&mut client, request).await?;
        raised += FLAGS_A_CALL;
        let due = Duration::from_secs_f64(raised as f64 / f64::from(a_second.max(1)));
        tokio::time::sleep(due.saturating_sub(begun.elapsed())).await;
    }
    Ok(raised)
}

fn by_tag(tag: &[u8]) -> v1::Subject {
    v1::Subject { by: Some(By::Tag(tag.to_vec())) }
}

async fn ask(
    client: &mut PlatformClient<Channel>,
    subjects: Vec<v1::Subject>,
) -> anyhow::Result<(Duration, v1::LookupResponse)> {
    let expected = subjects.len();
    let begun = Instant::now();
    let found =
        client.lookup(v1::LookupRequest { subjects, ..Default::default() }).await?.into_inner();
    let took = begun.elapsed();
    ensure!(found.decisions.len() == expected, "expected a decision for each subject");
    Ok((took, found))
}
