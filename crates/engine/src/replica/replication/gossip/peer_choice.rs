//! Choosing peers to pull from, and when to check again.

use interlock_record::{FeedId, MemberId, RecordId, Span, Time};
use interlock_types::claims::CharterClaim;

use crate::replica::replication::gossip::{
    EXCHANGE_CHARTERS_EVERY, Gossip, PULL_BACKOFF, PULL_GRACE, Peer,
};
use crate::replica::step::interface::PullEnd;

/// The longest time between two checks while records are missing.
const CHECK_EVERY: Span = Span::from_secs(5);

impl Gossip {
    /// The peers with a connection in either direction.
    pub(crate) fn connected(&self) -> impl Iterator<Item = MemberId> {
        let connected = self
            .peers
            .iter()
            .filter(|(_, peer)| peer.dialled || peer.heard > 0);
        connected.map(|(member, _)| *member)
    }

    /// Whether a pull from this peer can begin now.
    pub(crate) fn can_pull(&self, peer: MemberId, now: Time) -> bool {
        self.peers.get(&peer).is_some_and(|peer| peer.is_ready(now))
    }

    pub(crate) fn content_pull_began(&mut self, peer: MemberId) {
        if let Some(peer) = self.peers.get_mut(&peer) {
            peer.fetching_content = true;
        }
    }

    pub(crate) fn content_pull_ended(&mut self, peer: MemberId, ended: PullEnd, now: Time) {
        self.next_pull_check = None;
        if let Some(peer) = self.peers.get_mut(&peer) {
            peer.fetching_content = false;
            if ended == PullEnd::Failed {
                peer.retry_at = Some(now.plus(PULL_BACKOFF));
            }
        }
    }

    /// Whether a peer has been asked for its charters since the last new version arrived.
    pub(crate) fn has_fetched(&self, peer: MemberId) -> bool {
        self.peers
            .get(&peer)
            .is_some_and(|peer| peer.fetched_at.is_some())
    }

    /// Lets every peer be asked for its charters at once. Only a version that a quorum has signed
    /// causes this, so no single peer can raise the rate of fetches.
    pub(crate) fn reset_fetch_backoff(&mut self) {
        for peer in self.peers.values_mut() {
            peer.fetched_at = None;
        }
    }

    pub(crate) fn note_claimed_version(&mut self, peer: MemberId, version: u32) {
        if let Some(peer) = self.peers.get_mut(&peer) {
            peer.claimed_version = version;
        }
    }

    /// Whether a peer says that a later charter version is in force.
    pub(crate) fn has_peer_beyond(&self, version: u32) -> bool {
        self.peers
            .values()
            .any(|peer| peer.claimed_version > version)
    }

    /// Notes which charters a peer has named.
    pub(crate) fn note_charters(&mut self, peer: MemberId, charters: CharterClaim) {
        if let Some(peer) = self.peers.get_mut(&peer) {
            peer.charters = Some(charters);
        }
    }

    /// Chooses a peer that this node reaches and that does not reach this node, each in turn, once
    /// in [`EXCHANGE_CHARTERS_EVERY`]. Returns also which charters it has named.
    pub(crate) fn next_silent_peer(&mut self, now: Time) -> Option<(MemberId, CharterClaim)> {
        let (asked_at, last) = *self.charters_exchanged.get_or_insert((now, None));
        if asked_at <= now && now < asked_at.plus(EXCHANGE_CHARTERS_EVERY) {
            return None;
        }
        // In turn: the one after the last, or else the first.
        let mut silent = self
            .peers
            .iter()
            .filter(|(_, peer)| peer.dialled && peer.heard == 0)
            .map(|(member, _)| *member);
        let next = silent
            .clone()
            .find(|member| Some(*member) > last)
            .or_else(|| silent.next());
        self.charters_exchanged = Some((now, next.or(last)));
        next.and_then(|member| Some((member, self.peers[&member].charters?)))
    }

    /// Chooses the peer to pull a feed's next records from: the issuer if it has them, else any
    /// peer that claims a `wanted` head. Peers that recently did not deliver come last.
    pub(super) fn source(
        &self,
        feed: FeedId,
        now: Time,
        wanted: impl Fn(u64, RecordId) -> bool,
    ) -> Option<(MemberId, u64)> {
        let has = |peer: &Peer| {
            let claim = peer
                .claims
                .get(&feed)
                .filter(|(sequence, id)| wanted(*sequence, *id));
            claim.map(|(sequence, _)| *sequence)
        };
        let ready = self.peers.iter().filter(|(_, peer)| peer.is_ready(now));
        let candidates = ready
            .filter(|(member, _)| !self.follows_other_branch(**member, feed))
            .filter_map(|(member, peer)| {
                Some((*member, has(peer)?, !peer.delivery.is_asked_last(now)))
            });
        candidates
            .max_by_key(|(member, sequence, delivers)| {
                (*delivers, *member == feed.member, *sequence)
            })
            .map(|(member, sequence, _)| (member, sequence))
    }

    /// The peers that may have records of another branch, the likeliest last; and all connected
    /// peers.
    pub(super) fn holders(&self, feed: FeedId, now: Time) -> (Vec<MemberId>, Vec<MemberId>) {
        let dialled = self.peers.iter().filter(|(_, peer)| peer.dialled);
        let all = dialled.map(|(member, _)| *member).collect();
        let mut ready: Vec<MemberId> = self
            .peers
            .iter()
            .filter(|(_, peer)| peer.is_ready(now))
            .map(|(member, _)| *member)
            .collect();
        ready.sort_by_key(|member| {
            let delivers = !self.peers[member].delivery.is_asked_last(now);
            (delivers, self.follows_other_branch(*member, feed), *member)
        });
        (ready, all)
    }

    /// Whether the next check is not due yet.
    pub(super) fn is_pull_check_waiting(&self, now: Time) -> bool {
        self.next_pull_check.is_some_and(|at| now < at)
            && self.last_pull_check.is_some_and(|at| at <= now)
    }

    /// A check is done: schedules the next one. `retry_at` is when peers may be asked again for
    /// records of other branches.
    pub(super) fn pull_check_done(&mut self, now: Time, retry_at: Option<Time>) {
        self.last_pull_check = Some(now);
        if self.behind_since.is_empty() && retry_at.is_none() && !self.is_searching() {
            self.next_pull_check = Some(Time::MAX);
            return;
        }
        let peers = self.peers.values().filter_map(|peer| peer.retry_at);
        let waited = self
            .behind_since
            .values()
            .map(|since| since.plus(PULL_GRACE));
        let next = peers
            .chain(waited)
            .chain(retry_at)
            .filter(|at| *at > now)
            .min();
        let latest = now.plus(CHECK_EVERY);
        self.next_pull_check = Some(next.map_or(latest, |next| next.min(latest)));
    }

    pub(crate) fn is_pulled(&self, feed: FeedId) -> bool {
        self.peers
            .values()
            .any(|peer| peer.pulling.contains_key(&feed))
    }

    /// Whether to pull a feed now: its issuer itself has announced more, or is not connected, or
    /// its push has not arrived within [`PULL_GRACE`].
    pub(super) fn may_pull_now(&self, feed: FeedId, above: u64, now: Time) -> bool {
        let issuer = self.peers.get(&feed.member);
        let announced = issuer
            .and_then(|peer| peer.claims.get(&feed))
            .is_some_and(|claim| claim.0 > above);
        let heard = issuer.is_some_and(|peer| peer.heard > 0);
        let since = self.behind_since.get(&feed).copied().unwrap_or(now);
        announced || !heard || now >= since.plus(PULL_GRACE)
    }
}
