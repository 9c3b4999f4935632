//! A member that is suspended: what it said counts on, what it says meanwhile means nothing, nobody
//! speaks with it; and with a new feed it is back.

use interlock_record::SealContext;
use interlock_wire::v1::{self, Measure, Severity};

use crate::eventually;
use crate::governance::succession::{head_of, parted};
use crate::support::calls::{flag, lookup_request, raising, subject, tag};
use crate::support::consortium::Consortium;
use crate::support::decisions::decides;
use crate::support::governed::{SEEN_SOON, alike, all_at, said};
use crate::support::hostile::{feed, harm, reason, record, records};
use crate::support::node::Node;

async fn refuses(node: &Node) -> String {
    let raised = node
        .platform()
        .await
        .raise_flags(raising(flag(tag(9), Severity::High)))
        .await;
    reason(&raised.expect_err("its feed has ended"))
}

/// How many flags a node lists as its member's, and whether it says that its feed has ended.
async fn listed(node: &Node, all_feeds: bool) -> (usize, bool) {
    let request = v1::ListFlagsRequest {
        all_feeds,
        ..Default::default()
    };
    let listed = node
        .platform()
        .await
        .list_flags(request)
        .await
        .expect("it answers")
        .into_inner();
    (listed.flags.len(), listed.feed_ended)
}

/// Of which members a node says that it has not heard lately.
async fn unheard(node: &Node) -> Vec<String> {
    let request = v1::LookupRequest {
        subjects: vec![subject(tag(1))],
        ..lookup_request()
    };
    let answer = node
        .platform()
        .await
        .lookup(request)
        .await
        .expect("it answers")
        .into_inner();
    answer.freshness.expect("it is always told").members_unheard
}

#[tokio::test]
async fn a_suspended_member_is_inert_until_it_is_reinstated() {
    let names = ["acme", "bolt", "dune", "mallory"];
    let mut consortium = Consortium::start_governed(&names, 3).await;
    let [acme, bolt, dune, _] = &consortium.nodes[..] else {
        unreachable!("four")
    };
    acme.raise(flag(tag(1), Severity::High)).await;
    dune.raise(flag(tag(1), Severity::High)).await;
    for node in [acme, bolt, dune] {
        decides(node, 1, Measure::Lock).await;
    }
    // What it still had to say when it was cut off would be another record in the place of the later one.
    eventually("dune has named what acme said", async || {
        let known = bolt.head(feed("dune", 1)).await;
        (known.as_ref().map(|(at, _)| *at) == Some(2))
            .then_some(())
            .ok_or_else(|| format!("{known:?}"))
    })
    .await;
    alike(&[acme, bolt, dune]).await;
    let signers = ["acme", "bolt", "mallory"];
    consortium.amend(acme, &["--suspend", "dune"], &signers);
    all_at(&[acme, bolt], 2).await;
    for node in [acme, bolt] {
        parted(node, "dune").await;
        // What it said before its last head counts on, as one witness of two.
        decides(node, 1, Measure::Lock).await;
        // Nobody waits for news from it: only mallory, who never ran, may know more.
        eventually("only mallory is waited for", async || {
            match unheard(node).await {
                members if members == ["mallory"] => Ok(()),
                members => Err(format!("{members:?}")),
            }
        })
        .await;
    }
    let shown = said(&["charter", "show", "--node", &acme.api()]);
    assert_eq!(shown["members"][2]["status"], "suspended");
    let last = shown["feeds"][2]["last"].as_str();
    assert!(
        last.is_some_and(|last| last != "0" && last != "-"),
        "{shown}"
    );

    // What it signs all the same, or another with its key, is kept wherever it turns up, and means
    // nothing.
    consortium.nodes[2].terminate().await;
    let [acme, bolt, dune, _] = &consortium.nodes[..] else {
        unreachable!("four")
    };
    let head = head_of(bolt, &consortium, dune).await;
    let context = SealContext {
        charter_version: 1,
        ..consortium.context(feed("dune", 1))
    };
    let later = record(&head, &dune.key(), context, harm(tag(2)));
    let relay = consortium.meet(bolt).await;
    relay.send(Some(records(&[later.signed().encode()]))).await;
    for node in [acme, bolt] {
        eventually("the later record is kept", async || {
            let known = node.head(feed("dune", 1)).await;
            (known.as_ref().map(|(at, _)| *at) == Some(head.sequence + 1))
                .then_some(())
                .ok_or_else(|| format!("{known:?}"))
        })
        .await;
        assert_eq!(
            node.decision(tag(2)).await.announced(),
            Measure::None,
            "{}",
            node.name
        );
    }

    // Reinstated with a new feed, it takes part with a new key on the disk that it had.
    let (fresh, key) = consortium.enrol("dune");
    let new_feed = format!("dune/2={key}");
    let words = ["--reinstate", "dune", "--add-feed", &new_feed];
    let acme = &consortium.nodes[0];
    consortium.amend(acme, &words, &signers);
    all_at(&[acme, &consortium.nodes[1]], 3).await;
    let chain = consortium.export(acme);
    let dune = &mut consortium.nodes[2];
    std::fs::copy(&chain, dune.path("charter.toml")).expect("both are ours");
    // With its old feed it is still a stranger to everybody, and signs nothing.
    dune.start();
    dune.answers().await;
    assert_eq!(refuses(dune).await, "NOT_SIGNING");
    assert_eq!(listed(dune, false).await, (0, true));
    assert_eq!(listed(dune, true).await, (1, true));
    dune.terminate().await;
    std::fs::copy(fresh.path("feed.key"), dune.path("feed.key")).expect("both are ours");
    dune.configure("dune", &format!("feed = 2\n{SEEN_SOON}"));
    dune.start();
    dune.answers().await;
    consortium.connected(3).await;
    let [acme, bolt, dune, _] = &consortium.nodes[..] else {
        unreachable!("four")
    };
    dune.raise(flag(tag(3), Severity::High)).await;
    assert_eq!(listed(dune, false).await, (1, false));
    assert_eq!(
        said(&["flag", "list", "--node", &dune.api()])["feeds_omitted"],
        true
    );
    acme.raise(flag(tag(3), Severity::High)).await;
    for node in [acme, bolt, dune] {
        decides(node, 3, Measure::Lock).await;
        decides(node, 1, Measure::Lock).await;
        // What it said while it was suspended still means nothing.
        let meanwhile = node.decision(tag(2)).await.announced();
        assert_eq!(meanwhile, Measure::None, "{}", node.name);
    }
    alike(&[acme, bolt, dune]).await;
    // And it has a say again: it signs the next version as the third of four.
    consortium.amend(
        dune,
        &["--limit", "disputes_a_day=7"],
        &["acme", "bolt", "dune"],
    );
    all_at(&[acme, bolt, dune], 4).await;
}

