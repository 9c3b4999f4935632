//! The `Activities` service, for applications and granted loans, which together are called activity.
//! It validates requests, and passes them to the counter, if there is one. `feeds.rs` answers without one.
//!
//! To follow a check, start at `answer_check` in `check.rs`.

mod check;
mod counter;
mod drafts;
mod drawdown;
mod feeds;
mod keeping;
mod list;
mod own;
mod preview;

use std::pin::pin;

use interlock_engine::local::Mode;
use interlock_engine::replica::{Published, StatementOutcome};
use interlock_node_transport::system::threads::run_batch;
use interlock_record::{Activity, ActivityKind, DisputeGround, Time};
use interlock_wire::v1::activities_server::Activities;
use interlock_wire::{ErrorReason, Violations, refusal, v1};
use tonic::{Request as Call, Response, Result};

use self::counter::CounterSharing;
pub(super) use self::counter::{
    CountedPerson, ask_if_running, counted_disputes, describe_entry, entries_with, opened_disputes,
    tags_of_loan, undone_entries,
};
use self::drafts::{optional_kind, statements};
use self::feeds::NEEDS_COUNTER;
pub(super) use self::feeds::disputes_in_feeds;
use self::list::list_own_activity;
use self::own::{OwnCase, add_loan_identifiers, with_loan_identifiers};
use crate::borrower::{Borrower, Names, Resolver, Usage, wipe_borrowers, wipe_identifiers};
use crate::requests::person;
use crate::responses::saturated;
use crate::{ReadContext, Reply, WriteContext, deref_to_read_context, read_store};

/// A validated request to dispute.
#[derive(Clone)]
pub(crate) struct ActivityDispute {
    pub borrower: Borrower,
    pub kind: Option<ActivityKind>,
    pub ground: Option<DisputeGround>,
    /// The indexes of the phones, cards and devices whose uses are disputed. If there are any, the
    /// borrower's applications and loans are not disputed.
    pub shared: Vec<u32>,
}

/// The `Activities` service.
#[derive(Clone)]
pub(crate) struct ActivitiesService {
    pub write: WriteContext,
}

deref_to_read_context!(ActivitiesService);

#[tonic::async_trait]
impl Activities for ActivitiesService {
    async fn check_application(
        &self,
        call: Call<v1::CheckApplicationRequest>,
    ) -> Reply<v1::CheckApplicationResponse> {
        let (origin, request) = self.accept(call)?;
        self.answer_check(request, ActivityKind::Applied, &origin)
            .await
            .map(Response::new)
    }

    async fn check_drawdown(
        &self,
        call: Call<v1::CheckDrawdownRequest>,
    ) -> Reply<v1::CheckApplicationResponse> {
        let origin = person::origin(&call, self.country)?;
        // From here on, a drawdown is a check whose kind is `Granted`, and whose number is a loan's.
        let request = drawdown::as_application(call.into_inner());
        self.answer_check(request, ActivityKind::Granted, &origin)
            .await
            .map(Response::new)
    }

    async fn record_activity(
        &self,
        call: Call<v1::RecordActivityRequest>,
    ) -> Reply<v1::PublishResponse> {
        let (origin, request) = self.accept(call)?;
        run_batch(
            request.activities.len(),
            pin!(self.publish_activities(request, &origin)),
        )
        .await
    }

