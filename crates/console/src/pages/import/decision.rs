//! The second person's decision on an upload that was sent for approval.

use interlock_client::v1::ImportState;
use interlock_i18n::{Message, msg};
use interlock_types::audit::NO_REASON;

use super::history::find;
use crate::problem::Problem;
use crate::staff::Staff;

pub(super) struct Decision {
    pub is_approved: bool,
    pub text: Message,
}

impl Decision {
    /// `None` while the import waits.
    pub(super) async fn of(staff: &Staff, id: u64) -> Result<Option<Self>, Problem> {
        let import = find(staff, id).await?;
        let state = import.state();
        if state == ImportState::Pending {
            return Ok(None);
        }

        let is_approved = state != ImportState::NotApproved;
        let id = id.to_string();
        let mut text = if is_approved {
            msg!(ui_import_approved, id)
        } else {
            msg!(ui_import_not_approved, id)
        };
        if let Some(answer) = import.answered.filter(|it| it.why != NO_REASON) {
            let next = msg!(ui_approval_detail, by = answer.by, why = answer.why);
            text = msg!(ui_sentences, first = text, next);
        }
        Ok(Some(Self { is_approved, text }))
    }
}
