//! Who may call a node, what is recorded of that, and what one employee can do.

use std::os::unix::fs::PermissionsExt as _;

use interlock_client::view::ErrorReason;
use interlock_wire::v1::platform_client::PlatformClient;
use interlock_wire::v1::{self, Severity};

use super::{assert_refused, borrower, found};
use crate::support::approvals::{approval, pending, reason, staff};
use crate::support::calls::{flag, lookup_request, raising, subject, tag};
use crate::support::commands::{CONSENT, cli};
use crate::support::doctor::{check, text};
use crate::support::process::reserve_address;
use crate::support::tokens::{create, with_token};

#[tokio::test]
async fn a_node_does_not_guess_its_country_or_time_zone() {
    let consortium = found(&["acme"]);
    let acme = &consortium.nodes[0];
    assert!(check(acme).status.success());

    acme.edit("node.toml", "country =", "# country =");
    acme.edit("node.toml", "time_zone =", "# time_zone =");
    for message in [acme.refused().await.stderr, text(&check(acme).stderr)] {
        let names_both = message.contains("`country`") && message.contains("`time_zone`");
        assert!(names_both, "{message}");
    }
}

#[tokio::test]
async fn a_tcp_listener_needs_tokens() {
    let consortium = found(&["acme"]);
    let address = reserve_address();
    consortium.nodes[0].set("api.listen", address.as_str());
    let consortium = consortium.run(1).await;
    let connected = PlatformClient::connect(format!("http://{address}")).await;
    let mut client = connected.expect("the node listens");
    let request = v1::LookupRequest {
        subjects: vec![subject(tag(1))],
        ..lookup_request()
    };

    let refusal = client.lookup(request.clone()).await.expect_err("no token");
    assert_eq!(refusal.code(), tonic::Code::Unauthenticated);
    let token = create(&consortium.nodes[0], "loans", &["--role", "lookup"]);
    let answer = client.lookup(with_token(request, &token)).await;
    answer.expect("a backend's token is accepted");
}

#[tokio::test]
async fn a_look_up_needs_consent_and_is_logged() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];
    let lookup = format!("lookup {}", borrower(1));
    assert_refused(acme, &lookup, "consent");

    cli(acme, "", &format!("{lookup} {CONSENT}")).expect("it has consent");
    let log = cli(acme, "", "-o json audit lookup-log").expect("there is a log");
    assert!(log.contains("K-1"), "{log}");
}

#[tokio::test]
async fn a_proof_is_private_and_is_verified_against_a_consortium() {
    let consortium = found(&["acme"]).run(1).await;
    let acme = &consortium.nodes[0];
    acme.raise(flag(tag(1), Severity::High)).await;
    let export = format!(
        "proof export --tag {} --names-lenders {CONSENT} --out a.proof",
        tag(1)
    );
    cli(acme, "", &export).expect("the socket's owner may export");

    let file = std::fs::metadata(acme.path("a.proof")).expect("it was written");
    assert_eq!(file.permissions().mode() & 0o777, 0o600);
    assert_refused(acme, "proof verify a.proof", "--charter");
    cli(acme, "", "proof verify a.proof --charter charter.toml").expect("it is ours");
}

#[tokio::test]
async fn an_approval_covers_no_more_than_was_requested() {
    let consortium = found(&["acme", "bolt"]).run(2).await;
    let (acme, bolt) = (&consortium.nodes[0], &consortium.nodes[1]);
    let (clerk, checker) = (staff(acme, "li", "flag"), staff(acme, "wang", "review"));
    let id = pending(clerk.call(&raising(flag(tag(1), Severity::Critical))).await);

    // Alone, the flag would have reduced a limit. Beside this one, it locks.
    bolt.raise(flag(tag(1), Severity::Critical)).await;
    consortium.agreed().await;
    let refusal = reason(checker.call(&approval(id)).await);
    assert_eq!(refusal, ErrorReason::ActionConflict);
}
