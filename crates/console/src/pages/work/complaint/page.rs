//! The page of a complaint: its disputes, and the answers that wait for a second person.

use std::collections::BTreeSet;

use askama::Template;
use axum::extract::{Path, Query};
use futures_util::future::{join_all, try_join_all};
use interlock_client::v1::{self, Role};
use interlock_client::view::{ApprovedEffect, DisputeView};
use interlock_client::{Complaint, Error};
use interlock_i18n::{Message, msg};
use interlock_record::Outcome;

use super::super::effect::ItemEffect;
use super::super::item::{WorkItem, quote};
use super::super::{Owners, Ownership, PATH, Position};
use super::{claimed, field, outcomes, record};
use crate::layout::{CASE_ROLES, Section};
use crate::pages::action::{self, Task, answer};
use crate::pages::borrower::subject::Subject;
use crate::problem::Page;
use crate::staff::Staff;
use crate::{filters, words};

/// The most rows in each table. Every row costs the node a preview.
const MAX_ROWS: usize = 200;

#[derive(Template)]
#[template(path = "work/complaint.html")]
struct ComplaintPage {
    /// The page's path, without its query.
    base: String,
    position: Position,
    borrower: Message,
    /// The Borrower page, if the person may open it.
    case_path: Option<String>,
    facts: Vec<(Message, Message)>,
    evidence: Message,
    claimed_by: Option<String>,
    /// The keys under which "next" skips the disputes and the answers; empty if nothing is to do.
    skip: String,
    unanswered: Rows,
    /// Each answer with its label, and its warnings for any of the disputes.
    outcomes: Vec<(Outcome, Message, BTreeSet<Message>)>,
    waiting: Rows,
}

#[derive(Template)]
#[template(path = "work/complaint_rows.html")]
struct Rows {
    shown: Vec<Row>,
    /// The number of rows beyond [`MAX_ROWS`].
    hidden: usize,
    /// The title of the second column.
    title: Message,
    ownership: Option<Ownership>,
}

struct Row {
    item: WorkItem,
    record: Message,
    /// The date and the reference of the record.
    about: Option<Message>,
    /// What the borrower says, or the answer.
    claim: Option<Message>,
    notes: Vec<Message>,
    effect: ItemEffect,
    /// The form for this row alone.
    path: Option<String>,
    /// The name and value of its check box, if the person can decide it.
    checkbox: Option<(String, String)>,
}

pub(super) async fn show(
    staff: Staff,
    Path(reference): Path<String>,
    Query(position): Query<Position>,
) -> Page {
    staff.require(CASE_ROLES)?;
    let Some(complaint) = staff.client.complaint(&reference).await? else {
        return Ok(position.item_closed(&staff));
    };

    let (unanswered, waiting): (Vec<_>, Vec<_>) = complaint
        .disputes
        .iter()
        .partition(|it| it.pending_answer == 0);
    let rows: Vec<_> = unanswered
        .iter()
        .take(MAX_ROWS)
        .map(|it| Row::dispute(&staff, &position, it))
        .collect();
    let mut unanswered = Rows::new(
        join_all(rows).await,
        unanswered.len(),
        msg!(ui_dispute_ground),
    );
    let rows: Vec<_> = waiting
        .iter()
        .take(MAX_ROWS)
        .map(|it| Row::answer(&staff, &position, it))
        .collect();
    let mut waiting = Rows::new(
        try_join_all(rows).await?,
        waiting.len(),
        msg!(ui_complaint_request),
    );

    let owners = Owners::read(&staff).await?;
    for rows in [&mut unanswered, &mut waiting] {
        let items: Vec<_> = rows.items().flat_map(|it| it.assignable.clone()).collect();
        rows.ownership = owners.of(&staff, &position, &items);
    }

    let tasks = [&waiting, &unanswered].map(|it| claimed(it.items()));
    let tasks: Vec<_> = tasks.into_iter().flatten().collect();
    let first = complaint.first();
    let subject = Subject::of_tag(
        &staff,
        &first.subject,
        &first.customers,
        &msg!(ui_purpose_dispute),
    );
    let page = ComplaintPage {
        base: format!("{PATH}/complaint/{}", complaint.reference),
        position,
        borrower: subject.label.clone(),
        case_path: staff
            .may(Section::Borrower.roles())
            .then(|| subject.remember(&staff)),
        facts: facts(&staff, &complaint),
        evidence: action::evidence(&first.flag, "ANSWER"),
        claimed_by: tasks.first().and_then(|it| staff.claim(it)),
        skip: tasks.iter().map(Task::key).collect::<Vec<_>>().join(","),
        unanswered,
        outcomes: choices(&complaint),
        waiting,
    };
    Ok(staff.page(Section::Work, &msg!(ui_complaint), &page))
}

