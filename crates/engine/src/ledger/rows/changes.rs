//! Changes that wait for a second person. They name borrowers only by tags.

use interlock_record::{SubjectTag, Time};
use interlock_types::loans::LoanState;
use prost::Message;

use super::{CustomerRow, LoanIdentifierRow};
use crate::ledger::{Ledger, Result, row, rows_under};

/// The key prefix in the column `meta`.
const PREFIX: &[u8] = b"pending-change/";

/// A request to approve a change. Its requester and reason are in the audit entry with the same number.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct PendingChangeRow {
    /// The request's id.
    #[prost(uint64, tag = "1")]
    pub id: u64,
    /// The change.
    #[prost(message, required, tag = "2")]
    pub change: ChangeRow,
    /// When it expires, or takes effect if it is a dispute, µs.
    #[prost(sint64, tag = "3")]
    pub due_at: i64,
    /// Whether it is a borrower's dispute.
    #[prost(bool, tag = "4")]
    pub is_dispute: bool,
    /// The key of its row in the column `requests`.
    #[prost(string, tag = "5")]
    pub request_key: String,
    /// The hash of the API request.
    #[prost(bytes = "vec", tag = "6")]
    pub request_digest: Vec<u8>,
    /// The tags that it concerns.
    #[prost(bytes = "vec", repeated, tag = "7")]
    pub tags: Vec<Vec<u8>>,
    /// A digest of what the change would overwrite, as it was at the time of the request.
    #[prost(bytes = "vec", tag = "8")]
    pub basis: Vec<u8>,
    /// The audit entry of its approval, if only the signature is missing. It can no longer be rejected.
    #[prost(uint64, optional, tag = "9")]
    pub granted: Option<u64>,
}

/// A stored [`Write`](crate::replica::Write). Exactly one kind of content is present.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ChangeRow {
    /// Statements to publish.
    #[prost(message, repeated, tag = "1")]
    pub drafts: Vec<DraftRow>,
    /// Loan reports.
    #[prost(message, repeated, tag = "2")]
    pub reports: Vec<ReportRow>,
    /// Customers to register.
    #[prost(message, repeated, tag = "3")]
    pub customers: Vec<RegistrationRow>,
    /// The references of customers to remove.
    #[prost(string, repeated, tag = "4")]
    pub removed: Vec<String>,
    /// A refusal, or the end of a refusal or confirmation.
    #[prost(message, optional, tag = "5")]
    pub answer: Option<AnswerRow>,
    /// The import to admit.
    #[prost(uint64, optional, tag = "6")]
    pub import: Option<u64>,
    /// The import to undo.
    #[prost(uint64, optional, tag = "7")]
    pub undo: Option<u64>,
    /// Whether it refuses the measures that the brake holds.
    #[prost(bool, tag = "8")]
    pub keeps_braked: bool,
    /// Whether the reports are a back-fill.
    #[prost(bool, tag = "9")]
    pub is_backfill: bool,
    /// Whether the reports are refused if the breaker would hold their flags.
    #[prost(bool, tag = "10")]
    pub within_quota: bool,
    /// A change of entries at the counter.
    #[prost(message, optional, tag = "11")]
    pub counter: Option<super::CounterWrite>,
    /// A confirmation. A measure in `answer` is a refusal.
    #[prost(message, optional, tag = "12")]
    pub confirmation: Option<AnswerRow>,
    /// The list whose absent loans to confirm, up to this edition.
    #[prost(message, optional, tag = "13")]
    pub confirmed_list: Option<super::ListEdition>,
}

/// A statement to publish. It gets its salt when it is signed.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct DraftRow {
    /// The encoded statement.
    #[prost(bytes = "vec", tag = "1")]
    pub statement: Vec<u8>,
    /// The borrower's identifiers.
    #[prost(message, repeated, tag = "2")]
    pub borrower: Vec<LoanIdentifierRow>,
    /// The reference of the notice to the borrower.
    #[prost(string, optional, tag = "3")]
    pub notice: Option<String>,
    /// See [`PublishOptions`](crate::replica::PublishOptions).
    #[prost(bool, tag = "4")]
    pub is_new: bool,
    /// Likewise.
    #[prost(bool, tag = "5")]
    pub within_quota: bool,
    /// Likewise.
    #[prost(enumeration = "DraftSource", tag = "6")]
    pub source: i32,
}

