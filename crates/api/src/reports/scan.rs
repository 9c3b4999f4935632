//! Runs a long read in steps, and sends what each step finds.

use std::ops::Range;
use std::panic::resume_unwind;
use std::thread;
use std::time::Duration;

use interlock_engine::ledger::{LedgerError, Row};
use interlock_engine::local::Mode;
use interlock_engine::replica::{EntryFilter, JournalEntry, read_retained_journal};
use interlock_record::Time;
use interlock_wire::v1;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use tokio::time::Instant;
use tonic::{Response, Status};

use crate::queries::journal_stream::{MessageSender, Messages, send_message, stream};
use crate::{ReadContext, SubjectScan, read_for_stream, shutting_down};

/// The rows or journal entries that one step reads.
pub(super) const ROWS_PER_STEP: usize = 512;
/// The most list items in one message.
const MAX_ITEMS: usize = 256;
/// The most messages that are queued for a client.
const MAX_QUEUED: usize = 4;
/// A search that finds nothing sends an empty message this often, so that clients do not time out.
const KEEP_ALIVE: Duration = Duration::from_millis(250);

/// One message of a response.
pub(super) trait Part: Default + Send + 'static {
    /// The fields `source` and `last`.
    fn frame(&mut self) -> (&mut Option<v1::ReportSource>, &mut bool);
}

macro_rules! parts {
    ($($message:ident),+) => {$(
        impl Part for v1::$message {
            fn frame(&mut self) -> (&mut Option<v1::ReportSource>, &mut bool) {
                (&mut self.source, &mut self.last)
            }
        }
    )+};
}

parts!(
    ExportResponse,
    ReportPersonResponse,
    ReportMonthResponse,
    ReportResultsResponse
);

/// The messages that a step has produced.
pub(super) type Found<M> = Result<Vec<M>, LedgerError>;

/// Reads the store for one client.
pub(super) struct Scanner<M> {
    pub context: ReadContext,
    sender: MessageSender<M>,
}

/// Sends the first message, then those of `task`, then the one it returns as the last.
pub(super) fn respond<M, F>(
    context: &ReadContext,
    task: impl FnOnce(Scanner<M>) -> F + Send + 'static,
) -> Response<Messages<M>>
where
    M: Part,
    F: Future<Output = Result<M, Status>> + Send,
{
    let context = context.clone();
    Response::new(stream(MAX_QUEUED, async move |sender| {
        let scanner = || Scanner {
            context: context.clone(),
            sender: sender.clone(),
        };
        let send_all = async {
            let mut first = M::default();
            *first.frame().0 = Some(context.report_source());
            scanner().send([first]).await?;
            let mut last = task(scanner()).await?;
            let (source, is_last) = last.frame();
            source.get_or_insert_with(|| context.report_source());
            *is_last = true;
            scanner().send([last]).await
        };
        tokio::select! {
            sent = send_all => sent.err(),
            () = sender.closed() => None,
            () = context.shutdown.cancelled() => Some(shutting_down()),
        }
    }))
}

/// Splits a list into messages.
pub(super) fn chunked<T, M: Default>(items: Vec<T>, list: fn(&mut M) -> &mut Vec<T>) -> Vec<M> {
    let mut items = items.into_iter().peekable();
    let mut messages = Vec::new();
    while items.peek().is_some() {
        let mut message = M::default();
        list(&mut message).extend(items.by_ref().take(MAX_ITEMS));
        messages.push(message);
    }
    messages
}

impl<M: Part> Scanner<M> {
    pub(super) async fn send(&self, messages: impl IntoIterator<Item = M>) -> Result<(), Status> {
        for message in messages {
            send_message(&self.sender, message).await?;
        }
        Ok(())
    }

    /// Sends a list in as many messages as it needs.
    pub(super) async fn send_list<T>(
        &self,
        items: Vec<T>,
        list: fn(&mut M) -> &mut Vec<T>,
    ) -> Result<(), Status> {
        self.send(chunked(items, list)).await
    }

