//! The address of an HTTP proxy. It always comes from a setting, never from `HTTPS_PROXY`.

use std::str::FromStr;

use hyper::Uri;

use crate::Error;

/// `http://HOST:PORT`: a proxy that opens tunnels with `CONNECT`.
#[derive(Debug, Clone)]
pub struct Proxy(pub(crate) Uri);

impl FromStr for Proxy {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let uri: Uri = text.parse().map_err(|_| Error::InvalidProxy)?;
        let host = uri.host().filter(|host| !host.is_empty());
        let plain = host
            .zip(uri.port_u16())
            .map(|(host, port)| format!("http://{host}:{port}"));
        if plain.as_deref() != Some(text.trim_end_matches('/')) {
            return Err(Error::InvalidProxy);
        }
        Ok(Self(uri))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_proxy_is_a_host_and_a_port() {
        for text in ["http://p:3128", "http://p:80/", "http://[::1]:1"] {
            assert!(text.parse::<Proxy>().is_ok(), "{text}");
        }
        for text in "p:1 http://p http://:1 https://p:1 http://u:s@p:1 http://p:1/a".split(' ') {
            assert!(text.parse::<Proxy>().is_err(), "{text}");
        }
    }
}
