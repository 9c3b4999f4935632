use std::collections::HashMap;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD_NO_PAD;
use http_body_util::{BodyExt as _, Full};
use hyper::StatusCode;
use hyper::body::Bytes;
use interlock_wire::v1;
use prost_reflect::DescriptorPool;
use serde_json::json;
use tonic::{Code, Status, Streaming};
use tonic_types::{ErrorDetails, StatusExt as _};

use super::*;
use crate::listeners::json::answer::json_lines;
use crate::listeners::json::codec::AnswerDecoder;
use crate::listeners::json::descriptors::DESCRIPTORS;
use crate::listeners::json::error::error_line;

/// The API of 0.4.0, whatever the newest release is.
const RELEASED: &[u8] = include_bytes!(concat!(
    env!("CARGO_MANIFEST_DIR"),
    "/../../tests/released/42095e34/api.binpb"
));
const PREFIX: &str = "DIAGNOSTIC_CODE_";

struct Case {
    number: i32,
    name: &'static str,
    expected: &'static str,
}

/// Each of today's codes, and the unused numbers between and after them.
fn cases() -> Vec<Case> {
    let codes = |pool: &DescriptorPool| {
        pool.all_enums()
            .find(is_diagnostic_code)
            .expect("it exists")
    };
    let released = codes(&DescriptorPool::decode(RELEASED).expect("valid descriptors"));
    let last = codes(&DESCRIPTORS)
        .values()
        .map(|it| it.number())
        .max()
        .expect("there are codes");
    let case = |number: i32| {
        let name = DiagnosticCode::try_from(number).map_or("FUTURE", DiagnosticCode::name);
        let expected = if released.get_value(number).is_some() {
            name
        } else {
            "UNSPECIFIED"
        };
        Case {
            number,
            name,
            expected,
        }
    };
    (0..last + 10).map(case).collect()
}

#[tokio::test]
async fn messages_have_only_released_codes_and_keep_their_text() {
    let cases = cases();
    let mut frames = vec![];
    for case in &cases {
        let diagnostic = v1::Diagnostic {
            code: case.number,
            ..Default::default()
        };
        let outcome = v1::LoanOutcome {
            why: "the text".to_owned(),
            why_diagnostic: Some(diagnostic.with("days", 3)),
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
    for Case {
        number, expected, ..
    } in cases
    {
        let line = lines
            .next()
            .expect("a line for each message")
            .expect("JSON");
        let expected = json!({ "code": format!("{PREFIX}{expected}"), "args": { "days": "3" } });
        assert_eq!(
            line["outcomes"][0]["whyDiagnostic"], expected,
            "code {number}"
        );
        assert_eq!(line["outcomes"][0]["why"], "the text");
    }
}

#[test]
fn errors_have_only_released_codes_in_both_forms_of_a_detail() {
    for Case { name, expected, .. } in cases() {
        let metadata = HashMap::from([(CODE_KEY.to_owned(), name.to_owned())]);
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

#[test]
fn warning_headers_have_only_released_codes() {
    for Case { name, expected, .. } in cases() {
        let mut headers = HeaderMap::new();
        headers.insert(
            WARNING_CODE_HEADER,
            format!("{PREFIX}{name}").parse().expect("ASCII"),
        );
        replace_in_headers(&mut headers);
        assert_eq!(headers[WARNING_CODE_HEADER], format!("{PREFIX}{expected}"));
    }
}
