//! The service for staff tools such as the console. Every call reads a bounded part of the store:
//! figures over time come from in-memory summaries that follow the store.

mod assign;
mod audit_index;
mod case;
mod colleagues;
mod disputed_loans;
mod endings;
mod follower;
mod loan_activity;
mod members;
mod overview;
mod own_requests;
mod owners;
mod preview_action;
mod records;
mod restricted;
mod untold;
mod views;

use std::sync::Arc;

use interlock_node::access::{Caller, TokenStore};
use interlock_node::storage::lookup_log::RequiredField;
use interlock_wire::v1;
use interlock_wire::v1::casework_server::Casework;
use tonic::{Request as Call, Response};

use self::audit_index::AuditIndex;
use self::endings::Endings;
use self::follower::Follower;
use self::members::MemberTally;
use self::untold::Untold;
use self::views::RecentViews;
pub(super) use self::views::View;
use crate::reports::audit_page;
use crate::requests::person;
use crate::{Reply, WriteContext, deref_to_read_context};

/// The summaries behind the service. Each stays empty until a call needs it.
#[derive(Default)]
pub(crate) struct Summaries {
    audit: Follower<AuditIndex>,
    endings: Follower<Endings>,
    members: Follower<MemberTally>,
    untold: Follower<Untold>,
    pub(super) views: RecentViews,
    /// Held from checking an item's mark or owner until the new one is on disk.
    marking: tokio::sync::Mutex<()>,
}

/// The `Casework` service.
#[derive(Clone)]
pub(crate) struct CaseworkService {
    pub write: WriteContext,
    /// In-memory summaries of the journal and the audit log.
    pub summaries: Arc<Summaries>,
    /// Whether this member's flags need the reference of a notice to the borrower.
    pub needs_notice: bool,
    pub tokens: Arc<TokenStore>,
}

deref_to_read_context!(CaseworkService);

#[tonic::async_trait]
impl Casework for CaseworkService {
    async fn get_caller(&self, _: Call<v1::GetCallerRequest>) -> Reply<v1::GetCallerResponse> {
        let caller = Caller::require()?;
        let charters = self.charters.now();
        let members = charters.newest().members.iter();
        Ok(Response::new(v1::GetCallerResponse {
            token: caller.token().map(|token| token.shown.clone()),
            source: Some(self.report_source()),
            member_names: members
                .map(|(id, it)| (id.to_string(), it.name.clone()))
                .collect(),
            four_eyes: self.settings.four_eyes,
            strict_four_eyes: self.settings.four_eyes,
            uses_counter: self.uses_counter(),
            consent_required: self.lookup_log.required().contains(&RequiredField::Consent),
            country: self.country.to_string(),
            lookups_logged: true,
        }))
    }

    async fn get_overview(
        &self,
        _: Call<v1::GetOverviewRequest>,
    ) -> Reply<v1::GetOverviewResponse> {
        self.overview().await.map(Response::new)
    }

    async fn list_own_requests(
        &self,
        _: Call<v1::ListOwnRequestsRequest>,
    ) -> Reply<v1::ListOwnRequestsResponse> {
        self.own_requests().await.map(Response::new)
    }

    async fn find_borrower(
        &self,
        call: Call<v1::FindBorrowerRequest>,
    ) -> Reply<v1::FindBorrowerResponse> {
        self.find_reference(call.into_inner().reference.into())
            .await
            .map(Response::new)
    }

    async fn find_records(
        &self,
        call: Call<v1::FindRecordsRequest>,
    ) -> Reply<v1::FindRecordsResponse> {
        Box::pin(self.full_ids(call.into_inner()))
            .await
            .map(Response::new)
    }

    async fn list_loan_activity(
        &self,
        call: Call<v1::ListLoanActivityRequest>,
    ) -> Reply<v1::ListLoanActivityResponse> {
        Box::pin(self.loan_activity(call.into_inner().loan))
            .await
            .map(Response::new)
    }

    async fn get_case(&self, call: Call<v1::GetCaseRequest>) -> Reply<v1::GetCaseResponse> {
        Box::pin(self.case(call.into_inner()))
            .await
            .map(Response::new)
    }

    async fn preview_action(
        &self,
        call: Call<v1::PreviewActionRequest>,
    ) -> Reply<v1::PreviewActionResponse> {
        self.action_preview(call).await
    }

    async fn mark_remedied(
        &self,
        call: Call<v1::MarkRemediedRequest>,
    ) -> Reply<v1::MarkRemediedResponse> {
        self.record_remedy(call.get_ref(), person::origin(&call, self.country)?)
            .await?;
        Ok(Response::new(v1::MarkRemediedResponse {}))
    }

    async fn list_members(
        &self,
        _: Call<v1::ListMembersRequest>,
    ) -> Reply<v1::ListMembersResponse> {
        self.member_records().await.map(Response::new)
    }

    async fn search_audit(
        &self,
        call: Call<v1::SearchAuditRequest>,
    ) -> Reply<v1::SearchAuditResponse> {
        let found = audit_page(self, call.into_inner()).await?;
        let acts = self
            .summaries
            .audit
            .read(self)
            .await?
            .0
            .acts
            .iter()
            .cloned()
            .collect();
        Ok(Response::new(v1::SearchAuditResponse { acts, ..found }))
    }

    async fn list_restricted(
        &self,
        call: Call<v1::ListRestrictedRequest>,
    ) -> Reply<v1::ListRestrictedResponse> {
        self.restricted_customers(call.into_inner())
            .await
            .map(Response::new)
    }

    async fn list_untold(&self, _: Call<v1::ListUntoldRequest>) -> Reply<v1::ListUntoldResponse> {
        self.untold_results().await.map(Response::new)
    }

    async fn mark_told(&self, call: Call<v1::MarkToldRequest>) -> Reply<v1::MarkToldResponse> {
        self.record_told(call.get_ref(), person::origin(&call, self.country)?)
            .await?;
        Ok(Response::new(v1::MarkToldResponse {}))
    }

    async fn list_owners(&self, _: Call<v1::ListOwnersRequest>) -> Reply<v1::ListOwnersResponse> {
        self.item_owners().await.map(Response::new)
    }

    async fn set_owner(&self, call: Call<v1::SetOwnerRequest>) -> Reply<v1::SetOwnerResponse> {
        let (origin, request) = self.accept(call)?;
        Box::pin(self.assign(request, origin)).await?;
        Ok(Response::new(v1::SetOwnerResponse {}))
    }

    async fn list_disputed_loans(
        &self,
        _: Call<v1::ListDisputedLoansRequest>,
    ) -> Reply<v1::ListDisputedLoansResponse> {
        self.loans_to_decide().await.map(Response::new)
    }
}
