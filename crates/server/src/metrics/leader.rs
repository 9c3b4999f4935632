//! The metrics of the writer, the peers and the member as a whole.
//!
//! In a cluster only the leader exports them, so that an alert on them fires once, and never on a standby.

use std::sync::Arc;
use std::time::Duration;

use interlock_engine::ledger::{Column, Ledger as _, timer_key, timer_subjects, timers_through};
use interlock_engine::replica::{PeerView, QuotaUse, WithholdingSign};
use interlock_node::peers::admission::AccountView;
use interlock_node::peers::withholding::lag_seconds;
use interlock_node::protection;
use interlock_node::readiness::absence::absence;
use interlock_node::writer::Report;
use interlock_node_transport::metrics::{Labels, MetricsBuilder};
use interlock_node_transport::system::threads::run_blocking;
use interlock_record::{Measure, MemberId, SubjectTag, Time};
use interlock_rules::charter::Charters;
use interlock_wire::v1::{Absence, ReportingStatus, Token, UnprotectedCondition};

use super::MAX_DUE_COUNTED;
use super::review_backlog::ReviewBacklog;
use crate::runtime::handles::NodeHandles;

/// The values of one scrape of a single node, or of a cluster's leader.
pub(super) struct LeaderScrape {
    pub report: Arc<Report>,
    pub charters: Arc<Charters>,
    pub absence: Absence,
    pub can_sign: bool,
    pub accounts: Vec<(MemberId, AccountView)>,
    pub refusals: Vec<(&'static str, u64)>,
    pub waiting: Vec<(MemberId, usize)>,
    pub queued: usize,
    pub expected_wait: Duration,
    pub refused_writes: u64,
    pub timers_due: usize,
    pub open_drafts: usize,
    pub unavailable_statements: u64,
    pub backlog: ReviewBacklog,
    /// `None` until the first scan has finished.
    pub reporting: Option<ReportingStatus>,
    pub unprotected: Vec<UnprotectedCondition>,
    pub tokens: Vec<Token>,
    pub at: Time,
}

/// The members that the node waits for. One that has left must raise no alert for ever.
fn expected_peers(report: &Report) -> impl Iterator<Item = &PeerView> {
    report.peers.iter().filter(|peer| !peer.has_left)
}

/// Microseconds as Prometheus wants them.
#[allow(clippy::cast_precision_loss)]
fn seconds(micros: i64) -> f64 {
    micros as f64 / 1e6
}

fn peer(member: MemberId) -> Labels {
    vec![("peer", member.to_string())]
}

fn peer_and(member: MemberId, label: &'static str, value: &str) -> Labels {
    vec![("peer", member.to_string()), (label, value.to_owned())]
}

impl LeaderScrape {
    /// Reads the values from the handles whose writer made this report.
    pub(super) async fn read(handles: &NodeHandles, report: Arc<Report>) -> anyhow::Result<Self> {
        let writer = &handles.writer;
        let links = &handles.links;
        let at = report.clock.time(handles.read.clock.now());

        let read = handles.read.clone();
        // A range from the first key would read the tombstones of all fired timers.
        let next = timer_key(report.due.unwrap_or(at), SubjectTag([0; 32]));
        let (timers_due, backlog) = run_blocking(move || {
            let due =
                read.store
                    .range(Column::Timers, &next, &timers_through(at), MAX_DUE_COUNTED)?;
            let due = due
                .iter()
                .flat_map(|(key, value)| timer_subjects(key, value));
            anyhow::Ok((
                due.take(MAX_DUE_COUNTED).count(),
                ReviewBacklog::read(&read, at)?,
            ))
        })
        .await??;

        let protection = &handles.protection;
        let unprotected = protection.list(&handles.read, &report).await?.conditions;

        let members = expected_peers(&report).map(|peer| peer.member);
        let charters = handles.read.charters.now();
        let mailbox = links.mailbox();
        Ok(Self {
            unavailable_statements: writer.freshness().sync.unavailable_statements,
            accounts: members
                .map(|member| (member, links.admission.view(member)))
                .collect(),
            open_drafts: mailbox.open_drafts(handles.read.me, &charters, at).len()
                + mailbox.members_with_unreadable_drafts(&charters).len(),
            absence: absence(charters.newest(), handles.read.feed, &report),
            charters,
            refusals: links.refusals(),
            can_sign: handles.read.signing_problem(&report, links).is_none(),
            waiting: links.waiting(),
            queued: writer.queued(),
            expected_wait: writer.expected_wait(),
            refused_writes: writer.refused(),
            reporting: protection.arrears.last_reporting_status(),
            unprotected,
            tokens: protection.tokens(),
            report,
            timers_due,
            backlog,
            at,
        })
    }

