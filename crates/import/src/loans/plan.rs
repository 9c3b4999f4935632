//! Previews a list of loans, and orders what has to be sent.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use interlock_client::term::wire;
use interlock_client::{Client, PreviewLoans, Remarks};
use interlock_i18n::msg;
use interlock_record::{Span, Time};
use interlock_tables::{CauseKind, cause};
use interlock_wire::v1::{self, DerivedKind, DiagnosticCode, LoanResult, LoanStatus};

use super::standing::StandingFlags;
use super::{Changes, Class, Loan, LoanList, Options, Plan, Queued, Turn};
use crate::node::{node_cause, node_cause_without, one_each, refused_cell};
use crate::progress::Meter;
use crate::read::ItemId;
use crate::send::pipeline::{MAX_GROUP, batch_timeout, send_together};
use crate::send::session::is_imported;
use crate::{Error, Measures, OnProgress, RowOutcome, Stage};

/// A monthly list of this age has been followed by a newer one, so it is probably a past list.
const MAX_CURRENT_AGE: Span = Span::from_days(45);

impl LoanList {
    /// Asks the node what would change, and how much of it fits the quota at `now`.
    ///
    /// # Errors
    /// [`Error::MapOutdated`], [`Error::InvalidDate`] or [`Error::Node`].
    pub async fn plan(
        self,
        node: &Client,
        now: Time,
        progress: OnProgress<'_>,
    ) -> Result<Plan, Error> {
        let Self {
            input,
            items,
            options,
            remainders,
            skipped,
        } = self;

        let mut plan = Plan {
            input,
            planned: Changes::default(),
            sent: Changes::default(),
            measures: Some(Measures::default()),
            missing: Vec::new(),
            list: None,
            quota: None,
            feed: String::new(),
            remaining: None,
            not_in_effect: 0,
            withheld: BTreeSet::new(),
            no_longer_refused: Vec::new(),
            must_finish_list: options.complete_list.is_some(),
            is_sent: items.ids().map(|_| false).collect(),
            items,
            options,
            queue: Vec::new(),
            routine: Vec::new(),
            refused_items: BTreeSet::new(),
        };
        let Options {
            as_of,
            is_unattended,
            correction,
            backfill,
            ..
        } = plan.options;

        plan.accept_remainders(node, &remainders).await?;
        if !backfill {
            plan.warn_of_skipped_loans(node, skipped).await?;
        }

        // A back-fill neither renews a flag nor says which loans are missing today.
        let standing = if backfill {
            Ok(StandingFlags::default())
        } else {
            StandingFlags::read(node).await
        };
        let lacks_flags = standing.is_err();
        let standing = match standing {
            // A long history of flags must not keep repayments from being sent.
            Err(error @ interlock_client::Error::TimedOut { .. }) => {
                plan.input.warnings.push(cause!(FlagsNotListed, error));
                StandingFlags::default()
            }
            standing => standing?,
        };

        let mut ids: Vec<_> = plan.items.ids().collect();
        ids.retain(|id| plan.fate(*id) == RowOutcome::Applied);
        let listed = ids.len();
        let may_ease = plan.input.mapping.check_easing(plan.input.name());
        let mut seemed_routine = Vec::new();
        if is_unattended && may_ease.is_ok() && !(lacks_flags || correction) {
            seemed_routine = plan.set_aside_routine(node, &mut ids, &standing).await?;
        }
        let superseded = plan.preview(node, &ids, now, progress).await?;
        plan.match_unpreviewed_import(node, seemed_routine).await?;
        plan.skip_if_imported(node).await?;
        plan.warn_of_date_and_quota(superseded * 2 > listed, now);

        plan.check_leading_zeros(node, &standing).await?;
        plan.warn_of_unsent_arrears();
        plan.order(0, &standing);
        plan.accept_known_repayments(node).await?;

        // Without the list of flags, milder flags are not recognised, so any report may ease one.
        if lacks_flags || plan.queue.iter().any(Queued::eases) {
            may_ease?;
        }

        // A file of refused rows is only part of a list, so it cannot show which loans are missing.
        if !plan.input.mapping.is_refused_rows() {
            let is_listed =
                |loan: &str| !plan.items.find(loan).is_empty() || plan.input.is_in_doubt(loan);
            // A correction also replaces the list with the same date, so that list's flags count too.
            let before = if correction {
                as_of.plus(Span::from_millis(1))
            } else {
                as_of
            };
            plan.missing = standing
                .missing(
                    node,
                    before,
                    plan.options.complete_list.as_deref(),
                    is_listed,
                )
                .await?;

            // A flag whose loan number the node has lost is listed under a hash.
            let unnamed = plan
                .missing
                .extract_if(.., |it| it.starts_with("sha256:"))
                .count();
            if unnamed > 0 {
                plan.input
                    .warnings
                    .push(cause!(UnnamedFlags, count = unnamed));
            }
        }

        plan.preview_absent(node).await?;
        // A list that reads differently must not end loans either.
        if plan.list.as_ref().is_some_and(|it| it.ended > 0) && plan.must_finish_list {
            plan.input.mapping.check_easing(plan.input.name())?;
        }

        plan.defer(plan.fitting(usize::MAX), now, None);
        Ok(plan)
    }
}

