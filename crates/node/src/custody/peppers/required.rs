//! Which customers are outdated. A node stores only their tags, so it misses their flags under any
//! pepper that it lacked when they were registered.

use interlock_engine::ledger::rows::{CustomerCountsRow, CustomerRow, PepperId};
use interlock_record::Time;
use interlock_rules::charter::{Charter, Charters};

use super::{Peppers, id_of};

/// The peppers under which a customer needs tags at some time.
#[derive(Debug, Default)]
pub struct RequiredPeppers {
    current: PepperId,
    /// The other peppers that may have been used. One that the node lacks degrades all answers instead.
    earlier: Vec<PepperId>,
    /// Whether a row's epoch is not enough to tell that it has all these.
    has_rival: bool,
}

impl Peppers {
    /// What customers need at `at`.
    pub fn required(&self, charters: &Charters, at: Time) -> RequiredPeppers {
        let current = id_of(charters.at(at));
        let is_earlier = |it: &Charter| {
            id_of(it).check != current.check && it.effective_from <= Some(at) && self.holds(it)
        };
        let rivals = charters.with_rival_peppers();
        let versions = charters.scheduled().iter().chain(rivals).map(AsRef::as_ref);
        RequiredPeppers {
            current,
            earlier: versions
                .filter(|it: &&Charter| is_earlier(it))
                .map(id_of)
                .collect(),
            has_rival: rivals
                .iter()
                .any(|it| it.pepper_epoch == current.epoch || is_earlier(it)),
        }
    }
}

impl RequiredPeppers {
    /// Whether new statements about the customer would not get the current pepper's tags.
    pub fn lacks_current(&self, customer: &CustomerRow) -> bool {
        !self.has_current(customer.epoch, &customer.peppers)
    }

    /// Whether the customer's tags may miss flags.
    pub fn is_outdated(&self, customer: &CustomerRow) -> bool {
        !self.has_all(customer.epoch, &customer.peppers)
    }

    /// The number of customers that are [outdated](Self::is_outdated).
    pub fn count_outdated(&self, counts: &CustomerCountsRow) -> u64 {
        let of_epoch = |(&epoch, &total): (&u32, &u64)| {
            let mut others = total;
            let mut outdated = 0;
            for cohort in counts.cohorts.iter().filter(|it| it.epoch == epoch) {
                if self.has_all(epoch, &cohort.peppers) {
                    others = others.saturating_sub(cohort.count);
                } else {
                    outdated += cohort.count;
                }
            }
            // A stored cohort may count customers whose rows have since been written without `peppers`.
            if self.has_all(epoch, &[]) {
                others.min(outdated)
            } else {
                others
            }
        };
        counts.by_epoch.iter().map(of_epoch).sum()
    }

    fn has_current(&self, epoch: u32, peppers: &[PepperId]) -> bool {
        let last = peppers.iter().rfind(|it| it.epoch == self.current.epoch);
        epoch >= self.current.epoch && (peppers.is_empty() || last == Some(&self.current))
    }

    fn has_all(&self, epoch: u32, peppers: &[PepperId]) -> bool {
        let has = |id: &PepperId| peppers.iter().any(|it| it.check == id.check);
        let has_earlier = if peppers.is_empty() {
            !self.has_rival
        } else {
            self.earlier.iter().all(has)
        };
        has_earlier && self.has_current(epoch, peppers)
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::Pepper;
    use interlock_trials::consortium::{Consortium, Shape};

    use super::*;

    const FIRST: PepperId = PepperId {
        epoch: 1,
        check: 10,
    };
    const DISPLACED: PepperId = PepperId {
        epoch: 2,
        check: 20,
    };
    const CURRENT: PepperId = PepperId {
        epoch: 2,
        check: 21,
    };

    fn customer(epoch: u32, peppers: &[PepperId]) -> CustomerRow {
        CustomerRow {
            epoch,
            peppers: peppers.to_vec(),
            ..CustomerRow::default()
        }
    }

    #[test]
    fn a_customer_needs_every_used_pepper_and_the_counts_agree() {
        let required = RequiredPeppers {
            current: CURRENT,
            earlier: vec![FIRST, DISPLACED],
            has_rival: true,
        };
        let (mut counts, mut outdated) = (CustomerCountsRow::default(), 0);
        for (row, expected) in [
            (customer(2, &[FIRST, DISPLACED, CURRENT]), (false, false)),
            (customer(2, &[FIRST, CURRENT, DISPLACED]), (true, true)),
            (customer(2, &[FIRST, DISPLACED]), (true, true)),
            (customer(2, &[FIRST, CURRENT]), (true, false)),
            (customer(2, &[DISPLACED, CURRENT]), (true, false)),
            (customer(1, &[FIRST, DISPLACED, CURRENT]), (true, true)),
            (customer(2, &[]), (true, false)),
            (customer(1, &[]), (true, true)),
        ] {
            assert_eq!(
                (required.is_outdated(&row), required.lacks_current(&row)),
                expected,
                "{row:?}"
            );
            counts.add(&row);
            outdated += u64::from(expected.0);
            assert_eq!(required.count_outdated(&counts), outdated, "{row:?}");
        }
    }

    #[test]
    fn a_rival_pepper_puts_rows_without_peppers_in_doubt_from_its_starting_time() {
        let consortium = Consortium::new(&Shape::default());
        let times = [1, 2, 3].map(|secs| Time::from_micros(secs * 1_000_000).expect("in range"));
        let charters = Charters::first(Charter::clone(&consortium.charter));
        let rivals = consortium.rival_rotations([times[1], times[2]]);
        let charters = charters
            .with_all("test", &rivals)
            .expect("a quorum has signed them");
        for (second, expected) in [(8, [false, true, true]), (9, [false, false, true])] {
            let held =
                [(1, 7), (2, second)].map(|(epoch, it)| (epoch, Pepper::from_bytes([it; 32])));
            let peppers = Peppers::new(held.into());
            let required = times.map(|at| peppers.required(&charters, at));
            assert_eq!(
                required
                    .each_ref()
                    .map(|it| it.is_outdated(&customer(2, &[]))),
                expected
            );
            assert!(!required[2].is_outdated(&customer(2, &peppers.ids(charters.newest()))));
        }
    }

    #[test]
    fn without_a_rival_pepper_rows_without_peppers_are_judged_by_their_epoch() {
        let required = RequiredPeppers {
            current: CURRENT,
            earlier: vec![FIRST],
            has_rival: false,
        };
        assert_eq!(
            [1, 2].map(|epoch| required.is_outdated(&customer(epoch, &[]))),
            [true, false]
        );

        let mut counts = CustomerCountsRow::default();
        counts.add(&customer(2, &[CURRENT]));
        assert_eq!(required.count_outdated(&counts), 1);
        // That row has been rewritten without `peppers` before it is imported again.
        counts.remove(&customer(2, &[]));
        counts.add(&customer(2, &[FIRST, CURRENT]));
        assert_eq!(required.count_outdated(&counts), 0);
    }
}
