//! A stale flag of a repaid case has no effect, however the case was erased.

use interlock_engine::replica::{NoEffect, StatementOutcome};
use interlock_record::{
    Erase, EraseGround, Severity, Statement, StatementId, Withdraw, WithdrawCause,
};
use interlock_trials::consortium::{Consortium, POLICY, Shape, member};
use interlock_trials::network::{Faults, Network};

use crate::network::support::lender::case_flag;
use crate::network::support::world::{at, secs};

fn publish(network: &mut Network, by: u32, what: Statement) -> (StatementId, StatementOutcome) {
    let ticket = network.publish(member(by), vec![what], None);
    let done = network
        .answer(ticket)
        .expect("answered")
        .as_ref()
        .expect("published");
    let answer = (done.statements[0], done.outcomes[0]);
    network.run(secs(11));
    answer
}

#[test]
fn a_repayment_outlasts_an_erasure_by_a_quorum_or_for_retention() {
    for (erasers, ground) in [
        (&[1, 2, 3][..], EraseGround::Law),
        (&[0], EraseGround::Retention),
    ] {
        let policy = format!("[limits]\nmin_keep = \"10s\"\n{POLICY}");
        let shape = Shape {
            policy: &policy,
            ..Shape::default()
        };
        let mut network = Network::new(Consortium::new(&shape), Faults::NONE, 2);
        let flag = |case| case_flag(1, case, Severity::High, at(0));
        let (statement, _) = publish(&mut network, 0, flag("L-1"));
        let cause = WithdrawCause::Repaid;
        publish(
            &mut network,
            0,
            Statement::Withdraw(Withdraw { statement, cause }),
        );
        for by in erasers {
            publish(
                &mut network,
                *by,
                Statement::Erase(Erase { statement, ground }),
            );
        }
        // With no statement left to name, the answer rests on what outlasted the erasure.
        let repaid = StatementOutcome::NoEffect {
            why: NoEffect::Repaid,
            stands: None,
        };
        assert_eq!(publish(&mut network, 0, flag("L-1")).1, repaid, "{ground}");
        assert_eq!(
            publish(&mut network, 0, flag("L-2")).1,
            StatementOutcome::InEffect
        );
    }
}
