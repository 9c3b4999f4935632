//! Many replicas over a virtual network in virtual time, all from one seed: the replicas are the
//! engine's own, and so are their ledgers; only the links, the disks and the clocks are simulated.
//!
//! A link keeps the order of its frames; links do not wait for each other. After a lost frame, the next one
//! that gets through gives the replica the input of a new connection to that peer, as in a node: the replicas
//! then exchange frontiers. What arrives at a replica in one millisecond, or while its disk writes, is one
//! step, with the tick last; a step's effects run once it is on disk.

mod drafts;
mod faults;
mod host;
mod in_flight;
mod omission;
mod queue;
mod steer;
mod trace;
mod wire;

use std::collections::BTreeMap;

use interlock_engine::ledger::MemoryLedger;
use interlock_engine::mailbox::DraftResult;
use interlock_engine::replica::{
    Effect, IdempotencyKey, Input, PublishRefused, Published, Replica, SaltedDraft,
};
use interlock_record::{FeedNumber, MemberId, SALT_BYTES, Span, Statement, StatementId, Time};

pub use faults::{Disk, Faults};
pub use host::CrashPoint;
use host::{Host, Power, Stepped};
use in_flight::{Proven, RecordInFlight};
pub use omission::{Omission, stripped};
use queue::Queue;
pub use steer::{Delivery, Memory};
pub use trace::Trace;
use wire::{Arrival, Frame};

use crate::consortium::Consortium;
use crate::dice::Dice;

/// How often a replica ticks when no timer is due sooner, unless it rests.
const TICK_MS: u64 = 100;
/// How long a network has no faults at first: the replicas connect, and get permission to sign.
pub const CALM_START: Span = Span::from_secs(1);
/// When every network begins: 2026-01-01T00:00:00Z.
pub const START_MICROS: i64 = 1_767_225_600_000_000;
/// The feed in which every member's node signs.
pub const FIRST_FEED: FeedNumber = FeedNumber(1);

/// A consortium's replicas, each signing the first feed of its member, and the links between them.
#[derive(Debug)]
pub struct Network {
    consortium: Consortium,
    faults: Faults,
    proven: Proven,
    dice: Dice,
    now: Time,
    /// In the order of members. The index of a host is its seat.
    hosts: Vec<Host>,
    under_way: Queue<Arrival>,
    /// Whether nodes publish which heads they have seen without being asked to.
    acknowledges: bool,
    /// How often they do so, unless they use a node's default.
    seen_every: Option<Span>,
    tickets: u64,
    answers: BTreeMap<u64, Result<Published, PublishRefused>>,
    applied: BTreeMap<u64, Result<u32, String>>,
    draft_result: Option<DraftResult>,
    trace: Trace,
}

impl Network {
    /// A network of all members, every link up, its clocks set apart as `faults` say. The faults
    /// begin after [`CALM_START`], which has passed when this returns.
    ///
    /// # Panics
    /// Never: it begins at an instant of this century.
    pub fn new(consortium: Consortium, faults: Faults, seed: u64) -> Self {
        let mut dice = Dice::new(seed);
        let now = Time::from_micros(START_MICROS).expect("a time of this century");
        let hosts = consortium
            .members()
            .into_iter()
            .map(|member| Host::new(&consortium, member, faults.skew(&mut dice)))
            .collect();
        let mut network = Self {
            consortium,
            faults: faults.calm(),
            proven: Proven::default(),
            dice,
            now,
            hosts,
            under_way: Queue::new(),
            acknowledges: false,
            seen_every: None,
            tickets: 0,
            answers: BTreeMap::new(),
            applied: BTreeMap::new(),
            draft_result: None,
            trace: Trace::default(),
        };
        for seat in 0..network.hosts.len() {
            network.plan_tick(seat);
        }
        network.relink();
        network.run(CALM_START);
        network.faults = faults;
        network
    }

    /// The consortium.
    pub const fn consortium(&self) -> &Consortium {
        &self.consortium
    }

    /// All members, in order.
    pub fn members(&self) -> Vec<MemberId> {
        self.hosts.iter().map(|host| host.member).collect()
    }

    /// The true time, which no member knows.
    pub const fn now(&self) -> Time {
        self.now
    }

    /// Milliseconds since the beginning.
    fn now_ms(&self) -> u64 {
        u64::try_from((self.now.micros() - START_MICROS) / 1_000).unwrap_or(0)
    }

    fn seat(&self, member: MemberId) -> usize {
        let seat = self.hosts.binary_search_by_key(&member, |host| host.member);
        seat.expect("a member of this consortium")
    }

