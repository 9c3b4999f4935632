//! The code and arguments that accompany a node's English sentence.

use std::collections::BTreeMap;

use interlock_wire::v1::{self, DiagnosticCode};
use serde::{Serialize, Serializer};

/// The machine-readable form of a sentence. Where a view has none, show the sentence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct DiagnosticView {
    /// What the sentence says. In a list, a code that this library does not know is `Unspecified`.
    #[serde(serialize_with = "code_name")]
    pub code: DiagnosticCode,
    /// The arguments that the code's documentation names.
    pub args: BTreeMap<String, String>,
}

impl DiagnosticView {
    /// Returns `None` if the node sent no code, or one that this library does not know.
    pub fn from_wire(diagnostic: Option<v1::Diagnostic>) -> Option<Self> {
        diagnostic
            .map(Self::from)
            .filter(|it| it.code != DiagnosticCode::Unspecified)
    }

    /// The value of an argument.
    pub fn arg(&self, name: &str) -> Option<&str> {
        self.args.get(name).map(String::as_str)
    }
}

impl From<v1::Diagnostic> for DiagnosticView {
    fn from(diagnostic: v1::Diagnostic) -> Self {
        Self {
            code: diagnostic.code(),
            args: diagnostic.args,
        }
    }
}

#[expect(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde requires this signature"
)]
fn code_name<S: Serializer>(code: &DiagnosticCode, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(code.name())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::view::ClockView;

    #[test]
    fn only_a_known_code_adds_a_json_key() {
        let key = |problem_diagnostic| {
            let view = ClockView::from(v1::ClockStatus {
                problem_diagnostic,
                ..Default::default()
            });
            json!(view).get("problem_diagnostic").cloned()
        };
        let expected = json!({"code": "CLOCK_SKEWED", "args": {"ahead_micros": "-5"}});
        assert_eq!(
            key(Some(DiagnosticCode::ClockSkewed.with("ahead_micros", -5))),
            Some(expected)
        );
        assert_eq!(
            key(Some(v1::Diagnostic {
                code: 9_999,
                ..Default::default()
            })),
            None
        );
        assert_eq!(key(None), None);
    }
}
