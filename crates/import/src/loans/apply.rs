//! Sends a plan's reports as far as the quota allows.

use std::collections::HashMap;

use interlock_client::term::wire;
use interlock_client::{Client, PreviewLoans};
use interlock_record::Time;
use interlock_wire::imports::ItemTree;
use interlock_wire::v1::{self, DiagnosticCode, LoanResult};
use interlock_wire::{time, timestamp};

use super::plan::{code, history_waits};
use super::{Plan, Queued, Quota, Remaining, Turn};
use crate::items::ItemId;
use crate::node::{MAX_BATCH, one_each};
use crate::progress::Meter;
use crate::session::{BatchRequest as _, PendingImport, find_pending, item_tree};
use crate::status::DAY;
use crate::{Error, OnProgress, RowOutcome, Stage};

const WAITING: &str = "waiting for room in the quota or the daily limit";
const RELIEF: &str = "its withdrawals and cures do not wait";

const DETAILS_IGNORED: &str = "the node is too old for amounts and buyers, and ignores them: trivial arrears are flagged, and a sold loan keeps its flag. Upgrade it to a release after 0.2.0";

impl Plan {
    /// Sends what fits now: cures and withdrawals, then changes by severity, then renewals. A fifth
    /// of the quota stays free, except for the flags that come with a withdrawal. While
    /// [`Self::remaining`] is set, call this again later, or import the same file again.
    ///
    /// # Errors
    /// [`Error::ApprovalPending`], [`Error::EffectExceeded`] or [`Error::Node`].
    pub async fn apply(
        &mut self,
        node: &Client,
        now: Time,
        progress: OnProgress<'_>,
    ) -> Result<(), Error> {
        if self.input.session.is_none() && !self.queue.is_empty() {
            let is_change = |it: &&Queued| {
                self.input.rows.fate(self.items.get(it.id).row) != RowOutcome::Unchanged
            };
            let plan = v1::ImportFile {
                changes: self.queue.iter().filter(is_change).count() as u64,
                as_of: Some(timestamp(self.options.as_of)),
                applied_measure: self.options.applied_measure.map(wire),
                correction: self.options.correction,
                backfill: self.options.backfill,
                ..Default::default()
            };
            self.input.start(node, self.item_tree(), plan, self.measures.as_ref()).await?;
        }
        if let Some(first) = self.queue.first() {
            // Other flags may have been raised, or have left the window, since the last answer.
            let answer = node.call(&PreviewLoans(self.request([first.id].into_iter()))).await?;
            self.update_quota(&answer);
        }
        let mut meter = Meter::start(Stage::Applying, self.queue.len(), progress);
        let (mut postponed, mut room_at, mut is_full) = (Vec::new(), None, false);
        let is_approved = self.input.session.as_ref().is_some_and(|it| it.is_approved);
        let mut is_grouped = is_approved;
        if is_grouped {
            self.group_by_borrower();
        }
        let result = loop {
            // A repayment never waits for the quota.
            if is_grouped && (is_full || !self.has_room_for_all()) {
                is_grouped = false;
                self.queue.sort_unstable();
            }
            let repayments =
                self.queue.iter().take(MAX_BATCH).take_while(|it| it.turn == Turn::First).count();
            let urgent = self.queue.iter().take(MAX_BATCH).take_while(|it| it.turn <= Turn::AtOnce);
            let fitting = if is_full { 0 } else { self.fitting_of(MAX_BATCH) };
            let size = if is_grouped {
                self.whole_borrowers(fitting)
            } else if is_approved && repayments > 0 {
                // Easings that have to wait may exceed the approved effect, and must not hold up repayments.
                repayments
            } else {
                fitting.max(urgent.count())
            };
            let batch = self.queue[..size].to_vec();
            if batch.is_empty() {
                break Ok(());
            }
            let outcomes = match self.send(node, batch.iter().map(|it| it.id)).await {
                Ok(outcomes) => outcomes,
                Err(error) => break Err(error),
            };
            self.queue.drain(..batch.len());
            meter.advance(batch.len());
            for (queued, outcome) in batch.into_iter().zip(outcomes) {
                let at = match (outcome.result(), code(&outcome)) {
                    (LoanResult::Refused, DiagnosticCode::OverQuotaRefused) => {
                        is_full = true;
                        outcome.room_at.and_then(|at| time(&at).ok())
                    }
                    (LoanResult::Refused, DiagnosticCode::OverDailyLimit) => next_midnight(now),
                    // Only the quota gives a time. Current flags may still fit.
                    _ if history_waits(&outcome) => {
                        is_full |= self.options.backfill && outcome.room_at.is_some();
                        outcome.room_at.and_then(|at| time(&at).ok()).or_else(|| next_midnight(now))
                    }
                    _ => None,
                };
                if at.is_some() {
                    room_at = room_at.max(at);
                    // The daily limit holds up cures and withdrawals too.
                    let is_relieved =
                        queued.flags > 0 && code(&outcome) != DiagnosticCode::OverDailyLimit;
                    let turn = if is_relieved { Turn::WithRoom } else { queued.turn };
                    postponed.push(Queued { turn, ..queued });
                    continue;
                }
                self.note(queued.id, &outcome);
                let is_applied =
                    self.input.rows.fate(self.items.get(queued.id).row) == RowOutcome::Applied;
                *self.sent.of(queued.class) += u64::from(is_applied);
                self.not_in_effect += u64::from(matches!(
                    outcome.result(),
                    LoanResult::Held | LoanResult::NotInEffect
                ));
            }
        };
        self.queue.append(&mut postponed);
        self.queue.sort_unstable();
        self.defer(0, now, room_at);
        if result.is_ok() && self.queue.is_empty() { self.input.close(node).await } else { result }
    }

