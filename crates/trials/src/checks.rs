//! What must hold of replicas: that they agree once nothing is under way, and that each one's
//! journal is whole and true. Each check answers with what is wrong, for people.

use std::collections::BTreeMap;
use std::fmt;

use interlock_engine::ledger::rows::{
    DecisionRow, EvidenceRow, LogRow, ScopeRow, StoredRow, measure,
};
use interlock_engine::ledger::{Column, Ledger, MemoryLedger, decision_of, evidence_of};
use interlock_engine::replica::{
    EntryFilter, JournalEntry, JournalEvent, LocalEvent, Replica, read_journal, subject_evidence,
};
use interlock_record::{Measure, MemberId, SubjectTag, Time, VerifiedRecord};
use interlock_rules::timeline::{EvaluationContext, timeline};

use crate::network::Network;

/// Something that must not be.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Wrong(String);

impl fmt::Display for Wrong {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Wrong {}

/// One decision over time: changes of the announced measure (when, from, to, because), and of the
/// measure in force (when, to).
pub(crate) type DecisionHistory = (Vec<(i64, u32, u32, Vec<Vec<u8>>)>, Vec<(i64, u32)>);

/// What a ledger knows and has decided: everything that must be the same at every member. Who has a row
/// of a decision although nothing was ever decided has it for what is local.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Verdicts {
    evidence: BTreeMap<Vec<u8>, Vec<u8>>,
    decisions: BTreeMap<Vec<u8>, DecisionHistory>,
}

/// What a ledger knows and has decided.
///
/// # Panics
/// When a row does not decode.
pub fn verdicts(ledger: &MemoryLedger) -> Verdicts {
    let evidence =
        evidence(ledger).map(|(subject, row)| (subject.0.to_vec(), row.to_bytes(subject)));
    Verdicts {
        evidence: evidence.collect(),
        decisions: decisions(ledger),
    }
}

/// All statements on each subject, in however many rows they are.
///
/// # Panics
/// When a row does not decode.
pub fn evidence(ledger: &MemoryLedger) -> impl Iterator<Item = (SubjectTag, EvidenceRow)> + '_ {
    let rows = ledger
        .all(Column::Evidence)
        .expect("memory does not fail")
        .into_iter();
    let subjects = rows.filter_map(|(key, _)| SubjectTag::from_slice(&key));
    subjects.filter_map(|subject| {
        let row = evidence_of(ledger, subject).expect("rows that were written");
        row.map(|row| (subject, row))
    })
}

/// The decision on a subject.
///
/// # Panics
/// When the row does not decode.
pub fn decision(ledger: &MemoryLedger, subject: SubjectTag) -> Option<DecisionRow> {
    decision_of(ledger, subject).expect("rows that were written")
}

/// The decision on each subject, in however many rows it is.
fn decided_on(ledger: &MemoryLedger) -> BTreeMap<Vec<u8>, DecisionRow> {
    let rows = ledger
        .all(Column::Decisions)
        .expect("memory does not fail")
        .into_iter();
    let subjects = rows.filter_map(|(key, _)| SubjectTag::from_slice(&key));
    subjects
        .filter_map(|it| Some((it.0.to_vec(), decision(ledger, it)?)))
        .collect()
}

/// What the consortium has decided on each subject.
pub(crate) fn decisions(ledger: &MemoryLedger) -> BTreeMap<Vec<u8>, DecisionHistory> {
    let rows = decided_on(ledger).into_iter();
    rows.map(|(key, row)| (key, plan(&row.consortium.unwrap_or_default())))
        .filter(|(_, plan)| *plan != DecisionHistory::default())
        .collect()
}

impl Verdicts {
    /// On how many subjects something was decided.
    pub fn decided(&self) -> usize {
        self.decisions
            .values()
            .filter(|(transitions, _)| !transitions.is_empty())
            .count()
    }

    /// Whether a measure was ever announced.
    pub fn announced(&self, wanted: Measure) -> bool {
        let wanted = u32::from(wanted.number());
        self.decisions
            .values()
            .any(|(steps, _)| steps.iter().any(|(_, _, to, _)| *to == wanted))
    }
}

fn plan(scope: &ScopeRow) -> DecisionHistory {
    let steps = scope.transitions.iter();
    (
        steps
            .map(|step| (step.at, step.from, step.to, step.because.clone()))
            .collect(),
        scope
            .effective
            .iter()
            .map(|step| (step.at, step.measure))
            .collect(),
    )
}

