//! Follows the verdict on the node's clock: the log tells once when the clock is found wrong, and the
//! health service tells load balancers.

use interlock_engine::replica::{ClockState, ClockStatus};
use interlock_wire::v1::platform_server::PlatformServer;
use tonic::server::NamedService as _;
use tonic_health::ServingStatus;
use tonic_health::server::HealthReporter;

use crate::services::Services;
use crate::shutdown::Shutdown;
use crate::writer::WriterHandle;

/// The services whose answers depend on the time: the platform's, and the node as a whole, which has
/// no name. Operators need the others all the more while the clock is wrong.
const TIMED: [&str; 2] = ["", PlatformServer::<Services>::NAME];

/// Follows the verdict until the node shuts down.
pub(crate) async fn watch_clock(writer: WriterHandle, health: HealthReporter, shutdown: Shutdown) {
    let mut fresh = writer.watch_freshness();
    let mut logged = Alarm::None;
    let mut was_wrong = false;
    let shutdown = shutdown.begun();
    tokio::pin!(shutdown);
    loop {
        let clock = fresh.borrow_and_update().clock;
        log_once(&clock, &mut logged);
        let is_wrong = clock.state.is_wrong();
        if is_wrong != was_wrong {
            let status = if is_wrong { ServingStatus::NotServing } else { ServingStatus::Serving };
            for service in TIMED {
                health.set_service_status(service, status).await;
            }
            was_wrong = is_wrong;
        }
        tokio::select! {
            changed = fresh.changed() => if changed.is_err() { return },
            () = &mut shutdown => return,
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
        ClockState::Uncertain | ClockState::Unconfirmed => Alarm::Doubt,
        ClockState::Apart | ClockState::BehindRecords => Alarm::Certain,
    };
    let problem = clock.problem().map(|problem| problem.to_string()).unwrap_or_default();
    match alarm {
        Alarm::None if *logged > alarm => tracing::info!("this node's clock is good again"),
        Alarm::Doubt if *logged < alarm => {
            tracing::warn!(problem, "this node's clock may be wrong");
        }
        Alarm::Certain if *logged < alarm => tracing::error!(
            problem,
            "this node's clock is wrong: until it is corrected, the node signs nothing and goes by the time of the others"
        ),
        _ => return,
    }
    *logged = alarm;
}
