//! During and after an outage, a node must answer correctly or say that it is degraded.

use super::Driver;
use super::people::is_degraded;
use crate::lifecycle::cast::{LENDERS, Lender, PEOPLE};
use crate::lifecycle::history::Op;
use crate::lifecycle::model::Sharing;
use crate::lifecycle::violation::Check;
use crate::soon;

impl Driver<'_> {
    /// A node that cannot sign asks applicants for proof, and names the members that it awaits.
    pub(super) async fn start_alone(&mut self, lender: Lender) -> tonic::Result<()> {
        self.cluster.start_alone(lender).await;
        let others: Vec<_> = LENDERS.into_iter().filter(|it| *it != lender).collect();
        let awaited = self.cluster.status(lender).await?.awaited_members;
        let expected = others.iter().map(|it| it.name().to_owned()).collect();
        self.compare(Check::Answer, "the awaited members", &awaited, &expected);
        for person in PEOPLE {
            if self.model.sharing == Sharing::CounterDown {
                self.check_counted(lender, person).await?;
                continue;
            }
            let answer = self.count(lender, person).await?;
            let what = format!("(degraded, complete) of a check of {person:?}");
            let got = (is_degraded(&answer), answer.complete);
            self.compare(Check::Application, what, &got, &(true, false));
        }
        self.cluster.launch(&others, 1).await;
        Ok(())
    }

    /// Kills the node that was restarted last, if the operation is another lender's report.
    pub(super) fn begin_outage(&mut self) -> Option<Lender> {
        match self.op {
            Op::Restart(lender) => {
                self.unreliable = Some(lender);
                None
            }
            // A held record needs both other members.
            Op::Report(loan, _) if self.model.excess.is_none() => self
                .unreliable
                .take_if(|it| *it != loan.0)
                .inspect(|it| self.cluster.kill(*it)),
            _ => None,
        }
    }

    /// Starts the node, and compares its first ready answer with the one after it has every record.
    pub(super) async fn end_outage(&mut self, lender: Lender) -> tonic::Result<()> {
        self.cluster.revive(lender).await;
        let request = self.lookup_request(lender);
        let first = soon("the node is ready", async {
            loop {
                let answer = self
                    .platform(lender)
                    .lookup(request.clone())
                    .await?
                    .into_inner();
                if answer
                    .freshness
                    .and_then(|it| it.readiness)
                    .is_some_and(|it| it.ready)
                {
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
