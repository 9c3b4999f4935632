//! Open work at a glance, and marking wrongful measures as remedied.

use std::time::Duration;

use interlock_engine::ledger::{DisputeOf, LedgerError};
use interlock_engine::local::Actor;
use interlock_node::access::Caller;
use interlock_wire::v1::Role;
use interlock_wire::{ErrorReason, refusal, refusal_for_now, timestamp, v1};
use tonic::Result;

use super::audit_index::{REMEDIED, remedy_detail};
use super::endings::{DAYS, Lifted, Wrongful};
use super::follower::{Progress, WINDOW, date_of};
use crate::requests::person::{self, Origin};
use crate::responses::start_of_day;
use crate::write::{AuditEntry, AuditedChange};
use crate::{CaseworkService, read_store, responses, shutting_down};

/// Queued measures and disputes are each counted up to this number.
const MAX_COUNTED: usize = 100_000;
/// The most wrongful measures in the overview.
const MAX_WRONGFUL_LISTED: usize = 50;
/// When to retry a mark while the node is still reading its journal.
const COUNTING_RETRY: Duration = Duration::from_secs(1);

impl CaseworkService {
    pub(super) async fn overview(&self) -> Result<v1::GetOverviewResponse> {
        let mut overview = read_store(self, |this| this.dispute_counts_by_issuer()).await?;
        if !Caller::require()?.has_any(&[Role::Review]) {
            return Ok(overview);
        }
        overview.queued = read_store(self, move |this| this.waiting_measures(MAX_COUNTED))
            .await?
            .count as u64;
        // Staff answer the brake for this number of people, so it must be current.
        if self.settings.brake.is_some() {
            let report = self.report().await?;
            overview.braked = report.brake.waiting.min(overview.queued);
        }

        let (endings, of_journal) = self.summaries.endings.read(self).await?;
        let (audit, of_audit) = self.summaries.audit.read(self).await?;
        overview.counting =
            [of_journal, of_audit].contains(&Progress::Behind) || endings.overflowed_at.is_some();
        let now = self.now();
        let today = date_of(self, now);
        for days_ago in (0..DAYS).rev() {
            let day = today.saturating_sub(jiff::Span::new().days(days_ago));
            let counts = endings.days.get(&day).copied().unwrap_or_default();
            overview.days.push(v1::LockDay {
                start: start_of_day(day, &self.time_zone).map(timestamp),
                ..counts
            });
        }
        // Without all marks, the list would ask for remedies that were already made.
        if of_audit == Progress::CaughtUp {
            let open = endings.wrongful.values().filter(|Wrongful { lifted, .. }| {
                lifted.at >= now.minus(WINDOW) && !audit.is_remedied(lifted.subject, lifted.at)
            });
            overview.wrongful = open.clone().take(MAX_WRONGFUL_LISTED).map(listed).collect();
            overview.wrongful_count = open.count() as u64;
        }
        Ok(overview)
    }

    fn dispute_counts_by_issuer(&self) -> Result<v1::GetOverviewResponse, LedgerError> {
        let count = |whose| {
            self.waiting_disputes(whose, MAX_COUNTED)
                .map(|it| it.count as u64)
        };
        Ok(v1::GetOverviewResponse {
            own_disputes: count(DisputeOf::Own)?,
            other_disputes: count(DisputeOf::Others)?,
            members_unheard: self.freshness().1.members_unheard,
            ..Default::default()
        })
    }

    pub(super) async fn record_remedy(
        &self,
        request: &v1::MarkRemediedRequest,
        origin: Origin,
    ) -> Result<()> {
        let person = person::named(&request.by, &request.why, &origin)?;
        let this = self.clone();
        let id = request.id;
        // On its own task, so that the lock outlives a caller who disconnects.
        let mark =
            Caller::require()?.scope(async move { this.mark_once(id, &origin, person).await });
        tokio::spawn(mark).await.map_err(|_| shutting_down())?
    }

    async fn mark_once(&self, id: u64, origin: &Origin, person: Actor) -> Result<()> {
        let _marking = self.summaries.marking.lock().await;

        let (endings, of_journal) = self.summaries.endings.read(self).await?;
        let start = self.now().minus(WINDOW);
        let found = endings
            .wrongful
            .get(&id)
            .map(|it| it.lifted)
            .filter(|it| it.at >= start);
        drop(endings);

        let (audit, of_audit) = self.summaries.audit.read(self).await?;
        // An incomplete audit index may lack an earlier mark. The journal only has to reach this measure.
        if of_audit == Progress::Behind || (found.is_none() && of_journal == Progress::Behind) {
            let why = "the node is still reading its journal and audit log";
            return Err(refusal_for_now(
                ErrorReason::StillCounting,
                why,
                COUNTING_RETRY,
            ));
        }
        let Some(Lifted {
            subject,
            measure,
            at,
            ..
        }) = found
        else {
            let why = format!("no wrongful measure of the last 90 days has the id {id}");
            return Err(refusal(ErrorReason::UnknownMeasure, why));
        };
        if audit.is_remedied(subject, at) {
            let why = "this measure is already marked as remedied";
            return Err(refusal(ErrorReason::AlreadyRemedied, why));
        }
        drop(audit);

        let detail = remedy_detail(measure, at);
        let entry = AuditEntry {
            person,
            act: REMEDIED,
            subject: Some(subject),
            detail,
        };
        self.write.submit(origin, AuditedChange(entry, None)).await
    }
}

fn listed(
    Wrongful {
        lifted,
        ending,
        customers,
    }: &Wrongful,
) -> v1::WrongfulMeasure {
    v1::WrongfulMeasure {
        id: lifted.number,
        subject: lifted.subject.to_vec(),
        customers: customers.clone(),
        ending: Some(v1::Ending {
            at: Some(timestamp(lifted.at)),
            measure: responses::measure_number(lifted.measure),
            ..responses::ending(*ending)
        }),
    }
}
