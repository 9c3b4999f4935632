//! What goes wrong in a run, and when: drawn from the seed before the run begins.

use std::collections::BTreeSet;
use std::fmt;
use std::time::Duration;

use interlock_trials::dice::Dice;

/// How many members there are.
pub(crate) const MEMBERS: usize = 5;
/// Nothing goes wrong before this.
const CALM: Duration = Duration::from_secs(1);
/// For how long things go wrong, in milliseconds.
const WRONG_MS: u64 = 24_000;
/// From then on nothing goes wrong any more.
pub(crate) const OVER: Duration = Duration::from_millis(1_000 + WRONG_MS);
/// Longer than an application is kept.
pub(crate) const AGEING: Duration = Duration::from_hours(100 * 24);
/// How long something stays wrong at most.
const LONGEST_MS: u64 = 12_000;

/// Something that is wrong for a while. Members go by their numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fault {
    /// What two members say to each other is lost.
    Cut(usize, usize),
    /// What one member says to another is lost, not what it hears.
    Deaf(usize, usize),
    /// What two members say to each other is held up, and comes late.
    Held(usize, usize),
    /// Now and then what two members say to each other is lost.
    Lossy(usize, usize),
    /// A member is cut off from all others.
    Alone(usize),
    /// A member's node is down; its connections end.
    Down(usize),
    /// A member's machine is without power: nobody is told that its connections are gone.
    Dark(usize),
    /// A member reads slowly.
    Slow(usize),
    /// A member's backend starts no writes.
    Idle(usize),
    /// A member's node is down, and comes back without its files.
    Reinstalled(usize),
    /// A member's node is down, and a backup of its store is made.
    BackedUp(usize),
    /// A member's node is down, and comes back from that backup.
    Restored(usize),
    /// All clocks are set ahead by [`AGEING`], so that the applications so far are destroyed.
    Ageing,
}

/// When a fault begins or ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Turn {
    pub(crate) at: Duration,
    pub(crate) fault: Fault,
    pub(crate) begins: bool,
}

/// A fault, and how long it lasts.
#[derive(Clone, Copy)]
struct Spell(Fault, Duration, Duration);

/// All turns of a run, in order. Everything has ended by [`OVER`].
pub(crate) fn turns(dice: &mut Dice) -> Vec<Turn> {
    let mut spells: Vec<Spell> = Vec::new();
    for _ in 0..4 + dice.below(9) {
        let fault = any(dice);
        let from = CALM + Duration::from_millis(dice.below(WRONG_MS));
        let to = (from + Duration::from_millis(100 + dice.below(LONGEST_MS))).min(OVER);
        // The network keeps one state for each pair, and a node is down or it is not.
        let meets = |other: &Spell| from <= other.2 && other.1 <= to && fault.touches(other.0);
        if !spells.iter().any(meets) {
            spells.push(Spell(fault, from, to));
        }
    }
    in_order(spells)
}

/// A member is reinstalled while the only one that has its last records is down.
pub(crate) fn reinstallation(dice: &mut Dice) -> Vec<Turn> {
    let first = usize::try_from(dice.below(MEMBERS as u64)).expect("a small number");
    let member = |offset| (first + offset) % MEMBERS;
    let spell = |fault, from, to| Spell(fault, Duration::from_secs(from), Duration::from_secs(to));
    let mut spells = vec![
        // A record that no other member has would be lost with the files.
        spell(Fault::Idle(first), 8, 11),
        spell(Fault::Reinstalled(first), 10, 11),
        spell(Fault::Down(member(1)), 10, 20),
    ];
    spells.extend((2..MEMBERS).map(|offset| spell(Fault::Down(member(offset)), 5, 11)));
    in_order(spells)
}

/// One member joins when the first applications have aged out, and another is restored from a backup.
pub(crate) fn recovery(dice: &mut Dice) -> Vec<Turn> {
    let first = usize::try_from(dice.below(MEMBERS as u64)).expect("a small number");
    let member = |offset| (first + offset) % MEMBERS;
    let spell = |fault, from, to| Spell(fault, Duration::from_secs(from), Duration::from_secs(to));
    let mut spells = vec![
        spell(Fault::Down(first), 0, 14 + dice.below(8)),
        spell(Fault::Ageing, 8, 9),
        spell(Fault::BackedUp(member(1)), 17, 18),
        spell(Fault::Restored(member(1)), 22, 23),
    ];
    for offset in 1..MEMBERS {
        // No write may be in doubt then: its idempotency key would expire, or be lost with the store.
        spells.push(spell(
            Fault::Idle(member(offset)),
            5,
            if offset == 1 { 24 } else { 9 },
        ));
        spells.push(spell(Fault::Down(member(offset)), 7, 9));
    }
    in_order(spells)
}

fn in_order(spells: Vec<Spell>) -> Vec<Turn> {
    let turns: BTreeSet<Turn> = spells
        .into_iter()
        .flat_map(|Spell(fault, from, to)| {
            [
                Turn {
                    at: from,
                    fault,
                    begins: true,
                },
                Turn {
                    at: to,
                    fault,
                    begins: false,
                },
            ]
        })
        .collect();
    turns.into_iter().collect()
}

fn any(dice: &mut Dice) -> Fault {
    let members = u64::try_from(MEMBERS).expect("few");
    let mut below = |end| usize::try_from(dice.below(end)).expect("few");
    let one = below(members);
    let other = (one + 1 + below(members - 1)) % MEMBERS;
    match below(10) {
        0 | 1 => Fault::Cut(one, other),
        2 => Fault::Deaf(one, other),
        3 => Fault::Held(one, other),
        4 => Fault::Lossy(one, other),
        5 => Fault::Alone(one),
        6 | 7 => Fault::Down(one),
        8 => Fault::Dark(one),
        _ => Fault::Slow(one),
    }
}

impl Fault {
    /// The pairs of members between which something is wrong.
    pub(crate) fn pairs(self) -> Vec<(usize, usize)> {
        match self {
            Self::Cut(one, other)
            | Self::Deaf(one, other)
            | Self::Held(one, other)
            | Self::Lossy(one, other) => vec![(one, other)],
            Self::Alone(one) | Self::Dark(one) => (0..MEMBERS)
                .filter(|other| *other != one)
                .map(|other| (one, other))
                .collect(),
            _ => Vec::new(),
        }
    }

    const fn is_down(self) -> Option<usize> {
        match self {
            Self::Down(one) | Self::Dark(one) => Some(one),
            _ => None,
        }
    }

    fn touches(self, other: Self) -> bool {
        let same = |(a, b): (usize, usize), (c, d)| (a, b) == (c, d) || (a, b) == (d, c);
        self == other
            || self.is_down().is_some() && self.is_down() == other.is_down()
            || self
                .pairs()
                .iter()
                .any(|a| other.pairs().iter().any(|b| same(*a, *b)))
    }
}

impl fmt::Display for Turn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let what = if self.begins { "begins" } else { "ends" };
        write!(f, "{:>6} ms {:?} {what}", self.at.as_millis(), self.fault)
    }
}
