//! The charter's `[counter]`: from when all members share applications and loans through a counter.

use crate::text::{FileError, Item};
use interlock_record::{Digest, Time};

use super::{Charter, Charters};
use crate::policy::Policy;

/// The first rules under which a charter can name a counter.
pub const COUNTER_RULES: u32 = 4;

/// What a charter says about the counter. Its addresses and public key are each node's settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CounterTerms {
    /// The check value of the lenders' counter key.
    pub key_check: Digest,
    /// From when no node publishes activity. It does not depend on the version's `effective_from`.
    pub from: Time,
}

impl CounterTerms {
    pub(super) fn read(item: &Item<'_>, rules: u32, policy: &Policy) -> Result<Self, FileError> {
        if rules < COUNTER_RULES {
            return Err(item.key_error(format!(
                "needs rules = {COUNTER_RULES} in the charter, which has rules = {rules}"
            )));
        }
        if !policy.has_case_disputes() {
            return Err(item.key_error("needs a policy of version 3 or later"));
        }
        item.table(|table| {
            Ok(Self {
                key_check: table.require("key_check")?.parse()?,
                from: table.require("from")?.parse()?,
            })
        })
    }
}

impl Charter {
    /// The counter's starting time in this version.
    pub fn counter_from(&self) -> Option<Time> {
        self.counter.map(|it| it.from)
    }

    /// Whether `next` removes or moves a starting time that has come by `at`.
    ///
    /// The key check may still change, or a wrong one would stop all checks permanently.
    pub fn counter_is_undone_by(&self, next: &Self, at: Time) -> bool {
        self.counter_from()
            .is_some_and(|from| from <= at && next.counter_from() != Some(from))
    }
}

impl Charters {
    /// The counter's terms, whether or not it has started.
    pub const fn counter(&self) -> Option<CounterTerms> {
        self.counter
    }

    /// The counter's terms, if it has started by `at`.
    pub fn counter_at(&self, at: Time) -> Option<CounterTerms> {
        self.counter.filter(|it| it.from <= at)
    }

    /// Computes [`Self::counter`]. Terms that a displaced branch introduced apply until the members
    /// resolve the conflict: some nodes may have switched, and publishing cannot be undone.
    pub(super) fn find_counter(&self) -> Option<CounterTerms> {
        let newest = self.newest();
        if newest.counter.is_some() {
            return newest.counter;
        }
        self.unresolved_tips()
            .into_iter()
            .filter(|tip| tip.counter != self.branch_point(tip).counter)
            .filter_map(|tip| tip.counter)
            .min_by_key(|it| it.from)
    }
}
