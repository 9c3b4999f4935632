//! Pages of lists.

use std::collections::BTreeMap;

use interlock_record::Time;
use interlock_wire::v1;
use serde::Serialize;

use super::{DisputeView, FlagView, LocalView, QueueView, ids, time, views};

/// One page of this member's flags.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct FlagPage {
    /// The flags on this page.
    pub flags: Vec<FlagView>,
    /// Whether another page follows.
    pub more: bool,
    /// The token of the next page; empty on the last.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub next_page: String,
    /// Whether the charter has ended this node's feed.
    pub feed_ended: bool,
    /// Whether the member has feeds that only `all_feeds` would list.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub feeds_omitted: bool,
}

impl From<v1::ListFlagsResponse> for FlagPage {
    fn from(page: v1::ListFlagsResponse) -> Self {
        Self {
            flags: views(page.flags),
            more: page.more,
            next_page: page.next_page_token,
            feed_ended: page.feed_ended,
            feeds_omitted: page.feeds_omitted,
        }
    }
}

/// One page of the measures that await approval.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct QueuePage {
    /// The items on this page.
    pub items: Vec<QueueView>,
    /// The token of the next page; empty on the last.
    pub next_page: String,
    /// The node's time when it answered.
    pub as_of: Option<Time>,
}

impl From<v1::ListQueueResponse> for QueuePage {
    fn from(page: v1::ListQueueResponse) -> Self {
        Self {
            items: views(page.items),
            next_page: page.next_page,
            as_of: time(page.as_of),
        }
    }
}

/// One page of the manual actions in force.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct LocalPage {
    /// The subjects on this page.
    pub subjects: Vec<LocalView>,
    /// The token of the next page; empty on the last.
    pub next_page: String,
}

impl From<v1::ListLocalResponse> for LocalPage {
    fn from(page: v1::ListLocalResponse) -> Self {
        Self {
            subjects: views(page.subjects),
            next_page: page.next_page,
        }
    }
}

/// One page of the open disputes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct DisputePage {
    /// The disputes on this page.
    pub disputes: Vec<DisputeView>,
    /// The token of the next page; empty on the last.
    pub next_page: String,
    /// The node's time when it answered.
    pub as_of: Option<Time>,
}

impl From<v1::ListDisputesResponse> for DisputePage {
    fn from(page: v1::ListDisputesResponse) -> Self {
        Self {
            disputes: views(page.disputes),
            next_page: page.next_page,
            as_of: time(page.as_of),
        }
    }
}

/// One page of the records that the breaker holds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct HeldPage {
    /// The records on this page.
    pub records: Vec<HeldView>,
    /// Whether another page follows.
    pub more: bool,
    /// The token of the next page; empty on the last.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub next_page: String,
}

impl From<v1::ListHeldResponse> for HeldPage {
    fn from(page: v1::ListHeldResponse) -> Self {
        Self {
            records: views(page.records),
            more: page.more,
            next_page: page.next_page_token,
        }
    }
}

/// One page of this member's customers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct CustomerPage {
    /// The customers on this page.
    pub customers: Vec<CustomerView>,
    /// The token of the next page; empty on the last.
    pub next_page: String,
}

impl From<v1::ListCustomersResponse> for CustomerPage {
    fn from(page: v1::ListCustomersResponse) -> Self {
        Self {
            customers: views(page.customers),
            next_page: page.next_page_token,
        }
    }
}

/// A record that the breaker holds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct HeldView {
    /// The feed, as `MEMBER/FEED`.
    pub feed: String,
    /// The record's sequence number.
    pub sequence: u64,
    /// The number of flags.
    pub flags: u32,
    /// The groups that have accepted it.
    pub released_by: Vec<String>,
    /// How many groups must accept it.
    pub needed: u32,
    /// The number of flags by reason. Only [`Client::held_record`](crate::Client::held_record) sets it.
    #[serde(skip)]
    pub reasons: Vec<(String, u32)>,
    /// How many of this member's customers the flags are about, if `reasons` is set.
    #[serde(skip)]
    pub customers: u32,
}

impl From<v1::HeldRecord> for HeldView {
    fn from(record: v1::HeldRecord) -> Self {
        Self {
            feed: format!("{}/{}", record.member, record.feed),
            sequence: record.sequence,
            flags: record.flags,
            released_by: record.released_by,
            needed: record.needed,
            reasons: record.reasons.into_iter().collect(),
            customers: record.customers,
        }
    }
}

/// A customer of this member.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct CustomerView {
    /// The member's reference for the customer.
    pub reference: String,
    /// The customer's group.
    pub group: String,
    /// The tags of the customer's identifiers.
    pub tags: Vec<String>,
}

impl From<v1::KnownCustomer> for CustomerView {
    fn from(customer: v1::KnownCustomer) -> Self {
        Self {
            reference: customer.reference,
            group: customer.group,
            tags: ids(&customer.tags),
        }
    }
}

/// A page of voided records.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize)]
pub struct VoidedPage {
    /// The records, in order.
    pub records: Vec<VoidedRecordView>,
    /// Whether more may follow the last one.
    pub more: bool,
}

/// A record after the end of its feed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct VoidedRecordView {
    /// `MEMBER/FEED`.
    pub feed: String,
    /// Its sequence number.
    pub sequence: u64,
    /// When it was signed.
    pub time: Option<Time>,
    /// The number of statements of each kind.
    pub statements: BTreeMap<String, u32>,
}
