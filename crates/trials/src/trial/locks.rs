//! Which locks there may be, and which there must be: counted from the records alone, without the
//! engine's arithmetic.
//!
//! The policy of a trial locks where so many groups have a grave flag on somebody. So at every instant
//! of a lock there are at least so many groups with a flag that was not taken back, not too old, not
//! somebody else's word, and not held; that includes one that is not hostile, since fewer are. And
//! where so many groups have a fresh grave flag to which nobody objects, there is a lock.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::{DecisionRow, LogRow, ScopeRow, StoredRow as _};
use interlock_engine::ledger::{Column, Ledger as _, MemoryLedger};
use interlock_record::{
    Flag, Measure, MemberId, Position, Reason, Severity, Span, Statement, StatementId, SubjectTag,
    Time,
};
use interlock_rules::charter::Charters;

use super::tally::{State, Tally};

#[cfg(test)]
mod tests;

/// How long a flag may live at most, as the policy of trials has it.
const fn max_life(reason: Reason) -> Span {
    Span::from_secs(if matches!(reason, Reason::Overdue) {
        2_400
    } else {
        2_100
    })
}

/// How long a measure is announced before it is in force, as the policy of trials has it.
const NOTICE: Span = Span::from_secs(2);

/// By so much clocks are apart at most when all is well, with a good margin.
const SOON: Span = Span::from_secs(5);

/// For so long a flag has all its points.
const FRESH: Span = Span::from_secs(1_200);

/// A flag, and what the others' statements make of it.
struct Raised {
    id: StatementId,
    by: Position,
    group: String,
    flag: Flag,
    /// When it is taken back, and whether by a recall.
    taken_back: Option<(Time, TakenBack)>,
    /// From when it counts, if it does at all.
    counts_from: Option<Time>,
    /// Somebody objects, or something got better.
    doubtful: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum TakenBack {
    Withdrawn,
    Recalled,
}

impl Raised {
    fn may_count(&self, at: Time) -> bool {
        self.flag.derived_from.is_empty()
            && self.counts_from.is_some_and(|from| from <= at)
            && self.taken_back.is_none_or(|(back, _)| at < back)
            && at < self.flag.observed_at.plus(max_life(self.flag.reason))
    }

