//! What all manual actions have in common: whom they are about, who takes them, and the answer.

use interlock_engine::local::{ActKind, ActTarget, ActionOutcome, IdentifierTags, ManualAction};
use interlock_engine::replica::{Action, Repeated, Write};
use interlock_record::{Measure, Time};
use interlock_wire::methods::MethodRequest;
use interlock_wire::{Violations, time, v1};
use prost::Message;
use prost_types::Timestamp;
use tonic::{Request as Call, Response, Result};

use crate::borrower::{Borrower, Names, Resolver};
use crate::requests::person;
use crate::write::Submission;
use crate::{ReadContext, Reply, ReviewService, WriteContext, read_store, requests};

/// The fields that the request of every manual action has.
pub(crate) struct Common<'a> {
    subject: &'a [u8],
    borrower: Option<&'a mut v1::Borrower>,
    by: &'a str,
    why: &'a str,
    key: &'a str,
    unchanged_since: Option<u64>,
}

/// The request of a manual action.
pub(crate) trait ActionRequest: Message + MethodRequest {
    fn common(&mut self) -> Common<'_>;
    fn act(&self, violations: &mut Violations) -> Option<ManualAction>;
}

macro_rules! action_requests {
    ($($request:ident => $read:ident),+ $(,)?) => {$(
        impl ActionRequest for v1::$request {
            fn common(&mut self) -> Common<'_> {
                let unchanged_since = self.if_unchanged_since;
                let Self { subject, borrower, by, why, idempotency_key: key, .. } = self;
                Common { subject, borrower: borrower.as_mut(), by, why, key, unchanged_since }
            }

            fn act(&self, violations: &mut Violations) -> Option<ManualAction> {
                $read(self, violations)
            }
        }
    )+};
}

action_requests! {
    ConfirmRequest => confirmation,
    RefuseRequest => refusal,
    ExemptRequest => exemption,
    OverrideRequest => overriding,
    LiftRequest => lift,
}

impl ReviewService {
    /// Performs a manual action, once for each idempotency key.
    pub(super) async fn act(&self, call: Call<impl ActionRequest>) -> Reply<v1::ActResponse> {
        let (origin, mut request) = self.accept(call)?;
        let mut violations = Violations::default();
        let (resolver, read) = read_action(self, &mut request, &mut violations).await?;
        let Common { by, why, key, .. } = request.common();
        resolver.check_key(key, &mut violations);
        resolver.check_audited(&origin, &[why, by])?;
        let person = person::required(by, why, &origin, &mut violations);
        let ((borrower, action), person) = violations.finish(read.zip(person))?;
        let request = resolver.idempotency(origin.method.name(), key.to_owned(), &request);
        let write = Write::Action {
            action,
            token: origin.token_name(),
            entries: Vec::new(),
        };
        self.write
            .take_action(
                &origin,
                Some(borrower),
                Submission::new(write, Some(person), request),
            )
            .await
    }
}

impl ReadContext {
    /// After a lift, the answer must show what applies again under every identifier that was covered.
    pub(crate) async fn affected_by(
        &self,
        act: &ManualAction,
        mut borrower: Borrower,
    ) -> Result<Borrower> {
        if let (&ManualAction::Lift(kind), false) = (act, borrower.by_tag) {
            let named = borrower.clone();
            let covered = read_store(self, move |this| {
                Ok(this.profile(&named)?.also_covered(kind))
            })
            .await?;
            borrower.identifiers.extend(
                covered
                    .into_iter()
                    .map(|tag| IdentifierTags::of_tag(tag, None)),
            );
        }
        Ok(borrower)
    }
}

