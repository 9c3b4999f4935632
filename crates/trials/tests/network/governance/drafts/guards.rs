//! What the mailbox refuses, ignores and admits not to know.

use std::collections::BTreeSet;

use interlock_engine::ledger::rows::{CharterRow, MailboxRow};
use interlock_engine::ledger::{Draft, row};
use interlock_engine::mailbox::{DRAFT_EXPIRY, DraftRefused};
use interlock_engine::replica::Input;
use interlock_record::FeedId;
use interlock_rules::charter::{BadCharter, CharterSignature, NEWEST_CHARTER_RULES};
use interlock_trials::consortium::{Consortium, Shape, feed, feed_key, member};
use interlock_trials::network::{Faults, Memory, Network};
use interlock_types::drafts::{DraftOffer, MAX_VOTES_PER_NODE, OfferedDraft};

use super::{
    MAILBOX_KEY, adopt, ballot, draft, draft_from, listed, offer, publish, signature, start,
    try_publish, vote, withdraw,
};
use crate::network::support::world::secs;

/// Gives the first member any offer.
fn receive(network: &mut Network, from: FeedId, offer: DraftOffer) {
    network.inject(member(0), vec![Input::Drafts { from, offer }]);
}

#[test]
fn a_node_has_two_drafts_at_most_and_an_expired_one_makes_room() {
    let mut network = start();
    let old = draft_from(
        &network,
        network.now().minus(DRAFT_EXPIRY).plus(secs(2)),
        |text| text,
    );
    let (second, third) = (draft(&network, "second"), draft(&network, "third"));
    publish(&mut network, 0, &old);
    publish(&mut network, 0, &second);
    assert!(matches!(try_publish(&mut network, 0, &second), Ok(false)));
    assert!(matches!(
        try_publish(&mut network, 0, &third),
        Err(DraftRefused::TooManyDrafts)
    ));
    assert!(
        !withdraw(&mut network, 1, &second),
        "only the proposer can withdraw it"
    );
    network.run(secs(6));
    let stored: Option<MailboxRow> = row(network.ledger(member(0)), MAILBOX_KEY).expect("memory");
    assert_eq!(stored.map(|it| it.drafts.len()), Some(1));
    assert_eq!(network.open_drafts(member(1)).len(), 1);
    assert!(matches!(
        try_publish(&mut network, 0, &old),
        Err(DraftRefused::Expired(_))
    ));
    publish(&mut network, 0, &third);
}

#[test]
fn a_node_keeps_only_its_latest_votes() {
    let mut network = start();
    let drafts: Vec<_> = (0..=MAX_VOTES_PER_NODE)
        .map(|it| draft(&network, &it.to_string()))
        .collect();
    for next in &drafts {
        publish(&mut network, 0, next);
        assert!(vote(&mut network, 1, 0, next));
        assert!(!vote(&mut network, 1, 0, next));
        withdraw(&mut network, 0, next);
    }
    let votes = offer(&network, 1, feed(0, 1)).votes;
    assert!(
        votes
            .iter()
            .map(|it| it.0)
            .eq(drafts[1..].iter().map(|it| it.id()))
    );
}

#[test]
fn a_signature_that_does_not_count_is_refused_from_operators_and_ignored_from_peers() {
    let mut network = start();
    let (next, other) = (draft(&network, "next"), draft(&network, "other"));
    publish(&mut network, 0, &next);
    let valid = signature(2, &next);
    let (misplaced, misnamed) = (
        signature(2, &other),
        CharterSignature {
            member: member(1),
            ..valid
        },
    );
    let mut submit = |action| network.change_drafts(member(1), action);
    assert!(matches!(
        submit(ballot(0, &next, &misplaced)),
        Err(DraftRefused::InvalidSignature)
    ));
    assert!(matches!(
        submit(ballot(0, &next, &misnamed)),
        Err(DraftRefused::WrongKey(_))
    ));
    assert!(matches!(
        submit(ballot(3, &next, &valid)),
        Err(DraftRefused::UnknownDraft(_))
    ));
    assert!(
        matches!(submit(ballot(0, &next, &valid)), Ok(true)),
        "any member may pass it on"
    );

    let votes = [misplaced, misnamed, valid, valid]
        .map(|it| (next.id(), it))
        .to_vec();
    let drafts = vec![OfferedDraft {
        charter: other,
        signers: BTreeSet::from([misnamed.signer()]),
    }];
    receive(
        &mut network,
        feed(1, 1),
        DraftOffer {
            drafts,
            votes,
            ..DraftOffer::default()
        },
    );
    assert_eq!(listed(&network, 0, 0).signatures, Some(vec![valid]));
    assert!(listed(&network, 0, 1).signers.is_empty());
}

