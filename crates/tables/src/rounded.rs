//! Detects long numbers that a spreadsheet has cut after 15 digits and filled with zeros.

use interlock_record::{
    Country, IdType, IdentifierError, NEWEST_RULES, NumberFault, has_card_check_digit, normalise_in,
};

use crate::digits::is_digits;
use crate::{Cause, cause};

/// How many digits survive in a program that keeps numbers as doubles.
pub(crate) const EXACT_DIGITS: usize = 15;

/// Whether a text is a number of more than 15 digits with only zeros after the 15th.
pub fn ends_in_zeros(number: &str) -> bool {
    let number = number.strip_suffix(".0").unwrap_or(number);
    number.len() > EXACT_DIGITS
        && is_digits(number)
        && number.bytes().skip(EXACT_DIGITS).all(|byte| byte == b'0')
}

/// Whether an identity number ends in such zeros, and they make its serial number or check digit invalid.
pub fn is_rounded_id(number: &str, country: Country) -> bool {
    if !ends_in_zeros(number) {
        return false;
    }
    let read = normalise_in(
        country,
        IdType::IdNumber,
        number.trim_end_matches(".0"),
        NEWEST_RULES,
    );
    matches!(
        read,
        Err(IdentifierError::CheckDigit { .. }
            | IdentifierError::Foreign {
                fault: NumberFault::CheckDigit | NumberFault::Impossible,
                ..
            })
    )
}

/// Judges the numbers of one column together. One genuine identity number in 1,100 ends in 000, and
/// one card of 16 digits in ten ends in 0, so a single number proves nothing.
#[derive(Debug, Clone, Default)]
pub struct RoundedNumbers {
    /// Numbers of 16, of 17, of 18, and of more digits.
    by_length: [Tally; 4],
}

#[derive(Debug, Clone, Copy, Default)]
struct Tally {
    all: u64,
    ending_in_zeros: u64,
    /// Whether one of those fails the check digit of cards. Otherwise 16 digits are probably genuine.
    has_invalid: bool,
    first_line: Option<u64>,
}

impl RoundedNumbers {
    /// Counts the number on a line.
    pub fn count(&mut self, line: u64, number: &str) {
        let number = number.strip_suffix(".0").unwrap_or(number);
        let Some(lost) = number.len().checked_sub(EXACT_DIGITS + 1) else {
            return;
        };
        let tally = &mut self.by_length[lost.min(3)];
        tally.all += 1;
        if ends_in_zeros(number) {
            tally.ending_in_zeros += 1;
            tally.has_invalid |= !has_card_check_digit(number);
            tally.first_line.get_or_insert(line);
        }
    }

    /// The first line with such a number and the cause, if there are too many for chance.
    pub fn found(&self) -> Option<(u64, Cause)> {
        (1..).zip(self.by_length).find_map(|(zeros, tally)| {
            let Tally {
                all,
                ending_in_zeros: count,
                has_invalid,
                first_line,
            } = tally;
            let is_rounded = match zeros {
                1 => {
                    has_invalid && ((count >= 2 && count == all) || (count >= 5 && count * 2 > all))
                }
                2 => count >= 3 && count * 5 > all,
                3 => count >= 3 && count * 20 > all,
                _ => count >= 2 && count * 20 > all,
            };
            if !is_rounded {
                return None;
            }

            let zeros = "0".repeat(zeros);
            Some((first_line?, cause!(RoundedColumn, count, all, zeros)))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_that_end_in_zeros_are_rounded_only_where_there_are_many() {
        const ID: [&str; 2] = ["110101197001101000", "110101197001101006"];
        const CARD: [&str; 2] = ["6222021234567890", "6222021234567894"];
        const VALID_CARD: [&str; 2] = ["5105105105105100", "6222021234567894"];
        const REFERENCE: [&str; 2] = ["1820000000000410000", "1820000000000410123"];
        for ([rounded, genuine], zeros, others, is_found) in [
            (ID, 2, 0, false),
            (ID, 3, 56, true),
            (ID, 3, 57, false),
            (CARD, 1, 0, false),
            (CARD, 2, 0, true),
            (CARD, 5, 4, true),
            (CARD, 20, 80, false),
            (VALID_CARD, 9, 0, false),
            (REFERENCE, 2, 5, true),
        ] {
            let mut numbers = RoundedNumbers::default();
            (1..=zeros).for_each(|line| numbers.count(line, rounded));
            (1..=others).for_each(|line| numbers.count(line + zeros, genuine));
            numbers.count(999, "13800138000");
            let line = numbers.found().map(|(line, _)| line);
            assert_eq!(
                line,
                is_found.then_some(1),
                "{zeros} times {rounded}, {others} others"
            );
        }
    }
}
