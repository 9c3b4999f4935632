//! A record that leaves its feed's line and comes back onto it: the journal tells of both times, and can be
//! read all the while.

use interlock_engine::replica::Input;
use interlock_record::{MemberId, Seen, SeenHead, Statement, VerifiedRecord};
use interlock_trials::checks::{journal, journal_is_true};
use interlock_trials::consortium::{Consortium, Shape, feed, member};

use crate::network::support::world::{Lone, RawSigner, at, flag, id};

fn line(lone: &Lone) -> Vec<VerifiedRecord> {
    let record = |sequence| {
        let row = interlock_engine::replica::record_at(&lone.ledger, feed(1, 1), sequence);
        Some(row.expect("memory")?.verified().expect("a record"))
    };
    (1..).map_while(record).collect()
}

#[test]
fn a_record_that_comes_back_onto_the_line_is_told_of_and_can_be_read() {
    let mut lone = Lone::new(Consortium::new(&Shape::default()), feed(0, 1));
    let consortium = lone.consortium.clone();
    let mut signer = RawSigner::new(&consortium, feed(1, 1));
    let first = signer.sign(at(1), &[flag(1, at(0))]);
    let mut other = signer.clone();
    let told = signer.sign(at(2), &[flag(2, at(0)), flag(3, at(0))]);
    let rival = other.sign(at(3), &[flag(4, at(0))]);
    lone.take(at(4), &[&first, &told]);
    // Most others have seen the rival: it takes the place of what was told.
    let head = SeenHead {
        feed: feed(1, 1),
        sequence: 2,
        id: rival.id(),
    };
    let seen = [2, 3].map(|number| {
        let seen = Statement::Seen(Seen {
            heads: vec![head.clone()],
        });
        RawSigner::new(&consortium, feed(number, 1)).sign(at(5), &[seen])
    });
    lone.take(at(6), &[&rival, &seen[0], &seen[1]]);
    lone.take(at(7), &[&rival]);
    assert_eq!(line(&lone), [first.clone(), rival]);
    // Then the charter names what was told as the last that counts.
    let newest = lone.replica.charters().newest().clone();
    let key = format!("key = \"{}\"\n", consortium.key(feed(1, 1)).public());
    let end = format!("{key}last = {{ sequence = 2, id = \"{}\" }}\n", told.id());
    let signers: Vec<MemberId> = [0, 2, 3].map(member).to_vec();
    let charter = Consortium::amendment(
        &newest,
        at(1_000),
        |text| text.replacen(&key, &end, 1),
        &signers,
    );
    lone.step(at(8), vec![Input::ApplyCharter { ticket: 1, charter }]);
    lone.take(at(9), &[&told]);
    assert_eq!(line(&lone), [first, told.clone()]);
    for _ in 0..2 {
        let tales: Vec<String> = journal(&lone.ledger)
            .iter()
            .map(|event| format!("{event:?}"))
            .collect();
        for index in [0, 1] {
            let id = id(&told, index).to_string();
            let times = tales.iter().filter(|tale| tale.contains(&id[..12])).count();
            assert!(
                times >= 2,
                "statement {index} is told of {times} times: {tales:#?}"
            );
        }
        journal_is_true(&lone.replica, &lone.ledger).expect("true");
        lone.reopen();
    }
}
