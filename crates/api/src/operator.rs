//! The service for operators: the node's status, its peers, its journal, and the times of flags.

mod charters;
mod list_flag_times;
mod standby;
mod watch_journal;

use std::sync::Arc;
use std::time::Duration;

use interlock_engine::local::BrakeSettings;
use interlock_engine::replica::{ClockState, Input, PeerView, Withholding};
use interlock_node::access::Caller;
use interlock_node::peers::Links;
use interlock_node::peers::admission::AccountView;
use interlock_node::peers::withholding::lag_seconds;
use interlock_node::readiness::absence::absence;
use interlock_node::readiness::disk_space::{DiskSpace, DiskWatch};
use interlock_node::sentences::{sentence, sentence_and_code};
use interlock_node::writer::Report;
use interlock_record::{FeedHead, FeedId, RecordId, Span, Time};
use interlock_rules::charter::NEWEST_CHARTER_RULES;
use interlock_types::claims::MissingHead;
use interlock_types::loss::LossRow;
use interlock_wire::v1::operator_server::Operator;
use interlock_wire::{Diagnose as _, ErrorReason, Violations, refusal, timestamp, v1};
use tokio::time::timeout;
use tonic::{Request, Response};

use self::charters::{charter_rivals, charter_status};
use crate::queries::journal_stream::Messages;
use crate::requests::person;
use crate::responses::stored_time;
use crate::write::AuditedChange;
use crate::{
    Cursor, ProtectionMonitor, Reply, WriteContext, deref_to_read_context, read_store, requests,
    responses,
};

/// How long the leader has to report its status. It may itself wait a second for its writer.
const STATUS_TIMEOUT: Duration = Duration::from_millis(1_500);
/// The longest reason that an operator may give, in bytes.
const MAX_REASON_BYTES: usize = 512;
/// How many of the loans that need attention after a dispute the reporting status names.
const NAMED_DISPUTED_LOANS: usize = 10;

/// The `Operator` service.
#[derive(Clone)]
pub(crate) struct OperatorService {
    pub write: WriteContext,
    /// The room on the disk that holds the store.
    pub disk: DiskWatch,
    /// The streams to and from peers.
    pub links: Arc<Links>,
    /// The background scan, and the list of what leaves the lender unprotected.
    pub protection: Arc<ProtectionMonitor>,
    /// When the node started.
    pub started_at: Time,
}

deref_to_read_context!(OperatorService);

#[tonic::async_trait]
impl Operator for OperatorService {
    async fn get_status(&self, _: Request<v1::GetStatusRequest>) -> Reply<v1::GetStatusResponse> {
        Caller::require()?;

        let report = self.report().await?;
        let charters = self.charters.now();

        let (not_signing, not_signing_diagnostic) =
            sentence_and_code(self.signing_problem(&report, &self.links).as_ref());
        let (not_listening, not_listening_diagnostic) =
            sentence_and_code(self.links.not_listening().as_ref());

        let own = v1::GetStatusResponse {
            member: self.me.to_string(),
            counter: self.counter_context.counter_status(),
            feed: self.feed.number.0,
            readiness: Some(self.readiness.verdict().into()),
            consortium_name: charters.newest().name.clone(),
            consortium: charters.consortium().to_vec(),
            charter_version: charters.newest().version,
            version: env!("CARGO_PKG_VERSION").to_owned(),
            started_at: Some(timestamp(self.started_at)),
            records: report.counters.arrivals,
            journal: report.counters.journal,
            subjects: report.subjects.clone(),
            held_records: report.counters.held,
            equivocations: report.counters.equivocations,
            frontier: report.heads.iter().map(head).collect(),
            frontier_digest: self.writer.freshness().frontier.to_vec(),
            not_signing,
            not_signing_diagnostic,
            polls_signer: self.external_signer.is_some(),
            cursor: Cursor::new(&self.store, report.counters.journal).to_string(),
            late_records: report.counters.late_records,
            late_bursts: report.counters.late_bursts,
            late_feeds: report.late_feeds.iter().map(ToString::to_string).collect(),
            charter_rivals: charter_rivals(&charters),
            charters: Some(charter_status(
                &charters,
                &self.links.mailbox(),
                self.me,
                self.now(),
            )),
            stepped_clock: self.clock.stepped().is_some(),
            missing_pepper: self.peppers.missing(&charters).unwrap_or_default(),
            missing_old_peppers: self.peppers.missing_old(&charters, self.now()),
            loss: report.loss.as_ref().map(|row| self.loss(row)),
            disk: Some(self.disk_space()),
            not_listening,
            not_listening_diagnostic,
            awaited_members: report
                .awaited_members
                .iter()
                .map(ToString::to_string)
                .collect(),
            missing_head: report
                .missing_head
                .map(|missing| missing_head(self.feed, missing)),
            missing_head_shown_by: report
                .missing_head
                .and_then(|missing| missing.shown_by)
                .map_or_default(|member| member.to_string()),
            clock: Some(responses::clock_status(&report.clock)),
            quota: report.quota.map(responses::quota_use),
            api_is_open: false,
            customers: self.customers_status(&report),
            brake: self.brake_status(&report),
            newest_rules: NEWEST_CHARTER_RULES,
            cluster_rules: self.cluster.as_ref().map(|it| it.lowest_rules()),
            configured_counter: self.counter_context.configured_counter_status(),
            counts_partial: self.counter_context.counts_are_partial(),
            awaits_activity_move: self.counter_context.awaits_activity_move(),
            unreadable_charter: report
                .unreadable_charter
                .as_ref()
                .map(responses::unreadable_charter),
            missing_statements: report.missing_statements,
            unavailable_statements: self
                .writer
                .freshness()
                .sync
                .unavailable_statements
                .min(report.missing_statements),
            absence: Some(absence(charters.newest(), self.feed, &report)),
            cluster: None,
        };
        Ok(Response::new(self.with_leaders_status(own).await))
    }

