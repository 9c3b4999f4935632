//! When a version takes effect: later than the version before it, unless it supersedes that one.

use interlock_record::{Digest, Span, Time};
use interlock_rules::charter::{Charter, SUPERSEDE_RULES};

use crate::chain::CharterFile;
use crate::clock::now;
use crate::exit::Failure;
use crate::times::{LocalTime, Moment};
use crate::wording::Say;

/// The default time for signing a version, and for it to reach every member.
const NOTICE: Span = Span::from_secs(3_600);
/// A version that takes effect later than this gets a warning.
const DISTANT: Span = Span::from_days(2);
/// How closely a version follows one that is still pending.
const STEP: Span = Span::from_millis(1);
const AT_ONCE: &str = "Changes of members, feeds and keys, such as --suspend and --retire, apply at once all the same";

/// The earliest `effective_from` of the version after `previous`.
pub(super) fn earliest_after(previous: &Charter) -> Time {
    previous
        .effective_from
        .map_or(Time::MIN, |from| from.plus(STEP))
}

/// The `effective_from` of a proposal, given `--effective-from`.
///
/// # Errors
/// When the time has passed, or is not later than that of the version before.
pub fn choose(
    asked: Option<Moment>,
    previous: &Charter,
    issued_at: Time,
    say: Say,
) -> Result<Time, Failure> {
    let version = previous.version;
    let pending = previous.effective_from.unwrap_or(Time::MIN);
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
            "--effective-from: {} has passed: a policy cannot apply retroactively. Expected a future time, or +DURATION",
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

/// The known versions that take effect at some time, earliest first.
pub(super) fn scheduled(known: &CharterFile) -> Vec<&Charter> {
    match known {
        CharterFile::Chain(chain) => chain
            .charters
            .scheduled()
            .iter()
            .map(AsRef::as_ref)
            .collect(),
        CharterFile::Document(charter) => vec![charter.as_ref()],
    }
}

/// The `effective_from` of a proposal with `--supersede` and these rules.
///
/// # Errors
/// When no version is pending, the rules are too old, or the time is out of range.
pub fn superseding(
    asked: Option<Moment>,
    known: &CharterFile,
    rules: u32,
    issued_at: Time,
) -> Result<Time, Failure> {
    let version = known.newest().version;
    let dates = scheduled(known)
        .into_iter()
        .rev()
        .filter_map(|it| it.effective_from);
    let mut pending = dates.filter(|from| *from > issued_at);
    let Some(last) = pending.next() else {
        return Err(Failure::bad_input(format!(
            "--supersede: version {version} has already taken effect. Leave the option out"
        )));
    };
    if rules < SUPERSEDE_RULES {
        return Err(Failure::bad_input(format!(
            "--supersede: the charter has rules {rules}. Add --rules {SUPERSEDE_RULES}"
        )));
    }
    match asked.map(|asked| asked.from(issued_at)) {
        // A version that merely queued behind another has inherited its terms, so both must go.
        None => Ok(pending.fold(
            last,
            |from, it| if it.plus(STEP) >= from { it } else { from },
        )),
        Some(asked) if (issued_at..=last).contains(&asked) => Ok(asked),
        Some(_) => Err(Failure::bad_input(format!(
            "--effective-from: with --supersede, expected a time between now and version {version}'s effective_from, {}",
            LocalTime(last)
        ))),
    }
}

/// The displaced versions whose epochs a draft with this pepper should skip. Stored loans, and
/// some stored customers, record only the epoch of their tags.
fn with_displaced_peppers(known: &CharterFile, pepper_check: Digest) -> Vec<&Charter> {
    let Some(charters) = known.charters() else {
        return Vec::new();
    };
    charters
        .discarded()
        .iter()
        .filter(|it| {
            charters
                .chain()
                .iter()
                .all(|held| held.pepper_check != it.pepper_check)
        })
        // Under older rules, a resolution may repeat a rotation with its epoch.
        .filter(|it| it.rules >= SUPERSEDE_RULES || it.pepper_check != pepper_check)
        .map(AsRef::as_ref)
        .collect()
}

/// The epoch that a draft gives to this new pepper.
pub fn next_pepper_epoch(known: &CharterFile, pepper_check: Digest) -> i64 {
    let displaced = with_displaced_peppers(known, pepper_check);
    let epochs = displaced.iter().map(|it| it.pepper_epoch);
    i64::from(epochs.fold(known.newest().pepper_epoch, u32::max)) + 1
}

/// Refuses a resolution that needs a new epoch. Under rules 1 to 3, it only warns.
fn check_displaced_peppers(known: &CharterFile, next: &Charter, say: Say) -> Result<(), Failure> {
    const PROBLEM: &str = "a displaced version names another pepper, under which members may have imported their customers. Add --pepper to start a new epoch";
    let mut displaced = with_displaced_peppers(known, next.pepper_check);
    displaced.retain(|it| it.pepper_epoch >= next.pepper_epoch);
    if displaced.iter().any(|it| it.rules >= SUPERSEDE_RULES) {
        return Err(Failure::bad_input(format!("--resolves: {PROBLEM}")));
    }
    if !displaced.is_empty() {
        say(&format!("warning: {PROBLEM}"));
    }
    Ok(())
}

/// Refuses an attempt to cancel a pending pepper, and says what a draft means for the pepper.
///
/// # Errors
/// When the draft reuses a pepper, or needs a new epoch.
pub fn check_pepper(known: &CharterFile, next: &Charter, say: Say) -> Result<(), Failure> {
    let previous = known.newest();
    let epoch = next.pepper_epoch;
    if !next.resolves.is_empty() {
        check_displaced_peppers(known, next, say)?;
    }

    let is_superseding = next.effective_from <= previous.effective_from;
    let mut earlier = scheduled(known);
    earlier.retain(|it| it.effective_from < next.effective_from);
    if epoch > previous.pepper_epoch {
        let is_reused = earlier
            .iter()
            .any(|it| it.pepper_check == next.pepper_check);
        if is_superseding && is_reused {
            return Err(Failure::bad_input(
                "--pepper: an earlier epoch has this pepper, and a rotation cannot be cancelled. Generate a new pepper to replace the pending one",
            ));
        }

        say(&format!(
            "note: keep the pepper as pepper.{epoch} beside your node's configuration. Once this version is applied, you and then every other member run `interlock key fetch-pepper` and restart, before it takes effect"
        ));
        let replaced = previous.pepper_epoch;
        if is_superseding && earlier.last().is_some_and(|it| it.pepper_epoch < replaced) {
            say(&format!(
                "warning: nodes still need the superseded pepper of epoch {replaced}, because one may use it before this version arrives. If no member has installed it, each sets unused_pepper_epochs = [{replaced}]"
            ));
        }
    } else if is_superseding && earlier.last().is_some_and(|it| it.pepper_epoch < epoch) {
        say(&format!(
            "warning: the pepper of epoch {epoch} still takes effect, because a rotation cannot be cancelled. To replace that pepper, add --pepper"
        ));
    }

    let is_pending = scheduled(known)
        .iter()
        .rfind(|it| it.effective_from <= next.issued_at)
        .is_some_and(|current| current.pepper_epoch < epoch);
    if is_pending && epoch == previous.pepper_epoch {
        for (member, _) in previous
            .active()
            .filter(|(id, _)| next.active().all(|it| it.0 != *id))
        {
            say(&format!(
                "warning: {member} may already have fetched the pending pepper of epoch {epoch}. To replace that pepper, add --pepper"
            ));
        }
    }
    Ok(())
}

/// Says what a version holds up, if it takes effect far ahead.
pub fn warn_if_distant(charter: &Charter, say: Say) {
    if charter.rules < SUPERSEDE_RULES
        && let Some(from) = charter
            .effective_from
            .filter(|from| *from > now().plus(DISTANT))
    {
        say(&format!(
            "warning: version {} takes effect at {}, and cannot be cancelled once it is applied, except with --supersede under rules {SUPERSEDE_RULES}. Until then, no later version can change the policy, limits, quotas or the pepper, not even a leaked one. {AT_ONCE}",
            charter.version,
            LocalTime(from)
        ));
    }
}
