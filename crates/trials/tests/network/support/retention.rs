//! What the tests of retention and of the indexes share: a node that runs rounds, and a ledger that counts reads.

use std::cell::Cell;

use interlock_engine::ledger::rows::{RetentionRow, StoredRow};
use interlock_engine::ledger::{
    Column, Draft, Ledger, LedgerError, MemoryLedger, PENDING_ERASURES, Row, feed_key,
};
use interlock_engine::replica::{Input, Replica, RetentionRound, SigningPrecondition, record_at};
use interlock_record::{
    Erase, EraseGround, FeedHead, FeedId, Seen, SeenHead, Statement, StatementId, Time,
    VerifiedRecord,
};
use interlock_trials::consortium::{Consortium, POLICY, Shape, feed};

use crate::network::support::world::{Lone, RawSigner, at, drafts, flag, id, withdraw};

/// What ended five seconds ago is not kept, if it was kept for five seconds at least.
pub(crate) fn shape(policy: &str) -> Shape<'_> {
    Shape {
        policy,
        ..Shape::default()
    }
}

pub(crate) fn policy(limits: &str) -> String {
    format!("[limits]\nmin_keep = \"5s\"\nretention = \"5s\"\n{limits}{POLICY}")
}

/// A ledger that counts how many records are read, and how many rows of any kind.
pub(crate) struct Counting<'a> {
    ledger: &'a MemoryLedger,
    pub(crate) records: Cell<usize>,
    pub(crate) rows: Cell<usize>,
}

impl<'a> Counting<'a> {
    pub(crate) fn new(ledger: &'a MemoryLedger) -> Self {
        Self {
            ledger,
            records: Cell::new(0),
            rows: Cell::new(0),
        }
    }
}

impl Ledger for Counting<'_> {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Vec<u8>>, LedgerError> {
        if column == Column::Log {
            self.records.set(self.records.get() + 1);
        }
        self.rows.set(self.rows.get() + 1);
        self.ledger.get(column, key)
    }

    fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        most: usize,
    ) -> Result<Vec<Row>, LedgerError> {
        assert_ne!(column, Column::Log, "it is counted one by one");
        let rows = self.ledger.range(column, from, to, most)?;
        self.rows.set(self.rows.get() + rows.len());
        Ok(rows)
    }
}

/// One whole round: what is over, and what it marks.
pub(crate) fn round(
    ledger: &dyn Ledger,
    replica: &Replica,
    feed: FeedId,
    now: Time,
) -> (Vec<StatementId>, Vec<Input>) {
    let charters = replica.charters();
    let mut round = RetentionRound::begin(ledger, charters, feed, now).expect("memory");
    let (mut over, mut marks) = (Vec::new(), Vec::new());
    loop {
        let found = round.scan(ledger, charters, 7).expect("memory");
        over.extend(found.expired);
        marks.extend(found.mark.map(Input::Retained));
        if !found.more {
            return (over, marks);
        }
    }
}

pub(crate) fn sorted(mut ids: Vec<StatementId>) -> Vec<StatementId> {
    ids.sort();
    ids
}

/// What a round would find that looks at everything.
pub(crate) fn from_the_start(
    ledger: &MemoryLedger,
    replica: &Replica,
    feed: FeedId,
    now: Time,
) -> Vec<StatementId> {
    let mut draft = Draft::new(ledger);
    draft.remove(Column::Retention, feed_key(feed));
    round(&draft, replica, feed, now).0
}

/// The last record that was scanned, and the records with statements in the index.
pub(crate) fn marked(ledger: &MemoryLedger, feed: FeedId) -> (u64, Vec<u64>) {
    let row = ledger
        .get(Column::Retention, &feed_key(feed))
        .expect("memory");
    let row = row.map_or_default(|row| RetentionRow::decode(&row).expect("a row"));
    let index = ledger.prefix(Column::Retention, &[&[0xff, 4], &*feed_key(feed)].concat());
    let sequence =
        |(key, _): Row| u64::from_be_bytes(*key[key.len() - 12..].first_chunk().expect("8"));
    let mut open: Vec<u64> = index.expect("memory").into_iter().map(sequence).collect();
    open.sort_unstable();
    (row.scanned(), open)
}

