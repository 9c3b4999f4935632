//! Restores: losing an acknowledged write raises the alarm, and everything else comes back.

use interlock_wire::v1::{DegradedReason, Measure};

use super::Driver;
use crate::eventually;
use crate::lifecycle::cast::{Lender, Person};
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::history::{Machine, Op};
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    pub(super) async fn restore(&mut self, lender: Lender, machine: Machine) -> tonic::Result<()> {
        let backup = format!("backup.{}", self.model.now);
        self.cluster.cli(lender, &format!("backup --out {backup}"))?;
        // The model never learns of this override.
        self.manual_action(lender, Person::Ann, Op::Override(lender, Person::Ann, Measure::Lock))
            .await?;
        self.cluster.restore(lender, &backup, machine).await;
        // Cursors end with their store.
        self.followers.remove(&lender);

        let loss = self.cluster.status(lender).await?.loss.unwrap_or_default();
        let got = (loss.since, loss.kinds.iter().any(|kind| kind == "MANUAL_ACTIONS"));
        self.compare(Check::LossAlarm, "the loss", &got, &(Some(timestamp(self.model.now)), true));
        let readiness = self.cluster.status(lender).await?.readiness.unwrap_or_default();
        let is_degraded = readiness.reasons().any(|it| it == DegradedReason::DataLoss);
        self.compare(Check::LossAlarm, "degraded by the loss", &is_degraded, &true);
        self.cluster.cli(lender, "store acknowledge --reason reviewed")?;
        eventually("activity is fetched from peers", async || {
            let status = self.cluster.status(lender).await.map_err(|error| error.to_string())?;
            (status.missing_statements == 0).then_some(()).ok_or_else(|| format!("{status:?}"))
        })
        .await;
        self.repeat_running_loans(lender).await
    }
}
