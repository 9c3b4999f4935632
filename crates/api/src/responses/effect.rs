//! Converts the engine's effect summary for the API, and back.

use interlock_engine::replica::{EffectSummary, EffectWarning};
use interlock_node::sentences::sentence;
use interlock_record::Time;
use interlock_types::effects::{EffectRow, MeasureChangeRow};
use interlock_wire::Diagnose as _;
use interlock_wire::v1::{self, Diagnostic, DiagnosticCode as Code};
use prost::Message as _;

use crate::borrower::Borrower;
use crate::diagnostics::{NotCounted, not_achieved};
use crate::responses::saturated;
use crate::review::actions::decision_on;
use crate::{ReadContext, customers, loans};

impl ReadContext {
    /// As [`Self::effect`], with the own measure that the write's one borrower meets in this store. The write
    /// may be committed, so a failure to read that measure only leaves it out.
    pub(crate) async fn effect_on_person(
        &self,
        effect: Option<EffectSummary>,
        measures_hidden: bool,
    ) -> Option<v1::EffectSummary> {
        let effect = effect?;
        let mut summary = self.effect(&effect, measures_hidden);
        if !measures_hidden && !effect.person.is_empty() {
            let borrower = Borrower::with(effect.person);
            let decision = decision_on(
                self,
                borrower,
                self.now().max(effect.at.unwrap_or(Time::MIN)),
            )
            .await
            .ok();
            // The moves ignore the notice delay.
            let reached = summary.measures.first().map(|it| it.to);
            summary.own_measure = decision
                .and_then(|it| it.result.filter(|own| *own > it.apply))
                .filter(|own| Some(*own) > reached);
        }
        Some(summary)
    }

    /// The summary for a caller, without its measures if they are to be hidden.
    pub(crate) fn effect(
        &self,
        effect: &EffectSummary,
        measures_hidden: bool,
    ) -> v1::EffectSummary {
        let mut summary = v1::EffectSummary {
            measures_hidden,
            ..to_wire(&effect.people)
        };
        if measures_hidden {
            summary.measures.clear();
        }
        // The stored warnings lack case numbers. An import's plan has only those.
        if !effect.warnings.is_empty() {
            summary.warnings = warnings(&effect.warnings, self.charters.now().newest().release_k);
        }
        let interrupted = Some(Code::MeasureInterrupted.into());
        summary
            .warnings
            .retain(|it| !measures_hidden || it.why_diagnostic != interrupted);
        summary
    }
}

fn warnings(all: &[EffectWarning], groups: u32) -> Vec<v1::EffectWarning> {
    let mut warnings = Vec::new();
    for equal in all.chunk_by(PartialEq::eq) {
        let warning = v1::EffectWarning {
            why: String::new(),
            why_diagnostic: diagnostic(&equal[0], groups),
            count: saturated(equal.len()),
        };
        warning.add_to(&mut warnings);
    }
    // Only the first warning of each code is left to be rendered.
    for warning in &mut warnings {
        let why = warning.why_diagnostic.as_ref().map(sentence);
        warning.why = why.unwrap_or_default();
    }
    warnings
}

pub(crate) fn encode_warnings(all: &[EffectWarning], groups: u32) -> Vec<Vec<u8>> {
    warnings(all, groups)
        .into_iter()
        .map(encode_warning)
        .collect()
}

/// The audit log is permanent, so it must not keep case numbers.
pub(crate) fn encode_warning(mut warning: v1::EffectWarning) -> Vec<u8> {
    if let Some(diagnostic) = &mut warning.why_diagnostic
        && diagnostic.arg("cases").is_some_and(|it| !it.is_empty())
    {
        diagnostic.args.insert("cases".to_owned(), "…".to_owned());
        warning.why = sentence(diagnostic);
    }
    warning.encode_to_vec()
}

pub(crate) fn to_wire(effect: &EffectRow) -> v1::EffectSummary {
    let moved = |it: &MeasureChangeRow| v1::MeasureMove {
        from: it.from,
        to: it.to,
        people: it.subjects,
    };
    v1::EffectSummary {
        measures: effect.measures.iter().map(moved).collect(),
        no_effect: effect.no_effect,
        partial: effect.is_partial,
        warnings: effect
            .warnings
            .iter()
            .filter_map(|it| v1::EffectWarning::decode(&it[..]).ok())
            .collect(),
        measures_hidden: false,
        own_measure: None,
    }
}

pub(crate) fn from_wire(effect: &v1::EffectSummary) -> EffectRow {
    let row = |it: &v1::MeasureMove| MeasureChangeRow {
        from: it.from,
        to: it.to,
        subjects: it.people,
    };
    EffectRow {
        is_partial: effect.partial,
        ..effect.measures.iter().map(row).collect()
    }
}

fn diagnostic(warning: &EffectWarning, groups: u32) -> Option<Diagnostic> {
    Some(match warning {
        // The summary is made before the record has a number.
        EffectWarning::Statement(outcome) => NotCounted::of(*outcome, groups, 0)?.diagnostic(),
        EffectWarning::Shortfall(it) => not_achieved(it),
        EffectWarning::Interrupted => Code::MeasureInterrupted.into(),
        EffectWarning::NotRestored => Code::FlagNotRestored.into(),
        EffectWarning::Loan(caveat) => loans::diagnostic(*caveat, groups),
        EffectWarning::Registration(it) => customers::diagnostic(*it),
    })
}

#[cfg(test)]
mod tests {
    use interlock_engine::replica::WriteWarning;

    use super::*;

    #[test]
    fn stored_warnings_have_no_case_numbers() {
        let cases = vec!["L-76".to_owned(), String::new()];
        for warning in [
            WriteWarning::NothingMatched(cases.clone()),
            WriteWarning::CuredOnShared(cases),
        ] {
            let all = [EffectWarning::Shortfall(warning)];
            assert!(warnings(&all, 1)[0].why.contains("L-76"));

            let stored = encode_warnings(&all, 1).concat();
            let stored = String::from_utf8_lossy(&stored);
            assert!(stored.contains('…') && !stored.contains("L-76"), "{stored}");
        }
    }
}
