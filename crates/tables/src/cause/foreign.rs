//! The causes for faults that other modules find: in an identifier, in a date, and in reading a file.

use std::io;

use interlock_i18n::{Message, msg};
use interlock_record::{IdType, IdentifierError, NumberFault};
use zip::result::ZipError;

use super::{Cause, Place};
use crate::{MomentError, cause};

impl From<IdentifierError> for Cause {
    /// It reads as a node's refusal of the same identifier does.
    fn from(error: IdentifierError) -> Self {
        use IdentifierError::{Character, Impossible, Length};

        let fault = entry(error).described(error.to_string());
        let lacks_form = matches!(error, Length { .. } | Character { .. } | Impossible { .. });
        let cause = if lacks_form && error.id_type() == IdType::IdNumber {
            cause!(NotChineseId, fault)
        } else {
            cause!(Identifier, fault)
        };
        cause.at(Place::Identifier(error.id_type().name().into()))
    }
}

fn entry(error: IdentifierError) -> Message {
    use IdentifierError as E;

    const ABSENT: Option<&str> = None;
    let id_type = error.id_type();
    let (fault, country) = match error {
        E::Length { length, .. } => (NumberFault::Length(length), None),
        E::Character { position, .. } => (NumberFault::Character(position), None),
        E::CheckDigit { .. } => (NumberFault::CheckDigit, None),
        E::Date { .. } => (NumberFault::Date, None),
        E::Impossible { .. } => (NumberFault::Impossible, None),
        E::Foreign { fault, country, .. } => (fault, Some(country)),
        E::Country { .. } => return msg!(diagnostic_identifier_country, fault = ABSENT),
        E::Placeholder { .. } => return msg!(diagnostic_identifier_placeholder),
        E::Rules { rules, .. } => {
            let required = id_type.since_rules();
            return msg!(diagnostic_identifier_rules, required, rules);
        }
    };
    match fault {
        NumberFault::Length(_) => msg!(diagnostic_identifier_length, country, id_type),
        NumberFault::Character(_) => msg!(diagnostic_identifier_character),
        NumberFault::CheckDigit => msg!(diagnostic_identifier_check_digit),
        NumberFault::Date => msg!(diagnostic_identifier_date),
        NumberFault::Impossible => msg!(diagnostic_identifier_impossible, fault = ABSENT),
        NumberFault::Prefix => msg!(diagnostic_identifier_impossible, fault = Some("PREFIX")),
        NumberFault::Ambiguous => msg!(diagnostic_identifier_country, fault = Some("AMBIGUOUS")),
    }
}

impl From<&MomentError> for Cause {
    fn from(error: &MomentError) -> Self {
        let (cause, text) = match error {
            MomentError::Unknown(text) => (cause!(BadDate), text),
            MomentError::YearLast(text) => (cause!(YearLast), text),
            MomentError::Impossible(text) => (cause!(ImpossibleDate), text),
        };
        cause.got(format!("{text:?}"))
    }
}

impl From<io::Error> for Cause {
    fn from(error: io::Error) -> Self {
        cause!(Unreadable, error)
    }
}

impl From<ZipError> for Cause {
    fn from(error: ZipError) -> Self {
        cause!(Damaged, error)
    }
}
