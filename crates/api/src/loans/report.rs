//! Validates one loan report.

use interlock_engine::ledger::rows::NamedApplicationRow;
use interlock_engine::ledger::{Column, Ledger as _, loan_key};
use interlock_engine::local::IdentifierTags;
use interlock_engine::replica::{CounterEntry, LoanReport};
use interlock_node::config::Amount;
use interlock_record::{MAX_CASE_REF_BYTES, MAX_RULE_VERSION_BYTES, Measure, Time};
use interlock_types::loans::{LoanState, LoanStatus};
use interlock_wire::{Violations, v1};
use tonic::Status;

use super::BACKFILL;
use crate::LoansService;
use crate::borrower::{Borrower, Resolver, Usage};
use crate::diagnostics::Gap;
use crate::requests::{Validated, event_time, free_text, measure, non_empty};

/// 100 years. A larger value is a date or an amount in the wrong field.
const MAX_DAYS_OVERDUE: u32 = 36_500;

/// The path of a report's field. It is formatted only if the field is invalid.
#[derive(Clone, Copy)]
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

/// A report that has passed validation.
pub(super) struct ValidReport {
    pub report: LoanReport,
    /// Why some of the borrower's tags are unknown, if any are.
    pub gap: Option<Gap>,
    /// The error of the invalid fields that were left out, if any were.
    pub ignored: Option<Status>,
}

/// The parsed fields of a loan's state. Each is `None` if it is missing or malformed.
struct ParsedState {
    status: Option<LoanStatus>,
    as_of: Option<Time>,
    /// Read only if the report asks to share the loan, with `record_activity`.
    granted_at: Option<Time>,
    applied_measure: Option<Measure>,
    balance: Option<Amount>,
    overdue_amount: Option<Amount>,
    buyer: Option<String>,
}

impl ParsedState {
    /// Parses each field by itself, and adds a violation for each malformed one.
    fn parse<'a>(
        item: &v1::LoanReport,
        at: impl Fn(&'static str) -> Field<'a>,
        violations: &mut Violations,
    ) -> Self {
        let status = LoanStatus::try_from(item.status).map_err(|_| "expected a loan status");
        let status = violations.check(at("status"), status);
        let as_of = event_time(at("as_of"), item.as_of.as_ref(), violations).flatten();
        let granted_at = if item.record_activity {
            item.granted_at.as_ref()
        } else {
            None
        };
        let granted_at = event_time(at("granted_at"), granted_at, violations).flatten();
        let applied_measure = measure(
            at("applied_measure"),
            item.applied_measure.unwrap_or(0),
            violations,
        );

        let mut amount = |name, text: &str| {
            let amount = non_empty(text).map(|it| it.parse::<Amount>()).transpose();
            violations.check(at(name), amount).flatten()
        };
        let balance = amount("balance", &item.balance);
        let overdue_amount = amount("overdue_amount", &item.overdue_amount);

        Self {
            status,
            as_of,
            granted_at,
            applied_measure,
            balance,
            overdue_amount,
            buyer: non_empty(item.buyer.trim()),
        }
    }

    /// A state with only the status and the amounts, to compare with the member's minimum.
    fn amounts(&self) -> Option<LoanState> {
        Some(LoanState {
            status: self.status?.into(),
            balance: self.balance.map(|it| it.0),
            overdue_amount: self.overdue_amount.map(|it| it.0),
            ..LoanState::default()
        })
    }
}

/// Checks that a reference is at most `limit` bytes of plain text, and contains no identifier.
pub(super) fn check_text(
    resolver: &Resolver,
    field: impl Into<String>,
    (text, limit): (&str, usize),
    borrower: Option<&Borrower>,
    violations: &mut Violations,
) {
    if text.len() > limit || text.chars().any(char::is_control) {
        let message = format!("expected at most {limit} bytes without control characters");
        violations.add(field, message);
    } else {
        resolver.check_reference(field, text, borrower, violations);
    }
}

