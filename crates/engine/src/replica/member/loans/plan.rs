//! Plans a batch of loan reports without writing.

mod statements;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{Measure, Statement, StatementId, SubjectTag};

use crate::ledger::LedgerError;
use crate::ledger::rows::{DatedState, ImportRow, LoanRow};
use crate::local::{LocalSettings, Mode};
use crate::replica::evidence::known::{EvidenceReader, History, TagHistory};
use crate::replica::member::loans::derive::Derived;
use crate::replica::member::loans::limits::{Budget, is_flag};
use crate::replica::member::loans::merge::{Merged, MergedLoan, time};
use crate::replica::member::loans::outcome::{
    moot_dispute_caveat, report_outcome, similar_cases, warnings,
};
use crate::replica::member::loans::read_history::read_history_and_add_tags;
use crate::replica::member::loans::recovery::LossRecovery;
use crate::replica::publish::import_claims::UndoScope;
use crate::replica::publish::withdrawal;
use crate::replica::replication::accept::Feeds;
use crate::replica::step::interface::{LoanBatch, LoanCaveat, LoanOutcome, LoanReport, LoanResult};
use crate::timeline::timeline;

/// The outcomes of a batch, and the writes that make them true.
pub(super) struct Plan {
    pub outcomes: Vec<LoanOutcome>,
    pub writes: Vec<LoanWrite>,
    /// The activities and the returned flags that were signed before, each with the index of a report on its loan.
    pub grants: Vec<(StatementId, usize)>,
}

/// What to write for one loan.
pub(super) struct LoanWrite {
    /// The key of its row.
    pub key: Vec<u8>,
    /// The index of one of its reports.
    pub report: usize,
    /// The indexes of all of them.
    pub reports: Vec<usize>,
    /// The statements to sign, each with the index of the report whose outcome lists it.
    pub statements: Vec<(usize, Statement)>,
    pub loan: MergedLoan,
    pub derived: Derived,
    /// The flag to keep locally instead of signing it.
    pub simulated: Option<Statement>,
    pub is_held: bool,
    /// Whether the reports are refused, so that the row stays as it was.
    pub is_refused: bool,
}

/// `keys` has the key of each report's loan.
pub(super) fn plan(
    batch: &LoanBatch,
    keys: &[Vec<u8>],
    feeds: &Feeds,
    settings: &LocalSettings,
    reader: EvidenceReader<'_>,
) -> Result<Plan, LedgerError> {
    let mut by_loan: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, report) in batch.reports.iter().enumerate() {
        by_loan.entry(&report.loan).or_default().push(index);
    }
    // The quota goes to loans in request order.
    let mut loans: Vec<_> = by_loan.into_iter().collect();
    loans.sort_by_key(|(_, reports)| reports[0]);
    let refused = LoanOutcome {
        result: LoanResult::Refused,
        caveat: None,
        warnings: Vec::new(),
        statements: Vec::new(),
        ids: Vec::new(),
        before: Measure::None,
        after: Measure::None,
        borrower_corrected: false,
        is_change: false,
        is_correction: false,
        former: (Measure::None, Measure::None),
        similar_cases: Vec::new(),
        imports: Vec::new(),
        standing_flag: None,
        is_already_signed: false,
        running: None,
        unshared_end: None,
    };
    let undo = batch
        .undo
        .map(|id| ImportRow::find(reader.ledger, id))
        .transpose()?
        .flatten();
    let mut planner = Planner {
        batch,
        reports: batch.reports.iter().map(Cow::Borrowed).collect(),
        feeds,
        recovery: LossRecovery::read(feeds, reader.ledger)?,
        settings,
        reader,
        plan: Plan {
            outcomes: vec![refused; batch.reports.len()],
            writes: Vec::with_capacity(loans.len()),
            grants: Vec::new(),
        },
        undo: undo
            .as_ref()
            .map(|import| UndoScope::new(reader.ledger, import)),
        planned: BTreeMap::new(),
        budget: Budget::new(batch, feeds, reader),
    };
    for (number, reports) in loans {
        planner.add(number, &keys[reports[0]], &reports)?;
    }
    Ok(planner.plan)
}

