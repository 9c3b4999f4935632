//! Signing in at the company's identity provider.
//!
//! The console only passes the token on. The node verifies it, and decides the person's roles.

use std::sync::Arc;
use std::time::Instant;

use askama::Template;
use axum::extract::Query;
use axum::http::StatusCode;
use axum::http::header::{REFRESH, SET_COOKIE};
use axum::response::{AppendHeaders, IntoResponse as _, Redirect, Response};
use axum::routing::get;
use axum::{Form, Router};
use interlock_i18n::msg;
use interlock_oidc::{Attempt, Error, RelyingParty};
use serde::{Deserialize, Serialize};
use tonic::Code;

use crate::grant::{self, SignedIn};
use crate::server::App;
use crate::session::Credential;
use crate::sign_in::{Visitor, private};
use crate::{assets, filters, guard, problem};

pub(crate) const CALLBACK_PATH: &str = "/sso/callback";
/// How long a person may take at the provider.
const MAX_ATTEMPT_AGE: cookie::time::Duration = cookie::time::Duration::minutes(15);

/// A sign-in that has begun. It is kept in a cookie, so anonymous visitors use no memory here.
#[derive(Serialize, Deserialize)]
struct Pending {
    #[serde(flatten)]
    attempt: Attempt,
    next: String,
}

/// The provider's answer.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct Answer {
    state: String,
    code: Option<String>,
    error: String,
    error_description: String,
}

#[derive(Template)]
#[template(path = "sso_callback.html")]
struct Callback {
    finish: String,
}

pub(crate) fn routes() -> Router<Arc<App>> {
    Router::new()
        .route("/sso/start", get(start))
        .route(CALLBACK_PATH, get(callback).post(callback))
        .route("/sso/finish", get(finish))
}

async fn start(visitor: Visitor) -> Response {
    let app = &visitor.app;
    let Some(party) = &app.config.sso else {
        return Redirect::to("/sign-in").into_response();
    };
    let (url, attempt) = match party.begin(&callback_url(app)).await {
        Ok(begun) => begun,
        Err(error) => return failed(&visitor, &error),
    };
    let pending = Pending {
        attempt,
        next: visitor.next.clone(),
    };
    let pending = serde_urlencoded::to_string(pending).expect("all fields are strings");
    let cookie = private(app, cookie_name(app), pending).max_age(MAX_ATTEMPT_AGE);
    ([(SET_COOKIE, cookie.to_string())], Redirect::to(&url)).into_response()
}

/// Browsers send no `SameSite=Strict` cookie when they come from the provider's site, even after a
/// redirect. They do when this page continues by itself.
///
/// With `response_mode=form_post`, the provider's page posts the answer. So any site may post here,
/// and this handler must change nothing.
async fn callback(visitor: Visitor, Form(answer): Form<Answer>) -> Response {
    let query = serde_urlencoded::to_string(answer).expect("all fields are strings");
    let finish = format!("/sso/finish?{query}");
    (
        [(REFRESH, format!("0; url={finish}"))],
        visitor.render(&Callback { finish }),
    )
        .into_response()
}

async fn finish(mut visitor: Visitor, Query(answer): Query<Answer>) -> Response {
    let app = visitor.app.clone();
    let pending = guard::cookie(&visitor.headers, &cookie_name(&app))
        .and_then(|text| serde_urlencoded::from_str::<Pending>(&text).ok())
        .filter(|pending| pending.attempt.has_state(&answer.state));
    let (Some(party), Some(Pending { attempt, next })) = (&app.config.sso, pending) else {
        return visitor.refuse(StatusCode::UNAUTHORIZED, msg!(ui_sso_not_completed));
    };
    visitor.next = next;
    let response = if let Some(code) = answer.code {
        redeem(&visitor, party, attempt, code).await
    } else {
        failed(
            &visitor,
            &Error::Refused(format!(
                "{:.64}: {:.256}",
                answer.error, answer.error_description
            )),
        )
    };
    let removal = private(&app, cookie_name(&app), String::new()).removal();
    (AppendHeaders([(SET_COOKIE, removal.to_string())]), response).into_response()
}

async fn redeem(
    visitor: &Visitor,
    party: &RelyingParty,
    attempt: Attempt,
    code: String,
) -> Response {
    let app = &visitor.app;
    let address = visitor.address;
    if !app.sso_attempts.begin(address, Instant::now()) {
        return visitor.refuse_for_now();
    }

    let grant = party.finish(&callback_url(app), attempt, code).await;
    if !matches!(grant, Err(Error::Refused(_))) {
        app.sso_attempts.refund(address);
    }
    let grant = match grant {
        Ok(grant) => grant,
        Err(error) => return failed(visitor, &error),
    };

    let mut signed_in = None;
    let response = match visitor.identify(grant.id_token(), Credential::Sso).await {
        Ok(session) => {
            let client = session.client.clone();
            let ended = session.ended();
            visitor.enter(session, |secret| {
                signed_in = Some(SignedIn {
                    secret,
                    client,
                    ended,
                });
            })
        }
        Err(error) => {
            tracing::warn!(%address, %error, "the node did not accept an ID token");
            let are_groups_withheld = error.refusal().is_some_and(|it| it.are_groups_withheld);
            let (status, advice) = match error.code() {
                Some(Code::PermissionDenied) if are_groups_withheld => {
                    (StatusCode::FORBIDDEN, msg!(ui_sso_too_many_groups))
                }
                Some(Code::PermissionDenied) => (StatusCode::FORBIDDEN, msg!(ui_sso_no_role)),
                Some(Code::Unauthenticated) => (StatusCode::BAD_GATEWAY, msg!(ui_sso_not_accepted)),
                _ => (StatusCode::SERVICE_UNAVAILABLE, problem::describe(&error)),
            };
            visitor.refuse(status, advice)
        }
    };

    grant::hold(app.clone(), grant, signed_in);
    response
}

fn failed(visitor: &Visitor, error: &Error) -> Response {
    // As a string it is escaped, and it may contain the visitor's text.
    tracing::warn!(address = %visitor.address, error = error.to_string(), "a single sign-on failed");
    let (status, advice) = match error {
        Error::Unavailable(_) => (StatusCode::SERVICE_UNAVAILABLE, msg!(ui_sso_unavailable)),
        Error::Refused(_) => (StatusCode::UNAUTHORIZED, msg!(ui_sso_not_completed)),
        Error::Unusable(_) | Error::InvalidToken(_) => {
            (StatusCode::BAD_GATEWAY, msg!(ui_sso_not_accepted))
        }
    };
    visitor.refuse(status, advice)
}

fn callback_url(app: &App) -> String {
    format!("{}{CALLBACK_PATH}", app.site.url)
}

fn cookie_name(app: &App) -> String {
    format!("{}_sso", app.site.cookie)
}