    pub(super) fn register(&self, to: &mut MetricsBuilder) {
        self.writer(to);
        self.charter(to);
        self.people(to);
        self.arrears(to);
        self.protection(to);
        self.peers(to);
        self.absent_members(to);
        self.budgets(to);
        self.withholding(to);
    }

    fn writer(&self, to: &mut MetricsBuilder) {
        let counters = self.report.counters;
        to.counter(
            "held_records",
            "Records that the breaker has held",
            counters.held,
        );

        let quota = self.report.quota;
        if let Some(QuotaUse { flags, used, .. }) = quota {
            to.gauge(
                "quota_flags",
                "Flags allowed per quota window; absent without a quota",
                flags,
            );
            to.gauge(
                "quota_used_flags",
                "Flags raised in the quota window, including held flags",
                used,
            );
        }

        to.counter(
            "equivocations",
            "Known feed positions with two conflicting records",
            counters.equivocations,
        );
        let last = counters.last_equivocation_at.and_then(Time::from_micros);
        to.moment(
            "last_equivocation_timestamp_seconds",
            "When the last of them became known; absent before the first",
            last,
        );
        to.counter(
            "late_records",
            "Records that arrived late",
            counters.late_records,
        );
        to.counter("late_bursts", "Bursts of late flags", counters.late_bursts);
        to.gauge(
            "late_alarms",
            "Feeds with an active alarm for late flags",
            self.report.late_feeds.len() as u64,
        );

        to.condition(
            "not_signing",
            "1 while the node cannot sign",
            !self.can_sign,
        );
        let clock = self.report.clock;
        to.condition(
            "clock_wrong",
            "1 while the node's clock is known to be wrong",
            clock.state.is_wrong(),
        );
        to.condition(
            "clock_unconfirmed",
            "1 while the clock awaits confirmation after a jump or downtime",
            clock.jump.is_some(),
        );
        let ahead = clock.ahead.map(|ahead| (Labels::new(), seconds(ahead)));
        to.seconds(
            "clock_offset",
            "How far the clock is ahead of the other groups' median; absent if unknown",
            ahead.into_iter(),
        );

        let subjects = (0u32..)
            .zip(&self.report.subjects)
            .filter_map(|(number, subjects)| {
                Some((
                    vec![("measure", Measure::from_number(number)?.to_string())],
                    *subjects,
                ))
            });
        to.gauges("subjects", "Subjects at each announced measure", subjects);
        to.gauge(
            "brake_waiting",
            "People whose measure the brake is holding for approval",
            self.report.brake.waiting,
        );

        to.gauge(
            "writer_waiting_commands",
            "Commands in the writer's queue, at most 8,192",
            self.queued as u64,
        );
        let wait = (Labels::new(), self.expected_wait.as_secs_f64());
        to.seconds(
            "writer_wait",
            "Expected wait for a new write; writes are rejected above 5 seconds",
            std::iter::once(wait),
        );
        to.counter(
            "writer_refused_writes",
            "Writes rejected because the node was overloaded",
            self.refused_writes,
        );
        to.gauge(
            "timers_due",
            "Overdue timers, counted up to 10,000",
            self.timers_due as u64,
        );
        self.loss(to);

        to.condition(
            "program_outdated",
            "1 while the charter needs a newer program",
            self.report.unreadable_charter.is_some(),
        );

        to.gauge(
            "missing_statements",
            "Statements whose content is being fetched",
            self.report.missing_statements,
        );
        to.gauge(
            "unavailable_statements",
            "Missing statements whose content no reachable member has",
            self.unavailable_statements,
        );

        let refusals = self.refusals.iter();
        let refusals =
            refusals.map(|(reason, count)| (vec![("reason", (*reason).to_owned())], *count));
        to.counters(
            "refusals",
            "Rejected connections, calls and messages",
            refusals,
        );
    }

