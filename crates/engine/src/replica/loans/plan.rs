//! Plans a batch of loan reports without writing. A preview returns the plan; a report carries it out.

use std::collections::BTreeMap;

use interlock_record::{CureKind, Measure, Reason, Statement, StatementId, SubjectTag};

use crate::charter::day_of;
use crate::ledger::LedgerError;
use crate::ledger::rows::LoanRow;
use crate::local::{LocalSettings, Mode};
use crate::replica::accept::Feeds;
use crate::replica::interface::{
    LoanBatch, LoanCaveat, LoanOutcome, LoanResult, MAX_FLAGS_ON_SUBJECT_A_DAY,
};
use crate::replica::loans::activity::grants;
use crate::replica::loans::adopt::adopt;
use crate::replica::loans::derive::{Derived, derive};
use crate::replica::loans::merge::{MergedLoan, time};
use crate::replica::publish::{EvidenceReader, History, TagHistory};
use crate::timeline::timeline;

/// The outcomes of a batch, and the writes that make them true.
pub(super) struct Plan {
    pub outcomes: Vec<LoanOutcome>,
    pub writes: Vec<LoanWrite>,
    /// The activities that were recorded before, each with the index of a report on its loan.
    pub grants: Vec<(StatementId, usize)>,
}

/// What to write for one loan.
pub(super) struct LoanWrite {
    /// The index of the report whose outcome lists the statements.
    pub report: usize,
    pub loan: MergedLoan,
    pub derived: Derived,
    /// The flag to keep locally instead of signing it.
    pub simulated: Option<Statement>,
    pub is_held: bool,
}

pub(super) fn plan(
    batch: &LoanBatch,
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
        statements: Vec::new(),
        ids: Vec::new(),
        before: Measure::None,
        after: Measure::None,
        borrower_corrected: false,
        former: (Measure::None, Measure::None),
        similar_cases: Vec::new(),
    };
    let mut planner = Planner {
        batch,
        feeds,
        settings,
        reader,
        plan: Plan {
            outcomes: vec![refused; batch.reports.len()],
            writes: Vec::new(),
            grants: Vec::new(),
        },
        planned: BTreeMap::new(),
        quota: if batch.is_preview && batch.ignores_quota {
            u64::MAX
        } else {
            feeds.quota_left(reader.now)
        },
        flags: 0,
        statements: feeds.statements_today(reader.now),
    };
    for (number, reports) in loans {
        planner.add(number, &reports)?;
    }
    Ok(planner.plan)
}

struct Planner<'a> {
    batch: &'a LoanBatch,
    feeds: &'a Feeds,
    settings: &'a LocalSettings,
    reader: EvidenceReader<'a>,
    plan: Plan,
    /// The planned statements that will count, by tag.
    planned: BTreeMap<SubjectTag, Vec<Statement>>,
    /// How many flags the quota had room for before the batch.
    quota: u64,
    /// The flags so far, including those over the quota.
    flags: u64,
    /// The feed's statements today, including the planned ones.
    statements: u64,
}