impl Plan {
    /// Previews these rows at the node, sets their outcomes, and queues the reports to send. Returns how many
    /// of them are superseded.
    pub(super) async fn preview(
        &mut self,
        node: &Client,
        ids: &[ItemId],
        now: Time,
        progress: OnProgress<'_>,
    ) -> Result<usize, Error> {
        let batches = self.items.batches_by_borrower(ids.iter().copied());
        let batches: Vec<_> = batches.iter().map(Vec::as_slice).collect();
        for batch in &batches {
            self.warn_of_many_loans(batch);
        }

        let listed = ids.len();
        let mut meter = Meter::start(Stage::Planning, listed, progress);
        let mut superseded = 0;
        let patient = &node.with_timeout(batch_timeout(node.timeout(), listed));
        for batches in batches.chunks(MAX_GROUP) {
            let this = &*self;
            let (answers, failure) =
                send_together(batches, |batch| this.preview_batch(patient, batch)).await;
            if let Some(error) = failure {
                return Err(error.into());
            }

            for (batch, mut answer) in answers {
                self.update_quota(&answer);
                // A refusal names only a report's first problem, so the preview may have to be repeated.
                while self.drop_refused_details(batch, &answer.outcomes) {
                    answer = self.preview_batch(node, batch).await?;
                }
                meter.advance(batch.len());

                self.refuse_moves(batch, &answer.outcomes);
                self.refuse_same_day(node, batch, &answer.outcomes, now)
                    .await?;
                let mut kept = batch.to_vec();
                kept.retain(|id| self.fate(*id) != RowOutcome::Refused);
                if kept.is_empty() {
                    continue;
                }
                // The first answer's effect includes the rows that are now refused.
                if kept.len() < batch.len() {
                    answer = self.preview_batch(node, &kept).await?;
                }

                let results = answer.outcomes.iter().map(v1::LoanOutcome::result);
                superseded += results.filter(|it| *it == LoanResult::Superseded).count();
                self.add_preview(&kept, answer)?;
            }
        }
        Ok(superseded)
    }

    /// Rows that other imports have sent need not be sent again if this file was imported before.
    async fn skip_if_imported(&mut self, node: &Client) -> Result<(), Error> {
        let is_finished = self.match_stored_import(node).await?;
        if !self.input.repeats_others {
            return Ok(());
        }

        let list = self.options.complete_list.as_deref();
        if (is_finished && list.is_none()) || is_imported(node, &self.item_tree(), list).await? {
            self.input.repeats_others = false;
            self.must_finish_list = false;
            self.queue.retain(|it| {
                self.input.rows.fate(self.items.get(it.id).row) != RowOutcome::Unchanged
            });
        }
        Ok(())
    }

    fn warn_of_date_and_quota(&mut self, is_mostly_superseded: bool, now: Time) {
        let Options {
            as_of,
            correction,
            backfill,
            ..
        } = self.options;
        let is_past = as_of.plus(MAX_CURRENT_AGE) < now || is_mostly_superseded;
        if is_past && !(backfill || correction) {
            self.input.warnings.push(cause!(PastList));
        }

        if self.feed.is_empty() && !self.queue.is_empty() {
            self.input.warnings.push(cause!(UnknownQuota));
        }
    }

