//! Clients that follow a node, each from its last cursor on after every break.

mod decisions;
mod journal;

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tonic::{Code, Status, Streaming};

use crate::consortium::Consortium;
use crate::history::History;
use crate::node::Node;

pub use decisions::{Decisions, FollowedDecisions, Measures};
pub use journal::{Entry, FollowedJournal};

/// How long a client waits before it connects again.
const RETRY: Duration = Duration::from_millis(20);
/// How long a client of a cluster follows one node before it moves on to the next.
const TURN: Duration = Duration::from_millis(700);

/// Where a node's journal ends when all has settled.
#[derive(Debug, Clone, Copy)]
pub struct JournalEnd {
    /// The number of its last entry.
    pub entries: u64,
    /// The number of its last entry about a decision.
    pub last_decision: u64,
}

/// Where the journals end, in the order of the nodes; nothing until all has settled.
pub type Ends = watch::Receiver<Option<Vec<JournalEnd>>>;

/// A stream that does not end by itself, and what a client keeps of it.
pub trait Followed: Send + Sync {
    /// What comes.
    type Message: Send;

    /// Opens it after the cursor of the last message that was kept.
    fn open(
        &self,
        node: &Node,
    ) -> impl Future<Output = Result<Streaming<Self::Message>, Status>> + Send;

    /// Keeps a message.
    ///
    /// # Errors
    /// When it must not come now, with the reason.
    fn keep(&mut self, message: Self::Message) -> Result<(), String>;

    /// Whether everything up to the end has come.
    fn has_reached(&self, end: JournalEnd) -> bool;
}

/// A client of one node, or of all nodes of its cluster in turn.
pub struct Follower {
    /// The nodes.
    pub consortium: Arc<Consortium>,
    /// The index of its node.
    pub node: usize,
    /// Where it notes what must not be.
    pub history: Arc<History>,
    /// Where the journals end.
    pub ends: Ends,
}

impl Follower {
    /// Follows a stream to the end of the journal; how often it was opened again.
    pub async fn follow(mut self, mut followed: impl Followed) -> u64 {
        let nodes = self.consortium.serving_with(self.node);
        let turn = if nodes.len() > 1 { TURN } else { Duration::MAX };
        let mut opened: u64 = 0;
        for node in nodes.iter().cycle().skip(self.node) {
            if has_reached(&self.ends, self.node, &followed) {
                break;
            }
            let following = async {
                let messages = followed.open(node).await.map_err(Break::Status)?;
                opened += 1;
                keep_all(messages, &mut followed, &mut self.ends, self.node).await
            };
            let ended = tokio::time::timeout(turn, following)
                .await
                .unwrap_or(Ok(()));
            match ended {
                Ok(()) => {}
                // The node or its sibling gave the cursor.
                Err(Break::Status(status)) if refuses_cursor(&status) => {
                    let why = status.message();
                    self.history
                        .wrong(format!("{} refuses its own cursor: {why}", node.name));
                    break;
                }
                Err(Break::Status(_)) => tokio::time::sleep(RETRY).await,
                Err(Break::Wrong(wrong)) => {
                    self.history.wrong(format!("{}: {wrong}", node.name));
                    break;
                }
            }
        }
        opened.saturating_sub(1)
    }
}

/// Why a stream is followed no further.
enum Break {
    Status(Status),
    Wrong(String),
}

/// Keeps what comes until the end is known or has come.
async fn keep_all<F: Followed>(
    mut messages: Streaming<F::Message>,
    followed: &mut F,
    ends: &mut Ends,
    node: usize,
) -> Result<(), Break> {
    while !has_reached(ends, node, followed) {
        let message = tokio::select! {
            message = messages.message() => message.map_err(Break::Status)?,
            _ = ends.changed() => return Ok(()),
        };
        let Some(message) = message else {
            return Ok(());
        };
        followed.keep(message).map_err(Break::Wrong)?;
    }
    Ok(())
}

fn has_reached(ends: &Ends, node: usize, followed: &impl Followed) -> bool {
    ends.borrow()
        .as_ref()
        .is_some_and(|ends| followed.has_reached(ends[node]))
}

fn refuses_cursor(status: &Status) -> bool {
    [
        Code::OutOfRange,
        Code::FailedPrecondition,
        Code::InvalidArgument,
    ]
    .contains(&status.code())
}

/// The number of the entry that a cursor names.
fn entry_number(cursor: &str) -> u64 {
    cursor
        .rsplit_once('.')
        .and_then(|(_, number)| number.parse().ok())
        .unwrap_or(0)
}
