//! Gossip: exchanging heads with peers, and pulling missing records.
//!
//! A member pushes its own records to every connected peer. Everything else is repair: peers
//! announce their heads, and a node that is behind pulls. A head includes the record's id, since
//! the sequence number alone cannot reveal a fork.

mod divergence;
mod frontier;
mod gaps;
mod lateness;
mod own_feed;
mod peer_choice;
mod pull;
mod serve;
mod withholding;

pub use gaps::FeedGap;
pub use lateness::{LATE_AFTER, LATE_BURST_FLAGS, LATE_BURST_WINDOW};
pub use own_feed::OWN_FEED_TIMEOUT;
pub(crate) use own_feed::UnprovenClaim;
pub use serve::{PullReader, PullTooLarge};
pub use withholding::{
    ASKED_LAST, HIDDEN_FEED_PEERS, UNDELIVERED_IN_A_ROW, WITHHOLDING_AFTER, Withholding,
    WithholdingSign,
};

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{FeedId, MemberId, RecordId, Span, Time};
use interlock_rules::charter::Charter;
use interlock_types::claims::{CharterClaim, HeadClaim};

use crate::replica::replication::gossip::lateness::Lateness;
use crate::replica::replication::gossip::withholding::{
    HeadHistory, MAX_PULL_BACKOFF, PeerDelivery,
};
use crate::replica::step::backoff::backing_off;
use crate::replica::step::heads::Heads;
use crate::replica::step::interface::PullEnd;

/// How long to wait for a record that a third member has announced, before it is pulled: its
/// issuer's own push is nearly always on its way.
pub const PULL_GRACE: Span = Span::from_millis(300);
/// Back-off for a peer whose pull failed.
const PULL_BACKOFF: Span = Span::from_secs(1);
/// The longest time between two announcements, which also serve as a heartbeat.
const HEARTBEAT: Span = Span::from_secs(2);
/// How long to wait before announcing a record that its issuer has pushed to everybody itself. A
/// fifth of the shortest notice delay that a charter can have, so that a member whom the issuer
/// cannot reach still gets the record in time.
const ANNOUNCE_WITHIN: Span = Span::from_millis(200);
/// How often to note that this node has all that a peer has announced of its own feeds.
const CHECK_LEVEL_EVERY: Span = Span::from_secs(60);
/// How often this node exchanges charters with one of the peers that do not reach it.
pub const EXCHANGE_CHARTERS_EVERY: Span = Span::from_secs(10);
/// How many announced heads without news count as much as one duplicate record.
const HEADS_A_FRAME: usize = 64;

/// The state of a peer, for operators.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerView {
    /// Which member.
    pub member: MemberId,
    /// Whether this node is connected to it.
    pub dialled: bool,
    /// Whether it is connected to this node.
    pub heard: bool,
    /// When it was last heard.
    pub heard_at: Option<Time>,
    /// How many records it claims to have that are missing here.
    pub behind: u64,
    /// Frames from it that were refused.
    pub refused: u64,
    /// Whether all its feeds have ended, so that nobody connects to it.
    pub has_left: bool,
    /// The charter version that it last reported.
    pub charter_version: Option<u32>,
    /// The digest of all versions that it then knew.
    pub known_charters: Option<interlock_record::Digest>,
}

/// The state of all peers.
#[derive(Debug)]
pub(crate) struct Gossip {
    /// This node's own feed.
    own: FeedId,
    pub(crate) peers: BTreeMap<MemberId, Peer>,
    /// Feeds whose head moved since the last announcement.
    moved: BTreeSet<FeedId>,
    /// When the next announcement is due at the latest; none: at the next heartbeat.
    announce_by: Option<Time>,
    announced_at: Option<Time>,
    /// Feeds of which a peer claims more than this node has, and since when.
    behind_since: BTreeMap<FeedId, Time>,
    /// When to check next what to pull, if no event requests it earlier; none: at the next step.
    next_pull_check: Option<Time>,
    last_pull_check: Option<Time>,
    /// Where the branches that peers follow leave this node's.
    divergences: BTreeMap<(FeedId, MemberId), divergence::Divergence>,
    /// When charters were last exchanged with a peer that does not reach this node, and which.
    charters_exchanged: Option<(Time, Option<MemberId>)>,
    pub(crate) head_history: HeadHistory,
    lateness: Lateness,
}

