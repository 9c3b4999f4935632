//! Sends a plan's reports as far as the quota allows.

use std::collections::HashMap;

use interlock_client::term::wire;
use interlock_client::{Client, PreviewLoans};
use interlock_record::Time;
use interlock_tables::{Cause, CauseKind, cause};
use interlock_wire::imports::ItemTree;
use interlock_wire::v1::{self, DiagnosticCode, LoanResult};
use interlock_wire::{time, timestamp};
use itertools::Itertools as _;

use super::plan::{code, history_waits, is_blocked};
use super::{Class, Plan, Queued, Quota, Remaining, Turn};
use crate::node::{MAX_BATCH, one_each};
use crate::progress::Meter;
use crate::read::DAY;
use crate::send::pipeline::{batch_timeout, send_together};
use crate::send::session::{
    BatchRequest as _, PendingImport, Session, find_pending, imports_of, item_tree,
};
use crate::{Error, OnProgress, RowOutcome, Stage};

/// How many reports are sent before the progress and the use of the quota are updated.
const MAX_TOGETHER: usize = 16 * MAX_BATCH;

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
        let is_first_pass = self.input.session.is_none();
        if is_first_pass && (self.unsent() > 0 || self.must_finish_list) {
            let is_change = |it: &&Queued| self.fate(it.id) != RowOutcome::Unchanged;
            let plan = v1::ImportFile {
                changes: (self.queue.iter().filter(is_change).count() + self.routine.len()) as u64,
                as_of: Some(timestamp(self.options.as_of)),
                applied_measure: self.options.applied_measure.map(wire),
                correction: self.options.correction,
                backfill: self.options.backfill,
                list: self.options.complete_list.clone().unwrap_or_default(),
                ..Default::default()
            };
            self.input
                .start(node, self.item_tree(), plan, self.measures.as_ref())
                .await?;
        }
        let is_first_pass = is_first_pass || !self.routine.is_empty();
        self.send_routine(node, now, progress).await?;
        if is_first_pass && !self.options.backfill {
            node.call(&self.refused_rows()).await?;
        }

        if let Some(first) = self.queue.first() {
            // Since the last answer, other flags may have been raised or have left the quota's window.
            let answer = node
                .call(&PreviewLoans(self.request([first.id].into_iter())))
                .await?;
            self.update_quota(&answer);
        }

        let mut meter = Meter::start(Stage::Applying, self.queue.len(), progress);
        let mut postponed = Vec::new();
        let mut room_at = None;
        let mut is_full = false;
        let is_approved = self.input.session.as_ref().is_some_and(|it| it.is_approved);
        let mut is_grouped = is_approved;
        if is_grouped {
            self.group_by_borrower();
        }

        let result = loop {
            // If the quota is short, return to the order of urgency, so that no repayment waits.
            if is_grouped && (is_full || !self.has_room_for_all()) {
                is_grouped = false;
                self.queue.sort_unstable();
            }
            let size = if is_grouped {
                self.whole_borrowers(self.fitting(MAX_BATCH))
            } else {
                self.next_size(is_approved, is_full)
            };
            if size == 0 {
                break Ok(());
            }

            let (answered, result) = self.send(node, size).await;
            meter.advance(answered.len());
            for (queued, outcome) in answered {
                let quota_frees_at = outcome.room_at.and_then(|at| time(&at).ok());
                let retry_at = match (outcome.result(), code(&outcome)) {
                    (LoanResult::Refused, DiagnosticCode::OverQuotaRefused) => {
                        is_full = true;
                        quota_frees_at
                    }
                    (LoanResult::Refused, DiagnosticCode::OverDailyLimit) => next_midnight(now),
                    // `room_at` is set for the quota, but not for the daily limit. Outside a
                    // back-fill, other flags may still fit although a history flag does not.
                    _ if history_waits(&outcome) => {
                        is_full |= self.options.backfill && outcome.room_at.is_some();
                        quota_frees_at.or_else(|| next_midnight(now))
                    }
                    _ => None,
                };

                if retry_at.is_some() {
                    room_at = room_at.max(retry_at);
                    // The node has signed the cures and withdrawals, so only the flags still
                    // wait, unless the daily limit has held up the whole report.
                    let is_relieved =
                        queued.flags > 0 && code(&outcome) != DiagnosticCode::OverDailyLimit;
                    let turn = if is_relieved {
                        Turn::WithRoom
                    } else {
                        queued.turn
                    };
                    postponed.push(Queued { turn, ..queued });
                    continue;
                }

                self.count_sent(queued, outcome);
            }

            if result.is_err() {
                break result;
            }
        };

        self.queue.append(&mut postponed);
        self.queue.sort_unstable();
        self.defer(0, now, room_at);
        result?;

        // The loans that wait for the quota must not delay the end of those that are absent.
        self.finish_list(node).await?;
        if self.queue.is_empty() {
            self.input.close(node).await?;
        }
        Ok(())
    }

    /// Notes the node's answer to a report that need not be sent again.
    fn count_sent(&mut self, queued: Queued, mut outcome: v1::LoanOutcome) {
        // If an answer was lost, the call was repeated, and found this import's own report.
        let is_own = |it: &Session| outcome.imports.contains(&it.id);
        if outcome.result() == LoanResult::Unchanged
            && self.fate(queued.id) == RowOutcome::Applied
            && self.input.session.as_ref().is_some_and(is_own)
        {
            outcome.set_result(LoanResult::Applied);
        }

        self.note(queued.id, &outcome);
        let class = if is_blocked(&outcome) {
            Class::Blocked
        } else {
            let has_failed = matches!(outcome.result(), LoanResult::Held | LoanResult::NotInEffect);
            self.not_in_effect += u64::from(has_failed);
            queued.class
        };
        *self.sent.of(class) += u64::from(self.fate(queued.id) == RowOutcome::Applied);
    }

    /// The rows that are never sent, so that the node would not know of their refusal.
    fn refused_rows(&self) -> v1::NoteRefusedRowsRequest {
        let refused_items = self
            .items
            .ids()
            .filter(|id| self.fate(*id) == RowOutcome::Refused)
            .map(|id| self.items.key(id).to_owned());
        let loans = self.input.refused_keys.iter().cloned().chain(refused_items);
        // The rows may be of the day before, and so would their corrections.
        let days = self.items.ids().map(|id| self.loan(id).as_of);
        v1::NoteRefusedRowsRequest {
            rows: self.input.rows.counts().refused,
            loans: loans.take(MAX_BATCH).collect(),
            unchanged_loans: self.no_longer_refused.clone(),
            as_of: Some(timestamp(days.min().unwrap_or(self.options.as_of))),
        }
    }

    /// How many reports to send next from the sorted queue. It exceeds one batch only if their
    /// order does not matter.
    fn next_size(&self, is_approved: bool, is_full: bool) -> usize {
        let leading = |turn, most| {
            self.queue
                .iter()
                .take(most)
                .take_while(|it| it.turn <= turn)
                .count()
        };
        let urgent = leading(Turn::AtOnce, MAX_BATCH);

        match self.queue.first().map(|it| it.turn) {
            // A milder flag that has to wait may exceed the approved effect. It must not share a
            // batch with repayments, which would then be held up too.
            Some(Turn::First) if is_approved => leading(Turn::First, MAX_BATCH),
            _ if is_full => urgent,
            Some(turn) if !is_approved && self.has_room_for_all() => {
                leading(turn, MAX_TOGETHER).max(self.fitting(MAX_BATCH))
            }
            _ => urgent.max(self.fitting(MAX_BATCH)),
        }
    }

    /// Groups each borrower's reports. Sent separately, a repayment and new arrears would
    /// lift a measure and impose it again, which the approved plan does not show.
    fn group_by_borrower(&mut self) {
        let mut first = HashMap::new();
        let place = |(index, it): (usize, &Queued)| {
            (
                *first
                    .entry(self.items.text(it.id).borrower())
                    .or_insert(index),
                *it,
            )
        };
        let placed = self.queue.iter().enumerate().map(place).sorted_unstable();
        self.queue = placed.map(|(_, it)| it).collect();
    }

    /// The largest batch size, up to `size`, that does not split a borrower's reports.
    fn whole_borrowers(&self, size: usize) -> usize {
        let borrower = |at: usize| {
            self.queue
                .get(at)
                .map(|it| self.items.text(it.id).borrower())
        };
        (1..=size)
            .rfind(|end| borrower(end - 1) != borrower(*end))
            .unwrap_or(size)
    }

    /// Whether an import of exactly these rows waits for approval. An approver can thus check that
    /// the request is for the file that they have.
    ///
    /// # Errors
    /// [`Error::Node`].
    pub async fn find_pending(&self, node: &Client) -> Result<PendingImport, Error> {
        find_pending(node, || self.item_tree()).await
    }

    /// Lets a stored import continue whose items have a loan date only if the loan's activity is
    /// recorded. An approval covers only identical items, so the other dates are left out while such an
    /// import is pending or open. Returns whether one has finished.
    pub(super) async fn match_stored_import(&mut self, node: &Client) -> Result<bool, Error> {
        let mut omitted = Vec::new();
        for id in self.items.ids() {
            let loan = self.items.data_mut(id);
            if loan.granted_at.is_none() {
                omitted.extend(loan.stated_grant.take().map(|date| (id, date)));
            }
        }
        if omitted.is_empty() {
            return Ok(false);
        }

        let imports = imports_of(node, &self.item_tree().root()).await?;
        let states: Vec<_> = imports.iter().map(v1::Import::state).collect();
        let is_under_way = states
            .iter()
            .any(|it| matches!(it, v1::ImportState::Pending | v1::ImportState::Open));
        if !is_under_way {
            for (id, date) in omitted {
                self.items.data_mut(id).stated_grant = Some(date);
            }
        }
        Ok(states.contains(&v1::ImportState::Finished))
    }

    /// The hash tree of the reports, by which the node recognises this import. It includes the
    /// unchanged loans, so that an interrupted import has the same items when it continues.
    pub(super) fn item_tree(&self) -> ItemTree {
        // In the file's order, the items are next to each other in memory.
        let loans = self.items.groups().map(|group| group[0]).sorted_unstable();
        let accepted = loans
            .filter(|id| self.fate(*id) != RowOutcome::Refused || self.refused_items.contains(id));
        item_tree(accepted.map(|id| self.request([id].into_iter()).into_batch()))
    }

    /// Sends `size` reports from the front of the queue, and removes those that were answered.
    async fn send(
        &mut self,
        node: &Client,
        size: usize,
    ) -> (Vec<(Queued, v1::LoanOutcome)>, Result<(), Error>) {
        let front = self.queue[..size].to_vec();
        let mut batches: Vec<_> = front.chunks(MAX_BATCH).collect();
        let this = &*self;
        let patient = &node.with_timeout(batch_timeout(node.timeout(), size));
        let (answers, failure) =
            send_together(&batches, |batch| this.send_batch(patient, batch)).await;

        let mut result = match failure {
            Some(error) => Err(self.input.send_error(node, error).await),
            None => Ok(()),
        };
        let mut answered = Vec::with_capacity(size);
        for (batch, answer) in answers {
            self.update_quota(&answer);
            match one_each(answer.outcomes, batch.len()) {
                Ok(outcomes) => {
                    for queued in batch {
                        self.is_sent[queued.id as usize] = true;
                    }
                    answered.extend(batch.iter().copied().zip(outcomes));
                    batches.retain(|it| *it != batch);
                }
                Err(error) => result = Err(error.into()),
            }
        }
        self.queue.splice(..size, batches.concat());
        (answered, result)
    }

    async fn send_batch(
        &self,
        node: &Client,
        batch: &[Queued],
    ) -> Result<v1::ReportLoansResponse, interlock_client::Error> {
        let request = v1::ReportLoansRequest {
            over_quota: v1::OverQuota::Refuse.into(),
            list: self.list_part(),
            ..self.request(batch.iter().map(|it| it.id))
        };
        self.input.send(node, request).await
    }

    /// Takes the feed and the quota from an answer.
    pub(super) fn update_quota(&mut self, answer: &v1::ReportLoansResponse) {
        // A node that is shutting down omits both the feed and the quota.
        if !answer.feed.is_empty() {
            self.feed.clone_from(&answer.feed);
            self.quota = answer.quota.map(|it| Quota::from_wire(it, &self.options));
        }
    }

    fn has_room_for_all(&self) -> bool {
        self.quota.is_none_or(|quota| {
            self.queue.iter().map(|it| u64::from(it.flags)).sum::<u64>() <= quota.room()
        })
    }

    /// How many of the first `most` reports in the queue fit now.
    pub(super) fn fitting(&self, most: usize) -> usize {
        let mut flags = 0;
        let queue = self.queue.iter().take(most);
        let fits = |flags: u64, queued: &Queued| {
            self.quota.is_none_or(|quota| {
                // Flags that come with a cure or a withdrawal may use the reserved part too.
                let is_urgent = queued.turn == Turn::AtOnce && !quota.is_backfill;
                let room = if is_urgent {
                    quota.flags.saturating_sub(quota.used)
                } else {
                    quota.room()
                };
                // A report with more flags than the import's whole share would otherwise wait forever.
                flags <= room || (quota.used == 0 && flags == u64::from(queued.flags))
            })
        };

        queue
            .take_while(|queued| {
                flags += u64::from(queued.flags);
                queued.turn <= Turn::Easing || fits(flags, queued)
            })
            .count()
    }

    /// Marks the queue from `first` on as waiting, and sets [`Self::remaining`]. `room_at` is when
    /// the node will accept the reports that it has refused, if there are any.
    pub(super) fn defer(&mut self, first: usize, now: Time, room_at: Option<Time>) {
        let waiting = &self.queue[first..];
        for queued in waiting {
            let row = self.items.get(queued.id).row;
            // The row's cause already says that it waits, followed by any warning of the plan.
            if self.input.rows.is(row, CauseKind::Waiting) {
                continue;
            }
            let cause = waiting_cause(queued, self.input.rows.cause(row));
            self.input.rows.set(row, RowOutcome::Skipped, &cause);
        }

        let flags = waiting.iter().map(|it| u64::from(it.flags)).sum();
        let by = |flags| self.quota.map_or(now, |it| it.fits_by(flags, now));
        let next_at = room_at.unwrap_or_else(|| by(1));
        let remaining = Remaining {
            loans: waiting.len() as u64,
            next_at,
            done_at: by(flags).max(next_at),
        };
        self.remaining = (!waiting.is_empty()).then_some(remaining);
    }
}

/// Daily limits are counted in UTC.
fn next_midnight(now: Time) -> Option<Time> {
    Time::from_micros((now.micros().div_euclid(DAY.micros()) + 1) * DAY.micros())
}

/// The cause of a row whose loan waits, followed by the warning that the row already has.
fn waiting_cause(queued: &Queued, warning: Option<&Cause>) -> Cause {
    let mut cause = cause!(Waiting);
    if queued.has_relief && queued.flags > 0 {
        cause = cause.and(&cause!(Relief));
    }
    warning.into_iter().fold(cause, Cause::and)
}