    fn must_count(&self, at: Time) -> bool {
        self.may_count(at)
            && !self.doubtful
            && self.flag.severity >= Severity::High
            && at < self.flag.observed_at.plus(FRESH)
    }
}

/// Everything that was said, for the borrowers that it concerns.
struct FlagHistory {
    flags: BTreeMap<SubjectTag, Vec<Raised>>,
}

impl FlagHistory {
    fn read(ledger: &MemoryLedger, charters: &Charters, forked: &BTreeSet<MemberId>) -> Self {
        let rows = ledger.all(Column::Log);
        let mut flags: Vec<Raised> = Vec::new();
        let mut others: Vec<(Position, Statement)> = Vec::new();
        for (_, row) in rows.expect("memory does not fail") {
            let row = LogRow::decode(&row).expect("a row that was written");
            let record = row.verified().expect("a record that was written");
            let rules = charters.rules_at(record.header().time);
            for (index, id, said) in record.statements(rules) {
                let by = record.position(index);
                match said {
                    Ok(Statement::Flag(flag)) => flags.push(Raised {
                        id,
                        by,
                        group: group(charters, by.member),
                        flag,
                        taken_back: None,
                        counts_from: (!row.held).then_some(by.time),
                        doubtful: forked.contains(&by.member),
                    }),
                    Ok(other) => others.push((by, other)),
                    Err(_) => {}
                }
            }
        }

        let mut releases = BTreeMap::new();
        others.sort_by_key(|(by, _)| *by);
        for (by, statement) in &others {
            // What a forked feed says may be void: then it takes nothing back, and releases nothing. Its
            // member's own flags are doubtful already.
            let may_be_void = forked.contains(&by.member);
            if may_be_void && matches!(statement, Statement::Withdraw(_) | Statement::Recall(_)) {
                continue;
            }
            note(*by, statement, &mut flags, &mut releases, charters);
            if may_be_void && let Statement::Release(release) = statement {
                let place = (release.feed.member, release.feed.number, release.sequence);
                let held = flags.iter_mut().filter(|raised| {
                    (raised.by.member, raised.by.feed, raised.by.sequence) == place
                });
                held.for_each(|raised| raised.doubtful = true);
            }
        }

        let mut said = Self {
            flags: BTreeMap::new(),
        };
        for raised in flags {
            said.flags
                .entry(raised.flag.subject)
                .or_default()
                .push(raised);
        }
        said
    }
}

type Releases = BTreeMap<(MemberId, u32, u64), BTreeSet<String>>;

/// Notes what a statement makes of flags.
fn note(
    by: Position,
    statement: &Statement,
    flags: &mut [Raised],
    releases: &mut Releases,
    charters: &Charters,
) {
    let own = |raised: &Raised| raised.by.member == by.member;
    let earliest = |old: Option<(Time, TakenBack)>, how| match old {
        Some((time, how)) if time <= by.time => Some((time, how)),
        _ => Some((by.time, how)),
    };

    match statement {
        Statement::Withdraw(withdraw) => {
            let named = |raised: &&mut Raised| raised.id == withdraw.statement && own(raised);
            for raised in flags.iter_mut().filter(named) {
                raised.taken_back = earliest(raised.taken_back, TakenBack::Withdrawn);
            }
        }
        Statement::Recall(recall) => {
            let named = |raised: &&mut Raised| {
                own(raised) && raised.by < by && recall.rule_version == raised.flag.rule_version
            };
            for raised in flags.iter_mut().filter(named) {
                raised.taken_back = earliest(raised.taken_back, TakenBack::Recalled);
            }
        }
        Statement::Release(release) => {
            let issuer = group(charters, release.feed.member);
            let releaser = group(charters, by.member);
            let place = (release.feed.member, release.feed.number.0, release.sequence);
            let groups = releases.entry(place).or_default();
            let enough = usize::try_from(charters.newest().release_k).unwrap_or(usize::MAX);
            if releaser != issuer && groups.insert(releaser) && groups.len() == enough {
                let held = flags.iter_mut().filter(|raised| {
                    (raised.by.member, raised.by.feed.0, raised.by.sequence) == place
                });
                for raised in held {
                    raised
                        .counts_from
                        .get_or_insert(by.time.max(raised.by.time));
                }
            }
        }
        Statement::Dispute(_) | Statement::Resolve(_) => {
            let about = statement
                .target()
                .and_then(|id| flags.iter().find(|flag| flag.id == id));
            let Some(about) = about.map(|flag| (flag.by.member, flag.flag.subject)) else {
                return;
            };
            let disputed = |raised: &&mut Raised| (raised.by.member, raised.flag.subject) == about;
            flags
                .iter_mut()
                .filter(disputed)
                .for_each(|raised| raised.doubtful = true);
        }
        Statement::Cure(cure) => {
            let cured = |raised: &&mut Raised| own(raised) && raised.flag.subject == cure.subject;
            flags
                .iter_mut()
                .filter(cured)
                .for_each(|raised| raised.doubtful = true);
        }
        _ => {}
    }
}

fn group(charters: &Charters, member: MemberId) -> String {
    charters
        .newest()
        .group_of(member)
        .unwrap_or_default()
        .to_owned()
}

fn groups(flags: &[Raised], counts: impl Fn(&Raised) -> bool) -> BTreeSet<&str> {
    flags
        .iter()
        .filter(|raised| counts(raised))
        .map(|raised| raised.group.as_str())
        .collect()
}

/// A write that was tried again was done once: the case of a flag is the line of its backend.
fn said_once(flags: &[Raised], restored: &BTreeSet<MemberId>) -> Result<(), String> {
    let mut known = BTreeSet::new();
    for raised in flags
        .iter()
        .filter(|raised| !restored.contains(&raised.by.member))
    {
        if let Some(line) = &raised.flag.case_ref
            && !known.insert((raised.by.member, line))
        {
            return Err(format!("{} has said line {line} twice", raised.by.member));
        }
    }
    Ok(())
}

/// A measure is in force once it was announced, or a graver one, for as long as the notice takes.
fn in_force_after_notice(scope: &ScopeRow) -> Result<(), String> {
    for step in &scope.effective {
        let Some(at) = Time::from_micros(step.at) else {
            continue;
        };
        let start = at.minus(NOTICE);
        let meanwhile = scope.transitions.iter().filter(|step| {
            Time::from_micros(step.at).is_some_and(|changed| start < changed && changed <= at)
        });
        let least = meanwhile.map(|step| step.to).min().unwrap_or(u32::MAX);
        let least = least.min(u32::from(scope.announced(start).number()));
        if step.measure > least {
            return Err(format!(
                "is under measure {} at {at}, before its time",
                step.measure
            ));
        }
    }
    Ok(())
}

/// What comes into force when nothing but time passes is told as well.
fn told_in_time(scope: &ScopeRow, now: Time) -> Result<(), String> {
    let mut changes = scope
        .effective
        .iter()
        .filter_map(|step| Time::from_micros(step.at));
    let is_soon = |at: Time| now.minus(SOON) <= at && at <= now.plus(SOON);
    let in_force = u32::from(scope.in_force(now).number());
    if scope.journaled_measure != in_force && !changes.any(is_soon) {
        return Err(format!(
            "is under measure {in_force}, and {} was told last",
            scope.journaled_measure
        ));
    }
    Ok(())
}

/// What is known at the end of a trial beside a replica's ledger.
pub(super) struct Case<'a> {
    pub charters: &'a Charters,
    /// How many groups it takes to lock somebody.
    pub witnesses: u32,
    pub now: Time,
    /// Members with a forked feed.
    pub forked: &'a BTreeSet<MemberId>,
    /// Members whose node was restored from an old copy: it has forgotten which writes it had done.
    pub restored: &'a BTreeSet<MemberId>,
}

