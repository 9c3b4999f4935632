//! A node with a short `[retention]` removes old journal entries and idempotency keys, and no others.

use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::{self, Severity};

use super::Driver;
use super::books::time;
use crate::eventually;
use crate::lifecycle::cast::Lender;
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::history::Op;
use crate::lifecycle::model::policy::DAY;
use crate::lifecycle::model::{JOURNAL_RETENTION, KEY_RETENTION};
use crate::lifecycle::violation::Check;
use crate::support::calls::{flag, raising, tag};

/// When the consortium is founded, so that there is something to remove from the first operation on.
pub(super) const FOUNDED_AT: i64 = -JOURNAL_RETENTION - 20 * DAY;
/// How long something that has expired may wait for the next daily run.
const GRACE: i64 = DAY;

/// A flag on somebody outside the model. All probes have the same idempotency key.
#[derive(Clone, Copy)]
pub(super) struct Probe {
    subject: u8,
    sent_at: i64,
}

impl Probe {
    pub(super) const FIRST: Self = Self {
        subject: 100,
        sent_at: FOUNDED_AT,
    };
}

impl Driver<'_> {
    pub(super) async fn write_old_entries(&mut self, lender: Lender) -> tonic::Result<()> {
        self.send_probe(lender, self.probe).await?;
        self.cluster.settle(FOUNDED_AT).await
    }

    /// Waits for the removals that are due.
    pub(super) async fn check_retention(&mut self) -> tonic::Result<()> {
        let is_due = self.op.is_maintenance() || matches!(self.op, Op::WaitDays(_));
        let Some(lender) = self.model.trimming.filter(|_| is_due) else {
            return Ok(());
        };
        let now = self.model.now;
        eventually("the journal is trimmed", async || {
            match self.oldest_entry(lender, None).await {
                Ok(at) if at.is_none_or(|at| at >= now - JOURNAL_RETENTION - GRACE) => Ok(()),
                other => Err(format!("{other:?} at {now}")),
            }
        })
        .await;
        // This is refused if a later entry is gone.
        self.oldest_entry(lender, Some(now - JOURNAL_RETENTION))
            .await?;

        let age = now - self.probe.sent_at;
        if age < KEY_RETENTION {
            let is_repeated = self.send_probe(lender, self.probe).await?.repeated_request;
            self.compare(
                Check::Retention,
                "whether a recent key is known",
                &is_repeated,
                &true,
            );
        } else if age > KEY_RETENTION + GRACE {
            let next = Probe {
                subject: self.probe.subject + 1,
                sent_at: now,
            };
            eventually("an old key is free for another request", async || {
                self.send_probe(lender, next)
                    .await
                    .map_err(|status| status.to_string())
            })
            .await;
            self.probe = next;
        }
        Ok(())
    }

    async fn send_probe(&self, lender: Lender, probe: Probe) -> tonic::Result<v1::PublishResponse> {
        let request = raising(flag(tag(probe.subject), Severity::Low));
        let request = v1::RaiseFlagsRequest {
            idempotency_key: "probe".to_owned(),
            ..request
        };
        self.write(lender, request).await
    }

    /// When the journal's first entry, or its first from `since` on, was written.
    async fn oldest_entry(&self, lender: Lender, since: Option<i64>) -> tonic::Result<Option<i64>> {
        let since = since.map(timestamp);
        let request = v1::WatchJournalRequest {
            since,
            until_now: true,
            ..Default::default()
        };
        let mut operator = OperatorClient::new(self.channel(lender));
        let mut entries = operator.watch_journal(request).await?.into_inner();
        Ok(entries
            .message()
            .await?
            .map(|entry| time(entry.recorded_at)))
    }
}
