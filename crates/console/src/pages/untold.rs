//! A result that the borrower has not been told, as the work list and its form describe it.

use interlock_client::view::time;
use interlock_client::{Time, v1};
use interlock_i18n::{Message, msg};
use interlock_report::history::Dispute;
use interlock_report::person::NO_REASON;

use crate::staff::Staff;
use crate::words;

pub(super) struct Untold {
    pub result: Message,
    pub at: Option<Time>,
    /// Labels and values for the form.
    pub facts: Vec<(Message, Message)>,
    /// What it was about, and who decided it.
    pub details: Vec<Message>,
}

impl Untold {
    pub(super) fn new(staff: &Staff, untold: &v1::UntoldResult) -> Self {
        let (result, at, mut facts) = if let Some(dispute) = &untold.dispute {
            let view = Dispute::from(dispute.clone());
            let lender =
                (!view.issuer_name.is_empty()).then(|| Message::verbatim(&view.issuer_name));
            let parts = [Some(view.about()), lender, words::record_note(&dispute.flag)];
            let about = Message::list(parts.into_iter().flatten(), Message::verbatim(" · "));
            let facts: Vec<_> =
                about.map(|about| (msg!(report_about), about)).into_iter().collect();
            (msg!(ui_history_answered, result = view.state()), view.closed_at, facts)
        } else {
            let entry = untold.approval.clone().unwrap_or_default();
            let mut facts = Vec::new();
            if entry.why != NO_REASON {
                facts.push((msg!(report_by), Message::verbatim(entry.by)));
                facts.push((msg!(report_why), msg!(ui_quote, text = entry.why)));
            }
            if !entry.requested.is_empty() {
                facts.insert(
                    0,
                    (msg!(ui_approval_action), msg!(ui_change_act, act = entry.requested)),
                );
            }
            (msg!(report_act, act = entry.act), time(entry.at), facts)
        };
        let details = facts.iter().map(|(_, value)| value.clone()).collect();
        facts.insert(0, (msg!(report_result), result.clone()));
        facts.extend(at.map(|at| (msg!(report_time), Message::verbatim(staff.locale.time(at)))));
        Self { result, at, facts, details }
    }
}