    pub(super) async fn preview_batch(
        &self,
        node: &Client,
        batch: &[ItemId],
    ) -> Result<v1::ReportLoansResponse, interlock_client::Error> {
        let request = v1::ReportLoansRequest {
            ignore_quota: true,
            ..self.request(batch.iter().copied())
        };
        node.call(&PreviewLoans(request)).await
    }

    /// Adds the preview of a batch to the plan's measures, warnings and queue.
    fn add_preview(
        &mut self,
        batch: &[ItemId],
        answer: v1::ReportLoansResponse,
    ) -> Result<(), Error> {
        let outcomes = one_each(answer.outcomes, batch.len())?;
        // All reports have the list's date, so an invalid one stops the whole import.
        let invalid = outcomes.iter().find(|it| is_about(it, "].as_of"));
        if let Some(problem) = invalid.and_then(|it| it.why_diagnostic.as_ref()) {
            return Err(Error::InvalidDate(
                problem.arg("description").unwrap_or_default().to_owned(),
            ));
        }

        if answer.measures_hidden {
            self.measures = None;
        }
        self.input
            .note_effect(answer.effect.as_ref(), self.measures.as_mut());

        for (&id, outcome) in batch.iter().zip(outcomes) {
            let moves_loan =
                outcome.borrower_corrected && code(&outcome) != DiagnosticCode::LoanBorrowerChanged;
            self.input
                .warn_approver(DiagnosticCode::ImportMovesLoan, moves_loan.into());
            self.enqueue(id, &outcome);
        }
        Ok(())
    }

    /// Refuses the rows that would move a loan to another person, and the rows without arrears that
    /// do not identify their loan's borrower.
    fn refuse_moves(&mut self, batch: &[ItemId], outcomes: &[v1::LoanOutcome]) {
        if self.options.correction {
            return;
        }

        for (&id, outcome) in batch.iter().zip(outcomes) {
            let cause = match code(outcome) {
                _ if outcome.borrower_corrected => cause!(MovesLoan),
                DiagnosticCode::LoanBorrowerAssumed if !self.loan(id).is_in_arrears() => {
                    cause!(Unidentified)
                }
                _ => continue,
            };
            self.set(id, RowOutcome::Refused, &cause);
        }
    }

    /// Leaves out the optional fields that may have caused refusals. Returns whether it left any out.
    fn drop_refused_details(&mut self, batch: &[ItemId], outcomes: &[v1::LoanOutcome]) -> bool {
        let mut has_dropped = false;
        for (&id, outcome) in batch.iter().zip(outcomes) {
            let loan = self.loan(id);

            let (reduced, warning) = match code(outcome) {
                // A correction keeps its details. If it has been corrected since, the node would
                // not recognise it without them, and would accept it as a new one.
                DiagnosticCode::LoanConflict if !self.options.correction => {
                    (loan.without_details(), cause!(DetailsDiffer))
                }
                _ if is_about(outcome, "].buyer") => (loan.without_details(), cause!(BadBuyer)),
                _ if is_about(outcome, "].application") => (
                    Loan {
                        has_application: false,
                        ..loan
                    },
                    cause!(BadApplication).under("application"),
                ),
                _ => continue,
            };

            if loan != reduced {
                *self.items.data_mut(id) = reduced;
                has_dropped = true;
                self.input.rows.warn(self.items.get(id).row, &warning);
            }
        }
        has_dropped
    }