    fn charter(&self, to: &mut MetricsBuilder) {
        let charters = &self.charters;
        to.gauge(
            "charter_unresolved_versions",
            "Signed charter versions in a conflict that the members have not resolved",
            charters.unresolved().len() as u64,
        );
        let displaced = charters.known().count() - charters.chain().len();
        to.gauge(
            "charter_displaced_versions",
            "Signed charter versions that a conflict has displaced, resolved or not",
            displaced as u64,
        );
        to.gauge(
            "charter_pending_versions",
            "Adopted charter versions that take effect in the future",
            charters.pending(self.at).len() as u64,
        );
        to.gauge(
            "charter_drafts",
            "Known open charter drafts, plus members with an unreadable one",
            self.open_drafts as u64,
        );
    }

    fn loss(&self, to: &mut MetricsBuilder) {
        to.condition(
            "store_lost_commits",
            "1 while a loss of commits is unacknowledged",
            self.report.loss.is_some(),
        );
        let Some(loss) = self.report.loss else { return };
        let since = loss.since.and_then(Time::from_micros);
        to.moment(
            "store_loss_start_timestamp_seconds",
            "Start of the period whose commits are lost; absent if none or unknown",
            since,
        );
        let until = Time::from_micros(loss.committed_at.unwrap_or(loss.found_at));
        to.moment(
            "store_loss_end_timestamp_seconds",
            "End of the period whose commits are lost; absent if none",
            until,
        );
        let kinds = loss
            .kinds()
            .into_iter()
            .map(|kind| (vec![("kind", kind)], 1));
        to.gauges(
            "store_lost_data",
            "1 for each kind of data that the loss may affect",
            kinds,
        );
    }

    /// What somebody has to do by hand.
    fn people(&self, to: &mut MetricsBuilder) {
        let ReviewBacklog {
            waiting,
            oldest,
            disputes,
            deadline,
            approvals,
            dispute_timeout,
        } = self.backlog;
        to.gauge(
            "review_waiting",
            "People whose measure awaits approval, including braked ones, up to 10,000",
            waiting as u64,
        );
        to.moment(
            "review_oldest_timestamp_seconds",
            "When the oldest pending approval was queued; absent if none",
            oldest,
        );
        to.gauge(
            "approvals_pending",
            "Requests that wait for a second person",
            approvals as u64,
        );
        to.moment(
            "approval_timeout_timestamp_seconds",
            "When the first unapproved dispute takes effect by itself; absent if none",
            dispute_timeout,
        );
        to.gauge(
            "disputes_to_answer",
            "Disputes that this member must answer, without moot ones, counted up to 10,000",
            disputes as u64,
        );
        to.moment(
            "dispute_deadline_timestamp_seconds",
            "Earliest deadline for answering a dispute; absent if none",
            deadline,
        );
    }

    fn arrears(&self, to: &mut MetricsBuilder) {
        let Some(status) = &self.reporting else {
            return;
        };
        to.gauge(
            "stale_loans",
            "Unpaid loans that need a new report, up to 100,000; absent until first counted",
            status.stale_loans,
        );
        let silent = status.silent_members.iter();
        let flags = silent.map(|it| (vec![("peer", it.member.clone())], it.unpaid_flags));
        to.gauges(
            "peer_unreported_flags",
            "Unpaid OVERDUE flags of a member that has stopped reporting; otherwise absent",
            flags,
        );
    }

    fn protection(&self, to: &mut MetricsBuilder) {
        let counts = protection::codes().map(|code| {
            let found = self.unprotected.iter().find(|it| it.code == code);
            let labels = vec![("condition", code.to_owned())];
            (labels, found.map_or(0, |it| it.count))
        });
        to.gauges(
            "unprotected",
            "The count of a condition that leaves the lender unprotected; 0 unless it holds",
            counts,
        );

        let ends = self.tokens.iter().filter_map(|token| {
            let labels = vec![("token", token.name.clone())];
            Some((labels, u64::try_from(token.expires_at?.seconds).ok()?))
        });
        to.gauges(
            "token_end_timestamp_seconds",
            "When the token expires; absent if it does not",
            ends,
        );
    }

