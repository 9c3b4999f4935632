//! The rows that a step writes and deletes.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use super::{Column, KEYS_END};

/// The changes of a step: for each key its new value, or none where the row is removed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Changes(BTreeMap<Column, BTreeMap<Key, Option<Vec<u8>>>>);

impl Changes {
    /// Whether nothing changes.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Every change, ascending by column and key.
    pub fn iter(&self) -> impl Iterator<Item = (Column, &[u8], Option<&[u8]>)> {
        self.0.iter().flat_map(|(column, rows)| {
            rows.iter().map(|(key, value)| (*column, key.bytes(), value.as_deref()))
        })
    }

    /// The change of a key, if there is one; the inner value is none where the row is removed.
    pub fn get(&self, column: Column, key: &[u8]) -> Option<Option<&[u8]>> {
        self.0.get(&column)?.get(&Key::new(key)).map(Option::as_deref)
    }

    /// The changes of a column's keys with `from <= key < to`, ascending.
    pub fn range(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
    ) -> impl Iterator<Item = (&[u8], Option<&[u8]>)> {
        // An empty range the wrong way round would panic.
        let rows = self.0.get(&column).filter(|_| from < to);
        let rows = rows.map(|rows| rows.range(Key::new(from)..Key::new(to)));
        rows.into_iter().flatten().map(|(key, value)| (key.bytes(), value.as_deref()))
    }

    /// Every change of a column, ascending.
    pub fn all(&self, column: Column) -> impl Iterator<Item = (&[u8], Option<&[u8]>)> {
        self.range(column, &[], &KEYS_END)
    }

    pub(super) fn into_rows(self) -> impl Iterator<Item = (Column, Vec<u8>, Option<Vec<u8>>)> {
        self.0.into_iter().flat_map(|(column, rows)| {
            rows.into_iter().map(move |(key, value)| (column, key.bytes().to_vec(), value))
        })
    }

    pub(super) fn set(&mut self, column: Column, key: &[u8], value: Option<Vec<u8>>) {
        self.0.entry(column).or_default().insert(Key::new(key), value);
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

impl Ord for Key {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        let (Self::Inline { padded, len }, Self::Inline { padded: others, len: other_len }) =
            (self, other)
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
    use super::*;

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