#[derive(Debug, Default)]
pub(crate) struct Peer {
    /// How many connections it has to this node: a new one may open before the old one is closed.
    heard: u32,
    dialled: bool,
    heard_at: Option<Time>,
    /// When it last announced heads, if it has since it connected.
    announced_at: Option<Time>,
    level_checked_at: Option<Time>,
    pub(crate) claims: BTreeMap<FeedId, (u64, RecordId)>,
    /// Since when it has claimed records of this node's own feed that are missing here, without
    /// sending any.
    own_ahead_since: Option<Time>,
    /// When it was last shown heads of its own feeds that it lacks.
    shown_heads_at: Option<Time>,
    /// Feeds being pulled from it, and this node's last sequence number when the pull began.
    pulling: BTreeMap<FeedId, u64>,
    /// Whether it is being asked for content that is missing here.
    fetching_content: bool,
    /// Whether the running pull has revealed anything new about other branches.
    found_news: bool,
    retry_at: Option<Time>,
    refused: u64,
    /// When it was last asked for its charters.
    fetched_at: Option<Time>,
    /// The charter version that it last named, in a frontier or an answer.
    claimed_version: u32,
    /// Which charters it named last when this node reached it.
    charters: Option<CharterClaim>,
    pub(crate) delivery: PeerDelivery,
}

impl Peer {
    /// When it was last heard.
    pub(crate) const fn heard_at(&self) -> Option<Time> {
        self.heard_at
    }

    /// Whether records can be pulled from it now.
    fn is_ready(&self, now: Time) -> bool {
        let backs_off = backing_off(self.retry_at, now, MAX_PULL_BACKOFF);
        let is_pulled = self.fetching_content || !self.pulling.is_empty();
        self.dialled && !is_pulled && !backs_off
    }
}

impl Gossip {
    pub(crate) fn new(charter: &Charter, own: FeedId) -> Self {
        let others = charter
            .members
            .keys()
            .filter(|member| **member != own.member);
        Self {
            own,
            peers: others.map(|member| (*member, Peer::default())).collect(),
            moved: BTreeSet::new(),
            announce_by: None,
            announced_at: None,
            behind_since: BTreeMap::new(),
            next_pull_check: None,
            last_pull_check: None,
            divergences: BTreeMap::new(),
            charters_exchanged: None,
            head_history: HeadHistory::default(),
            lateness: Lateness::default(),
        }
    }

    /// Whether there is a connection to or from any peer.
    pub(crate) fn is_connected(&self) -> bool {
        self.connected().next().is_some()
    }

    /// Updates the list of peers after a charter change.
    pub(crate) fn set_members(&mut self, charter: &Charter) {
        let own = self.own.member;
        self.peers
            .retain(|member, _| charter.members.contains_key(member));
        self.divergences
            .retain(|(_, member), _| charter.members.contains_key(member));
        for member in charter.members.keys().filter(|member| **member != own) {
            self.peers.entry(*member).or_default();
        }
    }

    /// Whether a peer may be asked for its charters now; if so, the back-off begins.
    pub(crate) fn may_fetch(&mut self, peer: MemberId, now: Time, backoff: Span) -> bool {
        let Some(peer) = self.peers.get_mut(&peer) else {
            return false;
        };
        let may_retry = peer
            .fetched_at
            .is_none_or(|at| at.plus(backoff) <= now || now < at);
        if peer.dialled && may_retry {
            peer.fetched_at = Some(now);
            return true;
        }
        false
    }

