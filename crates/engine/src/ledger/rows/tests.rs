//! The bytes of the rows that have two forms. Stored ledgers have both, and only the second is written.

use interlock_record::{FeedNumber, Position, StatementId, SubjectTag, Time, unhex};

use super::{
    CaseRow, DecisionRow, EffectiveRow, EvidenceRow, LocalRow, LogRow, ScopeRow, StatementRow,
    StoredRow, TransitionRow,
};

/// A run that is long enough to be packed.
const DIGITS: &str = "00112233445566778899aabbccddeeff";
/// Its bytes in a plain row.
const PLAIN_DIGITS: &str = "3030313132323333343435353636373738383939616162626363646465656666";

fn bytes(hex: &str) -> Vec<u8> {
    unhex(&hex.replace(' ', "")).expect("it is hexadecimal")
}

#[track_caller]
fn assert_forms<R>(row: &R, plain: &str, compact: &str)
where
    R: StoredRow + PartialEq + std::fmt::Debug,
{
    for form in [plain, compact] {
        assert_eq!(&R::decode(&bytes(form)).expect("it decodes"), row);
    }
    assert_eq!(row.encode(), bytes(compact));
}

#[test]
fn a_log_row_is_read_in_both_forms() {
    let row = LogRow {
        record: DIGITS.into(),
        received_at: 5,
        held: true,
        cases: vec![vec![7]],
        ..LogRow::default()
    };
    assert_forms(
        &row,
        &format!("0a20 {PLAIN_DIGITS} 100a 1801 3a0107"),
        &format!("fe 02 0a20 10 {DIGITS} 07 100a 1801 3a0107 00"),
    );
}

#[test]
fn a_local_row_is_read_in_both_forms() {
    let row = LocalRow {
        cases: vec![CaseRow {
            digest: DIGITS.to_owned(),
            sealed: vec![7],
        }],
        ..LocalRow::default()
    };
    assert_forms(
        &row,
        &format!("5225 0a20 {PLAIN_DIGITS} 120107"),
        &format!("fe 04 5225 0a20 10 {DIGITS} 03 120107 00"),
    );
}

#[test]
fn a_decision_is_read_in_both_forms() {
    let scope = ScopeRow {
        transitions: vec![TransitionRow {
            at: 10,
            from: 0,
            to: 3,
            because: vec![vec![7, 7]],
            number: 4,
            activities: Vec::new(),
        }],
        effective: vec![EffectiveRow { at: 12, measure: 3 }],
        journaled_measure: 3,
        journaled_through: 10,
        earlier: None,
    };
    let row = DecisionRow {
        consortium: Some(scope),
        due: Some(12),
        applied: 3,
        applied_since: Some(11),
        ..DecisionRow::default()
    };
    assert_forms(
        &row,
        "0a16 0a0a 0814 1803 22020707 2804 1204 0818 1003 1803 2014 1818 a00103 a80116",
        "fe 01 01 000a 04 01 00020707 00 00 03 01 0002 03 03 0000 00 00 01 0200 01 0001 00 03 00",
    );
}

#[test]
fn evidence_is_read_in_both_forms_and_a_row_may_mix_them() {
    let subject = SubjectTag([0xab; 32]);
    let statement = |micros| {
        let position = Position {
            time: Time::from_micros(micros).expect("in range"),
            member: "acme".parse().expect("a name"),
            feed: FeedNumber(1),
            sequence: 2,
            index: 3,
        };
        let signed = [&[1, 2, 3, 4], &subject.0[..], DIGITS.as_bytes()].concat();
        StatementRow::new(position, StatementId([9; 32]), &signed, false, 1)
    };
    let id = "09".repeat(32);
    let plain = format!("04 05 0461636d65 01 02 03 01 {id} 24 01020304 {PLAIN_DIGITS}");
    let packed = format!("14 06 0461636d65 01 02 03 01 {id} 16 04 01020304 10 {DIGITS}");

    let mixed = EvidenceRow::insert(subject, bytes(&plain), &statement(6)).expect("it decodes");
    assert_eq!(mixed, Some(bytes(&format!("{plain} {packed}"))));
    let row = EvidenceRow::from_bytes(subject, &mixed.unwrap_or_default()).expect("it decodes");
    assert_eq!(row.statements, [statement(5), statement(6)]);

    // In other columns, a statement is stored whole.
    let whole = format!("00 05 0461636d65 01 02 03 01 {id} 44 01020304 {subject} {PLAIN_DIGITS}");
    assert_eq!(statement(5).to_bytes(), bytes(&whole));
}
