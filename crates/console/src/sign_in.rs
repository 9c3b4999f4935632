//! The routes that need no session: signing in and out, and choosing a language.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use askama::Template;
use axum::extract::{ConnectInfo, FromRequestParts, Path, Query, Request, State};
use axum::http::header::SET_COOKIE;
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode};
use axum::middleware::{Next, from_fn};
use axum::response::{Html, IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use axum::{Form, RequestPartsExt as _, Router};
use cookie::{Cookie, CookieBuilder, SameSite};
use interlock_client::{Error, v1};
use interlock_i18n::{Language, Message, msg};
use jiff::tz::TimeZone;
use serde::Deserialize;
use tonic::Code;

use crate::locale::{self, LANGUAGE_COOKIE, Locale};
use crate::server::App;
use crate::session::{Credential, Session, lock, secret};
use crate::{assets, filters, guard, problem, sso};

/// How many sign-ins from one address may fail within [`ATTEMPT_WINDOW`].
const MAX_FAILURES: u32 = 10;
const ATTEMPT_WINDOW: Duration = Duration::from_mins(5);
/// Beyond this many addresses with failures, new ones share one allowance.
const MAX_ADDRESSES: usize = 10_000;
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) fn routes() -> Router<Arc<App>> {
    Router::new()
        .route("/sign-in", get(form).post(submit))
        .route("/sign-in/{link}", get(follow_link))
        .route("/sign-out", post(sign_out))
        .route("/language", post(choose_language))
        .merge(sso::routes())
        .layer(from_fn(within_deadline))
}

/// Keeps a client without a session from holding a connection by sending its form slowly.
async fn within_deadline(request: Request, next: Next) -> Response {
    let response = tokio::time::timeout(REQUEST_TIMEOUT, next.run(request)).await;
    response.unwrap_or_else(|_| StatusCode::REQUEST_TIMEOUT.into_response())
}

/// The tokens behind sign-in links.
#[derive(Default)]
pub(crate) struct Links(Mutex<HashMap<String, String>>);

impl Links {
    pub(crate) fn add(&self, token: &str) -> String {
        let link = secret();
        lock(&self.0).insert(link.clone(), token.to_owned());
        link
    }
}

/// For each address: when its window began, and its failed or running attempts since.
#[derive(Default)]
pub(crate) struct Attempts(Mutex<HashMap<IpAddr, (Instant, u32)>>);

impl Attempts {
    /// Counts an attempt before it is made, so that parallel ones cannot exceed the limit.
    pub(crate) fn begin(&self, address: IpAddr, now: Instant) -> bool {
        let mut attempts = lock(&self.0);
        attempts.retain(|_, (since, count)| *count > 0 && now - *since < ATTEMPT_WINDOW);
        let has_room = attempts.len() < MAX_ADDRESSES || attempts.contains_key(&address);
        let address = if has_room {
            address
        } else {
            Ipv6Addr::UNSPECIFIED.into()
        };
        let (_, count) = attempts.entry(address).or_insert((now, 0));
        let is_allowed = *count < MAX_FAILURES;
        *count += u32::from(is_allowed);
        is_allowed
    }

    /// Takes back an attempt that was not a wrong guess.
    pub(crate) fn refund(&self, address: IpAddr) {
        if let Some((_, count)) = lock(&self.0).get_mut(&address) {
            *count = count.saturating_sub(1);
        }
    }
}

#[derive(Template)]
#[template(path = "sign_in.html")]
struct SignIn {
    language: Language,
    has_ended: bool,
    error: Option<Message>,
    path: String,
    sso_path: Option<String>,
}

#[derive(Deserialize)]
struct Arrival {
    ended: Option<String>,
    #[serde(default)]
    next: String,
}

#[derive(Deserialize)]
struct Credentials {
    token: String,
}

#[derive(Deserialize)]
struct LanguageChoice {
    language: String,
    next: String,
}

