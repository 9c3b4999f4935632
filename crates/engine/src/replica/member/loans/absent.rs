//! Derives the flags of a loan that has ended because its list lacks it. Nobody has said that it was repaid, so
//! its flags end without a cure, and stay as history.
//!
//! A loan with a CRITICAL flag may have been charged off or sold. That flag continues, but supports no more than
//! [`MAX_MEASURE`].

use interlock_record::{Flag, Measure, Severity, Statement, WithdrawCause};

use super::derive::{CurrentState, Derivation};
use super::easing::FlagTrend;
use super::merge::time;
use crate::ledger::rows::Absence;
use crate::replica::evidence::known::KnownFlag;
use crate::replica::publish::withdrawal;
use crate::replica::step::interface::LoanCaveat;

const MAX_MEASURE: Measure = Measure::ReduceLimit;

impl<'a> Derivation<'a> {
    /// Ends or eases the loan's open flags.
    pub(super) fn follow_absence(&mut self, absence: Absence) -> CurrentState {
        let row = &self.loan.row;
        let is_reported = self.loan.changes.reported.contains(&row.latest.as_of);
        if is_reported && row.latest.is_caught_up() {
            let current = self.follow_state(&row.latest);
            let not_counted = row.grant.map(|_| LoanCaveat::NotCounted);
            return CurrentState {
                caveat: current.caveat.or(not_counted),
                ..current
            };
        }

        let mut current = CurrentState {
            trend: FlagTrend::Easing,
            caveat: is_reported.then_some(LoanCaveat::FlagEnded),
            ..CurrentState::default()
        };
        for known in self.flags_to_end(absence) {
            let id = known.placed.id;
            let is_open = self.is_open(&known);
            let is_critical = known.flag.severity == Severity::Critical && !known.is_cured();
            if is_open && is_critical && self.is_mild(known.flag) {
                continue;
            }

            let eased = Flag {
                applied_measure: known.flag.applied_measure.min(MAX_MEASURE),
                case_ref: Some(self.number.to_owned()),
                ..known.flag.clone()
            };
            // Without `skin_in_game`, the applied measure limits nothing.
            if is_critical && self.is_mild(&eased) {
                self.statements.push(Statement::Flag(eased));
                current.outdated.extend(is_open.then_some(id));
            } else if is_open {
                self.statements
                    .push(withdrawal(id, WithdrawCause::ExpiredEarly));
            }
        }
        current
    }

    /// The open flags that precede the absence. If the quota had no room for their milder copies, they are
    /// already withdrawn, and the copies wait.
    fn flags_to_end(&self, absence: Absence) -> Vec<KnownFlag<'a>> {
        let row = &self.loan.row;
        let mut flags = self.flags();
        flags.retain(|it| !self.is_later(it, time(absence.since)));

        let copies_wait = row.has_waiting_flag()
            && self.severity(&row.latest) == Some(Severity::Critical)
            && !flags.iter().any(|it| self.is_open(it));
        let last = flags.last().map(|it| it.placed.position.time);
        flags.retain(|it| {
            let is_last = Some(it.placed.position.time) == last;
            self.is_open(it) || (copies_wait && is_last && it.is_valid())
        });
        flags
    }

    fn is_mild(&self, flag: &Flag) -> bool {
        let policy = self.history.reader.policy();
        policy.supported(flag.reason, flag.id_type, flag.applied_measure) <= MAX_MEASURE
    }
}
