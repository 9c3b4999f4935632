//! One history with every step of a vote on the charter, whichever seeds the shorter tiers choose.

use interlock_wire::v1::Measure::{Freeze, Lock};

use super::cast::Group::{Good, Ordinary};
use super::cast::Lender::{Acme, Bolt, Coil};
use super::cast::Loan;
use super::cast::Person::{Ann, Bob};
use super::history::DraftStep::{Adopt, AdoptOvertaken, Publish, Supersede, VoteBy, Withdraw};
use super::history::Machine::{New, Same};
use super::history::Status::Overdue;
use super::history::{Op, add_drafts, generate};
use super::model::Model;
use super::model::policy::Thresholds::{Strict, Usual};
use super::regressions::check;

#[tokio::test]
async fn drafts_survive_restores_and_do_what_their_reviews_say() {
    let ops = [
        Op::Rules3,
        Op::UseReports(Bolt),
        Op::UseReports(Coil),
        Op::Register(Acme, Ann, Ordinary),
        Op::Register(Acme, Bob, Ordinary),
        Op::Register(Bolt, Ann, Good),
        Op::Report(Loan(Coil, Ann, 1), Overdue(90)),
        Op::Report(Loan(Bolt, Bob, 1), Overdue(30)),
        // Two drafts compete. A voter and then the proposer lose a vote.
        Op::Draft(Bolt, Publish(Strict)),
        Op::Draft(Acme, Publish(Usual)),
        Op::Backup(Coil),
        Op::Draft(Bolt, VoteBy(Coil)),
        Op::Restore(Coil, New),
        Op::Backup(Bolt),
        Op::Draft(Bolt, VoteBy(Acme)),
        Op::Restore(Bolt, Same),
        Op::Draft(Bolt, Adopt),
        Op::Draft(Acme, AdoptOvertaken),
        Op::Draft(Coil, Supersede),
        // One draft is withdrawn, and another expires.
        Op::Draft(Acme, Publish(Usual)),
        Op::Draft(Coil, Publish(Usual)),
        Op::Draft(Acme, Withdraw),
        Op::Restart(Acme),
        Op::WaitDays(20),
        // Measures fall again, except for one that was set by hand.
        Op::Override(Acme, Bob, Freeze),
        Op::Draft(Coil, Publish(Usual)),
        Op::Draft(Coil, VoteBy(Coil)),
        Op::Draft(Coil, VoteBy(Bolt)),
        Op::Draft(Coil, Adopt),
        Op::RepayTrustee(Loan(Coil, Ann, 1)),
    ];
    // A review without any moves would prove little.
    let (mut model, mut moves) = (Model::default(), Vec::new());
    for op in ops {
        let before = *model.applied(Acme, Ann).end();
        model.apply(op);
        if let Op::Draft(_, Adopt) = op {
            moves.push((before, *model.applied(Acme, Ann).end()));
        }
    }
    assert_eq!(moves, [(Freeze, Lock), (Lock, Freeze)]);
    check(&ops).await;
}

#[test]
fn votes_of_every_kind_fit_into_random_histories() {
    let mut missing = vec![
        "Adopt)",
        "AdoptOvertaken",
        "Supersede",
        "Withdraw",
        "RepayTrustee",
    ];
    let are_all_found = (0..200).any(|seed| {
        let history = format!("{:?}", add_drafts(seed, generate(seed, |_| true)));
        missing.retain(|step| !history.contains(step));
        missing.is_empty()
    });
    assert!(are_all_found, "no history has {missing:?}");
}
