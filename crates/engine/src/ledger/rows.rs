//! The rows of the ledger's columns. They are protobuf, so that later versions can add fields,
//! except for those written for every statement, which are more compact.

mod approvals;
mod changes;
mod checks;
mod compact;
mod customers;
mod decisions;
mod effects;
mod entry_copies;
mod evidence;
mod imports;
mod journal;
mod loan_checks;
mod loans;
mod local;
mod outbox;
mod packed;
mod queued;
mod records;
mod refusals;
mod retention;
#[cfg(test)]
mod tests;
mod trust;
mod upkeep;

use interlock_types::audit::AuditHeadRow;
use interlock_types::loss::LossRow;
use prost::Message;

pub use approvals::{ApprovalRow, UnapprovedRow};
pub use changes::{
    AnswerRow, ChangeRow, DraftRow, DraftSource, PendingChangeRow, RegistrationRow, ReportRow,
};
pub use checks::{CheckPage, CheckRow, CheckSummary, LenderRange};
pub use customers::{
    BrakeAnswerRow, BrakeRow, BrakeWindowRow, CohortRow, CustomerCountsRow, CustomerRow,
    IdentifierRow, MembershipRow, PepperId,
};
pub use decisions::{DecisionRow, EarlierRow, EffectiveRow, ScopeRow, TransitionRow, measure};
pub use effects::{AuditLinkRow, EffectLimit};
pub use entry_copies::{CopyChanges, CopyKey, ErasedLoan};
pub use evidence::{AwaitedRow, DisputeDayRow, ErasureRow, EvidenceRow, StatementRow};
pub use imports::{ImportRow, ImportState, ImportedRecord};
pub use journal::{CountersRow, JournalRow, MeasureCountsRow, OutcomeRow, RequestRow, WrongfulRow};
pub use loan_checks::{LoanCheckRow, NamedApplicationRow};
pub use loans::{
    Absence, DatedState, DocumentRow, GrantRow, ImportMark, ListEdition, ListMembership,
    ListTotals, ListedLoanRow, LoanIdentifierRow, LoanListRow, LoanRow, LostActivity, LostDispute,
    PackedLoanRow, RepeatedStates, SteadyRow, WaitingFlag, can_be_absent,
};
pub use local::{
    ActRow, CaseLinkRow, CaseRow, DisputeRow, LocalRow, NoticeRow, QueueRow, SealedRow, SettingsRow,
};
pub use outbox::{
    CountedLoanRow, CounterWrite, CounterWriteItem, FeedActivityRef, MovedActivity, OutboxItem,
    OutboxRow, SentReportRow,
};
pub use queued::{QueuedItem, QueuedLoan, QueuedUpdate, QueuedWrite};
pub(crate) use records::EncodedLogRow;
pub use records::{BranchRow, ForkRow, HeadRow, IndexRow, LogRow};
pub use refusals::{MAX_REFUSED_LOANS, RefusalKey, RefusalsRow, RefusedReports};
pub use retention::{FeedPlaceRow, JournalFloorRow, JournaledStateRow, SweepRow};
pub use trust::{
    CharterRow, CharterSignatureRow, MailboxRow, MissingContentRow, SeenMark, SeenRow, VoteRow,
};
pub use upkeep::{
    ClockRow, DestroyingRow, JumpRow, LastBackupRow, PurgeRow, PurgedColumnRow, RecallTaskRow,
    RestoreRow, RetentionRow, ReturnedRow, RevisitRow, ShownHeadRow, loss_awaiting_replay,
};

use super::{Column, LedgerError, Result};
use compact::Writer;

/// The first byte of a compact row that would otherwise be protobuf, where it is no valid tag.
const COMPACT: u8 = 0xfe;

/// A row that knows its column.
pub trait StoredRow: Sized {
    /// The column.
    const COLUMN: Column;
    /// The row's bytes.
    fn encode(&self) -> Vec<u8>;
    /// The row of these bytes.
    ///
    /// # Errors
    /// [`LedgerError::Corrupt`].
    fn decode(bytes: &[u8]) -> Result<Self>;
}

macro_rules! stored {
    ($($row:ty => $column:ident),+ $(,)?) => {$(
        impl StoredRow for $row {
            const COLUMN: Column = Column::$column;

            fn encode(&self) -> Vec<u8> {
                self.encode_to_vec()
            }

            fn decode(bytes: &[u8]) -> Result<Self> {
                Message::decode(bytes).map_err(|error| LedgerError::corrupt(Column::$column, error))
            }
        }
    )+};
}

stored! {
    IndexRow => Index,
    CheckRow => Retention,
    LoanCheckRow => Retention,
    HeadRow => Heads,
    JournalRow => Journal,
    RequestRow => Requests,
    CountersRow => Meta,
    MeasureCountsRow => Meta,
    RecallTaskRow => Revisits,
    RevisitRow => Meta,
    ForkRow => Forks,
    BranchRow => Branches,
    CharterRow => Charters,
    SeenRow => Seen,
    MailboxRow => Meta,
    MissingContentRow => Holes,
    CustomerRow => Local,
    CustomerCountsRow => Meta,
    BrakeRow => Meta,
    BrakeWindowRow => Meta,
    ApprovalRow => Meta,
    PendingChangeRow => Meta,
    ImportRow => Meta,
    RefusalsRow => Meta,
    LoanListRow => Meta,
    ListedLoanRow => Retention,
    LastBackupRow => Meta,
    AuditLinkRow => Meta,
    OutboxRow => Meta,
    OutboxItem => Meta,
    QueueRow => Queue,
    DisputeRow => Disputes,
    AuditHeadRow => Meta,
    SettingsRow => Meta,
    RestoreRow => Meta,
    DestroyingRow => Meta,
    LossRow => Meta,
    ClockRow => Meta,
    JournalFloorRow => Meta,
    SweepRow => Meta,
    ReturnedRow => Meta,
    ShownHeadRow => Meta,
    RetentionRow => Retention,
    PurgeRow => Retention,
}

/// As `stored!`, for rows that are written in a compact form. A ledger may also have them as protobuf.
macro_rules! stored_compact {
    ($($row:ty => $column:ident, $encode:expr, $decode:expr;)+) => {$(
        impl StoredRow for $row {
            const COLUMN: Column = Column::$column;

            fn encode(&self) -> Vec<u8> {
                $encode(self)
            }

            fn decode(bytes: &[u8]) -> Result<Self> {
                match bytes {
                    [COMPACT, rest @ ..] => $decode(rest)
                        .ok_or_else(|| LedgerError::corrupt(Column::$column, "a malformed compact row")),
                    _ => Message::decode(bytes).map_err(|error| LedgerError::corrupt(Column::$column, error)),
                }
            }
        }
    )+};
}

stored_compact! {
    LogRow => Log, encode_packed, decode_packed;
    LocalRow => Local, encode_packed, decode_packed;
    DecisionRow => Decisions, encode_decision, decisions::compact::decode;
}

fn encode_packed(row: &impl Message) -> Vec<u8> {
    let plain = row.encode_to_vec();
    packed::pack(&[COMPACT], &plain).unwrap_or(plain)
}

fn decode_packed<R: Message + Default>(bytes: &[u8]) -> Option<R> {
    R::decode(packed::unpack(bytes)?.as_slice()).ok()
}

fn encode_decision(row: &DecisionRow) -> Vec<u8> {
    const USUAL_BYTES: usize = 128;
    let mut out = Writer::with_capacity(USUAL_BYTES);
    out.byte(COMPACT);
    decisions::compact::encode(row, &mut out);
    out.into_bytes()
}
