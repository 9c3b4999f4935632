//! Which faults strike a cluster, in which order. The seed alone decides it.

use std::time::Duration;

use interlock_test_support::relay::Link;
use interlock_trials::dice::Dice;

/// What can happen to a cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// SIGKILL.
    Kill,
    /// SIGSTOP, and later SIGCONT.
    Freeze,
    /// A node cannot reach the database.
    CutDatabase,
    /// No node can reach another.
    CutSiblings,
    /// A node cannot reach the database, and neither its siblings nor HAProxy can reach it.
    Isolate,
    /// SIGTERM.
    Stop,
    /// The leader is asked to hand over.
    StepDown,
    /// A node is killed, and starts without its store.
    LoseStore,
    /// PostgreSQL is stopped or killed, and started again.
    RestartDatabase,
    /// All nodes are stopped and started in turn.
    RollingRestart,
    /// PostgreSQL is killed, and its synchronous standby is promoted.
    Failover,
}

/// How often each fault is drawn, after all have occurred once. There is one standby to fail over to.
const WEIGHTS: [(Fault, u64); 11] = [
    (Fault::Kill, 24),
    (Fault::Failover, 0),
    (Fault::Freeze, 22),
    (Fault::RollingRestart, 0),
    (Fault::Isolate, 12),
    (Fault::RestartDatabase, 7),
    (Fault::CutDatabase, 14),
    (Fault::Stop, 8),
    (Fault::CutSiblings, 6),
    (Fault::LoseStore, 2),
    (Fault::StepDown, 5),
];
/// The length of a schedule that has each kind of fault once.
pub const KINDS: usize = WEIGHTS.len();
/// The longest fault that ends by itself. It is just longer than the lease.
const MAX_BRIEF_MS: u64 = 3_500;
/// The longest that a fault continues after a takeover, or at a standby.
const MAX_EXTRA_MS: u64 = 800;

/// One entry of a schedule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Planned {
    /// What happens.
    pub fault: Fault,
    /// The victim, counted from the leader, which is 0.
    pub victim: usize,
    /// How links are cut. With `Dropping` the database is killed, and otherwise shut down.
    pub link: Link,
    /// Whether it waits until the cluster has recovered from the previous fault.
    pub awaits_recovery: bool,
    /// Whether it lasts until another node leads or, for the database, until all nodes are degraded.
    pub awaits_effect: bool,
    /// How long it lasts, after that effect if it is awaited.
    pub duration: Duration,
}

/// So many faults. The first of each kind strikes the leader of a healthy cluster, and awaits its effect.
pub fn schedule(seed: u64, count: usize) -> Vec<Planned> {
    let mut dice = Dice::new(seed);
    let mut schedule = Vec::new();
    for number in 0..count {
        let first = WEIGHTS.get(number).map(|(fault, _)| *fault);
        let fault = first.unwrap_or_else(|| dice.weighted(&WEIGHTS));
        let may_overlap = matches!(
            fault,
            Fault::Kill | Fault::Freeze | Fault::CutDatabase | Fault::CutSiblings | Fault::Isolate
        );
        let is_random = first.is_none();
        let victim = if is_random {
            dice.weighted(&[(0, 4), (1, 1), (2, 1)])
        } else {
            0
        };
        let awaits_recovery = !(is_random && may_overlap && dice.permille(200));
        let awaits_effect = awaits_recovery && !(is_random && dice.permille(250));
        let longest = if awaits_effect || victim > 0 {
            MAX_EXTRA_MS
        } else {
            MAX_BRIEF_MS
        };
        let planned = Planned {
            fault,
            victim,
            link: dice.weighted(&[(Link::Resetting, 1), (Link::Dropping, 1)]),
            awaits_recovery,
            awaits_effect,
            duration: Duration::from_millis(longest / 4 + dice.below(longest * 3 / 4)),
        };
        let place = usize::try_from(dice.below(number as u64 + 1)).unwrap_or(0);
        schedule.insert(place, planned);
    }
    schedule
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_schedule_has_every_fault_and_one_failover() {
        for count in [KINDS, 200] {
            let planned = schedule(7, count);
            assert_eq!((planned.len(), &planned), (count, &schedule(7, count)));
            let count = |fault| planned.iter().filter(|it| it.fault == fault).count();
            assert!(WEIGHTS.iter().all(|(fault, _)| count(*fault) > 0));
            assert_eq!(count(Fault::Failover), 1);
        }
    }
}
