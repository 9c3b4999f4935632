//! The identity behind the current API call.

use std::sync::Arc;

use interlock_wire::v1::Role;
use interlock_wire::{ErrorReason, refusal};
use tonic::Result;

use super::Token;

tokio::task_local! {
    static CALLER: Caller;
}

/// Who made a call, as established by [`Access::admit`](super::Access::admit).
#[derive(Debug, Clone)]
pub enum Caller {
    /// The node's system user on the Unix socket. Has every role.
    Owner,
    /// The holder of a stored token or an ID token. Has the token's roles.
    Token(Arc<Token>),
    /// An unauthenticated client of a public method, such as the health check. Has no role.
    Guest,
}

impl Caller {
    /// Runs `future` on behalf of this caller. Spawned tasks and response streams do not inherit the
    /// caller: they need a scope of their own.
    pub fn scope<F: Future>(self, future: F) -> impl Future<Output = F::Output> {
        CALLER.scope(self, future)
    }

    /// The caller of the current task.
    ///
    /// # Errors
    /// `PERMISSION_DENIED` outside [`Self::scope`], and for a guest.
    pub fn require() -> Result<Self> {
        match CALLER.try_with(Clone::clone) {
            Ok(caller @ (Self::Owner | Self::Token(_))) => Ok(caller),
            Ok(Self::Guest) | Err(_) => {
                let why = "the request has no authorised caller";
                Err(refusal(ErrorReason::NoCaller, why))
            }
        }
    }

    /// Fails if the current caller's token has been revoked since the call was admitted.
    ///
    /// # Errors
    /// If the token is revoked.
    pub fn check_revoked() -> Result<()> {
        let is_revoked = CALLER.try_with(|it| it.token().is_some_and(|token| token.is_revoked()));
        if is_revoked.unwrap_or(false) {
            Err(super::bad_token())
        } else {
            Ok(())
        }
    }

    /// The token that the caller presented.
    pub const fn token(&self) -> Option<&Arc<Token>> {
        match self {
            Self::Token(token) => Some(token),
            Self::Owner | Self::Guest => None,
        }
    }

    /// The token's name, for the audit log and the look-up log.
    pub fn name(&self) -> Option<&str> {
        self.token().map(|token| token.shown.name.as_str())
    }

    /// The person to whom the token belongs.
    pub fn person(&self) -> Option<&str> {
        self.token()
            .map(|token| token.shown.person.as_str())
            .filter(|name| !name.is_empty())
    }

    /// Whether the caller may see decisions on borrowers.
    pub fn may_look_up(&self) -> bool {
        self.has_any(&[Role::Lookup, Role::Review])
    }

    /// Whether the caller has one of these roles.
    pub fn has_any(&self, roles: &[Role]) -> bool {
        match self {
            Self::Owner => true,
            Self::Token(token) => token.has_any(roles),
            Self::Guest => false,
        }
    }
}
