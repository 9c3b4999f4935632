//! The signed-in person, and the middleware that every page is behind.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{ConnectInfo, FromRequestParts, Request, State};
use axum::http::header::REFERER;
use axum::http::request::Parts;
use axum::http::{HeaderValue, Method, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Redirect, Response};
use interlock_client::v1::{self, Role};
use interlock_client::view::DegradedReason;
use interlock_client::{Client, Country, Error, Rpc};
use interlock_i18n::{Message, msg};
use interlock_report::Source;
use tokio::sync::MutexGuard;
use tonic::Code;

use crate::locale::{self, Locale};
use crate::problem::Problem;
use crate::server::App;
use crate::session::{Credential, Session, lock};
use crate::sign_in::after_end;
use crate::{guard, words};

/// Marks a request that the page's script makes by itself. Only the value `active` counts as activity.
const LIVE_HEADER: &str = "x-live";
/// Tells the script which limit is about to end the session.
const LIMIT_HEADER: &str = "x-session-limit";

/// How long a page waits for a cluster that has no leader. Look-ups need none, and other calls would
/// go from node to node until their timeout.
const LEADERLESS_TIMEOUT: Duration = Duration::from_secs(3);

/// The person behind a request, as the node described them a moment ago.
#[derive(Clone)]
#[allow(
    clippy::struct_excessive_bools,
    reason = "independent facts about the node"
)]
pub(crate) struct Staff {
    pub session: Arc<Session>,
    /// Calls the node with the person's token.
    pub client: Client,
    pub locale: Locale,
    /// The node's member, time and readiness.
    pub source: Source,
    pub token: v1::Token,
    pub four_eyes: bool,
    pub uses_counter: bool,
    pub consent_required: bool,
    /// The country of identity numbers and phones that name none.
    pub country: Country,
    /// If false, everything here is from an earlier request.
    pub is_node_reachable: bool,
    /// The requested path and query, if they can be requested again.
    pub path: Option<String>,
    /// Otherwise the page of the form that was sent.
    pub form_path: Option<String>,
    pub app: Arc<App>,
    member_names: BTreeMap<String, String>,
}

impl Staff {
    /// Makes the call if there is a request, and otherwise returns an empty response.
    pub(crate) async fn call_optional<Q: Rpc<Response: Default>>(
        &self,
        request: Option<Q>,
    ) -> Result<Q::Response, Error> {
        let Some(request) = request else {
            return Ok(Q::Response::default());
        };
        self.client.call(&request).await
    }

