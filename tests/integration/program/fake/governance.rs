//! The part of the governance API that speaks of held records.

use interlock_wire::v1;
use interlock_wire::v1::governance_server::Governance;
use tonic::{Request, Response, Status};

use super::{Answer, Service, Watching};

#[tonic::async_trait]
impl Governance for Service {
    async fn apply_charter(
        &self,
        _: Request<v1::ApplyCharterRequest>,
    ) -> Answer<v1::ApplyCharterResponse> {
        Err(Status::unimplemented("not in this fake"))
    }

    type ListChartersStream = Watching<v1::SignedCharter>;

    async fn list_charters(
        &self,
        _: Request<v1::ListChartersRequest>,
    ) -> Answer<Self::ListChartersStream> {
        Err(Status::unimplemented("not in this fake"))
    }

    /// A node refuses to accept the records of its own group.
    async fn release(&self, request: Request<v1::ReleaseRequest>) -> Answer<v1::PublishResponse> {
        let request = request.into_inner();
        if request.member == self.member {
            return Err(Status::permission_denied("its own record"));
        }
        let mut memory = self.shared.memory();
        memory.publish(&request.idempotency_key, |memory| vec![memory.statement()])
    }

    async fn list_held(
        &self,
        request: Request<v1::ListHeldRequest>,
    ) -> Answer<v1::ListHeldResponse> {
        let request = request.into_inner();
        let held = |sequence| v1::HeldRecord {
            member: "acme".to_owned(),
            feed: 1,
            sequence,
            flags: 12,
            released_by: vec!["bolt".to_owned()],
            needed: 2,
        };
        let records = (1..=5).map(held).take(request.limit as usize).collect();
        let more = request.limit < 5;
        let next_page_token = if more { "acme/1/7".to_owned() } else { String::new() };
        Ok(Response::new(v1::ListHeldResponse { records, more, next_page_token }))
    }

    async fn erase(&self, _: Request<v1::EraseRequest>) -> Answer<v1::PublishResponse> {
        Err(Status::unimplemented("not in this fake"))
    }

    async fn list_voided_records(
        &self,
        _: Request<v1::ListVoidedRecordsRequest>,
    ) -> Answer<v1::ListVoidedRecordsResponse> {
        Err(Status::unimplemented("not in this fake"))
    }

    type PreviewPolicyStream = Watching<v1::PreviewPolicyResponse>;

    async fn preview_policy(
        &self,
        _: Request<v1::PreviewPolicyRequest>,
    ) -> Answer<Self::PreviewPolicyStream> {
        Err(Status::unimplemented("not in this fake"))
    }

    async fn list_forks(&self, _: Request<v1::ListForksRequest>) -> Answer<v1::ListForksResponse> {
        Err(Status::unimplemented("not in this fake"))
    }
}
