//! Why an identifier is refused.

use super::Country;
use super::schemes::Scheme;
use crate::IdType;

/// Why an identifier is invalid. Never contains the identifier.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum IdentifierError {
    /// Too short or too long.
    #[error("{id_type}: expected {}, got a length of {length}", expected(*.id_type))]
    Length {
        /// The kind of identifier expected.
        id_type: IdType,
        /// How long it is after spaces and punctuation are dropped (bytes for a device).
        length: usize,
    },
    /// A character that does not belong there.
    #[error("{id_type}: expected {}, but character {position} is something else", expected(*.id_type))]
    Character {
        /// The kind of identifier expected.
        id_type: IdType,
        /// The character's place, from 1, after outer white space is dropped.
        position: usize,
    },
    /// The check digit is not what the other digits demand: most likely a typing mistake.
    #[error("{id_type}: the check digit does not fit, so at least one digit is wrong")]
    CheckDigit {
        /// The kind of identifier expected.
        id_type: IdType,
    },
    /// The birth date in an identity number is not a day of the calendar, or has not come yet.
    #[error("{id_type}: the birth date in it does not exist, or has not come yet")]
    Date {
        /// The kind of identifier expected.
        id_type: IdType,
    },
    /// Digits of the right number that nobody can have.
    #[error("{id_type}: expected {}, but no such number can exist", expected(*.id_type))]
    Impossible {
        /// The kind of identifier expected.
        id_type: IdType,
    },
    /// It is not clear which country issued the document.
    #[error(
        "{id_type}: it is not clear which country issued it: write the country's three letters and a blank before the number, as in USA 123456789"
    )]
    Country {
        /// The kind of identifier expected.
        id_type: IdType,
    },
    /// The consortium does not know this kind of identifier yet.
    #[error(
        "{id_type}: this needs a consortium whose charter has rules = {}, and this one's has rules = {rules}",
        id_type.since_rules()
    )]
    Rules {
        /// The kind of identifier expected.
        id_type: IdType,
        /// The version of the rules that is in force.
        rules: u32,
    },
    /// Many people have it, or it stands for no value.
    #[error(
        "{id_type}: this is a placeholder that many people have, so it identifies nobody: omit the identifier if it is unknown"
    )]
    Placeholder {
        /// The kind of identifier expected.
        id_type: IdType,
    },
    /// An identity number or phone does not have the format of a country other than China.
    #[error("{id_type}: expected {}, {fault}", expected_in(*.country, *.id_type))]
    Foreign {
        /// The kind of identifier expected.
        id_type: IdType,
        /// The country that the number names, or else the node's.
        country: Country,
        /// What is wrong.
        fault: NumberFault,
    },
}

/// How a number differs from its country's format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NumberFault {
    /// It has this many letters and digits.
    #[error("got a length of {0}")]
    Length(usize),
    /// The character at this position, from 1, does not belong there.
    #[error("but character {0} is something else")]
    Character(usize),
    /// A check digit is wrong.
    #[error("but the check digit does not fit")]
    CheckDigit,
    /// The birth date is not a day of the calendar.
    #[error("but the birth date in it does not exist")]
    Date,
    /// No such number is issued.
    #[error("but no such number can exist")]
    Impossible,
    /// A phone without `+` could be several numbers.
    #[error("but this one is ambiguous without + and its calling code")]
    Ambiguous,
    /// An international phone has a trunk prefix, or an outdated form.
    #[error("but a trunk prefix or an outdated form follows the calling code")]
    Prefix,
}

impl IdentifierError {
    /// The error's stable name for programs.
    pub const fn code(&self) -> &'static str {
        match self {
            Self::Length { .. } => "IDENTIFIER_LENGTH",
            Self::Character { .. } => "IDENTIFIER_CHARACTER",
            Self::CheckDigit { .. } => "IDENTIFIER_CHECK_DIGIT",
            Self::Date { .. } => "IDENTIFIER_DATE",
            Self::Impossible { .. } => "IDENTIFIER_IMPOSSIBLE",
            Self::Country { .. } => "IDENTIFIER_COUNTRY",
            Self::Rules { .. } => "IDENTIFIER_RULES",
            Self::Placeholder { .. } => "IDENTIFIER_PLACEHOLDER",
            Self::Foreign { fault, .. } => match fault {
                NumberFault::Length(_) => "IDENTIFIER_LENGTH",
                NumberFault::Character(_) => "IDENTIFIER_CHARACTER",
                NumberFault::CheckDigit => "IDENTIFIER_CHECK_DIGIT",
                NumberFault::Date => "IDENTIFIER_DATE",
                NumberFault::Impossible | NumberFault::Prefix => "IDENTIFIER_IMPOSSIBLE",
                NumberFault::Ambiguous => "IDENTIFIER_COUNTRY",
            },
        }
    }

    /// The kind of identifier that was expected.
    pub const fn id_type(&self) -> IdType {
        match self {
            Self::Length { id_type, .. }
            | Self::Character { id_type, .. }
            | Self::CheckDigit { id_type }
            | Self::Date { id_type }
            | Self::Impossible { id_type }
            | Self::Country { id_type }
            | Self::Rules { id_type, .. }
            | Self::Foreign { id_type, .. }
            | Self::Placeholder { id_type } => *id_type,
        }
    }
}

fn expected_in(country: Country, id_type: IdType) -> String {
    let description = Scheme::of(country).description;
    match id_type {
        IdType::Phone => format!("a phone number in E.164 form, or as it is dialled in {country}"),
        _ if country.has_scheme() => description.to_owned(),
        _ => format!("an identity number of {country} ({description})"),
    }
}

/// What a right identifier looks like, for people.
const fn expected(id_type: IdType) -> &'static str {
    match id_type {
        IdType::IdNumber => {
            "18 digits (the last may be X) or the old 15 for China, or another country's code and number"
        }
        IdType::Phone => {
            "a phone number in E.164 form (+ and 8 to 15 digits), or a number of mainland China as it is dialled there"
        }
        IdType::BankCard => "12 to 19 digits",
        IdType::Device => "1 to 256 bytes without control characters",
        IdType::Passport => {
            "the country that issued it and 6 to 9 letters and digits, as in USA 123456789"
        }
        IdType::TravelPermit => {
            "a number as in H12345678 (Hong Kong), M12345678 (Macao) or 12345678 (Taiwan)"
        }
        IdType::ResidencePermit => {
            "18 digits (the last may be X), or 3 letters and 12 digits, as in KAZ110090123105"
        }
    }
}