    /// Classifies a report by its preview and queues it, unless there is nothing to send.
    fn enqueue(&mut self, id: ItemId, outcome: &v1::LoanOutcome) {
        let is_over_limit = code(outcome) == DiagnosticCode::OverDailyLimit;
        if !is_over_limit {
            self.note(id, outcome);
            if outcome.result() == LoanResult::Refused
                || code(outcome) == DiagnosticCode::LoanConflict
            {
                return;
            }
        }

        if outcome.ends_refusal && outcome.result() == LoanResult::Unchanged {
            self.no_longer_refused.push(self.items.key(id).to_owned());
        }

        let flags = || {
            outcome
                .statements
                .iter()
                .filter(|it| it.kind() == DerivedKind::Flag)
        };
        // A report that has to wait has no flag in its preview yet, but arrears will need one.
        let waits = is_over_limit || history_waits(outcome);
        let is_in_arrears = self.loan(id).is_in_arrears();
        let expected = u8::from(waits && is_in_arrears);
        let count = u8::try_from(flags().count())
            .unwrap_or(u8::MAX)
            .max(expected);

        // A sale, or a correction that makes a loan private, withdraws its activity even if its flag stays.
        let keeps_flag = match code(outcome) {
            DiagnosticCode::LoanFlagContinues => true,
            DiagnosticCode::LoanSimulated => false,
            _ => is_in_arrears && outcome.result() == LoanResult::Applied,
        };
        let ends = |it: &v1::DerivedStatement| {
            !keeps_flag && matches!(it.kind(), DerivedKind::Cure | DerivedKind::Withdrawal)
        };
        let has_relief = outcome
            .statements
            .iter()
            .any(|it| it.kind() == DerivedKind::Cure || it.cause() == v1::WithdrawCause::Error);

        let class = match outcome.result() {
            // Another import has sent the row too, and the node must keep it if that import is undone.
            LoanResult::Unchanged if !outcome.imports.is_empty() => {
                self.input.repeats_others = true;
                Class::Other
            }
            // The node must learn that the list has the loan.
            LoanResult::Unchanged if self.options.complete_list.is_some() => Class::Other,
            // The row is unchanged, and sending it would write nothing.
            LoanResult::Unchanged => return,
            _ if is_blocked(outcome) => Class::Blocked,
            // A late report gets a history flag at most.
            LoanResult::Superseded if !has_relief && !self.options.backfill => Class::Other,
            _ if is_in_arrears && code(outcome) == DiagnosticCode::LoanBelowMinimum => {
                Class::Exempt
            }
            _ if code(outcome) == DiagnosticCode::LoanSoldToMember => Class::Sale,
            _ if is_in_arrears && count > 0 && (has_relief || outcome.borrower_corrected) => {
                Class::Change
            }
            // `order` turns this into a change if the flag differs from the loan's present one.
            _ if count > 0 && !has_relief => Class::Renewal,
            _ if is_over_limit || outcome.statements.iter().any(ends) => Class::Repayment,
            _ if is_in_arrears && (outcome.already_signed || !outcome.standing_flag.is_empty()) => {
                Class::StillFlagged
            }
            _ if outcome.already_signed => Class::Repayment,
            _ => Class::Other,
        };

        let severity = Reverse(flags().map(|it| it.severity).max().unwrap_or_default());
        let turn = match (count, has_relief) {
            (0, _) => Turn::First,
            (_, true) => Turn::AtOnce,
            (_, false) => Turn::WithRoom,
        };
        let replaces_flag = !outcome.borrower_corrected && flags().any(|it| !it.history);
        self.queue.push(Queued {
            turn,
            class,
            severity,
            id,
            flags: count,
            has_relief,
            replaces_flag,
        });
    }

    /// Compares the queued reports from `first` on with the loans' present flags, to find the milder flags and to
    /// separate changes from renewals. Then counts each class, and sorts the queue.
    pub(super) fn order(&mut self, first: usize, standing: &StandingFlags) {
        for queued in &mut self.queue[first..] {
            let item = self.items.get(queued.id);
            let loan = self.items.key(queued.id);
            let before = standing.level(loan);
            let after = (queued.severity.0, item.data.applied_measure.map_or(0, wire));

            if queued.replaces_flag && before.is_some_and(|it| after < it) {
                queued.turn = Turn::Easing;
            }
            if queued.class == Class::Renewal && queued.flags > 0 && before != Some(after) {
                queued.class = Class::Change;
            }

            let rows = &mut self.input.rows;
            let repays_nothing =
                queued.class == Class::Other && item.data.status == LoanStatus::Settled;
            if repays_nothing && rows.cause(item.row).is_none() && !self.options.backfill {
                let cause = if standing.has(loan) {
                    cause!(FlaggedElsewhere)
                } else {
                    cause!(NoMatch)
                };
                rows.set(item.row, RowOutcome::Applied, &cause);
            }

            *self.planned.of(queued.class) += u64::from(rows.fate(item.row) == RowOutcome::Applied);
        }

        self.queue.sort_unstable();
    }