#[test]
fn retired_feeds_and_trustees_neither_publish_nor_receive_signatures() {
    let mut network = start();
    let replace_feed = |text: &str, number: u32, more: &str| {
        let [old, new] = [1, 2].map(|it| format!("key = \"{}\"\n", feed_key(number, it).public()));
        text.replace(
            &old,
            &format!("{old}last = {{ sequence = 0 }}\n[[member.feed]]\nnumber = 2\n{new}{more}"),
        )
    };
    adopt(&mut network, |text| {
        let text = text.replace("id = \"m3\"\n", "id = \"m3\"\nstatus = \"removed\"\n");
        replace_feed(&replace_feed(&text, 2, ""), 3, "trustee = \"m1\"\n")
    });
    let next = draft(&network, "next");
    assert!(matches!(
        try_publish(&mut network, 2, &next),
        Err(DraftRefused::NotEntitled)
    ));
    let drafts = vec![OfferedDraft {
        charter: next.clone(),
        signers: BTreeSet::new(),
    }];
    let offered = DraftOffer {
        drafts,
        ..DraftOffer::default()
    };
    for node in [feed(2, 1), feed(3, 1), feed(3, 2)] {
        receive(&mut network, node, offered.clone());
    }
    assert!(network.open_drafts(member(0)).is_empty());
    receive(&mut network, feed(2, 2), offered);
    vote(&mut network, 0, 2, &next);
    assert_eq!(
        [1, 2].map(|it| offer(&network, 0, feed(2, it)).votes.len()),
        [0, 1]
    );
}

#[test]
fn each_node_of_a_member_has_its_own_offer_and_gaps_are_reported() {
    let shape = Shape {
        feeds: 2,
        ..Shape::default()
    };
    let mut network = Network::new(Consortium::new(&shape), Faults::NONE, 1);
    let gaps = |network: &Network| {
        let replica = network.replica(member(0));
        replica
            .mailbox()
            .unreachable_members(member(0), replica.charters(), |node| {
                node.member != member(3)
            })
    };
    assert_eq!(
        gaps(&network),
        [1, 2, 3].map(member),
        "nobody has made an offer yet"
    );
    let next = draft(&network, "next");
    publish(&mut network, 1, &next);
    publish(&mut network, 2, &next);
    receive(
        &mut network,
        feed(1, 2),
        DraftOffer {
            has_unreadable_draft: true,
            ..DraftOffer::default()
        },
    );
    // An offer replaces the previous one.
    receive(&mut network, feed(2, 1), DraftOffer::default());
    assert!(
        network
            .open_drafts(member(0))
            .iter()
            .map(|it| it.proposer)
            .eq([member(1)])
    );
    assert_eq!(gaps(&network), [member(3)]);
    let replica = network.replica(member(0));
    let (mailbox, charters) = (replica.mailbox(), replica.charters());
    assert_eq!(
        mailbox.members_with_unreadable_drafts(charters),
        [member(1)]
    );
    let unreachable =
        |number| mailbox.unreachable_members(member(0), charters, |node| node != feed(1, number));
    assert_eq!(
        [1, 2].map(unreachable),
        [vec![member(1)], Vec::new()],
        "the draft is from feed 1"
    );
}

#[test]
fn an_outdated_node_starts_with_a_newer_draft_and_votes_only_to_resolve_a_newer_version() {
    let mut network = start();
    let first = network.consortium().charter.clone();
    let raise = |text: String| {
        text.replace(
            "rules = 1",
            &format!("rules = {}", NEWEST_CHARTER_RULES + 1),
        )
    };
    let newer = Consortium::amendment(&first, network.now(), raise, &[0, 1, 2].map(member));
    let drafts = vec![CharterRow {
        document: newer.document.clone(),
        signatures: Vec::new(),
    }];
    let mut ledger = network.ledger(member(0)).clone();
    let mut changes = Draft::new(network.ledger(member(0)));
    changes.put(
        MAILBOX_KEY,
        &MailboxRow {
            drafts,
            votes: Vec::new(),
        },
    );
    ledger.commit(&changes.into_changes());
    network.restore(member(0), ledger, Memory::Kept);
    assert!(network.open_drafts(member(0)).is_empty());

    let rival = draft(&network, "rival");
    publish(&mut network, 1, &rival);
    network.inject(
        member(0),
        vec![Input::Charters {
            from: member(1),
            charters: vec![newer],
        }],
    );
    assert!(network.open_drafts(member(0)).is_empty());
    let refused = try_publish(&mut network, 0, &rival);
    assert!(matches!(
        refused,
        Err(DraftRefused::Charter(BadCharter::Unreadable(_)))
    ));

    let newer = network
        .replica(member(0))
        .unreadable_charter()
        .expect("a quorum has signed it");
    let ids = [newer.id, first.id()].map(|it| it.to_string());
    let resolution = draft_from(&network, network.now(), |text| {
        format!("resolves = {ids:?}\n{text}")
    });
    publish(&mut network, 0, &resolution);
    assert!(vote(&mut network, 0, 0, &resolution));
}
