//! The disputes of a subject's flags: which flags each covers, when it is open, and how it closed.

use std::collections::BTreeMap;

use interlock_record::{Outcome, Position, Time};

use super::EvaluationContext;
use super::fate::{Identity, identity};
use crate::evidence::{Dispute, Evidence, Flag, Resolve};
use crate::policy::Schedule;

/// Which flags of an identity a dispute covers, later ones included.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DisputeScope<'a> {
    /// All of them: it was opened before policy version 3.
    Identity,
    /// Those of one case; having none is a case too.
    Case(Option<&'a str>),
}

/// A dispute of flags, from the statement that opened it to its answer or deadline.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FlagDispute<'a> {
    /// The statement that opened it.
    pub opened_by: &'a Dispute,
    /// The statements that named a flag in its scope while it was open. They change nothing.
    pub repeated_by: Vec<&'a Dispute>,
    /// Which flags it covers.
    pub scope: DisputeScope<'a>,
    /// When the flags lapse unless it is answered before.
    pub deadline: Time,
    /// The issuer's answer, if it came in time.
    pub answer: Option<&'a Resolve>,
    /// After a rejection: until when further disputes are inert, exclusive.
    pub rests_until: Option<Time>,
}

/// All disputes of a subject's flags.
#[derive(Debug)]
pub struct Disputes<'a> {
    /// Each list is in the order of opening.
    by_identity: BTreeMap<Identity, Vec<FlagDispute<'a>>>,
}

/// Whether a flag is under dispute.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DisputeState {
    /// No dispute is open or resting.
    Quiet,
    /// One is open.
    Open {
        /// Since when.
        since: Time,
        /// When the flags lapse unless it is answered before.
        deadline: Time,
    },
    /// One was rejected, and others rest.
    Resting {
        /// Until when, exclusive.
        until: Time,
    },
}

/// A closed dispute, as it concerns one flag in its scope.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClosedDispute {
    /// When it was answered or lapsed.
    pub at: Time,
    /// The answer; `None` if it lapsed.
    pub outcome: Option<Outcome>,
}

/// The state at `at` of the dispute whose scope contains `flag`, an index into [`Evidence::flags`].
pub fn dispute_state(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    flag: usize,
    at: Time,
) -> DisputeState {
    let disputes = Disputes::new(setting.policies, evidence);
    state_of(disputes.covering(&evidence.flags[flag]), at)
}

/// The disputes that had closed by `at` and whose scope contains `flag`, oldest first.
pub fn closed_disputes(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    flag: usize,
    at: Time,
) -> Vec<ClosedDispute> {
    let flag = &evidence.flags[flag];
    Disputes::new(setting.policies, evidence)
        .covering(flag)
        .filter(|dispute| dispute.closes_at() <= at)
        .map(|dispute| ClosedDispute {
            at: dispute.closes_at(),
            outcome: dispute.outcome(),
        })
        .collect()
}

impl<'a> DisputeScope<'a> {
    /// The scope of a dispute that names `flag` at `at`.
    fn of(policies: &Schedule, flag: &'a Flag, at: Time) -> Self {
        if policies.at(at).has_case_disputes() {
            Self::Case(flag.case.as_deref())
        } else {
            Self::Identity
        }
    }

    fn overlaps(self, other: DisputeScope<'_>) -> bool {
        self == Self::Identity || other == DisputeScope::Identity || self == other
    }

    fn contains(self, flag: &Flag) -> bool {
        self.overlaps(DisputeScope::Case(flag.case.as_deref()))
    }
}

impl<'a> FlagDispute<'a> {
    /// When it opened.
    pub const fn since(&self) -> Time {
        self.opened_by.position.time
    }

    /// The time of its answer, or else its deadline.
    pub fn closes_at(&self) -> Time {
        self.answer
            .map_or(self.deadline, |answer| answer.position.time)
    }

    /// The answer; `None` if it lapses.
    pub fn outcome(&self) -> Option<Outcome> {
        self.answer.map(|answer| answer.outcome)
    }

    /// Whether it is open at `at`.
    pub fn is_open(&self, at: Time) -> bool {
        self.since() <= at && at < self.closes_at()
    }

    /// Its `Dispute` statements, in order.
    pub fn statements(&self) -> impl Iterator<Item = &'a Dispute> {
        std::iter::once(self.opened_by).chain(self.repeated_by.iter().copied())
    }

    /// The latest flag at `at` of the case that was disputed, as an index into [`Evidence::flags`].
    pub fn latest_flag(&self, evidence: &Evidence, at: Time) -> usize {
        let named = &evidence.flags[self.opened_by.flag];
        let latest = evidence.flags.iter().rposition(|flag| {
            identity(flag) == identity(named) && flag.case == named.case && flag.position.time <= at
        });
        latest.unwrap_or(self.opened_by.flag)
    }

    /// When it ends a flag in its scope, by being upheld or by lapsing.
    pub fn ends(&self, flag: &Flag) -> Option<Time> {
        let ends = match self.answer {
            Some(answer) => answer.outcome == Outcome::Upheld && answer.position > flag.position,
            None => self.deadline >= flag.position.time,
        };
        ends.then(|| self.closes_at())
    }

    /// Whether a flag in its scope came after it was upheld, but was observed before.
    pub(super) fn settles(&self, flag: &Flag) -> bool {
        self.answer.is_some_and(
            |Resolve {
                 position, outcome, ..
             }| {
                *outcome == Outcome::Upheld
                    && *position < flag.position
                    && flag.observed_at <= position.time
            },
        )
    }
}

