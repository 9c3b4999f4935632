//! The node itself: how it is.

use interlock_record::{Measure, Time, hex};
use interlock_wire::v1;
use serde::Serialize;

use super::cluster::ClusterView;
use super::{
    ClockView, DiagnosticView, DiskView, LossView, QuotaView, ReadinessView, Term,
    UnreadableCharterView, ids, some, time,
};

/// How the node is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct StatusView {
    /// The member's id.
    pub member: String,
    /// The feed's number.
    pub feed: u32,
    /// The consortium's name.
    pub consortium_name: String,
    /// The consortium's id.
    pub consortium: String,
    /// The charter version in force.
    pub charter_version: u32,
    /// The version of the node's program.
    pub version: String,
    /// When the node started.
    pub started_at: Option<Time>,
    /// The number of records.
    pub records: u64,
    /// The number of journal entries.
    pub journal: u64,
    /// The number of subjects at each measure.
    pub subjects: Vec<SubjectsAt>,
    /// Records held by the breaker.
    pub held_records: u64,
    /// Known forks of feeds.
    pub equivocations: u64,
    /// The head of each feed.
    pub frontier: Vec<HeadView>,
    /// A digest of the feed heads that the node knew.
    pub frontier_digest: String,
    /// Why the node does not sign; none: it does.
    pub not_signing: Option<String>,
    /// The code and arguments of `not_signing`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_signing_diagnostic: Option<DiagnosticView>,
    /// The latest record that its key has signed and its store lacks: it waits for that one.
    pub missing_head: Option<MissingHeadView>,
    /// The members whose answers it is waiting for before it signs.
    pub awaited_members: Vec<String>,
    /// The cursor at the end of the journal.
    pub cursor: String,
    /// Records that arrived late.
    pub late_records: u64,
    /// Bursts of late records.
    pub late_bursts: u64,
    /// Feeds whose late flags raise an alarm.
    pub late_feeds: Vec<String>,
    /// Charter versions that keep each other from holding; empty unless the charter forked.
    pub charter_rivals: Vec<String>,
    /// The epoch of the newest version's pepper, where that is not on the node.
    pub missing_pepper: Option<u32>,
    /// Earlier epochs whose peppers are not on the node.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub missing_old_peppers: Vec<u32>,
    /// The readiness verdict.
    pub readiness: ReadinessView,
    /// Whether its time is stepped from outside.
    pub stepped_clock: bool,
    /// Whether whoever reaches the API may call all of it.
    pub api_is_open: bool,
    /// The state of its clock.
    pub clock: ClockView,
    /// Commits that the store has lost, until somebody acknowledges it.
    pub loss: Option<LossView>,
    /// The room on the disk that holds the store.
    pub disk: Option<DiskView>,
    /// Why the node does not listen where the charter says it is; none: it does.
    pub not_listening: Option<String>,
    /// The code and arguments of `not_listening`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_listening_diagnostic: Option<DiagnosticView>,
    /// How much of its quota the node's feed has used; none: it has no quota.
    pub quota: Option<QuotaView>,
    /// This platform's customers; none: it has named none.
    pub customers: Option<CustomersView>,
    /// The brake; none: it is off.
    pub brake: Option<BrakeView>,
    /// The newest version of the charter's rules that the program knows.
    pub newest_rules: u32,
    /// A charter version that the program cannot read; none: it reads all.
    pub unreadable_charter: Option<UnreadableCharterView>,
    /// Statements whose content the node lacks and fetches from other members.
    pub missing_statements: u64,
    /// How many of those no reachable member has.
    pub unavailable_statements: u64,
    /// The node's cluster, if it is in one. Signing, quota, brake and heads are then the leader's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<ClusterView>,
    /// The node's counter, unless it uses no counter.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub counter: Option<CounterStatusView>,
}

/// A node's connection to the counter. The optional numbers are unknown while there is a `problem`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct CounterStatusView {
    /// Why the counter cannot be used, in English.
    pub problem: Option<String>,
    /// How many writes wait to be sent to it.
    pub unsent: u64,
    /// How many identifiers this member has asked about since midnight UTC.
    pub used: Option<u64>,
    /// How many it may ask about in a day.
    pub budget: Option<u64>,
    /// How many groups of members have used the counter in the last 30 days.
    pub groups: Option<u32>,
}

