//! `interlock charter voided`, and the check that keeps `apply` from voiding records by accident.

use std::collections::BTreeSet;
use std::fmt;

use clap::Args;
use interlock_admin::chain::Chain;
use interlock_admin::charter::is_deliberate_end;
use interlock_admin::exit::{Exit, Failure};
use interlock_admin::wording::{counted, people, printable};
use interlock_client::view::{Term, VoidedRecordView};
use interlock_client::{Client, Error};
use interlock_record::{FeedId, Measure, hex};
use interlock_rules::charter::Charter;
use interlock_wire::v1;
use serde::Serialize;

use crate::client::NodeArgs;
use crate::exit::say;
use crate::output::Output;
use crate::view::{Render, time_or_dash};

/// The most records that a message lists.
const MAX_SHOWN: usize = 20;

/// List the records that do not count because their feed was retired at an earlier record, or
/// was added by a version that a conflicting one has displaced.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  interlock charter voided
  interlock charter voided --repaid dune/1")]
pub(crate) struct Voided {
    /// List instead the ids of the flags and loans whose repayment in this feed is void, for
    /// `flag withdraw --cause REPAID`. Exits with code 1 if the list may be incomplete.
    #[arg(long, value_name = "MEMBER/FEED", value_parser = crate::term::feed)]
    repaid: Option<FeedId>,
    #[command(flatten)]
    node: NodeArgs,
}

impl Voided {
    pub(super) async fn run(self, output: &mut Output) -> anyhow::Result<Exit> {
        let node = self.node.connect().await?;
        let chain = Chain::fetch(&node).await?;

        let newest = chain.charters.newest();
        let named = chain.charters.known().flat_map(|charter| charter.feeds());
        let displaced: BTreeSet<_> = named.filter(|feed| newest.feed(*feed).is_none()).collect();
        let mut ends = newest
            .retired_feeds()
            .chain(displaced.into_iter().map(|it| (it, 0)));

        if let Some(feed) = self.repaid {
            let (_, last) = ends.find(|it| it.0 == feed).ok_or_else(|| {
                Failure::bad_input(format!("{feed} is not a retired feed at this node"))
            })?;
            return list_repaid(&node, feed, last, output).await;
        }

        let mut count = 0_u64;
        for (feed, last) in ends {
            let mut next = Some(last);
            let before = count;
            while let Some(after) = next {
                let page = node.list_voided(feed, after).await?;
                next = if page.more {
                    page.records.last().map(|it| it.sequence)
                } else {
                    None
                };
                for record in &page.records {
                    output.result(&record.shown())?;
                    count += 1;
                }
            }

            if count > before
                && let Some(effect) = Effect::fetch(&node, feed, last).await
            {
                output.flush()?;
                effect.to_string().lines().for_each(say);
            }
        }

        if count == 0 {
            say("this node has no voided records");
        }
        Ok(Exit::Done)
    }
}

async fn list_repaid(
    node: &Client,
    feed: FeedId,
    last: u64,
    output: &mut Output,
) -> anyhow::Result<Exit> {
    let effect = evaluate(node, feed, last).await?;
    for id in effect.repaid_flags.iter().chain(&effect.repaid_loans) {
        output.result(&hex(id))?;
    }
    if effect.partial {
        say(
            "warning: too many statements are void, so this list may be incomplete: report the repayments again from your own records",
        );
        return Ok(Exit::No);
    }
    Ok(Exit::Done)
}

async fn evaluate(node: &Client, feed: FeedId, last: u64) -> Result<v1::VoidedEffect, Failure> {
    let request = v1::ListVoidedRecordsRequest {
        member: feed.member.to_string(),
        feed: feed.number.0,
        after_sequence: last,
        with_effect: true,
    };
    let effect = node.call(&request).await?.effect;
    effect.ok_or_else(|| Failure::new(Exit::Failed, "the node did not evaluate the voided records"))
}

/// What borrowers lose when a feed's last records are void.
#[derive(Debug, PartialEq, Eq, Serialize)]
struct Effect {
    feed: String,
    repaid_flags: usize,
    repaid_loans: usize,
    rises: Vec<MeasureRise>,
    /// Whether the numbers are only lower bounds.
    partial: bool,
}

#[derive(Debug, PartialEq, Eq, Serialize)]
struct MeasureRise {
    from: Term<Measure>,
    to: Term<Measure>,
    people: u64,
}

