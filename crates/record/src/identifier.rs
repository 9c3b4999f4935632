//! Validates and normalises raw identifiers of borrowers, before tags are made from them.
//!
//! A raw identifier never leaves the member's node and is never stored or logged. Therefore the
//! result is wiped from memory and cannot be printed by accident, and no error quotes it.

mod country;
mod dialling;
mod error;
mod free_text;
mod national;
mod passport;
mod permits;
mod placeholders;
mod schemes;

use std::fmt;

use ::time::{Date, Month};
use zeroize::Zeroizing;

use crate::characters::{ascii_form, is_invisible};
use crate::limits::MAX_DEVICE_BYTES;
use crate::{IdType, Span, Time};

pub use country::{Country, UnknownCountry};
pub use dialling::may_be_foreign_mobile;
pub use error::{IdentifierError, NumberFault};
pub use free_text::{find_identifier, find_identifier_in, has_id_number};
pub use national::{has_misread_label, marked_as_bvn};
pub use placeholders::{BadPlaceholder, Placeholders};
pub use schemes::is_masked_pan;

/// The first version of the consortium's rules under which capitals do not make another device of a hexadecimal number.
const HEXADECIMAL_DEVICES_SINCE: u32 = 2;

/// A normalised identifier; wiped from memory when dropped.
#[derive(Clone, PartialEq, Eq)]
pub struct Normalised {
    id_type: IdType,
    text: Zeroizing<String>,
}

impl Normalised {
    /// Which kind of identifier it is.
    pub const fn id_type(&self) -> IdType {
        self.id_type
    }

    /// The identifier itself. It must not be stored, sent or logged.
    pub fn reveal(&self) -> &str {
        &self.text
    }

    /// An identity number from outside China, without its country and label. As secret as [`Self::reveal`].
    pub fn foreign_number(&self) -> Option<&str> {
        let has_country = self.id_type == IdType::IdNumber && self.text.as_bytes()[3] == b' ';
        has_country.then(|| self.text[4..].trim_start_matches(schemes::BVN.label))
    }

    /// A phone of a country other than China, without its calling code. As secret as [`Self::reveal`].
    pub fn phone_in(&self, country: Country) -> Option<&str> {
        (self.id_type == IdType::Phone).then(|| dialling::national_part(&self.text, country))?
    }

    /// Whether it is a Chinese identity number with a birth date after `now`, in any time zone.
    pub fn is_unborn(&self, now: Time) -> bool {
        const DAY: Span = Span::from_secs(86_400);
        if self.id_type != IdType::IdNumber || self.foreign_number().is_some() {
            return false;
        }
        self.text[6..14]
            .parse()
            .is_ok_and(|born: i32| born > now.plus(DAY).date_number())
    }
}

impl fmt::Debug for Normalised {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Normalised({}, redacted)", self.id_type)
    }
}

/// As [`normalise_in`] China.
///
/// # Errors
/// As [`normalise_in`].
pub fn normalise(id_type: IdType, raw: &str, rules: u32) -> Result<Normalised, IdentifierError> {
    normalise_in(Country::CHINA, id_type, raw, rules)
}

/// Normalises an identifier under a version of the consortium's rules. White space (Unicode `White_Space`) around it is
/// dropped. Numbers may have blanks, dashes and invisible characters in them, and full-width digits; a device is taken as it
/// is, but that hexadecimal digits become small letters from rules 2 on.
///
/// The result may be of another kind: where a permit has an identity number, it is an [`IdType::IdNumber`], so that nobody
/// is two people. An identity number or phone that names no country is one of `home`.
///
/// # Errors
/// When it is not a valid identifier of its type, or these rules do not know that. The error does not contain it.
pub fn normalise_in(
    home: Country,
    id_type: IdType,
    raw: &str,
    rules: u32,
) -> Result<Normalised, IdentifierError> {
    if rules < id_type.since_rules() {
        return Err(IdentifierError::Rules { id_type, rules });
    }

    let raw = raw.trim();
    let text = match id_type {
        IdType::IdNumber => national::id_number(raw, home),
        IdType::Phone if home == Country::CHINA => phone(raw),
        IdType::Phone => dialling::phone(raw, home),
        IdType::BankCard => bank_card(raw),
        IdType::Device => device(raw, rules),
        IdType::Passport | IdType::TravelPermit | IdType::ResidencePermit
            if has_length_of_id_number(raw) =>
        {
            let text = id_number(id_type, raw)?;
            return Ok(Normalised {
                id_type: IdType::IdNumber,
                text,
            });
        }
        IdType::Passport => passport::passport(raw),
        IdType::TravelPermit => permits::travel_permit(raw),
        IdType::ResidencePermit => permits::residence_permit(raw),
    }?;
    Ok(Normalised { id_type, text })
}

