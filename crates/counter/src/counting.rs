//! The counts in the answer to a check: lenders by the engine's rules, and the users of shared identifiers.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use interlock_engine::evidence::{Activity, Evidence};
use interlock_engine::timeline::{
    Coverage, EvaluationContext, activity_accounts, activity_counts, attributes,
};
use interlock_record::{IdType, MemberId, Position, Span, hex};
use interlock_wire::counter::{
    Answer, Entry, Identifier, LinkRow, MAX_PEOPLE, MIN_PEOPLE, MetRule, time,
};
use interlock_wire::v1;
use prost::Message as _;

use crate::index;
use crate::store::{Query, Range};
use crate::transaction::Transaction;

const WINDOW_DAYS: [u16; 4] = [1, 7, 30, 180];
/// How many of an identifier's links are read. The next limit applies if these have too few people.
pub(crate) const LINKS_READ: [usize; 3] = [MAX_PEOPLE as usize + 2, 128, 1_024];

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
        let coverage = Coverage { flags: at, activities: time(self.consortium.created_at) };
        let attributes = attributes(&setting, &[&self.evidence(documents(person))], coverage, at);
        Answer {
            exempt: Vec::new(),
            at: self.now,
            counts: Some(activity_counts(&setting, &counted, at).into()),
            rules,
            attributes: Some(v1::Attributes { overdue: Vec::new(), ..attributes.into() }),
            shared: shared.iter().map(|index| self.shared_identifier(person, *index)).collect(),
        }
    }

    /// Asks for as many of an identifier's links as it takes to count its users.
    pub(crate) fn want_links(&self, person: &[Identifier], index: u32, query: &mut Query) {
        for limit in LINKS_READ {
            let ranges = link_ranges(&person[index as usize], limit);
            let is_enough = ranges.iter().all(|it| self.cut_at(it).is_none())
                || self.other_users(person, &ranges).len() == MAX_PEOPLE as usize;
            query.ranges.extend(ranges);
            if is_enough {
                break;
            }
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
        let mut read = LINKS_READ.into_iter().map(|limit| link_ranges(identifier, limit));
        let ranges =
            read.rfind(|ranges| ranges.iter().all(|it| self.has_read(it))).unwrap_or_default();
        let users = self.other_users(person, &ranges);
        let windows = WINDOW_DAYS.map(|days| {
            let is_recent =
                |(_, at): &&(MemberId, i64)| self.now - at < Span::from_days(days).micros();
            let users = || users.iter().filter(|it| it.uses.iter().any(|it| is_recent(&it)));
            let uses = users().flat_map(|it| &it.uses).filter(is_recent);
            let lenders: BTreeSet<_> = uses.map(|(member, _)| policy.group_of(*member)).collect();
            let [people, lenders, defaulted] =
                [users().count(), lenders.len(), users().filter(|it| it.has_defaulted).count()]
                    .map(|count| u32::try_from(count).unwrap_or(MAX_PEOPLE));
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

    /// The most recent users other than `person`. Documents are joined only within the lender that sent
    /// them together, so that one lender cannot merge the people whom others have seen.
    fn other_users(&self, person: &[Identifier], ranges: &[Range]) -> Vec<User> {
        let policy = self.consortium.charters.policy_at(time(self.now));
        let trusted = |member: &str| member.parse().ok().filter(|it| policy.trust_in(*it) > 0);
        let mut by_lender: Vec<User> = Vec::new();
        for (_, value) in ranges.iter().flat_map(|it| self.range(it)) {
            let link = LinkRow::decode(index::split(value).1).unwrap_or_default();
            let Some(member) = trusted(&link.member) else { continue };
            let has_defaulted = link.defaults.iter().any(|it| trusted(it).is_some());
            let mut user = User {
                documents: link.documents,
                uses: vec![(member, link.used_at)],
                has_defaulted,
            };
            while let Some(same) = by_lender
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
        by_lender.sort_by_key(|it| it.documents.len());
        let mut users: Vec<User> = Vec::new();
        for user in by_lender {
            match users.iter_mut().find(|it| it.has_any(&user.documents)) {
                Some(same) => same.absorb(user),
                None => users.push(user),
            }
        }
        users.sort_by_key(|it| Reverse(it.uses.iter().map(|(_, at)| *at).max()));
        users.truncate(MAX_PEOPLE as usize);
        users
    }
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
