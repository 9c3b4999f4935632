//! Previews a list of loans, and orders what has to be sent.

use std::cmp::Reverse;

use interlock_client::term::wire;
use interlock_client::view::DiagnosticView;
use interlock_client::{Client, PreviewLoans};
use interlock_record::{Span, Time};
use interlock_wire::v1::{self, DerivedKind, DiagnosticCode, LoanResult, LoanStatus};

use super::standing::StandingFlags;
use super::{Changes, Class, LoanList, Options, Plan, Queued};
use crate::items::ItemId;
use crate::node::{one_each, refused_cell};
use crate::progress::Meter;
use crate::{Error, Measures, OnProgress, RowOutcome, Stage};

const OTHER_BORROWER: &str = "this loan was reported for another borrower before: sending it withdraws everything about that person's loan as a mistake";
const NO_MATCH: &str = "it is repaid, but matches no flag or running loan of this borrower";

impl LoanList {
    /// Asks the node what would change, and how much of it fits the quota at `now`.
    ///
    /// # Errors
    /// [`Error::File`] for a suspicious unread column, [`Error::InvalidDate`] or [`Error::Node`].
    pub async fn plan(
        self,
        node: &Client,
        now: Time,
        progress: OnProgress<'_>,
    ) -> Result<Plan, Error> {
        let Self { input, items, options } = self;
        input.check_columns()?;
        let mut plan = Plan {
            input,
            planned: Changes::default(),
            sent: Changes::default(),
            measures: Some(Measures::default()),
            missing: Vec::new(),
            quota: None,
            feed: String::new(),
            remaining: None,
            not_in_effect: 0,
            items,
            options,
            queue: Vec::new(),
        };
        let (previewed, standing) =
            tokio::join!(plan.preview(node, progress), StandingFlags::read(node));
        previewed?;
        let standing = match standing {
            // A long history of flags must not keep repayments from being sent.
            Err(error @ interlock_client::Error::TimedOut { .. }) => {
                plan.input.warnings.push(format!("missing loans are not shown, and renewals count as changes, because listing your flags failed: {error}"));
                StandingFlags::default()
            }
            standing => standing?,
        };
        plan.order(&standing);
        if !plan.input.is_refused_rows() {
            let is_listed =
                |loan: &str| !plan.items.find(loan).is_empty() || plan.input.is_in_doubt(loan);
            // A correction also stands for the list that it replaces.
            let Options { as_of, correction, .. } = plan.options;
            let before = if correction { as_of.plus(Span::from_millis(1)) } else { as_of };
            plan.missing = standing.missing(node, before, is_listed).await?;
        }
        plan.defer(plan.fitting(), now, None);
        Ok(plan)
    }
}

impl Plan {
    async fn preview(&mut self, node: &Client, progress: OnProgress<'_>) -> Result<(), Error> {
        let ids = self
            .items
            .ids()
            .filter(|id| self.input.rows.fate(self.items.get(*id).row) == RowOutcome::Applied);
        let batches = self.items.batches_by_borrower(ids);
        let mut meter = Meter::start(Stage::Planning, batches.iter().map(Vec::len).sum(), progress);
        for batch in batches {
            let request = v1::ReportLoansRequest {
                ignore_quota: true,
                ..self.request(batch.iter().copied())
            };
            let answer = node.call(&PreviewLoans(request)).await?;
            self.update_quota(&answer);
            let outcomes = one_each(answer.outcomes, batch.len())?;
            let mut problems = outcomes.iter().filter_map(|it| it.why_diagnostic.as_ref());
            if let Some(problem) =
                problems.find(|it| it.arg("field").is_some_and(|field| field.ends_with("].as_of")))
            {
                return Err(Error::InvalidDate(
                    problem.arg("description").unwrap_or_default().to_owned(),
                ));
            }
            if answer.measures_hidden {
                self.measures = None;
            }
            if let Some(measures) = &mut self.measures {
                let moved = batch.iter().zip(&outcomes).filter(|(_, it)| it.before != it.after);
                measures.add_steps(
                    moved.map(|(id, it)| (self.items.text(*id).borrower(), it.before, it.after)),
                );
                for outcome in &outcomes {
                    measures.add(outcome.former_before, outcome.former_after, 1);
                }
            }
            for (&id, outcome) in batch.iter().zip(outcomes) {
                self.enqueue(id, &outcome);
            }
            meter.advance(batch.len());
        }
        if self.feed.is_empty() && !self.queue.is_empty() {
            let warning = "the node does not tell its quota, so the import may use all of it";
            self.input.warnings.push(warning.to_owned());
        }
        Ok(())
    }

