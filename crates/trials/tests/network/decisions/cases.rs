//! Flags and cures of several cases, and of a borrower who has a tag under each of two peppers.

use std::collections::BTreeSet;

use interlock_engine::replica::{
    Input, NoEffect, Published, SaltedDraft, Seed, StatementOutcome, WriteWarning, preview_recall,
};
use interlock_record::Severity::{Critical, High, Low, Medium};
use interlock_record::{
    Cure, CureKind, Dispute, Flag, IdType, Outcome, Recall, Statement, WithdrawCause,
};
use interlock_trials::consortium::feed;
use interlock_trials::random_statements::subject;
use interlock_types::loans::LoanStatus;

use crate::network::support::lender::{Lender, case_flag, day, identifier, repaid, report};
use crate::network::support::world::{RawSigner, drafts, withdraw};
use crate::network::writes::publication::done;

fn skipped(published: &Published) -> Option<NoEffect> {
    match published.outcomes[0] {
        StatementOutcome::NoEffect { why, .. } => Some(why),
        _ => None,
    }
}

/// A lender that flagged L-1 on tag 1 before tag 2 became current.
fn rotated(rules: u32) -> (Lender, Published) {
    let mut lender = Lender::new(rules);
    let old = lender.publish(case_flag(1, "L-1", High, day(1)));
    lender.tags = vec![1, 2];
    (lender, old)
}

#[test]
fn a_cure_keeps_out_stale_flags_of_its_own_case_only() {
    let mut lender = Lender::new(2);
    lender.publish(case_flag(1, "L-2", Low, day(1)));
    let cure = lender.publish(repaid(1, "L-1")).statements[0];
    assert_eq!(
        skipped(&lender.publish(case_flag(1, "L-2", High, day(2)))),
        None
    );
    let first = case_flag(1, "L-1", Critical, day(2));
    assert_eq!(
        skipped(&lender.publish(first.clone())),
        Some(NoEffect::Repaid)
    );
    lender.publish(withdraw(cure));
    assert_eq!(skipped(&lender.publish(first)), None, "the payment bounced");
}

#[test]
fn the_later_observation_of_a_case_wins_however_the_flags_arrive() {
    let flags = [
        case_flag(1, "L-1", Low, day(2)),
        case_flag(1, "L-1", Critical, day(1)),
    ];
    let [mut apart, mut one_step, mut one_request] = [2; 3].map(Lender::new);
    apart.publish(flags[0].clone());
    assert_eq!(
        skipped(&apart.publish(flags[1].clone())),
        Some(NoEffect::Older)
    );
    let requests = (1..)
        .zip(flags.clone())
        .map(|(ticket, it)| one_step.request(ticket, it))
        .collect();
    assert_eq!(
        skipped(done(&one_step.step(requests), 2)),
        Some(NoEffect::Older)
    );
    let statements = drafts(flags.to_vec());
    one_request.step(vec![Input::publish(1, statements, None)]);
    assert_eq!(
        [apart, one_step, one_request].map(|it| it.flags(1)),
        [[Low]; 3]
    );
}

#[test]
fn a_replaced_flag_is_withdrawn_as_a_mistake_and_names_its_successor() {
    let mut lender = Lender::new(2);
    let [old, new] = [1, 2].map(|it| {
        lender
            .publish(case_flag(1, "L-1", High, day(it)))
            .statements[0]
    });
    assert_eq!(skipped(&lender.publish(withdraw(old))), None);
    let shortfall = lender
        .reader()
        .shortfall(&withdraw(old), &[])
        .expect("memory");
    assert_eq!(shortfall, Some(WriteWarning::StillFlagged(new)));
}

#[test]
fn a_recall_restores_each_case() {
    let mut lender = Lender::new(2);
    let mut raise =
        |on| ["L-1", "L-2"].map(|case| lender.publish(case_flag(1, case, High, day(on))));
    let (_, [wrong, _]) = (raise(1), raise(2));
    let (from, cause) = (Some(wrong.time), WithdrawCause::Error);
    let recall = Recall {
        from,
        to: None,
        rule_version: None,
        reason: None,
        cause,
    };
    let (it, start) = (lender.reader(), (&[][..], &mut BTreeSet::new()));
    let preview = preview_recall(it.ledger, it.charters, (it.member, &recall), start, it.now);
    assert_eq!(preview.expect("memory").replaced.len(), 2);
}

#[test]
fn from_rules_3_flags_stay_on_the_old_tag_while_it_is_in_use() {
    let (mut lender, _) = rotated(3);
    lender.publish(case_flag(2, "L-1", Medium, day(2)));
    lender.publish(case_flag(2, "L-2", Low, day(2)));
    assert_eq!(
        (lender.flags(1), lender.flags(2)),
        (vec![Medium, Low], vec![])
    );
    lender.now = day(200);
    lender.publish(case_flag(2, "L-1", High, day(199)));
    assert_eq!((lender.flags(1), lender.flags(2)), (vec![], vec![High]));
}

