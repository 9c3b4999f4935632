//! The rows that a step writes and deletes.

use std::borrow::Borrow;
use std::cell::RefCell;
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};

use foldhash::fast::FixedState;
use indexmap::IndexMap;

use super::{Column, KEYS_END};

/// A key and its new value, which is none where the row is removed.
pub(super) type KeyChange<'a> = (&'a [u8], Option<&'a [u8]>);

/// The changes of one column. Hashes only find keys, and never decide the order of the rows.
type Rows = IndexMap<Key, Option<Vec<u8>>, FixedState>;

/// The changes of a step: for each key its new value, or none where the row is removed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Changes(BTreeMap<Column, Rows>);

/// Changes that are still being made. Most are only read by key, so they are sorted once, at the end.
#[derive(Default)]
pub(super) struct PendingChanges {
    columns: BTreeMap<Column, Rows>,
    /// The positions of the rows that a column had when a range of it was last read.
    ordered: RefCell<BTreeMap<Column, BTreeMap<Key, usize>>>,
}

impl Changes {
    /// Whether nothing changes.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Every change, ascending by column and key.
    pub fn iter(&self) -> impl Iterator<Item = (Column, &[u8], Option<&[u8]>)> {
        self.0.iter().flat_map(|(column, rows)| {
            rows.iter()
                .map(|(key, value)| (*column, key.bytes(), value.as_deref()))
        })
    }

    /// The change of a key, if there is one; the inner value is none where the row is removed.
    pub fn get(&self, column: Column, key: &[u8]) -> Option<Option<&[u8]>> {
        self.0.get(&column)?.get(key).map(Option::as_deref)
    }

    /// The changes of a column's keys with `from <= key < to`, ascending.
    pub fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
    ) -> impl Iterator<Item = (&[u8], Option<&[u8]>)> + Clone {
        let rows = self.0.get(&column).and_then(|rows| {
            let [start, end] = [from, to].map(|it| rows.partition_point(|key, _| key.bytes() < it));
            Some(rows.get_range(start..end)?.iter())
        });
        rows.unwrap_or_default()
            .map(|(key, value)| (key.bytes(), value.as_deref()))
    }

    /// Every change of a column, ascending.
    pub fn all(&self, column: Column) -> impl Iterator<Item = (&[u8], Option<&[u8]>)> {
        self.range(column, &[], &KEYS_END)
    }

    pub(super) fn into_rows(self) -> impl Iterator<Item = (Column, Vec<u8>, Option<Vec<u8>>)> {
        self.0.into_iter().flat_map(|(column, rows)| {
            rows.into_iter()
                .map(move |(key, value)| (column, key.bytes().to_vec(), value))
        })
    }
}

impl PendingChanges {
    pub(super) fn set(&mut self, column: Column, key: &[u8], value: Option<Vec<u8>>) {
        self.columns
            .entry(column)
            .or_default()
            .insert(Key::new(key), value);
    }

    /// Makes room for this many further keys.
    pub(super) fn reserve(&mut self, column: Column, keys: usize) {
        if keys > 0 {
            self.columns.entry(column).or_default().reserve(keys);
        }
    }

    #[expect(clippy::option_option, reason = "as `Changes::get`")]
    pub(super) fn get(&self, column: Column, key: &[u8]) -> Option<Option<&[u8]>> {
        self.columns.get(&column)?.get(key).map(Option::as_deref)
    }

    /// As [`Changes::range`].
    pub(super) fn range(&self, column: Column, from: &[u8], to: &[u8]) -> Vec<KeyChange<'_>> {
        // An empty range the wrong way round would panic.
        if from >= to {
            return Vec::new();
        }
        let Some(rows) = self.columns.get(&column) else {
            return Vec::new();
        };

        let mut ordered = self.ordered.borrow_mut();
        let ordered = ordered.entry(column).or_default();
        let known = ordered.len();
        ordered.extend(rows[known..].keys().cloned().zip(known..));
        ordered
            .range(Key::new(from)..Key::new(to))
            .filter_map(|(_, position)| rows.get_index(*position))
            .map(|(key, value)| (key.bytes(), value.as_deref()))
            .collect()
    }

    pub(super) fn finish(mut self) -> Changes {
        // Room may have been reserved for changes that never came.
        self.columns.retain(|_, rows| !rows.is_empty());
        for rows in self
            .columns
            .values_mut()
            .filter(|rows| !rows.keys().is_sorted())
        {
            rows.sort_unstable_keys();
        }
        Changes(self.columns)
    }
}

