//! The authorisation code flow with PKCE, the renewal of ID tokens, and revocation.
//!
//! Tokens come straight from the provider, and the node verifies them. This module only checks what
//! the node cannot know: that a token belongs to this sign-in.

use std::time::Duration;

use oauth2::basic::{
    BasicErrorResponse, BasicRevocationErrorResponse, BasicTokenIntrospectionResponse,
    BasicTokenType,
};
use oauth2::{
    AccessToken, AuthUrl, AuthorizationCode, ClientId, ClientSecret, CsrfToken, EndpointNotSet,
    EndpointSet, PkceCodeChallenge, PkceCodeVerifier, RedirectUrl, RefreshToken, RequestTokenError,
    RevocationUrl, Scope, StandardRevocableToken, TokenResponse, TokenUrl,
};
use serde::{Deserialize, Serialize};

use crate::id_token::Claims;
use crate::provider::Metadata;
use crate::{Error, IdToken, Provider, secure_url};

/// With the prompt `login`, how long ago the person may have authenticated.
const MAX_LOGIN_AGE_SECS: i64 = 5 * 60;
/// The parameters of every authorisation request.
const OWN_PARAMETERS: [&str; 8] = [
    "client_id",
    "code_challenge",
    "code_challenge_method",
    "nonce",
    "redirect_uri",
    "response_type",
    "scope",
    "state",
];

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
    /// The names and values of further parameters of the authorisation request.
    pub parameters: Vec<(String, String)>,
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
    revocation_endpoint: Option<String>,
    refresh_token: RefreshToken,
    id_token: String,
    claims: Claims,
}

/// The token endpoint's answer. It leaves out the unused `expires_in` and `scope`, whose types vary
/// between providers: Entra's v1 endpoints send the number as a string.
#[derive(Debug, Serialize, Deserialize)]
struct Tokens {
    access_token: AccessToken,
    token_type: BasicTokenType,
    refresh_token: Option<RefreshToken>,
    /// A renewal may omit it (OIDC Core, 12.2).
    id_token: Option<String>,
}

impl TokenResponse for Tokens {
    type TokenType = BasicTokenType;

    fn access_token(&self) -> &AccessToken {
        &self.access_token
    }

    fn token_type(&self) -> &BasicTokenType {
        &self.token_type
    }

    fn expires_in(&self) -> Option<Duration> {
        None
    }

    fn refresh_token(&self) -> Option<&RefreshToken> {
        self.refresh_token.as_ref()
    }

