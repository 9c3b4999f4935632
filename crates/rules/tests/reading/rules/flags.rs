//! When a flag is live, how many points it has, and which measures it supports.

use super::Subject;
use crate::evidence::{Cure, Flag, Outcome, Statement};
use crate::instant::Time;
use crate::policy::Measure;

impl<'a> Subject<'a> {
    pub(super) fn is_live(&self, flag: &Statement<Flag>, t: Time) -> bool {
        let reason = self.policy(t).reason.get(&flag.reason);
        flag.time <= t
            && flag.expires_at.is_none_or(|expires_at| t < expires_at)
            && reason.is_none_or(|reason| t < flag.observed_at() + reason.max_life)
            && !self.taken_back(flag).iter().any(|end| *end <= t)
            && !self.flags().any(|later| self.replaces(later, flag, t))
    }

    /// The times of all that ends a flag because it was wrong, or may have been.
    pub(super) fn taken_back(&self, flag: &Statement<Flag>) -> Vec<Time> {
        let withdrawals =
            self.evidence.withdrawals.iter().filter(|withdrawal| {
                withdrawal.target == flag.id && withdrawal.issuer == flag.issuer
            });
        let recalls = self.evidence.recalls.iter().filter(|recall| {
            recall.issuer == flag.issuer
                && flag.order < recall.order
                && recall.from.is_none_or(|from| from <= flag.time)
                && recall.to.is_none_or(|to| flag.time < to)
                && recall
                    .reason
                    .as_ref()
                    .is_none_or(|reason| *reason == flag.reason)
                && (recall.rule_version.is_none() || recall.rule_version == flag.rule_version)
        });
        let withdrawals = withdrawals.map(|withdrawal| withdrawal.time);
        let recalls = recalls.map(|recall| recall.time);
        let objections = self.objections(flag);
        let objections = objections
            .iter()
            .filter_map(|objection| objection.ends(flag));
        withdrawals.chain(recalls).chain(objections).collect()
    }

    /// Whether `later` has taken the place of `flag` by `t`.
    fn replaces(&self, later: &Statement<Flag>, flag: &Statement<Flag>, t: Time) -> bool {
        let other_case = self.policy(later.time).version >= 2 && later.case != flag.case;
        if !later.has_identity_of(flag) || later.order <= flag.order || other_case {
            return false;
        }
        if later.is_echo() || !self.counts(later) {
            return false;
        }
        if !later.held {
            return later.time <= t;
        }
        // A held flag does so when it is released, if it is live then.
        let released = self.released(later);
        released.is_some_and(|released| released <= t && self.is_live(later, released))
    }

    /// A flag that came after an UPHELD counts only with a later observation.
    fn counts(&self, flag: &Statement<Flag>) -> bool {
        !self
            .objections(flag)
            .iter()
            .filter_map(|objection| objection.answer)
            .any(|answer| {
                answer.outcome == Outcome::Upheld
                    && answer.order < flag.order
                    && flag.observed_at() <= answer.time
            })
    }

    /// When the hold of a flag ends: with the first release from outside the issuer's group.
    fn released(&self, flag: &Statement<Flag>) -> Option<Time> {
        let release = self.evidence.releases.iter().find(|release| {
            release.flag == flag.id && !self.same_group(&release.issuer, &flag.issuer, release.time)
        });
        release.map(|release| release.time.max(flag.time))
    }

    fn is_held(&self, flag: &Statement<Flag>, t: Time) -> bool {
        flag.held && self.released(flag).is_none_or(|released| t < released)
    }

    pub(super) fn points(&self, flag: &Statement<Flag>, t: Time) -> u64 {
        self.points_if_cured(flag, t, self.cured(flag, t))
    }

    /// The points of a flag that keeps this percentage of them after cures.
    pub(super) fn points_if_cured(&self, flag: &Statement<Flag>, t: Time, cured: u64) -> u64 {
        let policy = self.policy(t);
        let Some(reason) = policy.reason.get(&flag.reason) else {
            return 0;
        };
        if !self.is_live(flag, t) || self.is_held(flag, t) || flag.is_echo() {
            return 0;
        }
        let decay = reason.decay(t - flag.observed_at());
        let base = reason.points[&flag.severity];
        base * flag.confidence * policy.trust(&flag.issuer) * decay * cured / 100_u64.pow(4)
    }

    /// The percentage that cures leave: the smallest of those in force.
    pub(super) fn cured(&self, flag: &Statement<Flag>, t: Time) -> u64 {
        let cures = self.cures(t).into_iter();
        cures
            .filter_map(|cure| self.percent_left(flag, cure, t))
            .min()
            .unwrap_or(100)
    }

    /// The cures in force.
    pub(super) fn cures(&self, t: Time) -> Vec<&'a Statement<Cure>> {
        let is_withdrawn = |cure: &Statement<Cure>| {
            self.evidence.withdrawals.iter().any(|withdrawal| {
                withdrawal.target == cure.id
                    && withdrawal.issuer == cure.issuer
                    && withdrawal.time <= t
            })
        };
        let cures = self
            .evidence
            .cures
            .iter()
            .filter(|cure| cure.subject == self.name);
        cures
            .filter(|cure| cure.time <= t && !is_withdrawn(cure))
            .collect()
    }

    /// The percentage that a flag keeps after this cure, if the cure touches it.
    pub(super) fn percent_left(
        &self,
        flag: &Statement<Flag>,
        cure: &Statement<Cure>,
        t: Time,
    ) -> Option<u64> {
        let kind = self.policy(t).cure.get(&cure.kind)?;
        let own = cure.issuer == flag.issuer;
        let touches = flag.order < cure.order
            && kind.reasons.contains(&flag.reason)
            && (kind.scope == "any" || own)
            && (cure.case.is_empty() || own && cure.case == flag.case);
        touches.then_some(kind.percent)
    }

    pub(super) fn supports(&self, flag: &Statement<Flag>, measure: Measure, t: Time) -> bool {
        let policy = self.policy(t);
        let Some(reason) = policy.reason.get(&flag.reason) else {
            return false;
        };
        self.points(flag, t) > 0
            && measure <= reason.ceiling
            && policy.id_type_allows(&flag.id_type, measure)
            && (!self.is_disputed(flag, t) || policy.dispute_allows(&flag.reason, measure))
            && (!policy.skin_in_game || measure <= flag.applied_measure)
            && (reason.propagates || self.view == Some(&flag.issuer))
    }
}
