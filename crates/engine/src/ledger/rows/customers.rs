//! This member's customers, and the brake on measures that come to many of them at once.

use interlock_record::{Digest, SubjectTag};
use prost::Message;

/// A customer, by the platform's own reference.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct CustomerRow {
    /// His group; may be empty.
    #[prost(string, tag = "1")]
    pub group: String,
    /// The tags of his identifiers in every epoch of the pepper that the node had, 32 bytes each, ascending.
    #[prost(bytes = "vec", repeated, tag = "2")]
    pub tags: Vec<Vec<u8>>,
    /// The newest epoch in which all his identifiers have a tag.
    #[prost(uint32, tag = "3")]
    pub epoch: u32,
    /// The identifiers that `tags` belong to, the preferred one first. A stored row may have none.
    #[prost(message, repeated, tag = "50")]
    pub identifiers: Vec<IdentifierRow>,
    /// The customer's last journaled measure, while it differs from the most severe measure of `tags`.
    #[prost(uint32, optional, tag = "51")]
    pub applied: Option<u32>,
    /// The customer's measure and its start; `None` until a measure applies.
    #[prost(message, optional, tag = "60")]
    pub last_change: Option<super::EffectiveRow>,
    /// The time at which the brake last counted the customer, µs.
    #[prost(sint64, optional, tag = "70")]
    pub counted_at: Option<i64>,
    /// The peppers that the node had at registration. An epoch's last one made its current tags.
    /// A stored row may have none.
    #[prost(message, repeated, tag = "80")]
    pub peppers: Vec<PepperId>,
}

/// Identifies a pepper. Conflicting charter versions can give several peppers the same epoch.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct PepperId {
    /// Its epoch.
    #[prost(uint32, tag = "1")]
    pub epoch: u32,
    /// The first four bytes of its check value.
    #[prost(fixed32, tag = "2")]
    pub check: u32,
}

impl PepperId {
    /// The id of the pepper with this epoch and check value.
    pub fn new(epoch: u32, check: Digest) -> Self {
        Self {
            epoch,
            check: u32::from_be_bytes(std::array::from_fn(|at| check.0[at])),
        }
    }
}

impl CustomerRow {
    /// The customer's tags.
    pub fn subjects(&self) -> impl Iterator<Item = SubjectTag> {
        self.tags
            .iter()
            .filter_map(|tag| SubjectTag::from_slice(tag))
    }

    /// Whether a tag is one of the customer's.
    pub fn has(&self, tag: SubjectTag) -> bool {
        self.tags.iter().any(|own| *own == tag.0)
    }
}

/// One identifier of a customer.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct IdentifierRow {
    /// The number of its type; 0 if it was registered by tag.
    #[prost(uint32, tag = "1")]
    pub id_type: u32,
    /// Indexes into [`CustomerRow::tags`], from the oldest epoch to the newest.
    #[prost(uint32, repeated, tag = "2")]
    pub tags: Vec<u32>,
    /// The pepper epoch of each of these tags.
    #[prost(uint32, repeated, tag = "3")]
    pub epochs: Vec<u32>,
}

/// That a subject is an identifier of a customer.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct MembershipRow {
    /// The platform's own reference of the customer.
    #[prost(string, tag = "1")]
    pub reference: String,
    /// His group; may be empty.
    #[prost(string, tag = "2")]
    pub group: String,
}

/// How many customers there are.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct CustomerCountsRow {
    /// By the newest epoch in which they have tags.
    #[prost(btree_map = "uint32, uint64", tag = "1")]
    pub by_epoch: std::collections::BTreeMap<u32, u64>,
    /// Those whose rows name their peppers. A stored row may have outdated counts, or none.
    #[prost(message, repeated, tag = "2")]
    pub cohorts: Vec<CohortRow>,
}

impl CustomerCountsRow {
    /// The number of all customers.
    pub fn total(&self) -> u64 {
        self.by_epoch.values().sum()
    }

    /// Counts a customer.
    pub fn add(&mut self, customer: &CustomerRow) {
        *self.by_epoch.entry(customer.epoch).or_default() += 1;
        if let Some(cohort) = self.cohort_of(customer) {
            cohort.count += 1;
        } else if !customer.peppers.is_empty() {
            self.cohorts.push(CohortRow {
                epoch: customer.epoch,
                peppers: customer.peppers.clone(),
                count: 1,
            });
        }
    }

    /// Stops counting a customer.
    pub fn remove(&mut self, customer: &CustomerRow) {
        if let Some(count) = self.by_epoch.get_mut(&customer.epoch) {
            *count = count.saturating_sub(1);
        }
        if let Some(cohort) = self.cohort_of(customer) {
            cohort.count = cohort.count.saturating_sub(1);
        }
        self.by_epoch.retain(|_, count| *count > 0);
        self.cohorts.retain(|it| it.count > 0);
    }

    fn cohort_of(&mut self, customer: &CustomerRow) -> Option<&mut CohortRow> {
        self.cohorts
            .iter_mut()
            .find(|it| it.epoch == customer.epoch && it.peppers == customer.peppers)
    }
}

/// The customers that were registered under the same peppers.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct CohortRow {
    /// Their [`CustomerRow::epoch`].
    #[prost(uint32, tag = "1")]
    pub epoch: u32,
    /// Their [`CustomerRow::peppers`].
    #[prost(message, repeated, tag = "2")]
    pub peppers: Vec<PepperId>,
    /// Their number.
    #[prost(uint64, tag = "3")]
    pub count: u64,
}

/// The state of the brake.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct BrakeRow {
    /// Since when measures wait because of it, µs; none: no one waits.
    #[prost(sint64, optional, tag = "1")]
    pub engaged_at: Option<i64>,
    /// How many subjects wait because of it.
    #[prost(uint64, tag = "2")]
    pub waiting: u64,
    /// A person's last answer.
    #[prost(message, optional, tag = "3")]
    pub answer: Option<BrakeAnswerRow>,
}

/// How many customers the brake counted at one time. It names nobody, so it can outlive them.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
pub struct BrakeWindowRow {
    /// When their measures came into force, µs.
    #[prost(sint64, tag = "1")]
    pub at: i64,
    /// The number of customers.
    #[prost(uint64, tag = "2")]
    pub customers: u64,
}

/// A person's answer to the brake. It is for every measure that waited then.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct BrakeAnswerRow {
    /// Whether they are applied. Else they are refused.
    #[prost(bool, tag = "1")]
    pub lets_through: bool,
    /// When it was given, µs.
    #[prost(sint64, tag = "2")]
    pub at: i64,
    /// Who.
    #[prost(string, tag = "3")]
    pub by: String,
    /// Why.
    #[prost(string, tag = "4")]
    pub why: String,
    /// Its entry in the audit log.
    #[prost(uint64, tag = "5")]
    pub audit: u64,
}