enum Step<'a> {
    Dispute(&'a Dispute),
    Resolve(&'a Resolve),
}

impl<'a> Disputes<'a> {
    /// Replays the `Dispute` and `Resolve` statements of the evidence.
    pub fn new(policies: &Schedule, evidence: &'a Evidence) -> Self {
        let disputes = evidence
            .disputes
            .iter()
            .map(|it| (it.position, Step::Dispute(it)));
        let resolves = evidence
            .resolves
            .iter()
            .map(|it| (it.position, Step::Resolve(it)));
        let mut steps: Vec<(Position, Step<'a>)> = disputes.chain(resolves).collect();
        steps.sort_unstable_by_key(|(position, _)| *position);
        let mut this = Self {
            by_identity: BTreeMap::new(),
        };
        for (_, step) in steps {
            match step {
                Step::Dispute(it) => this.open(policies, it, &evidence.flags[it.flag]),
                Step::Resolve(it) => this.close(policies, it, &evidence.flags[it.flag]),
            }
        }
        this
    }

    /// Every dispute, ordered by issuer, reason and time.
    pub fn all(&self) -> impl Iterator<Item = &FlagDispute<'a>> {
        self.by_identity.values().flatten()
    }

    /// The disputes whose scope contains `flag`, oldest first. At most one is open at a time.
    pub fn covering(&self, flag: &Flag) -> impl Iterator<Item = &FlagDispute<'a>> {
        self.of_identity(flag)
            .iter()
            .filter(|dispute| dispute.scope.contains(flag))
    }

    /// The dispute that is open at `at` and whose scope contains `flag`.
    pub fn open_for(&self, flag: &Flag, at: Time) -> Option<&FlagDispute<'a>> {
        self.of_identity(flag)
            .iter()
            .rfind(|it| it.is_open(at) && it.scope.contains(flag))
    }

    /// What keeps a new dispute of `flag` from opening at `at`. After a return to an older policy
    /// version, that can be the dispute of another case.
    pub fn blocking(&self, policies: &Schedule, flag: &Flag, at: Time) -> DisputeState {
        let scope = DisputeScope::of(policies, flag, at);
        state_of(
            self.of_identity(flag)
                .iter()
                .rev()
                .filter(|it| it.scope.overlaps(scope)),
            at,
        )
    }

    fn of_identity(&self, flag: &Flag) -> &[FlagDispute<'a>] {
        self.by_identity
            .get(&identity(flag))
            .map_or(&[], Vec::as_slice)
    }

    fn open_for_mut(&mut self, flag: &Flag, at: Time) -> Option<&mut FlagDispute<'a>> {
        let disputes = self.by_identity.get_mut(&identity(flag))?;
        disputes
            .iter_mut()
            .rfind(|it| it.is_open(at) && it.scope.contains(flag))
    }

    fn open(&mut self, policies: &Schedule, dispute: &'a Dispute, flag: &'a Flag) {
        let at = dispute.position.time;
        let policy = policies.at(at);
        if !policy.may_dispute(dispute.position.member, flag.position.member) {
            return;
        }
        if let Some(open) = self.open_for_mut(flag, at) {
            open.repeated_by.push(dispute);
        } else if self.blocking(policies, flag, at) == DisputeState::Quiet {
            self.by_identity
                .entry(identity(flag))
                .or_default()
                .push(FlagDispute {
                    opened_by: dispute,
                    repeated_by: Vec::new(),
                    scope: DisputeScope::of(policies, flag, at),
                    deadline: at.plus(policy.dispute_deadline),
                    answer: None,
                    rests_until: None,
                });
        }
    }

    fn close(&mut self, policies: &Schedule, answer: &'a Resolve, flag: &Flag) {
        let at = answer.position.time;
        if let Some(open) = self.open_for_mut(flag, at) {
            open.answer = Some(answer);
            open.rests_until = (answer.outcome == Outcome::Rejected)
                .then(|| at.plus(policies.at(at).dispute_rest));
        }
    }
}

/// The state of the first of `disputes` that is open or resting at `at`.
fn state_of<'b, 'a: 'b>(
    mut disputes: impl Iterator<Item = &'b FlagDispute<'a>>,
    at: Time,
) -> DisputeState {
    let state = disputes.find_map(|dispute| {
        if dispute.is_open(at) {
            return Some(DisputeState::Open {
                since: dispute.since(),
                deadline: dispute.deadline,
            });
        }
        let until = dispute
            .rests_until
            .filter(|until| dispute.closes_at() <= at && at < *until)?;
        Some(DisputeState::Resting { until })
    });
    state.unwrap_or(DisputeState::Quiet)
}
