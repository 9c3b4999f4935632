//! Loans that have lost a dispute or left their list: how pages find them, and word their standing.

use interlock_client::v1::Role;
use interlock_client::view::{LoanAbsenceView, LoanStandingView, LoanView};
use interlock_i18n::{Message, msg};

use super::action::Task;
use crate::staff::Staff;

/// The roles that may list the loans which need a decision.
pub(crate) const LIST_ROLES: &[Role] = &[Role::Flag, Role::Review, Role::Dispute];

/// A loan's standing, as its row on the Borrower page shows it.
pub(crate) struct StandingNote {
    pub states: Vec<(Message, Message)>,
    pub remedy: Message,
    /// The path of the form that reinstates it, if the person can use that.
    pub form: Option<String>,
}

impl StandingNote {
    /// `page` is the path of the Borrower page.
    pub(crate) fn of(staff: &Staff, loan: &LoanView, page: &str) -> Option<Self> {
        let absence = loan.absence.as_ref().map(|it| {
            let state = if it.ended { "ENDED" } else { "ABSENT" };
            let text = it.explanation(|at| staff.locale.date(at));
            (msg!(ui_absent_state, state), text)
        });
        let Some(standing) = loan.standing else {
            return Some(Self {
                states: vec![absence?],
                remedy: LoanAbsenceView::remedy(),
                form: None,
            });
        };

        let has_form = standing.can_reinstate() && staff.may(&[Role::Flag]);
        Some(Self {
            states: states(staff, &standing)
                .into_iter()
                .chain(absence)
                .collect(),
            remedy: standing.remedy(),
            form: has_form.then(|| Task::reinstate(&loan.loan).path(page)),
        })
    }
}

/// The name and the explanation of each state.
pub(crate) fn states(staff: &Staff, standing: &LoanStandingView) -> Vec<(Message, Message)> {
    standing
        .explanations(|at| staff.locale.date(at))
        .into_iter()
        .map(|(state, text)| (msg!(ui_standing_state, state), text))
        .collect()
}
