//! Following a node's streams for ever: goes on after the last cursor when the node comes back.

use std::time::Duration;

use interlock_wire::v1::{
    WatchDecisionsRequest, WatchDecisionsResponse, WatchJournalRequest, WatchJournalResponse,
    WatchStart,
};
use tonic::{Code, Streaming};

use crate::{Client, Error, NodeAddress, Rpc};

/// The wait before the first attempt to come back; it doubles up to [`MAX_BACK_OFF`].
const FIRST_BACK_OFF: Duration = Duration::from_millis(250);
/// The longest wait between two attempts.
const MAX_BACK_OFF: Duration = Duration::from_secs(5);

/// Where a watch of decisions begins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Start {
    /// The state, then what happens.
    State,
    /// What happens from now on.
    Tail,
    /// What happened after this cursor.
    After(String),
}

/// A request for a stream whose messages have cursors.
pub trait Watch: Rpc<Response = Streaming<<Self as Watch>::Message>> {
    /// What comes.
    type Message;

    /// From now on the stream begins after this message.
    fn resume_after(&mut self, message: &Self::Message);
}

impl Watch for WatchDecisionsRequest {
    type Message = WatchDecisionsResponse;

    fn resume_after(&mut self, message: &WatchDecisionsResponse) {
        // Messages of the state have none.
        if !message.cursor.is_empty() {
            self.cursor.clone_from(&message.cursor);
        }
    }
}

impl Watch for WatchJournalRequest {
    type Message = WatchJournalResponse;

    fn resume_after(&mut self, message: &WatchJournalResponse) {
        self.cursor.clone_from(&message.cursor);
        self.latest = 0;
    }
}

/// A request for decisions that begins there.
pub fn decisions_from(start: Start, request: WatchDecisionsRequest) -> WatchDecisionsRequest {
    let (cursor, start) = match start {
        Start::State => (String::new(), WatchStart::StateThenTail),
        Start::Tail => (String::new(), WatchStart::Tail),
        Start::After(cursor) => (cursor, WatchStart::Unspecified),
    };
    WatchDecisionsRequest { cursor, start: start.into(), ..request }
}

/// An endless stream that reconnects; see [`Client::follow`].
#[derive(Debug)]
pub struct Follower<W: Watch> {
    client: Client,
    request: W,
    stream: Option<Box<Streaming<W::Message>>>,
}

/// What happened next on a followed stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Followed<T> {
    /// A message arrived.
    Message(T),
    /// The stream broke. The next read waits until the node is back.
    Disconnected,
    /// The stream is open again. Messages since the last cursor may be repeated.
    Reconnected,
}

impl Client {
    /// Opens a stream of decisions or journal entries that resumes after its last cursor.
    ///
    /// # Errors
    /// When the node refuses or is unavailable.
    pub async fn follow<W: Watch>(&self, request: W) -> Result<Follower<W>, Error> {
        let mut follower = Follower { client: self.clone(), request, stream: None };
        follower.connect().await?;
        Ok(follower)
    }
}

impl<W: Watch> Follower<W> {
    /// The node's address.
    pub const fn address(&self) -> &NodeAddress {
        self.client.address()
    }

    /// The next message or change of the connection. Waits without a time limit. Cancel-safe.
    ///
    /// # Errors
    /// When the node refuses to continue, for example because the cursor is too old.
    pub async fn next(&mut self) -> Result<Followed<W::Message>, Error> {
        let Some(stream) = &mut self.stream else {
            self.reconnect().await?;
            return Ok(Followed::Reconnected);
        };
        match stream.message().await.map_err(|status| self.client.error(&status)) {
            Ok(Some(message)) => {
                self.request.resume_after(&message);
                Ok(Followed::Message(message))
            }
            Err(error) if !is_resumable(&error) => Err(error),
            Ok(None) | Err(_) => {
                self.stream = None;
                Ok(Followed::Disconnected)
            }
        }
    }

    async fn connect(&mut self) -> Result<(), Error> {
        let opened = self.client.send(self.request.clone()).await;
        self.stream = Some(Box::new(opened.map_err(|status| self.client.error(&status))?));
        Ok(())
    }

    async fn reconnect(&mut self) -> Result<(), Error> {
        let mut wait = FIRST_BACK_OFF;
        loop {
            tokio::time::sleep(wait).await;
            match self.connect().await {
                Err(error) if is_resumable(&error) => wait = (wait * 2).min(MAX_BACK_OFF),
                result => return result,
            }
        }
    }
}

/// Whether the stream ended because the node is unavailable or shutting down.
fn is_resumable(error: &Error) -> bool {
    error.is_transient() || matches!(error.code(), Some(Code::Cancelled | Code::Aborted))
}
