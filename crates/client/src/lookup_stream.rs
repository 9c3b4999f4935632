//! Concurrent look-ups share one `StreamLookup` per node and token.
//!
//! The stream is only a shortcut. A look-up that it refuses, loses or has no room for is sent as a unary
//! call, so errors, retries and failover are those of every other call.

use std::collections::HashMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::{OPTIONAL_STREAM_HEADER, v1};
use tokio::runtime::Handle;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, interval_at, timeout};
use tokio_stream::wrappers::ReceiverStream;
use tokio_stream::{Stream, StreamExt as _};

use crate::error::is_transient;
use crate::rpc::MAX_ANSWER_BYTES;
use crate::token::Channel;

/// The most unanswered look-ups on a stream.
const MAX_PENDING: usize = 1_024;
/// A request for more people would delay the others.
const MAX_PEOPLE: usize = 16;
/// A stream is closed after a whole period without an answer, and opened at most once per period.
const PERIOD: Duration = Duration::from_secs(10);
/// How long to wait before asking again a node that has declined the stream.
const DECLINED_FOR: Duration = Duration::from_secs(3_600);

/// The stream to one node. Dropping it closes the stream.
#[derive(Debug)]
pub(crate) struct LookupStream {
    /// The connection's runtime. A caller's may stop running while others use the stream.
    runtime: Handle,
    running: AtomicUsize,
    state: Mutex<State>,
}

#[derive(Debug)]
enum State {
    Closed {
        until: Instant,
    },
    Opening,
    Open {
        requests: mpsc::Sender<v1::StreamLookupRequest>,
        pending: HashMap<u64, oneshot::Sender<v1::LookupResponse>>,
        last_id: u64,
    },
}

/// A look-up in progress, on the stream or not.
pub(crate) struct RunningLookup(Arc<LookupStream>);

impl LookupStream {
    pub(crate) fn new(runtime: Handle) -> Self {
        let state = Mutex::new(State::Closed {
            until: Instant::now(),
        });
        Self {
            runtime,
            running: AtomicUsize::new(0),
            state,
        }
    }

    /// Counts a look-up. If it overlaps with another, the stream is opened in the background.
    pub(crate) fn begin(self: Arc<Self>, channel: impl FnOnce() -> Channel) -> RunningLookup {
        if self.running.fetch_add(1, Ordering::Relaxed) > 0 {
            let mut state = self.state();
            if matches!(*state, State::Closed { until } if until <= Instant::now()) {
                *state = State::Opening;
                let this = Arc::downgrade(&self);
                let channel = channel();
                self.runtime.spawn(async move {
                    let until = Instant::now() + run(&this, channel).await;
                    if let Some(this) = this.upgrade() {
                        *this.state() = State::Closed { until };
                    }
                });
            }
        }
        RunningLookup(self)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl RunningLookup {
    /// The answer, or `None` if the look-up needs a unary call.
    pub(crate) async fn ask(&self, request: &v1::LookupRequest) -> Option<v1::LookupResponse> {
        self.send(request)?.await.ok()
    }

    fn send(&self, request: &v1::LookupRequest) -> Option<oneshot::Receiver<v1::LookupResponse>> {
        let State::Open {
            requests,
            pending,
            last_id,
        } = &mut *self.0.state()
        else {
            return None;
        };
        let people = request.subjects.len() + request.applicants.len();
        if people > MAX_PEOPLE || pending.len() >= MAX_PENDING {
            return None;
        }
        *last_id += 1;
        let request = v1::StreamLookupRequest {
            id: *last_id,
            lookup: Some(request.clone()),
        };
        requests.try_send(request).ok()?;
        let (caller, answer) = oneshot::channel();
        pending.insert(*last_id, caller);
        Some(answer)
    }
}

impl Drop for RunningLookup {
    fn drop(&mut self) {
        self.0.running.fetch_sub(1, Ordering::Relaxed);
    }
}

/// Opens the stream and runs it to its end. Returns the least time from this attempt to the next.
async fn run(stream: &Weak<LookupStream>, channel: Channel) -> Duration {
    let (requests, queued) = mpsc::channel(MAX_PENDING);
    let mut client = PlatformClient::new(channel).max_decoding_message_size(MAX_ANSWER_BYTES);
    let mut call = tonic::Request::new(ReceiverStream::new(queued));
    call.metadata_mut().insert(OPTIONAL_STREAM_HEADER, 1.into());
    match timeout(PERIOD, client.stream_lookup(call)).await {
        Ok(Ok(response)) => {
            receive(stream, requests, response.into_inner()).await;
            PERIOD
        }
        Ok(Err(status)) if is_transient(&status) => PERIOD,
        Ok(Err(_)) => DECLINED_FOR,
        Err(_) => PERIOD,
    }
}

/// Hands out answers until the stream ends or falls silent.
async fn receive(
    stream: &Weak<LookupStream>,
    requests: mpsc::Sender<v1::StreamLookupRequest>,
    mut responses: impl Stream<Item = tonic::Result<v1::StreamLookupResponse>> + Unpin,
) -> Option<()> {
    *stream.upgrade()?.state() = State::Open {
        requests,
        pending: HashMap::new(),
        last_id: 0,
    };

    let mut periods = interval_at(Instant::now() + PERIOD, PERIOD);
    let mut silent_ticks = 0;
    loop {
        tokio::select! {
            biased;
            response = responses.next() => {
                let v1::StreamLookupResponse { id, answer, .. } = response?.ok()?;
                silent_ticks = 0;
                let caller = match &mut *stream.upgrade()?.state() {
                    State::Open { pending, .. } => pending.remove(&id),
                    _ => None,
                };
                if let Some((caller, answer)) = caller.zip(answer) {
                    // The caller may have timed out.
                    _ = caller.send(answer);
                }
            }
            _ = periods.tick() => {
                silent_ticks += 1;
                // A look-up that has just been sent gets another period.
                let is_awaited = stream.upgrade()?.running.load(Ordering::Relaxed) > 0;
                if silent_ticks > 1 + u8::from(is_awaited) {
                    return None;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_silent_stream_is_closed_a_period_later_while_a_lookup_runs() {
        for (running, periods) in [(0, 2), (1, 3)] {
            let (stream, begun) = (
                Arc::new(LookupStream::new(Handle::current())),
                Instant::now(),
            );
            stream.running.store(running, Ordering::Relaxed);
            receive(
                &Arc::downgrade(&stream),
                mpsc::channel(1).0,
                tokio_stream::pending(),
            )
            .await;
            assert_eq!(begun.elapsed(), periods * PERIOD);
        }
    }
}
