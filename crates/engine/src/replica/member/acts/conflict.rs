//! Detects manual actions that were taken on a person after the caller last looked.

use crate::ledger::Result;
use crate::local::{ActKind, ActionError, ManualAction, Profile};
use crate::replica::step::work::Work;

/// The most audit entries that are searched for a conflict. An older view is refused.
const MAX_SEARCHED: u64 = 10_000;

/// The conflict with an action whose audit number is above `seen`, if there is one.
pub(super) fn since(seen: u64, profile: &Profile, work: &Work<'_>) -> Result<Option<ActionError>> {
    let next = work.next_audit()?;
    let first = seen.saturating_add(1);
    if next.saturating_sub(first) > MAX_SEARCHED {
        return Ok(Some(ActionError::Outdated(seen)));
    }
    let mut tags = profile.subjects();
    tags.extend(profile.also_covered(ActKind::Override));
    tags.extend(profile.also_covered(ActKind::Exemption));
    // Lifting leaves no row, so only the audit log shows it.
    for number in (first..next).rev() {
        if let Some(entry) = work.read_audit(number)?
            && ManualAction::NAMES.contains(&entry.act.as_str())
            && entry.subject().is_some_and(|tag| tags.contains(&tag))
        {
            return with(number, work).map(Some);
        }
    }
    latest_stored(profile)
        .filter(|audit| *audit > seen)
        .map(|audit| with(audit, work))
        .transpose()
}

/// The audit number of the person's latest stored action. Its audit entry may name another tag, or none.
pub(super) fn latest_stored(profile: &Profile) -> Option<u64> {
    let locals = profile.tags.iter().filter_map(|rows| rows.local.as_deref());
    let answers = locals.flat_map(|local| local.confirmations.iter().chain(&local.refusal));
    let limits = profile
        .actions(ActKind::Override)
        .chain(profile.actions(ActKind::Exemption));
    answers
        .chain(limits.map(|(_, act)| act))
        .map(|act| act.audit)
        .max()
}

/// The conflict with the action that has this audit number.
pub(super) fn with(audit: u64, work: &Work<'_>) -> Result<ActionError> {
    let entry = work.read_audit(audit)?.unwrap_or_default();
    Ok(ActionError::Conflict {
        audit,
        by: entry.by,
        act: entry.act,
    })
}
