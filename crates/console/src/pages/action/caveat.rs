//! Why a write does less than its author expects, and the node's warnings about it.

use interlock_client::Remarks;
use interlock_client::v1::DiagnosticCode;
use interlock_client::view::{
    EffectView, LoanOutcomeView, LoanResult, OutcomeView, StatementEffect,
};
use interlock_i18n::{Message, msg};
use jiff::tz::TimeZone;

use crate::words;

/// What staff must know about the outcome of a write.
pub(super) struct Caveat {
    pub text: Message,
    /// The diagnostics that the text stands for.
    pub codes: Vec<DiagnosticCode>,
}

impl Caveat {
    pub(super) fn of_statement(outcome: &OutcomeView, zone: &TimeZone) -> Option<Self> {
        let remarks = Remarks::from(outcome);
        let why = words::remarks(&remarks, zone);
        let text = match outcome.effect {
            StatementEffect::InEffect if !outcome.not_opened => why?,
            StatementEffect::Held => why?,
            effect => no_effect(why, effect.name()),
        };
        Some(Self::new(text, &remarks))
    }

    pub(super) fn of_loan(outcome: &LoanOutcomeView, zone: &TimeZone) -> Option<Self> {
        let remarks = Remarks::from(outcome);
        let why = words::remarks(&remarks, zone);
        let text = match outcome.result {
            LoanResult::Applied | LoanResult::Held => why?,
            LoanResult::Unchanged => words::followed_by(msg!(ui_loan_unchanged), why),
            LoanResult::Superseded if remarks.has(DiagnosticCode::LoanSuperseded) => why?,
            LoanResult::Superseded => words::followed_by(msg!(ui_loan_superseded), why),
            result => no_effect(why, result.name()),
        };
        Some(Self::new(text, &remarks))
    }

    fn new(text: Message, remarks: &Remarks<'_>) -> Self {
        let codes = remarks.diagnostics().iter().map(|it| it.code).collect();
        Self { text, codes }
    }

    /// Removes from the write's summary what this caveat already says.
    pub(super) fn remove_from(&self, summary: &mut EffectView) {
        summary.no_effect = false;
        summary.warnings.retain(|warning| {
            warning
                .why_diagnostic
                .as_ref()
                .is_none_or(|it| !self.codes.contains(&it.code))
        });
    }
}

fn no_effect(why: Option<Message>, result: &str) -> Message {
    let why = why.unwrap_or_else(|| Message::verbatim(result));
    msg!(ui_effect_none, why)
}

#[cfg(test)]
mod tests {
    use interlock_client::v1;
    use interlock_i18n::Language;

    use super::*;

    /// The caveat of a report that has these diagnostics, in Shanghai.
    fn caveat(result: v1::LoanResult, diagnostics: Vec<v1::Diagnostic>) -> Caveat {
        let response = v1::ReportLoansResponse {
            outcomes: vec![v1::LoanOutcome {
                result: result.into(),
                why: "the node's sentence".to_owned(),
                diagnostics,
                ..Default::default()
            }],
            ..Default::default()
        };
        let outcome = LoanOutcomeView::all(response).remove(0);
        Caveat::of_loan(&outcome, &TimeZone::fixed(jiff::tz::offset(8))).expect("it has remarks")
    }

    #[test]
    fn all_warnings_are_in_the_readers_language_and_time_zone_and_name_no_option() {
        let diagnostics = vec![
            DiagnosticCode::LoanSuperseded.with("at", "2026-12-24T10:30:00Z"),
            DiagnosticCode::LoanNotShared.into(),
        ];
        let caveat = caveat(v1::LoanResult::Superseded, diagnostics);
        let text = caveat.text.text(Language::Chinese);
        let second = msg!(diagnostic_loan_not_shared).sentence(Language::Chinese);
        assert!(text.contains("2026-12-24 18:30"), "{text}");
        assert!(text.ends_with(&second), "{text}");
        let repeat = msg!(ui_loan_superseded).text(Language::Chinese);
        assert!(!text.contains(&repeat), "{text}");
        assert!(!text.contains(|it: char| it.is_ascii_lowercase()), "{text}");
    }

    #[test]
    fn the_summary_keeps_the_warnings_that_the_caveat_lacks() {
        let codes = [
            DiagnosticCode::LoanSeveralIdNumbers,
            DiagnosticCode::MeasureInterrupted,
        ];
        let warnings = codes.map(|code| v1::EffectWarning {
            why_diagnostic: Some(code.into()),
            ..Default::default()
        });
        let mut summary = EffectView::from(v1::EffectSummary {
            warnings: warnings.into(),
            ..Default::default()
        });
        let other = summary.warnings[1].clone();
        caveat(v1::LoanResult::Applied, vec![codes[0].into()]).remove_from(&mut summary);
        assert_eq!(summary.warnings, [other]);
    }
}
