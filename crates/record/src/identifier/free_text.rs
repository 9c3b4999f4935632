//! Finds identifiers in free text by their patterns.

use super::{Country, bank_card, has_card_check_digit, id_number, is_mobile, national};
use crate::IdType;

/// Whether a text that goes to others or to disk holds an identifier as people write it: a word
/// that is a valid identity number of 18 digits, a mobile number of mainland China, or a card
/// number of a network's. Says of which kind. Only what is unlikely by accident is looked for (a
/// random name in hexadecimal digits is none), so finding nothing proves nothing.
pub fn find_identifier(text: &str) -> Option<IdType> {
    find_identifier_in(Country::CHINA, text)
}

/// As [`find_identifier`], at a node in `home`. Outside China, a Chinese mobile number is more likely an amount or a CPF,
/// and a card number may be a NIK. Foreign numbers are never judged by their pattern.
pub fn find_identifier_in(home: Country, text: &str) -> Option<IdType> {
    text.split(|c: char| !c.is_ascii_alphanumeric() && c != '+')
        .find_map(|word| {
            kind_of_word(word).filter(|id_type| match id_type {
                _ if home == Country::CHINA => true,
                IdType::Phone => word.starts_with("+86"),
                IdType::BankCard => !home.has_scheme() || national::id_number(word, home).is_err(),
                _ => true,
            })
        })
}

/// Whether a text has a valid identity number of 18 digits in it, as a word. Hardly any other number is one by accident.
pub fn has_id_number(text: &str) -> bool {
    let mut words = text.split(|c: char| !c.is_ascii_alphanumeric());
    words.any(|word| kind_of_word(word) == Some(IdType::IdNumber))
}

/// What kind of identifier a word is, if it is one.
fn kind_of_word(word: &str) -> Option<IdType> {
    if word.len() == 18 && id_number(IdType::IdNumber, word).is_ok() {
        return Some(IdType::IdNumber);
    }
    let digits = word.strip_prefix('+').unwrap_or(word);
    if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let national = digits
        .strip_prefix("0086")
        .or_else(|| digits.strip_prefix("86"));
    if is_mobile(national.unwrap_or(digits)) {
        return Some(IdType::Phone);
    }
    // By their first digits: UnionPay, Visa, Mastercard.
    let of_a_network = digits.starts_with("62") || digits.starts_with(['4', '5']);
    let card = matches!(digits.len(), 16 | 19)
        && of_a_network
        && has_card_check_digit(digits)
        && bank_card(digits).is_ok();
    card.then_some(IdType::BankCard)
}
