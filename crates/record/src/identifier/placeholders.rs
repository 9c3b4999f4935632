//! Values that stand in the place of an identifier and are nobody's. Two flags on one of them would lock everybody
//! who has it.

use std::collections::{BTreeMap, BTreeSet};
use std::str::FromStr as _;

use zeroize::Zeroizing;

use super::schemes::{is_generic_curp, is_masked_pan};
use super::{Country, IdentifierError, Normalised, normalise, normalise_in};
use crate::{IdType, NEWEST_RULES, UnknownTerm};

/// The program's own list.
const LIST: &str = include_str!("placeholders.txt");
const HASHED: &str = include_str!("hashed_placeholders.txt");

/// Known placeholders.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Placeholders {
    /// The listed values, as they are compared.
    compared: BTreeMap<IdType, BTreeSet<String>>,
    listed: Vec<Normalised>,
}

/// What is wrong with a line of a list of placeholders.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BadPlaceholder {
    /// It has no value.
    #[error("expected a kind of identifier and a value, as in DEVICE unknown")]
    NoValue,
    /// It does not begin with a kind of identifier.
    #[error(transparent)]
    IdType(UnknownTerm),
    /// The value is refused anyway.
    #[error("this value need not be listed, because it is always refused: {0}")]
    Identifier(IdentifierError),
}

impl Default for Placeholders {
    /// Those that the program knows.
    fn default() -> Self {
        let mut known = Self {
            compared: BTreeMap::new(),
            listed: Vec::new(),
        };
        known
            .add(LIST, Country::CHINA)
            .expect("a test reads the list");

        let hashes = HASHED
            .lines()
            .flat_map(|it| it.split_whitespace().take_while(|it| *it != "#"));
        for hash in hashes {
            let id = normalise(IdType::Device, hash, NEWEST_RULES);
            known.insert(id.expect("a test reads the list"));
        }
        known
    }
}

impl Placeholders {
    /// Adds those of a list: a kind of identifier and a value on each line; `#` begins a comment.
    /// Numbers that name no country are those of `home`.
    ///
    /// # Errors
    /// The number of the first line that is wrong, from 1, and what is wrong.
    pub fn add(&mut self, list: &str, home: Country) -> Result<(), (u32, BadPlaceholder)> {
        for (number, line) in (1..).zip(list.lines()) {
            let line = line.trim();
            if line.is_empty() || line.starts_with('#') {
                continue;
            }
            self.insert(placeholder(line, home).map_err(|error| (number, error))?);
        }
        Ok(())
    }

    fn insert(&mut self, id: Normalised) {
        let known = self.compared.entry(id.id_type()).or_default();
        known.insert(compared(&id).to_string());

        let newest = normalise(id.id_type(), id.reveal(), NEWEST_RULES);
        self.listed.extend(newest.ok().filter(|it| *it != id));
        self.listed.push(id);
    }

    /// The listed values, in the spelling of each version of the rules. Those that only a pattern describes are
    /// not among them.
    pub fn listed(&self) -> &[Normalised] {
        &self.listed
    }

    /// Whether an identifier is nobody's.
    pub fn contains(&self, id: &Normalised) -> bool {
        let device = (id.id_type() == IdType::Device).then(|| compared(id));
        let text = device.as_ref().map_or(id.reveal(), |it| it.as_str());
        let is_nothing = match id.id_type() {
            IdType::Device => text.bytes().all(|byte| byte == b'0'),
            IdType::Passport | IdType::TravelPermit => repeats_one_character(text),
            IdType::IdNumber => id.foreign_number().is_some_and(|it| {
                repeats_one_character(it.trim_start_matches('0'))
                    || (text.starts_with("MEX") && is_generic_curp(it))
                    || (text.starts_with("IND") && is_masked_pan(it))
            }),
            IdType::Phone | IdType::BankCard | IdType::ResidencePermit => false,
        };
        is_nothing
            || self
                .compared
                .get(&id.id_type())
                .is_some_and(|listed| listed.contains(text))
    }
}

fn placeholder(line: &str, home: Country) -> Result<Normalised, BadPlaceholder> {
    let (id_type, value) = line
        .split_once(char::is_whitespace)
        .ok_or(BadPlaceholder::NoValue)?;
    let id_type = IdType::from_str(id_type).map_err(BadPlaceholder::IdType)?;
    let rules = id_type.since_rules();
    normalise_in(home, id_type, value, rules).map_err(BadPlaceholder::Identifier)
}

