//! Errors of gRPC calls, as `google.rpc.Status` with details: a stable reason, the fields that are
//! wrong, and when to try again. None of them is larger than [`MAX_STATUS_BYTES`], whatever was
//! asked.

use std::collections::HashMap;
use std::fmt::Display;
use std::time::Duration;

use tonic::{Code, Status};
use tonic_types::{ErrorDetails, FieldViolation, StatusExt as _};

use crate::ErrorReason;
use crate::v1::{Diagnostic, DiagnosticCode};

/// The domain of every reason.
pub const DOMAIN: &str = "interlock";

/// The trailer that repeats the reason as text, for clients and proxies that cannot decode the details.
pub const ERROR_REASON_TRAILER: &str = "interlock-error-reason";

/// After how many milliseconds gRPC libraries may retry
/// (<https://github.com/grpc/proposal/blob/master/A6-client-retries.md#pushback>).
const PUSHBACK: &str = "grpc-retry-pushback-ms";

/// The key in `ErrorInfo.metadata` for the first violation's code. The other keys are its arguments.
pub const CODE_KEY: &str = "code";

/// The key in `ErrorInfo.metadata` for the id of a request for approval.
const APPROVAL_KEY: &str = "approval";

/// The key in `ErrorInfo.metadata` that says that an ID token lacks the user's groups.
const GROUPS_WITHHELD_KEY: &str = "groups_withheld";

/// The longest time that a library should hold a call back.
const MAX_PUSHBACK: Duration = Duration::from_secs(30);

/// What a status takes at most in a response's trailers, its message and details as they are encoded
/// there. Many clients accept trailers of 8 KiB in all, and report a broken connection for larger
/// ones.
pub const MAX_STATUS_BYTES: usize = 4_096;

/// The longest message, percent-encoded. The details repeat it in base64.
const MAX_MESSAGE_BYTES: usize = 1_536;
/// The longest name of a wrong field, percent-encoded.
const MAX_FIELD_BYTES: usize = 256;
/// The longest description of what is wrong with a field, percent-encoded.
const MAX_DESCRIPTION_BYTES: usize = 640;
/// What protobuf, the stable reason and its metadata add to a status that names fields, in bytes.
const STATUS_OVERHEAD: usize = 256;
/// What protobuf adds to each field that is named, in bytes.
const VIOLATION_OVERHEAD: usize = 12;

/// An error of the API.
pub fn refusal(reason: ErrorReason, message: impl Display) -> Status {
    status(reason, HashMap::new(), message, ErrorDetails::new())
}

/// An error of the peer protocol. Most of its reasons are the engine's codes for rejected records.
pub fn peer_refusal(code: Code, reason: &str, message: impl Display) -> Status {
    bounded_status(
        code,
        message,
        ErrorDetails::with_error_info(reason, DOMAIN, HashMap::new()),
    )
}

/// A status for an action that was not performed because of the request for approval `id`.
pub fn refusal_for_approval(reason: ErrorReason, message: impl Display, id: u64) -> Status {
    let metadata = HashMap::from([(APPROVAL_KEY.to_owned(), id.to_string())]);
    status(reason, metadata, message, ErrorDetails::new())
}

/// The id in a status from [`refusal_for_approval`].
pub fn approval_id(status: &Status) -> Option<u64> {
    status
        .get_details_error_info()?
        .metadata
        .get(APPROVAL_KEY)?
        .parse()
        .ok()
}

/// A status for a user who has no role, because the identity provider left their groups out of the ID token.
pub fn refusal_for_withheld_groups(message: impl Display) -> Status {
    let metadata = HashMap::from([(GROUPS_WITHHELD_KEY.to_owned(), true.to_string())]);
    status(
        ErrorReason::MissingRole,
        metadata,
        message,
        ErrorDetails::new(),
    )
}

/// Whether a status is from [`refusal_for_withheld_groups`].
pub fn are_groups_withheld(status: &Status) -> bool {
    status
        .get_details_error_info()
        .is_some_and(|info| info.metadata.contains_key(GROUPS_WITHHELD_KEY))
}

