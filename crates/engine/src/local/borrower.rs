//! What the reports on a person mean for them: the principal reasons of a decision, what they can
//! dispute, and what repaying would change.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use interlock_record::{ActivityKind, CureKind, IdType, Measure, MemberId, Position, Reason, Time};
use interlock_rules::evidence::{Cure, Evidence, Flag, ReceiptBasis};
use interlock_rules::timeline::{
    DisputeState, Disputes, EvaluationContext, Explanation, FlagScore, FlagStatus, Period, explain,
    periods, scored_arrears, timeline,
};

/// The most reasons that are listed.
pub const MAX_PRINCIPAL_REASONS: usize = 4;

/// A reason that contributes to a decision.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PrincipalReason {
    /// The reason.
    pub reason: Reason,
    /// The total points of its flags, under the tag that has the most.
    pub points: u64,
    /// The earliest `observed_at` of its flags with points, whichever measure they support, and of
    /// those that they renew.
    pub since: Time,
    /// The earliest arrears before `since` that one of its issuers has reported only as history. Other
    /// members cannot tell whether they are of the same loan.
    pub earlier_arrears: Option<Time>,
    /// When one of its issuers last reported it.
    pub last_reported: Time,
    /// Who has raised them.
    pub issuers: BTreeSet<MemberId>,
    /// Whether one of them can be disputed.
    pub disputable: bool,
    /// The types of flagged identifiers that are not identity documents.
    pub shared_id_types: BTreeSet<IdType>,
}

/// The reports under all of a person's tags, as one member evaluates them at one instant.
#[derive(Debug)]
pub struct Reports<'a> {
    setting: &'a EvaluationContext<'a>,
    member: MemberId,
    at: Time,
    /// The tags, in the order in which they were added.
    pub tags: Vec<TagReports<'a>>,
}

/// The reports under one tag.
#[derive(Debug)]
pub struct TagReports<'a> {
    /// Equal for the tags of one identifier.
    identifier: usize,
    /// The measure that the member applies because of this tag.
    pub applied: Measure,
    /// The evidence.
    pub evidence: &'a Evidence,
    /// Its arithmetic.
    pub explanation: Explanation,
    /// The disputes of its flags.
    pub disputes: Disputes<'a>,
}

impl TagReports<'_> {
    /// The flags that have points, with their indices.
    pub fn counting(&self) -> impl Iterator<Item = (usize, &Flag, &FlagScore)> {
        let accounts = self
            .explanation
            .flags
            .iter()
            .enumerate()
            .filter(|(_, it)| it.points > 0);
        accounts.map(|(index, account)| (index, &self.evidence.flags[index], account))
    }
}

/// Whether a flag has neither ended nor been cured.
fn is_current(score: &FlagScore) -> bool {
    !score.standing.has_ended() && score.factors.cured == 100
}

impl<'a> Reports<'a> {
    /// Begins without tags.
    pub const fn new(setting: &'a EvaluationContext<'a>, member: MemberId, at: Time) -> Self {
        Self {
            setting,
            member,
            at,
            tags: Vec::new(),
        }
    }

    /// Adds a tag of the identifier with this number.
    pub fn add(&mut self, identifier: usize, evidence: &'a Evidence, applied: Measure) {
        let explanation = explain(self.setting, evidence, self.at);
        let disputes = Disputes::new(self.setting.policies, evidence);
        self.tags.push(TagReports {
            identifier,
            applied,
            evidence,
            explanation,
            disputes,
        });
    }

    /// The measure that applies to the person.
    pub fn applied(&self) -> Measure {
        self.tags
            .iter()
            .map(|tag| tag.applied)
            .max()
            .unwrap_or(Measure::None)
    }

