//! Computes the answer to an application check or a drawdown check. It has two parts:
//!
//! - The person's own applications and loans at all lenders, counted by the same rules that the
//!   engine applies to activity in the feeds. Arrears and defaults play no part here.
//! - For each phone, card or device, how many other people have used it, at how many lenders, and
//!   how many of them have defaulted since.

use std::collections::BTreeSet;

use interlock_record::{MemberId, Position, Span, hex};
use interlock_rules::evidence::{Activity, Evidence};
use interlock_rules::timeline::{
    Coverage, EvaluationContext, activity_accounts, activity_counts, attributes,
};
use interlock_wire::counter::{
    Answer, Entry, Identifier, MAX_PEOPLE, MIN_PEOPLE, MetRule, WINDOW_DAYS, time,
};
use interlock_wire::v1;

use crate::index;
use crate::operations::is_shareable;
use crate::transaction::Transaction;
use crate::users::{User, UserSearch};

/// The pseudonyms of the identifiers that may be identity documents.
fn documents(person: &[Identifier]) -> impl Iterator<Item = &Vec<u8>> {
    person
        .iter()
        .filter(|it| !is_shareable(it))
        .flat_map(|it| &it.pseudonyms)
}

impl Transaction {
    /// The counts for a person. `shared` has the indexes in `person` of the phones, cards and devices
    /// whose other users are counted.
    pub(crate) fn answer(&self, caller: MemberId, person: &[Identifier], shared: &[u32]) -> Answer {
        let charters = &self.consortium.charters;
        let at = time(self.now);
        let setting = EvaluationContext::consortium(charters);

        // The activity rules apply to each identifier separately. One that is met has an end.
        let mut rules = Vec::new();
        for (identifier, Identifier { pseudonyms, .. }) in (0..).zip(person) {
            let accounts = activity_accounts(&setting, &self.evidence(pseudonyms.iter()), at);
            let met = accounts.iter().filter(|it| it.until.is_some());
            rules.extend(met.map(|it| MetRule {
                identifier,
                account: Some(it.into()),
            }));
        }

        // The totals cover all identifiers whose activity is the person's own.
        let counted = self.evidence(
            person
                .iter()
                .filter(|it| it.is_counted)
                .flat_map(|it| &it.pseudonyms),
        );

        // The history starts when the charter's counter did, even if this database is younger: one
        // that was set up again gets the earlier entries back from the nodes.
        let created_at = time(self.consortium.created_at);
        let activities = charters
            .counter()
            .map_or(created_at, |it| it.from.min(created_at));
        let coverage = Coverage {
            flags: at,
            activities,
        };
        let attributes = attributes(&setting, &[&self.evidence(documents(person))], coverage, at);

        let mut answer = Answer {
            at: self.now,
            is_recovering: self.recovering_until().is_some(),
            is_partial: self.is_partial(),
            counts: Some(activity_counts(&setting, &counted, at).into()),
            rules,
            attributes: Some(v1::Attributes {
                overdue: Vec::new(),
                ..attributes.into()
            }),
            ..Answer::default()
        };
        for index in shared {
            self.add_shared(&mut answer, caller, person, *index);
        }
        answer
    }

    /// Finds the users of a phone, card or device other than `person`.
    pub(crate) fn user_search(
        &self,
        person: &[Identifier],
    ) -> UserSearch<'_, impl Fn(&MemberId) -> bool + use<'_>> {
        let policy = self.policy();
        UserSearch {
            read: &self.ranges,
            links: &self.links,
            applicant: documents(person).map(|it| index::short(it)).collect(),
            is_trusted: move |member: &MemberId| policy.trust_in(*member) > 0,
        }
    }

