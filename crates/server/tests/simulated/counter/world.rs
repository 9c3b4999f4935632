//! The two hosts and their faults. Time passes only while a test waits for something.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::future::pending;
use std::pin::pin;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::{Context, Poll, Waker};
use std::time::{Duration, SystemTime};

use interlock_counter::{Counter, Limits, Memory, Options, Store};
use interlock_engine::local::CounterUse;
use interlock_node::CounterKey;
use interlock_record::{SigningKey, Span, Time};
use interlock_rules::charter::Charter;
use interlock_trials::consortium::{Consortium, Shape};
use interlock_trials::dice::Dice;
use interlock_wire::v1;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::operator_client::OperatorClient;
use tempfile::TempDir;
use tokio::sync::oneshot;
use tonic::{Code, Response, Status};
use turmoil::Sim;

use crate::backend::Channel;
use crate::member::{Member, clock};
use crate::wires::Wires;
use crate::{EPOCH, PANICS, backend, count_panics};

pub(super) const COUNTER_KEY: [u8; 32] = [0x5a; 32];
const SIGNING_KEY: [u8; 32] = [0x17; 32];
const NODE: &str = "m0.invalid";
const COUNTER: &str = "counter.invalid";
/// Also the latency of every message.
pub(super) const TICK: Duration = Duration::from_millis(5);
/// The node's clock is less than this ahead of the counter's.
pub(super) const MAX_CLOCK_SKEW: Duration = Duration::from_millis(500);
const RETRY_AFTER: Duration = Duration::from_millis(100);
/// The longest wait for a response or a condition.
const TIMEOUT: Duration = Duration::from_secs(120);

const POLICY: &str = r#"
[policy]
version = 3
[policy.reason.OVERDUE]
points = { LOW = 1, MEDIUM = 2, HIGH = 3, CRITICAL = 4 }
max_life = "180d"
ceiling = "LOCK"
[policy.cure.REPAID]
reasons = ["OVERDUE"]
scope = "own"
percent = 0
"#;

/// Calls the node, and retries while it or the counter is unavailable. Panics on any other error.
macro_rules! call {
    ($world:expr, $client:ident::$method:ident, $request:expr) => {{
        let request = &$request;
        $world.call(
            |channel| async move { $client::new(channel).$method(Clone::clone(request)).await },
        )
    }};
}
pub(super) use call;

/// The start or the end of a fault.
pub(super) enum Event {
    StopCounter,
    StartCounter,
    DropResponses,
    PassResponses,
    HoldMessages,
    ReleaseMessages,
    RestartNode,
    RestoreCounter(Memory),
}

pub(super) struct World {
    sim: Sim<'static>,
    member: Rc<Member>,
    /// Set while the node is ready.
    api: Rc<RefCell<Option<Channel>>>,
    node_restarts: u32,
    events: VecDeque<(Duration, Event)>,
    pub database: Memory,
    /// How many calls had to be repeated.
    pub retries: u32,
    _directory: TempDir,
}

impl World {
    /// The seed decides how far the node's clock is ahead of the counter's. The node sends every report.
    pub(super) fn start(seed: u64) -> Self {
        Self::with_renewals(seed, Span::ZERO)
    }

    pub(super) fn with_renewals(seed: u64, renew_every: Span) -> Self {
        count_panics();
        let directory = tempfile::tempdir().expect("a temporary directory");
        let consortium = Rc::new(consortium());
        let clock = clock(Span::ZERO, Arc::default());
        let database = Memory::with_clock(clock.clone());
        let options = Options {
            charter: consortium.charter.text.clone(),
            key_check: CounterKey::new(&COUNTER_KEY).check(),
            signer: Arc::new(SigningKey::from_seed(SIGNING_KEY)),
            store: Store::Memory(database.clone()),
            limits: Limits::default(),
            clock,
        };
        let member = Rc::new(Member::new(
            0,
            consortium,
            directory.path(),
            &mut Dice::new(seed),
        ));
        let api = Rc::<RefCell<Option<Channel>>>::default();
        let mut world = Self {
            sim: turmoil::Builder::new()
                .rng_seed(seed)
                .epoch(SystemTime::UNIX_EPOCH + EPOCH)
                .tick_duration(TICK)
                // The API's Unix socket is real, and nobody uses it.
                .enable_tokio_io()
                .simulation_duration(Duration::MAX)
                .min_message_latency(TICK)
                .max_message_latency(TICK)
                .tcp_capacity(4_096)
                .build(),
            member: member.clone(),
            api: api.clone(),
            node_restarts: 0,
            events: VecDeque::new(),
            database,
            retries: 0,
            _directory: directory,
        };
        world
            .sim
            .host(COUNTER, move || Box::pin(run_counter(options.clone())));
        world.sim.host(NODE, move || {
            Box::pin(run_node(member.clone(), renew_every, api.clone()))
        });
        world.settle();
        world
    }

