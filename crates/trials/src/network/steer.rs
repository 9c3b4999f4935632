//! What a test does to a network: partitions, crashes, restores, other faults, other charters.

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_engine::ledger::MemoryLedger;
use interlock_engine::replica::Input;
use interlock_record::{MemberId, Span};
use interlock_rules::charter::SignedCharter;
use interlock_types::claims::{CharterClaim, FrontierCompleteness, HeadClaim};

use super::host::Power;
use super::in_flight::RecordInFlight;
use super::wire::{Arrival, Frame};
use crate::checks::journal;

use super::{CrashPoint, Disk, Faults, Network, Omission, Trace};

/// Whether a node that is restored remembers which record it signed last.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Memory {
    /// It does: the file beside the store is still there.
    Kept,
    /// It does not: the file was lost with the disk.
    Lost,
}

/// What a member sends that its node would not send.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Delivery {
    /// Records, or what looks like them.
    Records(Vec<Vec<u8>>),
    /// Heads that it says it knows.
    Heads(Vec<HeadClaim>),
}

/// Which links connect again.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Relink {
    Changed,
    Anew,
}

impl Network {
    /// Applies a charter version at a member, at once; returns the version in force there.
    ///
    /// # Errors
    /// Why it is refused.
    pub fn amend(&mut self, member: MemberId, charter: SignedCharter) -> Result<u32, String> {
        self.tickets += 1;
        let ticket = self.tickets;
        self.step(self.seat(member), [Input::ApplyCharter { ticket, charter }]);
        self.applied
            .remove(&ticket)
            .unwrap_or(Err("no answer".to_owned()))
    }

    /// Has a member publish which heads it has seen, if there are new ones.
    ///
    /// # Panics
    /// When there is no such member.
    pub fn see(&mut self, member: MemberId) {
        let now = self.now;
        let seen = self.host_mut(member).seen_due(now, Some(Span::ZERO));
        if !seen.is_empty() {
            self.publish(member, seen, None);
        }
    }

    /// From now on every member publishes so often which heads it has seen, as nodes do.
    /// `None` selects a node's default interval.
    pub fn see_every(&mut self, every: impl Into<Option<Span>>) {
        self.acknowledges = true;
        self.seen_every = every.into();
    }

    /// From now on steps are recorded in this trace.
    pub fn set_trace(&mut self, trace: Trace) {
        self.trace = trace;
    }

    /// Notes in the trace what is done to the network.
    pub fn note(&mut self, what: &str) {
        self.trace.note(self.now, what);
    }

    /// Adds the journals of all members to the trace's text, where there is one.
    pub fn note_journals(&mut self) {
        if self.trace.text().is_some() {
            for host in &self.hosts {
                self.trace.journal(host.member, &journal(&host.ledger));
            }
        }
    }

    /// From now on the network is as `faults` say; clocks stay as they are.
    pub const fn set_faults(&mut self, faults: Faults) {
        self.faults = faults;
    }

    /// From now on a member withholds records in this way, or no longer does.
    ///
    /// # Panics
    /// When the consortium has no such member.
    pub fn set_omission(&mut self, member: MemberId, omission: impl Into<Option<Omission>>) {
        self.host_mut(member).omission = omission.into();
    }

    /// Sets a member's clock; `ahead` is in µs and negative where it is behind.
    ///
    /// # Panics
    /// When the consortium has no such member.
    pub fn set_clock(&mut self, member: MemberId, ahead: i64) {
        self.host_mut(member).skew = ahead;
    }

    /// How far a member's clock is ahead, µs; negative where it is behind.
    ///
    /// # Panics
    /// When the consortium has no such member.
    pub fn clock_ahead(&self, member: MemberId) -> i64 {
        self.host(member).skew
    }

    /// From now on a member's disk needs so long for a commit.
    ///
    /// # Panics
    /// When the consortium has no such member.
    pub fn set_disk(&mut self, member: MemberId, disk: Disk) {
        self.host_mut(member).disk = disk;
    }

    /// Gives a replica any inputs, at once.
    pub fn inject(&mut self, member: MemberId, inputs: Vec<Input>) {
        self.step(self.seat(member), inputs);
    }

    /// Has a member send another what its node would not send. It travels as all frames do.
    ///
    /// # Panics
    /// When the consortium has no such members.
    pub fn deliver(&mut self, from: MemberId, to: MemberId, delivery: Delivery) {
        let frame = match delivery {
            Delivery::Records(records) => {
                let parcels = records
                    .into_iter()
                    .map(|bytes| RecordInFlight::Bytes(Arc::new(bytes)));
                Frame::Records(parcels.collect())
            }
            Delivery::Heads(heads) => {
                let charters = CharterClaim::of(self.replica(from).charters());
                let extent = FrontierCompleteness::Changes;
                let signed = BTreeMap::new();
                Frame::Frontier {
                    heads,
                    charters,
                    extent,
                    signed,
                }
            }
        };
        self.push(self.seat(from), Some(self.seat(to)), frame);
    }

