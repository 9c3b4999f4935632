//! Plans a batch of loan reports without writing. `Planner::add` has the steps for one loan.

mod echo;
mod measures;
mod results;
mod routine;
mod row;
mod sharing;
mod statements;
mod steady;

use std::borrow::Cow;
use std::cell::OnceCell;
use std::collections::BTreeMap;

use interlock_record::{Measure, Statement, StatementId, Time};
use interlock_rules::policy::Schedule;

use self::measures::PlannedStatements;
use super::borrowers::Borrowers;
use super::derive::Derived;
use super::limits::{Admission, Budget};
use super::merge::{Merged, MergedLoan, time};
use super::outcome::{moot_dispute_caveat, similar_cases};
use super::read_history::read_history_and_add_tags;
use super::recovery::LossRecovery;
use super::repeats::RepeatFilter;
use crate::ledger::LedgerError;
use crate::ledger::rows::{Absence, ImportRow, LoanListRow, LoanRow};
use crate::local::{LocalSettings, Mode};
use crate::replica::evidence::known::{EvidenceReader, History};
use crate::replica::publish::import_claims::UndoScope;
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{LoanBatch, LoanCaveat, LoanOutcome, LoanReport, LoanResult};

/// A report counts as refused until it is accepted.
const REFUSED: LoanOutcome = LoanOutcome {
    result: LoanResult::Refused,
    caveat: None,
    warnings: Vec::new(),
    statements: Vec::new(),
    ids: Vec::new(),
    before: Measure::None,
    after: Measure::None,
    borrower_corrected: false,
    ends_refusal: false,
    is_routine: false,
    is_change: false,
    is_correction: false,
    is_reinstatement: false,
    former: (Measure::None, Measure::None),
    similar_cases: Vec::new(),
    imports: Vec::new(),
    standing_flag: None,
    is_already_signed: false,
    running: None,
    absence: None,
};

/// The outcomes of a batch, and the writes that bring them about.
pub(super) struct Plan {
    pub outcomes: Vec<LoanOutcome>,
    /// The loans whose statements and rows are to be written.
    pub writes: Vec<PlannedLoan>,
    /// The new rows of the loans that need no statement, each with the index of its report. They are steady,
    /// or have just become absent.
    pub continued: Vec<(usize, LoanRow)>,
    /// Earlier statements whose loan number the node may have lost, each with the index of a report
    /// that has the number.
    pub numbered: Vec<(StatementId, usize)>,
}

/// Plans a batch. `keys` has the key of each report's loan.
pub(super) fn plan(
    batch: &LoanBatch,
    keys: &[Vec<u8>],
    feeds: &Feeds,
    settings: &LocalSettings,
    repeat_filter: Option<&RepeatFilter>,
    reader: EvidenceReader<'_>,
) -> Result<Plan, LedgerError> {
    let mut by_loan: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, report) in batch.reports.iter().enumerate() {
        by_loan.entry(&report.loan).or_default().push(index);
    }
    // The quota goes to loans in request order.
    let mut loans: Vec<_> = by_loan.into_iter().collect();
    loans.sort_by_key(|(_, reports)| reports[0]);

    let undo = batch
        .undo
        .map(|id| ImportRow::find(reader.ledger, id))
        .transpose()?
        .flatten();
    let list = batch
        .absent_from
        .as_ref()
        .map(|it| LoanListRow::read(reader.ledger, &it.edition.name))
        .transpose()?;
    let mut planner = Planner {
        list,
        own_policies: OnceCell::new(),
        batch,
        reports: batch.reports.iter().map(Cow::Borrowed).collect(),
        feeds,
        recovery: LossRecovery::read(feeds, reader.ledger)?,
        settings,
        repeat_filter,
        borrowers: Borrowers::new(reader)?,
        reader,
        plan: Plan {
            outcomes: vec![REFUSED; batch.reports.len()],
            writes: Vec::new(),
            continued: Vec::with_capacity(loans.len()),
            numbered: Vec::new(),
        },
        undo: undo
            .as_ref()
            .map(|import| UndoScope::new(reader.ledger, import)),
        planned: PlannedStatements::default(),
        budget: Budget::new(batch, feeds, reader),
    };

    for (number, reports) in loans {
        planner.add(number, &keys[reports[0]], &reports)?;
    }
    Ok(planner.plan)
}

