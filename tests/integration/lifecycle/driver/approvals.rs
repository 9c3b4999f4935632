//! Under four eyes, one clerk can neither impose nor ease a measure of FREEZE or more.

use std::time::{Duration, Instant};

use interlock_wire::v1::approvals_client::ApprovalsClient;
use interlock_wire::v1::casework_client::CaseworkClient;
use interlock_wire::v1::{self, Measure};

use super::Driver;
use crate::lifecycle::cast::{Lender, Person};
use crate::lifecycle::violation::Check;
use crate::support::tokens::with_token;

/// After this long, `ListApprovals` may leave effects unset.
const EFFECTS_TIMEOUT: Duration = Duration::from_secs(3);

impl Driver<'_> {
    /// The requests that wait for a second person, the newest last.
    pub(super) async fn pending(&self, lender: Lender) -> tonic::Result<Vec<v1::Approval>> {
        let request = v1::ListApprovalsRequest {
            limit: 1_000,
            ..Default::default()
        };
        let mut client = ApprovalsClient::new(self.channel(lender));
        let mut pending = client.list_approvals(request).await?.into_inner().approvals;
        pending.sort_by_key(|it| it.id);
        Ok(pending)
    }

    /// A request that can be approved must be listed with its effect.
    async fn check_listed_effect(&self, lender: Lender, id: u64) -> tonic::Result<()> {
        let request = v1::ListApprovalsRequest {
            with_effects: true,
            ..Default::default()
        };
        let mut client = ApprovalsClient::new(self.channel(lender));
        let started = Instant::now();
        let listed = client.list_approvals(request).await?.into_inner().approvals;
        if started.elapsed() < EFFECTS_TIMEOUT {
            let has_effect = listed.iter().any(|it| it.id == id && it.effect.is_some());
            self.compare(
                Check::FourEyes,
                "the request has an effect",
                &has_effect,
                &true,
            );
        }
        Ok(())
    }

    /// Runs a manual action as one clerk, and lets a second approve it if it is pending.
    pub(super) async fn act_under_four_eyes(
        &self,
        lender: Lender,
        person: Person,
        command: &str,
    ) -> tonic::Result<()> {
        let severe = async || {
            let measure = self.look_up(lender).await?[person as usize].apply();
            tonic::Result::<_>::Ok(Some(measure).filter(|it| *it >= Measure::Freeze))
        };
        let before = severe().await?;
        let result = self.cluster.cli_as(lender, "clerk", command);
        self.compare(
            Check::FourEyes,
            "the severe measure after one clerk",
            &severe().await?,
            &before,
        );

        let Some(v1::Approval { id, .. }) = self.pending(lender).await?.pop() else {
            return result;
        };
        Box::pin(self.check_listed_effect(lender, id)).await?;
        let approve = format!("review approve {id} --by checker --why checked");
        let is_refused = self.cluster.cli_as(lender, "clerk", &approve).is_err();
        self.compare(
            Check::FourEyes,
            "a clerk cannot approve their own action",
            &is_refused,
            &true,
        );
        self.cluster.cli_as(lender, "checker", &approve)?;

        let request = with_token(
            v1::ListOwnRequestsRequest {},
            self.cluster.token(lender, "clerk"),
        );
        let own = CaseworkClient::new(self.cluster.channel(lender))
            .list_own_requests(request)
            .await?
            .into_inner();
        let latest = own
            .decided
            .first()
            .and_then(|it| Some((it.request.as_ref()?.id, it.outcome.as_str())));
        self.compare(
            Check::FourEyes,
            "the clerk's latest decided request",
            &latest,
            &Some((id, "APPROVAL_GRANTED")),
        );
        Ok(())
    }
}
