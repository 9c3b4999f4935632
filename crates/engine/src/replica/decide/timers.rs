//! Decides again on the subjects whose timers are due.

use interlock_record::mutants::{Mutant, mutated};
use interlock_record::{SubjectTag, Time};
use interlock_rules::charter::Charters;

use super::{Decisions, Evaluated, Stored};
use crate::ledger::{
    Column, Ledger as _, MAX_BATCHED_TIMERS, Result, timer_due, timer_key, timer_subjects,
    timers_through,
};
use crate::replica::step::heads::Heads;
use crate::replica::step::work::Work;

impl Decisions {
    /// Fires the timers that are due, up to the limit of a step.
    pub(crate) fn fire_timers(
        &mut self,
        charters: &Charters,
        heads: &Heads,
        work: &mut Work<'_>,
    ) -> Result<()> {
        work.write_events();
        let mut due = self.take_due_timers(work)?;
        if due.is_empty() || mutated(Mutant::TimersLost) {
            return Ok(());
        }

        due.sort_unstable();
        let subjects: Vec<_> = due.iter().map(|(_, subject)| *subject).collect();
        Stored::prefetch(&subjects, &mut work.draft)?;
        for (at, subject) in due {
            let mut stored = Stored::read(subject, &work.draft)?;
            // A batch still lists subjects whose timers have moved since.
            if let Some(decided) = &mut stored.decision
                && decided.due.take_if(|due| *due == at.micros()).is_some()
            {
                let evaluated = Evaluated::unchanged(decided);
                self.decide(
                    subject,
                    (stored, evaluated),
                    (charters, heads.digest()),
                    work,
                )?;
            }
        }

        work.write_decided();
        Ok(())
    }

    /// Removes the rows of the earliest timers that are due, and returns those timers.
    fn take_due_timers(&mut self, work: &mut Work<'_>) -> Result<Vec<(Time, SubjectTag)>> {
        let limit = work.limits.step_timers;
        let to = timers_through(work.now);
        // Start after the fired timers: a range from the start would read their tombstones.
        let mut from = timer_key(self.fired_through, SubjectTag([0; 32]));

        let mut due = Vec::new();
        // Few rows at first, because each may be a batch.
        let mut wanted = limit.div_ceil(MAX_BATCHED_TIMERS);
        loop {
            let rows = work.draft.range(Column::Timers, &from, &to, wanted)?;
            let is_last_page = rows.len() < wanted;
            for (key, value) in rows {
                if let Some(at) = timer_due(&key) {
                    due.extend(timer_subjects(&key, &value).map(|subject| (at, subject)));
                    self.fired_through = at;
                }
                from.clone_from(&key);
                work.draft.remove(Column::Timers, key);
                if due.len() >= limit {
                    return Ok(due);
                }
            }

            if is_last_page {
                self.fired_through = work.now;
                return Ok(due);
            }
            wanted = limit - due.len();
        }
    }
}
