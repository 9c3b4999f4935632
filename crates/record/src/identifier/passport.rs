//! Passports: the country that issued one, and its number.
//!
//! ICAO Doc 9303, part 4 gives the number nine places. No country's numbers are told from another's by their looks, so the
//! country has to be written, and what could be read in two ways is refused.

use zeroize::Zeroizing;

use super::{IdentifierError, room_for, typed};
use crate::IdType;

/// The known countries: three letters, and what else stands for the same country.
pub(super) const COUNTRIES: &str = include_str!("countries.txt");
/// What people and machines write between the country and the number, and within that.
const SEPARATORS: [char; 12] = [' ', '-', '/', ':', '.', ',', '_', '<', '(', ')', '#', '№'];
/// The fewest letters and digits of a number.
const MIN_NUMBER: usize = 6;
/// The most letters and digits of a number.
const MAX_NUMBER: usize = 9;

/// The country's three letters, a blank, and the number in capitals. The letter O becomes the digit 0. Most countries have
/// either letters or digits in a place; those that mix them leave out the O, so that nobody takes one for the other (China,
/// Germany, the Netherlands and Switzerland say so).
pub(super) fn passport(raw: &str) -> Result<Zeroizing<String>, IdentifierError> {
    let id_type = IdType::Passport;
    let mut given = room_for(raw.len());
    let mut first_word = None;
    for (position, c) in typed(raw, &[]) {
        if c.is_ascii_alphanumeric() {
            given.push(c.to_ascii_uppercase());
        } else if c.is_alphabetic() {
            // Countries are known by their codes, not by their names.
            return Err(IdentifierError::Country { id_type });
        } else if !SEPARATORS.contains(&c) {
            return Err(IdentifierError::Character { id_type, position });
        } else if !given.is_empty() {
            first_word.get_or_insert(given.len());
        }
    }
    if given.is_empty() {
        return Err(IdentifierError::Length { id_type, length: 0 });
    }

    let (country, number) = first_word_apart(&given, first_word.unwrap_or(given.len()))
        .or_else(|| all_in_one(&given))
        .ok_or(IdentifierError::Country { id_type })?;
    if !(MIN_NUMBER..=MAX_NUMBER).contains(&number.len()) {
        return Err(IdentifierError::Length {
            id_type,
            length: number.len(),
        });
    }
    // "Unknown" is no number. German ones may be letters only, and have no vowels.
    if !number.contains(|c: char| c.is_ascii_digit()) && number.contains(['A', 'E', 'I', 'O', 'U'])
    {
        return Err(IdentifierError::Impossible { id_type });
    }

    let mut text = room_for(country.len() + 1 + number.len());
    text.push_str(country);
    text.push(' ');
    text.extend(number.chars().map(|c| if c == 'O' { '0' } else { c }));
    Ok(text)
}

/// The country and the number where the country is a word of its own. A word of one or two letters may also be the beginning
/// of the number: DE 1234567 is a Chinese diplomat's.
fn first_word_apart(given: &str, first_word: usize) -> Option<(&'static str, &str)> {
    let (country, number) = given.split_at(first_word);
    let is_clear = country.len() == 3 || given.len() > MAX_NUMBER;
    // What is longer is an identifier, which must not be copied.
    let country = (country.len() <= 3).then(|| country.replace('0', "O"))?;
    let country = country_of(&country)?;
    (is_clear && !number.is_empty()).then_some((country, number))
}

/// The same where nothing stands between them, if there is one way only to read it: INDP1234567 may be IND P1234567 or
/// IN DP1234567.
fn all_in_one(given: &str) -> Option<(&'static str, &str)> {
    // So much may be a number without a country, with the check digit that machines read after it.
    if given.len() <= MAX_NUMBER + 1 {
        return None;
    }
    let mut readings = [3, 2].into_iter().filter_map(|letters| {
        let (country, number) = given.split_at(letters);
        let is_number = (MIN_NUMBER..=MAX_NUMBER).contains(&number.len());
        is_number.then_some((country_of(country)?, number))
    });
    let first = readings.next()?;
    readings.next().is_none().then_some(first)
}

/// The three letters of the country that a code stands for.
fn country_of(code: &str) -> Option<&'static str> {
    let countries = COUNTRIES.lines().filter(|line| !line.starts_with('#'));
    let mut codes = countries.map(|line| line.split(' '));
    codes.find_map(|mut codes| {
        codes
            .clone()
            .any(|known| known == code)
            .then(|| codes.next())?
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_code_stands_for_one_country() {
        let mut seen = BTreeSet::new();
        for line in COUNTRIES.lines().filter(|line| !line.starts_with('#')) {
            let country = line.split(' ').next().expect("a line has a word");
            assert_eq!(country.len(), 3, "{line}");
            for code in line.split(' ') {
                assert!(seen.insert(code), "{code} is there twice");
                assert!(
                    code.bytes().all(|letter| letter.is_ascii_uppercase()),
                    "{code}"
                );
                assert_eq!(country_of(code), Some(country), "{code}");
            }
        }
        assert!(seen.len() > 500, "{}", seen.len());
    }
}