#[tokio::test]
async fn a_version_that_is_scheduled_far_ahead_does_not_hold_up_a_suspension_or_a_retirement() {
    use crate::support::governed::{say, word};

    let members = ["acme", "bolt", "cato"];
    let consortium = Consortium::start_under_rules(3, &members, 3).await;
    let (acme, key) = (
        &consortium.nodes[0],
        consortium.signing_key("governance", "acme"),
    );
    let (distant, _) = consortium.propose(
        acme,
        &["--quota", "acme/1=9/1h", "--effective-from", "+30d"],
    );
    let out = consortium.path("out");
    let signed = say(&[
        "charter",
        "sign",
        word(&distant),
        "--member",
        "acme",
        "--key",
        word(&key),
        "--out",
        word(&out),
    ]);
    assert!(signed.stderr.contains("cannot be cancelled"), "{signed:?}");
    consortium.apply(acme, &distant, &members).success();

    let early = consortium.path("early.toml");
    let proposal = [
        "charter",
        "propose",
        "--suspend",
        "cato",
        "--out",
        word(&early),
    ];
    acme.online(&[&proposal[..], &["--effective-from", "+1h"]].concat())
        .fails_with("Leave the option out");
    assert!(
        acme.online(&proposal)
            .stderr
            .contains("version 2 takes effect at")
    );
    consortium.apply(acme, &early, &members[..2]).success();
    crate::eventually("the suspension applies at once", async || {
        let why = consortium.nodes[2].status().await.not_signing;
        why.contains("ended").then_some(()).ok_or(why)
    })
    .await;

    let add = format!("bolt/2={}", consortium.enrol("bolt").1);
    consortium.amend(
        acme,
        &["--retire", "bolt/1", "--add-feed", &add],
        &members[..2],
    );
    crate::eventually("so does a retirement", async || {
        let why = consortium.nodes[1].status().await.not_signing;
        why.contains("ended").then_some(()).ok_or(why)
    })
    .await;
}
