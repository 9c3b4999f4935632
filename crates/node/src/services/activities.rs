//! The service for applications and loans: recorded for all members, and answered with counts, never with names.

mod check;
mod drafts;
mod list;
mod own;
mod preview;

use std::pin::pin;

use interlock_engine::ledger::LedgerError;
use interlock_engine::local::Mode;
use interlock_engine::replica::{Published, Repeated, StatementOutcome, subject_evidence};
use interlock_engine::timeline::may_dispute_activity;
use interlock_record::{
    Activity, ActivityKind, Dispute, Statement, StatementId, SubjectTag, Time, Withdraw,
};
use interlock_wire::v1::activities_server::Activities;
use interlock_wire::{ErrorReason, Violations, refusal, timestamp, v1};
use tonic::{Request as Call, Response, Status};

use self::drafts::{optional_kind, statements};
use self::own::OwnCase;
use super::borrower::{Borrower, Names, Resolver, Usage};
use super::requests::Draft;
use super::{ReadContext, Reply, WriteContext, deref_to_read_context, person, read_store};
use crate::system::threads::run_batch;

/// The `Activities` service.
#[derive(Clone)]
pub(crate) struct ActivitiesService {
    pub read: ReadContext,
    pub write: WriteContext,
}

deref_to_read_context!(ActivitiesService);

#[tonic::async_trait]
impl Activities for ActivitiesService {
    async fn check_application(
        &self,
        call: Call<v1::CheckApplicationRequest>,
    ) -> Reply<v1::CheckApplicationResponse> {
        let origin = person::origin(&call)?;
        Ok(Response::new(self.answer_application(call.into_inner(), &origin).await?))
    }

    async fn record_activity(
        &self,
        call: Call<v1::RecordActivityRequest>,
    ) -> Reply<v1::PublishResponse> {
        let origin = person::origin(&call)?;
        let request = call.into_inner();
        run_batch(request.activities.len(), pin!(self.publish_activities(request, &origin))).await
    }

    async fn close_activity(
        &self,
        call: Call<v1::CloseActivityRequest>,
    ) -> Reply<v1::CloseActivityResponse> {
        let origin = person::origin(&call)?;
        let mut request = call.into_inner();
        let subjects = request.activities.iter().filter_map(|case| case.subject.as_ref());
        let borrowers = request.activities.iter().filter_map(|it| it.borrower.as_ref());
        let names = Names::default().subjects(subjects).borrowers(borrowers);
        let resolver = self.resolver(names).await?;
        let mut violations = Violations::default();
        resolver.check_key(&request.idempotency_key, &mut violations);
        let cause = violations.check("cause", request.cause().try_into());
        let cases = OwnCase::read_all(&resolver, &mut request.activities, &mut violations);
        let (cause, cases) = violations.finish(cause.zip(cases))?;
        need_rules(resolver.rules)?;
        let this = self.clone();
        let found = read_store(move || {
            cases.into_iter().map(|case| this.own_activities(case, cause)).collect()
        });
        let found: Vec<(Vec<StatementId>, Borrower)> = found.await?;
        let unknown =
            (0..).zip(&found).filter(|(_, (ids, _))| ids.is_empty()).map(|(index, _)| index);
        let unknown: Vec<u32> = unknown.collect();
        let mut withdrawn = Vec::new();
        for (ids, borrower) in found {
            for statement in ids {
                let statement = Statement::Withdraw(Withdraw { statement, cause });
                withdrawn.push(Draft::new(
                    withdrawn.len(),
                    statement,
                    borrower.identifiers.clone(),
                ));
            }
        }
        let key = std::mem::take(&mut request.idempotency_key);
        let mut asked = resolver.idempotency(origin.method.name(), key, &request);
        if let Some(asked) = &mut asked {
            asked.unknown.clone_from(&unknown);
        }
        let published = self.write.publish_some(&origin, asked, withdrawn, None).await?;
        let closed = published.as_ref().map_or(0, in_effect);
        let repeated = published.filter(|published| published.repeated == Repeated::Yes);
        let unknown = repeated.map_or(unknown, |first| first.unknown);
        Ok(Response::new(v1::CloseActivityResponse { closed, unknown }))
    }

    async fn preview_activity(
        &self,
        call: Call<v1::PreviewActivityRequest>,
    ) -> Reply<v1::PreviewActivityResponse> {
        Ok(Response::new(self.preview_changes(call.into_inner()).await?))
    }

    async fn list_activity(
        &self,
        call: Call<v1::ListActivityRequest>,
    ) -> Reply<v1::ListActivityResponse> {
        Ok(Response::new(self.list_own_activity(&call.into_inner().page_token).await?))
    }