impl Planner<'_> {
    fn add(&mut self, number: &str, reports: &[usize]) -> Result<(), LedgerError> {
        let mut loan = MergedLoan::new(self.reader.loan_row(number)?);
        let report = self.merge(&mut loan, reports);
        let history = adopt(number, &mut loan, self.reader)?;
        // After an error report, the loan has no borrower left.
        let mut named: Vec<_> = loan.tags().collect();
        named.extend(self.batch.reports[report].borrower.iter().flat_map(|it| &it.all));
        let named = self.reader.history(named)?;
        let before = self.measure(&named);
        let former = loan.borrower_corrected.then(|| self.reader.history(loan.retracted.clone()));
        let former = former.transpose()?.map(|it| (self.measure(&it), it));
        let recorded = history.tags.iter().flat_map(|on| grants(&history, on, number));
        self.plan.grants.extend(recorded.map(|(id, _)| (id, report)));
        let mut derived = derive(number, &loan, &history);
        let simulated = self.split_simulated(&mut derived);
        // A report that changes nothing writes nothing, but its caller still learns the caveat.
        let is_accepted =
            reports.iter().any(|it| self.plan.outcomes[*it].result != LoanResult::Refused);
        let admitted =
            (is_accepted && loan.is_changed()).then(|| self.admit(&mut derived, &history));
        if !derived.statements.is_empty() {
            let result = &mut self.plan.outcomes[report].result;
            if admitted.is_none() {
                derived.caveat = derived.caveat.or(Some(LoanCaveat::ChangedSince));
            } else if *result == LoanResult::Unchanged {
                *result = LoanResult::Stored;
            }
        }
        let after = if admitted.is_some() && !derived.statements.is_empty() {
            self.measure(&named)
        } else {
            before
        };
        for index in reports {
            let outcome = &mut self.plan.outcomes[*index];
            (outcome.before, outcome.after) = (before, after);
            match (admitted, outcome.result) {
                (_, LoanResult::Refused) => {}
                (Some(Err(why)), _) => {
                    (outcome.result, outcome.caveat) = (LoanResult::Refused, Some(why));
                }
                (_, LoanResult::Superseded) => {
                    outcome.caveat = Some(LoanCaveat::LaterReport(time(loan.row.latest.as_of)));
                }
                (_, result) => {
                    (outcome.result, outcome.caveat) =
                        (qualified(result, &derived), derived.caveat);
                }
            }
        }
        self.plan.outcomes[report].similar_cases = similar_cases(number, &loan.row, &history)?;
        if let Some(Ok(is_held)) = admitted {
            let former = former.map(|(before, it)| (before, self.measure(&it)));
            let outcome = &mut self.plan.outcomes[report];
            outcome.former = former.unwrap_or(outcome.former);
            outcome.statements.clone_from(&derived.statements);
            outcome.borrower_corrected = loan.borrower_corrected;
            self.finish_row(&mut loan.row, &derived, &history);
            self.plan.writes.push(LoanWrite { report, loan, derived, simulated, is_held });
        }
        Ok(())
    }

    /// Merges one loan's reports, and returns the one to which its statements are attributed.
    fn merge(&mut self, loan: &mut MergedLoan, reports: &[usize]) -> usize {
        let outcomes = &mut self.plan.outcomes;
        let simulated = self.settings.simulates(Reason::Overdue);
        for (position, index) in reports.iter().enumerate() {
            match loan.merge(&self.batch.reports[*index]) {
                Err(why) => outcomes[*index].caveat = Some(why),
                // What was only simulated is published when it is reported again.
                Ok(LoanResult::Unchanged) if loan.row.simulated && !simulated => {
                    outcomes[*index].result = LoanResult::Stored;
                }
                Ok(result) => outcomes[*index].result = result,
            }
            if outcomes[*index].result == LoanResult::Stored {
                loan.row.simulated = simulated;
                for earlier in &reports[..position] {
                    if outcomes[*earlier].result != LoanResult::Refused {
                        outcomes[*earlier].result = LoanResult::Superseded;
                    }
                }
            }
        }
        let last =
            |result| reports.iter().copied().rfind(|index| outcomes[*index].result == result);
        last(LoanResult::Stored).or_else(|| last(LoanResult::Superseded)).unwrap_or(reports[0])
    }

    /// Removes what simulated mode keeps from other members, and returns the flag among it.
    fn split_simulated(&self, derived: &mut Derived) -> Option<Statement> {
        if self.settings.mode == Mode::Simulated {
            derived.statements.retain(|it| !is_activity(it));
        }
        let flag = derived.statements.iter().position(is_flag);
        let flag = flag.filter(|_| self.settings.simulates(Reason::Overdue))?;
        derived.caveat = Some(LoanCaveat::Simulated);
        let flag = derived.statements.remove(flag);
        derived.statements.retain(|it| !is_flag(it));
        Some(flag)
    }

    /// Counts a loan's statements against the limits, and returns whether its flag will be held.
    fn admit(&mut self, derived: &mut Derived, history: &History<'_>) -> Result<bool, LoanCaveat> {
        let (now, Derived { statements, caveat, .. }) = (self.reader.now, derived);
        let limits = self.reader.charters.limits_at(now);
        let flagged = || statements.iter().filter(|it| is_flag(it)).filter_map(Statement::subject);
        let total = self.statements + statements.len() as u64;
        let limit = match statements.iter().find(|it| is_activity(it)) {
            Some(_) => limits.activities_a_day(),
            None => limits.statements_a_day,
        };
        let is_flooded = |on| self.flags_today(on) >= MAX_FLAGS_ON_SUBJECT_A_DAY;
        if (total > limit && !statements.is_empty())
            || flagged().filter_map(|tag| history.tag(tag)).any(is_flooded)
        {
            return Err(LoanCaveat::OverDailyLimit);
        }
        self.flags += flagged().count() as u64;
        let is_held = flagged().next().is_some() && self.flags > self.quota;
        if is_held && self.batch.within_quota {
            let room_for = |flags| self.feeds.room_at(now, (self.quota, flags));
            let room_at = room_for(self.flags - self.quota).or_else(|| room_for(1));
            return Err(LoanCaveat::OverQuota(room_at));
        }
        if is_held {
            *caveat = Some(LoanCaveat::Held(0));
        }
        self.statements = total;
        for statement in statements.iter().filter(|it| !(is_held && is_flag(it))) {
            // A withdrawal has no effect on the tags that lack its target.
            let tags = history.tags.iter().map(|on| on.tag);
            for tag in tags.filter(|tag| statement.subject().is_none_or(|it| it == *tag)) {
                self.planned.entry(tag).or_default().push(statement.clone());
            }
        }
        Ok(is_held)
    }

    fn flags_today(&self, on: &TagHistory<'_>) -> u64 {
        let today = day_of(self.reader.now);
        let signed =
            on.flags().filter(|it| it.is_own() && day_of(it.placed.position.time) == today);
        let planned = self.planned.get(&on.tag).into_iter().flatten().filter(|it| is_flag(it));
        (signed.count() + planned.count()) as u64
    }

    /// The most severe announced measure on these tags once the planned statements are written.
    fn measure(&self, history: &History<'_>) -> Measure {
        let announced = |on: &TagHistory<'_>| {
            timeline(&self.reader.setting(), &on.known.evidence).announced(on.at)
        };
        let measures = history.tags.iter().map(|on| match self.planned.get(&on.tag) {
            Some(planned) => announced(&on.with(planned.iter().cloned())),
            None => announced(on),
        });
        measures.max().unwrap_or(Measure::None)
    }

    fn finish_row(&self, row: &mut LoanRow, derived: &Derived, history: &History<'_>) {
        let now = self.reader.now;
        row.reported_at = now.micros();
        row.epoch = self.reader.charters.at(now).pepper_epoch;
        if derived.was_flagged || derived.statements.iter().any(is_flag) {
            row.flagged_as_of = row.payment().map(|state| state.as_of);
        }
        row.upheld_at = derived.upheld_at;
        // The history lacks the statements about a former borrower, to whom the loan may return.
        if row.voided_at.is_none() {
            row.derived.retain(|prefix| {
                history.own_statements().any(|it| LoanRow::id_prefix(it.id) == *prefix)
            });
        }
    }
}

