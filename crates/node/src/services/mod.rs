//! The platform's API: one file for each gRPC service, which the listener in `listeners.rs` serves.
//! Beside them is what several services share: `requests.rs`, `borrower/` and `responses.rs` convert between the
//! API and the engine, `person.rs` reads who asks, and `journal_stream.rs` follows the journal.

mod access;
mod activities;
mod approvals;
mod backup;
mod borrower;
mod cached;
mod casework;
mod cluster;
mod customers;
mod diagnostics;
mod disputes;
mod governance;
mod journal_stream;
mod loans;
mod logged_lookups;
mod merged_lookups;
mod operator;
mod outcomes;
mod person;
mod place_token;
mod platform;
mod preview_action;
mod preview_policy;
mod proof;
mod reports;
mod requests;
mod responses;
mod review;
mod stepping;
pub(crate) mod warning;

use std::sync::Arc;

use interlock_engine::charter::Charters;
use interlock_engine::ledger::rows::StoredRow;
use interlock_engine::ledger::{Column, Ledger as _, LedgerError, Row};
use interlock_engine::local::LocalSettings;
use interlock_engine::replica::{EvidenceReader, Seed};
use interlock_record::{FeedId, MemberId, Placeholders, Span, SubjectTag, Time};
use interlock_store::{ContentKeys, Store};
use interlock_wire::{ErrorReason, refusal, refusal_for_now, v1};
use jiff::tz::TimeZone;
use tokio::sync::{Semaphore, SemaphorePermit};
use tonic::{Response, Status};
use tonic_types::StatusExt as _;

use crate::access::{Access, Caller};
use crate::cluster::{Cluster, no_leader};
use crate::config::sandbox::Sandbox;
use crate::custody::peppers::Peppers;
use crate::custody::salts::Salts;
use crate::peers::Links;
use crate::readiness::Readiness;
use crate::readiness::disk_space::DiskWatch;
use crate::storage::lookup_log::LookupLog;
use crate::system::clock::{Clock, random};
use crate::system::shutdown::Shutdown;
use crate::system::threads::run_blocking;
use crate::writer::charter_watch::CharterWatch;
use crate::writer::{Freshness, NotQueued, WriterGone, WriterHandle};

pub(crate) use access::Tokens;
pub(crate) use backup::BACKUP_ACT;
pub use borrower::FirstRecord;
pub use journal_stream::{BadCursor, Cursor, RecentPages};
pub use responses::OwnViews;
pub(crate) use stepping::Stepper;

/// The API's services. Cheap to clone.
#[derive(Clone)]
pub struct Services(Arc<ServiceState>);

impl From<ServiceState> for Services {
    fn from(state: ServiceState) -> Self {
        Self(Arc::new(state))
    }
}

impl std::ops::Deref for Services {
    type Target = ServiceState;

    fn deref(&self) -> &ServiceState {
        &self.0
    }
}

