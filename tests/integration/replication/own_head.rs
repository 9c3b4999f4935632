//! A node never signs a number of its feed again: not after it has lost everything, and not beside
//! another process that signs with its key.

use std::process::Output;

use interlock_record::{FeedHead, VerifiedRecord};
use interlock_wire::peer::{self, push_frame};
use interlock_wire::v1::Severity;
use tonic::Code;

use crate::eventually;
use crate::support::calls::{flag, raising, tag};
use crate::support::consortium::Consortium;
use crate::support::hostile::{feed, harm, reason, record};
use crate::support::node::{FORCED, Node, program};
use crate::support::process::Process;

/// Three records that a node signed before it lost everything.
fn signed_before(consortium: &Consortium, node: &Node) -> Vec<VerifiedRecord> {
    let (mut head, mut records) = (FeedHead::empty(), Vec::new());
    for number in 0..3 {
        let context = consortium.context(feed(&node.name, 1));
        let next = record(&head, &node.key(), context, harm(tag(number)));
        head = head.next(&next).expect("it follows");
        records.push(next);
    }
    records
}

/// A complete list of heads with this one, and its signed header.
fn shown(consortium: &Consortium, record: &VerifiedRecord) -> peer::Frontier {
    let hello = consortium.hello();
    let (header, signed) = (record.header(), record.signed());
    let head = peer::Head {
        member: header.feed.member.to_string(),
        feed: header.feed.number.0,
        sequence: header.sequence,
        id: record.id().0.to_vec(),
        header: signed.header.clone(),
        signature: signed.signature.0.to_vec(),
    };
    peer::Frontier {
        heads: vec![head],
        complete: true,
        charter_version: hello.charter_version,
        charters: hello.charters,
        ..peer::Frontier::default()
    }
}

#[tokio::test]
async fn a_node_that_lost_everything_does_not_sign_below_what_a_member_shows() {
    let mut consortium = Consortium::found(&["acme", "bolt"]);
    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    let records = signed_before(&consortium, &consortium.nodes[0]);
    let (last, acme) = (&records[2], &consortium.nodes[0]);

    // What the node's key did not sign shows nothing.
    let mut stream = consortium.meet(acme).await;
    let mut forged = shown(&consortium, last);
    forged.heads[0].signature[0] ^= 1;
    stream.send(Some(push_frame::Kind::Frontier(forged))).await;
    assert_eq!(stream.refusal().await, Ok("BAD_SIGNATURE".to_owned()));
    let mut other = shown(&consortium, &records[1]);
    (other.heads[0].sequence, other.heads[0].id) = (3, last.id().0.to_vec());
    stream.send(Some(push_frame::Kind::Frontier(other))).await;
    assert_eq!(stream.refusal().await, Ok("BAD_FRAME".to_owned()));
    assert_eq!(acme.status().await.missing_head, None);

    stream
        .send(Some(push_frame::Kind::Frontier(shown(&consortium, last))))
        .await;
    let says = format!("record 3 is {:.12}: bolt has shown it", last.id());
    let waits = async |node: &Node| {
        eventually("it waits for its record", async || {
            let status = node.status().await;
            let missing = status.missing_head.map_or(0, |head| head.sequence);
            let named =
                status.not_signing.contains(&says) && status.missing_head_shown_by == "bolt";
            if named && missing == 3 {
                Ok(())
            } else {
                Err(status.not_signing)
            }
        })
        .await;
        let raised = node
            .platform()
            .await
            .raise_flags(raising(flag(tag(9), Severity::High)))
            .await;
        let refused = raised.expect_err("it would fork its own feed");
        assert_eq!(
            (refused.code(), reason(&refused).as_str()),
            (Code::Unavailable, "NOT_SIGNING")
        );
        assert!(refused.message().contains(&says), "{refused:?}");
    };
    waits(acme).await;
    let kept = std::fs::read_to_string(acme.path("last-signed")).expect("text");
    assert!(kept.contains("sequence = 3\n"), "{kept}");

    // The member is gone, and the node restarts.
    drop(stream);
    consortium.nodes[0].kill();
    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    waits(&consortium.nodes[0]).await;

    // Only its operator gives the record up.
    consortium.nodes[0].terminate().await;
    consortium.nodes[0].forced = true;
    consortium.nodes[0].start();
    let acme = &consortium.nodes[0];
    acme.answers().await;
    acme.raise(flag(tag(9), Severity::High)).await;
    let entries = acme.journal_after("").await;
    let forced = entries
        .iter()
        .find(|entry| entry.kind == "SIGNING_FORCED")
        .expect("journaled");
    let detail: serde_json::Value = serde_json::from_str(&forced.detail).expect("JSON");
    let given_up = serde_json::json!({
        "first": 1, "last": 3, "record": last.id().to_string(), "shown_by": "bolt",
    });
    assert_eq!(
        detail,
        serde_json::json!({ "reason": FORCED, "given_up": given_up })
    );
    let log = acme.log();
    assert!(
        log.contains("gives up these records") && log.contains("shown_by=\"bolt\""),
        "{log}"
    );
}

