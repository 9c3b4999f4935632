//! Loan reports. `merge` folds them into one row per loan, `derive` compares that row with the signed
//! evidence, and `plan` applies the `limits`. This module signs the statements and stores the rows in
//! the same step.

mod activity;
mod audit;
mod copies;
mod counter;
mod defaults;
mod derive;
mod disputes;
mod documents;
mod drawdowns;
mod easing;
mod erased;
mod flags;
mod history;
mod limits;
mod merge;
mod outcome;
mod plan;
mod read_history;
mod recheck;
mod recovery;
mod renewal;
mod repeats;
mod replay;
mod sale;
mod switch;
mod undo;
mod waiting;

pub(crate) use copies::store_copies;
pub(crate) use counter::{DefaultWatch, keep_upheld};
pub(crate) use drawdowns::forget_mistaken_drawdowns;
pub(crate) use erased::bar_loan;
pub(crate) use recovery::LossRecovery;
pub use replay::{LoanReplay, ReplayError};
pub use switch::FeedActivity;
pub(crate) use switch::move_activity;
pub(crate) use waiting::WaitingQueue;

use interlock_record::{Reason, Statement, StatementId, Time};

use crate::ledger::rows::{LoanIdentifierRow, LoanRow};
use crate::ledger::{Column, Feature, LedgerError, loan_key};
use crate::local::{IdentifierTags, LocalSettings, Mode};
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::member::loans::activity::{grants, is_disproved};
use crate::replica::member::loans::limits::is_activity;
use crate::replica::member::loans::merge::upgrade;
use crate::replica::member::loans::plan::{LoanWrite, Plan, plan};
use crate::replica::member::loans::repeats::RepeatFilter;
use crate::replica::publish::{
    Publisher, drop_simulated_case, keep_known_case, reader, withdrawal,
};
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::erasure::destroy_loan;
use crate::replica::step::interface::{
    LoanBatch, LoanCaveat, LoanOutcome, LoansReported, PublishRefused, SaltedDraft, Seed,
};
use crate::replica::step::work::Work;

/// A loan's row, and the current state of its statements.
#[derive(Debug, Clone)]
pub struct StoredLoan {
    /// The row.
    pub row: LoanRow,
    /// The borrower's preferred identifier; `None` if the loan was reported in error.
    pub identifier: Option<IdentifierTags>,
    /// The latest OVERDUE flag.
    pub flag: Option<StatementId>,
    /// Whether other members count the loan as running.
    pub is_running: bool,
}

impl StoredLoan {
    /// All of the borrower's identifiers, the preferred one first.
    pub fn identifiers(&self) -> Vec<IdentifierTags> {
        self.row.borrower()
    }
}

impl EvidenceReader<'_> {
    /// The loan with this number, unless it was never reported or has expired.
    ///
    /// # Errors
    /// [`LedgerError`].
    pub fn loan(self, number: &str) -> Result<Option<StoredLoan>, LedgerError> {
        let Some(mut row) = self.loan_row(number)? else {
            return Ok(None);
        };
        upgrade(&mut row);
        // An undo has removed all of its states.
        if row.history.is_empty() {
            return Ok(None);
        }
        let borrower = row.borrower();
        let history = self.history(borrower.iter().flat_map(|it| it.all.iter().copied()))?;
        let mut flags =
            history.own_flags(|it| it.flag.reason == Reason::Overdue && it.has_case(Some(number)));
        // Of the copies in one record, the first is under the preferred document.
        flags.dedup_by_key(|it| (it.placed.position.time, it.flag.observed_at));
        let mut grants = history
            .tags
            .iter()
            .flat_map(|on| grants(&history, on, number));
        let is_running = match row.counted {
            Some(_) => row.counted().is_running(),
            None => grants.any(|(_, it)| it.withdrawn_at.is_none() && !is_disproved(&history, it)),
        };
        Ok(Some(StoredLoan {
            row,
            identifier: borrower.into_iter().next(),
            flag: flags.last().map(|it| it.placed.id),
            is_running,
        }))
    }

    /// Whether a report after `since` says that the loan has caught up, or was sold to a member.
    pub(crate) fn have_arrears_ended(self, number: &str, since: Time) -> Result<bool, LedgerError> {
        let Some(mut row) = self.loan_row(number)? else {
            return Ok(false);
        };
        upgrade(&mut row);
        let mut later = row
            .history
            .iter()
            .map(|it| &it.state)
            .filter(|it| it.as_of >= since.micros());
        Ok(later.any(|it| it.is_caught_up() || self.is_member(it.buyer.as_deref())))
    }

    /// Whether a loan's buyer is an active member.
    fn is_member(self, buyer: Option<&str>) -> bool {
        let mut members = self.charters.newest().active().map(|(member, _)| member);
        buyer.is_some_and(|buyer| members.any(|it| it.as_str().eq_ignore_ascii_case(buyer)))
    }
}