    async fn list_peers(&self, _: Request<v1::ListPeersRequest>) -> Reply<v1::ListPeersResponse> {
        Caller::require()?;
        let report = self.report().await?;
        Ok(Response::new(v1::ListPeersResponse {
            peers: self.peers(&report, self.now()),
            refusals: refusals(self.links.refusals()),
            charter_rules: self.charters.now().newest().rules,
        }))
    }

    async fn get_reporting_status(
        &self,
        call: Request<v1::GetReportingStatusRequest>,
    ) -> Reply<v1::GetReportingStatusResponse> {
        let may_read_loans = person::origin(&call, self.country)?.has_role(v1::Role::Flag);
        let status = self.protection.arrears.reporting_status(self).await?;

        let disputed = read_store(self, |node| node.disputed_loans()).await?;
        let named = if may_read_loans {
            NAMED_DISPUTED_LOANS
        } else {
            0
        };
        let first = disputed.iter().take(named);
        Ok(Response::new(v1::GetReportingStatusResponse {
            status,
            disputed_loans: disputed.len() as u64,
            first_disputed_loans: first.map(|it| it.loan.clone()).collect(),
        }))
    }

    async fn get_protection(
        &self,
        _: Request<v1::GetProtectionRequest>,
    ) -> Reply<v1::GetProtectionResponse> {
        let caller = Caller::require()?;
        let report = self.report().await?;
        let mut list = self.protection.list(self, &report).await?;
        if !caller.has_any(&[v1::Role::Operate]) {
            for condition in &mut list.conditions {
                condition.tokens.clear();
            }
        }
        if !caller.has_any(&[v1::Role::Review]) {
            list.exposure = None;
        }
        Ok(Response::new(list))
    }

    async fn acknowledge_loss(
        &self,
        call: Request<v1::AcknowledgeLossRequest>,
    ) -> Reply<v1::AcknowledgeLossResponse> {
        let origin = person::origin(&call, self.country)?;
        let reason = call.into_inner().reason.trim().to_owned();
        let mut violations = Violations::default();
        if reason.is_empty() || reason.len() > MAX_REASON_BYTES {
            violations.add("reason", format!("expected 1 to {MAX_REASON_BYTES} bytes"));
        }
        requests::free_text(self.country, "reason", &reason, &mut violations);
        violations.finish(Some(()))?;

        let report = self.report().await?;
        let lost = report.loss.ok_or_else(|| {
            let why = "the store has lost nothing, or that was acknowledged before";
            refusal(ErrorReason::NoLoss, why)
        })?;

        tracing::warn!(
            reason,
            "an operator acknowledged that the store has lost commits"
        );
        let mut entry = origin.entry("LOSS_ACKNOWLEDGED", reason.replace(char::is_control, " "));
        entry.detail.facts.loss = Some(Box::new(lost));
        self.write
            .submit(
                &origin,
                AuditedChange(entry, Some(Input::AcknowledgeLoss(reason))),
            )
            .await?;

        // Exports read the last snapshot, which still shows the alarm until it is refreshed.
        drop(self.writer.report().await);
        Ok(Response::new(v1::AcknowledgeLossResponse {
            loss: Some(self.loss(&lost)),
        }))
    }

