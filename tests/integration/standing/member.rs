//! The calls that the test makes at a member's node.

use std::collections::BTreeMap;

use interlock_client::Client;
use interlock_wire::v1::loans_client::LoansClient;
use interlock_wire::v1::{self, ActivityKind};
use tonic::Request;
use tonic::transport::Channel;

use super::messages;
use super::table::{Caller, End, Ground};
use crate::support::approvals::owner;
use crate::support::calls::{check_request, lookup_request};
use crate::support::node::Node;
use crate::support::tokens::{create, with_token};

pub(super) struct Member {
    socket: Client,
    loans: LoansClient<Channel>,
    backend_token: String,
    person_token: String,
}

impl Member {
    pub(super) async fn connect(node: &Node) -> Self {
        let roles = "lookup,flag";
        Self {
            socket: owner(node).with_timeout(crate::DEADLINE),
            loans: LoansClient::new(node.channel().await.expect("the node listens")),
            backend_token: create(node, "loans", &["--backend", "--role", roles]),
            person_token: create(node, "li", &["--person", "li", "--role", roles]),
        }
    }

    /// Returns the preview and the outcome of each report.
    pub(super) async fn report(
        &self,
        caller: Caller,
        request: v1::ReportLoansRequest,
    ) -> Vec<[v1::LoanOutcome; 2]> {
        let call = || match caller {
            Caller::Backend => with_token(request.clone(), &self.backend_token),
            Caller::Person => with_token(request.clone(), &self.person_token),
            Caller::Socket => Request::new(request.clone()),
        };
        let mut client = self.loans.clone();
        let previews = client.preview_loans(call()).await;
        let previews = previews.expect("the preview is answered").into_inner();
        let written = client.report_loans(call()).await;
        let written = written.expect("the reports are answered").into_inner();

        let pairs = previews.outcomes.into_iter().zip(written.outcomes);
        pairs.map(Into::into).collect()
    }

    pub(super) async fn loans(&self, borrowers: &[usize]) -> Vec<v1::Loan> {
        let request = v1::GetLoansRequest {
            loans: borrowers.iter().copied().map(messages::number).collect(),
        };
        let answer = self.socket.call(&request).await;
        answer.expect("the loans are returned").loans
    }

    pub(super) async fn listed(&self) -> BTreeMap<String, v1::LoanStanding> {
        listed(&self.socket).await
    }

    pub(super) async fn dispute_flag(&self, flag: Vec<u8>, ground: Ground) -> Result<(), String> {
        let request = v1::OpenDisputeRequest {
            flag,
            ground: messages::ground(ground).into(),
            ..Default::default()
        };
        match self.socket.call(&request).await {
            Ok(answer) if !answer.outcomes[0].not_opened => Ok(()),
            other => Err(format!("the dispute is not opened: {other:?}")),
        }
    }

    pub(super) async fn dispute_activity(&self, who: usize, ground: Ground) -> Result<(), String> {
        let request = v1::DisputeActivityRequest {
            subject: Some(messages::document(who)),
            kind: ActivityKind::Granted.into(),
            ground: messages::ground(ground).into(),
            ..Default::default()
        };
        match self.socket.call(&request).await {
            Ok(answer) if answer.disputed == 1 => Ok(()),
            other => Err(format!("the dispute is not opened: {other:?}")),
        }
    }

    pub(super) async fn disputes(&self) -> Vec<v1::OpenDispute> {
        let request = v1::ListDisputesRequest {
            own_only: true,
            limit: 1_000,
            ..Default::default()
        };
        let answer = self.socket.call(&request).await;
        answer.expect("the disputes are returned").disputes
    }

    pub(super) async fn answer(&self, dispute: &v1::OpenDispute, end: End) -> Result<(), String> {
        let request = v1::ResolveDisputeRequest {
            flag: dispute.flag.clone(),
            outcome: messages::answer(end).into(),
            ..Default::default()
        };
        let answer = self.socket.call(&request).await;
        answer.map(drop).map_err(|error| error.to_string())
    }

    pub(super) async fn attributes(&self, borrowers: &[usize]) -> Vec<v1::Attributes> {
        let request = v1::LookupRequest {
            applicants: borrowers.iter().copied().map(messages::applicant).collect(),
            attributes: true,
            allow_unknown_activity: true,
            brief: true,
            ..lookup_request()
        };
        let answer = self.socket.call(&request).await.expect("it is answered");
        let applicants = answer.applicants.into_iter();
        applicants
            .map(|it| it.attributes.expect("they were requested"))
            .collect()
    }

    /// The borrower's running loans, according to an application check.
    pub(super) async fn running_loans(&self, who: usize) -> u32 {
        let request = v1::CheckApplicationRequest {
            applicant: Some(messages::applicant(who)),
            case_ref: format!("A-{who}"),
            ..check_request()
        };
        let answer = self.socket.call(&request).await.expect("it is answered");
        answer.counts.expect("the counter answered").loans
    }

    pub(super) async fn can_check_drawdown(&self, who: usize) -> bool {
        let request = v1::CheckDrawdownRequest {
            applicant: Some(messages::applicant(who)),
            loan: messages::number(who),
            purpose: "test".to_owned(),
            consent: "K-1".to_owned(),
            ..Default::default()
        };
        self.socket.call(&request).await.is_ok()
    }
}

/// The standing of each loan that is listed because of a dispute.
pub(crate) async fn listed(client: &Client) -> BTreeMap<String, v1::LoanStanding> {
    let request = v1::ExportStaleLoansRequest {
        with_disputed: true,
        ..Default::default()
    };
    let mut parts = client.stream(&request).await.expect("it starts");
    let mut listed = BTreeMap::new();
    while let Some(part) = parts.next().await.expect("the export goes on") {
        let loans = part.stale_loans.into_iter();
        listed.extend(loans.filter_map(|it| Some((it.loan, it.standing?))));
    }
    listed
}
