//! Why a call failed. Advice that depends on the front end, such as option names, is not here.

use std::error::Error as StdError;
use std::fmt;
use std::time::Duration;

use tonic::{Code, Status};
use tonic_types::StatusExt as _;

use crate::NodeAddress;
use crate::view::{DiagnosticView, ErrorReason};

/// Why a call failed.
#[derive(Debug, Clone, thiserror::Error)]
pub enum Error {
    /// The text is not a node address. Nothing was sent.
    #[error("expected http://HOST:PORT, https://HOST:PORT or unix:PATH, got {0:?}")]
    InvalidAddress(String),
    /// The token cannot be sent in a header. Nothing was sent.
    #[error("expected a token")]
    InvalidToken,
    /// The token would cross the network unencrypted. Nothing was sent.
    #[error("expected https://, since others could read the token on its way to {0}")]
    InsecureToken(NodeAddress),
    /// [`Options::ca_pem`](crate::Options::ca_pem) holds no certificate. Nothing was sent.
    #[error("expected certificates in PEM, got none")]
    NoCertificates,
    /// TLS cannot be set up with the trusted certificates. Nothing was sent.
    #[error("cannot set up TLS: {0}")]
    Tls(String),
    /// No idempotency key could be generated. Nothing was sent.
    #[error("cannot get random bytes: {0}")]
    Random(getrandom::Error),
    /// The first connection failed. Nothing was sent.
    #[error("no node at {address} ({cause})")]
    Connect {
        /// The node's address.
        address: NodeAddress,
        /// The transport's error.
        cause: String,
    },
    /// The connection broke. The next call reconnects.
    #[error("lost the node at {address} ({cause})")]
    Disconnected {
        /// The node's address.
        address: NodeAddress,
        /// The transport's error.
        cause: String,
    },
    /// The node did not answer in time.
    #[error("the node at {address} is not available: no answer within {timeout:?}")]
    TimedOut {
        /// The node's address.
        address: NodeAddress,
        /// How long the client waited.
        timeout: Duration,
    },
    /// The node cannot serve the request now, or a proxy has lost its answer. Try again later.
    #[error("the node at {address} {}: {refusal}", refusal.unavailability())]
    Unavailable {
        /// The node's address.
        address: NodeAddress,
        /// Its answer.
        refusal: Box<Refusal>,
    },
    /// The node rejected the request. Unless the code is `Internal`, nothing changed.
    #[error("the node at {address} refused: {refusal}")]
    Refused {
        /// The node's address.
        address: NodeAddress,
        /// Its answer.
        refusal: Box<Refusal>,
    },
    /// A write may or may not have happened. Repeat it with the same key.
    #[error("{cause}; it may be written: try again with idempotency key {key}")]
    Unconfirmed {
        /// The write's idempotency key.
        key: String,
        /// Why there is no confirmation.
        cause: Box<Self>,
    },
    /// A preview ended before its summary, with this status if any. Nothing changed.
    #[error("the preview was interrupted{}", .0.as_ref().map_or_default(|status| format!(": {status}")))]
    IncompletePreview(Option<Box<Status>>),
    /// The response is malformed or exceeds a limit. Retrying does not help.
    #[error("{0}")]
    InvalidResponse(String),
}

/// An error response from a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refusal {
    /// The gRPC status code.
    pub code: Code,
    /// The stable reason, for programs to match on.
    pub reason: Option<ErrorReason>,
    /// The message, in English.
    pub message: String,
    /// The path of each invalid field, and what is wrong with it.
    pub violations: Vec<(String, String)>,
    /// The code and arguments of the first violation.
    pub diagnostic: Option<DiagnosticView>,
    /// How long the node asks the caller to wait before retrying.
    pub retry_after: Option<Duration>,
    /// The id of the request for approval that it is about.
    pub approval: Option<u64>,
    /// Whether a role is missing because the identity provider has left the person's groups out of the token.
    pub are_groups_withheld: bool,
}

impl Error {
    /// Classifies the status of a call to the node at `address`.
    pub fn from_status(address: &NodeAddress, status: &Status) -> Self {
        let address = address.clone();
        // Only a status made by the local transport has a source.
        if let Some(source) = status.source() {
            return Self::Disconnected {
                address,
                cause: root_cause(source),
            };
        }
        let refusal = Box::new(Refusal::from(status));
        match status.code() {
            Code::Unavailable | Code::DeadlineExceeded => Self::Unavailable { address, refusal },
            _ => Self::Refused { address, refusal },
        }
    }

    /// The node's error response, if it sent one.
    pub fn refusal(&self) -> Option<&Refusal> {
        match self {
            Self::Unavailable { refusal, .. } | Self::Refused { refusal, .. } => Some(refusal),
            Self::Unconfirmed { cause, .. } => cause.refusal(),
            _ => None,
        }
    }

    /// The status code of the node's error response.
    pub fn code(&self) -> Option<Code> {
        Some(self.refusal()?.code)
    }

