//! Who asks for something and why, for the audit log.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use interlock_engine::local::Actor;
use interlock_wire::Violations;
use interlock_wire::methods::{Method, MethodRequest};
use interlock_wire::v1::Role;
use nix::unistd::User;
use tonic::{Request, Status};

use super::diagnostics::InvalidPerson;
use super::write::AuditEntry;
use crate::access::{Caller, SystemUser};

/// The method of a call, and where the call came from.
#[derive(Clone)]
pub(super) struct Origin {
    pub method: Method,
    caller: Caller,
    /// The system user id, if the call came through the Unix socket.
    uid: Option<u32>,
}

impl Origin {
    /// Whether the caller has a token with this role, or needs none because it is on the Unix socket.
    pub(super) fn has_role(&self, role: Role) -> bool {
        self.caller.token().map_or(self.uid.is_some(), |token| token.has_any(&[role]))
    }

    /// The name of the caller's token.
    pub(super) fn token_name(&self) -> Option<String> {
        self.caller.name().map(str::to_owned)
    }

    /// The caller's token, or else its system user.
    pub(super) fn account(&self) -> Actor {
        let name = self.caller.name().map(str::to_owned).or_else(|| self.uid.map(user_name));
        Actor::account(name.unwrap_or_else(|| "(anonymous)".to_owned()), self.uid)
    }

    /// An audit entry in the name of the caller's account, about no borrower.
    pub(super) fn entry(&self, act: &'static str, detail: String) -> AuditEntry {
        AuditEntry { person: self.account(), act, subject: None, detail }
    }
}

/// The origin of the current call.
///
/// # Errors
/// When the call has no authorised caller.
pub(super) fn origin<T: MethodRequest>(call: &Request<T>) -> Result<Origin, Status> {
    let uid = SystemUser::of(call.extensions()).map(|SystemUser(uid)| uid);
    Ok(Origin { method: T::METHOD, caller: Caller::require()?, uid })
}

/// Who asks and why; both are required.
pub(super) fn required(
    by: &str,
    why: &str,
    origin: &Origin,
    violations: &mut Violations,
) -> Option<Actor> {
    // Who has a token may say which person it was, and no more.
    let (by, note) = match (origin.caller.name(), by) {
        (None, by) => (by.to_owned(), ""),
        (Some(name), "") => (name.to_owned(), ""),
        (Some(name), by) => (format!("{name}: {by}"), " (the token's name stands before `by`)"),
    };
    let person = Actor::new(&by, why, origin.uid);
    person
        .map_err(|(field, error)| violations.add_coded(field, &InvalidPerson { error, note }))
        .ok()
}

/// Who asks and why, or the caller's account if the request says neither.
pub(super) fn or_account(by: &str, why: &str, origin: &Origin) -> Result<Actor, Status> {
    if by.is_empty() && why.is_empty() {
        return Ok(origin.account());
    }
    let mut violations = Violations::default();
    let person = required(by, why, origin, &mut violations);
    violations.finish(person)
}

/// A system user's name. It is cached because the user database may be remote; only the socket's
/// owner and root can connect.
fn user_name(uid: u32) -> String {
    static NAMES: Mutex<BTreeMap<u32, String>> = Mutex::new(BTreeMap::new());
    let look_up = || match User::from_uid(uid.into()) {
        Ok(Some(user)) => user.name,
        Ok(None) | Err(_) => format!("uid {uid}"),
    };
    NAMES.lock().unwrap_or_else(PoisonError::into_inner).entry(uid).or_insert_with(look_up).clone()
}