/// What the services share.
#[derive(Clone)]
pub struct ServiceState {
    /// This node's member.
    pub me: MemberId,
    /// The feed in which the node signs.
    pub feed: FeedId,
    /// Who may call the API.
    pub(crate) access: Access,
    /// The current charters.
    pub charters: CharterWatch,
    /// The consortium's peppers.
    pub peppers: Arc<Peppers>,
    /// Identifiers that are nobody's.
    pub placeholders: Arc<Placeholders>,
    /// The store.
    pub store: Store,
    /// The room on the disk that holds the store.
    pub disk: DiskWatch,
    /// Whether the node's answers can be relied on.
    pub(crate) readiness: Arc<Readiness>,
    /// The cluster that the node is in, if any.
    pub(crate) cluster: Option<Arc<Cluster>>,
    /// Makes the salts of statements.
    pub salts: Salts,
    /// The log of look-ups.
    pub(crate) lookup_log: LookupLog,
    /// The content keys, for backups.
    pub content_keys: ContentKeys,
    /// The writer.
    pub writer: WriterHandle,
    /// The streams to and from peers.
    pub links: Arc<Links>,
    /// The member's own settings.
    pub settings: Arc<LocalSettings>,
    /// What is different in a sandbox.
    pub sandbox: Arc<Sandbox>,
    /// The member's own view of decisions.
    pub views: Arc<OwnViews>,
    /// What those who follow the journal have read last.
    pub recent_pages: Arc<RecentPages>,
    /// When the consortium's history begins.
    pub first_record: Arc<FirstRecord>,
    /// In-memory summaries of the journal and the audit log.
    pub(crate) summaries: Arc<casework::Summaries>,
    /// The clock.
    pub clock: Clock,
    /// Whether this member's flags need the reference of a notice to the borrower.
    pub needs_notice: bool,
    /// Whether proofs that name lenders need the role `disclose`.
    pub restrict_lender_names: bool,
    /// When the node started.
    pub started_at: Time,
    /// The time zone of the dates that borrowers are told.
    pub time_zone: TimeZone,
    /// The configured contact for borrowers, which takes precedence over the charter's.
    pub borrower_contact: Option<Arc<str>>,
    /// Tells when the node shuts down, which ends the streams.
    pub shutdown: Shutdown,
}

/// How far the time of an answer may be ahead of the leader's last step, if the brake is on.
const MAX_UNBRAKED: Span = Span::from_secs(1);

/// The result of a call.
type Reply<T> = Result<Response<T>, Status>;

impl Services {
    /// The time by which the node goes: that of its clock, unless that is known to be wrong.
    fn now(&self) -> Time {
        self.writer.time(self.clock.now())
    }

    /// The node's time, and the freshness of an answer that is read from the store after this call.
    fn freshness(&self) -> (Time, v1::Freshness) {
        let (now, fresh, brief) = self.brief_freshness();
        (now, responses::full_freshness(brief, &fresh, now))
    }

    /// The same for a brief answer, with the state from which a full one is made.
    fn brief_freshness(&self) -> (Time, Freshness, v1::Freshness) {
        let mut fresh = self.readiness.freshness();
        let (mut now, verdict) = (fresh.clock.time(self.clock.now()), self.readiness.judge(&fresh));
        // Only a leader applies the brake. Without one, measures that fall due would pass it unchecked.
        if self.cluster.is_some() && self.settings.brake.is_some() {
            now = now.min(fresh.at.plus(MAX_UNBRAKED));
        }
        // Released clients know only this list, and may tolerate some members in it.
        if !verdict.reasons.is_empty() {
            let charters = self.charters.now();
            let charter = charters.newest();
            let active = charter.members.keys().copied().filter(|it| charter.has_active_feed(*it));
            fresh.unheard = active.filter(|member| *member != self.me).collect();
            if fresh.unheard.is_empty() {
                fresh.unheard.push(self.me);
            }
        }
        let brief = responses::brief_freshness(&fresh, verdict.into());
        (now, fresh, brief)
    }

    /// The epoch of the pepper with which tags are made now.
    fn epoch(&self) -> u32 {
        self.charters.now().at(self.now()).pepper_epoch
    }

    fn evidence_reader<'a>(&'a self, charters: &'a Charters) -> EvidenceReader<'a> {
        EvidenceReader { ledger: &self.store, charters, member: self.me, now: self.now() }
    }

    /// A subject's row in the column of `R`.
    fn row<R: StoredRow>(&self, subject: SubjectTag) -> Result<Option<R>, LedgerError> {
        let bytes = self.store.get(R::COLUMN, subject.as_bytes())?;
        bytes.map(|bytes| decode_row::<R>(&bytes)).transpose()
    }
}

/// Decodes a row. Rows are protobuf messages too, whose `decode` has another signature.
fn decode_row<R: StoredRow>(bytes: &[u8]) -> Result<R, LedgerError> {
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
}

impl SubjectScan {
    fn new(store: &Store, column: Column, rows_at_once: usize) -> Self {
        Self::from(store, column, &[], rows_at_once)
    }

