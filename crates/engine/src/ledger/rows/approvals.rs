//! Manual actions that wait for a second person.

use interlock_record::{SubjectTag, Time};
use prost::Message;

use super::{ActRow, LoanIdentifierRow};
use crate::ledger::{APPROVALS, Ledger, Result, approval_key, row, rows_under};

/// A request for approval. It exists until it is approved, rejected or expired.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ApprovalRow {
    /// The terms, the requester and the time. Its audit number is the request's id.
    #[prost(message, required, tag = "1")]
    pub terms: ActRow,
    /// Whether it is about an override, rather than an exemption.
    #[prost(bool, tag = "2")]
    pub is_override: bool,
    /// Whether it ends the override or exemption, rather than setting it.
    #[prost(bool, tag = "3")]
    pub is_lift: bool,
    /// The identifiers that the requester named.
    #[prost(message, repeated, tag = "4")]
    pub identifiers: Vec<LoanIdentifierRow>,
    /// The customer reference, if the requester named the person by that.
    #[prost(string, optional, tag = "5")]
    pub customer: Option<String>,
    /// All of the person's tags at the time of the request.
    #[prost(bytes = "vec", repeated, tag = "6")]
    pub tags: Vec<Vec<u8>>,
    /// The name of the requester's token.
    #[prost(string, tag = "7")]
    pub token: String,
    /// The requester's system user id, if known.
    #[prost(uint32, optional, tag = "8")]
    pub uid: Option<u32>,
    /// When it expires, µs.
    #[prost(sint64, tag = "9")]
    pub expires_at: i64,
    /// The key of its row in the column `requests`, if it came with an idempotency key.
    #[prost(string, optional, tag = "10")]
    pub request_key: Option<String>,
    /// The audit number of a manual action that was taken on the person since.
    #[prost(uint64, optional, tag = "11")]
    pub superseded_by: Option<u64>,
}

/// The part of an idempotency key's row for an action that has not been approved.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct UnapprovedRow {
    /// The id of the request for approval.
    #[prost(uint64, tag = "1")]
    pub id: u64,
    /// The hash of the API request. It is not in the column `requests`, where a row means that a request is done.
    #[prost(bytes = "vec", tag = "2")]
    pub digest: Vec<u8>,
    /// Whether it was rejected.
    #[prost(bool, tag = "3")]
    pub is_rejected: bool,
}

impl ApprovalRow {
    /// The request with this id, if it is pending at `now`.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn find(ledger: &dyn Ledger, id: u64, now: Time) -> Result<Option<Self>> {
        Ok(row::<Self>(ledger, &approval_key(id))?.filter(|it| !it.is_expired(now)))
    }

    /// The requests that can still be approved at `now`, the oldest first.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn pending(ledger: &dyn Ledger, now: Time) -> Result<Vec<Self>> {
        let mut rows = Self::stored(ledger)?;
        rows.retain(|it| !it.is_expired(now) && it.superseded_by.is_none());
        Ok(rows)
    }

    /// The request's id.
    pub const fn id(&self) -> u64 {
        self.terms.audit
    }

    /// The person's tags at the time of the request.
    pub fn subjects(&self) -> impl Iterator<Item = SubjectTag> {
        self.tags
            .iter()
            .filter_map(|tag| SubjectTag::from_slice(tag))
    }

    /// All requests, including expired ones that have not been removed yet.
    pub(crate) fn stored(ledger: &dyn Ledger) -> Result<Vec<Self>> {
        rows_under(ledger, APPROVALS)
    }

    pub(crate) const fn is_expired(&self, now: Time) -> bool {
        self.expires_at <= now.micros()
    }
}
