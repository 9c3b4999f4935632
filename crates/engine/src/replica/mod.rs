//! One replica of the consortium as a pure state machine: `step(ledger, now, inputs) -> Step`.
//!
//! Inputs are values, and so is what comes out: [`Changes`] to commit, all
//! or none, and [`Effect`]s to run *after* they are committed. The node commits to RocksDB and runs
//! effects on sockets; the simulator applies the same step to a map. A replica whose changes could
//! not be committed must not be used again: it remembers what the ledger does not.

mod decide;
mod evidence;
mod member;
mod publish;
mod replication;
mod review;
mod start;
mod step;
mod view;

pub use decide::{own_may_differ, scope_row};
pub use evidence::ending::{ending, ending_of};
pub use evidence::index::{
    Ineligible, SubjectEvidence, disputes_resume_at, event_names_lender, statement_names_lender,
    subject_evidence, subject_of,
};
pub(crate) use evidence::index::{check_eligibility, disputes_counted_before};
pub use evidence::known::{EvidenceReader, is_case, is_history_of};
pub use evidence::voided::{VoidedRecord, voided_records};
pub use evidence::voided_effect::{VoidedEffect, voided_effect};
pub use evidence::wrongful::{MILDEST_RESTRICTION, REMEDY_WINDOW, Verdict, verdict};
pub use member::loans::{
    FeedActivity, ListScan, LoanIndex, LoanReplay, LoanStanding, ReplayError, StoredLoan,
};
pub use member::outbox::deferred::{deferred_items, deferred_updates, is_replaying};
pub use member::outbox::unreadable::unreadable_writes;
pub use member::outbox::{counter_disputes, lacks_counter, outbox_barrier};
pub use member::trim::MAX_TRIMMED_PER_STEP;
pub use member::writes::UndoPage;
pub use publish::import_claims::UndoScope;
pub use publish::preview::{RecallPreview, preview_recall, recall_statements};
pub use publish::{
    ActivityChange, ActivityState, DisputeRole, MAX_SIMULATED_FLAGS, OwnActivity,
    SigningPrecondition, StoredActivity, activities_of_case, activity_case, case_and_notice,
    is_restart_blocked, may_have_number, notice_ref, numbered_activities, own_case_number,
    seal_case_number,
};
pub(crate) use replication::accept::corrupt_charter;
pub use replication::accept::{CharterReader, MAX_BRANCH_RECORDS, latest_held, signed_charters};
pub use replication::content::{ContentProgress, PeerProgress};
pub use replication::erasure::{
    ExpiredStatements, ROUNDS_TO_A_DAYS_LIMIT, RetentionRound, destruction_begun, flags_revived_by,
    has_unqueued_destruction,
};
pub use replication::forks::{
    BranchReader, MAX_FORKS_PER_FEED, MAX_HEADS_NAMED, SEEN_EVERY, default_seen_every,
    final_heights,
};
pub(crate) use replication::forks::{ForkPoint, ForkPoints};
pub use replication::gossip::{
    ASKED_LAST, EXCHANGE_CHARTERS_EVERY, FeedGap, HIDDEN_FEED_PEERS, LATE_AFTER, LATE_BURST_FLAGS,
    LATE_BURST_WINDOW, OWN_FEED_TIMEOUT, PULL_GRACE, PeerView, PullReader, PullTooLarge,
    UNDELIVERED_IN_A_ROW, WITHHOLDING_AFTER, Withholding, WithholdingSign,
};
pub use review::{
    AnnouncedComparison, AnnouncedMeasure, AnnouncedMoves, CharterReview, ComparedTag,
    CustomerEffect, PolicyToday, ReviewBudget, ReviewError, ReviewedNode, VoidedFeed,
};
pub use start::{OpenError, ReplicaConfig, with_stored_charters};
pub use step::clock::{
    CLOCK_MARGIN, ClockEvidence, ClockSample, ClockState, ClockStatus, JUMP_DOUBTED, LastFrames,
    MAX_ROUND_TRIP, MAX_SET_BACK, MIN_GROUPS_AGAINST, SET_BACK_DOUBTED, UNCERTAIN_PATIENCE,
};
pub use step::heads::{frontier_digest, head_of, record_at};
pub(crate) use step::heads::{on_line, verified_at};
pub use step::interface::{
    ActRequest, Action, BatchLimits, BrakeAnswered, BrakeState, ContentAnswer, CountedLoan,
    CounterEntry, CustomerDraft, CustomerIdentifier, CustomersChange, CustomersChanged,
    Destruction, Effect, EffectCount, EffectCountJob, EffectCountMode, EffectSummary,
    EffectWarning, EndCause, Ending, FinishedList, FlagRefusal, IdempotencyKey, Input, ListPart,
    LoanBatch, LoanCaveat, LoanOutcome, LoanReport, LoanResult, LoansReported,
    MAX_FLAGS_ON_SUBJECT_A_DAY, NoEffect, OBSERVED_WHEN_SIGNED, Oversight, PULLS_PER_SECOND,
    Preview, PublishOptions, PublishRefused, Published, PullEnd, QuotaUse, REQUEST_MARK_BYTES,
    Repeated, RetentionMark, SaltedDraft, Seed, StatementOutcome, Step, UnfinishedEffectCount,
    Write, WriteMode, WriteOutcome, WriteRequest, WriteResponse, WriteWarning, WrongfulMeasure,
};
pub use step::journal::{
    DecidedMeasure, DisputeEnd, EntryFilter, JournalEntry, JournalEvent, JournalFloor, JournalPage,
    LocalEvent, LogPlace, journal_floor, journal_row, read_journal, read_retained_journal,
};