/// Applies a batch. After a refusal, the batch can be sent again as it is.
pub(crate) fn report_loans(
    batch: &LoanBatch,
    publisher: &mut Publisher,
    feeds: &mut Feeds,
    settings: &LocalSettings,
    work: &mut Work<'_>,
) -> Result<Result<LoansReported, PublishRefused>, LedgerError> {
    if let Some(refused) = feeds.trustee_refusal() {
        return Ok(Err(refused));
    }
    // Even a report that derives nothing needs all of this feed's records: one may flag the loan.
    if let Err(refused) = publisher.check_up_to_date(feeds, work)? {
        return Ok(Err(refused));
    }
    let keys: Vec<_> = batch.reports.iter().map(|it| loan_key(&it.loan)).collect();
    prefetch(batch, &keys, work)?;
    let repeat_filter =
        RepeatFilter::read(settings.loans.renewal(reader(feeds, work).policy()), work)?;
    let Plan {
        outcomes,
        mut writes,
        grants,
    } = plan(batch, &keys, feeds, settings, reader(feeds, work))?;
    let mut answer = LoansReported {
        outcomes,
        sequence: 0,
    };
    for (id, report) in grants {
        keep_known_case(id, &batch.reports[report].loan, work)?;
    }
    let mut seed = batch.seed.clone();
    // The breaker holds whole records, so flags over the quota get their own.
    let held = writes.extract_if(.., |write| write.is_held).collect();
    for mut writes in [writes, held] {
        let mut drafts = Vec::new();
        let mut atomic = Vec::new();
        for write in &writes {
            // A measure would end between a withdrawal and the flag that corrects it.
            if write
                .statements
                .iter()
                .any(|(_, it)| matches!(it, Statement::Withdraw(_)))
            {
                atomic.push(drafts.len()..drafts.len() + write.statements.len());
            }
            drafts.extend(
                write
                    .statements
                    .iter()
                    .map(|(_, it)| draft(it, write, &mut seed)),
            );
        }
        let mut signed = match publisher.sign_derived(&drafts, atomic, feeds, work)? {
            Ok(signed) => signed.into_iter(),
            Err(refused) => return Ok(Err(refused)),
        };
        // An activity that has already ended is withdrawn in the next record, because that needs its id.
        let mut ends = Vec::new();
        for write in &mut writes {
            let statements = std::mem::take(&mut write.statements);
            for ((report, statement), (id, sequence)) in statements.iter().zip(&mut signed) {
                note(write, *report, (id, sequence), &mut answer);
                write.loan.note_late_flag(id, statement, work);
                if matches!(statement, Statement::Cure(_) | Statement::Withdraw(_)) {
                    write.loan.mark_end(id);
                }
                if write.is_held && matches!(statement, Statement::Flag(_)) {
                    answer.outcomes[*report].caveat = Some(LoanCaveat::Held(sequence));
                }
                let cause = write
                    .derived
                    .activity_ended
                    .filter(|_| is_activity(statement));
                ends.extend(
                    cause.map(|cause| SaltedDraft::new(seed.bytes(), withdrawal(id, cause))),
                );
            }
        }
        let signed = match publisher.sign_derived(&ends, Vec::new(), feeds, work)? {
            Ok(signed) => signed,
            Err(refused) => return Ok(Err(refused)),
        };
        for (write, signed) in writes
            .iter_mut()
            .filter(|it| it.derived.activity_ended.is_some())
            .zip(signed)
        {
            note(write, write.report, signed, &mut answer);
        }
        for write in &mut writes {
            let number = &batch.reports[write.report].loan;
            let simulated = write
                .simulated
                .as_ref()
                .map(|flag| draft(flag, write, &mut seed));
            store(
                number,
                write,
                &mut answer.outcomes,
                repeat_filter.as_ref(),
                &mut seed,
                feeds,
                work,
            )?;
            audit::audit(batch, write, &answer.outcomes, work)?;
            if let Some(flag) = simulated
                && let Err(refused) = publisher.raise_simulated(&[flag], None, feeds, work)?
            {
                return Ok(Err(refused));
            }
        }
    }
    if !work.disputes.is_empty() {
        publisher.copy_disputes(feeds, work)?;
    }
    Ok(Ok(answer))
}

