//! Groups stored checks into applications, in bounded memory.
//!
//! Checks are of one application if they have the same number, and one of them named the tag under which the other
//! is stored. For example, an applicant may give a phone number first and add a document later.

use std::collections::BTreeMap;

use crate::ledger::rows::{CheckRow, CheckSummary, NamedApplicationRow};

/// How many applications one pass over the checks collects. Each takes about 250 bytes.
pub(super) const MAX_APPLICATIONS: usize = 500_000;

/// The digest of an application's number, and the prefix of the tag under which it was checked.
type ApplicationKey = (u64, u64);

/// The applications in a range of keys, which shrinks until they fit.
#[derive(Debug)]
pub(super) struct ApplicationBatch {
    applications: BTreeMap<ApplicationKey, Application>,
    start: ApplicationKey,
    /// The first key that is left for the next pass.
    end: Option<ApplicationKey>,
    capacity: usize,
}

#[derive(Debug)]
struct Application {
    /// The most severe answer, with the time of the first check.
    summary: CheckSummary,
    other_tags: Vec<u64>,
}

impl ApplicationBatch {
    pub(super) const fn new(capacity: usize) -> Self {
        Self {
            applications: BTreeMap::new(),
            start: (0, 0),
            end: None,
            capacity,
        }
    }

    pub(super) fn add(&mut self, check: CheckRow) {
        let key = (
            NamedApplicationRow::digest_of(&check.case_ref),
            CheckRow::tag_prefix(&check.subject),
        );
        if key < self.start || self.end.is_some_and(|end| end <= key) {
            return;
        }
        let added = Application {
            summary: check.summary,
            other_tags: check.other_tags,
        };
        self.applications
            .entry(key)
            .and_modify(|it| it.merge(&added))
            .or_insert(added);
        let mut keys = self.applications.keys().copied();
        if self.applications.len() > self.capacity
            && let (Some(first), Some(last)) = (keys.next(), keys.next_back())
        {
            // The checks of one number stay together, unless they alone fill the batch.
            let end = if first.0 < last.0 { (last.0, 0) } else { last };
            drop(self.applications.split_off(&end));
            self.end = Some(end);
        }
    }

    /// Passes each application to `count`, and returns whether any are left for another pass.
    pub(super) fn finish_pass(&mut self, mut count: impl FnMut(CheckSummary)) -> bool {
        let mut applications = std::mem::take(&mut self.applications);
        let keys: Vec<_> = applications.keys().copied().collect();
        for key in keys {
            let Some(mut application) = applications.remove(&key) else {
                continue;
            };
            while let Some(tag) = application.other_tags.pop() {
                if let Some(same) = applications.remove(&(key.0, tag)) {
                    application.merge(&same);
                }
            }
            applications.insert(key, application);
        }
        for application in applications.into_values() {
            count(application.summary);
        }
        let Some(end) = self.end.take() else {
            return false;
        };
        self.start = end;
        true
    }
}

impl Application {
    fn merge(&mut self, other: &Self) {
        let rank = |it: &CheckSummary| (it.severity(), it.is_degraded(), super::is_complete(it));
        let at = self.summary.at.min(other.summary.at);
        self.summary = CheckSummary {
            at,
            ..std::cmp::max_by_key(self.summary, other.summary, rank)
        };
        self.other_tags.extend(&other.other_tags);
        self.other_tags.sort_unstable();
        self.other_tags.dedup();
    }
}
