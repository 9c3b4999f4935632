//! Where receipts count: platforms see what others did, and do it too. The world goes from instant to
//! instant; whenever a platform learns something, the engine decides anew for it.

mod acting;
mod deciding;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use interlock_record::{Measure, Position, StatementId, Time};
use interlock_rules::evidence::{Evidence, Ids};

use super::crowd::{self, Crowd};
use super::draw::{Stream, dice};
use super::enforcement::{Change, Enforcement, greater};
use super::live::{KnownStatements, Viewer, own, viewers};
use super::plan::Plan;
use super::stories::{LockOrigin, Stories, Story};
use super::world::{ReceiptViews, World};
use interlock_trials::dice::Dice;

/// The most receipts about one borrower for each platform: a world that needs more does not settle.
pub const MAX_RECEIPTS_PER_PLATFORM: usize = 512;
/// Receipts are numbered from here in their platform's feed, behind everything in the plan.
const FIRST_RECEIPT: u64 = 1 << 32;

/// Receipts go to and fro without an end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "borrower {borrower}: expected at most {MAX_RECEIPTS_PER_PLATFORM} receipts a platform, there were more by {at}: the policies and delays do not let platforms settle"
)]
pub struct NoConvergence {
    /// The borrower.
    pub borrower: u32,
    /// When there were too many.
    pub at: Time,
}

/// What happens next, in order of time, kind and platform.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    /// A receipt has reached everybody.
    Arrives(usize),
    /// A platform's decision changes by itself.
    Turns(u32),
    /// A platform does what it has to do.
    Acts(u32),
    /// What a platform does on the ground of its own flags changes.
    Own(u32),
    /// A flag may end, and with it what rests on it.
    Ends,
}

/// One platform and the borrower.
struct Seat {
    enforcement: Enforcement,
    /// The measure in force by its decision, over time.
    decided: Vec<Change>,
    /// Which lock brought each of these decisions about, where one did.
    tipped: Vec<Option<usize>>,
    /// The flags that its decision named last.
    ground: Vec<StatementId>,
    /// What it put in force by decisions.
    put: Vec<Change>,
    /// By which decision it did so last.
    put_by: usize,
    own: Vec<Change>,
    /// The lock that it has in force.
    lock: Option<usize>,
    /// What its last receipt said, and when.
    receipted: (Time, Measure),
    /// Which parts of rules others' receipts met when it decided last.
    met: Vec<bool>,
    /// Until when what it announced last may not be in force: a receipt that is a little older than
    /// those it knew moves that instant.
    settles: Time,
    dice: Dice,
}

/// What a platform has said that it does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ReceiptSent {
    pub platform: u32,
    pub position: Position,
    pub measure: Measure,
    /// The flags that it names.
    pub flags: Vec<StatementId>,
    /// The lock that it tells of.
    lock: Option<usize>,
}

struct Table<'a> {
    /// Whether a platform asks the engine at every receipt, even if that cannot change its decision. Tests compare both.
    asks_always: bool,
    world: &'a World<'a>,
    eyes: &'a ReceiptViews,
    plan: &'a Plan,
    /// What would be decided if receipts counted for nothing.
    viewers: Vec<Viewer>,
    known: KnownStatements,
    /// What is known of the plan, with the receipts that have arrived.
    evidence: Evidence,
    ids: Ids<StatementId>,
    receipts: Vec<ReceiptSent>,
    /// When platforms say other things, about anybody: a record is later than the one before it.
    taken: &'a UsedInstants,
    /// Every lock so far, in order, and whose it is.
    locks: Vec<(u32, LockOrigin)>,
    seats: Vec<Seat>,
    queue: BinaryHeap<Reverse<(Time, Event)>>,
}

/// Instants at which platforms say something.
pub(super) type UsedInstants = BTreeSet<(u32, Time)>;

/// What each platform did about the borrower of a plan.
///
/// # Errors
/// [`NoConvergence`].
pub(super) fn stories(
    world: &World<'_>,
    eyes: &ReceiptViews,
    plan: &Plan,
) -> Result<Stories, NoConvergence> {
    let taken = said_by(plan);
    let mut table = Table::new(world, eyes, plan, &taken);
    table.play()?;
    Ok(table.told())
}

/// What each platform decides about the borrower of a plan, in its order, and every receipt. `taken` is
/// when platforms say anything else.
///
/// # Errors
/// [`NoConvergence`].
pub(super) fn decisions(
    world: &World<'_>,
    eyes: &ReceiptViews,
    plan: &Plan,
    taken: &UsedInstants,
) -> Result<(Vec<Vec<Change>>, Vec<ReceiptSent>), NoConvergence> {
    let mut table = Table::new(world, eyes, plan, taken);
    table.play()?;
    let decided = table.seats.into_iter().map(|seat| seat.decided);
    Ok((decided.collect(), table.receipts))
}

