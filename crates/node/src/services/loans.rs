//! The service for loan reports. The writer decides; this converts requests and outcomes.

mod outcome;
mod parts;
mod repayment;
mod report;
mod unshared;

use std::pin::pin;

use interlock_engine::ledger::LedgerError;
use interlock_engine::ledger::rows::{LoanRow, LoanState, measure};
use interlock_engine::local::Actor;
use interlock_engine::replica::{LoanBatch, LoansReported, StoredLoan, Write, WriteMode};
use interlock_record::Time;
use interlock_wire::v1::loans_server::Loans;
use interlock_wire::{ErrorReason, Violations, refusal, timestamp, v1};
use tonic::{Request as Call, Response, Status};

pub(super) use self::outcome::describe;
pub(super) use self::parts::LoanParts;
use super::activities::{ask_if_running, counted_loans};
use super::borrower::{Names, wipe_borrowers};
use super::common::diagnostics::InvalidItem;
use super::common::person::{self, Origin};
use super::common::responses;
use super::write::WritePreview;
use super::{ReadContext, Reply, WriteContext, deref_to_read_context, random_seed, read_store};
use crate::access::Caller;
use crate::config::Amount;
use crate::system::threads::run_batch;

/// The most loans in one request.
const MAX_LOANS: usize = 1_000;
/// The request's list of past states.
const BACKFILL: &str = "backfill";

#[derive(Clone, Copy)]
enum Action<'a> {
    Report(&'a Origin),
    Preview,
}

/// The `Loans` service.
#[derive(Clone)]
pub(crate) struct LoansService {
    pub read: ReadContext,
    pub write: WriteContext,
    /// Whether this member's flags need the reference of a notice to the borrower.
    pub needs_notice: bool,
    /// Arrears below this amount raise no flag.
    pub min_overdue_amount: Option<Amount>,
}

deref_to_read_context!(LoansService);

