//! When a version takes effect. That must be later than for the version before it, and a version
//! cannot be cancelled, so one that is scheduled far ahead holds up those that follow.

use interlock_engine::charter::Charter;
use interlock_record::{Span, Time};

use crate::clock::now;
use crate::exit::{Failure, say};
use crate::times::{LocalTime, Moment};

/// The default time for signing a version, and for it to reach every member.
const NOTICE: Span = Span::from_secs(3_600);
/// A version that takes effect later than this gets a warning.
const DISTANT: Span = Span::from_days(2);
const AT_ONCE: &str = "Changes of members, feeds and keys, such as --suspend and --retire, apply at once all the same";

/// The earliest `effective_from` of the version after `previous`.
pub(super) fn earliest_after(previous: &Charter) -> Time {
    previous.effective_from.map_or(Time::MIN, |from| from.plus(Span::from_millis(1)))
}

/// The `effective_from` of a proposal, given `--effective-from`.
pub(super) fn choose(
    asked: Option<Moment>,
    previous: &Charter,
    issued_at: Time,
) -> Result<Time, Failure> {
    let (version, pending) = (previous.version, previous.effective_from.unwrap_or(Time::MIN));
    let Some(asked) = asked.map(|asked| asked.from(issued_at)) else {
        let usual = issued_at.plus(NOTICE);
        if usual > pending {
            return Ok(usual);
        }
        say(&format!(
            "note: version {version} takes effect at {}, so this one's policy, limits, quotas and pepper do just after that. {AT_ONCE}",
            LocalTime(pending)
        ));
        return Ok(earliest_after(previous));
    };
    if asked < issued_at {
        return Err(Failure::bad_input(format!(
            "--effective-from: {} has passed: a policy does not decide the past again. Expected a time to come, or +DURATION",
            LocalTime(asked)
        )));
    }
    if asked <= pending {
        return Err(Failure::bad_input(format!(
            "--effective-from: expected a time later than version {version}'s effective_from, {}. Leave the option out to follow just after it. {AT_ONCE}",
            LocalTime(pending)
        )));
    }
    Ok(asked)
}

/// Says what a version holds up, if it takes effect far ahead.
pub(super) fn warn_if_distant(charter: &Charter) {
    if let Some(from) = charter.effective_from.filter(|from| *from > now().plus(DISTANT)) {
        say(&format!(
            "warning: version {} takes effect at {}, and cannot be cancelled once it is applied. Until then, no later version can change the policy, limits, quotas or the pepper, not even a leaked one. {AT_ONCE}",
            charter.version,
            LocalTime(from)
        ));
    }
}
