//! The item that a task is about, as the node has it now.

use interlock_client::term::wire;
use interlock_client::view::{ActKind, DisputeView, EndingView, Term, time};
use interlock_client::{Error, Measure, Time, v1};
use interlock_i18n::{Message, msg};
use interlock_record::{ActivityKind, hex};
use interlock_report::history::FlagHistory;
use interlock_types::audit::NO_REASON;

use super::{Task, Work};
use crate::pages::borrower::case::Case;
use crate::pages::borrower::flags::own_case;
use crate::pages::borrower::subject::{masked, masked_list};
use crate::pages::untold::{ResultGroup, Untold};
use crate::pages::work::{Assignable, Owners, Ownership};
use crate::staff::Staff;
use crate::words;

/// Labels and values that describe an item.
pub(super) type Facts = Vec<(Message, Message)>;

/// `None` if the item is no longer open. `pending` is the request of an approval task.
pub(super) async fn facts(
    staff: &Staff,
    task: &Task,
    case: Option<&Case>,
    pending: Option<&v1::Approval>,
) -> Result<Option<Facts>, Error> {
    Ok(match task {
        Task::Review(_) => case
            .and_then(|case| case.queued(task))
            .map(|it| review(staff, it)),
        Task::Approval(_) => pending.map(|it| approval(staff, it)),
        Task::Dispute(id) | Task::Withdraw(id) => case.and_then(|case| {
            // Arrears that were withdrawn as repaid still count as history.
            let is_disputable = task.is_dispute() && case.disputable_flags.contains(id);
            let history = case
                .flag(id)
                .filter(|it| is_disputable || it.taken_back_at.is_none())?;
            Some(flag(staff, case, history))
        }),
        Task::DisputeActivity(only) if staff.uses_counter => {
            let kinds = ActivityKind::ALL
                .iter()
                .filter(|it| only.is_none_or(|kind| kind == **it));
            Some(
                kinds
                    .map(|kind| (msg!(ui_dispute_covers, kind), msg!(ui_dispute_uncounted)))
                    .collect(),
            )
        }
        Task::DisputeActivity(kind) => Some(case.map_or_default(|it| activities(it, *kind))),
        Task::Answer(_) => {
            let Some(open) = answered(staff, task).await? else {
                return Ok(None);
            };
            let original = match case.and_then(|case| case.original_of(&open)) {
                Some(flag) => own_dispute(staff, flag).await?,
                None => None,
            };
            let origin = origin(staff, original.as_ref().unwrap_or(&open));
            Some([dispute(staff, &open.into()), origin].concat())
        }
        Task::Told(id) => ResultGroup::find(&staff.client, *id)
            .await?
            .map(|it| Untold::new(staff, &it).facts),
        Task::Remedy(id) => staff
            .client
            .call(&v1::GetOverviewRequest {})
            .await?
            .wrongful
            .into_iter()
            .find(|it| it.id == *id)
            .map(|it| wrongful(staff, it)),
        // A loan that can still be reinstated has its own facts.
        Task::Reinstate(_) => None,
        _ => Some(Vec::new()),
    })
}

/// Whether somebody has already done the task, and it waits for a second person.
pub(super) async fn awaits_approval(
    staff: &Staff,
    task: &Task,
    case: Option<&Case>,
) -> Result<bool, Error> {
    if case.is_some_and(|it| it.awaits_approval(task)) {
        return Ok(true);
    }
    // Staff can answer disputes without the right to read a case.
    let open = answered(staff, task).await?;
    Ok(open.is_some_and(|it| it.pending_answer != 0))
}

/// `None` unless the task is on an open dispute or request.
pub(super) async fn ownership(work: &Work) -> Result<Option<Ownership>, Error> {
    let open = answered(&work.staff, &work.task).await?;
    let dispute = open.as_ref().and_then(Assignable::dispute);
    let Some(item) = dispute.or(work.assignable.clone()) else {
        return Ok(None);
    };
    let owners = Owners::read(&work.staff).await?;
    Ok(owners.of(&work.staff, &work.position, &[item]))
}

