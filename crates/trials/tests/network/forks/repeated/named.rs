//! What a member has named counts alike, whenever it is found that its feed forked.

use interlock_engine::ledger::{Column, Ledger as _};
use interlock_engine::replica::MAX_HEADS_NAMED;
use interlock_record::{RecordId, Seen, SeenHead, Statement, VerifiedRecord};
use interlock_trials::consortium::{Consortium, Shape, feed};

use crate::network::support::world::{Lone, RawSigner, at, flag};

fn names(sequence: u64, id: RecordId) -> Statement {
    Statement::Seen(Seen {
        heads: vec![SeenHead {
            feed: feed(0, 1),
            sequence,
            id,
        }],
    })
}

/// Everything that members have named.
fn named(lone: &Lone) -> Vec<(Vec<u8>, Vec<u8>)> {
    lone.ledger.all(Column::Seen).expect("memory")
}

#[test]
fn a_head_that_later_ones_displaced_is_back_once_those_do_not_count() {
    let consortium = Consortium::new(&Shape::default());
    let mut signer = RawSigner::new(&consortium, feed(0, 1));
    let line: Vec<VerifiedRecord> = (1..=20)
        .map(|number| signer.sign(at(number), &[flag(1, at(0))]))
        .collect();
    // It names a record that nobody has, and then so many on the line that the first counts no longer.
    let mut signer = RawSigner::new(&consortium, feed(1, 1));
    let mut said = vec![signer.sign(at(30), &[names(3, RecordId([7; 32]))])];
    let mut fork = None;
    for (number, record) in (31..)
        .zip(&line)
        .take(usize::try_from(MAX_HEADS_NAMED).expect("few"))
    {
        if said.len() == 4 {
            fork = Some(signer.clone().sign(at(90), &[flag(2, at(0))]));
        }
        said.push(signer.sign(at(number), &[names(record.header().sequence, record.id())]));
    }
    let fork = fork.expect("it is long enough");

    let told = |before: &mut dyn FnMut(&mut Lone)| {
        let mut lone = Lone::new(Consortium::new(&Shape::default()), feed(3, 1));
        for record in line.iter().chain(&said) {
            lone.take(at(100), &[record]);
        }
        before(&mut lone);
        lone.take(at(200), &[&fork]);
        named(&lone)
    };
    let remembers = told(&mut |lone| assert!(lone.replica.final_height(feed(0, 1)) <= 20));
    let began_anew = told(&mut Lone::reopen);
    assert_eq!(remembers, began_anew);
    let mut early = Lone::new(Consortium::new(&Shape::default()), feed(3, 1));
    for record in line
        .iter()
        .chain(&said[..5])
        .chain([&fork])
        .chain(&said[5..])
    {
        early.take(at(100), &[record]);
    }
    assert_eq!(named(&early), remembers, "or the fork is known before");
}
