//! Turns a lender's loan reports into signed statements.
//!
//! A lender only reports the state of each loan, typically every night. This module works out which
//! flags, cures and withdrawals that requires. `docs/guides/loans.md` has the rules as the lender
//! sees them.
//!
//! # Terms
//!
//! - A **state** is what one report says about a loan at its time `as_of`, such as "65 days
//!   overdue". A report is **late** if a later state is stored. A **correction** replaces the state
//!   with its `as_of`. A **back-fill** only adds past states.
//! - The loan's **row** ([`LoanRow`]) holds all its states, in `row.history`, and never leaves the
//!   member. The **deciding state**, `row.payment()`, is the latest one that is not a sale.
//! - The **evidence** is what has been signed about the borrower's tags. Its type is `History`, so a
//!   variable `history` is the evidence, and not the row's list of states.
//! - A **document** is an identifier such as an ID number or a passport, as opposed to a phone, card
//!   or device. A loan is flagged under each of its documents.
//! - The **current flag** is the OVERDUE flag of the deciding state, and can lead to a measure. A
//!   **history flag** records past arrears, and cannot. A flag is **open** until it ends or is cured
//!   as repaid. A recent flag **covers** later states that would only repeat it.
//! - To **retract** a statement is to withdraw it as a mistake. A flag that ends in another way
//!   remains a true record of past arrears.
//! - A flag over the quota is either **held**, which means signed but not counted, or **waiting**,
//!   which means that the node signs it later.
//! - A loan is **shared** if a report asks to record it as activity at the counter, and **private** if
//!   a report rules that out. The feeds may have stored activity, but get no new one.
//! - **Other calls** are those that sign statements directly. The loan's number is their case
//!   number. `row.has_derived(id)` tells the statements of reports from theirs.
//! - A loan's **standing** says whether a dispute keeps it from being flagged or counted. A person's
//!   report with `new_facts` can **reinstate** it.
//! - A loan's **entry** is what the counter has of it. Each report says what the node knows of that
//!   entry, so the outcome that the planner gives the report is final.
//! - A **complete list** has all outstanding loans of one kind. A loan that its list lacks is **absent**,
//!   and later **ends** without a report (`lists`).
//! - A **caveat** tells the sender why a report was refused, or has less effect than expected.
//!
//! # Steps
//!
//! [`report_loans`] first plans the whole batch without writing. `plan` runs these steps for each
//! loan:
//!
//! 1. `merge` adds the reports to the row, or refuses those that conflict with it.
//! 2. `read_history` reads the evidence, and `lost` the disputes that the loan has lost.
//! 3. `derive` finds its `standing`, compares the row with the evidence, and lists the statements
//!    that are missing.
//! 4. `limits` applies the quota and the daily limits to them, and `plan/sharing` refuses a new loan
//!    that is neither shared nor private.
//! 5. `outcome` chooses each report's result and caveat.
//!
//! A report that only continues a *steady* loan skips these steps, and is just recorded (`plan/steady`).
//!
//! This file then signs the statements and stores the rows in the same step of the replica, and
//! `counter` queues the loans that the counter must learn about.
//!
//! # An overdue report
//!
//! The report becomes the row's latest state, and the policy maps its days overdue to a severity.
//! If an open flag already says the same, or covers the state, that flag stays. Otherwise a new flag
//! replaces it under every document, unless a dispute, a later statement from another call or the
//! report's age rules that out. If the quota is used up, a first or more severe flag is held or
//! refused, while an equal or milder one waits. A late report normally gets only a history
//! flag. When a later report says that the loan is paid, the open flags are cured.
//!
//! A shared loan is also queued for the counter, where it stays a running loan. It becomes a default
//! there only from 90 days overdue or when written off, and only while its flag counts.

mod absent;
mod activity;
mod audit;
mod borrowers;
mod consent;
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
mod index;
mod limits;
mod lists;
mod lost;
mod merge;
mod outcome;
mod plan;
mod read_history;
mod recheck;
mod recovery;
mod refusals;
mod reinstatement;
mod renewal;
mod renumbered;
mod repeats;
mod replay;
mod row;
mod sale;
mod standing;
mod switch;
mod undo;
mod waiting;

pub(crate) use consent::note_entry_erasure;
pub(crate) use copies::store_copies;
pub(crate) use counter::{DefaultWatch, keep_upheld};
pub(crate) use drawdowns::forget_mistaken_drawdowns;
pub(crate) use erased::bar_loan;
pub use index::LoanIndex;
pub(crate) use index::list_conceded_loans;
pub use lists::ListScan;
pub(crate) use lists::confirm_absences;
pub(crate) use recovery::LossRecovery;
pub use replay::{LoanReplay, ReplayError};
pub use standing::LoanStanding;
pub use switch::FeedActivity;
pub(crate) use switch::move_activity;
pub(crate) use waiting::WaitingQueue;

