//! The formats of identity numbers outside China.
//!
//! A format may come to accept more numbers. The text of an accepted number must never change, because it is tagged.

use std::ops::RangeInclusive;

use super::{Country, NumberFault, is_date, room_for};

/// The format of a country's identity numbers, without separators.
pub(super) struct Scheme {
    /// What a refusal says was expected.
    pub description: &'static str,
    /// What precedes the tagged number, if another format of the country has the same digits.
    pub label: &'static str,
    pub lengths: RangeInclusive<usize>,
    /// The tagged number has leading zeros up to this length, and no others.
    pub width: usize,
    /// Whether a character may stand at an index.
    pub allows: fn(usize, char) -> bool,
    /// Checks a number in upper case whose length and characters are allowed.
    pub check: fn(&str) -> Checked,
}

type Checked = Result<(), NumberFault>;

static SCHEMES: [(Country, Scheme); 6] = [
    (
        Country::INDONESIA,
        Scheme::digits("a NIK of Indonesia (16 digits)", 16, nik),
    ),
    (
        Country::INDIA,
        Scheme::digits(
            "an Aadhaar number of India (12 digits) or a PAN (5 letters, 4 digits, 1 letter)",
            12,
            aadhaar,
        ),
    ),
    (
        Country::BRAZIL,
        Scheme::digits("a CPF of Brazil (11 digits)", 11, cpf),
    ),
    (
        Country::MEXICO,
        Scheme {
            allows: curp_allows,
            ..Scheme::digits("a CURP of Mexico (18 letters and digits)", 18, curp)
        },
    ),
    // Sources disagree on whether a NIN has a check digit, so none is required.
    (
        Country::NIGERIA,
        Scheme::digits(
            "a NIN of Nigeria (11 digits), or BVN followed by 11 digits",
            11,
            serial,
        ),
    ),
    (
        Country::KENYA,
        Scheme {
            lengths: 5..=9,
            ..Scheme::digits("a national ID number of Kenya (5 to 9 digits)", 8, serial)
        },
    ),
];

/// India's Permanent Account Number.
pub(super) static PAN: Scheme = Scheme {
    allows: pan_allows,
    ..Scheme::digits("a PAN", 10, pan)
};

/// Nigeria's Bank Verification Number.
pub(super) static BVN: Scheme = Scheme {
    label: "BVN ",
    ..Scheme::digits("a BVN", 11, serial)
};

static PLAIN: Scheme = Scheme {
    description: "4 to 24 letters and digits",
    label: "",
    lengths: 4..=24,
    width: 0,
    allows: |_, c| c.is_ascii_alphanumeric(),
    check: plain,
};

impl Scheme {
    pub(super) fn of(country: Country) -> &'static Self {
        SCHEMES
            .iter()
            .find(|(own, _)| *own == country)
            .map_or(&PLAIN, |(_, scheme)| scheme)
    }

    pub(super) fn countries() -> impl Iterator<Item = Country> {
        SCHEMES.iter().map(|(country, _)| *country)
    }

    const fn digits(description: &'static str, width: usize, check: fn(&str) -> Checked) -> Self {
        Self {
            description,
            label: "",
            lengths: width..=width,
            width,
            allows: |_, c| c.is_ascii_digit(),
            check,
        }
    }
}

const fn require(holds: bool, fault: NumberFault) -> Checked {
    if holds { Ok(()) } else { Err(fault) }
}

fn serial(number: &str) -> Checked {
    require(
        number.contains(|c| matches!(c, '1'..='9')),
        NumberFault::Impossible,
    )
}

/// Refuses words and masked numbers, which many people would share.
fn plain(number: &str) -> Checked {
    serial(number)?;
    require(!number.contains("XXXX"), NumberFault::Impossible)
}

/// Six digits of region, the birth date as DDMMYY with 40 added to a woman's day, and a serial number from 0001.
/// Regions are not looked up: new ones are created, and people keep the numbers of old ones.
fn nik(number: &str) -> Checked {
    let tens = number.as_bytes()[6];
    let mut date = room_for(8);
    date.extend(["20", &number[10..12], &number[8..10]]);
    date.push(char::from(if tens >= b'4' { tens - 4 } else { tens }));
    date.push_str(&number[7..8]);
    require(is_date(&date), NumberFault::Date)?;
    require(!number.starts_with('0'), NumberFault::Impossible)?;
    // This also catches most numbers that a spreadsheet has cut after 15 digits.
    serial(&number[12..])
}

