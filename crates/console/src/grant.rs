//! Renews a single sign-on while its session lasts, and then revokes its refresh token.

use std::sync::Arc;
use std::time::{Duration, Instant};

use interlock_client::{Client, v1};
use interlock_oidc::{Error, Grant};
use tokio::sync::oneshot;
use tonic::Code;

use crate::server::App;
use crate::session::SessionEnd;

/// Early renewal leaves most of a token's life for a long call, or for an outage of the provider.
const RENEWALS_PER_LIFETIME: u32 = 5;
const MIN_RENEWAL_INTERVAL: Duration = Duration::from_secs(1);
const RETRY_INTERVAL: Duration = Duration::from_secs(10);
/// How long a renewal waits for the node's opinion of the new token.
const CHECK_TIMEOUT: Duration = Duration::from_secs(5);

/// The session that a grant has started.
pub(crate) struct SignedIn {
    pub secret: String,
    /// Running imports share its token.
    pub client: Client,
    pub ended: oneshot::Receiver<SessionEnd>,
}

/// Takes over a grant in the background. One that started no session is revoked at once.
pub(crate) fn hold(app: Arc<App>, mut grant: Grant, session: Option<SignedIn>) {
    let held = app.grants.subscribe();
    tokio::spawn(async move {
        let end = match session {
            Some(session) => keep_renewed(&app, &mut grant, session).await,
            None => SessionEnd::Closed,
        };
        // Keycloak revokes all of a browser's tokens together, which would end the replacement too.
        if end != SessionEnd::Replaced
            && let Err(error) = grant.revoke().await
        {
            tracing::warn!(%error, "cannot revoke a refresh token");
        }
        drop(held);
    });
}

async fn keep_renewed(app: &App, grant: &mut Grant, session: SignedIn) -> SessionEnd {
    let SignedIn {
        secret,
        client,
        mut ended,
    } = session;
    let mut issued = Instant::now();
    let mut lifetime = grant.lifetime();
    let mut is_failing = false;

    let error = loop {
        let interval = (lifetime / RENEWALS_PER_LIFETIME).max(MIN_RENEWAL_INTERVAL);
        let wait = if is_failing {
            interval.min(RETRY_INTERVAL)
        } else {
            interval
        };
        if let Ok(end) = tokio::time::timeout(wait, &mut ended).await {
            return end.unwrap_or(SessionEnd::Closed);
        }

        let adopted = match grant.renew().await {
            Ok(Some(token)) => adopt(&client, token)
                .await
                .map_err(|error| error.to_string()),
            Ok(None) => Err("the provider issued no new ID token".to_owned()),
            // Such as a maintenance page, which says nothing about the account.
            Err(Error::Unusable(why)) => Err(why),
            Err(error @ Error::Unavailable(_)) => {
                if !std::mem::replace(&mut is_failing, true) {
                    tracing::warn!(%error, "cannot renew an ID token; retrying");
                }
                continue;
            }
            Err(error) => break error.to_string(),
        };

        is_failing = false;
        match adopted {
            Ok(()) => {
                issued = Instant::now();
                lifetime = grant.lifetime();
            }
            Err(error) if issued.elapsed() + interval >= lifetime => break error,
            Err(error) => tracing::warn!(error, "keeping the previous ID token"),
        }
    };

    tracing::info!(
        error,
        "a session ended because its ID token was not renewed"
    );
    app.sessions.end(&secret);
    ended.try_recv().unwrap_or(SessionEnd::Closed)
}

/// Gives the client a new token, unless the node finds it invalid.
async fn adopt(client: &Client, token: &str) -> Result<(), interlock_client::Error> {
    let trial = client.with_token(token)?.with_timeout(CHECK_TIMEOUT);
    match trial.call(&v1::GetCallerRequest {}).await {
        Err(error) if error.code() == Some(Code::Unauthenticated) => Err(error),
        _ => client.replace_token(token),
    }
}