    /// Groups each borrower's reports. Sent separately, a repayment and new arrears would
    /// lift a measure and impose it again, which the approved plan does not show.
    fn group_by_borrower(&mut self) {
        let mut first = HashMap::new();
        let place = |(index, it): (usize, &Queued)| {
            (*first.entry(self.items.text(it.id).borrower()).or_insert(index), *it)
        };
        let mut placed: Vec<_> = self.queue.iter().enumerate().map(place).collect();
        placed.sort_unstable();
        self.queue = placed.into_iter().map(|(_, it)| it).collect();
    }

    /// The largest batch of at most this size that does not end within a borrower's reports.
    fn whole_borrowers(&self, size: usize) -> usize {
        let borrower = |at: usize| self.queue.get(at).map(|it| self.items.text(it.id).borrower());
        (1..=size).rfind(|end| borrower(end - 1) != borrower(*end)).unwrap_or(size)
    }

    /// Whether an import of exactly these rows waits for approval. It shows an approver that
    /// the request is for the file in front of them.
    ///
    /// # Errors
    /// [`Error::Node`].
    pub async fn find_pending(&self, node: &Client) -> Result<PendingImport, Error> {
        find_pending(node, || self.item_tree()).await
    }

    /// Includes the unchanged loans, so that an interrupted import has the same items when it continues.
    pub(super) fn item_tree(&self) -> ItemTree {
        let loans = self.items.groups().map(|group| group[0]);
        let accepted =
            loans.filter(|id| self.input.rows.fate(self.items.get(*id).row) != RowOutcome::Refused);
        item_tree(accepted.map(|id| self.request([id].into_iter()).into_batch()))
    }

    async fn send(
        &mut self,
        node: &Client,
        ids: impl Iterator<Item = ItemId>,
    ) -> Result<Vec<v1::LoanOutcome>, Error> {
        let request = v1::ReportLoansRequest {
            over_quota: v1::OverQuota::Refuse.into(),
            ..self.request(ids)
        };
        let count = request.loans.len() + request.backfill.len();
        let answer = match self.input.send(node, request).await {
            Ok(answer) => answer,
            Err(error) => return Err(self.input.send_error(node, error).await),
        };
        self.update_quota(&answer);
        Ok(one_each(answer.outcomes, count)?)
    }

    pub(super) fn update_quota(&mut self, answer: &v1::ReportLoansResponse) {
        if !answer.reads_details {
            self.warn_of_ignored_details();
        }
        // A node that is shutting down omits both.
        if !answer.feed.is_empty() {
            let quota = answer.quota.map(|it| Quota::from_wire(it, &self.options));
            (self.feed, self.quota) = (answer.feed.clone(), quota);
        }
    }

    fn warn_of_ignored_details(&mut self) {
        let mut loans = self.items.ids().map(|id| self.items.get(id).data);
        if !self.input.warnings.iter().any(|it| it == DETAILS_IGNORED)
            && loans.any(|it| it != it.without_details())
        {
            self.input.warnings.push(DETAILS_IGNORED.to_owned());
        }
    }

    /// How many reports at the front of the queue fit now.
    pub(super) fn fitting(&self) -> usize {
        self.fitting_of(usize::MAX)
    }

    fn has_room_for_all(&self) -> bool {
        self.quota.is_none_or(|quota| {
            self.queue.iter().map(|it| u64::from(it.flags)).sum::<u64>() <= quota.room()
        })
    }

    fn fitting_of(&self, most: usize) -> usize {
        let (mut flags, queue) = (0, self.queue.iter().take(most));
        let fits = |flags: u64, queued: &Queued| {
            self.quota.is_none_or(|it| {
                let is_urgent = queued.turn == Turn::AtOnce && !it.is_backfill;
                let room = if is_urgent { it.flags.saturating_sub(it.used) } else { it.room() };
                // A report with more flags than the whole share would otherwise wait forever.
                flags <= room || (it.used == 0 && flags == u64::from(queued.flags))
            })
        };
        queue
            .take_while(|it| {
                flags += u64::from(it.flags);
                it.turn <= Turn::Easing || fits(flags, it)
            })
            .count()
    }

    /// Marks the queue from `first` on as waiting. `room_at` is set if the node has refused something until then.
    pub(super) fn defer(&mut self, first: usize, now: Time, room_at: Option<Time>) {
        let waiting = &self.queue[first..];
        for queued in waiting {
            let row = self.items.get(queued.id).row;
            // The plan's warning about a row is worth more than the reminder that it waits.
            let warning = self.input.rows.cause(row);
            if warning.is_some_and(|it| it.starts_with(WAITING)) {
                continue;
            }
            let relief = (queued.has_relief && queued.flags > 0).then_some(RELIEF);
            let parts: Vec<_> = [Some(WAITING), relief, warning].into_iter().flatten().collect();
            self.input.rows.set(row, RowOutcome::Skipped, &parts.join("; "));
        }
        let flags = waiting.iter().map(|it| u64::from(it.flags)).sum();
        let by = |flags| self.quota.map_or(now, |it| it.fits_by(flags, now));
        let next_at = room_at.unwrap_or_else(|| by(1));
        let remaining =
            Remaining { loans: waiting.len() as u64, next_at, done_at: by(flags).max(next_at) };
        self.remaining = (!waiting.is_empty()).then_some(remaining);
    }
}

/// Daily limits are counted in UTC.
fn next_midnight(now: Time) -> Option<Time> {
    Time::from_micros((now.micros().div_euclid(DAY.micros()) + 1) * DAY.micros())
}
