//! What platforms do, and what they say of it.

use std::cmp::Reverse;

use interlock_record::{Measure, Position, StatementId, Time, limits::MAX_LIST};

use super::{Event, FIRST_RECEIPT, MAX_RECEIPTS_PER_PLATFORM, NoConvergence, ReceiptSent, Table};
use crate::cascade::enforcement::{measure_after, measure_at, push};
use crate::cascade::plan::FEED;
use crate::cascade::scenario::Receipts;
use crate::cascade::stories::LockOrigin;
use crate::cascade::tally::ONE_MICRO;

impl Table<'_> {
    /// A platform does what is due, and says so where it changed anything.
    pub(super) fn act(&mut self, platform: u32, now: Time) -> Result<(), NoConvergence> {
        let seat = &mut self.seats[platform as usize];
        while let Some((change, decision)) = seat.enforcement.act(now) {
            push(&mut seat.put, change);
            seat.put_by = decision;
        }
        if let Some(at) = seat.enforcement.next() {
            self.queue.push(Reverse((at, Event::Acts(platform))));
        }

        let by_decision = measure_after(&seat.put);
        let own = measure_at(&seat.own, now);
        let measure = by_decision.max(own);
        let (last, said) = seat.receipted;
        if measure == said {
            return Ok(());
        }

        let most = MAX_RECEIPTS_PER_PLATFORM * self.seats.len();
        if self.receipts.len() >= most {
            return Err(NoConvergence {
                borrower: self.plan.borrower,
                at: now,
            });
        }

        let first_hand = own >= by_decision;
        self.lock(platform, now, measure, first_hand);
        let flags = match self.world.scenario.platforms.receipts {
            Receipts::Unnamed => Vec::new(),
            Receipts::Named if first_hand => self.own_flags(platform, now),
            Receipts::Named => self.seats[platform as usize].ground.clone(),
        };
        let position = Position {
            time: self.free(platform, now.max(last.plus(ONE_MICRO))),
            member: self.world.members[platform as usize],
            feed: FEED,
            sequence: FIRST_RECEIPT + self.receipts.len() as u64,
            index: 0,
        };
        let seat = &mut self.seats[platform as usize];
        seat.receipted = (position.time, measure);

        let delay = self
            .world
            .scenario
            .delays
            .of(platform)
            .gossip
            .draw(&mut seat.dice);
        let arrives = position.time.plus(delay);
        self.queue
            .push(Reverse((arrives, Event::Arrives(self.receipts.len()))));
        self.receipts.push(ReceiptSent {
            platform,
            position,
            measure,
            flags,
            lock: seat.lock,
        });
        Ok(())
    }

    /// Notes that a platform's lock begins or ends, and which lock of another's brought it about.
    fn lock(&mut self, platform: u32, now: Time, measure: Measure, first_hand: bool) {
        let seat = &mut self.seats[platform as usize];
        if measure < self.world.scenario.watch {
            seat.lock = None;
        } else if seat.lock.is_none() {
            let tip = if first_hand {
                None
            } else {
                seat.tipped.get(seat.put_by).copied().flatten()
            };
            let before = tip.map(|lock| &self.locks[lock]);
            let begun = LockOrigin {
                at: now,
                generation: before.map_or(0, |(_, before)| before.generation + 1),
                after: before.map(|(whose, _)| *whose),
            };
            seat.lock = Some(self.locks.len());
            self.locks.push((platform, begun));
        }
    }

    /// The first instant from `at` on at which a platform can say something: a record is later than the
    /// one before it in its feed.
    fn free(&self, platform: u32, mut at: Time) -> Time {
        while self.taken.contains(&(platform, at)) {
            at = at.plus(ONE_MICRO);
        }
        at
    }

    /// The platform's own flags up to `now`, the latest first.
    fn own_flags(&self, platform: u32, now: Time) -> Vec<StatementId> {
        let flags = self.plan.acts.iter().rev().filter(|act| act.flag.is_some());
        let own = flags.filter(|act| act.platform == platform && act.placed.position.time <= now);
        own.take(MAX_LIST).map(|act| act.placed.id).collect()
    }
}
