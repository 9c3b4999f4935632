//! Keeps a loan's grant date and application, whether or not the loan is shared.

use interlock_types::loans::LoanStatus;

use crate::ledger::rows::{GrantRow, LoanRow, NamedApplicationRow};
use crate::replica::step::interface::LoanReport;

/// The most entries in [`LoanRow::grant_dates`] and [`LoanRow::applications`]. The earlier ones serve only an
/// import's undo.
const MAX_ENTRIES: usize = 8;

impl LoanRow {
    /// The grant date in the latest report that has one, µs. A stored row may have only `grant`.
    pub fn granted_at(&self) -> Option<i64> {
        let known = self.grant.iter().chain(&self.grant_dates);
        known.max_by_key(|it| it.as_of).map(|it| it.granted_at)
    }

    /// The digest of the application in the latest report that names one.
    pub fn application(&self) -> Option<u64> {
        self.applications.last().map(|it| it.digest)
    }

    /// Notes the grant date and the application of a merged report, if its `as_of` is new or it corrects them.
    /// Returns whether either has changed.
    pub(in crate::replica::member::loans) fn note_grant(
        &mut self,
        report: &LoanReport,
        is_new: bool,
    ) -> bool {
        let as_of = report.state.as_of;
        if self
            .state_at(as_of)
            .is_none_or(|it| it.state.status() == LoanStatus::ReportedInError)
        {
            return false;
        }

        let date = self.granted_at();
        let application = self.application();
        let counts = |differs: bool| is_new || (report.correction && differs);
        if let Some(granted_at) = report.granted_at.filter(|it| counts(Some(*it) != date)) {
            let entry = GrantRow { as_of, granted_at };
            insert_entry(&mut self.grant_dates, entry, |it| (it.as_of, it.granted_at));
        }
        if let Some(digest) = report
            .application
            .filter(|it| counts(Some(*it) != application))
        {
            let entry = NamedApplicationRow { as_of, digest };
            insert_entry(&mut self.applications, entry, |it| (it.as_of, it.digest));
        }

        (self.granted_at(), self.application()) != (date, application)
    }
}

/// Adds an entry, and keeps the first and last of each run of one value. `parts` gives its `as_of` and its value.
fn insert_entry<T: Copy + PartialEq, V: PartialEq>(
    entries: &mut Vec<T>,
    new: T,
    parts: impl Fn(&T) -> (i64, V),
) {
    entries.retain(|it| parts(it).0 != parts(&new).0);
    entries.push(new);
    entries.sort_by_key(|it| parts(it).0);
    let runs = entries.chunk_by(|one, next| parts(one).1 == parts(next).1);
    let mut ends: Vec<_> = runs.flat_map(|run| [run[0], run[run.len() - 1]]).collect();
    ends.dedup();
    *entries = ends.split_off(ends.len().saturating_sub(MAX_ENTRIES));
}
