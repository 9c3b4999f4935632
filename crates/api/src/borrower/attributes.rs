//! Scorecard attributes for a person, over all of their identity documents.

use std::sync::Mutex;
use std::time::Duration;

use interlock_engine::ledger::{Ledger, Result};
use interlock_engine::local::Profile;
use interlock_engine::replica::{record_at, subject_evidence};
use interlock_record::Time;
use interlock_rules::charter::Charters;
use interlock_rules::timeline::{Coverage, EvaluationContext, attributes};
use interlock_wire::v1;
use tokio::time::Instant;

use crate::{ReadContext, lock};

/// How long the time of the first record is cached. It changes only while a new node catches up.
const FIRST_RECORD_TTL: Duration = Duration::from_secs(60);

/// The time of the consortium's earliest record, and when that was read.
#[derive(Debug, Default)]
pub struct FirstRecord(Mutex<Option<(Time, Instant)>>);

impl FirstRecord {
    /// [`Time::MAX`] while there is no record.
    fn time(&self, ledger: &dyn Ledger, charters: &Charters) -> Result<Time> {
        let cache = || lock(&self.0);
        if let Some((time, _)) = cache().filter(|(_, read)| read.elapsed() < FIRST_RECORD_TTL) {
            return Ok(time);
        }
        let mut first = None;
        for feed in charters.newest().feeds() {
            if let Some(row) = record_at(ledger, feed, 1)? {
                first = first
                    .into_iter()
                    .chain([row.verified()?.header().time])
                    .min();
            }
        }
        *cache() = first.map(|time| (time, Instant::now()));
        Ok(first.unwrap_or(Time::MAX))
    }
}

impl ReadContext {
    /// `None` if no identifier can be an identity document: zeros would look like a clean record.
    pub(crate) fn attributes(
        &self,
        ledger: &dyn Ledger,
        profile: &Profile,
        at: Time,
    ) -> Result<Option<v1::Attributes>> {
        let charters = self.charters.now();
        let documents = profile
            .identifiers
            .iter()
            .filter(|it| it.id_type.is_none() || it.is_document());
        let read = |tag| Ok(subject_evidence(ledger, &charters, tag)?.evidence);
        let tags = documents.flat_map(|it| it.all.iter().copied());
        let evidence = tags.map(read).collect::<Result<Vec<_>>>()?;
        if evidence.is_empty() {
            return Ok(None);
        }

        let first = self.first_record.time(ledger, &charters)?;
        let with_activities = charters.scheduled().iter().find(|it| it.rules >= 2);
        let coverage = Coverage {
            flags: first.max(at.minus(charters.limits_at(at).retention)),
            activities: with_activities.map_or(Time::MAX, |it| {
                it.effective_from.unwrap_or(first).max(first)
            }),
        };

        let setting = EvaluationContext::consortium(&charters);
        let all = v1::Attributes::from(attributes(
            &setting,
            &evidence.iter().collect::<Vec<_>>(),
            coverage,
            at,
        ));
        // Once the members have voted the activity rules out, what the feeds still have is out of date.
        Ok(Some(if self.counter_context.lacks_counter() {
            all
        } else {
            without_activity(all)
        }))
    }
}

/// Only the attributes that come from flags.
pub(crate) fn without_activity(all: v1::Attributes) -> v1::Attributes {
    v1::Attributes {
        running_loans: 0,
        applied: Vec::new(),
        granted: Vec::new(),
        activity_unknown: true,
        ..all
    }
}
