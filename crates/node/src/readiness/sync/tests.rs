use interlock_record::{FeedNumber, Span};

use super::*;

const ALWAYS: usize = 60;

struct Node {
    tracker: SyncTracker,
    now: Instant,
    seen: Observation,
}

impl Node {
    fn start(peers: usize, missing: u64) -> Self {
        let time = Time::MIN.plus(Span::from_days(1));
        let content = ContentProgress {
            missing,
            ..ContentProgress::default()
        };
        let seen = Observation {
            time,
            peers,
            heard: 0,
            announced: 0,
            content,
        };
        let now = Instant::now();
        Self {
            tracker: SyncTracker::new(now, &seen),
            now,
            seen,
        }
    }

    fn in_sync() -> Self {
        let mut node = Self::start(3, 0);
        assert_eq!(node.hears(2).seconds_behind(|_| [0; 3]), 0);
        node
    }

    fn hears(&mut self, peers: usize) -> &mut Self {
        (self.seen.heard, self.seen.announced) = (peers, peers);
        self
    }

    /// Runs for a minute. `heads` gives a feed's stored, verified and claimed head at each second.
    fn seconds_behind(&mut self, heads: impl Fn(u64) -> [u64; 3]) -> usize {
        let feed = FeedId {
            member: "acme".parse().expect("a member id"),
            number: FeedNumber(1),
        };
        let behind = (0..60).filter(|second| {
            let [stored, verified, claimed] = heads(*second);
            let gap = FeedGap {
                feed,
                stored,
                stored_at: Some(Time::MIN),
                verified,
                claimed,
            };
            self.now += Duration::from_secs(1);
            self.tracker.update(self.now, &self.seen, || vec![gap]);
            self.tracker.status.is_behind
        });
        behind.count()
    }
}

#[test]
fn a_start_is_behind_until_the_announced_records_have_arrived() {
    assert!(Node::start(1, 0).tracker.status.is_behind);
    assert!(!Node::start(0, 0).tracker.status.is_behind);
    assert_eq!(
        Node::start(1, 0)
            .hears(1)
            .seconds_behind(|second| [second, 0, 30]),
        30
    );
    assert_eq!(
        Node::start(2, 0).hears(2).seconds_behind(|_| [0, 1, 1]),
        ALWAYS
    );
}

#[test]
fn lag_counts_after_ten_seconds() {
    assert_eq!(
        Node::in_sync().seconds_behind(|second| [second, second + 9, second + 9]),
        0
    );
    assert_eq!(
        Node::in_sync().seconds_behind(|second| [second, second + 11, second + 11]),
        50
    );
    assert_eq!(
        Node::in_sync().seconds_behind(|second| [second / 25, 1, 1]),
        15
    );
}

#[test]
fn one_members_claim_delays_only_a_catch_up() {
    assert_eq!(Node::in_sync().seconds_behind(|_| [0, 0, u64::MAX]), 0);
    assert_eq!(
        Node::start(3, 0)
            .hears(3)
            .seconds_behind(|_| [0, 0, u64::MAX]),
        10
    );
    let mut node = Node::start(3, 0);
    let trickle = |minute: u64| {
        node.hears(3)
            .seconds_behind(|at| [minute * 60 + at, 0, u64::MAX])
    };
    assert_eq!((0..10).map(trickle).sum::<usize>(), 300);
}

#[test]
fn silence_isolates_only_a_node_with_two_peers() {
    for (peers, is_isolated) in [(1, false), (2, true)] {
        let mut node = Node::start(peers, 0);
        assert_eq!(node.seconds_behind(|_| [0; 3]), 4);
        assert_eq!(node.tracker.status.is_isolated, is_isolated);
        assert_eq!(node.hears(1).seconds_behind(|_| [0; 3]), 0);
        assert!(!node.tracker.status.is_isolated);
    }
}

#[test]
fn an_outage_or_a_pause_is_followed_by_a_catch_up() {
    let mut node = Node::in_sync();
    assert_eq!(node.hears(0).seconds_behind(|_| [0; 3]), 0);
    assert_eq!(node.hears(3).seconds_behind(|second| [second, 7, 7]), 7);
    node.now += Duration::from_secs(20);
    assert_eq!(node.seconds_behind(|second| [second, 7, 7]), 7);
}

#[test]
fn a_new_member_is_degraded_for_content_that_its_catch_up_left_missing() {
    let mut node = Node::start(1, 0);
    assert_eq!(node.seconds_behind(|_| [0; 3]), 4);
    let member = "acme".parse().expect("a member id");
    for (generation, answered, expected) in [(7, 6, true), (8, 7, false)] {
        let peers = vec![interlock_engine::replica::PeerProgress {
            member,
            answered,
            is_stalled: false,
        }];
        node.seen.content = ContentProgress {
            missing: 5,
            generation,
            peers,
        };
        node.hears(1).seconds_behind(|_| [0; 3]);
        assert_eq!(node.tracker.status.lacks_content, expected, "{generation}");
    }
}
