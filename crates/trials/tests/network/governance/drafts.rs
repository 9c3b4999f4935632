//! Charter drafts and votes among four members, of which three are a quorum.

mod competing;
mod guards;

use std::collections::BTreeSet;
use std::sync::Arc;

use interlock_engine::ledger::row;
use interlock_engine::ledger::rows::MailboxRow;
use interlock_engine::mailbox::{DRAFT_EXPIRY, DraftAction, DraftResult, OpenDraft};
use interlock_record::{FeedId, Time};
use interlock_rules::charter::{Charter, CharterSignature, Role, SignedCharter};
use interlock_trials::consortium::{Consortium, Shape, feed, feed_key, governance_key, member};
use interlock_trials::network::{Faults, Memory, Network};
use interlock_types::drafts::DraftOffer;

use crate::network::support::world::secs;

const MAILBOX_KEY: &[u8] = b"charter-mailbox";

fn start() -> Network {
    Network::new(Consortium::new(&Shape::default()), Faults::NONE, 1)
}

/// A successor of the first member's newest version.
fn draft_from(network: &Network, from: Time, edit: impl FnOnce(String) -> String) -> Arc<Charter> {
    let newest = network.replica(member(0)).charters().newest();
    let document = Consortium::amendment(newest, from, edit, &[]).document;
    Arc::new(Charter::parse("draft", &document).expect("the edit is valid"))
}

fn draft(network: &Network, comment: &str) -> Arc<Charter> {
    draft_from(network, network.now(), |text| {
        format!("{text}# {comment}\n")
    })
}

fn try_publish(network: &mut Network, at: u32, draft: &Arc<Charter>) -> DraftResult {
    network.change_drafts(member(at), DraftAction::Publish(draft.clone()))
}

fn publish(network: &mut Network, at: u32, draft: &Arc<Charter>) {
    assert!(try_publish(network, at, draft).expect("the draft is open"));
    network.exchange_drafts();
}

fn withdraw(network: &mut Network, at: u32, draft: &Charter) -> bool {
    network
        .change_drafts(member(at), DraftAction::Withdraw(draft.id()))
        .expect("it is never refused")
}

fn signature(by: u32, draft: &Charter) -> CharterSignature {
    CharterSignature::new(
        member(by),
        Role::Governance,
        &governance_key(member(by)),
        &draft.text,
    )
}

fn ballot(proposer: u32, draft: &Charter, signature: &CharterSignature) -> DraftAction {
    DraftAction::Vote {
        draft: draft.id(),
        proposer: member(proposer),
        signature: Box::new(*signature),
    }
}

fn vote(network: &mut Network, at: u32, proposer: u32, draft: &Charter) -> bool {
    network
        .change_drafts(member(at), ballot(proposer, draft, &signature(at, draft)))
        .expect("the vote counts")
}

/// The first draft of a proposer that a member lists.
fn listed(network: &Network, at: u32, proposer: u32) -> OpenDraft {
    let mut open = network.open_drafts(member(at)).into_iter();
    open.find(|it| it.proposer == member(proposer))
        .expect("the draft is listed")
}

fn offer(network: &Network, from: u32, to: FeedId) -> DraftOffer {
    let replica = network.replica(member(from));
    replica.mailbox().offer_for(to, replica.charters())
}

/// Applies a member's own draft with the signatures that it has collected.
fn apply(network: &mut Network, at: u32) -> Result<u32, String> {
    let OpenDraft {
        charter,
        signatures,
        ..
    } = listed(network, at, at);
    let signatures = signatures.expect("the draft was published here");
    network.amend(
        member(at),
        SignedCharter {
            document: charter.text.clone(),
            signatures,
        },
    )
}

/// Takes a change through a whole vote.
fn adopt(network: &mut Network, edit: impl FnOnce(String) -> String) {
    let next = draft_from(network, network.now(), edit);
    publish(network, 0, &next);
    for at in 0..3 {
        vote(network, at, 0, &next);
    }
    network.exchange_drafts();
    assert_eq!(apply(network, 0), Ok(next.version));
    network.run(secs(1));
}

#[test]
fn a_proposer_keeps_signatures_while_voters_are_down_and_nothing_applies_by_itself() {
    let mut network = start();
    let next = draft(&network, "next");
    publish(&mut network, 0, &next);
    assert!(listed(&network, 1, 0).awaits_signature);
    network.kill(member(0));
    for at in 1..4 {
        assert!(vote(&mut network, at, 0, &next));
        let seen = listed(&network, at, 0);
        assert!(seen.vote_undelivered && !seen.awaits_signature && seen.signers.is_empty());
        network.restart(member(at));
    }
    network.restart(member(0));
    network.exchange_drafts();
    assert!(!listed(&network, 1, 0).vote_undelivered);
    assert!(
        !listed(&network, 0, 0).awaits_signature,
        "the quorum is complete"
    );
    network.run(secs(5));
    for at in 1..4 {
        network.kill(member(at));
    }
    network.restart(member(0));
    assert_eq!(network.replica(member(0)).charters().newest().version, 1);
    assert_eq!(apply(&mut network, 0), Ok(2));
}