/// A status with a stable reason that tells the caller to send the same request again after `delay`.
/// gRPC libraries that retry by themselves read the trailer `grpc-retry-pushback-ms` instead of the details. They would
/// hold the call back for that long, so that a longer delay forbids them to retry.
pub fn refusal_for_now(reason: ErrorReason, message: impl Display, delay: Duration) -> Status {
    // Headers and streams have coarser units, in which 0 means no delay.
    let delay = delay.max(Duration::from_millis(1));
    let mut details = ErrorDetails::with_retry_info(Some(delay));
    details.set_error_info(reason, DOMAIN, HashMap::new());
    let mut status = bounded_status(Code::ResourceExhausted, message, details);
    let delay_ms = i32::try_from(delay.as_millis()).unwrap_or(i32::MAX);
    let delay_ms = if delay > MAX_PUSHBACK { -1 } else { delay_ms };
    status.metadata_mut().insert(PUSHBACK, delay_ms.into());
    status
}

/// Copies the reason in a status's details, if any, to [`ERROR_REASON_TRAILER`]. Only a status that
/// this module has not made needs it, such as one that is passed on from the counter.
pub fn with_reason_trailer(mut status: Status) -> Status {
    if let Some(info) = status.get_details_error_info()
        && let Ok(reason) = info.reason.parse()
    {
        status.metadata_mut().insert(ERROR_REASON_TRAILER, reason);
    }
    status
}

/// After which time a status tells the caller to send the same request again.
pub fn retry_delay(status: &Status) -> Option<Duration> {
    status.get_details_retry_info()?.retry_delay
}

/// The diagnostic for the message of a status from [`Violations`]: the first invalid field. `None`
/// for other statuses, and if the code is missing or unknown.
pub fn first_violation(status: &Status) -> Option<Diagnostic> {
    let details = status.get_error_details();
    let violation = details.bad_request()?.field_violations.first()?;
    let mut args = details.error_info()?.metadata.clone();
    let code = DiagnosticCode::from_name(&args.remove(CODE_KEY)?)?;
    let mut diagnostic = code
        .with("field", &violation.field)
        .with("description", &violation.description);
    diagnostic.args.extend(args);
    Some(diagnostic)
}

fn status(
    reason: ErrorReason,
    metadata: HashMap<String, String>,
    message: impl Display,
    mut details: ErrorDetails,
) -> Status {
    let code = reason.code();
    details.set_error_info(reason, DOMAIN, metadata);
    bounded_status(code, message, details)
}

/// Every status is made here.
fn bounded_status(code: Code, message: impl Display, details: ErrorDetails) -> Status {
    let message = shortened(message.to_string(), MAX_MESSAGE_BYTES);
    with_reason_trailer(Status::with_error_details(code, message, details))
}

/// Fields of a request that are wrong. Only as many are kept as a status can name.
#[derive(Debug, Default)]
pub struct Violations {
    first: Vec<FieldViolation>,
    /// What the kept ones take in a status.
    bytes: usize,
    /// How many there are in all.
    count: usize,
    /// The code of the first one, if it has a specific code.
    diagnostic: Option<Diagnostic>,
}

impl Violations {
    /// Notes that `field` is wrong.
    pub fn add(&mut self, field: impl Into<String>, what: impl Display) {
        self.count += 1;
        if self.bytes < MAX_STATUS_BYTES {
            let field = shortened(field.into(), MAX_FIELD_BYTES);
            let what = shortened(what.to_string(), MAX_DESCRIPTION_BYTES);
            let violation = FieldViolation::new(field, what);
            self.bytes += violation_bytes(&violation);
            self.first.push(violation);
        }
    }

    /// Like [`Self::add`], for a problem with a specific code. The arguments `description` and `cases` are dropped,
    /// because `what` has them. The others must be short: they count towards [`MAX_STATUS_BYTES`] and are not
    /// truncated.
    pub fn add_diagnostic(
        &mut self,
        field: impl Into<String>,
        mut diagnostic: Diagnostic,
        what: impl Display,
    ) {
        if self.count == 0 {
            diagnostic.args.remove("description");
            diagnostic.args.remove("cases");
            self.diagnostic = Some(diagnostic);
        }
        self.add(field, what);
    }

