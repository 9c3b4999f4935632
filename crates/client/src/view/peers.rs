//! The other members: whom the node hears, what they have cost it, and what they hold back.

use interlock_record::Time;
use interlock_wire::v1;
use serde::Serialize;

use super::{DiagnosticView, PeerBudget, PeerStanding, Withholding, some, time, views};

/// Whom the node hears.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct PeersView {
    /// The other members.
    pub peers: Vec<PeerView>,
    /// Refusals by reason.
    pub refusals: Vec<RefusalView>,
    /// The version of the charter's rules.
    pub charter_rules: u32,
}

/// Another member.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "the fields are the keys of the JSON output"
)]
pub struct PeerView {
    /// The member's id.
    pub member: String,
    /// Its address in the charter.
    pub address: String,
    /// Whether the node can send to it, directly or by callback.
    pub dialled: bool,
    /// Whether it can send to the node, directly or by callback.
    pub heard: bool,
    /// When it was last heard from.
    pub heard_at: Option<Time>,
    /// Records that it has and this node lacks.
    pub behind_records: u64,
    /// The last connection error.
    pub last_error: Option<String>,
    /// The code and arguments of `last_error`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_error_diagnostic: Option<DiagnosticView>,
    /// Frames refused since the node started.
    pub refused_frames: u64,
    /// `OPEN`, `PAUSED` or `SHUT`.
    pub standing: PeerStanding,
    /// When the pause or ban ends.
    pub standing_until: Option<Time>,
    /// The budget that it last exceeded.
    pub overdrawn: Option<PeerBudget>,
    /// How often it was paused.
    pub pauses: u64,
    /// How often it was banned.
    pub shut_outs: u64,
    /// Refusals by reason.
    pub refused: Vec<RefusalView>,
    /// How many records it lags behind.
    pub lag_records: u64,
    /// Since when it lags.
    pub lag_since: Option<Time>,
    /// For how long it has lagged.
    pub lag_seconds: u64,
    /// The feed in which it lags.
    pub lag_feed: Option<String>,
    /// Requests for records that it left unanswered.
    pub undelivered_pulls: u64,
    /// Feeds that others report and it does not.
    pub hidden_feeds: Vec<String>,
    /// Signs that it withholds records.
    pub withholds: Vec<Withholding>,
    /// Whether all its feeds have ended.
    pub has_left: bool,
    /// Where the node reaches it, if that is not `address`.
    pub reached_at: Option<String>,
    /// How far its clock is ahead of the node's, µs; negative: behind.
    pub clock_ahead_micros: Option<i64>,
    /// The newest version of the charter's rules that its program knows; none: it has not been heard
    /// since the node's start.
    pub newest_rules: Option<u32>,
    /// How long the messages by which it was compared took both ways, µs.
    pub clock_round_trip_micros: Option<u64>,
    /// Its feeds whose nodes cannot be dialled, and are reached over connections that they open.
    pub callback_feeds: Vec<u32>,
    /// Whether it cannot dial the node, and reaches it over connections that the node opens.
    pub heard_by_callback: bool,
}

/// How often something was refused.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct RefusalView {
    /// The stable name of the reason.
    pub reason: String,
    /// How many there are.
    pub count: u64,
}

impl From<v1::Refusal> for RefusalView {
    fn from(refusal: v1::Refusal) -> Self {
        Self {
            reason: refusal.reason,
            count: refusal.count,
        }
    }
}

impl From<v1::Peer> for PeerView {
    fn from(peer: v1::Peer) -> Self {
        Self {
            member: peer.member,
            address: peer.address,
            dialled: peer.dialled,
            heard: peer.heard,
            heard_at: time(peer.heard_at),
            behind_records: peer.behind_records,
            last_error: some(peer.last_error),
            last_error_diagnostic: DiagnosticView::from_wire(peer.last_error_diagnostic),
            refused_frames: peer.refused_frames,
            standing: peer.standing.into(),
            standing_until: time(peer.standing_until),
            overdrawn: some(peer.overdrawn).map(Into::into),
            pauses: peer.pauses,
            shut_outs: peer.shut_outs,
            refused: views(peer.refused),
            lag_records: peer.lag_records,
            lag_since: time(peer.lag_since),
            lag_seconds: peer.lag_seconds,
            lag_feed: some(peer.lag_feed),
            undelivered_pulls: peer.undelivered_pulls,
            hidden_feeds: peer.hidden_feeds,
            withholds: views(peer.withholds),
            has_left: peer.has_left,
            callback_feeds: peer.callback_feeds,
            heard_by_callback: peer.heard_by_callback,
            reached_at: some(peer.reached_at),
            newest_rules: Some(peer.newest_rules).filter(|rules| *rules > 0),
            clock_ahead_micros: peer.clock_ahead_micros,
            clock_round_trip_micros: peer
                .clock_ahead_micros
                .map(|_| peer.clock_round_trip_micros),
        }
    }
}

impl From<v1::ListPeersResponse> for PeersView {
    fn from(response: v1::ListPeersResponse) -> Self {
        Self {
            peers: views(response.peers),
            refusals: views(response.refusals),
            charter_rules: response.charter_rules,
        }
    }
}
