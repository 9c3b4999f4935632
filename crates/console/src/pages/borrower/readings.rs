//! The identifiers that a searched text can be.

use interlock_record::{
    Country, IdType, IdentifierError, Normalised, NumberFault, normalise, normalise_in,
};
use interlock_types::identifiers::identifier_in;

/// Shorter numbers are more likely a mistyped reference than an old Kenyan ID number.
const MIN_CERTAIN_DIGITS: usize = 7;

pub(super) struct Readings {
    /// An ID number, mobile number or bank card, which other text hardly ever is by accident. In some countries, the
    /// same digits can be both of the first two.
    pub certain: Vec<Normalised>,
    /// The identity documents that it can be, and outside China the phone and the bank card.
    pub possible: Vec<Normalised>,
    /// Whether it has the form of an ID number, but a wrong check digit or date.
    pub is_mistyped_id: bool,
    /// Whether it is an ID number only by its length, as a mistyped customer reference would be too.
    pub is_unchecked_id: bool,
}

impl Readings {
    pub(super) fn of(text: &str, home: Country) -> Self {
        let read = |id_type| normalise_in(home, id_type, text, u32::MAX);
        let is_mistyped_id = match read(IdType::IdNumber) {
            Err(IdentifierError::CheckDigit { .. } | IdentifierError::Date { .. }) => {
                text.chars().filter(|it| it.is_alphanumeric()).count() >= 18
            }
            Err(IdentifierError::Foreign { fault, .. }) => {
                matches!(fault, NumberFault::CheckDigit | NumberFault::Date)
            }
            _ => false,
        };

        let is_id = read(IdType::IdNumber).is_ok_and(|id| is_certain(&id, text));
        let other = if home == Country::CHINA {
            if is_mistyped_id || is_id {
                None
            } else {
                identifier_in(text)
            }
        } else {
            // A mistyped CPF can be a mobile number, unless it is written like one.
            let is_dialled = text.starts_with(['+', '(']);
            let is_phone = is_dialled || (home.has_mobile(text) && !is_mistyped_id);
            is_phone.then_some(IdType::Phone)
        };
        // A phone must not hide an ID number that has the same digits.
        let is_id = is_id || (other.is_some() && home != Country::CHINA);
        let certain = is_id.then_some(IdType::IdNumber).into_iter().chain(other);

        let is_offered = |id_type: &IdType| match id_type {
            IdType::Phone | IdType::BankCard => home != Country::CHINA,
            _ => id_type.is_document(),
        };
        let offered = IdType::ALL.iter().copied().filter(is_offered);
        Self {
            certain: certain.filter_map(|it| read(it).ok()).collect(),
            possible: offered
                .filter_map(|it| read(it).ok().filter(|id| id.id_type() == it))
                .collect(),
            is_mistyped_id,
            is_unchecked_id: !home.has_distinctive_numbers()
                && read(IdType::IdNumber).is_ok()
                && normalise(IdType::IdNumber, text, u32::MAX).is_err(),
        }
    }
}

/// Whether a valid ID number is unlikely to be meant as something else. Without a scheme, any reference is valid.
fn is_certain(id: &Normalised, text: &str) -> bool {
    let has_scheme =
        id.foreign_number().is_none() || id.reveal()[..3].parse().is_ok_and(Country::has_scheme);
    let is_short = id.reveal().starts_with(Country::KENYA.code())
        && text.chars().filter(|it| it.is_numeric()).count() < MIN_CERTAIN_DIGITS;
    has_scheme && !is_short
}

#[cfg(test)]
mod tests {
    use super::*;

    fn certain(text: &str) -> Option<IdType> {
        Readings::of(text, Country::CHINA)
            .certain
            .first()
            .map(Normalised::id_type)
    }

    #[test]
    fn the_nodes_country_decides_what_a_number_is() {
        use IdType::{IdNumber, Phone};
        for (home, text, expected) in [
            ("CN", "IDN 9901015503900001", &[IdNumber][..]),
            ("ID", "CHN 11010519491231002X", &[IdNumber]),
            ("ID", "9901015503900001", &[IdNumber]),
            ("ID", "0812-0000-0012", &[Phone]),
            ("ID", "5555555555554444", &[]),
            ("IN", "ZZZPZ0001Z", &[IdNumber]),
            ("NG", "BVN 99000000901", &[IdNumber]),
            ("KE", "99000002", &[IdNumber]),
            ("KE", "0700 000002", &[Phone]),
            ("NG", "08030000001", &[IdNumber, Phone]),
            ("BR", "119.000.000-01", &[]),
            ("BR", "(11) 90000-0001", &[Phone]),
            ("PH", "C-1001", &[]),
        ] {
            let found = Readings::of(text, home.parse().expect("a country")).certain;
            assert_eq!(
                found.iter().map(Normalised::id_type).collect::<Vec<_>>(),
                expected,
                "{text}"
            );
        }
    }

    #[test]
    fn identifiers_are_recognised_as_people_type_them() {
        for text in [
            "11010519491231002X",
            "110105 19491231 002x",
            "１１０１０５１９４９１２３１００２Ｘ",
        ] {
            assert_eq!(certain(text), Some(IdType::IdNumber), "{text}");
        }
        for text in ["13912345678", "+86 139-1234-5678"] {
            assert_eq!(certain(text), Some(IdType::Phone), "{text}");
        }
        for text in ["C-1001", "USA 910239248", "dev-7", "L-13912345678"] {
            assert_eq!(certain(text), None, "{text}");
        }
    }

    #[test]
    fn a_mistyped_id_number_is_never_answered_as_something_else() {
        // It begins like a UnionPay card, so some of the typing errors are valid card numbers.
        let numbers = (1_230..1_250).map(|end| format!("62010219900307{end}"));
        let valid = numbers
            .into_iter()
            .find(|it| certain(it) == Some(IdType::IdNumber));
        let valid = valid.expect("a check digit fits");
        for (at, digit) in (0..18).flat_map(|at| ('0'..='9').map(move |digit| (at, digit))) {
            let mut typed = valid.clone();
            typed.replace_range(at..=at, &digit.to_string());
            assert!(
                typed == valid || certain(&typed).is_none(),
                "digit {at} as {digit}"
            );
        }
    }
}