/// Whether the number of a document is one character again and again, after the letters with which it may begin.
fn repeats_one_character(text: &str) -> bool {
    let number = text.rsplit(' ').next().unwrap_or(text);
    let digits = number.trim_start_matches(|c: char| c.is_ascii_alphabetic());
    let run = if digits.is_empty() { number } else { digits };
    run.len() >= 6 && run.bytes().all(|byte| byte == run.as_bytes()[0])
}

/// What is compared: of a device, its letters and digits.
fn compared(id: &Normalised) -> Zeroizing<String> {
    let text = id.reveal();
    if id.id_type() != IdType::Device {
        return Zeroizing::new(text.to_owned());
    }
    let mut compared = Zeroizing::new(String::with_capacity(text.len()));
    for letter in text.chars().filter(|letter| letter.is_alphanumeric()) {
        compared.push(letter.to_ascii_lowercase());
    }
    compared
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_many_people_have_is_nobody() {
        let known = Placeholders::default();
        let is_nobody =
            |id_type, text| known.contains(&normalise(id_type, text, 2).expect("it is valid"));
        for (id_type, text) in [
            (IdType::Device, "00000000-0000-0000-0000-000000000000"),
            (IdType::Device, "000000000000000"),
            (IdType::Device, "0"),
            (IdType::Device, "--"),
            (IdType::Device, "Unknown"),
            (IdType::Device, "(null)"),
            (IdType::Device, "N/A"),
            (IdType::Device, "02-00-00-00-00-00"),
            (IdType::IdNumber, "111111111111111"),
            (IdType::IdNumber, "BRA 111.111.111-11"),
            (IdType::IdNumber, "KEN 9999999"),
            (IdType::IdNumber, "MEX XEXX010101HNEXXXA4"),
            (IdType::IdNumber, "MEX XEXX010101MNEXXXA4"),
            (IdType::IdNumber, "MEX XEXX010101MNEXXXA8"),
            (IdType::IdNumber, "IND XXXPK4821X"),
            (IdType::IdNumber, "BRA 123.456.789-09"),
            (IdType::IdNumber, "NGA 12345678901"),
            (IdType::Device, "9F89C84A559F573636A47FF8DAED0D33"),
            (IdType::Device, "Default"),
            (IdType::Phone, "+86 138 0013 8000"),
            (IdType::BankCard, "4242 4242 4242 4242"),
            (IdType::Passport, "CN G00000000"),
            (IdType::Passport, "USA 999999999"),
            (IdType::Passport, "D XXXXXXXXX"),
            (IdType::Passport, "CHN E12345678"),
            (IdType::TravelPermit, "H00000000"),
            (IdType::TravelPermit, "1111111101"),
            (IdType::TravelPermit, "12345678"),
        ] {
            assert!(is_nobody(id_type, text), "{text}");
        }
        for (id_type, text) in [
            (IdType::Device, "00000000-0000-0000-0000-000000000001"),
            (IdType::Device, "unknown-1"),
            (IdType::Device, "13800138000"),
            (IdType::IdNumber, "11010519491231002X"),
            (IdType::IdNumber, "IND XXXPK4821K"),
            (IdType::IdNumber, "KEN 12345678"),
            (IdType::Phone, "13888888888"),
            (IdType::Passport, "DEU CFGHJKLM3"),
            (IdType::Passport, "DEU C0FX0GT0H"),
            (IdType::TravelPermit, "H10000000"),
        ] {
            assert!(!is_nobody(id_type, text), "{text}");
        }
    }

    #[test]
    fn the_hash_of_a_listed_device_is_nobody_either() {
        use sha2::{Digest as _, Sha256};

        let known = Placeholders::default();
        for device in LIST.lines().filter_map(|it| it.strip_prefix("DEVICE ")) {
            let hash = crate::hex(&Sha256::digest(device)[..]);
            let id = normalise(IdType::Device, &hash, NEWEST_RULES).expect("it is valid");
            assert!(known.contains(&id), "{device}");
        }
    }

    #[test]
    fn members_add_their_own() {
        let mut known = Placeholders::default();
        known
            .add("# ours\n\nDEVICE Shop-Tablet 7\n", Country::CHINA)
            .expect("it is right");
        let tablet = normalise(IdType::Device, "shop-tablet-7", 1).expect("it is valid");
        assert!(known.contains(&tablet));
        for (list, line, expected) in [
            (
                "DEVICE a\nDEVICE",
                2,
                "expected a kind of identifier and a value",
            ),
            ("GADGET a", 1, "expected one of"),
            (
                "PHONE 123",
                1,
                "this value need not be listed, because it is always refused",
            ),
        ] {
            let (found, error) = known.add(list, Country::CHINA).expect_err(list);
            assert_eq!(found, line, "{list}");
            assert!(error.to_string().contains(expected), "{error}");
        }
    }
}
