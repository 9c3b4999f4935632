//! What staff need to finish a case: previews, record references, lists, log searches and untold results.

use interlock_wire::v1::casework_client::CaseworkClient;
use interlock_wire::v1::preview_action_request::Action;
use interlock_wire::v1::reports_client::ReportsClient;
use interlock_wire::v1::{self, Measure, Outcome};

use super::Lender;
use crate::support::calls::{flag, raising, tag};
use crate::support::commands::cli;
use crate::support::consortium::Consortium;
use crate::support::hostile::reason;
use crate::support::tokens::{create, with_token};

const CUSTOMERS: &str = "reference,device\nC-1,device-1\nC-2,device-2\nC-3,device-3\n";

fn customer(reference: &str) -> v1::Borrower {
    v1::Borrower {
        customer: reference.to_owned(),
        ..Default::default()
    }
}

impl Lender {
    /// The customers in the exported look-ups of a caller.
    async fn looked_up_by(&self, caller: &str) -> Vec<String> {
        let filter = Some(v1::LookupFilter {
            caller: caller.to_owned(),
            purposes: Vec::new(),
        });
        let query = Some(v1::ListLookupsRequest {
            filter,
            ..Default::default()
        });
        let mut reports = ReportsClient::new(self.node().channel().await.expect("it answers"));
        let parts = reports
            .export_lookups(v1::ExportLookupsRequest {
                query,
                ..Default::default()
            })
            .await;
        let (mut parts, mut customers) = (parts.expect("an export").into_inner(), Vec::new());
        while let Some(part) = parts.message().await.expect("a part") {
            customers.extend(part.lookups.into_iter().flat_map(|it| it.customers));
        }
        customers
    }

    async fn untold(&self) -> Vec<(u64, Outcome)> {
        let list = self
            .casework()
            .await
            .list_untold(v1::ListUntoldRequest {})
            .await;
        let results = list.expect("a list").into_inner().results.into_iter();
        results
            .map(|it| (it.id, it.dispute.expect("a dispute").outcome()))
            .collect()
    }
}

#[tokio::test]
async fn a_preview_is_logged_unless_the_same_view_just_was() {
    let acme = Lender::start("auto", "").await;
    acme.register(CUSTOMERS);
    let [li, wang] =
        ["li", "wang"].map(|name| create(acme.node(), name, &["--role", "lookup,flag"]));
    let preview = async |token: &str, reference, purpose: &str| {
        let kind = v1::CureKind::IdentityVerified.into();
        let cure = v1::RaiseCureRequest {
            borrower: Some(customer(reference)),
            kind,
            ..Default::default()
        };
        let request = v1::PreviewActionRequest {
            action: Some(Action::RaiseCure(cure)),
            purpose: purpose.to_owned(),
            consent: "K-1".to_owned(),
            ..Default::default()
        };
        acme.casework()
            .await
            .preview_action(with_token(request, token))
            .await
            .expect("a preview");
    };
    let case = v1::GetCaseRequest {
        borrower: Some(customer("C-1")),
        purpose: "enquiry".to_owned(),
        consent: "K-1".to_owned(),
        ..Default::default()
    };
    acme.casework()
        .await
        .get_case(with_token(case, &li))
        .await
        .expect("a case");
    preview(&li, "C-1", "enquiry").await;
    assert_eq!(acme.looked_up_by("LI").await, ["C-1"]);

    preview(&wang, "C-1", "enquiry").await;
    preview(&li, "C-2", "enquiry").await;
    preview(&li, "C-1", "complaint").await;
    acme.run(
        "review override --customer C-1 --measure REVIEW --until 2090-02-01T00:00:00Z --by li --why x",
    );
    preview(&li, "C-1", "enquiry").await;
    acme.on("01-02").await;
    preview(&li, "C-2", "enquiry").await;
    assert_eq!(
        acme.looked_up_by("li").await,
        ["C-1", "C-2", "C-1", "C-1", "C-2"]
    );
    assert_eq!(acme.looked_up_by("wang").await, ["C-1"]);
}

#[tokio::test]
async fn flags_are_previewed_with_their_role_and_not_raised() {
    let acme = Lender::start("auto", "").await;
    let preview = |count| {
        let mut request = raising(flag(tag(1), v1::Severity::Critical));
        request.flags = vec![request.flags[0].clone(); count];
        v1::PreviewActionRequest {
            action: Some(Action::RaiseFlags(request)),
            ..Default::default()
        }
    };
    let mut client = acme.casework().await;
    for _ in 0..2 {
        let effect = client
            .preview_action(preview(1))
            .await
            .expect("a preview")
            .into_inner();
        let announced = [effect.before, effect.after].map(|it| Some(it?.consortium?.announced()));
        assert_eq!(announced, [Some(Measure::None), Some(Measure::Lock)]);
    }
    let twice = client
        .preview_action(preview(2))
        .await
        .expect("a preview")
        .into_inner();
    let effects: Vec<_> = twice
        .outcomes
        .iter()
        .map(v1::StatementOutcome::effect)
        .collect();
    assert_eq!(
        effects,
        [v1::StatementEffect::NoEffect, v1::StatementEffect::InEffect]
    );
    let token = create(acme.node(), "li", &["--role", "review"]);
    let refused = client.preview_action(with_token(preview(1), &token)).await;
    assert_eq!(reason(&refused.expect_err("no role")), "MISSING_ROLE");
}

