//! Reads the look-up logs of all of a member's nodes as one. Each node logs only the look-ups that
//! it has answered itself.

use std::collections::VecDeque;
use std::path::PathBuf;
use std::time::Duration;

use interlock_engine::ledger::LedgerError;
use interlock_node::storage::lookup_log::{LogLine, LogQuery, LogReader};
use interlock_record::{Measure, SubjectTag, Time, unhex};
use interlock_wire::sibling::sibling_client::SiblingClient;
use interlock_wire::sibling::{ReadLookupsRequest, ReadLookupsResponse};
use interlock_wire::{ErrorReason, refusal, timestamp, v1};
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout};
use tonic::Status;
use tonic::transport::Channel;

use super::journal_stream::{MessageSender, stream};
use crate::queries::journal_stream::{Messages, send_message};
use crate::{ReadContext, read_for_stream, responses};

/// The most messages that are read ahead from one log.
const MAX_QUEUED: usize = 2;
/// The most look-ups in one merged batch.
const MAX_LOOKUPS_PER_BATCH: usize = 4_000;
/// A search that finds nothing sends an empty message this often.
const KEEP_ALIVE: Duration = Duration::from_millis(250);
/// A node that is silent for this long counts as missing. Flushing its log may take 2 s of that.
const SIBLING_TIMEOUT: Duration = Duration::from_secs(4);

type LogMessages = mpsc::Receiver<Result<ReadLookupsResponse, Status>>;

/// Merges the nodes' logs by time. The entries of one log keep their order.
#[derive(Default)]
pub(crate) struct MergedLookups {
    /// The logs that have not been read to their end.
    sources: Vec<Source>,
    /// Complete once [`Self::next`] has returned `None`.
    pub coverage: v1::LookupCoverage,
    /// The first damaged part of any log.
    pub damaged: Option<String>,
}

struct Source {
    /// `None` for this node.
    sibling: Option<String>,
    messages: LogMessages,
    lookups: VecDeque<v1::LoggedLookup>,
}

impl ReadContext {
    /// Streams the matching entries of this node's log. The last message has the coverage.
    ///
    /// # Errors
    /// If the request is malformed.
    pub fn read_own_lookups(
        &self,
        request: ReadLookupsRequest,
    ) -> Result<Messages<ReadLookupsResponse>, Status> {
        let directory = self.lookup_log.directory();
        let ReadLookupsRequest {
            from,
            to,
            subjects,
            with_since,
        } = request;
        let parse = || {
            let subjects = subjects.iter().map(|tag| SubjectTag::from_slice(tag));
            Some(LogQuery {
                from: from.map_or(Some(Time::MIN), Time::from_micros)?,
                to: to.map_or(Some(Time::MAX), Time::from_micros)?,
                subjects: subjects.collect::<Option<_>>()?,
            })
        };
        let query = parse().ok_or_else(|| Status::invalid_argument("invalid time or tag"))?;

        let log = self.lookup_log.clone();
        Ok(stream(MAX_QUEUED, async move |sender| {
            let send_all = async {
                // The reader waits for this empty first message, which shows that the log can be read.
                send_message(&sender, ReadLookupsResponse::default()).await?;
                log.flush().await;
                let since = if with_since {
                    oldest_entry(directory.clone()).await?
                } else {
                    None
                };
                let damaged = send_entries(directory, query, &sender).await?;

                let coverage = Some(v1::LookupCoverage {
                    since: since.map(timestamp),
                    incomplete: damaged.is_some() || log.state().missing > 0,
                    missing_nodes: Vec::new(),
                });
                send_message(
                    &sender,
                    ReadLookupsResponse {
                        lookups: Vec::new(),
                        coverage,
                        damaged,
                    },
                )
                .await
            };
            send_all.await.err()
        }))
    }

    /// Starts reading every node's log.
    pub(crate) async fn merged_lookups(
        &self,
        request: ReadLookupsRequest,
    ) -> Result<MergedLookups, Status> {
        let mut merged = MergedLookups::default();
        merged.add(None, self.read_own_lookups(request.clone())?.into_inner());
        if let Some(cluster) = &self.cluster {
            for (name, channel) in cluster.siblings() {
                merged.add(Some(name), read_sibling(channel, request.clone()));
            }
        }
        // A log's first message has no entries, and only shows that the log can be read.
        for index in (0..merged.sources.len()).rev() {
            let message = merged.sources[index].messages.recv().await;
            merged.receive(index, message)?;
        }
        Ok(merged)
    }
}