    /// Held from a form's check until its write has finished, so that two simultaneous answers to one item
    /// do not both wait for approval: the API accepts a second request. One lock covers all items, because
    /// a loan has an item under each of its documents.
    ///
    /// Without four eyes no answer waits, and the node itself refuses a second answer.
    pub(crate) async fn take_turn(&self) -> Option<MutexGuard<'_, ()>> {
        if self.four_eyes {
            Some(self.app.submit_lock.lock().await)
        } else {
            None
        }
    }

    /// Whether the person has one of these roles, or a role that includes it. This only decides what is
    /// shown: the node checks every call.
    pub(crate) fn may(&self, roles: &[Role]) -> bool {
        let subset = |role| match role {
            Role::Review => Role::Audit,
            Role::Flag => Role::Protect,
            other => other,
        };
        self.token
            .roles()
            .any(|role| roles.contains(&role) || roles.contains(&subset(role)))
    }

    /// The person, as requests and the work list name them.
    pub(crate) fn name(&self) -> &str {
        match self.token.person.as_str() {
            "" => &self.token.name,
            person => person,
        }
    }

    /// Refuses a person who has none of these roles.
    pub(crate) fn require(&self, roles: &[Role]) -> Result<(), Problem> {
        if self.may(roles) {
            Ok(())
        } else {
            Err(Problem::Forbidden)
        }
    }

    /// The id of the member with this name, or else the name.
    pub(crate) fn member_id<'a>(&'a self, name: &'a str) -> &'a str {
        self.member_names
            .iter()
            .find(|(_, it)| !name.is_empty() && *it == name)
            .map_or(name, |(id, _)| id)
    }

    /// A member's name in the charter, or else its id.
    pub(crate) fn member_name<'a>(&'a self, member: &'a str) -> &'a str {
        self.member_names
            .get(member)
            .filter(|name| !name.is_empty())
            .map_or(member, String::as_str)
    }

    /// An enumeration of members, or `None` if there are none.
    pub(crate) fn member_names(&self, members: &[String]) -> Option<Message> {
        words::items(
            members
                .iter()
                .map(|it| Message::verbatim(self.member_name(it))),
        )
    }

    /// Who sees the applications and loans that this member shares.
    pub(crate) fn sharing(&self) -> Message {
        if self.uses_counter {
            msg!(ui_sharing_counter)
        } else {
            msg!(ui_sharing_none)
        }
    }

    fn new(app: &Arc<App>, session: Arc<Session>, request: &Request) -> Result<Self, Error> {
        let caller = lock(&session.caller).clone();
        let source = Source::try_from(caller.source.unwrap_or_default())?;
        let country = caller
            .country
            .parse()
            .map_err(|error| Error::InvalidResponse(format!("country: {error}")))?;
        let language = locale::language(app, request.headers());
        let is_get = request.method() == Method::GET;
        let path = if is_get {
            request.uri().path_and_query()
        } else {
            None
        };

        let faults = [
            DegradedReason::NoDatabase,
            DegradedReason::NoLeader,
            DegradedReason::Diverged,
        ];
        let is_leaderless = faults
            .iter()
            .any(|fault| source.readiness.reasons.contains(fault));

        Ok(Self {
            client: match path {
                Some(_) if is_leaderless => session.client.with_timeout(LEADERLESS_TIMEOUT),
                _ => session.client.clone(),
            },
            session,
            locale: Locale {
                language,
                zone: source.zone().clone(),
            },
            source,
            token: caller.token.unwrap_or_default(),
            four_eyes: caller.four_eyes,
            uses_counter: caller.uses_counter,
            consent_required: caller.consent_required,
            country,
            is_node_reachable: true,
            path: path.map(ToString::to_string),
            form_path: if is_get { None } else { page_of(request) },
            app: app.clone(),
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
    ConnectInfo(peer): ConnectInfo<SocketAddr>,
    mut request: Request,
    next: Next,
) -> Response {
    let is_live = request.headers().contains_key(LIVE_HEADER);
    let sign_in = |path: &str| {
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
    let address = guard::client_address(&app, peer, request.headers());
    let Some(session) = app.sessions.find(&secret, address) else {
        return sign_in(&after_end(&page_of(&request).unwrap_or_default()));
    };

    // The next renewal either replaces a refused ID token or ends the session.
    let is_renewable = session.credential == Credential::Sso;
    let failure = match session.client.call(&v1::GetCallerRequest {}).await {
        Ok(caller) if caller.token.is_some() => {
            *lock(&session.caller) = caller;
            None
        }
        // The person has lost their last role.
        Err(error) if error.code() == Some(Code::PermissionDenied) => return end(),
        Err(error) if is_renewable || !is_unauthenticated(&error) => Some(error),
        _ => return end(),
    };
    if request
        .headers()
        .get(LIVE_HEADER)
        .is_none_or(|value| value == "active")
    {
        session.touch();
    }

    let mut staff = match Staff::new(&app, session, &request) {
        Ok(staff) => staff,
        Err(error) => return (StatusCode::BAD_GATEWAY, error.to_string()).into_response(),
    };

    let unavailable = |advice| Problem::Other(StatusCode::SERVICE_UNAVAILABLE, advice);
    let mut response = if let Some(error) = failure {
        staff.is_node_reachable = !error.is_unavailable();
        if is_live {
            StatusCode::SERVICE_UNAVAILABLE.into_response()
        } else if is_unauthenticated(&error) {
            tracing::warn!(%error, "the node did not accept an ID token");
            unavailable(msg!(ui_sso_unconfirmed)).into_response()
        } else if staff.path.is_none() && error.is_unavailable() {
            unavailable(msg!(ui_error_not_sent)).into_response()
        } else {
            Problem::Node(error).into_response()
        }
    } else {
        request.extensions_mut().insert(staff.clone());
        next.run(request).await
    };

    if let Some(limit) = app.sessions.nearing_limit(&staff.session) {
        response
            .headers_mut()
            .insert(LIMIT_HEADER, HeaderValue::from_static(limit));
    }
    match Problem::take(&mut response) {
        Some(Problem::Node(error)) if is_unauthenticated(&error) && !is_renewable => end(),
        Some(problem) if !is_live => problem.page(&staff),
        _ => response,
    }
}

fn is_unauthenticated(error: &Error) -> bool {
    error.code() == Some(Code::Unauthenticated)
}

/// The page that a request opens, or on which its form was.
fn page_of(request: &Request) -> Option<String> {
    let uri = match *request.method() {
        Method::GET => request.uri().clone(),
        _ => guard::header(request.headers(), REFERER)?.parse().ok()?,
    };
    uri.path_and_query().map(ToString::to_string)
}
