//! People with several identifiers, some of them shared.

use interlock_wire::v1::{self, Measure};

use super::{
    CUSTOMER, ID, OTHER_ID, PHONE, assert_applies, attempt, by_tag, cli, found, id_number, length,
    lift, lock, policy, register, set_override, streams, watch,
};
use crate::eventually;
use crate::support::governed::word;

const GOOD_CUSTOMER: &str = "C-1,good,11010519491231002X,13912345678";
const HOUSEMATE: &str = "C-2,,932682198501010017,13912345678";

#[tokio::test]
async fn a_document_finds_the_customers_other_identifiers() {
    let consortium = found(&policy()).run(2).await;
    let acme = &consortium.nodes[0];
    let document = by_tag(acme, ID);
    let (mut watching, _) = watch(acme, vec![id_number()]).await;
    register(acme, CUSTOMER);
    lock(&consortium, PHONE).await;
    for who in [ID, PHONE, "--customer C-1"] {
        assert_applies(acme, who, "LOCK");
        assert_eq!(length(&cli(acme, &["flag get", who])["flags"]), 1, "{who}");
    }
    while watching.event().await.to() != Measure::Lock {}
    assert_eq!(by_tag(acme, ID), document);
    assert_applies(acme, &document, "NONE");
    let proof = cli(
        acme,
        &["proof export", ID, "--out", word(&acme.path("proof"))],
    );
    assert_eq!(proof["effective"], "LOCK");
    assert_eq!(
        cli(acme, &["activity check --customer C-1 --case-ref A-1"])["apply"],
        "LOCK"
    );
}

#[tokio::test]
async fn a_phone_neither_finds_nor_relieves_the_document() {
    let consortium = found(&policy()).run(2).await;
    let acme = &consortium.nodes[0];
    register(acme, CUSTOMER);
    lock(&consortium, ID).await;
    assert_applies(acme, PHONE, "NONE");
    set_override(acme, PHONE, "NONE");
    assert_applies(acme, "--customer C-1", "LOCK");

    assert!(cli(acme, &["explain", ID])["split_evidence"].is_null());
    lock(&consortium, PHONE).await;
    assert_eq!(cli(acme, &["explain", ID])["split_evidence"], true);
    let mut request = v1::ExplainRequest {
        subject: Some(id_number()),
        page_size: 3,
        ..Default::default()
    };
    let first = acme
        .platform()
        .await
        .explain(request.clone())
        .await
        .expect("a page")
        .into_inner();
    request.page_token = first.next_page_token;
    let rest = acme
        .platform()
        .await
        .explain(request)
        .await
        .expect("a page")
        .into_inner();
    assert_eq!(
        (
            first.flags.len(),
            rest.flags.len(),
            rest.next_page_token.as_str()
        ),
        (3, 1, "")
    );
    assert!(!first.flags.contains(&rest.flags[0]));
}

#[tokio::test]
async fn a_group_cap_stays_with_its_customer() {
    let consortium = found(&policy()).run(2).await;
    let acme = &consortium.nodes[0];
    register(acme, GOOD_CUSTOMER);
    lock(&consortium, PHONE).await;
    assert_applies(acme, &format!("{PHONE} {ID}"), "OBSERVE");
    assert_applies(acme, &format!("{PHONE} {OTHER_ID}"), "LOCK");
    assert_eq!(
        cli(acme, &["activity check --case-ref A-1", PHONE, OTHER_ID])["apply"],
        "LOCK"
    );

    register(acme, HOUSEMATE);
    assert_applies(acme, ID, "OBSERVE");
    assert_applies(acme, OTHER_ID, "LOCK");
    // No tag changes its measure, but the customer does.
    let (mut customers, _) = watch(acme, Vec::new()).await;
    register(acme, CUSTOMER);
    streams(&mut customers, "C-1", Measure::Lock).await;
}

