//! What is too late: a version whose time has come before it was signed or applied.

use interlock_record::Time;
use interlock_rules::charter::Charter;

use super::hints::claims_admission;
use crate::clock::now;
use crate::exit::Failure;
use crate::times::LocalTime;
use crate::wording::Say;

/// Refuses a version whose time has come.
///
/// # Errors
/// When it is too late.
pub fn check_date(previous: Option<&Charter>, draft: &Charter, say: Say) -> Result<(), Failure> {
    if let Some(from) = missed_date(previous, draft) {
        return Err(Failure::bad_input(format!(
            "effective_from {from} has passed: nodes would revise what they have decided since. Propose the version again with a later time; or, if it must be this one, say --late. A version from --supersede needs --late to undo the measures of the policy that it corrects"
        )));
    }
    if previous.is_none() && draft.effective_from < Some(now()) {
        say(
            "note: effective_from has passed, which is harmless if the draft only admits members, as its proposer says. Check that with `interlock charter diff`",
        );
    }
    Ok(())
}

/// Refuses a version whose vote has outlasted the counter's new starting time.
///
/// # Errors
/// When it is too late.
pub fn check_counter_date(previous: &Charter, next: &Charter) -> Result<(), Failure> {
    let is_new = |from: Time| Some(from) != previous.counter_from() && Some(from) >= next.issued_at;
    match next
        .counter_from()
        .filter(|from| is_new(*from) && *from < now())
    {
        None => Ok(()),
        Some(from) => Err(Failure::bad_input(format!(
            "the counter's starting time, {}, has passed: members without its settings would refuse application checks at once. Propose a later --counter-from, or use --late",
            LocalTime(from)
        ))),
    }
}

/// Warns those who publish or review a version that needs `--late`.
pub fn warn_if_late(previous: &Charter, draft: &Charter, say: Say) {
    if let Some(from) = missed_date(Some(previous), draft) {
        say(&format!(
            "warning: effective_from {from} has passed, so `charter sign` and `charter apply` need --late"
        ));
    }
}

/// The `--late` option for a suggested command, with a leading space; empty if it is not needed.
pub fn late_option(previous: Option<&Charter>, draft: &Charter) -> &'static str {
    if missed_date(previous, draft).is_some() {
        " --late"
    } else {
        ""
    }
}

/// The draft's date, if it has passed and matters. Without the previous version, its hint decides.
fn missed_date(previous: Option<&Charter>, draft: &Charter) -> Option<LocalTime> {
    let from = draft.effective_from?;
    let is_late = match previous {
        Some(previous) => draft.is_late(previous, now()),
        None => from < now() && !claims_admission(draft),
    };
    is_late.then_some(LocalTime(from))
}
