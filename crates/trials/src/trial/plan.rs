//! What goes wrong in a trial: a list of faults, each with its time. It is data, so that it can be
//! shown and shortened.

use std::fmt;

use interlock_record::MemberId;

use super::TrialShape;
use super::shape::ConsortiumKind;
use crate::dice::Dice;
use crate::network::{CrashPoint, Faults, Memory, Omission};

/// What goes wrong in a trial, in order of time.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Plan {
    /// The faults.
    pub faults: Vec<Fault>,
}

/// Something that goes wrong for a while.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fault {
    /// When it begins, ms from the start.
    pub at_ms: u64,
    /// When it is over.
    pub until_ms: u64,
    /// What it is.
    pub kind: FaultKind,
}

/// What goes wrong.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FaultKind {
    /// These members are cut off from the others.
    Partition(Vec<MemberId>),
    /// A node is down; it crashes at once, or in its next commit.
    Crash(MemberId, Option<CrashPoint>),
    /// A disk needs so many milliseconds for a commit.
    SlowDisk(MemberId, u32),
    /// Frames are delayed, lost, doubled or reordered.
    BadNetwork(Faults),
    /// A clock is so many milliseconds ahead; behind where it is negative.
    Clock(MemberId, i64),
    /// A copy of a node's store is made at the beginning, and the node restored from it at the end.
    Restore(MemberId, Memory),
    /// The same with a backup, which has no applications and loans.
    RestoreBackup(MemberId, Memory),
    /// A node does not run from the start of the trial.
    LateJoin(MemberId),
    /// A hostile member attacks.
    Attack(MemberId, Attack),
    /// These members are cut off, and a hostile one, which reaches everybody, signs one record for them
    /// and another in its place for the rest.
    Split(MemberId, Vec<MemberId>),
}

/// An attack of a hostile member.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Attack {
    /// It signs another record in the place of its last one, and shows it to some.
    Equivocates,
    /// It withholds records, until the fault is over.
    Withholds(Omission),
    /// It signs many records in a moment.
    Floods,
    /// It signs records of the future: a few minutes, or years.
    SignsAhead,
    /// It signs records of a past in which it was silent.
    SignsBehind,
    /// It sends what nobody signed, and what it has signed in another's name.
    Forges,
    /// It sends old records again, its own and others'.
    Replays,
    /// It leaves records out, and sends them later.
    LeavesGaps,
    /// It sends some peers its record with the content, and others without.
    TellsHalf,
    /// It announces records that nobody has.
    Lies,
    /// It signs the same record in two ways, and shows some the one and others the other.
    SignsTwice,
}

impl Attack {
    const ALL: [Self; 14] = [
        Self::Equivocates,
        Self::Withholds(Omission::RelaysNothing),
        Self::Withholds(Omission::DeliversNothing),
        Self::Floods,
        Self::SignsAhead,
        Self::SignsAhead,
        Self::SignsBehind,
        Self::Forges,
        Self::Replays,
        Self::LeavesGaps,
        Self::TellsHalf,
        Self::Lies,
        Self::Withholds(Omission::Strips),
        Self::SignsTwice,
    ];
}

impl Plan {
    /// The faults of a seed.
    pub(super) fn draw(shape: &TrialShape, seed: u64) -> Self {
        let (kind, hostile) = Roles::draw(shape, seed);
        let mut dice = Dice::new(seed ^ 0x506c_616e);
        let mut faults = Vec::new();
        for _ in 0..shape.faults {
            let fault = draw_fault(shape, &hostile, &mut dice);
            if let FaultKind::Restore(member, Memory::Kept) = fault.kind
                && dice.permille(400)
            {
                faults.extend(sole_witness_down(member, &fault, shape, &mut dice));
            }
            faults.push(fault);
        }
        add_recoveries(&mut faults, shape, &hostile, seed);
        add_absences(&mut faults, shape);
        faults.sort_by_key(|fault| fault.at_ms);
        debug_assert!(kind.hostile < kind.witnesses);
        Self { faults }
    }
}

/// Which members of a trial are hostile.
pub(super) struct Roles;

impl Roles {
    /// The kind of consortium, and its hostile members.
    pub(super) fn draw(shape: &TrialShape, seed: u64) -> (ConsortiumKind, Vec<MemberId>) {
        let mut dice = Dice::new(seed ^ 0x4361_7374);
        let mut kind = ConsortiumKind::draw(&mut dice);
        // In a small consortium enough honest ones must be left for a quorum.
        kind.hostile = kind.hostile.min(shape.members / kind.group / 4);
        let groups = u64::from(shape.members.div_ceil(kind.group));
        let mut hostile = Vec::new();
        while hostile.len() < kind.hostile as usize {
            let group = u32::try_from(dice.below(groups)).unwrap_or(0);
            let member = crate::consortium::member(group * kind.group);
            if !hostile.contains(&member) {
                hostile.push(member);
            }
        }
        (kind, hostile)
    }
}

