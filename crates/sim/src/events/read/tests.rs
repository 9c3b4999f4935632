//! Files of events, good and bad.

use interlock_record::{Measure, Reason, Severity};

use super::*;

const SAID: FlagContent = FlagContent {
    reason: Reason::Overdue,
    severity: Severity::High,
    confidence: 90,
    measure: Measure::Lock,
};

fn issuers() -> BTreeSet<String> {
    ["a".to_owned()].into()
}

static UTC: Zone = Zone::UTC;

fn reading(purpose: Purpose<'_>) -> Reading<'_> {
    Reading {
        said: SAID,
        zone: &UTC,
        purpose,
    }
}

fn parsed(text: &[u8]) -> Result<Events, FileErrors> {
    let issuers = issuers();
    let purpose = Purpose::Sending {
        id_type: None,
        issuers: &issuers,
        countries: &[Country::CHINA],
    };
    read("e.csv", text.to_vec(), &reading(purpose)).map(|file| file.events)
}

fn looked_at(text: &str) -> Result<EventFile, FileErrors> {
    read(
        "e.csv",
        text.as_bytes().to_vec(),
        &reading(Purpose::LookingAt),
    )
}

#[test]
fn columns_come_in_any_order_and_the_rest_is_ignored() {
    let text = "batch,subject,op,issuer,time,severity,confidence\n\
        7,s1,add,a,2026-01-01T00:00:00Z,LOW,\n\
        7,s1,del,a,2026-01-01T00:00:01Z,,55\n";
    let events = parsed(text.as_bytes()).expect("all is well");
    let [add, del] = &events["a"][..] else {
        panic!("two events")
    };
    assert_eq!(
        (add.line, add.op, add.said),
        (
            2,
            Op::Add,
            FlagContent {
                severity: Severity::Low,
                ..SAID
            }
        )
    );
    assert_eq!(
        (del.line, del.op, del.said),
        (
            3,
            Op::Del,
            FlagContent {
                confidence: 55,
                ..SAID
            }
        )
    );
}

#[test]
fn every_mistake_is_named_by_line() {
    let header = "time,issuer,op,subject,reason,confidence\n";
    let good = "2026-01-02T00:00:00Z,a,add,s1,,\n";
    for (bad, expected) in [
        ("1/2/2026,a,add,s1,,", "time: expected the year first"),
        (
            "2026-01-02T00:00:00Z,b,add,s1,,",
            "issuer: \"b\" has no node",
        ),
        (
            "2026-01-02T00:00:00Z,a,put,s1,,",
            "op: expected add, del or repay",
        ),
        ("2026-01-02T00:00:00Z,a,add,,,", "subject: expected a value"),
        (
            "2026-01-02T00:00:00Z,a,add,1.1E+17,,",
            "subject: a spreadsheet has rounded",
        ),
        (
            "2026-01-02T00:00:00Z,a,add,11010519491231002X,,",
            "subject: this looks like a ID_NUMBER",
        ),
        (
            "2026-01-02T00:00:00Z,a,add,s1,LATE,",
            "reason: expected one of OVERDUE",
        ),
        (
            "2026-01-02T00:00:00Z,a,add,s1,,101",
            "confidence: expected a whole number from 1 to 100",
        ),
        (
            "2026-01-02T00:00:00Z,a,add,s1,",
            "expected 6 fields as in the header, got 5",
        ),
    ] {
        let text = format!("{header}{good}{bad}\n{good}{bad}\n");
        let errors = parsed(text.as_bytes()).expect_err(bad);
        let lines: Vec<u32> = errors.listed.iter().map(|error| error.line).collect();
        assert_eq!(lines, [3, 5], "{errors}");
        assert!(
            errors
                .to_string()
                .starts_with(&format!("e.csv:3: {expected}")),
            "{errors}"
        );
    }
}

#[test]
fn events_that_are_looked_at_need_no_node_and_have_their_batch() {
    let looked_at = |line: &str| {
        looked_at(&format!(
            "time,issuer,op,subject,batch\n2026-01-01T00:00:00Z,{line}\n"
        ))
    };
    for (line, batch) in [
        ("b,add,s1,5630", 5_630),
        ("b,add,s1,\"5,630\"", 5_630),
        ("b,add,s1,", 1),
    ] {
        assert_eq!(
            looked_at(line).expect(line).events["b"][0].batch,
            batch,
            "{line}"
        );
    }
    for (line, expected) in [
        ("b,add,s1,-1", "e.csv:2: batch: expected a whole number"),
        ("b b,add,s1,1", "e.csv:2: issuer: "),
    ] {
        let error = looked_at(line).expect_err(line).to_string();
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
fn one_issuer_and_one_person_are_one_however_they_are_written() {
    let text = "time,issuer,op,subject\n\
        2026-01-01T00:00:00Z,Acme,add,11010519491231002X\n\
        2026-01-02T00:00:00Z,acme,add,11010519491231002x\n\
        2026-01-03T00:00:00Z,ACME,Add,'110105491231002\n";
    let events = looked_at(text).expect("all is well").events;
    assert_eq!(events.keys().collect::<Vec<_>>(), ["Acme"]);
    assert!(
        events["Acme"]
            .iter()
            .all(|event| event.subject == "11010519491231002X")
    );
}

#[test]
fn events_are_put_in_order() {
    let in_order = "2026-01-01,a,add,s1\n2026-01-01,a,del,s1\n2026-01-02,a,add,s1\n";
    let newest_first = "2026-01-02,a,add,s1\n2026-01-01,a,del,s1\n2026-01-01,a,add,s1\n";
    let mixed = "2026-01-01,a,add,s1\n2026-01-02,a,add,s1\n2026-01-01,a,del,s1\n";
    for lines in [in_order, newest_first, mixed] {
        let events = parsed(format!("time,issuer,op,subject\n{lines}").as_bytes()).expect(lines);
        let ops: Vec<Op> = events["a"].iter().map(|event| event.op).collect();
        assert_eq!(ops, [Op::Add, Op::Del, Op::Add], "{lines}");
        assert!(events["a"].is_sorted_by_key(|event| event.at));
    }
}

#[test]
fn what_the_file_does_not_say_is_told() {
    let whole = "time,issuer,op,subject,reason,severity,confidence,measure\n\
        2026-01-01T00:00:00Z,a,add,s1,逾期,low,90%,降额\n2026-01-02T00:00:00Z,a,del,s1,,,,\n";
    let file = looked_at(whole).expect("all is well");
    assert_eq!(file.assumptions, Vec::<String>::new());
    let said = FlagContent {
        reason: Reason::Overdue,
        severity: Severity::Low,
        confidence: 90,
        measure: Measure::ReduceLimit,
    };
    assert_eq!(file.events["a"][0].said, said);
    let file =
        looked_at("time,issuer,op,subject,severity\n2026/1/1,a,add,s1,\n").expect("all is well");
    let assumptions = file.assumptions.join("\n");
    for expected in [
        "1 flag does not say everything: taken as reason OVERDUE, severity HIGH, confidence 90, measure LOCK (options",
        "1 time has no offset",
    ] {
        assert!(assumptions.contains(expected), "{assumptions}");
    }
}

#[test]
fn rounded_identity_numbers_are_found_where_there_are_many() {
    let people = [
        "110105194912310000",
        "110105194912310000",
        "110105194912310000",
    ];
    let rows = people
        .map(|person| format!("2026-01-01,a,add,{person}\n"))
        .concat();
    let error = looked_at(&format!("time,issuer,op,subject\n{rows}"))
        .expect_err("rounded")
        .to_string();
    assert!(
        error.starts_with("e.csv:2: subject: 3 of 3 numbers end in 000"),
        "{error}"
    );
}

#[test]
fn a_wrong_header_and_an_empty_file_are_refused() {
    for (text, expected) in [
        ("", "\"time\" is missing"),
        ("time,issuer,subject\n", "\"op\" is missing"),
        (
            "time,time,issuer,op,subject\n",
            "expected one column \"time\"",
        ),
        ("time,issuer,op,subject\n", "expected at least one event"),
    ] {
        let error = parsed(text.as_bytes()).expect_err(text);
        assert!(error.to_string().contains(expected), "{error}");
    }
}

/// Either way of reading, on any bytes: an error names a line that the text has, and what is read is
/// in the order and within the ranges that the rest relies on.
fn holds_of_any(text: &[u8]) {
    let issuers = issuers();
    let sending = Purpose::Sending {
        id_type: Some(IdType::Device),
        issuers: &issuers,
        countries: &[Country::CHINA],
    };
    let last = text
        .iter()
        .filter(|byte| matches!(byte, b'\n' | b'\r'))
        .count()
        + 2;
    for purpose in [sending, Purpose::LookingAt] {
        match read("e.csv", text.to_vec(), &reading(purpose)) {
            Ok(file) => {
                for of_issuer in file.events.values() {
                    assert!(!of_issuer.is_empty() && of_issuer.is_sorted_by_key(|event| event.at));
                    let sure = |event: &Event| (1..=100).contains(&event.said.confidence);
                    assert!(of_issuer.iter().all(sure));
                }
            }
            Err(errors) => {
                assert!(!errors.listed.is_empty());
                for error in errors.listed {
                    let line = usize::try_from(error.line).unwrap_or(usize::MAX);
                    assert!((1..=last).contains(&line), "line {line} of {last}: {error}");
                    assert!(!error.cause.is_none());
                }
            }
        }
    }
}

#[test]
fn whatever_a_file_holds_is_read_or_named_by_line() {
    holds_with_any_byte_replaced_by(b"\0\t\n\r \",-.09:;TZa\x7f\x80\xc3\xff");
}

mod full {
    #[test]
    #[ignore = "slow"]
    fn whatever_a_file_holds_is_read_or_named_by_line() {
        super::holds_with_any_byte_replaced_by(&(0..=u8::MAX).collect::<Vec<_>>());
    }
}

fn holds_with_any_byte_replaced_by(values: &[u8]) {
    let text = b"batch,subject,op,issuer,time,severity,confidence\n\
        7,s1,add,a,2026-01-01T00:00:00Z,LOW,\n\
        \"7\",\"s 1\",del,a,2026-01-01T00:00:01Z,,55\r\n";
    holds_of_any(text);
    (0..text.len()).for_each(|end| holds_of_any(&text[..end]));
    let mut other = text.to_vec();
    for place in 0..text.len() {
        for &value in values {
            other[place] = value;
            holds_of_any(&other);
        }
        other[place] = text[place];
    }
}

#[test]
fn subjects_are_read_in_the_countries_of_the_nodes() {
    let (issuers, both) = (issuers(), [Country::INDONESIA, Country::CHINA]);
    for (countries, id_type, subject, is_valid) in [
        (&both[..1], Some(IdType::IdNumber), "9901015503900001", true),
        (&both[..1], None, "9901015503900001", false),
        (&both[..], Some(IdType::Phone), "081200000012", false),
        (&both[..], Some(IdType::Phone), "+6281200000012", true),
    ] {
        let text = format!("time,issuer,op,subject\n2026-01-01T00:00:00Z,a,add,{subject}\n");
        let purpose = Purpose::Sending {
            id_type,
            issuers: &issuers,
            countries,
        };
        assert_eq!(
            read("e.csv", text.into_bytes(), &reading(purpose)).is_ok(),
            is_valid,
            "{subject}"
        );
    }
}
