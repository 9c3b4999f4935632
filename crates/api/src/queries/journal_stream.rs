//! Following the journal from a cursor on, without end. Old and new entries come from the same
//! reader, so no entry gets lost between the two; a slow client is served from disk and costs the
//! node no memory.

use std::collections::VecDeque;
use std::fmt;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use interlock_engine::ledger::rows::CountersRow;
use interlock_engine::ledger::{LedgerError, MetaKey, row};
use interlock_engine::replica::{
    EntryFilter, JournalFloor, JournalPage, ending_of, journal_floor, read_journal,
    read_retained_journal,
};
use interlock_node::access::Caller;
use interlock_node::readiness::Verdict;
use interlock_node::readiness::cluster::not_current;
use interlock_record::{Time, hex, unhex};
use interlock_store::{STORE_ID_BYTES, Store};
use interlock_wire::{ErrorReason, refusal};
use tokio::sync::mpsc;
use tokio::time::Instant;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;

use crate::{
    ReadContext, STREAMS, last_early, lock, read_for_stream, read_store_in, shutting_down, turn,
};

/// How many messages are queued for a client that follows the journal.
pub(crate) const MAX_WAITING: usize = 64;
/// How many journal entries are read at once.
const ENTRIES_AT_ONCE: usize = 256;
/// How long a client goes without a message before it gets a heartbeat. Entries that it has filtered out
/// do not count as messages.
const HEARTBEAT: Duration = Duration::from_secs(5);

/// How many pages of the journal are kept.
const PAGES_KEPT: usize = 8;

/// The pages of the journal that were read last, each with the number from which it was read. All
/// clients that have received everything want the same next page, and it is read once.
#[derive(Debug, Default)]
pub struct RecentPages(Mutex<VecDeque<(u64, Arc<JournalPage>)>>);

impl RecentPages {
    fn get(&self, from: u64) -> Option<Arc<JournalPage>> {
        let pages = lock(&self.0);
        pages
            .iter()
            .find(|(first, _)| *first == from)
            .map(|(_, page)| page.clone())
    }

    pub(crate) fn add(&self, from: u64, page: Arc<JournalPage>) {
        let mut pages = lock(&self.0);
        pages.truncate(PAGES_KEPT - 1);
        pages.push_front((from, page));
    }
}

/// The queue of a client's messages.
pub(crate) type MessageSender<T> = mpsc::Sender<Result<T, Status>>;

/// The messages of a stream.
pub(crate) type Messages<M> = ReceiverStream<Result<M, Status>>;

/// Queues a message. Fails if the client has gone.
pub(crate) async fn send_message<M>(sender: &MessageSender<M>, message: M) -> Result<(), Status> {
    let sent = sender.send(Ok(message)).await;
    sent.map_err(|_| Status::cancelled("the client has gone"))
}

/// The messages that a task sends, of which at most `max_waiting` are queued. The status that the
/// task returns, if any, ends the stream. The task runs on behalf of the current caller; without
/// one, it never starts.
pub(crate) fn stream<M: Send + 'static, F: Future<Output = Option<Status>> + Send + 'static>(
    max_waiting: usize,
    task: impl FnOnce(MessageSender<M>) -> F,
) -> Messages<M> {
    let (sender, messages) = mpsc::channel(max_waiting);
    let task = task(sender.clone());
    let caller = Caller::require();
    tokio::spawn(async move {
        let error = match caller {
            Ok(caller) => caller.scope(task).await,
            Err(refused) => Some(refused),
        };
        if let Some(status) = error {
            let _ = sender.send(Err(status)).await;
        }
    });
    ReceiverStream::new(messages)
}

/// Which part of the journal a client gets.
#[derive(Debug, Clone, Copy)]
pub(crate) struct JournalRange {
    /// The entry that it has already; 0: none.
    pub after: u64,
    /// Which entries are read.
    pub entries: EntryFilter,
    /// The last one; none: whatever comes.
    pub through: Option<u64>,
    /// The client's cursor, if it gave one. The stream ends once the store has another id.
    pub resumed: Option<Cursor>,
}

impl JournalRange {
    /// All entries after this one, also those to come.
    pub(crate) const fn after(after: u64, entries: EntryFilter) -> Self {
        Self {
            after,
            entries,
            through: None,
            resumed: None,
        }
    }

    /// The cursor of an entry. A resumed stream keeps the id that it was resumed with: the client may
    /// have skipped entries of a store that only later turns out to be an old copy.
    pub(crate) fn cursor(&self, store: &Store, number: u64) -> Cursor {
        let cursor = self.resumed.unwrap_or_else(|| Cursor::new(store, number));
        Cursor { number, ..cursor }
    }
}

/// What a stream sends when it is idle, and when the readiness verdict changes.
pub(crate) struct Heartbeat<F> {
    /// The verdict that the client already has.
    pub verdict: Verdict,
    /// Whether a new fault is reported before the pending entries. A recovery always follows them.
    pub early_warnings: bool,
    /// Makes the message from the number of the last entry, the verdict, and whether it is an early warning.
    pub message: F,
}

