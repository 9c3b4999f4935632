//! The calls behind the console's work list.

use interlock_wire::v1::{self, preview_action_request::Action};

use super::{Office, PENDING, STRICT};

const FLAG: &str =
    "flag raise ANN --reason OVERDUE --severity HIGH --confidence 100 --applied-measure LOCK";

#[tokio::test]
async fn a_request_is_listed_for_its_requester_and_previewed_without_a_look_up() {
    let office = Office::open(STRICT).await;
    let own = async |token: &str| {
        office
            .client(token)
            .call(&v1::ListOwnRequestsRequest {})
            .await
            .expect("it answers")
    };
    assert_eq!(office.run("li", FLAG).code, PENDING);
    let id = own("li-2").await.pending[0].id;
    assert_eq!(own("wang").await, v1::ListOwnRequestsResponse::default());

    let wang = office.client("wang");
    let preview = |action| v1::PreviewActionRequest {
        action: Some(action),
        effect_only: true,
        ..Default::default()
    };
    let approve = preview(Action::Approve(v1::ApproveRequest {
        id,
        ..Default::default()
    }));
    let shown = wang.call(&approve).await.expect("it answers");
    assert_eq!((shown.before, shown.after), (None, None));
    assert_eq!(
        shown.effect.expect("an effect").measures[0].to(),
        v1::Measure::Freeze
    );
    let refused = wang
        .call(&preview(Action::Override(v1::OverrideRequest::default())))
        .await;
    assert!(
        format!("{refused:?}").contains("effect_only"),
        "{refused:?}"
    );
    let mut log = wang
        .call(&v1::ListLookupsRequest::default())
        .await
        .expect("it answers");
    while let Some(part) = log.message().await.expect("it answers") {
        assert!(
            part.lookups.iter().all(|it| !it.caller.contains("wang")),
            "{part:?}"
        );
    }

    office.done(
        "wang",
        &format!("review reject {id} --by desk --why unproven"),
    );
    let listed = own("li-2").await;
    let ([], [decided]) = (&listed.pending[..], &listed.decided[..]) else {
        panic!("{listed:?}")
    };
    assert_eq!(
        [&decided.outcome, &decided.by, &decided.why],
        ["APPROVAL_REJECTED", "Wang", "unproven"]
    );
    assert_eq!(own("wang").await, v1::ListOwnRequestsResponse::default());
}