use interlock_record::{Reason, Statement, StatementId, Time};

use self::limits::Admission;
use self::merge::upgrade;
use self::plan::{Plan, PlannedLoan, plan};
use self::repeats::RepeatFilter;
use crate::ledger::rows::{LoanIdentifierRow, LoanRow};
use crate::ledger::{Column, Feature, Result, loan_key};
use crate::local::{IdentifierTags, LocalSettings, Mode};
use crate::replica::evidence::known::{EvidenceCache, EvidenceReader, History};
use crate::replica::publish::{Publisher, drop_simulated_case, keep_known_case, reader};
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::erasure::destroy_loan;
use crate::replica::step::interface::{
    LoanBatch, LoanCaveat, LoansReported, PublishRefused, SaltedDraft, Seed,
};
use crate::replica::step::work::{DefaultedLoan, Work};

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

impl<'a> EvidenceReader<'a> {
    /// The evidence on all tags of a loan's borrower.
    pub(crate) fn borrower_history(self, row: &LoanRow) -> Result<History<'a>> {
        self.history(row.all_tags())
    }

    /// The loan with this number, unless it was never reported or has expired.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn loan(self, number: &str) -> Result<Option<StoredLoan>> {
        let Some(mut row) = self.loan_row(number)? else {
            return Ok(None);
        };
        upgrade(&mut row);
        // An undo has removed all of its states.
        if row.history.is_empty() {
            return Ok(None);
        }

        let history = self.borrower_history(&row)?;
        let mut flags =
            history.own_flags(|it| it.flag.reason == Reason::Overdue && it.has_case(Some(number)));
        // A record has one copy of the flag per document. Keep the first, which is under the
        // preferred one.
        flags.dedup_by_key(|it| (it.placed.position.time, it.flag.observed_at));

        let is_running = match row.counted {
            Some(_) => row.counted().is_running(),
            None => history
                .grants(number)
                .any(|(_, it)| it.withdrawn_at.is_none() && !history.is_disproved(it)),
        };

        Ok(Some(StoredLoan {
            identifier: row.borrower().into_iter().next(),
            row,
            flag: flags.last().map(|it| it.placed.id),
            is_running,
        }))
    }

    /// When the loan's latest flag was observed, of those that count and that no cure has lowered.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn flagged_at(self, row: &LoanRow) -> Result<Option<Time>> {
        let history = self.borrower_history(row)?;
        let flags = history.own_flags(|it| it.has_case(Some(row.number())));
        let open = flags.iter().filter(|it| it.is_live() && !it.is_cured());
        Ok(open.map(|it| it.flag.observed_at).max())
    }

    /// Whether a report after `since` says that the loan has caught up, or was sold to a member.
    pub(crate) fn have_arrears_ended(self, number: &str, since: Time) -> Result<bool> {
        let Some(mut row) = self.loan_row(number)? else {
            return Ok(false);
        };
        upgrade(&mut row);

        let mut later = row.states().filter(|it| it.as_of >= since.micros());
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
) -> Result<Result<LoansReported, PublishRefused>> {
    if let Some(refused) = feeds.trustee_refusal() {
        return Ok(Err(refused));
    }
    // Even a report that derives nothing needs all of this feed's records: one may flag the loan.
    if let Err(refused) = publisher.check_up_to_date(feeds, work)? {
        return Ok(Err(refused));
    }

    let mut keys: Vec<_> = batch.reports.iter().map(|it| loan_key(&it.loan)).collect();
    prefetch(batch, &keys, work)?;
    let renew_every = settings.loans.renewal(reader(feeds, work).policy());
    let repeat_filter = RepeatFilter::read(renew_every, work)?;
    let Plan {
        outcomes,
        mut writes,
        continued,
        numbered,
    } = plan(
        batch,
        &keys,
        feeds,
        settings,
        repeat_filter.as_ref(),
        reader(feeds, work),
    )?;

    for (id, report) in numbered {
        keep_known_case(id, &batch.reports[report].loan, work)?;
    }

    let mut executor = PlanExecutor {
        batch,
        repeat_filter,
        seed: batch.seed.clone(),
        answer: LoansReported {
            outcomes,
            sequence: 0,
        },
        publisher,
        feeds,
        work,
    };
    // The breaker holds whole records, so flags over the quota get records of their own.
    let held = writes
        .extract_if(.., |write| write.admission == Ok(Admission::Held))
        .collect();
    for mut writes in [writes, held] {
        if let Err(refused) = executor.sign_statements(&mut writes)? {
            return Ok(Err(refused));
        }
        if let Err(refused) = executor.store_loans(&mut writes)? {
            return Ok(Err(refused));
        }
    }
    let mut answer = executor.answer;

    let mut is_marked = vec![false; batch.reports.len()];
    for (report, mut row) in continued {
        is_marked[report] = batch.list.as_ref().is_some_and(|it| it.mark(&mut row));
        row.pack();
        let key = std::mem::take(&mut keys[report]);
        LoanIndex::Absent.update(&key, false, &row, work)?;
        work.draft.put(key, &row);
    }

    if let Some(list) = &batch.list {
        let reports = batch.reports.iter().zip(is_marked);
        let others = reports.filter_map(|(it, is_marked)| (!is_marked).then_some(&it.loan));
        list.mark_all(others, &settings.loans, work)?;
    }
    if let Some(list) = &batch.absent_from {
        list.store(&batch.author, work)?;
    }

    if batch.has_current_reports() {
        refusals::clear(batch, &mut answer.outcomes, &settings.loans, work)?;
    }
    if !work.disputes.is_empty() {
        publisher.copy_disputes(feeds, work)?;
    }
    Ok(Ok(answer))
}

