//! Clients without gRPC call the API in JSON over HTTP: here with curl, as people do.

use std::process::Command;

use interlock_node_transport::system::clock::now;
use interlock_record::Span;
use interlock_test_support::ports::HOST;
use interlock_wire::v1::{self, Severity};
use serde_json::{Value, json};

use crate::api::tls::{Authority, install};
use crate::eventually;
use crate::support::calls::{flag, tag};
use crate::support::consortium::{Consortium, POLICY};
use crate::support::curl::{JSON, at_socket, curl};
use crate::support::needles::base64;
use crate::support::node::Node;
use crate::support::process::{Process, reserve_address};
use crate::support::tokens::{create, guarded};

const LOOKUP: &str = "/interlock.v1.Platform/Lookup";

fn ask(number: u8) -> String {
    let subjects = json!([{ "tag": base64(&tag(number).0) }]);
    json!({ "subjects": subjects, "purpose": "test", "consent": "K-1" }).to_string()
}

#[tokio::test]
async fn a_call_in_json_does_what_one_in_grpc_does() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let flags = json!([{
        "subject": { "tag": base64(&tag(1).0) },
        "idType": "ID_TYPE_ID_NUMBER",
        "reason": "REASON_OVERDUE",
        "severity": "SEVERITY_HIGH",
        "confidence": 100,
        "noticeRef": "N-1",
        // As the proto file has it.
        "applied_measure": "MEASURE_LOCK",
    }]);
    let request = json!({ "flags": flags, "idempotencyKey": "1" }).to_string();
    let raised = at_socket(
        acme,
        "/interlock.v1.Platform/RaiseFlags",
        &["-H", JSON, "-d", &request],
    );
    assert_eq!(
        (raised.status, &*raised.headers["content-type"]),
        (200, "application/json")
    );
    let raised = raised.json();
    assert_eq!(
        (&raised["sequence"], &raised["outcomes"][0]["effect"]),
        (&json!("1"), &json!("STATEMENT_EFFECT_IN_EFFECT"))
    );
    let listed = acme
        .platform()
        .await
        .list_flags(v1::ListFlagsRequest::default())
        .await;
    let listed = listed.expect("it answers").into_inner().flags;
    assert_eq!(
        json!(base64(&listed[0].statement)),
        raised["statements"][0],
        "it is one flag"
    );

    let decision = |number| at_socket(acme, LOOKUP, &["-H", JSON, "-d", &ask(number)]).json();
    eventually("the measure is in force", async || {
        let found = decision(1)["decisions"][0]["apply"].clone();
        if found == "MEASURE_REVIEW" {
            Ok(())
        } else {
            Err(found.to_string())
        }
    })
    .await;
    // Nothing is an answer too.
    assert_eq!(decision(2)["decisions"][0]["apply"], "MEASURE_NONE");
    let health = at_socket(
        acme,
        "/grpc.health.v1.Health/Check",
        &["-H", JSON, "-d", "{}"],
    );
    assert_eq!(health.json(), json!({ "status": "SERVING" }));
}

