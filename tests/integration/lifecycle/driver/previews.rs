//! Compares the decision in an action's preview with the decision after the action.

use interlock_wire::v1;
use interlock_wire::v1::casework_client::CaseworkClient;
use interlock_wire::v1::preview_action_request::Action;

use super::Driver;
use crate::lifecycle::cast::{Lender, Person};
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::violation::Check;

/// The decision that a lender's node expects for a person, given the records that it has of the others.
pub(super) struct Preview {
    lender: Lender,
    person: Person,
    expected: v1::SubjectDecision,
    other_heads: Vec<v1::FeedHead>,
}

impl Driver<'_> {
    pub(super) async fn preview_decision(
        &self,
        lender: Lender,
        person: Person,
        action: Action,
    ) -> tonic::Result<Option<Preview>> {
        let borrower = Some(self.borrower(lender, person));
        let request = v1::PreviewActionRequest {
            borrower,
            action: Some(action),
            ..Default::default()
        };
        let other_heads = self.other_heads(lender).await?;
        let response = CaseworkClient::new(self.channel(lender))
            .preview_action(request)
            .await?;
        let expected = response.into_inner().after.unwrap_or_default();
        Ok(Some(Preview {
            lender,
            person,
            expected,
            other_heads,
        }))
    }

    pub(super) async fn check_decision(&self, preview: Option<Preview>) -> tonic::Result<()> {
        let Some(Preview {
            lender,
            person,
            expected,
            other_heads,
        }) = preview
        else {
            return Ok(());
        };
        // While the clock stands still, records are dated microseconds ahead of it.
        let at = Some(prost_types::Timestamp {
            nanos: 1_000_000,
            ..timestamp(self.model.now)
        });
        let borrower = Some(self.borrower(lender, person));
        let request = v1::ExplainRequest {
            borrower,
            at,
            ..Default::default()
        };
        let got = self
            .platform(lender)
            .explain(request)
            .await?
            .into_inner()
            .decision
            .unwrap_or_default();
        // The issuer repeats a dispute on the loan's other tags, and that record may already be here.
        if self.other_heads(lender).await? != other_heads {
            return Ok(());
        }
        let summary = |it: v1::SubjectDecision| {
            (
                it.apply(),
                it.verify_identity,
                it.own.map_or(0, |own| own.announced),
            )
        };
        self.compare(
            Check::Preview,
            "the decision",
            &summary(got),
            &summary(expected),
        );
        Ok(())
    }
}
