//! The sentences that are derived from codes.

use interlock_record::{IdType, IdentifierError};
use interlock_wire::first_violation;
use interlock_wire::v1::DiagnosticCode as Code;

use super::*;

#[test]
fn why_has_every_sentence_and_the_first_code() {
    let missing = |epoch: u32| Code::OldPepperMissing.with("epoch", epoch);
    assert_eq!(why(&[]), (String::new(), None));

    for epoch in [1, 2, 1] {
        let unmatched = Diagnostic::from(Code::NoFlagToCure);
        let expected = format!(
            "{}; also, {}",
            sentence(&missing(epoch)),
            sentence(&unmatched)
        );
        assert_eq!(
            why(&[missing(epoch), unmatched]),
            (expected, Some(missing(epoch)))
        );
    }
}

#[test]
fn an_invalid_item_has_the_message_of_its_status() {
    let too_short = IdentifierError::Length {
        id_type: IdType::Phone,
        length: 3,
    };
    let several_cases = Code::CaseRequired.with("cases", "\"L-1\", \"L-2\"");
    for problem in [too_short.diagnostic(), several_cases] {
        let mut violations = Violations::default();
        violations.add_coded("flags[0]", &problem);
        let status = violations.into_status();

        let item = first_violation(&status).expect("a violation");
        assert_eq!(item.code, problem.code);
        assert_eq!(sentence(&item), status.message());
        assert_eq!(sentence(&item), format!("flags[0]: {}", sentence(&problem)));
    }
}

#[test]
fn the_cache_is_bounded_and_tells_arguments_apart() {
    for epoch in 0..=2 * MAX_CACHED {
        let text = sentence(&Code::OldPepperMissing.with("epoch", epoch));
        assert!(text.contains(&format!(" {epoch},")), "{text}");
        assert!(CACHE.with_borrow(BTreeMap::len) <= MAX_CACHED);
    }
}
