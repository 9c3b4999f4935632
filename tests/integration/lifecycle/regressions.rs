//! Histories that once failed. Related ones are joined, because starting a cluster is the main cost.

use interlock_wire::v1::Measure::{Freeze, Observe};
use interlock_wire::v1::Outcome::{Rejected, Upheld};

use super::cast::Group::{Good, Ordinary};
use super::cast::Lender::{Acme, Bolt, Coil};
use super::cast::Loan;
use super::cast::Person::{Ann, Bob};
use super::cast::Spelling::{Mistyped, Reversed};
use super::history::Change::To;
use super::history::Machine::{New, Same};
#[allow(
    clippy::enum_glob_use,
    reason = "histories are pasted from failure reports"
)]
use super::history::Op::{self, *};
use super::history::Order::NewestFirst;
use super::history::Renewal::{AllNew, Overlapping};
use super::history::Status::{Current, InError, Overdue, Settled, Sold, WrittenOff};
use super::{describe, driver, target};

pub(super) async fn check(ops: &[Op]) {
    if let Some((violation, length)) = driver::run(&target(), 0, ops, None).await {
        panic!("{}", describe(&violation, &ops[..length]));
    }
}

#[tokio::test]
async fn manual_actions_follow_a_renewed_passport() {
    check(&[
        Rules3,
        OptOutOfFourEyes(Acme),
        Register(Acme, Ann, Ordinary),
        Register(Acme, Bob, Good),
        Report(Loan(Acme, Ann, 1), Overdue(90)),
        Override(Acme, Ann, Freeze),
        Exempt(Acme, Ann, Observe),
        Reregister(Acme, Ann, AllNew),
        RotatePepper,
        Reregister(Acme, Ann, Overlapping),
        Override(Acme, Ann, Observe),
        Reregister(Acme, Ann, AllNew),
        LiftOverride(Acme, Ann),
        RepaidThenError(Loan(Acme, Ann, 1)),
    ])
    .await;
}

#[tokio::test]
async fn upheld_disputes_clear_a_victim_and_hide_no_later_default() {
    let stolen = Loan(Acme, Ann, 1);
    let paid = Loan(Acme, Bob, 1);
    check(&[
        UseCounter,
        UseReports(Acme),
        Report(stolen, Overdue(30)),
        Backfill(stolen, 4, Overdue(90)),
        Report(stolen, Overdue(90)),
        Grant(Loan(Bolt, Ann, 1)),
        Report(Loan(Bolt, Ann, 1), Overdue(90)),
        DisputeActivity(Bolt, Ann),
        ResolveActivity(stolen, Upheld),
        ResolveActivity(Loan(Bolt, Ann, 1), Upheld),
        NextDay(stolen),
        Report(paid, Overdue(30)),
        ClaimRepaid(paid, Coil),
        Resolve(paid, Upheld),
        Report(paid, Current),
        WaitDays(6),
        Report(paid, Overdue(30)),
        Report(paid, Overdue(1)),
        Report(paid, Settled),
    ])
    .await;
}

#[tokio::test]
async fn an_unanswered_dispute_blocks_a_loan_until_a_person_reinstates_it() {
    let (first, second) = (Loan(Acme, Ann, 1), Loan(Acme, Bob, 2));
    check(&[
        Rules3,
        UseReports(Acme),
        Report(first, Overdue(90)),
        Report(second, Overdue(30)),
        Dispute(first, Bolt),
        Dispute(second, Bolt),
        WaitDays(20),
        NextDay(first),
        NewFacts(first),
        NewFacts(second),
        Retry(first, 0),
        CorrectBorrower(second),
        StartAlone(Coil),
    ])
    .await;
}

#[tokio::test]
async fn a_document_waits_for_a_dispute_under_rules_2() {
    check(&[
        Report(Loan(Acme, Ann, 1), Overdue(29)),
        Dispute(Loan(Acme, Ann, 1), Acme),
        UseReports(Acme),
        Report(Loan(Acme, Ann, 2), Overdue(90)),
        Retry(Loan(Acme, Ann, 2), 0),
        Report(Loan(Acme, Ann, 2), Overdue(60)),
        Prove(Bolt, Ann),
    ])
    .await;
}

