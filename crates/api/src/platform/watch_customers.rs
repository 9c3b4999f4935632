//! Decisions on this member's own customers, with the platform's references: the state and the events of
//! `WatchDecisions` with `customers`.

use interlock_engine::ledger::rows::{CustomerRow, DecisionRow};
use interlock_engine::ledger::{Result, Row, reference_of_key};
use interlock_engine::replica::{JournalEvent, JournalPage, LocalEvent};
use interlock_record::{Measure, SubjectTag};
use interlock_wire::v1;

use super::watch_decisions::{
    Filter, applied_event, decision_event, entry_event, evaluation_time, snapshot_time,
};
use crate::{ReadContext, decode_row};

/// The decisions on these customers that pass the filter. What was never decided, or is over, is left out.
pub(super) fn customers_state(
    context: &ReadContext,
    filter: &Filter,
    rows: &[Row],
) -> Result<Vec<v1::SubjectDecision>> {
    let at = snapshot_time(context)?;
    let mut state = Vec::new();
    for (key, value) in rows {
        let Some(reference) = reference_of_key(key) else {
            continue;
        };
        if is_undecided(context, &decode_row(value)?)? {
            continue;
        }
        let (customer, mut decisions) = context.customer_decision(reference, at)?;
        decisions.retain(|decision| {
            let consortium = decision.consortium.as_ref();
            let (announced, effective) =
                consortium.map_or_default(|it| (it.announced, it.effective));
            let measures = [announced, effective, decision.apply];
            let subject = SubjectTag::from_slice(&decision.subject);
            measures.iter().any(|measure| *measure > 0)
                && subject.is_some_and(|subject| filter.wants(subject, &measures.map(measure_of)))
        });
        state.extend(decisions.into_iter().map(|decision| v1::SubjectDecision {
            customers: vec![customer.clone()],
            ..decision
        }));
    }
    Ok(state)
}

/// Whether a customer certainly has no measure. Most have none, and this is far cheaper than deciding.
fn is_undecided(context: &ReadContext, customer: &CustomerRow) -> Result<bool> {
    for tag in customer.subjects() {
        if context.row::<DecisionRow>(tag)?.is_some() {
            return Ok(false);
        }
    }
    Ok(customer.applied.is_none())
}

pub(super) fn measure_of(number: i32) -> Measure {
    let measure = u32::try_from(number).ok().and_then(Measure::from_number);
    measure.unwrap_or(Measure::None)
}

/// The events of a page that are about customers, with the numbers of their entries. Each carries the
/// customer's current measure, so that a late event does not bring back one that has ended.
pub(super) fn customers_events(
    context: &ReadContext,
    filter: &Filter,
    page: &JournalPage,
) -> Result<Vec<(u64, v1::DecisionEvent)>> {
    let mut events = Vec::new();
    for entry in &page.entries {
        let (event, named) = match &entry.event {
            JournalEvent::Local(LocalEvent::Customer {
                subject,
                reference,
                measure,
                is_added,
                at,
            }) => {
                let none = Measure::None;
                let measure = *measure;
                let (from, to) = if *is_added {
                    (none, measure)
                } else {
                    (measure, none)
                };
                let (subject, measures, event) = applied_event(*subject, [from, to], *at);
                // It stands in for the end of any earlier measure, so it passes `at_least`.
                let measures = if measure == none {
                    [filter.at_least, none]
                } else {
                    measures
                };
                (
                    entry_event(entry, filter, (subject, measures, event)),
                    Some(reference),
                )
            }
            JournalEvent::Local(LocalEvent::CustomerApplied {
                subject,
                reference,
                from,
                to,
                at,
            }) => (
                entry_event(entry, filter, applied_event(*subject, [*from, *to], *at)),
                Some(reference),
            ),
            _ => (decision_event(entry, filter), None),
        };
        let Some(event) = event else { continue };

        let mut references = match (named, SubjectTag::from_slice(&event.subject)) {
            // It concerns this customer alone.
            (Some(reference), _) => vec![reference.clone()],
            (None, Some(subject)) => context.references(subject)?,
            (None, None) => continue,
        };
        references.dedup();
        if references.is_empty() {
            continue;
        }

        let at = evaluation_time(context.now(), entry.recorded_at);
        let customers = references.iter().map(|reference| {
            context
                .customer_decision(reference, at)
                .map(|(customer, _)| customer)
        });
        let customers = customers.collect::<Result<_, _>>()?;
        events.push((entry.number, v1::DecisionEvent { customers, ..event }));
    }
    Ok(events)
}
