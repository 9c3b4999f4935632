//! Validates one loan report.

use interlock_engine::ledger::rows::{LoanState, LoanStatus, NamedApplicationRow};
use interlock_engine::replica::LoanReport;
use interlock_record::{MAX_CASE_REF_BYTES, MAX_RULE_VERSION_BYTES, Time};
use interlock_wire::{Violations, v1};

use super::super::LoansService;
use super::super::borrower::{Resolver, Usage};
use super::super::common::diagnostics::Gap;
use super::super::common::requests::{Validated, event_time, free_text, measure, non_empty};
use super::BACKFILL;
use crate::config::Amount;

/// More days than this are a date or an amount in the wrong field.
const MAX_DAYS_OVERDUE: u32 = 36_500;

/// The path of a report's field. It is formatted only if the field is invalid.
struct Field<'a> {
    list: &'a str,
    index: usize,
    name: &'static str,
}

impl From<Field<'_>> for String {
    fn from(Field { list, index, name }: Field<'_>) -> Self {
        format!("{list}[{index}].{name}")
    }
}

impl LoansService {
    /// The report at `index` of a request's list, and what the node cannot know about its borrower.
    pub(super) fn read_report(
        &self,
        resolver: &Resolver,
        (list, index): (&str, usize),
        item: &mut v1::LoanReport,
    ) -> Validated<(LoanReport, Option<Gap>)> {
        let at = |name| Field { list, index, name };
        let mut violations = Violations::default();
        let borrower = resolver.borrower(
            &String::from(at("borrower")),
            item.borrower.as_mut(),
            Usage::Record,
            &mut violations,
        );
        if item.loan.is_empty() || item.loan.trim() != item.loan {
            violations.add(
                at("loan"),
                "expected a loan number without surrounding spaces",
            );
        }
        for (name, text, limit) in [
            ("loan", &item.loan, MAX_CASE_REF_BYTES),
            ("notice_ref", &item.notice_ref, MAX_CASE_REF_BYTES),
            ("rule_version", &item.rule_version, MAX_RULE_VERSION_BYTES),
            ("buyer", &item.buyer, MAX_CASE_REF_BYTES),
            ("application", &item.application, MAX_CASE_REF_BYTES),
        ] {
            if text.len() > limit || text.chars().any(char::is_control) {
                let message = format!("expected at most {limit} bytes without control characters");
                violations.add(at(name), message);
            } else {
                resolver.check_reference(at(name), text, borrower.as_ref(), &mut violations);
            }
        }
        free_text(
            resolver.country,
            at("rule_version"),
            &item.rule_version,
            &mut violations,
        );
        if list == BACKFILL && (item.record_activity || item.new_facts) {
            let name = if item.new_facts {
                "new_facts"
            } else {
                "record_activity"
            };
            violations.add(
                at(name),
                "not possible in a back-fill: send it with the current report",
            );
        }
        let state = self.read_state(item, at, &mut violations);
        let (borrower, state) = violations.finish(borrower.zip(state))?;
        let gap = borrower.gap;
        let peppers: Vec<u32> = self.peppers.all().map(|(epoch, _)| epoch).collect();
        // Released nodes ignore the date of a loan that is not shared, so an impossible one is not refused.
        let granted_at = event_time(
            at("granted_at"),
            item.granted_at.as_ref(),
            &mut Violations::default(),
        );
        let granted_at = granted_at
            .flatten()
            .map(Time::micros)
            .filter(|it| *it <= state.as_of);
        let report = LoanReport {
            loan: item.loan.clone(),
            borrower: borrower.identifiers,
            epochs: if borrower.by_tag {
                vec![resolver.epoch]
            } else {
                peppers
            },
            state,
            correction: item.correction,
            new_facts: item.new_facts,
            granted_at,
            application: non_empty(&item.application)
                .as_deref()
                .map(NamedApplicationRow::digest_of),
        };
        Ok((report, gap))
    }

