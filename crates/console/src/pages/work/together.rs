//! Decides several routine items with one reason. Each is its own call and audit entry.

use std::collections::BTreeMap;

use axum::Form;
use axum::extract::Query;
use interlock_client::v1::{self, preview_action_request::Action};
use interlock_i18n::{Message, msg};

use super::effect::ItemEffect;
use super::item::WorkItem;
use super::{CASE_ROLES, PAGE_SIZE, Position, WorkList};
use crate::layout::Tone;
use crate::pages::action::{self, Request, Task};
use crate::problem::{self, Page, Problem};
use crate::session::secret;
use crate::staff::Staff;
use crate::words;

/// Besides `choice` and `why`, the form has the effect that was shown under each selected task's key.
pub(super) async fn decide(
    staff: Staff,
    Query(position): Query<Position>,
    Form(mut selected): Form<BTreeMap<String, String>>,
) -> Page {
    staff.require(CASE_ROLES)?;
    let back = |tone, notice| Ok(staff.redirect(&position.path(), tone, notice));
    let [choice, why] = ["choice", "why"].map(|name| selected.remove(name).unwrap_or_default());
    if selected.len() > PAGE_SIZE {
        return Err(Problem::bad_request());
    }
    let why = match action::reason(&staff, &why) {
        _ if selected.is_empty() => return back(Tone::Refused, msg!(ui_together_needs_items)),
        Ok(why) => why,
        Err(error) => return back(Tone::Refused, error),
    };

    let list = WorkList::read(&staff, &position, 0, &|_| true).await?;
    let mut count = 0_u32;
    let mut notes = Vec::new();
    for item in &list.items {
        let Some(shown) = item.open_task().and_then(|it| selected.remove(&it.key())) else {
            continue;
        };
        let result = match request(&staff, item, &shown, &choice, &why).await {
            Ok(request) => request
                .send(&staff, &why)
                .await
                .map_err(|it| problem::describe(&it)),
            Err(refusal) => Err(refusal),
        };
        match result {
            Ok(_) => count += 1,
            Err(result) => notes.push(msg!(ui_done, subject = item.label(), result)),
        }
    }

    notes.extend((!selected.is_empty()).then(|| msg!(ui_together_closed, count = selected.len())));
    let tone = if notes.is_empty() {
        Tone::Done
    } else {
        Tone::Refused
    };
    let done = msg!(ui_together_done, choice, count);
    back(tone, words::followed_by(done, notes))
}

/// The request for an item, or why it is left open. The node itself refuses only an effect that has
/// become severe, so the item is previewed again, after the items before it have been decided.
async fn request(
    staff: &Staff,
    item: &WorkItem,
    shown: &str,
    choice: &str,
    why: &str,
) -> Result<Request, Message> {
    let current = ItemEffect::current(staff, item).await.routine;
    let effect = current
        .filter(|it| it.to_string() == shown)
        .ok_or_else(|| msg!(ui_together_changed))?;

    let by = String::new();
    let why = why.to_owned();
    let idempotency_key = secret();
    match (&item.task, choice) {
        (&Some(Task::Approval(id)), "YES") => {
            let approved_effect = Some(effect.into());
            let approve = v1::ApproveRequest {
                id,
                by,
                why,
                idempotency_key,
                approved_effect,
            };
            Ok(Request::Action(Box::new(Action::Approve(approve))))
        }
        (&Some(Task::Approval(id)), "NO") => Ok(Request::Reject(v1::RejectRequest {
            id,
            by,
            why,
            idempotency_key,
        })),
        (&Some(Task::Told(id)), "TOLD") => Ok(Request::Told(id)),
        _ => Err(msg!(ui_together_other_kind)),
    }
}
