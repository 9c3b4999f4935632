//! Maintains the list of the documents that a loan's reports have named.

use interlock_types::loans::LoanStatus;

use super::{MergedLoan, fingerprint, is_listed, overlap, time};
use crate::ledger::rows::{DocumentRow, LoanRow};
use crate::local::IdentifierTags;
use crate::replica::step::interface::{LoanCaveat, LoanReport};

impl MergedLoan {
    /// The borrower's documents that reports have named.
    pub(crate) fn documents(&self) -> impl Iterator<Item = &IdentifierTags> {
        self.borrower
            .iter()
            .filter(|it| self.named_at(it).is_some())
    }

    /// Whether the batch has given the borrower's tags under the current pepper. If the loan has
    /// documents, it must have named one.
    pub(crate) fn has_current_tags(&self) -> bool {
        !self.changes.reported.is_empty()
            && (self.row.documents.is_empty() || !self.changes.named.is_empty())
    }

    /// The `as_of` of the latest report that named a document.
    pub(super) fn named_at(&self, document: &IdentifierTags) -> Option<i64> {
        self.row
            .documents
            .iter()
            .find(|it| is_listed(&[it.tag], document))
            .map(|it| it.as_of)
    }

    /// Notes that the report with this `as_of` names these documents.
    pub(super) fn note_documents(&mut self, named: &[IdentifierTags], as_of: i64) {
        let is_named = |known: &&IdentifierTags| named.iter().any(|new| overlap(known, new));
        for known in self
            .borrower
            .iter()
            .filter(|it| it.is_document())
            .filter(is_named)
        {
            let mut tag = LoanRow::tag_prefix(known.current);
            match self
                .row
                .documents
                .iter_mut()
                .find(|it| is_listed(&[it.tag], known))
            {
                Some(document) => {
                    tag = document.tag;
                    document.as_of = document.as_of.max(as_of);
                }
                None => self.row.documents.push(DocumentRow { tag, as_of }),
            }
            self.changes.named.push((tag, as_of));
        }
    }

    /// Removes the documents that a correction omits, and that the corrected report was the last to name.
    pub(super) fn remove_omitted_documents(&mut self, report: &LoanReport) {
        let as_of = report.state.as_of;
        if self.remove_documents(|it, named_at| omits(report, it) && named_at == as_of) {
            self.row.corrected_until = self.row.corrected_until.max(Some(as_of));
            self.row.past_corrections.push(fingerprint(report));
        }
    }

    /// The warning about a document that a merged correction omits, and that another report names.
    pub(super) fn kept_document(&self, report: &LoanReport) -> Option<LoanCaveat> {
        let corrects = report.correction && report.state.status() != LoanStatus::ReportedInError;
        let kept = self.documents().find(|it| corrects && omits(report, it))?;
        self.named_at(kept)
            .map(|at| LoanCaveat::DocumentKept(time(at)))
    }

    /// Removes the documents that match `is_wrong`, which also gets the `as_of` of the last report
    /// that named each. Returns whether there were any.
    pub(super) fn remove_documents(
        &mut self,
        is_wrong: impl Fn(&IdentifierTags, i64) -> bool,
    ) -> bool {
        let wrong = self
            .borrower
            .iter()
            .filter(|it| self.named_at(it).is_some_and(|at| is_wrong(it, at)));
        let wrong: Vec<_> = wrong.cloned().collect();

        let is_kept = |tag: u32| !wrong.iter().any(|it| is_listed(&[tag], it));
        self.borrower.retain(|it| !wrong.contains(it));
        self.row.documents.retain(|it| is_kept(it.tag));
        for state in &mut self.row.history {
            state.flagged.retain(|tag| is_kept(*tag));
        }

        // The current flag was on these documents alone, so another identifier must now be flagged.
        if !wrong.is_empty() && self.row.documents.is_empty() {
            self.row.flagged_as_of = None;
        }
        self.changes.removed.extend_from_slice(&wrong);
        !wrong.is_empty()
    }
}

/// Whether a report names documents, but not this one. A report without any says nothing about
/// them.
pub(super) fn omits(report: &LoanReport, document: &IdentifierTags) -> bool {
    report.borrower.iter().any(IdentifierTags::is_document)
        && !report.borrower.iter().any(|it| overlap(document, it))
}