struct Planner<'a> {
    batch: &'a LoanBatch,
    /// Its reports, as they were merged.
    reports: Vec<Cow<'a, LoanReport>>,
    feeds: &'a Feeds,
    recovery: LossRecovery,
    settings: &'a LocalSettings,
    reader: EvidenceReader<'a>,
    /// The import that the batch undoes.
    undo: Option<UndoScope<'a>>,
    plan: Plan,
    /// The planned statements that will count, by tag.
    planned: BTreeMap<SubjectTag, Vec<Statement>>,
    budget: Budget<'a>,
}

/// Of a loan's reports in one batch, the highest-ranked one gets the outcome for the whole loan.
fn rank(report: Merged) -> u8 {
    match report.result {
        LoanResult::Stored => 3 - u8::from(report.is_past),
        result => u8::from(result == LoanResult::Superseded),
    }
}

impl Planner<'_> {
    fn add(&mut self, number: &str, key: &[u8], reports: &[usize]) -> Result<(), LedgerError> {
        let mut loan = MergedLoan::new(
            self.reader.packed_loan_row_at(key)?,
            self.reader.now,
            self.batch.is_backfill,
        );
        let mut accepted = self.merge(&mut loan, reports)?;
        let report = accepted
            .iter()
            .max_by_key(|(_, it)| rank(*it))
            .map_or(reports[0], |it| it.0);
        let history = read_history_and_add_tags(number, &mut loan, self.reader)?;
        // After an error report, the loan has no borrower left.
        let mut named: Vec<_> = loan.tags().collect();
        named.extend(self.reports[report].borrower.iter().flat_map(|it| &it.all));
        let unread = self.reader.history(
            named
                .iter()
                .copied()
                .filter(|it| history.tag(*it).is_none()),
        )?;
        let named: Vec<_> = history
            .tags
            .iter()
            .chain(&unread.tags)
            .filter(|on| named.contains(&on.tag))
            .collect();
        let before = self.measure(&named);
        let former: Vec<_> = loan
            .retracted
            .iter()
            .filter_map(|it| history.tag(*it))
            .collect();
        let former = loan
            .borrower_corrected
            .then(|| (self.measure(&former), former));
        let (mut derived, mut simulated) = self.derive(number, &mut loan, &accepted, &history)?;
        self.plan
            .grants
            .extend(loan.numbered(number, &history).map(|id| (id, report)));
        let admitted = self.admit(&mut derived, &history);
        if admitted.is_ok() && !accepted.is_empty() {
            let next = self.feeds.heads.get(self.feeds.own).and_then(|it| it.time);
            loan.mark_waiting(
                &derived,
                time(next.map_or(0, |it| it.micros() + 1)).max(self.reader.now),
            );
        }
        derived.advice = derived
            .advice
            .or_else(|| moot_dispute_caveat(number, &derived, &history));
        simulated.take_if(|_| admitted.is_err() || !loan.is_changed());
        let statements = self.attribute(&derived, report, &accepted);
        let after = if derived.statements.is_empty() {
            before
        } else {
            self.measure(&named)
        };
        for index in reports {
            let outcome = &mut self.plan.outcomes[*index];
            (outcome.before, outcome.after) = (before, after);
        }
        let is_counted = self.settings.uses_counter
            && self.settings.mode != Mode::Simulated
            && admitted.is_ok()
            && !accepted.is_empty();
        let is_unsent = is_counted && loan.is_unsent();
        // One report is answered for sending the loan: a repeat of its current state, unless there is a new one.
        let mut needs_answer = is_unsent
            && accepted
                .iter()
                .all(|(_, it)| it.is_past || it.result != LoanResult::Stored);
        for (index, merged) in &mut accepted {
            let outcome = &mut self.plan.outcomes[*index];
            let own = statements.iter().filter(|(owner, _)| owner == index);
            outcome.statements = own.map(|(_, it)| it.clone()).collect();
            outcome.running = is_counted.then(|| loan.running(self.reader.now)).flatten();
            if is_counted && *index == report {
                outcome.statements.extend(loan.activity_change());
                outcome.unshared_end = loan.unshared_end();
            }
            if merged.result == LoanResult::Unchanged
                && (!merged.is_past && std::mem::take(&mut needs_answer)
                    || !outcome.statements.is_empty())
            {
                merged.result = LoanResult::Stored;
            }
            (outcome.result, outcome.caveat) = match admitted {
                Ok(_) => report_outcome(&self.reports[*index], *merged, &loan, &derived),
                Err(why) => (LoanResult::Refused, Some(why)),
            };
            let is_applied = matches!(outcome.result, LoanResult::Stored | LoanResult::Unchanged);
            outcome.standing_flag = derived
                .standing_flag
                .filter(|_| is_applied && !merged.is_past);
        }
        if !self.batch.is_backfill {
            self.plan.outcomes[report].similar_cases = similar_cases(number, &loan.row, &history)?;
        }
        let is_stored = admitted.is_ok() && !accepted.is_empty() && loan.is_changed();
        let is_change = is_stored || !statements.is_empty();
        self.note_changes((&loan, &derived, &history), (report, &accepted), is_change);
        let import = self.batch.author.import;
        // A person's repeat needs no approval and has no undo, so it must not block a colleague's undo.
        let may_confirm = import.is_some() || self.batch.author.person.is_none();
        if is_change || is_unsent || (may_confirm && loan.confirms_import()) {
            import
                .into_iter()
                .filter(|_| !is_change)
                .for_each(|id| loan.mark_repeated(id));
            let former = former.map(|(before, it)| (before, self.measure(&it)));
            let outcome = &mut self.plan.outcomes[report];
            outcome.former = former.unwrap_or(outcome.former);
            outcome.borrower_corrected = loan.borrower_corrected;
            // The activity has no id yet.
            let end = derived
                .activity_ended
                .map(|cause| withdrawal(StatementId([0; 32]), cause));
            outcome.statements.extend(end);
            self.finish_row(&mut loan, &derived, &history);
            if is_change || may_confirm {
                loan.mark_states(number, import);
            }
            let is_held = admitted == Ok(true);
            let is_refused = admitted.is_err();
            let write = LoanWrite {
                key: key.to_vec(),
                report,
                reports: reports.to_vec(),
                statements,
                loan,
                derived,
                simulated,
                is_held,
                is_refused,
            };
            self.plan.writes.push(write);
        }
        Ok(())
    }

    /// Applies the batch to a loan's row, and returns the accepted reports with their indexes.
    fn merge(
        &mut self,
        loan: &mut MergedLoan,
        indexes: &[usize],
    ) -> Result<Vec<(usize, Merged)>, LedgerError> {
        let mut reports = indexes.iter().map(|it| &self.reports[*it]);
        if self.undo.is_some()
            || self.batch.is_backfill
            || reports.any(|it| it.correction || it.state.as_of < loan.newest_as_of())
        {
            loan.unpack(|_| true);
        }
        Ok(if let Some(scope) = &mut self.undo {
            vec![(
                indexes[0],
                loan.undo(scope.import, &scope.states(&loan.row)?),
            )]
        } else if self.batch.signs_waiting {
            let waiting = loan.row.history.iter().filter(|it| it.waiting.is_some());
            loan.due = waiting.map(|it| it.state.as_of).collect();
            vec![(indexes[0], Merged::past(LoanResult::Unchanged))]
        } else {
            loan.merge_all(
                indexes,
                (&mut self.reports, &mut self.plan.outcomes),
                self.settings,
                self.reader,
            )
        })
    }

    /// Says in each accepted report's outcome how it relates to what was stored.
    fn note_changes(
        &mut self,
        (loan, derived, history): (&MergedLoan, &Derived, &History<'_>),
        (report, accepted): (usize, &[(usize, Merged)]),
        is_change: bool,
    ) {
        let is_unshared = self.settings.uses_counter
            && self.settings.mode != Mode::Simulated
            && loan.starts_unshared()
            && !self.reader.is_trustee();
        for (index, merged) in accepted {
            let outcome = &mut self.plan.outcomes[*index];
            outcome.warnings = warnings(outcome.result, *merged, derived);
            if is_unshared && *index == report && outcome.result != LoanResult::Refused {
                outcome.warnings.push(LoanCaveat::NotShared);
            }
            outcome.is_already_signed = outcome.statements.is_empty()
                && loan.is_already_signed(&self.reports[*index], history);
            outcome.is_change =
                is_change && (*index == report || merged.result != LoanResult::Unchanged);
            outcome.is_correction =
                outcome.is_change && loan.is_corrected_by(&self.reports[*index]);
            let stored = loan.stored.state_at(self.reports[*index].state.as_of);
            outcome
                .imports
                .extend(stored.into_iter().flat_map(DatedState::imports));
        }
    }

    /// A history flag belongs to the report of its state, and everything else to `report`.
    fn attribute(
        &self,
        derived: &Derived,
        report: usize,
        accepted: &[(usize, Merged)],
    ) -> Vec<(usize, Statement)> {
        let current = derived.statements.iter().map(|it| (report, it.clone()));
        let history = derived.history.iter().map(|(as_of, flag)| {
            let mut indexes = accepted.iter().map(|it| it.0);
            let owner = indexes.rfind(|index| self.reports[*index].state.as_of == *as_of);
            (owner.unwrap_or(report), Statement::Flag(flag.clone()))
        });
        current.chain(history).collect()
    }

    /// The most severe announced measure on these tags once the planned statements are written.
    fn measure(&self, tags: &[&TagHistory<'_>]) -> Measure {
        let announced = |on: &TagHistory<'_>| {
            timeline(&self.reader.setting(), &on.known.evidence).announced(on.at)
        };
        let measures = tags
            .iter()
            .copied()
            .map(|on| match self.planned.get(&on.tag) {
                Some(planned) => announced(&on.with(planned.iter().cloned())),
                None => announced(on),
            });
        measures.max().unwrap_or(Measure::None)
    }

    fn finish_row(&self, loan: &mut MergedLoan, derived: &Derived, history: &History<'_>) {
        let has_current_tags = loan.has_current_tags();
        let now = self.reader.now;
        let row = &mut loan.row;
        if !self.batch.signs_waiting {
            row.reported_at = now.micros();
        }
        if has_current_tags {
            row.epoch = self.reader.charters.at(now).pepper_epoch;
        }
        let payment = row.payment().map(|state| state.as_of);
        if derived.was_flagged || derived.statements.iter().any(is_flag) {
            row.flagged_as_of = payment;
        }
        let current = derived
            .statements
            .iter()
            .filter(|it| is_flag(it))
            .filter_map(|it| payment.zip(it.subject()));
        let past = derived
            .history
            .iter()
            .map(|(as_of, it)| (*as_of, it.subject));
        for (as_of, tag) in current.chain(past).chain(derived.standing.iter().copied()) {
            let prefix = LoanRow::tag_prefix(tag);
            let dated = row.state_at_mut(as_of);
            if let Some(dated) = dated.filter(|it| !it.flagged.contains(&prefix)) {
                dated.flagged.push(prefix);
            }
        }
        row.undone.extend(&derived.undone);
        (row.upheld_at, row.cleared_until) = (derived.upheld_at, derived.cleared_until);
        row.upheld_as_repaid_at = derived.upheld_as_repaid_at;
        // The history lacks the statements about a former borrower, to whom the loan may return.
        if row.voided_at.is_none() {
            let known: BTreeSet<_> = history
                .own_statements()
                .map(|it| LoanRow::id_prefix(it.id))
                .collect();
            row.derived.retain(|prefix| known.contains(prefix));
        }
        loan.trim(self.reader.charters.limits_at(now).retention);
    }
}
