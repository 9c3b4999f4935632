//! Which members are absent, and what that blocks. Absent members do not make a node degraded.

use std::collections::BTreeSet;

use interlock_engine::replica::{PeerView, is_restart_blocked};
use interlock_record::FeedId;
use interlock_rules::charter::Charter;
use interlock_rules::finality;
use interlock_wire::v1;

use crate::writer::Report;

/// The absence as seen by the node that signs the feed `own`.
pub fn absence(charter: &Charter, own: FeedId, report: &Report) -> v1::Absence {
    v1::Absence {
        pending_erasures: report.pending_erasures,
        ..of_peers(charter, own, &report.peers)
    }
}

fn of_peers(charter: &Charter, own: FeedId, peers: &[PeerView]) -> v1::Absence {
    // The others refuse a retired feed, so its node cannot tell who is running.
    if charter.feed(own).is_none_or(|feed| feed.last.is_some()) {
        return v1::Absence::default();
    }

    let expected = || peers.iter().filter(|peer| !peer.has_left);
    let absent: BTreeSet<_> = expected()
        .filter(|peer| !peer.dialled && !peer.heard)
        .map(|peer| peer.member)
        .collect();

    let is_present = |member| charter.has_active_feed(member) && !absent.contains(&member);
    let voting_groups: BTreeSet<_> = charter
        .active()
        .filter(|(id, _)| is_present(*id))
        .map(|(_, it)| &it.group)
        .collect();
    let witness_groups: BTreeSet<_> = finality::witnesses(charter, own)
        .filter(|(id, _)| is_present(*id))
        .map(|(_, it)| &it.group)
        .collect();

    // A single group destroys erased content without acknowledgements.
    let needs_witnesses = charter.groups().len() > 1;
    // Acknowledgements can be relayed, but the answers after a start cannot.
    let answering = expected().filter(|peer| peer.heard).map(|peer| peer.member);
    v1::Absence {
        members: absent.iter().map(ToString::to_string).collect(),
        other_members: expected().count() as u64,
        blocks_erasures: needs_witnesses && witness_groups.len() < finality::needed(charter, own),
        blocks_signing_after_restart: is_restart_blocked(charter, own.member, answering),
        blocks_votes: voting_groups.len() < charter.quorum as usize,
        pending_erasures: 0,
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::FeedNumber;
    use interlock_trials::consortium::{Consortium, Shape, member};

    use super::*;

    #[test]
    fn each_consequence_has_its_own_threshold_of_groups() {
        // Members, members per group, running nodes; whether votes, erasures and signing are blocked.
        for (members, group, running, expected) in [
            (1, 1, 1, [false, false, false]),
            (2, 2, 1, [false, false, false]),
            (3, 1, 2, [false, true, false]),
            (9, 1, 6, [false, false, false]),
            (9, 1, 5, [true, true, false]),
            (9, 1, 4, [true, true, true]),
            (9, 3, 7, [false, false, false]),
            (9, 3, 6, [false, true, false]),
            (100, 1, 67, [false, false, false]),
            (100, 1, 66, [true, false, false]),
            (100, 1, 50, [true, true, true]),
        ] {
            let charter = Consortium::new(&Shape {
                members,
                group,
                ..Shape::default()
            })
            .charter;
            let peer = |number| PeerView {
                member: member(number),
                dialled: number < running,
                heard: number < running,
                heard_at: None,
                behind: 0,
                refused: 0,
                has_left: false,
                charter_version: None,
                known_charters: None,
            };
            let peers: Vec<_> = (1..members).map(peer).collect();
            let own = FeedId {
                member: member(0),
                number: FeedNumber(1),
            };
            let found = of_peers(&charter, own, &peers);
            assert_eq!(found.members.len(), (members - running) as usize);
            assert_eq!(
                [
                    found.blocks_votes,
                    found.blocks_erasures,
                    found.blocks_signing_after_restart
                ],
                expected,
                "{running} of {members} in groups of {group}"
            );
        }
    }
}