#[tokio::test]
async fn applications_and_loans_go_in_json_as_the_document_says() {
    let consortium = Consortium::found(&["acme", "bolt"])
        .with_counter()
        .run(1)
        .await;
    let acme = &consortium.nodes[0];
    let document = at_socket(acme, "/openapi.json", &[]).json();
    let call = |method: &str, request: &Value| {
        let path = format!("/interlock.v1.Activities/{method}");
        let described = &document["paths"][&path]["post"]["responses"]["200"];
        let schema = &described["content"]["application/json"]["schema"]["$ref"];
        let name = schema
            .as_str()
            .and_then(|it| it.rsplit('/').next())
            .expect("it is described");
        let answer = at_socket(acme, &path, &["-H", JSON, "-d", &request.to_string()]).json();
        let fields = &document["components"]["schemas"][name]["properties"];
        for field in answer.as_object().expect("an object").keys() {
            assert!(
                fields.get(field).is_some(),
                "{name} has no {field}: {answer}"
            );
        }
        answer
    };
    let subject = json!({ "tag": base64(&tag(1).0) });
    let application = json!({
        "applicant": { "identifiers": [subject] }, "idType": "ID_TYPE_ID_NUMBER", "caseRef": "A-1",
        "purpose": "test", "consent": "K-1",
    });
    let checked = call("CheckApplication", &application);
    let counts = json!({ "lenders": 1, "within": "604800s", "loans": 0 });
    assert_eq!(
        (&checked["apply"], &checked["counts"]),
        (&json!("MEASURE_NONE"), &counts)
    );
    assert_eq!(
        call("CheckApplication", &application)["activity"],
        checked["activity"]
    );

    let loan = json!({ "subject": subject, "kind": "ACTIVITY_KIND_GRANTED", "caseRef": "L-1" });
    let mut draft = loan.clone();
    draft["idType"] = json!("ID_TYPE_ID_NUMBER");
    let recorded = call("RecordActivity", &json!({ "activities": [draft] }));
    assert_eq!(
        recorded["outcomes"][0]["effect"],
        "STATEMENT_EFFECT_IN_EFFECT"
    );
    assert_eq!(call("CheckApplication", &application)["counts"]["loans"], 1);
    let cause = "WITHDRAW_CAUSE_REPAID";
    let closed = call(
        "CloseActivity",
        &json!({ "activities": [loan], "cause": cause }),
    );
    assert_eq!(closed, json!({ "closed": 1, "unknown": [] }));
    let disputed = call("DisputeActivity", &json!({ "subject": subject }));
    assert_eq!(disputed["disputed"], 1);

    let unnumbered = json!({ "applicant": { "identifiers": [subject] } }).to_string();
    let path = "/interlock.v1.Activities/CheckApplication";
    let refused = at_socket(acme, path, &["-H", JSON, "-d", &unnumbered]);
    assert_eq!(refused.refusal().0, 400);
    assert!(refused.body.contains("case_ref"), "{refused:?}");
}

#[tokio::test]
async fn an_invalid_grant_date_of_an_unshared_loan_gets_a_warning_with_its_code() {
    let policy = POLICY.replacen("version = 1", "version = 2", 1);
    let consortium = Consortium::found_with(&["acme", "bolt"], &policy)
        .run(1)
        .await;
    let identifier = json!({ "idType": "ID_TYPE_ID_NUMBER", "value": "11010519491231002X" });
    let as_of = now().minus(Span::from_days(1));
    let report = |loan: &str, granted_at: String| {
        json!({
            "loan": loan,
            "borrower": { "identifiers": [identifier] },
            "status": "LOAN_STATUS_OVERDUE",
            "daysOverdue": 40,
            "appliedMeasure": "MEASURE_FREEZE",
            "noticeRef": "N-1",
            "asOf": as_of.to_string(),
            "grantedAt": granted_at,
        })
    };
    let loans = [
        report("L-0", as_of.minus(Span::from_days(90)).to_string()),
        report("L-1", "1970-01-01T00:00:00Z".to_owned()),
        report("L-2", now().to_string()),
    ];
    let request = json!({ "loans": loans }).to_string();
    let path = "/interlock.v1.Loans/ReportLoans";
    let answer = at_socket(&consortium.nodes[0], path, &["-H", JSON, "-d", &request]).json();

    let outcomes = &answer["outcomes"];
    assert_eq!(outcomes[0]["why"], "", "{answer}");
    for index in [1, 2] {
        let expected = json!({
            "code": "DIAGNOSTIC_CODE_LOAN_FIELD_IGNORED",
            "args": { "field": format!("loans[{index}].granted_at") },
        });
        assert_eq!(outcomes[index]["whyDiagnostic"], expected, "{answer}");
        assert_eq!(outcomes[index]["result"], outcomes[0]["result"], "{answer}");
    }
}

