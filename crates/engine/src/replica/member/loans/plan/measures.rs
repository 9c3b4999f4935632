//! Finds the borrower's measure that an outcome shows, which includes what the batch has planned so far.

use std::collections::BTreeMap;

use interlock_record::{Measure, Statement, SubjectTag};

use crate::replica::evidence::known::{History, TagHistory};

/// The planned statements that will count.
#[derive(Default)]
pub(super) struct PlannedStatements {
    by_tag: BTreeMap<SubjectTag, Vec<Statement>>,
    /// The measures that have been computed since a tag's last statement.
    measures: BTreeMap<SubjectTag, Measure>,
}

impl PlannedStatements {
    /// Adds a statement about the loan with this evidence.
    pub(super) fn add(&mut self, statement: &Statement, history: &History<'_>) {
        // A withdrawal names no tag. It goes to all, and has no effect on those that lack its target.
        let tags = history.tags.iter().map(|on| on.tag);
        for tag in tags.filter(|tag| statement.subject().is_none_or(|it| it == *tag)) {
            self.by_tag.entry(tag).or_default().push(statement.clone());
            self.measures.remove(&tag);
        }
    }

    pub(super) fn concern(&self, tag: SubjectTag) -> bool {
        self.by_tag.contains_key(&tag)
    }

    /// The most severe announced measure on these tags once the statements are written.
    pub(super) fn measure(&mut self, tags: &[&TagHistory<'_>]) -> Measure {
        let measures = tags.iter().map(|on| {
            let announced = || match self.by_tag.get(&on.tag) {
                Some(planned) => on.with(planned.iter().cloned()).announced(),
                None => on.announced(),
            };
            *self.measures.entry(on.tag).or_insert_with(announced)
        });
        measures.max().unwrap_or(Measure::None)
    }
}