    fn read_state<'a>(
        &self,
        item: &v1::LoanReport,
        at: impl Fn(&'static str) -> Field<'a>,
        violations: &mut Violations,
    ) -> Option<LoanState> {
        let status = LoanStatus::try_from(item.status).map_err(|_| "expected a loan status");
        let status = violations.check(at("status"), status);
        let as_of = event_time(at("as_of"), item.as_of.as_ref(), violations).flatten();
        let granted_at = item.granted_at.as_ref().filter(|_| item.record_activity);
        let granted_at = event_time(at("granted_at"), granted_at, violations).flatten();
        let applied = measure(
            at("applied_measure"),
            item.applied_measure.unwrap_or(0),
            violations,
        );
        let mut amount = |name, text: &str| {
            let amount = non_empty(text).map(|it| it.parse::<Amount>()).transpose();
            violations.check(at(name), amount).flatten()
        };
        let balance = amount("balance", &item.balance);
        let overdue = amount("overdue_amount", &item.overdue_amount);
        let buyer = non_empty(item.buyer.trim());
        let days = item.days_overdue;
        let is_in_arrears = status.is_some_and(LoanStatus::is_in_arrears);
        let mut refuse = |is_wrong: bool, name, message: &str| {
            if is_wrong {
                violations.add(at(name), message);
            }
        };
        refuse(item.as_of.is_none(), "as_of", "required, but not given");
        refuse(
            as_of > Some(self.latest_observation()),
            "as_of",
            "must not be in the future",
        );
        refuse(
            as_of.is_some() && granted_at > as_of,
            "granted_at",
            "must not be after as_of",
        );
        let lacks_grant = item.record_activity && item.granted_at.is_none();
        refuse(lacks_grant, "granted_at", "required with record_activity");
        let lacks_days = status == Some(LoanStatus::Overdue) && days == 0;
        refuse(
            lacks_days,
            "days_overdue",
            "expected at least 1 for an overdue loan",
        );
        let is_paid = status.is_some_and(LoanStatus::is_paid);
        refuse(
            is_paid && days > 0,
            "days_overdue",
            "expected 0 for a current or settled loan",
        );
        refuse(
            days > MAX_DAYS_OVERDUE,
            "days_overdue",
            "expected at most 100 years",
        );
        let lacks_measure = is_in_arrears && item.applied_measure.is_none();
        refuse(
            lacks_measure,
            "applied_measure",
            "required for an overdue or written-off loan",
        );
        let lacks_notice = is_in_arrears && self.needs_notice && item.notice_ref.is_empty();
        refuse(
            lacks_notice,
            "notice_ref",
            "required by this node's configuration, but not given",
        );
        let is_sold = status == Some(LoanStatus::Sold);
        refuse(
            buyer.is_some() && !is_sold,
            "buyer",
            "expected only for a sold loan",
        );
        let is_seller = buyer
            .as_ref()
            .is_some_and(|it| it.eq_ignore_ascii_case(self.me.as_str()));
        refuse(
            is_seller,
            "buyer",
            "expected someone other than this member",
        );
        let zero = Some(Amount(0));
        let is_overdue = status == Some(LoanStatus::Overdue);
        refuse(
            is_paid && overdue > zero,
            "overdue_amount",
            "expected 0 for a current or settled loan",
        );
        refuse(
            is_overdue && overdue == zero,
            "overdue_amount",
            "expected more than 0 for an overdue loan",
        );
        let is_settled = status == Some(LoanStatus::Settled);
        refuse(
            is_settled && balance > zero,
            "balance",
            "expected 0 for a settled loan",
        );
        let state = LoanState {
            buyer,
            balance: balance.map(|it| it.0),
            overdue_amount: overdue.map(|it| it.0),
            is_trivial: false,
            as_of: as_of?.micros(),
            status: status?.into(),
            days_overdue: days,
            applied_measure: applied?.number().into(),
            granted_at: granted_at.map(Time::micros),
            notice: non_empty(&item.notice_ref),
            rule_version: non_empty(&item.rule_version),
        };
        Some(state.with_minimum(self.min_overdue_amount.map(|it| it.0)))
    }
}