    /// Repeats `step` on a blocking thread until it returns `None`.
    pub(super) async fn repeat<S: Send + 'static>(
        &self,
        mut state: S,
        step: impl Fn(&ReadContext, &mut S) -> Option<Found<M>> + Copy + Send + 'static,
    ) -> Result<S, Status> {
        let mut sent_at = Instant::now();
        loop {
            let (context, found);
            context = self.context.clone();
            (state, found) = read_for_stream(move || {
                let found = step(&context, &mut state).transpose()?;
                Ok((state, found))
            })
            .await?;
            let Some(mut messages) = found else {
                return Ok(state);
            };
            if messages.is_empty() && sent_at.elapsed() >= KEEP_ALIVE {
                messages.push(M::default());
            }
            if !messages.is_empty() {
                self.send(messages).await?;
                sent_at = Instant::now();
            }
        }
    }

    /// Passes all rows of a scan to `read`.
    pub(super) async fn rows<S: Send + 'static>(
        &self,
        scan: SubjectScan,
        state: S,
        read: impl Fn(&ReadContext, &mut S, &[Row]) -> Found<M> + Copy + Send + 'static,
    ) -> Result<S, Status> {
        let scanned = self.repeat((scan, state), move |context, (scan, state)| {
            Some(
                scan.next()
                    .transpose()?
                    .and_then(|rows| read(context, state, &rows)),
            )
        });
        Ok(scanned.await?.1)
    }

    /// Sends what `read` finds in each row of a scan, in their order. Two threads share the rows, because
    /// each needs several more reads.
    pub(super) async fn list<T: Send + 'static>(
        &self,
        scan: SubjectScan,
        list: fn(&mut M) -> &mut Vec<T>,
        read: impl Fn(&ReadContext, &[Row]) -> Found<T> + Copy + Send + Sync + 'static,
    ) -> Result<M, Status> {
        let sent = self.rows(scan, (), move |context, (), rows| {
            let (first, second) = rows.split_at(rows.len() / 2);
            thread::scope(|scope| {
                let rest = scope.spawn(|| read(context, second));
                let mut found = read(context, first)?;
                found.extend(rest.join().unwrap_or_else(|panic| resume_unwind(panic))?);
                Ok(chunked(found, list))
            })
        });
        sent.await.map(|()| M::default())
    }

    /// Passes the journal entries with these numbers to `read`, except accepted statements.
    /// Skips trimmed entries: the caller must check the journal's floor afterwards.
    pub(super) async fn journal<S: Send + 'static>(
        &self,
        numbers: Range<u64>,
        state: S,
        read: fn(&ReadContext, &mut S, &[JournalEntry]) -> Found<M>,
    ) -> Result<S, Status> {
        let scanned = self.repeat((numbers, state), move |context, (left, state)| {
            if left.is_empty() {
                return None;
            }
            let page = read_retained_journal(
                &context.store,
                left.start,
                ROWS_PER_STEP,
                EntryFilter::Changes,
            );
            Some(page.and_then(|mut page| {
                page.entries.retain(|entry| left.contains(&entry.number));
                left.start = if page.through < left.start {
                    left.end
                } else {
                    page.through + 1
                };
                read(context, state, &page.entries)
            }))
        });
        Ok(scanned.await?.1)
    }
}

impl ReadContext {
    pub(crate) fn report_source(&self) -> v1::ReportSource {
        let (now, freshness) = self.freshness();
        let unheard = freshness
            .members_unheard
            .iter()
            .filter_map(|it| it.parse().ok());
        v1::ReportSource {
            member: self.me.to_string(),
            member_name: self.reporter(self.me).name,
            time_zone: zone_name(&self.time_zone, now),
            as_of: freshness.as_of,
            readiness: freshness.readiness,
            data_lost: self.writer.last_report().loss.is_some(),
            simulated: self.settings.mode == Mode::Simulated,
            members_unheard: unheard.map(|it| self.reporter(it).name).collect(),
        }
    }
}

/// The source of a report that a loss may affect, even if the loss has been acknowledged.
pub(super) fn source_after_loss(context: &ReadContext) -> v1::ReportSource {
    v1::ReportSource {
        data_lost: true,
        ..context.report_source()
    }
}

/// A zone's name, or its current offset: a copied `/etc/localtime` has no name.
fn zone_name(zone: &TimeZone, now: Time) -> String {
    let now = Timestamp::from_microsecond(now.micros()).unwrap_or(Timestamp::MAX);
    let offset = || {
        now.to_zoned_datetime(zone.clone())
            .strftime("UTC%:z")
            .to_string()
    };
    zone.iana_name().map_or_else(offset, str::to_owned)
}
