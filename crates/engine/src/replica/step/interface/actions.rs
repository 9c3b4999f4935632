//! Requests for manual actions.

use crate::local::{ActTarget, Actor, ManualAction};
use crate::replica::step::interface::publishing::IdempotencyKey;

/// A manual action, or an answer to a request for approval.
#[derive(Debug)]
pub struct ActRequest {
    /// What to do.
    pub action: Action,
    /// Who does it and why.
    pub person: Actor,
    /// The name of the caller's token. A caller without one needs no approval.
    pub token: Option<String>,
    /// The idempotency key, and a digest of the API's request.
    pub request: Option<IdempotencyKey>,
}

impl ActRequest {
    /// An unconditional action by a caller without a token.
    pub const fn new(target: ActTarget, act: ManualAction, person: Actor) -> Self {
        let action = Action::Take {
            target,
            act,
            unchanged_since: None,
        };
        Self {
            action,
            person,
            token: None,
            request: None,
        }
    }
}

/// What an [`ActRequest`] asks for.
#[derive(Debug, Clone)]
pub enum Action {
    /// Takes a manual action, or requests approval where that is needed.
    Take {
        /// Whom it is about.
        target: ActTarget,
        /// The action.
        act: ManualAction,
        /// Refuses it if the person has a manual action with a later audit number.
        unchanged_since: Option<u64>,
    },
    /// Performs the pending request with this id.
    Approve(u64),
    /// Discards it.
    Reject(u64),
}
