//! Follows the measures that this member enforces: the locks of each day, and the restrictions on
//! customers that rested on a mistake.
//!
//! A measure can end before the mistake is established, as when a dispute caps it or staff exempt
//! the customer. Such an ending is judged again whenever its subject's decision or disputes change.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;

use interlock_engine::ledger::Result;
use interlock_engine::replica::{
    Ending, EntryFilter, JournalEntry, JournalEvent, LocalEvent, MILDEST_RESTRICTION, Verdict,
    WrongfulMeasure, verdict,
};
use interlock_record::{Measure, SubjectTag, Time};
use interlock_wire::v1;
use jiff::civil::Date;
use tonic::Status;

use super::Summaries;
use super::follower::{JournalCursor, Progress, Summary, WINDOW, date_of};
use crate::ReadContext;
use crate::borrower::Borrower;

/// How many days of locks are counted, including today.
pub(super) const DAYS: u8 = 14;
/// The most wrongful measures that are kept, and the most subjects with an undecided ending.
const MAX_KEPT: usize = 200_000;

#[derive(Debug, Default)]
pub(super) struct Endings {
    cursor: JournalCursor,
    /// The day on which old entries were last dropped.
    pruned: Option<Date>,
    /// The counts by day, without `start`.
    pub days: BTreeMap<Date, v1::LockDay>,
    /// By journal number.
    pub wrongful: BTreeMap<u64, Wrongful>,
    /// The entry of `wrongful` for the first customer and the time of a correction. One correction
    /// can end measures on several tags, or in several steps, and needs one remedy.
    by_correction: BTreeMap<(String, Time), u64>,
    /// Endings that may still turn out to be wrongful.
    undecided: BTreeMap<SubjectTag, Vec<Lifted>>,
    /// The verdicts of the latest decision that recorded any; they outlast an erasure of their evidence.
    /// A verdict is on an earlier ending, or on one in the same decision, so no older ones are needed.
    recorded: Vec<(SubjectTag, WrongfulMeasure)>,
    /// When the latest measure ended that was not kept for lack of room.
    pub overflowed_at: Option<Time>,
}

/// A restriction that was enforced here, and was lifted or eased.
#[derive(Debug, Clone, Copy)]
pub(super) struct Lifted {
    /// The journal entry.
    pub number: u64,
    pub subject: SubjectTag,
    pub measure: Measure,
    pub at: Time,
    /// The day under which it is counted, if it ended a lock.
    lock_day: Option<Date>,
}

/// A customer's restriction that rested on a mistake.
#[derive(Debug)]
pub(super) struct Wrongful {
    pub lifted: Lifted,
    pub ending: Ending,
    pub customers: Vec<String>,
}

/// The wrongful measures that were lifted in a period, whether or not they have been remedied.
pub(crate) struct WrongfulCauses {
    /// The subject of each, why it ended, and when.
    pub measures: Vec<(SubjectTag, Ending, Time)>,
    /// Whether some were not kept for lack of room.
    pub is_partial: bool,
}

impl Summaries {
    /// Reads some more of the journal; `None` until that has reached its end.
    pub(crate) async fn wrongful_causes(
        &self,
        context: &ReadContext,
        period: &Range<Time>,
    ) -> Result<Option<WrongfulCauses>, Status> {
        let (endings, progress) = self.endings.read(context).await?;
        if progress == Progress::Behind {
            return Ok(None);
        }
        let within = endings
            .wrongful
            .values()
            .filter(|it| period.contains(&it.lifted.at));
        let measures = within
            .map(|it| (it.lifted.subject, it.ending, it.lifted.at))
            .collect();
        let is_partial = endings.overflowed_at >= Some(period.start);
        Ok(Some(WrongfulCauses {
            measures,
            is_partial,
        }))
    }
}

impl Wrongful {
    /// Whether this measure, on another identifier, kept all customers of `other` restricted when that ended.
    fn outlasts(&self, other: &Self) -> bool {
        let own = self.lifted;
        let ended = other.lifted;
        own.subject != ended.subject
            && own.measure >= ended.measure
            && self
                .ending
                .since
                .is_some_and(|since| (since..own.at).contains(&ended.at))
            && other
                .customers
                .iter()
                .all(|customer| self.customers.contains(customer))
    }
}

impl Summary for Endings {
    fn step(&mut self, context: &ReadContext) -> Result<Progress> {
        let first_day = self.prune(context);
        let (entries, progress) = self.cursor.next(context, EntryFilter::Changes)?;
        for entry in &entries {
            self.read(context, entry, first_day)?;
        }
        Ok(progress)
    }
}

impl Endings {
    /// Drops what is too old, once a day. Returns the first day that is counted.
    fn prune(&mut self, context: &ReadContext) -> Date {
        let now = context.now();
        let first_day = date_of(context, now).saturating_sub(jiff::Span::new().days(DAYS - 1));
        if self.pruned.replace(first_day) != Some(first_day) {
            let start = now.minus(WINDOW);
            self.days.retain(|day, _| *day >= first_day);
            self.wrongful.retain(|_, it| it.lifted.at >= start);
            self.by_correction
                .retain(|_, number| self.wrongful.contains_key(number));
            self.undecided.retain(|_, all| {
                all.retain(|it| it.at >= start);
                !all.is_empty()
            });
            self.overflowed_at = self.overflowed_at.filter(|at| *at >= start);
        }
        first_day
    }

