//! Errors as the Connect protocol has them (<https://connectrpc.com/docs/protocol#error-end-stream>), with the stable
//! reason beside the code.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD_NO_PAD;
use hyper::header::{ALLOW, HeaderValue, RETRY_AFTER, WWW_AUTHENTICATE};
use hyper::{Response, StatusCode};
use interlock_record::saturating_u64;
use interlock_wire::{ErrorReason, refusal, retry_delay};
use prost::Message as _;
use prost_reflect::DynamicMessage;
use serde::Serialize;
use tonic::body::Body;
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

use super::answer::json;
use super::descriptors::DESCRIPTORS;

/// An error with its HTTP status.
#[derive(Debug)]
pub(super) struct HttpError {
    http: StatusCode,
    status: Status,
}

impl From<Status> for HttpError {
    fn from(status: Status) -> Self {
        let (_, http) = connect_code(status.code());
        Self {
            http: StatusCode::from_u16(http).expect("a status of the table"),
            status,
        }
    }
}

impl HttpError {
    /// There is nothing at this path.
    pub(super) fn no_method(path: &str) -> Self {
        let why = format!("there is no method at {path:?}: GET /openapi.json has all");
        Self::unacceptable(StatusCode::NOT_FOUND, why)
    }

    /// The request is none for an API of this kind.
    pub(super) fn unacceptable(http: StatusCode, why: String) -> Self {
        Self {
            http,
            status: refusal(ErrorReason::BadHttpRequest, why),
        }
    }

    pub(super) fn into_response(self) -> Response<Body> {
        let mut response = json(text(&ErrorBody::new(&self.status)));
        *response.status_mut() = self.http;
        let headers = response.headers_mut();
        match self.http {
            StatusCode::METHOD_NOT_ALLOWED => {
                headers.insert(ALLOW, HeaderValue::from_static("POST"));
            }
            StatusCode::UNAUTHORIZED => {
                headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
            }
            _ => {}
        }
        if let Some(delay) = retry_delay(&self.status) {
            let seconds = delay.as_millis().div_ceil(1_000);
            headers.insert(RETRY_AFTER, saturating_u64(seconds).into());
        }
        response
    }
}

/// The client's own deadline has passed.
pub(super) fn timed_out() -> Status {
    Status::deadline_exceeded("the client's deadline has passed")
}

/// The last line of a stream that fails. No message of a stream has a field of this name.
pub(super) fn error_line(status: &Status) -> Vec<u8> {
    text(&ErrorLine {
        error: ErrorBody::new(status),
    })
}

#[derive(Serialize)]
struct ErrorLine<'a> {
    error: ErrorBody<'a>,
}

#[derive(Serialize)]
struct ErrorBody<'a> {
    code: &'static str,
    #[serde(skip_serializing_if = "String::is_empty")]
    reason: String,
    message: &'a str,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    details: Vec<Detail>,
}

#[derive(Serialize)]
struct Detail {
    #[serde(rename = "type")]
    name: String,
    value: String,
    /// The same for people.
    #[serde(skip_serializing_if = "Option::is_none")]
    debug: Option<DynamicMessage>,
}

impl<'a> ErrorBody<'a> {
    fn new(status: &'a Status) -> Self {
        let details = tonic_types::pb::Status::decode(status.details())
            .unwrap_or_default()
            .details;
        let detail = |detail: prost_types::Any| {
            let name = detail
                .type_url
                .rsplit('/')
                .next()
                .unwrap_or_default()
                .to_owned();
            let debug = DESCRIPTORS
                .get_message_by_name(&name)
                .and_then(|message| DynamicMessage::decode(message, &*detail.value).ok());
            Detail {
                name,
                value: BASE64_STANDARD_NO_PAD.encode(detail.value),
                debug,
            }
        };

        Self {
            code: connect_code(status.code()).0,
            reason: status
                .get_details_error_info()
                .map_or_default(|info| info.reason),
            message: status.message(),
            details: details.into_iter().map(detail).collect(),
        }
    }
}

fn text(body: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(body).expect("it is text by text")
}

/// The names of all codes.
pub(super) fn connect_codes() -> Vec<&'static str> {
    (1..=16)
        .map(|code| connect_code(Code::from(code)).0)
        .collect()
}

/// The name and the HTTP status of each code (<https://connectrpc.com/docs/protocol#error-codes>).
const fn connect_code(code: Code) -> (&'static str, u16) {
    match code {
        Code::Ok | Code::Unknown => ("unknown", 500),
        Code::Cancelled => ("canceled", 499),
        Code::InvalidArgument => ("invalid_argument", 400),
        Code::DeadlineExceeded => ("deadline_exceeded", 504),
        Code::NotFound => ("not_found", 404),
        Code::AlreadyExists => ("already_exists", 409),
        Code::PermissionDenied => ("permission_denied", 403),
        Code::ResourceExhausted => ("resource_exhausted", 429),
        Code::FailedPrecondition => ("failed_precondition", 400),
        Code::Aborted => ("aborted", 409),
        Code::OutOfRange => ("out_of_range", 400),
        Code::Unimplemented => ("unimplemented", 501),
        Code::Internal => ("internal", 500),
        Code::Unavailable => ("unavailable", 503),
        Code::DataLoss => ("data_loss", 500),
        Code::Unauthenticated => ("unauthenticated", 401),
    }
}
