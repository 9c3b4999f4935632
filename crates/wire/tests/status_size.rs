//! Every error reaches the client whole, however much was wrong with the request: a real server and
//! a real client that accepts no more than 8 KiB of trailers.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use interlock_record::{IdType, IdentifierError};
use interlock_wire::Diagnose as _;
use interlock_wire::v1::stepping_client::SteppingClient;
use interlock_wire::v1::stepping_server::{Stepping, SteppingServer};
use interlock_wire::v1::{StepRequest, StepResponse};
use interlock_wire::{ErrorReason, MAX_STATUS_BYTES, Violations, refusal, refusal_for_now};
use proptest::prelude::*;
use proptest::test_runner::{Config, TestCaseError, TestRunner};
use tokio::net::TcpListener;
use tokio::runtime::Runtime;
use tokio_stream::wrappers::TcpListenerStream;
use tonic::codegen::http::HeaderValue;
use tonic::transport::{Channel, Endpoint, Server};
use tonic::{Code, Request, Response, Status};
use tonic_types::StatusExt as _;

/// What common clients accept at most, the names of the trailers included.
const CLIENT_LIMIT: u32 = 8 * 1024;

/// Answers every call with the status that it is given.
#[derive(Clone, Default)]
struct Refuser(Arc<Mutex<Option<Status>>>);

#[tonic::async_trait]
impl Stepping for Refuser {
    async fn step(&self, _: Request<StepRequest>) -> Result<Response<StepResponse>, Status> {
        Err(self
            .0
            .lock()
            .expect("nobody panics with it")
            .take()
            .expect("it was given"))
    }
}

struct Call {
    refuser: Refuser,
    client: SteppingClient<Channel>,
    runtime: Runtime,
}

impl Call {
    fn new() -> Self {
        let runtime = Runtime::new().expect("it starts");
        let refuser = Refuser::default();
        let service = SteppingServer::new(refuser.clone());
        let client = runtime.block_on(async {
            let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
            let address = listener.local_addr().expect("it has one");
            let incoming = TcpListenerStream::new(listener);
            tokio::spawn(
                Server::builder()
                    .add_service(service)
                    .serve_with_incoming(incoming),
            );
            let endpoint = Endpoint::from_shared(format!("http://{address}")).expect("an address");
            let endpoint = endpoint.http2_max_header_list_size(CLIENT_LIMIT);
            SteppingClient::new(endpoint.connect().await.expect("it listens"))
        });
        Self {
            refuser,
            client,
            runtime,
        }
    }

    /// The status as the client gets it, and what its message and details took on the way.
    fn refused_with(&self, status: Status) -> (Status, usize) {
        let headers = status.clone().into_http::<()>().into_parts().0.headers;
        let length = |name| headers.get(name).map_or(0, HeaderValue::len);
        let taken = length("grpc-message") + length("grpc-status-details-bin");
        *self.refuser.0.lock().expect("nobody panics with it") = Some(status);
        let mut client = self.client.clone();
        let call = client.step(StepRequest::default());
        (self.runtime.block_on(call).expect_err("it refuses"), taken)
    }
}

fn check(texts: &[(String, String)], call: &Call) -> Result<(), TestCaseError> {
    let mut violations = Violations::default();
    for (field, what) in texts {
        violations.add(field, what);
    }
    let status = violations
        .finish::<()>(None)
        .expect_err("nothing was given");
    let (got, taken) = call.refused_with(status);
    prop_assert!(taken <= MAX_STATUS_BYTES, "{taken} bytes");
    prop_assert_eq!(got.code(), Code::InvalidArgument);
    let details = got.get_error_details();
    prop_assert_eq!(
        details.error_info().map(|info| info.reason.as_str()),
        Some("BAD_REQUEST")
    );
    let named = details
        .bad_request()
        .map_or(0, |bad| bad.field_violations.len());
    prop_assert!(
        named > 0 || texts.is_empty(),
        "the first one is always named"
    );
    let rest = format!("({} more wrong fields are not named)", texts.len() - named);
    prop_assert_eq!(
        got.message().ends_with(&rest),
        named < texts.len(),
        "{}",
        got.message()
    );
    Ok(())
}

/// A text of any length and of any language: some of it is three times as long on the way.
fn text() -> impl Strategy<Value = String> {
    let ascii = ("[ -~]{0,40}", 0_usize..200).prop_map(|(text, times)| text.repeat(times));
    prop_oneof![
        "[a-z_\\[\\]0-9.]{1,40}",
        "\\PC{0,60}",
        "[一-龥]{0,900}",
        ascii
    ]
}

fn runner() -> TestRunner {
    TestRunner::new(Config {
        cases: 64,
        failure_persistence: None,
        ..Config::default()
    })
}

#[test]
fn any_number_of_wrong_fields_is_told() {
    let call = Call::new();
    let short = |count: usize| {
        let violation = |index| {
            (
                format!("subjects[{index}].identifier.value"),
                "wrong".to_owned(),
            )
        };
        (0..count).map(violation).collect::<Vec<_>>()
    };
    for count in (0..50).chain([130, 1_000, 100_000]) {
        check(&short(count), &call).expect("it is told");
    }
    let texts = proptest::collection::vec((text(), text()), 0..60);
    runner()
        .run(&texts, |texts| check(&texts, &call))
        .expect("it is told");
}

#[test]
fn a_code_and_its_arguments_fit_in_a_full_status() {
    let call = Call::new();
    let problem = IdentifierError::Character {
        id_type: IdType::ResidencePermit,
        position: usize::MAX,
    };
    for length in 1..64 {
        let mut violations = Violations::default();
        for _ in 0..100 {
            violations.add_diagnostic("f".repeat(length), problem.diagnostic(), problem);
        }
        let (_, taken) = call.refused_with(violations.finish::<()>(None).expect_err("invalid"));
        assert!(taken <= MAX_STATUS_BYTES, "{taken} bytes");
    }
}

#[test]
fn a_message_of_any_length_is_told() {
    let call = Call::new();
    let told = |message: String| {
        let forever = Duration::from_secs(315_576_000_000);
        let statuses = [
            (
                refusal(ErrorReason::UnknownStatement, &message),
                Code::NotFound,
            ),
            (
                refusal_for_now(ErrorReason::Overloaded, &message, forever),
                Code::ResourceExhausted,
            ),
        ];
        for (status, code) in statuses {
            let (got, taken) = call.refused_with(status);
            prop_assert!(taken <= MAX_STATUS_BYTES, "{taken} bytes");
            prop_assert_eq!(got.code(), code);
            prop_assert!(got.get_error_details().error_info().is_some());
            match got.message().strip_suffix('…') {
                Some(beginning) if got.message() != message => {
                    prop_assert!(message.starts_with(beginning));
                }
                _ => prop_assert_eq!(got.message(), &message),
            }
        }
        Ok(())
    };
    runner().run(&text(), told).expect("it is told");
}
