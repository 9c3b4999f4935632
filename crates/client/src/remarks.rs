//! Reads what a node remarks on a result: its sentence, and the diagnostics behind the sentence.

use std::collections::BTreeMap;

use interlock_i18n::Message;
use interlock_wire::v1::{self, DiagnosticCode};
use jiff::tz::TimeZone;

use crate::view::{self, DiagnosticView};

/// The warnings on a result, or the cause of its refusal.
///
/// `Remarks::from` takes a reference to an outcome, either as the API's message or as a view,
/// or to the response with a notice.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Remarks<'a> {
    why: &'a str,
    diagnostics: Vec<Remark<'a>>,
    /// Whether the diagnostics say all that `why` says.
    is_complete: bool,
}

/// One diagnostic, borrowed from the API's message or from a view.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Remark<'a> {
    /// The code; `Unspecified` if this library does not know it.
    pub code: DiagnosticCode,
    /// The arguments that the code's documentation names.
    pub args: &'a BTreeMap<String, String>,
}

impl<'a> Remarks<'a> {
    /// A sentence that has at most one diagnostic, such as `problem` with `problem_diagnostic`.
    pub fn single(sentence: &'a str, diagnostic: Option<impl Into<Remark<'a>>>) -> Self {
        Self {
            why: sentence,
            is_complete: diagnostic.is_some(),
            diagnostics: diagnostic.into_iter().map(Into::into).collect(),
        }
    }

    /// Without a list, `first` may stand for only a part of `why`.
    fn listed<D>(why: &'a str, first: Option<&'a D>, list: &'a [D]) -> Self
    where
        &'a D: Into<Remark<'a>>,
    {
        if list.is_empty() {
            return Self {
                is_complete: false,
                ..Self::single(why, first)
            };
        }
        Self {
            why,
            diagnostics: list.iter().map(Into::into).collect(),
            is_complete: true,
        }
    }

    /// Whether the node remarks nothing.
    pub const fn is_empty(&self) -> bool {
        self.why.is_empty() && self.diagnostics.is_empty()
    }

    /// The node's own sentence, in English and UTC.
    pub const fn why(&self) -> &'a str {
        self.why
    }

    /// The diagnostics, the most important first.
    pub fn diagnostics(&self) -> &[Remark<'a>] {
        &self.diagnostics
    }

    /// Whether any diagnostic has this code.
    pub fn has(&self, code: DiagnosticCode) -> bool {
        self.diagnostics.iter().any(|it| it.code == code)
    }

    /// A message for each diagnostic, with its times in `zone`. `None` if they would not say all
    /// that the node's sentence says, because the node is of another version.
    pub fn translated(&self, zone: &TimeZone) -> Option<Vec<Message>> {
        if !self.is_complete {
            return None;
        }
        self.diagnostics.iter().map(|it| it.message(zone)).collect()
    }

    /// What to show: the [translated](Self::translated) messages, or else the node's sentence.
    pub fn messages(&self, zone: &TimeZone) -> Vec<Message> {
        match self.translated(zone) {
            Some(messages) => messages,
            None if self.why.is_empty() => Vec::new(),
            None => vec![Message::verbatim(self.why)],
        }
    }
}

impl<'a> Remark<'a> {
    /// The value of an argument.
    pub fn arg(self, name: &str) -> Option<&'a str> {
        self.args.get(name).map(String::as_str)
    }

    /// The invalid field, as a path within its item: `borrower.customer` for `loans[3].borrower.customer`.
    pub fn field_in_item(self) -> Option<&'a str> {
        let path = self.arg("field")?;
        Some(path.split_once("].").map_or(path, |(_, field)| field))
    }

    /// The catalogue's message, with its times in `zone`. `None` if the code is unknown or an
    /// argument is missing.
    pub fn message(self, zone: &TimeZone) -> Option<Message> {
        interlock_i18n::diagnostic(self.code.into(), self.args, zone)
    }
}

impl<'a> From<&'a v1::Diagnostic> for Remark<'a> {
    fn from(diagnostic: &'a v1::Diagnostic) -> Self {
        Self {
            code: diagnostic.code(),
            args: &diagnostic.args,
        }
    }
}

