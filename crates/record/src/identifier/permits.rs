//! The permits of people who live in China and have no identity card.

use zeroize::Zeroizing;

use super::{IdentifierError, is_date, only, room_for};
use crate::IdType;

/// What people write between the digits.
const PUNCTUATION: [char; 2] = [' ', '-'];

/// Mainland travel permits, without the last two digits of older ones, which count how often a permit was issued anew.
///
/// - Hong Kong and Macao residents: H or M, 8 digits for life, and until 2012 the 2 digits of the count (Ministry of Public
///   Security, rules of numbers, 10 March 2010).
/// - Those of them who are no Chinese citizens: HA or MA and 7 digits (National Immigration Administration, 1 July 2024).
/// - Taiwan residents: 8 digits for life, and until 2008 the 2 digits of the count, after which the office that issued it
///   stood in brackets (China News Service, 12 September 2008).
pub(super) fn travel_permit(raw: &str) -> Result<Zeroizing<String>, IdentifierError> {
    let id_type = IdType::TravelPermit;
    let number = raw.split(['(', '（']).next().unwrap_or(raw);
    let is_part = |at, c: char| {
        let letter = c.to_ascii_uppercase();
        c.is_ascii_digit() || matches!((at, letter), (_, 'O') | (0, 'H' | 'M') | (1, 'A'))
    };
    let given = only(id_type, number, &PUNCTUATION, is_part)?;
    let mut text = room_for(given.len());
    text.extend(given.chars().map(digit_or_capital));
    let letters = text.bytes().take_while(u8::is_ascii_alphabetic).count();
    if text[letters..].contains('A') {
        return Err(IdentifierError::Impossible { id_type });
    }
    let own = if letters == 0 { 8 } else { 9 };
    if text.len() != own && text.len() != own + 2 {
        return Err(IdentifierError::Length {
            id_type,
            length: text.len(),
        });
    }
    text.truncate(own);
    Ok(text)
}

/// Foreigners' permanent residence cards until November 2023: 3 letters of the country, 4 digits of the region, 6 of the
/// birth date, 1 of sequence, and a check digit (National Immigration Administration, "Adapting to the new permanent
/// residence card", 13 October 2023, table 1). That text does not say how the check digit is made; readers of the cards make it
/// as for passports, and its example has it so. Later cards have an identity number, which does not follow from the old one.
pub(super) fn residence_permit(raw: &str) -> Result<Zeroizing<String>, IdentifierError> {
    const LETTERS: usize = 3;
    let id_type = IdType::ResidencePermit;
    let is_part = |at, c: char| match at {
        0..LETTERS => c.is_ascii_alphabetic() || c == '0',
        _ => c.is_ascii_digit() || matches!(c, 'o' | 'O'),
    };
    let given = only(id_type, raw, &PUNCTUATION, is_part)?;
    if given.len() != 15 {
        return Err(IdentifierError::Length {
            id_type,
            length: given.len(),
        });
    }

    let mut text = room_for(given.len());
    let (country, digits) = given.split_at(LETTERS);
    text.extend(country.chars().map(|c| {
        if c == '0' {
            'O'
        } else {
            c.to_ascii_uppercase()
        }
    }));
    text.extend(digits.chars().map(digit_or_capital));

    let birth_date = &text[7..13];
    let is_birth_date = |century| {
        let mut date = room_for(8);
        date.extend([century, birth_date]);
        is_date(&date)
    };
    if !is_birth_date("19") && !is_birth_date("20") {
        return Err(IdentifierError::Date { id_type });
    }
    if !text.ends_with(check_digit(&text[..14])) {
        return Err(IdentifierError::CheckDigit { id_type });
    }
    Ok(text)
}

/// A letter as a capital, but O as the digit for which it was typed.
fn digit_or_capital(c: char) -> char {
    match c.to_ascii_uppercase() {
        'O' => '0',
        c => c,
    }
}

/// The check digit of ICAO Doc 9303, part 3, section 4.9: the weights are 7, 3 and 1, and A to Z count as 10 to 35.
fn check_digit(text: &str) -> char {
    let values = text.chars().filter_map(|c| c.to_digit(36));
    let sum: u32 = values
        .zip([7, 3, 1].into_iter().cycle())
        .map(|(value, weight)| value * weight)
        .sum();
    char::from_digit(sum % 10, 10).expect("a remainder of 10 is a digit")
}
