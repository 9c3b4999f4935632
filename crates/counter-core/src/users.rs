//! Works out from its links who has used a phone, card or device.

use std::borrow::Cow;
use std::slice::from_ref;

use interlock_record::MemberId;
use interlock_wire::counter::{Identifier, MAX_PEOPLE};

use crate::index;
use crate::links::{Link, Links};
use crate::store::{Query, Range};
use crate::transaction::ReadRanges;

/// How many of an identifier's links are read: at first, and if those are of too few people.
pub(crate) const LINKS_READ: [usize; 2] = [128, 1_024];

/// One of the people who have used an identifier.
pub(crate) struct User<'a> {
    /// Prefixes of the pseudonyms of the person's documents.
    documents: Cow<'a, [u64]>,
    /// Each lender, with the time of the last use there.
    pub uses: Cow<'a, [(MemberId, i64)]>,
    /// The members that have reported a default.
    pub defaults: Cow<'a, [MemberId]>,
}

impl User<'_> {
    /// The lender of the first use.
    pub(crate) fn lender(&self) -> MemberId {
        self.uses[0].0
    }

    fn has_any(&self, documents: &[u64]) -> bool {
        self.documents.iter().any(|it| documents.contains(it))
    }

    fn absorb(&mut self, other: &Self) {
        self.uses.to_mut().extend_from_slice(&other.uses);
        self.defaults.to_mut().extend_from_slice(&other.defaults);
    }
}

/// An identifier's users, each listed once for every lender that has seen them.
pub(crate) struct UsersByLender<'a> {
    pub users: Vec<User<'a>>,
    has_repeats: bool,
}

pub(crate) struct UserSearch<'a, F> {
    pub read: &'a ReadRanges,
    pub links: &'a Links,
    /// The documents of the person who is left out.
    pub applicant: Vec<u64>,
    pub is_trusted: F,
}

impl<'a, F: Fn(&MemberId) -> bool> UserSearch<'a, F> {
    /// Asks for as many of an identifier's links as it takes to count its users.
    pub(crate) fn want(&self, identifier: &Identifier, query: &mut Query) {
        for range in newest_links(identifier) {
            query
                .ranges
                .extend(self.is_too_short(&range).then(|| extended(&range)));
            query.ranges.insert(range);
        }
    }

    /// The ranges whose links count, once [`Self::want`] has got them.
    pub(crate) fn ranges(&self, identifier: &Identifier) -> Vec<Range> {
        let ranges = newest_links(identifier).map(|range| {
            let longer = extended(&range);
            // Another check in the batch may have read more than this one needs.
            if self.read.contains(&longer) && self.is_too_short(&range) {
                longer
            } else {
                range
            }
        });
        ranges.collect()
    }

    /// Whether the links beyond a range could raise the number of people.
    fn is_too_short(&self, range: &Range) -> bool {
        if !self.read.is_cut(range) {
            return false;
        }
        let links = self.links.within(from_ref(range));
        let enough = MAX_PEOPLE as usize;
        let repeated = repeated_documents(&links);
        let is_unique =
            |it: &u64| repeated.binary_search(it).is_err() && !self.applicant.contains(it);
        // Each of these links is one person, which usually settles the question.
        let unrelated = links
            .iter()
            .filter(|it| (self.is_trusted)(&it.last_use.0) && it.documents.iter().all(is_unique));
        unrelated.take(enough).count() < enough
            && self.across_lenders(self.by_lender(from_ref(range))).len() < enough
    }

    /// The users in these ranges. Documents are joined only within the lender that sent
    /// them together, so that one lender cannot merge the people whom others have seen.
    pub(crate) fn by_lender(&self, ranges: &[Range]) -> UsersByLender<'a> {
        let links = self.links.within(ranges);
        let repeated = repeated_documents(&links);

        let mut by_lender: Vec<User<'_>> = Vec::with_capacity(links.len());
        for link in links {
            let member = link.last_use.0;
            let mut user = User {
                documents: Cow::from(&link.documents),
                uses: Cow::from(from_ref(&link.last_use)),
                defaults: Cow::from(&link.defaults),
            };

            let is_repeat = link
                .documents
                .iter()
                .any(|it| repeated.binary_search(it).is_ok());
            while is_repeat
                && let Some(same) = by_lender
                    .iter()
                    .position(|it| it.has_any(&user.documents) && it.lender() == member)
            {
                let same = by_lender.swap_remove(same);
                user.documents.to_mut().extend_from_slice(&same.documents);
                user.absorb(&same);
            }
            by_lender.push(user);
        }

