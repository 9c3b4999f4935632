//! For each kind of write: its call, its preview, and what the two must agree on.

use std::fmt::Debug;

use interlock_client::view::OutcomeView;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::approvals_client::ApprovalsClient;
use interlock_wire::v1::casework_client::CaseworkClient;
use interlock_wire::v1::customers_client::CustomersClient;
use interlock_wire::v1::governance_client::GovernanceClient;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::preview_action_request::Action;
use interlock_wire::v1::review_client::ReviewClient;
use interlock_wire::v1::{self, ActivityState, StatementEffect};
use serde_json::{Value, json};

use super::writes::Channel;

/// The result of a write or a preview, without the ids and times that the write assigns.
#[derive(Debug, PartialEq)]
pub(super) struct Outcome {
    pub(super) items: Vec<Value>,
    pub(super) effect: Option<v1::EffectSummary>,
}

pub(super) trait Write: Clone + Debug {
    type Response;

    /// The idempotency key; empty if there is none.
    #[expect(
        clippy::unnecessary_literal_bound,
        reason = "implementations borrow the key"
    )]
    fn key(&self) -> &str {
        ""
    }

    async fn send(self, channel: Channel) -> tonic::Result<Self::Response>;
}

pub(super) trait Previewed: Write {
    async fn preview(self, channel: Channel) -> tonic::Result<Outcome>;

    fn outcome(response: &Self::Response) -> Outcome;
}

impl Outcome {
    pub(super) fn new(
        items: impl IntoIterator<Item = Value>,
        effect: Option<v1::EffectSummary>,
    ) -> Self {
        Self {
            items: items.into_iter().collect(),
            effect,
        }
    }

    /// From the outcomes of statements, as commands print them.
    pub(super) fn of_printed(outcomes: &Value) -> Self {
        let mut items = outcomes.as_array().expect("outcomes are a list").clone();
        for item in &mut items {
            for field in ["stands", "in_force_at", "room_at"] {
                item[field] = json!(!item[field].is_null());
            }
        }
        Self::new(items, None)
    }

    fn of_statements(
        outcomes: Vec<v1::StatementOutcome>,
        effect: Option<v1::EffectSummary>,
    ) -> Self {
        let views: Vec<_> = outcomes.into_iter().map(OutcomeView::from).collect();
        Self {
            effect,
            ..Self::of_printed(&json!(views))
        }
    }
}

pub(super) async fn preview_action(channel: Channel, action: Action) -> tonic::Result<Outcome> {
    let request = v1::PreviewActionRequest {
        action: Some(action),
        ..Default::default()
    };
    let preview = CaseworkClient::new(channel)
        .preview_action(request)
        .await?
        .into_inner();
    Ok(Outcome::of_statements(preview.outcomes, preview.effect))
}

macro_rules! writes {
    ($($client:ident.$method:ident($request:ident $(, $key:ident)?) -> $response:ident;)+) => {$(
        impl Write for v1::$request {
            type Response = v1::$response;

            $(fn key(&self) -> &str {
                &self.$key
            })?

            async fn send(self, channel: Channel) -> tonic::Result<Self::Response> {
                Ok($client::new(channel).$method(self).await?.into_inner())
            }
        }
    )+};
}

writes! {
    ActivitiesClient.close_activity(CloseActivityRequest, idempotency_key) -> CloseActivityResponse;
    ActivitiesClient.dispute_activity(DisputeActivityRequest) -> DisputeActivityResponse;
    ActivitiesClient.record_activity(RecordActivityRequest) -> PublishResponse;
    ApprovalsClient.approve(ApproveRequest) -> ActResponse;
    CustomersClient.add_customers(AddCustomersRequest) -> AddCustomersResponse;
    CustomersClient.remove_customers(RemoveCustomersRequest) -> RemoveCustomersResponse;
    GovernanceClient.erase(EraseRequest) -> PublishResponse;
    GovernanceClient.release(ReleaseRequest) -> PublishResponse;
    LoansClient.report_loans(ReportLoansRequest) -> ReportLoansResponse;
    PlatformClient.open_dispute(OpenDisputeRequest) -> PublishResponse;
    PlatformClient.raise_cure(RaiseCureRequest, idempotency_key) -> PublishResponse;
    PlatformClient.raise_flags(RaiseFlagsRequest, idempotency_key) -> PublishResponse;
    PlatformClient.recall(RecallRequest) -> PublishResponse;
    PlatformClient.resolve_dispute(ResolveDisputeRequest) -> PublishResponse;
    PlatformClient.withdraw(WithdrawRequest) -> PublishResponse;
    ReviewClient.r#override(OverrideRequest) -> ActResponse;
}

/// Actions that return the outcomes of their statements.
macro_rules! statements {
    ($($action:ident($request:ident)),+) => {$(
        impl Previewed for v1::$request {
            async fn preview(self, channel: Channel) -> tonic::Result<Outcome> {
                preview_action(channel, Action::$action(self)).await
            }

            fn outcome(response: &Self::Response) -> Outcome {
                Outcome::of_statements(response.outcomes.clone(), response.effect.clone())
            }
        }
    )+};
}

statements!(
    OpenDispute(OpenDisputeRequest),
    RaiseCure(RaiseCureRequest),
    RaiseFlags(RaiseFlagsRequest),
    ResolveDispute(ResolveDisputeRequest),
    Withdraw(WithdrawRequest)
);

/// Actions that must always return an effect.
macro_rules! manual_actions {
    ($($action:ident($request:ident)),+) => {$(
        impl Previewed for v1::$request {
            async fn preview(self, channel: Channel) -> tonic::Result<Outcome> {
                Ok(Outcome::new([], preview_action(channel, Action::$action(self)).await?.effect))
            }

            fn outcome(response: &Self::Response) -> Outcome {
                Outcome::new([], Some(response.effect.clone().unwrap_or_default()))
            }
        }
    )+};
}

