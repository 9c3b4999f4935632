//! The checks of `interlock key signer`: it signs only the headers of its feed's records, never two
//! different ones with one sequence number, and bindings of transport keys to its feed.

use interlock_node_transport::connection::Binding;
use interlock_record::{ConsortiumId, Domain, FeedId, Header, SigningKey, Span, record_id};
use interlock_types::claims::SignedHead;
use interlock_wire::signer::{SignerRequest, SignerResponse};

use super::last_signed::LastSigned;

/// The longest validity of a transport key's binding.
pub const MAX_BINDING: Span = Span::from_days(100);

/// A feed's key, and the record that it signed last.
#[derive(Debug)]
pub struct Guard {
    key: SigningKey,
    consortium: ConsortiumId,
    feed: FeedId,
    last: LastSigned,
    /// A sequence number for which the operator allows another record, once.
    again: Option<u64>,
}

/// Why a request is refused: a stable name, and a description.
type Refusal = (&'static str, String);

impl Guard {
    /// A guard of the key of a feed.
    pub const fn new(
        key: SigningKey,
        consortium: ConsortiumId,
        feed: FeedId,
        last: LastSigned,
    ) -> Self {
        Self {
            key,
            consortium,
            feed,
            last,
            again: None,
        }
    }

    /// Allows another record with this sequence number, once: for an operator who has made sure
    /// that the signature of the first never left the node.
    #[must_use]
    pub fn signing_again(self, sequence: Option<u64>) -> Self {
        Self {
            again: sequence,
            ..self
        }
    }

    /// The response to a request line.
    pub fn answer(&mut self, line: &str) -> SignerResponse {
        let refused = |(code, text): Refusal| SignerResponse::Refused {
            code: code.to_owned(),
            text,
        };
        match SignerRequest::parse(line) {
            Err(error) => refused(("NOT_UNDERSTOOD", error.to_string())),
            Ok(SignerRequest::Public) => SignerResponse::Ok(self.key.public().as_bytes().to_vec()),
            Ok(SignerRequest::Sign { domain, payload }) => match self.check(domain, &payload) {
                Err(refusal) => {
                    tracing::warn!(
                        domain = domain.text(),
                        code = refusal.0,
                        why = refusal.1,
                        "refused to sign"
                    );
                    refused(refusal)
                }
                Ok(head) => self.sign(domain, &payload, head),
            },
        }
    }

    /// Signs a checked request. That a record is signed is on disk before its signature exists.
    fn sign(&mut self, domain: Domain, payload: &[u8], head: Option<SignedHead>) -> SignerResponse {
        if let Some(head) = head.filter(|head| self.last.head() != Some(*head)) {
            if let Err(error) = self.last.remember(head) {
                tracing::error!(%error, "refusing to sign, because the signature cannot be recorded on disk");
                return SignerResponse::Failed {
                    code: "DISK_FAILED".into(),
                    text: error.to_string(),
                };
            }
            if self.again == Some(head.sequence) {
                self.again = None;
            }
        }
        SignerResponse::Ok(self.key.sign(domain, payload).as_bytes().to_vec())
    }

    /// Checks whether this may be signed. Returns the record's sequence number and id, if it is a
    /// record.
    fn check(&self, domain: Domain, payload: &[u8]) -> Result<Option<SignedHead>, Refusal> {
        match domain {
            Domain::Record => self.check_header(payload).map(Some),
            Domain::Transport => self.check_binding(payload).map(|()| None),
            _ => Err((
                "WRONG_DOMAIN",
                format!(
                    "expected a record or a transport key, got {}",
                    domain.text()
                ),
            )),
        }
    }

    fn check_feed(&self, consortium: ConsortiumId, feed: FeedId) -> Result<(), Refusal> {
        if consortium != self.consortium {
            return Err(("WRONG_CONSORTIUM", format!("expected {}", self.consortium)));
        }
        if feed != self.feed {
            return Err(("WRONG_FEED", format!("expected {}, got {feed}", self.feed)));
        }
        Ok(())
    }

    fn check_header(&self, payload: &[u8]) -> Result<SignedHead, Refusal> {
        let header = Header::decode(payload).map_err(|error| ("BAD_HEADER", error.to_string()))?;
        self.check_feed(header.consortium, header.feed)?;
        let head = SignedHead {
            sequence: header.sequence,
            id: record_id(payload),
        };
        let Some(last) = self.last.head() else {
            return Ok(head);
        };
        let sequence = last.sequence;
        if head.sequence < sequence {
            return Err(("OLDER", format!("record {sequence} is signed already")));
        }
        if head.sequence == sequence && head.id != last.id && self.again != Some(sequence) {
            return Err((
                "ALREADY_SIGNED",
                format!("another record {sequence} is signed already"),
            ));
        }
        let follows = header.previous == Some(last.id);
        if head.sequence == sequence.saturating_add(1) && !follows {
            return Err((
                "FORK",
                format!("it does not follow the record {sequence} signed here"),
            ));
        }
        Ok(head)
    }

    fn check_binding(&self, payload: &[u8]) -> Result<(), Refusal> {
        let binding = Binding::of_message(payload).ok_or_else(|| {
            (
                "BAD_BINDING",
                "expected a binding and a key's digest".to_owned(),
            )
        })?;
        self.check_feed(binding.consortium, binding.feed)?;
        let lasts = binding.not_after.since(binding.not_before);
        if lasts > MAX_BINDING {
            return Err((
                "BINDING_TOO_LONG",
                format!("expected at most {MAX_BINDING}, got {lasts}"),
            ));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
