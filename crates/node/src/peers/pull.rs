//! Pulling records and charters that this node lacks, over a connection of its own for each pull.

use std::collections::VecDeque;

use interlock_engine::replica::{ContentAnswer, Input, PullEnd};
use interlock_record::{FeedId, MemberId, VerifiedRecord};
use interlock_rules::charter::SignedCharter;
use interlock_types::claims::{PullRange, RequestedRange};
use interlock_wire::peer::gossip_client::GossipClient;
use interlock_wire::peer::{FetchChartersRequest, PullRequest, PullResponse};
use prost::Message as _;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tonic::Streaming;

use super::admission::Admission;
use super::offer_charters::offer_charters;
use super::route::Route;
use super::timeouts::TransferTimeout;
use super::verify_frames::{FrameRefused, verify_records};
use super::{MAX_CHARTER_MESSAGE_BYTES, MAX_MESSAGE_BYTES, PeerContext};
use crate::writer::{PendingCommit, WriterGone, WriterHandle};

/// How many chunks of a pull are uncommitted at most: the replica takes one while another is
/// written.
const MAX_UNCOMMITTED_CHUNKS: usize = 2;

/// Something to pull from a peer.
#[derive(Debug)]
pub enum PullTask {
    /// Records.
    Records(MemberId, Vec<PullRange>),
    /// Missing content, with the ticket for the answer.
    Content(MemberId, u64, Vec<RequestedRange>),
    /// Charter versions, from this one on.
    Charters(MemberId, u32),
    /// Nothing: offers the peer charter versions, from this one on.
    OfferCharters(MemberId, u32),
}

/// Runs the pulls that the replica starts, until the node shuts down. The replica runs one pull per
/// peer at a time, so their number is bounded.
pub async fn run_pulls(context: PeerContext, mut tasks: mpsc::Receiver<PullTask>) {
    let mut running = JoinSet::new();
    loop {
        tokio::select! {
            task = tasks.recv() => {
                let Some(task) = task else { return };
                running.spawn(run_pull(context.clone(), task));
            }
            Some(_) = running.join_next() => {}
            () = context.shutdown.cancelled() => return,
        }
    }
}

async fn run_pull(context: PeerContext, task: PullTask) {
    match task {
        PullTask::Records(from, ranges) => {
            let (ended, _) =
                pull(&context, from, ranges.into_iter().map(Into::into).collect()).await;
            let _ = context
                .writer
                .submit(Input::PullEnded { from, ended })
                .await;
        }
        PullTask::Content(from, ticket, ranges) => {
            let (ended, confirmed) = pull(&context, from, ranges).await;
            let answer = ContentAnswer {
                ticket,
                ended,
                confirmed,
            };
            let _ = context
                .writer
                .submit(Input::ContentPulled { from, answer })
                .await;
        }
        PullTask::Charters(from, version) => {
            // Any of the member's nodes may be the one that has them.
            for route in context.links.routes(from).into_values() {
                if let Err(error) = fetch_charters(&context, route, version).await {
                    tracing::warn!(peer = %from, %error, "cannot fetch charters");
                }
            }
        }
        PullTask::OfferCharters(to, version) => {
            if let Err(error) = offer_charters(&context, to, version).await {
                tracing::warn!(peer = %to, %error, "cannot offer charters");
            }
        }
    }
}

/// Fetches a peer's charter versions, and commits them one by one. A charter may be larger than a
/// frame, so it is never pushed.
pub(super) async fn fetch_charters(
    context: &PeerContext,
    route: Route,
    version: u32,
) -> anyhow::Result<()> {
    let from = route.member();
    let dialled = route.connect(context).await?;
    let mut client =
        GossipClient::new(dialled.channel).max_decoding_message_size(MAX_CHARTER_MESSAGE_BYTES);
    let request = FetchChartersRequest {
        consortium: context.consortium.to_vec(),
        from_version: version,
    };
    let mut transfer = TransferTimeout::default();
    let mut versions = transfer
        .wait(client.fetch_charters(request))
        .await??
        .into_inner();
    while let Some(version) = transfer.wait(versions.message()).await?? {
        transfer.transferred(version.encoded_len());
        let charters = vec![SignedCharter::try_from(version)?];
        context
            .writer
            .commit(Input::Charters { from, charters })
            .await?;
    }
    Ok(())
}

/// Pulls from a member's nodes. Returns also the feed and the end of each confirmed range.
async fn pull(
    context: &PeerContext,
    from: MemberId,
    ranges: Vec<RequestedRange>,
) -> (PullEnd, Vec<(FeedId, u64)>) {
    let mut ended = PullEnd::Complete;
    let mut confirmed = Vec::new();
    for (route, ranges) in context.links.route_ranges(from, ranges) {
        match pull_records(context, route, &ranges).await {
            Ok(indexes) => {
                let named = indexes
                    .iter()
                    .take(ranges.len())
                    .filter_map(|it| ranges.get(*it as usize));
                confirmed.extend(named.map(|it| (it.range.feed, it.range.last)));
            }
            Err(error) => {
                tracing::warn!(peer = %from, %error, "a pull was interrupted");
                ended = PullEnd::Failed;
            }
        }
    }
    (ended, confirmed)
}

