//! Who asks for something and why, for the audit log.

use interlock_engine::local::Person;
use interlock_wire::Violations;
use tonic::transport::server::UdsConnectInfo;
use tonic::{Request, Status};

use super::diagnostics::InvalidPerson;
use crate::access::caller_name;

/// The user id of the caller on this machine, if the call came through the Unix socket.
pub(super) fn uid<T>(call: &Request<T>) -> Option<u32> {
    let info = call.extensions().get::<UdsConnectInfo>()?;
    info.peer_cred.as_ref().map(tokio::net::unix::UCred::uid)
}

/// Who asks and why; both are required.
pub(super) fn required(
    by: &str,
    why: &str,
    uid: Option<u32>,
    violations: &mut Violations,
) -> Option<Person> {
    // Who has a token may say which person it was, and no more.
    let (by, note) = match (caller_name(), by) {
        (None, by) => (by.to_owned(), ""),
        (Some(name), "") => (name, ""),
        (Some(name), by) => (format!("{name}: {by}"), " (the token's name stands before `by`)"),
    };
    let person = Person::new(&by, why, uid);
    person
        .map_err(|(field, error)| violations.add_coded(field, &InvalidPerson { error, note }))
        .ok()
}

/// Who asks and why, if the request names them.
pub(super) fn optional(
    by: &str,
    why: &str,
    uid: Option<u32>,
) -> Result<Option<Person>, Box<Status>> {
    if by.is_empty() && why.is_empty() {
        return Ok(None);
    }
    let mut violations = Violations::default();
    let person = required(by, why, uid, &mut violations);
    violations.finish(person).map(Some)
}
