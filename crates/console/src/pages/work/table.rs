//! Items as the rows of a table, for the work list and for Today.

use askama::Template;
use futures_util::future::join_all;
use interlock_client::Time;
use interlock_i18n::{Message, msg};

use super::effect::ItemEffect;
use super::item::{Expiry, ItemState, WorkItem};
use super::{Kind, Position};
use crate::pages::action::Task;
use crate::staff::Staff;
use crate::{filters, words};

#[derive(Template)]
#[template(path = "work/table.html")]
pub(crate) struct WorkTable {
    rows: Vec<Row>,
    /// Whether routine items have check boxes.
    pub(super) is_selectable: bool,
}

struct Row {
    item: WorkItem,
    path: Option<String>,
    effect: ItemEffect,
    /// The colleague who has it open.
    holder: Option<String>,
    now: Time,
}

impl WorkTable {
    /// Has the node preview the items that it listed without an effect.
    pub(crate) async fn new(staff: &Staff, position: &Position, items: Vec<WorkItem>) -> Self {
        let previews: Vec<_> = items
            .iter()
            .map(|it| ItemEffect::listed(staff, it))
            .collect();
        let effects = join_all(previews).await;
        let rows = items.into_iter().zip(effects).map(|(item, effect)| Row {
            path: item.path(staff, position),
            holder: item.open_task().and_then(|task| staff.holder(task)),
            now: staff.source.as_of,
            effect,
            item,
        });
        Self {
            rows: rows.collect(),
            is_selectable: false,
        }
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    pub(super) fn has_routine(&self, kind: Kind) -> bool {
        self.rows
            .iter()
            .any(|row| row.item.kind == kind && row.effect.routine.is_some())
    }
}

impl Row {
    fn field(&self) -> String {
        self.item.task.as_ref().map_or_default(Task::key)
    }

    /// The kind, with a request's number unless that is the row's label.
    fn kind(&self) -> Message {
        let id = self.item.request;
        let is_one_request = self.item.kind == Kind::Approvals && self.item.count == 1;
        if is_one_request && self.item.label() != msg!(ui_work_request, id) {
            msg!(ui_work_numbered_request, id)
        } else {
            msg!(ui_work_kind, kind = self.item.kind.code())
        }
    }

    fn details(&self) -> Option<Message> {
        words::details(self.item.details.clone())
    }

    /// The state, and the class of its badge.
    fn state(&self) -> (Message, &'static str) {
        let (state, class) = match &self.item.state {
            ItemState::Open => ("OPEN", "open"),
            ItemState::ToImport => ("TO_IMPORT", "open"),
            ItemState::Braked => ("BRAKED", "warning"),
            ItemState::Moot => ("MOOT", ""),
            ItemState::Requested => ("REQUESTED", "warning"),
            ItemState::Answered => ("ANSWERED", "warning"),
            ItemState::Elsewhere => ("ELSEWHERE", ""),
            ItemState::ForColleague => ("FOR_COLLEAGUE", ""),
            ItemState::ForReporter => ("FOR_REPORTER", ""),
            ItemState::Reinstating => ("REINSTATING", "warning"),
            ItemState::Withdrawn => return (msg!(ui_request_withdrawn), ""),
            ItemState::Decided(act) => {
                return (
                    msg!(report_act, act),
                    if self.item.is_declined() {
                        "error"
                    } else {
                        "done"
                    },
                );
            }
        };
        (msg!(ui_work_state, state), class)
    }

    /// The deadline, the time left, and what happens then.
    fn deadline(&self) -> Option<(Time, Message, Message)> {
        let (at, expiry) = self.item.deadline?;
        let seconds = (at.micros() - self.now.micros()).max(0) / 1_000_000;
        let period = match seconds {
            ..3_600 => msg!(minutes, count = seconds / 60),
            3_600..86_400 => msg!(hours, count = seconds / 3_600),
            _ => msg!(days, count = seconds / 86_400),
        };
        let expiry = match expiry {
            Expiry::RecordLapses => "LAPSES",
            Expiry::TakesEffect => "TAKES_EFFECT",
            Expiry::RequestExpires => "EXPIRES",
            Expiry::LoanEnds => "LOAN_ENDS",
        };
        Some((
            at,
            msg!(ui_dispute_left, period),
            msg!(ui_work_expiry, expiry),
        ))
    }

    fn is_due_soon(&self) -> bool {
        self.item.is_due_soon(self.now)
    }
}