/// Reads ahead the rows that planning, signing and deciding each read.
fn prefetch(batch: &LoanBatch, keys: &[Vec<u8>], work: &mut Work<'_>) -> Result<()> {
    let identifiers = batch.reports.iter().flat_map(|it| &it.borrower);
    let mut tags: Vec<_> = identifiers.flat_map(|it| it.all.iter().copied()).collect();
    // A borrower's evidence grows with their loans, so it must not be read once for each.
    tags.sort_unstable();
    tags.dedup();
    for column in [Column::Evidence, Column::Decisions, Column::Local] {
        work.draft.prefetch(column, &tags)?;
    }
    work.draft
        .prefetch_keys(Column::Retention, keys.iter().map(Vec::as_slice))
}

/// Signs and stores what was planned for a batch.
struct PlanExecutor<'a, 'w> {
    batch: &'a LoanBatch,
    repeat_filter: Option<RepeatFilter>,
    seed: Seed,
    answer: LoansReported,
    publisher: &'a mut Publisher,
    feeds: &'a mut Feeds,
    work: &'a mut Work<'w>,
}

impl PlanExecutor<'_, '_> {
    /// Signs the loans' statements.
    fn sign_statements(
        &mut self,
        writes: &mut [PlannedLoan],
    ) -> Result<Result<(), PublishRefused>> {
        let mut drafts = Vec::new();
        let mut atomic = Vec::new();
        for write in &*writes {
            let statements = || write.statements.iter().map(|(_, statement)| statement);
            // In separate records, a measure would end between a withdrawal and the corrected flag.
            if statements().any(|it| matches!(it, Statement::Withdraw(_))) {
                atomic.push(drafts.len()..drafts.len() + write.statements.len());
            }
            drafts.extend(statements().map(|it| draft(it, write, &mut self.seed)));
        }

        let signed = self
            .publisher
            .sign_derived(&drafts, atomic, self.feeds, self.work)?;
        let mut signed = match signed {
            Ok(signed) => signed.into_iter(),
            Err(refused) => return Ok(Err(refused)),
        };

        for write in writes {
            let statements = std::mem::take(&mut write.statements);
            for ((report, statement), (id, sequence)) in statements.iter().zip(&mut signed) {
                let row = if write.admission.is_err() {
                    &mut write.loan.stored
                } else {
                    &mut write.loan.row
                };
                row.derived.push(LoanRow::id_prefix(id));
                self.answer.outcomes[*report].ids.push(id);
                self.answer.sequence = sequence;

                write.loan.note_late_flag(id, statement, self.work);
                if matches!(statement, Statement::Cure(_) | Statement::Withdraw(_)) {
                    write.loan.mark_end(id);
                }
                if write.admission == Ok(Admission::Held) && matches!(statement, Statement::Flag(_))
                {
                    self.answer.outcomes[*report].caveat = Some(LoanCaveat::Held(sequence));
                }
            }
        }
        Ok(Ok(()))
    }