#[tokio::test]
async fn a_trimmed_journal_changes_no_answer() {
    check(&[
        Rules3,
        ShortenRetention(Acme),
        Register(Acme, Ann, Ordinary),
        Report(Loan(Acme, Ann, 1), Overdue(90)),
        Restore(Acme, New),
        RotatePepper,
        Recall(Acme),
        Report(Loan(Bolt, Ann, 1), Overdue(60)),
        WaitDays(95),
        Report(Loan(Acme, Ann, 2), Overdue(60)),
        RotateKey(Acme),
        WaitDays(95),
        RotateKey(Acme),
        Prove(Acme, Ann),
    ])
    .await;
}

#[tokio::test]
async fn loans_and_disputes_outlive_a_feed_key() {
    check(&[
        Rules3,
        UseReports(Bolt),
        Firewall(Acme),
        Report(Loan(Acme, Ann, 1), Overdue(90)),
        Report(Loan(Bolt, Ann, 1), Overdue(90)),
        StartAlone(Acme),
        RotateKey(Acme),
        Report(Loan(Acme, Ann, 2), Overdue(60)),
        Dispute(Loan(Acme, Ann, 2), Coil),
        RotateKey(Acme),
        Retry(Loan(Acme, Ann, 1), 0),
        Resolve(Loan(Acme, Ann, 2), Upheld),
        RotateKey(Acme),
        RetireFeed(Bolt),
        Prove(Coil, Ann),
        Report(Loan(Acme, Ann, 1), Settled),
        Report(Loan(Bolt, Ann, 1), Settled),
        RetireFeed(Acme),
    ])
    .await;
}

#[tokio::test]
async fn a_repeated_report_recovers_the_loan_number_after_a_restore() {
    check(&[
        UseCounter,
        UseReports(Acme),
        Report(Loan(Acme, Ann, 1), Current),
        DisputeActivity(Bolt, Ann),
        Restore(Acme, New),
    ])
    .await;
}

#[tokio::test]
async fn an_exemption_keeps_its_start_when_a_new_tag_is_cured() {
    check(&[
        Report(Loan(Bolt, Bob, 1), Overdue(200)),
        Exempt(Acme, Bob, Observe),
        RotatePepper,
        Report(Loan(Coil, Bob, 1), Overdue(89)),
        Report(Loan(Coil, Bob, 1), Settled),
    ])
    .await;
}

#[tokio::test]
async fn a_sale_is_applied_after_its_flag_has_ended() {
    check(&[
        UseReports(Acme),
        Report(Loan(Acme, Ann, 2), Overdue(29)),
        Recall(Acme),
        Report(Loan(Acme, Ann, 2), Sold),
    ])
    .await;
}

#[tokio::test]
async fn a_measure_keeps_its_start_when_it_returns_to_a_tag() {
    check(&[
        Register(Bolt, Ann, Good),
        Report(Loan(Bolt, Ann, 1), WrittenOff),
        FlagPhone(Acme),
        Dispute(Loan(Bolt, Ann, 1), Acme),
        Resolve(Loan(Bolt, Ann, 1), Upheld),
        Report(Loan(Coil, Ann, 1), Overdue(60)),
    ])
    .await;
}

#[tokio::test]
async fn a_confirmed_application_outlasts_a_later_dispute() {
    check(&[
        UseCounter,
        Apply(Bolt, Ann),
        DisputeApplications(Acme, Ann, Rejected),
        Apply(Coil, Ann),
        RotatePepper,
        Apply(Acme, Ann),
        DisputeApplications(Acme, Ann, Upheld),
        Apply(Coil, Ann),
    ])
    .await;
}

#[tokio::test]
async fn a_restore_reports_what_it_loses() {
    check(&[
        UseReports(Acme),
        Register(Acme, Ann, Ordinary),
        Apply(Bolt, Ann),
        Report(Loan(Acme, Ann, 1), Overdue(60)),
        Restore(Acme, Same),
        WaitDays(20),
        Apply(Acme, Ann),
        Restore(Acme, New),
        Report(Loan(Acme, Ann, 1), Settled),
    ])
    .await;
}

