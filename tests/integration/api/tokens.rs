//! Who may call the API of a node, over the network and at its socket.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::hex;
use interlock_wire::methods::{Effect, Method};
use interlock_wire::v1::{self, Measure, Severity};
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request, Status};

use crate::support::calls::{flag, raising, tag};
use crate::support::consortium::run;
use crate::support::governed::said;
use crate::support::hostile::reason;
use crate::support::node::program;
use crate::support::tokens::{create, guarded, with_token};

/// What the holder of each role may call.
const MAY: [(&str, &[&str]); 9] = [
    (
        "audit",
        &[
            "Reports/ReportResults",
            "Review/ListAudit",
            "Casework/SearchAudit",
            "Casework/FindBorrower",
            "Review/ListLookups",
            "Governance/ListCharters",
            "Governance/ListDrafts",
        ],
    ),
    ("protect", &["Platform/Protect"]),
    (
        "lookup",
        &[
            "Platform/Lookup",
            "Platform/StreamLookup",
            "Platform/Explain",
            "Platform/GetNotice",
            "Casework/FindBorrower",
            "Casework/GetCase",
        ],
    ),
    (
        "watch",
        &[
            "Platform/WatchDecisions",
            "Customers/AddCustomers",
            "Customers/RemoveCustomers",
            "Customers/ListCustomers",
            "Customers/PreviewCustomers",
        ],
    ),
    (
        "flag",
        &[
            "Platform/RaiseFlags",
            "Platform/Withdraw",
            "Platform/Recall",
            "Platform/PreviewRecall",
            "Platform/Protect",
            "Platform/RaiseCure",
            "Imports/NoteRefusedRows",
            "Platform/ReportReceipt",
            "Platform/ListFlags",
            "Platform/GetFlags",
            "Casework/FindRecords",
            "Casework/ListLoanActivity",
            "Reports/ExportStaleLoans",
            "Casework/ListDisputedLoans",
        ],
    ),
    (
        "dispute",
        &[
            "Platform/OpenDispute",
            "Platform/ResolveDispute",
            "Review/ListDisputes",
            "Casework/FindRecords",
            "Casework/GetOverview",
            "Casework/ListUntold",
            "Casework/MarkTold",
            "Casework/ListOwners",
            "Casework/SetOwner",
            "Casework/ListDisputedLoans",
        ],
    ),
    (
        "review",
        &[
            "Platform/Lookup",
            "Platform/StreamLookup",
            "Platform/Explain",
            "Platform/GetNotice",
            "Review/ListQueue",
            "Review/Confirm",
            "Review/Refuse",
            "Review/Exempt",
            "Review/Override",
            "Review/Lift",
            "Review/ListLocal",
            "Review/ListDisputes",
            "Review/ListAudit",
            "Review/AnswerBrake",
            "Review/ListLookups",
            "Casework/FindBorrower",
            "Casework/FindRecords",
            "Reports/ExportChecks",
            "Reports/ExportExposure",
            "Reports/ReportResults",
            "Casework/GetCase",
            "Casework/GetOverview",
            "Casework/MarkRemedied",
            "Casework/SearchAudit",
            "Casework/ListRestricted",
            "Casework/ListUntold",
            "Casework/MarkTold",
            "Casework/ListOwners",
            "Casework/SetOwner",
            "Casework/ListDisputedLoans",
            "Approvals/ListApprovals",
            "Approvals/Approve",
            "Approvals/Reject",
            "Governance/ListCharters",
            "Governance/ListDrafts",
            "Proof/ExportDecision",
            "Governance/ReviewCharter",
        ],
    ),
    (
        "govern",
        &[
            "Governance/ApplyCharter",
            "Governance/PublishDraft",
            "Governance/VoteForDraft",
            "Governance/WithdrawDraft",
            "Governance/ListCharters",
            "Governance/ListDrafts",
            "Governance/Release",
            "Governance/ListHeld",
            "Governance/Erase",
            "Casework/FindRecords",
            "Governance/ReviewCharter",
            "Casework/ListMembers",
            "Governance/ListForks",
            "Governance/ListVoidedRecords",
        ],
    ),
    (
        "operate",
        &[
            "Operator/GetStatus",
            "Operator/ListPeers",
            "Operator/WatchJournal",
            "Operator/ListFlagTimes",
            "Operator/GetReportingStatus",
            "Operator/AcknowledgeLoss",
            "Operator/ConfirmClock",
            "Activities/MoveActivity",
            "Cluster/GetClusterStatus",
            "Cluster/StepDown",
            "Governance/ListCharters",
            "Governance/ListDrafts",
            "Governance/ListHeld",
            "Governance/ListForks",
            "Governance/ListVoidedRecords",
            "Casework/ListMembers",
            "Backup/MakeBackup",
            "Proof/ReplayLog",
            "Stepping/Step",
        ],
    ),
];
/// What only the node's own system user may call.
const OWN: [&str; 4] = [
    "Access/CreateToken",
    "Access/MarkToken",
    "Access/ListTokens",
    "Access/RevokeToken",
];