    /// Stores each loan's row, its audit entries and its simulated flag.
    fn store_loans(&mut self, writes: &mut [PlannedLoan]) -> Result<Result<(), PublishRefused>> {
        let evidence = EvidenceCache::default();
        for write in writes {
            // The draft needs the row, which storing moves out of the write.
            let simulated = write
                .simulated
                .as_ref()
                .map(|flag| draft(flag, write, &mut self.seed));

            if write.admission.is_err() {
                self.store_refused(write);
            } else {
                self.store_merged(write, &evidence)?;
            }
            audit::audit(self.batch, write, &self.answer.outcomes, self.work)?;

            if let Some(flag) = simulated
                && let Err(refused) =
                    self.publisher
                        .raise_simulated(&[flag], None, self.feeds, self.work)?
            {
                return Ok(Err(refused));
            }
        }
        Ok(Ok(()))
    }

    /// Keeps the previous row of a loan whose reports a limit has refused, with the ids of any cures
    /// and withdrawals that were signed anyway.
    fn store_refused(&mut self, write: &mut PlannedLoan) {
        let PlannedLoan {
            reports,
            loan,
            derived,
            ..
        } = write;
        let mut stored = loan.stored.clone();

        // A waiting renewal must not bring back the flag that those statements have ended.
        if stored.latest != loan.row.latest
            && !derived.statements.is_empty()
            && let Some(deciding) = loan.stored.payment()
            && let Some(dated) = stored.state_at_mut(deciding.as_of)
        {
            dated.waiting = None;
        }

        if !stored.content_id.is_empty() {
            self.work
                .draft
                .put(std::mem::take(&mut reports.key), &stored);
        }
    }

    /// Moves the merged row out of a write and into the ledger.
    fn store_merged(&mut self, write: &mut PlannedLoan, evidence: &EvidenceCache) -> Result<()> {
        let PlannedLoan {
            reports,
            loan,
            derived,
            ..
        } = write;
        let key = std::mem::take(&mut reports.key);
        let number = &loan.number;
        // A write without a change derives no simulated flag to replace the stored one.
        let is_change = self.answer.outcomes[reports.main].is_change;
        let derives_current = is_change && (loan.is_current() || loan.is_restored());

        loan.note_eased_flags(self.feeds, self.work)?;
        let mut row = std::mem::take(&mut loan.row);
        row.identifiers = loan.borrower.iter().map(LoanIdentifierRow::from).collect();

        // Of a completely undone loan, only the counter still needs the number.
        let is_undone = row.history.is_empty() && !loan.undone.states.is_empty();
        if is_undone && row.counted.is_none() {
            row.number = None;
        } else if row.number.is_none() {
            row.number = Some(number.clone());
        }

        // A previous row that has expired, named the wrong person or was completely undone must leave
        // the disk and the backups.
        if row.content_id.is_empty() || !loan.findings.retracted.is_empty() || is_undone {
            if let Some(previous) = self.work.draft.row::<LoanRow>(&key)? {
                destroy_loan(&key, &previous, self.work);
            }
            row.content_id = self.seed.bytes::<32>().to_vec();
        }
        for tag in &loan.findings.retracted {
            let checks = &mut self.feeds.erasures.checks;
            checks.delete_drawdowns(number, *tag, self.work)?;
        }

        if loan.stored.simulated {
            // The current flag was derived again, which replaces the simulated one.
            if derives_current {
                for tag in loan.tags() {
                    drop_simulated_case(tag, number, self.work)?;
                }
            }
            for tag in &loan.findings.retracted {
                drop_simulated_case(*tag, number, self.work)?;
            }
        }

        if self.work.uses_counter && self.work.mode != Mode::Simulated {
            let filter = self.repeat_filter.as_ref();
            let is_queued =
                counter::queue(loan, &mut row, filter, evidence, self.feeds, self.work)?;
            if !is_queued {
                // The node need not find out whether the counter refuses these reports.
                for report in &reports.indexes {
                    self.answer.outcomes[*report].running = None;
                }
            }
        }
        if self.work.uses_counter && row.has_default(self.work.now) {
            self.work
                .defaulted
                .push(DefaultedLoan::new(key.clone(), &row));
        }
        self.work.rematch.note_loan_change(&loan.stored, &row);
        waiting::enqueue(&key, &row, self.work);

        row.pack();
        self.work.draft.put(&key, &row);
        for index in [LoanIndex::Disputed, LoanIndex::Absent] {
            index.update(&key, index.contains(&loan.stored), &row, self.work)?;
        }
        derived.links.store(self.work)?;
        self.work.draft.add_feature(Feature::Loans)
    }
}

/// Salts a statement, and adds the reference of the notice that the borrower got about its state.
fn draft(statement: &Statement, write: &PlannedLoan, seed: &mut Seed) -> SaltedDraft {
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