/// Plans one loan after the other, so that each sees the quota and the measures that the earlier
/// ones leave.
struct Planner<'a> {
    batch: &'a LoanBatch,
    /// Its reports, as they were merged.
    reports: Vec<Cow<'a, LoanReport>>,
    feeds: &'a Feeds,
    recovery: LossRecovery,
    settings: &'a LocalSettings,
    repeat_filter: Option<&'a RepeatFilter>,
    reader: EvidenceReader<'a>,
    /// The import that the batch undoes.
    undo: Option<UndoScope<'a>>,
    /// The list that lacks the batch's loans.
    list: Option<LoanListRow>,
    /// The policies with this member's overlay. Few batches need them.
    own_policies: OnceCell<Schedule>,
    borrowers: Borrowers<'a>,
    plan: Plan,
    planned: PlannedStatements,
    budget: Budget<'a>,
}

/// The reports that a batch has on one loan.
pub(super) struct LoanReports {
    /// The key of the loan's row.
    pub key: Vec<u8>,
    /// Their indexes in the batch.
    pub indexes: Vec<usize>,
    /// Those that the merge has accepted, with their indexes.
    accepted: Vec<(usize, Merged)>,
    /// The index of the report whose outcome describes the whole loan.
    pub main: usize,
}

/// A loan whose statements have been chosen.
pub(super) struct PlannedLoan {
    pub reports: LoanReports,
    pub loan: MergedLoan,
    pub derived: Derived,
    /// The statements to sign, each with the index of the report whose outcome lists it.
    pub statements: Vec<(usize, Statement)>,
    /// The flag to keep locally instead of signing it.
    pub simulated: Option<Statement>,
    /// The verdict of the limits. An error refuses all of the loan's reports, so that the row stays as it was.
    pub admission: Result<Admission, LoanCaveat>,
    /// Whether the row changes, or there are statements to sign.
    is_change: bool,
    /// Whether the reports are accepted and this node sends loans to a counter.
    is_counted: bool,
    /// Whether the counter needs the loan even if the reports change nothing.
    is_unsent: bool,
}

/// Of a loan's reports in one batch, the one with the highest rank is the main report.
fn rank(report: Merged) -> u8 {
    match report.result {
        LoanResult::Stored => 3 - u8::from(report.is_past),
        result => u8::from(result == LoanResult::Superseded),
    }
}