#[tokio::test]
async fn only_the_two_lenders_find_a_disputed_record() {
    let consortium = Consortium::start(&["acme", "bolt", "coil"], 3).await;
    let [acme, bolt, coil] = &consortium.nodes[..] else {
        panic!("three nodes")
    };
    let (id, _) = bolt.raise(flag(tag(1), v1::Severity::High)).await;
    consortium.agreed().await;
    cli(acme, "", &format!("dispute open {id}")).expect("a dispute");
    consortium.agreed().await;
    for (node, records, sees_forwarder) in [(acme, 1, false), (bolt, 1, true), (coil, 0, false)] {
        let mut client = CaseworkClient::new(node.channel().await.expect("it answers"));
        let reference = id.to_string()[..8].to_uppercase();
        let found = client
            .find_borrower(v1::FindBorrowerRequest { reference })
            .await;
        assert_eq!(found.expect("an answer").get_ref().records.len(), records);
        let list = node
            .review()
            .await
            .list_disputes(v1::ListDisputesRequest::default())
            .await;
        let open = list.expect("a list").into_inner().disputes.remove(0);
        assert_eq!(open.disputed, id.0);
        assert_eq!(!open.forwarder_name.is_empty(), sees_forwarder);
    }
}

#[tokio::test]
async fn restricted_customers_are_paged_and_logged() {
    let acme = Lender::start("auto", "").await;
    acme.register(CUSTOMERS);
    for number in [1, 3, 4] {
        acme.flag(&format!("--device device-{number}"), "OVERDUE");
    }
    acme.on("01-02").await;
    let token = create(acme.node(), "li", &["--role", "review"]);
    let (mut page, mut listed) = (String::new(), Vec::new());
    for _ in 0..3 {
        let request = v1::ListRestrictedRequest {
            limit: 1,
            page,
            ..Default::default()
        };
        let found = acme
            .casework()
            .await
            .list_restricted(with_token(request, &token))
            .await;
        let found = found.expect("a page").into_inner();
        listed.extend(found.customers.into_iter().map(|it| it.reference));
        page = found.next_page;
    }
    assert_eq!((listed.join(" ").as_str(), page.as_str()), ("C-1 C-3", ""));
    assert_eq!(acme.looked_up_by("li").await, listed);
}

#[tokio::test]
async fn the_audit_log_is_searched_backwards() {
    let acme = Lender::start("auto", "").await;
    acme.register(CUSTOMERS);
    for (reference, by) in [("C-1", "li"), ("C-2", "li"), ("C-1", "wang")] {
        let terms = "--greatest REVIEW --until 2090-02-01T00:00:00Z --why x";
        acme.run(&format!(
            "review exempt --customer {reference} {terms} --by {by}"
        ));
    }
    acme.run("review lift exemption --customer C-2 --by wang --why y");
    let search = async |by: &str, act: &str, borrower| {
        let filter = Some(v1::AuditFilter {
            by: by.to_owned(),
            act: act.to_owned(),
            borrower,
        });
        let mut request = v1::SearchAuditRequest {
            filter,
            limit: 1,
            start: u64::MAX,
            ..Default::default()
        };
        let mut found = Vec::new();
        while request.start > 0 {
            let page = acme
                .casework()
                .await
                .search_audit(request.clone())
                .await
                .expect("a page")
                .into_inner();
            found.extend(
                page.entries
                    .iter()
                    .map(|it| format!("{} {}", it.by, it.customers.concat())),
            );
            request.start = page.next_start;
        }
        found
    };
    assert_eq!(search("Li", "EXEMPTED", None).await, ["li C-2", "li C-1"]);
    assert_eq!(search("", "LIFTED", None).await, ["wang C-2"]);
    assert_eq!(
        search("", "EXEMPTED", Some(customer("C-1"))).await,
        ["wang C-1", "li C-1"]
    );
}

#[tokio::test]
async fn a_closed_dispute_is_listed_until_it_is_told() {
    let mut acme = Lender::start("auto", "").await;
    let flags = ["OVERDUE", "FRAUD_SUSPECTED"].map(|reason| acme.flag("--device device-1", reason));
    for flag in &flags {
        acme.run(&format!("dispute open {flag}"));
    }
    assert_eq!(acme.untold().await, []);
    acme.on("01-02").await;
    acme.run(&format!("dispute resolve {} --outcome REJECTED", flags[0]));
    let [(id, Outcome::Rejected)] = acme.untold().await[..] else {
        panic!("one rejection")
    };
    for (id, is_known) in [(id, true), (id, true), (!id, false)] {
        let request = v1::MarkToldRequest {
            id,
            by: "li".to_owned(),
            why: "phoned".to_owned(),
        };
        assert_eq!(
            acme.casework().await.mark_told(request).await.is_ok(),
            is_known
        );
    }
    assert_eq!(
        cli(acme.node(), "", "audit")
            .expect("a log")
            .matches("BORROWER_TOLD")
            .count(),
        1
    );

    acme.restart("01-03").await;
    assert_eq!(acme.untold().await, []);
    acme.on("02-01").await;
    assert!(
        matches!(acme.untold().await[..], [(_, Outcome::Unspecified)]),
        "the other has lapsed"
    );
    acme.on("06-01").await;
    assert_eq!(acme.untold().await, []);
}
