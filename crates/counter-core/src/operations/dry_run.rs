//! Runs a member's writes on copies of its entries, so that a node need not predict their result.

use std::sync::Arc;

use interlock_record::{Digest, FeedId, MemberId};
use interlock_rules::charter::Charters;
use interlock_wire::counter::call_request::Operation;
use interlock_wire::counter::{CallResponse, Entry, Recovery};

use super::Call;
use crate::limits::Limits;
use crate::store::{HISTORY_SCHEMA, Pseudonym, Query};
use crate::transaction::{Consortium, Transaction};

/// A counter that has only the entries that it is given. It charges no budget and commits nothing.
pub struct DryRun {
    consortium: Arc<Consortium>,
    feed: FeedId,
}

impl DryRun {
    /// For the writes of one member.
    pub fn new(charters: Charters, member: MemberId) -> Self {
        let consortium = Consortium {
            schema: HISTORY_SCHEMA,
            revision: 0,
            created_at: 0,
            charters,
            file: String::new(),
            recovery: Recovery::default(),
        };
        Self {
            consortium: Arc::new(consortium),
            feed: FeedId::new(member, 1),
        }
    }

    /// The entries that exist after some valid `Put` and `Undo` operations at `now`.
    pub fn run(
        &self,
        entries: &[(Pseudonym, &Entry)],
        operations: Vec<Operation>,
        now: i64,
    ) -> Vec<Entry> {
        let mut rows = Transaction::new(self.consortium.clone());
        rows.now = now;
        rows.is_dry_run = true;
        for (subject, entry) in entries {
            rows.add_empty_rows([subject.clone()]);
            rows.put(subject, entry);
        }

        for operation in operations {
            let call = Call::new(
                self.feed,
                &Limits::default(),
                Digest([0; 32]),
                (Vec::new(), 0),
                operation,
            );
            let mut query = Query::default();
            call.want(&rows, &mut query);
            rows.add_empty_rows(query.subjects);
            match &call.operation {
                Operation::Put(put) => put.updates.iter().for_each(|it| call.update(it, &mut rows)),
                Operation::Undo(undo) => call.undo(undo, &mut rows, &mut CallResponse::default()),
                _ => {}
            }
        }

        rows.subjects()
            .iter()
            .filter_map(|it| rows.row(it))
            .flat_map(|it| it.entries.clone())
            .collect()
    }
}
