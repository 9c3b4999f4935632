//! A proof shows finality with a hundred members, to today's verifier and to the released one.

use std::path::Path;

use interlock_engine::ledger::MemoryLedger;
use interlock_engine::proof::{DecisionSelector, export};
use interlock_engine::replica::{Input, JournalEvent, Replica, SigningPrecondition};
use interlock_record::{MAX_LIST, Seen, SeenHead, Span, Statement, Time};
use interlock_trials::checks::journal;
use interlock_trials::consortium::{Consortium, Shape, feed, member};
use interlock_trials::network::START_MICROS;
use interlock_trials::random_statements::{hard_flag, subject};
use interlock_trials::raw_signer::RawSigner;

use crate::support::governed::{outcome, word};
use crate::support::node::{program, program_at};

/// The node of m0, and the keys of all members.
struct World {
    replica: Replica,
    ledger: MemoryLedger,
    signers: Vec<RawSigner>,
    now: Time,
}

impl World {
    fn new(consortium: &Consortium) -> Self {
        let ledger = MemoryLedger::default();
        let start = SigningPrecondition::Forced {
            reason: "alone".into(),
            last_signed: None,
        };
        let replica = Replica::open(&ledger, consortium.opening(feed(0, 1), start)).expect("opens");
        let signers = (0..100)
            .map(|number| RawSigner::new(consortium, feed(number, 1)))
            .collect();
        Self {
            replica,
            ledger,
            signers,
            now: Time::from_micros(START_MICROS).expect("in range"),
        }
    }

    fn publish(&mut self, by: u8, statements: &[Statement]) -> SeenHead {
        self.now = self.now.plus(Span::from_millis(1));
        let record = self.signers[usize::from(by)].sign(self.now, statements);
        let header = record.header();
        let head = SeenHead {
            feed: header.feed,
            sequence: header.sequence,
            id: record.id(),
        };
        let inputs = vec![Input::Records {
            from: member(by.into()),
            records: vec![record],
        }];
        let step = self
            .replica
            .step(&self.ledger, self.now, inputs)
            .expect("memory");
        self.ledger.commit(&step.changes);
        head
    }

    fn flag(&mut self, by: u8, borrower: u8) -> SeenHead {
        self.publish(
            by,
            &[Statement::Flag(hard_flag(subject(borrower), self.now))],
        )
    }

    /// Every feed grows, and the smallest majority acknowledges all of them.
    fn round(&mut self) {
        let heads: Vec<_> = (1..100).map(|by| self.flag(by, 100 + by)).collect();
        let seen = |heads: &[SeenHead]| {
            Statement::Seen(Seen {
                heads: heads.to_vec(),
            })
        };
        let statements: Vec<_> = heads.chunks(MAX_LIST).map(seen).collect();
        for by in 50..100 {
            self.publish(by, &statements);
        }
    }
}

fn shows_finality(verifier: &Path) {
    let consortium = Consortium::new(&Shape {
        members: 100,
        ..Shape::default()
    });
    let mut world = World::new(&consortium);
    world.flag(1, 1);
    world.round();
    // A busy member signs many records between two rounds.
    for borrower in (2..100).cycle().take(300) {
        world.flag(50, borrower);
    }
    world.flag(20, 1);
    let lock = journal(&world.ledger).into_iter().rfind(
        |entry| matches!(&entry.event, JournalEvent::Announced(it) if it.subject == subject(1)),
    );
    world.flag(40, 1);
    world.round();

    let directory = tempfile::tempdir().expect("a temporary directory");
    let file = directory.path().join("lock.proof");
    let id = consortium.id().to_string();
    for (decision, expected) in [
        (DecisionSelector::AsOf(world.now), vec![50, 50, 50]),
        (
            DecisionSelector::Entry(lock.expect("it was announced").number),
            vec![50, 0],
        ),
    ] {
        let bundle = export(
            &world.ledger,
            world.replica.charters(),
            subject(1),
            decision,
        );
        let bundle = bundle.expect("it is proven");
        assert!(bundle.len() < 300_000, "{} bytes", bundle.len());
        std::fs::write(&file, bundle).expect("the directory is writable");
        let words = [
            "-o",
            "json",
            "proof",
            "verify",
            word(&file),
            "--consortium",
            &id,
        ];
        let verdict = outcome(program_at(verifier).args(words)).success();
        let statements = verdict["statements"].as_array().expect("a list");
        let groups = statements
            .iter()
            .filter_map(|it| it["seen_by_groups"].as_u64());
        assert_eq!(groups.collect::<Vec<_>>(), expected, "{decision:?}");
    }
}

#[test]
fn current_and_past_decisions_show_finality() {
    shows_finality(Path::new(program().get_program()));
}

mod ci {
    use crate::released::releases::NEWEST_RELEASE;

    #[test]
    #[ignore = "needs the released program"]
    fn the_released_verifier_shows_finality() {
        if let Some(verifier) = NEWEST_RELEASE.program() {
            super::shows_finality(&verifier);
        }
    }
}