#[tokio::test]
async fn who_asks_wrongly_is_told_what_is_wrong() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let refused = |path, words: &[&str]| at_socket(acme, path, words).refusal();
    let expected = |status, code: &str, reason: &str| (status, code.to_owned(), reason.to_owned());
    let bad = expected(400, "invalid_argument", "BAD_REQUEST");

    let unknown = at_socket(acme, LOOKUP, &["-H", JSON, "-d", r#"{"subject":[]}"#]);
    assert_eq!(unknown.refusal(), bad);
    assert!(
        unknown.body.contains("unrecognized field name 'subject'"),
        "{unknown:?}"
    );
    let empty = at_socket(acme, LOOKUP, &["-H", JSON, "-d", "{}"]).json();
    let detail = |name: &str| {
        let details = empty["details"].as_array().expect("they are given");
        details
            .iter()
            .find(|detail| detail["type"] == name)
            .expect(name)
            .clone()
    };
    assert_eq!(
        detail("google.rpc.ErrorInfo")["debug"]["reason"],
        "BAD_REQUEST"
    );
    let bad_request = detail("google.rpc.BadRequest");
    assert_eq!(
        bad_request["debug"]["fieldViolations"][0]["field"],
        "subjects"
    );
    assert!(
        !bad_request["value"]
            .as_str()
            .expect("base64")
            .ends_with('=')
    );
    assert_eq!(refused(LOOKUP, &["-H", JSON, "-d", ""]), bad);
    assert_eq!(
        refused(
            LOOKUP,
            &["-H", JSON, "-H", "connect-timeout-ms: soon", "-d", "{}"]
        ),
        bad
    );

    // curl says that it sends a form, unless it is told otherwise.
    assert_eq!(
        refused(LOOKUP, &["-d", "{}"]),
        expected(415, "unimplemented", "BAD_HTTP_REQUEST")
    );
    let get = at_socket(acme, LOOKUP, &[]);
    assert_eq!((get.status, &*get.headers["allow"]), (405, "POST"));
    for path in [
        "/",
        "/interlock.v1.Platform/LookUp",
        "/interlock.peer.v1.Gossip/Push",
    ] {
        let answer = refused(path, &["-H", JSON, "-d", "{}"]);
        assert_eq!(answer, expected(404, "unimplemented", "BAD_HTTP_REQUEST"));
    }
    let stream = at_socket(
        acme,
        "/interlock.v1.Platform/StreamLookup",
        &["-H", JSON, "-d", "{}"],
    );
    assert_eq!(stream.status, 501);
    assert!(stream.body.contains("stream of requests"), "{stream:?}");

    let large = acme.path("large.json");
    std::fs::write(&large, vec![b' '; (4 << 20) + 1]).expect("its home is ours");
    let large = format!("@{}", large.display());
    assert_eq!(
        refused(LOOKUP, &["-H", JSON, "--data-binary", &large]),
        expected(400, "out_of_range", "BODY_TOO_LARGE")
    );
}

#[tokio::test]
async fn tokens_hold_for_json_as_for_grpc() {
    let (consortium, api) = guarded().await;
    let acme = &consortium.nodes[0];
    let reporter = create(acme, "collections", &["--role", "flag"]);
    let reader = create(acme, "loans", &["--role", "lookup", "--rate", "1"]);
    let url = format!("{api}{LOOKUP}");
    let look_up = |token: Option<&str>| {
        let token = token.map(|token| format!("authorization: Bearer {token}"));
        let body = ask(1);
        let mut words = vec![url.as_str(), "-H", JSON, "-d", &body];
        words.extend(token.iter().flat_map(|token| ["-H", token]));
        curl(&words)
    };
    let refused = |status, code: &str, reason: &str| (status, code.to_owned(), reason.to_owned());
    let nobody = look_up(None);
    assert_eq!(
        nobody.refusal(),
        refused(401, "unauthenticated", "NO_TOKEN")
    );
    assert_eq!(nobody.headers["www-authenticate"], "Bearer");
    assert_eq!(
        look_up(Some("ilk_1")).refusal(),
        refused(401, "unauthenticated", "BAD_TOKEN")
    );
    assert_eq!(
        look_up(Some(&reporter)).refusal(),
        refused(403, "permission_denied", "MISSING_ROLE")
    );
    let found = look_up(Some(&reader));
    assert_eq!(found.status, 200, "{found:?}");
    let hurried = eventually("the token's rate is used up", async || {
        let answer = look_up(Some(&reader));
        if answer.status == 429 {
            Ok(answer)
        } else {
            Err(format!("{answer:?}"))
        }
    })
    .await;
    assert_eq!(hurried.refusal().2, "TOO_MANY_CALLS");
    assert_eq!(hurried.headers["retry-after"], "1");
    // Who may not call learns what there is.
    assert_eq!(
        curl(&[&format!("{api}/openapi.json")]).json()["openapi"],
        "3.1.0"
    );
}

#[tokio::test]
async fn a_page_of_another_site_is_not_allowed_to_call() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &consortium.nodes[0];
    let origin = ["-H", "origin: https://elsewhere.example"];
    let body = ask(1);
    // Without asking first, a browser sends only forms and texts.
    for content_type in [
        "text/plain",
        "application/x-www-form-urlencoded",
        "multipart/form-data",
    ] {
        let content_type = format!("content-type: {content_type}");
        let answer = at_socket(acme, LOOKUP, &["-H", &content_type, "-d", &body]);
        assert_eq!(answer.status, 415, "{answer:?}");
    }
    // Before it sends JSON it asks, and is not allowed to.
    let asks = ["-X", "OPTIONS", "-H", "access-control-request-method: POST"];
    let answer = at_socket(acme, LOOKUP, &[&asks[..], &origin].concat());
    let allows = |name: &String| name.starts_with("access-control-");
    assert_eq!(answer.status, 405);
    assert!(!answer.headers.keys().any(allows), "{answer:?}");
}