    fn peers(&self, to: &mut MetricsBuilder) {
        let peers = || expected_peers(&self.report);
        let clocks = self.report.clocks.iter();
        let offsets = clocks.map(|(member, sample)| (peer(*member), seconds(-sample.ahead)));
        to.seconds(
            "peer_clock_offset",
            "How far the peer's clock is ahead of this node's",
            offsets,
        );

        let reached = peers().map(|view| (peer(view.member), u64::from(view.dialled)));
        to.gauges(
            "peer_reached",
            "1 while this node is connected to the peer",
            reached,
        );
        let heard = peers().map(|view| (peer(view.member), u64::from(view.heard)));
        to.gauges(
            "peer_heard",
            "1 while the peer is connected to this node",
            heard,
        );

        let behind = peers().map(|view| (peer(view.member), view.behind));
        to.gauges(
            "peer_behind_records",
            "Records that the peer has and this node lacks",
            behind,
        );
        let waits = |member| self.waiting.iter().find(|(of, _)| *of == member);
        let waiting = peers().map(|view| {
            (
                peer(view.member),
                waits(view.member).map_or(0, |(_, frames)| *frames as u64),
            )
        });
        to.gauges(
            "peer_waiting_frames",
            "Messages queued for the peer, at most 1,024",
            waiting,
        );
    }

    fn absent_members(&self, to: &mut MetricsBuilder) {
        let absence = &self.absence;
        to.gauge(
            "absent_members",
            "Other members without a connection in either direction",
            absence.members.len() as u64,
        );
        let kinds = [
            ("ERASURES", absence.blocks_erasures),
            (
                "SIGNING_AFTER_RESTART",
                absence.blocks_signing_after_restart,
            ),
            ("VOTES", absence.blocks_votes),
        ];
        let blocked = kinds
            .map(|(kind, is_blocked)| (vec![("kind", kind.to_owned())], u64::from(is_blocked)));
        to.gauges(
            "absence_blocks",
            "1 while too few groups are connected for ERASURES, SIGNING_AFTER_RESTART or VOTES",
            blocked.into_iter(),
        );
        to.gauge(
            "pending_erasures",
            "Statements that a member has asked to erase and that are not destroyed yet",
            absence.pending_erasures,
        );
    }

    fn budgets(&self, to: &mut MetricsBuilder) {
        let accounts = || self.accounts.iter();
        let refusals = accounts().flat_map(|(member, account)| {
            let refused = account.refused.iter();
            refused.map(|(reason, count)| (peer_and(*member, "reason", reason), *count))
        });
        to.counters("peer_refusals", "Rejected messages from the peer", refusals);
        let pauses = accounts().map(|(member, account)| (peer(*member), account.pauses));
        to.counters("peer_pauses", "Times the peer was paused", pauses);
        let shut_outs = accounts().map(|(member, account)| (peer(*member), account.shut_outs));
        to.counters("peer_shut_outs", "Times the peer was banned", shut_outs);
        let standing = accounts().flat_map(|(member, account)| {
            ["OPEN", "PAUSED", "SHUT"].map(|standing| {
                let is = u64::from(account.standing == standing);
                (peer_and(*member, "standing", standing), is)
            })
        });
        to.gauges(
            "peer_standing",
            "1 for the peer's state: OPEN, PAUSED or SHUT (banned)",
            standing,
        );
    }

    fn withholding(&self, to: &mut MetricsBuilder) {
        let views = || self.report.withholding.iter();
        let lag = views().map(|view| (peer(view.member), view.lag_records));
        to.gauges(
            "peer_lag_records",
            "Local records that the peer has not reported",
            lag,
        );
        let lag = views().map(|view| (peer(view.member), lag_seconds(view, self.at)));
        to.gauges(
            "peer_lag_seconds",
            "How long the oldest record has gone unreported by the peer",
            lag,
        );
        let undelivered = views().map(|view| (peer(view.member), view.undelivered));
        to.counters(
            "peer_undelivered_pulls",
            "Pulls that returned none of the records the peer advertised",
            undelivered,
        );
        let hidden = views().map(|view| (peer(view.member), view.hidden.len() as u64));
        to.gauges(
            "peer_hidden_feeds",
            "Feeds that two other members report and the peer never has",
            hidden,
        );
        let signs = views().flat_map(|view| {
            WithholdingSign::ALL.map(|sign| {
                let is = u64::from(view.signs.contains(&sign));
                (peer_and(view.member, "sign", sign.name()), is)
            })
        });
        to.gauges(
            "peer_withholds",
            "1 for each sign that the peer withholds records",
            signs,
        );
    }
}
