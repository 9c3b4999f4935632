//! Keeps what a scan has found out about borrowers, in bounded memory.
//!
//! Loans are stored in the order of a hash, so one borrower's loans are spread over the whole scan.
//! The cache therefore evicts the result that was cheapest to compute, and not the oldest.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use interlock_record::SubjectTag;

/// The most borrowers that a scan remembers, at about a kilobyte each.
const MAX_BORROWERS: usize = 2_048;

/// A value for each of the most expensive borrowers, by their tags.
pub(crate) struct BorrowerCache<T> {
    values: BTreeMap<Arc<[SubjectTag]>, T>,
    by_cost: BTreeSet<(Duration, Arc<[SubjectTag]>)>,
}

impl<T> Default for BorrowerCache<T> {
    fn default() -> Self {
        Self {
            values: BTreeMap::new(),
            by_cost: BTreeSet::new(),
        }
    }
}

impl<T> BorrowerCache<T> {
    pub(super) fn get(&self, tags: &[SubjectTag]) -> Option<&T> {
        self.values.get(tags)
    }

    /// Adds a value that took `cost` to compute.
    pub(super) fn insert(&mut self, tags: &[SubjectTag], value: T, cost: Duration) {
        let tags: Arc<[SubjectTag]> = tags.into();
        self.values.insert(tags.clone(), value);
        self.by_cost.insert((cost, tags));

        if self.values.len() > MAX_BORROWERS
            && let Some((_, cheapest)) = self.by_cost.pop_first()
        {
            self.values.remove(&cheapest);
        }
    }
}

#[cfg(test)]
mod tests {
    use sha2::{Digest as _, Sha256};

    use super::*;

    #[test]
    fn an_expensive_borrower_outlasts_any_number_of_cheap_ones() {
        let tags = |number: usize| [SubjectTag(Sha256::digest(number.to_be_bytes()).into())];
        let mut cache = BorrowerCache::default();
        cache.insert(&tags(0), "expensive", Duration::from_millis(1));
        for number in 1..3 * MAX_BORROWERS {
            cache.insert(&tags(number), "cheap", Duration::from_micros(20));
        }

        assert_eq!(cache.get(&tags(0)), Some(&"expensive"));
        assert_eq!(cache.values.len(), MAX_BORROWERS);
        assert_eq!(cache.by_cost.len(), MAX_BORROWERS);
    }
}
