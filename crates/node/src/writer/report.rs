//! What the writer tells the rest of the node about the replica.

use interlock_engine::ledger::MetaKey;
use interlock_engine::ledger::rows::{CountersRow, CustomerCountsRow, MeasureCountsRow, StoredRow};
use interlock_engine::replica::{
    BrakeState, ClockSample, ClockStatus, PeerView, QuotaUse, Replica, Withholding,
};
use interlock_node_transport::system::clock::Clock;
use interlock_record::{Digest, FeedHead, FeedId, Measure, MemberId, Span, Time};
use interlock_rules::charter::UnreadableCharter;
use interlock_store::Store;
use interlock_types::claims::MissingHead;
use interlock_types::loss::LossRow;
use interlock_types::not_signing::NotSigning;

use crate::readiness::sync::{Observation, SyncStatus};

/// After how long without a frame a member counts as unheard: it may know more than this node.
const UNHEARD_AFTER: Span = Span::from_secs(5);

/// A snapshot of the replica's state.
#[derive(Debug, Clone)]
pub struct Report {
    /// The head of each feed.
    pub heads: Vec<(FeedId, FeedHead)>,
    /// What is known of the other members.
    pub peers: Vec<PeerView>,
    /// Counters.
    pub counters: CountersRow,
    /// When the next timer is due.
    pub due: Option<Time>,
    /// How many subjects have each announced measure, by the measure's number.
    pub subjects: Vec<u64>,
    /// Why the node does not sign, if it does not.
    pub not_signing: Option<NotSigning>,
    /// Whether too few other members have said yet what they know, since the start.
    pub awaits_answers: bool,
    /// Whether it knows which record its key signed last, and its store has that record.
    pub has_own_records: bool,
    /// The latest record that its key has signed and its store lacks.
    pub missing_head: Option<MissingHead>,
    /// The members whose answers it is waiting for before it signs.
    pub awaited_members: Vec<MemberId>,
    /// What each of the other members seems to withhold.
    pub withholding: Vec<Withholding>,
    /// Feeds whose late flags raise an alarm.
    pub late_feeds: Vec<FeedId>,
    /// How much of its quota the node's feed has used; none: it has no quota.
    pub quota: Option<QuotaUse>,
    /// How many customers the platform has named.
    pub customers: CustomerCountsRow,
    /// The state of the brake.
    pub brake: BrakeState,
    /// Commits that the store has lost, until an operator acknowledges it.
    pub loss: Option<LossRow>,
    /// A charter version that holds and that the program cannot read.
    pub unreadable_charter: Option<UnreadableCharter>,
    /// Statements whose content other members are asked for.
    pub missing_statements: u64,
    /// Statements that an `Erase` names and whose content is not destroyed yet.
    pub pending_erasures: u64,
    /// The verdict on the node's clock.
    pub clock: ClockStatus,
    /// How the clock compares with those of peers, where that is known.
    pub clocks: Vec<(MemberId, ClockSample)>,
    /// Only data that had expired by this time may be destroyed.
    pub horizon: Time,
}

impl Report {
    /// The replica's state when the node's clock shows `clock`. `due` is when its next timer is due.
    pub(super) fn of(replica: &Replica, due: Option<Time>, clock: Time) -> Self {
        Self {
            heads: replica
                .heads()
                .iter()
                .map(|(feed, head)| (*feed, head.clone()))
                .collect(),
            peers: replica.peers(),
            counters: replica.counters(),
            due,
            subjects: replica.standing().to_vec(),
            not_signing: replica.not_signing(clock),
            awaits_answers: replica.awaits_answers(),
            has_own_records: replica.is_head_confirmed()
                && replica.missing_head().is_none()
                && replica.signed_elsewhere().is_none(),
            missing_head: replica.missing_head(),
            awaited_members: replica.awaited_members(),
            withholding: replica.withholding(clock),
            late_feeds: replica.late_feeds(clock),
            quota: replica.quota_use(clock),
            customers: replica.customers().clone(),
            brake: replica.brake(),
            loss: replica.loss(),
            unreadable_charter: replica.unreadable_charter(),
            missing_statements: replica.missing_statements(),
            pending_erasures: replica.pending_erasures(),
            clock: replica.clock(),
            clocks: replica.clock_samples().collect(),
            horizon: replica.horizon(clock),
        }
    }