manual_actions!(Approve(ApproveRequest), Override(OverrideRequest));

/// Statements whose preview has a field of its own.
macro_rules! other_statements {
    ($($field:ident($request:ident)),+) => {$(
        impl Previewed for v1::$request {
            async fn preview(self, channel: Channel) -> tonic::Result<Outcome> {
                let request = v1::PreviewActionRequest { $field: Some(self), ..Default::default() };
                let preview = CaseworkClient::new(channel).preview_action(request).await?.into_inner();
                Ok(Outcome::of_statements(preview.outcomes, preview.effect))
            }

            fn outcome(response: &Self::Response) -> Outcome {
                Outcome::of_statements(response.outcomes.clone(), response.effect.clone())
            }
        }
    )+};
}

other_statements!(
    erase(EraseRequest),
    recall(RecallRequest),
    release(ReleaseRequest)
);

impl Previewed for v1::ReportLoansRequest {
    async fn preview(self, channel: Channel) -> tonic::Result<Outcome> {
        Ok(Self::outcome(
            LoansClient::new(channel)
                .preview_loans(self)
                .await?
                .get_ref(),
        ))
    }

    fn outcome(response: &Self::Response) -> Outcome {
        let mut outcomes = response.outcomes.clone();
        for outcome in &mut outcomes {
            outcome
                .statements
                .iter_mut()
                .for_each(|it| it.statement.clear());
            // Only a real write can name its held record.
            if let Some(held) = &mut outcome.why_diagnostic
                && held.code() == v1::DiagnosticCode::OverQuotaHeld
            {
                held.args.remove("sequence");
                outcome.why.clear();
            }
        }
        Outcome::new(
            outcomes.iter().map(|it| json!(format!("{it:?}"))),
            response.effect.clone(),
        )
    }
}

impl Previewed for v1::AddCustomersRequest {
    async fn preview(self, channel: Channel) -> tonic::Result<Outcome> {
        let Self {
            customers: add,
            correction,
            ..
        } = self;
        let request = v1::PreviewCustomersRequest {
            add,
            correction,
            ..Default::default()
        };
        let preview = CustomersClient::new(channel)
            .preview_customers(request)
            .await?
            .into_inner();
        Ok(Outcome {
            effect: preview.effect,
            ..Self::outcome(&preview.add.unwrap_or_default())
        })
    }

    fn outcome(response: &Self::Response) -> Outcome {
        Outcome::new([json!(format!("{response:?}"))], None)
    }
}

impl Previewed for v1::RemoveCustomersRequest {
    async fn preview(self, channel: Channel) -> tonic::Result<Outcome> {
        let request = v1::PreviewCustomersRequest {
            remove: self.references,
            ..Default::default()
        };
        let preview = CustomersClient::new(channel)
            .preview_customers(request)
            .await?
            .into_inner();
        Ok(Outcome::new([], preview.effect))
    }

    fn outcome(_: &Self::Response) -> Outcome {
        Outcome::new([], None)
    }
}

impl Previewed for v1::RecordActivityRequest {
    async fn preview(self, channel: Channel) -> tonic::Result<Outcome> {
        let request = v1::PreviewActivityRequest {
            record: self.activities,
            ..Default::default()
        };
        let preview = ActivitiesClient::new(channel)
            .preview_activity(request)
            .await?
            .into_inner();
        let items = preview.previews.iter().map(|it| {
            let is_known = matches!(it.state(), ActivityState::Open | ActivityState::Ended);
            json!({ "known": is_known, "before": it.before, "after": it.after })
        });
        Ok(Outcome::new(items, preview.effect))
    }

    fn outcome(response: &Self::Response) -> Outcome {
        let items = response.outcomes.iter().map(|it| {
            let is_known = it.effect() == StatementEffect::NoEffect;
            json!({ "known": is_known, "before": it.before, "after": it.after })
        });
        Outcome::new(items, response.effect.clone())
    }
}

impl Previewed for v1::CloseActivityRequest {
    async fn preview(self, channel: Channel) -> tonic::Result<Outcome> {
        let is_error = self.cause() == v1::WithdrawCause::Error;
        let causes = vec![self.cause; self.activities.len()];
        let request = v1::PreviewActivityRequest {
            close: self.activities,
            causes,
            ..Default::default()
        };
        let preview = ActivitiesClient::new(channel)
            .preview_activity(request)
            .await?
            .into_inner();
        let closes =
            |it: &v1::ActivityPreview| it.state() == ActivityState::Open || is_error && it.history;
        let unknown = preview
            .previews
            .iter()
            .enumerate()
            .filter(|(_, it)| !closes(it));
        let unknown: Vec<_> = unknown.map(|(index, _)| index).collect();
        Ok(Outcome::new(
            [json!({ "unknown": unknown })],
            preview.effect,
        ))
    }

    fn outcome(response: &Self::Response) -> Outcome {
        Outcome::new([json!({ "unknown": response.unknown })], None)
    }
}

impl Previewed for v1::DisputeActivityRequest {
    async fn preview(self, channel: Channel) -> tonic::Result<Outcome> {
        let preview = preview_action(channel, Action::DisputeActivity(self)).await?;
        let written = preview
            .items
            .iter()
            .filter(|it| it["effect"] != "NO_EFFECT");
        Ok(Outcome::new(
            written.map(|_| json!("disputed")),
            preview.effect,
        ))
    }

    fn outcome(response: &Self::Response) -> Outcome {
        Outcome::new((0..response.disputed).map(|_| json!("disputed")), None)
    }
}