    pub(super) fn now(&self) -> Time {
        time(self.sim.since_epoch())
    }

    pub(super) fn advance(&mut self, by: Duration) {
        let until = self.sim.elapsed() + by;
        while self.sim.elapsed() < until {
            self.step();
        }
    }

    /// Events must be scheduled in the order of their times.
    pub(super) fn schedule(&mut self, after: Duration, event: Event) {
        self.events.push_back((self.sim.elapsed() + after, event));
    }

    pub(super) fn has_fault(&self) -> bool {
        !self.events.is_empty()
    }

    /// See [`call!`].
    #[track_caller]
    pub(super) fn call<T, F>(&mut self, attempt: impl Fn(Channel) -> F) -> T
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let deadline = self.sim.elapsed() + TIMEOUT;
        loop {
            self.wait_until("the node is ready", |world| world.api.borrow().is_some());
            let channel = self.api.borrow().clone().expect("the node is ready");
            match self.block_on(attempt(channel)) {
                Ok(response) => return response.into_inner(),
                Err(error) => {
                    assert_eq!(error.code(), Code::Unavailable, "{error}");
                    assert!(self.sim.elapsed() < deadline, "{error}");
                }
            }
            self.retries += 1;
            self.advance(RETRY_AFTER);
        }
    }

    #[track_caller]
    pub(super) fn wait_until(&mut self, what: &str, condition: impl Fn(&mut Self) -> bool) {
        let deadline = self.sim.elapsed() + TIMEOUT;
        while !condition(self) {
            assert!(
                self.sim.elapsed() < deadline,
                "timed out waiting until {what}"
            );
            self.advance(RETRY_AFTER);
        }
    }

    pub(super) fn drain_outbox(&mut self) {
        self.wait_until("the outbox is empty", |world| {
            let status = call!(world, OperatorClient::get_status, v1::GetStatusRequest {});
            status.counter.is_some_and(|it| it.unsent == 0)
        });
    }

    /// Waits until any fault has ended, and the node and the counter have each other's changes.
    pub(super) fn settle(&mut self) {
        self.wait_until("the fault ends", |world| !world.has_fault());
        self.drain_outbox();
        // The feeds have nothing to move, but the call waits for the reconciliation.
        call!(
            self,
            ActivitiesClient::move_activity,
            v1::MoveActivityRequest::default()
        );
        self.drain_outbox();
    }

    /// Stops the node meanwhile, because `MakeBackup` needs a thread outside the simulation.
    pub(super) fn back_up_node(&mut self) {
        self.kill_node();
        self.member.back_up();
        self.sim.bounce(NODE);
        self.settle();
        // By the counter's clock, an earlier write would seem to precede the backup.
        self.advance(MAX_CLOCK_SKEW);
    }

    /// Kills the node at once, opens its store, and starts the node again.
    pub(super) fn with_store<T>(&mut self, visit: impl FnOnce(&interlock_store::Store) -> T) -> T {
        self.kill_node();
        let result = visit(&self.member.open_store());
        self.sim.bounce(NODE);
        result
    }

    /// Returns how many loans were dropped because their keys had been destroyed.
    pub(super) fn restore_node(&mut self) -> u64 {
        self.kill_node();
        let loans_dropped = self.member.restore().loans_dropped;
        self.sim.bounce(NODE);
        loans_dropped
    }

    pub(super) fn acknowledge_loss(&mut self) {
        let request = v1::AcknowledgeLossRequest {
            reason: "resent".to_owned(),
        };
        call!(self, OperatorClient::acknowledge_loss, request);
        self.settle();
    }

    fn kill_node(&mut self) {
        self.sim.crash(NODE);
        self.api.take();
        self.node_restarts += 1;
    }

    /// Polls a call after every tick. Its connection is served on the node's host.
    fn block_on<T>(&mut self, call: impl Future<Output = Result<T, Status>>) -> Result<T, Status> {
        let mut call = pin!(call);
        let restarts = self.node_restarts;
        let deadline = self.sim.elapsed() + TIMEOUT;
        while self.node_restarts == restarts {
            if let Poll::Ready(result) = call.as_mut().poll(&mut Context::from_waker(Waker::noop()))
            {
                return result;
            }
            assert!(self.sim.elapsed() < deadline, "the node does not answer");
            self.step();
        }
        Err(Status::unavailable("the node has crashed"))
    }

    fn step(&mut self) {
        if self
            .events
            .front()
            .is_some_and(|(at, _)| *at <= self.sim.elapsed())
            && let Some((_, event)) = self.events.pop_front()
        {
            match event {
                Event::StopCounter => self.sim.crash(COUNTER),
                Event::StartCounter => self.sim.bounce(COUNTER),
                Event::DropResponses => self.sim.partition_oneway(COUNTER, NODE),
                Event::PassResponses => self.sim.repair_oneway(COUNTER, NODE),
                Event::HoldMessages => self.sim.hold(COUNTER, NODE),
                Event::ReleaseMessages => self.sim.release(COUNTER, NODE),
                Event::RestoreCounter(dump) => self.database.restore(&dump),
                Event::RestartNode => {
                    self.kill_node();
                    self.sim.bounce(NODE);
                }
            }
        }
        self.sim.step().expect("both hosts keep running");
        assert_eq!(
            PANICS.load(Ordering::Relaxed),
            0,
            "a task or another test has panicked"
        );
    }
}

