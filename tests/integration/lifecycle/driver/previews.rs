//! Compares the preview of each action with what the action then does.

use interlock_wire::v1::casework_client::CaseworkClient;
use interlock_wire::v1::preview_action_request::Action;
use interlock_wire::v1::{self, ActKind};

use super::Driver;
use crate::lifecycle::cast::{Identifier, Lender, Person};
use crate::lifecycle::cluster::timestamp;
use crate::lifecycle::history::Op;
use crate::lifecycle::model::ACTION_LIFE;
use crate::lifecycle::violation::Check;

/// The decision that a lender's node expects for a person, given the records that it has of the others.
pub(super) struct Preview {
    lender: Lender,
    person: Person,
    expected: v1::SubjectDecision,
    other_heads: Vec<v1::FeedHead>,
}

impl Driver<'_> {
    /// Previews the current operation, if it is a manual action or a victim marker.
    pub(super) async fn preview_manual_action(&self) -> tonic::Result<Option<Preview>> {
        let (Op::Protect(at, who)
        | Op::Unprotect(at, who)
        | Op::Override(at, who, _)
        | Op::Exempt(at, who, _)
        | Op::LiftOverride(at, who)
        | Op::LiftExemption(at, who)) = self.op
        else {
            return Ok(None);
        };
        // As on the command line.
        let identifiers = if self.is_customer(at, who) {
            vec![self.document(at, who).message()]
        } else {
            who.documents(self.model.spelling(at)).map(Identifier::message).into()
        };
        let borrower = Some(v1::Borrower { identifiers, customer: String::new() });
        let until = Some(timestamp(self.model.now + ACTION_LIFE));
        let action = match self.op {
            Op::Override(.., to) => Action::Override(v1::OverrideRequest {
                borrower,
                measure: to.into(),
                until,
                ..Default::default()
            }),
            Op::Exempt(.., to) => Action::Exempt(v1::ExemptRequest {
                borrower,
                greatest: to.into(),
                until,
                ..Default::default()
            }),
            Op::LiftOverride(..) | Op::LiftExemption(..) => {
                let is_override = matches!(self.op, Op::LiftOverride(..));
                let kind = if is_override { ActKind::Override } else { ActKind::Exemption };
                Action::Lift(v1::LiftRequest { borrower, kind: kind.into(), ..Default::default() })
            }
            op => Action::Protect(v1::ProtectRequest {
                borrower,
                end: matches!(op, Op::Unprotect(..)),
                ..Default::default()
            }),
        };
        self.preview(at, who, action).await
    }

    pub(super) async fn preview(
        &self,
        lender: Lender,
        person: Person,
        action: Action,
    ) -> tonic::Result<Option<Preview>> {
        if self.cluster.target.is_released {
            return Ok(None);
        }
        let borrower = Some(self.borrower(lender, person));
        let request =
            v1::PreviewActionRequest { borrower, action: Some(action), ..Default::default() };
        let other_heads = self.other_heads(lender).await?;
        let response =
            CaseworkClient::new(self.cluster.channel(lender)).preview_action(request).await?;
        let expected = response.into_inner().after.unwrap_or_default();
        Ok(Some(Preview { lender, person, expected, other_heads }))
    }

    /// The last records that a lender's node has of the other lenders.
    async fn other_heads(&self, lender: Lender) -> tonic::Result<Vec<v1::FeedHead>> {
        let mut heads = self.cluster.status(lender).await?.frontier;
        heads.retain(|head| head.member != lender.name());
        Ok(heads)
    }

    pub(super) async fn check_preview(&self, preview: Option<Preview>) -> tonic::Result<()> {
        let Some(Preview { lender, person, expected, other_heads }) = preview else {
            return Ok(());
        };
        // While the clock stands still, records are dated microseconds ahead of it.
        let at = Some(prost_types::Timestamp { nanos: 1_000_000, ..timestamp(self.model.now) });
        let borrower = Some(self.borrower(lender, person));
        let request = v1::ExplainRequest { borrower, at, ..Default::default() };
        let got =
            self.platform(lender).explain(request).await?.into_inner().decision.unwrap_or_default();
        // The issuer repeats a dispute on the loan's other tags, and that record may already be here.
        if self.other_heads(lender).await? != other_heads {
            return Ok(());
        }
        let summary = |it: v1::SubjectDecision| {
            (it.apply(), it.verify_identity, it.own.map_or(0, |own| own.announced))
        };
        self.compare(Check::ActionPreview, "the decision", &summary(got), &summary(expected));
        Ok(())
    }
}
