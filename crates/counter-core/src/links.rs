//! The links that a batch has read, decoded once for all of its checks.

use std::collections::BTreeMap;

use interlock_record::MemberId;
use interlock_wire::counter::LinkRow;
use prost::Message as _;

use crate::index::{self, HASH_BYTES};
use crate::store::Range;

/// One person's use of a phone, card or device at one lender.
pub(crate) struct Link {
    /// The end of its key: the inverted time, and its id.
    key: [u8; 8 + HASH_BYTES],
    /// Prefixes of the pseudonyms of the person's documents.
    pub documents: Vec<u64>,
    /// The lender, and the time of the last use there.
    pub last_use: (MemberId, i64),
    /// The members that have reported a default since the first use.
    pub defaults: Vec<MemberId>,
}

impl Link {
    fn decode(key: &[u8], value: &[u8]) -> Option<Self> {
        let key = index::split_link(key)?.1.try_into().ok()?;
        let row = LinkRow::decode(index::split(value).1).ok()?;
        Some(Self {
            key,
            documents: row.documents,
            last_use: (row.member.parse().ok()?, row.used_at),
            defaults: row
                .defaults
                .iter()
                .filter_map(|it| it.parse().ok())
                .collect(),
        })
    }
}

/// The links in each range, with the batch's changes. Added links may exceed a range's limit.
#[derive(Default)]
pub(crate) struct Links(BTreeMap<Range, Vec<Link>>);

impl Links {
    /// Ignores ranges of other index rows.
    pub(crate) fn load(&mut self, range: &Range, rows: &[(Vec<u8>, Vec<u8>)]) {
        if index::split_link(&range.prefix).is_some() {
            let mut links = Vec::with_capacity(rows.len() + 1);
            links.extend(
                rows.iter()
                    .filter_map(|(key, value)| Link::decode(key, value)),
            );
            links.sort_unstable_by_key(|it| it.key);
            self.0.insert(range.clone(), links);
        }
    }

    /// Follows a change to any index row. `None` deletes it.
    pub(crate) fn set(&mut self, key: &[u8], value: Option<&[u8]>) {
        let Some((prefix, rest)) = index::split_link(key) else {
            return;
        };

        let least = Range::first(prefix.to_vec(), 0);
        for (_, links) in self
            .0
            .range_mut(least..)
            .take_while(|(it, _)| it.prefix == prefix)
        {
            let replaced = match links.binary_search_by(|it| it.key[..].cmp(rest)) {
                Ok(at) => at..at + 1,
                Err(at) => at..at,
            };
            links.splice(replaced, value.and_then(|it| Link::decode(key, it)));
        }
    }

    /// The links in these ranges, the newest first. A link with a default is in two, but is returned once.
    pub(crate) fn within(&self, ranges: &[Range]) -> Vec<&Link> {
        let mut links = Vec::new();
        for page in ranges.iter().filter_map(|it| self.0.get(it)) {
            let may_overlap = !links.is_empty() && !page.is_empty();
            links.extend(page);
            if may_overlap {
                links.sort_by_key(|it: &&Link| it.key);
                links.dedup_by_key(|it| it.key);
            }
        }
        links
    }
}
