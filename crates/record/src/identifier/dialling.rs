//! Phone numbers at a node outside China.
//!
//! A prefix after the calling code, as in +62 0812, is dropped only if the number is invalid with it. Whatever is valid
//! as written may already be stored under that tag.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::LazyLock;

use zeroize::Zeroizing;

use super::national::refuse_decimals;
use super::{Country, IdentifierError, NumberFault, dialled, room_for, typed};
use crate::IdType;

static PLANS: LazyLock<BTreeMap<&str, NumberingPlan>> = LazyLock::new(|| {
    let lines = include_str!("dialling.txt")
        .lines()
        .filter(|line| !line.starts_with('#'));
    lines
        .map(|line| {
            (
                &line[..3],
                NumberingPlan::parse(line).expect("a test reads the table"),
            )
        })
        .collect()
});

/// A country's numbering plan. A national number is what follows the calling code.
struct NumberingPlan {
    country: Country,
    calling_code: &'static str,
    /// Empty if there is none.
    trunk_prefix: &'static str,
    lengths: RangeInclusive<usize>,
    mobile_lengths: RangeInclusive<usize>,
}

/// The E.164 form of a number that is international, or written as in `country`.
pub(super) fn phone(raw: &str, country: Country) -> Result<Zeroizing<String>, IdentifierError> {
    as_written(raw, country).or_else(|error| match error {
        IdentifierError::Foreign {
            fault: NumberFault::Ambiguous | NumberFault::Character(_),
            ..
        } => Err(error),
        _ => without_prefix(raw, country).ok_or(error),
    })
}

/// The E.164 form of a number that has a redundant prefix after its calling code.
fn without_prefix(raw: &str, country: Country) -> Option<Zeroizing<String>> {
    let digits = dialled(raw).ok()?;
    let international = digits
        .strip_prefix('+')
        .or_else(|| digits.strip_prefix("00"));
    let digits = international.unwrap_or(&digits);
    let mut plans = PLANS.get(country.code()).into_iter().chain(PLANS.values());
    let plan = plans.find(|it| digits.starts_with(it.calling_code))?;
    let national = plan.after_redundant_prefix(&digits[plan.calling_code.len()..])?;
    if international.is_none() && (plan.country != country || !plan.is_mobile(national)) {
        return None;
    }
    super::phone(&Zeroizing::new(["+", plan.calling_code, national].concat())).ok()
}

/// As [`phone`], but refuses a prefix after the calling code.
fn as_written(raw: &str, country: Country) -> Result<Zeroizing<String>, IdentifierError> {
    let refusal = |fault| IdentifierError::Foreign {
        id_type: IdType::Phone,
        country,
        fault,
    };
    let in_country = |error| match error {
        IdentifierError::Length { length, .. } => refusal(NumberFault::Length(length)),
        IdentifierError::Character { position, .. } => refusal(NumberFault::Character(position)),
        _ => refusal(NumberFault::Impossible),
    };

    refuse_decimals(raw).map_err(refusal)?;
    let digits = dialled(raw).map_err(in_country)?;
    let plan = PLANS.get(country.code());
    let international = if digits.starts_with('+') {
        digits
    } else if let Some(rest) = digits.strip_prefix("00") {
        // In many countries, the digits after 00 choose a carrier.
        if !plan.is_some_and(|plan| rest.starts_with(plan.calling_code)) {
            return Err(refusal(NumberFault::Ambiguous));
        }
        digits
    } else {
        plan.ok_or(NumberFault::Ambiguous)
            .and_then(|it| it.complete(&digits))
            .map_err(refusal)?
    };

    let text = super::phone(&international).map_err(in_country)?;
    let mut plans = plan
        .into_iter()
        .chain(Country::with_schemes().map(|it| &PLANS[it.code()]));
    let fault = match plans.find_map(|it| Some((it, text[1..].strip_prefix(it.calling_code)?))) {
        Some((plan, national)) => plan.fault(national),
        None => (raw.contains("(0)") && !text.starts_with("+86")).then_some(NumberFault::Prefix),
    };
    fault.map_or(Ok(text), |fault| Err(refusal(fault)))
}

/// Whether a phone without a calling code is a landline in China, and a mobile number in another country.
pub fn may_be_foreign_mobile(raw: &str) -> bool {
    // Nearly every Chinese landline fits the plans of Brazil and Mexico, and none fits Kenya's.
    const SIMILAR: [Country; 3] = [Country::INDONESIA, Country::INDIA, Country::NIGERIA];
    let mut digits = typed(raw, &[' ', '(']).map(|(_, c)| c);
    digits.next() == Some('0')
        && digits.next() != Some('0')
        && super::phone(raw).is_ok()
        && SIMILAR.iter().any(|country| country.has_mobile(raw))
}

/// The national part of a normalised number, if it is one of `country`.
pub(super) fn national_part(text: &str, country: Country) -> Option<&str> {
    text.strip_prefix('+')?
        .strip_prefix(PLANS.get(country.code())?.calling_code)
}

