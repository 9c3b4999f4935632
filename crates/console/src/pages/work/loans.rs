//! The items for loans that a lost dispute keeps from being flagged or counted.

use interlock_client::v1::{self, Role};
use interlock_client::view::LoanStandingView;
use interlock_i18n::{Message, msg};

use super::Kind;
use super::effect::EffectSource;
use super::item::{ItemState, WorkItem};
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

        let customer = listed.borrower.as_ref().map(|it| it.customer.clone());
        let customers: Vec<_> = customer.into_iter().filter(|it| !it.is_empty()).collect();
        let purpose = msg!(ui_purpose_standing);
        let subject = listed
            .borrower
            .map(|it| Subject::listed(staff, it, &customers, &purpose));
        let remedy = if subject.is_some() {
            standing.remedy()
        } else {
            LoanStandingView::remedy_without_report()
        };

        let state = if listed.pending_request != 0 {
            ItemState::Reinstating
        } else if staff.may(&[Role::Flag]) {
            ItemState::Open
        } else {
            ItemState::ForReporter
        };
        let has_form =
            matches!(state, ItemState::Open) && subject.is_some() && standing.can_reinstate();
        Self {
            state,
            details,
            since: standing.since(),
            effect_source: EffectSource::Note(remedy),
            task: has_form.then(|| standing::task(&listed.loan)),
            ..Self::new(Kind::Loans, subject, &customers, what)
        }
    }
}
