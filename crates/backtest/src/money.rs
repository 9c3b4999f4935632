//! Amounts of money in one unnamed currency.

use std::fmt;
use std::ops::AddAssign;

use interlock_report::gain::grouped;
use interlock_tables::{is_digits, whole_number};
use serde::{Serialize, Serializer};

/// The largest amount of one loan. Sums of millions of them still fit.
const MAX_CENTS: u64 = 100_000_000_000_000;

/// An amount, exact to a hundredth.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Money(u128);

impl Money {
    /// Reads `1234.5`, `1,234.50` or `¥1234`.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let text = text.trim_matches(['¥', '￥', '$', '元', ' ']);
        let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
        // `1.234` may be a thousand. Longer fractions come from a spreadsheet's arithmetic.
        let is_ambiguous = decimals.len() == 3 && whole.len() <= 3;
        if is_ambiguous || !is_digits(decimals) {
            return None;
        }
        let thousandths: u64 = format!("{decimals:0<3.3}").parse().ok()?;
        let cents = whole_number(whole)?
            .checked_mul(100)?
            .checked_add((thousandths + 5) / 10)?;
        (cents <= MAX_CENTS).then_some(Self(cents.into()))
    }

    /// The amount without its fraction, with commas between thousands.
    pub fn grouped(self) -> String {
        grouped((self.0 + 50) / 100)
    }
}

impl AddAssign for Money {
    fn add_assign(&mut self, other: Self) {
        self.0 += other.0;
    }
}

impl fmt::Display for Money {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.0 / 100, self.0 % 100) {
            (whole, 0) => write!(f, "{whole}"),
            (whole, cents) => write!(f, "{whole}.{cents:02}"),
        }
    }
}

impl Serialize for Money {
    #[expect(
        clippy::cast_precision_loss,
        reason = "JSON numbers with a fraction are doubles"
    )]
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match u64::try_from(self.0 / 100) {
            Ok(whole) if self.0.is_multiple_of(100) => to.serialize_u64(whole),
            _ => to.serialize_f64(self.0 as f64 / 100.0),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_read_exactly_or_refused() {
        for (text, cents) in [
            ("20000", 2_000_000),
            ("¥1,234.5", 123_450),
            ("0.29999999999", 30),
            ("1000.000元", 100_000),
        ] {
            assert_eq!(Money::parse(text), Some(Money(cents)), "{text}");
        }
        for text in [
            "",
            "-5",
            "1.234",
            "1.234,50",
            "12,5",
            "2万",
            "99999999999999999",
        ] {
            assert_eq!(Money::parse(text), None, "{text}");
        }
        assert_eq!(Money(123_456_750).grouped(), "1,234,568");
    }
}