#[tokio::test]
async fn a_node_that_missed_a_report_is_degraded_until_it_has_it() {
    check(&[
        Report(Loan(Acme, Ann, 1), Overdue(90)),
        Restart(Acme),
        Report(Loan(Bolt, Ann, 1), Overdue(90)),
    ])
    .await;
}

mod ci {
    use super::*;

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn an_older_report_stays_stale_when_its_loan_moves_to_a_new_pepper() {
        check(&[
            UseCounter,
            UseReports(Acme),
            Report(Loan(Acme, Ann, 3), Overdue(90)),
            Correct(Loan(Acme, Ann, 3), To(Overdue(60))),
            Delay(Loan(Acme, Ann, 3), Sold),
            RotatePepper,
            Batch(Acme, NewestFirst),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn a_dispute_upheld_at_the_counter_binds_later_reports() {
        check(&[
            UseCounter,
            UseReports(Acme),
            Report(Loan(Acme, Ann, 1), Current),
            Grant(Loan(Bolt, Ann, 1)),
            DisputeActivity(Coil, Ann),
            ResolveActivity(Loan(Acme, Ann, 1), Upheld),
            ResolveActivity(Loan(Bolt, Ann, 1), Upheld),
            Report(Loan(Acme, Ann, 1), InError),
            Report(Loan(Acme, Ann, 1), Overdue(90)),
            UseReports(Bolt),
            Report(Loan(Bolt, Ann, 1), Overdue(90)),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn a_cure_under_another_document_keeps_out_a_stale_flag() {
        check(&[
            Register(Acme, Bob, Ordinary),
            Delay(Loan(Acme, Bob, 1), WrittenOff),
            Respell(Acme, Reversed),
            Report(Loan(Acme, Bob, 1), Settled),
            Deliver(Loan(Acme, Bob, 1), 0),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn a_correction_to_a_sale_respects_a_late_repayment() {
        check(&[
            UseReports(Acme),
            Report(Loan(Acme, Ann, 1), Overdue(90)),
            Delay(Loan(Acme, Ann, 1), Current),
            Report(Loan(Acme, Ann, 1), Settled),
            Deliver(Loan(Acme, Ann, 1), 0),
            Correct(Loan(Acme, Ann, 1), To(Sold)),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn a_customers_override_does_not_move_a_strangers_start_date() {
        check(&[
            FlagPhone(Acme),
            Register(Bolt, Ann, Ordinary),
            Override(Bolt, Ann, Observe),
            LiftOverride(Bolt, Ann),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn a_rotation_hides_nothing() {
        check(&[
            Report(Loan(Coil, Bob, 1), Overdue(90)),
            Report(Loan(Bolt, Ann, 1), Overdue(29)),
            Dispute(Loan(Bolt, Ann, 1), Acme),
            Override(Acme, Bob, Observe),
            Apply(Acme, Ann),
            RotatePepper,
            OmitPepper(Acme),
            Prove(Acme, Ann),
            Retry(Loan(Coil, Bob, 1), 0),
            Report(Loan(Bolt, Ann, 1), WrittenOff),
            Report(Loan(Coil, Bob, 1), Overdue(200)),
            Report(Loan(Coil, Bob, 1), Current),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn a_start_after_an_override_survives_sharing_the_phone() {
        check(&[
            Register(Acme, Ann, Ordinary),
            FlagPhone(Bolt),
            Override(Acme, Ann, Observe),
            LiftOverride(Acme, Ann),
            Register(Acme, Bob, Good),
            Report(Loan(Bolt, Ann, 1), Overdue(60)),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn identifiers_resolve_to_a_person() {
        check(&[
            UseCounter,
            Register(Acme, Ann, Good),
            FlagPhone(Acme),
            Respell(Bolt, Reversed),
            Apply(Bolt, Ann),
            Respell(Acme, Mistyped),
            Apply(Acme, Ann),
            Grant(Loan(Acme, Ann, 3)),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn late_flags_and_mistaken_writes_get_true_answers() {
        check(&[
            Delay(Loan(Acme, Ann, 1), Overdue(90)),
            Delay(Loan(Acme, Ann, 2), Overdue(89)),
            Report(Loan(Acme, Ann, 1), Overdue(1)),
            Deliver(Loan(Acme, Ann, 1), 0),
            Delay(Loan(Acme, Ann, 1), Overdue(30)),
            Report(Loan(Acme, Ann, 2), Settled),
            Deliver(Loan(Acme, Ann, 1), 0),
            Deliver(Loan(Acme, Ann, 2), 0),
            MistypeCure(Loan(Acme, Ann, 1)),
            OmitDate(Loan(Acme, Bob, 1)),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn a_repeated_correction_still_says_that_it_is_not_in_effect() {
        check(&[
            UseReports(Acme),
            Report(Loan(Acme, Ann, 2), Overdue(29)),
            Report(Loan(Acme, Ann, 3), Overdue(90)),
            Dispute(Loan(Acme, Ann, 2), Acme),
            WaitDays(20),
            Correct(Loan(Acme, Ann, 3), To(WrittenOff)),
            Batch(Acme, crate::lifecycle::history::Order::OldestFirst),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn a_dispute_is_about_one_loan() {
        check(&[
            Rules3,
            Report(Loan(Acme, Ann, 2), Overdue(89)),
            Dispute(Loan(Acme, Ann, 2), Acme),
            Report(Loan(Acme, Ann, 1), Overdue(60)),
            Resolve(Loan(Acme, Ann, 2), Rejected),
            Dispute(Loan(Acme, Ann, 1), Bolt),
            Resolve(Loan(Acme, Ann, 1), Upheld),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn a_loan_on_two_tags_is_disputed_and_answered_on_both() {
        check(&[
            Report(Loan(Acme, Ann, 1), Overdue(90)),
            RotatePepper,
            Report(Loan(Acme, Ann, 1), Overdue(90)),
            Rules3,
            Dispute(Loan(Acme, Ann, 1), Bolt),
            Resolve(Loan(Acme, Ann, 1), Upheld),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn covered_arrears_get_their_own_flag_when_a_repayment_was_a_sale() {
        let loan = Loan(Acme, Bob, 1);
        check(&[
            UseReports(Acme),
            RenewEvery(Acme),
            Report(loan, Overdue(1)),
            Report(loan, Overdue(1)),
            Report(loan, Current),
            Correct(loan, To(Sold)),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn a_remedy_survives_a_restart_and_a_restore() {
        check(&[
            Register(Acme, Ann, Ordinary),
            Report(Loan(Bolt, Ann, 1), Overdue(90)),
            Recall(Bolt),
            Restart(Acme),
            Restore(Acme, Same),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn a_letter_says_no_restriction_below_a_dispute_and_a_similar_report() {
        let loan = Loan(Acme, Ann, 1);
        check(&[
            UseCounter,
            UseReports(Acme),
            Report(loan, Overdue(30)),
            Dispute(loan, Acme),
            Apply(Coil, Ann),
            DisputeApplications(Acme, Ann, Rejected),
            WaitDays(20),
            Delay(loan, Overdue(60)),
            Report(loan, Settled),
            Deliver(loan, 0),
        ])
        .await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test ci`"]
    async fn the_flag_of_a_disputed_loan_can_be_erased() {
        let loan = Loan(Acme, Ann, 1);
        check(&[
            UseCounter,
            UseReports(Acme),
            Report(loan, Overdue(89)),
            DisputeActivity(Acme, Ann),
            Erase(loan),
        ])
        .await;
    }
}

#[tokio::test]
async fn loans_that_leave_their_lists_end_without_a_repayment() {
    let (overdue, current) = (Loan(Acme, Ann, 1), Loan(Acme, Bob, 1));
    check(&[
        UseCounter,
        UseReports(Acme),
        Report(overdue, Overdue(60)),
        Report(current, Current),
        Report(Loan(Bolt, Ann, 1), Overdue(60)),
        WaitDays(8),
        DropFromList(overdue),
        DropFromList(current),
        Restart(Acme),
    ])
    .await;
}
