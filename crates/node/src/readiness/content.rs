//! Judges missing content: whether it degrades the node, and whether any peer can still deliver it.
//!
//! Content that is missing after a start or a catch-up degrades the node until every connected peer has
//! answered for it. Content that goes missing at other times may be one member's doing, and does not.

use std::collections::BTreeMap;
use std::time::Duration;

use interlock_engine::replica::ContentProgress;
use interlock_record::MemberId;
use tokio::time::Instant;

/// How long the failures of one peer count in all, and how long a node waits for any peer to connect.
const PATIENCE: Duration = Duration::from_secs(60);
/// A longer time between two updates is a pause of this node, and no fault of a peer.
const MAX_UPDATE_INTERVAL: Duration = Duration::from_secs(3);
/// A peer that has not been stalled for this long is awaited anew.
const FORGET_AFTER: Duration = Duration::from_secs(3_600);

#[derive(Debug)]
pub(super) struct ContentTracker {
    /// The generation at the end of the last start or catch-up, while any content is missing since.
    recovery: Option<u64>,
    /// A generation, and how much was missing in it. Once peers have answered for it, that is unavailable.
    check: Option<(u64, u64)>,
    /// How long each peer has been stalled, and when it last was. Under `None`: without any peer.
    stalled: BTreeMap<Option<MemberId>, (Duration, Instant)>,
    is_degraded: bool,
    unavailable: u64,
    updated_at: Instant,
}

impl ContentTracker {
    /// `progress` is that of the start.
    pub(super) fn new(now: Instant, progress: &ContentProgress) -> Self {
        Self {
            recovery: (progress.missing > 0).then_some(progress.generation),
            check: None,
            stalled: BTreeMap::new(),
            is_degraded: false,
            unavailable: 0,
            updated_at: now,
        }
    }

    /// The node is catching up, so peers must answer for all that is missing now.
    pub(super) const fn catch_up(&mut self, progress: &ContentProgress) {
        self.recovery = Some(progress.generation);
        self.check = None;
    }

    /// `members` is the number of other active members. While the node `is_behind`, its peers are busy
    /// sending records, and their delays are not counted.
    pub(super) fn update(
        &mut self,
        now: Instant,
        members: usize,
        progress: &ContentProgress,
        is_behind: bool,
    ) {
        let &ContentProgress {
            missing,
            generation,
            ..
        } = progress;
        if missing == 0 {
            *self = Self::new(now, progress);
            return;
        }

        let elapsed = now - std::mem::replace(&mut self.updated_at, now);
        let elapsed = if is_behind {
            Duration::ZERO
        } else {
            elapsed.min(MAX_UPDATE_INTERVAL)
        };
        // Once all have answered, losing them changes nothing.
        let is_alone = progress.peers.is_empty() && members > 0 && self.unavailable == 0;
        let peers = progress
            .peers
            .iter()
            .map(|it| (Some(it.member), it.answered, it.is_stalled));
        let peers = peers.chain(is_alone.then_some((None, 0, true)));

        self.stalled
            .retain(|_, (_, last)| now - *last < FORGET_AFTER);
        for (peer, ..) in peers.clone().filter(|(.., is_stalled)| *is_stalled) {
            let (total, last) = self.stalled.entry(peer).or_insert((Duration::ZERO, now));
            *total += elapsed;
            *last = now;
        }

        let awaited =
            peers.filter(|(peer, ..)| self.stalled.get(peer).is_none_or(|it| it.0 < PATIENCE));
        let answered = awaited
            .map(|(_, answered, _)| answered)
            .min()
            .unwrap_or(u64::MAX);
        self.is_degraded = self.recovery.is_some_and(|recovery| answered < recovery);

        let (checked, statements) = *self.check.get_or_insert((generation, missing));
        let is_checked = answered >= checked && !is_behind;
        let statements = if is_checked {
            statements
        } else {
            self.unavailable
        }
        .min(missing);
        if is_checked {
            self.check = None;
        }
        if std::mem::replace(&mut self.unavailable, statements) == 0 && statements > 0 {
            tracing::warn!(
                statements,
                "no reachable member has the content of some statements"
            );
        }
    }

