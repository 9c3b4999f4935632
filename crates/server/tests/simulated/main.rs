//! Five members' nodes, with their real TLS, gRPC and RocksDB, in virtual time. A seed decides what
//! goes wrong between them and with them, and what their backends write meanwhile; in the end
//! everything is repaired, and everybody must know and have decided the same.
//!
//! Each node is on a host of its own in a network that turmoil simulates. All of a node is real,
//! but for three things, each exchanged at a place that costs nothing in production:
//!
//! - `connection::Network`: the simulated TCP, which can also read slowly;
//! - `clock::Clock`: virtual time, each member's clock off by up to 0.4 s;
//! - `threads`: work that blocks is done in its turn, not on threads of its own.
//!
//! What goes wrong, within the first 25 seconds: members cut off from one, in one direction, or
//! from all; messages held up or lost now and then; nodes that are killed, with and without word to
//! their peers, and start again on what is on their disk; members that read slowly. Meanwhile each
//! backend raises and withdraws flags, tries each write until it is acknowledged, and follows the
//! journal, now and then from an older cursor. With seeds that end in 50 to 99, one member can
//! never be dialled. With those that end in 80 to 89, the faults are a late join and a restore, and with
//! those that end in 90 to 99, a reinstallation. The seed also draws small limits for batches and queues.
//!
//! Then everything is repaired, and within a minute
//!
//! - all nodes have the same feeds, and give the same flags, arithmetic and changes for every borrower;
//! - no node lacks the content of a statement;
//! - every write that was acknowledged is there, and once, however often it was tried;
//! - nothing that was withdrawn counts;
//! - every journal is without a gap, and is what its follower got.
//!
//! `counter` runs one node and the counter in the same way.

mod backend;
mod counter;
mod faults;
mod member;
mod verdict;
mod wires;

use std::fmt::Write as _;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Once;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, SystemTime};

use interlock_trials::consortium::{Consortium, POLICY, Shape};
use interlock_trials::dice::Dice;
use tracing_subscriber::EnvFilter;
use tracing_subscriber::fmt::format::Writer;
use tracing_subscriber::fmt::time::FormatTime;
use turmoil::Sim;

use faults::{Fault, MEMBERS, OVER, Turn};
use member::Member;

/// How much time passes between two looks at the network.
const TICK: Duration = Duration::from_millis(2);
/// How long it may take until everybody knows the same, once nothing is wrong any more: connections
/// must be found dead (15 s), and dialled again (after up to 30 s).
const HEALS_WITHIN: Duration = Duration::from_secs(60);
/// When every run begins.
const EPOCH: Duration = Duration::from_secs(1_767_225_600);
/// How much a lossy link loses.
const LOSS: f64 = 0.02;

/// How many tasks panicked. The runtime would keep it to itself.
static PANICS: AtomicUsize = AtomicUsize::new(0);

fn count_panics() {
    static ONCE: Once = Once::new();
    ONCE.call_once(|| {
        let usual = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            PANICS.fetch_add(1, Ordering::Relaxed);
            usual(panic);
        }));
    });
}

