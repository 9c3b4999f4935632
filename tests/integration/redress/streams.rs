//! A repayment reaches the streams, even if its record is dated ahead of the clock.

use interlock_client::{IdType, identifier};
use interlock_wire::v1::{self, Measure, WatchDecisionsRequest};

use super::{Lender, WHO};
use crate::support::approvals::owner;

#[tokio::test]
async fn no_stream_keeps_a_measure_that_was_lifted_ahead_of_the_clock() {
    let acme = Lender::start(3).await;
    let node = &acme.0.nodes[0];
    let identifiers = vec![
        identifier(IdType::IdNumber, "11010519491231002X"),
        identifier(IdType::Passport, "USA910239248"),
    ];
    let base = WatchDecisionsRequest {
        changes: vec![v1::DecisionChange::Applied.into()],
        ..Default::default()
    };
    let by_customer = WatchDecisionsRequest {
        customers: true,
        ..base.clone()
    };
    let by_person = WatchDecisionsRequest {
        subjects: identifiers[..1].to_vec(),
        ..base.clone()
    };
    let customer = v1::Customer {
        reference: "C-1".to_owned(),
        identifiers,
        ..Default::default()
    };
    let request = v1::AddCustomersRequest {
        customers: vec![customer],
        ..Default::default()
    };
    owner(node)
        .call(&request)
        .await
        .expect("the customer is valid");
    acme.overdue("--customer C-1", "2089-12-20", "");
    acme.on("01-02").await;
    let (mut customers, ..) = node.watch_with_state(by_customer.clone()).await;
    let (mut person, ..) = node.watch_with_state(by_person.clone()).await;

    // The clock stands still, so the second record is a microsecond ahead of it.
    acme.run("flag receipt --device dev-1 --measure NONE");
    acme.run(&format!(
        "loan report L-1 {WHO} --as-of 2090-01-01T12:00:00Z --status SETTLED"
    ));

    assert_eq!(customers.event().await.customers[0].apply(), Measure::None);
    assert_eq!(person.event().await.to(), Measure::None);
    for request in [by_customer, by_person, base] {
        let (_, snapshot, _) = node.watch_with_state(request).await;
        assert!(
            snapshot.iter().all(|it| it.apply() == Measure::None),
            "{snapshot:?}"
        );
    }
}
