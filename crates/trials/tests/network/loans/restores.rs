//! Reports and imports that are resent after the store was lost.

use interlock_engine::ledger::rows::{ImportRow, ImportState};
use interlock_engine::ledger::{Draft, MetaKey};
use interlock_engine::local::{Actor, LoanSettings};
use interlock_engine::replica::LoanResult::NotInEffect;
use interlock_engine::replica::{
    EffectWarning, Input, LoanBatch, LoanCaveat, LoanReport, Write, WriteOutcome, WriteRequest,
};
use interlock_record::Severity::{Critical, Low};
use interlock_record::{Erase, EraseGround, Recall, Statement};
use interlock_trials::checks::records;
use interlock_trials::consortium::feed;
use interlock_types::effects::ImportFile;
use interlock_types::loans::LoanStatus::{Current, Sold};
use interlock_types::loss::LossRow;

use crate::network::loans::history::{corrected, of_other, sold_to};
use crate::network::loans::recalls::recall;
use crate::network::loans::renewals::every;
use crate::network::support::lender::{Lender, batch, day, kinds, numbered, overdue, report};
use crate::network::support::world::withdraw;

/// A day later, on a backup from before the first report, with the records that a peer has returned.
fn restored(lost: &Lender, settings: LoanSettings) -> Lender {
    let mut lender = Lender {
        now: day(21),
        ..Lender::new(3)
    };
    lender.step(vec![Input::Records {
        from: feed(1, 1).member,
        records: records(&lost.lone.ledger),
    }]);
    let mut draft = Draft::new(&lender.lone.ledger);
    draft.put(
        MetaKey::Loss.bytes(),
        &LossRow {
            journaled: true,
            ..LossRow::of_restore(day(0).micros(), day(21).micros())
        },
    );
    let loss = draft.into_changes();
    lender.lone.ledger.take(loss);
    lender.configured(settings)
}

#[test]
fn a_resent_report_does_not_flag_a_cleared_borrower() {
    let mut lost = Lender::new(3);
    let statement = lost.report(overdue(95, 5)).ids[0];
    lost.publish(withdraw(statement));
    lost.publish(Statement::Erase(Erase {
        statement,
        ground: EraseGround::Law,
    }));
    for confirmation in [corrected(overdue(95, 5)), overdue(95, 21)] {
        let mut lender = restored(&lost, LoanSettings::default());
        for _ in 0..2 {
            let outcome = lender.report(overdue(95, 5));
            assert_eq!(
                (outcome.result, outcome.caveat),
                (NotInEffect, Some(LoanCaveat::BeforeRestore))
            );
        }
        assert_eq!(
            lender.report(overdue(94, 4)).caveat,
            Some(LoanCaveat::BeforeRestore)
        );
        lender.step(vec![Input::AcknowledgeLoss("resent".to_owned())]);
        assert_eq!(
            lender.report(overdue(95, 5)).result,
            NotInEffect,
            "a later retry"
        );
        assert_eq!(lender.report(report(Sold, 6)).caveat, None);
        assert_eq!(
            kinds(&lender.report(numbered("L-2", of_other(overdue(5, 5))))),
            "LOW"
        );
        lender.report(corrected(report(Current, 1)));
        assert_eq!(lender.history(1), (0, None));
        assert_eq!(kinds(&lender.report(confirmation)), "CRITICAL");
    }
}

#[test]
fn resending_all_reports_never_changes_what_counts() {
    let histories = [
        vec![overdue(95, 1), corrected(overdue(5, 1))],
        vec![overdue(5, 1), corrected(overdue(95, 1))],
        vec![overdue(5, 1), corrected(overdue(95, 1)), report(Current, 2)],
        vec![
            overdue(95, 1),
            corrected(report(Current, 1)),
            overdue(35, 2),
        ],
        (1..20).map(|as_of| overdue(95, as_of)).collect(),
    ];
    for settings in [every(1), every(14)] {
        for reports in &histories {
            let mut lost = Lender::new(3).configured(settings.clone());
            for report in reports {
                lost.report(report.clone());
            }
            let mut lender = restored(&lost, settings.clone());
            for report in reports {
                lender.report(report.clone());
                assert_eq!(
                    (lender.flags(1), lender.history(1)),
                    (lost.flags(1), lost.history(1)),
                    "{report:?} of {reports:?}"
                );
            }
        }
    }
}