    async fn close_activity(
        &self,
        call: Call<v1::CloseActivityRequest>,
    ) -> Reply<v1::CloseActivityResponse> {
        let (origin, mut request) = self.accept(call)?;
        let subjects = request
            .activities
            .iter()
            .filter_map(|case| case.subject.as_ref());
        let borrowers = request
            .activities
            .iter()
            .filter_map(|it| it.borrower.as_ref());
        let names = Names::default().subjects(subjects).borrowers(borrowers);
        let resolver = self.resolver(names).await?;

        let mut violations = Violations::default();
        resolver.check_key(&request.idempotency_key, &mut violations);
        let cause = violations.check("cause", request.cause().try_into());
        let cases = OwnCase::read_all(&resolver, &mut request.activities, &mut violations);
        let (cause, mut cases) = violations.finish(cause.zip(cases))?;
        resolver.check_audited(&origin, &[])?;
        need_rules(resolver.rules)?;

        let key = std::mem::take(&mut request.idempotency_key);
        let asked = resolver.idempotency(origin.method.name(), key, &request);
        let cases = read_store(self, move |node| {
            for case in &mut cases {
                add_loan_identifiers(&node, &mut case.borrower, &case.case_ref)?;
            }
            Ok(cases)
        })
        .await?;

        let response = match self.at_counter()? {
            Some(counter) => Box::pin(counter.close(&origin, asked, cases, cause)).await,
            None => Box::pin(self.write.close_in_feeds(&origin, asked, cases, cause)).await,
        };
        response.map(Response::new)
    }

    async fn preview_activity(
        &self,
        call: Call<v1::PreviewActivityRequest>,
    ) -> Reply<v1::PreviewActivityResponse> {
        Ok(Response::new(
            self.preview_changes(call.into_inner()).await?,
        ))
    }

    async fn list_activity(
        &self,
        call: Call<v1::ListActivityRequest>,
    ) -> Reply<v1::ListActivityResponse> {
        let page_token = call.into_inner().page_token;
        let page = match self.at_counter()? {
            Some(counter) => counter.list(&page_token).await,
            None => list_own_activity(self, &page_token).await,
        };
        page.map(Response::new)
    }

    async fn move_activity(
        &self,
        call: Call<v1::MoveActivityRequest>,
    ) -> Reply<v1::MoveActivityResponse> {
        let origin = person::origin(&call, self.country)?;
        let page_token = call.into_inner().page_token;
        Box::pin(self.write.move_activity(&origin, &page_token))
            .await
            .map(Response::new)
    }

    async fn dispute_activity(
        &self,
        call: Call<v1::DisputeActivityRequest>,
    ) -> Reply<v1::DisputeActivityResponse> {
        let (origin, mut request) = self.accept(call)?;
        let (resolver, dispute) = read_dispute(self, &mut request).await?;
        resolver.check_audited(&origin, &[&request.why, &request.by])?;
        let person = person::or_account(&request.by, &request.why, &origin)?;

        let key = std::mem::take(&mut request.idempotency_key);
        let asked = resolver.idempotency(origin.method.name(), key, &request);
        let response = match self.at_counter()? {
            Some(counter) => Box::pin(counter.dispute(&origin, asked, dispute, person)).await?,
            None => Box::pin(self.write.dispute_in_feeds(&origin, asked, dispute, person)).await?,
        };
        Ok(Response::new(v1::DisputeActivityResponse {
            ground: request.ground,
            ..response
        }))
    }
}

/// Refuses a call about activity if the charter's version of the rules is too old for it.
fn need_rules(rules: u32) -> Result<()> {
    let needed = Activity::SINCE_RULES;
    if rules >= needed {
        return Ok(());
    }
    let message = format!(
        "applications and loans are not supported by the consortium's charter, which has rules = {rules}: expected rules = {needed}"
    );
    Err(refusal(ErrorReason::NeedsRules, message))
}

/// How many statements of a write take effect. Those over the charter's daily limit do not.
fn in_effect(published: &Published) -> u32 {
    let is_inert =
        |outcome: &&StatementOutcome| matches!(outcome, StatementOutcome::OverDailyLimit);
    let inert = published.outcomes.iter().filter(is_inert).count();
    saturated(published.statements.len() - inert)
}

