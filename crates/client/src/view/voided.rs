//! Records after the end of a retired feed.

use std::collections::BTreeMap;

use interlock_record::Time;
use serde::Serialize;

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
