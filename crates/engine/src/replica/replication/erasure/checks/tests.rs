//! How long checks and their summaries are kept.
#![allow(clippy::unwrap_used)]

use interlock_record::IdType;
use interlock_types::loans::BadLoanCriteria;

use super::*;
use crate::ledger::rows::{
    CheckSummary, CountersRow, GrantRow, LoanIdentifierRow, NamedApplicationRow,
};
use crate::ledger::{CHECKS, Ledger as _, MemoryLedger, loan_key, row};
use crate::local::{IdentifierTags, Mode};
use crate::replica::replication::erasure::loans::LoanExpiry;
use crate::results::LenderResults;

const TAG: SubjectTag = SubjectTag([1; 32]);
const PHONE: SubjectTag = SubjectTag([2; 32]);
const ID: StatementId = StatementId([7; 32]);

fn day(number: u16) -> Time {
    Time::from_micros(Span::from_days(number).micros()).unwrap()
}

fn check(on: u16) -> CheckRow {
    CheckRow {
        summary: CheckSummary {
            at: day(on).micros(),
            ..CheckSummary::default()
        },
        subject: TAG.0.to_vec(),
        application: ID.0.to_vec(),
        case_ref: "A-1".to_owned(),
        expires_at: day(on + 90).micros(),
        answered_at: Some(day(on).micros()),
        ..CheckRow::default()
    }
}

#[derive(Default)]
struct Member {
    ledger: MemoryLedger,
    checks: StoredChecks,
    loans: LoanExpiry,
}

impl Member {
    fn with(rows: &[CheckRow]) -> Self {
        let mut member = Self::default();
        member.step(0, |checks, work| checks.store(rows, work));
        member
    }