impl<'a> From<&'a DiagnosticView> for Remark<'a> {
    fn from(diagnostic: &'a DiagnosticView) -> Self {
        Self {
            code: diagnostic.code,
            args: &diagnostic.args,
        }
    }
}

/// Converts the types that have `why`, `why_diagnostic` and `diagnostics`.
macro_rules! from_outcome {
    ($($outcome:ty),*) => {$(
        impl<'a> From<&'a $outcome> for Remarks<'a> {
            fn from(outcome: &'a $outcome) -> Self {
                Self::listed(&outcome.why, outcome.why_diagnostic.as_ref(), &outcome.diagnostics)
            }
        }
    )*};
}

from_outcome!(v1::LoanOutcome, v1::StatementOutcome, view::OutcomeView);

impl<'a> From<&'a view::LoanOutcomeView> for Remarks<'a> {
    fn from(outcome: &'a view::LoanOutcomeView) -> Self {
        Self::listed(
            outcome.why.as_deref().unwrap_or_default(),
            outcome.why_diagnostic.as_ref(),
            &outcome.diagnostics,
        )
    }
}

impl<'a> From<&'a v1::GetNoticeResponse> for Remarks<'a> {
    fn from(notice: &'a v1::GetNoticeResponse) -> Self {
        let first = notice.warning_diagnostic.as_ref();
        Self::listed(&notice.warning, first, &notice.diagnostics)
    }
}

#[cfg(test)]
mod tests {
    use interlock_i18n::Language;
    use serde_json::json;

    use super::*;

    const WHY: &str = "the node's sentence";

    fn superseded() -> v1::Diagnostic {
        DiagnosticCode::LoanSuperseded.with("at", "2026-12-24T10:30:00Z")
    }

    fn outcome(diagnostics: Vec<v1::Diagnostic>) -> v1::LoanOutcome {
        v1::LoanOutcome {
            why: WHY.to_owned(),
            why_diagnostic: Some(superseded()),
            diagnostics,
            ..Default::default()
        }
    }

    fn view_of(outcome: &v1::LoanOutcome) -> view::LoanOutcomeView {
        let response = v1::ReportLoansResponse {
            outcomes: vec![outcome.clone()],
            ..Default::default()
        };
        view::LoanOutcomeView::all(response).remove(0)
    }

    #[test]
    fn each_diagnostic_has_a_message_in_the_time_zone_and_is_in_the_json() {
        let several = DiagnosticCode::LoanSeveralIdNumbers;
        let outcome = outcome(vec![superseded(), several.into()]);
        let view = view_of(&outcome);
        let remarks = Remarks::from(&outcome);
        assert_eq!(remarks, Remarks::from(&view));
        assert!(remarks.has(several) && !remarks.has(DiagnosticCode::LoanConflict));

        let messages = remarks.messages(&TimeZone::fixed(jiff::tz::offset(8)));
        assert_eq!(messages.len(), 2);
        let first = messages[0].text(Language::Chinese);
        assert!(first.contains("2026-12-24T18:30:00+08"), "{first}");

        let expected = json!([
            {"code": "LOAN_SUPERSEDED", "args": {"at": "2026-12-24T10:30:00Z"}},
            {"code": "LOAN_SEVERAL_ID_NUMBERS", "args": {}},
        ]);
        assert_eq!(json!(view)["diagnostics"], expected);
    }

    #[test]
    fn the_sentence_is_shown_unless_the_list_says_everything() {
        let unknown = v1::Diagnostic {
            code: 9_999,
            ..Default::default()
        };
        let without_argument = DiagnosticCode::FeedForked.into();
        for list in [
            Vec::new(),
            vec![superseded(), unknown],
            vec![superseded(), without_argument],
        ] {
            let outcome = outcome(list);
            let view = view_of(&outcome);
            for remarks in [Remarks::from(&outcome), Remarks::from(&view)] {
                assert_eq!(remarks.messages(&TimeZone::UTC), [Message::verbatim(WHY)]);
                assert!(remarks.has(DiagnosticCode::LoanSuperseded));
            }
        }
    }

    #[test]
    fn an_outcome_without_remarks_has_no_messages() {
        let outcome = v1::StatementOutcome::default();
        let remarks = Remarks::from(&outcome);
        assert!(remarks.is_empty() && remarks.messages(&TimeZone::UTC).is_empty());
    }
}