    /// Has a member send another records out of band: partitions do not stop them.
    ///
    /// # Panics
    /// When the consortium has no such members.
    pub fn deliver_out_of_band(&mut self, from: MemberId, to: MemberId, records: Vec<Vec<u8>>) {
        let from = self.seat(from);
        let to = self.seat(to);
        let records = records
            .into_iter()
            .map(|bytes| RecordInFlight::Bytes(Arc::new(bytes)))
            .collect();
        let at = self.after_delay();
        self.send(at, to, Arrival::OutOfBand { from, records });
    }

    /// Partitions the network: a member is cut off from those on another side. Members that are not
    /// named are on side 0.
    pub fn partition(&mut self, sides: &BTreeMap<MemberId, u32>) {
        for host in &mut self.hosts {
            host.side = u64::from(sides.get(&host.member).copied().unwrap_or(0));
        }
        self.relink();
    }

    /// Heals every partition.
    pub fn heal(&mut self) {
        self.partition(&BTreeMap::new());
    }

    /// Ends every fault, heals the network, and lets it come to rest.
    pub fn calm(&mut self) {
        self.faults = self.faults.calm();
        self.heal();
        for seat in 0..self.hosts.len() {
            for peer in 0..self.hosts.len() {
                self.relink_one(seat, peer, Relink::Anew);
            }
        }
        self.run(Span::from_secs(15));
    }

    /// Kills a member's node. Frames under way to it or from it are lost.
    ///
    /// # Panics
    /// When the consortium has no such member.
    pub fn kill(&mut self, member: MemberId) {
        self.kill_seat(self.seat(member));
    }

    /// Has a member's node crash in its next commit, at this point of it.
    ///
    /// # Panics
    /// When the consortium has no such member.
    pub fn crash_at_next_commit(&mut self, member: MemberId, crash_at: CrashPoint) {
        self.host_mut(member).crash_at = Some(crash_at);
    }

    /// Where a member's node crashed, if it did so in a commit. Each crash is returned once.
    ///
    /// # Panics
    /// When the consortium has no such member.
    pub fn take_crash_point(&mut self, member: MemberId) -> Option<CrashPoint> {
        self.host_mut(member).crashed_at.take()
    }

    /// Kills a member's node, if it still runs, and opens it again on what its ledger has.
    ///
    /// # Panics
    /// When the ledger cannot be opened.
    pub fn restart(&mut self, member: MemberId) {
        self.reopen(member, None, Memory::Kept);
    }

    /// As [`Network::restart`], but the node opens on another ledger: an old copy of its own, say.
    ///
    /// # Panics
    /// When the ledger cannot be opened.
    pub fn restore(&mut self, member: MemberId, ledger: MemoryLedger, last_signed: Memory) {
        self.reopen(member, Some(ledger), last_signed);
    }

    fn reopen(&mut self, member: MemberId, ledger: Option<MemoryLedger>, last_signed: Memory) {
        let seat = self.seat(member);
        if self.hosts[seat].power == Power::On {
            self.kill_seat(seat);
        }
        self.hosts[seat].reopen(&self.consortium, ledger, last_signed, self.now);
        self.plan_tick(seat);
        for peer in 0..self.hosts.len() {
            self.relink_one(seat, peer, Relink::Anew);
            self.relink_one(peer, seat, Relink::Anew);
        }
    }

    pub(super) fn kill_seat(&mut self, seat: usize) {
        self.hosts[seat].crash();
        self.under_way.retain(|to, arrival| match arrival {
            Arrival::Tick => true,
            arrival => to != seat && arrival.from() != Some(seat),
        });
        for peer in 0..self.hosts.len() {
            self.relink_one(peer, seat, Relink::Changed);
            self.relink_one(seat, peer, Relink::Changed);
            if peer != seat {
                // Its peers learn that their pulls from it have failed.
                let ended = Arrival::failed_pull(seat, None);
                self.send(self.now_ms() + 1, peer, ended);
            }
        }
    }

    /// Brings every link up or down as the partition has it.
    pub(super) fn relink(&mut self) {
        for seat in 0..self.hosts.len() {
            for peer in 0..self.hosts.len() {
                self.relink_one(seat, peer, Relink::Changed);
            }
        }
    }

    fn relink_one(&mut self, from: usize, to: usize, relink: Relink) {
        if from == to {
            return;
        }
        let up = self.reaches(from, to);
        let link = &mut self.hosts[from].links[to];
        if link.up == up && relink == Relink::Changed {
            return;
        }
        let was_up = std::mem::replace(&mut link.up, up);
        link.lost = false;
        let dialler = self.hosts[from].member;
        let dialled = self.hosts[to].member;
        if was_up {
            self.step(from, [Input::DialLost(dialled)]);
            self.step(to, [Input::Unheard(dialler)]);
        }
        if up {
            self.step(to, [Input::Heard(dialler)]);
            // The first frames of both compare the clocks of who dials.
            let hello = self.hosts[from].frame_times(dialled, self.now);
            self.hosts[to].compare_clock(dialler, hello, self.now);
            let answer = self.hosts[to].frame_times(dialler, self.now);
            let compared = self.hosts[from].compare_clock(dialled, answer, self.now);
            self.step(from, compared.into_iter().chain([Input::Dialled(dialled)]));
        }
    }
}
