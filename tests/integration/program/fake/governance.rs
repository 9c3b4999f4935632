//! The part of the governance API that speaks of held records.

use interlock_wire::v1;
use tonic::{Request, Response, Status};

use super::{Answer, Service};

#[expect(
    clippy::unnecessary_wraps,
    clippy::unused_self,
    reason = "all handlers have one signature"
)]
impl Service {
    /// A node refuses to accept the records of its own group.
    pub(super) fn release(
        &self,
        request: Request<v1::ReleaseRequest>,
    ) -> Answer<v1::PublishResponse> {
        let request = request.into_inner();
        if request.member == self.member {
            return Err(Status::permission_denied("its own record"));
        }
        let mut memory = self.shared.memory();
        memory.publish(&request.idempotency_key, |memory| vec![memory.statement()])
    }

    pub(super) fn list_held(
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
            ..Default::default()
        };
        let records = (1..=5).map(held).take(request.limit as usize).collect();
        let more = request.limit < 5;
        let next_page_token = if more {
            "acme/1/7".to_owned()
        } else {
            String::new()
        };
        Ok(Response::new(v1::ListHeldResponse {
            records,
            more,
            next_page_token,
        }))
    }
}
