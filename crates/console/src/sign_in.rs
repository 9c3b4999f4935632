//! The routes that need no session: signing in and out, and choosing a language.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use askama::Template;
use axum::extract::{ConnectInfo, Path, Query, Request, State};
use axum::http::header::SET_COOKIE;
use axum::http::{HeaderMap, StatusCode};
use axum::middleware::{Next, from_fn};
use axum::response::{Html, IntoResponse as _, Redirect, Response};
use axum::routing::{get, post};
use axum::{Form, Router};
use cookie::{Cookie, CookieBuilder, SameSite};
use interlock_client::{Error, v1};
use interlock_i18n::{Language, Message, msg};
use jiff::tz::TimeZone;
use serde::Deserialize;
use tonic::Code;

use crate::locale::{self, LANGUAGE_COOKIE, Locale};
use crate::server::App;
use crate::session::{lock, secret};
use crate::{Transport, assets, filters, guard, problem};

/// How many sign-ins from one address may fail within [`ATTEMPT_WINDOW`].
const MAX_FAILURES: u32 = 10;
const ATTEMPT_WINDOW: Duration = Duration::from_secs(5 * 60);
/// Beyond this many addresses with failures, new ones share one allowance.
const MAX_ADDRESSES: usize = 10_000;
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) fn routes() -> Router<Arc<App>> {
    Router::new()
        .route("/sign-in", get(form).post(submit))
        .route("/sign-in/{link}", get(follow_link))
        .route("/sign-out", post(sign_out))
        .route("/language", post(choose_language))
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
    fn begin(&self, address: IpAddr, now: Instant) -> bool {
        let mut attempts = lock(&self.0);
        attempts.retain(|_, (since, count)| *count > 0 && now - *since < ATTEMPT_WINDOW);
        let has_room = attempts.len() < MAX_ADDRESSES || attempts.contains_key(&address);
        let address = if has_room { address } else { Ipv6Addr::UNSPECIFIED.into() };
        let (_, count) = attempts.entry(address).or_insert((now, 0));
        let is_allowed = *count < MAX_FAILURES;
        *count += u32::from(is_allowed);
        is_allowed
    }

    /// Takes back an attempt that was not a wrong guess.
    fn refund(&self, address: IpAddr) {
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
}

#[derive(Deserialize)]
struct Arrival {
    ended: Option<String>,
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

async fn form(State(app): State<Arc<App>>, headers: HeaderMap, query: Query<Arrival>) -> Response {
    let language = locale::language(&app, &headers);
    SignIn { language, has_ended: query.ended.is_some(), error: None }.respond(StatusCode::OK)
}

async fn submit(
    State(app): State<Arc<App>>,
    ConnectInfo(peer): ConnectInfo<SocketAddr>,
    headers: HeaderMap,
    Form(credentials): Form<Credentials>,
) -> Response {
    sign_in(&app, peer, &headers, credentials.token.trim()).await
}

async fn follow_link(
    State(app): State<Arc<App>>,
    ConnectInfo(peer): ConnectInfo<SocketAddr>,
    headers: HeaderMap,
    Path(link): Path<String>,
) -> Response {
    let token = lock(&app.links.0).get(&link).cloned();
    match token {
        Some(token) => sign_in(&app, peer, &headers, &token).await,
        None => Redirect::to("/sign-in?ended").into_response(),
    }
}

async fn sign_in(app: &App, peer: SocketAddr, headers: &HeaderMap, token: &str) -> Response {
    let refuse = |status, error| {
        let language = locale::language(app, headers);
        SignIn { language, has_ended: false, error: Some(error) }.respond(status)
    };
    let address = client_address(app, peer, headers);
    if !app.attempts.begin(address, Instant::now()) {
        let minutes = ATTEMPT_WINDOW.as_secs() / 60;
        return refuse(StatusCode::TOO_MANY_REQUESTS, msg!(ui_sign_in_too_many, minutes));
    }
    let identify = async {
        let client = app.node.with_token(token)?;
        let caller = client.call(&v1::GetCallerRequest {}).await?;
        Ok::<_, Error>((client, caller))
    };
    let result = if token.is_empty() { Err(Error::InvalidToken) } else { identify.await };
    if let Err(error) = &result
        && (matches!(error, Error::InvalidToken) || error.code() == Some(Code::Unauthenticated))
    {
        tracing::warn!(%address, "a sign-in failed");
        return refuse(StatusCode::UNAUTHORIZED, msg!(ui_sign_in_refused));
    }
    app.attempts.refund(address);
    let (client, caller) = match result {
        Ok(identified) => identified,
        Err(error) => {
            tracing::warn!(%error, "cannot check a token");
            return refuse(StatusCode::SERVICE_UNAVAILABLE, problem::describe(&error));
        }
    };
    // An open API would give everybody every role, and the logs would name nobody.
    let Some(token) = &caller.token else {
        return refuse(StatusCode::FORBIDDEN, msg!(ui_sign_in_open_api));
    };
    tracing::info!(%address, token = token.name, "signed in");
    end_session(app, headers);
    let cookie = private(app, app.site.cookie.clone(), app.sessions.start(client, caller));
    ([(SET_COOKIE, cookie.to_string())], Redirect::to("/")).into_response()
}

async fn sign_out(State(app): State<Arc<App>>, headers: HeaderMap) -> Response {
    end_session(&app, &headers);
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
    ([(SET_COOKIE, cookie.to_string())], Redirect::to(local_path(&choice.next))).into_response()
}

/// `path` if it cannot lead to another site, or else the start page.
fn local_path(path: &str) -> &str {
    let is_plain = path.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'\\');
    if is_plain && path.starts_with('/') && !path.starts_with("//") { path } else { "/" }
}

fn end_session(app: &App, headers: &HeaderMap) {
    if let Some(secret) = guard::cookie(headers, &app.site.cookie) {
        app.sessions.end(&secret);
    }
}

fn private(app: &App, name: String, value: String) -> CookieBuilder<'static> {
    let cookie = Cookie::build((name, value)).path("/").http_only(true);
    cookie.same_site(SameSite::Strict).secure(app.site.is_secure())
}

/// The browser's address. Only the last forwarded entry is the proxy's own statement.
fn client_address(app: &App, peer: SocketAddr, headers: &HeaderMap) -> IpAddr {
    let forwarded = || {
        let line = headers.get_all("x-forwarded-for").iter().next_back()?.to_str().ok()?;
        line.rsplit(',').next()?.trim().parse().ok()
    };
    (app.config.transport == Transport::Proxy).then(forwarded).flatten().unwrap_or(peer.ip())
}

impl SignIn {
    fn respond(&self, status: StatusCode) -> Response {
        let locale = Locale { language: self.language, zone: TimeZone::UTC };
        (status, Html(locale.render(self))).into_response()
    }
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
        assert_eq!(local_path("/queues?measure=LOCK"), "/queues?measure=LOCK");
        for path in ["//a.example", "/\\a.example", "https://a.example", "/\t/a.example", ""] {
            assert_eq!(local_path(path), "/", "{path:?}");
        }
    }
}
