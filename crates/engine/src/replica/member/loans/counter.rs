//! Keeps the counter's entries in line with this member's loans.
//!
//! A loan's activity is not signed. Instead, the loan's key is queued in the outbox
//! whenever its entry may change, and the node later sends the loan's state as it is by then.

use interlock_record::{
    Activity, ActivityKind, DisputeGround, Reason, Statement, StatementId, SubjectTag, Time,
    WithdrawCause,
};
use interlock_rules::limits::activity_kept;
use interlock_types::loans::LoanStatus;

use super::merge::{MergedLoan, time};
use super::recheck::DefaultPass;
use super::repeats::RepeatFilter;
use super::switch::follow_activity;
use crate::ledger::rows::{
    CountedLoanRow, LoanRow, LostDispute, OutboxRow, QueuedLoan, QueuedWrite, RequestRow,
    SentReportRow,
};
use crate::ledger::{Feature, Ledger, Result, loan_key, marker_key, row};
use crate::local::tag_bytes;
use crate::replica::evidence::index::{TargetKind, target};
use crate::replica::evidence::known::{EvidenceCache, EvidenceReader, History, KnownFlag};
use crate::replica::member::outbox::deferred::is_replaying;
use crate::replica::member::outbox::{enqueue, unreadable};
use crate::replica::publish::{denies_loan, own_case_number, reader, withdrawal};
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{CountedLoan, CounterEntry, LoanReport};
use crate::replica::step::work::Work;

/// The domain of the marker that records an upheld dispute. See [`marker_key`].
pub(super) const UPHELD: &str = "interlock/upheld/v1\0";
/// That of a second marker, for a dispute that does not deny the loan. Stored data may have it only for REPAID.
const NOT_DENIED: &str = "interlock/upheld-as-repaid/v1\0";

impl LoanRow {
    /// The date of the latest state, if the loan has ended.
    fn ended_at(&self) -> Option<i64> {
        self.has_ended().then_some(self.latest.as_of)
    }

    /// Whether another call has closed its entry, and no report has resumed it.
    fn is_closed_by_call(&self) -> bool {
        self.counted
            .and_then(|it| it.closed_at)
            .is_some_and(|at| Some(at) >= self.counted().last_run)
    }

    /// The loan state sent to the counter.
    pub fn counted(&self) -> CountedLoan {
        self.counted_with(self.counted.unwrap_or_default())
    }

    /// The same with `counted` in place of the row's own.
    fn counted_with(&self, counted: CountedLoanRow) -> CountedLoan {
        let CountedLoanRow {
            has_defaulted,
            defaulted_at,
            is_disowned,
            closed_at,
            ..
        } = counted;

        let states = self.states().skip_while(|it| it.granted_at.is_none());
        let running = states
            .chain([&self.latest])
            .filter(|it| self.has_latest() && !it.status().has_ended());
        let last_run = running.map(|it| it.as_of).max();

        let is_voided = last_run.is_none() && self.voided_at.is_some();
        let grant = if is_voided || counted.is_unshared {
            None
        } else {
            self.grant
        };

        CountedLoan {
            as_of: self.latest.as_of,
            reported_at: self.reported_at,
            ended_until: counted.ended_until.max(self.ended_at()),
            borrower: self.borrower(),
            granted_at: grant.map(|it| time(it.granted_at)),
            has_run: grant.is_some() && closed_at < last_run,
            last_run,
            closed_until: counted.closed_until.max(closed_at).max(self.voided_at),
            end: match self.latest.status() {
                _ if is_disowned => Some(WithdrawCause::DisputeUpheld),
                LoanStatus::Settled => Some(WithdrawCause::Repaid),
                LoanStatus::Sold => Some(WithdrawCause::Other),
                _ => self.has_ended_as_absent().then_some(WithdrawCause::Other),
            },
            has_defaulted: has_defaulted && grant.is_some(),
            defaulted_at: grant.and(defaulted_at).map(time),
            reinstated_at: self.reinstated_at,
        }
    }
}

impl MergedLoan {
    /// Whether the counter needs even a repeated report: the loan was last reported before the node
    /// used a counter, or before a pepper rotation.
    pub(super) fn is_unsent(&self) -> bool {
        self.row.grant.is_some()
            && (self.stored.counted.is_none() || self.borrower != self.stored.borrower())
    }

    /// Whether the node has no report of the loan, or only ones that were withdrawn as errors.
    pub(super) fn is_new(&self) -> bool {
        !self.stored.has_latest() || self.stored.latest.status() == LoanStatus::ReportedInError
    }

