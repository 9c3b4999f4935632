//! Finds the confirmations and refusals of queued measures that wait for a second person.

use interlock_engine::ledger::Result;
use interlock_engine::ledger::rows::PendingChangeRow;
use interlock_record::{SubjectTag, Time};
use interlock_wire::v1;

use super::changes::pending_change;
use crate::ReadContext;

/// The pending requests that answer queued measures, by id.
#[derive(Default)]
pub(crate) struct PendingReviews {
    /// A refusal of everything that the brake holds.
    of_brake: Option<u64>,
    of_borrowers: Vec<(u64, v1::PendingItem)>,
}

impl PendingReviews {
    /// Blocks.
    pub(crate) fn read(node: &ReadContext, at: Time) -> Result<Self> {
        let mut reviews = Self::default();
        for row in PendingChangeRow::pending(&node.store, at)? {
            if row.change.keeps_braked {
                reviews.of_brake = Some(row.id);
            } else if row.change.answer.is_some() || row.change.confirmation.is_some() {
                let items = pending_change(node, &row, 1)?
                    .change
                    .unwrap_or_default()
                    .items;
                // A request to end an earlier answer names no measure.
                let answers = items.into_iter().filter(|it| it.measure.is_some());
                reviews.of_borrowers.extend(answers.map(|it| (row.id, it)));
            }
        }
        Ok(reviews)
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.of_brake.is_none() && self.of_borrowers.is_empty()
    }

    /// The request that answers a subject's queued measure, or 0. Blocks.
    pub(crate) fn answer_to(&self, node: &ReadContext, subject: SubjectTag) -> Result<u64> {
        if self.is_empty() {
            return Ok(0);
        }
        let local = node.local_row(subject)?;
        let named = self.of_borrowers.iter().find(|(_, item)| {
            item.subject == subject.0
                || local
                    .customers
                    .iter()
                    .any(|customer| item.customers.contains(&customer.reference))
        });
        let braked = if local.braked.is_some() {
            self.of_brake
        } else {
            None
        };
        Ok(named.map(|(id, _)| *id).or(braked).unwrap_or(0))
    }
}
