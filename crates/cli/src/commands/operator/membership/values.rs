//! What somebody types about a new member, checked as the members will check it.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use interlock_admin::manual;
use interlock_record::MemberId;
pub(super) use interlock_rules::charter::check_text as text;
use interlock_rules::charter::{Charter, MAX_TEXT_BYTES};
use jiff::Timestamp;
use jiff::tz::TimeZone;

/// An address to which the other members connect.
pub(super) fn address(text: &str) -> Result<String, String> {
    let expected = || format!("expected HOST:PORT such as node.acme.example:7100, got {text:?}");
    let (host, port) = text.rsplit_once(':').ok_or_else(expected)?;
    // The parser takes +1 too.
    let is_number = port.bytes().all(|byte| byte.is_ascii_digit());
    if !is_number || !port.parse::<u16>().is_ok_and(|port| port > 0) {
        return Err(expected());
    }
    let ip = match host
        .strip_prefix('[')
        .and_then(|host| host.strip_suffix(']'))
    {
        Some(host) => Some(IpAddr::V6(
            host.parse::<Ipv6Addr>().map_err(|_| expected())?,
        )),
        None => host.parse::<Ipv4Addr>().ok().map(IpAddr::V4),
    };
    if ip.is_some_and(|ip| ip.is_unspecified()) {
        return Err(format!(
            "expected an address to which other machines can connect, got {text:?}: to bind to this address, set `listen` in node.toml"
        ));
    }
    let is_name = |byte: u8| byte.is_ascii_alphanumeric() || b".-_".contains(&byte);
    if ip.is_none() && (host.is_empty() || !host.bytes().all(is_name))
        || text.len() > MAX_TEXT_BYTES
    {
        return Err(expected());
    }
    Ok(text.to_owned())
}

/// An address for metrics, which have no access control.
pub(super) fn loopback(text: &str) -> Result<SocketAddr, &'static str> {
    let address = text.parse::<SocketAddr>().ok();
    address
        .filter(|it| it.ip().is_loopback() && it.port() > 0)
        .ok_or("expected a loopback address such as 127.0.0.1:7600")
}

/// The name of a time zone.
pub(super) fn time_zone(text: &str) -> Result<String, &'static str> {
    let name = TimeZone::get(text)
        .ok()
        .and_then(|zone| zone.iana_name().map(str::to_owned));
    name.ok_or("expected the name of a time zone, such as Asia/Shanghai")
}

/// The name of this machine's time zone, unless it is UTC: most servers have that, wherever they lend.
pub(super) fn local_time_zone() -> Option<String> {
    let zone = TimeZone::system();
    let is_utc =
        zone.to_offset(Timestamp::MIN).is_zero() && zone.following(Timestamp::MIN).next().is_none();
    if is_utc {
        return None;
    }
    time_zone(zone.iana_name()?).ok()
}

/// The id of a member that none of the charter has.
pub(super) fn new_id(text: &str, charter: Option<&Charter>) -> Result<MemberId, String> {
    let id: MemberId = text.parse().map_err(|error| format!("{error}"))?;
    if !text.starts_with(|first: char| first.is_ascii_alphanumeric()) {
        return Err(format!(
            "expected an id that begins with a letter or a digit, got {text:?}"
        ));
    }
    if text == "default" {
        return Err("expected another id: in policies, \"default\" means everybody".to_owned());
    }
    if charter.is_some_and(|charter| charter.members.contains_key(&id)) {
        return Err(format!(
            "the charter has a member {id} already, and ids are never used again: choose another one. To give an existing member a new key or a second node, see {}",
            manual::COMMON_CHANGES
        ));
    }
    Ok(id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_is_one_to_which_others_can_connect() {
        for good in [
            "node.acme.example:7100",
            "10.0.0.1:1",
            "[2001:db8::1]:7100",
            "localhost:65535",
        ] {
            assert_eq!(address(good).as_deref(), Ok(good));
        }
        for bad in [
            "",
            "north",
            "localhost",
            "localhost:",
            ":7100",
            "h:0",
            "h:+1",
            "h:65536",
            "2001:db8::1:7100",
            "[h]:1",
            "http://h:1",
            "a b:1",
            "0.0.0.0:7100",
            "[::]:7100",
        ] {
            assert!(address(bad).is_err(), "{bad:?} must be refused");
        }
    }

    #[test]
    fn a_new_id_is_nobodys_and_names_a_directory() {
        for good in ["acme", "Acme", "1a.b_c-d"] {
            assert!(new_id(good, None).is_ok(), "{good:?}");
        }
        for bad in ["", "..", "-o", "a/b", "default", "a b"] {
            assert!(new_id(bad, None).is_err(), "{bad:?} must be refused");
        }
    }
}
