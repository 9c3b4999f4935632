//! The `[counter]` table: how to reach the counter through which applications and loans are shared.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use interlock_engine::ledger::{Feature, Ledger};
use interlock_engine::local::CounterUse;
use interlock_engine::replica::lacks_counter;
use interlock_node_transport::system::clock::{duration, now};
use interlock_record::{PublicKey, Span};
use interlock_rules::charter::Charters;
use interlock_wire::counter::{MAX_PEOPLE, MIN_PEOPLE};
use interlock_wire::v1::{IdType, SharedIdentifier};
use serde::Deserialize;

use super::{Config, NeedsOperator};

/// Clients try another node after 300 ms.
const TIMEOUT: Duration = Duration::from_millis(200);
/// Both defaults leave a family of four alone.
const REVIEW_PEOPLE: u32 = 6;
const REVIEW_DEFAULTED: u32 = 5;
/// Phone numbers are given to new owners, so only this many days count towards REVIEW.
const PHONE_DAYS: u32 = 30;
const MAX_ADDRESSES: usize = 16;

/// How to reach the counter, and what its counts of shared identifiers lead to.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CounterConfig {
    /// The counter's instances, each as `host:port`.
    pub addresses: Vec<String>,
    /// The counter's public key.
    pub public_key: PublicKey,
    /// The file with the lenders' counter key, which the counter's operator must never get.
    pub key: PathBuf,
    /// How long a check waits for the counter. Default: 200ms.
    pub timeout: Option<Span>,
    /// From how many other users of a phone, card or device a check gives REVIEW; 0 for never. Default: 6.
    pub review_people: Option<u32>,
    /// The same for other users who have since defaulted. Default: 5.
    pub review_defaulted: Option<u32>,
}

impl CounterConfig {
    /// How long a check waits for the counter.
    pub fn timeout(&self) -> Duration {
        self.timeout.map_or(TIMEOUT, duration)
    }

    /// Whether so many people have used a phone, card or device that an application needs a review.
    pub fn needs_review(&self, shared: &SharedIdentifier) -> bool {
        let windows = shared
            .windows
            .iter()
            .filter(|it| shared.id_type() != IdType::Phone || it.days <= PHONE_DAYS);
        windows.filter_map(|it| it.counts).any(|counts| {
            (1..=counts.people).contains(&self.review_people.unwrap_or(REVIEW_PEOPLE))
                || (1..=counts.defaulted)
                    .contains(&self.review_defaulted.unwrap_or(REVIEW_DEFAULTED))
        })
    }

    pub(super) fn check(&self) -> Result<()> {
        let is_address = |address: &String| {
            address.rsplit_once(':').is_some_and(|(host, port)| {
                !host.is_empty() && !host.contains(['/', ' ']) && port.parse::<u16>().is_ok()
            })
        };
        ensure!(
            (1..=MAX_ADDRESSES).contains(&self.addresses.len())
                && self.addresses.iter().all(is_address),
            "counter.addresses: expected 1 to {MAX_ADDRESSES} addresses such as \"counter.example:7500\""
        );

        // Messages and support bundles show the file's name.
        let name = self.key.file_name().unwrap_or_default().to_string_lossy();
        ensure!(
            name.parse::<interlock_record::Digest>().is_err(),
            "counter.key: expected the name of a file, not the key itself"
        );

        ensure!(
            !self.timeout().is_zero(),
            "counter.timeout: expected more than 0"
        );
        for (name, value, least) in [
            ("people", self.review_people, MIN_PEOPLE),
            ("defaulted", self.review_defaulted, 1),
        ] {
            ensure!(
                value.is_none_or(|it| it == 0 || (least..=MAX_PEOPLE).contains(&it)),
                "counter.review_{name}: expected {least} to {MAX_PEOPLE}, or 0 for never"
            );
        }
        Ok(())
    }
}

impl Config {
    /// The file which shows that this node has used a counter, even to a new or restored store.
    pub fn counter_marker(&self) -> PathBuf {
        self.last_signed
            .with_file_name(format!("{}.uses-counter", self.member))
    }

    pub(super) fn counter_use(&self, charters: &Charters) -> CounterUse {
        // A counter that the consortium was founded with needs no confirmed clock.
        let has_started =
            charters.chain()[0].counter.is_some() && charters.counter_at(now()).is_some();
        if self.counter.is_none() {
            CounterUse::Unconfigured
        } else if has_started || self.counter_marker().exists() {
            CounterUse::Permanent
        } else {
            CounterUse::AwaitsCharter
        }
    }

    /// Fails if checks would fail, now or under a scheduled version, because activity rules lack a counter.
    ///
    /// # Errors
    /// [`LACKS_COUNTER`], or the store cannot be read.
    pub fn check_activity_rules(&self, charters: &Charters) -> Result<()> {
        let now = now();
        let scheduled = charters
            .scheduled()
            .iter()
            .filter_map(|it| it.effective_from);
        let mut times = scheduled.filter(|from| *from > now).chain([now]);
        ensure!(
            !times.any(|at| lacks_counter(charters, at))
                || self.counter_marker().exists()
                || interlock_store::has_used_counter(&self.data)?,
            LACKS_COUNTER
        );
        Ok(())
    }

    /// Refuses to start without the counter that the node has used.
    ///
    /// # Errors
    /// If the configuration lacks that counter, or the store cannot be read.
    pub fn keep_counter(&self, store: &dyn Ledger) -> Result<()> {
        let marker = self.counter_marker();
        ensure!(
            self.counter.is_some() || !(marker.exists() || Feature::Counter.is_used_by(store)?),
            NeedsOperator(MISSING_COUNTER.to_owned())
        );
        Ok(())
    }
}

/// Creates the file that [`Config::counter_marker`] names.
pub(crate) fn create_counter_marker(marker: &Path) -> Result<()> {
    std::fs::File::create(marker)
        .and_then(|it| it.sync_all())
        .with_context(|| format!("cannot create {}", marker.display()))
}

/// The error of a node that has lost its `[counter]`.
pub const MISSING_COUNTER: &str = "this member uses a counter, but the node's configuration has no [counter]: add it, because checks need the counter";

/// The error of a node whose policy has activity rules, but which has no counter to apply them.
pub const LACKS_COUNTER: &str = "the policy has activity rules, but the charter has started no counter, so checks fail and loans wait: either switch to a counter (docs/guides/upgrade.md#switch-to-a-counter), or vote the [[activity]] rules out of the policy. If you are upgrading, do that on 0.6.0 first, and wait until it has taken effect";
