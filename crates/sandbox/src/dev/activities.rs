//! Applications and loans that the simulated lenders have seen.

use std::time::Duration;

use interlock_admin::clock::now;
use interlock_client::{identifier, random_key};
use interlock_wire::v1;
use tokio::time::sleep;

use super::flags::warn;
use super::identifiers::Cause;
use super::lenders::Lenders;

/// How often somebody applies again. The policy `cautious` has rules that count only one day.
const REPEAT_EVERY: Duration = Duration::from_hours(12);

impl Lenders {
    /// Records them, with a new case number when they are repeated.
    ///
    /// # Errors
    /// When a node does not take them in time.
    pub(super) async fn record_activities(&self) -> anyhow::Result<()> {
        for lender in 0..self.nodes.len() {
            let activities = self.drafts_of(lender);
            if activities.is_empty() {
                continue;
            }
            let idempotency_key = random_key()?;
            let request = v1::RecordActivityRequest {
                activities,
                idempotency_key,
                partial: false,
            };
            self.write(lender, &request).await?;
        }
        Ok(())
    }

    /// Keeps somebody who has just applied everywhere just so.
    pub(super) async fn repeat_activities(&self) {
        loop {
            sleep(REPEAT_EVERY).await;
            warn("cannot record applications", self.record_activities().await);
        }
    }

    /// What a lender has seen, of each identifier.
    fn drafts_of(&self, lender: usize) -> Vec<v1::ActivityDraft> {
        let hour = format!("{:.13}", now());
        let seen = self.identifiers.iter().filter_map(|row| match row.cause {
            Cause::Activities(kind, lenders) if lender < lenders => Some((kind, row, &hour)),
            _ => None,
        });
        let drafts = seen.flat_map(|(kind, row, case_ref)| {
            row.each().map(move |(id_type, text)| v1::ActivityDraft {
                subject: Some(identifier(id_type, text)),
                kind: kind.into(),
                case_ref: case_ref.clone(),
                ..Default::default()
            })
        });
        drafts.collect()
    }
}
