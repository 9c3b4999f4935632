//! Derives history flags, so that every state in arrears has a flag under every document.
//!
//! A history flag expires at the instant that it was observed, and has a case of its own. Nodes of
//! every release therefore count it for attributes, while it supports no measure and replaces no
//! current flag.

use std::collections::BTreeMap;

use interlock_record::{Flag, Outcome, Severity, Statement, SubjectTag};
use interlock_rules::timeline::FlagStatus;

use super::derive::Derivation;
use super::limits::is_flag;
use super::merge::{MergedLoan, is_listed, time};
use crate::ledger::rows::DatedState;
use crate::local::IdentifierTags;
use crate::replica::evidence::known::KnownFlag;
use crate::replica::step::interface::LoanCaveat;

/// The result of completing a loan's history.
#[derive(Default)]
pub(super) struct PastStates {
    /// The history flags that they lack, the newest first, each with the `as_of` of its state.
    pub flags: Vec<(i64, Flag)>,
    /// The tags on which they are already flagged, each with the `as_of` of its state.
    pub flagged: Vec<(i64, SubjectTag)>,
    /// Why some are not flagged, by `as_of`.
    pub caveats: BTreeMap<i64, LoanCaveat>,
    /// See `LoanRow::cleared_until`.
    pub cleared_until: Option<i64>,
}

impl MergedLoan {
    /// Unpacks the states that may need a history flag.
    pub(super) fn unpack_incomplete(&mut self) {
        let runs = self
            .row
            .history
            .iter()
            .filter(|it| it.repeats.is_some() && !self.is_complete(it));
        let starts: Vec<_> = runs.map(|it| it.state.as_of).collect();
        self.unpack(|it| starts.contains(&it.state.as_of));
    }

    /// Whether a state has every flag that it could need.
    fn is_complete(&self, DatedState { state, flagged, .. }: &DatedState) -> bool {
        !state.status().is_in_arrears()
            || state.is_trivial
            || (!flagged.is_empty() && self.documents().all(|it| is_listed(flagged, it)))
    }
}

impl<'a> Derivation<'a> {
    /// Withdraws the flags that contradict a corrected state.
    pub(super) fn withdraw_corrected_states(&mut self) {
        let loan = self.loan;
        for dated in loan
            .changes
            .corrected
            .iter()
            .filter_map(|it| loan.row.state_at(*it))
        {
            let state = &dated.state;
            let facts = (self.severity(state), dated.flagged_measure());
            for it in self.all_flags() {
                if self.is_as_of(&it, state)
                    && (Some(it.flag.severity), it.flag.applied_measure) != facts
                {
                    self.withdraw_as_error(it.placed.id);
                }
            }
        }
    }

    /// Finds the history flags that the loan's states lack, and why a reported state gets none.
    pub(super) fn complete_history(&mut self) -> PastStates {
        let loan = self.loan;
        let mut flags = self.all_flags();
        flags.retain(|it| !self.is_retracted(it.placed.id));
        let mut past = PastStates {
            cleared_until: self.cleared_until(&flags),
            ..PastStates::default()
        };

        for dated in loan.row.history.iter().rev() {
            let is_reported = loan.is_due(dated.state.as_of);
            // Nearly all states are complete, and searching the flags for each would take quadratic time.
            if !is_reported && loan.is_complete(dated) {
                continue;
            }
            if let Err(why) = self.complete_state(dated, &flags, &mut past)
                && is_reported
            {
                past.caveats.insert(dated.state.as_of, why);
            }
        }

        if !past.flags.is_empty() || self.statements.iter().any(is_flag) {
            self.links.extend_dispute(self.history, self.number);
        }
        past
    }

