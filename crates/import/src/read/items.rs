//! The usable rows of a file, packed so that millions fit in memory.

use std::hash::{DefaultHasher, Hash, Hasher as _};

use interlock_client::identifier;
use interlock_record::IdType;
use interlock_tables::{Cause, cause};
use interlock_types::identifiers::ID_PREFERENCE;
use interlock_wire::v1;

use crate::node::MAX_BATCH;
use crate::read::rows::RowId;

/// The longest key, note or identifier. The node's own limits are lower.
const MAX_FIELD_BYTES: usize = 255 * 2;
/// Text is kept in chunks of this size, because growing one buffer would briefly double it.
const CHUNK_BYTES: usize = 1 << 20;
/// Identifiers of only these characters are stored two to a byte.
const DIGITS: &[u8] = b"0123456789X";
const PADDING: u8 = 0xf;
const PACKED: u8 = 0x80;
const END: u8 = 0x7f;

/// An identifier as the file has it.
pub(crate) type Identifier = (IdType, String);

/// The position of an item, in file order.
pub(crate) type ItemId = u32;

/// The text of one row.
#[derive(Debug, Default)]
pub(crate) struct Text {
    /// The customer reference or loan number.
    pub key: String,
    /// The customer's group, or the loan's notice reference.
    pub note: String,
    /// Who bought the loan.
    pub buyer: String,
    /// The number of the loan's application.
    pub application: String,
    pub identifiers: Vec<Identifier>,
}

#[derive(Debug)]
pub(crate) struct Item<T> {
    pub row: RowId,
    pub data: T,
    key_hash: u32,
    /// The chunk and the offset of its text.
    start: u32,
}

#[derive(Debug)]
pub(crate) struct Items<T> {
    all: Vec<Item<T>>,
    chunks: Vec<Vec<u8>>,
    /// All items, with equal keys next to each other and in file order.
    by_key: Vec<ItemId>,
}

pub(crate) fn hash(value: &(impl Hash + ?Sized)) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

fn short_hash(value: &(impl Hash + ?Sized)) -> u32 {
    (hash(value) >> 32) as u32
}

/// Puts the identifier first under which the node records statements.
pub(crate) fn sort_by_preference(identifiers: &mut [Identifier]) {
    identifiers.sort_by_key(|(id_type, _)| preference(*id_type));
}

/// The rank of a type of identifier; the lowest is preferred.
pub(crate) fn preference(id_type: IdType) -> Option<usize> {
    ID_PREFERENCE.iter().position(|it| *it == id_type)
}

impl<T> Items<T> {
    pub(crate) const fn new() -> Self {
        Self {
            all: Vec::new(),
            chunks: Vec::new(),
            by_key: Vec::new(),
        }
    }

    /// Adds a row, or says why it cannot be stored.
    pub(crate) fn push(&mut self, row: RowId, text: &Text, data: T) -> Result<(), Cause> {
        let mut bytes = Vec::with_capacity(128);
        for field in [&text.key, &text.note, &text.buyer, &text.application] {
            put(&mut bytes, field.as_bytes())?;
        }
        for (id_type, value) in &text.identifiers {
            let packed = pack(value);
            bytes.push(id_type.number() | packed.as_ref().map_or(0, |_| PACKED));
            put(&mut bytes, packed.as_deref().unwrap_or(value.as_bytes()))?;
        }
        bytes.push(END);

        if self
            .chunks
            .last()
            .is_none_or(|chunk| chunk.len() + bytes.len() > CHUNK_BYTES)
        {
            self.chunks.push(Vec::with_capacity(CHUNK_BYTES));
        }
        let last = self.chunks.len() - 1;
        let start = u32::try_from(last * CHUNK_BYTES + self.chunks[last].len())
            .map_err(|_| cause!(TooManyValues))?;
        self.chunks[last].extend(bytes);

        self.all.push(Item {
            row,
            data,
            key_hash: short_hash(text.key.as_bytes()),
            start,
        });
        Ok(())
    }

    /// Builds the index of keys, after the last [`Self::push`].
    pub(crate) fn index(&mut self) {
        let mut by_key: Vec<ItemId> = self.ids().collect();
        by_key.sort_unstable_by(|one, other| {
            let hashes = self.get(*one).key_hash.cmp(&self.get(*other).key_hash);
            hashes.then_with(|| (self.key(*one), one).cmp(&(self.key(*other), other)))
        });
        self.by_key = by_key;
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = ItemId> + use<T> {
        (0..).take(self.all.len())
    }

    pub(crate) fn get(&self, id: ItemId) -> &Item<T> {
        &self.all[id as usize]
    }

    pub(crate) fn data_mut(&mut self, id: ItemId) -> &mut T {
        &mut self.all[id as usize].data
    }

    pub(crate) fn rows<'a>(&'a self, ids: &'a [ItemId]) -> impl ExactSizeIterator<Item = RowId> {
        ids.iter().map(|id| self.get(*id).row)
    }

    pub(crate) fn key(&self, id: ItemId) -> &str {
        as_text(take(&mut self.bytes(id)))
    }

