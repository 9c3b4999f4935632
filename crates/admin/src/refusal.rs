//! The client's errors as exit codes and messages, with advice for the command line.

use interlock_client::Error;
use interlock_client::view::ErrorReason;

use crate::connection::{CA_VARIABLE, TOKEN_VARIABLE, ca_file};
use crate::exit::{Exit, Failure};
use crate::manual;
use crate::times::with_local_times;

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        if let Some(id) = error.pending_approval() {
            let text = format!(
                "not in force yet: request {id} waits for a second person, who runs `interlock review approve {id}` [APPROVAL_PENDING]"
            );
            return Self::new(Exit::Pending, text);
        }

        let exit = if error.is_unavailable() {
            Exit::Unreachable
        } else {
            Exit::Refused
        };
        match &error {
            Error::InvalidAddress(_) => Self::usage(error.to_string()),
            Error::InvalidToken | Error::InsecureToken(_) => {
                Self::usage(format!("{TOKEN_VARIABLE}: {error}"))
            }
            Error::NoCertificates => {
                let file = ca_file().unwrap_or_default();
                Self::usage(format!("{CA_VARIABLE}: {error} in {}", file.display()))
            }
            Error::Tls(cause) => Self::usage(format!("{CA_VARIABLE}: {cause}")),
            Error::Random(_) | Error::InvalidResponse(_) => {
                Self::new(Exit::Failed, error.to_string())
            }
            Error::Connect { cause, .. } => {
                Self::new(exit, format!("{error}: {}", connect_advice(cause)))
            }
            Error::Disconnected { cause, .. } => {
                Self::new(exit, format!("{error}: {}", disconnect_advice(cause)))
            }
            Error::TimedOut { .. } | Error::IncompletePreview(_) => {
                Self::new(exit, error.to_string())
            }
            Error::Unavailable { .. } | Error::Refused { .. } => {
                let mut text = with_local_times(&error.to_string());
                if error.reason() == Some(&ErrorReason::NoToken) {
                    text = format!(
                        "{text}: the environment variable {TOKEN_VARIABLE} has it for this program"
                    );
                }
                Self::new(exit, text)
            }
            // Only commands that take --idempotency-key mention the key; see `write_failure`.
            Error::Unconfirmed { cause, .. } => {
                let cause = Self::from(*cause.clone());
                Self::new(exit, format!("{cause}; it may be written"))
            }
        }
    }
}

/// The failure of a command that takes `--idempotency-key`.
pub fn write_failure(error: Error) -> Failure {
    let Error::Unconfirmed { key, cause } = error else {
        return error.into();
    };
    let cause = Failure::from(*cause);
    let message = format!("{cause}; it may be written: try again with --idempotency-key {key}");
    Failure::new(Exit::Unreachable, message)
}

/// Replaces a client error in the chain by its [`Failure`], keeping the context around it.
pub fn with_advice(error: anyhow::Error) -> anyhow::Error {
    let Some(cause) = error.root_cause().downcast_ref::<Error>() else {
        return error;
    };
    let failure = anyhow::Error::from(Failure::from(cause.clone()));
    error
        .chain()
        .rev()
        .skip(1)
        .fold(failure, |inner, context| inner.context(context.to_string()))
}

fn connect_advice(cause: &str) -> String {
    if cause.contains("CaUsedAsEndEntity") {
        format!(
            "the node's certificate is that of an authority: see {}",
            manual::WHO_MAY_CALL
        )
    } else if cause.contains("not valid for name") {
        "use a name or address that the node's certificate has".to_owned()
    } else if cause.contains("certificate") {
        format!("{CA_VARIABLE} names a file with the certificates to trust")
    } else {
        "start it, or name another with --node".to_owned()
    }
}

fn disconnect_advice(cause: &str) -> &'static str {
    if cause.contains("frame with invalid size") {
        "something else answers there. Where the node has a certificate, its address begins with https://"
    } else {
        "is it running?"
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn advice_is_added_under_context_and_only_writes_name_their_key() {
        let address = "unix:a.sock".parse().expect("an address");
        let cause = Box::new(Error::Disconnected {
            address,
            cause: "reset".to_owned(),
        });
        let error = Error::Unconfirmed {
            key: "k".to_owned(),
            cause,
        };
        let lost = "lost the node at unix:a.sock (reset): is it running?";
        let advised = with_advice(anyhow::Error::from(error.clone()).context("b").context("a"));
        assert_eq!(
            format!("{advised:#}"),
            format!("a: b: {lost}; it may be written")
        );
        assert!(advised.root_cause().is::<Failure>());
        assert_eq!(
            write_failure(error).to_string(),
            format!("{lost}; it may be written: try again with --idempotency-key k")
        );
    }
}
