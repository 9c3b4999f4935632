//! The authorisation code flow with PKCE, and the renewal of ID tokens.
//!
//! Tokens come straight from the provider, and the node verifies them. This module only checks what
//! the node cannot know: that a token belongs to this sign-in.

use std::time::Duration;

use oauth2::basic::{
    BasicErrorResponse, BasicErrorResponseType, BasicRevocationErrorResponse,
    BasicTokenIntrospectionResponse, BasicTokenType,
};
use oauth2::{
    AuthUrl, AuthorizationCode, ClientId, ClientSecret, CsrfToken, EndpointNotSet, EndpointSet,
    ExtraTokenFields, PkceCodeChallenge, PkceCodeVerifier, RedirectUrl, RefreshToken,
    RequestTokenError, Scope, StandardRevocableToken, StandardTokenResponse, TokenResponse as _,
    TokenUrl,
};
use serde::{Deserialize, Serialize};

use crate::id_token::Claims;
use crate::{Error, IdToken, Provider, secure_url};

/// With the prompt `login`, how long ago the person may have authenticated.
const MAX_LOGIN_AGE_SECS: i64 = 5 * 60;

/// An application that is registered with a provider.
#[derive(Clone)]
pub struct RelyingParty {
    /// Where it is registered.
    pub provider: Provider,
    /// Its id there.
    pub client_id: String,
    /// Its secret, unless it is a public client.
    pub client_secret: Option<String>,
    /// The scopes to request besides `openid`.
    pub scopes: Vec<String>,
    /// The values of the `prompt` parameter.
    pub prompt: Vec<String>,
}

/// The secrets of a sign-in that has begun.
#[derive(Serialize, Deserialize)]
pub struct Attempt {
    state: String,
    nonce: String,
    verifier: String,
}

/// A person's sign-in at the provider.
pub struct Grant {
    provider: Provider,
    client: Client,
    refresh_token: RefreshToken,
    id_token: String,
    claims: Claims,
}

#[derive(Debug, Serialize, Deserialize)]
struct IdTokenField {
    id_token: String,
}

impl ExtraTokenFields for IdTokenField {}

type Tokens = StandardTokenResponse<IdTokenField, BasicTokenType>;
type Client<Endpoint = EndpointSet> = oauth2::Client<
    BasicErrorResponse,
    Tokens,
    BasicTokenIntrospectionResponse,
    StandardRevocableToken,
    BasicRevocationErrorResponse,
    Endpoint,
    EndpointNotSet,
    EndpointNotSet,
    EndpointNotSet,
    Endpoint,
>;

impl RelyingParty {
    /// Returns the provider's page for the browser, which will come back to `callback`.
    ///
    /// # Errors
    /// [`Error::Unavailable`] or [`Error::Unusable`].
    pub async fn begin(&self, callback: &str) -> Result<(String, Attempt), Error> {
        let client = self.client(callback).await?;
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let nonce = CsrfToken::new_random().into_secret();
        let mut request = client
            .authorize_url(CsrfToken::new_random)
            .add_scope(Scope::new("openid".to_owned()))
            .add_scopes(self.scopes.iter().cloned().map(Scope::new))
            .add_extra_param("nonce", &nonce)
            .set_pkce_challenge(challenge);
        if !self.prompt.is_empty() {
            request = request.add_extra_param("prompt", self.prompt.join(" "));
        }
        if self.requires_login() {
            // This obliges the provider to state `auth_time`.
            request = request.add_extra_param("max_age", MAX_LOGIN_AGE_SECS.to_string());
        }
        let (url, state) = request.url();
        Ok((
            url.into(),
            Attempt { state: state.into_secret(), nonce, verifier: verifier.into_secret() },
        ))
    }

