//! A dispute keeps its owner for as long as it is open, and a new one has none.

use std::collections::BTreeSet;

use interlock_wire::v1;
use interlock_wire::v1::review_client::ReviewClient;

use super::Driver;
use super::books::time;
use crate::lifecycle::cast::Lender;
use crate::lifecycle::history::Op;
use crate::lifecycle::violation::Check;

impl Driver<'_> {
    pub(super) async fn check_owners(&mut self, lender: Lender) -> tonic::Result<()> {
        let opens_dispute = matches!(
            self.op,
            Op::Dispute(..) | Op::Disown(..) | Op::ClaimRepaid(..) | Op::DisputeActivity(..)
        );
        if !opens_dispute && self.assigned.is_empty() {
            return Ok(());
        }
        let request = v1::ListDisputesRequest {
            own_only: true,
            ..Default::default()
        };
        let open = ReviewClient::new(self.channel(lender))
            .list_disputes(request)
            .await?;
        let open = open.into_inner().disputes;
        let key = |it: &v1::OpenDispute| (it.disputed.clone(), time(it.since));

        if opens_dispute && !open.is_empty() {
            self.cluster.hire_clerks(lender);
            let request = v1::SetOwnerRequest {
                disputes: open.iter().map(|it| it.flag.clone()).collect(),
                owner: "clerk".to_owned(),
                reason: v1::HandoverReason::Workload.into(),
                ..Default::default()
            };
            self.casework(lender).set_owner(request).await?;
            self.assigned.extend(open.iter().map(key));
        }

        let listed = self
            .casework(lender)
            .list_owners(v1::ListOwnersRequest {})
            .await?;
        let got: BTreeSet<_> = listed
            .get_ref()
            .owners
            .iter()
            .map(|it| &it.disputed)
            .collect();
        let assigned = open.iter().filter(|it| self.assigned.contains(&key(it)));
        let expected: BTreeSet<_> = assigned.map(|it| &it.disputed).collect();
        let what = format!("the owned disputes at {lender:?}");
        self.compare(Check::Casework, what, &got, &expected);
        Ok(())
    }
}
