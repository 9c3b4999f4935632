//! Who asks for something and why, for the audit log.

use interlock_engine::local::Person;
use interlock_wire::Violations;
use tonic::transport::server::UdsConnectInfo;
use tonic::{Request, Status};

use super::diagnostics::InvalidPerson;
use crate::access::Caller;

/// Where a call came from.
pub(super) struct Origin {
    caller: Caller,
    /// The system user id, if the call came through the Unix socket.
    uid: Option<u32>,
}

/// The origin of the current call.
///
/// # Errors
/// When the call has no authorised caller.
pub(super) fn origin<T>(call: &Request<T>) -> Result<Origin, Status> {
    let credentials = call.extensions().get::<UdsConnectInfo>().and_then(|info| info.peer_cred);
    Ok(Origin { caller: Caller::require()?, uid: credentials.map(|peer| peer.uid()) })
}

/// Who asks and why; both are required.
pub(super) fn required(
    by: &str,
    why: &str,
    origin: &Origin,
    violations: &mut Violations,
) -> Option<Person> {
    // Who has a token may say which person it was, and no more.
    let (by, note) = match (origin.caller.name(), by) {
        (None, by) => (by.to_owned(), ""),
        (Some(name), "") => (name.to_owned(), ""),
        (Some(name), by) => (format!("{name}: {by}"), " (the token's name stands before `by`)"),
    };
    let person = Person::new(&by, why, origin.uid);
    person
        .map_err(|(field, error)| violations.add_coded(field, &InvalidPerson { error, note }))
        .ok()
}

/// Who asks and why, if the request names them.
pub(super) fn optional(
    by: &str,
    why: &str,
    origin: &Origin,
) -> Result<Option<Person>, Box<Status>> {
    if by.is_empty() && why.is_empty() {
        return Ok(None);
    }
    let mut violations = Violations::default();
    let person = required(by, why, origin, &mut violations);
    violations.finish(person).map(Some)
}