/// A browser that is signing in.
pub(crate) struct Visitor {
    pub app: Arc<App>,
    pub address: IpAddr,
    pub headers: HeaderMap,
    /// The page to return to.
    pub next: String,
}

impl FromRequestParts<Arc<App>> for Visitor {
    type Rejection = Response;

    async fn from_request_parts(parts: &mut Parts, app: &Arc<App>) -> Result<Self, Response> {
        let ConnectInfo(peer) = parts.extract().await.map_err(IntoResponse::into_response)?;
        let Query(Arrival { next, .. }) =
            parts.extract().await.map_err(IntoResponse::into_response)?;
        let address = guard::client_address(app, peer, &parts.headers);
        Ok(Self {
            app: app.clone(),
            address,
            headers: parts.headers.clone(),
            next,
        })
    }
}

impl Visitor {
    /// Asks the node whom a token belongs to.
    pub(crate) async fn identify(
        &self,
        token: &str,
        credential: Credential,
    ) -> Result<Session, Error> {
        if token.is_empty() {
            return Err(Error::InvalidToken);
        }
        let client = self.app.node.with_token(token)?;
        let caller = client.call(&v1::GetCallerRequest {}).await?;
        Ok(Session::new(client, caller, credential, self.address))
    }

    /// Starts the session in this browser, and passes its secret to `started`.
    pub(crate) fn enter(&self, session: Session, started: impl FnOnce(String)) -> Response {
        let Self {
            app,
            address,
            headers,
            next,
        } = self;
        // A node of 0.6.0 may use no tokens, and then accepts any text as one.
        let Some(token) = lock(&session.caller).token.clone() else {
            return self.refuse(StatusCode::FORBIDDEN, msg!(ui_sign_in_refused));
        };
        // A backend's writes need no second person, and most are not audited.
        if token.backend {
            return self.refuse(StatusCode::FORBIDDEN, msg!(ui_sign_in_backend));
        }
        tracing::info!(%address, token = token.name, "signed in");
        let previous = guard::cookie(headers, &app.site.cookie);
        let is_resumed = previous.is_some_and(|previous| app.sessions.resume(&previous, &session));
        let secret = app.sessions.start(session);
        let cookie = private(app, app.site.cookie.clone(), secret.clone());
        started(secret);
        let next = if is_resumed { local_path(next) } else { "/" };
        ([(SET_COOKIE, cookie.to_string())], Redirect::to(next)).into_response()
    }

    /// The sign-in page with an error.
    pub(crate) fn refuse(&self, status: StatusCode, error: Message) -> Response {
        (
            status,
            self.render(&SignIn {
                error: Some(error),
                ..self.form()
            }),
        )
            .into_response()
    }

    pub(crate) fn refuse_for_now(&self) -> Response {
        let minutes = ATTEMPT_WINDOW.as_secs() / 60;
        self.refuse(
            StatusCode::TOO_MANY_REQUESTS,
            msg!(ui_sign_in_too_many, minutes),
        )
    }

    pub(crate) fn render(&self, page: &impl Template) -> Html<String> {
        let language = locale::language(&self.app, &self.headers);
        Html(
            Locale {
                language,
                zone: TimeZone::UTC,
            }
            .render(page),
        )
    }

    fn form(&self) -> SignIn {
        SignIn {
            language: locale::language(&self.app, &self.headers),
            has_ended: false,
            error: None,
            path: returning_to("/sign-in", &self.next),
            sso_path: self
                .app
                .config
                .sso
                .as_ref()
                .map(|_| returning_to("/sso/start", &self.next)),
        }
    }
}

/// The sign-in page for a session that ended on the page `next`.
pub(crate) fn after_end(next: &str) -> String {
    returning_to("/sign-in?ended", next)
}

fn returning_to(path: &str, next: &str) -> String {
    if local_path(next) == "/" {
        return path.to_owned();
    }
    let query = serde_urlencoded::to_string([("next", next)]).expect("strings can be encoded");
    format!(
        "{path}{}{query}",
        if path.contains('?') { '&' } else { '?' }
    )
}

