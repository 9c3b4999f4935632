//! Finds the customers who are registered with a placeholder, a few in each step.

use interlock_record::SubjectTag;

use crate::ledger::Result;
use crate::ledger::rows::LocalRow;
use crate::local::LocalSettings;
use crate::replica::step::work::Work;

/// The most customers of one step. Each rewrites the list of all who share the placeholder.
const CUSTOMERS_PER_STEP: usize = 64;

/// The customers who are left to check. It begins anew at each start.
#[derive(Debug, Default)]
pub(crate) struct PlaceholderSweep {
    tags: Vec<SubjectTag>,
    /// The last customer who was checked under the last of `tags`.
    after: String,
}

impl PlaceholderSweep {
    pub(crate) fn of(settings: &LocalSettings) -> Self {
        Self {
            tags: settings.placeholders.iter().copied().collect(),
            after: String::new(),
        }
    }

    /// The references of the next customers who have a placeholder.
    pub(crate) fn next(&mut self, work: &Work<'_>) -> Result<Vec<String>> {
        while let Some(tag) = self.tags.last() {
            let local = work.draft.row::<LocalRow>(&tag.0)?.unwrap_or_default();
            let references = local.customers.into_iter().map(|it| it.reference);
            let later = references.filter(|it| *it > self.after);
            let page: Vec<_> = later.take(CUSTOMERS_PER_STEP).collect();

            self.after = page.last().cloned().unwrap_or_default();
            if !page.is_empty() {
                return Ok(page);
            }
            self.tags.pop();
        }
        Ok(Vec::new())
    }
}
