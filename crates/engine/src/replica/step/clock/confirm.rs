//! Who confirms the clock after a jump, and what waits until then.

use interlock_record::Time;
use interlock_types::clock::ClockProblem;

use super::jump::JUMP;
use super::{CheckMode, ClockCheck, ClockEvidence, ClockSample, ClockState, ClockStatus};
use crate::ledger::rows::ClockRow;
use crate::ledger::{Draft, MetaKey};

/// Whose clocks could confirm this node's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Witnesses {
    /// Those of other groups, now or once they connect.
    Peers,
    /// None: there is no other group, or the operator forced a start without them.
    Absent,
}

impl ClockCheck {
    /// The last time before an unconfirmed jump. Nothing that expires later may be destroyed.
    pub(crate) fn trusted(&self) -> Option<Time> {
        if self.mode == CheckMode::Off {
            return None;
        }
        let before_first_check = self.clock.is_none().then_some(self.reached);
        self.jump
            .and_then(|jump| Time::from_micros(jump.trusted))
            .or(before_first_check)
    }

    /// The operator vouches for the clock. A majority of the other groups still overrules it.
    pub(crate) const fn confirm(&mut self) {
        self.jump = None;
        self.set = None;
        self.status.correction = 0;
    }

    /// Whether the replica may adopt a clock that was set, without confirmation.
    pub(crate) const fn may_adopt(&self) -> bool {
        self.jump.is_none()
    }

    /// Stores the unconfirmed jump if it has changed, so that a restart does not confirm it.
    pub(crate) fn save(&mut self, now: Time, journal: u64, draft: &mut Draft<'_>) {
        if std::mem::replace(&mut self.saved_jump, self.jump) != self.jump {
            let row = ClockRow {
                at: now.micros(),
                journal,
                jump: self.jump,
            };
            draft.put(MetaKey::Clock.bytes(), &row);
        }
    }

    /// Why signing waits for a confirmation, if it does.
    pub(super) fn awaited_confirmation(&self) -> Option<ClockProblem> {
        let waits = self.mode == CheckMode::On && self.witnesses == Witnesses::Peers;
        if !waits {
            return None;
        }
        self.jump.map(|jump| ClockProblem::Jumped(jump.size()))
    }

    /// The verdict on the clock. Ends a jump that `evidence` confirms, or that has lapsed.
    pub(super) fn review(&mut self, evidence: &ClockEvidence) -> ClockStatus {
        let mut status = evidence.verdict();
        self.witnesses = self.find_witnesses(evidence);
        let tolerance = JUMP.max(evidence.limit).micros();
        let agrees = |sample: &ClockSample| sample.ahead.abs() <= tolerance;
        if !status.state.is_wrong() {
            if evidence.compared.iter().any(agrees) {
                self.jump = None;
            } else if self.witnesses == Witnesses::Absent {
                self.jump = self
                    .jump
                    .and_then(|jump| jump.after_waiting(evidence.clock));
            }
        }
        status.jump = self.jump;
        // Mere downtime must not degrade a node.
        let is_suspect = self.jump.is_some_and(|jump| {
            status.state == ClockState::Uncertain || !jump.is_minor() || jump.exceeds_downtime()
        });
        if is_suspect && !status.state.is_wrong() {
            status.state = ClockState::Jumped;
        }
        status
    }

    fn find_witnesses(&self, evidence: &ClockEvidence) -> Witnesses {
        let is_alone = evidence.other_groups == 0 || self.is_start_forced;
        if is_alone && evidence.compared.is_empty() {
            Witnesses::Absent
        } else {
            Witnesses::Peers
        }
    }
}