#[test]
fn a_member_that_republishes_a_draft_gets_only_the_votes_that_name_it() {
    let mut network = start();
    let next = draft(&network, "next");
    publish(&mut network, 0, &next);
    vote(&mut network, 1, 0, &next);
    publish(&mut network, 2, &next);
    for from in [0, 1] {
        assert_eq!(offer(&network, from, feed(2, 1)).votes, []);
    }
    vote(&mut network, 3, 2, &next);
    network.exchange_drafts();
    assert_eq!(
        listed(&network, 0, 0).signatures,
        Some(vec![signature(1, &next)])
    );
    assert_eq!(
        listed(&network, 2, 2).signatures,
        Some(vec![signature(3, &next)])
    );
    assert!(
        listed(&network, 1, 2).signed_rivals.is_empty(),
        "a document is not its own rival"
    );
}

#[test]
fn publishing_again_regains_the_votes_after_a_restore_or_a_withdrawal() {
    let mut network = start();
    let backup = network.ledger(member(0)).clone();
    let next = draft(&network, "next");
    publish(&mut network, 0, &next);
    vote(&mut network, 1, 0, &next);
    network.restore(member(0), backup, Memory::Kept);
    network.exchange_drafts();
    assert!(network.open_drafts(member(1)).is_empty());
    for _ in 0..2 {
        assert!(try_publish(&mut network, 0, &next).expect("the draft is open"));
        assert_eq!(listed(&network, 0, 0).signers, BTreeSet::from([member(1)]));
        assert!(withdraw(&mut network, 0, &next));
        network.exchange_drafts();
    }
}

#[test]
fn a_signed_rival_is_named_to_the_whole_group_after_a_restore_and_after_its_withdrawal() {
    let shape = Shape {
        group: 2,
        ..Shape::default()
    };
    let mut network = Network::new(Consortium::new(&shape), Faults::NONE, 1);
    let backup = network.ledger(member(3)).clone();
    let (first, second) = (draft(&network, "first"), draft(&network, "second"));
    publish(&mut network, 0, &first);
    publish(&mut network, 1, &second);
    vote(&mut network, 3, 0, &first);
    network.exchange_drafts();
    network.restore(member(3), backup, Memory::Kept);
    network.exchange_drafts();
    let is_warned =
        |network: &Network, at| listed(network, at, 1).signed_rivals.contains(&first.id());
    assert_eq!(
        [0, 1, 2, 3].map(|at| is_warned(&network, at)),
        [false, false, true, true]
    );

    vote(&mut network, 2, 0, &first);
    assert!(withdraw(&mut network, 0, &first));
    network.exchange_drafts();
    assert_eq!(network.open_drafts(member(2)).len(), 1);
    assert!(is_warned(&network, 2));
}

#[test]
fn a_member_votes_with_its_old_and_its_new_governance_key() {
    let mut network = start();
    let (old, new) = (governance_key(member(1)), feed_key(9, 9));
    let replace = |text: String| text.replace(&old.public().to_string(), &new.public().to_string());
    let next = draft_from(&network, network.now(), replace);
    publish(&mut network, 0, &next);
    for at in 0..3 {
        vote(&mut network, at, 0, &next);
    }
    network.exchange_drafts();
    let seen = listed(&network, 1, 0);
    assert!(seen.awaits_signature);
    assert_eq!(seen.quorums.map(|it| it.signed.len()), [3, 2]);
    let signed = CharterSignature::new(member(1), Role::Governance, &new, &next.text);
    network
        .change_drafts(member(1), ballot(0, &next, &signed))
        .expect("the draft names the key");
    network.exchange_drafts();
    assert_eq!(apply(&mut network, 0), Ok(2));
}

#[test]
fn an_applied_draft_leaves_every_store_and_an_overtaken_one_stays_with_its_proposer() {
    let mut network = start();
    let rival = draft(&network, "rival");
    publish(&mut network, 3, &rival);
    vote(&mut network, 1, 3, &rival);
    adopt(&mut network, |text| text);
    let proposer = network.replica(member(3));
    let overtaken = |now| {
        proposer
            .mailbox()
            .overtaken_drafts(proposer.charters(), now)
            .len()
    };
    assert_eq!(overtaken(network.now()), 1);
    assert_eq!(
        overtaken(
            rival
                .effective_from
                .expect("it has a date")
                .plus(DRAFT_EXPIRY)
        ),
        0
    );
    let peer = rival.feeds().next().expect("the charter has feeds");
    assert!(offer(&network, 3, peer).drafts.is_empty());
    assert!(withdraw(&mut network, 3, &rival));
    for at in network.members() {
        assert!(network.open_drafts(at).is_empty());
        let stored: Option<MailboxRow> = row(network.ledger(at), MAILBOX_KEY).expect("memory");
        assert_eq!(stored, Some(MailboxRow::default()));
    }
    let refused = try_publish(&mut network, 3, &rival).expect_err("it would fork the charter");
    assert!(refused.to_string().contains("overtaken"), "{refused}");
}

#[test]
fn a_draft_can_supersede_a_pending_version_and_arrive_before_it() {
    let mut network = start();
    let from = network.now().plus(secs(600));
    let first = network.consortium().charter.clone();
    let raise = |text: String| text.replace("rules = 1", "rules = 4");
    let pending = Consortium::amendment(&first, from, raise, &[0, 1, 2].map(member));
    network
        .amend(member(0), pending)
        .expect("a quorum has signed it");
    let correction = draft_from(&network, from, |text| text);
    publish(&mut network, 0, &correction);
    assert!(network.open_drafts(member(1)).is_empty());
    network.run(secs(1));
    assert_eq!(listed(&network, 1, 0).charter.version, 3);
}
