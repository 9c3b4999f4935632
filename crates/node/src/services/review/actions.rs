//! What all manual actions have in common: whom they are about, who takes them, and the answer.

use interlock_engine::local::{Act, ActTarget, IdentifierTags};
use interlock_engine::replica::Repeated;
use interlock_wire::{Violations, v1};
use prost::Message;
use tonic::Response;

use super::super::borrower::{Names, Timing};
use super::super::{Reply, Services, not_queued, person, read_store, responses};
use crate::writer::ActRequest;

/// The fields that the request of every manual action has.
pub(super) struct Common<'a> {
    subject: &'a [u8],
    borrower: Option<&'a mut v1::Borrower>,
    by: &'a str,
    why: &'a str,
    key: &'a str,
}

/// The request of a manual action.
pub(super) trait ActionRequest: Message {
    fn common(&mut self) -> Common<'_>;
}

macro_rules! action_requests {
    ($($request:ident),+) => {$(
        impl ActionRequest for v1::$request {
            fn common(&mut self) -> Common<'_> {
                let Self { subject, borrower, by, why, idempotency_key: key, .. } = self;
                Common { subject, borrower: borrower.as_mut(), by, why, key }
            }
        }
    )+};
}

action_requests!(ConfirmRequest, RefuseRequest, ExemptRequest, OverrideRequest, LiftRequest);

impl Services {
    /// Performs the action that `read` finds in a request, once for each idempotency key.
    pub(super) async fn act<R: ActionRequest>(
        &self,
        method: &str,
        mut request: R,
        origin: &person::Origin,
        read: impl FnOnce(&R, &mut Violations) -> Option<Act>,
    ) -> Reply<v1::ActResponse> {
        let mut violations = Violations::default();
        let Common { subject, borrower, key, .. } = request.common();
        let resolver = self.resolver(Names::of_tag(subject, borrower.as_deref())).await?;
        resolver.check_key(key, &mut violations);
        let borrower = resolver.tag_or_borrower(subject, borrower, &mut violations);
        let act = read(&request, &mut violations);
        let Common { by, why, key, .. } = request.common();
        let person = person::required(by, why, origin, &mut violations);
        let ((mut borrower, act), person) =
            violations.finish(borrower.zip(act).zip(person)).map_err(|e| *e)?;
        let request = resolver.idempotency(method, key.to_owned(), &request);
        let target = ActTarget {
            identifiers: borrower.identifiers.clone(),
            customer: borrower.customer.clone(),
        };
        // The answer must show what applies again under every identifier that the action covered.
        if let (&Act::Lift(kind), false) = (&act, borrower.by_tag) {
            let (this, named) = (self.clone(), borrower.clone());
            let covered = read_store(move || Ok(this.profile(&named)?.also_covered(kind))).await?;
            borrower
                .identifiers
                .extend(covered.into_iter().map(|tag| IdentifierTags::of_tag(tag, None)));
        }
        let done = self
            .writer
            .act(ActRequest { target, act, person, request })
            .await
            .map_err(not_queued)?;
        let done = done.map_err(|refused| responses::act_refused(&refused))?;
        let this = self.clone();
        let decision = read_store(move || {
            let profile = this.profile(&borrower)?;
            let person = this.decide(&borrower, &profile, Timing::InForce, this.now());
            Ok(person.overall(&this.evidence(&profile)?).1)
        });
        Ok(Response::new(v1::ActResponse {
            audit: done.audit,
            decision: Some(decision.await?),
            repeated_request: done.repeated == Repeated::Yes,
        }))
    }
}
