//! Read access to a replica's state, for the node's services and for tests.

use std::collections::BTreeMap;
use std::sync::Arc;

use interlock_record::{
    Digest, FeedHead, FeedId, Measure, MemberId, Span, Statement, SubjectTag, Time,
};
use interlock_rules::charter::{Charters, UnreadableCharter};
use interlock_types::claims::{MissingHead, SignedHead};
use interlock_types::loss::LossRow;
use interlock_types::not_signing::NotSigning;

use crate::ledger::rows::{CountersRow, CustomerCountsRow};
use crate::ledger::{Column, Ledger, Result, timer_due, timer_key};
use crate::mailbox::Mailbox;
use crate::replica::Replica;
use crate::replica::replication::accept::Feeds;
use crate::replica::replication::gossip::{FeedGap, PeerView, Withholding, WithholdingSign};
use crate::replica::step::clock::{ClockSample, ClockStatus};
use crate::replica::step::interface::{BrakeState, QuotaUse};

impl Replica {
    /// The commits that the ledger has lost, until an operator acknowledges it.
    pub const fn loss(&self) -> Option<LossRow> {
        self.loss.0
    }

    /// The known charter versions.
    pub const fn charters(&self) -> &Arc<Charters> {
        &self.feeds.charters
    }

    /// The charter drafts and votes.
    pub const fn mailbox(&self) -> &Arc<Mailbox> {
        &self.mailbox.0
    }

    /// The head of every feed that has a record.
    pub const fn heads(&self) -> &BTreeMap<FeedId, FeedHead> {
        self.feeds.heads.all()
    }

    /// A charter version that a quorum has signed and that this program cannot read. Until it is upgraded,
    /// the replica accepts no record that was made under that version.
    pub fn unreadable_charter(&self) -> Option<UnreadableCharter> {
        self.feeds.unreadable_charter()
    }

    /// How many statements lack their content, as after a restore: backups leave applications and loans out. Other
    /// members are asked for it.
    pub fn missing_statements(&self) -> u64 {
        self.feeds.content.count()
    }

    /// How far the connected peers have answered for that content.
    pub fn content_progress(&self, now: Time) -> super::ContentProgress {
        self.feeds.content.progress(&self.feeds.gossip, now)
    }

    /// The sizes of its batches, which its node's queues and messages follow too.
    pub const fn limits(&self) -> super::BatchLimits {
        self.limits
    }

    /// Counters.
    pub const fn counters(&self) -> CountersRow {
        self.counters
    }