impl MergedLookups {
    /// The next look-ups, or `None` at the end. A batch is empty if the search has found nothing
    /// new, so that the caller can keep its own stream alive.
    ///
    /// # Errors
    /// If this node's log cannot be read. Other nodes are reported as missing instead.
    pub(crate) async fn next(&mut self) -> Result<Option<Vec<v1::LoggedLookup>>, Status> {
        if let Some(index) = self
            .sources
            .iter()
            .position(|source| source.lookups.is_empty())
        {
            let message = self.sources[index].messages.recv().await;
            self.receive(index, message)?;
        }
        if self.sources.is_empty() {
            return Ok(None);
        }
        Ok(Some(
            std::iter::from_fn(|| self.pop())
                .take(MAX_LOOKUPS_PER_BATCH)
                .collect(),
        ))
    }

    /// The earliest entry, or `None` if a log whose next entry is unknown could have an earlier one.
    fn pop(&mut self) -> Option<v1::LoggedLookup> {
        let time = |it: &v1::LoggedLookup| it.at.map(|at| (at.seconds, at.nanos));
        let earliest = self
            .sources
            .iter_mut()
            .min_by_key(|it| it.lookups.front().map(time))?;
        earliest.lookups.pop_front()
    }

    fn add(&mut self, sibling: Option<String>, messages: LogMessages) {
        self.sources.push(Source {
            sibling,
            messages,
            lookups: VecDeque::new(),
        });
    }

    fn receive(
        &mut self,
        index: usize,
        message: Option<Result<ReadLookupsResponse, Status>>,
    ) -> Result<(), Status> {
        match message.unwrap_or_else(|| Err(Status::unavailable("the log's stream ended early"))) {
            Ok(ReadLookupsResponse {
                lookups,
                coverage: None,
                ..
            }) => {
                self.sources[index].lookups.extend(lookups);
            }
            Ok(ReadLookupsResponse {
                coverage: Some(coverage),
                damaged,
                ..
            }) => {
                let sibling = self.sources.remove(index).sibling;
                let since = self.coverage.since.into_iter().chain(coverage.since);
                self.coverage.since = since.min_by_key(|at| (at.seconds, at.nanos));
                self.coverage.incomplete |= coverage.incomplete;
                let place = sibling.map_or_default(|name| format!(" (node {name})"));
                self.damaged = self.damaged.take().or(damaged.map(|part| part + &place));
            }
            Err(status) => {
                let Some(node) = self.sources.remove(index).sibling else {
                    return Err(status);
                };
                tracing::warn!(node, error = status.message(), "cannot read a look-up log");
                self.coverage.incomplete = true;
                self.coverage.missing_nodes.push(node);
            }
        }
        Ok(())
    }
}

fn read_sibling(channel: Channel, request: ReadLookupsRequest) -> LogMessages {
    let silent = |_| Status::unavailable("the node does not answer");
    let messages = stream(MAX_QUEUED, async move |sender| {
        let relay = async {
            let mut client = SiblingClient::new(channel);
            let response = timeout(SIBLING_TIMEOUT, client.read_lookups(request)).await;
            let mut messages = response.map_err(silent)??.into_inner();
            while let Some(message) = timeout(SIBLING_TIMEOUT, messages.message())
                .await
                .map_err(silent)??
            {
                send_message(&sender, message).await?;
            }
            Ok::<(), Status>(())
        };
        relay.await.err()
    });
    messages.into_inner()
}

async fn oldest_entry(directory: PathBuf) -> Result<Option<Time>, Status> {
    read(move || {
        let everything = LogQuery {
            from: Time::MIN,
            to: Time::MAX,
            subjects: Vec::new(),
        };
        let mut reader = LogReader::open(directory, everything)?;
        let mut since = None;
        while since.is_none() && reader.next(|at, _| since = since.or(Some(at)))? {}
        Ok(since)
    })
    .await
}

/// Returns the first damaged part, if there is one.
async fn send_entries(
    directory: PathBuf,
    query: LogQuery,
    sender: &MessageSender<ReadLookupsResponse>,
) -> Result<Option<String>, Status> {
    let mut reader = read(move || LogReader::open(directory, query)).await?;
    let mut more = true;
    let mut sent_at = Instant::now();
    while more {
        let lookups;
        (reader, lookups, more) = read(move || {
            let mut lookups = Vec::new();
            let more = reader.next(|at, line| lookups.push(logged_lookup(at, &line)))?;
            Ok((reader, lookups, more))
        })
        .await?;

        if !lookups.is_empty() || sent_at.elapsed() >= KEEP_ALIVE {
            send_message(
                sender,
                ReadLookupsResponse {
                    lookups,
                    ..Default::default()
                },
            )
            .await?;
            sent_at = Instant::now();
        }
    }

    if !reader.damaged().is_empty() {
        tracing::error!(
            damaged = ?reader.damaged(),
            "parts of the log of look-ups cannot be read"
        );
    }
    Ok(reader.damaged().first().cloned())
}

