//! Application checks, beside flags from as many callers.

use clap::Args;

use crate::harness::load::Applications;
use crate::harness::measurement::Schedule;
use crate::harness::own_node::{OwnNode, Site, Tcp};
use crate::harness::samples::Row;

/// `CheckApplication` by concurrent callers.
#[derive(Debug, Args)]
pub(crate) struct Apply {
    #[command(flatten)]
    site: Site,
    /// The number of callers; may be repeated.
    #[arg(long = "callers", default_values_t = [1, 16, 256], value_parser = clap::value_parser!(u16).range(1..))]
    callers: Vec<u16>,
}

impl Apply {
    pub(crate) async fn run(self, schedule: Schedule) -> anyhow::Result<Vec<Row>> {
        let node = OwnNode::fresh(&self.site, Tcp::Plain).await?;
        let mut rows = Vec::new();
        for callers in self.callers {
            let channels = node.channels(callers.into()).await?;
            let flags = node.flags(&channels, 1);
            let checks = node.case(channels.into_iter().map(Applications::new));
            let [checks, flags] = schedule.compare([checks, flags]).await?;
            if callers == 1 {
                let flag = flags.latency("  floor: flag");
                rows.extend([
                    checks.latency("application, one caller").beside(&flag),
                    flag,
                ]);
            } else {
                let flags = flags.rate("  floor: flags", "flags/s");
                let rate = checks.rate(format!("applications, {callers} callers"), "checks/s");
                let rate = rate
                    .beside(&flags)
                    .aim(if callers == 256 { ">= 0.9" } else { "" });
                rows.extend([rate, checks.latency("  until answered"), flags]);
            }
        }
        Ok(rows)
    }
}
