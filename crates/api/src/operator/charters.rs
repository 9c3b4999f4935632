//! The charter's part of a node's status.

use interlock_engine::mailbox::{Mailbox, OpenDraft};
use interlock_record::{MemberId, Time};
use interlock_rules::charter::{Charter, Charters};
use interlock_wire::{timestamp, v1};

pub(super) fn charter_rivals(charters: &Charters) -> Vec<Vec<u8>> {
    charters
        .rivals()
        .into_iter()
        .flat_map(|it| &it.ids)
        .map(|id| id.to_vec())
        .collect()
}

pub(super) fn charter_status(
    charters: &Charters,
    mailbox: &Mailbox,
    me: MemberId,
    now: Time,
) -> v1::CharterStatus {
    v1::CharterStatus {
        unresolved: charters.unresolved().into_iter().map(version).collect(),
        pending: charters
            .pending(now)
            .iter()
            .map(AsRef::as_ref)
            .map(version)
            .collect(),
        drafts: mailbox
            .open_drafts(me, charters, now)
            .iter()
            .map(summary)
            .collect(),
        overtaken_drafts: mailbox
            .overtaken_drafts(charters, now)
            .into_iter()
            .map(version)
            .collect(),
        members_with_unreadable_drafts: mailbox
            .members_with_unreadable_drafts(charters)
            .iter()
            .map(ToString::to_string)
            .collect(),
    }
}

fn summary(draft: &OpenDraft) -> v1::DraftSummary {
    v1::DraftSummary {
        version: draft.charter.version,
        hash: draft.charter.id().to_vec(),
        proposer: draft.proposer.to_string(),
        awaits_signature: draft.awaits_signature,
    }
}

fn version(charter: &Charter) -> v1::CharterVersion {
    v1::CharterVersion {
        version: charter.version,
        hash: charter.id().to_vec(),
        effective_from: charter.effective_from.map(timestamp),
    }
}
