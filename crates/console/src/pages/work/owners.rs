//! Who owns a dispute or a request, as its row and its page show it.

use std::collections::HashMap;

use askama::Template;
use interlock_client::Error;
use interlock_client::v1::{self, HandoverReason, Role};
use interlock_i18n::{Message, msg};
use interlock_record::hex;

use super::item::WorkItem;
use super::{CASE_ROLES, PATH, Position};
use crate::filters;
use crate::pages::action::Task;
use crate::staff::Staff;

/// The node's list of owners.
pub(crate) struct Owners {
    /// Its `owners` have moved to `by_item`.
    pub(super) listed: v1::ListOwnersResponse,
    by_item: HashMap<String, v1::ItemOwner>,
}

/// A dispute that this member must answer, or a pending request.
#[derive(Clone)]
pub(crate) struct Assignable {
    /// For a dispute, it has the disputed record, which a renewal does not change.
    pub(super) task: Task,
    /// Who made the request, and so cannot own it.
    requester: Option<String>,
}

/// The owners of items that are assigned together.
#[derive(Template)]
#[template(path = "work/ownership.html")]
pub(crate) struct Ownership {
    /// One for each name.
    pub(super) owners: Vec<v1::ItemOwner>,
    /// Whether one of the items has no owner who can decide it.
    pub(super) is_unassigned: bool,
    pub(super) is_mine: bool,
    /// Whether the person could decide the items.
    pub(super) may_take: bool,
    /// The page on which the owner is changed.
    pub(super) path: String,
    /// Where taking it leads.
    back: String,
}

impl Assignable {
    /// `None` if it needs no answer from this member.
    pub(crate) fn dispute(open: &v1::OpenDispute) -> Option<Self> {
        (open.own && !open.moot).then(|| Self {
            task: Task::Answer(hex(&open.disputed)),
            requester: None,
        })
    }

    pub(crate) fn request(approval: &v1::Approval) -> Self {
        Self {
            task: Task::Approval(approval.id),
            requester: approval.requested_by.split(": ").next().map(str::to_owned),
        }
    }
}

impl Owners {
    pub(crate) async fn read(staff: &Staff) -> Result<Self, Error> {
        let request = staff.may(CASE_ROLES).then_some(v1::ListOwnersRequest {});
        let mut listed = staff.call_optional(request).await?;
        let by_item = listed.owners.drain(..).map(|it| {
            let task = match it.approval {
                0 => Task::Answer(hex(&it.disputed)),
                id => Task::Approval(id),
            };
            (task.key(), it)
        });
        let by_item = by_item.collect();
        Ok(Self { listed, by_item })
    }

    pub(super) fn are_known(&self) -> bool {
        !self.listed.caller.is_empty()
    }

    /// Those who could decide all of these items, which are of one kind.
    pub(super) fn candidates<'a>(
        &'a self,
        items: &'a [Assignable],
    ) -> impl Iterator<Item = &'a String> {
        let names = if items.iter().any(|it| it.requester.is_some()) {
            &self.listed.approvers
        } else {
            &self.listed.dispute_handlers
        };
        names
            .iter()
            .filter(|name| items.iter().all(|it| it.requester.as_ref() != Some(*name)))
    }

    /// `None` if there are no items, or the person cannot see their owners.
    pub(crate) fn of(
        &self,
        staff: &Staff,
        position: &Position,
        items: &[Assignable],
    ) -> Option<Ownership> {
        let first = items.first()?;
        if !self.are_known() || (first.requester.is_some() && !staff.may(&[Role::Review])) {
            return None;
        }

        let mut owners: Vec<_> = items
            .iter()
            .filter_map(|it| self.by_item.get(&it.task.key()))
            .cloned()
            .collect();
        let is_unassigned = owners.len() < items.len() || owners.iter().any(|it| it.unavailable);
        owners.sort_by(|one, other| one.owner.cmp(&other.owner));
        owners.dedup_by(|one, other| one.owner == other.owner);

        let caller = &self.listed.caller;
        Some(Ownership {
            is_unassigned,
            is_mine: owners.iter().any(|it| it.owner == *caller),
            may_take: self.candidates(items).any(|name| name == caller),
            owners,
            path: format!("{PATH}/owner/{}?{}", first.task.key(), position.query()),
            back: staff.path.clone().unwrap_or_else(|| position.path()),
        })
    }
}

impl WorkItem {
    pub(crate) fn is_assigned_to_me(&self) -> bool {
        self.ownership.as_ref().is_some_and(|it| it.is_mine)
    }
}

impl Ownership {
    /// Whether a colleague owns one of the items, and can decide it.
    pub(super) fn is_shared(&self) -> bool {
        self.owners.iter().filter(|it| !it.unavailable).count() > usize::from(self.is_mine)
    }

    /// Each owner, with how they came to it.
    pub(super) fn lines(&self) -> Vec<(Message, Option<Message>)> {
        let line = |it: &v1::ItemOwner| {
            let name = &it.owner;
            if it.unavailable {
                return (msg!(ui_owner_none), Some(msg!(ui_owner_former, name)));
            }
            let handover = handover_reason(it.reason())
                .map(|reason| msg!(ui_owner_handover, name = it.assigned_by, reason));
            (msg!(ui_owner_name, name), handover)
        };
        let mut lines: Vec<_> = self.owners.iter().map(line).collect();
        if lines.is_empty() {
            lines.push((msg!(ui_owner_none), None));
        } else if self.is_unassigned && self.owners.iter().all(|it| !it.unavailable) {
            lines.push((msg!(ui_owner_partly), None));
        }
        lines
    }
}

pub(crate) fn handover_reason(reason: HandoverReason) -> Option<Message> {
    let code = reason.as_str_name().trim_start_matches("HANDOVER_REASON_");
    (reason != HandoverReason::Unspecified).then(|| msg!(ui_owner_reason, reason = code))
}