/// The open dispute that a task answers, if it answers one.
pub(super) async fn answered(staff: &Staff, task: &Task) -> Result<Option<v1::OpenDispute>, Error> {
    match task {
        Task::Answer(_) => own_dispute(staff, task.flag()).await,
        _ => Ok(None),
    }
}

async fn own_dispute(staff: &Staff, flag: Vec<u8>) -> Result<Option<v1::OpenDispute>, Error> {
    let request = v1::ListDisputesRequest {
        own_only: true,
        flag,
        ..Default::default()
    };
    Ok(staff.client.call(&request).await?.disputes.pop())
}

/// A request for approval in a few words.
pub(crate) fn requested(staff: &Staff, approval: &v1::Approval) -> Message {
    if let Some(change) = &approval.change {
        return msg!(ui_change_act, act = change.act);
    }
    let kind = ActKind::from(approval.kind());
    if approval.lift {
        let task = if kind == ActKind::Override {
            Task::EndOverride
        } else {
            Task::EndExemption
        };
        return msg!(ui_task, task = task.code());
    }
    let measure = Term::<Measure>::from_wire(approval.measure);
    let until = staff.locale.date(time(approval.until));
    msg!(
        ui_approval_request,
        action = words::manual_action(kind, measure),
        until
    )
}

/// A sentence on a request that awaits approval.
pub(crate) fn awaiting(staff: &Staff, approval: &v1::Approval) -> Message {
    msg!(
        ui_waiting_approval,
        action = requested(staff, approval),
        by = approval.requested_by
    )
}

fn at(staff: &Staff, at: Option<Time>) -> Message {
    Message::verbatim(staff.locale.time(at))
}

fn review(staff: &Staff, item: &v1::QueueItem) -> Facts {
    let measure = words::measure(Term::<Measure>::from_wire(item.measure));
    vec![
        (msg!(ui_queue_proposed), measure),
        (msg!(ui_queue_since), at(staff, time(item.since))),
    ]
}

pub(super) fn approval(staff: &Staff, approval: &v1::Approval) -> Facts {
    let why = match approval.why.as_str() {
        NO_REASON => Message::verbatim("–"),
        text => msg!(ui_quote, text),
    };
    let mut facts = vec![
        (msg!(ui_approval_action), requested(staff, approval)),
        (
            msg!(ui_approval_by),
            Message::verbatim(&approval.requested_by),
        ),
        (msg!(report_why), why),
        (msg!(report_deadline), at(staff, time(approval.expires_at))),
    ];
    facts.extend(
        approval
            .change
            .iter()
            .flat_map(|it| super::change::facts(staff, it.clone().into())),
    );
    facts
}

fn wrongful(staff: &Staff, measure: v1::WrongfulMeasure) -> Facts {
    let ending = EndingView::from(measure.ending.unwrap_or_default());

    vec![
        (msg!(report_customer), masked_list(&measure.customers)),
        (msg!(report_measure_title), words::measure(ending.measure)),
        (msg!(report_since), at(staff, ending.since)),
        (msg!(report_lifted), at(staff, ending.at)),
        (
            msg!(ui_answer_why),
            msg!(explain_end_cause, cause = ending.because),
        ),
    ]
}

fn flag(staff: &Staff, case: &Case, history: &FlagHistory) -> Facts {
    let id = &history.flag.statement;
    let mut facts = vec![
        (msg!(report_lender), Message::verbatim(&history.issuer_name)),
        (
            msg!(report_reason_title),
            words::reason(history.flag.reason),
        ),
        (msg!(report_reported), at(staff, history.flag.time)),
        (
            msg!(ui_record_reference),
            Message::verbatim(words::record_reference(id)),
        ),
    ];
    facts.extend(
        own_case(staff, &history.flag).map(|it| (msg!(report_case), Message::verbatim(it))),
    );
    if history.flag.issuer != staff.source.member {
        let issuer = case.issuers.get(&history.flag.issuer);
        facts.extend(issuer.map(|it| (msg!(report_contact), words::contact(&it.contact))));
        let is_similar = |it: &&FlagHistory| {
            let one = &history.flag;
            let other = &it.flag;
            (&one.issuer, one.reason, &one.subject) == (&other.issuer, other.reason, &other.subject)
        };
        if case.open_flags().into_iter().filter(is_similar).count() > 1 {
            facts.push((msg!(ui_dispute_note), msg!(ui_dispute_similar)));
        }
    }
    facts
}

