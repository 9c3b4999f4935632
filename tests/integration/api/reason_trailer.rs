//! Every refusal repeats its reason in a text trailer.

use interlock_wire::v1;
use interlock_wire::v1::platform_client::PlatformClient;

use crate::soon;
use crate::support::commands::json;
use crate::support::hostile::reason_trailer;
use crate::support::tokens::{create, guarded, with_token};

#[tokio::test]
async fn handlers_middleware_and_ended_streams_send_it() {
    let (consortium, api) = guarded().await;
    let acme = &consortium.nodes[0];
    let token = create(acme, "w", &["--role", "watch"]);
    let mut client = PlatformClient::connect(api).await.expect("it listens");

    let lookup = v1::LookupRequest::default;
    let anonymous = client.lookup(lookup()).await.expect_err("no token");
    assert_eq!(reason_trailer(&anonymous), "NO_TOKEN");
    let forbidden = client.lookup(with_token(lookup(), &token)).await;
    assert_eq!(
        reason_trailer(&forbidden.expect_err("no role")),
        "MISSING_ROLE"
    );

    let watch = |cursor: &str| {
        let request = v1::WatchDecisionsRequest {
            cursor: cursor.to_owned(),
            ..Default::default()
        };
        with_token(request, &token)
    };
    let malformed = client.watch_decisions(watch("x")).await;
    assert_eq!(
        reason_trailer(&malformed.expect_err("no cursor")),
        "BAD_CURSOR"
    );

    let stream = client.watch_decisions(watch("")).await;
    let mut stream = stream.expect("it opens").into_inner();
    json(acme, "token revoke w --yes");
    let ended = soon("the stream ends", stream.trailers()).await;
    assert_eq!(reason_trailer(&ended.expect_err("revoked")), "BAD_TOKEN");
}