#[test]
fn before_rules_3_every_write_reaches_a_case_on_both_tags() {
    let both = |lender: &Lender| [lender.flags(1), lender.flags(2)].concat();
    for ending in ["cure", "withdrawal", "dispute", "milder flag"] {
        let (mut lender, _) = rotated(2);
        let new = lender
            .publish(case_flag(2, "L-1", Critical, day(2)))
            .statements[0];
        assert_eq!(both(&lender), [High, Critical]);
        match ending {
            "cure" => {
                let cure = lender.publish(repaid(2, "L-1")).statements[0];
                lender.publish(withdraw(cure));
                assert_eq!(both(&lender), [High, Critical], "the payment bounced");
                lender.publish(repaid(2, "L-1"));
                let tags = [subject(1), subject(2)];
                assert_eq!(
                    lender
                        .reader()
                        .shortfall(&repaid(2, "L-1"), &tags)
                        .expect("memory"),
                    None
                );
            }
            "withdrawal" => _ = lender.publish(withdraw(new)),
            "dispute" => lender.dispute(new, Some(Outcome::Upheld)),
            _ => _ = lender.publish(case_flag(2, "L-1", Low, day(3))),
        }
        assert!(both(&lender).iter().all(|it| *it == Low), "{ending}");
    }
}

#[test]
fn a_new_pepper_shakes_off_no_dispute() {
    let (mut lender, old) = rotated(2);
    let flag = old.statements[0];
    lender.dispute(flag, None);
    lender.publish(case_flag(2, "L-1", Critical, day(2)));
    assert_eq!((lender.flags(1), lender.flags(2)), (vec![Critical], vec![]));
    lender.publish(Statement::Resolve(interlock_record::Resolve {
        flag,
        outcome: Outcome::Upheld,
    }));
    assert_eq!(
        skipped(&lender.publish(case_flag(2, "L-1", High, day(3)))),
        Some(NoEffect::Upheld)
    );
}

#[test]
fn the_issuer_carries_another_members_dispute_to_the_old_tag() {
    let (mut lender, _) = rotated(2);
    lender.lone.replica.set_seed(Seed::new([5; 32]));
    let flag = lender.publish(case_flag(2, "L-1", High, day(2))).statements[0];
    let dispute = [Statement::Dispute(Dispute { flag, ground: None })];
    let record = RawSigner::new(&lender.lone.consortium, feed(1, 1)).sign(lender.now, &dispute);
    lender.lone.take(lender.now, &[&record]);
    lender.now = day(45);
    assert_eq!(
        [lender.flags(1), lender.flags(2)].concat(),
        [],
        "both have lapsed"
    );
}

#[test]
fn a_case_flagged_under_two_identifiers_ends_under_both() {
    for ending in ["cure", "dispute", "settled", "error"] {
        let mut lender = Lender::new(3);
        let flag = lender.flag_with_phone();
        match ending {
            "cure" => _ = lender.publish(repaid(1, "L-1")),
            "dispute" => lender.dispute(flag, Some(Outcome::Upheld)),
            "settled" => _ = lender.report(report(LoanStatus::Settled, 2)),
            _ => _ = lender.report(report(LoanStatus::ReportedInError, 2)),
        }
        assert_eq!([lender.flags(1), lender.flags(2)].concat(), [], "{ending}");
    }
}

#[test]
fn a_renewal_under_one_identifier_does_not_hide_the_other() {
    for ending in [
        "cure",
        "dispute of the first",
        "dispute of the renewal",
        "settled",
    ] {
        let mut lender = Lender::new(3);
        let first = lender.flag_with_phone();
        let renewal = lender
            .publish(case_flag(1, "L-1", Critical, day(2)))
            .statements[0];
        match ending {
            "cure" => _ = lender.publish(repaid(1, "L-1")),
            "dispute of the first" => lender.dispute(first, Some(Outcome::Upheld)),
            "dispute of the renewal" => lender.dispute(renewal, Some(Outcome::Upheld)),
            _ => _ = lender.report(report(LoanStatus::Settled, 3)),
        }
        assert_eq!([lender.flags(1), lender.flags(2)].concat(), [], "{ending}");
    }
}

#[test]
fn a_cure_without_a_case_spares_a_phone_flagged_with_another_document() {
    let mut lender = Lender::new(3);
    lender.flag_with_phone();
    let cure = Statement::Cure(Cure {
        subject: subject(3),
        kind: CureKind::Repaid,
        case_ref: None,
    });
    let borrower = vec![
        identifier(IdType::IdNumber, &[3]),
        identifier(IdType::Phone, &[2]),
    ];
    let draft = SaltedDraft {
        borrower,
        seed: Some(Seed::new([4; 32])),
        ..SaltedDraft::new([9; 16], cure)
    };
    lender.step(vec![Input::publish(1, vec![draft.clone()], None)]);
    assert_eq!(lender.flags(2), [High]);
    assert_eq!(
        lender
            .reader()
            .left_on_shared(&draft.statement, &draft.borrower)
            .expect("memory"),
        Some(WriteWarning::SharedIdentifier {
            cases: vec!["L-1".to_owned()],
            nothing_matched: true
        })
    );
}

#[test]
fn a_separate_flag_is_adopted_once_a_report_names_its_identifier() {
    let mut lender = Lender::new(3);
    let Statement::Flag(flag) = case_flag(2, "L-1", High, day(1)) else {
        unreachable!()
    };
    let statements = drafts(vec![Statement::Flag(Flag {
        id_type: IdType::Phone,
        ..flag
    })]);
    lender.step(vec![Input::publish(1, statements, None)]);
    let mut settled = report(LoanStatus::Settled, 2);
    lender.report(settled.clone());
    assert_eq!(lender.flags(2), [High]);
    settled.borrower.push(identifier(IdType::Phone, &[2]));
    lender.report(settled);
    assert_eq!(lender.flags(2), []);
}