/// Runs a seed.
///
/// # Errors
/// What went wrong.
fn run(seed: u64) -> Result<(), String> {
    let mut dice = Dice::new(seed);
    let turns = match seed % 100 {
        80..90 => faults::recovery(&mut dice),
        90.. => faults::reinstallation(&mut dice),
        _ => faults::turns(&mut dice),
    };
    let directory = tempfile::tempdir().expect("a directory");
    let policy = POLICY.replace("version = 1", "version = 2");
    let shape = Shape {
        members: u32::try_from(MEMBERS).expect("few"),
        policy: &policy,
        ..Shape::default()
    };
    let mut consortium = Consortium::new(&shape);
    consortium.limits = interlock_trials::limits::draw(seed);
    let consortium = Rc::new(consortium);
    let members: Vec<Rc<Member>> = (0..shape.members)
        .map(|number| {
            let member = Member::new(number, consortium.clone(), directory.path(), &mut dice);
            Rc::new(if number == 0 && seed % 100 >= 50 {
                member.undialable()
            } else {
                member
            })
        })
        .collect();
    let mut sim = turmoil::Builder::new()
        .rng_seed(dice.next())
        .epoch(SystemTime::UNIX_EPOCH + EPOCH)
        .tick_duration(TICK)
        // The API's Unix socket is real, and nobody uses it.
        .enable_tokio_io()
        .simulation_duration(Duration::MAX)
        .min_message_latency(Duration::from_millis(1))
        .max_message_latency(Duration::from_millis(60))
        .build();
    for (number, member) in members.iter().enumerate() {
        let member = member.clone();
        sim.host(Member::host(number), move || member.clone().live());
    }
    play(&mut sim, &members, &turns).map_err(|wrong| {
        let turns = turns.iter().fold(String::new(), |mut list, turn| {
            let _ = writeln!(list, "{turn}");
            list
        });
        format!("after {} ms: {wrong}\n{turns}", sim.elapsed().as_millis())
    })
}

fn play(sim: &mut Sim<'_>, members: &[Rc<Member>], turns: &[Turn]) -> Result<(), String> {
    let step = |sim: &mut Sim<'_>| {
        sim.step().map_err(|error| error.to_string())?;
        if PANICS.load(Ordering::Relaxed) > 0 {
            Err("a task panicked".to_owned())
        } else {
            Ok(())
        }
    };
    let mut turns = turns.iter().peekable();
    while sim.elapsed() < OVER || turns.peek().is_some() {
        while let Some(turn) = turns.next_if(|turn| turn.at <= sim.elapsed()) {
            take(sim, members, *turn);
        }
        step(sim)?;
    }
    for member in members {
        member.book.open().writes = false;
    }
    let until = sim.elapsed() + HEALS_WITHIN;
    while !verdict::is_settled(members) {
        if sim.elapsed() > until {
            return Err(verdict::unsettled(members));
        }
        step(sim)?;
    }
    // Later than every clock.
    let at = sim.since_epoch() + members[0].set_ahead() + Duration::from_secs(2);
    for member in members {
        let seconds = i64::try_from(at.as_secs()).expect("a time of this century");
        member.book.open().asked = Some(prost_types::Timestamp { seconds, nanos: 0 });
    }
    while members
        .iter()
        .any(|member| member.book.open().reading.is_none())
    {
        if sim.elapsed() > until + HEALS_WITHIN {
            return Err("a node does not answer".to_owned());
        }
        step(sim)?;
    }
    verdict::check(members)
}

/// Begins or ends a fault.
fn take(sim: &mut Sim<'_>, members: &[Rc<Member>], Turn { fault, begins, .. }: Turn) {
    for (one, other) in fault.pairs() {
        let (one, other) = (Member::host(one), Member::host(other));
        match (fault, begins) {
            (Fault::Deaf(..), true) => sim.partition_oneway(one, other),
            (Fault::Deaf(..), false) => sim.repair_oneway(one, other),
            (Fault::Held(..), true) => sim.hold(one, other),
            (Fault::Held(..), false) => sim.release(one, other),
            (Fault::Lossy(..), true) => sim.set_link_fail_rate(one, other, LOSS),
            (Fault::Lossy(..), false) => sim.set_link_fail_rate(one, other, 0.0),
            (_, true) => sim.partition(one, other),
            (_, false) => sim.repair(one, other),
        }
    }
    match (fault, begins) {
        (
            Fault::Down(one)
            | Fault::Dark(one)
            | Fault::Reinstalled(one)
            | Fault::BackedUp(one)
            | Fault::Restored(one),
            true,
        ) => {
            sim.crash(Member::host(one));
        }
        (Fault::Down(one) | Fault::Dark(one), false) => sim.bounce(Member::host(one)),
        (Fault::Reinstalled(one), false) => {
            members[one].wipe();
            sim.bounce(Member::host(one));
        }
        (Fault::BackedUp(one), false) => {
            members[one].back_up();
            sim.bounce(Member::host(one));
        }
        (Fault::Restored(one), false) => {
            members[one].restore();
            sim.bounce(Member::host(one));
        }
        (Fault::Ageing, true) => members
            .iter()
            .for_each(|it| it.set_clock_ahead(faults::AGEING)),
        (Fault::Idle(one), idle) => members[one].book.open().writes = !idle,
        (Fault::Slow(one), slow) => members[one].wires.slow.store(slow, Ordering::Relaxed),
        _ => {}
    }
}

