use interlock_i18n::{Language, msg};
use interlock_wire::v1::{Diagnostic, LoanOutcome};

use super::*;

const WHY: &str = "the node's sentence; also, a second warning";

fn superseded(at: &str) -> Diagnostic {
    DiagnosticCode::LoanSuperseded.with("at", at)
}

fn listing(diagnostics: Vec<Diagnostic>) -> LoanOutcome {
    LoanOutcome {
        why: WHY.to_owned(),
        why_diagnostic: diagnostics.first().cloned(),
        diagnostics,
        ..Default::default()
    }
}

fn cause_of(outcome: &LoanOutcome) -> Cause {
    node_cause(&Remarks::from(outcome))
}

#[test]
fn every_diagnostic_is_worded_in_the_readers_language_and_time_zone() {
    let several = DiagnosticCode::LoanSeveralIdNumbers;
    let outcome = listing(vec![superseded("2026-12-24T10:30:00Z"), several.into()]);
    let zone = TimeZone::fixed(jiff::tz::offset(8));
    let text = cause_of(&outcome).text(Language::Chinese, &zone);
    let second = msg!(diagnostic_loan_several_id_numbers).text(Language::Chinese);
    assert!(text.contains("2026-12-24T18:30:00+08"), "{text}");
    assert!(text.contains(&second), "{text}");

    let rest = node_cause_without(&Remarks::from(&outcome), DiagnosticCode::LoanSuperseded);
    assert_eq!(rest.text(Language::Chinese, &zone), second);
}

#[test]
fn the_sentence_of_a_node_that_sends_only_the_first_code_is_kept() {
    let outcome = LoanOutcome {
        diagnostics: Vec::new(),
        ..listing(vec![superseded("2026-12-24T10:30:00Z")])
    };
    assert_eq!(cause_of(&outcome).to_string(), WHY);
    assert_eq!(
        refused_cell(&Remarks::from(&outcome), |_| None).to_string(),
        WHY
    );
    assert_eq!(cause_of(&LoanOutcome::default()), Cause::NONE);
}

#[test]
fn a_class_ignores_times_but_not_an_argument_that_selects_the_remedy() {
    let class = |diagnostic| cause_of(&listing(vec![diagnostic])).class();
    let conflict = |value| DiagnosticCode::LoanConflict.with("conflict", value);
    assert_eq!(
        class(superseded("2026-12-24T10:30:00Z")),
        class(superseded("2026-12-25T00:00:00Z"))
    );
    assert_ne!(
        class(conflict("SAME_TIME")),
        class(conflict("CORRECTED_SINCE"))
    );
}

#[test]
fn a_refusal_names_the_column_and_its_value_but_no_identifier() {
    let cell = |column: &str| {
        ["group", "reference"]
            .contains(&column)
            .then(|| "王小明".to_owned())
    };
    let invalid = DiagnosticCode::InvalidField;
    for (code, field, expected) in [
        (
            invalid,
            "customers[3].group",
            "group: invalid, got \"王小明\"",
        ),
        (invalid, "activities[0].observed_at", "observed_at: invalid"),
        (
            invalid,
            "customers[3].identifiers[0].identifier.value",
            "invalid",
        ),
        (
            DiagnosticCode::ContainsIdentifier,
            "customers[3].reference",
            "reference: invalid",
        ),
        (
            DiagnosticCode::Unspecified,
            "activities[0].observed_at",
            "observed_at: invalid",
        ),
    ] {
        let sent = code.with("field", field).with("description", "invalid");
        let cause = refused_cell(&Remarks::single("reworded", Some(&sent)), cell);
        assert_eq!(cause.to_string(), expected);
    }
}

#[test]
fn rows_that_are_refused_alike_have_equal_causes() {
    let [one, other] = ["loans[0].buyer", "loans[1].buyer"].map(|field| {
        let sent = DiagnosticCode::InvalidField.with("field", field);
        let outcome = listing(vec![sent.with("description", "invalid")]);
        refused_cell(&Remarks::from(&outcome), |_| None)
    });
    assert_eq!(one, other);
}
