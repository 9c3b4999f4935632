//! Finds what a lender has reported after it lost a dispute, which ends only the earlier reports.

use std::collections::BTreeSet;

use interlock_engine::ledger::Result;
use interlock_engine::replica::{SubjectEvidence, own_case_number};
use interlock_record::{Outcome, Time};
use interlock_rules::evidence::{Activity, Flag, Origin};
use interlock_rules::timeline::FlagDispute;
use interlock_wire::{timestamp, v1};

use crate::ReadContext;

/// The first reports that follow a lost dispute.
#[derive(Clone, Copy, Default)]
pub(super) struct LaterReports {
    /// The first one of the disputed case.
    same_case: Option<Time>,
    /// The first one that may be of that case.
    similar: Option<Time>,
}

impl LaterReports {
    /// Adds a report. `is_same_case` is `None` if this node cannot tell.
    fn add(&mut self, at: Time, is_same_case: Option<bool>) {
        let first = match is_same_case {
            Some(true) => &mut self.same_case,
            Some(false) => return,
            None => &mut self.similar,
        };
        *first = Some(first.map_or(at, |known| known.min(at)));
    }

    /// Adds the later flags of a dispute on the tag of `disputed`, up to `at`. Blocks.
    pub(super) fn add_flags(
        &mut self,
        context: &ReadContext,
        (disputed, dispute): (&SubjectEvidence, &FlagDispute<'_>),
        person: &[&SubjectEvidence],
        at: Time,
    ) -> Result<()> {
        let named = &disputed.evidence.flags[dispute.opened_by.flag];
        let number = context.own_case(disputed, dispute.opened_by.flag)?;

        for known in person {
            let mut cases = BTreeSet::new();
            for (index, flag) in known.evidence.flags.iter().enumerate() {
                let is_later = is_same_kind(flag, named) && follows(flag, dispute, at);
                if !is_later || !cases.insert(&flag.case) {
                    continue;
                }

                let later_number = context.own_case(known, index)?;
                let is_same_case = if number.is_empty() || later_number.is_empty() {
                    compare_cases(flag, named, disputed)
                } else {
                    Some(later_number == number)
                };
                self.add(flag.position.time, is_same_case);
            }
        }
        Ok(())
    }

    /// Adds the later records of an application or loan that a dispute ended at `ended_at`, up to `at`. Blocks.
    pub(super) fn add_activities(
        &mut self,
        context: &ReadContext,
        (disputed, index): (&SubjectEvidence, usize),
        person: &[&SubjectEvidence],
        (ended_at, at): (Time, Time),
    ) -> Result<()> {
        let named = &disputed.evidence.activities[index];
        let is_later = |it: &Activity| {
            (it.position.member, it.kind) == (named.position.member, named.kind)
                && ended_at < it.position.time
                && it.position.time <= at
                && it.retracted_at.is_none_or(|end| at < end)
        };
        let number = |id| {
            if named.position.member == context.me {
                own_case_number(&context.store, id)
            } else {
                Ok(None)
            }
        };

        for known in person {
            let activities = known.ids.activities.iter().zip(&known.evidence.activities);
            for (id, activity) in activities.filter(|(_, it)| is_later(it)) {
                let is_same_case = match (number(disputed.ids.activities[index])?, number(*id)?) {
                    (Some(number), Some(later_number)) => Some(later_number == number),
                    // Other members see no case, but a reinstated loan keeps its grant date.
                    _ if activity.observed_at == named.observed_at => None,
                    _ => Some(false),
                };
                self.add(activity.position.time, is_same_case);
            }
        }
        Ok(())
    }

    /// Gives a dispute the date of the first report.
    pub(super) fn describe(self, dispute: &mut v1::BorrowerDispute) {
        match self.same_case {
            Some(at) => dispute.reported_again_at = Some(timestamp(at)),
            None => dispute.similar_report_at = self.similar.map(timestamp),
        }
    }
}

/// Whether a dispute with this answer has ended what it covers. `None` is a lapse.
pub(super) fn is_lost(outcome: Option<Outcome>) -> bool {
    outcome.is_none_or(|it| it == Outcome::Upheld)
}

fn is_same_kind(one: &Flag, other: &Flag) -> bool {
    (one.position.member, one.reason) == (other.position.member, other.reason)
}

/// Whether a flag was raised between a lost dispute and `at`, and is not void.
fn follows(flag: &Flag, dispute: &FlagDispute<'_>, at: Time) -> bool {
    // An upheld dispute also settles later flags about the time before its answer.
    let is_settled = dispute.answer.is_some() && flag.observed_at <= dispute.closes_at();
    dispute.ends(flag).is_none()
        && !is_settled
        && flag.position.time <= at
        && flag.origin == Origin::FirstHand
        && flag.retracted_at.is_none_or(|end| at < end)
}

/// Whether a flag is of the same case as `named`, if the signed cases show that. A case has another
/// digest under each tag, and yet another in its history flags.
fn compare_cases(flag: &Flag, named: &Flag, disputed: &SubjectEvidence) -> Option<bool> {
    if flag.case.is_none() || named.case.is_none() {
        return None;
    }
    if flag.case == named.case {
        return Some(true);
    }

    // If the report is on the disputed tag too, the case that it has there decides.
    let facts = |it: &Flag| (it.position.time, it.observed_at, it.is_only_history());
    let mut on_disputed_tag = disputed.evidence.flags.iter();
    let is_comparable = flag.is_only_history() == named.is_only_history()
        && on_disputed_tag.any(|it| is_same_kind(it, flag) && facts(it) == facts(flag));
    is_comparable.then_some(false)
}
