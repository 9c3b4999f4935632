//! `WatchDecisions` for raw identifiers. The state and the APPLIED events are the person's, as in a
//! look-up. Other events are passed on for each of the person's tags.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use interlock_engine::ledger::Result;
use interlock_engine::local::Profile;
use interlock_engine::replica::{JournalEntry, JournalEvent, JournalPage, LocalEvent};
use interlock_record::{Measure, SubjectTag};
use interlock_wire::v1;

use super::watch_customers::measure_of;
use super::watch_decisions::{
    Filter, applied_event, decision_event, entry_event, evaluation_time, snapshot_time,
};
use crate::borrower::Borrower;
use crate::{ReadContext, lock};

/// The people of one watch.
pub(super) struct WatchedPeople(Mutex<People>);

struct People {
    all: Vec<Watched>,
    /// Indexes into `all`, by every tag that has been theirs during the watch.
    by_tag: BTreeMap<SubjectTag, BTreeSet<usize>>,
}

struct Watched {
    borrower: Borrower,
    /// The measure that the client knows, and the tag under which it was sent.
    sent: Option<(SubjectTag, Measure)>,
}

impl WatchedPeople {
    pub(super) fn new(borrowers: Vec<Borrower>) -> Self {
        let mut people = People {
            all: Vec::new(),
            by_tag: BTreeMap::new(),
        };
        for (index, borrower) in borrowers.into_iter().enumerate() {
            for tag in borrower.tags() {
                people.by_tag.entry(tag).or_default().insert(index);
            }
            people.all.push(Watched {
                borrower,
                sent: None,
            });
        }
        Self(Mutex::new(people))
    }

    /// Forgets which measures the client knows, as at the start of a resumed stream.
    pub(super) fn forget_sent(&self) {
        let mut people = lock(&self.0);
        for person in &mut people.all {
            person.sent = None;
        }
    }

    /// The decision of each person who has one, or for whom the node cannot tell. Blocks.
    pub(super) fn state(
        &self,
        context: &ReadContext,
        filter: &Filter,
    ) -> Result<Vec<v1::SubjectDecision>> {
        let mut people = lock(&self.0);
        let at = snapshot_time(context)?;
        let mut state = BTreeMap::new();
        for index in 0..people.all.len() {
            let profile = people.profile(context, index)?;
            let Watched { borrower, sent } = &mut people.all[index];
            let person = context.decide(borrower, &profile, at);
            let Some(decision) = person.of_identifier(borrower.preferred().current) else {
                continue;
            };
            let Some(subject) = SubjectTag::from_slice(&decision.subject) else {
                continue;
            };
            *sent = Some((subject, measure_of(decision.apply)));

            let consortium = person
                .tags
                .iter()
                .filter_map(|tag| tag.decision.consortium.as_ref());
            let measures = consortium
                .clone()
                .flat_map(|it| [it.announced, it.effective]);
            let measures: Vec<Measure> = measures.chain([decision.apply]).map(measure_of).collect();
            let is_decided =
                decision.apply > 0 || consortium.clone().any(|it| it.since.or(it.until).is_some());
            if (is_decided || !decision.warning.is_empty()) && filter.wants(subject, &measures) {
                state.insert(subject, decision);
            }
        }
        Ok(state.into_values().collect())
    }

    /// The events of a page, each with the entry after which a client would resume. Blocks.
    pub(super) fn events(
        &self,
        context: &ReadContext,
        filter: &Filter,
        page: &JournalPage,
    ) -> Result<Vec<(u64, v1::DecisionEvent)>> {
        let mut people = lock(&self.0);
        let mut all = Vec::new();
        for entry in &page.entries {
            let Some(tag) = subject_of(&entry.event) else {
                continue;
            };
            let mut events = Vec::new();
            for index in people.candidates(context, tag)? {
                let profile = people.profile(context, index)?;
                for event in people.all[index].events(context, &profile, (tag, entry), filter) {
                    if !events.contains(&event) {
                        events.push(event);
                    }
                }
            }
            // The cursor passes the entry only with its last event.
            let last = events.pop();
            all.extend(events.into_iter().map(|event| (entry.number - 1, event)));
            all.extend(last.map(|event| (entry.number, event)));
        }
        Ok(all)
    }
}

impl People {
    fn profile(&mut self, context: &ReadContext, index: usize) -> Result<Profile> {
        let profile = context.profile(&self.all[index].borrower)?;
        for rows in &profile.tags {
            self.by_tag.entry(rows.tag).or_default().insert(index);
        }
        Ok(profile)
    }

