//! Tokens that may give a person a second identity beside their company account.

use interlock_i18n::{Message, msg};
use interlock_wire::v1;

use super::finding::Finding;
use super::site::Site;
use crate::token::is_for_staff;

pub(super) fn check(site: &Site<'_>, tokens: &[v1::Token], findings: &mut Vec<Finding>) {
    if site.config.sso.is_none() || !site.config.local.four_eyes() {
        return;
    }
    let names = tokens
        .iter()
        .filter(|it| is_for_staff(it))
        .map(|it| match it.person.as_str() {
            "" => Message::verbatim(&it.name),
            person => Message::verbatim(format!("{} ({person})", it.name)),
        });
    let Some(tokens) = Message::list(names, msg!(separator_items)) else {
        return;
    };
    findings.push(Finding::warning(
        "TOKEN_PERSON",
        msg!(doctor_token_person, tokens),
        msg!(doctor_token_person_why),
        Message::verbatim(site.ask("token mark TOKEN --person ACCOUNT")),
    ));
}
