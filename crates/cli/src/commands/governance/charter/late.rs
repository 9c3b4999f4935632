//! What is too late: a version whose time has come before it was signed or applied.

use clap::Args;
use interlock_engine::charter::{Charter, NotASuccessor};
use interlock_record::Time;

use crate::clock::now;
use crate::exit::{Failure, say};
use crate::times::LocalTime;

/// Whether a version may be signed or applied although its time has come.
#[derive(Debug, Clone, Copy, Args)]
pub(super) struct Late {
    /// Proceed even though `effective_from` has passed: nodes then recompute all decisions made
    /// since.
    #[arg(long)]
    late: bool,
}

impl Late {
    /// Refuses a version whose time has come, unless that is meant.
    pub(super) fn check(self, charter: &Charter) -> Result<(), Failure> {
        self.check_at(charter.effective_from, now())
    }

    /// Refuses a version whose vote has outlasted the counter's old or new starting time.
    pub(super) fn check_counter(self, previous: &Charter, next: &Charter) -> Result<(), Failure> {
        let now = now();
        if previous.counter_is_undone_by(next, now) {
            return Err(Failure::bad_input(NotASuccessor::CounterStarted.to_string()));
        }
        let is_new =
            |from: Time| Some(from) != previous.counter_from() && Some(from) >= next.issued_at;
        match next.counter_from().filter(|from| is_new(*from) && *from < now && !self.late) {
            None => Ok(()),
            Some(from) => Err(Failure::bad_input(format!(
                "the counter's starting time, {}, has passed: members without its settings would refuse application checks at once. Propose a later --counter-from, or use --late",
                LocalTime(from)
            ))),
        }
    }

    fn check_at(self, from: Option<Time>, now: Time) -> Result<(), Failure> {
        match from.filter(|from| *from < now && !self.late) {
            None => Ok(()),
            Some(from) => Err(Failure::bad_input(format!(
                "effective_from {} has passed: nodes would revise what they have decided since. Propose the version again with a later time; or, if it must be this one, say --late. A version from --supersede needs --late to undo the measures of the policy that it corrects",
                LocalTime(from)
            ))),
        }
    }
}

/// Warns those who publish or review a version whose effective date has passed.
pub(super) fn warn_if_late(charter: &Charter) {
    if let Some(from) = charter.effective_from.filter(|from| *from < now()) {
        say(&format!(
            "warning: effective_from {} has passed, so `charter sign` and `charter apply` need --late",
            LocalTime(from)
        ));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_version_is_late_from_the_instant_after_its_time_on() {
        let at = |micros| Time::from_micros(micros).expect("in range");
        let (strict, late) = (Late { late: false }, Late { late: true });
        for (now, fine) in [(at(9), true), (at(10), true), (at(11), false)] {
            assert_eq!(strict.check_at(Some(at(10)), now).is_ok(), fine, "at {now}");
            assert!(late.check_at(Some(at(10)), now).is_ok());
            assert!(strict.check_at(None, now).is_ok(), "the first version has no such time");
        }
    }
}
