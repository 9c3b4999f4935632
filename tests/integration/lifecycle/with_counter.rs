//! The same tests for a consortium that shares applications and loans through a counter.

use super::cast::Lender::{Acme, Bolt};
use super::cast::Loan;
use super::cast::Person::{Ann, Bob};
use super::coverage::{COMMON_WITH_COUNTER, RARE_WITH_COUNTER, seeds_reaching};
use super::history::{Op, Status, generate_with_counter};
use super::{check_clerk_alone, check_seeds, regressions, target};

fn common_seeds() -> Vec<u64> {
    seeds_reaching(COMMON_WITH_COUNTER, 0..20, &[], generate_with_counter)
}

#[tokio::test]
async fn random_histories() {
    check_seeds(target().with_counter(), common_seeds).await;
}

#[tokio::test]
async fn a_clerk_alone() {
    check_clerk_alone(target().with_counter(), 1..2).await;
}

#[tokio::test]
async fn applications_and_their_loans_outlast_a_confirmed_loss() {
    regressions::check(&[
        Op::UseCounter,
        Op::UseReports(Acme),
        Op::Apply(Acme, Ann),
        Op::Apply(Bolt, Ann),
        // This gets a more severe answer than the application that the loan names.
        Op::Apply(Acme, Ann),
        Op::Report(Loan(Acme, Ann, 1), Status::Current),
        Op::Report(Loan(Acme, Ann, 3), Status::Current),
        Op::Grant(Loan(Bolt, Bob, 1)),
        Op::ConfirmAfterLoss(Acme),
        Op::CorrectBorrower(Loan(Acme, Ann, 1)),
    ])
    .await;
}

#[tokio::test]
async fn loans_count_once_the_consortium_has_voted_for_a_counter() {
    regressions::check(&[
        Op::Rules3,
        Op::UseReports(Acme),
        Op::Apply(Acme, Ann),
        Op::Report(Loan(Acme, Ann, 1), Status::Current),
        Op::Report(Loan(Acme, Ann, 2), Status::Current),
        Op::SwitchToCounter,
        Op::Apply(Bolt, Ann),
        Op::MoveActivity(Acme),
    ])
    .await;
}

#[tokio::test]
async fn leaving_out_unchanged_reports_changes_no_count() {
    let loan = Loan(Acme, Ann, 1);
    let current = Op::Report(loan, Status::Current);
    let settled = Op::Report(loan, Status::Settled);
    regressions::check(&[
        Op::UseCounter,
        Op::UseReports(Acme),
        Op::RenewEvery(Acme),
        current,
        current,
        Op::Apply(Bolt, Ann),
        Op::RotatePepper,
        current,
        current,
        Op::Report(loan, Status::Overdue(90)),
        Op::Apply(Bolt, Ann),
        settled,
        Op::Apply(Bolt, Ann),
    ])
    .await;
}

#[tokio::test]
async fn a_loan_allows_no_drawdown_after_an_unanswered_dispute() {
    let loan = Loan(Acme, Ann, 1);
    regressions::check(&[
        Op::UseCounter,
        Op::Grant(loan),
        Op::DisputeActivity(Bolt, Ann),
        Op::WaitDays(20),
        Op::Report(loan, Status::Overdue(29)),
    ])
    .await;
}

mod ci {
    use super::*;

    #[tokio::test]
    #[ignore = "needs PostgreSQL: runs in `scripts/test full`"]
    async fn random_histories() {
        let seeds = || {
            seeds_reaching(
                RARE_WITH_COUNTER,
                20..200,
                &common_seeds(),
                generate_with_counter,
            )
        };
        check_seeds(target().with_counter_on_postgres(), seeds).await;
    }
}

mod full {
    use super::*;

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test full`"]
    async fn random_histories() {
        check_seeds(target().with_counter(), || (0..100).collect()).await;
    }

    #[tokio::test]
    #[ignore = "slow: runs in `scripts/test full`"]
    async fn a_clerk_alone() {
        check_clerk_alone(target().with_counter(), 2..20).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL: runs in `scripts/test full`"]
    async fn on_a_cluster() {
        check_seeds(target().with_counter_on_postgres().with_siblings(), || {
            (1..8).collect()
        })
        .await;
    }
}