#[test]
fn an_easing_that_no_peer_had_received_is_not_withheld() {
    let mut lost = Lender::new(3);
    lost.report(overdue(95, 1));
    let mut lender = restored(&lost, LoanSettings::default());
    lender.report(overdue(5, 2));
    assert_eq!(lender.flags(1), [Low]);
}

#[test]
fn the_undo_of_a_resent_import_lifts_the_flag_or_says_what_it_leaves() {
    for has_later_report in [false, true] {
        let (mut lost, list) = (Lender::new(3), vec![overdue(95, 1)]);
        lost.import(list.clone());
        if has_later_report {
            lost.report(overdue(110, 16));
        }
        let mut lender = restored(&lost, LoanSettings::default());
        let import = lender.import(list);
        let left = has_later_report.then(|| EffectWarning::Loan(LoanCaveat::FlagLeft(day(16))));
        assert_eq!(undo_warnings(&mut lender, import), Vec::from_iter(left));
        lender.undo(import);
        assert_eq!(
            lender.flags(1),
            Vec::from_iter(has_later_report.then_some(Critical))
        );
    }
}

fn undo_warnings(lender: &mut Lender, import: u64) -> Vec<EffectWarning> {
    let response = lender.previewed(WriteRequest::new(Write::UndoImport(import), Actor::node()));
    response.effect.expect("a preview has one").warnings
}

#[test]
fn an_undo_says_that_a_returned_repayment_or_sale_stays() {
    for wrong in [report(Current, 2), sold_to(feed(1, 1).member.as_str(), 2)] {
        let mut lost = Lender::new(3).configured(LoanSettings::default());
        lost.report(overdue(95, 1));
        let import = lost.import(vec![wrong.clone()]);
        assert_eq!(undo_warnings(&mut lost, import), []);
        for resends_arrears in [false, true] {
            let mut lender = restored(&lost, LoanSettings::default());
            if resends_arrears {
                lender.report(overdue(95, 1));
            }
            let import = lender.import(vec![wrong.clone()]);
            let warnings = undo_warnings(&mut lender, import);
            let warns = warnings
                .iter()
                .any(|it| matches!(it, EffectWarning::Loan(LoanCaveat::RepaymentLeft(_))));
            lender.undo(import);
            assert_eq!(
                warns,
                lender.flags(1).is_empty(),
                "{wrong:?}, {resends_arrears}: {warnings:?}"
            );
            lender.report(overdue(115, 21));
            assert_eq!(lender.flags(1), [Critical]);
        }
    }
}

/// Imports a list whose rows have one date.
fn import_dated(lender: &mut Lender, list: &[LoanReport]) -> u64 {
    let file = ImportFile {
        as_of: Some(list[0].state.as_of),
        ..ImportFile::default()
    };
    let mut author = Actor::node();
    let WriteOutcome::Import(id) = lender.unsupervised(Write::StartImport(file), author.clone())
    else {
        unreachable!()
    };
    author.import = Some(id);
    let rows = LoanBatch {
        author: author.clone(),
        ..batch(list.to_vec())
    };
    lender.unsupervised(Write::Loans(rows), author);
    id
}

#[test]
fn an_undo_warns_of_the_repayments_and_sales_of_rows_that_were_not_resent() {
    for wrong in [report(Current, 2), sold_to(feed(1, 1).member.as_str(), 2)] {
        for is_flagged_again in [false, true] {
            let list = [numbered("L-2", of_other(overdue(95, 2))), wrong.clone()];
            let mut lost = Lender::new(3);
            lost.report(overdue(95, 1));
            lost.import(list.to_vec());
            let mut lender = restored(&lost, LoanSettings::default());
            if is_flagged_again {
                lender.report(overdue(115, 21));
            }
            let import = import_dated(&mut lender, &list[..1]);
            let warnings = undo_warnings(&mut lender, import);
            let warns = matches!(
                warnings[..],
                [EffectWarning::Loan(LoanCaveat::RepaymentLeft(_))]
            );
            assert_eq!(warns, !is_flagged_again, "{wrong:?}: {warnings:?}");
        }
    }
}

