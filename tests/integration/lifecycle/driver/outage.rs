//! A node that missed a write must answer correctly or say that it is degraded.

use interlock_wire::v1;

use super::Driver;
use crate::lifecycle::cast::{Lender, PEOPLE};
use crate::lifecycle::history::Op;
use crate::lifecycle::violation::Check;
use crate::soon;

impl Driver<'_> {
    /// Kills the node that was restarted last, if the operation is another lender's report.
    pub(super) fn begin_outage(&mut self) -> Option<Lender> {
        match self.op {
            Op::Restart(lender) if !self.cluster.target.is_released => {
                self.unreliable = Some(lender);
                None
            }
            Op::Report(loan, _) => {
                self.unreliable.take_if(|it| *it != loan.0).inspect(|it| self.cluster.kill(*it))
            }
            _ => None,
        }
    }

    /// Starts the node, and compares its first ready answer with the one after it has every record.
    pub(super) async fn end_outage(&mut self, lender: Lender) -> tonic::Result<()> {
        self.cluster.revive(lender).await;
        let applicants = PEOPLE.map(|person| self.applicant(lender, person)).into();
        let request = v1::LookupRequest { applicants, partial: true, ..Default::default() };
        let first = soon("the node is ready", async {
            loop {
                let answer = self.platform(lender).lookup(request.clone()).await?.into_inner();
                if answer.freshness.and_then(|it| it.readiness).is_some_and(|it| it.ready) {
                    return tonic::Result::<_>::Ok(answer.applicants);
                }
            }
        });
        let first = first.await?;
        self.cluster.connected().await;
        self.cluster.settle(self.model.now).await?;
        let what = format!("the first ready look-up at {lender:?}");
        self.compare(Check::Lookup, what, &first, &self.look_up(lender).await?);
        Ok(())
    }
}
