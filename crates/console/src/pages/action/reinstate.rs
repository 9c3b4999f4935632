//! The task of reinstating a loan: which loan it is about, and what reinstating it would do.

use interlock_client::view::{LoanOutcomeView, LoanResult, LoanStandingView, LoanView};
use interlock_client::{Error, PreviewLoans, v1};
use interlock_i18n::{Message, msg};

use super::Task;
use super::caveat::Caveat;
use super::effect::Effect;
use super::item::Facts;
use crate::pages::borrower::case::Case;
use crate::pages::borrower::subject::masked;
use crate::pages::standing;
use crate::staff::Staff;
use crate::{problem, words};

/// Stands in for the notice in the form's first preview, before anything is typed.
pub(super) const ANY_NOTICE: &str = "(new notice)";

/// A loan that can be reinstated.
pub(super) struct Reinstatement {
    pub loan: LoanView,
    standing: LoanStandingView,
    /// Whether somebody has already asked to reinstate it.
    pub awaits_approval: bool,
}

impl Reinstatement {
    /// `None` for other tasks, and if nothing is left to reinstate.
    pub(super) async fn find(
        staff: &Staff,
        task: &Task,
        case: Option<&Case>,
    ) -> Result<Option<Self>, Error> {
        if !matches!(task, Task::Reinstate(_)) {
            return Ok(None);
        }

        // After a lapse, the node lists a loan only once it has been reported again.
        let request = v1::ListDisputedLoansRequest {};
        let listed = staff
            .client
            .call(&request)
            .await?
            .loans
            .into_iter()
            .find(|it| Task::reinstate(&it.loan) == *task);
        let loan = if let Some(listed) = &listed {
            staff.client.loans(vec![listed.loan.clone()]).await?.pop()
        } else {
            case.iter()
                .flat_map(|it| &it.loans)
                .find(|it| Task::reinstate(&it.loan) == *task)
                .cloned()
        };

        Ok(loan.and_then(|loan| {
            Some(Self {
                standing: loan.standing.filter(LoanStandingView::can_reinstate)?,
                awaits_approval: listed.is_some_and(|it| it.pending_request != 0)
                    || case.is_some_and(|it| it.has_request("LOAN_REINSTATED", &loan.loan)),
                loan,
            })
        }))
    }

    pub(super) fn facts(&self, staff: &Staff) -> Facts {
        let loan = &self.loan;
        let status = msg!(report_loan_status, status = loan.status);
        let days = (loan.days_overdue > 0).then(|| msg!(days, count = loan.days_overdue));
        let state = words::details([Some(status), days]).expect("the list has the status");

        let mut facts = vec![
            (msg!(ui_loan_number), Message::verbatim(masked(&loan.loan))),
            (
                msg!(ui_standing_latest),
                msg!(
                    ui_standing_report,
                    state,
                    date = staff.locale.date(loan.as_of)
                ),
            ),
        ];
        facts.extend(standing::states(staff, &self.standing));
        facts
    }

    /// The effect of reinstating the loan with this notice, or why the node would refuse.
    pub(super) async fn preview(&self, staff: &Staff, notice_ref: &str) -> Result<Effect, Message> {
        let request = PreviewLoans(request(&self.loan.loan, notice_ref));
        let mut preview = staff
            .client
            .call(&request)
            .await
            .map_err(|error| problem::describe(&error))?;
        let needs_approval = preview.needs_approval();
        let summary = preview.effect.take();
        let Some(outcome) = LoanOutcomeView::all(preview).pop() else {
            return Err(msg!(ui_effect_unknown));
        };

        let zone = &staff.locale.zone;
        let mut caveat = Caveat::of_loan(&outcome, zone);
        if outcome.result == LoanResult::Refused {
            return Err(caveat.map_or_else(|| msg!(ui_effect_unknown), |it| it.text));
        }

        let mut count = None;
        match self.standing.uncounted {
            Some(it) if !it.permanent => count = Some(msg!(ui_standing_counts_again)),
            // The node's own warning is worded for a report, not for this form.
            Some(_) if outcome.result == LoanResult::Applied => {
                caveat = Some(Caveat {
                    text: msg!(ui_standing_never_counts),
                    codes: vec![v1::DiagnosticCode::LoanNotCounted],
                });
            }
            _ => {}
        }
        let flags = self.standing.block.map(|_| msg!(ui_standing_flags_again));
        let effect = Effect {
            everywhere: outcome.before.zip(outcome.after),
            notes: flags.into_iter().chain(count).collect(),
            needs_approval,
            ..Effect::default()
        };
        Ok(effect.summarised(summary, caveat, zone))
    }
}

pub(super) fn request(loan: &str, notice_ref: &str) -> v1::ReportLoansRequest {
    v1::ReportLoansRequest {
        reinstate: Some(v1::LoanReinstatement {
            loan: loan.to_owned(),
            notice_ref: notice_ref.to_owned(),
        }),
        ..Default::default()
    }
}
