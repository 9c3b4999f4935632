//! Questions about a loan's row that several steps ask.

use interlock_record::SubjectTag;
use interlock_types::loans::LoanState;

use crate::ledger::rows::LoanRow;

impl LoanRow {
    /// Its states, the oldest first. Of a packed run, there is only the first.
    pub(super) fn states(&self) -> impl DoubleEndedIterator<Item = &LoanState> {
        self.history.iter().map(|it| &it.state)
    }

    /// The `as_of` of the deciding state.
    pub(super) fn deciding_as_of(&self) -> Option<i64> {
        self.payment().map(|it| it.as_of)
    }

    /// All tags of the stored borrower.
    pub(super) fn all_tags(&self) -> impl Iterator<Item = SubjectTag> + use<> {
        self.borrower().into_iter().flat_map(|it| it.all)
    }

    /// Whether the stored borrower has this tag.
    pub(crate) fn has_tag(&self, tag: &[u8]) -> bool {
        self.identifiers
            .iter()
            .flat_map(|it| &it.tags)
            .any(|it| it == tag)
    }
}