#[tokio::test]
async fn an_override_stays_with_its_person() {
    let consortium = found(&policy()).run(2).await;
    let acme = &consortium.nodes[0];
    register(acme, CUSTOMER);
    lock(&consortium, PHONE).await;
    let (mut customers, _) = watch(acme, Vec::new()).await;
    set_override(acme, &by_tag(acme, ID), "NONE");
    streams(&mut customers, "C-1", Measure::None).await;
    assert_applies(acme, PHONE, "NONE");
    assert_applies(acme, &format!("{PHONE} {OTHER_ID}"), "LOCK");
    let mistyped = attempt(
        acme,
        &["lookup --person --id-number 9326821985010100", PHONE],
    );
    assert_eq!(mistyped.json["person"]["apply"], "LOCK");
    assert_eq!(
        length(&cli(acme, &["review local", PHONE, OTHER_ID])["subjects"]),
        0
    );

    register(acme, HOUSEMATE);
    streams(&mut customers, "C-2", Measure::Lock).await;
    set_override(acme, "--customer C-2", "REVIEW");
    streams(&mut customers, "C-2", Measure::Review).await;
    assert_applies(acme, ID, "NONE");
    lift(acme, ID);
    streams(&mut customers, "C-1", Measure::Lock).await;
    assert_applies(acme, OTHER_ID, "REVIEW");
}

#[tokio::test]
async fn an_override_of_several_identifiers_is_replaced_and_lifted_as_one() {
    let consortium = found(&policy()).run(2).await;
    let acme = &consortium.nodes[0];
    let both = format!("{ID} {PHONE}");
    lock(&consortium, PHONE).await;
    set_override(acme, &both, "NONE");
    set_override(acme, ID, "REVIEW");
    assert_applies(acme, PHONE, "REVIEW");
    assert_eq!(
        cli(acme, &["review lift override --by li --why test", ID])["decision"]["apply"],
        "LOCK"
    );
    assert_applies(acme, &both, "LOCK");
    assert_eq!(length(&cli(acme, &["review local"])["subjects"]), 0);
}

#[tokio::test]
async fn a_stranger_with_a_capped_phone_reaches_the_review_queue() {
    let consortium = found(&(policy() + "[measure.LOCK]\nconfirm = \"manual\"\n"))
        .run(2)
        .await;
    let acme = &consortium.nodes[0];
    let stranger = format!("{PHONE} {OTHER_ID}");
    let queued = || length(&cli(acme, &["review list"])["items"]);
    register(acme, GOOD_CUSTOMER);
    lock(&consortium, PHONE).await;
    assert_eq!(queued(), 0);
    cli(acme, &["lookup --person", &stranger]);
    eventually("the lock is queued", async || {
        (queued() == 1).then_some(()).ok_or_else(String::new)
    })
    .await;
    cli(
        acme,
        &[
            "review confirm --measure LOCK --by li --why test",
            &stranger,
        ],
    );
    assert_applies(acme, &stranger, "LOCK");
    assert_applies(acme, ID, "OBSERVE");
    assert_eq!(queued(), 0);
}

#[tokio::test]
async fn a_phone_does_not_lift_the_exemption_of_a_person() {
    let consortium = found(&policy()).run(2).await;
    let acme = &consortium.nodes[0];
    register(acme, CUSTOMER);
    lock(&consortium, ID).await;
    cli(
        acme,
        &[
            "review exempt --greatest NONE --until 1d --by li --why test",
            ID,
        ],
    );
    for who in [PHONE, &by_tag(acme, PHONE)] {
        let refused = attempt(acme, &["review lift exemption --by li --why test", who]);
        assert!(
            format!("{refused:?}").contains("name their identity document"),
            "{refused:?}"
        );
    }
    assert_applies(acme, ID, "NONE");
}

#[tokio::test]
async fn accounts_that_share_a_document_keep_their_own_measures() {
    let consortium = found(&policy()).run(2).await;
    let acme = &consortium.nodes[0];
    register(
        acme,
        &format!("{CUSTOMER}\nC-2,,11010519491231002X,13912345679"),
    );
    lock(&consortium, PHONE).await;
    assert_applies(acme, ID, "LOCK");
    assert_applies(acme, "--customer C-1", "LOCK");
    assert_applies(acme, "--customer C-2", "NONE");
    let (mut customers, state) = watch(acme, Vec::new()).await;
    assert_eq!(state, [Measure::Lock]);
    set_override(acme, "--customer C-1", "REVIEW");
    streams(&mut customers, "C-2", Measure::Review).await;
}
