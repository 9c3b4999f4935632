//! Derives the statements that bring a loan's flags and activity in line with its row.
//!
//! The row is compared with the signed evidence, not with earlier rows. So flags from other calls
//! count as the loan's own, and reporting again after a restore writes nothing twice.
//!
//! This file has the order of the steps, the current flag and the cures. Other files add methods to
//! `Derivation`, one topic each. Where a method returns a caveat as its error, that only tells why
//! the state has less effect than expected. The statements derived so far remain.

use std::cmp::Reverse;

use interlock_record::{
    Cure, CureKind, Flag, Measure, Reason, Severity, Span, Statement, StatementId, Time,
    WithdrawCause,
};
use interlock_rules::timeline::FlagStatus;
use interlock_types::loans::{LoanState, LoanStatus};

use super::easing::FlagTrend;
use super::history::PastStates;
use super::limits::is_flag;
use super::merge::{MergedLoan, time};
use super::standing::LoanStanding;
use crate::ledger::rows::{DatedState, measure};
use crate::local::IdentifierTags;
use crate::replica::evidence::known::{History, KnownFlag, is_signed_case};
use crate::replica::publish::{FanOut, withdrawal};
use crate::replica::step::interface::LoanCaveat;

/// A flag observed this shortly before its record was raised without `observed_at`.
const UNDATED_WITHIN: Span = Span::from_secs(1);

/// The statements that a loan's row requires, and what to tell the sender about them.
#[derive(Default)]
pub(super) struct Derived {
    /// The statements to sign, except for the history flags.
    pub statements: Vec<Statement>,
    /// The links between tags that the statements need, and the dispute that must cover them.
    pub links: FanOut,
    /// Whether fraud flags outlast the retraction of the loan's other statements.
    pub keeps_fraud_flags: bool,
    /// The additions to `LoanRow::undone`.
    pub undone: Vec<u64>,
    /// What disputes have done to the loan.
    pub standing: LoanStanding,
    pub current: CurrentState,
    pub past: PastStates,
    pub summary: FlagSummary,
    /// Advice about the whole loan, which changes no report's result.
    pub advice: Option<LoanCaveat>,
    /// Set by the planner if the report asks to share a loan that was erased.
    pub erased: Option<LoanCaveat>,
}

/// The result of following the deciding state.
#[derive(Default)]
pub(super) struct CurrentState {
    /// Why it has less effect than its status suggests.
    pub caveat: Option<LoanCaveat>,
    /// Whether it was flagged before.
    pub was_flagged: bool,
    /// The earlier flag that covers it.
    pub standing_flag: Option<StatementId>,
    /// How its new flag relates to the one before it.
    pub trend: FlagTrend,
    /// The repaid or more severe flags that its flag replaces. They are withdrawn if that has to wait.
    pub outdated: Vec<StatementId>,
    /// Whether a dispute keeps its flag off one of the documents.
    pub has_waiting_document: bool,
}

/// The loan's flags after all steps.
#[derive(Default)]
pub(super) struct FlagSummary {
    /// Whether the loan is flagged once the statements are signed.
    pub is_flagged: bool,
    /// The id and the observation time of its last signed flag.
    pub last_flag: Option<(StatementId, Time)>,
    /// The `as_of` of each state whose covering flag is withdrawn as a mistake.
    pub uncovered: Vec<i64>,
}

/// Derives what is missing from the evidence. `history` must cover the borrower's tags and the
/// retracted ones.
pub(super) fn derive(loan: &MergedLoan, history: &History<'_>) -> Derived {
    let mut this = Derivation::new(loan, history);

    // The flags are the former member's, so a trustee's mistaken report says nothing against them.
    let keeps_fraud_flags = !history.reader.is_trustee() && this.retract();
    this.undo();
    this.withdraw_corrected_states();

    // Mistakes were withdrawn first, so the steps from here on ignore those flags.
    this.standing = this.find_standing();
    let current = this.follow_latest();
    let past = this.complete_history();
    let summary = this.summarise();
    let advice = this
        .left_by_undo()
        .or_else(|| this.flagged_after_sale())
        .or_else(|| this.missing_history());

    Derived {
        statements: this.statements,
        links: this.links,
        keeps_fraud_flags,
        undone: this.undone,
        standing: this.standing,
        current,
        past,
        summary,
        advice,
        erased: None,
    }
}