    async fn confirm_clock(
        &self,
        call: Request<v1::ConfirmClockRequest>,
    ) -> Reply<v1::ConfirmClockResponse> {
        let origin = person::origin(&call, self.country)?;
        let clock = self.report().await?.clock;
        let is_outvoted = matches!(clock.state, ClockState::Apart | ClockState::BehindRecords);
        if is_outvoted && let Some(problem) = clock.problem() {
            let why = sentence(&problem.diagnostic());
            return Err(refusal(ErrorReason::ClockWrong, why));
        }
        let time = self.clock.now();
        let was_unconfirmed = clock.jump.is_some() || clock.state == ClockState::Unconfirmed;
        if was_unconfirmed && !call.get_ref().preview {
            tracing::warn!(%time, "an operator confirmed the clock");
            let entry = origin.entry("CLOCK_CONFIRMED", time.to_string());
            self.write
                .submit(&origin, AuditedChange(entry, Some(Input::ConfirmClock)))
                .await?;
        }
        Ok(Response::new(v1::ConfirmClockResponse {
            time: Some(timestamp(time)),
            was_unconfirmed,
        }))
    }

    type WatchJournalStream = Messages<v1::WatchJournalResponse>;

    async fn watch_journal(
        &self,
        call: Request<v1::WatchJournalRequest>,
    ) -> Reply<Self::WatchJournalStream> {
        let entries = watch_journal::watch_journal(self, call.into_inner()).await?;
        Ok(Response::new(entries))
    }

    type ListFlagTimesStream = Messages<v1::ListFlagTimesResponse>;

    async fn list_flag_times(
        &self,
        _: Request<v1::ListFlagTimesRequest>,
    ) -> Reply<Self::ListFlagTimesStream> {
        let report = self.report().await?;
        let charters = self.charters.now();
        let issuers = charters
            .newest()
            .members
            .iter()
            .map(|(id, member)| v1::Issuer {
                member: id.to_string(),
                name: member.name.clone(),
                group: member.group.clone(),
                feeds: report
                    .heads
                    .iter()
                    .filter(|(feed, _)| feed.member == *id)
                    .map(head)
                    .collect(),
            });
        Ok(Response::new(list_flag_times::list_flag_times(
            self,
            issuers.collect(),
        )))
    }
}

pub(super) fn loss(row: &LossRow) -> v1::Loss {
    v1::Loss {
        found_at: stored_time(row.found_at),
        committed_at: row.committed_at.and_then(stored_time),
        entries: row.entries,
        records: row.records,
        since: row.since.and_then(stored_time),
        kinds: row.kinds(),
        restored: row.restored,
        voided_records: row.voided_records,
    }
}

fn head((feed, head): &(FeedId, FeedHead)) -> v1::FeedHead {
    v1::FeedHead {
        member: feed.member.to_string(),
        feed: feed.number.0,
        sequence: head.sequence,
        head: head.id.map_or_default(|RecordId(id)| id.to_vec()),
        time: head.time.map(timestamp),
    }
}

fn missing_head(feed: FeedId, MissingHead { head, .. }: MissingHead) -> v1::FeedHead {
    v1::FeedHead {
        member: feed.member.to_string(),
        feed: feed.number.0,
        sequence: head.sequence,
        head: head.id.to_vec(),
        time: None,
    }
}

