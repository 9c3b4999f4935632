//! Journals changes of a customer's measure that no tag's event shows.
//!
//! Usually that measure is the most severe one of the customer's tags. It differs if, for example, a
//! phone is shared with a customer of another group, or an action on a document covers a later phone.

use interlock_record::Measure;
use interlock_rules::charter::Charters;
use interlock_rules::policy::Schedule;

use crate::ledger::rows::{
    CustomerCountsRow, CustomerRow, EffectiveRow, LocalRow, StoredRow as _, measure,
};
use crate::ledger::{CUSTOMERS, Column, Ledger, Result, customer_key, end_of_prefix, pages};
use crate::local::{AppliedReason, ApplyInputs, Profile, TagRows};
use crate::replica::decide::Decisions;
use crate::replica::step::journal::{JournalEvent, LocalEvent};
use crate::replica::step::work::Work;

/// How many customers a recount reads at a time.
const RECOUNT_PAGE: usize = 10_000;

impl Decisions {
    /// Counts the customers by their peppers again, because the stored rows or counts may lack
    /// the peppers. Without rival peppers, their epochs are enough.
    pub(crate) fn recount_cohorts(
        &mut self,
        ledger: &dyn Ledger,
        charters: &Charters,
    ) -> Result<()> {
        if charters.with_rival_peppers().is_empty() {
            return Ok(());
        }
        let mut counts = CustomerCountsRow::default();
        let end = end_of_prefix(CUSTOMERS);
        for page in pages(ledger, Column::Local, CUSTOMERS.to_vec(), end, RECOUNT_PAGE) {
            for (_, value) in page? {
                counts.add(&CustomerRow::decode(&value)?);
            }
        }
        self.customers.cohorts = counts.cohorts;
        Ok(())
    }

    /// Compares the measure of each touched customer with what the journal has shown.
    pub(crate) fn journal_customers(
        &mut self,
        charters: &Charters,
        work: &mut Work<'_>,
    ) -> Result<()> {
        let touched = std::mem::take(&mut self.touched_customers);
        if touched.is_empty() {
            return Ok(());
        }

        let now = work.now;
        let policies = self.own_policies(charters);
        let apply = |rows: &TagRows, local: &LocalRow| {
            let ground = ApplyInputs {
                scope: rows.scope(),
                policies: &policies,
                local,
            };
            self.applied(&ground, now).measure
        };

        for reference in touched {
            let profile = Profile::read(
                &work.draft,
                &[],
                Some(&reference),
                charters.at(now).pepper_epoch,
            )?;
            let for_person = profile
                .tags
                .iter()
                .map(|rows| (apply(rows, &profile.local(rows, &self.settings)), rows.tag));
            let Some((to, subject)) = for_person.max() else {
                continue;
            };
            let Some(row) = profile.customers.get(&reference) else {
                continue;
            };

            let by_tags = profile
                .tags
                .iter()
                .filter_map(|rows| Some(apply(rows, rows.local.as_ref()?)))
                .max()
                .unwrap_or(to);
            // The row has the journaled measure only while it differs from that of the tags. Otherwise the
            // tags' own events have already shown it.
            let from = row.applied.map_or(by_tags, measure);
            let applied = (to != by_tags).then(|| to.number().into());
            let last_change = self.last_change((&profile, row), to, &policies, work);
            if (applied, last_change) != (row.applied, row.last_change) {
                work.draft.put(
                    customer_key(&reference),
                    &CustomerRow {
                        applied,
                        last_change,
                        ..row.clone()
                    },
                );
            }

            if from != to {
                let event = LocalEvent::CustomerApplied {
                    subject,
                    reference,
                    from,
                    to,
                    at: now,
                };
                work.events.push(JournalEvent::Local(event));
            }
        }

        work.write_events();
        Ok(())
    }

    /// The customer's measure and its start. It is forgotten with the last decision.
    fn last_change(
        &self,
        (profile, row): (&Profile, &CustomerRow),
        to: Measure,
        policies: &Schedule,
        work: &Work<'_>,
    ) -> Option<EffectiveRow> {
        if profile.tags.iter().all(|rows| rows.decision.is_none()) {
            return None;
        }
        let before = row.last_change;
        if before.map_or(Measure::None, |it| measure(it.measure)) == to {
            return before;
        }

        // A new customer's limit leaves no trace under a shared tag.
        let is_capped = |rows| {
            let local = profile.local(rows, &self.settings);
            let ground = ApplyInputs {
                scope: rows.scope(),
                policies,
                local: &local,
            };
            profile.is_shared(rows) && ground.apply(work.now).because == AppliedReason::Group
        };
        let mut adjusted = profile
            .tags
            .iter()
            .filter(|rows| work.adjusted.contains(&rows.tag));
        let start = if adjusted.any(|rows| before.is_some() || is_capped(rows)) {
            work.now
        } else {
            profile
                .since(&self.settings, policies, work.now)
                .unwrap_or(work.now)
        };

        let at = before.map_or(start.micros(), |it| it.at.max(start.micros()));
        Some(EffectiveRow {
            at,
            measure: to.number().into(),
        })
    }
}
