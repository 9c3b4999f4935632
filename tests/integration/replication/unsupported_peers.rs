//! Peers whose hello shows an unsupported program.

use interlock_wire::peer::{self, push_frame::Kind};

use super::withholding::Lair;
use crate::eventually;
use crate::support::consortium::{Consortium, run};
use crate::support::doctor::doctor_output;
use crate::support::hostile::{Stream, reason};

const CAUSE: &str = "a node of bolt does not know charter rules 4";

/// The reason with which the first node refuses a stream that the last member opens with this hello.
async fn refusal(consortium: &Consortium, hello: peer::Hello) -> String {
    let mut client = eventually("the node accepts its member", async || {
        let dialled = consortium
            .dial(&consortium.nodes[0], &consortium.traitor())
            .await;
        dialled.map_err(|error| format!("{error:?}"))
    })
    .await;
    let opened = Stream::open(&mut client, Kind::Hello(hello)).await;
    reason(&opened.err().expect("the hello is refused"))
}

#[tokio::test]
async fn a_peer_without_rules_4_is_refused_until_it_upgrades() {
    // The charter's own rules make no difference.
    let consortium = Consortium::found(&["acme", "bolt"])
        .with_rules(3)
        .run(1)
        .await;
    let acme = &consortium.nodes[0];
    let hello = peer::Hello {
        newest_rules: 3,
        ..consortium.hello()
    };
    for _ in 0..2 {
        assert_eq!(refusal(&consortium, hello.clone()).await, "PROGRAM_TOO_OLD");
    }
    assert_eq!(acme.log().matches(CAUSE).count(), 1, "{}", acme.log());

    consortium.meet(acme).await;
}

#[tokio::test]
async fn the_operator_sees_why_a_dialled_peer_is_refused() {
    let consortium = Consortium::found(&["acme", "bolt"]);
    // The first programs send neither their rules nor a digest.
    let hello = peer::Hello {
        newest_rules: 0,
        charters: Vec::new(),
        ..consortium.hello()
    };
    let _bolt = Lair::saying(&consortium, hello).await;
    let consortium = consortium.run(1).await;
    let acme = &consortium.nodes[0];

    eventually("the cause is shown", async || {
        let bolt = acme.peers().await.peers.remove(0);
        let is_refused = !bolt.dialled && bolt.last_error.contains(CAUSE);
        is_refused.then_some(()).ok_or(bolt.last_error)
    })
    .await;
    let peers = run(&["node", "peers", "--node", &acme.api()]);
    for output in [acme.log(), peers, doctor_output(acme).1] {
        assert!(output.contains(CAUSE), "{output}");
    }
}

#[tokio::test]
async fn a_hello_without_a_digest_of_its_charters_is_a_bad_frame() {
    let consortium = Consortium::start(&["acme", "bolt"], 1).await;
    let hello = peer::Hello {
        charters: Vec::new(),
        ..consortium.hello()
    };
    assert_eq!(refusal(&consortium, hello).await, "BAD_FRAME");
}
