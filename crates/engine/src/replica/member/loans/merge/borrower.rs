//! Decides whether a report is about the loan's borrower.

use interlock_types::loans::LoanStatus;

use super::{MergedLoan, overlap};
use crate::local::IdentifierTags;
use crate::replica::step::interface::LoanReport;

impl MergedLoan {
    /// The loan's preferred identifier, to compare a report with. `None` if the report says that
    /// the loan was reported in error, which applies whoever the borrower is.
    pub(super) fn known_to(&self, report: &LoanReport) -> Option<&IdentifierTags> {
        if report.state.status() == LoanStatus::ReportedInError {
            return None;
        }
        self.borrower.first()
    }

    /// Whether a report's identifiers contradict the loan's.
    pub(super) fn names_other_borrower(&self, report: &LoanReport) -> bool {
        self.is_unmatched(report) && !self.omits_borrower(report)
    }

    /// Whether a report's identifiers fail to show that it is about the loan's borrower.
    pub(super) fn is_unmatched(&self, report: &LoanReport) -> bool {
        self.known_to(report).is_some() && !is_same_person(&self.borrower, &report.borrower)
    }

    /// Whether a report lacks the identifiers that could contradict the loan's. Only a document contradicts one.
    fn omits_borrower(&self, report: &LoanReport) -> bool {
        let has_document = self.borrower.iter().any(IdentifierTags::is_document);
        let could_contradict = |new: &IdentifierTags| {
            new.is_document()
                || (!has_document
                    && (report.correction
                        || self.borrower.iter().any(|it| it.id_type == new.id_type)))
        };
        self.is_comparable(report) && !report.borrower.iter().any(could_contradict)
    }

    /// Whether the report has tags of the pepper epoch of the stored ones. Otherwise one person's
    /// tags differ.
    pub(super) fn is_comparable(&self, report: &LoanReport) -> bool {
        self.stored.identifiers.is_empty() || report.epochs.contains(&self.stored.epoch)
    }

    /// Whether this may be a retry of the report whose document a correction has removed.
    pub(super) fn restores_document(&self, report: &LoanReport) -> bool {
        let is_preferred =
            |known: &IdentifierTags| report.borrower.iter().any(|new| new.rank() < known.rank());
        Some(report.state.as_of) == self.row.voided_at
            && self.known_to(report).is_some_and(is_preferred)
    }
}

/// Whether two lists of identifiers name one person. The most preferred type that both have
/// decides, but a shared phone does not make two people with different documents one.
pub(super) fn is_same_person(known: &[IdentifierTags], given: &[IdentifierTags]) -> bool {
    let is_document = IdentifierTags::is_document;
    let both_have_documents = known.iter().any(is_document) && given.iter().any(is_document);
    let common = known
        .iter()
        .find(|it| given.iter().any(|other| other.id_type == it.id_type));
    common
        .filter(|it| is_document(it) || !both_have_documents)
        .is_some_and(|common| {
            let mut same_type = known.iter().filter(|it| it.id_type == common.id_type);
            same_type.any(|it| given.iter().any(|other| overlap(it, other)))
        })
}
