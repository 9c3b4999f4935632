//! The Policy page: the policy in force in plain words, and what pending charter versions change.

mod mistakes;
mod preview;
mod table;
mod warnings;
mod wording;

use askama::Template;
use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::routing::get;
use interlock_engine::charter::Charter;
use interlock_i18n::{Message, msg};

use crate::filters;
use crate::layout::Section;
use crate::problem::Page;
use crate::staff::Staff;
use table::{Change, Table};

#[derive(Template)]
#[template(path = "policy/page.html")]
struct PolicyPage {
    version: Message,
    may_preview: bool,
    pending: Vec<(Message, Changes)>,
    tables: Vec<Table>,
}

#[derive(Template)]
#[template(path = "policy/changes.html")]
struct Changes {
    changes: Vec<Change>,
    /// The headings of the old and the new value.
    headings: [Message; 2],
}

pub(super) fn routes() -> Router {
    let limit = DefaultBodyLimit::max(preview::MAX_FORM_BYTES);
    Router::new()
        .route("/policy", get(page))
        .route("/policy/preview", get(preview::form).post(preview::evaluate).layer(limit))
}

async fn page(staff: Staff) -> Page {
    staff.require(Section::Policy.roles())?;
    let charters = staff.client.verified_charters().await?;
    let current = charters.at(staff.source.as_of);
    let tables = |charter: &Charter| wording::tables(&charter.policy, charter);
    let since = |charter: &Charter| charter.effective_from.map(|at| staff.locale.time(at));
    let mut pending = Vec::new();
    let mut previous = current;
    for charter in charters.pending(staff.source.as_of) {
        let changes = table::changes(&tables(previous), &tables(charter));
        let title = msg!(
            ui_policy_pending,
            version = charter.version,
            date = since(charter).unwrap_or_default()
        );
        pending.push((
            title,
            Changes { changes, headings: [msg!(ui_policy_before), msg!(ui_policy_then)] },
        ));
        previous = charter;
    }
    let page = PolicyPage {
        version: msg!(ui_policy_version, version = current.version, since = since(current)),
        may_preview: staff.may(preview::ROLES),
        pending,
        tables: tables(current),
    };
    Ok(staff.page(Section::Policy, &Section::Policy.title(), &page))
}

#[cfg(test)]
mod tests;
