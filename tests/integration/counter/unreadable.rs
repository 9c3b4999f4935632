//! Damaged items of the outbox are reported, and keep no other write from the counter.

use interlock_engine::ledger::rows::{OutboxItem, StoredRow};
use interlock_engine::ledger::{Column, Draft, LedgerError};
use interlock_store::Store;

use super::{Backing, Rig, all_sent, counts, found, report};
use crate::eventually;
use crate::governance::protection::warnings;

struct RawRow(Vec<u8>);

impl StoredRow for RawRow {
    const COLUMN: Column = Column::Meta;

    fn encode(&self) -> Vec<u8> {
        self.0.clone()
    }

    fn decode(bytes: &[u8]) -> Result<Self, LedgerError> {
        Ok(Self(bytes.to_vec()))
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn unreadable_writes_are_reported_and_block_no_other_loan() {
    let mut rig = Rig::new(found(1), Backing::Memory).run().await;
    rig.stop_counter().await;
    for who in 1..=5 {
        report(rig.node(0), who, "CURRENT");
    }
    rig.consortium.nodes[0].terminate().await;

    let store = Store::open(&rig.node(0).path("data"), [0; 8]).expect("the store opens");
    let mut draft = Draft::new(&store);
    let mut write = |key, bytes: &[u8]| draft.put(key, &RawRow(bytes.to_vec()));
    // No message, an unknown kind of item, a damaged update, and an update without an action.
    for (number, bytes) in (1..).zip([&b"\xff"[..], b"\xf8\x01\x01", b"\x0a\x01\xff", b"\x0a\x00"])
    {
        write(OutboxItem::key(number), bytes);
    }
    write(
        [&b"outbox-deferred/"[..], &1_u64.to_be_bytes()].concat(),
        b"\xff",
    );
    // This one was set aside in 1970, and so expires.
    write(
        [&b"outbox-unreadable/"[..], &1_u64.to_be_bytes()].concat(),
        b"\xff",
    );
    store
        .commit(&draft.into_changes())
        .expect("the store is writable");
    drop(store);

    rig.start_counter().await;
    rig.consortium.nodes[0].start();
    rig.consortium.nodes[0].answers().await;
    rig.consortium.nodes[0].signs().await;
    let acme = rig.node(0);
    all_sent(acme).await;
    assert_eq!(counts(acme, 5).await.1, 1);
    assert_eq!(
        acme.status()
            .await
            .counter
            .expect("a counter")
            .unreadable_writes,
        5
    );
    assert_eq!(warnings(acme, "COUNTER_OUTBOX").len(), 1);
    eventually("the node logs the items", async || {
        acme.log()
            .contains("is set aside")
            .then_some(())
            .ok_or_else(|| acme.log())
    })
    .await;

    report(acme, 1, "CURRENT --correction");
    all_sent(acme).await;
    assert_eq!(counts(acme, 1).await.1, 1);
}