use std::collections::BTreeSet;
use std::sync::Arc;

use interlock_record::{Span, SubjectTag, Time, VerifiedHeader};
use interlock_rules::charter::Charter;
use interlock_types::claims::CharterClaim;
use interlock_types::claims::SignedHead;

use crate::ledger::rows::{CountersRow, LastBackupRow, RefusalsRow};
use crate::ledger::{Changes, Column, Ledger, MetaKey, Result};
use crate::local::{AuditEntry, CounterUse, append_audit};
use decide::{Decisions, MeasureCounts};
use member::loans::DefaultWatch;
use member::mailbox::StoredMailbox;
use member::outbox::deferred::DeferredItems;
use member::trim::Trimmer;
use member::writes::{StepWrites, WriteExecutor, WritePhase, WriteTimers};
use member::{customers, outbox, trim};
use publish::Publisher;
use publish::returned::ReturnedRecords;
use replication::accept::Feeds;
use replication::erasure;
use replication::loss::Loss;
use replication::revisit::{RevisitCause, revisit, revisit_all};
use step::clock::StepTime;
use step::work::Work;

/// How far a step may decide ahead of the clock. Its records are dated a microsecond apart.
const MAX_LEAD: Span = Span::from_millis(1);

/// One replica of the consortium.
#[derive(Debug)]
pub struct Replica {
    feeds: Feeds,
    decisions: Decisions,
    publisher: Publisher,
    loss: Loss,
    /// The last charter version that [`Self::check_charter`] has acted on.
    checked_charter: Arc<Charter>,
    returned: ReturnedRecords,
    write_timers: WriteTimers,
    defaults: DefaultWatch,
    deferred: DeferredItems,
    trimmer: Trimmer,
    mailbox: StoredMailbox,
    counters: CountersRow,
    /// The last time as of which a step decided ahead of the clock. Later steps never use an earlier time.
    decided_ahead: Option<Time>,
    limits: BatchLimits,
}

/// Requests that a step handles after it has accepted all records.
#[derive(Default)]
struct Requests {
    writes: StepWrites,
    looked_up: BTreeSet<SubjectTag>,
    /// Whether periodic work is due.
    ticks: bool,
}

