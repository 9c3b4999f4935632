//! Decides which country an identity number belongs to, and builds the text that is tagged.

use zeroize::Zeroizing;

use super::schemes::{BVN, PAN, Scheme};
use super::{Country, IdentifierError, NumberFault, is_date, room_for, typed};
use crate::IdType;

/// What people write after the country, and within a number.
const SEPARATORS: [char; 9] = [' ', '-', '.', '/', ':', ',', '_', '(', ')'];
/// Numbers that begin with two letters, such as British and Moroccan ones, have up to this many more characters.
const MAX_AFTER_SERIES: usize = 7;

/// Marks a bare number as a Nigerian BVN. A text with its own country or label is returned unchanged.
pub fn marked_as_bvn(raw: &str) -> String {
    let is_bare = typed(raw, &SEPARATORS)
        .next()
        .is_some_and(|(_, c)| c.is_ascii_digit());
    if is_bare {
        ["NGA ", BVN.label, raw].concat()
    } else {
        raw.to_owned()
    }
}

/// Whether a labelled PAN or BVN is accepted as another country's number: `PAN` is also Panama's code, and a country
/// without a scheme takes `BVN` as part of the number. Stored records have such tags, so they cannot change.
pub fn has_misread_label(raw: &str, home: Country) -> bool {
    if after_label(raw, 0, "PAN")
        .or_else(|| after_label(raw, 0, "BVN"))
        .is_none()
    {
        return false;
    }
    let Ok(text) = id_number(raw.trim(), home) else {
        return false;
    };
    match text.split_once(' ') {
        Some(("PAN", number)) if number.len() == PAN.width => {
            id_number(number, Country::INDIA).is_ok()
        }
        Some((country, number)) => {
            country != "NGA"
                && number.starts_with("BVN")
                && id_number(number, Country::NIGERIA).is_ok()
        }
        None => false,
    }
}

/// The country's three letters, a space, the scheme's label and the number. A Chinese number stands alone.
pub(super) fn id_number(raw: &str, home: Country) -> Result<Zeroizing<String>, IdentifierError> {
    let id_type = IdType::IdNumber;
    let (country, skipped) = named_country(raw, home)?.unwrap_or((home, 0));
    if country == Country::CHINA {
        let start = raw
            .char_indices()
            .nth(skipped)
            .map_or(raw.len(), |(start, _)| start);
        return super::id_number(id_type, &raw[start..]).map_err(|error| match error {
            IdentifierError::Character { position, .. } => IdentifierError::Character {
                id_type,
                position: position + skipped,
            },
            other => other,
        });
    }

    let refusal = |fault| IdentifierError::Foreign {
        id_type,
        country,
        fault,
    };
    let (scheme, skipped) = scheme_of(raw, country, skipped);
    refuse_decimals(raw).map_err(refusal)?;
    if !country.has_distinctive_numbers() && is_date_or_amount(raw, skipped) {
        return Err(refusal(NumberFault::Impossible));
    }

    // Kenyan numbers are printed without punctuation, and nearly any digits are somebody's.
    let separators: &[char] = if country == Country::KENYA {
        &[' ']
    } else {
        &SEPARATORS
    };
    let mut given = room_for(raw.len());
    for (position, c) in typed(raw, separators).filter(|(position, _)| *position > skipped) {
        if !(scheme.allows)(given.len(), c) {
            return Err(refusal(NumberFault::Character(position)));
        }
        given.push(c.to_ascii_uppercase());
    }

    let number = if country.has_scheme() {
        &given
    } else {
        without_padding(&given, country)
    };
    if !scheme.lengths.contains(&number.len()) {
        return Err(refusal(NumberFault::Length(number.len())));
    }
    (scheme.check)(number).map_err(refusal)?;

    let number = number.trim_start_matches('0');
    let mut text = room_for(4 + scheme.label.len() + scheme.lengths.end());
    text.extend([country.code(), " ", scheme.label]);
    text.extend((number.len()..scheme.width).map(|_| '0'));
    text.push_str(number);
    Ok(text)
}

/// The format of the text after `skipped` characters, and how many characters precede the number itself.
fn scheme_of(raw: &str, country: Country, skipped: usize) -> (&'static Scheme, usize) {
    let mut rest = typed(raw, &SEPARATORS).filter(|(position, _)| *position > skipped);
    let after = |label| after_label(raw, skipped, label);
    match country {
        Country::NIGERIA => match after("BVN") {
            Some(skipped) => (&BVN, skipped),
            None => (Scheme::of(country), after("NIN").unwrap_or(skipped)),
        },
        Country::INDIA if rest.next().is_some_and(|(_, c)| c.is_ascii_alphabetic()) => {
            // The number itself may begin with these letters.
            let has_label = 1 + rest.count() > PAN.width;
            (
                &PAN,
                if has_label {
                    after("PAN").unwrap_or(skipped)
                } else {
                    skipped
                },
            )
        }
        _ => (Scheme::of(country), skipped),
    }
}