    /// Whether these reports are the first about a running loan of this borrower, and none shares it.
    pub(super) fn starts_unshared(&self) -> bool {
        (self.is_new() || self.changes.borrower_corrected)
            && self.is_current()
            && self.undone.states.is_empty()
            && self.row.ended_at().is_none()
            && self.row.grant.is_none()
    }

    /// Remembers the closes and ends that these reports replace. A correction also lifts a close.
    fn note_closes(&self, row: &LoanRow, mut counted: CountedLoanRow) -> CountedLoanRow {
        counted.closed_until = counted
            .closed_until
            .max(counted.closed_at)
            .max(row.voided_at);
        counted.ended_until = self
            .stored
            .counted
            .and_then(|it| it.ended_until)
            .max(self.stored.ended_at());
        if self.changes.is_correction || self.changes.borrower_corrected {
            counted.closed_at = None;
        }
        counted
    }

    /// Whether the latest report shares a running loan, but is dated before a call closed it.
    pub(super) fn stays_closed(&self) -> bool {
        let is_shared = self.row.latest.granted_at.is_some() && self.row.ended_at().is_none();
        is_shared
            && !self.changes.is_correction
            && !self.changes.borrower_corrected
            && self.row.is_closed_by_call()
    }

    /// The loan after these reports, if it is shared and running.
    pub(super) fn running(&self, now: Time) -> Option<Box<CountedLoan>> {
        let counted = self.note_closes(&self.row, self.row.counted.unwrap_or_default());
        let reported_at = if self.is_changed() {
            now.micros()
        } else {
            self.row.reported_at
        };
        let loan = CountedLoan {
            reported_at,
            ..self.row.counted_with(counted)
        };
        loan.is_running().then(|| Box::new(loan))
    }

    /// The start or the end of the loan's activity, in the form in which the outcome of its main `report`
    /// lists it.
    pub(super) fn activity_change(&self, report: &LoanReport) -> Option<Statement> {
        let loan = self.row.counted();
        let was_running = self.stored.counted.is_some() && self.stored.counted().is_running();
        if !loan.is_running() {
            // Another call may have recorded a loan that no report has shared.
            let ends_entry = matches!(
                report.entry,
                CounterEntry::Running | CounterEntry::Recorded(_)
            ) && report.state.status().has_ended()
                && self.row.ended_at() > self.stored.ended_at();
            let cause = loan.end.unwrap_or(WithdrawCause::Error);
            return (was_running || ends_entry).then(|| withdrawal(StatementId([0; 32]), cause));
        }
        if was_running && !self.changes.borrower_corrected {
            return None;
        }

        let identifier = self.borrower.first()?;
        Some(Statement::Activity(Activity {
            subject: identifier.current,
            id_type: identifier.id_type?,
            kind: ActivityKind::Granted,
            observed_at: loan.granted_at?,
            case_ref: None,
            journey: None,
        }))
    }

    /// Whether these reports correct, void or undo states that the counter may have.
    fn overrules_states(&self, row: &LoanRow) -> bool {
        // After a restore, the counter may have a later state than the last report that the node knows.
        let ends_as_absent = row.has_ended_as_absent() && !self.stored.has_ended_as_absent();
        self.changes.is_correction
            || (ends_as_absent && row.grant.is_some())
            || !self.undone.states.is_empty()
            || row.voided_at != self.stored.voided_at
            || (self.stored.grant.is_some() && row.grant.is_none())
    }

    /// The outbox's item for this loan. It has only what the node cannot read from `row` later.
    fn outbox_item(&self, row: &LoanRow) -> QueuedLoan {
        let lost = if row.identifiers.is_empty() {
            &self.stored.identifiers[..]
        } else {
            &[]
        };
        QueuedLoan {
            key: loan_key(&self.number),
            tags: lost.iter().flat_map(|it| it.tags.clone()).collect(),
            undone: if self.undone.states.is_empty() {
                Vec::new()
            } else {
                lost.to_vec()
            },
            former: tag_bytes(&self.findings.retracted),
            overrules: self.overrules_states(row),
            is_correction: self.changes.is_correction,
            loss: None,
        }
    }
}