impl Country {
    /// Whether a text is a correctly written mobile number of this country. Always false for China.
    pub fn has_mobile(self, raw: &str) -> bool {
        as_written(raw, self).is_ok_and(|text| {
            national_part(&text, self).is_some_and(|number| PLANS[self.code()].is_mobile(number))
        })
    }
}

impl NumberingPlan {
    fn parse(line: &'static str) -> Option<Self> {
        let range = |text: &str| {
            let (least, most) = text.split_once('-').unwrap_or((text, text));
            Some(least.parse().ok()?..=most.parse().ok()?)
        };
        let mut words = line.split(' ');
        Some(Self {
            country: words.next()?.parse().ok()?,
            calling_code: words.next()?,
            trunk_prefix: words.next()?.trim_matches('-'),
            lengths: range(words.next()?)?,
            mobile_lengths: range(words.next()?)?,
        })
    }

    /// Adds the calling code to digits that have exactly one reading.
    fn complete(&self, digits: &str) -> Result<Zeroizing<String>, NumberFault> {
        let dialled = [
            digits.strip_prefix(self.trunk_prefix),
            self.after_other_prefix(digits),
        ];
        // Spreadsheets drop a leading zero or plus sign. A landline could then also lack its area code.
        let shortened = [Some(digits), digits.strip_prefix(self.calling_code)];
        let mut readings = (dialled
            .into_iter()
            .flatten()
            .filter(|it| self.is_national(it)))
        .chain(
            shortened
                .into_iter()
                .flatten()
                .filter(|it| self.is_mobile(it)),
        );
        let national = readings.next().ok_or(NumberFault::Impossible)?;
        if readings.any(|other| other != national) {
            return Err(NumberFault::Ambiguous);
        }
        let mut text = room_for(4 + national.len());
        text.extend(["+", self.calling_code, national]);
        Ok(text)
    }

    /// The national number in the digits after the calling code, if they repeat that code or have a domestic prefix.
    fn after_redundant_prefix<'a>(&self, digits: &'a str) -> Option<&'a str> {
        // A single digit too many is more likely a typing error in a number that begins like the code.
        let repeated = digits.strip_prefix(self.calling_code).filter(|rest| {
            digits.len() > self.lengths.end() + 1 || self.begins_as_mobile(rest) == Some(true)
        });
        let digits = repeated.unwrap_or(digits);
        let after_trunk = match (self.country, self.trunk_prefix) {
            (Country::MEXICO, _) => digits.strip_prefix('1'),
            (_, "") => None,
            (_, prefix) => digits.strip_prefix(prefix),
        };
        let readings = [repeated, after_trunk, self.after_other_prefix(digits)];
        readings
            .into_iter()
            .flatten()
            .find(|it| self.is_national(it))
    }

    /// What follows a Brazilian carrier's code, or a prefix that Mexico abolished in 2019.
    fn after_other_prefix<'a>(&self, digits: &'a str) -> Option<&'a str> {
        match self.country {
            Country::BRAZIL => digits.strip_prefix('0')?.get(2..),
            Country::MEXICO => ["01", "044", "045", "521"]
                .into_iter()
                .find_map(|it| digits.strip_prefix(it)),
            _ => None,
        }
    }

    /// Whether a national number has no prefix left in it, and no digit missing that has since been added.
    fn is_well_formed(&self, national: &str) -> bool {
        match (self.country, national.as_bytes()) {
            (Country::BRAZIL, [b'1'..=b'9', b'1'..=b'9', first, rest @ ..]) => {
                matches!((first, rest.len()), (b'9', 8) | (b'2'..=b'5', 7))
            }
            (Country::BRAZIL, _) => false,
            (Country::MEXICO, _) => !national.starts_with(['0', '1']),
            _ => self.trunk_prefix.is_empty() || !national.starts_with('0'),
        }
    }

    /// What is wrong with the digits after the calling code.
    fn fault(&self, national: &str) -> Option<NumberFault> {
        let is_mobile = self.begins_as_mobile(national) == Some(true);
        let lengths = if is_mobile {
            &self.mobile_lengths
        } else {
            &self.lengths
        };
        let repeats_code =
            national.len() > *lengths.end() + 1 && national.starts_with(self.calling_code);
        if repeats_code || !self.is_well_formed(national) {
            return Some(NumberFault::Prefix);
        }
        let length = self.calling_code.len() + national.len();
        (!lengths.contains(&national.len())).then_some(NumberFault::Length(length))
    }

    fn is_national(&self, digits: &str) -> bool {
        self.fault(digits).is_none()
    }

    fn is_mobile(&self, digits: &str) -> bool {
        self.begins_as_mobile(digits) != Some(false)
            && self.mobile_lengths.contains(&digits.len())
            && self.is_national(digits)
    }

    /// `None` if the first digit does not tell.
    fn begins_as_mobile(&self, digits: &str) -> Option<bool> {
        Some(match self.country {
            Country::INDONESIA => digits.starts_with('8'),
            Country::INDIA => digits.starts_with(['6', '7', '8', '9']),
            Country::KENYA => digits.starts_with(['1', '7']),
            Country::NIGERIA => digits.starts_with(['7', '8', '9']),
            _ => return None,
        })
    }
}
