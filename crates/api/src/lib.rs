//! The API's gRPC services. Each is a struct that holds only what its handlers need: a `WriteContext`
//! (`write.rs`), which includes a `ReadContext` (`read.rs`), and its own state. `handles.rs` builds them.
//!
//! A handler converts its request (`requests`, and `borrower` for identifiers), reads (`queries`) or writes
//! (`publish` for statements), and converts the result (`responses`). `diagnostics` has the codes of problems,
//! and `warning` the headers that carry some of them. `protection` serves the API and the metrics. Every other
//! module is one service, and has the code that only that service needs.

mod access;
mod activities;
mod approvals;
mod backup;
mod borrower;
mod casework;
mod customers;
mod diagnostics;
mod governance;
mod handles;
mod imports;
mod loans;
mod operator;
mod platform;
mod proof;
mod protection;
mod publish;
mod queries;
mod read;
mod reports;
mod requests;
mod responses;
mod review;
mod stepping;
pub mod warning;
mod write;

use std::sync::{Mutex, MutexGuard, PoisonError};

use interlock_engine::ledger::rows::StoredRow;
use interlock_engine::ledger::{
    CUSTOMERS, Column, KEYS_END, LOANS, Ledger as _, Result, Row, end_of_prefix,
};
use interlock_engine::replica::Seed;
use interlock_node::access::Caller;
use interlock_node::storage::reads::{
    BoxedRead, BoxedValue, CALLS, STREAMS, read_for_stream, read_store_in, shutting_down, turn,
};
use interlock_node_transport::system::clock::random;
use interlock_store::Store;
use interlock_wire::{ErrorReason, refusal};
use tonic::{Response, Status};

pub(crate) use access::AccessService;
pub(crate) use activities::ActivitiesService;
pub(crate) use approvals::ApprovalsService;
pub use backup::BACKUP_ACT;
pub(crate) use backup::BackupService;
pub(crate) use casework::CaseworkService;
pub(crate) use customers::CustomersService;
pub(crate) use governance::GovernanceService;
pub use handles::ServiceHandles;
pub(crate) use imports::ImportsService;
pub(crate) use loans::LoansService;
pub(crate) use operator::OperatorService;
pub(crate) use platform::PlatformService;
pub(crate) use proof::ProofService;
pub use protection::{ProtectionMonitor, last_backup_at};
pub use queries::arrears::ArrearsMonitor;
use queries::journal_stream::Cursor;
pub(crate) use read::deref_to_read_context;
pub use read::{ReadContext, ReadState};
pub(crate) use reports::ReportsService;
pub(crate) use review::ReviewService;
pub use review::audit_entry;
pub(crate) use stepping::SteppingService;
pub(crate) use write::WriteContext;

/// The result of a call.
pub type Reply<T> = Result<Response<T>, Status>;

/// Decodes a row. Rows are protobuf messages too, whose `decode` has another signature.
fn decode_row<R: StoredRow>(bytes: &[u8]) -> Result<R> {
    <R as StoredRow>::decode(bytes)
}

/// Goes through a column with a row for each subject, some rows at a time, so that a response can
/// be sent in parts and a slow reader costs neither a thread nor memory.
struct SubjectScan {
    store: Store,
    column: Column,
    rows_at_once: usize,
    /// The key to read on from; `None` at the end.
    from: Option<Vec<u8>>,
    end: Vec<u8>,
}

impl SubjectScan {
    fn new(store: &Store, column: Column, rows_at_once: usize) -> Self {
        Self {
            store: store.clone(),
            column,
            rows_at_once,
            from: Some(Vec::new()),
            end: KEYS_END.to_vec(),
        }
    }

    /// This member's loans.
    fn loans(store: &Store, rows_at_once: usize) -> Self {
        Self {
            from: Some(LOANS.to_vec()),
            end: end_of_prefix(LOANS),
            ..Self::new(store, Column::Retention, rows_at_once)
        }
    }

    /// This member's customers, and the rows that follow them in their column.
    fn customers(store: &Store, rows_at_once: usize) -> Self {
        Self {
            from: Some(CUSTOMERS.to_vec()),
            ..Self::new(store, Column::Local, rows_at_once)
        }
    }

    /// Reads the next rows; `None` at the end. Blocks.
    fn next(&mut self) -> Result<Option<Vec<Row>>> {
        let Some(from) = self.from.take() else {
            return Ok(None);
        };
        let rows = self
            .store
            .range(self.column, &from, &self.end, self.rows_at_once)?;
        if rows.len() == self.rows_at_once {
            // The least key that is greater than the last one.
            self.from = rows.last().map(|(key, _)| [key.as_slice(), &[0]].concat());
        }
        Ok(Some(rows))
    }

    /// Adds all rows to a summary, a page at a time, so that other readers get their turn.
    async fn add_to<T: Send + 'static>(
        mut self,
        mut summary: T,
        add: fn(&mut T, &Row) -> Result<()>,
    ) -> Result<T, Status> {
        let mut has_more = true;
        while has_more {
            (self, summary, has_more) = read_for_stream(move || {
                let rows = self.next()?;
                rows.iter()
                    .flatten()
                    .try_for_each(|row| add(&mut summary, row))?;
                Ok((self, summary, rows.is_some()))
            })
            .await?;
        }
        Ok(summary)
    }
}

/// Runs work that reads the store for a call, off the tasks that serve others. The work gets a clone of
/// `source`, such as a service or its store. Requires a caller.
async fn read_store<S: Clone + Send + 'static, T: Send + 'static>(
    source: &S,
    work: impl FnOnce(S) -> Result<T> + Send + 'static,
) -> Result<T, Status> {
    let source = source.clone();
    let value = read_boxed(BoxedRead::new(move || work(source))).await?;
    Ok(value.unbox())
}

/// The part of [`read_store`] that is compiled only once.
async fn read_boxed(work: BoxedRead) -> Result<BoxedValue, Status> {
    Caller::require()?;
    let read = move || {
        let (value, gap) = warning::collect_blocking(|| work.run());
        Ok((value?, gap))
    };
    let (value, gap) = read_store_in(turn(&CALLS).await, read).await?;
    warning::note(gap);
    Ok(value)
}

/// Locks a mutex, even if a thread has panicked while it held the lock.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Searches for the last number in `after + 1..=last` that `is_early`; `after` if there is none.
fn last_early(mut after: u64, last: u64, is_early: impl Fn(u64) -> Result<bool>) -> Result<u64> {
    let mut late = last + 1;
    while after + 1 < late {
        let middle = after.midpoint(late);
        if is_early(middle)? {
            after = middle;
        } else {
            late = middle;
        }
    }
    Ok(after)
}

fn random_seed() -> Result<Seed, Status> {
    random_bytes().map(Seed::new)
}

fn random_bytes<const N: usize>() -> Result<[u8; N], Status> {
    random().map_err(|error| {
        refusal(
            ErrorReason::NoRandomness,
            format!("cannot get random bytes: {error}"),
        )
    })
}

#[cfg(test)]
#[path = "../../node/src/writer/testutils.rs"]
mod stopped_writer;
#[cfg(test)]
mod tests;
