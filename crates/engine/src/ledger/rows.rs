//! The rows of the ledger's columns. They are protobuf, so that later versions can add fields,
//! except for those written for every statement, which are more compact.

mod approvals;
mod compact;
mod customers;
mod decisions;
mod evidence;
mod journal;
mod loans;
mod local;
mod records;
mod trust;
mod upkeep;

use prost::Message;

pub use approvals::{ApprovalRow, UnapprovedRow};
pub use customers::{
    BrakeAnswerRow, BrakeRow, BrakeWindowRow, CustomerCountsRow, CustomerRow, IdentifierRow,
    MembershipRow,
};
pub use decisions::{DecisionRow, EarlierRow, EffectiveRow, ScopeRow, TransitionRow, measure};
pub use evidence::{AwaitedRow, DisputeDayRow, ErasureRow, EvidenceRow, Placed, StatementRow};
pub use journal::{CountersRow, JournalRow, MeasureCountsRow, OutcomeRow, RequestRow};
pub use loans::{GrantRow, LoanIdentifierRow, LoanRow, LoanState, LoanStatus};
pub use local::{
    ActRow, AuditHeadRow, AuditRow, CaseLinkRow, CaseRow, DisputeRow, LocalRow, NoticeRow,
    QueueRow, SealedRow, SettingsRow,
};
pub use records::{BranchRow, ForkRow, HeadRow, IndexRow, LogRow};
pub use trust::{CharterRow, CharterSignatureRow, HoleRow, SeenMark, SeenRow};
pub use upkeep::{
    ClockRow, DestroyingRow, JumpRow, LossRow, RecallTaskRow, RestoreRow, RetentionRow,
    ReturnedRow, RevisitRow, ShownHeadRow,
};

use super::{Column, LedgerFault};

/// A row that knows its column.
pub trait StoredRow: Sized {
    /// The column.
    const COLUMN: Column;
    /// The row's bytes.
    fn encode(&self) -> Vec<u8>;
    /// The row of these bytes.
    ///
    /// # Errors
    /// [`LedgerFault::Corrupt`].
    fn decode(bytes: &[u8]) -> Result<Self, LedgerFault>;
}

macro_rules! stored {
    ($($row:ty => $column:ident),+ $(,)?) => {$(
        impl StoredRow for $row {
            const COLUMN: Column = Column::$column;

            fn encode(&self) -> Vec<u8> {
                self.encode_to_vec()
            }

            fn decode(bytes: &[u8]) -> Result<Self, LedgerFault> {
                Message::decode(bytes).map_err(|error| corrupt(Column::$column, &error))
            }
        }
    )+};
}

stored! {
    LogRow => Log,
    IndexRow => Index,
    HeadRow => Heads,
    DecisionRow => Decisions,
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
    HoleRow => Holes,
    LocalRow => Local,
    CustomerRow => Local,
    CustomerCountsRow => Meta,
    BrakeRow => Meta,
    BrakeWindowRow => Meta,
    ApprovalRow => Meta,
    QueueRow => Queue,
    DisputeRow => Disputes,
    AuditHeadRow => Meta,
    SettingsRow => Meta,
    RestoreRow => Meta,
    DestroyingRow => Meta,
    LossRow => Meta,
    ClockRow => Meta,
    ReturnedRow => Meta,
    ShownHeadRow => Meta,
    RetentionRow => Retention,
    LoanRow => Retention,
}

fn corrupt(column: Column, what: &dyn std::fmt::Display) -> LedgerFault {
    LedgerFault::Corrupt { column: column.name(), what: what.to_string() }
}