    fn enqueue(&mut self, id: ItemId, outcome: &v1::LoanOutcome) {
        let is_over_limit = code(outcome) == DiagnosticCode::OverDailyLimit;
        if !is_over_limit {
            self.note(id, outcome);
            if outcome.result() == LoanResult::Refused {
                return;
            }
        }
        let flags = || outcome.statements.iter().filter(|it| it.kind() == DerivedKind::Flag);
        // A report over the daily limit has no statements yet.
        let expected = u8::from(is_over_limit && self.items.get(id).data.is_in_arrears());
        let count = u8::try_from(flags().count()).unwrap_or(u8::MAX).max(expected);
        let ends = |it: &v1::DerivedStatement| {
            matches!(it.kind(), DerivedKind::Cure | DerivedKind::Withdrawal)
        };
        let class = match outcome.result() {
            // The row is unchanged, and sending it would write nothing.
            LoanResult::Unchanged => return,
            // A flag that is withdrawn from the wrong person must not wait behind renewals.
            _ if count > 0 && outcome.borrower_corrected => Class::Change,
            _ if count > 0 => Class::Renewal,
            _ if is_over_limit || outcome.statements.iter().any(ends) => Class::Repayment,
            _ => Class::Other,
        };
        let severity = Reverse(flags().map(|it| it.severity).max().unwrap_or_default());
        self.queue.push(Queued { class, severity, id, flags: count });
    }

    /// Tells changes from renewals, and sorts the queue.
    fn order(&mut self, standing: &StandingFlags) {
        for queued in &mut self.queue {
            let (item, loan) = (self.items.get(queued.id), self.items.key(queued.id));
            let applied = item.data.applied_measure.map_or(0, wire);
            if queued.class == Class::Renewal
                && !standing.is_renewal(loan, queued.severity.0, applied)
            {
                queued.class = Class::Change;
            }
            let rows = &mut self.input.rows;
            if (queued.class, item.data.status) == (Class::Other, LoanStatus::Settled)
                && rows.cause(item.row).is_none()
            {
                let cause = if standing.has(loan) {
                    "it is repaid, but this number is flagged for another borrower or identifier, where the flag stays"
                } else {
                    NO_MATCH
                };
                rows.set(item.row, RowOutcome::Applied, cause);
            }
            *self.planned.of(queued.class) += u64::from(rows.fate(item.row) == RowOutcome::Applied);
        }
        self.queue.sort_unstable();
    }

    /// Sets a row's fate from the outcome of its report.
    pub(super) fn note(&mut self, id: ItemId, outcome: &v1::LoanOutcome) {
        let why = outcome.why.as_str();
        match outcome.result() {
            LoanResult::Refused | LoanResult::Unspecified => {
                let diagnostic = DiagnosticView::from_wire(outcome.why_diagnostic.clone());
                self.set(
                    id,
                    RowOutcome::Refused,
                    &refused_cell(why, diagnostic.as_ref(), |_| None),
                );
            }
            LoanResult::Unchanged => self.set(id, RowOutcome::Unchanged, why),
            LoanResult::Superseded => self.set(id, RowOutcome::Skipped, why),
            _ if outcome.borrower_corrected => self.set(id, RowOutcome::Applied, OTHER_BORROWER),
            _ if why.is_empty() => {
                self.input.rows.confirm(self.items.get(id).row, RowOutcome::Applied, "");
            }
            _ => self.set(id, RowOutcome::Applied, why),
        }
    }
}

pub(super) fn code(outcome: &v1::LoanOutcome) -> DiagnosticCode {
    outcome.why_diagnostic.as_ref().map(v1::Diagnostic::code).unwrap_or_default()
}
