//! Detecting peers that withhold records: compares what a peer announces and delivers with what
//! this node and other peers have.
//!
//! A node cannot prove that a peer withholds. It can notice the signs: a peer that relays nothing,
//! announces stale heads, hides a feed, or does not deliver what it claims to have. It reports them
//! ([`Withholding`]) and pulls from such a peer last. No decision depends on it.

use std::collections::{BTreeMap, VecDeque};

use interlock_record::{FeedHead, FeedId, MemberId, Span, Time};
use interlock_rules::charter::Charters;

use crate::replica::replication::forks::Forks;
use crate::replica::replication::gossip::Gossip;
use crate::replica::step::backoff::backoff;
use crate::replica::step::heads::Heads;

/// How long a peer may lack records that this node has, or a feed that other peers have announced,
/// before that is reported.
pub const WITHHOLDING_AFTER: Span = Span::from_secs(10);
/// How many pulls in a row without a claimed record show that a peer does not deliver.
pub const UNDELIVERED_IN_A_ROW: u32 = 3;
/// How long a peer that did not deliver is asked last.
pub const ASKED_LAST: Span = Span::from_secs(600);
/// How many other peers must have announced a feed for it to count as hidden by one that has not.
pub const HIDDEN_FEED_PEERS: usize = 2;

/// The longest back-off for a peer that does not deliver.
pub(crate) const MAX_PULL_BACKOFF: Span = Span::from_secs(16);

/// The shortest time between two remembered heads of a feed.
const RESOLUTION: Span = Span::from_secs(1);
/// The most remembered heads of a feed; older ones are thinned out.
const MAX_REMEMBERED_HEADS: usize = 128;

/// What a peer seems to withhold.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Withholding {
    /// The peer.
    pub member: MemberId,
    /// How many records this node has that the peer has not announced.
    pub lag_records: u64,
    /// Since when the peer could have announced the oldest of them; none: it lacks nothing.
    pub lag_since: Option<Time>,
    /// The feed of that record.
    pub lag_feed: Option<FeedId>,
    /// How many pulls brought none of the records that it claims to have, since the start.
    pub undelivered: u64,
    /// Feeds that it has never announced, though other peers have.
    pub hidden: Vec<FeedId>,
    /// The signs that an operator should look into.
    pub signs: Vec<WithholdingSign>,
}

/// A sign that a peer withholds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum WithholdingSign {
    /// Its heads stay behind this node's.
    StaleFrontier,
    /// It has never announced a feed that other peers have.
    HiddenFeed,
    /// It does not deliver what it claims to have.
    Undelivered,
}

impl WithholdingSign {
    /// Every sign.
    pub const ALL: [Self; 3] = [Self::StaleFrontier, Self::HiddenFeed, Self::Undelivered];

    /// A stable name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::StaleFrontier => "STALE_FRONTIER",
            Self::HiddenFeed => "HIDDEN_FEED",
            Self::Undelivered => "UNDELIVERED",
        }
    }
}

/// When each feed's head reached which sequence number, to tell how old a stale claim is. The older
/// the past, the fewer entries.
#[derive(Debug, Default)]
pub(crate) struct HeadHistory(BTreeMap<FeedId, VecDeque<(u64, Time)>>);

impl HeadHistory {
    /// A feed's head has reached `sequence`.
    pub(crate) fn head_reached(&mut self, feed: FeedId, sequence: u64, now: Time) {
        let past = self.0.entry(feed).or_default();
        if past.is_empty() && sequence > 1 {
            // Records that were here at the start may be of any age.
            past.push_back((sequence - 1, Time::MIN));
        }
        let due = past
            .back()
            .is_none_or(|(_, last)| now >= last.plus(RESOLUTION));
        if !due {
            return;
        }
        past.push_back((sequence, now));
        if past.len() > MAX_REMEMBERED_HEADS {
            // Drop the entry whose neighbours are closest together in relation to its age: it tells
            // least.
            let spare = (1..past.len() - 1).min_by_key(|index| {
                let gap = past[index + 1].1.since(past[index - 1].1).micros();
                let age = now.since(past[*index].1).micros();
                gap.saturating_mul(1_000) / age.max(1)
            });
            spare.and_then(|index| past.remove(index));
        }
    }