/// Runs some seeds.
fn seeds(seeds: Range<u64>) {
    count_panics();
    for seed in seeds {
        if let Err(wrong) = run(seed) {
            panic!(
                "seed {seed}: {wrong}\nto see it again: SEED={seed} scripts/cargo test \
                 --test simulated -- --nocapture asked_for"
            );
        }
    }
}

/// With seed 0, these have every kind of fault.
mod ci {
    #[test]
    #[ignore = "more seeds: scripts/test ci"]
    fn seed_80_with_a_late_join_and_a_restore() {
        super::seeds(80..81);
    }

    #[test]
    #[ignore = "more seeds: scripts/test ci"]
    fn seed_50_with_an_undialable_member() {
        super::seeds(50..51);
    }

    #[test]
    #[ignore = "more seeds: scripts/test ci"]
    fn seed_90_with_a_reinstallation() {
        super::seeds(90..91);
    }

    #[test]
    #[ignore = "more seeds: scripts/test ci"]
    fn seed_6_with_a_power_cut() {
        super::seeds(6..7);
    }
}

mod full {
    #[test]
    #[ignore = "more seeds: scripts/test full"]
    fn seeds_1_to_5() {
        super::seeds(1..6);
    }

    #[test]
    #[ignore = "more seeds: scripts/test full"]
    fn seed_91_with_a_reinstallation() {
        super::seeds(91..92);
    }

    #[test]
    #[ignore = "takes minutes: scripts/test full"]
    fn seeds_81_to_89_with_a_late_join_and_a_restore() {
        super::seeds(81..90);
    }

    #[test]
    #[ignore = "takes minutes: scripts/test full"]
    fn seeds_7_to_29() {
        super::seeds(7..30);
    }

    #[test]
    #[ignore = "takes minutes: scripts/test full"]
    fn seeds_30_to_49() {
        super::seeds(30..50);
    }

    #[test]
    #[ignore = "takes minutes: scripts/test full"]
    fn seeds_51_to_62_with_an_undialable_member() {
        super::seeds(51..63);
    }
}

#[test]
fn seed_0_or_the_seeds_that_are_asked_for() {
    seeds(requested_seeds().unwrap_or(0..1));
}

/// Reads `SEED=7` or `SEED=1000..2000`. If it is set, the nodes log as `RUST_LOG` says.
fn requested_seeds() -> Option<Range<u64>> {
    let asked = std::env::var("SEED").ok()?;
    // Another test may have installed it.
    let _ = tracing_subscriber::fmt()
        .with_env_filter(EnvFilter::from_default_env())
        .with_timer(VirtualTime)
        .with_test_writer()
        .try_init();
    let number = |text: &str| {
        text.parse::<u64>()
            .expect("expected SEED=7 or SEED=1000..2000")
    };
    Some(match asked.split_once("..") {
        Some((from, to)) => number(from)..number(to),
        None => number(&asked)..number(&asked) + 1,
    })
}

/// Logs say when something happened in the simulation.
struct VirtualTime;

impl FormatTime for VirtualTime {
    fn format_time(&self, to: &mut Writer<'_>) -> std::fmt::Result {
        write!(
            to,
            "{:>6} ms",
            turmoil::sim_elapsed().unwrap_or_default().as_millis()
        )
    }
}
