//! Ends manual actions. One that ends only by an unconfirmed clock is marked instead of removed, and
//! applies again if the clock is corrected.

use interlock_record::{Span, SubjectTag, Time};
use interlock_rules::policy::Schedule;

use crate::ledger::rows::{ActRow, LocalRow, ScopeRow};
use crate::local::{ActKind, ApplyInputs, LEAST_BRAKED};
use crate::replica::step::clock::MAX_SET_BACK;
use crate::replica::step::journal::{JournalEvent, LocalEvent};
use crate::replica::step::work::Work;

/// How often to check whether marked actions can be removed.
const CLEANUP_INTERVAL: Span = Span::from_secs(3_600);

/// Ends actions, and journals those that expired. Returns the time of the last expiry.
pub(super) fn end_acts(
    subject: SubjectTag,
    scope: &ScopeRow,
    policies: &Schedule,
    local: &mut LocalRow,
    work: &mut Work<'_>,
) -> Option<Time> {
    let now = work.now;
    let mut last = None;
    for (kind, slot) in [
        (ActKind::Exemption, &mut local.exemption),
        (ActKind::Override, &mut local.overriding),
    ] {
        let Some(act) = slot else { continue };
        // An action taken while the clock was ahead must not wait for that time to come again.
        if act.at > now.plus(MAX_SET_BACK).micros() {
            act.at = now.micros();
        }

        let end = act.ends_at().filter(|end| *end <= now);
        if !act.ended
            && let Some(at) = end
        {
            let expired = LocalEvent::Expired {
                kind,
                subject,
                measure: act.measure(),
                at,
            };
            work.events.push(JournalEvent::Local(expired));
            last = last.max(Some(at));
        }

        act.ended = end.is_some();
        // Removal waits for a confirmed time, so that the action applies again if the clock is corrected.
        if end.is_some_and(|end| end <= work.horizon()) {
            *slot = None;
        }
    }

    local.displaced.retain(|act| act.is_live(work.horizon()));
    local.rank_overrides(now);

    if local.confirmations.is_empty() && local.refusal.is_none() {
        return last;
    }

    // A confirmation or refusal ends with the measure that it answers.
    let whole = local.clone();
    let ground = ApplyInputs {
        scope,
        policies,
        local: &whole,
    };
    let keep = |act: &mut ActRow, holds: &dyn Fn(&ActRow, Time) -> bool| {
        let taken_at = Time::from_micros(act.at).unwrap_or(now);
        act.ended = !holds(act, now.max(taken_at));
        // An action that has ended only by an unconfirmed clock is kept, in case that clock is wrong.
        !act.ended
            || work
                .trusted
                .is_some_and(|trusted| holds(act, trusted.max(taken_at)))
    };

    let confirmed = |act: &ActRow, at| ground.confirmation(act.measure(), at).is_some();
    local.confirmations.retain_mut(|act| keep(act, &confirmed));
    local
        .refusal
        .take_if(|act| !keep(act, &|act, at| ground.refusal(act.measure(), at).is_some()));
    last
}

/// When to decide again, if anything is kept only because the clock is unconfirmed.
pub(super) fn next_cleanup(scope: &ScopeRow, local: &LocalRow, now: Time) -> Option<Time> {
    let LocalRow {
        exemption,
        overriding,
        confirmations,
        refusal,
        braked,
        ..
    } = local;
    let mut acts = exemption
        .iter()
        .chain(overriding)
        .chain(confirmations)
        .chain(refusal);
    let is_brake_kept = braked.is_some() && scope.announced(now) < LEAST_BRAKED;
    (is_brake_kept || acts.any(|act| act.ended)).then(|| now.plus(CLEANUP_INTERVAL))
}