    pub(crate) fn heard(&mut self, peer: MemberId, now: Time) {
        self.next_pull_check = None;
        if let Some(peer) = self.peers.get_mut(&peer) {
            if peer.heard == 0 {
                peer.announced_at = None;
            }
            peer.heard += 1;
            peer.heard_at = Some(now);
            peer.delivery.heard(now);
        }
    }

    pub(crate) fn unheard(&mut self, peer: MemberId) {
        self.next_pull_check = None;
        if let Some(peer) = self.peers.get_mut(&peer) {
            peer.heard = peer.heard.saturating_sub(1);
            if peer.heard == 0 {
                peer.delivery.unheard();
            }
        }
    }

    pub(crate) fn dial_lost(&mut self, peer: MemberId) {
        if let Some(peer) = self.peers.get_mut(&peer) {
            peer.dialled = false;
            peer.delivery.dial_lost();
        }
    }

    pub(crate) fn note_alive(&mut self, peer: MemberId, now: Time) {
        if let Some(peer) = self.peers.get_mut(&peer) {
            peer.heard_at = Some(now);
        }
    }

    /// Notes that a peer is alive, and returns whether to check again that this node has all that
    /// the peer has announced of its own feeds.
    fn is_level_check_due(&mut self, peer: MemberId, now: Time) -> bool {
        let Some(peer) = self.peers.get_mut(&peer) else {
            return false;
        };
        peer.heard_at = Some(now);
        peer.announced_at = Some(now);
        let is_time = peer
            .level_checked_at
            .is_none_or(|at| now < at || at.plus(CHECK_LEVEL_EVERY) <= now);
        if is_time {
            peer.level_checked_at = Some(now);
        }
        is_time
    }

    pub(crate) fn count_refusal(&mut self, peer: MemberId) {
        if let Some(peer) = self.peers.get_mut(&peer) {
            peer.refused += 1;
        }
    }

    /// A peer has announced its head of a feed. It may be lower than before, if the peer has
    /// switched to another branch. Returns whether it is higher than its earlier claim.
    pub(crate) fn update_claim(&mut self, peer: MemberId, claim: HeadClaim) -> bool {
        let HeadClaim { feed, sequence, id } = claim;
        let Some(peer) = self.peers.get_mut(&peer) else {
            return false;
        };
        let before = peer.claims.insert(feed, (sequence, id));
        if before != Some((sequence, id)) {
            self.claim_changed(feed);
        }
        before.is_none_or(|(known, _)| known < sequence)
    }

    /// A peer has sent a record, so it has all up to there.
    pub(crate) fn raise_claim(
        &mut self,
        peer: MemberId,
        feed: FeedId,
        sequence: u64,
        id: RecordId,
    ) {
        let Some(peer) = self.peers.get_mut(&peer) else {
            return;
        };
        if peer
            .claims
            .get(&feed)
            .is_none_or(|(known, _)| *known < sequence)
        {
            peer.claims.insert(feed, (sequence, id));
            self.claim_changed(feed);
        }
    }

    /// When the next announcement or pull check is due; none: at the next step.
    pub(crate) fn idle_until(&self) -> Option<Time> {
        let heartbeat = self.announced_at?.plus(HEARTBEAT);
        let announcement = self.announce_by.map_or(heartbeat, |by| by.min(heartbeat));
        Some(announcement.min(self.next_pull_check?))
    }

    /// Requests a check of what to pull at the end of this step.
    pub(crate) fn request_pull_check(&mut self) {
        self.next_pull_check = None;
    }

    /// A peer's claim has changed: if this node is behind in that feed, it may now pull from
    /// another peer.
    fn claim_changed(&mut self, feed: FeedId) {
        if self.behind_since.contains_key(&feed) {
            self.next_pull_check = None;
        }
    }

    /// A record was accepted: the feed has a new head to announce.
    pub(crate) fn head_moved(&mut self, feed: FeedId, now: Time) {
        self.claim_changed(feed);
        self.moved.insert(feed);
        self.announce_by(now.plus(ANNOUNCE_WITHIN));
    }