pub(crate) fn erase(statement: StatementId) -> Statement {
    Statement::Erase(Erase {
        statement,
        ground: EraseGround::Retention,
    })
}

/// The member's own feed, and two others who say what they have seen of it.
pub(crate) struct World {
    pub(crate) lone: Lone,
    pub(crate) seen_by: Vec<FeedHead>,
}

impl World {
    pub(crate) fn new(limits: &str) -> Self {
        Self::with(&policy(limits))
    }

    pub(crate) fn with(policy: &str) -> Self {
        let lone = Lone::new(Consortium::new(&shape(policy)), feed(3, 1));
        Self {
            lone,
            seen_by: vec![FeedHead::default(); 2],
        }
    }

    pub(crate) fn own(&self) -> FeedId {
        self.lone.feed
    }

    pub(crate) fn publish(&mut self, ms: i64, statements: Vec<Statement>) -> u64 {
        let publish = Input::publish(1, drafts(statements), None);
        self.lone.step(at(ms), vec![publish]);
        self.lone.replica.heads()[&self.own()].sequence
    }

    /// All that this node has signed is final from now on.
    pub(crate) fn seen(&mut self, ms: i64) {
        let own = self.own();
        let head = &self.lone.replica.heads()[&own];
        let head = SeenHead {
            feed: own,
            sequence: head.sequence,
            id: head.id.expect("a record"),
        };
        let consortium = self.lone.consortium.clone();
        for (number, known) in self.seen_by.iter_mut().enumerate() {
            let mut signer = RawSigner::new(&consortium, feed(number as u32, 1));
            signer.head = known.clone();
            let said = signer.sign(
                at(ms),
                &[Statement::Seen(Seen {
                    heads: vec![head.clone()],
                })],
            );
            *known = signer.head.clone();
            self.lone.take(at(ms), &[&said]);
        }
        // Only so much is destroyed in one step.
        while self.lone.replica.is_erasing() {
            self.lone.tick(at(ms));
        }
    }

    /// One round, and what comes of it; says how many statements it asked for and how many records
    /// it read.
    pub(crate) fn round(&mut self, ms: i64) -> (usize, usize) {
        let counting = Counting::new(&self.lone.ledger);
        let (over, mark) = round(&counting, &self.lone.replica, self.own(), at(ms));
        let records = counting.records.get();
        assert_eq!(
            sorted(over.clone()),
            sorted(from_the_start(
                &self.lone.ledger,
                &self.lone.replica,
                self.own(),
                at(ms)
            )),
            "what a look at everything would find"
        );
        if !over.is_empty() {
            self.publish(ms, over.iter().copied().map(erase).collect());
        }
        self.lone.step(at(ms), mark);
        (over.len(), records)
    }

    pub(crate) fn record(&self, sequence: u64) -> VerifiedRecord {
        let row = record_at(&self.lone.ledger, self.own(), sequence).expect("memory");
        row.expect("a record").verified().expect("good")
    }

    /// Changes the ledger as another program would, and starts again.
    pub(crate) fn restart_after(&mut self, change: impl FnOnce(&mut Draft<'_>)) {
        let mut draft = Draft::new(&self.lone.ledger);
        change(&mut draft);
        let changes = draft.into_changes();
        self.lone.ledger.commit(&changes);
        self.lone.reopen_unasked(SigningPrecondition::Forced {
            reason: "a test".to_owned(),
            last_signed: None,
        });
    }

    pub(crate) fn pending(&self) -> usize {
        self.lone
            .ledger
            .prefix(Column::Meta, PENDING_ERASURES)
            .expect("memory")
            .len()
    }

    pub(crate) fn marked(&self) -> (u64, Vec<u64>) {
        marked(&self.lone.ledger, self.own())
    }
}

/// Flags that are taken back at once.
pub(crate) fn flag_and_withdraw(world: &mut World, ms: i64) {
    let sequence = world.publish(ms, vec![flag(1, at(ms))]);
    let flagged = id(&world.record(sequence), 0);
    world.publish(ms + 1, vec![withdraw(flagged)]);
}