/// Calls a method with an empty request, and says how it refuses; `Ok`: it does not, or for another reason.
async fn call(channel: &Channel, method: &str, token: Option<&str>) -> Result<(), Status> {
    let mut client = tonic::client::Grpc::new(channel.clone());
    client.ready().await.expect("it listens");
    let request = token.map_or(Request::new(()), |token| with_token((), token));
    let path = PathAndQuery::try_from(format!("/interlock.v1.{method}")).expect("a path");
    let codec = tonic_prost::ProstCodec::<(), ()>::default();
    let refused = match client.server_streaming(request, path, codec).await {
        Ok(answers) => answers.into_inner().message().await.err(),
        Err(status) => Some(status),
    };
    let is_refused = |status: &Status| {
        matches!(
            status.code(),
            Code::Unauthenticated | Code::PermissionDenied
        ) && matches!(
            reason(status).as_str(),
            "NO_TOKEN" | "BAD_TOKEN" | "MISSING_ROLE" | "OWNER_ONLY"
        )
    };
    refused.filter(is_refused).map_or(Ok(()), Err)
}

#[tokio::test]
async fn each_role_may_call_its_own_methods_only() {
    let (consortium, api) = guarded().await;
    let acme = &consortium.nodes[0];
    let channel = Endpoint::from_shared(api)
        .expect("an address")
        .connect()
        .await
        .expect("there");
    let all: BTreeSet<&str> = MAY
        .iter()
        .flat_map(|(_, methods)| *methods)
        .chain(&OWN)
        .copied()
        .collect();
    for (role, may) in MAY {
        let token = create(acme, role, &["--role", role]);
        for method in &all {
            let answer = call(&channel, method, Some(&token)).await;
            assert_eq!(
                answer.is_ok(),
                may.contains(method),
                "{role}: {method}: {answer:?}"
            );
        }
    }
    for method in &all {
        let is_own = OWN.contains(method);
        for (token, expected) in [(None, "NO_TOKEN"), (Some("ilk_1"), "BAD_TOKEN")] {
            let refused = call(&channel, method, token).await.expect_err(method);
            let expected = if is_own { "OWNER_ONLY" } else { expected };
            assert_eq!(reason(&refused), expected, "{method}");
        }
    }
    // The node's own system user needs none.
    let socket = acme.channel().await.expect("it answers");
    for method in OWN {
        call(&socket, method, None).await.expect(method);
    }
}

#[test]
fn an_auditor_only_reads_and_the_narrow_roles_are_subsets() {
    use v1::Role::{Audit, Flag, Protect, Review};
    for method in Method::ALL {
        let sets = method.spec().callers.role_sets();
        let roles: Vec<_> = sets.flatten().copied().collect();
        if roles.contains(&Audit) {
            assert!(
                method.spec().effect == Effect::Read && roles.contains(&Review),
                "{method:?}"
            );
        }
        assert!(
            !roles.contains(&Protect) || roles.contains(&Flag),
            "{method:?}"
        );
    }
}

#[tokio::test]
async fn a_clerk_cannot_end_a_protection() {
    let (consortium, _) = guarded().await;
    let acme = &consortium.nodes[0];
    let clerk = create(acme, "clerk", &["--role", "protect"]);
    let mut client =
        v1::platform_client::PlatformClient::new(acme.channel().await.expect("it answers"));
    let end = v1::ProtectRequest {
        end: true,
        ..Default::default()
    };
    let refused = client
        .protect(with_token(end, &clerk))
        .await
        .expect_err("it needs flag");
    assert_eq!(reason(&refused), "MISSING_ROLE");
}