    fn host(&self, member: MemberId) -> &Host {
        &self.hosts[self.seat(member)]
    }

    fn host_mut(&mut self, member: MemberId) -> &mut Host {
        let seat = self.seat(member);
        &mut self.hosts[seat]
    }

    /// The time that a member's clock shows.
    pub fn clock(&self, member: MemberId) -> Time {
        self.host(member).clock(self.now)
    }

    /// A member's ledger.
    pub fn ledger(&self, member: MemberId) -> &MemoryLedger {
        &self.host(member).ledger
    }

    /// A member's replica.
    pub fn replica(&self, member: MemberId) -> &Replica {
        &self.host(member).replica
    }

    /// Whether a member's node runs.
    pub fn is_up(&self, member: MemberId) -> bool {
        self.host(member).power == Power::On
    }

    /// Whether a member's node has everything on disk that it knows.
    pub fn is_at_rest(&self, member: MemberId) -> bool {
        self.host(member).is_at_rest()
    }

    /// How many pulls a member has asked for.
    pub fn pulls(&self, member: MemberId) -> u64 {
        self.host(member).pulls
    }

    /// How many records of others a member has refused.
    pub fn refusals(&self, member: MemberId) -> u64 {
        self.host(member).refusals
    }

    /// How many records and proofs a member has rejected because their signatures do not hold.
    pub fn forged(&self, member: MemberId) -> u64 {
        self.host(member).forged
    }

    /// The result of a publication, once there is one.
    pub fn answer(&self, ticket: u64) -> Option<&Result<Published, PublishRefused>> {
        self.answers.get(&ticket)
    }

    /// The statements of every publication that was done.
    pub fn published(&self) -> impl Iterator<Item = StatementId> {
        self.answers
            .values()
            .flatten()
            .flat_map(|done| done.statements.iter().copied())
    }

    /// What has happened so far.
    pub const fn trace(&self) -> &Trace {
        &self.trace
    }

    /// Publishes statements at a member, at once; returns the ticket of the answer.
    pub fn publish(
        &mut self,
        member: MemberId,
        statements: Vec<Statement>,
        request: Option<IdempotencyKey>,
    ) -> u64 {
        self.tickets += 1;
        let ticket = self.tickets;
        let statements = self.salted(statements);
        self.step(
            self.seat(member),
            [Input::publish(ticket, statements, request)],
        );
        ticket
    }

    /// Lets time pass.
    pub fn run(&mut self, span: Span) {
        let end = self.now.plus(span);
        let last = u64::try_from((end.micros() - START_MICROS) / 1_000).unwrap_or(0);
        while let Some(at) = self.under_way.next().filter(|at| *at <= last) {
            let passed = i64::try_from(at).unwrap_or(i64::MAX).saturating_mul(1_000);
            self.now = self
                .now
                .max(Time::from_micros(START_MICROS + passed).unwrap_or(end));
            let mut arrivals = self.under_way.take(at).into_iter().peekable();
            let mut wakes = false;
            while let Some((seat, arrival)) = arrivals.next() {
                wakes |= arrival.wakes(&self.hosts[seat].replica);
                self.arrive(seat, arrival);
                if arrivals.peek().is_none_or(|(next, _)| *next != seat)
                    && std::mem::take(&mut wakes)
                {
                    self.step(seat, []);
                }
            }
        }
        self.now = end;
    }

    fn salted(&mut self, statements: Vec<Statement>) -> Vec<SaltedDraft> {
        let drafted = |statement| SaltedDraft::new(self.salt(), statement);
        statements.into_iter().map(drafted).collect()
    }

    fn salt(&mut self) -> [u8; SALT_BYTES] {
        let mut salt = [0; SALT_BYTES];
        salt[..8].copy_from_slice(&self.dice.next().to_be_bytes());
        salt[8..].copy_from_slice(&self.dice.next().to_be_bytes());
        salt
    }

    fn send(&mut self, at: u64, to: usize, arrival: Arrival) {
        self.under_way.push(at, to, arrival);
    }

    fn arrive(&mut self, seat: usize, arrival: Arrival) {
        match arrival {
            Arrival::Tick => self.tick(seat),
            Arrival::Committed => {
                let effects = self.hosts[seat].committed();
                self.perform_all(seat, effects);
            }
            arrival => {
                let compared = self.compare_clocks(seat, &arrival);
                let input = self.receive(seat, arrival);
                self.hosts[seat].take(compared.into_iter().chain(input));
            }
        }
    }