/// How many characters precede the number, if `label` follows the first `skipped` ones.
fn after_label(raw: &str, skipped: usize, label: &str) -> Option<usize> {
    let mut rest = typed(raw, &SEPARATORS).filter(|(position, _)| *position > skipped);
    let letters = rest
        .by_ref()
        .take(label.len())
        .map(|(_, c)| c.to_ascii_uppercase());
    if !letters.eq(label.chars()) {
        return None;
    }
    rest.next().map(|(position, _)| position - 1)
}

/// Refuses a number that a program has written as a float. Without its point, 2345678.0 would be somebody else's.
pub(super) fn refuse_decimals(raw: &str) -> Result<(), NumberFault> {
    match raw.split_once(['.', ',']) {
        Some((whole, "0" | "00")) => Err(NumberFault::Character(whole.chars().count() + 1)),
        _ => Ok(()),
    }
}

/// Whether the text after `skipped` characters is punctuated like 1990-03-12, 12/03/1990 or 324,567.81.
fn is_date_or_amount(raw: &str, skipped: usize) -> bool {
    let mut text = room_for(raw.len());
    text.extend(
        typed(raw, &[])
            .filter(|(position, _)| *position > skipped)
            .map(|(_, c)| c),
    );
    let groups: Vec<&str> = text.split(['-', '/', '.', ',']).collect();
    if !groups
        .iter()
        .all(|group| group.bytes().all(|byte| byte.is_ascii_digit()))
    {
        return false;
    }

    let is_day = |year: &str, month: &str, day: &str| {
        let digits = Zeroizing::new(format!("{year}{month:0>2}{day:0>2}"));
        year.len() == 4 && digits.len() == 8 && is_date(&digits)
    };
    if let [first, second, third] = groups[..]
        && (is_day(first, second, third)
            || is_day(third, second, first)
            || is_day(third, first, second))
    {
        return true;
    }

    // Belgian and Swiss numbers also end in a point and two digits, but have more points before it.
    ['.', ',']
        .into_iter()
        .filter_map(|mark| text.split_once(mark))
        .any(|(whole, decimals)| {
            matches!(decimals.len(), 1 | 2) && !whole.trim_start_matches('-').contains(['-', '/'])
        })
}

/// The country that a text begins with, and how many characters precede the number.
fn named_country(raw: &str, home: Country) -> Result<Option<(Country, usize)>, IdentifierError> {
    if raw.starts_with(|c: char| c.is_ascii_digit()) {
        return Ok(None);
    }

    let characters = || {
        typed(raw, &[])
            .map(|(_, c)| c)
            .skip_while(|c| SEPARATORS.contains(c))
    };
    let mut code = room_for(4);
    code.extend(characters().take_while(char::is_ascii_alphabetic).take(4));
    let mut number = typed(raw, &SEPARATORS).skip(code.len());
    let (Ok(country), Some((position, _))) = (code.parse::<Country>(), number.next()) else {
        return Ok(None);
    };

    let is_word = characters()
        .nth(code.len())
        .is_some_and(|c| SEPARATORS.contains(&c));
    let named = (country, position - 1);
    if code.len() == 3 {
        return Ok((is_word || country.has_scheme()).then_some(named));
    }

    // Two letters may be a label, as in "No. 23456789" and "ID 23456789", or the number's own series.
    let length = 1 + number.count();
    let may_be_series = !home.has_scheme() && length <= MAX_AFTER_SERIES;
    let may_be_label = country == Country::INDONESIA
        && !matches!(home, Country::CHINA | Country::INDONESIA)
        && !country.number_lengths().contains(&length);
    if is_word && (may_be_series || may_be_label || !country.has_scheme()) {
        return Err(IdentifierError::Country {
            id_type: IdType::IdNumber,
        });
    }
    Ok(is_word.then_some(named))
}

/// Spreadsheets drop leading zeros, and some cards, such as Ghana's, print the country as part of the number.
fn without_padding(mut number: &str, country: Country) -> &str {
    while let Some(rest) = number
        .strip_prefix('0')
        .or_else(|| number.strip_prefix(country.code()))
    {
        number = rest;
    }
    number
}