/// Reads files on a thread that may wait for the disk.
async fn read<T: Send + 'static>(
    work: impl FnOnce() -> std::io::Result<T> + Send + 'static,
) -> Result<T, Status> {
    let read = read_for_stream(move || Ok::<_, LedgerError>(work())).await?;
    read.map_err(|error| {
        tracing::error!(%error, "cannot read the log of look-ups");
        refusal(
            ErrorReason::StoreFailed,
            "the log of look-ups cannot be read, see the node's log",
        )
    })
}

fn logged_lookup(at: Time, line: &LogLine<'_>) -> v1::LoggedLookup {
    let apply = line.apply.parse::<Measure>().unwrap_or(Measure::None);
    v1::LoggedLookup {
        at: Some(timestamp(at)),
        caller: line.caller.to_string(),
        purpose: line.purpose.to_string(),
        consent: line.consent.to_string(),
        subject: unhex(&line.subject).unwrap_or_default(),
        apply: responses::measure_number(apply),
        customers: Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use prost_types::Timestamp;

    use super::*;

    fn at(seconds: i64) -> Timestamp {
        Timestamp { seconds, nanos: 0 }
    }

    /// A log with these batches of times. Without `last`, its stream breaks off after them.
    fn log(batches: &[&[i64]], last: Option<ReadLookupsResponse>) -> LogMessages {
        let (sender, messages) = mpsc::channel(16);
        let entry = |time: &i64| v1::LoggedLookup {
            at: Some(at(*time)),
            ..Default::default()
        };
        let batches = batches.iter().map(|times| ReadLookupsResponse {
            lookups: times.iter().map(entry).collect(),
            ..Default::default()
        });
        for message in batches.chain(last) {
            sender.try_send(Ok(message)).expect("the channel has room");
        }
        messages
    }

    fn end(since: i64, damaged: Option<&str>) -> ReadLookupsResponse {
        let (since, incomplete) = (Some(at(since)), damaged.is_some());
        let coverage = Some(v1::LookupCoverage {
            since,
            incomplete,
            ..Default::default()
        });
        ReadLookupsResponse {
            coverage,
            damaged: damaged.map(str::to_owned),
            lookups: Vec::new(),
        }
    }

    async fn times(merged: &mut MergedLookups) -> Result<Vec<i64>, Status> {
        let mut times = Vec::new();
        while let Some(batch) = merged.next().await? {
            times.extend(batch.iter().filter_map(|it| Some(it.at?.seconds)));
        }
        Ok(times)
    }

    #[tokio::test]
    async fn logs_are_merged_by_time_across_batches() {
        let mut merged = MergedLookups::default();
        merged.add(None, log(&[&[3, 4], &[9]], Some(end(3, None))));
        merged.add(
            Some("b".into()),
            log(&[&[], &[1], &[], &[2, 4, 10]], Some(end(1, None))),
        );
        merged.add(Some("c".into()), log(&[], Some(end(7, None))));
        assert_eq!(
            times(&mut merged).await.expect("readable"),
            [1, 2, 3, 4, 4, 9, 10]
        );
        assert_eq!(merged.coverage, end(1, None).coverage.expect("set"));
    }

    #[tokio::test]
    async fn a_sibling_that_breaks_off_is_missing_and_a_damaged_one_is_named() {
        let mut merged = MergedLookups::default();
        merged.add(None, log(&[&[2, 5]], Some(end(2, None))));
        merged.add(Some("b".into()), log(&[&[1, 3]], None));
        merged.add(
            Some("c".into()),
            log(&[&[4]], Some(end(4, Some("2026-03-01")))),
        );
        assert_eq!(times(&mut merged).await.expect("readable"), [1, 2, 3, 4, 5]);
        assert_eq!(merged.coverage.missing_nodes, ["b"]);
        assert!(merged.coverage.incomplete);
        assert_eq!(merged.damaged.as_deref(), Some("2026-03-01 (node c)"));
    }

    #[tokio::test]
    async fn a_failure_of_the_own_log_fails_the_call() {
        let mut merged = MergedLookups::default();
        merged.add(None, log(&[&[1]], None));
        assert!(times(&mut merged).await.is_err());
    }
}