/// One loan's row and evidence, and those parts of [`Derived`] that later steps read.
pub(super) struct Derivation<'a> {
    pub number: &'a str,
    pub loan: &'a MergedLoan,
    pub history: &'a History<'a>,
    /// The loan's first-hand OVERDUE flags, including its history flags and those of undone imports.
    pub signed: Vec<KnownFlag<'a>>,
    pub statements: Vec<Statement>,
    pub links: FanOut,
    pub undone: Vec<u64>,
    pub standing: LoanStanding,
}

impl<'a> Derivation<'a> {
    /// Withdraws what was reported in error, or about the wrong person. Returns whether fraud flags
    /// remain.
    fn retract(&mut self) -> bool {
        let history = self.history;
        let loan = self.loan;
        let case = Some(self.number);
        let mut keeps_fraud_flags = false;

        for on in history
            .tags
            .iter()
            .filter(|on| loan.findings.retracted.contains(&on.tag))
        {
            // A phone, card or device may be the fraudster's, whoever the loan was in the name of.
            let is_fraud = |it: &KnownFlag<'_>| {
                it.flag.reason == Reason::FraudSuspected && !it.flag.id_type.is_document()
            };
            let own = on
                .flags()
                .filter(|it| it.is_own() && it.is_of_loan(self.number));
            let (kept, wrong): (Vec<_>, Vec<_>) = own.partition(is_fraud);
            keeps_fraud_flags |= kept.iter().any(KnownFlag::is_live);

            let member = history.reader.member;
            for placed in on
                .known
                .statements
                .iter()
                .filter(|it| it.position.member == member)
            {
                if let Statement::Cure(Cure { case_ref, .. }) = &placed.statement
                    && is_signed_case(case_ref.as_deref(), (member, on.tag), case)
                {
                    self.withdraw_as_error(placed.id);
                }
            }

            for it in wrong {
                self.withdraw_as_error(it.placed.id);
            }
            for (id, _) in history.grants_on(on, self.number) {
                self.withdraw_as_error(id);
            }
        }

