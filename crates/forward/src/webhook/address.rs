//! Which IP addresses a webhook may connect to. No I/O.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use anyhow::{Result, bail};

/// The networks that a URL may resolve to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Networks {
    Public,
    /// For unencrypted HTTP.
    Private,
    All,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Class {
    Public,
    /// Loopback, and everything else that is not routed on the internet.
    Private,
    /// No receiver can be there. Cloud providers serve credentials on some of these.
    Forbidden,
}

impl Networks {
    pub(super) fn check(self, address: IpAddr) -> Result<()> {
        let class = match address {
            IpAddr::V4(address) => classify_v4(address),
            IpAddr::V6(address) => classify_v6(address),
        };
        match (class, self) {
            (Class::Forbidden, _) => {
                bail!("{address} is a link-local, metadata, multicast or reserved address")
            }
            (Class::Private, Self::Public) => {
                bail!("{address} is a private address: set allow_private_addresses to use it")
            }
            (Class::Public, Self::Private) => bail!("{address} is a public address: use https://"),
            _ => Ok(()),
        }
    }
}

fn classify_v4(address: Ipv4Addr) -> Class {
    match address.octets() {
        [0 | 224.., ..] | [169, 254, ..] | [100, 100, 100, 200] | [192, 0, 0, _] => {
            Class::Forbidden
        }
        [10 | 127, ..]
        | [100, 64..=127, ..]
        | [172, 16..=31, ..]
        | [192, 168, ..]
        | [198, 18 | 19, ..]
        | [192, 0, 2, _]
        | [198, 51, 100, _]
        | [203, 0, 113, _] => Class::Private,
        _ => Class::Public,
    }
}

fn classify_v6(address: Ipv6Addr) -> Class {
    match address.segments() {
        // IPv4-mapped, NAT64 and 6to4 addresses lead to the IPv4 address that they contain.
        [0, 0, 0, 0, 0, 0xffff, high, low]
        | [0x64, 0xff9b, 0, 0, 0, 0, high, low]
        | [0x2002, high, low, ..] => classify_v4((u32::from(high) << 16 | u32::from(low)).into()),
        [0xfd00, 0xec2, 0, 0, 0, 0, 0, 0x254] => Class::Forbidden,
        [0, 0, 0, 0, 0, 0, 0, 1]
        | [0xfc00..=0xfdff, ..]
        | [0x64, 0xff9b, 1, ..]
        | [0x2001, 0..=0x1ff | 0xdb8, ..] => Class::Private,
        [0x2000..=0x3fff, ..] => Class::Public,
        _ => Class::Forbidden,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_of_address_is_allowed_only_where_it_should_be() {
        let public = "1.1.1.1 100.128.0.1 172.32.0.1 223.0.0.1 2606:4700::1 ::ffff:1.1.1.1";
        let private = "127.0.0.1 10.0.0.1 172.16.0.1 172.31.255.255 192.168.0.1 100.64.0.1 \
                       198.19.0.1 ::1 fd12::1 ::ffff:127.0.0.1 64:ff9b::10.0.0.1 2002:a00:1:: 2001::1";
        let forbidden = "0.0.0.0 169.254.0.1 100.100.100.200 224.0.0.1 255.255.255.255 :: fe80::1 \
                         ff02::1 fd00:ec2::254 ::ffff:169.254.0.1 ::127.0.0.1";
        for (addresses, expected) in [
            (public, [true, false, true]),
            (private, [false, true, true]),
            (forbidden, [false, false, false]),
        ] {
            for text in addresses.split(' ') {
                let address = text.parse().expect(text);
                let networks = [Networks::Public, Networks::Private, Networks::All];
                assert_eq!(
                    networks.map(|it| it.check(address).is_ok()),
                    expected,
                    "{text}"
                );
            }
        }
    }
}
