//! The items for loans that a lost dispute keeps from being flagged or counted, or that their list lacks.

use interlock_client::v1::{self, Role};
use interlock_client::view::{LoanAbsenceView, LoanStandingView};
use interlock_i18n::{Message, msg};

use super::Kind;
use super::effect::EffectSource;
use super::item::{Expiry, ItemState, WorkItem};
use crate::pages::action::Task;
use crate::pages::borrower::subject::{Subject, masked};
use crate::pages::standing;
use crate::staff::Staff;
use crate::words;

impl WorkItem {
    pub(super) fn loan(staff: &Staff, listed: v1::DisputedLoan) -> Self {
        let standing = LoanStandingView::from(listed.standing.unwrap_or_default());
        let (names, details): (Vec<_>, Vec<_>) =
            standing::states(staff, &standing).into_iter().unzip();
        let states = words::items(names).unwrap_or_else(|| Message::verbatim(""));
        let what = msg!(ui_standing_item, loan = masked(&listed.loan), states);

        let item = Self::of_loan(staff, listed.borrower, &msg!(ui_purpose_standing), what);
        let remedy = if item.subject.is_some() {
            standing.remedy()
        } else {
            LoanStandingView::remedy_without_report()
        };

        let state = match listed.pending_request {
            0 => item.state,
            _ => ItemState::Reinstating,
        };
        let has_form =
            matches!(state, ItemState::Open) && item.subject.is_some() && standing.can_reinstate();
        Self {
            state,
            details,
            since: standing.since(),
            effect_source: EffectSource::Note(remedy),
            task: has_form.then(|| Task::reinstate(&listed.loan)),
            ..item
        }
    }

    /// Staff answer it on the borrower's page, by reporting the loan's true status.
    pub(super) fn absent_loan(staff: &Staff, listed: v1::AbsentLoan) -> Self {
        let absence = LoanAbsenceView::from(listed.absence.unwrap_or_default());
        let what = msg!(ui_absent_item, loan = masked(&listed.loan));
        let deadline = if absence.unconfirmed {
            None
        } else {
            absence.deadline
        };
        Self {
            details: vec![absence.explanation(|at| staff.locale.date(at))],
            since: absence.since,
            deadline: deadline.map(|at| (at, Expiry::LoanEnds)),
            effect_source: EffectSource::Note(LoanAbsenceView::remedy()),
            ..Self::of_loan(staff, listed.borrower, &msg!(ui_purpose_absent), what)
        }
    }

    fn of_loan(
        staff: &Staff,
        borrower: Option<v1::Borrower>,
        purpose: &Message,
        what: Message,
    ) -> Self {
        let customers: Vec<_> = borrower
            .iter()
            .map(|it| it.customer.clone())
            .filter(|it| !it.is_empty())
            .collect();
        let subject = borrower.map(|it| Subject::listed(staff, it, &customers, purpose));
        Self {
            state: if staff.may(&[Role::Flag]) {
                ItemState::Open
            } else {
                ItemState::ForReporter
            },
            ..Self::new(Kind::Loans, subject, &customers, what)
        }
    }
}