/// A curl that goes on, whose output is in a file.
fn follow(node: &Node, path: &str, body: &str) -> Process {
    let output = std::fs::File::create(node.path("lines")).expect("its home is ours");
    let mut command = Command::new("curl");
    command.args([
        "--silent",
        "--no-buffer",
        "-H",
        JSON,
        "-d",
        body,
        "--unix-socket",
    ]);
    command
        .arg(node.path("interlock.sock"))
        .arg(format!("http://localhost{path}"));
    Process::spawn(command.stdout(output), node.path("curl.log"))
}

#[tokio::test]
async fn a_stream_is_a_line_for_each_answer_and_says_why_it_ends() {
    let mut consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let acme = &mut consortium.nodes[0];
    let path = "/interlock.v1.Platform/WatchDecisions";
    let _curl = follow(acme, path, r#"{"start":"WATCH_START_TAIL"}"#);
    let lines = |acme: &Node| {
        let text = std::fs::read_to_string(acme.path("lines")).expect("it is there");
        let whole = text.rsplit_once('\n').map_or("", |(whole, _)| whole);
        let lines = whole
            .lines()
            .map(|line| serde_json::from_str(line).expect("JSON"));
        lines.collect::<Vec<Value>>()
    };
    eventually("the stream is open", async || {
        let found = lines(acme);
        if found.is_empty() {
            Err("no line".to_owned())
        } else {
            Ok(())
        }
    })
    .await;
    acme.raise(flag(tag(3), Severity::High)).await;
    eventually("the decision is told", async || {
        let found = lines(acme);
        let subject = json!(base64(&tag(3).0));
        let told = found.iter().any(|line| line["event"]["subject"] == subject);
        if told {
            Ok(())
        } else {
            Err(format!("{found:?}"))
        }
    })
    .await;
    assert!(acme.terminate().await.success());
    let last = eventually("the last line says why", async || {
        let last = lines(acme).pop().expect("there are some");
        if last.get("error").is_some() {
            Ok(last)
        } else {
            Err(last.to_string())
        }
    })
    .await;
    assert_eq!(
        (&last["error"]["code"], &last["error"]["reason"]),
        (&json!("unavailable"), &json!("SHUTTING_DOWN"))
    );
}

#[tokio::test]
async fn json_over_tls_speaks_both_versions_of_http() {
    let mut consortium = Consortium::found(&["acme"]);
    let host = HOST.to_string();
    let listen = reserve_address();
    let acme = &mut consortium.nodes[0];
    let authority = acme.path("ca.crt");
    install(acme, Authority::new(&authority).certify(&host));
    let api =
        format!("listen = \"{listen}\"\ncertificate = \"api.crt\"\nkey = \"api.key\"\nsocket =");
    acme.edit("node.toml", "socket =", &api);
    acme.forced = true;
    acme.start();
    acme.answers().await;
    let token = format!(
        "authorization: Bearer {}",
        create(acme, "loans", &["--role", "lookup"])
    );
    let (url, authority) = (
        format!("https://{listen}{LOOKUP}"),
        authority.display().to_string(),
    );
    for version in ["--http1.1", "--http2"] {
        let body = ask(1);
        let words = [
            "--cacert", &authority, version, &url, "-H", JSON, "-H", &token, "-d", &body,
        ];
        let answer = curl(&words);
        assert_eq!(answer.status, 200, "{version}: {answer:?}");
    }
}
