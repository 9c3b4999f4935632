//! Restores: losing an acknowledged write raises the alarm, and everything else comes back.

use interlock_wire::v1::watch_decisions_response::Kind;
use interlock_wire::v1::{self, DegradedReason, DerivedKind, LoanResult, Measure};

use super::Driver;
use super::loans::reporting;
use crate::eventually;
use crate::lifecycle::cast::{Lender, Loan, Person};
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::history::{Machine, Op};
use crate::lifecycle::model::{Report, Sharing, policy};
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    pub(super) fn back_up(&self, lender: Lender) -> tonic::Result<()> {
        self.cluster
            .cli(
                lender,
                &format!("store backup --out backup.{}", self.model.now),
            )
            .map(drop)
    }

    pub(super) async fn restore(&mut self, lender: Lender, machine: Machine) -> tonic::Result<()> {
        let backup = self.before.backup.clone().filter(|it| it.lender == lender);
        if backup.is_none() {
            self.back_up(lender)?;
        }
        let (taken_at, lost) =
            backup.map_or((self.model.now, Vec::new()), |it| (it.taken_at, it.lost));
        // The model never learns of this override.
        self.manual_action(
            lender,
            Person::Ann,
            Op::Override(lender, Person::Ann, Measure::Lock),
        )
        .await?;
        self.cluster
            .restore(lender, &format!("backup.{taken_at}"), machine)
            .await;
        // Cursors end with their store.
        self.followers.remove(&lender);

        let loss = self.cluster.status(lender).await?.loss.unwrap_or_default();
        let got = (
            loss.since,
            loss.kinds.iter().any(|kind| kind == "MANUAL_ACTIONS"),
        );
        self.compare(
            Check::LossAlarm,
            "the loss",
            &got,
            &(Some(timestamp(taken_at)), true),
        );
        let readiness = self
            .cluster
            .status(lender)
            .await?
            .readiness
            .unwrap_or_default();
        let is_degraded = readiness.reasons().any(|it| it == DegradedReason::DataLoss);
        self.compare(
            Check::LossAlarm,
            "degraded by the loss",
            &is_degraded,
            &true,
        );
        // The warnings of a preview and of its write agree only once the counter's entries are copied.
        let needs_copies = matches!(self.model.sharing, Sharing::Counter) && !lost.is_empty();
        eventually(
            "activity is fetched from peers and the counter",
            async || {
                let status = self
                    .cluster
                    .status(lender)
                    .await
                    .map_err(|error| error.to_string())?;
                let has_copies = status
                    .counter
                    .as_ref()
                    .is_some_and(|it| it.problem.is_empty() && !it.copying);
                (status.missing_statements == 0 && (has_copies || !needs_copies))
                    .then_some(())
                    .ok_or_else(|| format!("{status:?}"))
            },
        )
        .await;
        for (loan, report) in lost {
            self.resend(loan, report).await?;
            // The node has missed the changes of measure, and a resent mistake may interrupt one.
            self.notices
                .retain(|(_, person), _| *person != report.borrower);
        }
        self.repeat_running_loans(lender).await?;
        self.cluster
            .cli(lender, "store acknowledge --why reviewed")?;
        Box::pin(self.check_acknowledged(lender)).await
    }

    /// A new stream must report the acknowledgement in place of the loss.
    async fn check_acknowledged(&self, lender: Lender) -> tonic::Result<()> {
        // Streams read the writer's periodic report, which this call refreshes.
        self.cluster.status(lender).await?;
        let start = v1::WatchStart::Tail.into();
        let request = v1::WatchDecisionsRequest {
            start,
            customers: true,
            ..Default::default()
        };
        let mut stream = self
            .platform(lender)
            .watch_decisions(request)
            .await?
            .into_inner();
        let Some(Kind::CaughtUp(end)) = stream.message().await?.and_then(|it| it.kind) else {
            return Err(tonic::Status::unknown(
                "the stream did not begin with `caught_up`",
            ));
        };
        let got = (
            end.loss.is_some(),
            end.loss_acknowledged_at.map(|it| it.seconds),
        );
        let expected = (false, Some(timestamp(self.model.now).seconds));
        self.compare(
            Check::LossAlarm,
            "the stream's loss and acknowledgement",
            &got,
            &expected,
        );
        Ok(())
    }

    /// Only a correction may raise a flag, and arrears that stay without one get a warning.
    async fn resend(&self, loan: Loan, report: Report) -> tonic::Result<()> {
        let request = reporting(vec![self.item(loan, report, timestamp(report.as_of))]);
        let outcome = self.write(loan.0, request).await?.outcomes.remove(0);
        if !report.correction {
            let has_flag = outcome
                .statements
                .iter()
                .any(|it| it.kind() == DerivedKind::Flag);
            self.compare(
                Check::Resend,
                format!("whether {report:?} flags"),
                &has_flag,
                &false,
            );
        }
        if policy::severity(report.status).is_some() && self.model.account(loan).past.is_empty() {
            let what = format!("the result of {report:?}");
            self.compare(
                Check::Resend,
                what,
                &outcome.result(),
                &LoanResult::NotInEffect,
            );
        }
        Ok(())
    }
}
