//! The counts in the answer to a check: lenders by the engine's rules, and the users of shared identifiers.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::slice::from_ref;

use interlock_engine::evidence::{Activity, Evidence};
use interlock_engine::timeline::{
    Coverage, EvaluationContext, activity_accounts, activity_counts, attributes,
};
use interlock_record::{IdType, MemberId, Position, Span, hex};
use interlock_wire::counter::{
    Answer, Entry, Identifier, LinkRow, MAX_PEOPLE, MIN_PEOPLE, MetRule, WINDOW_DAYS, time,
};
use interlock_wire::v1;
use prost::Message as _;

use crate::index;
use crate::store::{Query, Range};
use crate::transaction::Transaction;

/// How many of an identifier's links are read: at first, and if those are of too few people.
pub(crate) const LINKS_READ: [usize; 2] = [128, 1_024];

/// One of the people who have used an identifier.
struct User {
    /// Prefixes of the pseudonyms of the person's documents.
    documents: Vec<u64>,
    /// Each lender, with the time of the last use there.
    uses: Vec<(MemberId, i64)>,
    has_defaulted: bool,
}

impl User {
    fn has_any(&self, documents: &[u64]) -> bool {
        self.documents.iter().any(|it| documents.contains(it))
    }

    fn absorb(&mut self, other: Self) {
        self.uses.extend(other.uses);
        self.has_defaulted |= other.has_defaulted;
    }
}

/// The pseudonyms of the identifiers that may be identity documents.
fn documents(person: &[Identifier]) -> impl Iterator<Item = &Vec<u8>> {
    let is_document = |it: &&Identifier| it.id_type().try_into().map_or(true, IdType::is_document);
    person.iter().filter(is_document).flat_map(|it| &it.pseudonyms)
}

impl Transaction {
    /// `shared` has the indexes of the phones, cards and devices whose users are counted.
    pub(crate) fn answer(&self, person: &[Identifier], shared: &[u32]) -> Answer {
        let (charters, at) = (&self.consortium.charters, time(self.now));
        let setting = EvaluationContext::consortium(charters);
        let mut rules = Vec::new();
        for (identifier, Identifier { pseudonyms, .. }) in (0..).zip(person) {
            let accounts = activity_accounts(&setting, &self.evidence(pseudonyms.iter()), at);
            let met = accounts.iter().filter(|it| it.until.is_some());
            rules.extend(met.map(|it| MetRule { identifier, account: Some(it.into()) }));
        }
        let counted =
            self.evidence(person.iter().filter(|it| it.is_counted).flat_map(|it| &it.pseudonyms));
        // A database that was set up again gets the earlier entries back from the nodes.
        let created_at = time(self.consortium.created_at);
        let activities = charters.counter().map_or(created_at, |it| it.from.min(created_at));
        let coverage = Coverage { flags: at, activities };
        let attributes = attributes(&setting, &[&self.evidence(documents(person))], coverage, at);
        Answer {
            exempt: Vec::new(),
            at: self.now,
            counts: Some(activity_counts(&setting, &counted, at).into()),
            rules,
            attributes: Some(v1::Attributes { overdue: Vec::new(), ..attributes.into() }),
            shared: shared.iter().map(|index| self.shared_identifier(person, *index)).collect(),
            ..Answer::default()
        }
    }

    /// Asks for as many of an identifier's links as it takes to count its users.
    pub(crate) fn want_links(&self, person: &[Identifier], index: u32, query: &mut Query) {
        for range in newest_links(&person[index as usize]) {
            if self.cut_at(&range).is_some()
                && self.other_users(person, from_ref(&range)).len() < MAX_PEOPLE as usize
            {
                query.ranges.insert(extended(&range));
            }
            query.ranges.insert(range);
        }
    }