impl From<v1::CounterStatus> for CounterStatusView {
    fn from(status: v1::CounterStatus) -> Self {
        let is_known = status.problem.is_empty();
        Self {
            problem: some(status.problem),
            unsent: status.unsent,
            used: is_known.then_some(status.used),
            budget: is_known.then_some(status.budget),
            groups: is_known.then_some(status.groups),
        }
    }
}

/// The customers that a node knows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct CustomersView {
    /// How many there are.
    pub count: u64,
    /// How many have no tag of the newest pepper's epoch.
    pub without_newest_tag: u64,
    /// From when that pepper holds; none: it does already.
    pub newest_from: Option<Time>,
}

/// The brake.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct BrakeView {
    /// The threshold, in customers.
    pub customers: u64,
    /// The time window.
    pub within_seconds: u64,
    /// When it engaged, if it is engaged.
    pub engaged_at: Option<Time>,
    /// How many subjects await an answer.
    pub waiting: u64,
}

/// A record of the node's own feed that its store lacks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct MissingHeadView {
    /// The record's sequence number.
    pub sequence: u64,
    /// The record's id.
    pub head: String,
    /// The member that has shown it with the node's signature.
    pub shown_by: Option<String>,
}

/// How many subjects are at a measure.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct SubjectsAt {
    /// The measure concerned.
    pub measure: Term<Measure>,
    /// The number of subjects.
    pub subjects: u64,
}

/// The head of one feed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct HeadView {
    /// The member's id.
    pub member: String,
    /// The feed's number.
    pub feed: u32,
    /// The record's sequence number.
    pub sequence: u64,
    /// The record's id.
    pub head: String,
    /// The time of its record.
    pub time: Option<Time>,
}

impl From<v1::GetStatusResponse> for StatusView {
    fn from(status: v1::GetStatusResponse) -> Self {
        let subjects = (0..)
            .zip(&status.subjects)
            .map(|(number, subjects)| SubjectsAt {
                measure: Term::from_wire(number),
                subjects: *subjects,
            });
        let head = |head: &v1::FeedHead| HeadView {
            member: head.member.clone(),
            feed: head.feed,
            sequence: head.sequence,
            head: hex(&head.head),
            time: time(head.time),
        };
        Self {
            subjects: subjects.collect(),
            frontier: status.frontier.iter().map(head).collect(),
            member: status.member,
            feed: status.feed,
            consortium_name: status.consortium_name,
            consortium: hex(&status.consortium),
            charter_version: status.charter_version,
            version: status.version,
            started_at: time(status.started_at),
            records: status.records,
            journal: status.journal,
            held_records: status.held_records,
            equivocations: status.equivocations,
            frontier_digest: hex(&status.frontier_digest),
            not_signing: some(status.not_signing),
            not_signing_diagnostic: DiagnosticView::from_wire(status.not_signing_diagnostic),
            awaited_members: status.awaited_members,
            missing_head: status.missing_head.map(|missing| MissingHeadView {
                sequence: missing.sequence,
                head: hex(&missing.head),
                shown_by: some(status.missing_head_shown_by),
            }),
            cursor: status.cursor,
            late_records: status.late_records,
            late_bursts: status.late_bursts,
            late_feeds: status.late_feeds,
            charter_rivals: ids(&status.charter_rivals),
            missing_old_peppers: status.missing_old_peppers,
            missing_pepper: Some(status.missing_pepper).filter(|epoch| *epoch > 0),
            readiness: status.readiness.unwrap_or_default().into(),
            stepped_clock: status.stepped_clock,
            api_is_open: status.api_is_open,
            loss: status.loss.map(LossView::from),
            disk: status.disk.map(DiskView::from),
            not_listening: some(status.not_listening),
            not_listening_diagnostic: DiagnosticView::from_wire(status.not_listening_diagnostic),
            quota: status.quota.map(Into::into),
            customers: status.customers.map(|customers| CustomersView {
                count: customers.count,
                without_newest_tag: customers.without_newest_tag,
                newest_from: time(customers.newest_from),
            }),
            brake: status.brake.map(|brake| BrakeView {
                customers: brake.customers,
                within_seconds: brake.within_micros / 1_000_000,
                engaged_at: time(brake.engaged_at),
                waiting: brake.waiting,
            }),
            clock: status.clock.unwrap_or_default().into(),
            newest_rules: status.newest_rules,
            unreadable_charter: status.unreadable_charter.map(Into::into),
            missing_statements: status.missing_statements,
            unavailable_statements: status.unavailable_statements,
            cluster: status.cluster.map(Into::into),
            counter: status.counter.map(Into::into),
        }
    }
}