/// Why a stream ends: its status, or `None` if it is complete or the client has gone.
pub(crate) type Ended = Option<Status>;

/// Sends the messages that `messages` makes of each page of a range, and `heartbeat` with the number of the last
/// entry when nothing happens. Sends nothing under a verdict that `goes_on` rejects: it then returns the number
/// of the last entry whose messages were sent.
pub(crate) async fn send_journal_while<M: Send + 'static, F>(
    context: &ReadContext,
    range: JournalRange,
    sender: &MessageSender<M>,
    messages: impl Fn(Arc<JournalPage>) -> F + Send + Sync,
    heartbeat: Heartbeat<impl Fn(u64, Verdict, bool) -> Option<M> + Send + Sync>,
    goes_on: impl Fn(&Verdict) -> bool + Send + Sync,
) -> Result<u64, Ended>
where
    F: Future<Output = Result<Vec<M>, Status>> + Send,
{
    let mut journal = context.writer.watch_journal();
    let shutdown = context.shutdown.cancelled();
    tokio::pin!(shutdown);
    let mut sent = range.after;
    let mut last_message = Instant::now();
    let mut verdicts = context.readiness.published.subscribe();
    let mut told = heartbeat.verdict.reasons;

    loop {
        // Read first, so that "ready" follows the entries that made it true.
        let mut verdict = context.readiness.verdict();
        if verdict.cluster.is_some_and(|health| health.is_cut_off) {
            return Err(Some(not_current()));
        }

        let end = *journal.borrow_and_update();
        if range
            .resumed
            .is_some_and(|cursor| cursor.store != context.store.id())
        {
            return Err(Some(BadCursor::OtherStore.into()));
        }
        if !goes_on(&verdict) {
            return Ok(sent);
        }

        while sent < end {
            let page = next_page(context, sent + 1, range.entries).await?;
            if page.through <= sent {
                break;
            }

            let through = page.through;
            let messages = messages(page).await?;

            // Read again, because the node may have degraded while these messages were made.
            verdict.add_reasons(&verdict_after_read(context).await?.reasons);
            if !goes_on(&verdict) {
                return Ok(sent);
            }

            let mut warning = None;
            if heartbeat.early_warnings && verdict.reasons.iter().any(|it| !told.contains(it)) {
                let mut degraded = verdict.clone();
                degraded.add_reasons(&told);
                told.clone_from(&degraded.reasons);
                warning = (heartbeat.message)(sent, degraded, true);
            }

            for message in warning.into_iter().chain(messages) {
                if sender.send(Ok(message)).await.is_err() {
                    return Err(None);
                }
                last_message = Instant::now();
            }
            sent = through;
        }

        if range.through.is_some_and(|last| sent >= last) {
            return Err(None);
        }

        if last_message.elapsed() >= HEARTBEAT || verdict.reasons != told {
            told.clone_from(&verdict.reasons);
            last_message = Instant::now();
            if let Some(message) = (heartbeat.message)(sent, verdict, false)
                && sender.send(Ok(message)).await.is_err()
            {
                return Err(None);
            }
        }

        tokio::select! {
            changed = journal.changed() => {
                if changed.is_err() {
                    return Err(Some(shutting_down()));
                }
            }
            Ok(()) = verdicts.changed() => {}
            () = sender.closed() => return Err(None),
            () = &mut shutdown => return Err(Some(shutting_down())),
            () = tokio::time::sleep_until(last_message + HEARTBEAT) => {}
        }
    }
}

/// The verdict on everything that has been read from the store. A step is readable just before its
/// verdict is published, so this waits for that.
pub(crate) async fn verdict_after_read(context: &ReadContext) -> Result<Verdict, Status> {
    let counters = context.read_memory_first(1, |_, ledger, _| {
        row::<CountersRow>(ledger, MetaKey::Counters.bytes())
    });
    let stored = counters.await?.map_or(0, |it| it.journal);
    let mut journal = context.writer.watch_journal();
    let published = async { journal.wait_for(|end| *end >= stored).await.map(drop) };
    let published = tokio::time::timeout(HEARTBEAT, published)
        .await
        .map_err(|_| not_current())?;
    published.map_err(|_| shutting_down())?;
    Ok(context.readiness.verdict())
}

/// Where the journal begins now.
pub(crate) async fn floor(context: &ReadContext) -> Result<JournalFloor, Status> {
    let store = context.store.clone();
    read_for_stream(move || journal_floor(&store)).await
}

/// Fails unless the journal still has every entry after this number.
pub(crate) fn check_resumable(floor: JournalFloor, number: u64) -> Result<(), BadCursor> {
    let first = floor.through + 1;
    if number < floor.through {
        Err(BadCursor::Trimmed { number, first })
    } else {
        Ok(())
    }
}

/// Fails unless the journal still has every entry that was written at `since` or later.
pub(crate) fn check_retained(floor: JournalFloor, since: Time) -> Result<(), Status> {
    let Some(trimmed) = floor.complete_after.filter(|trimmed| since <= *trimmed) else {
        return Ok(());
    };
    let why = format!(
        "retention.journal has removed the journal's entries up to {trimmed}: ask for a period that begins later"
    );
    Err(refusal(ErrorReason::JournalCut, why))
}