    /// Adds one state's missing history flags. A state is first flagged when it is reported. Later, its
    /// flag is copied to new documents for as long as it is valid.
    fn complete_state(
        &mut self,
        dated: &DatedState,
        flags: &[KnownFlag<'a>],
        past: &mut PastStates,
    ) -> Result<(), LoanCaveat> {
        let state = &dated.state;
        let Some(severity) = self.severity(state) else {
            return if state.is_trivial {
                Err(LoanCaveat::BelowMinimum)
            } else {
                Ok(())
            };
        };

        let known = self.flags_of_state(dated, flags);
        let valid = known.iter().filter(|it| it.is_valid());
        past.flagged
            .extend(valid.map(|it| (state.as_of, it.on.tag)));
        if self.gets_current_flag(dated) {
            return Ok(());
        }

        let missing = self.unflagged_documents(dated, &known);
        let needs_copies = was_flagged(dated, &known) && !missing.is_empty();
        if !self.loan.is_due(state.as_of) && !needs_copies {
            return Ok(());
        }

        if let Some(held) = known
            .iter()
            .find(|it| it.account().standing == FlagStatus::Held)
        {
            return Err(LoanCaveat::Held(held.placed.position.sequence));
        }
        // Further documents get a copy of the current flag instead, as soon as no dispute prevents it.
        let is_deciding = self.loan.row.deciding_as_of() == Some(state.as_of);
        if is_deciding && known.iter().any(|it| self.is_open(it)) && self.stays_flagged() {
            return Ok(());
        }

        let original = known.iter().find(|it| it.is_valid());
        if original.is_none() {
            self.check_not_cleared(dated, &known, past.cleared_until)?;
        }
        let reader = self.history.reader;
        if self
            .loan
            .is_too_old(state.as_of, reader.charters.limits_at(reader.now).retention)
        {
            return Err(LoanCaveat::TooOld);
        }
        // If an earlier state's flag covers this one, new documents get a copy of that flag instead.
        if original.is_some_and(|it| !self.is_as_of(it, state)) {
            return Ok(());
        }

        self.add_history_flags(dated, severity, missing, original.map(|it| it.on.tag), past);
        Ok(())
    }

    /// Those of `flags` that are a state's own, or cover it.
    fn flags_of_state(&self, dated: &DatedState, flags: &[KnownFlag<'a>]) -> Vec<KnownFlag<'a>> {
        // After a correction, an invalid flag belongs to the report that was corrected. The same holds
        // for a report that seemed to be about another borrower.
        let is_restated = dated.is_corrected || self.loan.row.voided_at == Some(dated.state.as_of);
        flags
            .iter()
            .filter(|it| dated.is_flagged_by(it.flag.observed_at))
            .filter(|it| !is_restated || it.is_valid())
            .copied()
            .collect()
    }

    /// Whether the derived statements already flag a state.
    fn gets_current_flag(&self, dated: &DatedState) -> bool {
        let observed_at = time(dated.observed_at());
        let mut planned = self.statements.iter();
        planned.any(|it| matches!(it, Statement::Flag(flag) if flag.observed_at == observed_at))
    }

    /// The documents under which a state has no valid flag, and the row remembers none.
    fn unflagged_documents(
        &self,
        dated: &DatedState,
        known: &[KnownFlag<'_>],
    ) -> Vec<&'a IdentifierTags> {
        let lacks_flag = |document: &&IdentifierTags| {
            let mut tags = known.iter().filter(|it| it.is_valid()).map(|it| it.on.tag);
            !is_listed(&dated.flagged, document) && !tags.any(|tag| document.all.contains(&tag))
        };
        self.loan.documents().filter(lacks_flag).collect()
    }

    /// For a state without a valid flag: refuses a new one if a dispute, an erased repayment or the end
    /// of an earlier flag has cleared the borrower.
    fn check_not_cleared(
        &self,
        dated: &DatedState,
        known: &[KnownFlag<'_>],
        cleared_until: Option<i64>,
    ) -> Result<(), LoanCaveat> {
        let observed_at = time(dated.observed_at());
        if let Some(block) = self.standing.block {
            return Err(LoanCaveat::Blocked(block));
        }
        if let Some(at) = self.erased_repayment(observed_at)
            && !dated.is_corrected
        {
            return Err(LoanCaveat::RepaidLater(at));
        }
        if was_flagged(dated, known) || Some(dated.observed_at()) <= cleared_until {
            return Err(LoanCaveat::FlagEnded);
        }
        Ok(())
    }

    /// Adds a state's history flag under each document, linked to the first tag on which it is flagged.
    fn add_history_flags(
        &mut self,
        dated: &DatedState,
        severity: Severity,
        documents: Vec<&IdentifierTags>,
        mut first_tag: Option<SubjectTag>,
        past: &mut PastStates,
    ) {
        for document in documents {
            let Some(mut flag) = self.flag_for(&dated.state, severity, document) else {
                continue;
            };
            flag.expires_at = Some(time(dated.observed_at()));
            self.link(*first_tag.get_or_insert(flag.subject), flag.subject);
            past.flags.push((dated.state.as_of, flag));
        }
    }

    /// The warning that a new document lacks past arrears, because the row does not have their reports.
    /// They were voided by what seemed to be another borrower, or precede the loan's stored history.
    pub(super) fn missing_history(&self) -> Option<LoanCaveat> {
        let loan = self.loan;
        let row = &self.loan.row;
        if loan.changes.borrower_corrected
            || !loan.stored.has_latest()
            || row.documents.len() <= loan.stored.documents.len().max(1)
        {
            return None;
        }

        let voided_at = row
            .voided_at
            .filter(|at| row.states_from(*at).all(|it| it.state.as_of != *at));
        let stored: Vec<_> = row
            .states_from(i64::MIN)
            .map(|it| it.observed_at())
            .collect();
        let mut flags = self.all_flags();
        flags.retain(|it| {
            let observed_at = it.flag.observed_at.micros();
            (it.is_valid() || Some(observed_at) <= voided_at)
                && !self.is_retracted(it.placed.id)
                && !stored.contains(&observed_at)
        });

        flags
            .iter()
            .map(|it| it.flag.observed_at)
            .max()
            .map(LoanCaveat::HistoryIncomplete)
    }

    /// Finds the time up to which disputes rule out history flags. One that was left unanswered
    /// counts too.
    fn cleared_until(&self, flags: &[KnownFlag<'_>]) -> Option<i64> {
        let row = &self.loan.row;
        // Before policy version 3, a dispute of another loan covers this one too, flagged or not.
        let any = self
            .loan
            .borrower
            .first()
            .and_then(|it| self.flag_for(&row.latest, Severity::Low, it));
        let binding = self
            .borrower_tags()
            .flat_map(|on| any.iter().flat_map(|flag| on.disputes_binding(flag).1));
        let closed = flags
            .iter()
            .flat_map(KnownFlag::closed_disputes)
            .chain(binding);
        let ended = closed.filter(|it| it.outcome.is_none_or(|it| it == Outcome::Upheld));

        let ended_at = ended.map(|it| it.at.micros()).max();
        ended_at
            .max(row.cleared_until)
            .max(self.standing.cleared_until)
    }
}

/// Whether a state has ever had a flag. `known` has those that are not erased.
fn was_flagged(dated: &DatedState, known: &[KnownFlag<'_>]) -> bool {
    !dated.flagged.is_empty() || !known.is_empty()
}
