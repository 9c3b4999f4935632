//! Maps each request type to its gRPC method.

use interlock_wire::v1;
use interlock_wire::v1::access_client::AccessClient;
use interlock_wire::v1::activities_client::ActivitiesClient;
use interlock_wire::v1::approvals_client::ApprovalsClient;
use interlock_wire::v1::backup_client::BackupClient;
use interlock_wire::v1::casework_client::CaseworkClient;
use interlock_wire::v1::cluster_client::ClusterClient;
use interlock_wire::v1::customers_client::CustomersClient;
use interlock_wire::v1::governance_client::GovernanceClient;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::operator_client::OperatorClient;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::proof_client::ProofClient;
use interlock_wire::v1::reports_client::ReportsClient;
use interlock_wire::v1::review_client::ReviewClient;
use interlock_wire::v1::stepping_client::SteppingClient;
use tonic::{Response, Status, Streaming};

use crate::failover::is_locally_degraded;
use crate::token::Channel;

/// The largest answer, in bytes. A subject's whole history comes as one.
const MAX_ANSWER_BYTES: usize = 64 * 1024 * 1024;

/// A request that [`Client::call`](crate::Client::call) can send.
pub trait Rpc: Clone + Send + Sync {
    /// The method's response.
    type Response: Send;

    /// Whether the client repeats the call after a transient failure.
    const RETRIED: bool = true;

    /// Whether the call is cheap and safe enough to run on several nodes at once.
    #[doc(hidden)]
    const HEDGED: bool = false;

    /// Whether another node might give a better response.
    #[doc(hidden)]
    fn is_degraded(_response: &Self::Response) -> bool {
        false
    }

    /// Whether this is a write whose idempotency key is empty.
    #[doc(hidden)]
    fn lacks_key(&self) -> bool {
        false
    }

    /// Whether the request names its people in a way that older nodes do not know.
    #[doc(hidden)]
    fn names_borrower(&self) -> bool {
        false
    }

    #[doc(hidden)]
    fn send(
        self,
        channel: Channel,
    ) -> impl Future<Output = Result<Response<Self::Response>, Status>> + Send;
}

macro_rules! rpcs {
    ($($client:ident.$method:ident($request:ident) -> $response:ty $(, retried = $retried:literal)?
        $(, key = $key:ident)? $(, hedged = $freshness:ident)? $(=> $names:expr)?;)+) => {$(
        impl Rpc for v1::$request {
            type Response = $response;
            $(const RETRIED: bool = $retried;)?

            $(const HEDGED: bool = true;

            fn is_degraded(response: &Self::Response) -> bool {
                is_locally_degraded(response.$freshness.as_ref().and_then(|it| it.readiness.as_ref()))
            })?

            $(fn lacks_key(&self) -> bool {
                self.$key.is_empty()
            })?

            $(fn names_borrower(&self) -> bool {
                let names: fn(&Self) -> bool = $names;
                names(self)
            })?

            async fn send(self, channel: Channel) -> Result<Response<$response>, Status> {
                let mut client = $client::new(channel).max_decoding_message_size(MAX_ANSWER_BYTES);
                client.$method(self).await
            }
        }
    )+};
}

