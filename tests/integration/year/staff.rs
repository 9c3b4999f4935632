//! Two employees of a lender: a clerk who handles disputes, and a colleague who approves.

use std::collections::BTreeMap;

use interlock_client::{Client, Error};
use interlock_record::hex;
use interlock_wire::v1::{self, DisputeGround};

use super::book::{id_number, loan_number};
use crate::importing::person;
use crate::loans::exposure::{export, request};
use crate::support::approvals::{approval, owner, pending};
use crate::support::governed::{CommandOutput, outcome};
use crate::support::node::{Node, program};
use crate::support::tokens::create;

/// The exit code of a write that waits for a second person.
const APPROVAL_PENDING: i32 = 9;

pub(super) struct Staff {
    clerk: String,
    approver: String,
}

impl Staff {
    pub(super) fn new(node: &Node) -> Self {
        let token = |name| {
            create(
                node,
                name,
                &["--person", name, "--role", "lookup,dispute,flag,review"],
            )
        };
        Self {
            clerk: token("li"),
            approver: token("wang"),
        }
    }

    pub(super) async fn notice(&self, node: &Node, who: usize) -> v1::GetNoticeResponse {
        let request = v1::GetNoticeRequest {
            subject: Some(id_number(who)),
            language: "en".to_owned(),
            ..Default::default()
        };
        let answer = client(node, &self.clerk).call(&request).await;
        answer.expect("the notice is returned")
    }

    /// The measure of each loan at risk, by its number.
    pub(super) async fn exposure(&self, node: &Node) -> BTreeMap<String, v1::Measure> {
        let (loans, _) = export(&client(node, &self.clerk), request()).await;
        loans
            .into_iter()
            .map(|(loan, it)| (loan, it.apply()))
            .collect()
    }

    pub(super) async fn dispute_arrears(&self, node: &Node, who: usize, ground: DisputeGround) {
        let part = self
            .notice(node, who)
            .await
            .borrower
            .expect("the notice has its facts");
        assert!(!part.disputable_flags.is_empty(), "{part:?}");
        let ground = ground.as_str_name().replace("DISPUTE_GROUND_", "");
        for flag in &part.disputable_flags {
            self.act(
                node,
                &format!("dispute open {} --ground {ground}", hex(flag)),
            );
        }
    }

    pub(super) fn disown_loans(&self, node: &Node, who: usize) {
        self.act(
            node,
            &format!(
                "activity dispute --id-number {} --ground NOT_MINE",
                person(who)
            ),
        );
    }

    pub(super) async fn resolve(&self, node: &Node, who: usize, outcome: &str) {
        let open = open_disputes(node).await;
        let dispute = open.iter().find(|it| it.case_ref == loan_number(who));
        let id = hex(&dispute.expect("the loan is disputed").flag);
        self.act(
            node,
            &format!("dispute resolve {id} --outcome {outcome} --yes"),
        );
    }

    /// Upholds the disputes of a loan and of its drawdowns, and returns how many there were.
    pub(super) async fn uphold_all(&self, node: &Node, who: usize) -> usize {
        let number = loan_number(who);
        let drawdown = format!("{number}-");
        let mut open = open_disputes(node).await;
        open.retain(|it| it.case_ref == number || it.case_ref.starts_with(&drawdown));
        for dispute in &open {
            let request = v1::ResolveDisputeRequest {
                flag: dispute.flag.clone(),
                outcome: v1::Outcome::Upheld.into(),
                why: "forged signature".to_owned(),
                ..Default::default()
            };
            self.approve(node, client(node, &self.clerk).call(&request).await)
                .await;
        }
        open.len()
    }

    pub(super) async fn reinstate(&self, node: &Node, who: usize) {
        let request = v1::ReportLoansRequest {
            reinstate: Some(v1::LoanReinstatement {
                loan: loan_number(who),
                notice_ref: format!("reinstatement-{who}"),
            }),
            ..Default::default()
        };
        self.approve(node, client(node, &self.clerk).call(&request).await)
            .await;
    }

    /// Approves a call of the clerk, which must wait for that.
    async fn approve<T: std::fmt::Debug>(&self, node: &Node, answer: Result<T, Error>) {
        let request = approval(pending(answer));
        let approved = client(node, &self.approver).call(&request).await;
        approved.expect("the request is approved");
    }

    /// Runs a command as the clerk, and approves it if it waits.
    fn act(&self, node: &Node, line: &str) {
        let mut output = run_as(node, &self.clerk, line);
        if output.code == Some(APPROVAL_PENDING) {
            let next = output
                .stderr
                .split('`')
                .find_map(|it| it.strip_prefix("interlock "));
            output = run_as(
                node,
                &self.approver,
                next.expect("the message names a command"),
            );
        }
        output.success();
    }
}

fn client(node: &Node, token: &str) -> Client {
    let client = owner(node).with_timeout(crate::DEADLINE);
    client.with_token(token).expect("the token is valid")
}

async fn open_disputes(node: &Node) -> Vec<v1::OpenDispute> {
    let request = v1::ListDisputesRequest {
        own_only: true,
        ..Default::default()
    };
    let answer = owner(node).call(&request).await;
    answer.expect("the list is returned").disputes
}

fn run_as(node: &Node, token: &str, line: &str) -> CommandOutput {
    let mut command = program();
    command
        .env("INTERLOCK_TOKEN", token)
        .env("INTERLOCK_NODE", node.api());
    outcome(command.args(line.split(' ')).args([
        "-o",
        "json",
        "--by",
        "desk",
        "--why",
        "complaint",
    ]))
}
