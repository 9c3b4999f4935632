//! Two employees of a lender: a clerk who handles disputes, and a colleague who approves.

use interlock_record::hex;
use interlock_wire::v1;

use super::book::{id_number, loan_number};
use crate::importing::person;
use crate::support::approvals::owner;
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
        let client = owner(node)
            .with_token(&self.clerk)
            .expect("the token is valid");
        client.call(&request).await.expect("the notice is returned")
    }

    pub(super) async fn dispute_arrears(&self, node: &Node, who: usize) {
        let part = self
            .notice(node, who)
            .await
            .borrower
            .expect("the notice has its facts");
        self.act(
            node,
            &format!(
                "dispute open {} --ground REPAID",
                hex(&part.disputable_flags[0])
            ),
        );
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
        let request = v1::ListDisputesRequest {
            own_only: true,
            ..Default::default()
        };
        let open = owner(node)
            .call(&request)
            .await
            .expect("the list is returned")
            .disputes;
        let dispute = open.iter().find(|it| it.case_ref == loan_number(who));
        let id = hex(&dispute.expect("the loan is disputed").flag);
        self.act(
            node,
            &format!("dispute resolve {id} --outcome {outcome} --yes"),
        );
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
