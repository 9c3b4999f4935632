//! What a node has lost, for example by a restore.

use prost::Message;

/// The most voided records that a node lists.
pub const MAX_VOIDED_RECORDS: usize = 1_000;

/// Commits that this ledger has lost. The row stays until an operator acknowledges the loss.
#[derive(Clone, Copy, PartialEq, Eq, Message)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the fields are independent, and stored"
)]
pub struct LossRow {
    /// When the loss was noticed, µs.
    #[prost(sint64, tag = "1")]
    pub found_at: i64,
    /// When the last of these commits was made, µs; none: it is not known.
    #[prost(sint64, optional, tag = "2")]
    pub committed_at: Option<i64>,
    /// How many entries the journal has lost, as far as known.
    #[prost(uint64, tag = "3")]
    pub entries: u64,
    /// How many records the log has lost, as far as known.
    #[prost(uint64, tag = "4")]
    pub records: u64,
    /// Whether the journal has an entry about it.
    #[prost(bool, tag = "5")]
    pub journaled: bool,
    /// The start of the affected period in µs, if known.
    #[prost(sint64, optional, tag = "80")]
    pub since: Option<i64>,
    /// Whether the ledger was restored from a backup.
    #[prost(bool, tag = "81")]
    pub restored: bool,
    /// A lower bound on this member's acknowledged records that charter versions have voided.
    #[prost(uint64, tag = "75")]
    pub voided_records: u64,
    /// Whether those records are the only loss.
    #[prost(bool, tag = "76")]
    pub is_store_intact: bool,
    /// Whether the node is degraded meanwhile. A stored row without this field only raises the alarm.
    #[prost(bool, tag = "82")]
    pub degrades: bool,
}

impl LossRow {
    /// The kind of data that a charter version has voided.
    pub const VOIDED_RECORDS: &str = "VOIDED_RECORDS";

    /// The loss caused by restoring a backup that was made at `made_at`, in µs.
    pub fn of_restore(made_at: i64, found_at: i64) -> Self {
        Self {
            found_at,
            since: Some(made_at),
            restored: true,
            ..Self::default()
        }
    }

    /// Stable names for the kinds of data that may be missing and that peers cannot resend.
    pub fn kinds(&self) -> Vec<String> {
        let mut kinds = Vec::new();
        if !self.is_store_intact {
            kinds.extend(LOCAL_DATA.map(str::to_owned));
        }
        if self.voided_records > 0 {
            kinds.push(Self::VOIDED_RECORDS.to_owned());
        }
        kinds
    }
}

const LOCAL_DATA: [&str; 14] = [
    "CUSTOMERS",
    "MANUAL_ACTIONS",
    "AUDIT_LOG",
    "LOANS",
    "CASE_NUMBERS",
    "SIMULATED_FLAGS",
    "IDEMPOTENCY_KEYS",
    "JOURNAL",
    "UNSENT_RECORDS",
    "APPROVALS",
    "IMPORTS",
    "LOOKUP_LOG",
    "CHARTER_DRAFTS",
    "STORED_CHECKS",
];