#[tokio::test]
async fn a_node_that_lost_everything_goes_on_after_its_last_record() {
    let mut consortium = Consortium::start(&["acme", "bolt", "coil"], 3).await;
    for number in 1..4 {
        consortium.nodes[0]
            .raise(flag(tag(number), Severity::High))
            .await;
    }
    consortium.agreed().await;
    consortium.nodes[0].terminate().await;
    std::fs::remove_dir_all(consortium.nodes[0].path("data")).expect("it is ours");
    std::fs::remove_file(consortium.nodes[0].path("last-signed")).expect("it is ours");
    consortium.nodes[0].start();
    let acme = &consortium.nodes[0];
    acme.answers().await;
    eventually("it signs again", async || {
        let raised = acme
            .platform()
            .await
            .raise_flags(raising(flag(tag(4), Severity::High)))
            .await;
        raised
            .map(drop)
            .map_err(|status| status.message().to_owned())
    })
    .await;
    consortium.agreed().await;
    for node in &consortium.nodes {
        let status = node.status().await;
        let head = status
            .frontier
            .iter()
            .find(|head| head.member == "acme")
            .expect("it is known");
        assert_eq!(
            (head.sequence, status.equivocations),
            (4, 0),
            "{}",
            node.name
        );
    }
}

/// Runs a signer with a node's key and a state of its own; it ought to refuse.
fn second_signer(consortium: &Consortium, node: &Node, key: &str) -> Output {
    let (feed, id) = (format!("{}/1", node.name), consortium.id().to_string());
    program()
        .args([
            "key",
            "signer",
            "--stdio",
            "--feed",
            &feed,
            "--consortium",
            &id,
            "--key",
        ])
        .arg(node.path(key))
        .arg("--state")
        .arg(node.path("second.signed"))
        .output()
        .expect("the program starts")
}

#[tokio::test]
async fn a_second_process_with_the_key_does_not_start_and_names_the_first() {
    let mut consortium = Consortium::found(&["acme"]);
    consortium.nodes[0].start();
    consortium.nodes[0].answers().await;
    let acme = &consortium.nodes[0];
    let in_use = |key: &str, process: u32, what: &str| {
        format!("{key} is in use by process {process} (interlock {what})")
    };
    let by_node = in_use("feed.key", acme.process_id(), "node run");
    let ended = second_signer(&consortium, acme, "feed.key");
    let stderr = String::from_utf8_lossy(&ended.stderr);
    assert!(
        ended.status.code() == Some(8) && stderr.contains(&by_node),
        "{stderr}"
    );
    // A node with directories of its own.
    acme.edit(
        "node.toml",
        "\"data\"",
        "\"data-2\"\nlast_signed = \"signed-2\"",
    );
    acme.edit("node.toml", "\"interlock.sock\"", "\"second.sock\"");
    let ended = acme.refused().await;
    assert!(
        ended.code == Some(8) && ended.stderr.contains(&by_node),
        "{ended:?}"
    );
    assert!(!acme.path("data-2").exists() && !acme.path("signed-2").exists());

    // A process that is killed leaves no lock.
    consortium.nodes[0].kill();
    let acme = &consortium.nodes[0];
    std::fs::rename(acme.path("feed.key"), acme.path("held.key")).expect("both are ours");
    let (feed, id) = ("acme/1", consortium.id().to_string());
    let mut first = program();
    first
        .args([
            "key",
            "signer",
            "--feed",
            feed,
            "--consortium",
            &id,
            "--key",
        ])
        .arg(acme.path("held.key"));
    first.arg("--socket").arg(acme.path("signer.sock"));
    let first = Process::spawn(&mut first, acme.path("signer.log"));
    let connect = || std::os::unix::net::UnixStream::connect(acme.path("signer.sock")).ok();
    first.wait_for("the signer listens", connect).await;
    let ended = second_signer(&consortium, acme, "held.key");
    let stderr = String::from_utf8_lossy(&ended.stderr);
    let by_signer = in_use("held.key", first.id(), "key signer");
    assert!(
        ended.status.code() == Some(8) && stderr.contains(&by_signer),
        "{stderr}"
    );
}