/// Whether a number of another document may be an identity number: those of the residence permits of Hong Kong, Macao and
/// Taiwan residents are (General Office of the State Council, 2018, no. 81, article 3), and so are those of foreigners'
/// permanent residence cards since December 2023 (see [`permits`]).
fn has_length_of_id_number(raw: &str) -> bool {
    let mut number = typed(raw, &ID_NUMBER_PUNCTUATION);
    let begins_with_digit = number.next().is_some_and(|(_, c)| c.is_ascii_digit());
    begins_with_digit && number.count() == 17
}

/// An empty string that can take `bytes` bytes without moving, which would leave a copy behind.
fn room_for(bytes: usize) -> Zeroizing<String> {
    Zeroizing::new(String::with_capacity(bytes))
}

/// What people write between the digits of an identity number.
const ID_NUMBER_PUNCTUATION: [char; 2] = [' ', '-'];

/// GB 11643-1999: 6 digits of region, 8 of birth date, 3 of sequence, and a check digit. The old
/// form of 15 digits has a year of two digits, always 19.., and no check digit. `id_type` is what it was given as.
fn id_number(id_type: IdType, raw: &str) -> Result<Zeroizing<String>, IdentifierError> {
    // Backends nearly always send the normal form.
    if let Some((digits, check)) = raw.split_at_checked(17)
        && digits.bytes().all(|byte| byte.is_ascii_digit())
        && check.chars().eq([id_check_digit(digits)])
        && is_date(&digits[6..14])
    {
        return Ok(Zeroizing::new(raw.to_owned()));
    }

    let length = typed(raw, &ID_NUMBER_PUNCTUATION).count();
    if length != 15 && length != 18 {
        return Err(IdentifierError::Length { id_type, length });
    }
    let is_part = |at, c: char| c.is_ascii_digit() || (at == 17 && "xX".contains(c));
    let given = only(id_type, raw, &ID_NUMBER_PUNCTUATION, is_part)?;

    let mut text = room_for(18);
    if length == 15 {
        text.push_str(&given[..6]);
        text.push_str("19");
        text.push_str(&given[6..]);
    } else {
        text.push_str(&given[..17]);
    }
    let check = id_check_digit(&text);
    text.push(check);

    if !is_date(&text[6..14]) {
        return Err(IdentifierError::Date { id_type });
    }
    if length == 18 && !given.ends_with([check, check.to_ascii_lowercase()]) {
        return Err(IdentifierError::CheckDigit { id_type });
    }
    Ok(text)
}

/// ISO 7064 MOD 11-2 over the first 17 digits.
fn id_check_digit(digits: &str) -> char {
    let remainder = digits
        .bytes()
        .fold(0, |sum, digit| (sum + u32::from(digit - b'0')) * 2)
        % 11;
    match (12 - remainder) % 11 {
        10 => 'X',
        digit => char::from_digit(digit, 10).expect("a remainder of 11 other than 10 is a digit"),
    }
}

/// Whether 8 digits are a day of the calendar.
fn is_date(digits: &str) -> bool {
    let number = |digits: &str| digits.parse::<u8>().ok();
    let day = || {
        let year = digits[..4].parse::<i32>().ok()?;
        let month = Month::try_from(number(&digits[4..6])?).ok()?;
        Date::from_calendar_date(year, month, number(&digits[6..8])?).ok()
    };
    day().is_some()
}

/// The characters of a number as somebody typed it, in their ASCII form, with their places from 1; without invisible ones
/// and punctuation.
fn typed(raw: &str, punctuation: &[char]) -> impl Iterator<Item = (usize, char)> {
    let visible = (1..).zip(raw.chars()).filter(|(_, c)| !is_invisible(*c));
    visible
        .map(|(place, c)| (place, ascii_form(c)))
        .filter(|(_, c)| !punctuation.contains(c))
}

/// The same as text, if every character is a part of such a number; `is_part` is given its index in the result.
fn only(
    id_type: IdType,
    raw: &str,
    punctuation: &[char],
    is_part: impl Fn(usize, char) -> bool,
) -> Result<Zeroizing<String>, IdentifierError> {
    let mut text = room_for(raw.len());
    for (position, c) in typed(raw, punctuation) {
        if !is_part(text.len(), c) {
            return Err(IdentifierError::Character { id_type, position });
        }
        text.push(c);
    }
    Ok(text)
}

/// The digits of a phone number, with its plus sign.
fn dialled(raw: &str) -> Result<Zeroizing<String>, IdentifierError> {
    let is_part = |at, c: char| c.is_ascii_digit() || (at == 0 && c == '+');
    only(IdType::Phone, raw, &[' ', '-', '.', '(', ')'], is_part)
}

