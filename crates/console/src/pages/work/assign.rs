//! The page on which staff take, hand over or release one row of the work list.

use askama::Template;
use axum::Form;
use axum::extract::{Path, Query};
use axum::http::StatusCode;
use interlock_client::v1::{self, HandoverReason};
use interlock_client::view::ErrorReason;
use interlock_i18n::{Message, msg};
use interlock_record::unhex;
use serde::Deserialize;

use super::item::WorkItem;
use super::owners::{Owners, Ownership, handover_reason};
use super::{CASE_ROLES, Kind, PATH, Position, WorkList, WorkTable};
use crate::filters;
use crate::layout::{Section, Tone};
use crate::pages::action::Task;
use crate::problem::{self, Page, Problem};
use crate::sign_in::local_path;
use crate::staff::Staff;

/// The most items that the node assigns in one call.
const MAX_ITEMS: usize = 1_000;

#[derive(Template)]
#[template(path = "work/assign.html")]
struct AssignPage {
    table: WorkTable,
    ownership: Ownership,
    /// The names of the owners shown, one per line.
    seen: String,
    colleagues: Vec<String>,
    reasons: Vec<(i32, Message)>,
    position: Position,
}

#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Entries {
    choice: String,
    colleague: String,
    reason: i32,
    seen: String,
    back: Option<String>,
}

pub(super) async fn show(
    staff: Staff,
    Path(key): Path<String>,
    Query(position): Query<Position>,
) -> Page {
    let Some((mut item, owners)) = find(&staff, &key).await? else {
        return Ok(position.item_closed(&staff));
    };
    let ownership = owners
        .of(&staff, &position, &item.assignable)
        .ok_or(Problem::Forbidden)?;
    item.ownership = None;

    let seen: Vec<_> = ownership
        .owners
        .iter()
        .map(|it| it.owner.as_str())
        .collect();
    let is_sole_owner = |name: &str| seen == [name] && !ownership.is_unassigned;
    let colleagues = owners
        .candidates(&item.assignable)
        .filter(|name| **name != owners.listed.caller && !is_sole_owner(name));
    let reasons = (1..).map_while(|number| {
        let reason = HandoverReason::try_from(number).ok()?;
        Some((number, handover_reason(reason)?))
    });
    let page = AssignPage {
        colleagues: colleagues.cloned().collect(),
        seen: seen.join("\n"),
        reasons: reasons.collect(),
        table: WorkTable::new(&staff, &position, vec![item]).await,
        ownership,
        position,
    };
    Ok(staff.page(Section::Work, &msg!(ui_owner_title), &page))
}

pub(super) async fn submit(
    staff: Staff,
    Path(key): Path<String>,
    Query(position): Query<Position>,
    Form(entries): Form<Entries>,
) -> Page {
    let Some((item, owners)) = find(&staff, &key).await? else {
        return Ok(position.item_closed(&staff));
    };
    let owner = match entries.choice.as_str() {
        "TAKE" => owners.listed.caller,
        "HAND_OVER" if !entries.colleague.is_empty() => entries.colleague,
        "RELEASE" => String::new(),
        _ => {
            return Err(Problem::bad_request());
        }
    };

    for items in item.assignable.chunks(MAX_ITEMS) {
        let mut request = v1::SetOwnerRequest {
            owner: owner.clone(),
            reason: entries.reason,
            previous_owners: entries.seen.lines().map(str::to_owned).collect(),
            ..Default::default()
        };
        for item in items {
            match &item.task {
                Task::Approval(id) => request.approvals.push(*id),
                Task::Answer(id) => request.disputes.extend(unhex(id)),
                _ => {}
            }
        }
        if let Err(error) = staff.client.call(&request).await {
            let notice = match error.reason() {
                Some(ErrorReason::ActionConflict) => msg!(ui_owner_changed),
                _ => problem::describe(&error),
            };
            let form = format!("{PATH}/owner/{key}?{}", position.query());
            return Ok(staff.redirect(&form, Tone::Refused, notice));
        }
    }

    let result = msg!(ui_owner_done, choice = entries.choice, name = owner);
    let back = entries.back.unwrap_or_else(|| position.path());
    let notice = msg!(ui_done, subject = item.label(), result);
    Ok(staff.redirect(local_path(&back), Tone::Done, notice))
}

/// The row that has the item with this key, if that is still open.
async fn find(staff: &Staff, key: &str) -> Result<Option<(WorkItem, Owners)>, Problem> {
    staff.require(CASE_ROLES)?;
    let kind = match Task::from_key(key) {
        Some(Task::Answer(_)) => Kind::Disputes,
        Some(Task::Approval(_)) => Kind::Approvals,
        _ => return Err(Problem::NotFound),
    };
    let has_item = |row: &WorkItem| row.assignable.iter().any(|it| it.task.key() == key);
    let mut list = WorkList::read(staff, &Position::start(kind), 0, &has_item).await?;
    if !list.owners.are_known() {
        let advice = if list.owners.listed.incomplete {
            msg!(ui_owner_incomplete)
        } else {
            msg!(ui_error_old_node)
        };
        return Err(Problem::Other(StatusCode::SERVICE_UNAVAILABLE, advice));
    }
    Ok(list.items.pop().map(|item| (item, list.owners)))
}