#[tonic::async_trait]
impl Loans for LoansService {
    async fn report_loans(
        &self,
        call: Call<v1::ReportLoansRequest>,
    ) -> Reply<v1::ReportLoansResponse> {
        let origin = person::origin(&call, self.country)?;
        let request = call.into_inner();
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
        let this = self.clone();
        let loans = read_store(move || {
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
    async fn submit_loans(
        &self,
        mut request: v1::ReportLoansRequest,
        action: Action<'_>,
    ) -> Result<v1::ReportLoansResponse, Status> {
        let measures_hidden = !Caller::require()?.may_look_up();
        let list = self.check_request(&mut request)?;
        let is_backfill = list == BACKFILL;
        let borrowers = request.loans.iter().filter_map(|it| it.borrower.as_ref());
        let names = Names::default().borrowers(borrowers);
        let resolver = self.resolver(names).await?;
        let mut reports = Vec::new();
        let mut gaps = Vec::new();
        let mut invalid = Vec::new();
        let mut ignored = Vec::new();
        for (index, item) in request.loans.iter_mut().enumerate() {
            let borrower = repayment::RawBorrower::of_repayment(item);
            let mut read = self.read_report(&resolver, (list, index), item);
            if let Err(status) = &read
                && !is_backfill
                && let Some(valid) =
                    Box::pin(self.read_repayment(&resolver, item, borrower, status)).await?
            {
                ignored.push((index, status.clone()));
                read = Ok(valid);
            }
            match read {
                Ok((report, gap)) => {
                    reports.push(report);
                    gaps.push(gap);
                }
                Err(status) => invalid.push((index, InvalidItem(status))),
            }
        }
        if let Action::Report(origin) = action {
            resolver.check_audited(origin, &[])?;
        }
        let loans = counted_loans(self, &reports);
        self.write.bar_erased_loans(loans.clone()).await?;
        let counter = self.counter().ok().flatten().filter(|_| !is_backfill);
        let ending = match counter {
            Some(counter) => Some(
                Box::pin(counter.ending_reports(&self.counter_context, &loans, &reports)).await?,
            ),
            None => None,
        };
        let author = match action {
            Action::Report(origin) => origin.account(),
            Action::Preview => Actor::node(),
        };
        let batch = LoanBatch {
            is_backfill,
            within_quota: request.over_quota() == v1::OverQuota::Refuse,
            ..LoanBatch::new(reports, random_seed()?, author)
        };
        let is_single = batch.reports.len() == 1;
        let write = Write::Loans(batch);
        let mut needs_approval = None;
        let (
            LoansReported {
                mut outcomes,
                sequence,
            },
            mut effect,
        ) = match action {
            Action::Report(origin) => self.write.commit(&origin.without(&invalid), write).await?,
            Action::Preview => {
                let mode = if request.ignore_quota {
                    WriteMode::PreviewWithoutQuota
                } else {
                    WriteMode::Preview
                };
                let WritePreview {
                    result,
                    effect,
                    state,
                } = self.write.preview(write, mode).await?;
                needs_approval = is_single.then_some(state.needs_approval);
                (self.outcome(result)?, Some(effect))
            }
        };
        if let Some((counter, ending)) = counter.zip(ending) {
            ending.add_withdrawals(&mut outcomes);
            Box::pin(self.drop_false_warnings(counter, &loans, &mut outcomes, &mut effect)).await;
            Box::pin(counter.warn_of_refusals(&self.counter_context, loans, &mut outcomes)).await;
        }
        let groups = self.charters.now().newest().release_k;
        let outcomes = outcomes.into_iter().zip(gaps);
        let mut outcomes: Vec<_> = outcomes
            .map(|(it, gap)| outcome::of(it, gap.as_ref(), groups))
            .collect();
        for (index, item) in invalid {
            outcomes.insert(index, outcome::invalid(&item));
        }
        for (index, status) in ignored {
            repayment::add_warning(&mut outcomes[index], &status);
        }
        for outcome in outcomes.iter_mut().filter(|_| measures_hidden) {
            (outcome.before, outcome.after) = Default::default();
            (outcome.former_before, outcome.former_after) = Default::default();
        }
        // The reports are stored by now, so a node that is shutting down must still answer.
        let (feed, quota) = match self.quota().await {
            Ok(quota) => (self.feed.to_string(), quota),
            Err(_) => (String::new(), None),
        };
        Ok(v1::ReportLoansResponse {
            outcomes,
            sequence,
            measures_hidden,
            feed,
            quota,
            reads_details: true,
            needs_approval,
            effect: effect.map(|it| self.effect(&it, measures_hidden)),
        })
    }

    /// Moves a back-fill's reports into `loans`, and returns the name of the list that the caller has used.
    fn check_request(&self, request: &mut v1::ReportLoansRequest) -> Result<&'static str, Status> {
        let is_backfill = !request.backfill.is_empty();
        let list = if is_backfill { BACKFILL } else { "loans" };
        let mut violations = Violations::default();
        if is_backfill && !request.loans.is_empty() {
            violations.add(BACKFILL, "expected loans or backfill, got both");
        }
        request.loans.append(&mut request.backfill);
        let checked = violations
            .finish(Some(()))
            .and_then(|()| check_count(list, request.loans.len()));
        if let Err(status) = checked.and_then(|()| self.check_may_report()) {
            wipe_borrowers(
                request
                    .loans
                    .iter_mut()
                    .filter_map(|it| it.borrower.as_mut()),
            );
            return Err(status);
        }
        Ok(list)
    }

    fn check_may_report(&self) -> Result<(), Status> {
        let charters = self.charters.now();
        let now = self.now();
        let rules = charters.rules_at(now);
        let policy = charters.policy_at(now);
        // A policy with cases needs rules 2.
        if !policy.has_cases() {
            let message = format!(
                "loan reports need rules = 2 and policy version 2, or later; the charter has rules = {rules} and policy version 1"
            );
            return Err(refusal(ErrorReason::NeedsRules, message));
        }
        Ok(())
    }
}

impl ReadContext {
    pub(super) fn loan(&self, loan: String) -> Result<Option<v1::Loan>, LedgerError> {
        let charters = self.charters.now();
        let reader = self.evidence_reader(&charters);
        let Some(StoredLoan {
            row,
            identifier,
            flag,
            is_running,
        }) = reader.loan(&loan)?
        else {
            return Ok(None);
        };
        let id_type = identifier.as_ref().and_then(|it| it.id_type);
        Ok(Some(v1::Loan {
            loan,
            subject: identifier
                .map(|it| it.current.0.to_vec())
                .unwrap_or_default(),
            id_type: id_type.map(v1::IdType::from).unwrap_or_default().into(),
            running: is_running,
            flag: self.flags_by_id(flag.as_slice())?.pop(),
            ..self.loan_of_row(&row)
        }))
    }

    /// The fields of a loan that do not depend on its number or its borrower.
    pub(super) fn loan_of_row(&self, row: &LoanRow) -> v1::Loan {
        let time = |micros| Time::from_micros(micros).map(timestamp);
        let retention = self.charters.now().limits_at(self.now()).retention;
        let history = row.history.iter().map(|it| loan_state(&it.state));
        let shown = row.shown();
        v1::Loan {
            history: history.collect(),
            flag_waits: row.has_waiting_flag(),
            status: shown.status,
            as_of: time(shown.as_of),
            days_overdue: shown.days_overdue,
            applied_measure: responses::measure_number(measure(shown.applied_measure)),
            granted_at: row.grant.and_then(|grant| time(grant.granted_at)),
            reported_at: time(row.reported_at),
            expires_at: Some(timestamp(row.expires_at(retention))),
            ..Default::default()
        }
    }
}

pub(super) fn loan_state(state: &LoanState) -> v1::LoanState {
    let amount = |amount: Option<u64>| amount.map(|it| Amount(it).to_string()).unwrap_or_default();
    v1::LoanState {
        as_of: Time::from_micros(state.as_of).map(timestamp),
        status: state.status,
        days_overdue: state.days_overdue,
        balance: amount(state.balance),
        overdue_amount: amount(state.overdue_amount),
        buyer: state.buyer.clone().unwrap_or_default(),
    }
}

fn check_count(list: &str, count: usize) -> Result<(), Status> {
    let mut violations = Violations::default();
    if !(1..=MAX_LOANS).contains(&count) {
        violations.add(
            list,
            format!("expected 1 to {MAX_LOANS} loans, got {count}"),
        );
    }
    violations.finish(Some(()))
}