    /// All lenders' applications and loans under these pseudonyms, as input for the rules.
    fn evidence<'a>(&self, subjects: impl Iterator<Item = &'a Vec<u8>>) -> Evidence {
        let rows = subjects
            .collect::<BTreeSet<_>>()
            .into_iter()
            .filter_map(|it| self.row(it));
        let activities = rows
            .flat_map(|row| &row.entries)
            .filter_map(|it| activity(it, self.now));
        Evidence {
            activities: activities.collect(),
            ..Evidence::default()
        }
    }

    /// Counts the other users of one identifier at all lenders. If the caller itself has seen at
    /// least [`MIN_PEOPLE`] of them, it also counts those alone.
    fn add_shared(&self, answer: &mut Answer, caller: MemberId, person: &[Identifier], index: u32) {
        let identifier = &person[index as usize];
        let search = self.user_search(person);
        let count = |windows| v1::SharedIdentifier {
            index,
            id_type: identifier.id_type,
            windows,
            review: false,
        };

        let ranges = search.ranges(identifier);
        if !ranges.iter().any(|it| self.ranges.is_cut(it)) {
            answer.fully_read.push(index);
        }

        let found = search.by_lender(&ranges);
        let own: Vec<_> = found
            .users
            .iter()
            .filter(|it| it.lender() == caller)
            .collect();
        if own.len() >= MIN_PEOPLE as usize {
            answer
                .shared_alone
                .push(count(self.windows(&own, |it| *it == caller)));
        }

        let all = search.across_lenders(found);
        let all: Vec<_> = all.iter().collect();
        answer
            .shared
            .push(count(self.windows(&all, &search.is_trusted)));
    }

    /// Counts users, lenders and defaulters in each period of [`WINDOW_DAYS`]. Only the defaults
    /// that trusted members have reported count. A period with too few users gets no counts.
    fn windows(
        &self,
        users: &[&User<'_>],
        is_trusted: impl Fn(&MemberId) -> bool,
    ) -> Vec<v1::SharedWindow> {
        let defaulters: Vec<_> = users
            .iter()
            .copied()
            .filter(|it| it.defaults.iter().any(&is_trusted))
            .collect();
        let policy = self.policy();

        // When each lender last saw one of the users.
        let mut last_uses: Vec<(MemberId, i64)> = Vec::new();
        for (member, at) in users.iter().flat_map(|it| it.uses.iter()) {
            match last_uses.iter_mut().find(|it| it.0 == *member) {
                Some((_, last)) => *last = (*last).max(*at),
                None => last_uses.push((*member, *at)),
            }
        }

        let windows = WINDOW_DAYS.map(|days| {
            let since = self.now - Span::from_days(days).micros();
            let is_recent = |(_, at): &&(MemberId, i64)| *at > since;
            let is_recent_user = |user: &&&User<'_>| user.uses.iter().any(|it| is_recent(&it));

            let lenders: BTreeSet<_> = last_uses
                .iter()
                .filter(is_recent)
                .map(|it| policy.group_of(it.0))
                .collect();
            let [people, lenders, defaulted] = [
                users
                    .iter()
                    .filter(is_recent_user)
                    .take(MAX_PEOPLE as usize)
                    .count(),
                lenders.len(),
                defaulters.iter().filter(is_recent_user).count(),
            ]
            .map(|count| u32::try_from(count).unwrap_or(MAX_PEOPLE));

            let defaulted = defaulted.min(MAX_PEOPLE);
            let counts = v1::SharedCounts {
                people,
                lenders,
                defaulted,
                capped: people == MAX_PEOPLE,
            };
            v1::SharedWindow {
                days: days.into(),
                counts: (people >= MIN_PEOPLE).then_some(counts),
            }
        });
        windows.into()
    }
}

/// An application or loan in the form that the rules take; `None` for a link. Its times are capped
/// at `now`, so that a stored event still counts if the clock is set back.
fn activity(entry: &Entry, now: i64) -> Option<Activity> {
    let closed_at = entry.closed_at.map(|at| at.min(now));
    let retracted_at = if entry.is_retracted() {
        closed_at
    } else {
        None
    };
    let disproved_at = entry.disproved_at();
    let earliest = |at: Option<i64>| at.into_iter().chain(disproved_at).min().map(time);

    Some(Activity {
        kind: entry.kind().try_into().ok()?,
        position: Position::last(entry.member.parse().ok()?, time(entry.recorded_at.min(now))),
        id_type: entry.id_type().try_into().ok()?,
        observed_at: time(entry.observed_at.min(now)),
        journey: (!entry.journey.is_empty()).then(|| hex(&entry.journey)),
        withdrawn_at: earliest(closed_at),
        retracted_at: earliest(retracted_at),
        disputes: Vec::new(),
        answers: Vec::new(),
    })
}