#[tokio::test]
async fn a_revoked_token_ends_its_streams_and_a_new_start_knows_the_others() {
    let (mut consortium, api) = guarded().await;
    let token = create(
        &consortium.nodes[0],
        "bouncer",
        &["--role", "watch", "--streams", "1"],
    );
    let kept = create(&consortium.nodes[0], "kept", &["--role", "lookup,watch"]);
    let channel = async || {
        let endpoint = Endpoint::from_shared(api.clone()).expect("an address");
        endpoint.connect().await.expect("it listens")
    };
    let mut client = v1::platform_client::PlatformClient::new(channel().await);
    let asked = || with_token(v1::WatchDecisionsRequest::default(), &token);
    let mut watch = client
        .watch_decisions(asked())
        .await
        .expect("it may")
        .into_inner();
    watch
        .message()
        .await
        .expect("it is open")
        .expect("it has caught up");
    // A mark changes neither the count of open streams nor what a revocation does to them.
    run(&[
        "token",
        "mark",
        "bouncer",
        "--backend",
        "--node",
        &consortium.nodes[0].api(),
    ]);
    let second = client
        .watch_decisions(asked())
        .await
        .expect_err("one stream is open");
    assert_eq!(reason(&second), "TOO_MANY_STREAMS");
    run(&[
        "token",
        "revoke",
        "bouncer",
        "--node",
        &consortium.nodes[0].api(),
    ]);
    let ended = loop {
        match watch.message().await {
            Ok(message) => assert!(message.is_some(), "it says why it ends"),
            Err(status) => break status,
        }
    };
    assert_eq!(
        (ended.code(), reason(&ended).as_str()),
        (Code::Unauthenticated, "BAD_TOKEN")
    );

    let acme = &mut consortium.nodes[0];
    assert!(acme.terminate().await.success());
    acme.start();
    acme.answers().await;
    let channel = channel().await;
    call(&channel, "Platform/WatchDecisions", Some(&kept))
        .await
        .expect("it was kept");
    call(&channel, "Platform/WatchDecisions", Some(&token))
        .await
        .expect_err("it was revoked");
}

#[tokio::test]
async fn the_audit_log_names_the_token_and_a_reporter_learns_no_measure() {
    let (consortium, api) = guarded().await;
    let acme = &consortium.nodes[0];
    let reporter = create(acme, "collections", &["--role", "flag", "--rate", "1000"]);
    let reader = create(acme, "loans", &["--role", "flag,lookup"]);
    let channel = Endpoint::from_shared(api.clone())
        .expect("an address")
        .connect()
        .await;
    let mut client = v1::platform_client::PlatformClient::new(channel.expect("it listens"));
    let mut raised = BTreeMap::new();
    for (number, token) in [(1, &reporter), (2, &reader)] {
        let request = with_token(raising(flag(tag(number), Severity::High)), token);
        let answer = client
            .raise_flags(request)
            .await
            .expect("it may")
            .into_inner();
        raised.insert(number, answer);
    }
    assert_eq!(
        (raised[&1].outcomes[0].after(), raised[&1].measures_hidden),
        (Measure::None, true)
    );
    assert_ne!(raised[&2].outcomes[0].after(), Measure::None);

    // The program takes the token from its environment.
    let flag = hex(&raised[&1].statements[0]);
    let withdraw = |token: Option<&str>| {
        let mut command = program();
        let words = [
            "flag", "withdraw", &flag, "--cause", "ERROR", "--by", "li", "--why", "typo",
        ];
        command
            .args(words)
            .args(["--node", &api])
            .env_remove("INTERLOCK_TOKEN");
        command.envs(token.map(|token| ("INTERLOCK_TOKEN", token)));
        command.output().expect("the program starts")
    };
    let refused = withdraw(None);
    assert_eq!(refused.status.code(), Some(5), "{refused:?}");
    let done = withdraw(Some(&reporter));
    assert!(done.status.success(), "{done:?}");
    let audit = said(&["audit", "--node", &acme.api()]);
    assert!(audit.to_string().contains("\"collections: li\""), "{audit}");
}

#[tokio::test]
async fn marks_survive_a_restart_and_keep_the_secret() {
    let (mut consortium, _) = guarded().await;
    let acme = &mut consortium.nodes[0];
    create(acme, "a", &["--role", "lookup", "--person", "李娜 Li"]);
    let secret = create(acme, "b", &["--role", "operate", "--person", "wang"]);
    create(acme, "c", &["--role", "lookup", "--person", "zhao"]);
    let mark = |words: &[&str]| {
        let done = program()
            .args(["token", "mark", "--node", &acme.api()])
            .args(words)
            .output();
        done.expect("the program starts").status.success()
    };
    assert!(mark(&["b", "--backend"]));
    assert!(!mark(&["unknown", "--backend"]) && !mark(&["c"]));
    for name in ["", " li", "li\nna", &"娜".repeat(22)] {
        assert!(!mark(&["c", "--person", name]), "{name:?}");
    }
    assert!(acme.terminate().await.success());
    acme.start();
    acme.answers().await;
    let list = said(&["token", "list", "--node", &acme.api()]);
    let marks = [0, 1, 2].map(|at| &list["tokens"][at]);
    assert_eq!(
        marks.map(|it| (it["backend"] == true, it["person"].as_str())),
        [
            (false, Some("李娜 Li")),
            (true, None),
            (false, Some("zhao"))
        ]
    );
    let socket = acme.channel().await.expect("it answers");
    call(&socket, "Operator/GetStatus", Some(&secret))
        .await
        .expect("the secret is unchanged");
}
