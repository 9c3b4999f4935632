//! Identity numbers and phones in the lists of a lender outside China.

use interlock_record::{Country, IdType, IdentifierError, NEWEST_RULES, normalise, normalise_in};

use crate::cell::{identifier_type, plain_number};
use crate::digits::is_digits;
use crate::moment::is_moment;
use crate::row::Row;
use crate::{Cause, cause};

/// An identifier in a spelling that means the same in every country. In China it stays as it is, unvalidated.
///
/// # Errors
/// When it is not valid at a node in `country`.
pub fn qualified(
    id_type: IdType,
    value: String,
    country: Country,
) -> Result<String, IdentifierError> {
    if country == Country::CHINA || !matches!(id_type, IdType::IdNumber | IdType::Phone) {
        return Ok(value);
    }
    let read = |text: &str| normalise_in(country, id_type, text, NEWEST_RULES);
    let is_number = id_type == IdType::IdNumber;
    let id = read(&value).or_else(|error| {
        // Spreadsheets drop the zeros with which many CPFs begin. Two check digits confirm the repair.
        let may_lack_zeros = is_number && country == Country::BRAZIL && value.len() >= 8;
        may_lack_zeros
            .then(|| read(&format!("{value:0>11}")).ok())
            .flatten()
            .ok_or(error)
    })?;
    let prefix = if is_number && id.foreign_number().is_none() {
        "CHN "
    } else {
        ""
    };
    Ok(format!("{prefix}{}", id.reveal()))
}

impl Row<'_> {
    /// Where any digits are a valid number, a foreigner's would silently be that of a local stranger.
    pub(crate) fn check_nationality(&self, number: &str) -> Result<(), Cause> {
        let home = self.country;
        if home.has_distinctive_numbers() || normalise(IdType::IdNumber, number, 1).is_ok() {
            return Ok(());
        }
        let nationality = self.nationality().unwrap_or_default();
        let Some(other) = nationality.filter(|it| !names_country(it, home)) else {
            return Ok(());
        };
        let other = other.parse().ok().map(Country::code);
        Err(cause!(Country, home, other).under("ID_NUMBER"))
    }
}

/// Whether a cell has a country's code, or a name that the code abbreviates, such as "Nigerian" for NGA.
fn names_country(text: &str, country: Country) -> bool {
    if let Ok(named) = text.parse::<Country>() {
        return named == country;
    }
    let name = text.to_ascii_uppercase();
    let code = country.code();
    let mut letters = name.chars();
    // Other codes also abbreviate a neighbour, as ZMB does Zimbabwe.
    matches!(country, Country::KENYA | Country::NIGERIA)
        && name.starts_with(&code[..1])
        && code.chars().all(|letter| letters.any(|it| it == letter))
}

/// The type of identifier that a cleaned cell looks like. Outside China this is weak evidence: it counts only for a
/// whole column, or in a column of identifiers.
pub(crate) fn resembles(text: &str, country: Country) -> Option<IdType> {
    /// Shorter numbers are more often amounts.
    const MIN_SERIAL_DIGITS: usize = 8;
    if country == Country::CHINA {
        return identifier_type(text);
    }
    let number = plain_number(text.to_owned());
    let is_number = country.has_scheme()
        && normalise_in(country, IdType::IdNumber, &number, NEWEST_RULES).is_ok();
    let is_date = || is_moment(text);
    let is_serial = text.len() >= MIN_SERIAL_DIGITS && is_digits(text);
    if is_number && country.has_distinctive_numbers() {
        Some(IdType::IdNumber)
    } else if text.starts_with(['0', '+', '(']) && country.has_mobile(text) && !is_date() {
        Some(IdType::Phone)
    } else if is_number && is_serial && !country.has_mobile(text) && !is_date() {
        Some(IdType::IdNumber)
    } else {
        // Here, what would be a Chinese mobile number is more likely an amount.
        identifier_type(text).filter(|it| *it != IdType::Phone || text.starts_with('+'))
    }
}

/// Whether a text, or one of its words, is a NIK, an Aadhaar number, a PAN, a CURP or a CPF. Other numbers pass now and then,
/// so this is a reason to mask a text, but not to refuse it.
pub fn has_foreign_number(text: &str) -> bool {
    let words = text
        .split_whitespace()
        .chain(text.split(|it: char| !it.is_ascii_alphanumeric()));
    words
        .chain([text])
        .filter(|word| word.len() >= 10)
        .any(|word| {
            let mut countries = Country::with_schemes().filter(|it| it.has_distinctive_numbers());
            countries.any(|it| {
                normalise_in(it, IdType::IdNumber, word, NEWEST_RULES)
                    .is_ok_and(|id| id.reveal().starts_with(it.code()))
            })
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distinctive_numbers_are_found_in_text() {
        for text in [
            "C-BOXW310820HNERXN09",
            "CPF 390.533.447-05, late",
            "2341 2341 2346",
            "C-ZZZPZ0001Z",
        ] {
            assert!(has_foreign_number(text), "{text}");
        }
        assert!(!has_foreign_number("PER-20261130") && crate::is_masked("XXXX XXXX 2346"));
        let curps = (0..10).map(|check| format!("MEX XXXX900101HNEXXX0{check}"));
        assert_eq!(curps.filter(|it| !crate::is_masked(it)).count(), 1);
    }

    #[test]
    fn a_neighbour_is_not_taken_for_home() {
        assert!(names_country("Nigerian", Country::NIGERIA));
        for (name, home) in [("Niger", "NGA"), ("Nigeria", "NER"), ("Zimbabwe", "ZMB")] {
            assert!(
                !names_country(name, home.parse().expect("a country")),
                "{name}"
            );
        }
    }

    #[test]
    fn numbers_get_their_country() {
        for (country, given, expected) in [
            (Country::CHINA, "99000002", Some("99000002")),
            (Country::KENYA, "99000002", Some("KEN 99000002")),
            (
                Country::KENYA,
                "CN 999999199001010016",
                Some("CHN 999999199001010016"),
            ),
            (Country::KENYA, "1990-03-12", None),
            (Country::KENYA, "324567.81", None),
            (Country::BRAZIL, "1234567890", Some("BRA 01234567890")),
            (Country::BRAZIL, "1234567891", None),
            (Country::NIGERIA, "1234567890", None),
            (Country::INDONESIA, "9901015503900000", None),
        ] {
            let read = qualified(IdType::IdNumber, given.to_owned(), country);
            assert_eq!(read.ok().as_deref(), expected, "{given}");
        }
    }

    #[test]
    fn only_the_lenders_own_country_is_recognised() {
        for (country, text, expected) in [
            (Country::CHINA, "9901015503900001", None),
            (
                Country::INDONESIA,
                "9901015503900001",
                Some(IdType::IdNumber),
            ),
            (Country::INDONESIA, "850000000", None),
            (Country::INDONESIA, "15000000000", None),
            (Country::NIGERIA, "08030000001", Some(IdType::Phone)),
            (Country::KENYA, "99000002", Some(IdType::IdNumber)),
            (Country::KENYA, "20261130", None),
            (Country::KENYA, "125000.50", None),
        ] {
            assert_eq!(resembles(text, country), expected, "{text}");
        }
    }
}