impl ActivitiesService {
    /// `None` if this member has no counter.
    fn at_counter(&self) -> Result<Option<CounterSharing<'_>>> {
        let node = &self.write;
        Ok(self
            .counter()?
            .map(|counter| CounterSharing { node, counter }))
    }

    /// Handles `RecordActivity`.
    async fn publish_activities(
        &self,
        mut request: v1::RecordActivityRequest,
        origin: &person::Origin,
    ) -> Reply<v1::PublishResponse> {
        let subjects = request
            .activities
            .iter()
            .filter_map(|draft| draft.subject.as_ref());
        let borrowers = request
            .activities
            .iter()
            .filter_map(|it| it.borrower.as_ref());
        let names = Names::default().subjects(subjects).borrowers(borrowers);
        let resolver = self.resolver(names).await?;

        let latest = self.latest_observation();
        let (drafted, malformed) = statements(&resolver, &mut request, latest)?;
        resolver.check_audited(origin, &[])?;
        if self.settings.mode == Mode::Simulated {
            return Ok(Response::new(v1::PublishResponse {
                simulated: true,
                ..Default::default()
            }));
        }

        let key = std::mem::take(&mut request.idempotency_key);
        let request = resolver.idempotency(origin.method.name(), key, &request);
        let drafted = read_store(self, move |node| with_loan_identifiers(&node, drafted)).await?;

        let Some(counter) = self.at_counter()? else {
            return Err(refusal(ErrorReason::NoCounter, NEEDS_COUNTER));
        };
        let answer = Box::pin(counter.record(origin, request, drafted)).await?;
        Ok(answer.map(|answer| crate::publish::with_malformed(answer, malformed)))
    }
}

impl ReadContext {
    /// The latest time that a request may give for an event. It allows for clocks that are a little ahead.
    pub(super) fn latest_observation(&self) -> Time {
        self.now()
            .plus(self.charters.now().newest().limits.max_clock_skew)
    }
}

/// Validates a `DisputeActivity` request. With `identifiers_of`, it disputes the uses of a phone, card or
/// device instead of the borrower's activity.
pub(super) async fn read_dispute(
    node: &ReadContext,
    request: &mut v1::DisputeActivityRequest,
) -> Result<(Resolver, ActivityDispute)> {
    const SHARED: &str = "identifiers_of";
    let v1::DisputeActivityRequest {
        subject,
        borrower,
        identifiers_of,
        ..
    } = request;
    let resolver = node
        .resolver(Names::of(
            subject.as_ref(),
            identifiers_of.as_ref().or(borrower.as_ref()),
        ))
        .await?;

    let mut violations = Violations::default();
    let mut shared = Vec::new();
    resolver.check_key(&request.idempotency_key, &mut violations);
    let borrower = if identifiers_of.is_some() {
        let named = resolver.borrower(
            SHARED,
            identifiers_of.as_mut(),
            Usage::Write,
            &mut violations,
        );
        let identifiers = (0..).zip(named.iter().flat_map(|it| &it.identifiers));
        shared.extend(
            identifiers
                .filter(|(_, it)| it.id_type.is_some() && !it.is_document())
                .map(|(index, _)| index),
        );

        if subject.is_some() || borrower.is_some() || request.kind != 0 {
            violations.add(SHARED, "expected no subject, borrower or kind beside it");
        }
        if named.is_some() && shared.is_empty() {
            violations.add(SHARED, "expected a phone, card or device");
        }
        if !node.uses_counter() {
            violations.add(
                SHARED,
                "needs a counter: nothing else links anybody to a phone, card or device",
            );
        }

        wipe_identifiers(subject);
        wipe_borrowers(borrower);
        named
    } else {
        resolver.either(
            "",
            (subject.as_mut(), borrower.as_mut()),
            Usage::Write,
            &mut violations,
        )
    };

    let kind = optional_kind("kind", request.kind, &mut violations);
    let ground = crate::queries::disputes::ground(request.ground, &mut violations);
    let (borrower, kind) = violations.finish(borrower.zip(kind))?;
    need_rules(resolver.rules)?;

    Ok((
        resolver,
        ActivityDispute {
            borrower: node.with_customer(borrower).await?,
            kind,
            ground,
            shared,
        },
    ))
}
