//! `interlock charter voided`, and the check that keeps `apply` from voiding records by accident.

use std::collections::BTreeSet;
use std::fmt;

use clap::Args;
use interlock_client::view::{VoidedPage, VoidedRecordView};
use interlock_client::{Client, Error};
use interlock_engine::charter::Charter;

use super::edit::is_deliberate_end;
use crate::chain::Chain;
use crate::client::NodeArgs;
use crate::exit::{Exit, Failure, say};
use crate::output::{Output, counted, printable};
use crate::view::{Render, time_or_dash};

/// The most records that a message lists.
const MAX_SHOWN: usize = 20;

/// List the records that do not count because their feed was retired at an earlier record, or
/// was added by a version that a conflicting one has displaced.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter voided")]
pub(crate) struct Voided {
    #[command(flatten)]
    node: NodeArgs,
}

impl Voided {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        let chain = Chain::fetch(&node).await?;
        let mut count = 0_u64;
        let newest = chain.charters.newest();
        let named = chain.charters.known().flat_map(|charter| charter.feeds());
        let displaced: BTreeSet<_> = named.filter(|feed| newest.feed(*feed).is_none()).collect();
        for (feed, last) in newest.retired_feeds().chain(displaced.into_iter().map(|it| (it, 0))) {
            let mut next = Some(last);
            while let Some(after) = next {
                let page = node.list_voided(feed, after).await?;
                next = page.records.last().filter(|_| page.more).map(|it| it.sequence);
                for record in &page.records {
                    output.result(&record.shown())?;
                    count += 1;
                }
            }
        }
        if count == 0 {
            say("this node has no voided records");
        }
        Ok(Exit::Done)
    }
}

/// Whether a version may void records.
#[derive(Debug, Clone, Copy, Args)]
pub(super) struct Voiding {
    /// Proceed even though the version voids acknowledged records. Not needed for a feed whose last
    /// record was specified in `charter propose --retire`.
    #[arg(long)]
    void_records: bool,
}

/// What a version would void.
#[derive(Debug, Default)]
pub(super) struct VoidCheck {
    pub voided: VoidedPage,
    /// Whether that includes records that nobody asked to void.
    pub is_refused: bool,
}

impl Voiding {
    pub(super) async fn check(
        self,
        node: &Client,
        previous: &Charter,
        next: &Charter,
    ) -> anyhow::Result<VoidCheck> {
        let mut check = VoidCheck::default();
        for (feed, last) in next.retired_since(previous) {
            let is_intended =
                self.void_records || (next.feed(feed).is_some() && is_deliberate_end(next, feed)?);
            match node.list_voided(feed, last).await {
                Ok(page) => {
                    check.is_refused |= !is_intended && !page.records.is_empty();
                    check.voided.records.extend(page.records);
                    check.voided.more |= page.more;
                }
                // A listing must not hold up the revocation of a stolen key.
                Err(error @ (Error::Refused { .. } | Error::TimedOut { .. })) if is_intended => {
                    say(&format!("warning: cannot list the voided records of {feed}: {error}"));
                }
                Err(error) => {
                    return Err(anyhow::Error::new(Failure::from(error)).context(format!(
                        "cannot check whether records of {feed} would be voided (--void-records proceeds anyway)"
                    )));
                }
            }
        }
        Ok(check)
    }
}

impl Render for VoidedPage {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let at_least = if self.more { "at least " } else { "" };
        write!(f, "{at_least}{}:", counted(self.records.len(), "acknowledged record"))?;
        for record in self.records.iter().take(MAX_SHOWN) {
            write!(f, "\n  {}", record.shown())?;
        }
        if self.records.len() > MAX_SHOWN { f.write_str("\n  ...") } else { Ok(()) }
    }
}

impl Render for VoidedRecordView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} record {}  {}", self.feed, self.sequence, time_or_dash(self.time))?;
        let mut statements = self.statements.iter();
        statements.try_for_each(|(kind, count)| write!(f, "  {count} {}", printable(kind)))
    }
}
