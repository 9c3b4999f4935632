//! Follows the verdict on the node's clock: the log tells once when the clock is found wrong.

use interlock_engine::replica::{ClockState, ClockStatus};
use interlock_wire::Diagnose as _;

use crate::sentences::sentence;
use crate::writer::WriterHandle;

/// Follows the verdict until the writer ends.
pub async fn watch_clock(writer: WriterHandle) {
    let mut fresh = writer.watch_freshness();
    let mut logged = Alarm::None;
    loop {
        let clock = fresh.borrow_and_update().clock;
        log_once(&clock, &mut logged);
        if fresh.changed().await.is_err() {
            return;
        }
    }
}

/// How much speaks against the clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Alarm {
    None,
    Doubt,
    Certain,
}

/// Logs what speaks against the clock, unless as much was logged since it was last good.
fn log_once(clock: &ClockStatus, logged: &mut Alarm) {
    let alarm = match clock.state {
        ClockState::Good => Alarm::None,
        ClockState::Uncertain | ClockState::Unconfirmed | ClockState::Jumped => Alarm::Doubt,
        ClockState::Apart | ClockState::BehindRecords => Alarm::Certain,
    };
    let problem = clock
        .problem()
        .map_or_default(|problem| sentence(&problem.diagnostic()));
    match alarm {
        Alarm::None if *logged > alarm => tracing::info!("this node's clock is good again"),
        Alarm::Doubt if *logged < alarm => {
            tracing::warn!(problem, "this node's clock may be wrong");
        }
        Alarm::Certain if *logged < alarm => tracing::error!(
            problem,
            "this node's clock is wrong: until it is corrected, the node signs nothing and uses its peers' time"
        ),
        _ => return,
    }
    *logged = alarm;
}
