use interlock_engine::replica::Input;
use interlock_record::{FeedId, Withdraw, WithdrawCause, statement_id};

use super::*;
use crate::network::{FIRST_FEED, Faults, Network};
use crate::random_statements::hard_flag;
use crate::raw_signer::RawSigner;
use crate::trial::shape::ConsortiumKind;

/// A hostile member flags somebody, takes that back, and forks its feed in the very record that did so: the
/// lock stands. The check once held that against the engine.
#[test]
fn what_is_taken_back_in_a_void_record_counts_again() {
    let kind = ConsortiumKind {
        witnesses: 2,
        group: 1,
        hostile: 1,
        policy_version: 1,
    };
    let mut network = Network::new(kind.consortium(5), Faults::NONE, 1);
    let members = network.members();
    let (honest, liar) = (&members[..4], members[4]);
    // Its own node plays no part.
    network.partition(&BTreeMap::from([(liar, 1)]));
    let now = network.clock(honest[0]);
    let later = now.plus(Span::from_millis(1));
    let flag = |subject| Statement::Flag(hard_flag(SubjectTag([subject; 32]), now));
    network.publish(honest[0], vec![flag(1)], None);

    let mut signer = RawSigner::new(
        network.consortium(),
        FeedId {
            member: liar,
            number: FIRST_FEED,
        },
    );
    let first = signer.sign(now, &[flag(1)]);
    let mut other = signer.clone();
    let back = Withdraw {
        statement: statement_id(&first.id(), 0),
        cause: WithdrawCause::Error,
    };
    let withdrawn = signer.sign(later, &[Statement::Withdraw(back)]);
    let instead = other.sign(later, &[flag(2)]);
    for (member, second) in honest
        .iter()
        .zip([&withdrawn, &instead, &withdrawn, &instead])
    {
        let records = vec![first.clone(), second.clone()];
        network.inject(
            *member,
            vec![Input::Records {
                from: liar,
                records,
            }],
        );
    }
    network.run(Span::from_secs(10));

    let case = Case {
        charters: network.replica(honest[0]).charters(),
        witnesses: kind.witnesses,
        now: network.now(),
        forked: &BTreeSet::from([liar]),
        restored: &BTreeSet::new(),
    };
    for member in honest {
        let mut tally = Tally::default();
        assert_eq!(
            check(network.ledger(*member), &case, &mut tally),
            Ok(()),
            "{member}"
        );
        assert_eq!(tally.of(State::Locked), 1, "{member}");
    }
}
