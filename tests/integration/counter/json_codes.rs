//! A client that was generated from the `OpenAPI` document of 0.4.0 can read a warning that is newer.

use interlock_node::system::clock::now;
use serde_json::json;

use super::{Backing, Rig, about, found};
use crate::importing::person;
use crate::support::curl::{JSON, at_socket};

#[tokio::test(flavor = "multi_thread")]
async fn a_newer_code_is_unspecified_in_json_and_keeps_its_text() {
    let rig = Rig::new(found(1), Backing::Memory).run().await;
    let acme = rig.node(0);
    let document = at_socket(acme, "/openapi.json", &[]).json();
    let codes = &document["components"]["schemas"]["DiagnosticCode"];
    assert_eq!(codes["type"], "string");
    assert!(codes.get("enum").is_none(), "the list is open");

    // Neither loan is shared with the counter, of which 0.4.0 did not warn.
    let as_of = now().to_string();
    let over_grpc = about(
        acme,
        1,
        &format!("loan report L-1 --status CURRENT --as-of {as_of}"),
    );
    let request = json!({ "loans": [{
        "loan": "L-2",
        "borrower": { "identifiers": [{ "idType": "ID_TYPE_ID_NUMBER", "value": person(2) }] },
        "status": "LOAN_STATUS_CURRENT",
        "asOf": as_of,
    }] });
    let words = ["-H", JSON, "-d", &request.to_string()];
    let answer = at_socket(acme, "/interlock.v1.Loans/ReportLoans", &words).json();
    let outcome = &answer["outcomes"][0];
    assert_eq!(
        outcome["whyDiagnostic"]["code"], "DIAGNOSTIC_CODE_UNSPECIFIED",
        "{answer}"
    );
    assert_eq!(outcome["why"], over_grpc["why"], "{over_grpc}");

    let code = over_grpc["why_diagnostic"]["code"]
        .as_str()
        .expect("gRPC has the code");
    let described = codes["description"].as_str().expect("a description");
    assert!(described.contains("DIAGNOSTIC_CODE_OVER_QUOTA_HELD") && !described.contains(code));
}
