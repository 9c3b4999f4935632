//! The `Loans` service. It validates loan reports, hands them to the writer, and converts the outcomes.
//! Which flags a report raises or ends is decided in the engine, not here.

mod caveats;
mod entries;
mod lists;
mod outcome;
mod parts;
mod refusals;
mod reinstate;
mod repayment;
mod report;
mod standing;

use std::collections::BTreeSet;
use std::pin::pin;
use std::sync::Arc;

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::{ListEdition, LoanRow, measure};
use interlock_engine::local::Actor;
use interlock_engine::replica::{
    ListPart, LoanBatch, LoanReport, LoansReported, StoredLoan, Write, WriteMode,
};
use interlock_node::access::Caller;
use interlock_node::config::Amount;
use interlock_node::sentences;
use interlock_node_transport::system::threads::run_batch;
use interlock_types::loans::LoanState;
use interlock_wire::v1::loans_server::Loans;
use interlock_wire::{Diagnose as _, ErrorReason, Violations, refusal, timestamp, v1};
use tonic::{Request as Call, Response, Result, Status};

pub(super) use self::caveats::diagnostic;
pub(super) use self::parts::LoanParts;
use crate::activities::ask_if_running;
use crate::borrower::{Names, Resolver, wipe_borrowers};
use crate::diagnostics::{Gap, InvalidItem};
use crate::requests::invalid;
use crate::requests::person::Origin;
use crate::responses::{id_type_number, stored_time};
use crate::write::WritePreview;
use crate::{
    ArrearsMonitor, ReadContext, Reply, WriteContext, deref_to_read_context, random_seed,
    read_store, responses,
};

/// The most loans in one request.
const MAX_LOANS: usize = 1_000;
/// The name of the request's list of past states, which add history but leave the current state alone.
const BACKFILL: &str = "backfill";

/// Whether a request's reports are stored or only previewed.
#[derive(Clone, Copy)]
enum Action<'a> {
    Report(&'a Origin),
    Preview,
}

impl Action<'_> {
    /// The author of the request's reports.
    fn author(self, request: &v1::ReportLoansRequest) -> Result<Actor> {
        if let Self::Report(origin) = self {
            return Ok(origin.account());
        }

        // Only a reinstatement depends on who sends it.
        let mut author = Actor::node();
        if request.reinstate.is_some() || request.loans.iter().any(|it| it.new_facts) {
            author.person = Caller::require()?.person().map(str::to_owned);
        }
        Ok(author)
    }
}

/// What validation has found that belongs in the response. Indexes are positions in the request.
#[derive(Default)]
struct ValidationNotes {
    /// For each valid report, why some of its borrower's tags are unknown.
    gaps: Vec<Option<Gap>>,
    /// The invalid reports, which do not reach the writer.
    invalid: Vec<(usize, InvalidItem)>,
    /// The reports that are accepted without their invalid fields, each with the original error.
    ignored_fields: Vec<(usize, Status)>,
}

impl ValidationNotes {
    /// The notes for a report that the node has made itself.
    fn of_one_report() -> Self {
        Self {
            gaps: vec![None],
            ..Self::default()
        }
    }
}

/// The writer's answer to a committed or previewed batch.
struct BatchResult {
    reported: LoansReported,
    effect: Option<v1::EffectSummary>,
    /// Set only for the preview of a single report.
    needs_approval: Option<bool>,
}

/// The `Loans` service.
#[derive(Clone)]
pub(crate) struct LoansService {
    pub write: WriteContext,
    /// Whether this member's flags need the reference of a notice to the borrower.
    pub needs_notice: bool,
    /// Arrears below this amount raise no flag.
    pub min_overdue_amount: Amount,
    /// Counts the loans that are no longer reported.
    pub arrears: Arc<ArrearsMonitor>,
}

deref_to_read_context!(LoansService);

#[tonic::async_trait]
impl Loans for LoansService {
    async fn report_loans(
        &self,
        call: Call<v1::ReportLoansRequest>,
    ) -> Reply<v1::ReportLoansResponse> {
        let (origin, request) = self.accept(call)?;
        let count = request.loans.len() + request.backfill.len();
        run_batch(
            count,
            pin!(self.submit_loans(request, Action::Report(&origin))),
        )
        .await
        .map(Response::new)
    }

    async fn preview_loans(
        &self,
        call: Call<v1::ReportLoansRequest>,
    ) -> Reply<v1::ReportLoansResponse> {
        let request = call.into_inner();
        let count = request.loans.len() + request.backfill.len();
        run_batch(count, pin!(self.submit_loans(request, Action::Preview)))
            .await
            .map(Response::new)
    }

