//! Absent members and what their absence blocks, as data and as sentences.

use interlock_i18n::{Message, msg};
use interlock_wire::v1;
use serde::Serialize;

/// More absent members are summarised. The alert `InterlockMembersAbsent` has the same threshold.
pub const MAX_NAMED_MEMBERS: usize = 3;

/// The members to which a node has no connection in either direction.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct AbsenceView {
    /// Their ids.
    pub members: Vec<String>,
    /// The number of other members that should run a node.
    pub other_members: u64,
    /// Whether too few groups are connected to make an erasure final.
    pub blocks_erasures: bool,
    /// Whether the node would not sign after a restart.
    pub blocks_signing_after_restart: bool,
    /// Whether the connected groups are fewer than the charter's quorum.
    pub blocks_votes: bool,
    /// The statements that a member has asked to erase, and that are not destroyed yet.
    pub pending_erasures: u64,
}

impl From<v1::Absence> for AbsenceView {
    fn from(absence: v1::Absence) -> Self {
        Self {
            members: absence.members,
            other_members: absence.other_members,
            blocks_erasures: absence.blocks_erasures,
            blocks_signing_after_restart: absence.blocks_signing_after_restart,
            blocks_votes: absence.blocks_votes,
            pending_erasures: absence.pending_erasures,
        }
    }
}

impl AbsenceView {
    /// Whether erasures, votes or signing after a restart are blocked.
    pub const fn blocks_anything(&self) -> bool {
        self.blocks_erasures || self.blocks_signing_after_restart || self.blocks_votes
    }

    /// Says who is absent, or `None` if nobody is. `name` turns a member's id into the name to show.
    pub fn summary(&self, name: impl Fn(&str) -> String) -> Option<Message> {
        let names = member_list(self.members.iter().map(|member| name(member)))?;
        Some(msg!(
            absence_summary,
            count = self.members.len(),
            total = self.other_members,
            names
        ))
    }

    /// A sentence for each thing that is blocked, or one that says that nothing is.
    pub fn consequences(&self) -> Vec<Message> {
        let mut sentences = Vec::new();
        if self.blocks_erasures {
            sentences.push(msg!(absence_blocks_erasures, count = self.pending_erasures));
        }
        if self.blocks_signing_after_restart {
            sentences.push(msg!(absence_blocks_signing));
        }
        if self.blocks_votes {
            sentences.push(msg!(absence_blocks_votes));
        }
        if sentences.is_empty() {
            sentences.push(msg!(absence_blocks_nothing));
        }
        sentences
    }
}

/// Names the first [`MAX_NAMED_MEMBERS`] members and counts the rest, unless that is only one.
/// `None` if there are no members.
pub fn member_list(names: impl IntoIterator<Item = impl Into<String>>) -> Option<Message> {
    let mut names: Vec<Message> = names.into_iter().map(Message::verbatim).collect();
    let count = names.len().saturating_sub(MAX_NAMED_MEMBERS);
    if count <= 1 {
        return Message::list(names, msg!(separator_items));
    }
    names.truncate(MAX_NAMED_MEMBERS);
    Some(msg!(
        absence_more_members,
        names = Message::list(names, msg!(separator_items))?,
        count
    ))
}
