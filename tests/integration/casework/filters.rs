//! The filters of `review list` and `dispute list`.

use interlock_wire::v1;
use serde_json::{Value, json};
use tonic::Code;

use super::Lender;
use crate::support::calls::{flag, tag};
use crate::support::commands::cli;
use crate::support::consortium::Consortium;

fn column(list: &Value, name: &str) -> Value {
    list.as_array()
        .expect("a list")
        .iter()
        .map(|item| item[name].clone())
        .collect()
}

#[tokio::test]
async fn the_queue_is_filtered_by_measure_and_customer() {
    let acme = Lender::start("manual", "").await;
    acme.register("reference,device\nC-2,device-2\nC-3,device-3\n");
    for (number, reason) in (1..).zip(["OVERDUE", "ABNORMAL_OPERATION", "OVERDUE"]) {
        acme.flag(&format!("--device device-{number}"), reason);
        acme.on(&format!("01-0{}", number + 1)).await;
    }
    let list = |options: &str| acme.run(&format!("review list {options}"));
    let customers = |options: &str| column(&list(options)["items"], "customers");
    assert_eq!(customers("--customers"), json!([["C-2"], ["C-3"]]));
    assert_eq!(customers("--measure lock --customers"), json!([["C-3"]]));
    assert_eq!(customers("--measure CLOSE"), json!([]));
    let first = list("--measure LOCK --limit 1");
    let next = first["next_page"].as_str().expect("a page");
    assert_eq!(
        customers(&format!("--measure LOCK --page {next}")),
        json!([["C-3"]])
    );

    let unknown = v1::ListQueueRequest {
        measure: Some(99),
        ..Default::default()
    };
    let refused = acme.node().review().await.list_queue(unknown).await;
    assert_eq!(
        refused.expect_err("not a measure").code(),
        Code::InvalidArgument
    );
}

#[tokio::test]
async fn disputes_are_filtered_by_reason_and_flag() {
    let acme = Lender::start("auto", "").await;
    acme.register("reference,device\nC-1,device-1\n");
    let overdue = acme.flag("--device device-1", "OVERDUE");
    let fraud = acme.flag("--device device-1", "FRAUD_SUSPECTED");
    let undisputed = acme.flag("--device device-1", "ABNORMAL_OPERATION");
    acme.run(&format!("dispute open {overdue}"));
    acme.run(&format!("dispute open {fraud}"));
    acme.on("01-02").await;
    let renewed = acme.flag("--device device-1", "OVERDUE");
    let flags = |options: &str| {
        column(
            &acme.run(&format!("dispute list {options}"))["disputes"],
            "flag",
        )
    };
    assert_eq!(flags("--reason FRAUD_SUSPECTED"), json!([fraud]));
    assert_eq!(flags(&format!("--flag {overdue}")), json!([renewed]));
    assert_eq!(flags(&format!("--flag {undisputed}")), json!([]));
    assert_eq!(flags(&format!("--flag {fraud} --others")), json!([]));

    let mut client = acme.node().review().await;
    let all = client
        .list_disputes(v1::ListDisputesRequest::default())
        .await
        .expect("a page");
    assert!(
        all.get_ref()
            .disputes
            .iter()
            .all(|it| it.customers == ["C-1"])
    );
    for request in [
        v1::ListDisputesRequest {
            own_only: true,
            others_only: true,
            ..Default::default()
        },
        v1::ListDisputesRequest {
            reason: 99,
            ..Default::default()
        },
        v1::ListDisputesRequest {
            flag: vec![1],
            ..Default::default()
        },
    ] {
        let refused = client
            .list_disputes(request)
            .await
            .expect_err("an invalid filter");
        assert_eq!(refused.code(), Code::InvalidArgument);
    }
}

#[tokio::test]
async fn disputes_are_told_apart_by_who_must_answer() {
    let consortium = Consortium::start(&["acme", "bolt"], 2).await;
    let [acme, bolt] = &consortium.nodes[..] else {
        panic!("two nodes")
    };
    let (id, _) = bolt.raise(flag(tag(1), v1::Severity::High)).await;
    consortium.agreed().await;
    cli(acme, "", &format!("dispute open {id}")).expect("a dispute");
    consortium.agreed().await;
    for (node, own, others) in [(acme, 0, 1), (bolt, 1, 0)] {
        let listed = |option| {
            let text = cli(node, "", &format!("dispute list {option}")).expect("a list");
            text.matches(&id.to_string()).count() as u64
        };
        assert_eq!((listed("--own"), listed("--others")), (own, others));
        let channel = node.channel().await.expect("the node answers");
        let mut client = v1::casework_client::CaseworkClient::new(channel);
        let overview = client
            .get_overview(v1::GetOverviewRequest {})
            .await
            .expect("an overview");
        let overview = overview.into_inner();
        assert_eq!(
            (overview.own_disputes, overview.other_disputes),
            (own, others)
        );
        let members = client
            .list_members(v1::ListMembersRequest {})
            .await
            .expect("members");
        let counts = members
            .get_ref()
            .members
            .iter()
            .map(|it| (&*it.member, it.flags, it.disputes));
        assert_eq!(counts.collect::<Vec<_>>(), [("acme", 0, 0), ("bolt", 1, 1)]);
    }
}