    /// A record was accepted from `from`. If its issuer did not push it itself, other members may
    /// lack it too: announce it at the next tick.
    pub(crate) fn announce_unless_pushed(&mut self, from: MemberId, feed: FeedId, now: Time) {
        let pushed = from == feed.member && from != self.own.member;
        if !pushed {
            self.announce_by(now);
        }
    }

    /// Has heads and charters announced at `by` at the latest; at the next tick, if that is now.
    pub(crate) fn announce_by(&mut self, by: Time) {
        self.announce_by = Some(self.announce_by.map_or(by, |earlier| earlier.min(by)));
    }

    /// Whether an announcement is due.
    fn is_announcement_due(&self, now: Time) -> bool {
        let silent = self
            .announced_at
            .is_none_or(|last| now >= last.plus(HEARTBEAT) || now < last);
        silent || self.announce_by.is_some_and(|by| by <= now)
    }

    pub(crate) fn pull_ended(&mut self, from: MemberId, ended: PullEnd, heads: &Heads, now: Time) {
        self.next_pull_check = None;
        let Some(peer) = self.peers.get_mut(&from) else {
            return;
        };
        if mutated(Mutant::PullNeverEnds) {
            return;
        }
        let pulled = std::mem::take(&mut peer.pulling);
        let found_news = std::mem::take(&mut peer.found_news);
        let moved = pulled
            .iter()
            .any(|(feed, before)| heads.sequence(*feed) > *before);
        let undelivered = peer.delivery.pull_ended(moved, now);
        // A peer that does not send what it claims to have gets a growing back-off. One whose pull
        // broke off may well have the records.
        if ended == PullEnd::Failed || !(moved || found_news) {
            let withholds = undelivered && ended == PullEnd::Complete;
            let wait = if withholds {
                peer.delivery.backoff()
            } else {
                PULL_BACKOFF
            };
            peer.retry_at = Some(now.plus(wait));
        }
    }

    /// Notes whether a peer has revealed anything new about another branch.
    pub(crate) fn note_news(&mut self, peer: MemberId, news: bool) {
        if let Some(peer) = self.peers.get_mut(&peer) {
            peer.found_news |= news;
        }
    }

    /// A peer has records of a feed that are missing here.
    pub(crate) fn note_ahead(&mut self, peer: MemberId, feed: FeedId, now: Time) {
        self.behind_since.entry(feed).or_insert_with(|| {
            self.next_pull_check = None;
            now
        });
        if feed == self.own
            && let Some(peer) = self.peers.get_mut(&peer)
        {
            // A clock that was set back must not prolong the wait.
            let since = peer.own_ahead_since.get_or_insert(now);
            *since = now.min(*since);
        }
    }

    /// Whether any peer claims records of a feed after `own`.
    fn is_ahead_of(&self, feed: FeedId, own: u64) -> bool {
        let known = |peer: &Peer| peer.claims.get(&feed).is_some_and(|claim| claim.0 > own);
        self.peers.values().any(known)
    }

    pub(crate) fn views(&self, charter: &Charter, heads: &Heads) -> Vec<PeerView> {
        let missing = |(feed, (sequence, _)): (&FeedId, &(u64, RecordId))| {
            sequence.saturating_sub(heads.sequence(*feed))
        };
        self.peers
            .iter()
            .map(|(member, peer)| PeerView {
                member: *member,
                dialled: peer.dialled,
                heard: peer.heard > 0,
                heard_at: peer.heard_at,
                // A claim may be any number.
                behind: peer.claims.iter().map(missing).fold(0, u64::saturating_add),
                refused: peer.refused,
                charter_version: peer.charters.map(|claim| claim.version),
                known_charters: peer.charters.map(|claim| claim.known),
                has_left: !charter.has_active_feed(*member),
            })
            .collect()
    }
}
