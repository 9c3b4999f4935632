//! Requests to the identity provider. They follow no redirects and use no proxy.

use std::path::Path;
use std::pin::Pin;
use std::time::Duration;

use http_body_util::{BodyExt as _, Full, Limited};
use hyper::body::Bytes;
use hyper::header::{HeaderValue, USER_AGENT};
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use oauth2::url::{Host, Url};
use oauth2::{AsyncHttpClient, HttpRequest, HttpResponse};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ClientConfig, RootCertStore};
use serde::Deserialize;

use crate::{Error, KeySet};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
const MAX_RESPONSE_BYTES: usize = 1 << 20;

type Cause = Box<dyn std::error::Error + Send + Sync>;

/// An identity provider.
#[derive(Debug, Clone)]
pub struct Provider {
    issuer: String,
    client: Client<HttpsConnector<HttpConnector>, Full<Bytes>>,
}

/// The provider's discovery document.
#[derive(Deserialize)]
pub(crate) struct Metadata {
    issuer: String,
    jwks_uri: String,
    pub authorization_endpoint: String,
    pub token_endpoint: String,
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
    let url = Url::parse(text).ok().filter(is_secure);
    url.ok_or_else(|| Error::Unusable(format!("expected an https:// URL, got {text:?}")))
}

impl Provider {
    /// Trusts the authorities in `ca_file`, or else those of the system. It makes no request.
    ///
    /// # Errors
    /// [`Error::Unusable`].
    pub fn new(issuer: &str, ca_file: Option<&Path>) -> Result<Self, Error> {
        secure_url(issuer)?;
        let mut roots = RootCertStore::empty();
        if let Some(file) = ca_file {
            let unusable = |why: String| Error::Unusable(format!("{}: {why}", file.display()));
            let certificates: Vec<_> = CertificateDer::pem_file_iter(file)
                .and_then(Iterator::collect)
                .map_err(|error| unusable(error.to_string()))?;
            roots.add_parsable_certificates(certificates);
            if roots.is_empty() {
                return Err(unusable("expected certificates in PEM format".to_owned()));
            }
        } else {
            roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        }
        let tls = ClientConfig::builder().with_root_certificates(roots).with_no_client_auth();
        let connector = HttpsConnectorBuilder::new()
            .with_tls_config(tls)
            .https_or_http()
            .enable_http1()
            .build();
        // Requests are rare, and a firewall may drop an idle connection silently.
        let client =
            Client::builder(TokioExecutor::new()).pool_max_idle_per_host(0).build(connector);
        Ok(Self { issuer: issuer.to_owned(), client })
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
        let url = format!("{}/.well-known/openid-configuration", self.issuer.trim_end_matches('/'));
        let metadata: Metadata = serde_json::from_slice(&self.get(&url).await?)
            .map_err(|error| unavailable(&url, &error))?;
        if metadata.issuer != self.issuer {
            let (expected, got) = (&self.issuer, metadata.issuer);
            return Err(Error::Unusable(format!(
                "{url}: expected the issuer {expected:?}, got {got:?}"
            )));
        }
        Ok(metadata)
    }

    async fn get(&self, url: &str) -> Result<Vec<u8>, Error> {
        let request = hyper::Request::get(secure_url(url)?.as_str()).body(Vec::new());
        let response = self.call(request.map_err(|error| unavailable(url, &error))?).await?;
        if !response.status().is_success() {
            return Err(Error::Unavailable(format!("{url}: {}", response.status())));
        }
        Ok(response.into_body())
    }

    async fn send(&self, mut request: HttpRequest) -> Result<HttpResponse, Cause> {
        request.headers_mut().insert(USER_AGENT, HeaderValue::from_static("interlock"));
        let (head, body) = self.client.request(request.map(Full::from)).await?.into_parts();
        let body = Limited::new(body, MAX_RESPONSE_BYTES).collect().await?;
        Ok(HttpResponse::from_parts(head, body.to_bytes().into()))
    }
}

impl<'a> AsyncHttpClient<'a> for Provider {
    type Error = Error;
    type Future = Pin<Box<dyn Future<Output = Result<HttpResponse, Error>> + Send + 'a>>;

    fn call(&'a self, request: HttpRequest) -> Self::Future {
        Box::pin(async move {
            let url = request.uri().to_string();
            let sent = tokio::time::timeout(REQUEST_TIMEOUT, self.send(request)).await;
            sent.map_err(|error| unavailable(&url, &error))?
                .map_err(|error| unavailable(&url, &*error))
        })
    }
}

/// Names the root cause, such as a refused connection or an unknown certificate authority.
fn unavailable(url: &str, mut error: &dyn std::error::Error) -> Error {
    while let Some(source) = error.source() {
        error = source;
    }
    Error::Unavailable(format!("{url}: {error}"))
}
