//! Derives the statements that bring a loan's flags and activity in line with its row.
//!
//! The row is compared with the signed evidence, not with earlier rows. So existing flags are adopted,
//! and reporting again after a restore writes nothing twice.

use interlock_record::{
    Activity, ActivityKind, Cure, CureKind, Flag, IdType, Measure, Outcome, Reason, Severity, Span,
    Statement, StatementId, Time, WithdrawCause,
};

use crate::evidence;
use crate::ledger::rows::{LoanState, LoanStatus, measure};
use crate::local::IdentifierTags;
use crate::replica::erasure::activity_kept;
use crate::replica::interface::LoanCaveat;
use crate::replica::loans::merge::{MergedLoan, time};
use crate::replica::publish::{
    FanOut, History, KnownFlag, TagHistory, activities_of_case, is_signed_case, withdrawal,
};
use crate::timeline::{DisputeState, Standing, dispute_of};

/// A flag observed this shortly before its record was raised without `observed_at`.
const UNDATED_WITHIN: Span = Span::from_secs(1);

/// What a loan's row calls for.
#[derive(Default)]
pub(super) struct Derived {
    pub statements: Vec<Statement>,
    /// The links between tags that the statements need.
    pub links: FanOut,
    pub caveat: Option<LoanCaveat>,
    /// Whether a flag for this state was written before.
    pub was_flagged: bool,
    /// See [`LoanRow::upheld_at`](crate::ledger::rows::LoanRow::upheld_at).
    pub upheld_at: Option<i64>,
}

/// `history` must cover the borrower's tags and the retracted ones.
pub(super) fn derive(number: &str, loan: &MergedLoan, history: &History<'_>) -> Derived {
    let derived = Derived { upheld_at: loan.row.upheld_at, ..Derived::default() };
    let mut this = Derivation { number, loan, history, derived };
    this.retract();
    if let Some(state) = loan.row.payment() {
        this.derived.caveat = this.follow(state).err();
    }
    if loan.row.latest.status() == LoanStatus::Sold {
        // A sale calls for no flag, so it succeeds even if the earlier one no longer counts.
        this.derived.caveat.take_if(|it| {
            matches!(it, LoanCaveat::FlagEnded | LoanCaveat::TooOld | LoanCaveat::Upheld(_))
        });
    }
    this.follow_activity();
    this.derived
}

/// How a statement is named in [`LoanRow::derived`](crate::ledger::rows::LoanRow::derived).
pub(super) fn id_prefix(id: StatementId) -> u64 {
    u64::from_be_bytes(*id.0.first_chunk().expect("an id has 32 bytes"))
}

/// This member's GRANTED activities with a loan number on one tag.
pub(super) fn grants<'a>(
    history: &History<'_>,
    on: &'a TagHistory<'_>,
    number: &str,
) -> Vec<(StatementId, &'a evidence::Activity)> {
    let own = activities_of_case(&on.known, history.reader.member, (on.tag, number));
    let all = on.known.ids.activities.iter().copied().zip(&on.known.evidence.activities);
    all.filter(|(id, it)| it.kind == ActivityKind::Granted && own.iter().any(|own| own.id == *id))
        .collect()
}

/// Whether a dispute has ended an activity.
pub(super) fn is_disproved(history: &History<'_>, activity: &evidence::Activity) -> bool {
    dispute_of(history.reader.charters.policies(), activity).is_some_and(|it| match it.answer {
        Some((_, outcome)) => outcome != Outcome::Rejected,
        None => it.deadline <= history.reader.now,
    })
}

struct Derivation<'a> {
    number: &'a str,
    loan: &'a MergedLoan,
    history: &'a History<'a>,
    derived: Derived,
}

impl<'a> Derivation<'a> {
    /// Withdraws what was reported in error, or about the wrong person.
    fn retract(&mut self) {
        let (history, loan, case) = (self.history, self.loan, Some(self.number));
        for on in history.tags.iter().filter(|on| loan.retracted.contains(&on.tag)) {
            let member = history.reader.member;
            for placed in on.known.statements.iter().filter(|it| it.position.member == member) {
                if let Statement::Flag(Flag { case_ref, .. })
                | Statement::Cure(Cure { case_ref, .. }) = &placed.statement
                    && is_signed_case(case_ref.as_deref(), (member, on.tag), case)
                {
                    self.withdraw_as_error(placed.id);
                }
            }
            for (id, _) in grants(history, on, self.number) {
                self.withdraw_as_error(id);
            }
        }
        // An error report that arrives late still voids what preceded it.
        let voided_at = loan.row.voided_at.filter(|_| loan.row.voided_at != loan.stored.voided_at);
        for it in self.flags().iter().filter(|it| Some(it.flag.observed_at.micros()) < voided_at) {
            self.withdraw_as_error(it.placed.id);
        }
    }