/// Turns half of the restores into restores of backups, and has a member join late in half of the trials.
fn add_recoveries(faults: &mut Vec<Fault>, shape: &TrialShape, hostile: &[MemberId], seed: u64) {
    let mut dice = Dice::new(seed ^ 0x4a6f_696e);
    for fault in faults.iter_mut() {
        if let FaultKind::Restore(member, memory) = fault.kind
            && dice.permille(500)
        {
            fault.kind = FaultKind::RestoreBackup(member, memory);
        }
    }
    let member =
        crate::consortium::member(u32::try_from(dice.below(shape.members.into())).unwrap_or(0));
    if shape.faults > 0 && dice.permille(500) && !hostile.contains(&member) {
        let until_ms = dice.below(shape.busy_ms());
        faults.push(Fault {
            at_ms: 0,
            until_ms,
            kind: FaultKind::LateJoin(member),
        });
    }
}

/// Divides the trial into equal turns, in each of which other members are offline.
fn add_absences(faults: &mut Vec<Fault>, shape: &TrialShape) {
    let turns = shape.members.checked_div(shape.absent).unwrap_or(0);
    let start_ms = |turn: u32| shape.busy_ms() * u64::from(turn) / u64::from(turns);
    for number in 0..turns * shape.absent {
        let turn = number / shape.absent;
        let kind = FaultKind::Crash(crate::consortium::member(number), None);
        faults.push(Fault {
            at_ms: start_ms(turn),
            until_ms: start_ms(turn + 1),
            kind,
        });
    }
}

/// While its store is still to be restored, a node is cut off with one other, which is down when that
/// happens: nobody who could be asked knows what it has signed since the copy was made.
fn sole_witness_down(
    member: MemberId,
    restored: &Fault,
    shape: &TrialShape,
    dice: &mut Dice,
) -> [Fault; 2] {
    let witness = loop {
        let number = u32::try_from(dice.below(u64::from(shape.members))).unwrap_or(0);
        let witness = crate::consortium::member(number);
        if witness != member {
            break witness;
        }
    };
    let Fault {
        at_ms, until_ms, ..
    } = *restored;
    let back_ms = (until_ms + 60_000).min(shape.busy_ms());
    [
        Fault {
            at_ms,
            until_ms,
            kind: FaultKind::Partition(vec![member, witness]),
        },
        Fault {
            at_ms: until_ms.saturating_sub(1),
            until_ms: back_ms,
            kind: FaultKind::Crash(witness, None),
        },
    ]
}

fn draw_fault(shape: &TrialShape, hostile: &[MemberId], dice: &mut Dice) -> Fault {
    let busy = shape.busy_ms();
    let at_ms = dice.below(busy);
    let longest = dice.weighted(&[(60_000, 7), (600_000, 3)]);
    let lasts = 1_000 + dice.below(longest);
    let until_ms = (at_ms + lasts).min(busy);
    let mut member = || {
        let number = dice.below(u64::from(shape.members));
        crate::consortium::member(u32::try_from(number).unwrap_or(0))
    };
    let [one, two, three] = [member(), member(), member()];

    let kind = match dice.below(if hostile.is_empty() { 13 } else { 18 }) {
        0 | 1 => {
            let mut cut = vec![one, two, three];
            cut.sort_unstable();
            cut.dedup();
            cut.truncate(1 + usize::try_from(dice.below(3)).unwrap_or(0));
            FaultKind::Partition(cut)
        }
        2 => {
            let half = (0..shape.members).filter(|_| dice.permille(500));
            FaultKind::Partition(half.map(crate::consortium::member).collect())
        }
        3..=5 => {
            let points = [
                (None, 1),
                (Some(CrashPoint::BeforeCommit), 2),
                (Some(CrashPoint::AfterCommit), 2),
            ];
            FaultKind::Crash(one, dice.weighted(&points))
        }
        6 => FaultKind::SlowDisk(one, 20 + u32::try_from(dice.below(3_000)).unwrap_or(0)),
        7..=9 => FaultKind::BadNetwork(bad_network(dice)),
        10 => {
            let ahead = i64::try_from(dice.below(120_000)).unwrap_or(0) - 60_000;
            FaultKind::Clock(one, ahead)
        }
        11 | 12 => FaultKind::Restore(one, dice.weighted(&[(Memory::Kept, 2), (Memory::Lost, 1)])),
        _ => {
            let who = hostile[usize::try_from(dice.below(hostile.len() as u64)).unwrap_or(0)];
            if dice.permille(150) {
                // Long enough for most to say what they have seen.
                let until_ms = until_ms.max(at_ms + 150_000).min(busy);
                // Where each half has another record, neither will ever be final.
                let half = dice.permille(500);
                let members = (0..shape.members).map(crate::consortium::member);
                let cut = members.filter(|member| {
                    *member != who
                        && if half {
                            dice.permille(500)
                        } else {
                            [one, two].contains(member)
                        }
                });
                let cut = cut.collect();
                return Fault {
                    at_ms,
                    until_ms,
                    kind: FaultKind::Split(who, cut),
                };
            }
            let what = usize::try_from(dice.below(Attack::ALL.len() as u64)).unwrap_or(0);
            FaultKind::Attack(who, Attack::ALL[what])
        }
    };

    Fault {
        at_ms,
        until_ms,
        kind,
    }
}