    async fn get_loans(&self, call: Call<v1::GetLoansRequest>) -> Reply<v1::GetLoansResponse> {
        let numbers = call.into_inner().loans;
        check_count("loans", numbers.len())?;

        let loans = read_store(self, move |this| {
            numbers
                .into_iter()
                .filter_map(|number| this.loan(number).transpose())
                .collect()
        });
        let mut loans: Vec<_> = loans.await?;

        ask_if_running(self, &mut loans).await?;
        Ok(Response::new(v1::GetLoansResponse { loans }))
    }
}

impl LoansService {
    /// Handles both `ReportLoans` and `PreviewLoans`. An invalid report does not fail the others.
    async fn submit_loans(
        &self,
        mut request: v1::ReportLoansRequest,
        action: Action<'_>,
    ) -> Result<v1::ReportLoansResponse> {
        let measures_hidden = !Caller::require()?.may_look_up();
        let (list, edition) = self.check_request(&mut request, action)?;
        let is_backfill = list == BACKFILL;

        let mut complete = request.list.take().unwrap_or_default();
        if let Some(edition) = edition.clone() {
            if complete.confirm {
                let list = Some(Box::pin(self.confirm_list(edition, action)).await?);
                return Ok(v1::ReportLoansResponse {
                    list,
                    ..self.early_response(Vec::new(), measures_hidden)
                });
            }
            if request.loans.is_empty() && matches!(action, Action::Preview) {
                let (list, effect) =
                    Box::pin(self.preview_absent(edition, complete.absent)).await?;
                return Ok(v1::ReportLoansResponse {
                    list: Some(list),
                    effect,
                    ..self.early_response(Vec::new(), measures_hidden)
                });
            }
        }

        let author = action.author(&request)?;
        let borrowers = request.loans.iter().filter_map(|it| it.borrower.as_ref());
        let names = Names::default().borrowers(borrowers);
        let resolver = self.resolver(names).await?;
        let (reports, notes) = if let Some(loan) = request.reinstate.take() {
            match Box::pin(self.reinstating_report(&resolver, loan, &author)).await? {
                Ok(report) => (vec![report], ValidationNotes::of_one_report()),
                Err(outcome) => return Ok(self.early_response(vec![outcome], measures_hidden)),
            }
        } else {
            self.read_reports(&resolver, list, &mut request.loans)
                .await?
        };
        if let Action::Report(origin) = action {
            resolver.check_audited(origin, &[])?;
        }

        // A mistyped number still names its loan.
        let invalid = notes
            .invalid
            .iter()
            .map(|(index, _)| request.loans[*index].loan.trim());
        let part = edition.clone().map(|edition| ListPart {
            edition,
            invalid: invalid
                .filter(|it| !it.is_empty())
                .map(str::to_owned)
                .collect(),
            unreported: std::mem::take(&mut complete.unreported),
        });
        let mut batch = LoanBatch {
            is_backfill,
            list: part,
            is_routine_only: request.routine_only,
            within_quota: request.over_quota() == v1::OverQuota::Refuse,
            ..LoanBatch::new(reports, random_seed()?, author)
        };
        let loans = Box::pin(self.write.add_entries(&mut batch)).await?;
        let result = match action {
            Action::Report(origin) => {
                self.commit_batch(&origin.without(&notes.invalid), batch)
                    .await?
            }
            Action::Preview => self.preview_batch(batch, preview_mode(&request)).await?,
        };

        let outcomes = &result.reported.outcomes;
        if matches!(action, Action::Report(_)) && !is_backfill && !request.routine_only {
            Box::pin(self.note_refused_reports(&request.loans, outcomes, &notes)).await;
        }
        let refused_by_counter = match self.counter() {
            Ok(Some(counter)) if !is_backfill => {
                Box::pin(counter.refused_loans(&self.counter_context, loans, outcomes)).await
            }
            _ => BTreeSet::new(),
        };

        let response = self.loans_response(result, notes, &refused_by_counter, measures_hidden);
        let mut response = response.await;
        outcome::note_routine(&mut response.outcomes, request.routine_only)?;
        if let (Some(edition), Some(_), Action::Report(_)) = (edition, complete.size, action) {
            response.list = Some(Box::pin(self.finish_list(edition, complete, action)).await?);
        }
        Ok(response)
    }