    /// Returns how many rows are to be purged.
    fn step(&mut self, on: u16, change: impl FnOnce(&mut StoredChecks, &mut Work<'_>)) -> usize {
        let mut work = Work::new(
            &self.ledger,
            day(on),
            CountersRow::default(),
            false,
            Mode::Real,
        );
        change(&mut self.checks, &mut work);
        let purged = work.destruction.rows.len();
        self.loans.changed.extend(work.rematch);
        let changes = work.draft.into_changes();
        self.ledger.commit(&changes);
        purged
    }

    /// Runs the daily scans, and returns how many checks are left.
    fn scan(&mut self, on: u16) -> usize {
        let mut loans = std::mem::take(&mut self.loans);
        self.step(on, |checks, work| {
            let checked = checks.checked().unwrap_or(&checks.next_checked);
            loans.step(Span::from_days(1_800), checked, work).unwrap();
        });
        self.loans = loans;
        self.step(on, |checks, work| {
            checks.expire(work).unwrap();
            while checks.is_expiring() {
                checks.expire(work).unwrap();
            }
        });
        self.ledger.prefix(Column::Retention, CHECKS).unwrap().len()
    }

    fn loan(&self) -> LoanRow {
        row(&self.ledger, &loan_key("L-1"))
            .unwrap()
            .unwrap_or_default()
    }

    /// The stored summary, even if it no longer fits the loan.
    fn summary(&self) -> Option<CheckSummary> {
        LoanCheckRow::page(&self.ledger, LOAN_CHECKS)
            .unwrap()
            .0
            .pop()
            .map(|it| it.check.summary)
    }

    fn put_loan(&mut self, loan: &LoanRow) {
        let old = self.loan();
        self.step(0, |_, work| {
            work.rematch.note_loan_change(&old, loan);
            work.draft.put(loan_key("L-1"), loan);
        });
    }

    fn grant(&mut self, on: Option<u16>) {
        let identifiers =
            [(TAG, IdType::IdNumber), (PHONE, IdType::Phone)].map(|(tag, id_type)| {
                LoanIdentifierRow::from(&IdentifierTags::of_tag(tag, Some(id_type)))
            });
        let grant = on.map(|on| GrantRow {
            as_of: 0,
            granted_at: day(on).micros(),
        });
        let loan = LoanRow {
            grant,
            identifiers: identifiers.into(),
            ..self.loan()
        };
        self.put_loan(&loan);
    }
}

#[test]
fn all_checks_of_an_application_expire_with_it() {
    let linked = |on| CheckRow {
        has_links: true,
        expires_at: day(on + 180).micros(),
        ..check(on)
    };
    for (rows, end) in [
        (vec![check(1), check(20)], 91),
        (vec![linked(1), check(20)], 181),
        (vec![check(1), linked(20), linked(30)], 200),
    ] {
        let mut member = Member::with(&rows);
        assert_eq!(
            [member.scan(end - 1), member.scan(end)],
            [rows.len(), 0],
            "{end}"
        );
    }
    assert_eq!(
        Member::with(&[check(1), check(91)]).scan(92),
        1,
        "it was recorded again"
    );
}

#[test]
fn a_scan_covers_every_page_and_splits_no_tag() {
    let rows = (0..=u8::MAX).flat_map(|tag| {
        (1..=5).map(move |on| CheckRow {
            subject: vec![tag; 32],
            ..check(on)
        })
    });
    let mut member = Member::with(&rows.collect::<Vec<_>>());
    let page = CheckPage::read(&member.ledger, &[0; 33]).unwrap();
    assert_eq!(page.tags.keys().next(), Some(&vec![1; 32]));
    assert_eq!([member.scan(90), member.scan(91)], [1_280, 0]);
}

#[test]
fn a_check_is_listed_once_although_it_was_rebuilt_or_is_still_queued() {
    let member = Member::with(&[
        CheckRow {
            answered_at: None,
            ..check(1)
        },
        check(1),
    ]);
    let rows = CheckRow::of_person(&member.ledger, [TAG], vec![check(2), check(1)], day(3));
    let times: Vec<_> = rows.unwrap().iter().map(|it| it.answered_at).collect();
    assert_eq!(times, [check(1).answered_at, check(2).answered_at]);
}

#[test]
fn a_deleted_application_loses_its_checks_even_if_they_arrive_late() {
    let unrecorded = CheckRow {
        application: CheckRow::unrecorded_id("A-1").0.to_vec(),
        ..check(1)
    };
    let other = CheckRow {
        application: vec![8; 32],
        case_ref: "A-2".to_owned(),
        ..check(3)
    };
    let mut member = Member::with(&[unrecorded, check(2), other.clone()]);
    let purged = member.step(5, |checks, work| {
        checks.delete_application((TAG, ID), None, work).unwrap();
    });
    assert_eq!(purged, 2);
    let late = [
        check(4),
        CheckRow {
            answered_at: None,
            ..check(2)
        },
        check(6),
        check(7),
    ];
    member.step(7, |checks, work| checks.store(&late, work));
    assert_eq!(member.scan(7), 3);
    member.step(7, |_, work| {
        forget_checks(&[(TAG, ID, day(6))], work).unwrap();
    });
    assert_eq!(
        CheckRow::under(&member.ledger, &TAG.0).unwrap(),
        [other, check(7)]
    );
}

#[test]
fn a_granted_loan_keeps_the_summary_of_its_borrowers_last_check() {
    let stranger = CheckRow {
        subject: PHONE.0.to_vec(),
        ..check(40)
    };
    let mut member = Member::with(&[check(20), check(37), stranger, check(42)]);
    member.grant(Some(40));
    member.scan(40);
    let rebuilt = CheckRow {
        answered_at: None,
        ..check(37)
    };
    member.step(41, |checks, work| checks.store(&[rebuilt], work));
    member.step(41, |checks, work| {
        LoanExpiry::default()
            .step(Span::from_days(1_800), checks.checked().unwrap(), work)
            .unwrap();
        assert_eq!(
            work.destruction.statements,
            [],
            "an equal check replaces nothing"
        );
    });
    assert_eq!(
        (member.scan(300), member.summary()),
        (0, Some(check(37).summary))
    );
}

#[test]
fn a_loan_loses_the_summary_with_its_application_or_its_grant_date() {
    for (granted, is_deleted) in [(Some(2), true), (Some(40), false), (None, false)] {
        let mut member = Member::with(&[check(1)]);
        member.grant(Some(2));
        member.scan(3);
        assert!(member.summary().is_some());
        member.grant(granted);
        if is_deleted {
            member.step(4, |checks, work| {
                checks.delete_application((TAG, ID), None, work).unwrap();
            });
        }
        member.scan(50);
        assert_eq!(member.summary(), None, "{granted:?}");
    }
}

#[test]
fn a_loan_prefers_a_check_with_its_number_and_then_the_last_before_its_grant() {
    let minute = |number: i64| day(10).micros() + number * 60_000_000;
    for (granted, first_case, expected) in [
        (0, "A-1", Some(600)),
        (599, "A-1", Some(-240)),
        (-241, "L-1", None),
        (0, "L-1", Some(-240)),
    ] {
        let rows = [(-240, first_case), (600, "A-2")].map(|(at, case_ref)| CheckRow {
            summary: CheckSummary {
                at: minute(at),
                ..CheckSummary::default()
            },
            case_ref: case_ref.to_owned(),
            ..check(10)
        });
        let mut member = Member::with(&rows);
        member.grant(None);
        let grant = Some(GrantRow {
            as_of: 0,
            granted_at: minute(granted),
        });
        let loan = LoanRow {
            grant,
            ..member.loan()
        };
        member.put_loan(&loan);
        member.scan(12);
        assert_eq!(
            member.summary().map(|it| it.at),
            expected.map(minute),
            "{granted}"
        );
    }
}

#[test]
fn a_named_application_matches_at_any_age_before_the_grant_and_excludes_all_others() {
    let rows = [(1, "A-1"), (49, "L-1"), (52, "A-3")].map(|(on, case_ref)| CheckRow {
        summary: CheckSummary {
            measure: Some(0),
            own_measure: Some(0),
            ..check(on).summary
        },
        case_ref: case_ref.to_owned(),
        ..check(on)
    });
    for (named, expected) in [("A-1", 1), ("A-3", 49), ("A-4", 49)] {
        let mut member = Member::with(&rows);
        member.grant(Some(50));
        member.scan(53);
        let digest = NamedApplicationRow::digest_of(named);
        let loan = LoanRow {
            applications: vec![NamedApplicationRow { as_of: 0, digest }],
            ..member.loan()
        };
        member.put_loan(&loan);
        member.scan(54);
        // Without a replacement, the earlier summary stays, but is not used.
        assert_eq!(
            member.summary().map(|it| it.at),
            Some(day(expected).micros()),
            "{named}"
        );
        let criteria = BadLoanCriteria {
            window_days: 90,
            bad_days: 30,
        };
        let mut results = LenderResults::new(&(Time::MIN..Time::MAX), criteria, Span::MAX, day(54));
        results
            .add_loan(&member.ledger, &loan_key("L-1"), &loan)
            .unwrap();
        assert_eq!(results.unmatched.is_empty(), named == "A-1", "{named}");
    }
}

#[test]
fn a_check_without_the_document_counts_for_a_loan_only_by_its_number() {
    let answered = |on: u16, measure: u32| CheckRow {
        summary: CheckSummary {
            measure: Some(measure),
            own_measure: Some(0),
            ..check(on).summary
        },
        ..check(on)
    };
    for (on, case_ref, named, expected) in [
        (1, "A-1", None, vec![1]),
        (3, "A-1", None, vec![3]),
        (3, "A-2", None, vec![2]),
        (1, "A-2", Some("A-2"), vec![1]),
        (1, "L-1", None, vec![1]),
    ] {
        let (subject, case_ref) = (PHONE.0.to_vec(), case_ref.to_owned());
        let mut member = Member::with(&[
            CheckRow {
                subject,
                case_ref,
                ..answered(on, 2)
            },
            answered(2, 0),
        ]);
        member.grant(Some(4));
        let (mut loan, digest) = (member.loan(), named.map(NamedApplicationRow::digest_of));
        loan.applications
            .extend(digest.map(|digest| NamedApplicationRow { as_of: 0, digest }));
        let best = LoanCheckRow::of_best_check(&member.ledger, &loan_key("L-1"), &loan, day(5));
        let kept = best.unwrap().unwrap().into_checks();
        let days: Vec<_> = kept
            .iter()
            .map(|it| it.summary.at / day(1).micros())
            .collect();
        assert_eq!(days, expected);
    }

    // The warning outlasts its check, but not the deletion of its application.
    let id = StatementId([8; 32]);
    let by_phone = CheckRow {
        subject: PHONE.0.to_vec(),
        application: id.0.to_vec(),
        ..answered(1, 2)
    };
    let mut member = Member::with(&[by_phone, answered(3, 0)]);
    member.grant(Some(4));
    member.scan(5);
    assert_eq!(
        (member.scan(91), member.summary()),
        (1, Some(answered(1, 2).summary))
    );
    member.step(91, |checks, work| {
        checks.delete_application((PHONE, id), None, work).unwrap();
    });
    assert_eq!(member.summary(), None);
    assert_eq!(
        (member.scan(92), member.summary()),
        (1, Some(answered(3, 0).summary))
    );
}

#[test]
fn deleting_a_moved_application_removes_its_checks_from_before_the_counter() {
    let (mut member, moved) = (Member::with(&[check(1)]), (TAG, StatementId([9; 32])));
    for (case_ref, left) in [("A-2", 1), ("A-1", 0)] {
        member.step(2, |checks, work| {
            checks
                .delete_application(moved, Some(case_ref), work)
                .unwrap();
        });
        assert_eq!(member.scan(2), left);
    }
}

#[test]
fn an_application_that_is_deleted_without_its_checks_loses_its_summary_and_content_key() {
    for (id, case_ref) in [(ID, None), (StatementId([9; 32]), Some("A-1"))] {
        let mut member = Member::with(&[check(1)]);
        member.grant(Some(2));
        member.scan(3);
        member.step(4, |checks, work| {
            work.draft.remove(Column::Retention, check(1).key());
            checks
                .delete_application((TAG, id), case_ref, work)
                .unwrap();
            assert_eq!(work.destruction.statements.len(), 1);
        });
        assert_eq!(member.summary(), None);
    }
}

#[test]
fn a_replaced_summary_loses_its_content_key() {
    for later in [10, 50] {
        let mut member = Member::with(&[check(1), check(later)]);
        member.grant(Some(2));
        member.scan(3);
        member.grant(Some(later));
        member.step(51, |checks, work| {
            LoanExpiry::default()
                .step(Span::from_days(1_800), checks.checked().unwrap(), work)
                .unwrap();
            assert_eq!(work.destruction.statements.len(), 1);
        });
        assert_eq!(member.summary(), Some(check(later).summary));
    }
}

#[test]
fn a_scan_destroys_every_summary_without_a_loan() {
    let mut member = Member::default();
    member.step(0, |_, work| {
        for number in 0..600 {
            let key = loan_key(&format!("L-{number}"));
            let summary = LoanCheckRow::new(&key, &LoanRow::default(), check(1), day(1));
            work.draft.put(summary.key(), &summary);
        }
    });
    member.scan(2);
    assert_eq!(member.summary(), None);
}

#[test]
fn a_grant_date_covers_its_day_and_a_full_second_covers_that_second() {
    for (granted_at, end) in [(0, day(1).micros()), (1_000_000, 2_000_000), (7, 8)] {
        let loan = LoanRow {
            grant: Some(GrantRow {
                as_of: 0,
                granted_at,
            }),
            ..LoanRow::default()
        };
        assert_eq!(loan.granted_before(), Some(end));
    }
}

#[test]
fn a_later_scan_finds_a_check_that_arrives_late_and_that_of_a_new_grant_date() {
    let mut member = Member::with(&[check(8)]);
    member.grant(Some(4));
    member.scan(9);
    member.scan(10);
    assert_eq!(member.summary(), None);
    member.step(10, |checks, work| checks.store(&[check(3)], work));
    member.scan(11);
    assert_eq!(member.summary(), Some(check(3).summary));
    member.grant(Some(9));
    member.scan(12);
    assert_eq!(member.summary(), Some(check(8).summary));
}
