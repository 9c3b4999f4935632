//! The result of a write as text.

use std::fmt;

use interlock_admin::times::LocalTime;
use interlock_admin::wording::counted;
use interlock_client::Remarks;
use interlock_client::view::{OutcomeView, PublishView, QuotaView, StatementEffect};

use super::{Render, remarks};

impl Render for QuotaView {
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} of {} flags in {} used",
            self.used, self.flags, self.window
        )
    }
}

impl Render for PublishView {
    /// The statements' ids, one a line and first, so that scripts and people find them.
    fn render(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for statement in self
            .statements
            .iter()
            .filter(|statement| !statement.is_empty())
        {
            writeln!(f, "{statement}")?;
        }

        let is_written = |outcome: &&OutcomeView| {
            !matches!(
                outcome.effect,
                StatementEffect::NoEffect | StatementEffect::Refused
            )
        };
        let written = match self.outcomes.len() {
            0 => self.statements.len(),
            _ => self.outcomes.iter().filter(is_written).count(),
        };
        let statements = counted(written, "statement");
        if written == 0 {
            write!(f, "nothing was written")?;
        } else if self.simulated {
            write!(f, "{statements}, simulated here: neither signed nor sent")?;
        } else if self.sequence == 0 {
            write!(f, "{} for the counter", counted(written, "change"))?;
        } else {
            write!(f, "{statements} in record {}", self.sequence)?;
        }

        let counts = |it: &&OutcomeView| it.effect == StatementEffect::InEffect && !it.not_opened;
        let counting = self.outcomes.iter().filter(counts).count();
        if written > 0
            && let Some(time) = self.time.map(LocalTime)
        {
            if counting == written || self.outcomes.is_empty() {
                write!(f, ", in effect from {time}")?;
            } else if counting > 0 {
                write!(f, ", {counting} in effect from {time}")?;
            } else {
                write!(f, ", not in effect")?;
            }
        }

        if let [
            OutcomeView {
                before,
                after,
                in_force_at,
                ..
            },
        ] = &self.outcomes[..]
            && before != after
        {
            write!(f, "; announced: {before} -> {after}")?;
            if let Some(at) = in_force_at.map(LocalTime) {
                write!(f, ", in force from {at}")?;
            }
        }
        if self.repeated_request {
            write!(f, " (written by an earlier call with this idempotency key)")?;
        }
        Ok(())
    }
}

/// What whoever published it must know: which statements are not in effect, or support nothing. The first ones of
/// many.
pub(crate) fn warnings(written: &PublishView) -> Vec<String> {
    const SHOWN: usize = 10;
    let told = |(number, (statement, outcome)): (usize, (&String, &OutcomeView))| {
        let OutcomeView {
            effect,
            stands,
            room_at,
            ..
        } = outcome;
        let stands = stands
            .as_ref()
            .map_or_default(|id| format!("; {id} stands"));
        let room = room_at
            .map(LocalTime)
            .map_or_default(|at| format!("; there is room at {at}"));
        let which = if statement.is_empty() {
            &format!("flag {number}")
        } else {
            statement
        };
        let effect = if outcome.not_opened {
            "NOT_OPENED".to_owned()
        } else {
            effect.to_string()
        };
        let why = remarks(&outcome.into());
        format!("{effect}: {which}: {why}{stands}{room}")
    };

    let mut remarked = (1..)
        .zip(written.statements.iter().zip(&written.outcomes))
        .filter(|(_, (_, outcome))| !Remarks::from(*outcome).is_empty());
    let mut warnings: Vec<String> = remarked.by_ref().take(SHOWN).map(told).collect();
    let more = remarked.count();
    if more > 0 {
        warnings.push(format!("and {more} more (-o json has all)"));
    }

    warnings.extend(
        written
            .quota
            .map(|quota| format!("quota: {}", quota.shown())),
    );
    warnings
}
