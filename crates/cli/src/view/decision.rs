//! The freshness of an answer as text.

use std::fmt;

use interlock_admin::times::LocalTime;
use interlock_client::view::{FreshnessView, UnreadableCharterView, member_list};
use interlock_i18n::Language;

use super::{Render, time_or_dash};
use crate::screen;

impl Render for UnreadableCharterView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe(&time_or_dash(self.issued_at)))
    }
}

impl Render for FreshnessView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.as_of.map(LocalTime) {
            Some(as_of) => write!(f, "as of {as_of}")?,
            None => write!(f, "as of an unknown time")?,
        }
        if let Some(verdict) = self.degraded() {
            let reasons: Vec<_> = verdict.reasons.iter().map(|reason| reason.name()).collect();
            write!(f, ", perhaps behind: degraded ({})", reasons.join(", "))?;
        } else if self.members_unheard.is_empty() {
            write!(f, ", in contact with every member")?;
        } else if screen::is_for_people()
            && let Some(members) = member_list(&self.members_unheard)
        {
            let members = members.text(Language::English);
            write!(f, ", perhaps behind: no recent contact with {members}")?;
        } else {
            write!(
                f,
                ", perhaps behind: no recent contact with {}",
                self.members_unheard.join(", ")
            )?;
        }

        if let Some(charter) = &self.unreadable_charter {
            write!(f, "\nBEHIND {}", charter.shown())?;
        }
        if self.missing_statements > 0 {
            write!(
                f,
                "\nINCOMPLETE: this node still fetches {} statements from other members",
                self.missing_statements
            )?;
        }
        match &self.clock {
            Some(clock) if clock.problem.is_some() => {
                write!(
                    f,
                    "\nCLOCK {}. A measure may be missing here, or may be over",
                    clock.shown()
                )
            }
            _ => Ok(()),
        }
    }
}
