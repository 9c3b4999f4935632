//! Converts the outcome of a loan report. The caller derives `why` from its diagnostics.

use interlock_engine::replica::{LoanCaveat, LoanOutcome, LoanResult, WriteWarning};
use interlock_node::access::Caller;
use interlock_node::sentences;
use interlock_record::Statement;
use interlock_wire::v1::{self, DerivedKind, DiagnosticCode as Code};
use interlock_wire::{Diagnose as _, timestamp};
use tonic::Result;

use super::caveats::diagnostic;
use crate::diagnostics::{Gap, not_achieved};
use crate::responses::measure_number;

/// Converts the engine's outcome of a valid report. `gap` says why some of the borrower's tags are
/// unknown, and `groups` is the number of groups that must accept a held record.
pub(super) fn of(
    outcome: LoanOutcome,
    gap: Option<Gap>,
    is_refused_by_counter: bool,
    groups: u32,
) -> v1::LoanOutcome {
    let result = match outcome.result {
        LoanResult::Stored => v1::LoanResult::Applied,
        LoanResult::Unchanged => v1::LoanResult::Unchanged,
        LoanResult::Superseded => v1::LoanResult::Superseded,
        LoanResult::Held => v1::LoanResult::Held,
        LoanResult::NotInEffect => v1::LoanResult::NotInEffect,
        LoanResult::Refused => v1::LoanResult::Refused,
    };

    let diagnostics = diagnostics(&outcome, gap, is_refused_by_counter, groups);

    let mut statements = Vec::new();
    for (index, statement) in outcome.statements.iter().enumerate() {
        // The loan was sent, but its activity has not started.
        if is_refused_by_counter && matches!(statement, Statement::Activity(_)) {
            continue;
        }
        let id = outcome.ids.get(index).map(|id| id.to_vec());
        statements.push(v1::DerivedStatement {
            statement: id.unwrap_or_default(),
            ..derived(statement)
        });
    }

    v1::LoanOutcome {
        result: result.into(),
        why: String::new(),
        why_diagnostic: None,
        diagnostics,
        statements,
        before: measure_number(outcome.before),
        after: measure_number(outcome.after),
        borrower_corrected: outcome.borrower_corrected,
        former_before: measure_number(outcome.former.0),
        former_after: measure_number(outcome.former.1),
        imports: outcome.imports,
        standing_flag: outcome.standing_flag.map_or_default(|id| id.0.to_vec()),
        ends_refusal: outcome.ends_refusal,
        routine: outcome.is_routine,
        already_signed: outcome.is_already_signed,
        room_at: match outcome.caveat {
            Some(LoanCaveat::OverQuota(at) | LoanCaveat::HistoryOverQuota(at)) => at.map(timestamp),
            Some(LoanCaveat::FlagWaits(at)) => Some(timestamp(at)),
            _ => None,
        },
    }
}

/// The outcome of a report that does not reach the engine.
pub(super) fn refused(cause: v1::Diagnostic) -> v1::LoanOutcome {
    v1::LoanOutcome {
        result: v1::LoanResult::Refused.into(),
        diagnostics: vec![cause],
        ..Default::default()
    }
}

/// Explains why a call with `routine_only` has refused reports. A person's import is previewed whole, because
/// it proves each item and may need an approval.
pub(super) fn note_routine(outcomes: &mut [v1::LoanOutcome], is_routine_only: bool) -> Result<()> {
    let is_person = Caller::require()?.person().is_some();
    for outcome in outcomes {
        if is_routine_only && !outcome.routine && outcome.diagnostics.is_empty() {
            outcome.diagnostics.push(Code::LoanNotRoutine.into());
            (outcome.why, outcome.why_diagnostic) = sentences::why(&outcome.diagnostics);
        }
        outcome.routine &= !is_person;
    }
    Ok(())
}

/// All remarks on a report, the most important first.
fn diagnostics(
    outcome: &LoanOutcome,
    gap: Option<Gap>,
    is_refused_by_counter: bool,
    groups: u32,
) -> Vec<v1::Diagnostic> {
    let mut all = Vec::new();
    all.extend(outcome.caveat.map(|it| diagnostic(it, groups)));
    all.extend(remaining_effect(outcome).map(v1::Diagnostic::from));
    if is_refused_by_counter && outcome.caveat != Some(LoanCaveat::NotCounted) {
        all.push(diagnostic(LoanCaveat::NotCounted, groups));
    }
    if !outcome.similar_cases.is_empty() {
        let unmatched = WriteWarning::NothingMatched(outcome.similar_cases.clone());
        all.push(not_achieved(&unmatched));
    }
    all.extend(gap.map(|it| it.diagnostic()));
    all.extend(outcome.further_warnings().map(|it| diagnostic(it, groups)));
    all
}

/// What the statements of a report achieve, where its caveat suggests that they achieve nothing.
fn remaining_effect(outcome: &LoanOutcome) -> Option<Code> {
    let is_relief = |it: &Statement| matches!(it, Statement::Withdraw(_) | Statement::Cure(_));
    let is_flag = |it: &Statement| matches!(it, Statement::Flag(_));
    let is_waiting = matches!(outcome.result, LoanResult::Held | LoanResult::Refused)
        || matches!(outcome.caveat, Some(LoanCaveat::FlagWaits(_)));

    if is_waiting && outcome.statements.iter().any(is_relief) {
        Some(Code::LoanReliefApplied)
    } else if outcome.caveat == Some(LoanCaveat::TooOld) && outcome.statements.iter().any(is_flag) {
        Some(Code::LoanCountsAsHistory)
    } else {
        None
    }
}

/// Summarises a statement that the engine has derived from a report. The id is left empty.
fn derived(statement: &Statement) -> v1::DerivedStatement {
    let mut derived = v1::DerivedStatement::default();
    match statement {
        Statement::Flag(flag) => {
            derived.set_kind(DerivedKind::Flag);
            derived.set_severity(flag.severity.into());
            derived.history = flag.expires_at.is_some();
        }
        Statement::Withdraw(withdraw) => {
            derived.set_kind(DerivedKind::Withdrawal);
            derived.set_cause(withdraw.cause.into());
        }
        Statement::Cure(_) => derived.set_kind(DerivedKind::Cure),
        Statement::Activity(_) => derived.set_kind(DerivedKind::Activity),
        _ => {}
    }
    derived
}
