//! The shortcut for a report that only continues a loan's stored state, as nearly all nightly ones do.
//!
//! If planning a report finds nothing to sign or to warn of, the loan is *steady*. Its row then keeps a
//! hash of the evidence and the context that the plan was made from. While that hash is the same, a
//! similar report would get the same plan, so it is only recorded. Anything in doubt is planned in full.

use interlock_record::{ActivityKind, Measure, Reason, StatementId};
use interlock_rules::limits::activity_kept;
use interlock_types::loans::{LoanState, LoanStatus};

use super::{PlannedLoan, Planner};
use crate::ledger::LedgerError;
use crate::ledger::rows::{CountedLoanRow, DatedState, GrantRow, ImportMark, LoanRow, SteadyRow};
use crate::local::IdentifierTags;
use crate::replica::evidence::known::History;
use crate::replica::member::loans::counter::{UPHELD, latest_marker};
use crate::replica::member::loans::defaults::default_date;
use crate::replica::member::loans::merge::{is_listed, time};
use crate::replica::member::loans::standing::LoanStanding;
use crate::replica::step::interface::{LoanReport, LoanResult};

impl Planner<'_> {
    /// What to note in the row of a loan that was planned in full, if it is steady.
    pub(super) fn steady_row(
        &self,
        planned: &PlannedLoan,
        history: &History<'_>,
    ) -> Result<Option<SteadyRow>, LedgerError> {
        let PlannedLoan { loan, derived, .. } = planned;
        let row = &loan.row;
        let as_of = row.latest.as_of;
        let outcome = &self.plan.outcomes[planned.reports.main];

        let is_plain_report = loan.is_current()
            && as_of > loan.stored.latest.as_of
            && row.corrections.is_empty()
            && row.documents.iter().all(|it| it.as_of == as_of);
        let needs_nothing = planned.statements.is_empty()
            && outcome.result == LoanResult::Stored
            && outcome.caveat.is_none()
            && outcome.similar_cases.is_empty()
            && derived.past.caveats.is_empty();
        let is_covered = match row.latest.status() {
            LoanStatus::Current => !derived.summary.is_flagged,
            status => status.is_in_arrears() && derived.current.standing_flag.is_some(),
        };
        if !(is_plain_report && needs_nothing && is_covered) {
            return Ok(None);
        }

        // With these, a later date alone can change the plan.
        let is_disputed = history.has_disputes()
            || !loan.findings.disputes.lost.is_empty()
            || derived.standing != LoanStanding::default();
        let has_later_statement = history
            .own_statements()
            .any(|it| it.position.time >= time(as_of) && !row.has_derived(it.id));
        let waits_or_was_sold = |it: &DatedState| it.waiting.is_some() || it.state.buyer.is_some();
        if is_disputed || has_later_statement || row.history.iter().any(waits_or_was_sold) {
            return Ok(None);
        }

        // The shortcut would not notice a change on any further tag.
        let borrower = self.borrowers.read(&loan.borrower)?;
        let planned_from = history.tags.iter().map(|on| on.tag);
        if !planned_from.eq(borrower.profile.subjects()) {
            return Ok(None);
        }

        Ok(Some(SteadyRow {
            inputs: borrower.inputs,
            standing_flag: derived
                .current
                .standing_flag
                .map_or_default(|id| id.0.to_vec()),
        }))
    }

    /// Adds a loan's only report to its row and fills in the outcome, if the report continues a steady
    /// loan. Returns whether it did.
    pub(super) fn continue_steady(
        &mut self,
        index: usize,
        row: &mut LoanRow,
    ) -> Result<bool, LedgerError> {
        let report = &self.batch.reports[index];
        let (Some(steady), Some(last)) = (&row.steady, row.history.last()) else {
            return Ok(false);
        };
        let next = next_state(last, &report.state, self.batch.author.import);
        if !self.continues(row, last, report, &next) {
            return Ok(false);
        }

        let borrower = self.borrowers.read(&row.borrower())?;
        let profile = &borrower.profile;
        let tags = || profile.tags.iter().map(|it| it.tag);
        let is_unchanged = borrower.inputs == steady.inputs
            && tags().all(|tag| !self.planned.concern(tag))
            && !self
                .settings
                .is_placeholder(profile.documents().map(|it| it.tag))
            && (next.kept_measure.is_none() || self.may_be_echo(&report.state, profile));
        // The answer to a dispute at the counter leaves a marker, but no evidence.
        let upheld = || latest_marker(self.reader.ledger, UPHELD, &report.loan, tags());
        if !is_unchanged || (self.settings.uses_counter && upheld()?.is_some()) {
            return Ok(false);
        }

        // The report changes no evidence, so its measure is the stored one.
        let own = profile.tags.iter().filter(|it| row.has_tag(&it.tag.0));
        let scopes = own.filter_map(|it| it.decision.as_ref()?.consortium.as_ref());
        let measure = scopes.map(|it| it.announced(self.reader.now)).max();

        let outcome = &mut self.plan.outcomes[index];
        outcome.result = LoanResult::Stored;
        outcome.is_routine = true;
        outcome.is_change = true;
        outcome.before = measure.unwrap_or(Measure::None);
        outcome.after = outcome.before;
        outcome.standing_flag = StatementId::from_slice(&steady.standing_flag);
        self.record(row, report, next);
        Ok(true)
    }

    /// Whether a report says what the `last` one did, a little later.
    fn continues(
        &self,
        row: &LoanRow,
        last: &DatedState,
        report: &LoanReport,
        next: &DatedState,
    ) -> bool {
        let now = self.reader.now;
        let as_of = report.state.as_of;
        let policy = self.reader.policy();
        let facts = |it: &LoanState| {
            (
                it.status,
                it.severity(policy),
                it.applied_measure,
                it.granted_at,
            )
        };

        let is_routine = self.batch.has_current_reports() && !self.batch.author.is_always_audited();
        // Whether the entry still runs matters only to a report that ends the loan, which is never steady.
        let asks_for_privacy = report.keep_private && (!row.is_private || report.entry.exists());
        let says_more = report.correction
            || report.new_facts
            || report.entry.lost().is_some()
            || (report.entry.recorded_grant().is_some()
                && report.state.status().is_in_arrears()
                && row.grant.is_none())
            || asks_for_privacy;
        let follows_loss = self.recovery.is_pending() || self.recovery.may_be_resent(as_of);
        let is_simulated = self.settings.simulates(Reason::Overdue) || row.simulated;
        if !is_routine || says_more || follows_loss || is_simulated || self.reader.is_trustee() {
            return false;
        }
        if row.absence().is_some() || row.is_listed {
            return false;
        }

        let is_same = facts(&report.state) == facts(&last.state)
            && report.state.rule_version == last.state.rule_version
            && report
                .granted_at
                .is_none_or(|it| Some(it) == row.granted_at())
            && report
                .application
                .is_none_or(|it| Some(it) == row.application())
            && row.epoch == self.reader.charters.at(now).pepper_epoch
            && names_same_borrower(row, report);

        is_same
            && (last.state.as_of + 1..=now.micros()).contains(&as_of)
            && !self.is_flag_due(next)
            && !self.is_activity_due(row, last, next)
    }

    /// Whether the flag that covered the last state is too old to cover the `next` one.
    fn is_flag_due(&self, next: &DatedState) -> bool {
        let policy = self.reader.policy();
        next.covered_by.map(time).is_some_and(|observed_at| {
            let age = time(next.state.as_of).since(observed_at);
            age >= self.settings.loans.renewal(policy)
                || policy.outlived(Reason::Overdue, observed_at, self.reader.now)
        })
    }

    /// Whether the loan's activity ends, or the counter must learn of the `next` state.
    fn is_activity_due(&self, row: &LoanRow, last: &DatedState, next: &DatedState) -> bool {
        let Some(grant) = row.grant else {
            return row.counted.is_some();
        };
        let end = time(grant.granted_at).plus(activity_kept(ActivityKind::Granted));
        if (row.latest.as_of + 1..=self.reader.now.micros()).contains(&end.micros()) {
            return true;
        }
        if !self.settings.uses_counter {
            return row.counted.is_some();
        }

        let counted = row.counted.unwrap_or_default();
        let filter = self.repeat_filter;
        let is_sent = filter.is_some_and(|it| it.is_recently_sent(row, next.state.as_of));
        !is_sent || counted.closed_at.is_some() || may_change_default(counted, last, next)
    }

    /// Changes the row as the full plan would.
    fn record(&self, row: &mut LoanRow, report: &LoanReport, next: DatedState) {
        let now = self.reader.now;
        let state = &report.state;
        let as_of = state.as_of;

        row.reported_at = now.micros();
        row.is_resent = false;
        row.previous = Some(std::mem::replace(&mut row.latest, state.clone()));
        if let Some(granted_at) = state.granted_at {
            row.grant = Some(GrantRow { as_of, granted_at });
        }
        if next.covered_by.is_some() {
            row.flagged_as_of = Some(as_of);
        }
        for document in &mut row.documents {
            document.as_of = as_of;
        }
        if next.imported.is_none() {
            // An undo may remove a document only if nothing but imports has named it.
            let is_named = |tag: &u32| row.documents.iter().any(|it| it.tag == *tag);
            for mark in row.history.iter_mut().filter_map(|it| it.imported.as_mut()) {
                mark.documents.retain(|tag| !is_named(tag));
            }
        }
        row.history.push(next);
        let is_new = true;
        row.note_grant(report, is_new);
        row.trim(self.reader.charters.limits_at(now).retention, now);
    }
}