    /// The people who may have a tag. Customers and their identifiers can change during the watch.
    fn candidates(&self, context: &ReadContext, tag: SubjectTag) -> Result<BTreeSet<usize>> {
        let mut tags = vec![tag];
        if context.writer.has_customers() {
            for member in context.local_row(tag)?.customers {
                tags.extend(
                    context
                        .customer(&member.reference)?
                        .unwrap_or_default()
                        .subjects(),
                );
            }
        }
        Ok(tags
            .iter()
            .filter_map(|tag| self.by_tag.get(tag))
            .flatten()
            .copied()
            .collect())
    }
}

impl Watched {
    /// What an entry about `tag` means for this person.
    fn events(
        &mut self,
        context: &ReadContext,
        profile: &Profile,
        (tag, entry): (SubjectTag, &JournalEntry),
        filter: &Filter,
    ) -> Vec<v1::DecisionEvent> {
        let now = evaluation_time(context.now(), entry.recorded_at);
        let person = context.decide(&self.borrower, profile, now);
        let own = person.tags.iter().find(|it| it.rows.tag == tag);
        let differs_from_tag =
            own.is_some_and(|it| it.adjusted.is_some() && it.rows.local.is_some());

        // While only this tag matters, the journal has the person's exact history.
        let is_alone = self.borrower.preferred().all.contains(&tag)
            && !differs_from_tag
            && person.tags.iter().all(|it| {
                it.rows.tag == tag
                    || (it.rows.scope().transitions.is_empty()
                        && it.decision.apply == 0
                        && it.local().overriding.is_none()
                        && it.local().exemption.is_none())
            });

        let mut events = Vec::new();
        let (before, at) = match &entry.event {
            JournalEvent::Local(LocalEvent::Applied { to, .. })
                if is_alone
                    && self
                        .sent
                        .is_none_or(|(under, known)| under == tag || known == Measure::None) =>
            {
                self.sent = Some((tag, *to));
                return decision_event(entry, filter).into_iter().collect();
            }
            JournalEvent::Local(LocalEvent::Applied { from, at, .. }) if own.is_some() => {
                (*from, *at)
            }
            JournalEvent::Local(LocalEvent::Customer {
                measure: Measure::None,
                ..
            }) => {
                return events;
            }
            JournalEvent::Local(
                LocalEvent::Customer { measure, .. }
                | LocalEvent::CustomerApplied { from: measure, .. },
            ) if !is_alone && self.borrower.preferred().is_document() => {
                (*measure, entry.recorded_at)
            }
            JournalEvent::Local(LocalEvent::Acted { .. } | LocalEvent::Expired { .. })
                if own.is_some() && !is_alone =>
            {
                let in_force = profile
                    .tags
                    .iter()
                    .map(|rows| rows.scope().in_force(entry.recorded_at));
                (in_force.max().unwrap_or(Measure::None), entry.recorded_at)
            }
            JournalEvent::Effective(decided) | JournalEvent::Revised { decided, .. }
                if differs_from_tag =>
            {
                events.extend(decision_event(entry, filter));
                (decided.from, decided.at)
            }
            _ if own.is_some() => return decision_event(entry, filter).into_iter().collect(),
            _ => return events,
        };

        let Some(decision) = person.of_identifier(self.borrower.preferred().current) else {
            return events;
        };
        let to = measure_of(decision.apply);
        let (subject, from) = self.sent.unwrap_or((
            SubjectTag::from_slice(&decision.subject).unwrap_or(tag),
            before,
        ));
        // Entries on several of the person's tags can lead to the same measure, which is sent only once.
        if self.sent.replace((subject, to)) != Some((subject, to)) {
            let event = entry_event(entry, filter, applied_event(subject, [from, to], at));
            events.extend(event.map(|event| v1::DecisionEvent {
                applied_because: decision.applied_because,
                ended: if to < from { event.ended } else { None },
                ..event
            }));
        }
        events
    }
}

/// The tag of an entry that is a decision event or can change a person's measure.
const fn subject_of(event: &JournalEvent) -> Option<SubjectTag> {
    match event {
        JournalEvent::Announced(decided)
        | JournalEvent::Effective(decided)
        | JournalEvent::Revised { decided, .. } => Some(decided.subject),
        JournalEvent::Local(
            LocalEvent::Applied { subject, .. }
            | LocalEvent::Simulated { subject, .. }
            | LocalEvent::Acted { subject, .. }
            | LocalEvent::Expired { subject, .. }
            | LocalEvent::Customer { subject, .. }
            | LocalEvent::CustomerApplied { subject, .. },
        ) => Some(*subject),
        _ => None,
    }
}