    /// Schedules a member's next tick, unless an earlier one is scheduled.
    fn plan_tick(&mut self, seat: usize) {
        let now = self.now_ms();
        let host = &mut self.hosts[seat];
        let next = now + host.next_tick(self.now);
        if host.power == Power::On && (next < host.tick_at || host.tick_at <= now) {
            host.tick_at = next;
            self.send(next, seat, Arrival::Tick);
        }
    }

    fn tick(&mut self, seat: usize) {
        let now = self.now;
        if self.hosts[seat].tick_at != self.now_ms() {
            return;
        }
        if self.acknowledges && self.hosts[seat].power == Power::On {
            let seen = self.hosts[seat].seen_due(now, self.seen_every);
            if !seen.is_empty() {
                let statements = self.salted(seen);
                // Nobody waits for the answer.
                let publication = Input::publish(0, statements, None);
                self.hosts[seat].take([publication]);
            }
        }
        self.hosts[seat].tick();
    }

    /// Hands a replica inputs, and has it step unless its disk is busy.
    fn step(&mut self, seat: usize, inputs: impl IntoIterator<Item = Input>) {
        let now = self.now;
        let host = &mut self.hosts[seat];
        host.take(inputs);
        match host.step(now, &mut self.trace) {
            None => {}
            Some(Stepped::Done(effects)) => self.perform_all(seat, effects),
            Some(Stepped::Commits(span, effects)) => {
                self.perform_all(seat, effects);
                let micros = u64::try_from(span.micros()).unwrap_or(0);
                self.send(
                    self.now_ms() + micros.div_ceil(1_000),
                    seat,
                    Arrival::Committed,
                );
            }
            Some(Stepped::Crashed(effects)) => {
                self.perform_all(seat, effects);
                self.kill_seat(seat);
            }
        }
        self.plan_tick(seat);
    }

    fn perform_all(&mut self, seat: usize, effects: Vec<Effect>) {
        for effect in effects {
            self.perform(seat, effect);
        }
    }

    fn perform(&mut self, seat: usize, effect: Effect) {
        match effect {
            Effect::Written { ticket, response } => {
                if let Some(result) = response.published()
                    && ticket > 0
                {
                    self.answers.insert(ticket, result);
                }
            }
            Effect::Push(record) => {
                let charters = self.hosts[seat].replica.charters();
                let parcel = RecordInFlight::own(record, charters);
                self.push(seat, None, Frame::Records(vec![parcel]));
            }
            Effect::Announce {
                to,
                heads,
                extent,
                mut signed,
                charters,
            } => {
                let host = &self.hosts[seat];
                let heads = match host.omission {
                    Some(omission) => omission.announced(host.member, heads),
                    None => heads,
                };
                signed.retain(|feed, _| heads.iter().any(|claim| claim.feed == *feed));
                let to = to.map(|to| self.seat(to));
                self.push(
                    seat,
                    to,
                    Frame::Frontier {
                        heads,
                        charters,
                        extent,
                        signed,
                    },
                );
            }
            Effect::SpreadForks { to, proofs } => {
                let to = to.map(|to| self.seat(to));
                self.push(seat, to, Frame::Forks(proofs));
            }
            Effect::Pull { from, ranges } => {
                self.hosts[seat].pulls += 1;
                self.pull(
                    seat,
                    self.seat(from),
                    None,
                    ranges.into_iter().map(Into::into).collect(),
                );
            }
            Effect::PullContent {
                from,
                ticket,
                ranges,
            } => {
                self.hosts[seat].pulls += 1;
                self.pull(seat, self.seat(from), Some(ticket), ranges);
            }
            Effect::Refuse { .. } => self.hosts[seat].refusals += 1,
            Effect::FetchCharters { from, version } => {
                self.fetch_charters(seat, self.seat(from), version);
            }
            Effect::OfferCharters { to, version } => {
                self.offer_charters(seat, self.seat(to), version);
            }
            Effect::CharterApplied { ticket, result } => {
                self.applied
                    .insert(ticket, result.map_err(|error| error.to_string()));
            }
            Effect::DraftsChanged { result, .. } => self.draft_result = Some(result),
            // There are no files to destroy, and nobody reads local decisions or rates peers here.
            Effect::CharterChanged(_)
            | Effect::CharterUnreadable(_)
            | Effect::MailboxChanged(_)
            | Effect::Destroy(_)
            | Effect::RatePeer { .. } => {}
        }
    }
}