    /// Since when this node has had a record after `sequence`, or a little later.
    fn held_since(&self, feed: FeedId, sequence: u64) -> Time {
        let Some(past) = self.0.get(&feed) else {
            return Time::MIN;
        };
        let later = past.iter().find(|(reached, _)| *reached > sequence);
        later
            .map(|(_, at)| *at)
            .or_else(|| past.back().map(|(_, at)| at.plus(RESOLUTION)))
            .unwrap_or(Time::MIN)
    }
}

/// How one peer has relayed and delivered.
#[derive(Debug, Default)]
pub(crate) struct PeerDelivery {
    heard_since: Option<Time>,
    dialled_since: Option<Time>,
    /// When a claim that was far behind last rose: the peer is catching up.
    claim_rose_at: Option<Time>,
    /// Running pulls. After a reconnect there may be several, and an end cannot be matched to its
    /// pull.
    running_pulls: u32,
    /// Whether the one running pull asks for records that this node lacks.
    asks_for_missing: bool,
    undelivered: u64,
    /// How many pulls in a row brought nothing while this node stayed connected.
    undelivered_in_a_row: u32,
    asked_last_until: Option<Time>,
}

impl PeerDelivery {
    pub(crate) fn heard(&mut self, now: Time) {
        self.heard_since.get_or_insert(now);
    }

    pub(crate) fn unheard(&mut self) {
        self.heard_since = None;
    }

    pub(crate) fn dialled(&mut self, now: Time) {
        self.dialled_since.get_or_insert(now);
        // Running pulls were lost with the old connection, so their ends say nothing.
        self.asks_for_missing = false;
    }

    pub(crate) fn dial_lost(&mut self) {
        self.dialled_since = None;
        // The peer may have gone down during a pull.
        self.undelivered_in_a_row = 0;
    }

    pub(crate) fn asked(&mut self, more: bool) {
        self.asks_for_missing = more && self.running_pulls == 0;
        self.running_pulls = self.running_pulls.saturating_add(1);
    }

    /// A pull has ended; `brought`: with some of the requested records. Returns whether it counts
    /// as not delivered.
    pub(crate) fn pull_ended(&mut self, brought: bool, now: Time) -> bool {
        let asks_for_missing = std::mem::take(&mut self.asks_for_missing);
        self.running_pulls = self.running_pulls.saturating_sub(1);
        if brought {
            self.undelivered_in_a_row = 0;
            self.asked_last_until = None;
        } else if asks_for_missing {
            self.undelivered = self.undelivered.saturating_add(1);
            // A pull that ends after the connection was lost says nothing against the peer.
            if self.dialled_since.is_some() {
                self.undelivered_in_a_row = self.undelivered_in_a_row.saturating_add(1);
            }
            self.asked_last_until = Some(now.plus(ASKED_LAST));
        }
        asks_for_missing && !brought
    }

    /// Back-off for a peer whose pull returned nothing, doubled with each further one.
    pub(crate) fn backoff(&self) -> Span {
        backoff(self.undelivered_in_a_row, MAX_PULL_BACKOFF)
    }

    /// Whether one of the last two pulls brought records.
    pub(crate) const fn delivers(&self) -> bool {
        self.undelivered_in_a_row < 2
    }

    /// Whether other peers are asked first.
    pub(crate) fn is_asked_last(&self, now: Time) -> bool {
        self.asked_last_until.is_some_and(|until| now < until)
    }

    /// Since when both connections stand: before that the peer could not know of new records, or
    /// not announce them.
    fn connected_since(&self) -> Option<Time> {
        Some(self.heard_since?.max(self.dialled_since?))
    }
}