fn refusals(counts: Vec<(&'static str, u64)>) -> Vec<v1::Refusal> {
    let refusal = |(reason, count): (&str, u64)| v1::Refusal {
        reason: reason.to_owned(),
        count,
    };
    counts.into_iter().map(refusal).collect()
}

impl OperatorService {
    /// A single node keeps its tokens in a file, but a cluster in its store.
    fn loss(&self, row: &LossRow) -> v1::Loss {
        let mut loss = loss(row);
        loss.kinds
            .extend((self.cluster.is_some() && !row.is_store_intact).then(|| "TOKENS".to_owned()));
        loss
    }

    /// Completes a node's own status with what only the leader of its cluster knows.
    async fn with_leaders_status(&self, own: v1::GetStatusResponse) -> v1::GetStatusResponse {
        let Some(cluster) = &self.cluster else {
            return own;
        };
        if !self.writer.is_mirror() {
            return own;
        }

        let leaders = timeout(STATUS_TIMEOUT, cluster.leader_status())
            .await
            .ok()
            .flatten();
        let cluster = Some(cluster.status());
        let Some(leaders) = leaders else {
            let no_leader = v1::DiagnosticCode::NoLeader.into();
            return v1::GetStatusResponse {
                not_signing: sentence(&no_leader),
                not_signing_diagnostic: Some(no_leader),
                brake: None,
                absence: None,
                cluster,
                ..own
            };
        };

        let counter = leaders
            .counter
            .clone()
            .map(|it| standby::counter_status(it, own.counter.as_ref()));
        v1::GetStatusResponse {
            counter,
            version: own.version,
            started_at: own.started_at,
            readiness: own.readiness,
            disk: own.disk,
            missing_pepper: own.missing_pepper,
            missing_old_peppers: own.missing_old_peppers,
            newest_rules: own.newest_rules,
            cluster_rules: own.cluster_rules,
            configured_counter: own.configured_counter,
            cluster,
            ..leaders
        }
    }

    /// The platform's customers; none: it has named none.
    fn customers_status(&self, report: &Report) -> Option<v1::CustomersStatus> {
        let charters = self.charters.now();
        let newest = charters.newest();
        let count = report.customers.total();
        let now = self.now();
        let peppers = self.peppers.required(
            &charters,
            newest.effective_from.map_or(now, |it| it.max(now)),
        );
        let is_to_come = newest.pepper_epoch != self.epoch();
        let newest_from = if is_to_come {
            newest.effective_from
        } else {
            None
        };
        (count > 0).then(|| v1::CustomersStatus {
            count,
            without_newest_tag: peppers.count_outdated(&report.customers),
            newest_from: newest_from.map(timestamp),
        })
    }

    /// The brake; none: it is off.
    fn brake_status(&self, report: &Report) -> Option<v1::BrakeStatus> {
        let BrakeSettings { customers, within } = self.settings.brake?;
        Some(v1::BrakeStatus {
            customers: customers.into(),
            within_micros: within.micros().unsigned_abs(),
            engaged_at: report.brake.engaged_at.map(timestamp),
            waiting: report.brake.waiting,
        })
    }

    fn disk_space(&self) -> v1::DiskSpace {
        let DiskSpace { free, total, state } = self.disk.now();
        v1::DiskSpace {
            free_bytes: free,
            total_bytes: total,
            state: state.name().to_owned(),
        }
    }

    /// The other members, as this node sees them.
    fn peers(&self, report: &Report, now: Time) -> Vec<v1::Peer> {
        let charters = self.charters.now();
        let view = |peer: &PeerView| {
            let member = charters.newest().members.get(&peer.member);
            let (last_error, last_error_diagnostic) =
                sentence_and_code(self.links.error(peer.member).as_ref());
            let mut line = v1::Peer {
                member: peer.member.to_string(),
                address: member.map_or_default(|member| member.address.clone()),
                dialled: peer.dialled,
                heard: peer.heard,
                heard_at: peer.heard_at.map(timestamp),
                behind_records: peer.behind,
                last_error,
                last_error_diagnostic,
                refused_frames: peer.refused,
                charter_version: peer.charter_version,
                other_charters: peer
                    .known_charters
                    .is_some_and(|it| it != self.charters.now().known_digest()),
                has_left: peer.has_left,
                callback_feeds: self.links.callback_feeds(peer.member),
                heard_by_callback: self.links.is_heard_by_callback(peer.member),
                reached_at: self.links.address(peer.member).unwrap_or_default(),
                newest_rules: self.links.newest_rules(peer.member).unwrap_or_default(),
                ..v1::Peer::default()
            };
            if line.reached_at == line.address {
                line.reached_at.clear();
            }

            let sample = report
                .clocks
                .iter()
                .find(|(member, _)| *member == peer.member);
            if let Some((_, sample)) = sample {
                line.clock_ahead_micros = Some(-sample.ahead);
                line.clock_round_trip_micros = sample.round_trip.micros().unsigned_abs();
            }

            set_account(&mut line, self.links.admission.view(peer.member), now);
            let withholding = report
                .withholding
                .iter()
                .find(|view| view.member == peer.member);
            if let Some(view) = withholding {
                set_withholding(&mut line, view, now);
            }
            line
        };
        report.peers.iter().map(view).collect()
    }
}

fn set_account(line: &mut v1::Peer, account: AccountView, now: Time) {
    let until = account
        .left
        .and_then(|left| i64::try_from(left.as_micros()).ok())
        .and_then(Span::from_micros)
        .map(|left| timestamp(now.plus(left)));
    account.standing.clone_into(&mut line.standing);
    line.standing_until = until;
    account
        .overdrawn
        .unwrap_or_default()
        .clone_into(&mut line.overdrawn);
    line.pauses = account.pauses;
    line.shut_outs = account.shut_outs;
    line.refused = refusals(account.refused);
}

fn set_withholding(line: &mut v1::Peer, view: &Withholding, now: Time) {
    line.lag_records = view.lag_records;
    line.lag_since = view.lag_since.map(timestamp);
    line.lag_seconds = lag_seconds(view, now);
    line.lag_feed = view.lag_feed.map_or_default(|feed| feed.to_string());
    line.undelivered_pulls = view.undelivered;
    line.hidden_feeds = view.hidden.iter().map(ToString::to_string).collect();
    line.withholds = view
        .signs
        .iter()
        .map(|sign| sign.name().to_owned())
        .collect();
}