    /// Validates each item of the request's `list`, and returns the valid reports in their order.
    async fn read_reports(
        &self,
        resolver: &Resolver,
        list: &str,
        items: &mut [v1::LoanReport],
    ) -> Result<(Vec<LoanReport>, ValidationNotes)> {
        let mut reports = Vec::new();
        let mut notes = ValidationNotes::default();
        for (index, item) in items.iter_mut().enumerate() {
            let borrower = repayment::RawBorrower::of_repayment(item);
            let mut read = self.read_report(resolver, (list, index), item);

            // An invalid field that a repayment does not need must not keep the borrower flagged.
            if let Err(status) = &read
                && list != BACKFILL
                && let Some(valid) =
                    Box::pin(self.read_repayment(resolver, item, borrower, status)).await?
            {
                read = Ok(valid);
            }

            match read {
                Ok(valid) => {
                    reports.push(valid.report);
                    notes.gaps.push(valid.gap);
                    notes
                        .ignored_fields
                        .extend(valid.ignored.map(|it| (index, it)));
                }
                Err(status) => notes.invalid.push((index, InvalidItem(status))),
            }
        }
        Ok((reports, notes))
    }

    /// Has the writer store the reports, and sign the statements that follow from them.
    async fn commit_batch(&self, origin: &Origin, batch: LoanBatch) -> Result<BatchResult> {
        let measures_hidden = !Caller::require()?.may_look_up();
        let (reported, effect) = self.write.commit(origin, Write::Loans(batch)).await?;
        Ok(BatchResult {
            reported,
            effect: self.effect_on_person(effect, measures_hidden).await,
            needs_approval: None,
        })
    }

    /// Has the writer try the reports without committing anything.
    async fn preview_batch(&self, batch: LoanBatch, mode: WriteMode) -> Result<BatchResult> {
        let is_single = batch.reports.len() == 1;
        let WritePreview {
            result,
            effect,
            state,
        } = self.write.preview(Write::Loans(batch), mode).await?;
        let after = self.with_changes(state.changes);
        let measures_hidden = !Caller::require()?.may_look_up();
        Ok(BatchResult {
            reported: self.outcome(result)?,
            effect: after.effect_on_person(Some(effect), measures_hidden).await,
            needs_approval: is_single.then_some(state.needs_approval),
        })
    }

    /// Builds the response, with one outcome for each item of the request, valid or not.
    /// `refused_by_counter` has indexes of the engine's outcomes.
    async fn loans_response(
        &self,
        result: BatchResult,
        notes: ValidationNotes,
        refused_by_counter: &BTreeSet<usize>,
        measures_hidden: bool,
    ) -> v1::ReportLoansResponse {
        let LoansReported { outcomes, sequence } = result.reported;
        let groups = self.charters.now().newest().release_k;
        let mut outcomes: Vec<_> = outcomes
            .into_iter()
            .zip(notes.gaps)
            .enumerate()
            .map(|(index, (outcome, gap))| {
                let is_refused_by_counter = refused_by_counter.contains(&index);
                outcome::of(outcome, gap, is_refused_by_counter, groups)
            })
            .collect();
        for (index, item) in notes.invalid {
            outcomes.insert(index, outcome::refused(item.diagnostic()));
        }
        for (index, status) in notes.ignored_fields {
            let warning = repayment::ignored_fields(status);
            outcomes[index].diagnostics.extend(warning);
        }

        for outcome in &mut outcomes {
            (outcome.why, outcome.why_diagnostic) = sentences::why(&outcome.diagnostics);
        }

        if measures_hidden {
            for outcome in &mut outcomes {
                outcome.before = 0;
                outcome.after = 0;
                outcome.former_before = 0;
                outcome.former_after = 0;
            }
        }

        // The reports are stored by now, so a node that is shutting down must still answer.
        let (feed, quota) = match self.quota().await {
            Ok(quota) => (self.feed.to_string(), quota),
            Err(_) => (String::new(), None),
        };
        v1::ReportLoansResponse {
            outcomes,
            sequence,
            measures_hidden,
            feed,
            quota,
            reads_details: true,
            needs_approval: result.needs_approval,
            effect: result.effect,
            list: None,
        }
    }

    /// The response to a request that submits no reports.
    fn early_response(
        &self,
        mut outcomes: Vec<v1::LoanOutcome>,
        measures_hidden: bool,
    ) -> v1::ReportLoansResponse {
        for outcome in &mut outcomes {
            (outcome.why, outcome.why_diagnostic) = sentences::why(&outcome.diagnostics);
        }
        v1::ReportLoansResponse {
            outcomes,
            measures_hidden,
            feed: self.feed.to_string(),
            reads_details: true,
            ..Default::default()
        }
    }