    fn follow(&mut self, state: &LoanState) -> Result<(), LoanCaveat> {
        match state.status() {
            LoanStatus::Current | LoanStatus::Settled => self.cure(state),
            LoanStatus::WrittenOff => self.flag(state, Severity::Critical),
            LoanStatus::Overdue => {
                match self.history.reader.policy().overdue_severity(state.days_overdue) {
                    Some(severity) => self.flag(state, severity),
                    None => self.cure(state).and(Err(LoanCaveat::NoWeight)),
                }
            }
            LoanStatus::Sold | LoanStatus::ReportedInError => Ok(()),
        }
    }

    fn cure(&mut self, state: &LoanState) -> Result<(), LoanCaveat> {
        self.withdraw_corrected(state);
        let open: Vec<_> = self.flags().into_iter().filter(|it| self.is_open(it)).collect();
        let as_of = time(state.as_of);
        // An undated flag shows when it was sent, not when the loan was last seen unpaid.
        let yields = |it: &KnownFlag<'_>| {
            it.placed.position.time.since(it.flag.observed_at) < UNDATED_WITHIN
                && (state.status() == LoanStatus::Settled
                    || it.flag.observed_at < as_of.plus(Span::from_days(1)))
        };
        if let Some(later) = open.iter().find(|it| self.is_later(it, as_of) && !yields(it)) {
            return Err(LoanCaveat::FlaggedLater(later.flag.observed_at));
        }
        let mut result = Ok(());
        for it in open {
            let case_ref = Some(self.number.to_owned());
            let cure = Cure { subject: it.on.tag, kind: CureKind::Repaid, case_ref };
            if !it.is_covered_by(&cure) {
                result = Err(LoanCaveat::NoCureRule);
            }
            if !self.derived.statements.contains(&Statement::Cure(cure.clone())) {
                self.derived.statements.push(Statement::Cure(cure));
            }
        }
        result
    }

    fn flag(&mut self, state: &LoanState, severity: Severity) -> Result<(), LoanCaveat> {
        let Some((identifier, id_type)) = self.identifier_for_flag() else { return Ok(()) };
        let mut flag = Flag {
            subject: identifier.current,
            id_type,
            reason: Reason::Overdue,
            severity,
            confidence: 100,
            applied_measure: measure(state.applied_measure),
            // The caller's clock may be slightly ahead, and a flag from the future would be inert.
            observed_at: time(state.as_of).min(self.history.reader.now),
            expires_at: None,
            evidence_digest: None,
            rule_version: state.rule_version.clone(),
            case_ref: Some(self.number.to_owned()),
            derived_from: Vec::new(),
        };
        flag.subject = self.history.tag_for_flag(identifier, &flag);
        let facts = |it: &Flag| (it.severity, it.applied_measure);
        let same = self.flags().pop();
        let same = same.filter(|it| self.is_as_of(it, state) && facts(it.flag) == facts(&flag));
        self.derived.was_flagged = same.is_some();
        if let Some(same) = same.filter(|it| self.is_open(it) && it.flag.id_type == id_type) {
            if same.account().standing == Standing::Held {
                return Err(LoanCaveat::Held(same.placed.position.sequence));
            }
        } else {
            self.withdraw_corrected(state);
            self.check_disputes(&flag)?;
            self.check_age(&flag)?;
            if same.is_some_and(|it| !self.is_open(&it)) && !self.loan.is_correction {
                return Err(LoanCaveat::FlagEnded);
            }
            self.replace_on_other_tags(&flag);
            self.derived.statements.push(Statement::Flag(flag.clone()));
        }
        let policy = self.history.reader.policy();
        match (policy.supported(flag.reason, id_type, flag.applied_measure), flag.applied_measure) {
            (Measure::None, Measure::None) if policy.skin_in_game => {
                Err(LoanCaveat::NoAppliedMeasure)
            }
            (Measure::None, _) => Err(LoanCaveat::NoWeight),
            _ => Ok(()),
        }
    }

    /// The preferred identifier, unless the case is already on another document or is disputed elsewhere.
    fn identifier_for_flag(&self) -> Option<(&'a IdentifierTags, IdType)> {
        let flags = self.flags();
        let holds_case = |identifier: &&IdentifierTags| {
            flags.iter().rfind(|it| identifier.all.contains(&it.on.tag)).is_some_and(|it| {
                (it.flag.id_type.is_document() && it.is_live())
                    || it.dispute() != DisputeState::Quiet
            })
        };
        let borrower = &self.loan.borrower;
        let identifier = borrower.iter().find(holds_case).or(borrower.first())?;
        Some((identifier, identifier.id_type?))
    }

    fn check_disputes(&mut self, flag: &Flag) -> Result<(), LoanCaveat> {
        let closed: Vec<_> =
            self.borrower_tags().flat_map(|on| on.disputes_binding(flag).1).collect();
        let upheld = || closed.iter().filter(|it| it.outcome == Some(Outcome::Upheld));
        let flags = self.flags();
        let withdrawals = flags.iter().flat_map(|it| self.history.withdrawals(it.placed.id));
        let conceded = withdrawals.filter(|(_, cause)| *cause == WithdrawCause::DisputeUpheld);
        let upheld_at = upheld()
            .filter(|it| it.names_case)
            .map(|it| it.at)
            .chain(conceded.map(|(placed, _)| placed.position.time))
            .chain(self.loan.row.upheld_at.map(time))
            .max()
            .filter(|at| flags.iter().all(|it| it.flag.observed_at <= *at))
            .filter(|at| self.loan.row.new_facts_at <= Some(at.micros()));
        self.derived.upheld_at = upheld_at.map(Time::micros);
        // Whichever loan was disputed, the engine ignores flags in its scope that were observed earlier.
        let settles = upheld().map(|it| it.at).find(|at| flag.observed_at <= *at);
        if let Some(at) = upheld_at.or(settles) {
            return Err(LoanCaveat::Upheld(at));
        }
        if closed.iter().any(|it| it.outcome.is_none() && flag.observed_at <= it.at) {
            return Err(LoanCaveat::FlagEnded);
        }
        Ok(())
    }

    /// Refuses a flag that is too old, or older than what other calls said about the loan.
    fn check_age(&self, flag: &Flag) -> Result<(), LoanCaveat> {
        let (reader, as_of) = (self.history.reader, flag.observed_at);
        // Past the retention, the row that superseded this report may have expired.
        if reader.policy().outlived(flag.reason, as_of, reader.now)
            || as_of.plus(reader.charters.limits_at(reader.now).retention) <= reader.now
        {
            return Err(LoanCaveat::TooOld);
        }
        let flags = self.flags();
        if let Some(later) = flags.iter().find(|it| self.is_later(it, as_of) && it.is_live()) {
            return Err(LoanCaveat::FlaggedLater(later.flag.observed_at));
        }
        let repaid = self.history.repayment(flag.reason, Some(self.number)).filter(|it| {
            it.position.time >= as_of
                && flags.last().is_none_or(|last| last.placed.position < it.position)
                && self.overrules_report(it.id)
                && self.loan.row.new_facts_at < Some(as_of.micros())
        });
        repaid.map_or(Ok(()), |it| Err(LoanCaveat::RepaidLater(it.position.time)))
    }

    fn replace_on_other_tags(&mut self, flag: &Flag) {
        let (same_type, others): (Vec<_>, Vec<_>) =
            self.flags().into_iter().partition(|it| it.flag.id_type == flag.id_type);
        let Derived { statements, links, .. } = &mut self.derived;
        let moved = others.iter().filter(|it| it.is_live());
        statements.extend(moved.map(|it| withdrawal(it.placed.id, WithdrawCause::ExpiredEarly)));
        if let Some(on) = self.history.tag(flag.subject) {
            links.replace(flag, on, &same_type);
            statements.append(&mut links.statements);
        }
    }

    /// A corrected report was wrong, so its flag is a mistake and not history.
    fn withdraw_corrected(&mut self, state: &LoanState) {
        for it in self.flags() {
            if self.loan.is_correction && self.is_as_of(&it, state) {
                self.withdraw_as_error(it.placed.id);
            }
        }
    }

    fn follow_activity(&mut self) {
        let (history, row) = (self.history, &self.loan.row);
        let mut known: Vec<_> =
            self.borrower_tags().flat_map(|on| grants(history, on, self.number)).collect();
        let is_disproved = known.iter().any(|(_, it)| is_disproved(history, it));
        let requested = row.grant.map(|grant| time(grant.granted_at));
        let previous = self.loan.stored.grant.map(|grant| time(grant.granted_at));
        for (id, it) in &known {
            let is_misdated = previous != requested && requested != Some(it.observed_at);
            if is_misdated && self.is_derived(*id) {
                self.withdraw_as_error(*id);
            }
        }
        known.retain(|(id, _)| !self.is_retracted(*id));
        known.sort_by_key(|(_, it)| it.position);
        let mut running = known.iter().filter(|(_, it)| it.withdrawn_at.is_none());
        let cause = match row.latest.status() {
            LoanStatus::Settled => WithdrawCause::Repaid,
            LoanStatus::Sold => WithdrawCause::Other,
            _ if is_disproved || running.next().is_some() => return,
            _ => return self.record_activity(requested, known.last().copied()),
        };
        self.derived.statements.extend(running.map(|(id, _)| withdrawal(*id, cause)));
    }

    /// Records a running loan if a report asked for it, or if an earlier report had ended it.
    fn record_activity(
        &mut self,
        mut granted_at: Option<Time>,
        ended: Option<(StatementId, &evidence::Activity)>,
    ) {
        if let Some((id, activity)) = ended
            && let Some((end, cause)) = self.history.withdrawals(id).last()
        {
            let is_later = end.position.time >= time(self.loan.row.latest.as_of);
            if cause == WithdrawCause::DisputeUpheld || (is_later && self.overrules_report(end.id))
            {
                return;
            }
            if cause != WithdrawCause::Error && self.is_derived(end.id) {
                granted_at = granted_at.or(Some(activity.observed_at));
            }
        }
        let kind = ActivityKind::Granted;
        if let Some(observed_at) = granted_at.min(Some(self.history.reader.now))
            && observed_at.plus(activity_kept(kind)) > self.history.reader.now
            && let Some(identifier) = self.loan.borrower.first()
            && let Some(id_type) = identifier.id_type
        {
            let subject = self.history.tag_for_activity(identifier, kind);
            let case_ref = Some(self.number.to_owned());
            let activity =
                Activity { subject, id_type, kind, observed_at, case_ref, journey: None };
            self.derived.statements.push(Statement::Activity(activity));
        }
    }

    fn borrower_tags(&self) -> impl Iterator<Item = &'a TagHistory<'a>> + use<'a> {
        let history = self.history;
        self.loan.tags().filter_map(move |tag| history.tag(tag))
    }

    /// The loan's first-hand OVERDUE flags, except those that are being withdrawn as mistakes.
    fn flags(&self) -> Vec<KnownFlag<'a>> {
        self.history.own_flags(|it| {
            it.flag.reason == Reason::Overdue
                && it.flag.derived_from.is_empty()
                && it.has_case(Some(self.number))
                && self.loan.tags().any(|tag| tag == it.on.tag)
                && !self.is_retracted(it.placed.id)
        })
    }

    /// Whether a flag is live and no REPAID cure of this member has lowered it.
    fn is_open(&self, it: &KnownFlag<'_>) -> bool {
        let repaid = |cure: &evidence::Cure| {
            (cure.kind, cure.position.member) == (CureKind::Repaid, self.history.reader.member)
                && cure.position > it.placed.position
                && cure.withdrawn_at.is_none()
                && (cure.case.is_none() || cure.case == it.flag.case_ref)
        };
        it.is_live() && !(it.is_cured() && it.on.known.evidence.cures.iter().any(repaid))
    }

    /// Whether a flag has the observation time that this state gives, or gave when it was stored.
    fn is_as_of(&self, it: &KnownFlag<'_>, state: &LoanState) -> bool {
        let (observed_at, stored) = (it.flag.observed_at.micros(), &self.loan.stored);
        observed_at == state.as_of
            || (stored.latest.as_of == state.as_of
                && observed_at == state.as_of.min(stored.reported_at))
    }

    fn is_later(&self, it: &KnownFlag<'_>, as_of: Time) -> bool {
        it.flag.observed_at > as_of && self.overrules_report(it.placed.id)
    }

    /// Whether a statement prevails over a report that is older than it.
    fn overrules_report(&self, id: StatementId) -> bool {
        !self.loan.is_correction && !self.is_derived(id) && !self.is_retracted(id)
    }

    fn is_derived(&self, id: StatementId) -> bool {
        self.loan.row.derived.contains(&id_prefix(id))
    }

    fn is_retracted(&self, id: StatementId) -> bool {
        self.derived.statements.contains(&withdrawal(id, WithdrawCause::Error))
    }

    fn withdraw_as_error(&mut self, id: StatementId) {
        let is_done = self.history.withdrawals(id).any(|(_, cause)| cause == WithdrawCause::Error);
        if !is_done && !self.is_retracted(id) {
            self.derived.statements.push(withdrawal(id, WithdrawCause::Error));
        }
    }
}
