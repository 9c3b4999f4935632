//! Converts the engine's effect summary for the API, and back.

use interlock_engine::replica::{EffectSummary, EffectWarning, LoanCaveat, StatementOutcome};
use interlock_types::effects::{EffectRow, MeasureChangeRow};
use interlock_wire::{sentence_and_code, v1};
use prost::Message as _;

use super::diagnostics::{NotAchieved, NotCounted};
use crate::services::{ReadContext, customers, loans};

impl ReadContext {
    /// The summary for a caller, without its measures if they are to be hidden.
    pub(in crate::services) fn effect(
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
        let interrupted = Some(v1::DiagnosticCode::MeasureInterrupted.into());
        summary
            .warnings
            .retain(|it| !measures_hidden || it.why_diagnostic != interrupted);
        summary
    }
}

fn warnings(all: &[EffectWarning], groups: u32) -> Vec<v1::EffectWarning> {
    let mut warnings = Vec::new();
    for equal in all.chunk_by(PartialEq::eq) {
        let (why, why_diagnostic) = describe(&equal[0], groups);
        let count = u32::try_from(equal.len()).unwrap_or(u32::MAX);
        v1::EffectWarning {
            why,
            why_diagnostic,
            count,
        }
        .add_to(&mut warnings);
    }
    warnings
}

pub(in crate::services) fn encode_warnings(all: &[EffectWarning], groups: u32) -> Vec<Vec<u8>> {
    warnings(all, groups)
        .into_iter()
        .map(encode_warning)
        .collect()
}

/// The audit log is permanent, so it must not keep case numbers.
pub(in crate::services) fn encode_warning(mut warning: v1::EffectWarning) -> Vec<u8> {
    warning.remove_cases();
    warning.encode_to_vec()
}

pub(in crate::services) fn to_wire(effect: &EffectRow) -> v1::EffectSummary {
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
    }
}

pub(in crate::services) fn from_wire(effect: &v1::EffectSummary) -> EffectRow {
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

fn describe(warning: &EffectWarning, groups: u32) -> (String, Option<v1::Diagnostic>) {
    match warning {
        // The summary is made before the record has a number.
        EffectWarning::Statement(StatementOutcome::Held) => {
            loans::describe(LoanCaveat::Held(0), groups)
        }
        EffectWarning::Statement(outcome) => {
            sentence_and_code(NotCounted::of(*outcome, groups, 0).as_ref())
        }
        EffectWarning::Shortfall(it) => sentence_and_code(Some(&NotAchieved(it.clone()))),
        EffectWarning::Interrupted => {
            let why = "a measure ends and is announced again, so its notice delay restarts, and a manual measure must be confirmed again";
            (
                why.to_owned(),
                Some(v1::DiagnosticCode::MeasureInterrupted.into()),
            )
        }
        EffectWarning::NotRestored => {
            let why = "an earlier flag is not restored, because it has ended or a newer flag has superseded it";
            (
                why.to_owned(),
                Some(v1::DiagnosticCode::FlagNotRestored.into()),
            )
        }
        EffectWarning::Loan(caveat) => loans::describe(*caveat, groups),
        EffectWarning::Registration(it) => sentence_and_code(Some(&customers::Described(*it))),
    }
}