    /// Exchanges the `code` with which the browser came back.
    ///
    /// # Errors
    /// Any [`Error`].
    pub async fn finish(
        &self,
        callback: &str,
        attempt: Attempt,
        code: String,
    ) -> Result<Grant, Error> {
        let client = self.client(callback).await?;
        let request = client
            .exchange_code(AuthorizationCode::new(code))
            .set_pkce_verifier(PkceCodeVerifier::new(attempt.verifier));
        let tokens = request.request_async(&self.provider).await.map_err(failure)?;
        let (id_token, claims) = id_token(&tokens)?;
        if claims.nonce != Some(attempt.nonce) {
            return Err(Error::invalid_token("its nonce belongs to another sign-in"));
        }
        // Whoever is at the browser could have removed the prompt from the URL.
        let is_recent = |at| claims.iat.saturating_sub(at) <= MAX_LOGIN_AGE_SECS;
        if self.requires_login() && !claims.auth_time.is_some_and(is_recent) {
            return Err(Error::invalid_token("the prompt `login` requires a recent auth_time"));
        }
        let refresh_token = tokens.refresh_token().cloned().ok_or_else(|| {
            let why = "the provider issued no refresh token: allow that grant, and check whether it needs the scope offline_access";
            Error::Unusable(why.to_owned())
        })?;
        Ok(Grant { provider: self.provider.clone(), client, refresh_token, id_token, claims })
    }

    fn requires_login(&self) -> bool {
        self.prompt.iter().any(|prompt| prompt == "login")
    }

    async fn client(&self, callback: &str) -> Result<Client, Error> {
        let metadata = self.provider.discover().await?;
        let client = Client::<EndpointNotSet>::new(ClientId::new(self.client_id.clone()))
            .set_auth_uri(AuthUrl::from_url(secure_url(&metadata.authorization_endpoint)?))
            .set_token_uri(TokenUrl::from_url(secure_url(&metadata.token_endpoint)?))
            .set_redirect_uri(RedirectUrl::from_url(secure_url(callback)?));
        Ok(match self.client_secret.clone() {
            Some(secret) => client.set_client_secret(ClientSecret::new(secret)),
            None => client,
        })
    }
}

/// Omits the secret.
impl std::fmt::Debug for RelyingParty {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RelyingParty").field("client_id", &self.client_id).finish_non_exhaustive()
    }
}

impl Attempt {
    /// Whether a callback with this `state` answers this attempt.
    pub fn has_state(&self, state: &str) -> bool {
        self.state == state
    }
}

impl Grant {
    /// The latest ID token.
    pub fn id_token(&self) -> &str {
        &self.id_token
    }

    /// For how long after its issue the node accepts that token.
    pub fn lifetime(&self) -> Duration {
        Duration::from_secs(
            self.claims.valid_until().saturating_sub(self.claims.iat).max(0).unsigned_abs(),
        )
    }

    /// Obtains a new ID token. Do not cancel it: a refresh token may be valid only once.
    ///
    /// # Errors
    /// After [`Error::Unavailable`], try again. After any other, the grant is useless.
    pub async fn renew(&mut self) -> Result<(), Error> {
        let request = self.client.exchange_refresh_token(&self.refresh_token);
        let tokens = request.request_async(&self.provider).await.map_err(failure)?;
        let (id_token, claims) = id_token(&tokens)?;
        if claims.sub != self.claims.sub {
            return Err(Error::invalid_token("it was renewed for another account"));
        }
        if let Some(rotated) = tokens.refresh_token() {
            self.refresh_token = rotated.clone();
        }
        (self.id_token, self.claims) = (id_token, claims);
        Ok(())
    }
}

fn id_token(tokens: &Tokens) -> Result<(String, Claims), Error> {
    let text = &tokens.extra_fields().id_token;
    Ok((text.clone(), IdToken::parse(text)?.unverified_claims()?))
}

fn failure(error: RequestTokenError<Error, BasicErrorResponse>) -> Error {
    match error {
        RequestTokenError::ServerResponse(answer) => match answer.error() {
            BasicErrorResponseType::InvalidGrant => Error::Refused(answer.to_string()),
            _ => Error::Unavailable(answer.to_string()),
        },
        RequestTokenError::Request(error) => error,
        RequestTokenError::Parse(error, _) => Error::Unavailable(error.to_string()),
        RequestTokenError::Other(why) => Error::Unavailable(why),
    }
}