    /// The value, or a note that `field` is wrong.
    pub fn check<T, E: Display>(
        &mut self,
        field: impl Into<String>,
        value: Result<T, E>,
    ) -> Option<T> {
        value.map_err(|error| self.add(field, error)).ok()
    }

    /// `value`, unless a field was wrong.
    ///
    /// # Errors
    /// `INVALID_ARGUMENT` with the first violations, and how many more there are.
    pub fn finish<T>(self, value: Option<T>) -> Result<T, Status> {
        match value {
            Some(value) if self.count == 0 => Ok(value),
            _ => Err(self.into_status()),
        }
    }

    /// `INVALID_ARGUMENT` with the first violations, and how many more there are.
    pub fn into_status(mut self) -> Status {
        let mut message = self.first.first().map_or_else(String::new, |violation| {
            format!("{}: {}", violation.field, violation.description)
        });
        let rest =
            |named: usize| format!(" ({} more wrong fields are not named)", self.count - named);
        // The details have the message too.
        let longest = message.len() + rest(0).len();
        let taken = encoded_bytes(&message) + encoded_bytes(&rest(0));
        let mut room = MAX_STATUS_BYTES - taken - base64_bytes(longest + STATUS_OVERHEAD);
        let fits = |violation: &&FieldViolation| {
            let left = room.checked_sub(violation_bytes(violation));
            room = left.unwrap_or(0);
            left.is_some()
        };
        let named = self.first.iter().take_while(fits).count();
        if named < self.count {
            message += &rest(named);
        }
        self.first.truncate(named);
        let diagnostic = self
            .diagnostic
            .unwrap_or_else(|| DiagnosticCode::InvalidField.into());
        let mut metadata =
            HashMap::from([(CODE_KEY.to_owned(), diagnostic.code().name().to_owned())]);
        metadata.extend(diagnostic.args);
        let details = ErrorDetails::with_bad_request(self.first);
        status(ErrorReason::BadRequest, metadata, message, details)
    }
}

/// What a violation takes in a status.
fn violation_bytes(violation: &FieldViolation) -> usize {
    base64_bytes(violation.field.len() + violation.description.len() + VIOLATION_OVERHEAD)
}

/// The length of so many bytes in base64.
const fn base64_bytes(bytes: usize) -> usize {
    bytes.div_ceil(3) * 4
}

/// The length of a text once gRPC has percent-encoded it.
fn encoded_bytes(text: &str) -> usize {
    text.bytes().map(encoded_byte).sum()
}

/// How many bytes percent-encoding makes of one.
fn encoded_byte(byte: u8) -> usize {
    if byte.is_ascii_graphic() && !br##""#%<>`?{}"##.contains(&byte) {
        1
    } else {
        3
    }
}

/// The text, or its beginning and an ellipsis, so that it takes at most `most` bytes when it is
/// percent-encoded.
fn shortened(mut text: String, most: usize) -> String {
    const ELLIPSIS: char = '…';
    if encoded_bytes(&text) <= most {
        return text;
    }
    let mut room = most - 3 * ELLIPSIS.len_utf8();
    let end = text.char_indices().find(|(at, character)| {
        let bytes = encoded_bytes(&text[*at..at + character.len_utf8()]);
        let fits = bytes <= room;
        room = room.saturating_sub(bytes);
        !fits
    });
    text.truncate(end.map_or(text.len(), |(at, _)| at));
    text.push(ELLIPSIS);
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tiny_delay_is_not_rounded_to_none() {
        let status = refusal_for_now(ErrorReason::TooManyCalls, "", Duration::from_nanos(300));
        assert_eq!(retry_delay(&status), Some(Duration::from_millis(1)));
        assert_eq!(
            status
                .metadata()
                .get(PUSHBACK)
                .and_then(|it| it.to_str().ok()),
            Some("1")
        );
    }
}
