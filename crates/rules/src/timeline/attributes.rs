//! Scorecard attributes: counts over a person's evidence, as defined in docs/guides/checks.md#scorecard-attributes.

use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{
    ActivityKind, Measure, MemberId, Reason, Severity, Span, Time, saturating_u32,
};
use serde::Serialize;

use super::activities::Activities;
use super::fate::{Identity, identity};
use super::tally::{Peers, Tally};
use super::weigh::Scales;
use super::{EvaluationContext, FlagStatus};
use crate::evidence::{Evidence, Flag, Origin};

const MONTH: Span = Span::from_days(30);
const DAY: Span = Span::from_days(1);
const OVERDUE_MONTHS: [u16; 4] = [3, 6, 12, 24];
const APPLIED_DAYS: [u16; 4] = [1, 7, 30, 60];
const GRANTED_DAYS: [u16; 3] = [30, 90, 360];
/// Calendar months are in China time at every member. Midnight there, in UTC or further west keeps its date.
const CALENDAR_OFFSET: Span = Span::from_secs(8 * 3_600);
/// How long after the end of a month its lists may still arrive.
const REPORTING_DELAY: Span = Span::from_days(15);

/// What is known about one person at one instant. Lenders are groups of members.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Attributes {
    /// The risk points under the tag that has the most.
    pub risk_points: u64,
    /// The lenders that report arrears now.
    pub overdue_lenders: u32,
    /// The worst severity of those reports.
    pub worst_severity: Option<Severity>,
    /// The lenders that suspect fraud now.
    pub fraud_lenders: u32,
    /// The open disputes of flags, without moot ones.
    pub open_disputes: u32,
    /// Whether a victim marker is in force.
    pub victim_marker: bool,
    /// The running loans.
    pub running_loans: u32,
    /// The whole days since arrears were last observed; `None` if they never were.
    pub days_since_overdue: Option<u32>,
    /// The lenders whose last arrears have a reported repayment. For the others, it is unknown.
    pub repaid_lenders: u32,
    /// Past and present arrears, the shortest window first.
    pub overdue: Vec<OverdueWindow>,
    /// The lenders applied to.
    pub applied: Vec<LenderWindow>,
    /// The lenders that granted a loan, whether or not it still runs.
    pub granted: Vec<LenderWindow>,
}

/// The arrears observed in the last months of 30 days.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct OverdueWindow {
    /// The length of the window.
    pub months: u32,
    /// The lenders that reported arrears.
    pub lenders: u32,
    /// The months with such a report.
    pub overdue_months: u32,
    /// The calendar months with reported arrears, among the last `months` calendar months.
    pub calendar_months: u32,
    /// The worst severity.
    pub worst_severity: Option<Severity>,
    /// Whether the window is longer than the available history.
    pub partial: bool,
}

/// The lenders with an activity in the last days.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct LenderWindow {
    /// The length of the window.
    pub days: u32,
    /// The lenders.
    pub lenders: u32,
    /// Whether the window is longer than the available history.
    pub partial: bool,
}

/// Since when evidence is available. [`Time::MAX`] means that there is none.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Coverage {
    /// For flags.
    pub flags: Time,
    /// For applications and loans.
    pub activities: Time,
}

