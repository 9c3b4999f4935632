//! The table `[loans]`, and the amounts that it shares with loan reports.

use std::fmt;
use std::str::FromStr;

use anyhow::ensure;
use interlock_engine::ledger::rows::RefusalKey;
use interlock_engine::local::LoanSettings;
use interlock_record::Span;
use jiff::tz::TimeZone;
use serde::{Deserialize, Deserializer, de};

use crate::access::Access;
use crate::custody::peppers::Peppers;

/// The most digits before the decimal point, and after it.
const DIGITS: (usize, usize) = (15, 4);
/// How many of an [`Amount`]'s units make one unit of the currency.
const UNIT: u128 = 10_000;

/// How loan reports are read.
#[derive(Debug, Clone, Copy, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct LoansConfig {
    /// Arrears below this amount raise no flag. Default: there is no minimum.
    pub min_overdue_amount: Option<Amount>,
    /// For how long a flag covers later reports of the same arrears. Default: every report signs a flag.
    pub renew_every: Option<Span>,
    /// The longest expected time between two reports of a running loan. Default: missing reports are not noticed.
    pub report_interval: Option<Span>,
    /// Whether a report that contradicts earlier ones needs `correction` or `new_facts`.
    pub strict: bool,
    /// Whether an unanswered dispute blocks a loan's reports too, and only a person can reinstate a loan.
    pub confirm_reinstatement: bool,
}

impl LoansConfig {
    /// The `report_interval` of a nightly job, with time for a late one.
    pub const NIGHTLY_INTERVAL: Span = Span::from_secs(36 * 3_600);

    /// Checks that the node can recognise a person, if `confirm_reinstatement` requires that.
    pub(crate) fn check_tokens(self, access: &Access) -> anyhow::Result<()> {
        ensure!(
            !self.confirm_reinstatement || access.tokens().is_some(),
            "loans.confirm_reinstatement: expected api.tokens as well"
        );
        Ok(())
    }

    pub(super) fn settings(self, time_zone: TimeZone, peppers: &Peppers) -> LoanSettings {
        // The oldest pepper, so that the hashes stay valid when a new one arrives.
        let oldest = peppers.all().next();
        let key = oldest.map(|(_, pepper)| RefusalKey(pepper.key_digest("\0refusals").0));
        LoanSettings {
            renew_every: self.renew_every,
            is_strict: self.strict,
            confirm_reinstatement: self.confirm_reinstatement,
            time_zone: Some(time_zone),
            refusal_key: key.unwrap_or_default(),
        }
    }
}

/// An amount of money, in ten-thousandths of the member's currency unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Amount(pub u64);

impl FromStr for Amount {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
        let is_number = |it: &str| !it.is_empty() && it.bytes().all(|byte| byte.is_ascii_digit());
        let decimals = fraction.trim_end_matches('0');
        let is_valid = is_number(whole)
            && is_number(fraction)
            && whole.len() <= DIGITS.0
            && decimals.len() <= DIGITS.1;

        if !is_valid {
            return Err(
                "expected an amount such as 12500.50, without a sign or separators, and with at most four decimals",
            );
        }

        let padded = decimals.bytes().chain([b'0'; DIGITS.1]).take(DIGITS.1);
        let digits = whole.bytes().chain(padded).map(|it| u64::from(it - b'0'));
        Ok(Self(digits.fold(0, |units, digit| units * 10 + digit)))
    }
}

impl Amount {
    /// An amount, or a sum too large for one, with at least two decimals.
    pub(crate) fn decimal(units: u128) -> String {
        let decimals = format!("{:04}", units % UNIT);
        format!("{}.{:0<2}", units / UNIT, decimals.trim_end_matches('0'))
    }
}

impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Self::decimal(self.0.into()))
    }
}

/// Accepts a number or a string.
impl<'de> Deserialize<'de> for Amount {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = match toml::Value::deserialize(deserializer)? {
            toml::Value::String(text) => text,
            toml::Value::Integer(number) => number.to_string(),
            toml::Value::Float(number) => number.to_string(),
            _ => String::new(),
        };
        text.parse().map_err(de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_are_exact_or_refused() {
        for (text, shown) in [
            ("0", "0.00"),
            ("12500.5", "12500.50"),
            ("0.0001", "0.0001"),
            ("007.120000", "7.12"),
            ("999999999999999.9999", "999999999999999.9999"),
        ] {
            assert_eq!(
                text.parse::<Amount>().map(|it| it.to_string()).as_deref(),
                Ok(shown)
            );
        }
        for text in [
            "",
            ".5",
            "5.",
            "-1",
            "+1",
            "1,200",
            "1e3",
            " 1",
            "0.00001",
            "1.2.3",
            "1000000000000000",
        ] {
            assert!(text.parse::<Amount>().is_err(), "{text}");
        }
    }

    #[test]
    fn the_minimum_is_a_number_or_a_string() {
        for (value, units) in [("100", 1_000_000), ("99.9", 999_000), ("\"0.01\"", 100)] {
            let config: LoansConfig =
                toml::from_str(&format!("min_overdue_amount = {value}")).expect("valid");
            assert_eq!(config.min_overdue_amount, Some(Amount(units)));
        }
        assert!(toml::from_str::<LoansConfig>("min_overdue_amount = -1").is_err());
    }
}
