//! The peppers and the counter key, for a member that lacks them. Whoever can ask is a member: the connection proves it,
//! and encrypts the answer for the holder of that member's key.

use interlock_wire::peer::peppers_server::Peppers;
use interlock_wire::peer::{EpochPepper, FetchPeppersRequest, FetchPeppersResponse};
use tonic::{Request, Response, Result};

use super::service::PeerService;

#[tonic::async_trait]
impl Peppers for PeerService {
    async fn fetch_peppers(
        &self,
        request: Request<FetchPeppersRequest>,
    ) -> Result<Response<FetchPeppersResponse>> {
        let (feed, _permit) = self.admit_pull(&request)?;
        let member = feed.member;
        self.check_consortium(member, &request.into_inner().consortium)?;
        tracing::info!(peer = %member, "gives the consortium's peppers to a member");

        // A pepper is distributed before the version that names it, which may remove the caller.
        let charters = self.context.charters.now();
        // A displaced version's secrets are withheld from the feeds that it would have ended.
        let versions: Vec<_> = charters
            .known()
            .filter(|it| it.feed(feed).is_none_or(|named| named.last.is_none()))
            .collect();

        let counter_key = self.context.counter_key.as_ref().filter(|key| {
            versions
                .iter()
                .filter_map(|version| version.counter)
                .any(|counter| counter.key_check == key.check())
        });
        let counter_key = counter_key.map_or_default(|it| it.reveal().to_vec());

        let peppers = self.context.peppers.all().filter(|(epoch, pepper)| {
            versions.iter().any(|version| {
                version.pepper_epoch == *epoch && version.pepper_check == pepper.check()
            })
        });
        let peppers = peppers.map(|(epoch, pepper)| EpochPepper {
            epoch,
            pepper: pepper.reveal().to_vec(),
        });
        Ok(Response::new(FetchPeppersResponse {
            peppers: peppers.collect(),
            counter_key,
        }))
    }
}
