//! The first charter of a consortium.

use std::collections::BTreeMap;

use interlock_record::{Digest, Pepper, Span};
use interlock_rules::charter::{CHARTER_FORMAT, Charter, CounterTerms, NEWEST_CHARTER_RULES};
use serde::Serialize;

use super::counter::table_of;
use super::member::MemberLine;
use crate::exit::Failure;
use crate::secret::{Secret, fill_random};

const FIRST_VERSION: u32 = 1;
const FIRST_EPOCH: u32 = 1;

/// The document, in the order in which it is written. TOML leaves out a `None`.
#[derive(Debug, Serialize)]
struct Document {
    format: u64,
    name: String,
    version: u32,
    rules: u32,
    nonce: Digest,
    quorum: Option<u32>,
    release_k: Option<u32>,
    pepper_epoch: u32,
    pepper_check: Digest,
    counter: Option<BTreeMap<&'static str, String>>,
    limits: Limits,
    member: Vec<MemberLine>,
    policy: toml::Table,
}

#[derive(Debug, Serialize)]
struct Limits {
    max_clock_skew: Option<Span>,
    statements_a_day: u64,
}

/// A member may record a million applications a day, beside loans and flags. Charters that do not say it keep the
/// lower default, which decides what counts in them.
const STATEMENTS_A_DAY: u64 = 3_000_000;

/// The first charter of a consortium, without its policy.
pub struct FirstCharter {
    /// The consortium's name.
    pub name: String,
    /// The counter that all members use.
    pub counter: Option<CounterTerms>,
    /// The founding members.
    pub members: Vec<MemberLine>,
    /// How many groups must sign a new version, if not the default.
    pub quorum: Option<u32>,
    /// How many groups must accept a held record, if not the default.
    pub release_k: Option<u32>,
    /// How far a record's time may be ahead of a node's clock, if not the default.
    pub max_clock_skew: Option<Span>,
}

impl FirstCharter {
    /// One without members and without a counter.
    pub fn named(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            counter: None,
            members: Vec::new(),
            quorum: None,
            release_k: None,
            max_clock_skew: None,
        }
    }

    /// The charter, with this policy.
    ///
    /// # Errors
    /// When nodes would refuse it, or the system has no randomness.
    pub fn with_policy(self, policy: &str, pepper: &Secret) -> anyhow::Result<Charter> {
        let policy: toml::Table = policy.parse()?;
        let pepper = Pepper::from_bytes(**pepper);
        let mut nonce = [0; 32];
        fill_random(&mut nonce)?;
        let document = Document {
            format: CHARTER_FORMAT,
            name: self.name,
            version: FIRST_VERSION,
            rules: NEWEST_CHARTER_RULES,
            nonce: Digest(nonce),
            quorum: self.quorum,
            release_k: self.release_k,
            pepper_epoch: FIRST_EPOCH,
            pepper_check: pepper.check(),
            counter: self.counter.map(|it| BTreeMap::from(table_of(it))),
            limits: Limits {
                max_clock_skew: self.max_clock_skew,
                statements_a_day: STATEMENTS_A_DAY,
            },
            member: self.members,
            policy,
        };
        Charter::parse("the charter", &toml::to_string(&document)?).map_err(|error| {
            Failure::bad_input(format!("the charter would be refused: {}", error.message)).into()
        })
    }
}