    /// Checks the request as a whole, and moves a back-fill's reports into `loans`.
    /// Returns the name of the field that the caller has used for them, and the complete list that they belong to.
    fn check_request(
        &self,
        request: &mut v1::ReportLoansRequest,
        action: Action<'_>,
    ) -> Result<(&'static str, Option<ListEdition>)> {
        let is_backfill = !request.backfill.is_empty();
        let list = if is_backfill { BACKFILL } else { "loans" };
        let mut violations = Violations::default();
        if is_backfill && !request.loans.is_empty() {
            violations.add(BACKFILL, "expected loans or backfill, got both");
        }
        request.loans.append(&mut request.backfill);
        if request.reinstate.is_some() && !request.loans.is_empty() {
            violations.add(
                "reinstate",
                "expected reports or a loan to reinstate, got both",
            );
        }
        if request.list.is_some() && (is_backfill || request.reinstate.is_some()) {
            violations.add("list", "not possible with backfill or reinstate");
        }

        let count = request.loans.len() + usize::from(request.reinstate.is_some());
        let checked = violations.finish(Some(())).and_then(|()| {
            if count > 0 || request.list.is_none() {
                check_count(list, count)?;
            }
            self.check_may_report()?;
            let complete = request.list.as_ref();
            complete
                .map(|it| self.read_list(it, count, action))
                .transpose()
        });
        if checked.is_err() {
            wipe_borrowers(
                request
                    .loans
                    .iter_mut()
                    .filter_map(|it| it.borrower.as_mut()),
            );
        }
        Ok((list, checked?))
    }

    /// Refuses loan reports under a charter that is too old for them.
    fn check_may_report(&self) -> Result<()> {
        let charters = self.charters.now();
        let now = self.now();
        let rules = charters.rules_at(now);
        let policy = charters.policy_at(now);

        // Checking the policy is enough: one that has cases is only valid with `rules = 2` or later.
        if !policy.has_cases() {
            let message = format!(
                "loan reports need rules = 2 and policy version 2, or later; the charter has rules = {rules} and policy version 1"
            );
            return Err(refusal(ErrorReason::NeedsRules, message));
        }
        Ok(())
    }
}

fn preview_mode(request: &v1::ReportLoansRequest) -> WriteMode {
    if request.ignore_quota {
        WriteMode::PreviewWithoutQuota
    } else {
        WriteMode::Preview
    }
}

impl ReadContext {
    /// Reads this member's loan with this number. Blocks.
    pub(super) fn loan(&self, loan: String) -> Result<Option<v1::Loan>, LedgerError> {
        let Some(StoredLoan {
            row,
            identifier,
            flag,
            is_running,
        }) = self.stored_loan(&loan)?
        else {
            return Ok(None);
        };

        let id_type = identifier.as_ref().and_then(|it| it.id_type);
        Ok(Some(v1::Loan {
            standing: standing::convert(&self.loan_standing(&loan, &row)?),
            loan,
            subject: identifier.map_or_default(|it| it.current.0.to_vec()),
            id_type: id_type_number(id_type),
            running: is_running,
            absence: self.absence(&row)?,
            list: row
                .list
                .as_ref()
                .map_or_default(|it| it.edition.name.clone()),
            flag: self.flags_by_id(flag.as_slice())?.pop(),
            ..self.loan_of_row(&row)
        }))
    }

    /// The fields of a loan that do not depend on its number or its borrower.
    pub(super) fn loan_of_row(&self, row: &LoanRow) -> v1::Loan {
        let retention = self.charters.now().limits_at(self.now()).retention;
        let history = row.history.iter().map(|it| loan_state(&it.state));
        let shown = row.shown();
        v1::Loan {
            history: history.collect(),
            flag_waits: row.has_waiting_flag(),
            status: shown.status,
            as_of: stored_time(shown.as_of),
            days_overdue: shown.days_overdue,
            applied_measure: responses::measure_number(measure(shown.applied_measure)),
            granted_at: row.grant.and_then(|grant| stored_time(grant.granted_at)),
            reported_at: stored_time(row.reported_at),
            expires_at: Some(timestamp(row.expires_at(retention))),
            ..Default::default()
        }
    }
}

pub(super) fn loan_state(state: &LoanState) -> v1::LoanState {
    let amount = |amount: Option<u64>| amount.map_or_default(|it| Amount(it).to_string());
    v1::LoanState {
        as_of: stored_time(state.as_of),
        status: state.status,
        days_overdue: state.days_overdue,
        balance: amount(state.balance),
        overdue_amount: amount(state.overdue_amount),
        buyer: state.buyer.clone().unwrap_or_default(),
    }
}

fn check_count(list: &str, count: usize) -> Result<()> {
    if !(1..=MAX_LOANS).contains(&count) {
        let expected = format!("expected 1 to {MAX_LOANS} loans, got {count}");
        return Err(invalid(list, expected));
    }
    Ok(())
}
