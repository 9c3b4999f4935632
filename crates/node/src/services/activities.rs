//! The service for applications and loans: recorded for all members, and answered with counts, never with names.

mod check;
mod drafts;
mod own;

use interlock_engine::ledger::LedgerFault;
use interlock_engine::local::Mode;
use interlock_engine::replica::{Published, Repeated, StatementOutcome, subject_evidence};
use interlock_engine::timeline::dispute_of;
use interlock_record::{
    Activity, ActivityKind, Dispute, Statement, StatementId, SubjectTag, Time, Withdraw,
};
use interlock_wire::v1::activities_server::Activities;
use interlock_wire::{Violations, refusal, timestamp, v1};
use tonic::{Code, Request as Call, Response, Status};

use self::drafts::{optional_kind, statements};
use self::own::OwnCase;
use super::{Reply, Services, person, read_store, requests};

#[tonic::async_trait]
impl Activities for Services {
    async fn check_application(
        &self,
        call: Call<v1::CheckApplicationRequest>,
    ) -> Reply<v1::CheckApplicationResponse> {
        Ok(Response::new(self.answer_application(call.into_inner()).await?))
    }

    async fn record_activity(
        &self,
        call: Call<v1::RecordActivityRequest>,
    ) -> Reply<v1::PublishResponse> {
        let mut request = call.into_inner();
        let subjects = request.activities.iter().filter_map(|draft| draft.subject.as_ref());
        let tagger = self.tagger(subjects)?;
        let latest = self.latest_observation();
        let (drafted, malformed) = statements(&tagger, &mut request, latest).map_err(|e| *e)?;
        if self.settings.mode == Mode::Simulated {
            return Ok(Response::new(v1::PublishResponse {
                simulated: true,
                ..Default::default()
            }));
        }
        let key = std::mem::take(&mut request.idempotency_key);
        let answer = self.publish_at("RecordActivity", key, &request, drafted).await?;
        Ok(answer.map(|answer| super::platform::with_malformed(answer, malformed)))
    }

    async fn close_activity(
        &self,
        call: Call<v1::CloseActivityRequest>,
    ) -> Reply<v1::CloseActivityResponse> {
        let mut request = call.into_inner();
        let subjects = request.activities.iter().filter_map(|case| case.subject.as_ref());
        let tagger = self.tagger(subjects)?;
        let mut violations = Violations::default();
        requests::idempotency_key(&request.idempotency_key, &mut violations);
        let cause = violations.check("cause", request.cause().try_into());
        let cases = OwnCase::read_all(&tagger, &mut request.activities, &mut violations);
        let (cause, cases) = violations.finish(cause.zip(cases)).map_err(|e| *e)?;
        need_rules(tagger.rules)?;
        let this = self.clone();
        let found =
            read_store(move || cases.iter().map(|case| this.own_activities(case)).collect());
        let found: Vec<Vec<StatementId>> = found.await?;
        let unknown = (0..).zip(&found).filter(|(_, ids)| ids.is_empty()).map(|(index, _)| index);
        let unknown: Vec<u32> = unknown.collect();
        let withdrawn = found.into_iter().flatten();
        let withdrawn =
            withdrawn.map(|statement| Statement::Withdraw(Withdraw { statement, cause }));
        let key = std::mem::take(&mut request.idempotency_key);
        let mut asked = requests::idempotency("CloseActivity", key, &request);
        if let Some(asked) = &mut asked {
            asked.unknown.clone_from(&unknown);
        }
        let published = self.publish_some(asked, withdrawn.collect(), None).await?;
        let closed = published.as_ref().map_or(0, in_effect);
        let repeated = published.filter(|published| published.repeated == Repeated::Yes);
        let unknown = repeated.map_or(unknown, |first| first.unknown);
        Ok(Response::new(v1::CloseActivityResponse { closed, unknown }))
    }

    async fn dispute_activity(
        &self,
        call: Call<v1::DisputeActivityRequest>,
    ) -> Reply<v1::DisputeActivityResponse> {
        let origin = person::origin(&call)?;
        let mut request = call.into_inner();
        let tagger = self.tagger(&request.subject)?;
        let mut violations = Violations::default();
        requests::idempotency_key(&request.idempotency_key, &mut violations);
        let subject = tagger.somebody("subject", request.subject.as_mut(), &mut violations);
        let kind = optional_kind("kind", request.kind, &mut violations);
        let ((subject, _), kind) = violations.finish(subject.zip(kind)).map_err(|e| *e)?;
        need_rules(tagger.rules)?;
        let person = person::optional(&request.by, &request.why, &origin).map_err(|e| *e)?;
        let (this, at) = (self.clone(), self.now());
        let counted = read_store(move || this.undisputed(subject, kind, at)).await?;
        let disputes =
            counted.into_iter().map(|flag| Statement::Dispute(Dispute { flag, ground: None }));
        let key = std::mem::take(&mut request.idempotency_key);
        let asked = requests::idempotency("DisputeActivity", key, &request);
        let published = self.publish_some(asked, disputes.collect(), person).await?;
        let Some(published) = published.filter(|published| in_effect(published) > 0) else {
            return Ok(Response::new(v1::DisputeActivityResponse::default()));
        };
        let time = published.time;
        let deadline = self.charters.now().policies().at(time).dispute_deadline;
        Ok(Response::new(v1::DisputeActivityResponse {
            disputed: in_effect(&published),
            deadline: Some(timestamp(time.plus(deadline))),
        }))
    }
}

/// Refuses a call about activities under rules that do not know them.
fn need_rules(rules: u32) -> Result<(), Status> {
    let needed = Activity::SINCE_RULES;
    if rules >= needed {
        return Ok(());
    }
    let message = format!(
        "applications and loans mean nothing under the consortium's charter, which has rules = {rules}: expected rules = {needed}"
    );
    Err(refusal(Code::FailedPrecondition, "NEEDS_RULES", message))
}

/// How many statements of a write count: those past the charter's limit of a day do not.
fn in_effect(published: &Published) -> u32 {
    let is_inert =
        |outcome: &&StatementOutcome| matches!(outcome, StatementOutcome::OverDailyLimit);
    let inert = published.outcomes.iter().filter(is_inert).count();
    u32::try_from(published.statements.len() - inert).unwrap_or(u32::MAX)
}

impl Services {
    /// When something was observed at the latest that is recorded now: other clocks may be a little ahead.
    fn latest_observation(&self) -> Time {
        self.now().plus(self.charters.now().newest().limits.max_clock_skew)
    }

    /// The applications and loans of a subject that still count and to which nobody has objected.
    fn undisputed(
        &self,
        subject: SubjectTag,
        kind: Option<ActivityKind>,
        at: Time,
    ) -> Result<Vec<StatementId>, LedgerFault> {
        let charters = self.charters.now();
        let policy = charters.policies().at(at);
        let own = policy.group_of(self.me);
        let known = subject_evidence(&self.store, &charters, subject)?;
        let activities = known.evidence.activities.iter().zip(&known.ids.activities);
        let open = activities.filter(|(activity, _)| {
            kind.is_none_or(|kind| kind == activity.kind)
                && activity.withdrawn_at.is_none_or(|end| at < end)
                && (policy.own_disputes() || policy.group_of(activity.position.member) != own)
                && dispute_of(charters.policies(), activity).is_none()
        });
        Ok(open.map(|(_, id)| *id).collect())
    }
}
