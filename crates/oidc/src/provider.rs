//! Requests to the identity provider.

use std::path::Path;
use std::pin::Pin;
use std::time::Duration;

use hyper::body::Bytes;
use hyper::header::HeaderValue;
use interlock_outbound::Proxy;
use interlock_outbound::http::{Client, Options, read_body, within};
use interlock_outbound::tls::Verifier;
use oauth2::url::{Host, Url};
use oauth2::{AsyncHttpClient, HttpRequest, HttpResponse};
use serde::Deserialize;

use crate::{Error, KeySet};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
const MAX_RESPONSE_BYTES: usize = 1 << 20;

/// An identity provider.
#[derive(Debug, Clone)]
pub struct Provider {
    issuer: String,
    client: Client,
}

/// The provider's discovery document.
#[derive(Deserialize)]
pub(crate) struct Metadata {
    issuer: String,
    jwks_uri: String,
    pub authorization_endpoint: String,
    pub token_endpoint: String,
    pub revocation_endpoint: Option<String>,
}

/// Parses a URL of the provider.
///
/// # Errors
/// [`Error::Unusable`] unless it uses HTTPS, or HTTP on loopback.
pub fn secure_url(text: &str) -> Result<Url, Error> {
    let is_secure = |url: &Url| match (url.scheme(), url.host()) {
        ("https", _) | ("http", Some(Host::Domain("localhost"))) => true,
        ("http", Some(Host::Ipv4(address))) => address.is_loopback(),
        ("http", Some(Host::Ipv6(address))) => address.is_loopback(),
        _ => false,
    };
    Url::parse(text)
        .ok()
        .filter(is_secure)
        .ok_or_else(|| Error::Unusable(format!("expected an https:// URL, got {text:?}")))
}

impl Provider {
    /// Trusts the certificates in `ca_file`, or else the system's authorities. It makes no request.
    ///
    /// # Errors
    /// [`Error::Unusable`].
    pub fn new(issuer: &str, ca_file: Option<&Path>, proxy: Option<Proxy>) -> Result<Self, Error> {
        secure_url(issuer)?;
        let verifier = if let Some(file) = ca_file {
            let unusable = |why: String| Error::Unusable(format!("{}: {why}", file.display()));
            let pem = interlock_files::read(file).map_err(|error| unusable(error.to_string()))?;
            Verifier::new(Some(pem.as_slice())).map_err(|error| unusable(error.to_string()))?
        } else {
            Verifier::system()
        };
        let client = Client::new(Options {
            verifier,
            proxy,
            address_check: None,
            user_agent: HeaderValue::from_static("interlock"),
            // Requests are rare, and a firewall may drop an idle connection silently.
            max_connection_age: Duration::ZERO,
        });
        Ok(Self {
            issuer: issuer.to_owned(),
            client,
        })
    }

    /// Fetches the signing keys from `url`, or else from the URL in the discovery document.
    ///
    /// # Errors
    /// [`Error::Unavailable`] or [`Error::Unusable`].
    pub async fn keys(&self, url: Option<&str>) -> Result<KeySet, Error> {
        KeySet::parse(&match url {
            Some(url) => self.get(url).await?,
            None => self.get(&self.discover().await?.jwks_uri).await?,
        })
    }

    pub(crate) async fn discover(&self) -> Result<Metadata, Error> {
        let url = format!(
            "{}/.well-known/openid-configuration",
            self.issuer.trim_end_matches('/')
        );
        let metadata: Metadata = serde_json::from_slice(&self.get(&url).await?)
            .map_err(|error| unavailable(&url, &error))?;
        if metadata.issuer != self.issuer {
            let expected = &self.issuer;
            let got = metadata.issuer;
            return Err(Error::Unusable(format!(
                "{url}: expected the issuer {expected:?}, got {got:?}"
            )));
        }
        Ok(metadata)
    }

    async fn get(&self, url: &str) -> Result<Vec<u8>, Error> {
        let request = hyper::Request::get(secure_url(url)?.as_str()).body(Vec::new());
        let response = self
            .call(request.map_err(|error| unavailable(url, &error))?)
            .await?;
        if !response.status().is_success() {
            return Err(unavailable(url, &response.status()));
        }
        Ok(response.into_body())
    }

    async fn send(&self, request: HttpRequest) -> Result<HttpResponse, interlock_outbound::Error> {
        let (head, body) = self
            .client
            .send(request.map(Bytes::from))
            .await?
            .into_parts();
        let body = read_body(body, MAX_RESPONSE_BYTES).await?;
        Ok(HttpResponse::from_parts(head, body.into()))
    }
}

impl<'a> AsyncHttpClient<'a> for Provider {
    type Error = Error;
    type Future = Pin<Box<dyn Future<Output = Result<HttpResponse, Error>> + Send + 'a>>;

    fn call(&'a self, request: HttpRequest) -> Self::Future {
        Box::pin(async move {
            let url = request.uri().to_string();
            let sent = within(REQUEST_TIMEOUT, self.send(request)).await;
            let response = sent.map_err(|error| unavailable(&url, &error))?;
            // These say nothing about the request, and `oauth2` hides the status from its caller.
            if matches!(response.status().as_u16(), 408 | 429 | 500..) {
                return Err(unavailable(&url, &response.status()));
            }
            Ok(response)
        })
    }
}

fn unavailable(url: &str, cause: &dyn std::fmt::Display) -> Error {
    Error::Unavailable(format!("{url}: {cause}"))
}
