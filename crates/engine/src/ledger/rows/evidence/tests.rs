//! Rows of statements are read as they were written.

use interlock_record::{
    Cure, CureKind, Flag, IdType, Measure, MemberId, Reason, Severity, Time, Withdraw,
    WithdrawCause,
};
use proptest::prelude::*;

use super::*;

const SUBJECT: SubjectTag = SubjectTag([0xab; 32]);

fn flag(subject: SubjectTag, case_ref: &str) -> Vec<u8> {
    let flag = Flag {
        subject,
        id_type: IdType::IdNumber,
        reason: Reason::Overdue,
        severity: Severity::High,
        confidence: 90,
        applied_measure: Measure::Lock,
        observed_at: Time::from_micros(7).expect("in range"),
        expires_at: None,
        evidence_digest: None,
        rule_version: None,
        case_ref: Some(case_ref.to_owned()).filter(|text| !text.is_empty()),
        derived_from: Vec::new(),
    };
    Statement::Flag(flag).encode().expect("in range")
}

fn row(micros: i64, statement: &[u8]) -> StatementRow {
    let position = Position {
        time: Time::from_micros(micros).expect("in range"),
        member: "acme".parse::<MemberId>().expect("a name"),
        feed: interlock_record::FeedNumber(2),
        sequence: 300,
        index: 255,
    };
    StatementRow {
        held: micros % 2 == 0,
        erased: micros % 3 == 0,
        ..StatementRow::new(position, StatementId([9; 32]), statement, false, 70_000)
    }
}

#[test]
fn evidence_comes_back_as_it_was_and_does_not_repeat_its_subject() {
    let withdraw = Withdraw {
        statement: StatementId([0xab; 32]),
        cause: WithdrawCause::Error,
    };
    let cure = Cure {
        subject: SUBJECT,
        kind: CureKind::Repaid,
        case_ref: None,
    };
    let said = [
        flag(SUBJECT, ""),
        // Long enough for a length of two bytes.
        flag(SUBJECT, &"x".repeat(128)),
        Statement::Cure(cure).encode().expect("in range"),
        // It names another statement by the very bytes of the subject.
        Statement::Withdraw(withdraw).encode().expect("in range"),
        flag(SubjectTag([0xcd; 32]), ""),
        Vec::new(),
    ];
    let statements: Vec<StatementRow> = (0..)
        .zip(said)
        .map(|(micros, statement)| row(micros, &statement))
        .collect();
    let evidence = EvidenceRow { statements };
    let bytes = evidence.to_bytes(SUBJECT);
    assert_eq!(
        EvidenceRow::from_bytes(SUBJECT, &bytes).expect("it reads"),
        evidence
    );
    assert!(
        !bytes.windows(32).any(|window| window == SUBJECT.0),
        "it is the row's key"
    );
    for end in 1..bytes.len() {
        let cut = EvidenceRow::from_bytes(SUBJECT, &bytes[..end]);
        assert!(
            cut.is_err() || cut.is_ok_and(|cut| cut.statements.len() < 6),
            "{end} bytes"
        );
    }
}

#[test]
fn statements_are_kept_in_their_order_and_once() {
    let mut bytes = Vec::new();
    for (micros, is_new) in [
        (5, true),
        (7, true),
        (5, false),
        (6, true),
        (1, true),
        (7, false),
    ] {
        let said = flag(
            SUBJECT,
            &"x".repeat(usize::try_from(micros).expect("small")),
        );
        let inserted = EvidenceRow::insert(SUBJECT, bytes.clone(), &row(micros, &said));
        let inserted = inserted.expect("it reads");
        assert_eq!(inserted.is_some(), is_new, "{micros}");
        bytes = inserted.unwrap_or(bytes);
    }
    let evidence = EvidenceRow::from_bytes(SUBJECT, &bytes).expect("it reads");
    let times: Vec<i64> = evidence
        .statements
        .iter()
        .map(|row| row.position.time.micros())
        .collect();
    assert_eq!(times, [1, 5, 6, 7]);
    assert_eq!(evidence.to_bytes(SUBJECT), bytes);
}

#[test]
fn rows_of_statements_come_back_as_they_were() {
    let by = vec![row(1, &flag(SUBJECT, "")), row(2, &[])];
    let awaited = AwaitedRow { by: by.clone() };
    assert_eq!(
        AwaitedRow::decode(&awaited.encode()).expect("it reads"),
        awaited
    );
    for done in [false, true] {
        let erasure = ErasureRow {
            erases: by.clone(),
            done,
        };
        assert_eq!(
            ErasureRow::decode(&erasure.encode()).expect("it reads"),
            erasure
        );
    }
    for subject in [None, Some(SUBJECT)] {
        let dispute = DisputeDayRow {
            dispute: by[0].clone(),
            subject,
        };
        assert_eq!(
            DisputeDayRow::decode(&dispute.encode()).expect("it reads"),
            dispute
        );
    }
    let bytes = by[0].to_bytes();
    assert_eq!(
        StatementRow::from_bytes(Column::Recalls, &bytes).expect("it reads"),
        by[0]
    );
}

proptest! {
    #[test]
    fn other_bytes_never_panic(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
        let _ = EvidenceRow::from_bytes(SUBJECT, &bytes);
        let _ = StatementRow::from_bytes(Column::Recalls, &bytes);
        let _ = (AwaitedRow::decode(&bytes), ErasureRow::decode(&bytes), DisputeDayRow::decode(&bytes));
    }
}