/// The attributes of the person who has these tags, from what had been reported by `at`. Statements
/// about identifiers other than identity documents are ignored.
pub fn attributes(
    setting: &EvaluationContext<'_>,
    tags: &[&Evidence],
    coverage: Coverage,
    at: Time,
) -> Attributes {
    let mut found = Findings::default();
    for evidence in tags {
        found.add_tag(&Scales::new(setting, evidence), at);
    }

    // The tags' activities are merged, so that a lender that appears under several counts once.
    let of_documents = tags
        .iter()
        .flat_map(|it| &it.activities)
        .filter(|it| it.id_type.is_document());
    let merged = Evidence {
        activities: of_documents.cloned().collect(),
        ..Evidence::default()
    };
    let activities = Activities::new(setting, &merged);
    let lenders = |kind, days: u16| {
        let within = Span::from_days(days);
        LenderWindow {
            days: days.into(),
            lenders: saturating_u32(activities.lenders_within(kind, within, at)),
            partial: at.since(coverage.activities) < within,
        }
    };

    let in_arrears = found
        .history
        .iter()
        .map(|it| calendar_month(at.minus(it.age)))
        .collect();
    let overdue = |months: u16| {
        let within = Span::from_days(months * 30);
        let reports = || found.history.iter().filter(|it| it.age < within);
        OverdueWindow {
            months: months.into(),
            lenders: distinct(reports().map(|it| it.group)),
            overdue_months: distinct(reports().map(|it| it.age.micros() / MONTH.micros())),
            calendar_months: calendar_months(&in_arrears, months, at),
            worst_severity: reports().map(|it| it.severity).max(),
            partial: at.since(coverage.flags) < within,
        }
    };

    let current = || found.history.iter().filter(|it| it.is_current);
    let youngest = found.history.iter().map(|it| it.age).min();
    Attributes {
        risk_points: found.points,
        overdue_lenders: distinct(current().map(|it| it.group)),
        worst_severity: current().map(|it| it.severity).max(),
        fraud_lenders: saturating_u32(found.fraud.len()),
        open_disputes: found.disputes.values().sum(),
        victim_marker: found.is_victim,
        running_loans: saturating_u32(activities.counts(at).loans),
        days_since_overdue: youngest.map(|age| saturating_u32(age.micros() / DAY.micros())),
        repaid_lenders: repaid_lenders(&found.history),
        overdue: OVERDUE_MONTHS.map(overdue).into(),
        applied: APPLIED_DAYS
            .map(|days| lenders(ActivityKind::Applied, days))
            .into(),
        granted: GRANTED_DAYS
            .map(|days| lenders(ActivityKind::Granted, days))
            .into(),
    }
}

/// The lenders without current arrears whose most recently observed ones were all repaid.
fn repaid_lenders(history: &[Arrears]) -> u32 {
    let has_repayment = |group: &MemberId| {
        let reports = || history.iter().filter(|it| it.group == *group);
        // A history flag is never cured, and may only copy a repaid flag to a new document.
        let order = |it: &Arrears| (it.age, it.is_only_history);
        let last = reports().map(order).min();
        reports()
            .filter(|it| it.is_current || Some(order(it)) == last)
            .all(|it| it.is_repaid)
    };
    let groups: BTreeSet<_> = history
        .iter()
        .filter(|it| it.is_repaid)
        .map(|it| it.group)
        .collect();
    saturating_u32(groups.into_iter().filter(has_repayment).count())
}

/// The most months in arrears among `months` consecutive ones that end with the last month whose lists
/// are due, or later. A window that moved on the first of a month would lose its oldest month days
/// before the next list arrives, and the count would dip.
fn calendar_months(in_arrears: &BTreeSet<i32>, months: u16, at: Time) -> u32 {
    let last_due = calendar_month(at.minus(REPORTING_DELAY)) - 1;
    let ending_with = |last: i32| {
        in_arrears
            .range(last + 1 - i32::from(months)..=last)
            .count()
    };
    saturating_u32(
        (last_due..=calendar_month(at))
            .map(ending_with)
            .fold(0, usize::max),
    )
}

fn calendar_month(at: Time) -> i32 {
    at.plus(CALENDAR_OFFSET).month_number()
}

/// What the flags under all tags say.
#[derive(Default)]
struct Findings {
    points: u64,
    history: Vec<Arrears>,
    fraud: BTreeSet<MemberId>,
    /// The highest count of open disputes under any one tag. A sum would be too high, because a dispute is
    /// repeated under a loan's other tags and on its history.
    disputes: BTreeMap<Identity, u32>,
    is_victim: bool,
}

/// One true report of arrears.
struct Arrears {
    group: MemberId,
    severity: Severity,
    age: Span,
    is_current: bool,
    is_only_history: bool,
    is_repaid: bool,
}

