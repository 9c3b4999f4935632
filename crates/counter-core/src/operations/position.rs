//! Remembers how far each member has sent its outbox. A node's backup may list writes as unsent that have
//! arrived since, and repeating them would undo later ones.

use interlock_wire::counter::{OutboxPosition, Put};
use prost::Message as _;

use super::Call;
use crate::store::Range;
use crate::transaction::Transaction;

impl Call {
    pub(super) fn position_row(&self) -> Range {
        let prefix = [&b"q"[..], self.member().as_bytes(), &[0]].concat();
        Range::first(prefix, 1)
    }

    /// Stores the position of a `Put`. One without updates gets the stored position.
    pub(super) fn follow_outbox(
        &self,
        put: &Put,
        rows: &mut Transaction,
    ) -> Option<OutboxPosition> {
        let row = self.position_row();
        if put.updates.is_empty() {
            return OutboxPosition::decode(rows.range(&row).pop()?.1).ok();
        }

        if let Some(position) = put.position {
            rows.commit
                .index
                .insert(row.prefix, Some(position.encode_to_vec()));
        }
        None
    }
}