    pub(crate) fn text(&self, id: ItemId) -> Text {
        let mut bytes = self.bytes(id);
        let [key, note, buyer, application] =
            std::array::from_fn(|_| as_text(take(&mut bytes)).to_owned());
        let mut identifiers = Vec::new();
        while let [tag, rest @ ..] = bytes
            && let Some(id_type) = IdType::from_number((tag & !PACKED).into())
        {
            bytes = rest;
            let value = take(&mut bytes);
            let value = if tag & PACKED == 0 {
                as_text(value).to_owned()
            } else {
                unpack(value)
            };
            identifiers.push((id_type, value));
        }
        Text {
            key,
            note,
            buyer,
            application,
            identifiers,
        }
    }

    /// The items, grouped by key.
    pub(crate) fn groups(&self) -> impl Iterator<Item = &[ItemId]> {
        self.by_key.chunk_by(|one, other| {
            self.get(*one).key_hash == self.get(*other).key_hash
                && self.key(*one) == self.key(*other)
        })
    }

    /// The items with this key, in file order.
    pub(crate) fn find(&self, key: &str) -> &[ItemId] {
        let hash = short_hash(key.as_bytes());
        // Reading a key is a cache miss, so it happens only if the hashes are equal.
        let order = |id: &ItemId| {
            self.get(*id)
                .key_hash
                .cmp(&hash)
                .then_with(|| self.key(*id).cmp(key))
        };
        let rest = &self.by_key[self.by_key.partition_point(|id| order(id).is_lt())..];
        &rest[..rest.iter().take_while(|id| order(id).is_eq()).count()]
    }

    /// Splits items into batches that keep each borrower's together, so that a preview sees their combined effect.
    pub(crate) fn batches_by_borrower(
        &self,
        ids: impl Iterator<Item = ItemId>,
    ) -> Vec<Vec<ItemId>> {
        let mut hashed: Vec<_> = ids
            .map(|id| (short_hash(&self.text(id).borrower()), id))
            .collect();
        hashed.sort_unstable();
        let mut batches: Vec<Vec<ItemId>> = Vec::new();
        for same in hashed
            .chunk_by(|one, other| one.0 == other.0)
            .flat_map(|it| it.chunks(MAX_BATCH))
        {
            let ids = same.iter().map(|(_, id)| *id);
            match batches.last_mut() {
                Some(batch) if batch.len() + same.len() <= MAX_BATCH => batch.extend(ids),
                _ => batches.push(ids.collect()),
            }
        }
        batches
    }

    fn bytes(&self, id: ItemId) -> &[u8] {
        let start = self.get(id).start as usize;
        &self.chunks[start / CHUNK_BYTES][start % CHUNK_BYTES..]
    }
}

impl Text {
    /// What tells borrowers apart within a file: the first identifier, however it is spaced or cased.
    pub(crate) fn borrower(&self) -> Option<(u8, String)> {
        let (id_type, value) = self.identifiers.first()?;
        let mut plain = value.to_ascii_uppercase();
        plain.retain(char::is_alphanumeric);
        Some((id_type.number(), plain))
    }
}

pub(crate) fn subjects(identifiers: Vec<Identifier>) -> impl Iterator<Item = v1::Subject> {
    identifiers
        .into_iter()
        .map(|(id_type, value)| identifier(id_type, value))
}

fn put(bytes: &mut Vec<u8>, field: &[u8]) -> Result<(), Cause> {
    let length = u16::try_from(field.len())
        .ok()
        .filter(|length| usize::from(*length) <= MAX_FIELD_BYTES);
    let length =
        length.ok_or_else(|| cause!(TooLong, most = MAX_FIELD_BYTES, length = field.len()))?;
    bytes.extend(length.to_le_bytes());
    bytes.extend(field);
    Ok(())
}

fn take<'a>(bytes: &mut &'a [u8]) -> &'a [u8] {
    let length = usize::from(u16::from_le_bytes([bytes[0], bytes[1]]));
    let (field, rest) = bytes[2..].split_at(length);
    *bytes = rest;
    field
}

fn as_text(bytes: &[u8]) -> &str {
    str::from_utf8(bytes).expect("this module stored a string")
}

fn pack(value: &str) -> Option<Vec<u8>> {
    let nibble = |byte: &u8| match byte {
        b'0'..=b'9' => Some(byte - b'0'),
        b'X' => Some(10),
        _ => None,
    };
    let mut packed = Vec::with_capacity(value.len().div_ceil(2));
    for pair in value.as_bytes().chunks(2) {
        packed.push(nibble(&pair[0])? << 4 | pair.get(1).map_or(Some(PADDING), nibble)?);
    }
    Some(packed)
}

fn unpack(bytes: &[u8]) -> String {
    let nibbles = bytes.iter().flat_map(|byte| [byte >> 4, byte & PADDING]);
    let mut text = String::with_capacity(2 * bytes.len());
    text.extend(nibbles.filter_map(|it| DIGITS.get(usize::from(it)).copied().map(char::from)));
    text
}
