//! The disputes of one complaint: one item in the work list, and one page on which staff answer
//! them, or decide on the answers.

mod page;
mod submit;

use std::collections::HashMap;
use std::mem::discriminant;

use axum::Router;
use axum::routing::{get, post};
use interlock_client::view::{DisputeView, Term};
use interlock_client::{ActivityKind, Complaint, v1};
use interlock_i18n::{Message, msg};
use interlock_record::{Outcome, hex};

use super::effect::EffectSource;
use super::item::WorkItem;
use super::{Kind, PATH, Position};
use crate::pages::action::{self, Task};
use crate::pages::borrower::subject::masked;
use crate::words;

/// How many records a summary names.
const MAX_NAMED: usize = 3;

/// The complaint that an item belongs to, and the record that it is about.
pub(super) struct Part {
    pub complaint: String,
    record: Message,
}

impl Part {
    pub(super) fn of(dispute: &v1::OpenDispute) -> Self {
        Self {
            complaint: Complaint::reference_of(dispute),
            record: record(dispute),
        }
    }
}

pub(super) fn routes() -> Router {
    Router::new()
        .route("/", get(page::show))
        .route("/answer", post(submit::answer))
        .route("/decide", post(submit::decide))
}

pub(super) fn path(reference: &str, position: &Position) -> String {
    format!("{PATH}/complaint/{reference}?{}", position.query())
}

/// Replaces the items of one complaint that have the same kind and state by a single item.
pub(super) fn merge(items: Vec<WorkItem>) -> Vec<WorkItem> {
    let mut groups: Vec<Vec<WorkItem>> = Vec::new();
    let mut places = HashMap::new();
    for item in items {
        let place = item.part.as_ref().map_or(groups.len(), |part| {
            let key = (
                part.complaint.clone(),
                item.kind.code(),
                discriminant(&item.state),
            );
            *places.entry(key).or_insert(groups.len())
        });
        match groups.get_mut(place) {
            Some(group) => group.push(item),
            None => groups.push(vec![item]),
        }
    }
    groups.into_iter().map(merged).collect()
}

fn merged(mut items: Vec<WorkItem>) -> WorkItem {
    let count = items.len();
    if count == 1 {
        return items.remove(0);
    }

    let mut records: Vec<_> = items
        .iter()
        .flat_map(|it| &it.part)
        .map(|it| it.record.clone())
        .collect();
    records.dedup();
    let deadline = items
        .iter()
        .filter_map(|it| it.deadline)
        .min_by_key(|(at, _)| *at);
    let since = items.iter().filter_map(|it| it.since).min();
    let task = claimed(items.iter());
    let assignable = items.iter().flat_map(|it| it.assignable.clone()).collect();

    let first = items.swap_remove(0);
    let what = if first.kind == Kind::Disputes {
        msg!(ui_complaint_disputes, count)
    } else {
        msg!(ui_complaint_answers, count)
    };
    WorkItem {
        what,
        details: vec![abridged(records)],
        since,
        deadline,
        effect_source: EffectSource::Note(msg!(ui_complaint_effect)),
        listed_effect: None,
        task,
        count,
        assignable,
        ..first
    }
}

/// The task under which several items are claimed and skipped. It does not depend on their order.
fn claimed<'a>(items: impl Iterator<Item = &'a WorkItem>) -> Option<Task> {
    items
        .filter_map(WorkItem::open_task)
        .min_by_key(|it| it.key())
        .cloned()
}

/// The disputed record, with its number, or else its reference.
fn record(dispute: &v1::OpenDispute) -> Message {
    let is_activity = dispute.reason == 0 && dispute.shared_id_type == 0;
    let record = if is_activity && dispute.activity_kind != 0 {
        let kind = Term::<ActivityKind>::from_wire(dispute.activity_kind);
        msg!(ui_complaint_record, kind)
    } else {
        action::disputed(&DisputeView::from(dispute.clone()))
    };
    let case = match dispute.case_ref.as_str() {
        "" => words::record_reference(&field(dispute)),
        number => masked(number),
    };
    msg!(ui_complaint_numbered, record, case)
}

/// The first records, and the number of the others.
fn abridged(mut records: Vec<Message>) -> Message {
    let count = records.len().saturating_sub(MAX_NAMED);
    records.truncate(MAX_NAMED);
    let records = listed(records);
    if count == 0 {
        return records;
    }
    msg!(ui_complaint_more, records, count)
}

fn listed(records: Vec<Message>) -> Message {
    words::items(records).unwrap_or_else(|| Message::verbatim(""))
}

/// The name of a dispute's check box. It stays the same when a flag is renewed.
fn field(dispute: &v1::OpenDispute) -> String {
    hex(if dispute.disputed.is_empty() {
        &dispute.flag
    } else {
        &dispute.disputed
    })
}

/// The answers that several disputes can share. Only a flag's own form checks that it was corrected.
fn outcomes(complaint: &Complaint) -> Vec<Outcome> {
    let mut outcomes = Outcome::ALL.to_vec();
    if complaint.is_of_flags() {
        outcomes.retain(|it| *it != Outcome::Corrected);
    }
    outcomes
}