/// A time before the start of every run.
pub(super) fn days_ago(days: u16) -> Time {
    time(EPOCH).minus(Span::from_days(days))
}

fn time(since_epoch: Duration) -> Time {
    let micros = i64::try_from(since_epoch.as_micros()).ok();
    micros
        .and_then(Time::from_micros)
        .expect("a time of this century")
}

/// One member, whose charter names the counter.
fn consortium() -> Consortium {
    let mut consortium = Consortium::new(&Shape {
        members: 1,
        policy: POLICY,
        ..Shape::default()
    });
    let text = format!(
        "{}[counter]\nkey_check = '{}'\nfrom = '{}'\n",
        consortium.charter.text.replace("rules = 3", "rules = 4"),
        CounterKey::new(&COUNTER_KEY).check(),
        days_ago(365),
    );
    consortium.charter = Arc::new(Charter::parse("charter", &text).expect("the charter is valid"));
    consortium
}

async fn run_counter(options: Options) -> turmoil::Result {
    options.initialise().await?;
    let counter = Counter::start_on(Wires::default(), options, "0.0.0.0:1").await?;
    Ok(counter.run_until(pending()).await?)
}

async fn run_node(
    member: Rc<Member>,
    renew_every: Span,
    api: Rc<RefCell<Option<Channel>>>,
) -> turmoil::Result {
    let public_key = SigningKey::from_seed(SIGNING_KEY).public();
    let mut materials = member.materials(&format!(
        "[counter]\naddresses = ['{COUNTER}:1']\npublic_key = '{public_key}'\nkey = ''"
    ));
    materials.counter_key = Some(CounterKey::new(&COUNTER_KEY));
    materials.settings.counter_use = CounterUse::Permanent;
    materials.settings.loans.renew_every = renew_every;
    let (ready, is_ready) = oneshot::channel();
    tokio::task::spawn_local(async move {
        if is_ready.await.is_ok() {
            api.replace(Some(backend::connect().await.expect("the node listens")));
        }
    });
    Ok(Box::pin(member.run_node(materials, ready)).await?)
}
