//! The responses to a peer's pulls. Each chunk is read from the store when there is room for it, so
//! that a slow peer holds up no thread and little memory; a peer that is too slow is cut off
//! ([`super::timeouts`]).

use std::pin::Pin;
use std::task::{Context, Poll};

use interlock_engine::replica::{CharterReader, PullReader};
use interlock_node_transport::system::threads::run_blocking;
use interlock_store::Store;
use interlock_wire::peer::{FetchChartersResponse, PullResponse};
use prost::Message;
use tokio::sync::mpsc;
use tokio_stream::Stream;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;

use super::admission::Permit;
use super::timeouts::TransferTimeout;

/// How many chunks are queued for a peer, beside the one that is being sent.
const MAX_WAITING_CHUNKS: usize = 1;

/// Reads a response from the store, chunk by chunk.
pub(super) trait Chunks: Send + 'static {
    /// The content of one message.
    type Chunk: Message + 'static;

    /// Reads the next chunk; `None` at the end.
    ///
    /// # Errors
    /// When the store cannot be read.
    fn next(&mut self) -> anyhow::Result<Option<Self::Chunk>>;
}

/// A response as it is sent to a peer.
pub(super) struct ChunkStream<T> {
    chunks: ReceiverStream<Result<T, Status>>,
    /// The call counts as open until the peer has received the last chunk or its connection ends,
    /// because chunks are in memory until then.
    _permit: Permit,
}

impl<T> Stream for ChunkStream<T> {
    type Item = Result<T, Status>;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        Pin::new(&mut self.chunks).poll_next(cx)
    }
}

/// Starts to send a response.
pub(super) fn stream_chunks<C: Chunks>(chunks: C, permit: Permit) -> ChunkStream<C::Chunk> {
    let (sender, receiver) = mpsc::channel(MAX_WAITING_CHUNKS);
    let peer = permit.member();
    tokio::spawn(async move {
        if let Err(error) = send_chunks(chunks, &sender).await {
            tracing::error!(%peer, %error, "cannot read what a peer asked for");
            let _ = sender.try_send(Err(Status::internal("cannot read what was asked for")));
        }
    });
    ChunkStream {
        chunks: ReceiverStream::new(receiver),
        _permit: permit,
    }
}

async fn send_chunks<C: Chunks>(
    mut chunks: C,
    sender: &mpsc::Sender<Result<C::Chunk, Status>>,
) -> anyhow::Result<()> {
    let mut transfer = TransferTimeout::default();
    loop {
        // Reserve first: a chunk is only read when there is room for it.
        let Ok(Ok(room)) = transfer.wait(sender.reserve()).await else {
            return Ok(());
        };
        let next;
        (chunks, next) = run_blocking(move || {
            let next = chunks.next();
            (chunks, next)
        })
        .await?;
        let Some(chunk) = next? else { return Ok(()) };
        transfer.transferred(chunk.encoded_len());
        room.send(Ok(chunk));
    }
}

/// The records of the ranges that a peer pulls.
pub(super) struct RecordChunks {
    store: Store,
    reader: PullReader,
    chunk_bytes: usize,
    /// A record that did not fit into the last chunk.
    left: Option<Vec<u8>>,
}

impl RecordChunks {
    pub(super) const fn new(store: Store, reader: PullReader, chunk_bytes: usize) -> Self {
        Self {
            store,
            reader,
            chunk_bytes,
            left: None,
        }
    }

    fn next_record(&mut self) -> anyhow::Result<Option<Vec<u8>>> {
        match self.left.take() {
            Some(left) => Ok(Some(left)),
            None => Ok(self.reader.next(&self.store)?),
        }
    }
}

impl Chunks for RecordChunks {
    type Chunk = PullResponse;

    fn next(&mut self) -> anyhow::Result<Option<PullResponse>> {
        let mut records = Vec::new();
        let mut bytes = 0;
        while let Some(record) = self.next_record()? {
            if bytes + record.len() > self.chunk_bytes && !records.is_empty() {
                self.left = Some(record);
                break;
            }
            bytes += record.len();
            records.push(record);
        }
        let confirmed = if self.left.is_none() {
            self.reader.take_confirmed()
        } else {
            Vec::new()
        };
        Ok(Some(PullResponse { records, confirmed }).filter(|it| *it != PullResponse::default()))
    }
}

/// The charter versions that a peer fetches, one in each chunk.
pub(super) struct CharterChunks {
    store: Store,
    reader: CharterReader,
}

impl CharterChunks {
    pub(super) fn new(store: Store, from: u32) -> Self {
        Self {
            store,
            reader: CharterReader::new(from),
        }
    }
}

impl Chunks for CharterChunks {
    type Chunk = FetchChartersResponse;

    fn next(&mut self) -> anyhow::Result<Option<FetchChartersResponse>> {
        Ok(self.reader.next(&self.store)?.as_ref().map(Into::into))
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
    struct Many(usize);

    impl Chunks for Many {
        type Chunk = PullResponse;

        fn next(&mut self) -> anyhow::Result<Option<PullResponse>> {
            let Some(left) = self.0.checked_sub(1) else {
                return Ok(None);
            };
            self.0 = left;
            Ok(Some(PullResponse {
                records: vec![vec![7; 100 * 1_024]],
                confirmed: Vec::new(),
            }))
        }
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
                    Many(1_000),
                    admission.admit_pull(mallory).expect("there is room"),
                )
            })
            .collect();
        let acme = "acme".parse().expect("a member id");
        let mut read = stream_chunks(Many(50), admission.admit_pull(acme).expect("there is room"));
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
            Many(100),
            admission.admit_pull(acme).expect("there is room"),
        );
        for _ in 0..100 {
            read.next().await.expect("a chunk").expect("it is read");
            tokio::time::sleep(CHUNK_TIMEOUT / 2).await;
        }
        assert!(read.next().await.is_none());
    }
}
