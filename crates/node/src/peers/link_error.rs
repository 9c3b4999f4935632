//! Connection failures, as the operator API reports them.

use interlock_node_transport::connection::DialError;
use interlock_wire::Diagnose;
use interlock_wire::v1::{Diagnostic, DiagnosticCode as Code};

use super::verify_frames::FrameRefused;

/// Why there is no stream to a peer.
#[derive(Debug, Clone)]
pub enum LinkError {
    /// The address is invalid, or accepts no connection.
    Unreachable {
        /// A stable name for the cause.
        reason: &'static str,
        /// The message.
        error: String,
    },
    /// The handshake or the stream failed.
    Failed {
        /// A stable name for the cause.
        reason: String,
        /// The message.
        error: String,
    },
    /// The charter has retired all of the peer's feeds.
    Left,
    /// The charter has retired the feed that the peer authenticated with.
    FeedRetired,
    /// The peer now answers at its new address.
    Moved,
    /// The peer closed the stream.
    Closed,
    /// The peer's first message was not a hello.
    NoHello,
    /// The peer did not answer the hello in time.
    Timeout,
    /// This node is shutting down.
    ShuttingDown,
}

impl From<DialError> for LinkError {
    fn from(cause: DialError) -> Self {
        let reason = cause.code();
        let error = cause.to_string();
        match cause {
            DialError::BadAddress(_) | DialError::Unreachable { .. } => {
                Self::Unreachable { reason, error }
            }
            _ => Self::Failed {
                reason: reason.to_owned(),
                error,
            },
        }
    }
}

impl From<FrameRefused> for LinkError {
    fn from(refused: FrameRefused) -> Self {
        Self::Failed {
            reason: refused.code.to_owned(),
            error: refused.detail,
        }
    }
}

impl Diagnose for LinkError {
    fn diagnostic(&self) -> Diagnostic {
        match self {
            Self::Unreachable { reason, error } => Code::PeerUnreachable
                .with("reason", reason)
                .with("error", error),
            Self::Failed { reason, error } => {
                Code::PeerError.with("reason", reason).with("error", error)
            }
            Self::Left => Code::PeerLeft.into(),
            Self::FeedRetired => Code::PeerFeedRetired.into(),
            Self::Moved => Code::PeerMoved.into(),
            Self::Closed => Code::PeerClosed.into(),
            Self::NoHello => Code::PeerNoHello.into(),
            Self::Timeout => Code::PeerTimeout.into(),
            Self::ShuttingDown => Code::ShuttingDown.into(),
        }
    }
}

/// The node cannot listen on its address in the charter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NotListening {
    /// The address in the charter.
    pub address: String,
    /// The system's message.
    pub error: String,
}

impl Diagnose for NotListening {
    fn diagnostic(&self) -> Diagnostic {
        Code::CannotListen
            .with("address", &self.address)
            .with("error", &self.error)
    }
}
