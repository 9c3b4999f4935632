//! The table `[loans]`, and the amounts that it shares with loan reports.

use std::fmt;
use std::str::FromStr;

use anyhow::ensure;
use interlock_engine::ledger::rows::RefusalKey;
use interlock_engine::local::LoanSettings;
use interlock_record::Span;
use jiff::tz::TimeZone;
use serde::{Deserialize, Deserializer, de};

use super::or_none;
use crate::custody::peppers::Peppers;

/// The most digits before the decimal point, and after it.
const DIGITS: (usize, usize) = (15, 4);
/// How many of an [`Amount`]'s units make one unit of the currency.
const UNIT: u64 = 10_000;

/// How loan reports are read.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct LoansConfig {
    /// The stated minimum. [`Self::minimum`] is the one that applies.
    pub min_overdue_amount: Option<Amount>,
    /// For how long a flag covers later reports of the same arrears.
    pub renew_every: Span,
    /// The longest expected time between two reports of a running loan; `None`: missing reports are not noticed.
    #[serde(deserialize_with = "or_none")]
    pub report_interval: Option<Span>,
}

impl Default for LoansConfig {
    fn default() -> Self {
        Self {
            min_overdue_amount: None,
            renew_every: LoanSettings::DEFAULT_RENEWAL,
            report_interval: Some(Span::from_days(35)),
        }
    }
}

impl LoansConfig {
    /// The `report_interval` of a nightly job, with time for a late one.
    pub const NIGHTLY_INTERVAL: Span = Span::from_secs(36 * 3_600);

    /// Arrears below this amount raise no flag. Default: one unit of the currency.
    pub fn minimum(&self) -> Amount {
        self.min_overdue_amount.unwrap_or(Amount(UNIT))
    }

    pub(super) fn check(&self) -> anyhow::Result<()> {
        ensure!(
            self.renew_every > Span::ZERO,
            "loans.renew_every: expected more than 0: otherwise unchanged arrears use up the quota"
        );
        Ok(())
    }

    pub(super) fn settings(self, time_zone: TimeZone, peppers: &Peppers) -> LoanSettings {
        // The oldest pepper, so that the hashes stay valid when a new one arrives.
        let oldest = peppers.all().next();
        let key = oldest.map(|(_, pepper)| RefusalKey(pepper.key_digest("\0refusals").0));
        LoanSettings {
            renew_every: self.renew_every,
            time_zone,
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
    pub fn decimal(units: u128) -> String {
        let decimals = format!("{:04}", units % u128::from(UNIT));
        format!(
            "{}.{:0<2}",
            units / u128::from(UNIT),
            decimals.trim_end_matches('0')
        )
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