/// Validates the person and the terms of a manual action.
pub(crate) async fn read_action(
    context: &ReadContext,
    request: &mut impl ActionRequest,
    violations: &mut Violations,
) -> Result<(Resolver, Option<(Borrower, Action)>)> {
    let Common {
        subject,
        borrower,
        unchanged_since,
        ..
    } = request.common();
    let resolver = context
        .resolver(Names::of_tag(subject, borrower.as_deref()))
        .await?;
    let borrower = resolver.tag_or_borrower(subject, borrower, violations);
    let Some((borrower, act)) = borrower.zip(request.act(violations)) else {
        return Ok((resolver, None));
    };

    let target = ActTarget {
        identifiers: borrower.identifiers.clone(),
        customer: borrower.customer.clone(),
    };
    let borrower = context.affected_by(&act, borrower).await?;
    let action = Action::Take {
        target,
        act,
        unchanged_since,
    };
    Ok((resolver, Some((borrower, action))))
}

/// A person's overall decision.
pub(crate) async fn decision_on(
    context: &ReadContext,
    borrower: Borrower,
    at: Time,
) -> Result<v1::SubjectDecision> {
    read_store(context, move |context| context.result_for(&borrower, at)).await
}

impl WriteContext {
    /// Hands a request to the writer, and answers with the borrower's new decision.
    pub(crate) async fn take_action(
        &self,
        origin: &person::Origin,
        borrower: Option<Borrower>,
        request: Submission,
    ) -> Reply<v1::ActResponse> {
        let (done, effect) = self.commit::<ActionOutcome>(origin, request).await?;
        Ok(Response::new(v1::ActResponse {
            audit: done.audit,
            effect: self.effect_on_person(effect, false).await,
            decision: match borrower {
                Some(borrower) => Some(decision_on(self, borrower, self.now()).await?),
                None => None,
            },
            repeated_request: done.repeated == Repeated::Yes,
        }))
    }
}

fn confirmation(request: &v1::ConfirmRequest, violations: &mut Violations) -> Option<ManualAction> {
    let (measure, seen_since) = seen(request.measure, request.since.as_ref(), violations)?;
    Some(ManualAction::Confirm {
        measure,
        seen_since,
    })
}

fn refusal(request: &v1::RefuseRequest, violations: &mut Violations) -> Option<ManualAction> {
    let (measure, seen_since) = seen(request.measure, request.since.as_ref(), violations)?;
    Some(ManualAction::Refuse {
        measure,
        seen_since,
    })
}

fn exemption(request: &v1::ExemptRequest, violations: &mut Violations) -> Option<ManualAction> {
    let greatest = requests::measure("greatest", request.greatest, violations);
    let until = required_time("until", request.until.as_ref(), violations);
    Some(ManualAction::Exempt {
        greatest: greatest?,
        until: until?,
    })
}

fn overriding(request: &v1::OverrideRequest, violations: &mut Violations) -> Option<ManualAction> {
    let measure = requests::measure("measure", request.measure, violations);
    let until = required_time("until", request.until.as_ref(), violations);
    Some(ManualAction::Override {
        measure: measure?,
        until: until?,
    })
}

fn lift(request: &v1::LiftRequest, violations: &mut Violations) -> Option<ManualAction> {
    let kind = match request.kind() {
        v1::ActKind::Exemption => Ok(ActKind::Exemption),
        v1::ActKind::Override => Ok(ActKind::Override),
        v1::ActKind::Confirmation => Ok(ActKind::Confirmation),
        v1::ActKind::Refusal => Ok(ActKind::Refusal),
        v1::ActKind::Unspecified => Err("expected a kind of act"),
    };
    violations.check("kind", kind).map(ManualAction::Lift)
}

/// What a person saw who confirms or refuses: the measure, and since when it was announced.
fn seen(
    measure: i32,
    since: Option<&Timestamp>,
    violations: &mut Violations,
) -> Option<(Measure, Option<Time>)> {
    let measure = requests::measure("measure", measure, violations);
    let since = requests::optional_time("since", since, violations);
    Some((measure?, since?))
}

fn required_time(field: &str, at: Option<&Timestamp>, violations: &mut Violations) -> Option<Time> {
    let at = violations.check(field, at.ok_or("required, but not given"))?;
    violations.check(field, time(at))
}
