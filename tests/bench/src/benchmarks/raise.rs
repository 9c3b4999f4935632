//! Durable flags, singly and in batches. Concurrent callers share fsyncs.

use clap::Args;

use crate::harness::floor;
use crate::harness::load::{BATCH, BATCH_CALLERS, EmptyCalls};
use crate::harness::measurement::Schedule;
use crate::harness::own_node::{OwnNode, Site, Tcp};
use crate::harness::samples::Row;

/// `RaiseFlags` by concurrent callers, beside empty calls.
#[derive(Debug, Args)]
pub(crate) struct Raise {
    #[command(flatten)]
    site: Site,
    /// The number of callers; may be repeated. Without it, batches are measured too.
    #[arg(long = "callers", value_parser = clap::value_parser!(u16).range(1..))]
    callers: Vec<u16>,
}

impl Raise {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let node = OwnNode::fresh(&self.site, Tcp::Plain).await?;
        let mut rows = Vec::new();
        let caller_counts = if self.callers.is_empty() {
            &[1, 16, 256][..]
        } else {
            &self.callers
        };
        for &callers in caller_counts {
            let links = node.socket.links(callers.into()).await?;
            let flags = node.flags(&links, 1);
            let empty = node.case(links.into_iter().map(|it| EmptyCalls::new(it.channel)));
            if callers == 1 {
                let write = floor::store_writes(&self.site.directory)?;
                let [flags, empty, write] = schedule.compare([flags, empty, write]).await?;
                let empty = empty.latency("  floor: empty call");
                let write = write.latency("  floor: one row written with fsync");
                let flag = flags
                    .latency("flag, one caller")
                    .beside(&empty.plus(&write));
                rows.extend([flag, empty, write]);
            } else {
                let [flags, empty] = schedule.compare([flags, empty]).await?;
                let empty = empty.rate("  floor: empty calls", "calls/s");
                let rate = flags.rate(format!("flags, {callers} callers"), "flags/s");
                let rate = rate
                    .beside(&empty)
                    .aim(if callers == 256 { ">= 0.55" } else { "" });
                rows.extend([rate, flags.latency("  until acknowledged"), empty]);
            }
        }

        if self.callers.is_empty() {
            let batches = node.flags(&node.socket.links(BATCH_CALLERS).await?, BATCH);
            let [batches] = schedule.compare([batches]).await?;
            let name = format!("flags, {BATCH_CALLERS} callers, batches of {BATCH}");
            rows.extend([
                batches.rate(name, "flags/s"),
                batches.latency("  until acknowledged"),
            ]);
        }
        Ok(rows)
    }
}