/// Queues a reported loan for the counter, and completes `row`, which was taken out of `loan`. Returns
/// whether it was queued.
///
/// The end or the reinstatement of a loan that no report has asked to share is sent too, without its
/// borrower, because another call may have recorded it.
pub(super) fn queue(
    loan: &MergedLoan,
    row: &mut LoanRow,
    repeat_filter: Option<&RepeatFilter>,
    evidence: &EvidenceCache,
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<bool> {
    let MergedLoan { number, stored, .. } = loan;
    let runs_unshared = |row: &LoanRow| row.grant.is_none() && !row.has_ended();
    let is_reinstated = row.reinstated_at > stored.reinstated_at;
    if loan.findings.retracted.is_empty()
        && !is_reinstated
        && runs_unshared(stored)
        && runs_unshared(row)
    {
        return Ok(false);
    }

    loan.lift_bar(feeds.own.member, row, work)?;

    let assessed = evidence
        .history(reader(feeds, work), row.all_tags())?
        .assess_default(number, row);
    let counted = loan.note_closes(row, assessed);
    row.counted = Some(counted);
    row.number = Some(number.clone());

    let may_skip = !loan.overrules_states(row) && loan.findings.retracted.is_empty();
    if may_skip && repeat_filter.is_some_and(|filter| filter.is_repeat(stored, row)) {
        return Ok(false);
    }

    row.counted = Some(note_queued(counted, stored, row, repeat_filter, work)?);
    enqueue(QueuedWrite::Loan(loan.outbox_item(row)), work)?;
    Ok(true)
}

/// Notes in `counted` that `row` is about to be queued: whether that resumes the loan during a replay,
/// and whether later reports may be skipped as repeats of it.
fn note_queued(
    mut counted: CountedLoanRow,
    stored: &LoanRow,
    row: &LoanRow,
    repeat_filter: Option<&RepeatFilter>,
    work: &Work<'_>,
) -> Result<CountedLoanRow> {
    let had_run = stored.counted.is_some() && stored.counted().has_run;
    let loan = row.counted();
    if !had_run && loan.has_run && is_replaying(&work.draft)? {
        counted.resumed_at = Some(work.now.micros());
    }

    // Another call can record a sold loan again, so the next report must be sent to end it.
    let is_repeatable = loan.has_run && matches!(loan.end, None | Some(WithdrawCause::Repaid));
    counted.sent = None;
    if repeat_filter.is_some() && is_repeatable {
        counted.sent = Some(SentReportRow {
            item: OutboxRow::read(&work.draft)?.last + 1,
            as_of: loan.as_of,
        });
    }
    Ok(counted)
}

/// Remembers that a dispute of a loan's entry is upheld, for as long as a feed would. This needs a
/// marker, because the loan's row may not exist yet, and forgets a borrower who is reported in
/// error.
pub(crate) fn keep_upheld(
    number: &str,
    tag: SubjectTag,
    ground: Option<DisputeGround>,
    work: &mut Work<'_>,
) {
    keep_marker(marker_key(UPHELD, number, tag), work.now.micros(), work);
    if !denies_loan(ground) {
        keep_marker(marker_key(NOT_DENIED, number, tag), work.now.micros(), work);
    }
}

/// Stores a time under `key`, for as long as a loan's entry can last.
pub(super) fn keep_marker(key: Vec<u8>, time: i64, work: &mut Work<'_>) {
    let kept_until = Some(work.now.plus(activity_kept(ActivityKind::Granted)).micros());
    let row = RequestRow {
        time,
        kept_until,
        ..RequestRow::default()
    };
    work.draft.put(key, &row);
}

impl History<'_> {
    /// This member's activity with this case number that a dispute has ended, if any.
    fn disproved_activity(&self, kind: ActivityKind, number: &str) -> Option<StatementId> {
        let lost = self.lost_activities(self.tags.iter(), kind, number);
        lost.first().map(|(id, _)| *id)
    }

    /// The last upheld dispute of a loan's entry.
    pub(super) fn upheld_entry(&self, number: &str) -> Result<Option<LostDispute>> {
        let ledger = self.reader.ledger;
        if !Feature::Counter.is_used_by(ledger)? {
            return Ok(None);
        }

        let latest =
            |domain| latest_marker(ledger, domain, number, self.tags.iter().map(|on| on.tag));
        let Some(at) = latest(UPHELD)? else {
            return Ok(None);
        };
        Ok(Some(LostDispute {
            closed_at: at.micros(),
            is_denial: latest(NOT_DENIED)? != Some(at),
            ..LostDispute::default()
        }))
    }
}

/// The latest time in a loan's markers under these tags.
pub(super) fn latest_marker(
    ledger: &dyn Ledger,
    domain: &str,
    number: &str,
    tags: impl Iterator<Item = SubjectTag>,
) -> Result<Option<Time>> {
    let mut latest = None;
    for tag in tags {
        let kept = row::<RequestRow>(ledger, &marker_key(domain, number, tag))?;
        latest = latest.max(kept.map(|it| time(it.time)));
    }
    Ok(latest)
}

/// Updates the counter's entries after changes to their flags and activity in the feeds.
#[derive(Debug, Default)]
pub(crate) struct DefaultWatch {
    pass: DefaultPass,
    first_step_at: Option<Time>,
}