impl Gossip {
    /// A peer's claim on a feed has risen, but is still behind this node.
    pub(crate) fn note_catching_up(
        &mut self,
        peer: MemberId,
        feed: FeedId,
        sequence: u64,
        now: Time,
    ) {
        let late = self
            .head_history
            .held_since(feed, sequence)
            .plus(WITHHOLDING_AFTER)
            <= now;
        if late && let Some(peer) = self.peers.get_mut(&peer) {
            peer.delivery.claim_rose_at = Some(now);
        }
    }

    /// What each peer seems to withhold at `now`.
    pub(crate) fn withholding(
        &self,
        (charters, heads): (&Charters, &Heads),
        forks: &Forks,
        now: Time,
    ) -> Vec<Withholding> {
        let announced_by = self.count_announcing_peers();
        let charter = charters.newest();
        let peers = self
            .peers
            .iter()
            .filter(|(member, _)| charter.has_active_feed(**member));

        peers
            .map(|(member, peer)| {
                let connected = peer.delivery.connected_since();
                let mut view = Withholding {
                    member: *member,
                    lag_records: 0,
                    lag_since: None,
                    lag_feed: None,
                    undelivered: peer.delivery.undelivered,
                    hidden: Vec::new(),
                    signs: Vec::new(),
                };

                // Claims on feeds that no charter names are ignored.
                let comparable = heads.all().iter().filter(|(feed, _)| {
                    !forks.is_forked(**feed) && charters.feed(**feed).is_some()
                });
                for (feed, head) in comparable {
                    let claim = peer.claims.get(feed).map(|(sequence, _)| *sequence);
                    self.add_lag(&mut view, *feed, head, claim, connected);
                    let others = announced_by.get(feed).copied().unwrap_or(0);
                    if claim.is_none() && feed.member != *member && others >= HIDDEN_FEED_PEERS {
                        view.hidden.push(*feed);
                    }
                }

                self.add_signs(&mut view, &peer.delivery, now);
                view
            })
            .collect()
    }

    /// Adds the records of one feed that a peer has not announced.
    fn add_lag(
        &self,
        view: &mut Withholding,
        feed: FeedId,
        head: &FeedHead,
        claim: Option<u64>,
        connected: Option<Time>,
    ) {
        let claim = claim.unwrap_or(0);
        let lag = head.sequence.saturating_sub(claim);
        view.lag_records = view.lag_records.saturating_add(lag);
        if lag == 0 {
            return;
        }
        let Some(connected) = connected else { return };

        let since = self.head_history.held_since(feed, claim).max(connected);
        if view.lag_since.is_none_or(|oldest| since < oldest) {
            view.lag_since = Some(since);
            view.lag_feed = Some(feed);
        }
    }

    fn add_signs(&self, view: &mut Withholding, delivery: &PeerDelivery, now: Time) {
        let passed = |since: Time| since.plus(WITHHOLDING_AFTER) <= now;
        let Some(connected) = delivery.connected_since() else {
            return;
        };
        let rises = delivery.claim_rose_at.is_some_and(|rose| !passed(rose));
        if view.lag_since.is_some_and(passed) && !rises {
            view.signs.push(WithholdingSign::StaleFrontier);
        }

        if view
            .hidden
            .iter()
            .any(|feed| passed(self.head_history.held_since(*feed, 0).max(connected)))
            && !rises
        {
            view.signs.push(WithholdingSign::HiddenFeed);
        }
        if delivery.undelivered_in_a_row >= UNDELIVERED_IN_A_ROW {
            view.signs.push(WithholdingSign::Undelivered);
        }
    }

    /// How many peers have announced each feed.
    fn count_announcing_peers(&self) -> BTreeMap<FeedId, usize> {
        let mut peers = BTreeMap::new();
        for peer in self.peers.values() {
            for feed in peer.claims.keys() {
                *peers.entry(*feed).or_insert(0) += 1;
            }
        }
        peers
    }
}

#[cfg(test)]
mod tests;