impl Replica {
    /// Handles `inputs` in order, when this node's clock shows `clock`.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError) when the ledger cannot be read. The replica must not be used again then.
    pub fn step(&mut self, ledger: &dyn Ledger, clock: Time, inputs: Vec<Input>) -> Result<Step> {
        let counts_before = self.decisions.counts;
        let (now, mut work) = self.begin_step(ledger, clock, &inputs)?;
        let mut requests = self.handle_inputs(inputs, clock, &mut work)?;
        self.run_signing_writes(&mut requests, &mut work)?;
        self.clean_up(&requests, &mut work)?;
        self.decide_touched(now, &mut work)?;
        self.run_local_writes(&mut requests, &mut work)?;

        let Self {
            feeds, decisions, ..
        } = self;
        // Timers fire last: a record of this same step may withdraw what a timer would put in
        // force.
        if requests.ticks {
            decisions.fire_timers(&feeds.charters, &feeds.heads, &mut work)?;
        }

        decisions.journal_customers(&feeds.charters, &mut work)?;
        feeds.pull_missing(&mut work)?;
        erasure::queue_destruction(&mut work)?;
        feeds
            .clock
            .save(now, work.counters.journal, &mut work.draft);
        self.executor(&mut work)
            .run(WritePhase::Previews, &mut requests.writes)?;

        // Callers are answered before the records are pushed: everything they were promised is on disk.
        work.effects.splice(..0, requests.writes.responses);
        let (changes, effects, signed) = self.finish(counts_before, work);
        Ok(Step {
            changes,
            effects,
            journal: self.counters.journal,
            signed,
        })
    }

    /// Provides the salts for statements that the replica writes unasked. Without a seed, it writes none.
    pub const fn set_seed(&mut self, seed: Seed) {
        self.publisher.seed = Some(seed);
    }

    /// Tells how much time has passed since the last step, by a clock that nobody can set. Without
    /// that, a step after a long pause looks like one after the clock was set ahead, and the wait for
    /// absent members after a start never ends.
    pub fn note_elapsed(&mut self, elapsed: Span) {
        self.publisher.gate.note_elapsed(elapsed);
        self.feeds.clock.note_elapsed(elapsed);
    }