    /// The reasons whose flags support the applied measure, the weightiest first, at most four.
    pub fn principal_reasons(&self) -> Vec<PrincipalReason> {
        let mut reasons: Vec<_> = Reason::ALL
            .iter()
            .filter_map(|it| self.principal(*it))
            .collect();
        reasons.sort_by_key(|reason| Reverse(reason.points));
        reasons.truncate(MAX_PRINCIPAL_REASONS);
        reasons
    }

    /// Whether the member's dispute of a flag would open. Victim markers are ended, not disputed.
    pub fn is_disputable(&self, tag: &TagReports<'_>, flag: &Flag) -> bool {
        let policies = self.setting.policies;
        let state = |tag: &TagReports<'_>| tag.disputes.blocking(policies, flag, self.at);
        let mut epochs = self
            .tags
            .iter()
            .filter(|other| other.identifier == tag.identifier);
        flag.reason != Reason::IdentityTheftVictim
            && policies
                .at(self.at)
                .may_dispute(self.member, flag.position.member)
            && state(tag) == DisputeState::Quiet
            && !epochs.any(|other| matches!(state(other), DisputeState::Resting { .. }))
    }

    /// Whether the decision would fall below the applied measure if every lender reported repayment.
    pub fn repayment_helps(&self) -> bool {
        let applied = self.applied();
        let mut deciding = self.tags.iter().filter(|tag| tag.applied == applied);
        applied > Measure::None && deciding.all(|tag| self.after_repayment(tag) < applied)
    }

    /// The most severe measure that the member says it has applied itself, in a live flag that nothing
    /// has cured, and when it last said so. With `has_document`, a flag on a phone, card or device is
    /// left out, because it may be about another customer.
    pub fn own_measure(&self, has_document: bool) -> Option<(Measure, Time)> {
        let flags = self
            .tags
            .iter()
            .flat_map(|tag| tag.evidence.flags.iter().zip(&tag.explanation.flags));
        let own = flags.filter(|(flag, account)| {
            flag.position.member == self.member
                && flag.position.time <= self.at
                && flag.reason != Reason::IdentityTheftVictim
                && (flag.id_type.is_document() || !has_document)
                && is_current(account)
        });
        own.map(|(flag, _)| (flag.applied_measure, flag.position.time))
            .max()
    }

    /// The measure and time of the member's latest receipt on the selected identifiers. A receipt that
    /// names flags is current only while one of them is live and not cured.
    pub fn own_receipt(&self, is_selected: impl Fn(usize) -> bool) -> Option<(Measure, Time)> {
        let tags = self.tags.iter().filter(|tag| is_selected(tag.identifier));
        let (tag, latest) = tags
            .flat_map(|tag| tag.evidence.receipts.iter().map(move |it| (tag, it)))
            .filter(|(_, it)| it.position.member == self.member && it.position.time <= self.at)
            .max_by_key(|(_, it)| it.position)?;
        let counts = match &latest.ground {
            ReceiptBasis::Unnamed => true,
            ReceiptBasis::Flags(flags) => flags
                .iter()
                .any(|it| is_current(&tag.explanation.flags[*it])),
        };
        counts.then_some((latest.measure, latest.position.time))
    }

    /// When protection by victim markers ends, who has raised them, and the type of a marked identifier,
    /// a document if possible. `None` if there is none.
    pub fn protection(&self) -> Option<(Time, BTreeSet<MemberId>, IdType)> {
        let mut markers = self.periods(Reason::IdentityTheftVictim);
        markers.retain(|(.., period)| self.at < period.until);
        let until = markers.first()?.2.until;
        let id_types = markers.iter().map(|(_, flag, _)| flag.id_type);
        let id_type = id_types.max_by_key(|it| it.is_document())?;
        Some((
            until,
            markers
                .iter()
                .map(|(_, flag, _)| flag.position.member)
                .collect(),
            id_type,
        ))
    }

