//! Countries and their codes.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;
use std::str::FromStr;
use std::sync::LazyLock;

use serde::{Deserialize, Deserializer};

use super::passport::COUNTRIES;
use super::schemes::{PAN, Scheme};

/// Hong Kong and Macao issue Chinese passports, but have their own identity numbers and calling codes.
const REGIONS: [&str; 2] = ["HKG HK", "MAC MO"];

static BY_CODE: LazyLock<BTreeMap<&str, Country>> = LazyLock::new(|| {
    let mut by_code = BTreeMap::new();
    for line in COUNTRIES
        .lines()
        .filter(|line| !line.starts_with('#'))
        .chain(REGIONS)
    {
        let country = Country(&line[..3]);
        let codes = line
            .split(' ')
            .filter(|code| code.len() == 2 || *code == country.0);
        by_code.extend(codes.map(|code| (code, country)));
    }
    by_code
});

/// A country of ISO 3166-1. It is parsed from two or three letters, and displayed as three.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Country(&'static str);

/// A text is not the code of a country.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected a country's ISO 3166 code of two or three letters, such as ID or KEN")]
pub struct UnknownCountry;

impl Country {
    /// Mainland China, the default.
    pub const CHINA: Self = Self("CHN");
    /// Brazil.
    pub const BRAZIL: Self = Self("BRA");
    /// India.
    pub const INDIA: Self = Self("IND");
    /// Indonesia.
    pub const INDONESIA: Self = Self("IDN");
    /// Kenya.
    pub const KENYA: Self = Self("KEN");
    /// Mexico.
    pub const MEXICO: Self = Self("MEX");
    /// Nigeria.
    pub const NIGERIA: Self = Self("NGA");

    /// The countries besides China whose identity numbers are validated.
    pub fn with_schemes() -> impl Iterator<Item = Self> {
        Scheme::countries()
    }

    /// Its three letters.
    pub const fn code(self) -> &'static str {
        self.0
    }

    /// Its two letters, if it has any.
    pub fn short_code(self) -> Option<&'static str> {
        BY_CODE
            .iter()
            .find(|(code, country)| code.len() == 2 && **country == self)
            .map(|(code, _)| *code)
    }

    /// Whether its identity numbers are validated against a published format.
    pub fn has_scheme(self) -> bool {
        self == Self::CHINA || Self::with_schemes().any(|country| country == self)
    }

    /// Whether its identity numbers have a date or a check digit, which most other numbers lack.
    pub fn has_distinctive_numbers(self) -> bool {
        self.has_scheme() && !matches!(self, Self::KENYA | Self::NIGERIA)
    }

    /// How many letters and digits its identity numbers have.
    pub fn number_lengths(self) -> RangeInclusive<usize> {
        match self {
            Self::CHINA => 18..=18,
            Self::INDIA => PAN.width..=Scheme::of(self).width,
            _ => Scheme::of(self).lengths.clone(),
        }
    }

    /// What an identity number without a label is read as, if that has the same name in every language.
    pub fn number_name(self) -> Option<&'static str> {
        match self {
            Self::BRAZIL => Some("CPF"),
            Self::INDIA => Some("PAN / Aadhaar"),
            Self::INDONESIA => Some("NIK"),
            Self::MEXICO => Some("CURP"),
            Self::NIGERIA => Some("NIN"),
            _ => None,
        }
    }
}

impl Default for Country {
    fn default() -> Self {
        Self::CHINA
    }
}

impl fmt::Display for Country {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}

impl FromStr for Country {
    type Err = UnknownCountry;

    fn from_str(code: &str) -> Result<Self, UnknownCountry> {
        BY_CODE
            .get(code.to_ascii_uppercase().as_str())
            .copied()
            .ok_or(UnknownCountry)
    }
}

impl<'de> Deserialize<'de> for Country {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?
            .parse()
            .map_err(serde::de::Error::custom)
    }
}
