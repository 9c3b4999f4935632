//! The log of look-ups: what must be said, what is written, and what is left of it after a crash.

use std::process::Command;

use interlock_record::hex;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, Severity};
use serde_json::{Value, json};
use tonic::Code;
use tonic::transport::{Channel, Endpoint};
use tonic_types::StatusExt as _;

use crate::support::calls::{flag, subject, tag};
use crate::support::consortium::{Consortium, run};
use crate::support::governed::say;
use crate::support::hostile::reason;
use crate::support::node::Node;
use crate::support::tokens::{create, guarded, with_token};

fn asking(numbers: &[u8], purpose: &str, consent: &str) -> v1::LookupRequest {
    v1::LookupRequest {
        subjects: numbers.iter().map(|number| subject(tag(*number))).collect(),
        purpose: purpose.to_owned(),
        consent: consent.to_owned(),
        ..Default::default()
    }
}

/// The log as the program exports it.
fn exported(node: &Node, more: &[&str]) -> Vec<Value> {
    let node = node.api();
    let text = run(&[
        &["audit", "lookup-log", "--node", &node, "-o", "json"][..],
        more,
    ]
    .concat());
    text.lines()
        .map(|line| serde_json::from_str(line).expect("a document"))
        .collect()
}

async fn platform(address: &str) -> PlatformClient<Channel> {
    let endpoint = Endpoint::from_shared(address.to_owned()).expect("an address");
    PlatformClient::new(endpoint.connect().await.expect("it listens"))
}

#[tokio::test]
async fn who_was_looked_up_by_whom_and_why() {
    let (mut consortium, address) = guarded().await;
    let acme = &consortium.nodes[0];
    let token = create(acme, "loans", &["--role", "lookup"]);
    acme.raise(flag(tag(1), Severity::High)).await;

    let mut backend = platform(&address).await;
    for (purpose, consent, field) in [
        ("", "K-1", "purpose"),
        ("loan application", "", "consent"),
        (&*"p".repeat(65), "K-1", "purpose"),
        ("loan of 11010519491231002X", "K-1", "purpose"),
        ("loan application", "13800138001", "consent"),
    ] {
        let asked = with_token(asking(&[1], purpose, consent), &token);
        let refused = backend.lookup(asked).await.expect_err("it is not said why");
        assert_eq!(
            (refused.code(), reason(&refused).as_str()),
            (Code::InvalidArgument, "BAD_REQUEST")
        );
        let details = refused.get_error_details();
        let fields = &details
            .bad_request()
            .expect("it names the field")
            .field_violations;
        assert_eq!(fields[0].field, field);
    }
    let asked = with_token(asking(&[1, 2], "loan application", "K-1"), &token);
    backend.lookup(asked).await.expect("it is said why");
    let question = v1::StreamLookupRequest {
        id: 1,
        lookup: Some(asking(&[3], "review", "K-2")),
    };
    let asked = with_token(tokio_stream::iter([question]), &token);
    let mut answers = backend
        .stream_lookup(asked)
        .await
        .expect("a stream")
        .into_inner();
    let answer = answers
        .message()
        .await
        .expect("it goes on")
        .expect("an answer");
    assert!(answer.answer.is_some(), "{answer:?}");
    let request = v1::ExplainRequest {
        subject: Some(subject(tag(4))),
        ..Default::default()
    };
    acme.platform()
        .await
        .explain(request)
        .await
        .expect("an explanation");

    let lines = exported(acme, &[]);
    let shown = |line: &Value| {
        let text = |key: &str| line[key].as_str().expect("text").to_owned();
        (
            text("caller"),
            text("purpose"),
            text("consent"),
            text("subject"),
            text("apply"),
        )
    };
    let line = |caller: &str, purpose: &str, consent: &str, number, apply: &str| {
        let texts = [caller, purpose, consent].map(ToOwned::to_owned);
        let [caller, purpose, consent] = texts;
        (
            caller,
            purpose,
            consent,
            hex(tag(number).as_bytes()),
            apply.to_owned(),
        )
    };
    let expected = [
        line("loans", "loan application", "K-1", 1, "REVIEW"),
        line("loans", "loan application", "K-1", 2, "NONE"),
        line("loans", "review", "K-2", 3, "NONE"),
        line("", "", "", 4, "NONE"),
    ];
    // The flag was announced a moment ago.
    let in_force = |mut line: (String, String, String, String, String)| {
        if line.3 == hex(tag(1).as_bytes()) {
            line.4 = "REVIEW".to_owned();
        }
        line
    };
    assert_eq!(
        lines.iter().map(shown).map(in_force).collect::<Vec<_>>(),
        expected
    );
    let third = lines[2]["at"].as_str().expect("a time");
    assert_eq!(exported(acme, &["--until", third]).len(), 2);
    let second = hex(tag(2).as_bytes());
    assert_eq!(exported(acme, &["--tag", &second]), [lines[1].clone()]);

    // Ordinary tools read it, also after a crash.
    consortium.nodes[0].kill();
    let acme = &mut consortium.nodes[0];
    let files = std::fs::read_dir(acme.path("lookups")).expect("it is there");
    let files = files.map(|file| file.expect("it is there").path());
    let unpacked = Command::new("gzip")
        .arg("-dc")
        .args(files)
        .output()
        .expect("gzip is there");
    assert!(unpacked.status.success(), "{unpacked:?}");
    assert_eq!(
        String::from_utf8(unpacked.stdout)
            .expect("text")
            .lines()
            .count(),
        4
    );
    acme.start();
    acme.answers().await;
    let device = [
        "--device",
        "dev-7",
        "--purpose",
        "loan application",
        "--consent",
        "K-3",
    ];
    run(&[&["lookup", "--node", &acme.api()][..], &device].concat());
    let again = exported(acme, &[]);
    assert_eq!((again.len(), &again[..4]), (5, &lines[..]));
}

#[tokio::test]
async fn a_node_that_requires_no_texts_still_logs() {
    let consortium = Consortium::found(&["acme"]);
    consortium.nodes[0].set("lookups.require", toml_edit::Array::new());
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];
    let answer = acme.platform().await.lookup(asking(&[1], "", "")).await;
    answer.expect("it needs no purpose");
    assert_eq!(exported(acme, &[])[0]["subject"], hex(tag(1).as_bytes()));
}

#[tokio::test]
async fn explanations_and_notices_log_an_optional_purpose_and_consent() {
    let (consortium, _) = guarded().await;
    let acme = &consortium.nodes[0];
    let api = acme.api();
    for kind in ["--all-flags", "--borrower"] {
        let explain = ["explain", kind, "--device", "dev-7", "--node", &api];
        run(&explain);
        run(&[&explain[..], &["--purpose", "enquiry", "--consent", "K-1"]].concat());
        let refused = say(&[&explain[..], &["--purpose", "about 11010519491231002X"]].concat());
        assert_eq!(
            refused.code,
            Some(5),
            "an identifier must not reach the log: {refused:?}"
        );
    }
    let lines = exported(acme, &[]);
    let logged: Value = lines
        .iter()
        .map(|it| json!([it["purpose"], it["consent"]]))
        .collect();
    assert_eq!(
        logged,
        json!([["", ""], ["enquiry", "K-1"], ["", ""], ["enquiry", "K-1"]])
    );
}
