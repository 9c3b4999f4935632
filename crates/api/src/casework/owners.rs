//! Who owns each dispute and request for approval, according to the audit log.

use std::collections::{BTreeMap, BTreeSet};

use interlock_engine::ledger::rows::DisputeRow;
use interlock_engine::ledger::{Column, DisputeOf, Ledger as _, Result};
use interlock_engine::replica::DisputeRole;
use interlock_node::access::Caller;
use interlock_record::Time;
use interlock_wire::time;
use interlock_wire::v1::{self, Role};
use tonic::Status;

use super::colleagues::{author, caller_name};
use super::follower::Progress;
use crate::approvals::pending_ids;
use crate::queries::disputes::listed_dispute;
use crate::{CaseworkService, ReadContext, decode_row, read_store};

/// The most owned items that are remembered. That many fit in one response.
const MAX_OWNED: usize = 20_000;

/// Something that can have an owner.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Item {
    /// `since` tells it from other disputes of the same record.
    Dispute {
        since: Time,
        disputed: Vec<u8>,
    },
    Approval(u64),
}

impl Item {
    /// The dispute of a stored row. Blocks.
    pub(super) fn of_row(context: &ReadContext, row: DisputeRow) -> Result<Option<Self>> {
        let listed = listed_dispute(context, row, DisputeRole::default(), context.now())?;
        if !listed.own || listed.left_seconds < 0 {
            return Ok(None);
        }
        Ok(Self::dispute(listed.disputed, listed.since))
    }

    fn dispute(disputed: Vec<u8>, since: Option<prost_types::Timestamp>) -> Option<Self> {
        let since = time(&since?).ok()?;
        Some(Self::Dispute { since, disputed })
    }
}

/// Closed items stay until their room is needed, because a dispute can be missing for a while after a restore.
#[derive(Debug, Clone, Default)]
pub(super) struct Owners {
    items: BTreeMap<Item, v1::ItemOwner>,
    is_truncated: bool,
}

impl Owners {
    /// Takes the next entry of the audit log.
    pub(super) fn add(&mut self, entry: &v1::AuditEntry) {
        let Some(assignment) = &entry.assignment else {
            return;
        };
        let owner = v1::ItemOwner {
            owner: assignment.owner.clone(),
            assigned_by: author(entry).to_owned(),
            reason: assignment.reason,
            ..Default::default()
        };
        let disputes = assignment.disputes.iter();
        let disputes = disputes.filter_map(|it| Item::dispute(it.disputed.clone(), it.since));
        for item in disputes.chain(assignment.approvals.iter().copied().map(Item::Approval)) {
            if owner.owner.is_empty() {
                self.items.remove(&item);
            } else {
                self.items.insert(item, owner.clone());
            }
        }
    }

    /// Beyond the limit, drops the closed items, and then the oldest disputes. Blocks.
    pub(super) fn trim(&mut self, context: &ReadContext) -> Result<()> {
        if self.items.len() > MAX_OWNED {
            self.retain_open(context)?;
        }
        while self.items.len() > MAX_OWNED {
            self.items.pop_first();
            self.is_truncated = true;
        }
        Ok(())
    }

    pub(super) fn of(&self, item: &Item) -> Option<&str> {
        self.items.get(item).map(|it| it.owner.as_str())
    }

    fn retain_open(&mut self, context: &ReadContext) -> Result<()> {
        if self.items.is_empty() {
            return Ok(());
        }
        let opening_times = self.items.keys().filter_map(|item| match item {
            Item::Dispute { since, .. } => Some(since.micros()),
            Item::Approval(_) => None,
        });
        let opening_times: BTreeSet<_> = opening_times.collect();

        let mut open: BTreeSet<_> = pending_ids(context)?
            .into_iter()
            .map(Item::Approval)
            .collect();
        for (_, value) in context
            .store
            .prefix(Column::Disputes, &[DisputeOf::Own as u8])?
        {
            let row: DisputeRow = decode_row(&value)?;
            // Identifying a dispute reads its evidence, so only those that may be owned are read.
            if opening_times.contains(&row.since) {
                open.extend(Item::of_row(context, row)?);
            }
        }
        self.items.retain(|item, _| open.contains(item));
        Ok(())
    }
}

impl CaseworkService {
    pub(super) async fn item_owners(&self) -> Result<v1::ListOwnersResponse, Status> {
        let caller = Caller::require()?;
        let (mut audit, progress) = self.summaries.audit.read(self).await?;
        // Part of the log would name former owners.
        if progress == Progress::Behind {
            return Ok(v1::ListOwnersResponse {
                incomplete: true,
                ..Default::default()
            });
        }
        audit.sso_users.add_caller(&caller, self.now());
        let handlers = self.colleagues(Role::Dispute, &audit.sso_users);
        let approvers = self.colleagues(Role::Review, &audit.sso_users);
        let mut owners = audit.owners.clone();
        drop(audit);

        let owners =
            read_store(self, move |this| owners.retain_open(&this).map(|()| owners)).await?;

        let may_review = caller.has_any(&[Role::Review]);
        let mut response = v1::ListOwnersResponse {
            caller: caller_name(&caller).to_owned(),
            incomplete: owners.is_truncated,
            ..Default::default()
        };
        for (item, mut owner) in owners.items {
            match item {
                Item::Dispute { disputed, .. } => {
                    owner.disputed = disputed;
                    owner.unavailable = !handlers.contains(&owner.owner);
                }
                Item::Approval(id) if may_review => {
                    owner.approval = id;
                    owner.unavailable = !approvers.contains(&owner.owner);
                }
                Item::Approval(_) => continue,
            }
            response.owners.push(owner);
        }
        response.dispute_handlers = handlers.into_iter().collect();
        if may_review {
            response.approvers = approvers.into_iter().collect();
        }
        Ok(response)
    }
}

#[cfg(test)]
mod tests {
    use interlock_store::Store;

    use super::*;
    use crate::tests::StoppedNode;

    #[tokio::test]
    async fn closed_items_make_room_without_marking_the_list_as_incomplete() {
        let directory = tempfile::tempdir().expect("a directory");
        let store = Store::open(&directory.path().join("data"), [1; 8]).expect("it opens");
        let node = StoppedNode::new(store, directory.path());
        let assignment = v1::Assignment {
            approvals: (1..).take(MAX_OWNED + 1).collect(),
            owner: "li".to_owned(),
            ..Default::default()
        };

        let mut owners = Owners::default();
        owners.add(&v1::AuditEntry {
            assignment: Some(assignment),
            ..Default::default()
        });
        owners.trim(&node.handles.read).expect("a readable store");
        assert!(owners.items.is_empty() && !owners.is_truncated);
    }
}