/// What a dispute of applications and loans would cover.
fn activities(case: &Case, only: Option<ActivityKind>) -> Facts {
    let covered = case
        .disputable_activities
        .iter()
        .filter(|it| only.is_none_or(|kind| wire(kind) == it.kind));
    let fact = |it: &v1::DisputableActivity| {
        let kind = Term::<ActivityKind>::from_wire(it.kind);
        (
            msg!(ui_dispute_covers, kind),
            msg!(ui_dispute_counts, own = it.own, others = it.others),
        )
    };
    covered.map(fact).collect()
}

/// The record that a dispute named, and the lender that forwarded it.
fn origin(staff: &Staff, dispute: &v1::OpenDispute) -> Facts {
    let mut facts = Vec::new();
    if let Some((kind, observed_at)) = disputed_activity(dispute) {
        facts.push((msg!(report_activity, kind), at(staff, Some(observed_at))));
    }
    if !dispute.disputed.is_empty() {
        let reference = words::record_reference(&hex(&dispute.disputed));
        facts.push((msg!(ui_record_reference), Message::verbatim(reference)));
    }
    if !dispute.forwarder_name.is_empty() {
        facts.push((
            msg!(ui_dispute_forwarder),
            Message::verbatim(&dispute.forwarder_name),
        ));
        facts.push((
            msg!(report_contact),
            words::contact(&dispute.forwarder_contact),
        ));
    }
    facts
}

fn dispute(staff: &Staff, dispute: &DisputeView) -> Facts {
    let facts = [
        (msg!(report_about), Some(disputed(dispute))),
        (
            msg!(report_case),
            (!dispute.case_ref.is_empty()).then(|| Message::verbatim(masked(&dispute.case_ref))),
        ),
        (
            msg!(ui_dispute_ground),
            dispute.ground.map(|ground| msg!(ui_choice_ground, ground)),
        ),
        (msg!(report_opened), Some(at(staff, dispute.since))),
        (msg!(report_deadline), Some(at(staff, dispute.deadline))),
        (msg!(ui_dispute_other_cases), other_cases(dispute)),
        (
            msg!(ui_dispute_note),
            dispute
                .moot
                .then(|| msg!(diagnostic_dispute_moot, deadline = None::<Message>)),
        ),
        (msg!(ui_dispute_note), link_note(dispute)),
    ];
    facts
        .into_iter()
        .filter_map(|(label, value)| Some((label, value?)))
        .collect()
}

/// The kind and the time of the application or loan that a dispute names.
pub(crate) fn disputed_activity(dispute: &v1::OpenDispute) -> Option<(Term<ActivityKind>, Time)> {
    let kind = match dispute.shared_id_type {
        0 => Term::from_wire(dispute.activity_kind),
        _ => Term::Known(ActivityKind::Applied),
    };
    Some((kind, time(dispute.activity_at)?))
}

/// The other cases that the answer to a dispute would end.
pub(crate) fn other_cases(dispute: &DisputeView) -> Option<Message> {
    words::items(
        dispute
            .other_cases
            .iter()
            .map(|it| match it.case_ref.as_str() {
                "" => msg!(report_loan_unnumbered),
                number => Message::verbatim(masked(number)),
            }),
    )
}

/// The note on a dispute of the use of an identifier.
pub(crate) fn link_note(dispute: &DisputeView) -> Option<Message> {
    shared(dispute).map(|identifier| msg!(ui_dispute_link, identifier))
}

/// What a dispute is about.
pub(crate) fn disputed(dispute: &DisputeView) -> Message {
    match (dispute.reason, shared(dispute)) {
        (Some(reason), _) => words::reason(reason),
        (None, Some(identifier)) => msg!(report_disputed_identifier, identifier),
        (None, None) => msg!(ui_dispute_activity),
    }
}

/// The kind of identifier, if the dispute is about the use of one.
fn shared(dispute: &DisputeView) -> Option<Message> {
    dispute
        .shared_id_type
        .map(|id_type| msg!(notice_identifier, id_type))
}
