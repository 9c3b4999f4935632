//! The signed-in person, and the middleware that every page is behind.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{FromRequestParts, Request, State};
use axum::http::request::Parts;
use axum::http::{Method, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Redirect, Response};
use interlock_client::v1::{self, Role};
use interlock_client::view::DegradedReason;
use interlock_client::{Client, Error};
use interlock_i18n::msg;
use interlock_report::Source;
use tonic::Code;

use crate::guard;
use crate::locale::{self, Locale};
use crate::problem::Problem;
use crate::server::App;
use crate::session::{Session, lock};

/// Marks a request that the page's script makes by itself. It does not count as activity.
const LIVE_HEADER: &str = "x-live";

/// How long a page waits for a cluster that has no leader. Look-ups need none, and other calls would
/// go from node to node until their timeout.
const LEADERLESS_TIMEOUT: Duration = Duration::from_secs(3);

/// The person behind a request, as the node described them a moment ago.
#[derive(Clone)]
#[allow(clippy::struct_excessive_bools, reason = "independent facts about the node")]
pub(crate) struct Staff {
    pub session: Arc<Session>,
    /// Calls the node with the person's token.
    pub client: Client,
    pub locale: Locale,
    /// The node's member, time and readiness.
    pub source: Source,
    pub token: v1::Token,
    pub four_eyes: bool,
    pub consent_required: bool,
    pub lookups_logged: bool,
    /// If false, everything here is from an earlier request.
    pub is_node_reachable: bool,
    /// The requested path and query, if they can be requested again.
    pub path: Option<String>,
    member_names: BTreeMap<String, String>,
}

impl Staff {
    /// Whether the person has one of these roles, or a role that includes it. This only decides what is
    /// shown: the node checks every call.
    pub(crate) fn may(&self, roles: &[Role]) -> bool {
        let subset = |role| match role {
            Role::Review => Role::Audit,
            Role::Flag => Role::Protect,
            other => other,
        };
        self.token.roles().any(|role| roles.contains(&role) || roles.contains(&subset(role)))
    }

    /// Refuses a person who has none of these roles.
    pub(crate) fn require(&self, roles: &[Role]) -> Result<(), Problem> {
        if self.may(roles) { Ok(()) } else { Err(Problem::Forbidden) }
    }

    /// A member's name in the charter, or else its id.
    pub(crate) fn member_name<'a>(&'a self, member: &'a str) -> &'a str {
        self.member_names.get(member).filter(|name| !name.is_empty()).map_or(member, String::as_str)
    }

    fn new(app: &App, session: Arc<Session>, request: &Request) -> Result<Self, Error> {
        let caller = lock(&session.caller).clone();
        let source = Source::try_from(caller.source.unwrap_or_default())?;
        let language = locale::language(app, request.headers());
        let path = request.uri().path_and_query().filter(|_| request.method() == Method::GET);
        let faults =
            [DegradedReason::NoDatabase, DegradedReason::NoLeader, DegradedReason::Diverged];
        let is_leaderless = faults.iter().any(|fault| source.readiness.reasons.contains(fault));
        Ok(Self {
            client: match path {
                Some(_) if is_leaderless => session.client.with_timeout(LEADERLESS_TIMEOUT),
                _ => session.client.clone(),
            },
            session,
            locale: Locale { language, zone: source.zone().clone() },
            source,
            token: caller.token.unwrap_or_default(),
            four_eyes: caller.four_eyes,
            consent_required: caller.consent_required,
            lookups_logged: caller.lookups_logged,
            is_node_reachable: true,
            path: path.map(ToString::to_string),
            member_names: caller.member_names,
        })
    }
}

impl<S: Sync> FromRequestParts<S> for Staff {
    type Rejection = StatusCode;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, StatusCode> {
        parts.extensions.remove().ok_or(StatusCode::UNAUTHORIZED)
    }
}

/// Finds the session, has the node check its token, and turns every failure into a page.
pub(crate) async fn admit(
    State(app): State<Arc<App>>,
    mut request: Request,
    next: Next,
) -> Response {
    let is_live = request.headers().contains_key(LIVE_HEADER);
    let sign_in = |path| {
        if is_live {
            StatusCode::UNAUTHORIZED.into_response()
        } else {
            Redirect::to(path).into_response()
        }
    };
    let Some(secret) = guard::cookie(request.headers(), &app.site.cookie) else {
        return sign_in("/sign-in");
    };
    let end = || {
        app.sessions.end(&secret);
        sign_in("/sign-in?ended")
    };
    let Some(session) = app.sessions.find(&secret) else { return end() };
    let failure = match session.client.call(&v1::GetCallerRequest {}).await {
        Ok(caller) if caller.token.is_some() => {
            *lock(&session.caller) = caller;
            None
        }
        Err(error) if error.code() != Some(Code::Unauthenticated) => Some(error),
        _ => return end(),
    };
    if !is_live {
        session.touch();
    }
    let mut staff = match Staff::new(&app, session, &request) {
        Ok(staff) => staff,
        Err(error) => return (StatusCode::BAD_GATEWAY, error.to_string()).into_response(),
    };
    if let Some(error) = failure {
        staff.is_node_reachable = !error.is_unavailable();
        return if is_live {
            StatusCode::SERVICE_UNAVAILABLE.into_response()
        } else {
            let is_lost_form = staff.path.is_none() && error.is_unavailable();
            let lost = Problem::Other(StatusCode::SERVICE_UNAVAILABLE, msg!(ui_error_not_sent));
            if is_lost_form { lost } else { Problem::Node(error) }.page(&staff)
        };
    }
    request.extensions_mut().insert(staff.clone());
    let mut response = next.run(request).await;
    match Problem::take(&mut response) {
        Some(Problem::Node(error)) if error.code() == Some(Code::Unauthenticated) => end(),
        Some(problem) if !is_live => problem.page(&staff),
        _ => response,
    }
}