/// When platforms speak in a plan.
fn said_by(plan: &Plan) -> UsedInstants {
    plan.acts
        .iter()
        .map(|act| (act.platform, act.placed.position.time))
        .collect()
}

impl<'a> Table<'a> {
    fn new(
        world: &'a World<'a>,
        eyes: &'a ReceiptViews,
        plan: &'a Plan,
        taken: &'a UsedInstants,
    ) -> Self {
        let mut queue = BinaryHeap::new();
        let mut seats: Vec<Seat> = (0..world.scenario.platforms.count)
            .map(|platform| Seat::new(world.seed, plan.borrower, platform))
            .collect();
        for (platform, changes) in own(world, plan) {
            for change in &changes {
                queue.push(Reverse((change.at, Event::Own(platform))));
            }
            seats[platform as usize].own = changes;
        }
        for at in crowd::ends(world, plan) {
            queue.push(Reverse((at, Event::Ends)));
        }

        Self {
            asks_always: false,
            world,
            eyes,
            plan,
            viewers: viewers(world, plan),
            known: KnownStatements::nothing(plan),
            evidence: Evidence::default(),
            ids: Ids::default(),
            receipts: Vec::new(),
            taken,
            locks: Vec::new(),
            seats,
            queue,
        }
    }

    fn play(&mut self) -> Result<(), NoConvergence> {
        let end = self.world.scenario.end();
        loop {
            let planned = self.known.next(self.plan);
            let queued = self.queue.peek().map(|Reverse((at, _))| *at);
            match planned.into_iter().chain(queued).min() {
                Some(now) if now <= end => self.instant(now)?,
                _ => return Ok(()),
            }
        }
    }

    /// Everything that happens at one instant: first all that platforms learn, then what they decide,
    /// then what they do.
    fn instant(&mut self, now: Time) -> Result<(), NoConvergence> {
        let mut deciding = BTreeSet::new();
        let mut acting = BTreeSet::new();
        let mut hearing = BTreeSet::new();
        let all = 0..self.world.scenario.platforms.count;
        if self.known.advance(self.plan, now) {
            self.learn();
            deciding.extend(all.clone());
        }

        while let Some(Reverse((at, event))) = self.queue.peek().copied()
            && at <= now
        {
            self.queue.pop();
            match event {
                Event::Arrives(index) => {
                    let whose = self.arrive(index);
                    hearing.extend(
                        self.eyes.followers[whose as usize]
                            .iter()
                            .filter(|p| **p != whose),
                    );
                }
                Event::Turns(platform) => {
                    deciding.insert(platform);
                }
                Event::Ends => deciding.extend(all.clone()),
                Event::Acts(platform) | Event::Own(platform) => {
                    acting.insert(platform);
                }
            }
        }

        if !deciding.is_empty() || !hearing.is_empty() {
            let crowd = Crowd::at(self.world, &self.evidence, now);
            self.crossed(&crowd, now, &hearing, &mut deciding);
            acting.extend(self.decide(now, &deciding));
        }

        for platform in acting {
            self.act(platform, now)?;
        }
        Ok(())
    }

    /// Tells what each platform did, once all is played.
    fn told(self) -> Stories {
        let mut stories = Stories::nothing();
        let mut alike: BTreeMap<Vec<Change>, (u32, usize)> = BTreeMap::new();
        for (platform, seat) in (0u32..).zip(self.seats) {
            alike.entry(seat.decided).or_insert((platform, 0)).1 += 1;
            let done = greater(&seat.put, &seat.own);
            if done.is_empty() {
                continue;
            }
            let its = self.locks.iter().filter(|(whose, _)| *whose == platform);
            let begun = its.map(|(_, begun)| *begun).collect();
            stories.platforms.push(Story {
                platform,
                done,
                begun,
            });
        }
        stories.decisions = alike
            .into_iter()
            .map(|(changes, (first, count))| (first, count, changes))
            .collect();
        stories.decisions.sort_by_key(|(first, ..)| *first);
        stories
    }
}

impl Seat {
    fn new(seed: u64, borrower: u32, platform: u32) -> Self {
        Self {
            enforcement: Enforcement::new(seed, borrower, platform),
            decided: Vec::new(),
            tipped: Vec::new(),
            ground: Vec::new(),
            put: Vec::new(),
            put_by: 0,
            own: Vec::new(),
            lock: None,
            receipted: (Time::MIN, Measure::None),
            met: Vec::new(),
            settles: Time::MIN,
            dice: dice(seed, Stream::Receipts, borrower.into(), platform.into()),
        }
    }
}

#[cfg(test)]
mod tests;
