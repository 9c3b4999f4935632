//! The interface behind the `Activities` service, and the choice between its two implementations.

use interlock_engine::ledger::rows::ImportRow;
use interlock_engine::local::Actor;
use interlock_engine::replica::{ActivityChange, IdempotencyKey};
use interlock_record::{ActivityKind, DisputeGround, WithdrawCause};
use interlock_wire::v1;
use tonic::Status;

use super::super::borrower::Borrower;
use super::super::{Reply, WriteContext};
use super::check::Application;
use super::counter::CounterSharing;
use super::feeds::WithoutCounter;
use super::own::OwnCase;
use crate::requests::Draft;
use crate::requests::person::Origin;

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

/// The calls about applications and loans, with or without a counter. All arguments are validated.
#[tonic::async_trait]
pub(super) trait Sharing: Send + Sync {
    /// Answers an application check or a drawdown check.
    async fn check(
        &self,
        origin: &Origin,
        application: Application,
    ) -> Result<v1::CheckApplicationResponse, Status>;

    async fn record(
        &self,
        origin: &Origin,
        request: Option<IdempotencyKey>,
        drafts: Vec<Draft>,
    ) -> Reply<v1::PublishResponse>;

    async fn close(
        &self,
        origin: &Origin,
        request: Option<IdempotencyKey>,
        cases: Vec<OwnCase>,
        cause: WithdrawCause,
    ) -> Result<v1::CloseActivityResponse, Status>;

    async fn dispute(
        &self,
        origin: &Origin,
        request: Option<IdempotencyKey>,
        dispute: ActivityDispute,
        person: Actor,
    ) -> Result<v1::DisputeActivityResponse, Status>;

    /// With `undo`, each preview also says whether the undo of that import would spare the entry.
    async fn preview(
        &self,
        changes: Vec<(Borrower, ActivityChange)>,
        undo: Option<ImportRow>,
    ) -> Result<v1::PreviewActivityResponse, Status>;

    async fn list(&self, page_token: &str) -> Result<v1::ListActivityResponse, Status>;
}

impl WriteContext {
    pub(super) fn sharing(&self) -> Result<Box<dyn Sharing + '_>, Status> {
        Ok(match self.counter()? {
            Some(counter) => Box::new(CounterSharing {
                node: self,
                counter,
            }),
            None => Box::new(WithoutCounter(self)),
        })
    }
}
