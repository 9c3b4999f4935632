use std::collections::HashMap;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD_NO_PAD;
use http_body_util::{BodyExt as _, Full};
use hyper::StatusCode;
use hyper::body::Bytes;
use interlock_wire::{CODE_KEY, v1};
use prost::Message as _;
use serde_json::json;
use tonic::{Code, Status, Streaming};
use tonic_types::pb::ErrorInfo;
use tonic_types::{ErrorDetails, StatusExt as _};

use super::*;
use crate::listeners::json::answer::json_lines;
use crate::listeners::json::codec::AnswerDecoder;
use crate::listeners::json::descriptors::DESCRIPTORS;
use crate::listeners::json::error::error_line;

const PREFIX: &str = "DIAGNOSTIC_CODE_";

struct Case {
    number: i32,
    expected: &'static str,
}

/// Each code, and the unused numbers between and after them.
fn cases() -> Vec<Case> {
    let codes = DESCRIPTORS.all_enums().find(is_diagnostic_code);
    let last = codes
        .expect("it exists")
        .values()
        .map(|it| it.number())
        .max()
        .expect("there are codes");
    let case = |number: i32| Case {
        number,
        expected: DiagnosticCode::try_from(number).map_or("UNSPECIFIED", DiagnosticCode::name),
    };
    (0..last + 10).map(case).collect()
}

#[tokio::test]
async fn messages_have_every_known_code_and_never_a_number() {
    let cases = cases();
    let mut frames = vec![];
    for case in &cases {
        let diagnostic = v1::Diagnostic {
            code: case.number,
            ..Default::default()
        };
        let diagnostic = diagnostic.with("days", 3);
        let outcome = v1::LoanOutcome {
            why: "the text".to_owned(),
            why_diagnostic: Some(diagnostic.clone()),
            diagnostics: vec![diagnostic; 2],
            ..Default::default()
        };
        let response = v1::ReportLoansResponse {
            outcomes: vec![outcome],
            ..Default::default()
        };
        frames.push(0);
        frames.extend(
            u32::try_from(response.encoded_len())
                .expect("it is small")
                .to_be_bytes(),
        );
        frames.extend(response.encode_to_vec());
    }
    let kind = DESCRIPTORS.get_message_by_name("interlock.v1.ReportLoansResponse");
    let decoder = AnswerDecoder(kind.expect("it exists"));
    let body = Full::new(Bytes::from(frames));
    let stream = Streaming::new_response(decoder, body, StatusCode::OK, None, None);
    let lines = json_lines(stream, None)
        .into_body()
        .collect()
        .await
        .expect("it ends")
        .to_bytes();

    let mut lines = serde_json::Deserializer::from_slice(&lines).into_iter::<serde_json::Value>();
    for Case { number, expected } in cases {
        let line = lines
            .next()
            .expect("a line for each message")
            .expect("JSON");
        let expected = json!({ "code": format!("{PREFIX}{expected}"), "args": { "days": "3" } });
        assert_eq!(
            line["outcomes"][0]["whyDiagnostic"], expected,
            "code {number}"
        );
        assert_eq!(
            line["outcomes"][0]["diagnostics"],
            json!([expected, expected])
        );
        assert_eq!(line["outcomes"][0]["why"], "the text");
    }
}

#[test]
fn errors_have_every_code_in_both_forms_of_a_detail() {
    for Case { expected, .. } in cases() {
        let metadata = HashMap::from([(CODE_KEY.to_owned(), expected.to_owned())]);
        let details = ErrorDetails::with_error_info("BAD_REQUEST", "interlock", metadata);
        let status = Status::with_error_details(Code::InvalidArgument, "the text", details);
        let line: serde_json::Value = serde_json::from_slice(&error_line(&status)).expect("JSON");
        assert_eq!(line["error"]["message"], "the text");

        let detail = &line["error"]["details"][0];
        assert_eq!(detail["debug"]["metadata"][CODE_KEY], expected);
        let value = BASE64_STANDARD_NO_PAD.decode(detail["value"].as_str().expect("text"));
        let info = ErrorInfo::decode(value.expect("base64").as_slice()).expect("protobuf");
        assert_eq!(info.metadata[CODE_KEY], expected);
    }
}