async fn form(visitor: Visitor, query: Query<Arrival>) -> Html<String> {
    visitor.render(&SignIn {
        has_ended: query.ended.is_some(),
        ..visitor.form()
    })
}

async fn submit(visitor: Visitor, Form(credentials): Form<Credentials>) -> Response {
    sign_in(&visitor, credentials.token.trim()).await
}

async fn follow_link(visitor: Visitor, Path(link): Path<String>) -> Response {
    let token = lock(&visitor.app.links.0).get(&link).cloned();
    match token {
        Some(token) => sign_in(&visitor, &token).await,
        None => Redirect::to("/sign-in?ended").into_response(),
    }
}

async fn sign_in(visitor: &Visitor, token: &str) -> Response {
    let attempts = &visitor.app.attempts;
    let address = visitor.address;
    if !attempts.begin(address, Instant::now()) {
        return visitor.refuse_for_now();
    }
    let result = visitor.identify(token, Credential::Token).await;
    if let Err(error) = &result
        && (matches!(error, Error::InvalidToken) || error.code() == Some(Code::Unauthenticated))
    {
        tracing::warn!(%address, "a sign-in failed");
        return visitor.refuse(StatusCode::UNAUTHORIZED, msg!(ui_sign_in_refused));
    }
    attempts.refund(address);
    match result {
        Ok(session) => visitor.enter(session, drop),
        Err(error) => {
            tracing::warn!(%error, "cannot check a token");
            visitor.refuse(StatusCode::SERVICE_UNAVAILABLE, problem::describe(&error))
        }
    }
}

async fn sign_out(State(app): State<Arc<App>>, headers: HeaderMap) -> Response {
    if let Some(secret) = guard::cookie(&headers, &app.site.cookie) {
        app.sessions.end(&secret);
    }
    let cookie = private(&app, app.site.cookie.clone(), String::new()).removal();
    ([(SET_COOKIE, cookie.to_string())], Redirect::to("/sign-in")).into_response()
}

async fn choose_language(
    State(app): State<Arc<App>>,
    Form(choice): Form<LanguageChoice>,
) -> Response {
    let Ok(language) = choice.language.parse::<Language>() else {
        return StatusCode::BAD_REQUEST.into_response();
    };
    let cookie = private(&app, LANGUAGE_COOKIE.to_owned(), language.code().to_owned()).permanent();
    (
        [(SET_COOKIE, cookie.to_string())],
        Redirect::to(local_path(&choice.next)),
    )
        .into_response()
}

/// `path` if it cannot lead to another site, or else the start page.
pub(crate) fn local_path(path: &str) -> &str {
    let is_plain = path
        .bytes()
        .all(|byte| byte.is_ascii_graphic() && byte != b'\\');
    if is_plain && path.starts_with('/') && !path.starts_with("//") {
        path
    } else {
        "/"
    }
}

pub(crate) fn private(app: &App, name: String, value: String) -> CookieBuilder<'static> {
    Cookie::build((name, value))
        .path("/")
        .http_only(true)
        .same_site(SameSite::Strict)
        .secure(app.site.is_secure())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failures_are_limited_per_address_and_window() {
        let (attempts, now) = (Attempts::default(), Instant::now());
        let [one, other] = [1, 2].map(|host| IpAddr::from([127, 0, 0, host]));
        for _ in 0..MAX_FAILURES {
            assert!(attempts.begin(one, now));
            attempts.refund(one);
            assert!(attempts.begin(one, now));
        }
        assert!(!attempts.begin(one, now) && attempts.begin(other, now));
        assert!(attempts.begin(one, now + ATTEMPT_WINDOW));
    }

    #[test]
    fn a_change_of_language_stays_on_the_site() {
        assert_eq!(local_path("/work?measure=LOCK"), "/work?measure=LOCK");
        for path in [
            "//a.example",
            "/\\a.example",
            "https://a.example",
            "/\t/a.example",
            "",
        ] {
            assert_eq!(local_path(path), "/", "{path:?}");
        }
    }
}
