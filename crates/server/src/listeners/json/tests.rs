use interlock_gateway::json_to_grpc;
use prost_reflect::MethodDescriptor;

use super::descriptors::DESCRIPTORS;
use super::*;

fn methods() -> impl Iterator<Item = MethodDescriptor> {
    let services = DESCRIPTORS.services();
    services.flat_map(|service| service.methods().collect::<Vec<_>>())
}

#[test]
fn the_methods_of_the_api_are_there_and_those_between_nodes_are_not() {
    let served = |path: &str| descriptors::method(path).is_some();
    assert!(served("/interlock.v1.Platform/Lookup") && served("/grpc.health.v1.Health/Check"));
    let others = [
        "",
        "/",
        "/interlock.v1.Platform",
        "/interlock.v1.Platform/lookup",
    ];
    assert!(!others.into_iter().any(served));
    let between_nodes =
        |method: &MethodDescriptor| method.full_name().starts_with("interlock.peer");
    assert!(
        methods().any(|method| between_nodes(&method)),
        "they are described"
    );
    for method in methods().filter(between_nodes) {
        assert!(!served(&format!(
            "/{}/{}",
            method.parent_service().full_name(),
            method.name()
        )));
    }
}

#[test]
fn the_line_of_an_error_cannot_be_an_answer() {
    for method in methods().filter(MethodDescriptor::is_server_streaming) {
        let answer = method.output();
        assert!(
            answer.get_field_by_json_name("error").is_none(),
            "{}",
            answer.full_name()
        );
    }
}

#[test]
fn a_wrong_body_is_refused_by_name_and_place_but_never_by_value() {
    let lookup = descriptors::method("/interlock.v1.Platform/Lookup").expect("it is served");
    let refused = |body: &str| {
        let read = json_to_grpc(lookup.input(), body.as_bytes());
        read.expect_err("it is wrong").message().to_owned()
    };
    let cases = [
        (
            r#"{"subject":[]}"#,
            "body: unrecognized field name 'subject' at line 1 column 10",
        ),
        (
            r#"{"subjects":[{"identifier":{"idType":"ID_TYPE_CAR"}}]}"#,
            "body: unrecognized enum value 'ID_TYPE_CAR' at line 1 column 50",
        ),
        (
            r#"{"subjects":"11010519491231002X"}"#,
            "body: invalid type: string …, expected a list at line 1 column 32",
        ),
        (
            r#"{"subjects":13800138001}"#,
            "body: invalid type: integer …, expected a list at line 1 column 23",
        ),
        (
            r#"{"subjects":[{"identifier":{"idType":"13800138001"}}]}"#,
            "body: unrecognized enum value … at line 1 column 50",
        ),
        (
            r#"{"a'13800138001":1}"#,
            "body: unrecognized field name … at line 1 column 16",
        ),
        ("", "body: EOF while parsing a value at line 1 column 0"),
        ("{} {}", "body: trailing characters at line 1 column 4"),
    ];
    for (body, expected) in cases {
        assert_eq!(
            refused(body),
            format!("{expected} (GET /openapi.json has the names)")
        );
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn only_a_small_body_is_parsed_on_the_serving_thread() {
    for (size, is_inline) in [(1 << 10, true), (1 << 20, false)] {
        let (head, body) = Request::new(Body::new(" ".repeat(size))).into_parts();
        let thread = RequestBody::new(&head, body)
            .parse(|_| Ok(std::thread::current().id()))
            .await;
        assert_eq!(
            thread.expect("it fits") == std::thread::current().id(),
            is_inline
        );
    }
}