impl DefaultWatch {
    /// Follows this step's withdrawals, disputes and answers at once. Recalls, erasures and missed
    /// deadlines are found by the hourly pass.
    pub(crate) fn step(&mut self, ticks: bool, feeds: &Feeds, work: &mut Work<'_>) -> Result<()> {
        let since = *self.first_step_at.get_or_insert(work.now);
        for id in std::mem::take(&mut work.contested) {
            let own = target(&work.draft, id)?.filter(|it| it.position.member == feeds.own.member);
            match own.map(|it| (it.kind, it.subject)) {
                Some((TargetKind::Flag, Some(tag))) => follow_flag((id, tag), feeds, work)?,
                Some((TargetKind::Activity, Some(tag))) => {
                    follow_activity((id, tag), since, feeds, work)?;
                }
                _ => {}
            }
        }

        self.pass
            .defaulted
            .extend(std::mem::take(&mut work.defaulted));
        if self.pass.begin(work.now) {
            unreadable::expire(work)?;
        }

        if !ticks {
            return Ok(());
        }
        let mut rows = self.pass.next_page(work)?;
        rows.retain(|it| it.counted.is_some());
        for loans in rows.chunk_by(|one, next| one.identifiers == next.identifiers) {
            reassess(loans, feeds, work)?;
        }
        Ok(())
    }
}

/// Updates a loan's entry after a withdrawal, dispute or answer that names one of its flags.
fn follow_flag(
    (flag, tag): (StatementId, SubjectTag),
    feeds: &Feeds,
    work: &mut Work<'_>,
) -> Result<()> {
    let Some(number) = own_case_number(&work.draft, flag)? else {
        return Ok(());
    };
    let reader = reader(feeds, work);

    let row = reader.loan_row(&number)?;
    let is_disowned = reader
        .tag(tag)?
        .flags()
        .any(|it| it.placed.id == flag && it.is_disowned());
    if is_disowned {
        // A stranger's document that a correction has removed says nothing about the real borrower.
        let is_stranger = row.as_ref().is_some_and(|it| !it.has_tag(&tag.0));
        let tags = if is_stranger {
            vec![tag]
        } else {
            reader.activity_tags(flag, tag)?
        };
        enqueue(
            QueuedWrite::Disown {
                number,
                tags: tag_bytes(&tags),
            },
            work,
        )?;
    }

    row.filter(|it| it.counted.is_some())
        .map_or(Ok(()), |row| reassess(&[row], feeds, work))
}

/// Assesses loans of one borrower again, and queues those whose result has changed.
pub(super) fn reassess(loans: &[LoanRow], feeds: &Feeds, work: &mut Work<'_>) -> Result<()> {
    let history = reader(feeds, work).borrower_history(&loans[0])?;
    let assess = |row: &LoanRow| Some(history.assess_default(row.number(), row));
    let assessed: Vec<_> = loans.iter().map(assess).collect();

    for (row, counted) in loans.iter().zip(assessed) {
        if counted != row.counted {
            let key = loan_key(row.number());
            let row = LoanRow {
                counted,
                ..row.clone()
            };
            work.draft.put(&key, &row);
            enqueue(QueuedWrite::loan(key), work)?;
        }
    }
    Ok(())
}

impl EvidenceReader<'_> {
    /// The feed's copy of an activity, if a dispute has ended it. It must not return at the counter.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn disproved_copy(
        self,
        activity: &Activity,
        tags: Vec<SubjectTag>,
    ) -> Result<Option<StatementId>> {
        let Some(number) = &activity.case_ref else {
            return Ok(None);
        };
        Ok(self
            .history(tags)?
            .disproved_activity(activity.kind, number))
    }
}

impl History<'_> {
    /// Finds from a loan's flags whether it has a default that counts, and whether this member has
    /// agreed that it is not the borrower's.
    fn assess_default(&self, number: &str, row: &LoanRow) -> CountedLoanRow {
        let mut flags =
            self.own_flags(|it| it.flag.reason == Reason::Overdue && it.is_of_loan(number));

        let defaults: Vec<_> = row.defaults(self.reader.now).collect();
        let scored_default = |it: &KnownFlag<'_>| {
            let dated = defaults
                .iter()
                .rfind(|dated| dated.is_flagged_by(it.flag.observed_at))?;
            it.is_scored().then_some(dated.state.as_of)
        };
        flags.sort_by_key(|it| std::cmp::Reverse(it.flag.observed_at));
        let latest = flags.iter().find_map(scored_default);

        CountedLoanRow {
            has_defaulted: latest.is_some(),
            defaulted_at: latest.and_then(|as_of| row.default_began(as_of)),
            is_disowned: flags.iter().any(KnownFlag::is_disowned)
                || self
                    .disproved_activity(ActivityKind::Granted, number)
                    .is_some(),
            ..row.counted.unwrap_or_default()
        }
    }
}
