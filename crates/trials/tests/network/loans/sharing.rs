//! A loan is shared only through a counter, and only if its lender has chosen that.

use interlock_engine::ledger::rows::{CopyChanges, ErasedLoan, PendingChangeRow};
use interlock_engine::local::{ActionError, CounterUse, LocalSettings};
use interlock_engine::replica::LoanResult::{Refused, Stored, Superseded, Unchanged};
use interlock_engine::replica::{
    Action, CounterEntry, Input, LoanCaveat, LoanReport, Oversight, Write, WriteRequest,
};
use interlock_record::Severity::{Critical, High};
use interlock_record::{IdType, Measure};
use interlock_trials::checks::records;
use interlock_trials::random_statements::subject;
use interlock_types::loans::LoanStatus::{Current, ReportedInError, Settled, Sold, WrittenOff};

use crate::network::loans::history::{backfill, corrected, of_other, sold_to};
use crate::network::support::lender::{
    Lender, batch, case_flag, day, kinds, named, overdue, report, with_activity,
};
use crate::network::writes::four_eyes;

fn with_counter(mut lender: Lender) -> Lender {
    lender.restart_with(LocalSettings {
        counter_use: CounterUse::Permanent,
        ..LocalSettings::default()
    });
    lender.step(vec![Input::Tick]);
    lender
}

fn private(report: LoanReport) -> LoanReport {
    LoanReport {
        keep_private: true,
        ..report
    }
}

/// Whether L-1 is shared with the counter, and whether it is marked as private.
fn sharing(lender: &Lender) -> (bool, bool) {
    let loan = lender.loan("L-1").expect("it is stored");
    (loan.is_running, loan.row.is_private)
}

#[test]
fn a_new_current_loan_is_refused_until_it_is_shared_or_private() {
    let current = || report(Current, 5);
    for (choice, expected) in [
        (with_activity(current()), (true, false)),
        (private(current()), (false, true)),
    ] {
        let mut lender = with_counter(Lender::new(3));
        // A back-fill cannot make the choice.
        backfill(&mut lender, vec![overdue(35, 1)]);
        let refused = lender.report(current());
        assert_eq!(
            (refused.result, refused.caveat),
            (Refused, Some(LoanCaveat::NotShared))
        );
        assert!(!lender.loan("L-1").expect("a history").row.has_latest());

        for report in [choice, report(Current, 6)] {
            let outcome = lender.report(report);
            assert_eq!((outcome.result, outcome.warnings), (Stored, vec![]));
            assert_eq!(sharing(&lender), expected);
        }
    }
}

#[test]
fn arrears_and_repayments_need_no_choice() {
    for (reports, warns) in [
        (vec![overdue(95, 5)], true),
        (vec![report(WrittenOff, 5)], true),
        (vec![overdue(95, 4), report(Current, 5)], true),
        (vec![report(Settled, 5)], false),
        (vec![report(Sold, 5)], false),
        (vec![report(ReportedInError, 5)], false),
    ] {
        let mut lender = with_counter(Lender::new(3));
        let last = lender.submit(batch(reports)).pop().expect("an outcome");
        let warnings = Vec::from_iter(warns.then_some(LoanCaveat::NotShared));
        assert_eq!((last.result, last.warnings), (Stored, warnings));
        assert_eq!(sharing(&lender), (false, false));
    }
}

#[test]
fn a_report_that_ends_the_flag_of_another_call_needs_no_choice() {
    for (case, result, flags) in [("L-1", Stored, vec![]), ("L-2", Refused, vec![High])] {
        let mut lender = with_counter(Lender::new(3));
        lender.publish(case_flag(1, case, High, day(1)));
        let outcome = lender.report(report(Current, 5));
        assert_eq!((outcome.result, lender.flags(1)), (result, flags));
    }
}

#[test]
fn a_known_loan_needs_no_choice_and_a_repeat_can_mark_it() {
    let mut lender = Lender::new(3);
    assert_eq!(lender.report(report(Current, 1)).warnings, []);

    let mut lender = with_counter(lender);
    assert_eq!(lender.report(report(Current, 2)).result, Stored);
    assert_eq!(sharing(&lender), (false, false));
    assert_eq!(lender.report(private(report(Current, 2))).result, Unchanged);
    assert_eq!(sharing(&lender), (false, true));

    let moved = lender.report(corrected(of_other(report(Current, 2))));
    assert_eq!(
        (moved.result, moved.warnings),
        (Stored, vec![LoanCaveat::NotShared])
    );
}

#[test]
fn a_shared_loan_stays_shared_with_a_warning_and_its_arrears_count() {
    let mut lender = with_counter(Lender::new(3));
    lender.report(with_activity(report(Current, 1)));
    for as_of in 2..6 {
        let outcome = lender.report(private(overdue(95, as_of)));
        assert_eq!(
            (outcome.result, outcome.warnings),
            (Stored, vec![LoanCaveat::StaysShared])
        );
    }
    assert_eq!(sharing(&lender), (true, false));
    assert_eq!(lender.flags(1), [Critical]);
}

#[test]
fn a_correction_makes_a_loan_private_that_only_its_report_has_shared() {
    let mut lender = with_counter(Lender::new(3));
    lender.report(with_activity(report(Current, 1)));
    let outcome = lender.report(LoanReport {
        entry: CounterEntry::Running,
        ..corrected(private(report(Current, 1)))
    });
    assert_eq!((outcome.result, outcome.warnings), (Stored, vec![]));
    assert_eq!(sharing(&lender), (false, true));
}

