//! Addresses in the configuration. They are checked when it is read, so that the message has the line.

use std::net::SocketAddr;

use serde::de::Error;
use serde::{Deserialize as _, Deserializer};

/// An IP address with a port.
///
/// # Errors
/// When it is anything else.
pub fn ip_and_port<'de, D, T>(deserializer: D) -> Result<T, D::Error>
where
    D: Deserializer<'de>,
    T: From<SocketAddr>,
{
    let text = String::deserialize(deserializer)?;
    let address: Result<SocketAddr, _> = text.parse();
    address.map(T::from).map_err(|_| {
        D::Error::custom(format!(
            "expected an IP address with a port, such as 127.0.0.1:7200, got {text:?}"
        ))
    })
}

/// A name or an IP address with a port. The name is looked up when the node starts.
///
/// # Errors
/// When either part is missing or invalid.
pub fn host_and_port<'de, D>(deserializer: D) -> Result<Option<String>, D::Error>
where
    D: Deserializer<'de>,
{
    let text = String::deserialize(deserializer)?;
    let is_host = |host: &str| !host.is_empty() && !host.contains(char::is_whitespace);
    let has_both = text
        .rsplit_once(':')
        .is_some_and(|(host, port)| is_host(host) && port.parse::<u16>().is_ok());
    if has_both {
        return Ok(Some(text));
    }
    Err(D::Error::custom(format!(
        "expected host:port, such as 0.0.0.0:7100, got {text:?}"
    )))
}

/// Deserialises a required `host:port` setting.
///
/// # Errors
/// When either part is missing or invalid.
pub fn required_host_and_port<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<String, D::Error> {
    host_and_port(deserializer).map(Option::unwrap_or_default)
}