#[test]
fn an_undo_warns_of_the_flags_of_rows_that_were_not_resent() {
    let list = [overdue(95, 1), numbered("L-2", of_other(overdue(95, 1)))];
    let mut lost = Lender::new(3);
    lost.import(list.to_vec());
    let mut lender = restored(&lost, LoanSettings::default());
    for resent in [1, 2] {
        let id = import_dated(&mut lender, &list[..resent]);
        let left = EffectWarning::Loan(LoanCaveat::ReturnedFlagsLeft(day(1)));
        assert_eq!(undo_warnings(&mut lender, id).contains(&left), resent == 1);
        lender.undo(id);
        assert_eq!(
            (lender.flags(1).len(), lender.flags(2).len()),
            (0, 2 - resent)
        );
    }
}

#[test]
fn a_recall_of_a_period_before_the_loss_warns_that_it_may_miss_late_flags() {
    let mut lost = Lender::new(3);
    lost.report(overdue(95, 5));
    let mut lender = restored(&lost, LoanSettings::default());
    lender.report(overdue(95, 5));
    for (end, warns) in [(19, true), (21, false)] {
        let recall = Statement::Recall(Recall {
            to: Some(day(end)),
            ..recall()
        });
        let Input::Write { request, .. } = lender.request(1, recall) else {
            unreachable!()
        };
        let warnings = lender
            .previewed(*request)
            .effect
            .expect("a preview has one")
            .warnings;
        assert_eq!(
            warnings.contains(&EffectWarning::Loan(LoanCaveat::RecallIncomplete)),
            warns
        );
    }
}

/// A lost undo has destroyed the keys of an import's loans, so the backup does not say which they were.
#[test]
fn an_undo_takes_over_a_resent_repeat_only_if_its_import_was_complete() {
    let list = [overdue(95, 22), numbered("L-2", of_other(overdue(95, 22)))];
    // A backend need not say how many changes it plans.
    for (changes, applied, expected) in [(2, 2, 0), (2, 1, 1), (0, 1, 1)] {
        let mut lender = restored(&Lender::new(3), LoanSettings::default());
        let file = ImportFile {
            changes,
            ..ImportFile::default()
        };
        let WriteOutcome::Import(id) = lender.unsupervised(Write::StartImport(file), Actor::node())
        else {
            unreachable!()
        };
        let stored = ImportRow::find(&lender.lone.ledger, id)
            .expect("memory")
            .expect("it exists");
        let (started_at, state) = (day(0).micros(), ImportState::Finished.into());
        let mut draft = Draft::new(&lender.lone.ledger);
        let key = [&b"import/"[..], &(!id).to_be_bytes()].concat();
        draft.put(
            key,
            &ImportRow {
                started_at,
                state,
                applied,
                ..stored
            },
        );
        let loss = LossRow::of_restore(day(0).micros(), day(21).micros());
        draft.put(
            MetaKey::Loss.bytes(),
            &LossRow {
                degrades: true,
                ..loss
            },
        );
        let changes = draft.into_changes();
        lender.lone.ledger.take(changes);
        lender.now = day(23);
        let repeat = lender.import(list.to_vec());
        let warnings = undo_warnings(&mut lender, id);
        lender.undo(id);
        assert_eq!([1, 2].map(|tag| lender.flags(tag).len()), [expected; 2]);
        assert_eq!(
            warnings,
            vec![EffectWarning::Loan(LoanCaveat::RepeatLeft(repeat)); expected]
        );
        lender.undo(repeat);
        assert_eq!([1, 2].map(|tag| lender.flags(tag).len()), [0; 2]);
    }
}