/// Who has drafted a statement. A caller's may be refused for what it leaves out.
#[derive(Debug, Clone, Copy, PartialEq, Eq, prost::Enumeration)]
#[repr(i32)]
pub enum DraftSource {
    /// The node has derived or restored it, or a caller has confirmed its scope.
    Node = 0,
    /// A caller.
    Caller = 1,
    /// A caller who has not stated the flag's applied measure.
    CallerWithoutMeasure = 2,
}

/// A stored [`LoanReport`](crate::replica::LoanReport).
#[derive(Clone, PartialEq, Eq, Message)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent facts about a report"
)]
pub struct ReportRow {
    /// The loan number.
    #[prost(string, tag = "1")]
    pub loan: String,
    /// The borrower's identifiers.
    #[prost(message, repeated, tag = "2")]
    pub borrower: Vec<LoanIdentifierRow>,
    /// The pepper epochs of their tags.
    #[prost(uint32, repeated, tag = "3")]
    pub epochs: Vec<u32>,
    /// The loan's state.
    #[prost(message, required, tag = "4")]
    pub state: LoanState,
    /// Whether it is a correction.
    #[prost(bool, tag = "5")]
    pub correction: bool,
    /// Whether the arrears are new since an upheld dispute.
    #[prost(bool, tag = "6")]
    pub new_facts: bool,
    /// The grant date, µs.
    #[prost(sint64, optional, tag = "7")]
    pub granted_at: Option<i64>,
    /// The digest of the application's number.
    #[prost(fixed64, optional, tag = "8")]
    pub application: Option<u64>,
    /// The dispute that the loan's entry at the counter had lost. An approval reads it again.
    #[prost(message, optional, tag = "9")]
    pub lost_entry: Option<super::LostActivity>,
    /// The date of the reinstatement that it makes, µs, if that is not its `as_of`.
    #[prost(sint64, optional, tag = "10")]
    pub reinstated_at: Option<i64>,
    /// Whether it says that the loan is not to be shared.
    #[prost(bool, tag = "11")]
    pub keep_private: bool,
    /// Whether the loan had an entry at the counter. An approval reads it again.
    #[prost(bool, tag = "12")]
    pub has_entry: bool,
    /// The grant date of that entry in µs, if another call has recorded it and it runs.
    #[prost(sint64, optional, tag = "13")]
    pub recorded_grant: Option<i64>,
}

/// A customer to register.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RegistrationRow {
    /// The customer's reference.
    #[prost(string, tag = "1")]
    pub reference: String,
    /// The group and the identifiers.
    #[prost(message, required, tag = "2")]
    pub customer: CustomerRow,
    /// Whether the omitted identifiers were never the customer's.
    #[prost(bool, tag = "3")]
    pub is_correction: bool,
}

/// A manual action on a measure that needs a confirmation.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct AnswerRow {
    /// The identifiers that the requester named.
    #[prost(message, repeated, tag = "1")]
    pub identifiers: Vec<LoanIdentifierRow>,
    /// The customer reference, if the requester named that.
    #[prost(string, optional, tag = "2")]
    pub customer: Option<String>,
    /// The number of the measure to refuse or confirm. Without it, an earlier answer is lifted.
    #[prost(uint32, optional, tag = "3")]
    pub measure: Option<u32>,
    /// Since when that measure was announced, as the requester saw it, µs.
    #[prost(sint64, optional, tag = "4")]
    pub seen_since: Option<i64>,
    /// Whether the answer to lift is a refusal, rather than a confirmation.
    #[prost(bool, tag = "5")]
    pub lifts_refusal: bool,
}

impl PendingChangeRow {
    pub(crate) fn key(id: u64) -> Vec<u8> {
        [PREFIX, &id.to_be_bytes()].concat()
    }

    /// The request with this id, if it is pending at `now`.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn find(ledger: &dyn Ledger, id: u64, now: Time) -> Result<Option<Self>> {
        Ok(row::<Self>(ledger, &Self::key(id))?.filter(|it| it.is_pending(now)))
    }

    /// The requests that are pending at `now`, the oldest first.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn pending(ledger: &dyn Ledger, now: Time) -> Result<Vec<Self>> {
        let mut rows = rows_under::<Self>(ledger, PREFIX)?;
        rows.retain(|it| it.is_pending(now));
        Ok(rows)
    }

    /// The tags that it concerns.
    pub fn subjects(&self) -> impl Iterator<Item = SubjectTag> {
        self.tags
            .iter()
            .filter_map(|tag| SubjectTag::from_slice(tag))
    }

    /// A dispute or an approved change never expires: it stays until the node has signed it.
    const fn is_pending(&self, now: Time) -> bool {
        self.is_dispute || self.granted.is_some() || now.micros() < self.due_at
    }
}
