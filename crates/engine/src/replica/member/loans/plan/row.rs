//! Completes the row of a loan that was planned in full.

use std::collections::BTreeSet;

use super::Planner;
use crate::ledger::rows::LoanRow;
use crate::replica::evidence::known::History;
use crate::replica::member::loans::derive::Derived;
use crate::replica::member::loans::limits::is_flag;
use crate::replica::member::loans::merge::MergedLoan;

impl Planner<'_> {
    /// Notes in the row what was derived, and drops its oldest states.
    pub(super) fn finish_row(
        &self,
        loan: &mut MergedLoan,
        derived: &Derived,
        history: &History<'_>,
    ) {
        loan.note_monitoring();
        let has_current_tags = loan.has_current_tags();
        let now = self.reader.now;
        let row = &mut loan.row;
        if !self.batch.signs_waiting && self.batch.absent_from.is_none() {
            row.reported_at = now.micros();
            row.is_resent = self.recovery.may_be_resent(row.latest.as_of);
        }
        if has_current_tags {
            row.epoch = self.reader.charters.at(now).pepper_epoch;
        }

        // The row remembers which states were flagged, so that a repeat cannot revive an erased
        // flag.
        let payment = row.deciding_as_of();
        if derived.current.was_flagged || derived.statements.iter().any(is_flag) {
            row.flagged_as_of = payment;
        }
        let current = derived
            .statements
            .iter()
            .filter(|it| is_flag(it))
            .filter_map(|it| payment.zip(it.subject()));
        let past = derived
            .past
            .flags
            .iter()
            .map(|(as_of, it)| (*as_of, it.subject));
        for (as_of, tag) in current
            .chain(past)
            .chain(derived.past.flagged.iter().copied())
        {
            let prefix = LoanRow::tag_prefix(tag);
            let dated = row.state_at_mut(as_of);
            if let Some(dated) = dated.filter(|it| !it.flagged.contains(&prefix)) {
                dated.flagged.push(prefix);
            }
        }

        row.undone.extend(&derived.undone);
        row.cleared_until = derived.past.cleared_until;
        let standing = &derived.standing;
        row.remember_disputes(standing.unresolved.clone());
        row.is_listed =
            row.is_running() && (standing.blocks_latest(row) || standing.uncounted.is_some());

        // Forget the ids of statements that no longer exist. Once reports were voided, that cannot be
        // told: the evidence lacks the former borrower, to whom the loan may return.
        if row.voided_at.is_none() {
            let known: BTreeSet<_> = history
                .own_statements()
                .map(|it| LoanRow::id_prefix(it.id))
                .collect();
            row.derived.retain(|prefix| known.contains(prefix));
        }
        row.trim(self.reader.charters.limits_at(now).retention, now);
    }
}