/// It begins with 2 to 9, is no palindrome, and ends with Verhoeff's check digit.
fn aadhaar(number: &str) -> Checked {
    const PERMUTATION: [u8; 10] = [1, 5, 7, 6, 2, 8, 3, 0, 9, 4];
    let is_palindrome = number.bytes().eq(number.bytes().rev());
    require(
        !number.starts_with(['0', '1']) && !is_palindrome,
        NumberFault::Impossible,
    )?;
    let permuted = number.bytes().rev().enumerate().map(|(place, digit)| {
        (0..place % 8).fold(digit - b'0', |digit, _| PERMUTATION[usize::from(digit)])
    });
    // The product in the dihedral group of order 10, where 5 to 9 are the reflections.
    let product = permuted.fold(0, |left, right| {
        let rotation = if left < 5 {
            left + right
        } else {
            left + 10 - right
        };
        rotation % 5 + if (left < 5) == (right < 5) { 0 } else { 5 }
    });
    require(product == 0, NumberFault::CheckDigit)
}

const fn pan_allows(index: usize, c: char) -> bool {
    if matches!(index, 5..=8) {
        c.is_ascii_digit()
    } else {
        c.is_ascii_alphabetic()
    }
}

/// The fourth letter is the type of holder, such as P for a person, which rules out ABCDE1234F and most masks.
/// The last letter is a check character, but its formula is not published.
fn pan(number: &str) -> Checked {
    require(
        "ABCFGHJKLPT".contains(&number[3..4]),
        NumberFault::Impossible,
    )?;
    serial(number)
}

/// Whether a PAN in upper case is masked as in tax statements, such as XXXPK4821X.
pub fn is_masked_pan(number: &str) -> bool {
    number.len() == 10 && number.starts_with("XXX") && number.ends_with('X')
}

/// Each of the last two digits checks all before it, modulo 11, with weights from 2 on the right.
fn cpf(number: &str) -> Checked {
    serial(number)?;
    let digit = |index: usize| usize::from(number.as_bytes()[index] - b'0');
    let fits = |check: usize| {
        let sum: usize = (0..check)
            .map(|index| digit(index) * (check + 1 - index))
            .sum();
        sum * 10 % 11 % 10 == digit(check)
    };
    require(fits(9) && fits(10), NumberFault::CheckDigit)
}

/// Four letters of the name, YYMMDD, the sex, two letters of the state, three more of the name, a character that
/// separates namesakes, and a check digit.
const fn curp_allows(index: usize, c: char) -> bool {
    match index {
        0..=3 | 11..=15 => c.is_ascii_alphabetic(),
        4..=9 | 17 => c.is_ascii_digit(),
        10 => matches!(c.to_ascii_uppercase(), 'H' | 'M' | 'X'),
        _ => c.is_ascii_alphanumeric(),
    }
}

/// Whether a CURP is the one for people who have none. It is used with either sex, and with any check digit.
pub(super) fn is_generic_curp(number: &str) -> bool {
    number.starts_with("XEXX010101") && number.get(11..17) == Some("NEXXXA")
}

fn curp(number: &str) -> Checked {
    /// The 32 federal entities, and NE for people born abroad.
    const STATES: &str = "AS BC BS CC CL CM CS CH DF DG GT GR HG JC MC MN MS NT NL OC PL QT QR SP SL SR TC TS TL VZ YN ZS NE";
    let mut date = room_for(8);
    date.extend([
        if number.as_bytes()[16].is_ascii_digit() {
            "19"
        } else {
            "20"
        },
        &number[4..10],
    ]);
    require(is_date(&date), NumberFault::Date)?;
    require(
        STATES.split(' ').any(|state| state == &number[11..13]),
        NumberFault::Impossible,
    )?;
    // The alphabet has Ñ after N.
    let values = number
        .chars()
        .filter_map(|c| Some(c.to_digit(36)? + u32::from(c > 'N')));
    let sum: u32 = values
        .rev()
        .zip(1..)
        .map(|(value, weight)| value * weight)
        .sum();
    require(
        sum.is_multiple_of(10) || is_generic_curp(number),
        NumberFault::CheckDigit,
    )
}
