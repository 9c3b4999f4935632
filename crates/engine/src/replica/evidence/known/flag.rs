//! One flag in a tag's evidence: whether it still counts, which case it belongs to, and its disputes.

use interlock_record::{Cure, DisputeGround, Flag, Outcome, Reason, Time};
use interlock_rules::evidence::PositionedStatement;
use interlock_rules::policy::CureScope;
use interlock_rules::timeline::{
    ClosedDispute, DisputeState, Disputes, FlagDispute, FlagScore, FlagStatus, closed_disputes,
    dispute_state, explain, moot_dispute, scored_arrears,
};

use super::{TagHistory, is_history_of};

/// A flag in a [`TagHistory`].
#[derive(Clone, Copy)]
pub(crate) struct KnownFlag<'a> {
    pub on: &'a TagHistory<'a>,
    pub(super) index: usize,
    pub placed: &'a PositionedStatement,
    pub flag: &'a Flag,
}

impl<'a> KnownFlag<'a> {
    pub(crate) fn account(&self) -> &FlagScore {
        let TagHistory {
            reader,
            known,
            at,
            evaluation,
            ..
        } = self.on;
        &evaluation
            .accounts
            .get_or_init(|| explain(&reader.setting(), &known.evidence, *at).flags)[self.index]
    }

    /// Whether attributes count it as past or present arrears.
    pub(crate) fn is_scored(&self) -> bool {
        let on = self.on;
        let scored = on.evaluation.scored.get_or_init(|| {
            let flags = scored_arrears(&on.reader.setting(), &on.known.evidence, on.at);
            flags.iter().map(|it| it.position).collect()
        });
        scored.contains(&self.placed.position)
    }

    pub(crate) fn is_own(&self) -> bool {
        self.placed.position.member == self.on.reader.member
    }

    /// Whether the flag has not ended. It may be held or cured.
    pub(crate) fn is_live(&self) -> bool {
        use FlagStatus::{Echo, Expired, Replaced, Settled, TakenBack};
        !matches!(
            self.account().standing,
            Expired | TakenBack | Replaced | Settled | Echo
        )
    }

    /// When it was withdrawn, if only as over and not as untrue. Such a flag is still history.
    pub(crate) fn closed_at(&self) -> Option<Time> {
        let flag = &self.on.known.evidence.flags[self.index];
        if flag.retracted_at.is_some() {
            return None;
        }
        flag.withdrawn_at
    }

    /// Whether a later recall by its issuer names it.
    pub(crate) fn is_recalled_by(&self, recall: &interlock_record::Recall) -> bool {
        let Flag {
            reason,
            rule_version,
            ..
        } = self.flag;
        interlock_rules::evidence::recalls(
            recall,
            self.placed.position.time,
            *reason,
            rule_version.as_deref(),
        )
    }

    /// Whether it counts now, or was never held.
    pub(crate) fn has_counted(&self) -> bool {
        !self.placed.held || self.account().standing == FlagStatus::Counts
    }

    /// Whether a cure has lowered the flag's points.
    pub(crate) fn is_cured(&self) -> bool {
        self.account().factors.cured < 100
    }

    /// Whether this member's flag has this case number.
    pub(crate) fn has_case(&self, case: Option<&str>) -> bool {
        let signed = self.flag.case_ref.as_deref();
        let on = (self.on.reader.member, self.on.tag);
        signed == case
            || signed
                .zip(case)
                .is_some_and(|(signed, case)| self.on.digests.matches(signed, on, case))
    }

    /// Whether this member's flag belongs to this loan, as a current flag or as a history flag.
    pub(crate) fn is_of_loan(&self, number: &str) -> bool {
        self.has_case(Some(number)) || is_history_of(self.flag, self.on.reader.member, number)
    }

    /// Whether it reports arrears under an identity document, as the flags that a loan report copies do.
    pub(crate) fn is_document_arrears(&self) -> bool {
        self.flag.reason == Reason::Overdue && self.flag.id_type.is_document()
    }

    /// When the flag was withdrawn or recalled as a mistake.
    pub(crate) fn retracted_at(&self) -> Option<Time> {
        self.on.known.evidence.flags[self.index].retracted_at
    }