/// ITU-T E.164; a number without a country code is one of mainland China: a mobile number, or one that begins with the 0
/// that is dialled there before an area code.
fn phone(raw: &str) -> Result<Zeroizing<String>, IdentifierError> {
    let id_type = IdType::Phone;
    let dialled = dialled(raw)?;
    let mut text = room_for(dialled.len() + 3);
    text.push('+');
    if let Some(digits) = dialled
        .strip_prefix('+')
        .or_else(|| dialled.strip_prefix("00"))
    {
        match digits.strip_prefix("860") {
            Some(national) => text.extend(["86", national]),
            None => text.push_str(digits),
        }
    } else if dialled.strip_prefix("86").is_some_and(is_mobile) {
        text.push_str(&dialled);
    } else if is_mobile(&dialled) {
        text.extend(["86", &dialled]);
    } else if let Some(national) = dialled.strip_prefix('0').filter(|rest| is_national(rest)) {
        text.extend(["86", national]);
    } else if matches!(dialled.len(), 11 | 13) {
        return Err(IdentifierError::Impossible { id_type });
    } else {
        return Err(IdentifierError::Length {
            id_type,
            length: dialled.len(),
        });
    }

    let number = &text[1..];
    if !(8..=15).contains(&number.len()) {
        return Err(IdentifierError::Length {
            id_type,
            length: number.len(),
        });
    }

    // No country code begins with 0.
    let possible = match number.strip_prefix("86") {
        Some(national) if national.starts_with('1') => {
            is_mobile(national) || is_in_beijing(national)
        }
        Some(national) => !national.starts_with('0'),
        None => !number.starts_with('0'),
    };
    if possible {
        Ok(text)
    } else {
        Err(IdentifierError::Impossible { id_type })
    }
}

/// Whether these digits are a mobile number of mainland China.
fn is_mobile(digits: &str) -> bool {
    digits.len() == 11 && digits.starts_with('1') && matches!(digits.as_bytes()[1], b'3'..=b'9')
}

/// Whether these digits are a landline in Beijing, whose area code is the only one that begins with 1.
fn is_in_beijing(digits: &str) -> bool {
    digits.len() == 10 && digits.starts_with("10")
}

/// Whether these digits are a number of mainland China as it is dialled from another area, without the 0.
fn is_national(digits: &str) -> bool {
    let is_landline =
        matches!(digits.len(), 10 | 11) && digits.starts_with(|c| matches!(c, '2'..='9'));
    is_landline || is_mobile(digits) || is_in_beijing(digits)
}

/// ISO/IEC 7812-1: the last digit is a check digit by Luhn's formula. Not all issuers of cards that begin with
/// 62 have followed it.
fn bank_card(raw: &str) -> Result<Zeroizing<String>, IdentifierError> {
    let id_type = IdType::BankCard;
    let digits = only(id_type, raw, &[' ', '-'], |_, c| c.is_ascii_digit())?;
    if !(12..=19).contains(&digits.len()) {
        return Err(IdentifierError::Length {
            id_type,
            length: digits.len(),
        });
    }
    // All zeros satisfy the formula and are a placeholder.
    if digits.bytes().all(|digit| digit == b'0') {
        return Err(IdentifierError::Impossible { id_type });
    }
    if !digits.starts_with("62") && !has_card_check_digit(&digits) {
        return Err(IdentifierError::CheckDigit { id_type });
    }
    Ok(digits)
}

/// Whether digits end with a check digit by Luhn's formula.
pub fn has_card_check_digit(digits: &str) -> bool {
    let luhn = |(at, digit): (usize, u8)| match (at % 2, u32::from(digit.wrapping_sub(b'0'))) {
        (0, digit) => digit,
        (_, digit) => digit * 2 / 10 + digit * 2 % 10,
    };
    digits
        .bytes()
        .rev()
        .enumerate()
        .map(luhn)
        .sum::<u32>()
        .is_multiple_of(10)
}

/// Whatever a member's own software calls a device. Programs write a UUID, a MAC address or another hexadecimal number in
/// capitals or not.
fn device(raw: &str, rules: u32) -> Result<Zeroizing<String>, IdentifierError> {
    let id_type = IdType::Device;
    if raw.is_empty() || raw.len() > MAX_DEVICE_BYTES {
        return Err(IdentifierError::Length {
            id_type,
            length: raw.len(),
        });
    }
    if let Some(at) = raw.chars().position(char::is_control) {
        return Err(IdentifierError::Character {
            id_type,
            position: at + 1,
        });
    }
    let mut text = room_for(raw.len());
    text.push_str(raw);
    let is_hexadecimal = raw
        .chars()
        .all(|c| c.is_ascii_hexdigit() || "-:{}".contains(c));
    if is_hexadecimal && rules >= HEXADECIMAL_DEVICES_SINCE {
        text.make_ascii_lowercase();
    }
    Ok(text)
}

#[cfg(test)]
mod tests;
