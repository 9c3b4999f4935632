//! What the outbox keeps in the node's store.

use std::time::Duration;

use interlock_engine::ledger::Draft;
use interlock_engine::ledger::rows::{OutboxItem, OutboxRow, QueuedWrite};
use interlock_engine::replica::deferred_items;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::{self, ActivityKind, LoanStatus, WithdrawCause};

use super::cases::{Case, Step};
use super::entries::Pseudonyms;
use super::lender::{Lender, next_round};
use super::world::{Event, TICK, World, call};

const CURRENT: Step = Step::Report(LoanStatus::Current);

#[test]
fn an_unreadable_write_is_reported_after_a_crash_just_as_its_batch_arrives() {
    let mut world = World::start(0);
    let mut cases = [0, 1].map(|index| Case::new(index, ActivityKind::Granted));
    let pseudonyms = Pseudonyms::look_up(&mut world, &cases);
    world.schedule(Duration::ZERO, Event::StopCounter);
    let round = next_round(&mut world, &mut cases, [CURRENT; 2].into_iter());
    Lender::default().send(&mut world, &round);
    world.with_store(|store| {
        let first = OutboxRow::read(store).expect("the store is readable").sent + 1;
        let damaged = OutboxItem {
            update: Some(vec![0xff]),
            ..OutboxItem::default()
        };
        let mut draft = Draft::new(store);
        draft.put(OutboxItem::key(first), &damaged);
        store
            .commit(&draft.into_changes())
            .expect("the store is writable");
    });

    world.schedule(Duration::ZERO, Event::StartCounter);
    let has_arrived = (0..10_000).any(|_| {
        world.advance(TICK);
        !pseudonyms.entries(&world).is_empty()
    });
    assert!(has_arrived);
    world.schedule(Duration::ZERO, Event::RestartNode);
    world.settle();

    let status = call!(world, OperatorClient::get_status, v1::GetStatusRequest {});
    assert_eq!(status.counter.expect("a counter").unreadable_writes, 1);
}

#[test]
fn a_resent_close_is_not_overruled_by_a_report_about_another_borrower() {
    let mut world = World::start(0);
    let mut lender = Lender::default();
    let mut cases = [Case::new(0, ActivityKind::Granted)];
    world.back_up_node();
    let rounds = [
        CURRENT,
        Step::Close(WithdrawCause::Repaid),
        Step::SwapBorrower,
    ]
    .map(|step| {
        let round = next_round(&mut world, &mut cases, [step].into_iter());
        lender.send(&mut world, &round);
        world.drain_outbox();
        round
    });

    world.restore_node();
    for round in &rounds {
        lender.send(&mut world, round);
        world.drain_outbox();
    }

    world.with_store(|store| {
        let items = deferred_items(store, &mut Some(Vec::new())).expect("the store is readable");
        let close = items
            .into_iter()
            .find(|it| matches!(it.write, QueuedWrite::Update(_)));
        let released = close.expect("the close is deferred").released(&[], store);
        assert!(released.expect("the store is readable").is_some());
    });
}
