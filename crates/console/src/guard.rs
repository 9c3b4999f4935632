//! Checks and headers for every request, whether or not somebody is signed in.
//!
//! Cross-site request forgery is prevented here, for all routes at once: a request that is not GET
//! or HEAD must come from the console according to `Origin` or `Sec-Fetch-Site`, which browsers set
//! and pages cannot forge. The identity provider's callback changes nothing, and counts as a read.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use axum::extract::{Request, State};
use axum::http::header::{
    CACHE_CONTROL, CONTENT_SECURITY_POLICY, COOKIE, HOST, ORIGIN, REFERRER_POLICY,
    STRICT_TRANSPORT_SECURITY, X_CONTENT_TYPE_OPTIONS,
};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Response};
use cookie::Cookie;
use interlock_i18n::msg;

use crate::server::App;
use crate::{Transport, locale, sso};

/// Added unless the handler has set them.
const HEADERS: [(HeaderName, &str); 6] = [
    (
        CONTENT_SECURITY_POLICY,
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
         connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
    ),
    (CACHE_CONTROL, "no-store"),
    // With no-referrer, browsers would send `Origin: null`.
    (REFERRER_POLICY, "same-origin"),
    (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    (
        HeaderName::from_static("cross-origin-opener-policy"),
        "same-origin",
    ),
    (
        HeaderName::from_static("cross-origin-resource-policy"),
        "same-origin",
    ),
];

pub(crate) async fn check(State(app): State<Arc<App>>, request: Request, next: Next) -> Response {
    let headers = request.headers();
    let host = header(headers, HOST).or_else(|| request.uri().authority().map(Authority::as_str));
    let is_read = matches!(*request.method(), Method::GET | Method::HEAD)
        || request.uri().path() == sso::CALLBACK_PATH;
    let language = locale::language(&app, headers);
    let mut response = if !host.is_some_and(|host| app.site.has_host(host)) {
        (
            StatusCode::MISDIRECTED_REQUEST,
            msg!(ui_wrong_host).text(language),
        )
            .into_response()
    } else if !is_read && !is_same_origin(&app, headers) {
        (StatusCode::FORBIDDEN, msg!(ui_wrong_origin).text(language)).into_response()
    } else {
        next.run(request).await
    };
    let secure = app
        .site
        .is_secure()
        .then_some((STRICT_TRANSPORT_SECURITY, "max-age=31536000"));
    for (name, value) in HEADERS.into_iter().chain(secure) {
        response
            .headers_mut()
            .entry(name)
            .or_insert(HeaderValue::from_static(value));
    }
    response
}

fn is_same_origin(app: &App, headers: &HeaderMap) -> bool {
    match header(headers, ORIGIN) {
        // A proxy that adds `Referrer-Policy: no-referrer` makes browsers hide the origin.
        Some("null") => {
            header(headers, HeaderName::from_static("sec-fetch-site")) == Some("same-origin")
        }
        origin => origin.is_some_and(|it| app.site.has_origin(it)),
    }
}

/// The browser's address. Only the last forwarded entry is the proxy's own statement.
pub(crate) fn client_address(app: &App, peer: SocketAddr, headers: &HeaderMap) -> IpAddr {
    let forwarded = || {
        let line = headers
            .get_all("x-forwarded-for")
            .iter()
            .next_back()?
            .as_bytes();
        let entry = str::from_utf8(line.rsplit(|byte| *byte == b',').next()?)
            .ok()?
            .trim();
        // Some proxies append the client's port.
        entry
            .parse()
            .or_else(|_| entry.parse().map(|it: SocketAddr| it.ip()))
            .ok()
    };
    let forwarded = (app.config.transport == Transport::Proxy)
        .then(forwarded)
        .flatten();
    forwarded.unwrap_or(peer.ip()).to_canonical()
}

/// A request header as text.
pub(crate) fn header(headers: &HeaderMap, name: HeaderName) -> Option<&str> {
    headers.get(name)?.to_str().ok()
}

/// The value of a request's cookie.
pub(crate) fn cookie(headers: &HeaderMap, name: &str) -> Option<String> {
    let lines = headers
        .get_all(COOKIE)
        .iter()
        .map(|line| String::from_utf8_lossy(line.as_bytes()));
    lines
        .flat_map(Cookie::split_parse)
        .flatten()
        .find(|cookie| cookie.name() == name)
        .map(|cookie| cookie.value().to_owned())
}
