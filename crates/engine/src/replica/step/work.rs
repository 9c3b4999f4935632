//! What one step accumulates: changes of the ledger, effects, journal events, and the subjects to
//! re-evaluate.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Dispute, MemberId, Position, SALT_BYTES, StatementId, SubjectTag, Time};
use interlock_rules::evidence::PositionedStatement;
use interlock_types::claims::SignedHead;

use crate::ledger::rows::{CountersRow, ImportRow, LoanRow, StatementRow, WrongfulRow};
use crate::ledger::{Column, Draft, Ledger};
use crate::local::Mode;
use crate::replica::step::interface::{
    BatchLimits, Destruction, Effect, PublishRefused, Published,
};
use crate::replica::step::journal::{self, JournalEvent};
use crate::replica::step::rematch::TagPrefixes;

/// A statement whose content this step has destroyed.
pub(crate) struct ErasedStatement {
    pub subject: SubjectTag,
    /// Identifies the local rows that were sealed under it.
    pub salt: [u8; SALT_BYTES],
}

/// What one step accumulates.
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent facts about a step"
)]
pub(crate) struct Work<'a> {
    pub draft: Draft<'a>,
    pub now: Time,
    /// This node's member; `None` in work that accepts no statements.
    pub member: Option<MemberId>,
    /// The last time before an unconfirmed jump of the clock.
    pub trusted: Option<Time>,
    pub effects: Vec<Effect>,
    /// What must be purged from the disk after this step.
    pub destruction: Destruction,
    /// Events that are not in the journal yet.
    pub events: Vec<JournalEvent>,
    /// The wrongful measures to store with some of those events, by entry number.
    pub wrongful: BTreeMap<u64, Vec<WrongfulRow>>,
    /// Timers that are not in the ledger yet.
    pub timers: Vec<(Time, SubjectTag)>,
    /// Subjects to evaluate in this step.
    pub touched: BTreeSet<SubjectTag>,
    /// Subjects with much evidence to which these statements were added. Unless something else has
    /// touched them too, their past may stay as it was decided.
    pub grown: BTreeMap<SubjectTag, Vec<StatementRow>>,
    /// Whether some part of a feed has become void or valid again.
    pub voids_changed: bool,
    /// Whether further subjects wait to be evaluated in later steps.
    pub revisits: bool,
    /// Subjects evaluated because this member's settings or acts changed: what follows from that
    /// takes effect now, not at the time in the timeline.
    pub changes_now: BTreeSet<SubjectTag>,
    /// Customers' subjects that were decided in this step while they were in `changes_now`.
    pub adjusted: BTreeSet<SubjectTag>,
    /// Subjects of which activities were destroyed because of their age. What changes in their past is no revision.
    pub aged: BTreeSet<SubjectTag>,
    /// Destroyed statements whose local rows are still to be removed.
    pub erased: Vec<ErasedStatement>,
    /// The statements from before this step's erasures, on subjects that have had a restriction.
    pub unerased: BTreeMap<SubjectTag, BTreeMap<Position, PositionedStatement>>,
    /// The disputes that were accepted in this step.
    pub disputes: Vec<Dispute>,
    /// The activities that this member has withdrawn as mistakes in this step.
    pub mistaken_activities: Vec<(SubjectTag, StatementId)>,
    /// Whether activity goes to a counter.
    pub uses_counter: bool,
    /// The borrowers whose loans may now match another application check.
    pub rematch: TagPrefixes,
    /// With a counter: the statements that this step's withdrawals, disputes and answers name.
    pub contested: BTreeSet<StatementId>,
    /// With a counter: the reported loans that have a default.
    pub defaulted: Vec<DefaultedLoan>,
    /// Whether a loan with waiting flags has been queued.
    pub has_queued_flags: bool,
    /// The import whose batch is being applied.
    pub import: Option<ImportRow>,
    /// The subjects that the current write has decided or registered again, if someone needs to know.
    pub affected: Option<BTreeSet<SubjectTag>>,
    /// The results of requests to publish that are still to be collected, by their number.
    pub published: BTreeMap<u64, Result<Published, PublishRefused>>,
    /// How many holes this step has closed and not counted yet.
    pub closed_holes: u64,
    pub counters: CountersRow,
    pub limits: BatchLimits,
    /// Whether the node applies what it decides, or only journals it.
    pub mode: Mode,
    /// What [`Step::signed`](crate::replica::Step::signed) becomes.
    pub signed: Option<SignedHead>,
}