    /// The feeds with a proof of equivocation: two records with the same sequence number.
    pub fn forked_feeds(&self) -> impl Iterator<Item = FeedId> + '_ {
        self.feeds.forks.forked_feeds()
    }

    /// The feeds with records that wait for their time or for a charter version: the sequence
    /// number of the first such record, and how many there are.
    pub fn waiting(&self) -> impl Iterator<Item = (FeedId, u64, usize)> + '_ {
        self.feeds.waiting()
    }

    /// The number of statements that an `Erase` names and whose content is not destroyed yet.
    pub fn pending_erasures(&self) -> u64 {
        self.feeds.erasures.pending_count() as u64
    }

    /// The state of each peer.
    pub fn peers(&self) -> Vec<PeerView> {
        self.feeds
            .gossip
            .views(self.feeds.charters.newest(), &self.feeds.heads)
    }

    /// When this node last received anything from each peer that may have more to say: one whose
    /// feeds have all ended has not.
    pub fn heard(&self) -> impl Iterator<Item = (MemberId, Option<Time>)> + '_ {
        let charter = self.feeds.charters.newest();
        let peers = self.feeds.gossip.peers.iter();
        let speaking = peers.filter(|(member, _)| charter.has_active_feed(**member));
        speaking.map(|(member, peer)| (*member, peer.heard_at()))
    }

    /// Whether a peer is connected and has announced its heads since `since`.
    pub fn has_announced(&self, peer: MemberId, since: Time) -> bool {
        self.feeds.gossip.has_announced(peer, since)
    }

    /// The feeds of which peers have announced records that are missing here.
    pub fn gaps(&self) -> Vec<FeedGap> {
        let Feeds {
            charters,
            heads,
            forks,
            gossip,
            ..
        } = &self.feeds;
        gossip.gaps(charters, heads, forks)
    }

    /// Before the first step: whether the operator has said not to wait for peers.
    pub const fn is_forced_start(&self) -> bool {
        self.publisher.gate.is_forced_start()
    }

    /// The verdict on this node's clock.
    pub const fn clock(&self) -> ClockStatus {
        self.feeds.clock.status
    }

    /// The time by which the replica goes when this node's clock shows `clock`.
    pub fn time(&self, clock: Time) -> Time {
        self.feeds.clock.status.time(clock)
    }

    /// Only data that had expired by this time may be destroyed. `clock` is that of the last step.
    pub fn horizon(&self, clock: Time) -> Time {
        let now = self.time(clock);
        self.feeds
            .clock
            .trusted()
            .map_or(now, |trusted| trusted.min(now))
    }

    /// How this node's clock compares with each peer's, where that is known.
    pub fn clock_samples(&self) -> impl Iterator<Item = (MemberId, ClockSample)> + '_ {
        let peers = self.feeds.gossip.peers.keys();
        peers.filter_map(|peer| Some((*peer, self.feeds.clock.sample(*peer)?)))
    }

    /// What each peer seems to withhold when this node's clock shows `clock`.
    pub fn withholding(&self, clock: Time) -> Vec<Withholding> {
        let now = self.time(clock);
        let Feeds {
            charters,
            heads,
            forks,
            gossip,
            ..
        } = &self.feeds;
        let mut views = gossip.withholding((charters, heads), forks, now);
        if self.unreadable_charter().is_some() {
            // Peers deliver records that this node cannot accept.
            for view in &mut views {
                view.signs
                    .retain(|sign| *sign != WithholdingSign::Undelivered);
            }
        }
        views
    }

    /// The feeds with an active alarm for late flags when this node's clock shows `clock`. Alarms do
    /// not survive a restart.
    pub fn late_feeds(&self, clock: Time) -> Vec<FeedId> {
        self.feeds.gossip.late_feeds(self.time(clock))
    }

    /// The sequence number up to which this node's branch of a feed is final;
    /// [`final_heights`](super::final_heights) computes the same from the ledger alone.
    pub fn final_height(&self, feed: FeedId) -> u64 {
        self.feeds.forks.final_height(feed)
    }

    /// How many subjects have each announced measure, indexed by the measure's number. Subjects
    /// without any announcement are not counted.
    pub const fn standing(&self) -> [u64; Measure::ALL.len()] {
        self.decisions.counts.by_measure()
    }

    /// How many customers the platform has named.
    pub const fn customers(&self) -> &CustomerCountsRow {
        &self.decisions.customers
    }

    /// How the brake is.
    pub fn brake(&self) -> BrakeState {
        self.decisions.brake.state()
    }

    /// How much of its quota this node's feed has used when this node's clock shows `clock`; none: it has no quota.
    pub fn quota_use(&self, clock: Time) -> Option<QuotaUse> {
        self.feeds.quota_use(self.time(clock))
    }

    /// Why the replica refuses to sign when this node's clock shows `clock`; none: it signs.
    pub fn not_signing(&self, clock: Time) -> Option<NotSigning> {
        self.publisher.not_signing(&self.feeds, self.time(clock))
    }

    /// Whether too few others have said yet what they know, since the start.
    pub const fn awaits_answers(&self) -> bool {
        self.publisher.gate.awaits_quorum()
    }

    /// The members whose answers the replica is waiting for before it signs.
    pub fn awaited_members(&self) -> Vec<MemberId> {
        self.publisher.gate.awaited_members(&self.feeds)
    }

    /// Whether the replica knows which record its key signed last. Until a step that leaves this
    /// true is committed, a restart must use [`super::SigningPrecondition::Unconfirmed`].
    pub const fn is_head_confirmed(&self) -> bool {
        self.publisher.gate.is_head_confirmed()
    }

    /// The latest record that this node's key is known to have signed and the ledger lacks, if any.
    /// The replica signs nothing until it has arrived.
    pub fn missing_head(&self) -> Option<MissingHead> {
        let own = self.feeds.heads.sequence(self.feeds.own);
        self.publisher
            .gate
            .awaited()
            .map(|awaited| awaited.missing(own))
    }

    /// Whether this node's last record is dated after `now`, because its clock was ahead.
    pub fn has_future_record(&self, now: Time) -> bool {
        self.feeds.future_record(now).is_some()
    }

    /// The latest record that this node's key is known to have signed, and that its operator gave up
    /// with a forced start.
    pub const fn given_up(&self) -> Option<MissingHead> {
        self.publisher.gate.given_up()
    }

    /// A record of this node's feed that another process has signed with its key, after one that this
    /// process signed, if there is any. The replica signs nothing after that.
    pub const fn signed_elsewhere(&self) -> Option<SignedHead> {
        self.publisher.key_use.other()
    }

    /// A digest of all heads: two replicas with equal digests have the same records.
    pub fn frontier_digest(&self) -> Digest {
        self.feeds.heads.digest()
    }

    /// Whether subjects still wait to be re-evaluated: the caller should run the next step at once.
    pub const fn is_revisiting(&self) -> bool {
        self.decisions.revisiting
    }

    /// Whether the next ticks continue to erase or destroy, even if nothing else happens.
    pub fn is_erasing(&self) -> bool {
        self.feeds.erasures.is_busy()
    }

    /// The `Seen` statements that are due; the caller adds salts and publishes them.
    /// Without `every`, the interval follows the [membership](super::default_seen_every).
    pub fn seen_due(&mut self, clock: Time, every: impl Into<Option<Span>>) -> Vec<Statement> {
        let now = self.time(clock);
        let feeds = &mut self.feeds;
        let due = feeds
            .forks
            .feeds_to_acknowledge(now, every.into(), feeds.charters.newest());
        if due.is_empty() {
            return Vec::new();
        }
        // A trustee's feed may not make `Seen` statements.
        let trustee = feeds.charters.is_trustee_feed(feeds.own);
        if trustee || self.publisher.not_signing(feeds, now).is_some() {
            return Vec::new();
        }
        feeds.forks.take_seen(due, &feeds.heads)
    }

    /// When the earliest timer in `ledger` is due, in the replica's [time](Self::time).
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn next_due(&self, ledger: &dyn Ledger) -> Result<Option<Time>> {
        let from = timer_key(self.decisions.fired_through, SubjectTag([0; 32]));
        let first = ledger.range_from(Column::Timers, &from, 1)?;
        Ok(first.first().and_then(|(key, _)| timer_due(key)))
    }

    /// Whether further ticks may remove old journal entries, idempotency keys or other expired rows.
    pub const fn is_trimming(&self) -> bool {
        self.trimmer.is_busy
    }

    /// Until when the caller need not send [`Input::Tick`](super::Input::Tick), if no other input
    /// arrives and no timer is due, in the replica's [time](Self::time); none: tick as usual.
    pub fn idle_until(&self) -> Option<Time> {
        let is_searching = self.feeds.content.is_busy(&self.feeds.gossip);
        if self.decisions.revisiting || self.is_trimming() || is_searching {
            return None;
        }
        let idle = self.feeds.gossip.idle_until()?;
        let due = self.feeds.next_deferred(self.decisions.fired_through);
        Some(due.map_or(idle, |due| due.min(idle)))
    }
}
