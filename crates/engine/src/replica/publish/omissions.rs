//! Refuses a caller's statement whose omission would cause a wrong result: a flag without its applied
//! measure, and a flag or cure without a case number that could affect another case.

use std::collections::BTreeMap;

use interlock_record::{Flag, Statement, StatementId, Time};

use crate::ledger::Result;
use crate::ledger::rows::DraftSource;
use crate::replica::evidence::known::{EvidenceReader, History};
use crate::replica::publish::fan_out::is_at_most;
use crate::replica::publish::no_effect::flag_in_vain;
use crate::replica::publish::skip::{AnswerTarget, SkippedStatement};
use crate::replica::step::interface::{FlagRefusal, PublishRefused, SaltedDraft, StatementOutcome};

/// The rules version from which a cure can name a case.
const CURE_CASES_FROM_RULES: u32 = 2;

/// Whether a draft is a caller's flag or cure without a case, which may be refused for what it would lower.
pub(super) fn lacks_case(draft: &SaltedDraft) -> bool {
    let has_no_case = match &draft.statement {
        Statement::Flag(flag) => flag.case_ref.is_none(),
        Statement::Cure(cure) => cure.case_ref.is_none(),
        _ => false,
    };
    has_no_case && draft.terms.source != DraftSource::Node
}

/// The refused flags of a request, in their order. `history_of` reads the flags that a draft may replace.
pub(super) fn refused_flags<'a>(
    drafts: &[SaltedDraft],
    reader: EvidenceReader<'a>,
    history_of: impl Fn(&SaltedDraft) -> Result<History<'a>>,
) -> Result<Vec<SkippedStatement>> {
    let mut refused = Vec::new();
    let mut refuse = |index, why, stands| {
        refused.push(SkippedStatement {
            index,
            about: AnswerTarget::Nothing,
            outcome: StatementOutcome::Refused { why, stands },
        });
    };

    // The request's earlier flags, by what a flag without a case would replace.
    let mut accepted = BTreeMap::<_, Vec<(&Flag, &SaltedDraft)>>::new();
    for (index, draft) in drafts.iter().enumerate() {
        let Statement::Flag(flag) = &draft.statement else {
            continue;
        };
        // An echo has no points, and replaces nothing.
        if draft.terms.source == DraftSource::Node || !flag.derived_from.is_empty() {
            continue;
        }
        if draft.terms.source == DraftSource::CallerWithoutMeasure
            && reader.policy().skin_in_game
            && reader.points(flag) > 0
        {
            refuse(index, FlagRefusal::NoAppliedMeasure, None);
            continue;
        }

        let earlier = accepted.entry((flag.subject, flag.reason)).or_default();
        if flag.case_ref.is_none() {
            let stands = history_of(draft)?.lowered_by(flag);
            let is_lowering = stands.is_some() || reader.lowers_any(flag, earlier)?;
            // A flag without effect lowers nothing, and has its own outcome.
            if is_lowering && flag_in_vain(flag, draft, &[], reader)?.is_none() {
                refuse(index, FlagRefusal::WouldLower, stands);
                continue;
            }
        }
        if flag.case_ref.is_none() || !reader.policy().has_cases() {
            earlier.push((flag, draft));
        }
    }
    Ok(refused)
}

/// The refusal of a cure that names no case, if it would apply to several.
pub(super) fn ambiguous_cure(
    drafts: &[SaltedDraft],
    reader: EvidenceReader<'_>,
) -> Result<Option<PublishRefused>> {
    if reader.charters.rules_at(reader.now) < CURE_CASES_FROM_RULES {
        return Ok(None);
    }
    for draft in drafts.iter().filter(|it| lacks_case(it)) {
        let Statement::Cure(cure) = &draft.statement else {
            continue;
        };
        let shared = reader.shared_tags(cure, &draft.borrower)?;
        let reached = draft.tags().filter(|tag| !shared.contains(tag));
        let cases = reader.history(reached)?.open_cases(cure.kind)?;
        if cases.len() > 1 {
            return Ok(Some(PublishRefused::SeveralCases(cases)));
        }
    }
    Ok(None)
}

/// Whether `new` is milder or older than `old` in any respect, or has an expiry.
fn may_lower(new: &Flag, old: &Flag) -> bool {
    !is_at_most(old, new) || new.observed_at < old.observed_at || new.expires_at.is_some()
}

impl History<'_> {
    /// This member's live flag that `new` would replace and lower.
    fn lowered_by(&self, new: &Flag) -> Option<StatementId> {
        let lowered = self.own_flags(|old| {
            // The first two conditions need no evaluation of the evidence.
            old.is_replaced_by(new)
                && may_lower(new, old.flag)
                && old.is_live()
                && self
                    .reader
                    .lowers(new, old.flag, old.account().factors.cured)
        });
        lowered.last().map(|it| it.placed.id)
    }
}

impl EvidenceReader<'_> {
    /// Whether `new` lowers one of the request's earlier flags that would otherwise be written.
    fn lowers_any(self, new: &Flag, earlier: &[(&Flag, &SaltedDraft)]) -> Result<bool> {
        for (old, draft) in earlier {
            if may_lower(new, old)
                && self.lowers(new, old, 100)
                && flag_in_vain(old, draft, &[], self)?.is_none()
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether `new` has fewer points than `old`, supports less, or expires while `old` would count. Cures have
    /// left `old` with `percent` of its points.
    fn lowers(self, new: &Flag, old: &Flag, percent: u64) -> bool {
        let supported = |it: &Flag| {
            self.policy()
                .supported(it.reason, it.id_type, it.applied_measure)
        };
        let left = self.points_at(old, self.now) * percent;
        let is_milder =
            self.points_at(new, self.now) * 100 < left || supported(new) < supported(old);
        let ends_sooner = new.expires_at.is_some_and(|at| self.points_at(old, at) > 0);
        left > 0 && (is_milder || ends_sooner)
    }

    /// A flag's base points times its confidence.
    fn points(self, flag: &Flag) -> u64 {
        let rule = self.policy().reasons.get(&flag.reason);
        rule.map_or(0, |it| it.base(flag.severity) * u64::from(flag.confidence))
    }

    /// The same times the percentage that is left at that time.
    fn points_at(self, flag: &Flag, at: Time) -> u64 {
        let observed_at = flag.observed_at.min(self.now);
        let has_ended = flag.expires_at.is_some_and(|end| end <= at)
            || self.policy().outlived(flag.reason, observed_at, at);
        match self.policy().reasons.get(&flag.reason) {
            Some(rule) if !has_ended => self.points(flag) * rule.decay_at(at.since(observed_at)),
            _ => 0,
        }
    }
}