    /// Checks the clock, and does the work that precedes all inputs. Returns the checked time, of which
    /// `work.now` may be slightly ahead.
    fn begin_step<'a>(
        &mut self,
        ledger: &'a dyn Ledger,
        clock: Time,
        inputs: &[Input],
    ) -> Result<(Time, Work<'a>)> {
        // First, so that the confirmation does not cover a jump that this step detects.
        if inputs
            .iter()
            .any(|input| matches!(input, Input::ConfirmClock))
        {
            self.feeds.clock.confirm();
        }
        let ticks = inputs
            .iter()
            .any(|input| matches!(input, Input::Tick | Input::ConfirmClock));
        let StepTime { now, set_back } = self.feeds.begin_step(clock, ticks);

        let ahead = self.decided_ahead.filter(|at| is_just_ahead(*at, now));
        let mut work = self.begin(ledger, ahead.unwrap_or(now))?;
        if set_back {
            revisit_all(RevisitCause::ClockSet, &mut work)?;
        }

        work.events.extend(self.publisher.gate.take_forced_start());
        self.loss.restart_timeouts(&mut work)?;
        self.loss.journal(&mut work);
        self.feeds.save_charters(&mut work)?;
        self.decisions.note_settings(&mut work)?;
        self.follow_counter_terms(&mut work)?;
        Ok((now, work))
    }

    /// Handles all inputs, acts on the charters and records that they brought, and returns the requests
    /// among them.
    fn handle_inputs(
        &mut self,
        inputs: Vec<Input>,
        clock: Time,
        work: &mut Work<'_>,
    ) -> Result<Requests> {
        let own_before = self.feeds.heads.sequence(self.feeds.own);
        let signed_before = self.feeds.heads.time(self.feeds.own);
        let mut requests = Requests::default();
        for input in inputs {
            self.handle_input(input, &mut requests, work)?;
        }
        self.check_charter(work)?;
        self.feeds.recheck_clock(clock);

        // No write has run yet, so any growth of this node's own feed comes from its peers.
        let Self {
            feeds,
            publisher,
            returned,
            loss,
            ..
        } = self;
        returned.note(own_before, feeds, work);
        if feeds.heads.sequence(feeds.own) > own_before
            && let Some(signed) = feeds.heads.time(feeds.own)
        {
            loss.note_returned(signed_before, signed, publisher.seed.as_mut(), work)?;
        }
        publisher.check_awaited(feeds, work)?;
        publisher.key_use.check(feeds, &work.draft)?;

        publisher.copy_disputes(feeds, work)?;
        Ok(requests)
    }

    /// Handles one input. Writes go to `requests`: the step handles them after all records.
    fn handle_input(
        &mut self,
        input: Input,
        requests: &mut Requests,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let Self {
            feeds,
            publisher,
            mailbox,
            ..
        } = self;
        match input {
            Input::Write { ticket, request } => requests.writes.push(ticket, *request, work)?,
            Input::LookedUp(subject) => {
                requests.looked_up.insert(subject);
            }
            Input::Checks(rows) => feeds.erasures.checks.store(&rows, work),
            Input::ForgetChecks(applications) => erasure::forget_checks(&applications, work)?,
            Input::Heard(peer) => feeds.gossip.heard(peer, work.now),
            Input::Unheard(peer) => feeds.gossip.unheard(peer),
            Input::Dialled(peer) => {
                feeds.content.dialled(peer);
                feeds
                    .gossip
                    .dialled(peer, &feeds.charters, &feeds.heads, work)?;
            }
            Input::CharterNamed {
                from,
                version,
                known,
            } => {
                feeds.receive_charter_name(from, CharterClaim { version, known }, work);
            }
            Input::DialLost(peer) => feeds.gossip.dial_lost(peer),
            Input::Frontier {
                from,
                heads,
                charters,
                extent,
                signed,
            } => {
                publisher.receive_signed_headers(from, &signed, feeds, work)?;
                publisher
                    .gate
                    .receive_frontier(feeds.charters.newest(), from, extent, charters);
                let claims = (heads, extent);
                feeds
                    .gossip
                    .receive_frontier(from, claims, &feeds.charters, &feeds.heads, work)?;
                feeds.compare_charters(from, charters, work);
            }
            Input::ClockCompared { with, sample } => feeds.clock.compared(with, sample),
            Input::Records { from, records } => {
                let own = records
                    .iter()
                    .filter(|record| record.header().feed == feeds.own);
                let latest = own
                    .max_by_key(|record| record.header().sequence)
                    .map(VerifiedHeader::from);
                feeds.receive_records(from, records, work)?;
                // It may have to wait, for its time or for records before it.
                publisher.receive_signed_headers(from, latest.as_slice(), feeds, work)?;
            }
            Input::PullEnded { from, ended } => {
                feeds.gossip.pull_ended(from, ended, &feeds.heads, work.now);
            }
            Input::ContentPulled { from, answer } => feeds.content_pulled(from, &answer, work)?,
            Input::Forks { from, forks } => {
                feeds.gossip.note_alive(from, work.now);
                feeds.receive_forks(&forks, work)?;
            }
            Input::Charters { from, charters } => {
                feeds.receive_charters(from, charters, work)?;
                mailbox.drop_closed(feeds, work);
                publisher.gate.charter_changed(feeds.charters.newest());
            }
            Input::ApplyCharter { ticket, charter } => {
                let result = feeds.apply_charter(&charter, work)?;
                mailbox.drop_closed(feeds, work);
                publisher.gate.charter_changed(feeds.charters.newest());
                work.effects.push(Effect::CharterApplied { ticket, result });
            }
            Input::ChangeDrafts {
                ticket,
                action,
                person,
            } => {
                let result = mailbox.perform(action, &person, feeds, work)?;
                work.effects.push(Effect::DraftsChanged { ticket, result });
            }
            Input::Drafts { from, offer } => mailbox.receive(from, offer, feeds, work),
            Input::SentToCounter(last) => {
                requests.ticks |= self.write_timers.note_sent(last, work)?;
            }
            Input::MoveActivity(moved) => member::loans::move_activity(moved, feeds, work)?,
            Input::ActivityMoved => outbox::finish_move(work)?,
            Input::CounterCopies(changes) => member::loans::store_copies(changes, work)?,
            Input::CounterDisputes(rows) => outbox::replace_disputes(rows, feeds.own.member, work)?,
            Input::Destroyed(number) => erasure::destruction_done(number, work)?,
            Input::Retained(mark) => erasure::advance_mark(&mark, work)?,
            Input::Audit {
                person,
                act,
                subject,
                detail,
            } => {
                let entry = AuditEntry {
                    person: &person,
                    act,
                    subject,
                    detail,
                };
                append_audit(&mut work.draft, work.now, entry)?;
            }
            Input::BackedUp { backup, records } => {
                work.events
                    .push(JournalEvent::BackupMade { backup, records });
                work.draft.put(
                    LastBackupRow::KEY,
                    &LastBackupRow {
                        made_at: work.now.micros(),
                    },
                );
            }
            Input::RefusedReports(refused) => {
                RefusalsRow::add(&refused, work.now, &mut work.draft)?;
            }
            Input::AcknowledgeLoss(reason) => self.loss.acknowledge(reason, work),
            Input::Tick | Input::ConfirmClock => {
                requests.ticks = true;
                feeds.tick(work)?;
                mailbox.tick(feeds, work);
            }
        }
        Ok(())
    }

    /// Runs the writes that may sign records, including those that the node makes by itself.
    fn run_signing_writes(&mut self, requests: &mut Requests, work: &mut Work<'_>) -> Result<()> {
        let mut executor = self.executor(work);
        executor.run(WritePhase::Packed, &mut requests.writes)?;
        executor.run(WritePhase::Loans, &mut requests.writes)?;
        if requests.ticks {
            executor.tick()?;
        }
        executor.run(WritePhase::Isolated, &mut requests.writes)
    }

    /// Updates the counter's outbox, and removes what is erased or has expired.
    fn clean_up(&mut self, requests: &Requests, work: &mut Work<'_>) -> Result<()> {
        let ticks = requests.ticks;
        let Self {
            feeds,
            decisions,
            publisher,
            trimmer,
            ..
        } = self;
        if work.uses_counter {
            self.defaults.step(ticks, feeds, work)?;
            self.deferred.step(self.loss.0, work)?;
        }
        member::loans::forget_mistaken_drawdowns(feeds, work)?;

        feeds
            .erasures
            .destroy_final(&feeds.charters, &mut feeds.forks, work)?;
        if ticks {
            feeds.erasures.destroy_expired(&feeds.charters, work)?;
        }

        trim::remove_leftovers((feeds, publisher), work)?;
        if ticks {
            trimmer.tick(decisions.settings.retention, (feeds, publisher), work)?;
        }
        Ok(())
    }

    /// Decides on the subjects that this step has touched, and on some that wait for a new decision.
    fn decide_touched(&mut self, now: Time, work: &mut Work<'_>) -> Result<()> {
        let feeds = &self.feeds;
        revisit(&feeds.charters, work)?;

        // Decide as of the step's last record. Otherwise its later records would each need a timer and
        // a second decision.
        if work.signed.is_some()
            && let Some(last) = feeds.heads.time(feeds.own)
            && is_just_ahead(last, now)
        {
            work.now = last;
            self.decided_ahead = Some(last);
        }
        self.decisions
            .decide_touched(&feeds.charters, &feeds.heads, work)
    }

    /// Runs the writes and look-ups that sign nothing, once the decisions are up to date.
    fn run_local_writes(&mut self, requests: &mut Requests, work: &mut Work<'_>) -> Result<()> {
        let writes = &mut requests.writes;
        self.executor(work).run(WritePhase::Customers, writes)?;
        for subject in &requests.looked_up {
            customers::note_lookup(*subject, &mut self.decisions, &self.feeds, work)?;
        }

        self.write_timers.approvals.run(work)?;
        self.executor(work).run(WritePhase::Actions, writes)?;
        self.executor(work).run(WritePhase::Brake, writes)
    }

    /// Acts on a new charter version: decides every subject again if the version may change decisions, and
    /// raises the loss alarm if it voids records of this member.
    fn check_charter(&mut self, work: &mut Work<'_>) -> Result<()> {
        let newest = self.feeds.charters.newest();
        if newest.id() == self.checked_charter.id() {
            return Ok(());
        }

        let previous = std::mem::replace(&mut self.checked_charter, newest.clone());
        let own_policies = self.decisions.own_policies(&self.feeds.charters);
        if !self.feeds.charters.decides_like(&previous, &own_policies) {
            revisit_all(RevisitCause::Charter, work)?;
        }
        self.loss.note_voided(
            self.feeds.own.member,
            (&previous, newest),
            &self.feeds.heads,
            work,
        )?;
        self.follow_counter_terms(work)
    }

    /// Decides whether the rest of this step queues activity for a counter. If the charter needs one that
    /// this member cannot use yet, the activity waits in the outbox.
    fn follow_counter_terms(&mut self, work: &mut Work<'_>) -> Result<()> {
        let settings = &mut self.decisions.settings;
        let charters = &self.feeds.charters;
        // An unconfirmed jump of the clock must not make the switch permanent.
        let has_switched = settings.counter_use.has_switched(charters, work.horizon());
        if has_switched {
            settings.counter_use = CounterUse::Permanent;
            outbox::start_using_counter(&self.feeds, work)?;
        }
        settings.uses_counter = has_switched
            || charters.counter_at(work.now).is_some()
            || lacks_counter(charters, work.now);
        work.uses_counter = settings.uses_counter;
        Ok(())
    }

    const fn executor<'a, 'w>(&'a mut self, work: &'a mut Work<'w>) -> WriteExecutor<'a, 'w> {
        let Self {
            feeds,
            decisions,
            publisher,
            returned,
            write_timers: timers,
            ..
        } = self;
        WriteExecutor {
            feeds,
            decisions,
            publisher,
            returned,
            timers,
            work,
            notes: None,
        }
    }

    fn begin<'a>(&self, ledger: &'a dyn Ledger, now: Time) -> Result<Work<'a>> {
        let mode = self.decisions.settings.mode;
        let mut work = Work::new(ledger, now, self.counters, self.decisions.revisiting, mode);
        work.draft
            .prefetch_keys(Column::Meta, [MetaKey::Format.bytes()].into_iter())?;
        work.draft.add_row_forms()?;
        work.uses_counter = self.decisions.settings.uses_counter;
        let member = Some(self.feeds.own.member);
        Ok(Work {
            member,
            trusted: self.feeds.clock.trusted(),
            limits: self.limits,
            ..work
        })
    }

    /// Stores the counters, and returns the changes to commit and the effects to run.
    fn finish(
        &mut self,
        before: MeasureCounts,
        mut work: Work<'_>,
    ) -> (Changes, Vec<Effect>, Option<SignedHead>) {
        if self.counters != work.counters {
            work.draft.put(MetaKey::Counters.bytes(), &work.counters);
        }
        if self.decisions.counts != before {
            self.decisions.counts.write(&mut work.draft);
        }
        self.feeds.content.count_closed(&mut work);
        self.feeds.erasures.rematch(work.rematch);
        self.counters = work.counters;
        self.decisions.revisiting = work.revisits;
        (work.draft.into_changes(), work.effects, work.signed)
    }
}

/// Whether `at` is after `now`, by at most [`MAX_LEAD`].
fn is_just_ahead(at: Time, now: Time) -> bool {
    now < at && at <= now.plus(MAX_LEAD)
}