    fn scopes(&self) -> Option<&Vec<Scope>> {
        None
    }
}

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
    /// Checks the further parameters.
    ///
    /// # Errors
    /// [`Error::Unusable`] if one would be sent twice, or would keep the answer from the callback.
    pub fn check_parameters(&self) -> Result<(), Error> {
        let prompts = self.prompt_parameters();
        for (name, value) in &self.parameters {
            let name = name.as_str();
            if OWN_PARAMETERS.contains(&name) || prompts.iter().any(|(own, _)| *own == name) {
                return Err(Error::Unusable(format!("the console already sends {name}")));
            }
            if name == "response_mode" && !matches!(value.as_str(), "query" | "form_post") {
                let why = format!("expected the response_mode query or form_post, got {value:?}");
                return Err(Error::Unusable(why));
            }
        }
        Ok(())
    }

    /// Returns the provider's page for the browser, which will come back to `callback`.
    ///
    /// # Errors
    /// [`Error::Unavailable`] or [`Error::Unusable`].
    pub async fn begin(&self, callback: &str) -> Result<(String, Attempt), Error> {
        let client = self.client(&self.provider.discover().await?, callback)?;
        let (challenge, verifier) = PkceCodeChallenge::new_random_sha256();
        let nonce = CsrfToken::new_random().into_secret();
        let mut request = client
            .authorize_url(CsrfToken::new_random)
            .add_scope(Scope::new("openid".to_owned()))
            .add_scopes(self.scopes.iter().cloned().map(Scope::new))
            .add_extra_param("nonce", &nonce)
            .set_pkce_challenge(challenge);
        for (name, value) in self.prompt_parameters() {
            request = request.add_extra_param(name, value);
        }
        for (name, value) in &self.parameters {
            request = request.add_extra_param(name, value);
        }
        let (url, state) = request.url();
        Ok((
            url.into(),
            Attempt {
                state: state.into_secret(),
                nonce,
                verifier: verifier.into_secret(),
            },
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
        let metadata = self.provider.discover().await?;
        let client = self.client(&metadata, callback)?;
        let request = client
            .exchange_code(AuthorizationCode::new(code))
            .set_pkce_verifier(PkceCodeVerifier::new(attempt.verifier));
        let tokens = request
            .request_async(&self.provider)
            .await
            .map_err(failure)?;

        let (id_token, claims) = id_token(&tokens)?
            .ok_or_else(|| Error::Unusable("the provider issued no ID token".to_owned()))?;
        if claims.nonce != Some(attempt.nonce) {
            return Err(Error::invalid_token("its nonce belongs to another sign-in"));
        }
        // Whoever is at the browser could have removed the prompt from the URL.
        let is_recent = claims
            .auth_time
            .is_some_and(|at| claims.iat.saturating_sub(at) <= MAX_LOGIN_AGE_SECS);

        let refresh_token = tokens.refresh_token().cloned().ok_or_else(|| {
            let why = "the provider issued no refresh token: allow that grant, and check whether it needs the scope offline_access";
            Error::Unusable(why.to_owned())
        })?;
        let grant = Grant {
            provider: self.provider.clone(),
            client,
            revocation_endpoint: metadata.revocation_endpoint,
            refresh_token,
            id_token,
            claims,
        };

        if self.requires_login() && !is_recent {
            // The reason for the refusal matters more than a failure to clean up.
            let _ = grant.revoke().await;
            return Err(Error::invalid_token(
                "the prompt `login` requires a recent auth_time",
            ));
        }
        Ok(grant)
    }

    fn prompt_parameters(&self) -> Vec<(&'static str, String)> {
        let mut parameters = Vec::new();
        if !self.prompt.is_empty() {
            parameters.push(("prompt", self.prompt.join(" ")));
        }
        if self.requires_login() {
            // This obliges the provider to state `auth_time`.
            parameters.push(("max_age", MAX_LOGIN_AGE_SECS.to_string()));
        }
        parameters
    }

    fn requires_login(&self) -> bool {
        self.prompt.iter().any(|prompt| prompt == "login")
    }

    fn client(&self, metadata: &Metadata, callback: &str) -> Result<Client, Error> {
        let client = Client::<EndpointNotSet>::new(ClientId::new(self.client_id.clone()))
            .set_auth_uri(AuthUrl::from_url(secure_url(
                &metadata.authorization_endpoint,
            )?))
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
        f.debug_struct("RelyingParty")
            .field("client_id", &self.client_id)
            .finish_non_exhaustive()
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

    /// For how long after its issue the node accepts that token. Backdating and the node's allowance
    /// for it cancel out.
    pub fn lifetime(&self) -> Duration {
        Duration::from_secs(
            self.claims
                .valid_until(0)
                .saturating_sub(self.claims.iat)
                .max(0)
                .unsigned_abs(),
        )
    }

    /// Uses the refresh token, and returns the new ID token if the provider issued one. Do not cancel
    /// it: a refresh token may be valid only once.
    ///
    /// # Errors
    /// After [`Error::Refused`] or [`Error::InvalidToken`], the grant is useless.
    pub async fn renew(&mut self) -> Result<Option<&str>, Error> {
        let request = self.client.exchange_refresh_token(&self.refresh_token);
        let tokens = request
            .request_async(&self.provider)
            .await
            .map_err(failure)?;
        if let Some(rotated) = tokens.refresh_token() {
            self.refresh_token = rotated.clone();
        }
        let renewed = id_token(&tokens)?.filter(|(text, _)| *text != self.id_token);
        let Some((id_token, claims)) = renewed else {
            return Ok(None);
        };
        if claims.sub != self.claims.sub {
            return Err(Error::invalid_token("it was renewed for another account"));
        }
        self.id_token = id_token;
        self.claims = claims;
        Ok(Some(self.id_token.as_str()))
    }

    /// Revokes the refresh token (RFC 7009), if the provider offers that.
    ///
    /// # Errors
    /// [`Error::Unusable`] unless the endpoint uses HTTPS, or the failure of the request.
    pub async fn revoke(self) -> Result<(), Error> {
        let Some(endpoint) = self.revocation_endpoint else {
            return Ok(());
        };
        let client = self
            .client
            .set_revocation_url(RevocationUrl::from_url(secure_url(&endpoint)?));
        let request = client
            .revoke_token(StandardRevocableToken::RefreshToken(self.refresh_token))
            .map_err(|error| Error::Unusable(error.to_string()))?;
        request
            .request_async(&self.provider)
            .await
            .map_err(|error| match error {
                RequestTokenError::Request(error) => error,
                other => Error::Refused(other.to_string()),
            })
    }
}

fn id_token(tokens: &Tokens) -> Result<Option<(String, Claims)>, Error> {
    let text = tokens.id_token.as_ref().filter(|text| !text.is_empty());
    let Some(text) = text else { return Ok(None) };
    Ok(Some((
        text.clone(),
        IdToken::parse(text)?.unverified_claims()?,
    )))
}

/// [`Provider`] reports transport errors and the HTTP statuses of an outage. Every other error code is
/// a refusal unless it says otherwise, because providers disagree on the code for a revoked token.
fn failure(error: RequestTokenError<Error, BasicErrorResponse>) -> Error {
    let unusable = |why: String| Error::Unusable(format!("the token endpoint's answer: {why}"));
    match error {
        RequestTokenError::ServerResponse(answer) => match answer.error().to_string().as_str() {
            "temporarily_unavailable" | "server_error" => Error::Unavailable(answer.to_string()),
            "invalid_client" | "unauthorized_client" => unusable(answer.to_string()),
            _ => Error::Refused(answer.to_string()),
        },
        RequestTokenError::Request(error) => error,
        RequestTokenError::Parse(error, _) => unusable(error.to_string()),
        RequestTokenError::Other(why) => unusable(why),
    }
}
