//! Objections to a flag, which bind its identity or, from policy version 3, its case.

use super::Subject;
use crate::evidence::{Dispute, Flag, Outcome, Resolve, Statement};
use crate::instant::Time;

/// From a dispute to the answer that closes it.
pub(super) struct Objection<'a> {
    pub(super) opened: &'a Statement<Dispute>,
    /// When it closes: at the answer, or at the deadline.
    pub(super) closed: Time,
    /// The issuer's answer, if it came in time.
    pub(super) answer: Option<&'a Statement<Resolve>>,
}

impl Objection<'_> {
    pub(super) fn is_open(&self, t: Time) -> bool {
        self.opened.time <= t && t < self.closed
    }

    fn outcome(&self) -> Option<Outcome> {
        self.answer.map(|answer| answer.outcome)
    }

    /// When the flag ends through this objection, or before it begins.
    pub(super) fn ends(&self, flag: &Statement<Flag>) -> Option<Time> {
        let ends = match self.answer {
            // Every flag up to then. A later one counts only with a later observation.
            Some(answer) if answer.outcome == Outcome::Upheld => {
                flag.order < answer.order || flag.observed_at() <= answer.time
            }
            Some(_) => false,
            None => flag.time <= self.closed,
        };
        ends.then_some(self.closed)
    }
}

impl<'a> Subject<'a> {
    /// Whether the issuer of `dispute` may object to what `issuer` said.
    pub(super) fn may_object(&self, dispute: &Statement<Dispute>, issuer: &str) -> bool {
        self.policy(dispute.time).version >= 2
            || !self.same_group(&dispute.issuer, issuer, dispute.time)
    }

    /// Until when an answer to `dispute` is in time.
    pub(super) fn deadline(&self, dispute: &Statement<Dispute>) -> Time {
        dispute.time + self.policy(dispute.time).dispute_deadline
    }

    /// All objections whose scope contains `flag`, one after the other.
    pub(super) fn objections(&self, flag: &Statement<Flag>) -> Vec<Objection<'a>> {
        let names_it = |id: &str| {
            self.flag(id)
                .is_some_and(|named| named.has_identity_of(flag))
        };
        let mut objections: Vec<Objection<'a>> = Vec::new();
        for dispute in &self.evidence.disputes {
            if !names_it(&dispute.flag) || !self.may_object(dispute, &flag.issuer) {
                continue;
            }
            if objections.iter().any(|earlier| {
                self.overlap(earlier.opened, dispute) && !self.may_follow(dispute, earlier)
            }) {
                continue;
            }
            let deadline = self.deadline(dispute);
            let answer = self.evidence.resolves.iter().find(|resolve| {
                self.in_scope(dispute, &resolve.flag)
                    && resolve.issuer == flag.issuer
                    && resolve.order > dispute.order
                    && resolve.time < deadline
            });
            let closed = answer.map_or(deadline, |answer| answer.time);
            objections.push(Objection {
                opened: dispute,
                closed,
                answer,
            });
        }
        objections.retain(|objection| self.in_scope(objection.opened, &flag.id));
        objections
    }

    fn in_scope(&self, dispute: &Statement<Dispute>, id: &str) -> bool {
        self.flag(&dispute.flag)
            .zip(self.flag(id))
            .is_some_and(|(named, flag)| {
                named.has_identity_of(flag)
                    && (self.policy(dispute.time).version < 3 || named.case == flag.case)
            })
    }

    fn overlap(&self, one: &Statement<Dispute>, other: &Statement<Dispute>) -> bool {
        self.in_scope(one, &other.flag) || self.in_scope(other, &one.flag)
    }

    /// Whether `last` is closed when `dispute` comes, and no rejection makes it rest.
    fn may_follow(&self, dispute: &Statement<Dispute>, last: &Objection<'_>) -> bool {
        let is_closed = match last.answer {
            Some(answer) => answer.order < dispute.order,
            None => last.closed <= dispute.time,
        };
        let rests = last.outcome() == Some(Outcome::Rejected)
            && dispute.time < last.closed + self.policy(last.closed).dispute_rest;
        is_closed && !rests
    }

    pub(super) fn is_disputed(&self, flag: &Statement<Flag>, t: Time) -> bool {
        self.objections(flag)
            .iter()
            .any(|objection| objection.is_open(t))
    }
}
