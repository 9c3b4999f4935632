//! How far the vote on a draft has come, and what this member does next.

use interlock_client::v1;
use interlock_i18n::{Message, msg};
use interlock_record::hex;
use interlock_rules::charter::Signers;

use crate::words;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stage {
    AwaitsOurSignature,
    SendingSignature,
    AwaitsOthers,
    ReadyToApply,
    AwaitsProposer,
}

impl Stage {
    pub(super) fn of(draft: &v1::CharterDraft) -> Self {
        if draft
            .quorums
            .iter()
            .all(|quorum| Signers::from(quorum.clone()).suffice())
        {
            if draft.own {
                Self::ReadyToApply
            } else {
                Self::AwaitsProposer
            }
        } else if draft.awaits_signature {
            Self::AwaitsOurSignature
        } else if draft.vote_undelivered {
            Self::SendingSignature
        } else {
            Self::AwaitsOthers
        }
    }

    pub(crate) fn title(self) -> Message {
        match self {
            Self::AwaitsOurSignature => msg!(ui_draft_awaits_us),
            Self::SendingSignature => msg!(ui_draft_sending),
            Self::AwaitsOthers => msg!(ui_draft_awaits_others),
            Self::ReadyToApply => msg!(ui_draft_ready),
            Self::AwaitsProposer => msg!(ui_draft_awaits_proposer),
        }
    }

    /// The class of its badge and notice, which stand out when it is this member's turn.
    pub(crate) const fn tone(self) -> &'static str {
        match self {
            Self::AwaitsOurSignature | Self::ReadyToApply => "warning",
            Self::SendingSignature | Self::AwaitsOthers | Self::AwaitsProposer => "",
        }
    }
}

/// The commands that `member` can run next, each with its explanation. `late` is empty, or ` --late`.
pub(super) fn commands(
    draft: &v1::CharterDraft,
    member: &str,
    late: &str,
) -> Vec<(Message, String)> {
    let hash = hex(&draft.hash);
    let version = draft.version;
    // These commands overwrite no file, and rival drafts have the same version.
    let name = format!("v{version}-{}", words::record_reference(&hash));
    let mut commands = match Stage::of(draft) {
        Stage::AwaitsOurSignature => vec![
            (
                msg!(ui_draft_step_save),
                format!("review {hash} --out {name}.json"),
            ),
            (
                msg!(ui_draft_step_sign),
                format!(
                    "sign {name}.json --member {member} --key governance.key --out {name}.sig{late}"
                ),
            ),
            (msg!(ui_draft_step_vote), format!("vote {name}.sig")),
        ],
        Stage::ReadyToApply => vec![(msg!(ui_draft_step_apply), format!("apply {hash}{late}"))],
        Stage::SendingSignature | Stage::AwaitsOthers | Stage::AwaitsProposer => Vec::new(),
    };
    if draft.own {
        commands.push((msg!(ui_draft_step_withdraw), format!("withdraw {hash}")));
    }
    commands
        .into_iter()
        .map(|(text, rest)| (text, format!("interlock charter {rest}")))
        .collect()
}