/// All replicas know the same records and decide the same.
///
/// # Errors
/// What differs.
pub fn agree(network: &Network) -> Result<(), Wrong> {
    let members = network.members();
    let Some(first) = members.first().copied() else {
        return Ok(());
    };
    let expected = verdicts(network.ledger(first));
    for member in members {
        if network.replica(member).heads() != network.replica(first).heads() {
            let heads = |member| -> Vec<String> {
                let heads = network.replica(member).heads().iter();
                heads
                    .map(|(feed, head)| format!("{feed}#{}", head.sequence))
                    .collect()
            };
            return Err(Wrong(format!(
                "{first} knows {:?}, {member} knows {:?}",
                heads(first),
                heads(member)
            )));
        }
        same(&expected, &verdicts(network.ledger(member)), first, member)?;
    }
    Ok(())
}

fn same(a: &Verdicts, b: &Verdicts, first: MemberId, member: MemberId) -> Result<(), Wrong> {
    if a.evidence != b.evidence {
        return Err(Wrong(format!("{first} and {member} have other evidence")));
    }
    for (subject, plan) in &a.decisions {
        if b.decisions.get(subject) != Some(plan) {
            let other = b.decisions.get(subject);
            return Err(Wrong(format!(
                "{first} decided {plan:?}, {member} {other:?}"
            )));
        }
    }
    if a.decisions.len() == b.decisions.len() {
        Ok(())
    } else {
        Err(Wrong(format!(
            "{first} and {member} decided on other subjects"
        )))
    }
}

/// All records that a ledger has, in the order in which they came.
///
/// # Panics
/// When a row does not decode.
pub fn records(ledger: &MemoryLedger) -> Vec<VerifiedRecord> {
    rows::<LogRow>(ledger)
        .values()
        .map(|row| row.verified().expect("a record"))
        .collect()
}

/// The journal of a ledger, in order.
///
/// # Panics
/// When an entry does not decode.
pub fn journal(ledger: &MemoryLedger) -> Vec<JournalEntry> {
    read_journal(ledger, 1, usize::MAX, EntryFilter::All)
        .expect("whole entries")
        .entries
}

/// The journal's numbers have no gap, nothing is told before its time, every correction names an
/// earlier entry on the same subject, and whoever follows it arrives at what the ledger says.
///
/// # Errors
/// What is not so.
pub fn journal_is_true(replica: &Replica, ledger: &MemoryLedger) -> Result<(), Wrong> {
    events_are_true(&journal(ledger), replica, ledger)
}

/// What [`journal_is_true`] says of a journal that was read.
pub(crate) fn events_are_true(
    events: &[JournalEntry],
    replica: &Replica,
    ledger: &MemoryLedger,
) -> Result<(), Wrong> {
    for (expected, entry) in (1u64..).zip(events) {
        if entry.number != expected {
            return Err(Wrong(format!(
                "expected entry {expected}, got {}",
                entry.number
            )));
        }
    }
    if replica.counters().journal != events.len() as u64 {
        return Err(Wrong("the counter is not the number of entries".to_owned()));
    }
    let mut followed = Followed::default();
    for entry in events {
        followed.follow(entry, events)?;
    }
    followed.check(ledger)?;
    decided_on_all(replica, ledger)
}

/// Of whom something is known but nothing decided, there is nothing to decide.
fn decided_on_all(replica: &Replica, ledger: &MemoryLedger) -> Result<(), Wrong> {
    if replica.is_revisiting() {
        return Ok(());
    }
    let decided = decided_on(ledger);
    let charters = replica.charters();
    let setting = EvaluationContext::consortium(charters);
    for key in verdicts(ledger)
        .evidence
        .into_keys()
        .filter(|key| !decided.contains_key(key))
    {
        let subject = SubjectTag::from_slice(&key).expect("a tag");
        let known = subject_evidence(ledger, charters, subject).expect("memory does not fail");
        let due = timeline(&setting, &known.evidence);
        if !due.transitions.is_empty() {
            return Err(Wrong(format!("nothing was decided where {due:?} is due")));
        }
    }
    Ok(())
}