    fn evidence<'a>(&self, subjects: impl Iterator<Item = &'a Vec<u8>>) -> Evidence {
        let rows = subjects.collect::<BTreeSet<_>>().into_iter().filter_map(|it| self.row(it));
        let activities = rows.flat_map(|row| &row.entries).filter_map(|it| activity(it, self.now));
        Evidence { activities: activities.collect(), ..Evidence::default() }
    }

    fn shared_identifier(&self, person: &[Identifier], index: u32) -> v1::SharedIdentifier {
        let (identifier, policy) =
            (&person[index as usize], self.consortium.charters.policy_at(time(self.now)));
        let ranges: Vec<_> = newest_links(identifier)
            .map(|it| Some(extended(&it)).filter(|it| self.has_read(it)).unwrap_or(it))
            .collect();
        let users = self.other_users(person, &ranges);
        let windows = WINDOW_DAYS.map(|days| {
            let is_recent =
                |(_, at): &&(MemberId, i64)| self.now - at < Span::from_days(days).micros();
            let users = || users.iter().filter(|it| it.uses.iter().any(|it| is_recent(&it)));
            let uses = users().flat_map(|it| &it.uses).filter(is_recent);
            let mut members: Vec<_> = uses.map(|(member, _)| member).collect();
            members.dedup();
            let lenders: BTreeSet<_> = members.into_iter().map(|it| policy.group_of(*it)).collect();
            let [people, lenders, defaulted] =
                [users().count(), lenders.len(), users().filter(|it| it.has_defaulted).count()]
                    .map(|count| u32::try_from(count).unwrap_or(MAX_PEOPLE));
            let [people, defaulted] = [people, defaulted].map(|it| it.min(MAX_PEOPLE));
            let counts =
                v1::SharedCounts { people, lenders, defaulted, capped: people == MAX_PEOPLE };
            v1::SharedWindow { days: days.into(), counts: (people >= MIN_PEOPLE).then_some(counts) }
        });
        v1::SharedIdentifier {
            index,
            id_type: identifier.id_type,
            windows: windows.into(),
            review: false,
        }
    }

    /// The users other than `person`. Documents are joined only within the lender that sent
    /// them together, so that one lender cannot merge the people whom others have seen.
    fn other_users(&self, person: &[Identifier], ranges: &[Range]) -> Vec<User> {
        let policy = self.consortium.charters.policy_at(time(self.now));
        let trusted = |member: &str| member.parse().ok().filter(|it| policy.trust_in(*it) > 0);
        let mut by_lender: Vec<User> = Vec::new();
        // A link may be in several ranges, under keys that differ at most in their first byte.
        let rows = ranges.iter().flat_map(|it| self.range(it));
        let links: BTreeMap<_, _> = rows.map(|(key, value)| (&key[1..], value)).collect();
        let (mut seen, mut has_repeats) = (HashSet::with_capacity(links.len()), false);
        for value in links.into_values() {
            let link = LinkRow::decode(index::split(value).1).unwrap_or_default();
            let Some(member) = trusted(&link.member) else { continue };
            let has_defaulted = link.defaults.iter().any(|it| trusted(it).is_some());
            let mut user = User {
                documents: link.documents,
                uses: vec![(member, link.used_at)],
                has_defaulted,
            };
            let mut is_repeat = false;
            for document in &user.documents {
                is_repeat |= !seen.insert(*document);
            }
            has_repeats |= is_repeat;
            while is_repeat
                && let Some(same) = by_lender
                    .iter()
                    .position(|it| it.has_any(&user.documents) && it.uses[0].0 == member)
            {
                let same = by_lender.swap_remove(same);
                user.documents.extend(&same.documents);
                user.absorb(same);
            }
            by_lender.push(user);
        }
        let own: Vec<_> = documents(person).map(|it| index::short(it)).collect();
        by_lender.retain(|it| !it.has_any(&own));
        if !has_repeats {
            return by_lender;
        }
        by_lender.sort_by_key(|it| it.documents.len());
        let mut users: Vec<User> = Vec::new();
        for user in by_lender {
            match users.iter_mut().find(|it| it.has_any(&user.documents)) {
                Some(same) => same.absorb(user),
                None => users.push(user),
            }
        }
        users
    }
}

/// Each pepper's links, and those with defaults, have limits of their own, so that none displace others.
fn newest_links(identifier: &Identifier) -> impl Iterator<Item = Range> {
    let limit = LINKS_READ[0];
    identifier
        .pseudonyms
        .iter()
        .flat_map(move |it| [index::links(it, limit), index::defaulted_links(it, limit)])
}

fn extended(range: &Range) -> Range {
    Range { limit: LINKS_READ[1], ..range.clone() }
}

pub(crate) fn link_ranges(identifier: &Identifier, limit: usize) -> Vec<Range> {
    identifier.pseudonyms.iter().map(|it| index::links(it, limit)).collect()
}

/// An application or loan as the engine knows it. What is stored has happened, even if the clock is set back.
fn activity(entry: &Entry, now: i64) -> Option<Activity> {
    let (closed_at, disproved_at) = (entry.closed_at.map(|at| at.min(now)), entry.disproved_at());
    let earliest = |at: Option<i64>| at.into_iter().chain(disproved_at).min().map(time);
    Some(Activity {
        kind: entry.kind().try_into().ok()?,
        position: Position::last(entry.member.parse().ok()?, time(entry.recorded_at.min(now))),
        id_type: entry.id_type().try_into().ok()?,
        observed_at: time(entry.observed_at.min(now)),
        journey: (!entry.journey.is_empty()).then(|| hex(&entry.journey)),
        withdrawn_at: earliest(closed_at),
        retracted_at: earliest(closed_at.filter(|_| entry.is_retracted())),
        disputes: Vec::new(),
        answers: Vec::new(),
    })
}