/// Enough for the keys that are written for every statement.
const INLINE_BYTES: usize = 40;

/// A key that orders as its bytes do. A short one is compared without following a pointer or calling `memcmp`.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Key {
    Inline { padded: [u8; INLINE_BYTES], len: u8 },
    Boxed(Box<[u8]>),
}

impl Key {
    fn new(bytes: &[u8]) -> Self {
        let mut padded = [0; INLINE_BYTES];
        match (padded.get_mut(..bytes.len()), u8::try_from(bytes.len())) {
            (Some(start), Ok(len)) => {
                start.copy_from_slice(bytes);
                Self::Inline { padded, len }
            }
            _ => Self::Boxed(bytes.into()),
        }
    }

    fn bytes(&self) -> &[u8] {
        match self {
            Self::Inline { padded, len } => &padded[..usize::from(*len)],
            Self::Boxed(bytes) => bytes,
        }
    }
}

impl Borrow<[u8]> for Key {
    fn borrow(&self) -> &[u8] {
        self.bytes()
    }
}

impl Hash for Key {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.bytes().hash(state);
    }
}

impl Ord for Key {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        let (
            Self::Inline { padded, len },
            Self::Inline {
                padded: others,
                len: other_len,
            },
        ) = (self, other)
        else {
            return self.bytes().cmp(other.bytes());
        };
        for (word, other) in padded.as_chunks().0.iter().zip(others.as_chunks().0) {
            if word != other {
                return u64::from_be_bytes(*word).cmp(&u64::from_be_bytes(*other));
            }
        }
        len.cmp(other_len)
    }
}

impl PartialOrd for Key {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    fn key() -> impl Strategy<Value = Vec<u8>> {
        (
            vec(0..3_u8, 0..3),
            prop::sample::select(&[0, INLINE_BYTES - 1][..]),
        )
            .prop_map(|(end, start)| [vec![1; start], end].concat())
    }

    proptest! {
        #[test]
        fn changes_read_like_an_ordered_map_while_they_are_made_and_afterwards(
            steps in vec((key(), prop::option::of(key()), prop::option::of((key(), key()))), 0..40),
        ) {
            let (mut pending, mut model) = (PendingChanges::default(), BTreeMap::new());
            let in_model = |model: &BTreeMap<Vec<u8>, Option<Vec<u8>>>, from: &Vec<u8>, to: &Vec<u8>| -> Vec<_> {
                model.clone().into_iter().filter(|(key, _)| from <= key && key < to).collect()
            };
            let owned = |(key, value): KeyChange<'_>| (key.to_vec(), value.map(<[u8]>::to_vec));
            for (key, value, range) in &steps {
                let before = pending.get(Column::Timers, key);
                prop_assert_eq!(before, model.get(key).map(Option::as_deref));
                pending.set(Column::Timers, key, value.clone());
                model.insert(key.clone(), value.clone());
                if let Some((from, to)) = range {
                    let found = pending.range(Column::Timers, from, to).into_iter().map(owned);
                    prop_assert_eq!(found.collect::<Vec<_>>(), in_model(&model, from, to));
                }
            }
            let changes = pending.finish();
            for (key, _, range) in &steps {
                prop_assert_eq!(changes.get(Column::Timers, key), Some(model[key].as_deref()));
                if let Some((from, to)) = range {
                    let found = changes.range(Column::Timers, from, to).map(owned);
                    prop_assert_eq!(found.collect::<Vec<_>>(), in_model(&model, from, to));
                }
            }
            prop_assert!(changes.iter().map(|(_, key, value)| owned((key, value))).eq(model));
        }
    }

    #[test]
    fn reserving_room_changes_nothing() {
        let mut pending = PendingChanges::default();
        pending.reserve(Column::Local, 3);
        assert!(pending.finish().is_empty());
    }

    #[test]
    fn keys_order_as_their_bytes() {
        let mut keys = vec![Vec::new()];
        for len in [1, 7, 8, 9, 32, 39, 40, 41, 300] {
            for (fill, last) in [(0, 0), (0, 1), (1, 0), (0xff, 0), (0xff, 0xff)] {
                keys.push([vec![fill; len - 1], vec![last]].concat());
            }
        }
        for one in &keys {
            assert_eq!(Key::new(one).bytes(), one);
            for other in &keys {
                assert_eq!(Key::new(one).cmp(&Key::new(other)), one.cmp(other));
            }
        }
    }
}