        by_lender.retain(|it| !it.has_any(&self.applicant));
        UsersByLender {
            users: by_lender,
            has_repeats: !repeated.is_empty(),
        }
    }

    /// The users at all trusted lenders, each listed once.
    pub(crate) fn across_lenders(&self, found: UsersByLender<'a>) -> Vec<User<'a>> {
        let UsersByLender {
            users: mut by_lender,
            has_repeats,
        } = found;
        by_lender.retain(|it| (self.is_trusted)(&it.lender()));
        if !has_repeats {
            return by_lender;
        }
        by_lender.sort_by_key(|it| it.documents.len());
        let mut users: Vec<User<'_>> = Vec::new();
        for user in by_lender {
            match users.iter_mut().find(|it| it.has_any(&user.documents)) {
                Some(same) => same.absorb(&user),
                None => users.push(user),
            }
        }
        users
    }
}

/// The documents that several of these links name, in order.
fn repeated_documents(links: &[&Link]) -> Vec<u64> {
    let mut all = Vec::with_capacity(links.len());
    all.extend(links.iter().flat_map(|it| &it.documents).copied());
    all.sort_unstable();
    all.windows(2)
        .filter(|it| it[0] == it[1])
        .map(|it| it[0])
        .collect()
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
    Range {
        limit: LINKS_READ[1],
        ..range.clone()
    }
}

pub(crate) fn link_ranges(identifier: &Identifier, limit: usize) -> Vec<Range> {
    identifier
        .pseudonyms
        .iter()
        .map(|it| index::links(it, limit))
        .collect()
}

#[cfg(test)]
mod tests {
    use interlock_wire::counter::LinkRow;
    use prost::Message as _;

    use super::*;

    const DEVICE: [u8; 32] = [7; 32];

    fn link(age: u64, person: u64) -> (Vec<u8>, Vec<u8>) {
        let row = LinkRow {
            member: "acme".into(),
            documents: vec![person],
            ..LinkRow::default()
        };
        let key = [
            &index::links(&DEVICE, 0).prefix[..],
            &age.to_be_bytes(),
            &[0; 32],
        ]
        .concat();
        (key, [vec![0; 32], row.encode_to_vec()].concat())
    }

    fn count_users(read: &ReadRanges, links: &Links, applicant: u64) -> usize {
        let search = UserSearch {
            read,
            links,
            applicant: vec![applicant],
            is_trusted: |_: &MemberId| true,
        };
        let device = Identifier {
            pseudonyms: vec![DEVICE.into()],
            ..Identifier::default()
        };
        search
            .across_lenders(search.by_lender(&search.ranges(&device)))
            .len()
    }

    #[test]
    fn a_check_ignores_links_that_only_another_check_needs() {
        // Either all of the first 30 people have several links, or only one more person has.
        for (is_spread, expected) in [(true, [34, 30]), (false, [30, 31])] {
            let person = |age: u64| match age {
                128.. => age,
                _ if is_spread => age % 30,
                _ => age.min(30),
            };
            let (mut read, mut links) = (ReadRanges::default(), Links::default());
            for limit in LINKS_READ {
                let rows: Vec<_> = (0..133)
                    .take(limit)
                    .map(|age| link(age, person(age)))
                    .collect();
                links.load(&index::links(&DEVICE, limit), &rows);
                read.0.insert(index::links(&DEVICE, limit), rows);
            }
            assert_eq!([0, 99].map(|it| count_users(&read, &links, it)), expected);
        }
    }

    #[test]
    fn a_check_sees_what_earlier_calls_in_its_batch_have_changed() {
        let mut links = Links::default();
        links.load(&index::links(&DEVICE, 128), &[link(5, 1), link(3, 2)]);
        for (age, person, is_kept, users) in [(4, 3, true, 3), (3, 1, true, 2), (4, 3, false, 1)] {
            let (key, value) = link(age, person);
            links.set(&key, is_kept.then_some(&value));
            assert_eq!(count_users(&ReadRanges::default(), &links, 0), users);
        }
    }
}
