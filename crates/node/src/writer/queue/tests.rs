//! The order in which steps take commands.

use interlock_engine::replica::{PullEnd, QuotaUse, SaltedDraft, WriteRequest, WriteResponse};
use interlock_record::{Dispute, SALT_BYTES, Statement, StatementId};

use super::*;
use crate::writer::DivisibleWrite;

/// A divisible write with this many items.
#[derive(Debug)]
struct Items(usize);

impl DivisibleWrite for Items {
    fn items(&self) -> usize {
        self.0
    }

    fn next_part(&mut self, _: Option<QuotaUse>) -> WriteRequest {
        unreachable!("only the writer takes parts")
    }

    fn finish_part(&mut self, _: WriteResponse) -> Option<WriteResponse> {
        unreachable!("only the writer takes parts")
    }
}

fn divided(items: usize) -> DividedWrite {
    DividedWrite {
        write: Box::new(Items(items)),
        caller: oneshot::channel().0,
        has_started: false,
    }
}

fn send(lane: &mpsc::Sender<Queued>, command: Command) {
    lane.try_send((command, None)).expect("there is room");
}

/// The sizes of the next step's commands.
async fn step(queue: &mut Queue) -> Vec<usize> {
    let mut sizes = vec![queue.recv().await.expect("a command").statements()];
    while sizes.iter().sum::<usize>() < MAX_BATCH_STATEMENTS
        && let Some(command) = queue.try_recv()
    {
        sizes.push(command.statements());
    }
    sizes
}

fn heard() -> Command {
    let from = "acme".parse().expect("a member id");
    Command::Submit(Input::PullEnded {
        from,
        ended: PullEnd::Complete,
    })
}

fn write(statements: usize) -> Command {
    let statement = Statement::Dispute(Dispute {
        flag: StatementId([1; 32]),
        ground: None,
    });
    let statements = vec![SaltedDraft::new([0; SALT_BYTES], statement); statements];
    Command::Write(Box::new(statements.into()), oneshot::channel().0)
}

/// Takes all that is queued: for each command whether it is the platform's.
fn order(queue: &mut Queue) -> Vec<bool> {
    let taken = std::iter::from_fn(|| queue.try_recv());
    taken
        .map(|command| matches!(command, Command::Write(..)))
        .collect()
}

#[test]
fn neither_lane_makes_the_other_wait() {
    let (sender, mut queue) = channel(256);
    // The platform has been busy alone: it owes nothing for that.
    (0..50).for_each(|_| send(&sender.bulk, write(100)));
    assert_eq!(order(&mut queue), [true; 50]);
    (0..200).for_each(|_| send(&sender.node, heard()));
    (0..3).for_each(|_| send(&sender.bulk, write(50)));
    let order = order(&mut queue);
    let writes = order.iter().enumerate().filter(|(_, is_write)| **is_write);
    let writes: Vec<usize> = writes.map(|(place, _)| place).collect();
    assert_eq!(writes.len(), 3);
    assert!(
        writes[0] <= 1 && (45..=55).contains(&writes[1]),
        "{writes:?}"
    );
    assert!((95..=105).contains(&writes[2]), "{writes:?}");
}

#[tokio::test]
async fn single_writes_overtake_batches_but_do_not_starve_them() {
    let (sender, mut queue) = channel(4_096);
    for size in [1_000, 999, 2] {
        send(&sender.bulk, write(size));
    }
    assert_eq!(step(&mut queue).await, [1_000]);
    (0..2).for_each(|_| send(&sender.single, write(1)));
    assert_eq!(step(&mut queue).await, [1, 1, 999]);
    (0..4_000).for_each(|_| send(&sender.single, write(1)));
    assert_eq!(step(&mut queue).await, [1; MAX_BATCH_STATEMENTS]);
    assert!(step(&mut queue).await.contains(&2));
}

#[tokio::test]
async fn single_writes_run_between_the_parts_of_a_write_but_later_bulk_work_does_not() {
    let (sender, mut queue) = channel(256);
    send(&sender.bulk, Command::Divided(divided(300)));
    send(&sender.bulk, write(2));
    assert_eq!(step(&mut queue).await, [300]);
    send(&sender.previews, write(1_000));
    send(&sender.single, write(1));
    queue.resume(divided(300));
    assert_eq!(step(&mut queue).await, [1, 300]);
    queue.resume(divided(300));
    let last = queue.recv().await.expect("the last part");
    assert!(
        !last.is_abandoned(),
        "a started write is finished without its caller"
    );
    assert_eq!(
        [step(&mut queue).await, step(&mut queue).await],
        [[1_000], [2]]
    );
}

#[tokio::test]
async fn a_write_waits_for_one_bulk_preview_at_most_and_previews_do_not_starve() {
    let (sender, mut queue) = channel(256);
    for _ in 0..3 {
        sender
            .previews
            .try_send((write(1_000), None))
            .expect("there is room");
    }
    let mut steps = Vec::new();
    for number in 1..=7 {
        steps.push(queue.recv().await.expect("a command").statements());
        sender
            .bulk
            .try_send((write(number), None))
            .expect("there is room");
        if steps.last() == Some(&1_000) {
            assert!(
                queue.try_recv().is_none(),
                "a preview shares its step with no write"
            );
        }
    }
    assert_eq!(steps, [1_000, 1, 1_000, 2, 3, 1_000, 4]);
}

#[tokio::test]
async fn a_report_waits_behind_nothing() {
    let (sender, mut queue) = channel(256);
    sender
        .node
        .try_send((heard(), None))
        .expect("there is room");
    sender
        .bulk
        .try_send((write(1), None))
        .expect("there is room");
    sender
        .report_calls
        .try_send(oneshot::channel().0)
        .expect("there is room");
    assert!(matches!(queue.recv().await, Some(Command::Report(_))));
    drop(sender);
    for _ in 0..2 {
        assert!(
            queue.recv().await.is_some(),
            "what was queued is still done"
        );
    }
    assert!(queue.recv().await.is_none());
}
