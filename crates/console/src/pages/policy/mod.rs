//! The Policy page: the policy in force in plain words, what pending charter versions change, and the
//! open drafts.

mod drafts;
mod mistakes;
mod moves;
mod preview;
mod table;
mod warnings;
mod wording;

use askama::Template;
use axum::Router;
use axum::extract::DefaultBodyLimit;
use axum::routing::get;
use interlock_i18n::{Message, msg};
use interlock_rules::charter::Charter;

use crate::filters;
use crate::layout::Section;
use crate::problem::Page;
use crate::staff::Staff;
use drafts::Drafts;
use table::{Change, Table};

#[derive(Template)]
#[template(path = "policy/page.html")]
struct PolicyPage {
    version: Message,
    may_preview: bool,
    drafts: Drafts,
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

/// A line on the Today page that leads here.
pub(super) struct Announcement {
    /// The class of its notice.
    pub tone: &'static str,
    pub text: Message,
}

pub(super) fn routes() -> Router {
    let limit = DefaultBodyLimit::max(preview::MAX_FORM_BYTES);
    Router::new()
        .route("/policy", get(page))
        .route(
            "/policy/drafts/{proposer}/{hash}",
            get(drafts::review::show),
        )
        .route(
            "/policy/preview",
            get(preview::form).post(preview::evaluate).layer(limit),
        )
}

/// The open drafts and pending versions, for those who may open this page.
pub(super) async fn announcements(staff: &Staff) -> Vec<Announcement> {
    if !staff.may(Section::Policy.roles()) {
        return Vec::new();
    }
    let (drafts, charters) = tokio::join!(Drafts::load(staff), staff.client.verified_charters());
    let open = drafts.summaries.iter().map(|it| Announcement {
        tone: it.stage.tone(),
        text: msg!(
            ui_draft_announcement,
            title = it.title,
            stage = it.stage.title()
        ),
    });
    let pending = charters
        .iter()
        .flat_map(|it| it.pending(staff.source.as_of))
        .map(|it| Announcement {
            tone: "",
            text: pending_title(staff, it),
        });
    let problem = drafts
        .problem
        .or_else(|| charters.as_ref().err().map(drafts::failure_notice));
    let warnings = drafts.overtaken.into_iter().chain(problem);
    open.chain(pending)
        .chain(warnings.map(|text| Announcement {
            tone: "warning",
            text,
        }))
        .collect()
}

fn pending_title(staff: &Staff, charter: &Charter) -> Message {
    let date = staff.locale.time(charter.effective_from);
    msg!(ui_policy_pending, version = charter.version, date)
}

async fn page(staff: Staff) -> Page {
    staff.require(Section::Policy.roles())?;
    let charters = staff.client.verified_charters().await?;
    let drafts = Drafts::load(&staff).await;
    let current = charters.at(staff.source.as_of);
    let tables = |charter: &Charter| wording::tables(&charter.policy, charter);
    let since = current.effective_from.map(|at| staff.locale.time(at));
    let mut pending = Vec::new();
    let mut previous = current;
    for charter in charters.pending(staff.source.as_of) {
        let changes = table::changes(&tables(previous), &tables(charter));
        pending.push((
            pending_title(&staff, charter),
            Changes {
                changes,
                headings: [msg!(ui_policy_before), msg!(ui_policy_then)],
            },
        ));
        previous = charter;
    }
    let page = PolicyPage {
        version: msg!(ui_policy_version, version = current.version, since),
        may_preview: staff.may(preview::ROLES),
        drafts,
        pending,
        tables: tables(current),
    };
    Ok(staff.section_page(Section::Policy, &page))
}

#[cfg(test)]
mod tests;