/// Reads ahead the rows that planning, signing and deciding each read.
fn prefetch(batch: &LoanBatch, keys: &[Vec<u8>], work: &mut Work<'_>) -> Result<(), LedgerError> {
    let identifiers = batch.reports.iter().flat_map(|it| &it.borrower);
    let tags: Vec<_> = identifiers.flat_map(|it| it.all.iter().copied()).collect();
    for column in [Column::Evidence, Column::Decisions, Column::Local] {
        work.draft.prefetch(column, &tags)?;
    }
    work.draft
        .prefetch_keys(Column::Retention, keys.iter().map(Vec::as_slice))
}

/// Notes the id and sequence number of a signed statement in its report's outcome and its loan's row.
fn note(
    write: &mut LoanWrite,
    report: usize,
    (id, sequence): (StatementId, u64),
    answer: &mut LoansReported,
) {
    let row = if write.is_refused {
        &mut write.loan.stored
    } else {
        &mut write.loan.row
    };
    row.derived.push(LoanRow::id_prefix(id));
    answer.outcomes[report].ids.push(id);
    answer.sequence = sequence;
}

fn draft(statement: &Statement, write: &LoanWrite, seed: &mut Seed) -> SaltedDraft {
    let row = &write.loan.row;
    let state = match statement {
        Statement::Flag(flag) => row
            .history
            .iter()
            .find(|it| it.observed_at() == flag.observed_at.micros()),
        _ => None,
    };
    let notice = state
        .map(|it| &it.state)
        .or(row.payment())
        .and_then(|it| it.notice.clone());
    SaltedDraft {
        notice,
        ..SaltedDraft::new(seed.bytes(), statement.clone())
    }
}

/// Moves the merged row out of a write and into the ledger.
fn store(
    number: &str,
    LoanWrite {
        key,
        reports,
        loan,
        derived,
        is_refused,
        ..
    }: &mut LoanWrite,
    outcomes: &mut [LoanOutcome],
    repeat_filter: Option<&RepeatFilter>,
    seed: &mut Seed,
    feeds: &mut Feeds,
    work: &mut Work<'_>,
) -> Result<(), LedgerError> {
    let key = std::mem::take(key);
    let derives_current = loan.is_current() || loan.is_restored();
    if *is_refused {
        // Only the ids of the statements are new. A waiting renewal must not bring back what they have ended.
        let mut stored = loan.stored.clone();
        if stored.latest != loan.row.latest
            && !derived.statements.is_empty()
            && let Some(dated) = loan
                .stored
                .payment()
                .and_then(|it| stored.state_at_mut(it.as_of))
        {
            dated.waiting = None;
        }
        if !stored.content_id.is_empty() {
            work.draft.put(key, &stored);
        }
        return Ok(());
    }
    loan.note_eased_flags(number, feeds, work)?;
    let mut row = std::mem::take(&mut loan.row);
    row.identifiers = loan.borrower.iter().map(LoanIdentifierRow::from).collect();
    if row.content_id.is_empty()
        || !loan.retracted.is_empty()
        || (row.history.is_empty() && !loan.undone.is_empty())
    {
        // The previous row has expired or named the wrong person: it must leave the disk and backups.
        if let Some(previous) = work.draft.row::<LoanRow>(&key)? {
            destroy_loan(&key, &previous, work);
        }
        row.content_id = seed.bytes::<32>().to_vec();
    }
    for tag in &loan.retracted {
        feeds.erasures.checks.delete_drawdowns(number, *tag, work)?;
    }
    if loan.stored.simulated {
        // The current flag is derived again, and so replaced.
        let replaced = loan.tags().filter(|_| derives_current);
        for tag in replaced.chain(loan.retracted.iter().copied()) {
            drop_simulated_case(tag, number, work)?;
        }
    }
    if work.uses_counter
        && work.mode != Mode::Simulated
        && !counter::queue(number, loan, &mut row, repeat_filter, feeds, work)?
    {
        // The node need not find out whether the counter refuses these reports.
        for report in &*reports {
            outcomes[*report].running = None;
        }
    }
    if work.uses_counter && row.has_default(work.now) {
        work.defaulted.push(key.clone());
    }
    work.rematch.note_loan_change(&loan.stored, &row);
    waiting::enqueue(number, &key, &mut row, work);
    if work.packs_loans {
        row.pack();
    } else {
        row.unpack(|_| true);
    }
    if row.is_packed() {
        work.draft.add_feature(Feature::PackedLoans)?;
    }
    work.draft.put(key, &row);
    derived.links.store(work)?;
    work.draft.add_feature(Feature::Loans)
}