rpcs! {
    // A second token of the same name would be refused, and the first one lost.
    AccessClient.create_token(CreateTokenRequest) -> v1::CreateTokenResponse, retried = false;
    AccessClient.list_tokens(ListTokensRequest) -> v1::ListTokensResponse;
    AccessClient.revoke_token(RevokeTokenRequest) -> v1::RevokeTokenResponse;
    ActivitiesClient.check_application(CheckApplicationRequest) -> v1::CheckApplicationResponse, hedged = freshness
        => |it| it.applicant.as_ref().is_some_and(is_customer);
    ActivitiesClient.record_activity(RecordActivityRequest) -> v1::PublishResponse, key = idempotency_key
        => |it| it.activities.iter().all(|item| item.borrower.is_some());
    ActivitiesClient.close_activity(CloseActivityRequest) -> v1::CloseActivityResponse, key = idempotency_key
        => |it| it.activities.iter().all(|item| item.borrower.is_some());
    ActivitiesClient.dispute_activity(DisputeActivityRequest) -> v1::DisputeActivityResponse, key = idempotency_key
        => |it| it.borrower.is_some();
    ActivitiesClient.preview_activity(PreviewActivityRequest) -> v1::PreviewActivityResponse;
    ActivitiesClient.list_activity(ListActivityRequest) -> v1::ListActivityResponse;
    ApprovalsClient.list_approvals(ListApprovalsRequest) -> v1::ListApprovalsResponse;
    ApprovalsClient.approve(ApproveRequest) -> v1::ActResponse, key = idempotency_key;
    ApprovalsClient.reject(RejectRequest) -> v1::ActResponse, key = idempotency_key;
    // Each attempt makes the node read its whole store.
    BackupClient.make_backup(MakeBackupRequest) -> Streaming<v1::MakeBackupResponse>, retried = false;
    CaseworkClient.get_caller(GetCallerRequest) -> v1::GetCallerResponse;
    CaseworkClient.get_overview(GetOverviewRequest) -> v1::GetOverviewResponse;
    CaseworkClient.find_borrower(FindBorrowerRequest) -> v1::FindBorrowerResponse;
    CaseworkClient.get_case(GetCaseRequest) -> v1::GetCaseResponse;
    CaseworkClient.preview_action(PreviewActionRequest) -> v1::PreviewActionResponse;
    CaseworkClient.mark_remedied(MarkRemediedRequest) -> v1::MarkRemediedResponse, retried = false;
    CaseworkClient.list_members(ListMembersRequest) -> v1::ListMembersResponse;
    ClusterClient.get_cluster_status(GetClusterStatusRequest) -> v1::ClusterStatus;
    // A second attempt would make the new leader hand over too.
    ClusterClient.step_down(StepDownRequest) -> v1::ClusterStatus, retried = false;
    CustomersClient.add_customers(AddCustomersRequest) -> v1::AddCustomersResponse;
    CustomersClient.remove_customers(RemoveCustomersRequest) -> v1::RemoveCustomersResponse;
    CustomersClient.list_customers(ListCustomersRequest) -> v1::ListCustomersResponse;
    CustomersClient.preview_customers(PreviewCustomersRequest) -> v1::PreviewCustomersResponse;
    GovernanceClient.apply_charter(ApplyCharterRequest) -> v1::ApplyCharterResponse;
    GovernanceClient.list_charters(ListChartersRequest) -> Streaming<v1::SignedCharter>;
    GovernanceClient.release(ReleaseRequest) -> v1::PublishResponse, key = idempotency_key;
    GovernanceClient.list_held(ListHeldRequest) -> v1::ListHeldResponse;
    GovernanceClient.erase(EraseRequest) -> v1::PublishResponse, key = idempotency_key;
    GovernanceClient.list_forks(ListForksRequest) -> v1::ListForksResponse;
    GovernanceClient.list_voided_records(ListVoidedRecordsRequest) -> v1::ListVoidedRecordsResponse;
    GovernanceClient.preview_policy(PreviewPolicyRequest) -> Streaming<v1::PreviewPolicyResponse>;
    LoansClient.report_loans(ReportLoansRequest) -> v1::ReportLoansResponse;
    LoansClient.get_loans(GetLoansRequest) -> v1::GetLoansResponse;
    OperatorClient.get_status(GetStatusRequest) -> v1::GetStatusResponse;
    OperatorClient.list_peers(ListPeersRequest) -> v1::ListPeersResponse;
    OperatorClient.watch_journal(WatchJournalRequest) -> Streaming<v1::WatchJournalResponse>;
    OperatorClient.list_flag_times(ListFlagTimesRequest) -> Streaming<v1::ListFlagTimesResponse>;
    OperatorClient.acknowledge_loss(AcknowledgeLossRequest) -> v1::AcknowledgeLossResponse;
    OperatorClient.confirm_clock(ConfirmClockRequest) -> v1::ConfirmClockResponse;
    PlatformClient.raise_flags(RaiseFlagsRequest) -> v1::PublishResponse, key = idempotency_key;
    PlatformClient.withdraw(WithdrawRequest) -> v1::PublishResponse, key = idempotency_key;
    PlatformClient.recall(RecallRequest) -> v1::PublishResponse, key = idempotency_key;
    PlatformClient.open_dispute(OpenDisputeRequest) -> v1::PublishResponse, key = idempotency_key;
    PlatformClient.resolve_dispute(ResolveDisputeRequest) -> v1::PublishResponse, key = idempotency_key;
    PlatformClient.protect(ProtectRequest) -> v1::PublishResponse, key = idempotency_key;
    PlatformClient.raise_cure(RaiseCureRequest) -> v1::PublishResponse, key = idempotency_key
        => |it| it.borrower.is_some();
    PlatformClient.report_receipt(ReportReceiptRequest) -> v1::PublishResponse, key = idempotency_key;
    PlatformClient.lookup(LookupRequest) -> v1::LookupResponse, hedged = freshness
        => |it| it.subjects.is_empty() && it.applicants.iter().all(is_customer);
    PlatformClient.explain(ExplainRequest) -> v1::ExplainResponse, hedged = freshness
        => |it| it.borrower.is_some();
    PlatformClient.get_notice(GetNoticeRequest) -> v1::GetNoticeResponse
        => |it| it.borrower.is_some();
    PlatformClient.list_flags(ListFlagsRequest) -> v1::ListFlagsResponse;
    PlatformClient.get_flags(GetFlagsRequest) -> v1::GetFlagsResponse
        => |it| it.borrower.is_some() && it.statements.is_empty();
    PlatformClient.watch_decisions(WatchDecisionsRequest) -> Streaming<v1::WatchDecisionsResponse>;
    ProofClient.export_decision(ExportDecisionRequest) -> Streaming<v1::ExportDecisionResponse>
        => |it| it.borrower.is_some();
    ProofClient.replay_log(ReplayLogRequest) -> v1::ReplayLogResponse;
    ReportsClient.export_decisions(ExportDecisionsRequest) -> Streaming<v1::ExportResponse>;
    ReportsClient.export_flags(ExportFlagsRequest) -> Streaming<v1::ExportResponse>;
    ReportsClient.export_audit(ExportAuditRequest) -> Streaming<v1::ExportResponse>;
    ReportsClient.report_person(ReportPersonRequest) -> Streaming<v1::ReportPersonResponse>;
    ReportsClient.report_month(ReportMonthRequest) -> Streaming<v1::ReportMonthResponse>;
    ReviewClient.list_queue(ListQueueRequest) -> v1::ListQueueResponse;
    ReviewClient.confirm(ConfirmRequest) -> v1::ActResponse, key = idempotency_key
        => |it| it.borrower.is_some();
    ReviewClient.refuse(RefuseRequest) -> v1::ActResponse, key = idempotency_key
        => |it| it.borrower.is_some();
    ReviewClient.exempt(ExemptRequest) -> v1::ActResponse, key = idempotency_key
        => |it| it.borrower.is_some();
    ReviewClient.r#override(OverrideRequest) -> v1::ActResponse, key = idempotency_key
        => |it| it.borrower.is_some();
    ReviewClient.lift(LiftRequest) -> v1::ActResponse, key = idempotency_key
        => |it| it.borrower.is_some();
    ReviewClient.list_local(ListLocalRequest) -> v1::ListLocalResponse;
    ReviewClient.list_disputes(ListDisputesRequest) -> v1::ListDisputesResponse;
    ReviewClient.list_audit(ListAuditRequest) -> v1::ListAuditResponse;
    ReviewClient.answer_brake(AnswerBrakeRequest) -> v1::AnswerBrakeResponse, key = idempotency_key;
    ReviewClient.list_lookups(ListLookupsRequest) -> Streaming<v1::ListLookupsResponse>;
    SteppingClient.step(StepRequest) -> v1::StepResponse;
}

const fn is_customer(applicant: &v1::Applicant) -> bool {
    applicant.identifiers.is_empty() && !applicant.customer.is_empty()
}

/// `PreviewRecall` shares its request type with `Recall`.
#[derive(Debug, Clone)]
pub(crate) struct PreviewRecall(pub(crate) v1::RecallRequest);

impl Rpc for PreviewRecall {
    type Response = Streaming<v1::PreviewRecallResponse>;

    async fn send(self, channel: Channel) -> Result<Response<Self::Response>, Status> {
        let mut client = PlatformClient::new(channel).max_decoding_message_size(MAX_ANSWER_BYTES);
        client.preview_recall(self.0).await
    }
}

/// A request for `PreviewLoans`, which shares its message type with `ReportLoans`.
#[derive(Debug, Clone)]
pub struct PreviewLoans(pub v1::ReportLoansRequest);

impl Rpc for PreviewLoans {
    type Response = v1::ReportLoansResponse;

    async fn send(self, channel: Channel) -> Result<Response<Self::Response>, Status> {
        let mut client = LoansClient::new(channel).max_decoding_message_size(MAX_ANSWER_BYTES);
        client.preview_loans(self.0).await
    }
}