impl Findings {
    fn add_tag(&mut self, scales: &Scales<'_>, at: Time) {
        let policy = scales.setting.policies.at(at);
        let flags = &scales.evidence.flags;
        let mut tally = Tally::default();
        for (index, flag) in flags
            .iter()
            .enumerate()
            .filter(|(_, it)| it.id_type.is_document())
        {
            let group = policy.group_of(flag.position.member);
            let weight = scales.is_live(index, at).then(|| scales.weigh(index, at));
            let is_current = weight
                .is_some_and(|it| it.standing == FlagStatus::Counts && it.factors.cured == 100);
            match (flag.reason, weight) {
                (Reason::IdentityTheftVictim, Some(weight)) => self.is_victim |= weight.points > 0,
                (_, Some(weight)) => tally.add(group, flag, &weight),
                (_, None) => {}
            }
            if flag.reason == Reason::Overdue && is_history(scales, index, at) {
                self.history.push(Arrears {
                    group,
                    severity: flag.severity,
                    age: at.since(flag.observed_at),
                    is_current,
                    is_only_history: flag.is_only_history(),
                    is_repaid: scales.evidence.repayment(flag, at).is_some(),
                });
            } else if flag.reason == Reason::FraudSuspected
                && is_current
                && is_history(scales, index, at)
            {
                self.fraud.insert(group);
            }
        }
        let peers = Peers::at(scales, policy, at);
        // The rules never sum points across tags, so the highest total stands for the person.
        self.points = self
            .points
            .max(tally.sum(policy, Measure::Observe, &peers).points);

        let mut open = BTreeMap::new();
        let disputes = scales
            .fates
            .disputes
            .all()
            .filter(|it| it.is_open(at) && moot_until(scales, it.opened_by.flag, at).is_none());
        for flag in disputes
            .map(|it| &flags[it.opened_by.flag])
            .filter(|it| it.id_type.is_document())
        {
            *open
                .entry((identity(flag), flag.is_only_history()))
                .or_insert(0) += 1;
        }
        for ((identity, _), open) in open {
            let known = self.disputes.entry(identity).or_default();
            *known = open.max(*known);
        }
    }
}

/// The flags under one tag that are in the history of arrears at `at`.
pub fn scored_arrears<'a>(
    setting: &EvaluationContext<'_>,
    evidence: &'a Evidence,
    at: Time,
) -> Vec<&'a Flag> {
    let scales = Scales::new(setting, evidence);
    let scored = evidence.flags.iter().enumerate().filter(|(index, flag)| {
        flag.reason == Reason::Overdue
            && flag.id_type.is_document()
            && is_history(&scales, *index, at)
    });
    scored.map(|(_, flag)| flag).collect()
}

/// The deadline of the dispute that is open for a flag at `at`, if no answer could change anything:
/// no flag in its scope is live, or would be history after a rejection.
pub fn moot_dispute(
    setting: &EvaluationContext<'_>,
    evidence: &Evidence,
    flag: usize,
    at: Time,
) -> Option<Time> {
    if evidence.disputes.is_empty() {
        return None;
    }
    moot_until(&Scales::new(setting, evidence), flag, at)
}

fn moot_until(scales: &Scales<'_>, flag: usize, at: Time) -> Option<Time> {
    let evidence = scales.evidence;
    let disputes = &scales.fates.disputes;
    let dispute = disputes.open_for(&evidence.flags[flag], at)?;
    let matters = |(index, flag): (usize, &Flag)| {
        let is_arrears = flag.reason == Reason::Overdue && flag.id_type.is_document();
        disputes.open_for(flag, at) == Some(dispute)
            && (scales.is_live(index, at) || (is_arrears && was_true(scales, index, at)))
    };
    (!evidence.flags.iter().enumerate().any(matters)).then_some(dispute.deadline)
}

/// Whether a flag had counted by `at`, and nothing had put it in doubt. It may have ended since.
fn is_history(scales: &Scales<'_>, index: usize, at: Time) -> bool {
    was_true(scales, index, at)
        && scales
            .fates
            .disputes
            .open_for(&scales.evidence.flags[index], at)
            .is_none()
}

/// As [`is_history`], leaving aside an open dispute.
fn was_true(scales: &Scales<'_>, index: usize, at: Time) -> bool {
    let flag: &Flag = &scales.evidence.flags[index];
    let fate = &scales.fates.flags[index];
    let policy = scales.setting.policies.at(at);
    let disputes = &scales.fates.disputes;
    let mut untrue_from = disputes
        .covering(flag)
        .filter_map(|it| it.ends(flag))
        .chain(flag.retracted_at);
    fate.counts_from.is_some_and(|from| from <= at)
        && flag.origin == Origin::FirstHand
        && !fate.settled
        && policy.trust_in(flag.position.member) > 0
        && policy
            .reasons
            .get(&flag.reason)
            .is_some_and(|it| it.propagates)
        && untrue_from.all(|from| at < from)
}

fn distinct<T: Ord>(values: impl Iterator<Item = T>) -> u32 {
    let mut values: Vec<T> = values.collect();
    values.sort_unstable();
    values.dedup();
    saturating_u32(values.len())
}
