//! Why a request failed, and the page that says so.

use askama::Template;
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use interlock_client::v1::DiagnosticCode;
use interlock_client::view::ErrorReason;
use interlock_client::{Error, Remark};
use interlock_i18n::{Message, msg};
use jiff::tz::TimeZone;
use tonic::Code;

use crate::layout::Section;
use crate::staff::Staff;
use crate::{filters, guard};

/// What a handler returns.
pub(crate) type Page = Result<Response, Problem>;

/// A failure that replaces the whole page. A form shows its own errors beside its fields instead.
#[derive(Debug, Clone)]
pub(crate) enum Problem {
    /// A call failed.
    Node(Error),
    /// The person's roles do not allow this.
    Forbidden,
    /// There is no such page, or the session has forgotten what it was about.
    NotFound,
    /// Anything else, with a sentence that says what to do.
    Other(StatusCode, Message),
}

#[derive(Template)]
#[template(path = "problem.html")]
struct ProblemPage {
    title: Message,
    advice: Message,
    retry: Option<String>,
}

impl Problem {
    /// A request that no page of the console sends.
    pub(crate) fn bad_request() -> Self {
        Self::Other(StatusCode::BAD_REQUEST, msg!(ui_problem_bad_request))
    }

    /// The problem behind a response: a handler's, or a plain-text rejection by the framework.
    pub(crate) fn take(response: &mut Response) -> Option<Self> {
        let status = response.status();
        let is_html = guard::header(response.headers(), CONTENT_TYPE)
            .is_some_and(|kind| kind.starts_with("text/html"));
        if is_html || !(status.is_client_error() || status.is_server_error()) {
            return None;
        }
        Some(
            response
                .extensions_mut()
                .remove()
                .unwrap_or_else(|| match status {
                    StatusCode::NOT_FOUND | StatusCode::METHOD_NOT_ALLOWED => Self::NotFound,
                    StatusCode::PAYLOAD_TOO_LARGE => {
                        Self::Other(status, msg!(ui_problem_too_large))
                    }
                    _ => Self::Other(status, msg!(ui_problem_bad_request)),
                }),
        )
    }

    pub(crate) fn page(self, staff: &Staff) -> Response {
        let status = self.status();
        let (title, advice) = match self {
            _ if status == StatusCode::FORBIDDEN => (
                msg!(ui_problem_forbidden),
                msg!(ui_problem_forbidden_advice),
            ),
            Self::Node(error) if error.is_unavailable() && !error.is_counter_failure() => {
                tracing::warn!(%error, "the node is unavailable");
                (msg!(ui_node_unreachable), describe(&error))
            }
            Self::Node(error) => (msg!(ui_problem), describe(&error)),
            Self::Other(_, advice) => (msg!(ui_problem), advice),
            Self::NotFound | Self::Forbidden => (
                msg!(ui_problem_not_found),
                msg!(ui_problem_not_found_advice),
            ),
        };
        let retry = if status.is_server_error() {
            staff.path.clone()
        } else {
            None
        };
        let page = ProblemPage {
            title,
            advice,
            retry,
        };
        (status, staff.page(Section::None, &page.title, &page)).into_response()
    }

    fn status(&self) -> StatusCode {
        match self {
            Self::Node(error) if error.is_unavailable() => StatusCode::SERVICE_UNAVAILABLE,
            Self::Node(error) => match error.reason() {
                Some(ErrorReason::MissingRole) => StatusCode::FORBIDDEN,
                _ if matches!(error.code(), None | Some(Code::Internal)) => StatusCode::BAD_GATEWAY,
                _ => StatusCode::UNPROCESSABLE_ENTITY,
            },
            Self::Forbidden => StatusCode::FORBIDDEN,
            Self::NotFound => StatusCode::NOT_FOUND,
            Self::Other(status, _) => *status,
        }
    }
}

impl From<Error> for Problem {
    fn from(error: Error) -> Self {
        Self::Node(error)
    }
}

/// The middleware in `staff` renders it, since that knows the person's language and navigation.
impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let mut response = self.status().into_response();
        response.extensions_mut().insert(self);
        response
    }
}

/// A failed call as a sentence for staff. Rare refusals include the node's own English message.
pub(crate) fn describe(error: &Error) -> Message {
    if error.reason() == Some(&ErrorReason::CounterBudgetUsed) {
        return msg!(ui_error_counter_budget);
    }
    if error.exceeds_approved_effect() {
        return msg!(ui_approval_effect_changed);
    }

    let counter = error.is_counter_failure().then(|| msg!(ui_error_counter));
    let unconfirmed =
        matches!(error, Error::Unconfirmed { .. }).then(|| msg!(ui_error_unconfirmed));
    if let Some(text) = Message::list(
        counter.into_iter().chain(unconfirmed),
        Message::verbatim(" "),
    ) {
        return text;
    }

    if error.is_unavailable() {
        return msg!(ui_error_unavailable);
    }
    let Some(refusal) = error.refusal() else {
        return msg!(ui_error_refused, reason = "", detail = error.to_string());
    };
    if refusal.code == Code::Unauthenticated {
        return msg!(ui_error_sign_in_expired);
    }
    if refusal.code == Code::Unimplemented {
        return msg!(ui_error_old_node);
    }

    // Only the node's message says which field is invalid, if no more specific code applies.
    let violation = refusal
        .diagnostic
        .as_ref()
        .filter(|it| it.code != DiagnosticCode::InvalidField);
    if let Some(message) = violation.and_then(|it| Remark::from(it).message(&TimeZone::UTC)) {
        return message.into_sentence();
    }

    let reason = refusal.reason.as_ref().map_or("", ErrorReason::name);
    msg!(ui_error_refused, reason, detail = refusal.message)
}