/// Whether the `next` state may start, backdate or end the default that the counter knows.
fn may_change_default(counted: CountedLoanRow, last: &DatedState, next: &DatedState) -> bool {
    match (default_date(last), default_date(next)) {
        (None, Some(_)) => true,
        (Some(_), Some(date)) => counted.defaulted_at.is_none_or(|began| date < began),
        // An earlier default ends with time alone.
        (_, None) => counted.has_defaulted,
    }
}

/// The entry in the history for a state that continues `last`.
fn next_state(last: &DatedState, state: &LoanState, import: Option<u64>) -> DatedState {
    DatedState {
        state: state.clone(),
        flagged: last.flagged.clone(),
        covered_by: last.covered_by,
        kept_measure: last.kept_measure,
        imported: import.map(|id| ImportMark {
            id,
            documents: last.imported.clone().unwrap_or_default().documents,
            ..ImportMark::default()
        }),
        ..DatedState::default()
    }
}

/// Whether a report names the loan's preferred identifier and all of its documents, and nothing new.
pub(super) fn names_same_borrower(row: &LoanRow, report: &LoanReport) -> bool {
    let position =
        |given: &IdentifierTags| row.identifiers.iter().position(|it| it.includes(given));
    let documents = || report.borrower.iter().filter(|it| it.is_document());
    let is_named = |tag: u32| documents().any(|it| is_listed(&[tag], it));
    report.borrower.first().and_then(position) == Some(0)
        && report.borrower.iter().all(|it| position(it).is_some())
        && documents().count() == row.documents.len()
        && row.documents.iter().all(|it| is_named(it.tag))
}
