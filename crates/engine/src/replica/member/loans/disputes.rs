//! How a loan's disputes restrict its current flag.

use std::collections::BTreeSet;

use interlock_record::{
    DisputeGround, Flag, Outcome, Reason, Span, Statement, Time, Withdraw, WithdrawCause,
};

use crate::ledger::rows::LoanStatus;
use crate::local::IdentifierTags;
use crate::replica::evidence::known::TagHistory;
use crate::replica::member::loans::derive::Derivation;
use crate::replica::member::loans::merge::time;
use crate::replica::publish::withdrawal;
use crate::replica::step::interface::LoanCaveat;
use crate::timeline::DisputeState;

impl<'a> Derivation<'a> {
    /// The identifier for the current flag: the preferred one, unless moving there would escape a
    /// dispute.
    pub(super) fn identifier_for_flag(&self) -> Option<&'a IdentifierTags> {
        let borrower = &self.loan.borrower;
        borrower
            .iter()
            .find(|it| self.is_disputed(it))
            .or(borrower.first())
    }

    fn is_disputed(&self, identifier: &IdentifierTags) -> bool {
        let mut flags = self
            .flags()
            .into_iter()
            .filter(|it| identifier.all.contains(&it.on.tag));
        flags.any(|it| it.dispute() != DisputeState::Quiet)
    }

    /// Refuses a flag that a closed dispute rules out. Also notes an upheld dispute for the row,
    /// and withdraws the loan's flags that are live in spite of it.
    pub(super) fn check_disputes(&mut self, flag: &Flag) -> Result<(), LoanCaveat> {
        let closed: Vec<_> = self
            .borrower_tags()
            .flat_map(|on| on.disputes_binding(flag).1)
            .collect();
        let upheld = || {
            closed
                .iter()
                .filter(|it| it.outcome == Some(Outcome::Upheld))
        };

        // An upheld dispute bars new flags until the loan is flagged again or a report shows new
        // facts.
        let flags = self.flags();
        let upheld_at = self
            .upheld_at()
            .filter(|at| flags.iter().all(|it| it.flag.observed_at <= *at))
            .filter(|at| self.new_facts_after(*at).is_none());
        self.derived.upheld_at = upheld_at.map(Time::micros);
        if upheld_at.is_some() && self.is_only_upheld_as_repaid() {
            self.derived.upheld_as_repaid_at = self.derived.upheld_at;
        }

        // The dispute may have missed a flag that only this report ties to the borrower.
        if upheld_at.is_some() {
            let missed = flags.iter().filter(|it| it.is_live());
            let ends = missed.map(|it| withdrawal(it.placed.id, WithdrawCause::ExpiredEarly));
            self.derived.statements.extend(ends);
        }

        // Whichever loan was disputed, the engine ignores flags in its scope that were observed earlier.
        let settles = upheld().map(|it| it.at).find(|at| flag.observed_at <= *at);
        if let Some(caveat) = upheld_at
            .map(LoanCaveat::Upheld)
            .or(settles.map(LoanCaveat::UpheldLater))
        {
            return Err(caveat);
        }
        // A dispute that was never answered has ended the flags up to its deadline.
        if closed
            .iter()
            .any(|it| it.outcome.is_none() && flag.observed_at <= it.at)
        {
            return Err(LoanCaveat::FlagEnded);
        }
        Ok(())
    }

    /// When this member last conceded a dispute of the loan.
    pub(super) fn upheld_at(&self) -> Option<Time> {
        self.upheld_times().pop_last()
    }

    /// Every time at which this member conceded a dispute of the loan's flags or activity.
    fn upheld_times(&self) -> BTreeSet<Time> {
        let conceded = self.history.own_statements().filter(|placed| {
            matches!(placed.statement, Statement::Withdraw(Withdraw { statement, cause: WithdrawCause::DisputeUpheld })
                if self.signed.iter().any(|it| it.placed.id == statement))
        });

        // The borrower may have denied the loan by disputing a flag with another reason.
        let disowned = self
            .borrower_tags()
            .flat_map(TagHistory::flags)
            .filter(|it| {
                it.flag.reason != Reason::Overdue
                    && it.flag.id_type.is_document()
                    && it.is_own()
                    && it.is_of_loan(self.number)
                    && it.is_disowned()
            });

        let closed = self
            .signed
            .iter()
            .copied()
            .chain(disowned)
            .flat_map(|it| it.closed_disputes());
        closed
            .filter(|it| it.outcome == Some(Outcome::Upheld) && it.names_case)
            .map(|it| it.at)
            .chain(conceded.map(|placed| placed.position.time))
            .chain(self.upheld_activities().into_iter().map(|it| it.at))
            .chain(self.loan.row.upheld_at.map(time))
            .collect()
    }

    /// When a report declared or showed arrears that are new since a dispute was upheld.
    pub(super) fn new_facts_after(&self, upheld_at: Time) -> Option<Time> {
        let declared = self
            .loan
            .row
            .new_facts_at
            .map(time)
            .filter(|at| *at > upheld_at);
        if !self.is_only_upheld_as_repaid() {
            return declared;
        }
        declared
            .into_iter()
            .chain(self.first_new_arrears(upheld_at))
            .min()
    }

    /// The first report of arrears that began after the answer, once the loan has been reported as current.
    fn first_new_arrears(&self, upheld_at: Time) -> Option<Time> {
        // A lender often books the payment before it answers.
        let disputed_at = self.last_flagged_by(upheld_at).unwrap_or(Time::MIN);
        let states = self.loan.row.states_from(disputed_at.micros());

        let mut began_at = None;
        for dated in states.skip_while(|it| it.state.status() != LoanStatus::Current) {
            let state = &dated.state;
            if state.status() == LoanStatus::Current {
                began_at = None;
                continue;
            }
            // A write-off need not state its days overdue, and then continues any earlier arrears.
            if began_at.is_none() || state.days_overdue > 0 {
                let days = u16::try_from(state.days_overdue).unwrap_or(u16::MAX);
                began_at = Some(time(state.as_of).minus(Span::from_days(days)));
            }
            if began_at > Some(upheld_at) && self.severity(state).is_some() {
                return Some(time(dated.observed_at()));
            }
        }
        None
    }

    /// Whether all disputes that were upheld since the loan was last flagged had the ground REPAID.
    fn is_only_upheld_as_repaid(&self) -> bool {
        let mut times = self.upheld_times();
        let flagged_at = times.last().and_then(|at| self.last_flagged_by(*at));
        times.retain(|at| Some(*at) >= flagged_at);
        times.into_iter().all(|at| self.is_upheld_as_repaid(at))
    }

    /// The latest observation time of the loan's flags, up to `until`.
    fn last_flagged_by(&self, until: Time) -> Option<Time> {
        self.signed
            .iter()
            .map(|it| it.flag.observed_at)
            .filter(|at| *at <= until)
            .max()
    }

    /// Whether the dispute that was upheld at this time had only the ground REPAID.
    fn is_upheld_as_repaid(&self, at: Time) -> bool {
        if let Some(activity) = self.upheld_activities().iter().find(|it| it.at == at) {
            return activity.is_repaid;
        }
        let mut grounds = Vec::new();
        for flag in &self.signed {
            // A withdrawal can concede a dispute before its answer does.
            for dispute in flag
                .disputes()
                .iter()
                .filter(|it| it.since() <= at && at <= it.closes_at())
            {
                grounds.extend(flag.grounds_in(dispute));
            }
        }
        if grounds.is_empty() {
            return self.loan.row.upheld_as_repaid_at == Some(at.micros());
        }
        grounds.iter().all(|it| *it == DisputeGround::Repaid)
    }
}
