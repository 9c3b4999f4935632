//! What ends by itself: the certificate of the API's address, and tokens.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use interlock_i18n::{Message, msg};
use interlock_node::certificate_end;
use interlock_node::protection::expiry_notice;
use interlock_record::Span;
use interlock_wire::v1;

use super::finding::{Finding, see};
use super::site::{Site, word};
use crate::clock::now;
use crate::manual;
use crate::times::{LocalTime, time};
use crate::token::role_names;
use crate::wording::quoted;

const DAY: i64 = Span::from_days(1).micros();

pub(super) fn check_certificate(site: &Site<'_>, findings: &mut Vec<Finding>) {
    let Some(file) = &site.config.api.certificate else {
        return;
    };
    // What is wrong with the file itself is named with the other files.
    let Ok(end) = certificate_end(file).map(LocalTime) else {
        return;
    };
    let now = now();
    if now < expiry_notice(end.0) {
        return;
    }
    let name = quoted(file);
    let fix = msg!(
        doctor_certificate_fix,
        file = name,
        see = see(manual::WHO_MAY_CALL)
    );
    findings.push(if end.0 <= now {
        Finding::wrong(
            "API_CERTIFICATE",
            msg!(doctor_certificate_expired, file = name, time = end),
            msg!(doctor_certificate_expired_why),
            fix,
        )
    } else {
        Finding::warning(
            "API_CERTIFICATE",
            msg!(doctor_certificate_expiring, file = name, time = end),
            msg!(doctor_certificate_expiring_why),
            fix,
        )
    });
}

/// The warnings about the tokens that the node has named as expired or expiring.
pub(super) fn tokens(site: &Site<'_>, all: &[v1::Token], named: &[String]) -> Vec<Finding> {
    let names: BTreeSet<&str> = all.iter().map(|token| token.name.as_str()).collect();
    let warning = |token: &v1::Token| {
        let end = time(token.expires_at)?;
        let name = &token.name;
        let revoke = site.ask(&format!("token revoke {}", word(name)));
        Some(if end.0 <= now() {
            Finding::warning(
                "TOKEN",
                msg!(doctor_token_expired, name, time = end),
                msg!(doctor_token_expired_why),
                Message::verbatim(format!("{revoke}\n{}", site.ask(&create(token, name)))),
            )
        } else {
            let next = free_name(name, &names);
            Finding::warning(
                "TOKEN",
                msg!(doctor_token_expiring, name, time = end),
                msg!(doctor_token_expiring_why),
                Message::verbatim(site.ask(&create(token, &next))),
            )
        })
    };
    let expiring = all.iter().filter(|token| named.contains(&token.name));
    expiring.filter_map(warning).collect()
}

/// The command that makes a token with the same rights, for as long.
fn create(token: &v1::Token, name: &str) -> String {
    let roles = role_names(token).join(",");
    let mut command = format!("token create --name {} --role {roles}", word(name));
    if let (Some(created), Some(ends)) = (time(token.created_at), time(token.expires_at)) {
        let days = (ends.0.since(created.0).micros() + DAY / 2)
            .div_euclid(DAY)
            .max(1);
        let _ = write!(command, " --until {days}d");
    }
    for (option, limit) in [("rate", token.calls_per_second), ("streams", token.streams)] {
        if limit > 0 {
            let _ = write!(command, " --{option} {limit}");
        }
    }
    if token.backend {
        command.push_str(" --backend");
    } else if !token.person.is_empty() {
        let _ = write!(command, " --person {}", word(&token.person));
    }
    command
}

/// The same name with the next number that no token has.
fn free_name(name: &str, taken: &BTreeSet<&str>) -> String {
    let numbered = name
        .rsplit_once('-')
        .filter(|(_, number)| number.parse::<u32>().is_ok());
    let stem = numbered.map_or(name, |(stem, _)| stem);
    let names = (2u32..).map(|number| format!("{stem}-{number}"));
    let mut free = names.filter(|name| !taken.contains(name.as_str()));
    free.next().unwrap_or_else(|| name.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_token_has_a_free_name_and_the_same_rights() {
        let taken = BTreeSet::from(["loans", "loans-2", "app-9"]);
        assert_eq!(free_name("loans", &taken), "loans-3");
        assert_eq!(free_name("loans-2", &taken), "loans-3");
        assert_eq!(free_name("app-9", &taken), "app-2");
        let token = v1::Token {
            name: "loans".to_owned(),
            roles: vec![v1::Role::Lookup.into(), v1::Role::Flag.into()],
            created_at: Some(prost_types::Timestamp {
                seconds: 0,
                nanos: 0,
            }),
            expires_at: Some(prost_types::Timestamp {
                seconds: 90 * 86_400,
                nanos: 0,
            }),
            calls_per_second: 500,
            ..Default::default()
        };
        assert_eq!(
            create(&token, "loans-3"),
            "token create --name loans-3 --role lookup,flag --until 90d --rate 500"
        );
    }
}