/// The number of the last entry that was written before `since`; 0: there is none. Trimmed entries
/// count as earlier, so the caller needs [`check_retained`] afterwards.
pub(crate) async fn last_before(context: &ReadContext, since: Time) -> Result<u64, Status> {
    let store = context.store.clone();
    let end = context.journal_end();
    read_for_stream(move || last_recorded_before(&store, since, end)).await
}

/// As [`last_before`], among the entries up to `end`. Blocks.
pub(crate) fn last_recorded_before(
    store: &Store,
    since: Time,
    end: u64,
) -> Result<u64, LedgerError> {
    last_early(journal_floor(store)?.through, end, |number| {
        let page = read_retained_journal(store, number, 1, EntryFilter::All)?;
        Ok(page
            .entries
            .first()
            .is_some_and(|entry| entry.recorded_at < since))
    })
}

/// The entries from number `from` on.
async fn next_page(
    context: &ReadContext,
    from: u64,
    entries: EntryFilter,
) -> Result<Arc<JournalPage>, Status> {
    // Pages with statements are not kept, since a statement may be erased.
    let shared = (entries == EntryFilter::Changes).then_some(&context.recent_pages);
    let recent = || shared.and_then(|pages| pages.get(from));
    if let Some(page) = recent() {
        return Ok(page);
    }

    let turn = turn(&STREAMS).await;
    // Another client may have read it meanwhile.
    if let Some(page) = recent() {
        return Ok(page);
    }

    let store = context.store.clone();
    let charters = context.charters.now();
    let read = read_store_in(turn, move || {
        let mut page = match read_journal(&store, from, ENTRIES_AT_ONCE, entries) {
            Err(LedgerError::JournalTrimmed { first }) => {
                return Ok(Err(BadCursor::Trimmed {
                    number: from - 1,
                    first,
                }));
            }
            page => page?,
        };
        if entries == EntryFilter::Changes {
            for entry in &mut page.entries {
                entry.ended = ending_of(&store, &charters, &entry.event)?;
            }
        }
        Ok(Ok(page))
    });
    let page = Arc::new(read.await??);

    if let Some(pages) = shared
        && page.through >= from
    {
        pages.add(from, page.clone());
    }
    Ok(page)
}

/// The last journal entry that a client has received, and the store whose journal it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Cursor {
    store: [u8; STORE_ID_BYTES],
    /// The entry's number; 0 before the first.
    pub number: u64,
}

/// Why a client must begin without its cursor.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum BadCursor {
    /// It is not a cursor.
    #[error("expected a cursor that the node has returned")]
    Malformed,
    /// It is of another store's journal, for example from before the data directory was replaced.
    #[error(
        "the cursor belongs to another store: start again without a cursor, and request the current state first"
    )]
    OtherStore,
    /// Its entry does not exist yet, for example because the data directory is an older copy.
    #[error(
        "the cursor points to entry {number}, but the journal ends at {end}: start again without a cursor, and request the current state first"
    )]
    InFuture {
        /// The cursor's entry.
        number: u64,
        /// The last entry there is.
        end: u64,
    },
    /// Retention has removed entries that follow it.
    #[error(
        "the cursor points to entry {number}, and retention.journal has removed the entries before {first}: start again without a cursor, and request the current state first"
    )]
    Trimmed {
        /// The cursor's entry.
        number: u64,
        /// The first entry that is kept.
        first: u64,
    },
}

impl Cursor {
    /// The cursor of an entry of `store`.
    pub(crate) fn new(store: &Store, number: u64) -> Self {
        Self {
            store: store.id(),
            number,
        }
    }

    /// Reads a client's cursor, unless it is empty; `end` is the last entry of the journal.
    ///
    /// # Errors
    /// [`BadCursor`].
    pub(crate) fn read(text: &str, store: &Store, end: u64) -> Result<Option<Self>, BadCursor> {
        if text.is_empty() {
            return Ok(None);
        }

        // The text is not quoted in the error: it may be anything.
        let malformed = || BadCursor::Malformed;
        let (id, number) = text.split_once('.').ok_or_else(malformed)?;
        let id = unhex(id)
            .and_then(|id| id.try_into().ok())
            .ok_or_else(malformed)?;
        let number = number.parse().map_err(|_| malformed())?;
        let cursor = Self { store: id, number };
        if cursor.store != store.id() {
            return Err(BadCursor::OtherStore);
        }
        if number > end {
            return Err(BadCursor::InFuture { number, end });
        }
        Ok(Some(cursor))
    }
}

impl fmt::Display for Cursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", hex(&self.store), self.number)
    }
}

impl From<BadCursor> for Status {
    fn from(error: BadCursor) -> Self {
        let reason = match error {
            BadCursor::Malformed => ErrorReason::BadCursor,
            // A client recovers from both in the same way: it starts again with a snapshot.
            BadCursor::OtherStore | BadCursor::Trimmed { .. } => ErrorReason::CursorOfOtherStore,
            BadCursor::InFuture { .. } => ErrorReason::CursorInFuture,
        };
        refusal(reason, error)
    }
}
