//! Tools such as grpcurl and Postman ask a node which services it has.

use interlock_wire::methods::Method;
use tokio_stream::StreamExt as _;

use crate::support::consortium::Consortium;

/// The names of the services that a node lists in one version of the protocol.
macro_rules! services {
    ($version:ident, $channel:expr) => {{
        use tonic_reflection::pb::$version::{
            ServerReflectionRequest, server_reflection_client::ServerReflectionClient,
            server_reflection_request::MessageRequest, server_reflection_response::MessageResponse,
        };
        let message_request = Some(MessageRequest::ListServices(String::new()));
        let asked = ServerReflectionRequest {
            host: String::new(),
            message_request,
        };
        let mut client = ServerReflectionClient::new($channel);
        let answers = client
            .server_reflection_info(tokio_stream::once(asked))
            .await;
        let answer = answers.expect("it is served").into_inner().next().await;
        match answer
            .expect("an answer")
            .expect("a good one")
            .message_response
        {
            Some(MessageResponse::ListServicesResponse(listed)) => listed
                .service
                .into_iter()
                .map(|service| service.name)
                .collect::<Vec<String>>(),
            other => panic!("{other:?}"),
        }
    }};
}

#[tokio::test]
async fn old_and_new_tools_find_the_services() {
    let consortium = Consortium::start(&["acme"], 1).await;
    let channel = async || consortium.nodes[0].channel().await.expect("it answers");
    for found in [
        services!(v1, channel().await),
        services!(v1alpha, channel().await),
    ] {
        // Only a node in a simulation serves `Step`.
        for method in Method::ALL.iter().filter(|it| **it != Method::Step) {
            let is_its_service = |name| method.path().starts_with(&format!("/{name}/"));
            assert!(
                found.iter().any(is_its_service),
                "{method:?} is not in {found:?}"
            );
        }
        assert!(
            !found.iter().any(|name| name.starts_with("interlock.peer")),
            "{found:?}"
        );
    }
}