#[test]
fn only_a_later_report_shares_a_private_loan() {
    let mut lender = with_counter(Lender::new(3));
    lender.report(private(report(Current, 5)));
    for (as_of, result, expected) in [(4, Superseded, (false, true)), (6, Stored, (true, false))] {
        let outcome = lender.report(with_activity(report(Current, as_of)));
        assert_eq!((outcome.result, sharing(&lender)), (result, expected));
    }
}

#[test]
fn without_a_counter_a_loan_waits_for_one_unless_it_becomes_private() {
    for keep_private in [false, true] {
        let mut lender = Lender::new(3);
        let outcome = lender.report(with_activity(report(Current, 1)));
        assert_eq!((outcome.result, outcome.caveat), (Stored, None));
        let next = LoanReport {
            keep_private,
            ..report(Current, 2)
        };
        assert_eq!(lender.report(next).warnings, []);
        assert!(records(&lender.lone.ledger).is_empty());

        let mut lender = with_counter(lender);
        lender.report(report(Current, 3));
        assert_eq!(sharing(&lender), (!keep_private, keep_private));
    }
}

#[test]
fn a_loan_in_the_feeds_counts_there_until_it_ends() {
    for (end, cause) in [
        (report(Settled, 9), "REPAID"),
        (sold_to("Collections Ltd", 9), "OTHER"),
        (report(ReportedInError, 9), "ERROR"),
    ] {
        let mut lender = Lender::new(3);
        lender.report(with_activity(report(Current, 1)));
        lender.share_in_feed();
        let documents = [(IdType::IdNumber, 1), (IdType::Passport, 2)];
        let outcome = lender.report(named(&documents, private(report(Current, 2))));
        assert_eq!(outcome.warnings, [LoanCaveat::StaysShared]);
        assert_eq!(lender.counting(1).1, 1);

        assert_eq!(kinds(&lender.report(end)), cause);
        assert_eq!(lender.counting(1).1, 0);
    }
}

#[test]
fn the_end_of_a_loan_that_another_call_has_recorded_is_listed_once() {
    for (end, entry, listed) in [
        (report(Settled, 9), CounterEntry::Running, "REPAID"),
        (report(Sold, 9), CounterEntry::Running, "OTHER"),
        (report(ReportedInError, 9), CounterEntry::Running, "ERROR"),
        (report(Current, 9), CounterEntry::Running, ""),
        (report(Settled, 9), CounterEntry::Ended, ""),
        (report(Settled, 9), CounterEntry::Unknown, ""),
    ] {
        let mut lender = with_counter(Lender::new(3));
        let end = LoanReport { entry, ..end };
        assert_eq!(kinds(&lender.report(end.clone())), listed, "{end:?}");

        let repeat = lender.report(end);
        assert_eq!((repeat.result, kinds(&repeat).as_str()), (Unchanged, ""));
    }
}

#[test]
fn other_remarks_do_not_hide_an_erasure() {
    let mut lender = with_counter(Lender::new(3));
    lender.report(with_activity(report(Current, 5)));
    lender.step(vec![Input::CounterCopies(CopyChanges {
        erased_loans: vec![ErasedLoan {
            number: "L-1".to_owned(),
            tag: subject(1),
            at: lender.now.micros(),
            updates: Vec::new(),
        }],
        ..CopyChanges::default()
    })]);

    let mut unsupported = with_activity(overdue(95, 6));
    unsupported.state.applied_measure = Measure::None.number().into();
    let outcome = lender.report(unsupported);
    assert_eq!(outcome.caveat, Some(LoanCaveat::NoAppliedMeasure));
    assert_eq!(outcome.warnings, [LoanCaveat::Erased]);
}

#[test]
fn an_approval_goes_by_the_present_entry_and_not_by_that_of_the_request() {
    let mut lender = Lender::new(3);
    lender.restart_with(LocalSettings {
        counter_use: CounterUse::Permanent,
        four_eyes: true,
        ..LocalSettings::default()
    });
    lender.step(vec![Input::Tick]);

    // Only its entry spares this new loan the choice between sharing and privacy.
    let recorded = LoanReport {
        entry: CounterEntry::Running,
        ..report(Current, 5)
    };
    let request = WriteRequest {
        oversight: Oversight::Approval,
        ..WriteRequest::new(Write::Loans(batch(vec![recorded])), four_eyes::named("li"))
    };
    let id = lender.waits(request).expect("it waits");

    // A cluster's leader of 0.6.0 goes by the stored state.
    let pending = PendingChangeRow::pending(&lender.lone.ledger, lender.now).expect("it reads");
    assert!(pending[0].change.reports[0].has_entry);

    for (entries, expected) in [
        (vec![], Err(ActionError::Incomplete)),
        (vec![CounterEntry::Running], Ok(())),
    ] {
        let approval = Write::Action {
            action: Action::Approve(id),
            token: Some("any".to_owned()),
            entries,
        };
        let request = WriteRequest::new(approval, four_eyes::named("wang"));
        assert_eq!(lender.change(request, Vec::new()).map(drop), expected);
    }
    assert!(lender.loan("L-1").is_some());
}
