//! Borrowing in many places at once, which policy version 2 counts.

use std::collections::BTreeSet;

use super::Subject;
use crate::evidence::{Activity, Outcome, Statement};
use crate::instant::Time;
use crate::policy::{Entry, Measure};

impl<'a> Subject<'a> {
    pub(super) fn activities(&self) -> impl Iterator<Item = &'a Statement<Activity>> + use<'a> {
        let name = self.name;
        self.evidence
            .activities
            .iter()
            .filter(move |activity| activity.subject == name)
    }

    /// When an activity ends by its issuer's withdrawal, or by an objection.
    pub(super) fn ends(&self, activity: &Statement<Activity>) -> Option<Time> {
        let withdrawal = self.evidence.withdrawals.iter().find(|withdrawal| {
            withdrawal.target == activity.id && withdrawal.issuer == activity.issuer
        });
        let withdrawn = withdrawal.map(|withdrawal| withdrawal.time);
        withdrawn.into_iter().chain(self.objected(activity)).min()
    }

    /// When an activity ends by an objection. The first one is settled for good.
    fn objected(&self, activity: &Statement<Activity>) -> Option<Time> {
        let dispute = self.evidence.disputes.iter().find(|dispute| {
            dispute.flag == activity.id && self.may_object(dispute, &activity.issuer)
        })?;
        let deadline = self.deadline(dispute);
        let answer = self.evidence.resolves.iter().find(|resolve| {
            resolve.flag == activity.id
                && resolve.issuer == activity.issuer
                && resolve.order > dispute.order
                && resolve.time < deadline
        });
        match answer {
            Some(answer) if answer.outcome == Outcome::Rejected => None,
            Some(answer) => Some(answer.time),
            None => Some(deadline),
        }
    }

    /// The activities that `entry` counts at `t`; none where it is not met.
    fn counted(&self, entry: &Entry, t: Time) -> Vec<&'a Statement<Activity>> {
        let policy = self.policy(t);
        let counts = |activity: &&Statement<Activity>| {
            activity.kind == entry.kind
                && activity.time <= t
                && self.ends(activity).is_none_or(|end| t < end)
                && t - activity.observed_at() < entry.within
                && policy.trust(&activity.issuer) > 0
                && policy.id_type_allows(&activity.id_type, entry.measure)
        };
        let counted: Vec<_> = self.activities().filter(counts).collect();
        // One journey is one group, whoever sent its activities.
        let groups: BTreeSet<_> = counted
            .iter()
            .map(|activity| match &activity.journey {
                Some(journey) => ("journey", &**journey),
                None => ("group", policy.group(&activity.issuer)),
            })
            .collect();
        let issuers: BTreeSet<_> = counted.iter().map(|it| policy.group(&it.issuer)).collect();
        let enough_issuers = policy.version < 3 || issuers.len() >= entry.lenders;
        if groups.len() >= entry.lenders && enough_issuers {
            counted
        } else {
            Vec::new()
        }
    }

    /// The greatest measure of an entry that is met.
    pub(super) fn measure_of_activity(&self, t: Time) -> Measure {
        let entries = self.policy(t).activity.iter();
        let met = entries.filter(|entry| !self.counted(entry, t).is_empty());
        met.map(|entry| entry.measure)
            .max()
            .unwrap_or(Measure::None)
    }

    /// The activities that met entries of at least `measure` count.
    pub(super) fn counted_for(&self, measure: Measure, t: Time) -> Vec<&'a Statement<Activity>> {
        let entries = self
            .policy(t)
            .activity
            .iter()
            .filter(|entry| entry.measure >= measure);
        entries.flat_map(|entry| self.counted(entry, t)).collect()
    }
}