fn choices(complaint: &Complaint) -> Vec<(Outcome, Message, BTreeSet<Message>)> {
    let choice = |outcome| {
        let warnings = complaint
            .disputes
            .iter()
            .filter_map(|it| answer::wording(it, outcome).1);
        let (label, _) = answer::wording(complaint.first(), outcome);
        (outcome, label, warnings.collect())
    };
    outcomes(complaint).into_iter().map(choice).collect()
}

fn facts(staff: &Staff, complaint: &Complaint) -> Vec<(Message, Message)> {
    let first = complaint.first();
    let [since, deadline] = [complaint.since(), complaint.deadline()]
        .map(|at| Message::verbatim(staff.locale.time(at)));
    vec![
        (
            msg!(ui_dispute_forwarder),
            Message::verbatim(&first.forwarder_name),
        ),
        (
            msg!(report_contact),
            words::contact(&first.forwarder_contact),
        ),
        (msg!(report_opened), since),
        (msg!(report_deadline), deadline),
    ]
}

impl Rows {
    fn new(rows: Vec<Row>, total: usize, title: Message) -> Self {
        Self {
            hidden: total - rows.len(),
            shown: rows,
            title,
            ownership: None,
        }
    }

    fn items(&self) -> impl Iterator<Item = &WorkItem> {
        self.shown.iter().map(|it| &it.item)
    }

    fn is_selectable(&self) -> bool {
        self.shown.iter().any(|it| it.checkbox.is_some())
    }
}

impl Row {
    async fn dispute(staff: &Staff, position: &Position, open: &v1::OpenDispute) -> Self {
        let item = WorkItem::dispute(staff, open);
        let view = DisputeView::from(open.clone());
        Self {
            record: record(open),
            about: about(staff, open),
            claim: view.ground.map(|ground| msg!(ui_choice_ground, ground)),
            notes: notes(&view),
            effect: ItemEffect::current(staff, &item).await,
            path: item.task.as_ref().and_then(|_| item.path(staff, position)),
            checkbox: item.task.as_ref().map(|_| (field(open), "on".to_owned())),
            item,
        }
    }

    /// Without the role `review`, it has only the number of the request.
    async fn answer(
        staff: &Staff,
        position: &Position,
        open: &v1::OpenDispute,
    ) -> Result<Self, Error> {
        let id = open.pending_answer;
        let mut row = Self::dispute(staff, position, open).await;
        row.claim = Some(msg!(ui_work_request, id));
        if !staff.may(&[Role::Review]) {
            return Ok(row);
        }
        let Some(request) = staff.client.find_approval(id).await? else {
            return Ok(row);
        };

        let answer = request.change.iter().flat_map(|it| &it.items).next();
        if let Some(answer) = answer {
            row.claim = Some(msg!(ui_choice_outcome, outcome = answer.term));
        }
        let author = quote(&request.requested_by, &request.why);
        row.notes.insert(
            0,
            msg!(
                ui_done,
                subject = msg!(ui_work_request, id),
                result = author
            ),
        );

        row.item = WorkItem::pending(staff, &request, None);
        row.effect = ItemEffect::listed(staff, &row.item).await;
        row.path = row.item.path(staff, position);
        if !request.own {
            // A request that can no longer be approved can still be rejected.
            let effect = request
                .effect
                .or(request.requested_effect)
                .unwrap_or_default();
            row.checkbox = Some((id.to_string(), ApprovedEffect::from(effect).to_string()));
        }
        Ok(row)
    }
}

fn about(staff: &Staff, open: &v1::OpenDispute) -> Option<Message> {
    let dated = action::disputed_activity(open)
        .map(|(kind, at)| msg!(ui_complaint_dated, kind, date = staff.locale.date(at)));
    words::details([dated, words::record_note(&open.disputed)])
}

fn notes(dispute: &DisputeView) -> Vec<Message> {
    let notes = [
        action::other_cases(dispute).map(|cases| msg!(ui_complaint_other_cases, cases)),
        dispute
            .moot
            .then(|| msg!(diagnostic_dispute_moot, deadline = None::<Message>)),
        action::link_note(dispute),
    ];
    notes.into_iter().flatten().collect()
}
