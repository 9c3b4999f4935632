//! How well an ordered set of classes separates bad loans from good ones.

use serde::Serialize;

use crate::Money;

/// The loans of one class.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Tally {
    pub bad: u64,
    pub good: u64,
    pub bad_amount: Money,
    pub good_amount: Money,
}

/// The classes that have loans, from the mildest to the most severe, and their power to rank.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Ranking {
    /// The classes.
    pub by_measure: Vec<Band>,
    /// The chance that a bad loan is in a more severe class than a good one; a tie counts half. `None`
    /// unless there are loans of both kinds.
    pub auc: Option<f64>,
    /// The largest difference between the shares of bad and of good loans at or above a class.
    pub ks: Option<f64>,
}

/// One class. The fields ending in `at_or_above` include the more severe classes.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Band {
    /// A measure or, for a blacklist, `NONE` or `LISTED`.
    pub measure: &'static str,
    /// Its loans.
    pub loans: u64,
    /// Its bad loans.
    pub bad: u64,
    /// Their share of its loans.
    pub bad_rate: f64,
    /// That share divided by the one among all loans.
    pub lift: Option<f64>,
    /// The amount of its bad loans.
    pub bad_amount: Money,
    /// The amount of its good loans.
    pub good_amount: Money,
    /// The bad loans caught.
    pub bad_caught_at_or_above: u64,
    /// Their share of all bad loans.
    pub bad_share_at_or_above: Option<f64>,
    /// Their amount.
    pub bad_amount_at_or_above: Money,
    /// The good loans affected.
    pub good_hit_at_or_above: u64,
    /// Their share of all good loans.
    pub good_share_at_or_above: Option<f64>,
    /// Their amount.
    pub good_amount_at_or_above: Money,
}

impl Tally {
    pub(crate) fn add(&mut self, is_bad: bool, amount: Money) {
        let (count, sum) = if is_bad {
            (&mut self.bad, &mut self.bad_amount)
        } else {
            (&mut self.good, &mut self.good_amount)
        };
        *count += 1;
        *sum += amount;
    }

    pub(crate) const fn loans(&self) -> u64 {
        self.bad + self.good
    }
}

impl Ranking {
    /// `classes` go from the mildest to the most severe.
    pub(crate) fn of(classes: &[(&'static str, Tally)]) -> Self {
        let sum = |count: fn(&Tally) -> u64| {
            classes
                .iter()
                .map(|(_, it)| u128::from(count(it)))
                .sum::<u128>()
        };
        let bad = sum(|it| it.bad);
        let good = sum(|it| it.good);

        let mut above = Tally::default();
        let mut by_measure = Vec::new();
        // Both are counted in pairs of a bad and a good loan, the first doubled.
        let mut ordered = 0;
        let mut gap = 0;
        for (measure, class) in classes.iter().rev().filter(|(_, it)| it.loans() > 0) {
            ordered += u128::from(class.good) * u128::from(2 * above.bad + class.bad);
            above.bad += class.bad;
            above.good += class.good;
            above.bad_amount += class.bad_amount;
            above.good_amount += class.good_amount;
            gap = gap.max((u128::from(above.bad) * good).abs_diff(u128::from(above.good) * bad));

            by_measure.push(Band {
                measure,
                loans: class.loans(),
                bad: class.bad,
                bad_rate: ratio(class.bad.into(), class.loans().into()).unwrap_or_default(),
                lift: ratio(
                    u128::from(class.bad) * (bad + good),
                    u128::from(class.loans()) * bad,
                ),
                bad_amount: class.bad_amount,
                good_amount: class.good_amount,
                bad_caught_at_or_above: above.bad,
                bad_share_at_or_above: ratio(above.bad.into(), bad),
                bad_amount_at_or_above: above.bad_amount,
                good_hit_at_or_above: above.good,
                good_share_at_or_above: ratio(above.good.into(), good),
                good_amount_at_or_above: above.good_amount,
            });
        }
        by_measure.reverse();

        Self {
            by_measure,
            auc: ratio(ordered, 2 * bad * good),
            ks: ratio(gap, bad * good),
        }
    }
}

/// Rounded to six decimals; `None` if `whole` is zero.
#[expect(clippy::cast_precision_loss, reason = "the result has six decimals")]
pub(crate) fn ratio(part: u128, whole: u128) -> Option<f64> {
    Some((part * 2_000_000 + whole).checked_div(2 * whole)? as f64 / 1e6)
}

#[cfg(test)]
mod tests {
    use super::*;

    proptest::proptest! {
        #[test]
        fn auc_equals_a_comparison_of_all_pairs(loans in proptest::collection::vec((0..4_usize, proptest::bool::ANY), 0..40)) {
            let mut classes = [("", Tally::default()); 4];
            for (class, is_bad) in &loans {
                classes[*class].1.add(*is_bad, Money::default());
            }
            let of = |is_bad| loans.iter().filter(move |it| it.1 == is_bad).map(|it| it.0);
            let pairs: Vec<u128> =
                of(true).flat_map(|bad| of(false).map(move |good| u128::from(bad > good) + u128::from(bad >= good))).collect();
            proptest::prop_assert_eq!(Ranking::of(&classes).auc, ratio(pairs.iter().sum(), 2 * pairs.len() as u128));
        }
    }
}