    fn read(&mut self, context: &ReadContext, entry: &JournalEntry, first_day: Date) -> Result<()> {
        if let Some(&(subject, _)) = entry.wrongful.first() {
            self.recorded.clone_from(&entry.wrongful);
            self.judge_again(context, subject)?;
        }

        let changed = match &entry.event {
            &JournalEvent::Local(LocalEvent::Applied {
                subject,
                from,
                to,
                at,
                ..
            }) => {
                let day = date_of(context, entry.recorded_at);
                let crosses = (from >= Measure::Lock) != (to >= Measure::Lock);
                let lock_day = (crosses && day >= first_day).then_some(day);
                if let Some(counts) = lock_day.map(|day| self.days.entry(day).or_default()) {
                    if to > from {
                        counts.begun += 1;
                    } else {
                        counts.lifted += 1;
                    }
                }

                // Judging serves the daily lock counts and the remedies for customers. Other endings affect neither.
                if to < from
                    && from >= MILDEST_RESTRICTION
                    && (lock_day.is_some() || !context.references(subject)?.is_empty())
                {
                    let lifted = Lifted {
                        number: entry.number,
                        subject,
                        measure: from,
                        at,
                        lock_day,
                    };
                    self.judge(context, lifted)?;
                }
                return Ok(());
            }
            JournalEvent::Announced(decided) | JournalEvent::Revised { decided, .. } => {
                decided.subject
            }
            JournalEvent::Local(LocalEvent::DisputeClosed { subject, .. }) => *subject,
            _ => return Ok(()),
        };
        self.judge_again(context, changed)
    }

    fn judge_again(&mut self, context: &ReadContext, subject: SubjectTag) -> Result<()> {
        let undecided = self.undecided.remove(&subject).unwrap_or_default();
        undecided
            .into_iter()
            .try_for_each(|lifted| self.judge(context, lifted))
    }

    fn judge(&mut self, context: &ReadContext, lifted: Lifted) -> Result<()> {
        let key = (lifted.subject, lifted.measure, lifted.at);
        let mut recorded = self.recorded.iter();
        let verdict = match recorded.find(|(of, it)| (*of, it.measure, it.journaled_at) == key) {
            Some(&(_, recorded)) => Verdict::Wrongful(recorded),
            None => verdict(&context.store, &context.charters.now(), key, context.now())?,
        };

        match verdict {
            Verdict::Justified => {}
            Verdict::Undecided if self.undecided.len() >= MAX_KEPT => self.overflow(lifted),
            Verdict::Undecided => self
                .undecided
                .entry(lifted.subject)
                .or_default()
                .push(lifted),
            Verdict::Wrongful(WrongfulMeasure {
                ending,
                corrected_at,
                lifted_at,
                ..
            }) => {
                let lifted = Lifted {
                    at: lifted_at,
                    ..lifted
                };
                if let Some(counts) = lifted.lock_day.and_then(|day| self.days.get_mut(&day)) {
                    counts.lifted_as_wrong += 1;
                }
                let customers = relieved_customers(context, &lifted)?;
                let wrongful = Wrongful {
                    lifted,
                    ending,
                    customers,
                };
                self.add(wrongful, corrected_at);
            }
        }
        Ok(())
    }

    /// Keeps the most severe measure of a correction, and of those the first.
    fn add(&mut self, wrongful: Wrongful, corrected_at: Time) {
        let Some(first) = wrongful.customers.first() else {
            return;
        };

        // Erasing another identifier's flags removes the decision that `relieved_customers` would read.
        let of_customer = (first.clone(), Time::MIN)..=(first.clone(), Time::MAX);
        let mut superseded = Vec::new();
        for (key, number) in self.by_correction.range(of_customer) {
            match self.wrongful.get(number) {
                Some(known) if known.outlasts(&wrongful) => return,
                Some(known) if wrongful.outlasts(known) => superseded.push((key.clone(), *number)),
                _ => {}
            }
        }
        for (key, number) in superseded {
            self.by_correction.remove(&key);
            self.wrongful.remove(&number);
        }

        let key = (first.clone(), corrected_at);
        let rank = |it: &Wrongful| (it.lifted.measure, Reverse(it.lifted.number));
        match self
            .by_correction
            .get(&key)
            .and_then(|number| self.wrongful.get(number))
        {
            Some(known) if rank(known) > rank(&wrongful) => return,
            Some(&Wrongful { lifted, .. }) => _ = self.wrongful.remove(&lifted.number),
            None if self.wrongful.len() >= MAX_KEPT => return self.overflow(wrongful.lifted),
            None => {}
        }

        self.by_correction.insert(key, wrongful.lifted.number);
        self.wrongful.insert(wrongful.lifted.number, wrongful);
    }

    fn overflow(&mut self, lifted: Lifted) {
        if self.overflowed_at.replace(lifted.at).is_none() {
            tracing::warn!(
                limit = MAX_KEPT,
                "too many ended measures: the overview is incomplete"
            );
        }
    }
}

/// The subject's customers, except those whom another identifier kept under the measure.
fn relieved_customers(context: &ReadContext, lifted: &Lifted) -> Result<Vec<String>> {
    let mut relieved = Vec::new();
    for reference in context.references(lifted.subject)? {
        let profile = context.profile(&Borrower::of_customer(&reference))?;
        let others = profile
            .tags
            .iter()
            .filter(|rows| rows.tag != lifted.subject);
        let mut decisions = others.filter_map(|rows| rows.decision.as_ref());
        if decisions.all(|row| row.applied_at(lifted.at) < lifted.measure) {
            relieved.push(reference);
        }
    }
    Ok(relieved)
}
