//! Sums of money.

use std::fmt;

use serde::{Serialize, Serializer};

use crate::gain::grouped;

/// Balances have four decimal places.
const UNIT: u128 = 10_000;

/// An exact sum of money. In JSON it is a decimal number in a string.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Balance(pub(crate) u128);

impl Balance {
    /// The empty text is the sum of no balances.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let (whole, decimals) = text.split_once('.').unwrap_or((text, ""));
        if decimals.len() > 4 {
            return None;
        }
        format!("{whole}{decimals:0<4}").parse().ok().map(Self)
    }

    /// An amount that is unknown, and not zero, if its text is empty.
    pub(crate) fn reported(text: &str) -> Option<Self> {
        if text.is_empty() {
            return None;
        }
        Self::parse(text)
    }

    /// The nearest whole amount, for a reader.
    pub(crate) fn rounded(self) -> String {
        grouped((self.0 + UNIT / 2) / UNIT)
    }

    /// The whole amount for a reader, so that a column adds up. A fraction has at least two decimals.
    pub(crate) fn exact(self) -> String {
        let whole = grouped(self.0 / UNIT);
        match self.to_string().split_once('.') {
            Some((_, decimals)) => format!("{whole}.{decimals:0<2}"),
            None => whole,
        }
    }
}

impl fmt::Display for Balance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = format!("{}.{:04}", self.0 / UNIT, self.0 % UNIT);
        f.write_str(text.trim_end_matches('0').trim_end_matches('.'))
    }
}

impl Serialize for Balance {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_str(self)
    }
}