    fn after_repayment(&self, tag: &TagReports<'_>) -> Measure {
        let mut evidence = tag.evidence.clone();
        let lenders: BTreeSet<_> = tag
            .counting()
            .map(|(_, flag, _)| flag.position.member)
            .collect();
        for member in lenders {
            evidence.cures.push(Cure {
                position: Position::last(member, self.at),
                kind: CureKind::Repaid,
                case: None,
                withdrawn_at: None,
            });
        }
        evidence.cures.sort_by_key(|cure| cure.position);
        evidence
            .activities
            .retain(|activity| activity.kind != ActivityKind::Granted);
        timeline(self.setting, &evidence).announced(self.at)
    }

    fn principal(&self, reason: Reason) -> Option<PrincipalReason> {
        let applied = self.applied();
        let mut points: BTreeMap<usize, u64> = BTreeMap::new();
        let mut flags = Vec::new();
        for (index, tag) in self
            .tags
            .iter()
            .enumerate()
            .filter(|(_, tag)| tag.applied == applied)
        {
            for (_, flag, account) in tag.counting() {
                if flag.reason == reason && account.supports >= applied {
                    *points.entry(index).or_default() += account.points;
                    flags.push((index, flag));
                }
            }
        }

        let points = points.into_values().max()?;
        let issuers: BTreeSet<_> = flags.iter().map(|(_, flag)| flag.position.member).collect();
        let id_types = || flags.iter().map(|(_, flag)| flag.id_type);
        let has_document = id_types().any(IdType::is_document);

        let history = self.periods(reason);
        let current = history.iter().filter(|(.., period)| self.at < period.until);
        // A dispute changes which flags support the measure, but not when the reason was first observed.
        let dated = current
            .clone()
            .filter(|(_, flag, _)| flag.id_type.is_document() == has_document);
        let current = current.filter(|(_, flag, _)| issuers.contains(&flag.position.member));
        let since = dated
            .map(|(tag, flag, _)| self.first_observed(*tag, flag, &history))
            .min()?;

        let past = self
            .tags
            .iter()
            .flat_map(|it| scored_arrears(self.setting, it.evidence, self.at));
        let past = past.filter(|it| {
            it.reason == reason && it.is_only_history() && issuers.contains(&it.position.member)
        });

        Some(PrincipalReason {
            reason,
            points,
            shared_id_types: id_types().filter(|it| !it.is_document()).collect(),
            since,
            earlier_arrears: past.map(|it| it.observed_at).min().filter(|at| *at < since),
            last_reported: current.map(|(_, flag, _)| flag.position.time).max()?,
            issuers,
            disputable: flags
                .iter()
                .any(|(tag, flag)| self.is_disputable(&self.tags[*tag], flag)),
        })
    }

    /// The periods that have begun, with tag and flag, the latest end first. Flags that were taken
    /// back are left out.
    fn periods(&self, reason: Reason) -> Vec<(usize, &Flag, Period)> {
        let mut all = Vec::new();
        for (index, tag) in self.tags.iter().enumerate() {
            let valid = periods(self.setting, tag.evidence, reason)
                .into_iter()
                .filter(|period| {
                    period.from <= self.at
                        && tag.explanation.flags[period.flag].standing != FlagStatus::TakenBack
                });
            all.extend(valid.map(|period| (index, &tag.evidence.flags[period.flag], period)));
        }
        all.sort_by_key(|(.., period)| Reverse(period.until));
        all
    }

    /// Follows a flag back through those that it renews without a gap.
    fn first_observed(&self, tag: usize, flag: &Flag, history: &[(usize, &Flag, Period)]) -> Time {
        let mut start = self.at;
        let mut observed = flag.observed_at;
        for (other_tag, other, period) in history {
            // Digests of case numbers cannot be compared across tags.
            let same_case = *other_tag != tag
                || other.case == flag.case
                || !self.setting.policies.at(period.until).has_cases();
            if other.position.member == flag.position.member && same_case && start <= period.until {
                start = start.min(period.from);
                observed = observed.min(other.observed_at);
            }
        }
        observed
    }
}

#[cfg(test)]
mod tests;
