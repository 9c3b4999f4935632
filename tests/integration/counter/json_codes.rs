//! A refused report has the same code in JSON as over gRPC.

use interlock_node_transport::system::clock::now;
use serde_json::json;

use super::{Backing, Rig, found};
use crate::importing::person;
use crate::support::curl::{JSON, at_socket};

#[tokio::test(flavor = "multi_thread")]
async fn a_refusal_has_its_code_and_text_in_json() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = rig.node(0);
    let document = at_socket(acme, "/openapi.json", &[]).json();
    let codes = &document["components"]["schemas"]["DiagnosticCode"];
    assert_eq!(codes["type"], "string");
    assert!(codes.get("enum").is_none(), "the list is open");

    // Neither report says whether the loan is shared.
    let as_of = now().to_string();
    let report = format!("loan report L-1 --status CURRENT --as-of {as_of}");
    let over_grpc = acme
        .ask(&format!("{report} --id-number {}", person(1)))
        .json;
    let request = json!({ "loans": [{
        "loan": "L-2",
        "borrower": { "identifiers": [{ "idType": "ID_TYPE_ID_NUMBER", "value": person(2) }] },
        "status": "LOAN_STATUS_CURRENT",
        "asOf": as_of,
    }] });
    let words = ["-H", JSON, "-d", &request.to_string()];
    let answer = at_socket(acme, "/interlock.v1.Loans/ReportLoans", &words).json();
    let outcome = &answer["outcomes"][0];
    assert_eq!(outcome["why"], over_grpc["why"], "{over_grpc}");

    let [in_json, code] = [&outcome["whyDiagnostic"], &over_grpc["why_diagnostic"]]
        .map(|it| it["code"].as_str().expect("a code"));
    assert!(in_json.ends_with(code), "{answer}");
    let described = codes["description"].as_str().expect("a description");
    assert!(described.contains(code), "{described}");
}