impl Effect {
    /// Only warns if the node cannot tell, because that must not prevent the revocation of a stolen key.
    async fn fetch(node: &Client, feed: FeedId, last: u64) -> Option<Self> {
        let effect = match evaluate(node, feed, last).await {
            Ok(effect) => effect,
            Err(error) => {
                say(&format!(
                    "warning: cannot tell whose measures rise without the last records of {feed}: {error}"
                ));
                return None;
            }
        };
        let rises = effect.rises.iter().map(|it| MeasureRise {
            from: Term::from_wire(it.from),
            to: Term::from_wire(it.to),
            people: it.people,
        });
        Some(Self {
            feed: feed.to_string(),
            repaid_flags: effect.repaid_flags.len(),
            repaid_loans: effect.repaid_loans.len(),
            rises: rises.collect(),
            partial: effect.partial,
        })
    }
}

impl fmt::Display for Effect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let feed = &self.feed;
        let at_least = if self.partial { "at least " } else { "" };
        let rising = match self.rises.iter().map(|it| it.people).sum::<u64>() {
            0 if !self.partial => "nobody".to_owned(),
            count => people(count),
        };
        write!(
            f,
            "without these records of {feed}, the measure rises for {at_least}{rising}"
        )?;
        for rise in &self.rises {
            write!(
                f,
                "\n  {} -> {}: {}",
                rise.from,
                rise.to,
                people(rise.people)
            )?;
        }
        if self.repaid_flags + self.repaid_loans > 0 {
            write!(
                f,
                "\nthe repayment of {at_least}{} and {} is lost\n\
                 to restore voided repayments, withdraw what `interlock charter voided --repaid {feed}` lists, in another feed of that member. A removed or suspended member cannot sign, so it needs a trustee (charter propose --trustee)",
                counted(self.repaid_flags, "flag"),
                counted(self.repaid_loans, "running loan"),
            )?;
        }
        Ok(())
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

/// The records that a version voids, and their effect for each feed.
#[derive(Debug, Default, PartialEq, Eq, Serialize)]
pub(super) struct VoidReport {
    pub records: Vec<VoidedRecordView>,
    /// Whether there may be more records.
    more: bool,
    effects: Vec<Effect>,
}

/// What a version would void.
#[derive(Debug, Default)]
pub(super) struct VoidCheck {
    pub voided: VoidReport,
    /// Whether that includes records that nobody asked to void.
    pub is_refused: bool,
    /// The feeds that lose records, each with the number of its last valid one.
    feed_ends: Vec<(FeedId, u64)>,
}

impl VoidCheck {
    /// Adds the effect on borrowers, which takes much longer than listing the records.
    pub(super) async fn with_effects(mut self, node: &Client) -> Self {
        for &(feed, last) in &self.feed_ends {
            self.voided
                .effects
                .extend(Effect::fetch(node, feed, last).await);
        }
        self
    }

    /// Whether it certainly voids the same records as an earlier check.
    pub(super) fn has_same_records(&self, earlier: &Self) -> bool {
        !self.voided.more && self.voided.records == earlier.voided.records
    }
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
                    if !page.records.is_empty() {
                        check.is_refused |= !is_intended;
                        check.feed_ends.push((feed, last));
                    }
                    check.voided.records.extend(page.records);
                    check.voided.more |= page.more;
                }
                // A listing must not hold up the revocation of a stolen key.
                Err(error @ (Error::Refused { .. } | Error::TimedOut { .. })) if is_intended => {
                    say(&format!(
                        "warning: cannot list the voided records of {feed}: {error}"
                    ));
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

impl Render for VoidReport {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let at_least = if self.more { "at least " } else { "" };
        write!(
            f,
            "{at_least}{}:",
            counted(self.records.len(), "acknowledged record")
        )?;
        for record in self.records.iter().take(MAX_SHOWN) {
            write!(f, "\n  {}", record.shown())?;
        }
        if self.records.len() > MAX_SHOWN {
            f.write_str("\n  ...")?;
        }
        self.effects
            .iter()
            .try_for_each(|effect| write!(f, "\n{effect}"))
    }
}

impl Render for VoidedRecordView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} record {}  {}",
            self.feed,
            self.sequence,
            time_or_dash(self.time)
        )?;
        let mut statements = self.statements.iter();
        statements.try_for_each(|(kind, count)| write!(f, "  {count} {}", printable(kind)))
    }
}