/// A repeat gets the same warning result as the first attempt, whose answer may have been lost.
const fn qualified(result: LoanResult, derived: &Derived) -> LoanResult {
    use LoanCaveat::{FraudFlagsKept, Held, NoAppliedMeasure, NoWeight, NotCounted, Simulated};
    match (derived.caveat, result) {
        (Some(Held(_)), _) => LoanResult::Held,
        // These are the lender's or the consortium's own choices.
        (None | Some(Simulated | NoAppliedMeasure | NoWeight | NotCounted | FraudFlagsKept), _) => {
            result
        }
        (_, LoanResult::Unchanged) if derived.was_flagged => result,
        _ => LoanResult::NotInEffect,
    }
}

fn similar_cases(
    number: &str,
    row: &LoanRow,
    history: &History<'_>,
) -> Result<Vec<String>, LedgerError> {
    if row.payment().is_none_or(|it| it.status().is_in_arrears())
        || !history.own_flags(|it| it.has_case(Some(number))).is_empty()
    {
        return Ok(Vec::new());
    }
    let folded = |text: &str| {
        let text = text.to_lowercase().replace(|it: char| !it.is_alphanumeric(), "");
        text.trim_start_matches('0').to_owned()
    };
    let mut cases = history.open_cases(CureKind::Repaid)?;
    cases.retain(|case| case.is_empty() || folded(case) == folded(number));
    Ok(cases)
}

const fn is_flag(statement: &Statement) -> bool {
    matches!(statement, Statement::Flag(_))
}

const fn is_activity(statement: &Statement) -> bool {
    matches!(statement, Statement::Activity(_))
}
