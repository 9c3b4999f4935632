//! What a run came to: counts, lags and locks over time, added up over borrowers in their order.

use interlock_record::{Measure, Span, Statement, Time};
use itertools::Itertools as _;

use super::circle::Fate;
use super::circle_tally::CircleTally;
use super::enforcement::Change;
use super::gain::{GainTally, paid, refused_by_issuers};
use super::harm::Harm;
use super::loan_tally::LoanTally;
use super::plan::{Act, Plan};
use super::scenario::Scenario;
use super::stories::{Stories, Story, gravest};
use super::world::World;

/// Micros of a day.
pub(super) const DAY_MICROS: i64 = 86_400_000_000;
/// The least span of time.
pub(super) const ONE_MICRO: Span = match Span::from_micros(1) {
    Some(span) => span,
    None => Span::ZERO,
};
/// How many measures there are, `NONE` included.
const MEASURES: usize = Measure::ALL.len();

macro_rules! tally {
    ($($(#[$doc:meta])* $name:ident),+ $(,)?) => {
        /// What a run came to.
        #[derive(Debug, Clone, Default, PartialEq, Eq)]
        pub struct Tally {
            $($(#[$doc])* pub $name: u64,)+
            /// Borrowers by the gravest measure that any platform put in force.
            pub gravest: [u64; MEASURES],
            /// Time of all locks in force that were not deserved, platform by platform, in µs.
            pub wrongful_micros: u128,
            /// The same, each borrower counted once however many platforms locked it.
            pub wrongful_person_micros: u128,
            /// Of each borrower that was flagged by mistake: the greatest share of platforms that
            /// locked it at once without its deserving it, in a million.
            pub shares_ppm: Vec<u64>,
            /// Where receipts count: how many locks so many others stood before, on the way from
            /// first-hand evidence.
            pub generations: Vec<u64>,
            /// From the first flag until a deserved lock was collective, in µs.
            pub collective_true: Vec<u64>,
            /// From the first flag until a lock that was not deserved was collective, in µs.
            pub collective_wrongful: Vec<u64>,
            /// From when the last mistaken flag was taken back until no platform had a lock that was
            /// not deserved, in µs.
            pub reopened: Vec<u64>,
            /// Deserved locks in force at the end of each day, less those of the day before.
            pub daily_true: Vec<i64>,
            /// Locks in force that were not deserved at the end of each day, less those of the day before.
            pub daily_wrongful: Vec<i64>,
            /// What came of people's applications, where the scenario has applicants.
            pub loans: LoanTally,
            /// Who was affected at other platforms, and how.
            pub harm: Harm,
            /// The losses that measures prevented, and what they cost good borrowers.
            pub gain: GainTally,
            /// The arrears that measures caused, and what those led to.
            pub circle: CircleTally,
        }

        impl Tally {
            /// Adds what other borrowers came to; they come after those that are in here.
            pub(super) fn add(&mut self, other: Self) {
                $(self.$name += other.$name;)+
                for (sum, more) in self.gravest.iter_mut().zip(other.gravest) {
                    *sum += more;
                }
                self.wrongful_micros += other.wrongful_micros;
                self.wrongful_person_micros += other.wrongful_person_micros;
                self.shares_ppm.extend(other.shares_ppm);
                add_up(&mut self.generations, other.generations);
                self.collective_true.extend(other.collective_true);
                self.collective_wrongful.extend(other.collective_wrongful);
                self.reopened.extend(other.reopened);
                add_up(&mut self.daily_true, other.daily_true);
                add_up(&mut self.daily_wrongful, other.daily_wrongful);
                self.loans.add(other.loans);
                self.harm.add(other.harm);
                self.gain.add(other.gain);
                self.circle.add(other.circle);
            }
        }
    };
}

tally! {
    /// Borrowers that anybody flagged.
    persons_flagged,
    /// Borrowers that anybody flagged by mistake.
    persons_flagged_mistaken,
    /// Flags.
    flags,
    /// Flags that said more than the borrower deserved.
    flags_mistaken,
    /// Flags that repeated others and said so.
    flags_derived,
    /// Flags that the breaker held.
    flags_held,
    /// Mistaken flags that their platform took back.
    flags_taken_back,
    /// Objections.
    disputes,
    /// Times that a platform locked a borrower that deserved it.
    locks_true,
    /// Times that a platform locked a borrower that did not deserve it.
    locks_wrongful,
    /// Of those, the ones by platforms that had flagged the borrower themselves, on that ground.
    locks_wrongful_own,
    /// Locks that another's lock brought about through its receipt.
    locks_triggered,
    /// Borrowers that were locked and deserved it.
    persons_locked_true,
    /// Borrowers that were locked and did not deserve it then.
    persons_locked_wrongful,
    /// Of those, the ones that a platform locked so that had not flagged them itself.
    persons_locked_elsewhere,
    /// Borrowers that deserved a lock, and had it still when they did not any more.
    persons_lock_outlived,
    /// Borrowers whose wrongful lock was still there at the end, though every mistaken flag had been
    /// taken back.
    persons_still_locked,
    /// Times that borrowers tried to draw money that would be lost.
    draws,
    /// What they tried to draw.
    amount_tried,
    /// What they could not draw, because of the platform's measure.
    amount_contained,
}

/// A time in which a platform had a lock in force.
#[derive(Debug, Clone, Copy)]
struct Piece {
    /// When the whole lock began.
    began: Time,
    from: Time,
    until: Time,
    is_deserved: bool,
}

impl Tally {
    /// What one borrower came to.
    pub(super) fn of(world: &World<'_>, fate: Fate) -> Self {
        let scenario = world.scenario;
        let plan = &fate.plan;
        let stories = &fate.stories;
        let mut tally = Self {
            gain: GainTally::of(world, plan, stories, &fate.loans),
            loans: fate.loans,
            circle: fate.circle,
            ..Self::default()
        };
        let days = usize::try_from(scenario.horizon.micros() / DAY_MICROS).unwrap_or(0) + 2;
        tally.statements(plan);

        let mut worst = stories.others;
        let mut wrongful = Vec::new();
        let mut locked = Vec::new();
        for story in &stories.platforms {
            worst = worst.max(gravest(&story.done));
            for piece in pieces(scenario, plan, story) {
                tally.daily(scenario, &piece, days);
                if !piece.is_deserved {
                    let lasted = u128::from(micros(piece.from, piece.until));
                    let deserved_before = plan.deserves(piece.from.minus(ONE_MICRO));
                    if deserved_before >= scenario.watch {
                        tally.persons_lock_outlived = 1;
                    }
                    tally.wrongful_micros += lasted;
                    if !has_flagged(plan, story.platform, piece.from) {
                        tally.harm.wrongful_micros += lasted;
                        if plan.deserves(piece.began) >= scenario.watch {
                            tally.harm.outlasting_micros += lasted;
                        }
                    }
                    wrongful.push((piece.from, piece.until));
                }
            }
            tally.onsets(scenario, plan, story, &mut locked);
        }

        tally.gravest[usize::from(worst.number())] += 1;
        tally.persons(scenario, plan, &wrongful);
        tally.collective(scenario, plan, &locked);
        tally.money(world, plan, stories);
        tally.harm = Harm::of(scenario, plan, stories, &tally);
        tally
    }

    fn statements(&mut self, plan: &Plan) {
        for (act, truth) in plan.flags() {
            let mistaken = truth.is_mistaken;
            let derived = matches!(&act.placed.statement, Statement::Flag(flag) if !flag.derived_from.is_empty());
            self.flags += 1;
            self.flags_mistaken += u64::from(mistaken);
            self.flags_derived += u64::from(derived);
            self.flags_held += u64::from(act.placed.held);
            self.flags_taken_back += u64::from(mistaken && truth.taken_back.is_some());
            self.persons_flagged = 1;
            self.persons_flagged_mistaken |= u64::from(mistaken);
        }
        let is_dispute = |act: &&Act| matches!(act.placed.statement, Statement::Dispute(_));
        self.disputes = plan.acts.iter().filter(is_dispute).count() as u64;
    }

    /// Counts the times that a platform locked the borrower.
    fn onsets(
        &mut self,
        scenario: &Scenario,
        plan: &Plan,
        story: &Story,
        locked: &mut Vec<(Time, Time)>,
    ) {
        for (from, until) in spans(&story.done, scenario) {
            locked.push((from, until));
            if let Some(begun) = story.begun_at(from) {
                let generation = begun.generation as usize;
                let so_far = self.generations.len().max(generation + 1);
                self.generations.resize(so_far, 0);
                self.generations[generation] += 1;
                self.locks_triggered += u64::from(generation > 0);
            }
            if plan.deserves(from) >= scenario.watch {
                self.locks_true += 1;
                self.persons_locked_true = 1;
            } else {
                let own = u64::from(has_flagged(plan, story.platform, from));
                self.locks_wrongful += 1;
                self.locks_wrongful_own += own;
                self.persons_locked_wrongful = 1;
                self.persons_locked_elsewhere |= 1 - own;
            }
        }
    }

    /// How far wrongful locks went, and how long.
    fn persons(&mut self, scenario: &Scenario, plan: &Plan, wrongful: &[(Time, Time)]) {
        let mut peak = 0;
        for ((since, count), (until, _)) in concurrent(wrongful).tuple_windows() {
            if count > 0 {
                self.wrongful_person_micros += u128::from(micros(since, until));
            }
            peak = peak.max(count);
        }

        if self.persons_flagged_mistaken > 0 {
            let count = u64::from(scenario.platforms.count);
            self.shares_ppm.push(peak * 1_000_000 / count);
        }
        if !wrongful.is_empty() {
            self.reopening(scenario, plan, wrongful);
        }
    }

    /// How long it took until everything was open again.
    fn reopening(&mut self, scenario: &Scenario, plan: &Plan, wrongful: &[(Time, Time)]) {
        let Some(last) = plan.retracted_at() else {
            return;
        };
        // Locks that had opened by themselves before, or came after, say nothing.
        let then = wrongful
            .iter()
            .filter(|(from, until)| *from <= last && last <= *until);
        let Some(open) = then.map(|(_, until)| *until).max() else {
            return;
        };
        if last > scenario.end() {
            return;
        }
        if open >= scenario.end() {
            self.persons_still_locked = 1;
        } else {
            self.reopened.push(micros(last, open));
        }
    }

    /// When so many platforms had locked the borrower at once that the lock was collective.
    fn collective(&mut self, scenario: &Scenario, plan: &Plan, locked: &[(Time, Time)]) {
        let count = u64::from(scenario.platforms.count);
        let needed = (count * scenario.collective_permille).div_ceil(1_000);
        if (locked.len() as u64) < needed {
            return;
        }
        let Some((at, _)) = concurrent(locked).find(|(_, count)| *count >= needed) else {
            return;
        };

        let first = plan.flags().map(|(act, _)| act.placed.position.time).min();
        let lag = micros(first.unwrap_or(at), at);
        if plan.deserves(at) >= scenario.watch {
            self.collective_true.push(lag);
        } else {
            self.collective_wrongful.push(lag);
        }
    }

    fn money(&mut self, world: &World<'_>, plan: &Plan, stories: &Stories) {
        let alone = self.loans.alone.lent;
        let together = self.loans.together.lent;
        self.amount_tried += alone;
        self.amount_contained += alone.saturating_sub(together);
        let own = if world.scenario.effects.is_some() {
            refused_by_issuers(plan)
        } else {
            0
        };
        self.harm.amount_contained += alone.saturating_sub(together + own);
        for draw in &plan.draws {
            self.draws += 1;
            self.amount_tried += draw.amount;
            let stopped = draw.amount - paid(world, plan, stories, draw);
            self.amount_contained += stopped;
            if !has_flagged(plan, draw.platform, draw.at) {
                self.harm.amount_contained += stopped;
            }
        }
    }

    /// Counts a lock in the days at whose end it is in force.
    fn daily(&mut self, scenario: &Scenario, piece: &Piece, days: usize) {
        let daily = if piece.is_deserved {
            &mut self.daily_true
        } else {
            &mut self.daily_wrongful
        };
        if daily.is_empty() {
            daily.resize(days, 0);
        }
        let day = |at: Time| {
            let day = at.since(scenario.start).micros() / DAY_MICROS;
            usize::try_from(day).unwrap_or(0).min(days - 1)
        };
        daily[day(piece.from)] += 1;
        daily[day(piece.until)] -= 1;
    }
}

/// The locks of a platform: from, and until, exclusive, at most until the end.
pub(super) fn spans(done: &[Change], scenario: &Scenario) -> Vec<(Time, Time)> {
    let end = scenario.end();
    let mut spans = Vec::new();
    let mut since = None;
    for change in done.iter().filter(|change| change.at < end) {
        match (since, change.measure >= scenario.watch) {
            (None, true) => since = Some(change.at),
            (Some(from), false) => {
                spans.push((from, change.at));
                since = None;
            }
            _ => {}
        }
    }
    spans.extend(since.map(|from| (from, end)));
    spans
}

/// The locks of a platform, cut where it changes whether the borrower deserves one.
fn pieces(scenario: &Scenario, plan: &Plan, story: &Story) -> Vec<Piece> {
    let mut pieces = Vec::new();
    for (from, until) in spans(&story.done, scenario) {
        let ends = plan
            .truths
            .iter()
            .flat_map(|truth| [truth.from, truth.until]);
        let cuts = ends
            .filter(|cut| (from..until).contains(cut))
            .chain([from, until]);
        for (begin, end) in cuts.sorted_unstable().dedup().tuple_windows() {
            pieces.push(Piece {
                began: from,
                from: begin,
                until: end,
                is_deserved: plan.deserves(begin) >= scenario.watch,
            });
        }
    }
    pieces
}

/// Whether the platform had flagged the borrower itself by then.
pub(super) fn has_flagged(plan: &Plan, platform: u32, at: Time) -> bool {
    plan.flags()
        .any(|(act, _)| act.platform == platform && act.placed.position.time <= at)
}

/// Each time at which one of these locks begins or ends, and how many are in force then.
fn concurrent(locks: &[(Time, Time)]) -> impl Iterator<Item = (Time, u64)> {
    let steps = locks
        .iter()
        .flat_map(|&(from, until)| [(from, 1), (until, -1)]);
    // At one instant what ends goes first.
    steps.sorted_unstable().scan(0_i64, |count, (at, step)| {
        *count += step;
        Some((at, u64::try_from(*count).unwrap_or(0)))
    })
}

/// The time between two instants, or zero if they are in the wrong order.
pub(super) fn micros(from: Time, until: Time) -> u64 {
    until.since(from).micros().unsigned_abs()
}

/// Adds a list to another, place by place.
fn add_up<T: Copy + Default + std::ops::AddAssign>(sum: &mut Vec<T>, more: Vec<T>) {
    if sum.len() < more.len() {
        sum.resize(more.len(), T::default());
    }
    for (sum, more) in sum.iter_mut().zip(more) {
        *sum += more;
    }
}