/// Validates the grant date of a report as of `as_of`. Both are in microseconds.
fn grant_date(field: Field<'_>, item: &v1::LoanReport, as_of: i64) -> Validated<Option<i64>> {
    let mut violations = Violations::default();
    let granted_at = event_time(field, item.granted_at.as_ref(), &mut violations);
    let granted_at = granted_at.flatten().map(Time::micros);
    if granted_at > Some(as_of) {
        violations.add(field, "must not be after as_of");
    }
    violations.finish(Some(granted_at))
}

impl LoansService {
    /// Validates the report at `index` of a request's list, and replaces its raw identifiers by tags.
    pub(super) fn read_report(
        &self,
        resolver: &Resolver,
        (list, index): (&str, usize),
        item: &mut v1::LoanReport,
    ) -> Validated<ValidReport> {
        let at = |name| Field { list, index, name };
        let mut violations = Violations::default();
        // A loan that was stored before its placeholder was listed can still be ended.
        let is_ending = match item.status() {
            v1::LoanStatus::Settled | v1::LoanStatus::ReportedInError => true,
            v1::LoanStatus::Current => !item.record_activity,
            _ => false,
        };
        let borrower = resolver.borrower_allowing(
            |placeholder| is_ending && self.has_borrower(&item.loan, placeholder),
            &String::from(at("borrower")),
            item.borrower.as_mut(),
            Usage::Record,
            &mut violations,
        );

        self.check_number(
            resolver,
            at("loan"),
            &item.loan,
            borrower.as_ref(),
            &mut violations,
        );
        for (name, text, limit) in [
            ("notice_ref", &item.notice_ref, MAX_CASE_REF_BYTES),
            ("rule_version", &item.rule_version, MAX_RULE_VERSION_BYTES),
            ("buyer", &item.buyer, MAX_CASE_REF_BYTES),
            ("application", &item.application, MAX_CASE_REF_BYTES),
        ] {
            check_text(
                resolver,
                at(name),
                (text, limit),
                borrower.as_ref(),
                &mut violations,
            );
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

        // An invalid grant date has been refused above if the loan is shared. Otherwise the report does not need it.
        let (granted_at, ignored) = match grant_date(at("granted_at"), item, state.as_of) {
            Ok(granted_at) => (granted_at, None),
            Err(error) => (None, Some(error)),
        };

        let gap = borrower.gap;
        let peppers: Vec<u32> = self.peppers.all().map(|(epoch, _)| epoch).collect();
        let report = LoanReport {
            loan: item.loan.clone(),
            borrower: borrower.identifiers,
            placeholders: borrower.dropped,
            epochs: if borrower.by_tag {
                vec![resolver.epoch]
            } else {
                peppers
            },
            state,
            correction: item.correction,
            new_facts: item.new_facts,
            keep_private: item.keep_private,
            granted_at,
            application: non_empty(&item.application)
                .as_deref()
                .map(NamedApplicationRow::digest_of),
            entry: CounterEntry::Unknown,
            reinstated_at: None,
        };
        Ok(ValidReport {
            report,
            gap,
            ignored,
        })
    }

    /// Whether a stored loan has this identifier. Few reports need to ask, so the read may block.
    fn has_borrower(&self, number: &str, identifier: &IdentifierTags) -> bool {
        let loan = self.stored_loan(number).ok().flatten();
        let known = loan.map_or_default(|it| it.row.borrower());
        known.iter().any(|it| it.all.contains(&identifier.current))
    }

    /// Validates a loan number. That of a stored loan may contain an identifier, so that the loan
    /// can be repaid.
    fn check_number(
        &self,
        resolver: &Resolver,
        field: Field<'_>,
        number: &str,
        borrower: Option<&Borrower>,
        violations: &mut Violations,
    ) {
        if number.is_empty() || number.trim() != number {
            violations.add(field, "expected a loan number without surrounding spaces");
        }

        let text = (number, MAX_CASE_REF_BYTES);
        let mut as_new = Violations::default();
        check_text(resolver, field, text, borrower, &mut as_new);
        if as_new.finish(Some(())).is_ok() {
            return;
        }

        // Few numbers get this far, so the read may block.
        if matches!(
            self.store.get(Column::Retention, &loan_key(number)),
            Ok(Some(_))
        ) {
            resolver.check_existing_case(field, number, borrower, violations);
        } else {
            check_text(resolver, field, text, borrower, violations);
        }
    }

    /// Validates the loan's state in a report. The result is valid only if no violation was added.
    fn read_state<'a>(
        &self,
        item: &v1::LoanReport,
        at: impl Fn(&'static str) -> Field<'a>,
        violations: &mut Violations,
    ) -> Option<LoanState> {
        let parsed = ParsedState::parse(item, &at, violations);
        self.check_state(item, &parsed, |name, message| {
            violations.add(at(name), message);
        });

        let state = LoanState {
            buyer: parsed.buyer,
            balance: parsed.balance.map(|it| it.0),
            overdue_amount: parsed.overdue_amount.map(|it| it.0),
            is_trivial: false,
            as_of: parsed.as_of?.micros(),
            status: parsed.status?.into(),
            days_overdue: item.days_overdue,
            applied_measure: parsed.applied_measure?.number().into(),
            granted_at: parsed.granted_at.map(Time::micros),
            notice: non_empty(&item.notice_ref),
            rule_version: non_empty(&item.rule_version),
        };
        Some(state.with_minimum(self.min_overdue_amount.0))
    }

    /// Calls `refuse` with a field's name and a message for each missing or contradictory field.
    /// The order matters: the first violation becomes the error's message.
    fn check_state(
        &self,
        item: &v1::LoanReport,
        parsed: &ParsedState,
        mut refuse: impl FnMut(&'static str, &'static str),
    ) {
        let is_in_arrears = parsed.status.is_some_and(LoanStatus::is_in_arrears);
        let is_paid = parsed.status.is_some_and(LoanStatus::is_paid);
        let is_overdue = parsed.status == Some(LoanStatus::Overdue);
        let minimum = self.min_overdue_amount.0;
        let amounts = parsed.amounts().map(|it| it.with_minimum(minimum));

        if item.as_of.is_none() {
            refuse("as_of", "required, but not given");
        }
        if parsed.as_of > Some(self.latest_observation()) {
            refuse("as_of", "must not be in the future");
        }
        if parsed.as_of.is_some() && parsed.granted_at > parsed.as_of {
            refuse("granted_at", "must not be after as_of");
        }
        if item.record_activity && item.keep_private {
            refuse(
                "keep_private",
                "not possible with record_activity: send one of them",
            );
        }
        if item.record_activity && item.granted_at.is_none() {
            refuse("granted_at", "required with record_activity");
        }

        if is_overdue && item.days_overdue == 0 {
            refuse("days_overdue", "expected at least 1 for an overdue loan");
        }
        if is_paid && item.days_overdue > 0 {
            refuse("days_overdue", "expected 0 for a current or settled loan");
        }
        if item.days_overdue > MAX_DAYS_OVERDUE {
            refuse("days_overdue", "expected at most 100 years");
        }

        if is_in_arrears && item.applied_measure.is_none() {
            refuse(
                "applied_measure",
                "required for an overdue or written-off loan",
            );
        }
        // Trivial arrears end a flag, so the borrower needs no notice of them.
        let may_flag = is_in_arrears && !amounts.as_ref().is_some_and(|it| it.is_trivial);
        if may_flag && self.needs_notice && item.notice_ref.is_empty() {
            refuse(
                "notice_ref",
                "required: the reference of the notice that the borrower got, unless local.require_notice is off",
            );
        }

        if parsed.buyer.is_some() && parsed.status != Some(LoanStatus::Sold) {
            refuse("buyer", "expected only for a sold loan");
        }

        let Some(amounts) = amounts else { return };
        if amounts.has_contradicting_arrears(minimum) {
            let message = match minimum {
                0 => "expected 0 for a current or settled loan",
                _ => "expected less than min_overdue_amount for a current or settled loan",
            };
            refuse("overdue_amount", message);
        }
        if is_overdue && amounts.overdue_amount == Some(0) {
            refuse("overdue_amount", "expected more than 0 for an overdue loan");
        }
        if amounts.has_contradicting_balance(minimum) {
            let message = match minimum {
                0 => "expected 0 for a settled loan",
                _ => "expected less than min_overdue_amount for a settled loan",
            };
            refuse("balance", message);
        }
    }
}
