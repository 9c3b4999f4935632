//! The open charter drafts. The console only shows them, because governance keys stay offline.

pub(super) mod effect;
mod members;
pub(super) mod review;
mod stage;

use askama::Template;
use interlock_client::{Error, v1};
use interlock_i18n::{Message, msg};
use interlock_record::hex;

use crate::staff::Staff;
use crate::{filters, problem, words};
use stage::Stage;

/// The list on the Policy page.
#[derive(Template)]
#[template(path = "policy/drafts.html")]
pub(super) struct Drafts {
    pub summaries: Vec<DraftSummary>,
    /// Why drafts exist, or may exist, that are not listed.
    pub problem: Option<Message>,
    unreachable: Option<Message>,
    /// A notice for each of this member's overtaken drafts.
    pub overtaken: Vec<Message>,
}

pub(super) struct DraftSummary {
    pub title: Message,
    pub stage: Stage,
    /// Tells one member's drafts apart.
    reference: String,
    path: String,
}

impl Drafts {
    /// A failure becomes a notice, since the pages that show this must open without a leader.
    pub(super) async fn load(staff: &Staff) -> Self {
        let (listed, failure) = match staff.client.call(&v1::ListDraftsRequest {}).await {
            Ok(listed) => (listed, None),
            Err(error) => (
                v1::ListDraftsResponse::default(),
                Some(failure_notice(&error)),
            ),
        };
        let unreadable = staff
            .member_names(&listed.members_with_unreadable_drafts)
            .map(|members| msg!(ui_drafts_unreadable, members));
        Self {
            summaries: listed
                .drafts
                .iter()
                .map(|draft| DraftSummary::new(staff, draft))
                .collect(),
            overtaken: listed
                .overtaken_drafts
                .iter()
                .map(overtaken_notice)
                .collect(),
            problem: failure.or(unreadable),
            unreachable: unreachable_members(staff, &listed),
        }
    }
}

impl DraftSummary {
    fn new(staff: &Staff, draft: &v1::CharterDraft) -> Self {
        let hash = hex(&draft.hash);
        let proposer = staff.member_name(&draft.proposer);
        Self {
            title: msg!(ui_draft_title, version = draft.version, proposer),
            stage: Stage::of(draft),
            reference: words::record_reference(&hash),
            path: format!("/policy/drafts/{}/{hash}", draft.proposer),
        }
    }
}

pub(super) fn failure_notice(error: &Error) -> Message {
    msg!(ui_drafts_unavailable, why = problem::describe(error))
}

fn overtaken_notice(draft: &v1::CharterDraft) -> Message {
    let reference = words::record_reference(&hex(&draft.hash));
    msg!(ui_draft_overtaken, reference, version = draft.version)
}

fn unreachable_members(staff: &Staff, listed: &v1::ListDraftsResponse) -> Option<Message> {
    staff
        .member_names(&listed.unreachable_members)
        .map(|members| msg!(ui_drafts_unreachable, members))
}

#[cfg(test)]
mod tests;