impl<'a> Work<'a> {
    pub(crate) fn new(
        ledger: &'a dyn Ledger,
        now: Time,
        counters: CountersRow,
        revisits: bool,
        mode: Mode,
    ) -> Self {
        Self {
            draft: Draft::new(ledger),
            now,
            member: None,
            trusted: None,
            effects: Vec::new(),
            destruction: Destruction::default(),
            events: Vec::new(),
            wrongful: BTreeMap::new(),
            timers: Vec::new(),
            touched: BTreeSet::new(),
            grown: BTreeMap::new(),
            voids_changed: false,
            revisits,
            changes_now: BTreeSet::new(),
            adjusted: BTreeSet::new(),
            aged: BTreeSet::new(),
            erased: Vec::new(),
            unerased: BTreeMap::new(),
            disputes: Vec::new(),
            mistaken_activities: Vec::new(),
            uses_counter: false,
            rematch: TagPrefixes::default(),
            contested: BTreeSet::new(),
            defaulted: Vec::new(),
            has_queued_flags: false,
            import: None,
            affected: None,
            published: BTreeMap::new(),
            closed_holes: 0,
            counters,
            limits: BatchLimits::DEFAULT,
            mode,
            signed: None,
        }
    }

    /// Work under the same conditions, on top of this work's changes. Dropping it discards its own.
    pub(crate) fn fork(&self) -> Work<'_> {
        Work {
            draft: self.draft.fork(),
            member: self.member,
            trusted: self.trusted,
            uses_counter: self.uses_counter,
            import: self.import.clone(),
            limits: self.limits,
            ..Work::new(&self.draft, self.now, self.counters, false, self.mode)
        }
    }

    pub(crate) fn note_affected(&mut self, subjects: impl IntoIterator<Item = SubjectTag>) {
        if let Some(affected) = &mut self.affected {
            affected.extend(subjects);
        }
    }

    /// Collects the result of a request to publish.
    pub(crate) fn take_published(&mut self, number: u64) -> Result<Published, PublishRefused> {
        self.published
            .remove(&number)
            .expect("every request to publish gets a result")
    }

    /// Only data that had expired by this time may be destroyed.
    pub(crate) fn horizon(&self) -> Time {
        self.trusted
            .map_or(self.now, |trusted| trusted.min(self.now))
    }

    /// The number that the next journal entry gets.
    pub(crate) fn next_entry(&self) -> u64 {
        self.counters.journal + self.events.len() as u64 + 1
    }

    /// Has a subject evaluated again, in this step or a later one.
    pub(crate) fn revisit(&mut self, subject: SubjectTag) {
        self.draft.put_key(Column::Revisits, subject.0);
        self.revisits = true;
    }

    /// Numbers the events gathered so far, and writes them into the journal.
    pub(crate) fn write_events(&mut self) {
        let simulated = self.mode == Mode::Simulated;
        let events = self.events.drain(..);
        let last = &mut self.counters.journal;
        journal::append(
            &mut self.draft,
            (events, &mut self.wrongful),
            last,
            (self.now, simulated),
        );
    }

    /// Writes the journal entries and timers of the subjects that were just decided, which may share rows.
    pub(crate) fn write_decided(&mut self) {
        self.write_events();
        let timers = std::mem::take(&mut self.timers);
        let now = self.horizon();
        self.draft.put_timers(timers, now);
    }
}

/// A loan in default. They sort by borrower, so that a pass reads each borrower's evidence once.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct DefaultedLoan {
    /// The start of the borrower's first tag.
    borrower: Option<[u8; 4]>,
    pub key: Vec<u8>,
}

impl DefaultedLoan {
    pub(crate) fn new(key: Vec<u8>, row: &LoanRow) -> Self {
        let tag = row.identifiers.first().and_then(|it| it.tags.first());
        let borrower = tag.and_then(|it| it.first_chunk().copied());
        Self { borrower, key }
    }
}