/// What one who reads the journal believes.
#[derive(Debug, Default)]
struct Followed {
    announced: BTreeMap<SubjectTag, Measure>,
    in_force: BTreeMap<SubjectTag, Measure>,
    applied: BTreeMap<SubjectTag, Measure>,
    /// How far the node's clock has come; it may have been set back since.
    clock: Option<Time>,
}

impl Followed {
    fn follow(&mut self, entry: &JournalEntry, events: &[JournalEntry]) -> Result<(), Wrong> {
        let number = entry.number;
        let clock = self
            .clock
            .map_or(entry.recorded_at, |clock| clock.max(entry.recorded_at));
        self.clock = Some(clock);
        let early = |at: Time| {
            if at > clock {
                return Err(Wrong(format!(
                    "entry {number} tells of {at}, before it: {entry:?}"
                )));
            }
            Ok(())
        };

        match &entry.event {
            JournalEvent::Announced(decided) if !decided.own => {
                early(decided.at)?;
                self.announced.insert(decided.subject, decided.to);
            }
            JournalEvent::Revised { decided, corrects } if !decided.own => {
                early(decided.at)?;
                let index = corrects
                    .checked_sub(1)
                    .and_then(|index| usize::try_from(index).ok());
                let corrected = index.and_then(|index| events.get(index));
                match corrected.map(|entry| &entry.event) {
                    Some(JournalEvent::Announced(old)) if old.subject == decided.subject => {}
                    other => return Err(Wrong(format!("entry {number} corrects {other:?}"))),
                }
                self.announced.insert(decided.subject, decided.to);
            }
            JournalEvent::Effective(decided) if !decided.own => {
                early(decided.at)?;
                let before = self.in_force.insert(decided.subject, decided.to);
                if before.unwrap_or(Measure::None) != decided.from {
                    return Err(Wrong(format!(
                        "entry {number} goes on from {before:?}: {entry:?}"
                    )));
                }
            }
            JournalEvent::Local(LocalEvent::Applied {
                subject,
                from,
                to,
                at,
                ..
            }) => {
                early(*at)?;
                let before = self.applied.insert(*subject, *to);
                if before.unwrap_or(Measure::None) != *from || from == to {
                    return Err(Wrong(format!(
                        "entry {number} applies from {before:?}: {entry:?}"
                    )));
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn check(&self, ledger: &MemoryLedger) -> Result<(), Wrong> {
        let decided = decided_on(ledger);
        let followed = [&self.announced, &self.in_force, &self.applied];
        for (subject, measure) in followed.into_iter().flatten() {
            if *measure != Measure::None && !decided.contains_key(subject.as_bytes().as_slice()) {
                return Err(Wrong(format!(
                    "{measure} was told of one of whom nothing is left"
                )));
            }
        }

        for (key, row) in decided {
            let applied = measure(row.applied);
            let scope = row.consortium.unwrap_or_default();
            let subject = SubjectTag::from_slice(&key).expect("a tag");
            let followed = self.applied.get(&subject).copied().unwrap_or(Measure::None);
            if followed != applied {
                return Err(Wrong(format!(
                    "{followed} was told to be applied, the ledger has {applied}"
                )));
            }

            let told = self
                .in_force
                .get(&subject)
                .copied()
                .unwrap_or(Measure::None);
            if told != measure(scope.journaled_measure) {
                return Err(Wrong(format!(
                    "{told} was told in force, the ledger has {}",
                    scope.journaled_measure
                )));
            }

            let settled = Time::from_micros(scope.journaled_through).unwrap_or(Time::MIN);
            let announced = self
                .announced
                .get(&subject)
                .copied()
                .unwrap_or(Measure::None);
            if announced != scope.announced(settled) {
                return Err(Wrong(format!(
                    "{announced} was announced, the ledger has {}",
                    scope.announced(settled)
                )));
            }
        }
        Ok(())
    }
}

fn rows<R: StoredRow>(ledger: &MemoryLedger) -> BTreeMap<Vec<u8>, R> {
    ledger
        .all(R::COLUMN)
        .expect("memory does not fail")
        .into_iter()
        .map(|(key, value)| (key, R::decode(&value).expect("a row that was written")))
        .collect()
}

/// How many rows a column of a ledger has.
///
/// # Panics
/// Never: memory does not fail.
pub fn count(ledger: &MemoryLedger, column: Column) -> usize {
    ledger.all(column).expect("memory does not fail").len()
}