fn bad_network(dice: &mut Dice) -> Faults {
    match dice.below(5) {
        0 => Faults {
            most_delay_ms: 900,
            ..Faults::NONE
        },
        1 => Faults {
            stalled_permille: 20,
            stalled_ms: 30_000,
            ..Faults::NONE
        },
        2 => Faults {
            lost_permille: 200,
            broken_pulls_permille: 300,
            ..Faults::NONE
        },
        3 => Faults {
            twice_permille: 300,
            overtaking_permille: 300,
            ..Faults::NONE
        },
        _ => Faults::ROUGH,
    }
}

impl fmt::Display for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.faults
            .iter()
            .try_for_each(|fault| writeln!(f, "{fault}"))
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let clock = |ms: u64| {
            let secs = ms / 1_000;
            let ms = ms % 1_000;
            format!(
                "{:02}:{:02}:{:02}.{ms:03}",
                secs / 3_600,
                secs / 60 % 60,
                secs % 60
            )
        };
        write!(
            f,
            "{} to {}: {}",
            clock(self.at_ms),
            clock(self.until_ms),
            self.kind
        )
    }
}

impl fmt::Display for FaultKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = |members: &[MemberId]| {
            members
                .iter()
                .map(MemberId::as_str)
                .collect::<Vec<_>>()
                .join(", ")
        };
        match self {
            Self::Partition(members) => write!(f, "cut off from the others: {}", names(members)),
            Self::Split(member, cut) => write!(
                f,
                "cut off from the others: {}; {member}, hostile, signs a record for them and another in its place for the rest",
                names(cut)
            ),
            Self::Crash(member, None) => write!(f, "{member} is down"),
            Self::Crash(member, Some(CrashPoint::BeforeCommit)) => {
                write!(f, "{member} dies before its next commit, and is down")
            }
            Self::Crash(member, Some(CrashPoint::AfterCommit)) => {
                write!(
                    f,
                    "{member} dies after its next commit, before anybody hears of it"
                )
            }
            Self::SlowDisk(member, ms) => write!(f, "the disk of {member} needs {ms} ms a commit"),
            Self::BadNetwork(faults) => write!(f, "{faults}"),
            Self::Clock(member, ms) => write!(f, "the clock of {member} is {ms} ms ahead"),
            Self::LateJoin(member) => write!(f, "{member} has not joined yet"),
            Self::Restore(member, memory) | Self::RestoreBackup(member, memory) => {
                let source = if matches!(self, Self::Restore(..)) {
                    "copy"
                } else {
                    "backup"
                };
                let signed = match memory {
                    Memory::Kept => "knows what it signed last",
                    Memory::Lost => "has forgotten what it signed last",
                };
                write!(
                    f,
                    "{member} is restored at the end from a {source} of the beginning, and {signed}"
                )
            }
            Self::Attack(member, attack) => {
                write!(f, "{member}, hostile, {}", attack.description())
            }
        }
    }
}

impl Attack {
    const fn description(self) -> &'static str {
        match self {
            Self::Equivocates => "signs two records in one place",
            Self::Withholds(Omission::RelaysNothing) => "relays nothing",
            Self::Withholds(Omission::DeliversNothing) => "delivers nothing of what it tells",
            Self::Withholds(Omission::Hides(_)) => "hides a feed",
            Self::Withholds(Omission::Strips) => "hands on records without what they say",
            Self::Floods => "floods the others with records",
            Self::SignsAhead => "signs records of the future",
            Self::SignsBehind => "signs records of a past in which it was silent",
            Self::Forges => "forges records",
            Self::Replays => "sends old records again",
            Self::LeavesGaps => "leaves records out, and sends them later",
            Self::TellsHalf => "shows only some what its record says",
            Self::Lies => "tells of records that nobody has",
            Self::SignsTwice => "signs the same record in two ways",
        }
    }
}

impl fmt::Display for Faults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            least_delay_ms,
            most_delay_ms,
            stalled_permille,
            stalled_ms,
            ..
        } = self;
        write!(f, "frames take {least_delay_ms} to {most_delay_ms} ms")?;
        if *stalled_permille > 0 {
            write!(f, ", {stalled_permille} in 1000 up to {stalled_ms}")?;
        }
        for (permille, what) in [
            (self.lost_permille, "are lost"),
            (self.twice_permille, "come twice"),
            (self.overtaking_permille, "overtake others"),
        ] {
            if permille > 0 {
                write!(f, "; {permille} in 1000 {what}")?;
            }
        }
        if self.broken_pulls_permille > 0 {
            write!(
                f,
                "; {} in 1000 pulls break off",
                self.broken_pulls_permille
            )?;
        }
        Ok(())
    }
}