    /// From this key on.
    fn from(store: &Store, column: Column, key: &[u8], rows_at_once: usize) -> Self {
        Self { store: store.clone(), column, rows_at_once, from: Some(key.to_vec()) }
    }

    /// Reads the next rows; `None` at the end. Blocks.
    fn next(&mut self) -> Result<Option<Vec<Row>>, LedgerError> {
        let Some(from) = self.from.take() else { return Ok(None) };
        let rows = self.store.range_from(self.column, &from, self.rows_at_once)?;
        if rows.len() == self.rows_at_once {
            // The least key that is greater than the last one.
            self.from = rows.last().map(|(key, _)| [key.as_slice(), &[0]].concat());
        }
        Ok(Some(rows))
    }
}

/// How many calls read the store at once. Each does so on a thread, which keeps about a MiB of
/// memory for itself.
static CALLS: Semaphore = Semaphore::const_new(32);
/// The same for streams, of which there may be hundreds that all wait for the next journal entry.
static STREAMS: Semaphore = Semaphore::const_new(4);

/// Runs work that reads the store for a call, off the tasks that serve others. Requires a caller.
async fn read_store<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, LedgerError> + Send + 'static,
) -> Result<T, Status> {
    Caller::require()?;
    let read = move || {
        let (value, gap) = warning::collect_blocking(work);
        Ok((value?, gap))
    };
    let (value, gap) = read_store_in(turn(&CALLS).await, read).await?;
    warning::note(gap);
    Ok(value)
}

/// As [`read_store`], for a part of a stream: calls do not wait for that.
async fn read_for_stream<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, LedgerError> + Send + 'static,
) -> Result<T, Status> {
    read_store_in(turn(&STREAMS).await, work).await
}

async fn turn(readers: &'static Semaphore) -> SemaphorePermit<'static> {
    readers.acquire().await.expect("it is never closed")
}

/// Reads the store, in the turn of a caller who may go away before the thread is done.
async fn read_store_in<T: Send + 'static>(
    turn: SemaphorePermit<'static>,
    work: impl FnOnce() -> Result<T, LedgerError> + Send + 'static,
) -> Result<T, Status> {
    let read = move || {
        let _turn = turn;
        work()
    };
    match run_blocking(read).await {
        Ok(Ok(value)) => Ok(value),
        Ok(Err(error @ LedgerError::JournalTrimmed { .. })) => {
            Err(refusal(ErrorReason::JournalCut, error))
        }
        Ok(Err(error)) => {
            tracing::error!(%error, "cannot read the store");
            Err(refusal(ErrorReason::StoreFailed, "the store cannot be read, see the node's log"))
        }
        Err(_) => Err(shutting_down()),
    }
}

fn random_seed() -> Result<Seed, Status> {
    random().map(Seed::new).map_err(|error| no_randomness(&error))
}

fn no_randomness(error: &std::io::Error) -> Status {
    refusal(ErrorReason::NoRandomness, format!("cannot get random bytes: {error}"))
}

/// The status for a write that the writer did not take.
fn not_queued(error: NotQueued) -> Status {
    match error {
        NotQueued::Gone(_) => shutting_down(),
        NotQueued::NoLeader => no_leader(error),
        NotQueued::Overloaded(overloaded) => {
            refusal_for_now(ErrorReason::Overloaded, overloaded, overloaded.retry_after)
        }
    }
}

fn shutting_down() -> Status {
    refusal(ErrorReason::ShuttingDown, WriterGone)
}

/// Whether a response is [`shutting_down`]. In a cluster, the leader's term ended during the call.
pub(crate) fn is_writer_gone(headers: &hyper::HeaderMap) -> bool {
    let info = Status::from_header_map(headers).and_then(|status| status.get_details_error_info());
    info.is_some_and(|info| info.reason == ErrorReason::ShuttingDown.name())
}

#[cfg(test)]
mod tests;
