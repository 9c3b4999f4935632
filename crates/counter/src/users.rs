//! Works out from its links who has used a phone, card or device.

use std::borrow::Cow;
use std::slice::from_ref;

use interlock_record::MemberId;
use interlock_wire::counter::{Identifier, MAX_PEOPLE};

use crate::index;
use crate::links::Links;
use crate::store::{Query, Range};

/// How many of an identifier's links are read: at first, and if those are of too few people.
pub(crate) const LINKS_READ: [usize; 2] = [128, 1_024];

/// One of the people who have used an identifier.
pub(crate) struct User<'a> {
    /// Prefixes of the pseudonyms of the person's documents.
    documents: Cow<'a, [u64]>,
    /// Each lender, with the time of the last use there.
    pub uses: Cow<'a, [(MemberId, i64)]>,
    pub has_defaulted: bool,
}

impl User<'_> {
    fn has_any(&self, documents: &[u64]) -> bool {
        self.documents.iter().any(|it| documents.contains(it))
    }

    fn absorb(&mut self, other: &Self) {
        self.uses.to_mut().extend_from_slice(&other.uses);
        self.has_defaulted |= other.has_defaulted;
    }
}

pub(crate) struct UserSearch<'a, F> {
    pub links: &'a Links,
    /// The documents of the person who is left out.
    pub applicant: Vec<u64>,
    pub is_trusted: F,
}

impl<'a, F: Fn(&MemberId) -> bool> UserSearch<'a, F> {
    /// Asks for as many of an identifier's links as it takes to count its users.
    pub(crate) fn want(&self, identifier: &Identifier, query: &mut Query) {
        for range in newest_links(identifier) {
            query.ranges.extend(self.is_too_short(&range).then(|| extended(&range)));
            query.ranges.insert(range);
        }
    }

    /// The ranges whose links count, once [`Self::want`] has got them.
    pub(crate) fn ranges(&self, identifier: &Identifier) -> Vec<Range> {
        let ranges = newest_links(identifier).map(|range| {
            let longer = extended(&range);
            // Another check in the batch may have read more than this one needs.
            if self.links.has_read(&longer) && self.is_too_short(&range) { longer } else { range }
        });
        ranges.collect()
    }

    /// Whether the links beyond a range could raise the number of people.
    fn is_too_short(&self, range: &Range) -> bool {
        self.links.is_cut(range) && self.users_in(from_ref(range)).len() < MAX_PEOPLE as usize
    }

    /// The users in these ranges. Documents are joined only within the lender that sent
    /// them together, so that one lender cannot merge the people whom others have seen.
    pub(crate) fn users_in(&self, ranges: &[Range]) -> Vec<User<'a>> {
        let is_trusted = &self.is_trusted;
        let mut links = self.links.within(ranges);
        links.retain(|it| is_trusted(&it.last_use.0));
        let mut all = Vec::with_capacity(links.len());
        all.extend(links.iter().flat_map(|it| &it.documents).copied());
        all.sort_unstable();
        let repeated: Vec<_> = all.windows(2).filter(|it| it[0] == it[1]).map(|it| it[0]).collect();
        let mut by_lender: Vec<User<'_>> = Vec::with_capacity(links.len());
        for link in links {
            let member = link.last_use.0;
            let mut user = User {
                documents: Cow::from(&link.documents),
                uses: Cow::from(from_ref(&link.last_use)),
                has_defaulted: link.defaults.iter().any(is_trusted),
            };
            let is_repeat = link.documents.iter().any(|it| repeated.binary_search(it).is_ok());
            while is_repeat
                && let Some(same) = by_lender
                    .iter()
                    .position(|it| it.has_any(&user.documents) && it.uses[0].0 == member)
            {
                let same = by_lender.swap_remove(same);
                user.documents.to_mut().extend_from_slice(&same.documents);
                user.absorb(&same);
            }
            by_lender.push(user);
        }
        by_lender.retain(|it| !it.has_any(&self.applicant));
        if repeated.is_empty() {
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

#[cfg(test)]
mod tests {
    use interlock_wire::counter::LinkRow;
    use prost::Message as _;

    use super::*;

    const DEVICE: [u8; 32] = [7; 32];

    fn link(age: u64, person: u64) -> (Vec<u8>, Vec<u8>) {
        let row = LinkRow { member: "acme".into(), documents: vec![person], ..LinkRow::default() };
        let key = [&index::links(&DEVICE, 0).prefix[..], &age.to_be_bytes(), &[0; 32]].concat();
        (key, [vec![0; 32], row.encode_to_vec()].concat())
    }

    fn count_users(links: &Links, applicant: u64) -> usize {
        let search =
            UserSearch { links, applicant: vec![applicant], is_trusted: |_: &MemberId| true };
        let device = Identifier { pseudonyms: vec![DEVICE.into()], ..Identifier::default() };
        search.users_in(&search.ranges(&device)).len()
    }

    #[test]
    fn a_check_ignores_links_that_only_another_check_needs() {
        let mut rows: Vec<_> = (0..128).map(|age| link(age, age % 30)).collect();
        let mut links = Links::default();
        links.load(&index::links(&DEVICE, 128), &rows);
        rows.extend((128..133).map(|age| link(age, age)));
        links.load(&index::links(&DEVICE, 1_024), &rows);
        assert_eq!([0, 99].map(|it| count_users(&links, it)), [34, 30]);
    }

    #[test]
    fn a_check_sees_what_earlier_calls_in_its_batch_have_changed() {
        let mut links = Links::default();
        links.load(&index::links(&DEVICE, 128), &[link(5, 1), link(3, 2)]);
        for (age, person, is_kept, users) in [(4, 3, true, 3), (3, 1, true, 2), (4, 3, false, 1)] {
            let (key, value) = link(age, person);
            links.set(&key, is_kept.then_some(&value));
            assert_eq!(count_users(&links, 0), users);
        }
    }
}
