//! Finds a loan's signed flags, and tells how they relate to its states.

use interlock_record::{CureKind, StatementId, Time, WithdrawCause};
use interlock_rules::evidence;
use interlock_types::loans::LoanState;

use super::derive::Derivation;
use super::lost::is_arrears;
use super::merge::MergedLoan;
use super::standing::LoanStanding;
use crate::ledger::rows::LoanRow;
use crate::replica::evidence::known::{History, KnownFlag, TagHistory};
use crate::replica::publish::{FanOut, withdrawal};

impl<'a> Derivation<'a> {
    pub(super) fn new(loan: &'a MergedLoan, history: &'a History<'a>) -> Self {
        let number = &loan.number;
        let signed = history.own_flags(|it| {
            is_arrears(it) && loan.tags().any(|tag| tag == it.on.tag) && it.is_of_loan(number)
        });
        Self {
            number,
            loan,
            history,
            signed,
            statements: Vec::new(),
            links: FanOut::default(),
            undone: Vec::new(),
            standing: LoanStanding::default(),
        }
    }

    /// The evidence on each of the borrower's tags.
    pub(super) fn borrower_tags(&self) -> impl Iterator<Item = &'a TagHistory<'a>> + use<'a> {
        let history = self.history;
        self.loan.tags().filter_map(move |tag| history.tag(tag))
    }

    /// The loan's flags without its history flags, and without those that are being retracted.
    pub(super) fn flags(&self) -> Vec<KnownFlag<'a>> {
        let mut flags = self.all_flags();
        flags.retain(|it| it.flag.expires_at.is_none() || it.has_case(Some(self.number)));
        flags.retain(|it| !self.is_retracted(it.placed.id));
        flags
    }

    /// Those of [`Self::flags`] that are open.
    pub(super) fn open_flags(&self) -> Vec<KnownFlag<'a>> {
        let mut flags = self.flags();
        flags.retain(|it| self.is_open(it));
        flags
    }

    /// The loan's first-hand OVERDUE flags, including its history flags, but not those of undone
    /// imports.
    pub(super) fn all_flags(&self) -> Vec<KnownFlag<'a>> {
        let undone = || self.loan.row.undone.iter().chain(&self.undone);
        let mut flags = self.signed.clone();
        flags.retain(|it| undone().all(|prefix| *prefix != LoanRow::id_prefix(it.placed.id)));
        flags
    }

    /// Whether a flag is live and no REPAID cure of this member has lowered it.
    pub(super) fn is_open(&self, it: &KnownFlag<'_>) -> bool {
        it.is_live() && !self.is_repaid(it)
    }

    /// Whether a REPAID cure of this member has lowered a flag. A cure that is being undone does
    /// not count.
    pub(super) fn is_repaid(&self, it: &KnownFlag<'_>) -> bool {
        let is_undone = |cure: &evidence::Cure| {
            let mut statements = it.on.known.statements.iter();
            statements.any(|it| it.position == cure.position && self.loan.is_undone_end(it.id))
        };
        let repaid = |cure: &evidence::Cure| {
            (cure.kind, cure.position.member) == (CureKind::Repaid, self.history.reader.member)
                && cure.position > it.placed.position
                && cure.withdrawn_at.is_none()
                && (cure.case.is_none() || cure.case == it.flag.case_ref)
                && !is_undone(cure)
        };
        it.is_cured() && it.on.known.evidence.cures.iter().any(repaid)
    }

    /// Whether a flag is this state's own. It was observed at the state's `as_of`, or when the
    /// report arrived if that was earlier.
    pub(super) fn is_as_of(&self, it: &KnownFlag<'_>, state: &LoanState) -> bool {
        let observed_at = it.flag.observed_at.micros();
        observed_at == state.as_of
            || self
                .loan
                .row
                .state_at(state.as_of)
                .is_some_and(|it| it.arrived_at == Some(observed_at))
    }

    /// Whether a flag is this state's own, or the earlier one that covers it.
    pub(super) fn is_flag_of(&self, it: &KnownFlag<'_>, state: &LoanState) -> bool {
        let observed_at = it.flag.observed_at;
        observed_at.micros() == state.as_of
            || self
                .loan
                .row
                .state_at(state.as_of)
                .is_some_and(|it| it.is_flagged_by(observed_at))
    }

    /// Whether a flag was observed after `as_of`, and prevails over a report of that time.
    pub(super) fn is_later(&self, it: &KnownFlag<'_>, as_of: Time) -> bool {
        it.flag.observed_at > as_of && self.overrules_report(it.placed.id)
    }

    /// Whether a statement prevails over a report that is older than it. Those from other calls do,
    /// unless the report is a correction.
    pub(super) fn overrules_report(&self, id: StatementId) -> bool {
        // A correction that is resent after a restore precedes the statements that peers have returned.
        (!self.loan.changes.is_correction || self.loan.resent.is_possible)
            && !self.loan.row.has_derived(id)
            && !self.is_retracted(id)
    }

    /// Whether the statements derived so far withdraw this one as a mistake.
    pub(super) fn is_retracted(&self, id: StatementId) -> bool {
        self.statements
            .contains(&withdrawal(id, WithdrawCause::Error))
    }
}
