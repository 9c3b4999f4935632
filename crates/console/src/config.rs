//! Where the console listens, and under which origin browsers reach it.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use axum::http::Uri;
use interlock_i18n::Language;
use interlock_oidc::RelyingParty;

use crate::Error;

/// The console's settings.
#[derive(Debug, Clone)]
pub struct Config {
    /// The address to listen on.
    pub listen: SocketAddr,
    /// The URL that people open, without a path. Required unless `listen` is on loopback.
    pub public_url: Option<String>,
    /// How connections are encrypted.
    pub transport: Transport,
    /// How long a session lasts without activity.
    pub idle_timeout: Duration,
    /// The language until a person chooses one. Default: the browser's.
    pub language: Option<Language>,
    /// The console's registration with the company's identity provider. Default: tokens only.
    pub sso: Option<RelyingParty>,
}

/// How connections from browsers are encrypted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Transport {
    /// Not at all, which is allowed only on loopback.
    Plain,
    /// By the console. It reads the PEM files again every minute.
    Tls {
        /// The certificate chain.
        certificate: PathBuf,
        /// Its private key.
        key: PathBuf,
    },
    /// By a reverse proxy that passes `Host` on and sets `X-Forwarded-For`.
    Proxy,
}

impl Config {
    /// Plain HTTP on `listen`, with sessions that end after 15 idle minutes.
    pub const fn new(listen: SocketAddr) -> Self {
        Self {
            listen,
            public_url: None,
            transport: Transport::Plain,
            idle_timeout: Duration::from_mins(15),
            language: None,
            sso: None,
        }
    }

    /// The site, given the port that is actually bound.
    pub(crate) fn site(&self, port: u16) -> Result<Site, Error> {
        let is_loopback = self.listen.ip().is_loopback();
        let is_secure = self.transport != Transport::Plain;
        let (scheme, default_port) = if is_secure {
            ("https", ":443")
        } else {
            ("http", ":80")
        };
        if !is_loopback && !is_secure {
            return Err(Error::Unencrypted(self.listen));
        }

        let hosts = match &self.public_url {
            Some(url) => vec![host_of(url, scheme)?],
            None if is_loopback && self.transport != Transport::Proxy => {
                vec![
                    SocketAddr::new(self.listen.ip(), port).to_string(),
                    format!("localhost:{port}"),
                ]
            }
            None => return Err(Error::NoPublicUrl),
        };
        let hosts = hosts
            .iter()
            .map(|host| host.trim_end_matches(default_port).to_owned());
        let hosts: Vec<String> = hosts.collect();

        // Cookies ignore ports, so two consoles on one host need different names.
        let port = hosts[0]
            .rsplit_once(':')
            .and_then(|(_, port)| port.parse::<u16>().ok());
        let cookie = format!(
            "{}interlock_session{}",
            if is_secure { "__Host-" } else { "" },
            port.map_or_default(|port| format!("_{port}"))
        );

        Ok(Site {
            url: format!("{scheme}://{}", hosts[0]),
            scheme,
            default_port,
            hosts,
            cookie,
        })
    }
}

fn host_of(url: &str, scheme: &'static str) -> Result<String, Error> {
    let uri = url.parse::<Uri>().ok().filter(|uri| {
        uri.scheme_str() == Some(scheme) && uri.path() == "/" && uri.query().is_none()
    });
    let host = uri.and_then(|uri| Some(uri.authority()?.as_str().to_ascii_lowercase()));
    host.filter(|host| !host.contains('@'))
        .ok_or_else(|| Error::InvalidPublicUrl {
            url: url.to_owned(),
            scheme,
        })
}

/// The origins under which the console answers.
#[derive(Debug)]
pub(crate) struct Site {
    pub url: String,
    /// The name of the session cookie.
    pub cookie: String,
    scheme: &'static str,
    default_port: &'static str,
    hosts: Vec<String>,
}

impl Site {
    pub(crate) fn is_secure(&self) -> bool {
        self.scheme == "https"
    }

    pub(crate) fn has_host(&self, host: &str) -> bool {
        let host = host.trim_end_matches(self.default_port);
        self.hosts.iter().any(|own| own.eq_ignore_ascii_case(host))
    }

    pub(crate) fn has_origin(&self, origin: &str) -> bool {
        origin
            .split_once("://")
            .is_some_and(|(scheme, host)| scheme == self.scheme && self.has_host(host))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn site(listen: &str, transport: Transport, url: Option<&str>) -> Result<Site, Error> {
        let config = Config::new(listen.parse().expect("an address"));
        Config {
            transport,
            public_url: url.map(str::to_owned),
            ..config
        }
        .site(7300)
    }

    #[test]
    fn only_loopback_may_be_unencrypted() {
        for url in [
            None,
            Some("http://console.example"),
            Some("https://console.example"),
        ] {
            let refused = site("0.0.0.0:7300", Transport::Plain, url);
            assert!(matches!(refused, Err(Error::Unencrypted(_))), "{url:?}");
        }
        let own = site("[::1]:0", Transport::Plain, None).expect("loopback");
        assert_eq!(own.url, "http://[::1]:7300");
        assert!(own.has_host("LOCALHOST:7300") && !own.has_host("localhost:7301"));
    }

    #[test]
    fn a_proxy_needs_an_https_origin() {
        let proxied = |url| site("127.0.0.1:7300", Transport::Proxy, url);
        assert!(matches!(proxied(None), Err(Error::NoPublicUrl)));
        for url in [
            "http://a.example",
            "https://a.example/x",
            "a.example",
            "https://u@a.example",
        ] {
            assert!(
                matches!(proxied(Some(url)), Err(Error::InvalidPublicUrl { .. })),
                "{url}"
            );
        }
        let own = proxied(Some("https://A.example:443/")).expect("an origin");
        assert_eq!(
            (&*own.url, &*own.cookie),
            ("https://a.example", "__Host-interlock_session")
        );
        assert!(own.has_origin("https://a.example") && own.has_host("a.example:443"));
        for origin in [
            "null",
            "http://a.example",
            "https://a.example:8443",
            "https://a.example.x",
        ] {
            assert!(!own.has_origin(origin), "{origin}");
        }
    }
}