impl Planner<'_> {
    /// Plans one loan. `indexes` are those of its reports.
    fn add(&mut self, number: &str, key: &[u8], indexes: &[usize]) -> Result<(), LedgerError> {
        let mut stored = self.reader.packed_loan_row_at(key)?;
        let mut may_be_routine = false;
        if let [index] = *indexes
            && let Some(row) = &mut stored
        {
            if self.continue_steady(index, row)? {
                self.plan.continued.extend(stored.map(|row| (index, row)));
                return Ok(());
            }
            may_be_routine = self.may_be_routine(index, row);
        }
        if self.batch.is_routine_only && !may_be_routine {
            return Ok(());
        }

        let mut end = None;
        if self.batch.absent_from.is_some() {
            end = self.note_absence(indexes[0], stored.as_ref());
            if end.is_none() {
                return Ok(());
            }
        }

        let mut loan = MergedLoan::new(number, stored, self.reader.now, self.batch.is_backfill);
        loan.row.absence = end.or(loan.row.absence);
        let accepted = self.merge(&mut loan, indexes)?;
        let highest = accepted.iter().max_by_key(|(_, merged)| rank(*merged));
        let main = highest.map_or(indexes[0], |(index, _)| *index);
        let mut reports = LoanReports {
            key: key.to_vec(),
            indexes: indexes.to_vec(),
            accepted,
            main,
        };

        let history = read_history_and_add_tags(
            &mut loan,
            (&self.reports[main], &self.batch.reports),
            &self.borrowers,
        )?;

        self.reinstate(&mut loan, &mut reports.accepted);

        // Each outcome shows the borrower's measure before and after the loan's statements.
        // The report's tags count too, because a loan has no borrower once it is reported in error.
        let mut tags: Vec<_> = loan.tags().collect();
        tags.extend(self.reports[main].borrower.iter().flat_map(|it| &it.all));
        let unread = tags.iter().filter(|tag| history.tag(**tag).is_none());
        let further = self.borrowers.history(unread.copied())?;
        let all = history.tags.iter().chain(&further.tags);
        let borrower: Vec<_> = all.filter(|on| tags.contains(&on.tag)).collect();
        let former: Vec<_> = loan
            .findings
            .retracted
            .iter()
            .filter_map(|tag| history.tag(*tag))
            .collect();
        let before = self.planned.measure(&borrower);
        let former_before = loan
            .changes
            .borrower_corrected
            .then(|| self.planned.measure(&former));

        let mut planned = self.derive_and_admit(reports, loan, &history)?;

        let after = self.planned.measure(&borrower);
        for index in indexes {
            let outcome = &mut self.plan.outcomes[*index];
            outcome.before = before;
            outcome.after = after;
        }
        self.fill_results(&mut planned);
        if !self.batch.is_backfill {
            self.plan.outcomes[main].similar_cases = similar_cases(&planned.loan, &history)?;
        }
        self.note_changes(&planned, &history);

        if may_be_routine && self.only_stores(&planned) {
            self.plan.outcomes[main].is_routine = true;
        } else if self.batch.is_routine_only {
            self.plan.outcomes[main] = REFUSED;
            return Ok(());
        }

        // An unchanged loan costs no write, which keeps a nightly list cheap.
        if planned.is_change || planned.is_unsent || self.completes_row(&planned) {
            if let Some(former_before) = former_before {
                self.plan.outcomes[main].former = (former_before, self.planned.measure(&former));
            }
            planned.loan.row.steady = self.steady_row(&planned, &history)?;
            self.queue_write(planned, &history);
        }
        Ok(())
    }

    /// Notes that the batch's list lacks a loan. Returns its absence if that ends it, which needs a full plan.
    fn note_absence(&mut self, index: usize, stored: Option<&LoanRow>) -> Option<Absence> {
        let outcome = &mut self.plan.outcomes[index];
        outcome.result = LoanResult::Unchanged;
        let row = stored?;
        let finished = self.batch.absent_from.as_ref()?;
        outcome.absence = finished.absence_of(row, self.list.as_ref()?);

        let absence = outcome.absence?;
        if !absence.has_ended && row.absence().is_none() {
            let mut row = row.clone();
            row.absence = Some(absence);
            self.plan.continued.push((index, row));
        }
        absence.has_ended.then_some(absence)
    }

    /// Applies the batch to a loan's row, and returns the accepted reports with their indexes.
    fn merge(
        &mut self,
        loan: &mut MergedLoan,
        indexes: &[usize],
    ) -> Result<Vec<(usize, Merged)>, LedgerError> {
        let mut reports = indexes.iter().map(|it| &self.reports[*it]);
        // Only these can touch a state inside a packed run.
        if self.undo.is_some()
            || self.batch.is_backfill
            || reports.any(|it| it.correction || it.state.as_of < loan.newest_as_of())
        {
            loan.unpack(|_| true);
        }

        Ok(if let Some(scope) = &mut self.undo {
            loan.undone = loan.undo(scope.import, &scope.states(&loan.row)?);
            loan.leave_list_of(&scope.import.file);
            vec![(indexes[0], Merged::past(LoanResult::Stored))]
        } else if self.batch.signs_waiting {
            let waiting = loan.row.history.iter().filter(|it| it.waiting.is_some());
            loan.due = waiting.map(|it| it.state.as_of).collect();
            vec![(indexes[0], Merged::past(LoanResult::Unchanged))]
        } else if self.batch.absent_from.is_some() {
            vec![(indexes[0], Merged::past(LoanResult::Stored))]
        } else {
            loan.merge_all(
                indexes,
                (&mut self.reports, &mut self.plan.outcomes),
                self.settings,
                self.reader,
            )
        })
    }

    /// Lets the accepted reports with `new_facts` reinstate the loan.
    fn reinstate(&self, loan: &mut MergedLoan, accepted: &mut [(usize, Merged)]) {
        for (index, merged) in accepted {
            let report = &self.reports[*index];
            if !report.new_facts || merged.dropped().is_some() {
                continue;
            }

            let result = loan.reinstate(report, &self.batch.author, self.reader.policy());
            merged.reinstatement = Some(result);
            // A person may confirm the very report that a backend has sent before.
            if merged.result == LoanResult::Unchanged && loan.is_changed() {
                merged.result = LoanResult::Stored;
            }
        }
    }

    /// Derives a merged loan's statements, and keeps those that the limits allow.
    fn derive_and_admit(
        &mut self,
        reports: LoanReports,
        mut loan: MergedLoan,
        history: &History<'_>,
    ) -> Result<PlannedLoan, LedgerError> {
        let main = reports.main;
        let (mut derived, mut simulated) = self.derive(&mut loan, &reports.accepted, history)?;
        let numbered = loan.numbered(history).into_iter();
        self.plan.numbered.extend(numbered.map(|id| (id, main)));

        let admission = if self.lacks_sharing_choice(&reports, &loan, &derived, history) {
            derived = Derived::default();
            Err(LoanCaveat::NotShared)
        } else {
            self.admit(&mut derived, history)
        };
        let is_accepted = admission.is_ok() && !reports.accepted.is_empty();
        if is_accepted {
            loan.mark_waiting(&derived, self.next_record_time());
        }
        if derived.advice.is_none() {
            derived.advice = moot_dispute_caveat(&loan.number, &derived, history);
        }

        let is_stored = is_accepted && loan.is_changed();
        if !is_stored {
            simulated = None;
        }
        // The mark does not make a repeated report a new one.
        if is_accepted {
            self.mark_private(&reports, &mut loan, history);
        }
        let statements = self.attribute(&derived, main, &reports.accepted);
        let is_counted =
            is_accepted && self.settings.uses_counter && self.settings.mode != Mode::Simulated;
        Ok(PlannedLoan {
            is_change: is_stored || !statements.is_empty(),
            is_counted,
            is_unsent: is_counted && loan.is_unsent(),
            reports,
            loan,
            derived,
            statements,
            simulated,
            admission,
        })
    }

    /// The time that the feed's next record would have.
    fn next_record_time(&self) -> Time {
        let last = self.feeds.heads.get(self.feeds.own).and_then(|it| it.time);
        time(last.map_or(0, |it| it.micros() + 1)).max(self.reader.now)
    }

    /// Whether repeating an imported state confirms it, so that undoing that import leaves it. A
    /// person's repeat needs no approval and has no undo, so it must not block a colleague's undo.
    const fn may_confirm_import(&self) -> bool {
        self.batch.author.import.is_some() || self.batch.author.person.is_none()
    }

    /// Whether a repeat marks the loan as private, confirms an imported state, or has the number that
    /// the stored row lacks.
    fn completes_row(&self, planned: &PlannedLoan) -> bool {
        let stored = &planned.loan.stored;
        let is_accepted = planned.admission.is_ok() && !planned.reports.accepted.is_empty();
        let adds_number = is_accepted && stored.number.is_none() && stored.is_running();
        let marks_private = planned.loan.row.is_private && !stored.is_private;
        marks_private
            || (self.may_confirm_import() && (adds_number || planned.loan.confirms_import()))
    }

    /// Completes a loan's row and its main outcome, and adds its write to the plan.
    fn queue_write(&mut self, mut planned: PlannedLoan, history: &History<'_>) {
        let loan = &mut planned.loan;
        self.plan.outcomes[planned.reports.main].borrower_corrected =
            loan.changes.borrower_corrected;

        let import = self.batch.author.import;
        if !planned.is_change
            && let Some(id) = import
        {
            loan.mark_repeated(id);
        }
        self.finish_row(loan, &planned.derived, history);
        if planned.is_change || self.may_confirm_import() {
            loan.mark_states(import);
        }

        self.plan.writes.push(planned);
    }

    /// Pairs each statement with the report whose outcome lists it. A history flag belongs to the
    /// report of its state, and everything else to `report`.
    fn attribute(
        &self,
        derived: &Derived,
        report: usize,
        accepted: &[(usize, Merged)],
    ) -> Vec<(usize, Statement)> {
        let current = derived.statements.iter().map(|it| (report, it.clone()));
        let history = derived.past.flags.iter().map(|(as_of, flag)| {
            let mut indexes = accepted.iter().map(|it| it.0);
            let owner = indexes.rfind(|index| self.reports[*index].state.as_of == *as_of);
            (owner.unwrap_or(report), Statement::Flag(flag.clone()))
        });
        current.chain(history).collect()
    }
}
