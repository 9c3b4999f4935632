//! The item that a task is about, as the node has it now.

use interlock_client::view::{ActKind, DisputeView, EndingView, Term, time};
use interlock_client::{Error, Measure, v1};
use interlock_i18n::{Message, msg};
use interlock_record::unhex;

use super::Task;
use crate::pages::borrower::case::Case;
use crate::pages::borrower::flags::own_case;
use crate::pages::borrower::subject::masked;
use crate::staff::Staff;
use crate::words;

/// Labels and values that describe an item.
pub(super) type Facts = Vec<(Message, Message)>;

/// `None` if the item is no longer open.
pub(super) async fn facts(
    staff: &Staff,
    task: &Task,
    case: Option<&Case>,
) -> Result<Option<Facts>, Error> {
    Ok(match task {
        Task::Review(_) => case.and_then(|case| case.queued(task)).map(|it| review(staff, it)),
        Task::Approval(id) => {
            let mut approvals = case.iter().flat_map(|case| &case.approvals);
            approvals.find(|it| it.id == *id).map(|it| approval(staff, it))
        }
        Task::Dispute(id) | Task::Withdraw(id) => case.and_then(|case| flag(staff, case, id)),
        Task::Answer(id) => {
            let flag = unhex(id).unwrap_or_default();
            let request = v1::ListDisputesRequest { own_only: true, flag, ..Default::default() };
            let mut pages = staff.client.pages(request);
            let mut found = None;
            while found.is_none()
                && let Some(page) = pages.next().await?
            {
                found = page.disputes.into_iter().next();
            }
            found.map(|it| dispute(staff, &it.into()))
        }
        Task::Remedy(id) => {
            let open = staff.client.call(&v1::GetOverviewRequest {}).await?.wrongful;
            open.into_iter().find(|it| it.id == *id).map(|it| wrongful(staff, it))
        }
        _ => Some(Vec::new()),
    })
}

/// A request for approval in a few words.
pub(crate) fn requested(staff: &Staff, approval: &v1::Approval) -> Message {
    let kind = ActKind::from(approval.kind());
    if approval.lift {
        let task = if kind == ActKind::Override { Task::EndOverride } else { Task::EndExemption };
        return msg!(ui_task, task = task.code());
    }
    let measure = Term::<Measure>::from_wire(approval.measure);
    let until = time(approval.until).map(|at| staff.locale.date(at)).unwrap_or_default();
    msg!(ui_approval_request, action = words::manual_action(kind, measure), until)
}

/// A sentence on a request that awaits approval.
pub(crate) fn awaiting(staff: &Staff, approval: &v1::Approval) -> Message {
    msg!(ui_waiting_approval, action = requested(staff, approval), by = approval.requested_by)
}

fn at(staff: &Staff, at: Option<interlock_client::Time>) -> Message {
    Message::verbatim(at.map(|at| staff.locale.time(at)).unwrap_or_default())
}

fn review(staff: &Staff, item: &v1::QueueItem) -> Facts {
    let measure = msg!(ui_measure, measure = Term::<Measure>::from_wire(item.measure));
    vec![(msg!(ui_queue_proposed), measure), (msg!(ui_queue_since), at(staff, time(item.since)))]
}

fn approval(staff: &Staff, approval: &v1::Approval) -> Facts {
    vec![
        (msg!(ui_approval_action), requested(staff, approval)),
        (msg!(ui_approval_by), Message::verbatim(&approval.requested_by)),
        (msg!(report_why), msg!(ui_quote, text = approval.why)),
        (msg!(report_deadline), at(staff, time(approval.expires_at))),
    ]
}

fn wrongful(staff: &Staff, measure: v1::WrongfulMeasure) -> Facts {
    let ending = EndingView::from(measure.ending.unwrap_or_default());
    let customers = measure.customers.iter().map(|it| masked(it)).collect::<Vec<_>>().join(", ");
    vec![
        (msg!(report_customer), Message::verbatim(customers)),
        (msg!(report_measure_title), msg!(ui_measure, measure = ending.measure)),
        (msg!(report_since), at(staff, ending.since)),
        (msg!(report_lifted), at(staff, ending.at)),
        (msg!(ui_answer_why), msg!(explain_end_cause, cause = ending.because)),
    ]
}

fn flag(staff: &Staff, case: &Case, id: &str) -> Option<Facts> {
    let history = case.flag(id).filter(|it| it.taken_back_at.is_none())?;
    let mut facts = vec![
        (msg!(report_lender), Message::verbatim(&history.issuer_name)),
        (msg!(report_reason_title), msg!(report_reason, reason = history.flag.reason)),
        (msg!(report_reported), at(staff, history.flag.time)),
    ];
    facts.extend(
        own_case(staff, &history.flag).map(|it| (msg!(report_case), Message::verbatim(it))),
    );
    Some(facts)
}

fn dispute(staff: &Staff, dispute: &DisputeView) -> Facts {
    let reference = |text: &str| match text {
        "" => msg!(report_loan_unnumbered),
        text => Message::verbatim(masked(text)),
    };
    let others = dispute.other_cases.iter().map(|it| reference(&it.case_ref));
    let facts = [
        (msg!(report_about), Some(disputed(dispute))),
        (msg!(report_case), (!dispute.case_ref.is_empty()).then(|| reference(&dispute.case_ref))),
        (msg!(ui_dispute_ground), dispute.ground.map(|ground| msg!(ui_choice_ground, ground))),
        (msg!(report_opened), Some(at(staff, dispute.since))),
        (msg!(report_deadline), Some(at(staff, dispute.deadline))),
        (msg!(ui_dispute_other_cases), words::items(others)),
        (msg!(ui_dispute_note), dispute.moot.then(|| msg!(node_dispute_moot))),
    ];
    facts.into_iter().filter_map(|(label, value)| Some((label, value?))).collect()
}

/// What a dispute is about.
pub(crate) fn disputed(dispute: &DisputeView) -> Message {
    dispute.reason.map_or_else(|| msg!(ui_dispute_activity), |reason| msg!(report_reason, reason))
}
