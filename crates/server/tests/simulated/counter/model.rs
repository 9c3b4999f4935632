//! Where a loan runs, if it is only reported, or only recorded and closed. It uses none of the product's logic.

use interlock_wire::v1::{LoanStatus, WithdrawCause};

use super::cases::{Document, RECORDS, REPORTS, Step};

/// The document of each running entry, or `None` for a history that the model does not cover.
pub(super) fn running(steps: &[Step]) -> Option<Vec<Document>> {
    let has_only = |known: &[Step]| {
        steps
            .iter()
            .all(|it| *it == Step::Idle || known.contains(it))
    };
    if !has_only(&REPORTS) && !has_only(&RECORDS) {
        return None;
    }
    let mut document = Document::Passport;
    let mut status = LoanStatus::Unspecified;
    let mut corrections = Vec::new();
    for step in steps {
        status = match (*step, status) {
            (Step::Report(reported) | Step::Correct(reported), _) => reported,
            (Step::AddDocument, _) if document == Document::Passport => {
                document = Document::IdNumber;
                LoanStatus::Current
            }
            (Step::SwapBorrower, _) => {
                document = if document == Document::Stranger {
                    Document::Passport
                } else {
                    Document::Stranger
                };
                LoanStatus::Current
            }
            (Step::Record, LoanStatus::Unspecified) => LoanStatus::Current,
            (Step::Close(WithdrawCause::Repaid), LoanStatus::Current) => LoanStatus::Settled,
            (Step::Close(WithdrawCause::Error), _) => LoanStatus::Unspecified,
            _ => status,
        };
        match step {
            Step::Report(_) => corrections.clear(),
            Step::Correct(_) | Step::SwapBorrower => {
                // The node takes a correction that it has seen before for a retry.
                if corrections.contains(&(document, status)) {
                    return None;
                }
                corrections.push((document, status));
            }
            _ => {}
        }
    }
    Some(if status == LoanStatus::Current {
        vec![document]
    } else {
        Vec::new()
    })
}