    /// Whether the flag is still a true report, although it may have ended.
    pub(crate) fn is_valid(&self) -> bool {
        let flag = &self.on.known.evidence.flags[self.index];
        let has_ended = |it: &FlagDispute<'_>| it.ends(flag).is_some_and(|at| at <= self.on.at);
        flag.retracted_at.is_none()
            && self.account().standing != FlagStatus::Settled
            && !self.disputes().iter().any(has_ended)
    }

    /// The disputes whose scope contains the flag, the oldest first.
    pub(crate) fn disputes(&self) -> Vec<FlagDispute<'a>> {
        let evidence = &self.on.known.evidence;
        if evidence.disputes.is_empty() {
            return Vec::new();
        }
        let disputes = Disputes::new(self.on.reader.charters.policies(), evidence);
        disputes
            .covering(&evidence.flags[self.index])
            .cloned()
            .collect()
    }

    pub(crate) fn open_dispute(&self) -> Option<FlagDispute<'a>> {
        self.disputes()
            .into_iter()
            .find(|it| it.is_open(self.on.at))
    }

    pub(crate) fn closed_disputes(&self) -> Vec<ClosedDispute> {
        if self.on.known.evidence.disputes.is_empty() {
            return Vec::new();
        }
        closed_disputes(
            &self.on.reader.setting(),
            &self.on.known.evidence,
            self.index,
            self.on.at,
        )
    }

    /// Whether a dispute says that the flag's case is somebody else's.
    pub(crate) fn is_denied_by(&self, dispute: &FlagDispute<'_>) -> bool {
        self.grounds_in(dispute).contains(&DisputeGround::NotMine)
    }

    /// The grounds that a dispute gives against the flag's case.
    pub(crate) fn grounds_in(&self, dispute: &FlagDispute<'_>) -> Vec<DisputeGround> {
        let flags = &self.on.known.evidence.flags;
        let of_case = dispute
            .statements()
            .filter(|it| flags[it.flag].case == self.flag.case_ref);
        of_case.filter_map(|it| it.ground).collect()
    }

    /// Whether a dispute names the flag's case, and not only another in its scope.
    pub(crate) fn is_named_by(&self, dispute: &FlagDispute<'_>) -> bool {
        let flags = &self.on.known.evidence.flags;
        let mut statements = dispute.statements();
        statements.any(|it| flags[it.flag].case == self.flag.case_ref)
    }

    /// Whether this member has agreed that the flag's case is somebody else's.
    pub(crate) fn is_disowned(&self) -> bool {
        self.disputes().iter().any(|it| self.is_disowned_by(it))
    }

    /// Whether it has agreed so in its answer to this dispute.
    pub(crate) fn is_disowned_by(&self, dispute: &FlagDispute<'_>) -> bool {
        dispute.outcome() == Some(Outcome::Upheld) && self.is_denied_by(dispute)
    }

    /// Whether the flag's dispute was open at `at`, although nothing in its scope counted.
    pub(crate) fn has_moot_dispute(&self, at: Time) -> bool {
        let setting = self.on.reader.setting();
        moot_dispute(&setting, &self.on.known.evidence, self.index, at).is_some()
    }

    /// Whether `new` would replace this flag if this member raised it on the same tag.
    pub(crate) fn is_replaced_by(&self, new: &Flag) -> bool {
        self.is_own()
            && self.flag.reason == new.reason
            && (!self.on.reader.policy().has_cases() || self.has_case(new.case_ref.as_deref()))
    }

    /// Whether `cure` would apply to this flag if this member raised it on the same tag.
    pub(crate) fn is_covered_by(&self, cure: &Cure) -> bool {
        let Some(rule) = self.on.reader.policy().cures.get(&cure.kind) else {
            return false;
        };
        let in_scope = match cure.case_ref.as_deref() {
            None => self.is_own() || rule.scope == CureScope::Any,
            case => self.is_own() && self.has_case(case),
        };
        in_scope && rule.reasons.contains(&self.flag.reason) && self.is_live()
    }

    pub(crate) fn dispute(&self) -> DisputeState {
        dispute_state(
            &self.on.reader.setting(),
            &self.on.known.evidence,
            self.index,
            self.on.at,
        )
    }
}