        // A report in error or about another person voids what preceded it, even if it arrives
        // late.
        if loan.row.voided_at != loan.stored.voided_at {
            for known in self.all_flags() {
                if Some(known.flag.observed_at.micros()) < loan.row.voided_at {
                    self.withdraw_as_error(known.placed.id);
                }
            }
        }
        keeps_fraud_flags
    }

    /// Brings the current flag and the activity in line with the latest state.
    fn follow_latest(&mut self) -> CurrentState {
        if !self.loan.is_current() {
            return CurrentState::default();
        }

        if let Some(absence) = self.loan.row.absence().filter(|it| it.has_ended) {
            let current = self.follow_absence(absence);
            self.follow_activity();
            return current;
        }

        let latest = &self.loan.row.latest;
        let current = if latest.status() == LoanStatus::Sold {
            self.follow_sale()
        } else {
            self.follow_state(latest)
        };
        let not_counted = self.follow_activity();
        CurrentState {
            caveat: current.caveat.or(not_counted),
            outdated: self.outdated_flags(),
            ..current
        }
    }

    /// Flags or cures the loan, according to its deciding state.
    pub(super) fn follow_state(&mut self, state: &LoanState) -> CurrentState {
        let result = match self.severity(state) {
            Some(severity) => return self.flag(state, severity).unwrap_or_default(),
            None if state.status().is_paid() => self.cure(state),
            None if state.is_trivial => self.cure(state).and(Err(LoanCaveat::BelowMinimum)),
            None if state.status().is_in_arrears() => {
                self.cure(state).and(Err(LoanCaveat::NoWeight))
            }
            None => Ok(()),
        };
        CurrentState {
            caveat: result.err(),
            ..CurrentState::default()
        }
    }

    fn summarise(&self) -> FlagSummary {
        // A current flag takes precedence over history flags, which are the ones with an expiry.
        let last = self.signed.iter().max_by_key(|it| {
            (
                it.flag.expires_at.is_none(),
                it.placed.position.time,
                Reverse(it.placed.position.index),
            )
        });
        FlagSummary {
            is_flagged: self.stays_flagged(),
            last_flag: last.map(|it| (it.placed.id, it.flag.observed_at)),
            uncovered: self.uncovered_states(),
        }
    }

    /// The severity of the flag that a state requires, if any.
    pub(super) fn severity(&self, state: &LoanState) -> Option<Severity> {
        state.severity(self.history.reader.policy())
    }

    /// The current flag of a state, on an identifier.
    pub(super) fn flag_for(
        &self,
        state: &LoanState,
        severity: Severity,
        identifier: &IdentifierTags,
    ) -> Option<Flag> {
        let dated = self.loan.row.state_at(state.as_of);
        let mut flag = Flag {
            subject: identifier.current,
            id_type: identifier.id_type?,
            reason: Reason::Overdue,
            severity,
            confidence: 100,
            applied_measure: dated
                .map_or(measure(state.applied_measure), DatedState::flagged_measure),
            observed_at: time(dated.map_or(state.as_of, DatedState::observed_at)),
            expires_at: None,
            evidence_digest: None,
            rule_version: state.rule_version.clone(),
            case_ref: Some(self.number.to_owned()),
            derived_from: Vec::new(),
        };
        flag.subject = self.history.tag_for_flag(identifier, &flag);
        Some(flag)
    }

    /// Whether a flag of the loan is open after the derived statements.
    pub(super) fn stays_flagged(&self) -> bool {
        let statements = &self.statements;
        let ends = |it: &KnownFlag<'_>, statement: &Statement| match statement {
            Statement::Cure(cure) => cure.subject == it.on.tag,
            other => other.target() == Some(it.placed.id),
        };
        statements.iter().any(is_flag)
            || self
                .open_flags()
                .iter()
                .any(|it| !statements.iter().any(|end| ends(it, end)))
    }

    /// Cures the loan's open flags as repaid, unless another call has flagged it since this state.
    fn cure(&mut self, state: &LoanState) -> Result<(), LoanCaveat> {
        self.withdraw_corrected();
        let open = self.open_flags();

        let as_of = time(state.as_of);
        // A flag that was raised without `observed_at` shows when it was sent, not when the loan
        // was last seen unpaid. So a repayment may end it despite an earlier `as_of`.
        let yields = |known: &KnownFlag<'_>| {
            let signed_at = known.placed.position.time;
            let observed_at = known.flag.observed_at;
            let stored = &self.loan.stored;
            let is_undated = signed_at.since(observed_at) < UNDATED_WITHIN;
            let repeats_earlier_report =
                stored.payment() == Some(state) && signed_at.micros() > stored.reported_at;
            let is_settled = state.status() == LoanStatus::Settled;
            is_undated
                && !repeats_earlier_report
                && (is_settled || observed_at < as_of.plus(Span::from_days(1)))
        };
        if let Some(later) = open
            .iter()
            .find(|it| self.is_later(it, as_of) && !yields(it))
        {
            return Err(LoanCaveat::FlaggedLater(later.flag.observed_at));
        }

        let mut result = Ok(());
        for it in open {
            let case_ref = Some(self.number.to_owned());
            let cure = Cure {
                subject: it.on.tag,
                kind: CureKind::Repaid,
                case_ref,
            };
            if !it.is_covered_by(&cure) {
                result = Err(LoanCaveat::NoCureRule);
            }
            if !self.statements.contains(&Statement::Cure(cure.clone())) {
                self.statements.push(Statement::Cure(cure));
            }
        }
        result
    }

    /// Makes sure that a state in arrears has an open flag under each of the borrower's documents.
    /// `None` if the loan has no identifier to flag.
    fn flag(&mut self, state: &LoanState, severity: Severity) -> Option<CurrentState> {
        let identifier = self.identifier_for_flag()?;
        let flag = self.flag_for(state, severity, identifier)?;
        let further = self.further_documents(identifier, &flag);

        let row = &self.loan.row;
        let equal = self.find_equal_flag(&flag, state, &further);
        let open = equal.filter(|it| self.is_open(it));
        // After a correction, an ended flag belongs to the report that was corrected.
        let was_flagged = open.is_some()
            || (equal.is_some() && row.corrections.is_empty())
            || row.flagged_as_of == Some(state.as_of);
        let mut current = CurrentState {
            was_flagged,
            ..CurrentState::default()
        };

        if let Some(kept) = open
            && kept.flag.id_type == flag.id_type
            && !is_on_any(&kept, &further)
        {
            if kept.account().standing == FlagStatus::Held {
                current.caveat = Some(LoanCaveat::Held(kept.placed.position.sequence));
                return Some(current);
            }
            current.standing_flag = (!self.is_as_of(&kept, state)).then_some(kept.placed.id);
        } else {
            self.withdraw_corrected();
            // Repeating a report must not revive a flag that was withdrawn, recalled or erased.
            let has_ended = was_flagged && open.is_none() && !self.is_restated(state);
            let refusal = self.check_new_flag(&flag, state).err();
            current.caveat = refusal.or(has_ended.then_some(LoanCaveat::FlagEnded));
            if current.caveat.is_some() {
                return Some(current);
            }
            current.trend = self.trend(&flag, &[&further[..], &[identifier]].concat());
            self.replace_on_other_tags(&flag, &further);
            self.statements.push(Statement::Flag(flag.clone()));
        }

        let mut documents = self.loan.documents();
        current.has_waiting_document =
            documents.any(|it| it != identifier && !further.contains(&it));
        for document in further {
            self.flag_further(document, &flag, state);
        }

        current.caveat = self.check_weight(&flag).err();
        Some(current)
    }

    /// The loan's last signed flag, if it says the same as `flag`. The copies under `further` documents
    /// are the second choice.
    fn find_equal_flag(
        &self,
        flag: &Flag,
        state: &LoanState,
        further: &[&IdentifierTags],
    ) -> Option<KnownFlag<'a>> {
        let (copies, flags): (Vec<_>, Vec<_>) = self
            .flags()
            .into_iter()
            .partition(|it| is_on_any(it, further));
        let last_if_equal = |flags: &[KnownFlag<'a>]| {
            let last = flags
                .iter()
                .max_by_key(|it| (it.placed.position.time, it.on.tag == flag.subject));
            last.copied()
                .filter(|it| self.is_equal_flag(it, flag, state))
        };
        last_if_equal(&flags).or_else(|| last_if_equal(&copies))
    }

    /// Checks that no dispute, sale, undo or later statement rules out a new current flag.
    fn check_new_flag(&mut self, flag: &Flag, state: &LoanState) -> Result<(), LoanCaveat> {
        self.check_disputes(flag)?;
        self.check_sold_arrears(state)?;
        self.check_restored(state)?;
        self.check_age(flag)
    }

    /// Warns if the policy lets a flag support no measure. The flag is signed all the same.
    fn check_weight(&self, flag: &Flag) -> Result<(), LoanCaveat> {
        let policy = self.history.reader.policy();
        let supported = policy.supported(flag.reason, flag.id_type, flag.applied_measure);
        if supported != Measure::None {
            Ok(())
        } else if policy.skin_in_game && flag.applied_measure == Measure::None {
            Err(LoanCaveat::NoAppliedMeasure)
        } else {
            Err(LoanCaveat::NoWeight)
        }
    }

    /// Whether a correction or an undo requires the flag of this state, even if an earlier one has
    /// ended.
    fn is_restated(&self, state: &LoanState) -> bool {
        self.loan.changes.is_correction
            || self.loan.is_restored()
            || self.loan.changes.corrected.contains(&state.as_of)
    }

    /// Whether a known flag says what `flag`, derived from `state`, would say.
    pub(super) fn is_equal_flag(&self, it: &KnownFlag<'_>, flag: &Flag, state: &LoanState) -> bool {
        let facts = |it: &Flag| (it.severity, it.applied_measure);
        self.is_flag_of(it, state) && facts(it.flag) == facts(flag)
    }

    /// Refuses a flag that is too old, or older than what other calls said about the loan.
    pub(super) fn check_age(&self, flag: &Flag) -> Result<(), LoanCaveat> {
        let reader = self.history.reader;
        let as_of = flag.observed_at;
        // Past the retention, the row that superseded this report may have expired.
        if reader.policy().outlived(flag.reason, as_of, reader.now)
            || as_of.plus(reader.charters.limits_at(reader.now).retention) <= reader.now
        {
            return Err(LoanCaveat::TooOld);
        }

        let flags = self.flags();
        if let Some(later) = flags
            .iter()
            .find(|it| self.is_later(it, as_of) && it.is_live())
        {
            return Err(LoanCaveat::FlaggedLater(later.flag.observed_at));
        }

        let repaid = self
            .history
            .repayment(flag.reason, Some(self.number))
            .filter(|it| {
                it.position.time >= as_of
                    && flags
                        .last()
                        .is_none_or(|last| last.placed.position < it.position)
                    && self.overrules_report(it.id)
                    && self.loan.row.new_facts_at < Some(as_of.micros())
            });
        if let Some(repaid) = repaid {
            return Err(LoanCaveat::RepaidLater(repaid.position.time));
        }
        if let Some(at) = self.erased_repayment(as_of)
            && !self.loan.changes.is_correction
        {
            return Err(LoanCaveat::RepaidLater(at));
        }
        Ok(())
    }

    /// When arrears of this time were repaid according to erased statements, unless the loan was flagged since.
    pub(super) fn erased_repayment(&self, observed_at: Time) -> Option<Time> {
        self.loan.findings.erased_repayment.filter(|at| {
            *at >= observed_at
                && self
                    .flags()
                    .last()
                    .is_none_or(|last| last.placed.position.time < *at)
                && self.loan.row.new_facts_at < Some(observed_at.micros())
        })
    }

    /// Ends the loan's flags on other tags, because a new flag replaces only those on its own tag.
    /// The `further` documents are left to their copies.
    fn replace_on_other_tags(&mut self, flag: &Flag, further: &[&IdentifierTags]) {
        let mut flags = self.flags();
        flags.retain(|it| !is_on_any(it, further));
        // A flag that the lender raised under another identifier stays while it is true.
        let (kept, others): (Vec<_>, Vec<_>) = flags.into_iter().partition(|it| {
            it.flag.id_type == flag.id_type || !self.loan.row.has_derived(it.placed.id)
        });

        let moved = others.iter().filter(|it| it.is_live());
        self.statements
            .extend(moved.map(|it| withdrawal(it.placed.id, WithdrawCause::ExpiredEarly)));
        if let Some(on) = self.history.tag(flag.subject) {
            self.links.replace(flag, on, &kept);
            self.statements.append(&mut self.links.statements);
        }
    }

    /// Retracts the flag of a latest report that was corrected. That report was wrong, so its flag
    /// must not remain as history.
    pub(super) fn withdraw_corrected(&mut self) {
        for it in self.flags() {
            if self.loan.changes.is_correction && self.is_as_of(&it, &self.loan.row.latest) {
                self.withdraw_as_error(it.placed.id);
            }
        }
    }

    /// Retracts a statement, unless that is already signed or derived.
    pub(super) fn withdraw_as_error(&mut self, id: StatementId) {
        let is_done = self
            .history
            .withdrawals(id)
            .any(|(_, cause)| cause == WithdrawCause::Error);
        if !is_done && !self.is_retracted(id) {
            self.statements.push(withdrawal(id, WithdrawCause::Error));
        }
    }
}

fn is_on_any(flag: &KnownFlag<'_>, identifiers: &[&IdentifierTags]) -> bool {
    identifiers.iter().any(|it| it.all.contains(&flag.on.tag))
}
