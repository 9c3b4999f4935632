//! The codes of warnings about a customer who is registered again.

use interlock_engine::local::{ActionFate, RegistrationWarning};
use interlock_node::sentences::sentence_and_code;
use interlock_wire::v1::{self, Diagnostic, DiagnosticCode as Code};

/// A warning about the customer with this index in the request.
pub(super) fn warning(index: u32, warning: RegistrationWarning) -> v1::CustomerWarning {
    let (why, why_diagnostic) = sentence_and_code(Some(&diagnostic(warning)));
    v1::CustomerWarning {
        index,
        why,
        why_diagnostic,
    }
}

pub(crate) fn diagnostic(warning: RegistrationWarning) -> Diagnostic {
    match warning {
        RegistrationWarning::DocumentsReplaced => Code::DocumentsReplaced.into(),
        RegistrationWarning::WrongDocumentFlagged => Code::WrongDocumentFlagged.into(),
        RegistrationWarning::SeveralIdNumbers => Code::CustomerSeveralIdNumbers.into(),
        RegistrationWarning::RequestDropped(id) => Code::ApprovalDropped.with("request", id),
        RegistrationWarning::Action(action) => action_code(action.fate)
            .with("kind", action.kind.name())
            .with("measure", action.measure)
            .with("audit", action.audit),
    }
}

const fn action_code(fate: ActionFate) -> Code {
    match fate {
        ActionFate::Followed | ActionFate::Kept => Code::ActionKept,
        ActionFate::LeftBehind => Code::ActionLeftBehind,
        ActionFate::Released => Code::ActionReleased,
        ActionFate::Eases => Code::ActionEasesDocument,
        ActionFate::GivesWay => Code::ActionGivesWay,
        ActionFate::NotReleased => Code::ActionNotReleased,
    }
}