    async fn dispute_activity(
        &self,
        call: Call<v1::DisputeActivityRequest>,
    ) -> Reply<v1::DisputeActivityResponse> {
        let origin = person::origin(&call)?;
        let mut request = call.into_inner();
        let (resolver, _, disputes) = self.activity_disputes(&mut request).await?;
        let person = Some(person::or_account(&request.by, &request.why, &origin)?);
        let key = std::mem::take(&mut request.idempotency_key);
        let asked = resolver.idempotency(origin.method.name(), key, &request);
        let published = self.write.publish_some(&origin, asked, disputes, person).await?;
        let Some(published) = published.filter(|published| in_effect(published) > 0) else {
            return Ok(Response::new(v1::DisputeActivityResponse {
                ground: request.ground,
                ..Default::default()
            }));
        };
        let time = published.time;
        let deadline = self.charters.now().policies().at(time).dispute_deadline;
        let (this, disputed) = (self.clone(), in_effect(&published));
        let opened = read_store(move || {
            published
                .statements
                .iter()
                .map(|id| this.dispute_counts(*id).map(u32::from))
                .sum::<Result<u32, _>>()
        });
        Ok(Response::new(v1::DisputeActivityResponse {
            disputed,
            over_limit: disputed.saturating_sub(opened.await?),
            ground: request.ground,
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
    Err(refusal(ErrorReason::NeedsRules, message))
}

/// How many statements of a write count: those past the charter's limit of a day do not.
fn in_effect(published: &Published) -> u32 {
    let is_inert =
        |outcome: &&StatementOutcome| matches!(outcome, StatementOutcome::OverDailyLimit);
    let inert = published.outcomes.iter().filter(is_inert).count();
    u32::try_from(published.statements.len() - inert).unwrap_or(u32::MAX)
}

impl ActivitiesService {
    async fn publish_activities(
        &self,
        mut request: v1::RecordActivityRequest,
        origin: &person::Origin,
    ) -> Reply<v1::PublishResponse> {
        let subjects = request.activities.iter().filter_map(|draft| draft.subject.as_ref());
        let borrowers = request.activities.iter().filter_map(|it| it.borrower.as_ref());
        let names = Names::default().subjects(subjects).borrowers(borrowers);
        let resolver = self.resolver(names).await?;
        let latest = self.latest_observation();
        let (drafted, malformed) = statements(&resolver, &mut request, latest)?;
        if self.settings.mode == Mode::Simulated {
            return Ok(Response::new(v1::PublishResponse {
                simulated: true,
                ..Default::default()
            }));
        }
        let key = std::mem::take(&mut request.idempotency_key);
        let request = resolver.idempotency(origin.method.name(), key, &request);
        let answer = self.write.publish_drafts(origin, request, drafted, None).await?;
        Ok(answer.map(|answer| super::publish::with_malformed(answer, malformed)))
    }
}

impl ReadContext {
    /// When something was observed at the latest that is recorded now: other clocks may be a little ahead.
    pub(super) fn latest_observation(&self) -> Time {
        self.now().plus(self.charters.now().newest().limits.max_clock_skew)
    }

    /// Validates a request, and returns its borrower and the disputes to write.
    pub(super) async fn activity_disputes(
        &self,
        request: &mut v1::DisputeActivityRequest,
    ) -> Result<(Resolver, Borrower, Vec<Draft>), Status> {
        let names = Names::of(request.subject.as_ref(), request.borrower.as_ref());
        let resolver = self.resolver(names).await?;
        let mut violations = Violations::default();
        resolver.check_key(&request.idempotency_key, &mut violations);
        let fields = (request.subject.as_mut(), request.borrower.as_mut());
        let borrower = resolver.either("", fields, Usage::Write, &mut violations);
        let kind = optional_kind("kind", request.kind, &mut violations);
        let ground = super::disputes::ground(request.ground, &mut violations);
        let (borrower, kind) = violations.finish(borrower.zip(kind))?;
        need_rules(resolver.rules)?;
        let (this, at) = (self.clone(), self.now());
        let disputes = read_store(move || {
            let borrower = this.expand(borrower)?;
            let mut disputes = Vec::new();
            for tag in borrower.tags() {
                for flag in this.undisputed(tag, kind, at)? {
                    let statement = Statement::Dispute(Dispute { flag, ground });
                    disputes.push(Draft::new(
                        disputes.len(),
                        statement,
                        borrower.identifiers.clone(),
                    ));
                }
            }
            Ok((borrower, disputes))
        });
        let (borrower, disputes) = disputes.await?;
        Ok((resolver, borrower, disputes))
    }

    /// The applications and loans of a subject that still count and to which nobody has objected.
    fn undisputed(
        &self,
        subject: SubjectTag,
        kind: Option<ActivityKind>,
        at: Time,
    ) -> Result<Vec<StatementId>, LedgerError> {
        let charters = self.charters.now();
        let known = subject_evidence(&self.store, &charters, subject)?;
        let activities = known.evidence.activities.iter().zip(&known.ids.activities);
        let open = activities.filter(|(activity, _)| {
            kind.is_none_or(|kind| kind == activity.kind)
                && may_dispute_activity(charters.policies(), self.me, activity, at)
        });
        Ok(open.map(|(_, id)| *id).collect())
    }
}
