//! Idempotency: a request that is retried under the same key is executed once, and gets the same
//! answer.

use crate::ledger::rows::RequestRow;
use crate::ledger::{Draft, Result};
use crate::replica::step::interface::{IdempotencyKey, Published};

/// What was executed before under a request's idempotency key.
#[expect(
    clippy::large_enum_variant,
    reason = "it is matched at once, and never stored"
)]
pub(crate) enum PriorRequest {
    /// The key is new.
    None,
    /// The request was executed before, with this result.
    Done(RequestRow),
    /// The key was used for a different request.
    KeyReused,
}

impl PriorRequest {
    /// Looks the request's key up; a request without a key is always new.
    pub(crate) fn of(request: Option<&IdempotencyKey>, draft: &Draft<'_>) -> Result<Self> {
        let Some(request) = request else {
            return Ok(Self::None);
        };
        // A row may be stored under the key itself.
        for key in request.key_digests.iter().chain([&request.key]) {
            match draft.row::<RequestRow>(key.as_bytes())? {
                None => {}
                Some(done) if request.matches(digest_of(&done)) => return Ok(Self::Done(done)),
                Some(_) => return Ok(Self::KeyReused),
            }
        }
        Ok(Self::None)
    }
}

fn digest_of(row: &RequestRow) -> &[u8] {
    row.unapproved
        .as_ref()
        .map_or(&row.digest, |unapproved| &unapproved.digest)
}

/// Stores the result of a request under its key.
pub(crate) fn remember(
    request: Option<IdempotencyKey>,
    published: &Published,
    draft: &mut Draft<'_>,
) {
    if let Some(request) = request {
        let outcomes = published.outcomes.iter().enumerate();
        let row = RequestRow {
            digest: request.digest.to_vec(),
            statements: published.statements.iter().map(|id| id.to_vec()).collect(),
            time: published.time.micros(),
            sequence: published.sequence,
            outcomes: outcomes
                .filter_map(|(index, outcome)| outcome.row(index))
                .collect(),
            has_outcomes: !published.outcomes.is_empty(),
            unknown: published.unknown.clone(),
            ..RequestRow::default()
        };
        draft.put(request.stored_key(), &row);
    }
}