/// Holds what a replica has decided against what was said.
///
/// # Errors
/// A lock that may not be, or one that is missing; something that was said twice.
pub(super) fn check(
    ledger: &MemoryLedger,
    case: &Case<'_>,
    tally: &mut Tally,
) -> Result<(), String> {
    let Case {
        charters,
        now,
        forked,
        ..
    } = *case;
    let said = FlagHistory::read(ledger, charters, forked);
    let needed = case.witnesses as usize;
    let lock = u32::from(Measure::Lock.number());

    for (subject, flags) in &said.flags {
        let row = ledger
            .get(Column::Decisions, subject.as_bytes())
            .expect("memory does not fail");
        let row = row.map(|row| DecisionRow::decode(&row).expect("a row that was written"));
        let scope = row.and_then(|row| row.consortium).unwrap_or_default();
        said_once(flags, case.restored)?;
        in_force_after_notice(&scope).map_err(|wrong| format!("{subject:.12} {wrong}"))?;
        told_in_time(&scope, now).map_err(|wrong| format!("{subject:.12} {wrong}"))?;

        let backs = flags
            .iter()
            .filter_map(|raised| raised.taken_back.map(|(at, _)| at));
        let ends = flags
            .iter()
            .map(|raised| raised.flag.observed_at.plus(max_life(raised.flag.reason)));
        let changes = scope
            .transitions
            .iter()
            .filter_map(|step| Time::from_micros(step.at));
        for at in backs.chain(ends).chain(changes).filter(|at| *at <= now) {
            let may = groups(flags, |raised| raised.may_count(at));
            if scope.announced(at) >= Measure::Lock && may.len() < needed {
                return Err(format!(
                    "{subject:.12} is locked at {at}, and of the {needed} groups needed only {may:?} have a flag that counts then"
                ));
            }
        }

        // A later flag of the same member takes the place of the one before.
        let milder = |raised: &Raised| {
            let mut same = flags
                .iter()
                .filter(|other| other.by.member == raised.by.member);
            same.any(|other| other.flag.severity < Severity::High)
        };
        let must = groups(flags, |raised| raised.must_count(now) && !milder(raised));
        if must.len() >= needed && scope.announced(now) < Measure::Lock {
            return Err(format!(
                "{subject:.12} is not locked at {now}, though {must:?} have fresh grave flags on it"
            ));
        }

        for step in &scope.transitions {
            tally.add(State::Locked, u64::from(step.to >= lock));
            let opened = step.from >= lock && step.to < lock;
            let by = |how| {
                flags.iter().any(|raised| {
                    raised
                        .taken_back
                        .is_some_and(|(at, by)| at.micros() == step.at && by == how)
                })
            };
            tally.add(
                State::OpenedByRecall,
                u64::from(opened && by(TakenBack::Recalled)),
            );
            tally.add(
                State::OpenedByWithdrawal,
                u64::from(opened && by(TakenBack::Withdrawn)),
            );
        }

        let ever = scope.transitions.iter().any(|step| step.to >= lock);
        let in_force = scope.effective.iter().any(|step| step.measure >= lock);
        tally.add(State::NeverInForce, u64::from(ever && !in_force));
        let released = flags
            .iter()
            .filter(|raised| raised.counts_from > Some(raised.by.time));
        tally.add(State::BreakerReleased, released.count() as u64);
    }

    nobody_is_locked_without_flags(ledger, &said, tally)
}

/// Applications and loans alone reduce a limit at most.
fn nobody_is_locked_without_flags(
    ledger: &MemoryLedger,
    said: &FlagHistory,
    tally: &mut Tally,
) -> Result<(), String> {
    for (key, row) in ledger.all(Column::Decisions).expect("memory does not fail") {
        let subject = SubjectTag::from_slice(&key).expect("a key that was written");
        if said.flags.contains_key(&subject) {
            continue;
        }
        let row = DecisionRow::decode(&row).expect("a row that was written");
        for step in row.consortium.unwrap_or_default().transitions {
            if step.to > u32::from(Measure::ReduceLimit.number()) {
                return Err(format!(
                    "{subject:.12} has {}, and nobody has flagged it",
                    step.to
                ));
            }
            tally.add(State::BorrowedWidely, u64::from(step.to > step.from));
        }
    }
    Ok(())
}