/// Returns the indexes of the confirmed ranges.
async fn pull_records(
    context: &PeerContext,
    route: Route,
    ranges: &[RequestedRange],
) -> anyhow::Result<Vec<u32>> {
    let from = route.member();
    let admission = &context.links.admission;
    context.disk.has_room().await;
    admission.wait_for_turn(from).await?;
    let dialled = route.connect(context).await?;
    let mut client =
        GossipClient::new(dialled.channel).max_decoding_message_size(MAX_MESSAGE_BYTES);
    let request = PullRequest {
        consortium: context.consortium.to_vec(),
        ranges: ranges.iter().map(Into::into).collect(),
    };
    let mut transfer = TransferTimeout::default();
    let chunks = transfer.wait(client.pull(request)).await??.into_inner();
    let mut commits = ChunkCommits {
        writer: &context.writer,
        admission,
        from,
        chunks: VecDeque::new(),
    };
    let ranges: Vec<PullRange> = ranges.iter().map(|it| it.range).collect();
    let received = receive_chunks(context, chunks, transfer, &ranges, &mut commits).await;
    commits.finish().await?;
    received
}

/// Receives and verifies the next chunk while earlier ones are committed.
async fn receive_chunks(
    context: &PeerContext,
    mut chunks: Streaming<PullResponse>,
    mut transfer: TransferTimeout,
    ranges: &[PullRange],
    commits: &mut ChunkCommits<'_>,
) -> anyhow::Result<Vec<u32>> {
    let ChunkCommits {
        admission, from, ..
    } = *commits;
    let mut expected = ExpectedRecords::new(ranges);
    while let Some(chunk) = transfer.wait(chunks.message()).await?? {
        transfer.transferred(chunk.encoded_len());
        let records = verify_records(&context.charters.now(), &chunk.records)
            .and_then(|records| expected.check(records));
        match records {
            Ok(records) if records.is_empty() => {}
            Ok(records) => {
                context.disk.has_room().await;
                commits.begin(records).await?;
            }
            Err(refused) => {
                context.links.charge_refusal(from, refused.code);
                return Err(refused.into());
            }
        }

        if !chunk.confirmed.is_empty() {
            return Ok(chunk.confirmed);
        }
        admission.wait_for_turn(from).await?;
    }
    Ok(Vec::new())
}

/// The chunks of a pull that are not on disk yet.
struct ChunkCommits<'a> {
    writer: &'a WriterHandle,
    admission: &'a Admission,
    from: MemberId,
    /// The earliest first, each with its number of records.
    chunks: VecDeque<(usize, PendingCommit)>,
}

impl ChunkCommits<'_> {
    /// Sends a chunk to the writer, once there is room for it.
    async fn begin(&mut self, records: Vec<VerifiedRecord>) -> Result<(), WriterGone> {
        while self.chunks.len() >= MAX_UNCOMMITTED_CHUNKS {
            self.wait_for_earliest().await?;
        }
        let count = records.len();
        self.expect_records(count);
        let input = Input::Records {
            from: self.from,
            records,
        };
        self.chunks
            .push_back((count, self.writer.begin_commit(input).await?));
        Ok(())
    }

    /// Waits until all chunks are on disk.
    async fn finish(&mut self) -> Result<(), WriterGone> {
        while !self.chunks.is_empty() {
            self.wait_for_earliest().await?;
        }
        Ok(())
    }

    async fn wait_for_earliest(&mut self) -> Result<(), WriterGone> {
        let Some((_, chunk)) = self.chunks.pop_front() else {
            return Ok(());
        };
        let committed = chunk.committed().await;
        self.expect_records(0);
        committed
    }

    /// Keeps the peer from being charged for the records of these chunks, and of `more`.
    fn expect_records(&self, more: usize) {
        let uncommitted: usize = self.chunks.iter().map(|(count, _)| count).sum();
        self.admission.expect_records(self.from, uncommitted + more);
    }
}

/// The records that a pull may still bring.
struct ExpectedRecords<'a> {
    ranges: &'a [PullRange],
    /// The lowest sequence number that may still come from the first range.
    next: u64,
}

impl<'a> ExpectedRecords<'a> {
    fn new(ranges: &'a [PullRange]) -> Self {
        Self {
            ranges,
            next: ranges.first().map_or(0, |range| range.first),
        }
    }

    /// Checks that records were asked for and are in order. No record may come twice, so a response
    /// has an end.
    fn check(&mut self, records: Vec<VerifiedRecord>) -> Result<Vec<VerifiedRecord>, FrameRefused> {
        for record in &records {
            let header = record.header();
            let fits = |range: &PullRange, next| {
                range.feed == header.feed && (next..=range.last).contains(&header.sequence)
            };
            while let [range, rest @ ..] = self.ranges
                && !fits(range, self.next)
            {
                self.ranges = rest;
                self.next = rest.first().map_or(0, |range| range.first);
            }
            if self.ranges.is_empty() {
                let detail = format!("{} #{} was not asked for", header.feed, header.sequence);
                return Err(FrameRefused::new("NOT_ASKED", &detail));
            }
            self.next = header.sequence.saturating_add(1);
        }
        Ok(records)
    }
}

#[cfg(test)]
mod tests;
