//! The responses to a peer's pulls. Each chunk is read from the store when there is room for it, so
//! that a slow peer holds up no thread and little memory; a peer that is too slow is cut off
//! ([`super::timeouts`]).

use std::pin::Pin;
use std::task::{Context, Poll};

use interlock_engine::replica::PullReader;
use interlock_node_transport::system::threads::run_blocking;
use interlock_store::Store;
use interlock_wire::peer::PullResponse;
use prost::Message;
use tokio::sync::mpsc;
use tokio_stream::Stream;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Result, Status};

use super::admission::Permit;
use super::timeouts::TransferTimeout;

/// How many chunks are queued for a peer, beside the one that is being sent.
const MAX_WAITING_CHUNKS: usize = 1;

/// A response as it is sent to a peer.
pub(super) struct ChunkStream<T> {
    chunks: ReceiverStream<Result<T>>,
    /// The call counts as open until the peer has received the last chunk or its connection ends,
    /// because chunks are in memory until then.
    _permit: Permit,
}

impl<T> Stream for ChunkStream<T> {
    type Item = Result<T>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        Pin::new(&mut self.chunks).poll_next(cx)
    }
}

/// Starts to send a response. `next_chunk` reads it from the store, and returns `None` at the end.
pub(super) fn stream_chunks<T: Message + 'static>(
    next_chunk: impl FnMut() -> anyhow::Result<Option<T>> + Send + 'static,
    permit: Permit,
) -> ChunkStream<T> {
    let (sender, receiver) = mpsc::channel(MAX_WAITING_CHUNKS);
    let peer = permit.member();
    tokio::spawn(async move {
        if let Err(error) = send_chunks(next_chunk, &sender).await {
            tracing::error!(%peer, %error, "cannot read what a peer asked for");
            let _ = sender.try_send(Err(Status::internal("cannot read what was asked for")));
        }
    });
    ChunkStream {
        chunks: ReceiverStream::new(receiver),
        _permit: permit,
    }
}

async fn send_chunks<T: Message + 'static>(
    mut next_chunk: impl FnMut() -> anyhow::Result<Option<T>> + Send + 'static,
    sender: &mpsc::Sender<Result<T>>,
) -> anyhow::Result<()> {
    let mut transfer = TransferTimeout::default();
    loop {
        // Reserve first: a chunk is only read when there is room for it.
        let Ok(Ok(room)) = transfer.wait(sender.reserve()).await else {
            return Ok(());
        };
        let next;
        (next, next_chunk) = run_blocking(move || {
            let next = next_chunk();
            (next, next_chunk)
        })
        .await?;
        let Some(chunk) = next? else { return Ok(()) };
        transfer.transferred(chunk.encoded_len());
        room.send(Ok(chunk));
    }
}

/// The records of the ranges that a peer pulls.
pub(super) fn record_chunks(
    store: Store,
    mut reader: PullReader,
    chunk_bytes: usize,
) -> impl FnMut() -> anyhow::Result<Option<PullResponse>> {
    // A record that did not fit into the last chunk.
    let mut left: Option<Vec<u8>> = None;
    move || {
        let mut records: Vec<_> = left.take().into_iter().collect();
        let mut bytes: usize = records.iter().map(Vec::len).sum();
        while let Some(record) = reader.next(&store)? {
            if bytes + record.len() > chunk_bytes && !records.is_empty() {
                left = Some(record);
                break;
            }
            bytes += record.len();
            records.push(record);
        }

        let confirmed = if left.is_none() {
            reader.take_confirmed()
        } else {
            Vec::new()
        };
        Ok(Some(PullResponse { records, confirmed }).filter(|it| *it != PullResponse::default()))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use tokio::time::Instant;
    use tokio_stream::StreamExt as _;

    use super::super::admission::{Admission, MAX_PULLS_A_MEMBER};
    use super::super::timeouts::CHUNK_TIMEOUT;
    use super::*;

    /// This many chunks, each with one record of 100 KiB.
    fn many(count: usize) -> impl FnMut() -> anyhow::Result<Option<PullResponse>> {
        let chunk = PullResponse {
            records: vec![vec![7; 100 * 1_024]],
            confirmed: Vec::new(),
        };
        let mut chunks = std::iter::repeat_n(chunk, count);
        move || Ok(chunks.next())
    }

    /// The runtime has one thread: if anything blocked it, the second peer would get nothing.
    #[tokio::test(start_paused = true)]
    async fn answers_that_nobody_reads_hold_no_thread_and_end() {
        let admission = Arc::new(Admission::default());
        let mallory = "mallory".parse().expect("a member id");
        let begun = Instant::now();
        let unread: Vec<_> = (0..MAX_PULLS_A_MEMBER)
            .map(|_| {
                stream_chunks(
                    many(1_000),
                    admission.admit_pull(mallory).expect("there is room"),
                )
            })
            .collect();
        let acme = "acme".parse().expect("a member id");
        let mut read = stream_chunks(many(50), admission.admit_pull(acme).expect("there is room"));
        for _ in 0..50 {
            read.next().await.expect("a chunk").expect("it is read");
        }
        assert!(read.next().await.is_none() && begun.elapsed() < CHUNK_TIMEOUT);
        for answer in &unread {
            while !answer.chunks.as_ref().is_closed() {
                tokio::time::sleep(CHUNK_TIMEOUT / 100).await;
            }
        }
        assert_eq!(begun.elapsed().as_secs(), CHUNK_TIMEOUT.as_secs());
        // The unread chunks are still in memory, so the member may not start another pull.
        assert!(admission.admit_pull(mallory).is_err());
        drop(unread);
        admission
            .admit_pull(mallory)
            .expect("its connection has ended");
    }

    #[tokio::test(start_paused = true)]
    async fn a_peer_that_reads_slowly_but_steadily_gets_everything() {
        let admission = Arc::new(Admission::default());
        let acme = "acme".parse().expect("a member id");
        let mut read = stream_chunks(
            many(100),
            admission.admit_pull(acme).expect("there is room"),
        );
        for _ in 0..100 {
            read.next().await.expect("a chunk").expect("it is read");
            tokio::time::sleep(CHUNK_TIMEOUT / 2).await;
        }
        assert!(read.next().await.is_none());
    }
}
