//! The sentences and codes of warnings about a customer who is registered again.

use std::fmt;

use interlock_engine::local::{ActionFate, ActionMove, RegistrationWarning};
use interlock_wire::v1::{self, Diagnostic, DiagnosticCode as Code};
use interlock_wire::{Diagnose, sentence_and_code};

/// A warning about the customer with this index in the request.
pub(super) fn warning(index: u32, warning: RegistrationWarning) -> v1::CustomerWarning {
    let (why, why_diagnostic) = sentence_and_code(Some(&Described(warning)));
    v1::CustomerWarning {
        index,
        why,
        why_diagnostic,
    }
}

pub(in crate::services) struct Described(pub RegistrationWarning);

impl fmt::Display for Described {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            RegistrationWarning::DocumentsReplaced => f.write_str(
                "no earlier identity document is kept, so flags under those no longer count for this customer, and a loan report by reference would withdraw them as errors: after a renewal, list the old document too",
            ),
            RegistrationWarning::WrongDocumentFlagged => f.write_str(
                "your flags still count under a document that this correction omits: correct the loans that were reported with it, or withdraw the flags as errors",
            ),
            RegistrationWarning::SeveralIdNumbers => f.write_str(
                "several ID numbers are registered as one person's, so each gets the other's measures and manual actions: register each joint borrower under a reference of their own",
            ),
            RegistrationWarning::RequestDropped(id) => write!(
                f,
                "request {id} for approval is dropped, because the person's documents changed: make it again if it still applies"
            ),
            RegistrationWarning::Action(ActionMove { fate, kind, measure, audit, .. }) => {
                let kind = kind.name().to_lowercase();
                write!(f, "the {kind} of {measure} (audit entry {audit}) {}", describe(fate).1)
            }
        }
    }
}

impl Diagnose for Described {
    fn diagnostic(&self) -> Diagnostic {
        match self.0 {
            RegistrationWarning::DocumentsReplaced => Code::DocumentsReplaced.into(),
            RegistrationWarning::WrongDocumentFlagged => Code::WrongDocumentFlagged.into(),
            RegistrationWarning::SeveralIdNumbers => Code::CustomerSeveralIdNumbers.into(),
            RegistrationWarning::RequestDropped(id) => Code::ApprovalDropped.with("request", id),
            RegistrationWarning::Action(ActionMove {
                fate,
                kind,
                measure,
                audit,
                ..
            }) => describe(fate)
                .0
                .with("kind", kind.name())
                .with("measure", measure)
                .with("audit", audit),
        }
    }
}

const fn describe(fate: ActionFate) -> (Code, &'static str) {
    match fate {
        ActionFate::Followed | ActionFate::Kept => (
            Code::ActionKept,
            "stays with this customer, and with the earlier identifiers: if those were wrong, register the customer as a correction",
        ),
        ActionFate::LeftBehind => (
            Code::ActionLeftBehind,
            "no longer applies to this customer: set it again if it should",
        ),
        ActionFate::Released => (
            Code::ActionReleased,
            "no longer applies to the identifiers that were wrong",
        ),
        ActionFate::Eases => (
            Code::ActionEasesDocument,
            "now eases FREEZE or more on an added document: check that the document is this customer's",
        ),
        ActionFate::GivesWay => (
            Code::ActionGivesWay,
            "gives way to FREEZE or more on an added document, for which no second person has approved it: set it again if it should apply",
        ),
        ActionFate::NotReleased => (
            Code::ActionNotReleased,
            "still applies to the wrong identifier, because lifting it takes two people or it may be another customer's: lift it on that identifier, or, if its real holder has an override too, set theirs again",
        ),
    }
}