    pub(super) const fn is_degraded(&self) -> bool {
        self.is_degraded
    }

    /// The number of missing statements for which every reachable peer has answered.
    pub(super) const fn unavailable(&self) -> u64 {
        self.unavailable
    }
}

#[cfg(test)]
mod tests {
    use interlock_engine::replica::PeerProgress;

    use super::*;

    /// What a connected peer does.
    #[derive(Clone, Copy)]
    enum Peer {
        Working,
        Failing,
        Answered,
    }

    struct Node {
        tracker: ContentTracker,
        now: Instant,
        members: usize,
        generation: u64,
    }

    impl Node {
        fn start(members: usize) -> Self {
            let now = Instant::now();
            let progress = ContentProgress {
                missing: 5,
                generation: 1,
                peers: Vec::new(),
            };
            Self {
                tracker: ContentTracker::new(now, &progress),
                now,
                members,
                generation: 1,
            }
        }

        /// Runs for five minutes. Returns the seconds for which it was degraded, and the final alarm.
        fn run(&mut self, missing: u64, peers: &[Peer]) -> (usize, u64) {
            let peers = (0..).zip(peers).map(|(number, peer)| PeerProgress {
                member: format!("m{number}").parse().expect("a member id"),
                answered: u64::from(matches!(peer, Peer::Answered)),
                is_stalled: matches!(peer, Peer::Failing),
            });
            let progress = ContentProgress {
                missing,
                generation: self.generation,
                peers: peers.collect(),
            };
            let degraded = (0..300).filter(|_| {
                self.now += Duration::from_secs(1);
                self.tracker
                    .update(self.now, self.members, &progress, false);
                self.tracker.is_degraded()
            });
            (degraded.count(), self.tracker.unavailable())
        }
    }

    #[test]
    fn a_lone_member_raises_the_alarm_at_once() {
        assert_eq!(Node::start(0).run(5, &[]), (0, 5));
    }

    #[test]
    fn a_dead_peer_is_awaited_for_a_minute_and_asked_when_it_returns() {
        let mut node = Node::start(1);
        assert_eq!(node.run(5, &[]), (59, 5));
        assert_eq!(node.run(5, &[Peer::Working]), (300, 5));
        assert_eq!(node.run(2, &[Peer::Answered]), (0, 2));
        assert_eq!(node.run(0, &[]), (0, 0));
    }

    #[test]
    fn a_dead_peer_is_not_awaited_if_another_has_answered() {
        let mut node = Node::start(2);
        assert_eq!(node.run(5, &[Peer::Working]), (300, 0));
        assert_eq!(node.run(5, &[Peer::Answered]), (0, 5));
        assert_eq!(node.run(5, &[]), (0, 5));
    }

    #[test]
    fn the_failures_of_one_peer_count_for_a_minute_in_all() {
        let mut node = Node::start(2);
        assert_eq!(node.run(5, &[Peer::Answered, Peer::Failing]), (59, 5));
        assert_eq!(node.run(5, &[Peer::Answered]), (0, 5));
        assert_eq!(
            node.run(5, &[Peer::Answered, Peer::Working]),
            (0, 5),
            "after reconnecting"
        );
    }

    #[test]
    fn new_holes_are_not_unavailable_before_peers_have_answered_for_them() {
        let mut node = Node::start(1);
        assert_eq!(node.run(5, &[Peer::Answered]), (0, 5));
        node.generation = 2;
        assert_eq!(node.run(900, &[Peer::Answered]), (0, 5));
    }

    #[test]
    fn a_peer_is_awaited_again_long_after_its_failures() {
        let mut node = Node::start(1);
        assert_eq!(node.run(5, &[Peer::Failing]), (59, 5));
        (0..12).for_each(|_| _ = node.run(5, &[Peer::Answered]));
        assert_eq!(node.run(5, &[Peer::Working]), (300, 5));
    }

    #[test]
    fn content_that_goes_missing_later_raises_only_the_alarm() {
        let mut node = Node::start(1);
        assert_eq!(node.run(0, &[]), (0, 0));
        assert_eq!(node.run(5, &[Peer::Working]), (0, 0));
        assert_eq!(node.run(5, &[Peer::Answered]), (0, 5));
    }
}