    /// The stable reason in the node's error response.
    pub fn reason(&self) -> Option<&ErrorReason> {
        self.refusal()?.reason.as_ref()
    }

    /// The id of the request, if the action is not in force because it waits for a second person.
    pub fn pending_approval(&self) -> Option<u64> {
        if self.reason() != Some(&ErrorReason::ApprovalPending) {
            return None;
        }
        self.refusal()?.approval
    }

    /// Whether an approval failed because the request would now exceed the approved effect.
    pub fn exceeds_approved_effect(&self) -> bool {
        self.reason() == Some(&ErrorReason::ActionConflict)
            && self.refusal().is_some_and(|it| it.approval.is_some())
    }

    /// Whether the node was unreachable, too slow or temporarily unable to serve the request.
    pub const fn is_unavailable(&self) -> bool {
        matches!(
            self,
            Self::Connect { .. }
                | Self::Disconnected { .. }
                | Self::TimedOut { .. }
                | Self::Unavailable { .. }
                | Self::Unconfirmed { .. }
                | Self::IncompletePreview(_)
        )
    }

    /// Whether the node works, but cannot use the consortium's counter. Look-ups are not affected, so
    /// the client neither retries the call nor moves to another node.
    pub fn is_counter_failure(&self) -> bool {
        self.refusal().is_some_and(Refusal::is_counter_failure)
    }

    /// Whether a prompt retry may succeed.
    pub(crate) fn is_transient(&self) -> bool {
        matches!(self, Self::Disconnected { .. })
            || (self.code() == Some(Code::Unavailable) && !self.is_counter_failure())
    }
}

impl Refusal {
    fn is_counter_failure(&self) -> bool {
        self.reason
            .as_ref()
            .is_some_and(|it| it.name().starts_with("COUNTER_"))
    }

    fn unavailability(&self) -> &'static str {
        if self.is_counter_failure() {
            "cannot use the counter"
        } else {
            "is not available"
        }
    }
}

impl From<&Status> for Refusal {
    fn from(status: &Status) -> Self {
        let details = status.get_error_details();
        let violations = details
            .bad_request()
            .into_iter()
            .flat_map(|bad| &bad.field_violations);
        Self {
            code: status.code(),
            reason: details.error_info().map(|info| info.reason.clone().into()),
            message: status.message().to_owned(),
            violations: violations
                .map(|bad| (bad.field.clone(), bad.description.clone()))
                .collect(),
            diagnostic: DiagnosticView::from_wire(interlock_wire::first_violation(status)),
            retry_after: interlock_wire::retry_delay(status),
            approval: interlock_wire::approval_id(status),
            are_groups_withheld: interlock_wire::are_groups_withheld(status),
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let message = match self.message.trim() {
            "" if self.code == Code::Unimplemented => "it does not support this call: upgrade it",
            "" => self.code.description(),
            message => message,
        };
        f.write_str(message)?;
        // The diagnostic stands for the first violation, which is also the message.
        let in_message = usize::from(self.diagnostic.is_some());
        for (field, description) in self.violations.iter().skip(in_message) {
            write!(f, "; {field}: {description}")?;
        }
        self.reason
            .as_ref()
            .map_or(Ok(()), |reason| write!(f, " [{reason}]"))
    }
}

/// As [`Error::is_transient`], before the status is classified.
pub(crate) fn is_transient(status: &Status) -> bool {
    status.source().is_some() || status.code() == Code::Unavailable
}

/// What lies at the bottom of an error.
pub(crate) fn root_cause(error: &(dyn StdError + 'static)) -> String {
    let mut cause = error;
    while let Some(deeper) = cause.source() {
        cause = deeper;
    }
    cause.to_string()
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use tonic_types::ErrorDetails;

    use super::*;

    #[test]
    fn violations_and_reason_are_in_the_line() {
        let mut details = ErrorDetails::new();
        details.add_bad_request_violation("flags[0].confidence", "expected 1 to 100, got 0");
        details.set_error_info("BAD_FIELD", "interlock", HashMap::new());
        let status =
            Status::with_error_details(Code::InvalidArgument, "the request is wrong", details);
        assert_eq!(
            Refusal::from(&status).to_string(),
            "the request is wrong; flags[0].confidence: expected 1 to 100, got 0 [BAD_FIELD]"
        );
        let address = "unix:a.sock".parse().expect("an address");
        assert!(!Error::from_status(&address, &status).is_transient());
    }

    #[test]
    fn the_violation_in_the_message_is_not_repeated() {
        let mut violations = interlock_wire::Violations::default();
        violations.add("why", "expected a reason");
        violations.add("by", "expected a name");
        assert_eq!(
            Refusal::from(&violations.into_status()).to_string(),
            "why: expected a reason; by: expected a name [BAD_REQUEST]"
        );
    }

    #[test]
    fn a_status_without_words_is_explained_by_its_code() {
        let status = Status::new(Code::PermissionDenied, "");
        assert!(!Refusal::from(&status).to_string().is_empty());
    }
}
