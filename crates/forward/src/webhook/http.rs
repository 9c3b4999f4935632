//! A receiver's URL, and the requests to it.

use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use hyper::header::{HOST, HeaderMap, HeaderValue};
use hyper::{Request, StatusCode, Uri};
use interlock_outbound::Proxy;
use interlock_outbound::http::{self, AddressCheck, read_body, within};
use interlock_outbound::tls::Verifier;
use rustls::pki_types::ServerName;
use sha2::{Digest as _, Sha256};

use super::address::Networks;

/// How long an attempt may take, including the connection.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);
/// A slower response body closes its connection.
const BODY_TIMEOUT: Duration = Duration::from_secs(4);
const MAX_CONNECTION_AGE: Duration = Duration::from_secs(60);
/// A longer response body closes its connection.
const MAX_RESPONSE_BYTES: usize = 64 * 1024;
const USER_AGENT: &str = concat!("interlock-forward/", env!("CARGO_PKG_VERSION"));

/// A receiver's URL. It displays without path and query, which may hold a secret.
pub(super) struct Url {
    uri: Uri,
    is_tls: bool,
    authority: String,
    networks: Networks,
}

pub(super) struct Client {
    url: Url,
    http: http::Client,
}

impl Url {
    pub(super) fn parse(text: &str, networks: Networks) -> Result<Self> {
        let expected = "expected https://HOST[:PORT]/PATH";
        let uri: Uri = text.parse().context(expected)?;
        let (is_tls, networks) = match (uri.scheme_str(), networks) {
            (Some("https"), _) => (true, networks),
            (Some("http"), Networks::Public) => {
                bail!(
                    "{expected}: http:// is only for private addresses, with allow_private_addresses"
                )
            }
            (Some("http"), _) => (false, Networks::Private),
            _ => bail!(expected),
        };
        let authority = uri.authority().context(expected)?;
        ensure!(
            !authority.as_str().contains('@'),
            "expected no user name or password"
        );
        ensure!(
            authority.port_u16().is_some() || authority.as_str() == authority.host(),
            "the port is invalid"
        );
        let host = authority.host().trim_matches(['[', ']']);
        ServerName::try_from(host).context("the host is invalid")?;
        if let Ok(address) = host.parse() {
            networks.check(address)?;
        }
        Ok(Self {
            authority: authority.to_string(),
            uri,
            is_tls,
            networks,
        })
    }

    /// Identifies the URL without revealing it.
    pub(super) fn digest(&self) -> String {
        URL_SAFE_NO_PAD.encode(Sha256::digest(self.uri.to_string()))
    }

    /// Parses the proxy for this URL.
    pub(super) fn proxy(&self, text: &str) -> Result<Proxy> {
        let proxy: Proxy = text.parse()?;
        ensure!(self.is_tls, "it has no effect without https://");
        ensure!(
            self.networks == Networks::All,
            "the receiver's address cannot be checked through a proxy: set allow_private_addresses"
        );
        Ok(proxy)
    }
}

impl Client {
    /// Trusts the certificates in `ca_pem`, or else the system's authorities.
    pub(super) fn new(url: Url, ca_pem: Option<&str>, proxy: Option<Proxy>) -> Result<Self> {
        ensure!(
            url.is_tls || ca_pem.is_none(),
            "it has no effect without https://"
        );
        let verifier = if url.is_tls {
            Verifier::new(ca_pem.map(str::as_bytes))?
        } else {
            Verifier::system()
        };
        let networks = url.networks;
        let check: AddressCheck =
            Arc::new(move |address: IpAddr| networks.check(address).map_err(|it| it.to_string()));
        let http = http::Client::new(http::Options {
            verifier,
            proxy,
            address_check: Some(check),
            user_agent: HeaderValue::from_static(USER_AGENT),
            max_connection_age: MAX_CONNECTION_AGE,
        });
        Ok(Self { url, http })
    }

    pub(super) const fn url(&self) -> &Url {
        &self.url
    }

    /// Connects, and sends no request.
    pub(super) async fn check(&self) -> Result<()> {
        Ok(within(REQUEST_TIMEOUT, self.http.check(self.url.uri.clone())).await?)
    }

    pub(super) async fn post(&self, headers: HeaderMap, body: Bytes) -> Result<StatusCode> {
        let mut request = Request::post(self.url.uri.clone())
            .header(HOST, &self.url.authority)
            .body(body)?;
        request.headers_mut().extend(headers);
        let response = within(REQUEST_TIMEOUT, self.http.send(request)).await?;
        let status = response.status();
        // The status alone is the answer. The body is read only to reuse the connection.
        let _ = within(
            BODY_TIMEOUT,
            read_body(response.into_body(), MAX_RESPONSE_BYTES),
        )
        .await;
        Ok(status)
    }
}

impl fmt::Display for Url {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}://{}",
            if self.is_tls { "https" } else { "http" },
            self.authority
        )
    }
}