    /// Sets a row's outcome and cause from the node's answer to its report.
    pub(super) fn note(&mut self, id: ItemId, outcome: &v1::LoanOutcome) {
        let is_history = self.options.backfill || outcome.result() == LoanResult::Superseded;
        if code(outcome) == DiagnosticCode::LoanBeforeRestore && !is_history {
            self.withheld.insert(id);
        } else {
            self.withheld.remove(&id);
        }

        let remarks = Remarks::from(outcome);
        let mut why = node_cause(&remarks);
        if !self.loan(id).is_in_arrears() && !self.options.backfill {
            match code(outcome) {
                DiagnosticCode::LoanSuperseded => why = why.advise(msg!(advice_later_as_of)),
                DiagnosticCode::LoanConflict => why = why.advise(msg!(advice_time_of_day)),
                _ => {}
            }
        }

        let row = self.items.get(id).row;
        let (fate, cause) = match outcome.result() {
            LoanResult::Refused if code(outcome) == DiagnosticCode::LoanNotShared => {
                (RowOutcome::Refused, cause!(NoSharing))
            }
            // The node says that the date is missing, because it was left out.
            LoanResult::Refused
                if is_about(outcome, "].granted_at")
                    && self.input.rows.is(row, CauseKind::UnreadGrant) =>
            {
                let cause = cause!(UnreadGrant).and(&cause!(NoLoanDate));
                (RowOutcome::Refused, cause.under("granted_at"))
            }
            LoanResult::Refused | LoanResult::Unspecified => {
                (RowOutcome::Refused, refused_cell(&remarks, |_| None))
            }
            LoanResult::Unchanged => (RowOutcome::Unchanged, why),
            LoanResult::Superseded
                if !outcome.statements.is_empty()
                    || code(outcome) == DiagnosticCode::LoanHistoryWaits =>
            {
                (RowOutcome::Applied, cause!(HistoryAdded).and(&why))
            }
            LoanResult::Superseded => (RowOutcome::Skipped, why),
            _ if outcome.borrower_corrected => {
                let others = node_cause_without(&remarks, DiagnosticCode::LoanBorrowerChanged);
                (RowOutcome::Applied, cause!(BorrowerChanged).and(&others))
            }
            _ if why.is_none() => {
                self.input.rows.confirm(row);
                return;
            }
            _ => (RowOutcome::Applied, why),
        };
        self.set(id, fate, &cause);
    }
}

/// The code of the node's explanation of an outcome; the default if it gave none.
pub(super) fn code(outcome: &v1::LoanOutcome) -> DiagnosticCode {
    outcome
        .why_diagnostic
        .as_ref()
        .map_or_default(v1::Diagnostic::code)
}

/// Whether the node has refused the field whose path ends like this.
fn is_about(outcome: &v1::LoanOutcome, suffix: &str) -> bool {
    let problem = outcome.why_diagnostic.as_ref();
    let field = problem.and_then(|it| it.arg("field"));
    field.is_some_and(|it| it.ends_with(suffix))
}

/// Whether a lost dispute keeps the report's arrears from being flagged. That is no failure of the import.
pub(super) fn is_blocked(outcome: &v1::LoanOutcome) -> bool {
    use DiagnosticCode::{LoanDisputeLapsed, LoanDisputeUpheld};
    outcome.result() == LoanResult::NotInEffect
        && matches!(code(outcome), LoanDisputeUpheld | LoanDisputeLapsed)
}

/// Whether the report is stored, but its history flag has to wait for the quota or the daily
/// limit. The import then sends the report again later.
pub(super) fn history_waits(outcome: &v1::LoanOutcome) -> bool {
    (outcome.result(), code(outcome)) == (LoanResult::NotInEffect, DiagnosticCode::LoanHistoryWaits)
}
