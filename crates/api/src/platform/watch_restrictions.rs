//! `WatchDecisions` without `early_warnings`, while the node has lost data. A missing customer or override looks
//! like an easing, so only restrictions are sent. The cursor stays before the first event that is held back, so the
//! client gets that event after the acknowledgement, on this connection or another.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use interlock_node::readiness::Verdict;
use interlock_wire::v1;
use interlock_wire::v1::watch_decisions_response::Kind;

use super::watch_decisions::{Filter, Message, page_events, state_end};
use crate::queries::journal_stream::{
    Ended, Heartbeat, JournalRange, MessageSender, send_journal_while,
};
use crate::{ReadContext, lock};

/// Whether messages have cursors.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cursors {
    Sent,
    /// The client still needs its snapshot. It would also take a heartbeat for the end of that, so it gets none.
    Withheld,
}

/// The easings that are held back, with at most one measure for each subject, kind of change or customer.
#[derive(Debug, Default)]
struct HeldEasings {
    /// The last entry before the first event that is held back.
    resume_after: Option<u64>,
    /// The measure that the client still has, by subject, change and scope.
    subjects: BTreeMap<(Vec<u8>, i32, i32), i32>,
    /// The measure that it still enforces, by customer reference.
    customers: BTreeMap<String, i32>,
}

/// Sends restrictions until the loss is acknowledged, and returns the entry after which the stream continues.
pub(super) async fn send_restrictions(
    context: &ReadContext,
    filter: &Arc<Filter>,
    range: JournalRange,
    cursors: Cursors,
    sender: &MessageSender<Message>,
) -> Result<u64, Ended> {
    let held = Mutex::new(HeldEasings::default());
    let held = || lock(&held);
    let message = |number, kind| Message {
        kind: Some(kind),
        cursor: match cursors {
            Cursors::Sent => range.cursor(&context.store, number).to_string(),
            Cursors::Withheld => String::new(),
        },
    };

    // An event has the customer's current measure, which a later entry of the backlog may have eased.
    if filter.customers {
        let backlog = JournalRange {
            through: Some(context.journal_end()),
            ..range
        };
        let note = |page| async {
            let events = page_events(context, filter, page).await?;
            held().note(&events);
            Ok(Vec::new())
        };
        let silent = Heartbeat {
            verdict: Verdict::default(),
            early_warnings: false,
            message: |_, _, _| None,
        };
        let noted = send_journal_while(context, backlog, sender, note, silent, |_| true);
        if let Err(Some(status)) = noted.await {
            return Err(Some(status));
        }
    }

    let messages = |page| async {
        let events = page_events(context, filter, page).await?;
        let restrictions = held().restrictions(events).into_iter();
        let messages = restrictions.map(|(number, event)| message(number, Kind::Event(event)));
        Ok(messages.collect())
    };
    let heartbeat = Heartbeat {
        verdict: Verdict::default(),
        early_warnings: false,
        message: |number, verdict, _| {
            let end = state_end(context, filter, 0, verdict, false);
            (cursors == Cursors::Sent).then(|| message(held().position(number), end))
        },
    };
    let goes_on = |verdict: &Verdict| filter.holds_easings(verdict);
    let sent = send_journal_while(context, range, sender, messages, heartbeat, goes_on).await?;
    Ok(held().position(sent))
}

/// A decision of a postponed snapshot as an event, if it restricts anyone.
pub(super) fn as_restriction(filter: &Filter, decision: v1::SubjectDecision) -> Option<Kind> {
    let event = v1::DecisionEvent {
        change: v1::DecisionChange::Applied.into(),
        scope: v1::Scope::Local.into(),
        subject: decision.subject,
        to: decision.apply,
        applied_because: decision.applied_because,
        customers: decision.customers,
        ..Default::default()
    };
    (event.to > event.from && filter.wants_change(event.change)).then_some(Kind::Event(event))
}

impl HeldEasings {
    /// The cursor's entry for a client that has been sent the restrictions up to entry `number`.
    fn position(&self, number: u64) -> u64 {
        self.resume_after.map_or(number, |it| it.min(number))
    }

    /// Notes the measures that these events would ease.
    fn note(&mut self, events: &[(u64, v1::DecisionEvent)]) {
        for (_, event) in events.iter().filter(|(_, it)| it.to < it.from) {
            if event.customers.is_empty() {
                let kept = self.subjects.entry(key(event)).or_default();
                *kept = event.from.max(*kept);
            } else if event.change() == v1::DecisionChange::Applied {
                for customer in &event.customers {
                    let kept = self
                        .customers
                        .entry(customer.reference.clone())
                        .or_default();
                    *kept = event.from.max(*kept);
                }
            }
        }
    }

    /// The events that ease nothing that the client has, each with its [position](Self::position).
    fn restrictions(
        &mut self,
        events: Vec<(u64, v1::DecisionEvent)>,
    ) -> Vec<(u64, v1::DecisionEvent)> {
        self.note(&events);
        let mut restrictions = Vec::new();
        for (number, mut event) in events {
            let kept = self.subjects.get(&key(&event)).copied().unwrap_or_default();
            let restricts = event.to > event.from && event.to >= kept;

            let customers = event.customers.len();
            event.customers.retain(|it| {
                let kept = self.customers.get(&it.reference).copied();
                it.apply >= event.to.max(kept.unwrap_or_default())
            });
            let is_whole = event.customers.len() == customers;

            if !restricts || !is_whole {
                self.resume_after.get_or_insert(event.number - 1);
            }
            if restricts && (is_whole || !event.customers.is_empty()) {
                restrictions.push((self.position(number), event));
            }
        }
        restrictions
    }
}

fn key(event: &v1::DecisionEvent) -> (Vec<u8>, i32, i32) {
    (event.subject.clone(), event.change, event.scope)
}

#[cfg(test)]
mod tests {
    use v1::Measure::{Lock, None as Clear, Review};

    use super::*;

    /// The entries and cursors of the events that are sent. Each event is on a subject, with a customer's measure.
    fn sent(events: &[(u8, [v1::Measure; 2], Option<v1::Measure>)]) -> Vec<(u64, u64)> {
        let events = (1..).zip(events).map(|(number, (tag, [from, to], apply))| {
            let customer = apply.map(|apply| v1::CustomerDecision {
                reference: "C-1".to_owned(),
                apply: apply.into(),
                ..Default::default()
            });
            let event = v1::DecisionEvent {
                number,
                change: v1::DecisionChange::Applied.into(),
                subject: vec![*tag],
                from: (*from).into(),
                to: (*to).into(),
                customers: customer.into_iter().collect(),
                ..Default::default()
            };
            (number, event)
        });
        let sent = HeldEasings::default().restrictions(events.collect());
        sent.iter().map(|(at, it)| (it.number, *at)).collect()
    }

    #[test]
    fn a_restriction_below_a_held_measure_is_an_easing() {
        let events = [
            (1, [Clear, Review], None),
            (2, [Lock, Clear], None),
            (2, [Clear, Review], None),
            (3, [Clear, Review], None),
            (2, [Review, Lock], None),
        ];
        assert_eq!(sent(&events), [(1, 1), (4, 1), (5, 1)]);
    }

    #[test]
    fn a_restriction_on_one_identifier_does_not_ease_the_customer() {
        let events = [
            (1, [Clear, Review], Some(Review)),
            (2, [Lock, Clear], Some(Review)),
        ];
        assert_eq!(sent(&events), []);
        assert_eq!(sent(&events[..1]), [(1, 1)]);
    }
}