    /// What a store shows without a replica: nothing about peers, signing, the quota or the brake.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub fn of_store(store: &Store, fresh: &Freshness) -> anyhow::Result<Self> {
        let row = |key| store.meta(key).map(Option::unwrap_or_default);
        let mut subjects =
            <MeasureCountsRow as StoredRow>::decode(&row(MetaKey::MeasureCounts)?)?.subjects;
        subjects.resize(Measure::ALL.len(), 0);
        Ok(Self {
            heads: Vec::new(),
            peers: Vec::new(),
            counters: StoredRow::decode(&row(MetaKey::Counters)?)?,
            due: None,
            subjects,
            not_signing: None,
            awaits_answers: false,
            has_own_records: false,
            missing_head: None,
            awaited_members: Vec::new(),
            withholding: Vec::new(),
            late_feeds: Vec::new(),
            quota: None,
            customers: CustomerCountsRow::default(),
            brake: BrakeState::default(),
            loss: store.loss()?,
            unreadable_charter: fresh.unreadable_charter,
            missing_statements: fresh.missing_statements,
            pending_erasures: 0,
            clock: fresh.clock,
            clocks: Vec::new(),
            horizon: Time::MIN,
        })
    }

    /// Whether peers may have records that have not arrived yet.
    pub fn is_catching_up(&self) -> bool {
        self.awaits_answers || self.peers.iter().any(|peer| peer.behind > 0)
    }
}

/// How fresh the store is.
#[derive(Debug, Clone, PartialEq, Eq)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the findings are independent"
)]
pub struct Freshness {
    /// Digest of the frontier.
    pub frontier: Digest,
    /// Members from which nothing has come lately.
    pub unheard: Vec<MemberId>,
    /// A charter version that holds and that the program cannot read: it has no record made under that.
    pub unreadable_charter: Option<UnreadableCharter>,
    /// Statements whose content other members are asked for.
    pub missing_statements: u64,
    /// The verdict on the node's clock.
    pub clock: ClockStatus,
    /// Whether the node is in sync with its peers.
    pub sync: SyncStatus,
    /// The replica's time when this was taken.
    pub at: Time,
    /// Whether the store has no records.
    pub is_empty: bool,
    /// Whether it lacks records that this node has signed.
    pub lacks_own_records: bool,
    /// Whether its last record was signed by a fast clock, so that acknowledged statements do not count yet.
    pub has_future_record: bool,
    /// Whether the store has lost commits, such as overrides, and no operator has acknowledged that yet.
    pub has_lost_commits: bool,
}

impl Freshness {
    pub(super) fn of(replica: &Replica, sync: SyncStatus, at: Time) -> Self {
        let unheard = replica
            .heard()
            .filter(|(_, heard)| *heard < Some(at.minus(UNHEARD_AFTER)));
        Self {
            sync,
            at,
            is_empty: replica.heads().is_empty(),
            lacks_own_records: replica
                .missing_head()
                .is_some_and(|it| it.ledger_ends < it.head.sequence),
            has_future_record: replica.has_future_record(at),
            has_lost_commits: replica.loss().is_some_and(|loss| loss.degrades),
            frontier: replica.frontier_digest(),
            unheard: unheard.map(|(member, _)| member).collect(),
            unreadable_charter: replica.unreadable_charter(),
            missing_statements: replica.missing_statements(),
            clock: replica.clock(),
        }
    }
}

/// What the sync tracker needs to know of the replica at `time`.
pub(super) fn observe(replica: &Replica, clock: &Clock, time: Time) -> Observation {
    let content = replica.content_progress(time);
    let mut seen = Observation {
        time,
        peers: 0,
        heard: 0,
        announced: 0,
        content,
    };
    let since = time.minus(UNHEARD_AFTER);
    // A step of the clock leaves peers no time to speak, so there it is enough that they are connected.
    let announced_since = clock.stepped().map_or(since, |_| Time::MIN);
    for (member, heard_at) in replica.heard() {
        let has_announced = replica.has_announced(member, announced_since);
        seen.peers += 1;
        seen.heard += usize::from(has_announced || heard_at >= Some(since));
        seen.announced += usize::from(has_announced);
    }
    seen
}
