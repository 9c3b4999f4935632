//! Checks files in RocksDB's log format: write-ahead logs and the MANIFEST.
//!
//! RocksDB passes over zeros, and takes a damaged length near the end of a file for a write that
//! broke off. Both would silently take back what follows. So this program reads these files itself
//! before RocksDB opens them, and tells an unfinished write from damage.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

/// A file consists of blocks of this size. No fragment of a record crosses their borders.
const BLOCK_BYTES: usize = 32 * 1024;
/// Before a fragment: a checksum of 4 bytes, the length of its data in 2, and its kind in 1.
const HEADER_BYTES: usize = 7;
/// A batch begins with its sequence number, 8 bytes, and its number of rows, 4 bytes.
const BATCH_HEADER_BYTES: usize = 12;

// Kinds of fragments.
const ZEROS: u8 = 0;
const FULL: u8 = 1;
const FIRST: u8 = 2;
const MIDDLE: u8 = 3;
const LAST: u8 = 4;

/// What the records of a file are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Content {
    /// Batches of rows: the file is a write-ahead log.
    Batches,
    /// Lists of files that were added and removed: the file is a MANIFEST.
    FileLists,
}

/// How a file ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ending {
    /// With a whole record.
    Whole,
    /// The file ends before its last record does: writing it was broken off.
    Cut,
    /// With zeros, as after a power cut.
    Zeros,
    /// With something else that is not a whole record.
    Unreadable,
    /// Whole records follow something that cannot be read.
    Damaged,
}

/// What a file has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct LogFile {
    /// Its length in bytes.
    pub bytes: u64,
    /// How many of them hold whole records, from the beginning.
    pub whole: u64,
    /// What follows these records.
    pub ending: Ending,
    /// Of a write-ahead log: the sequence numbers of its first row and its last one.
    pub rows: Option<(u64, u64)>,
}

impl LogFile {
    /// Reads a file and checks every record.
    pub(crate) fn read(path: &Path, content: Content) -> io::Result<Self> {
        let file = File::open(path)?;
        let mut this = Self {
            bytes: 0,
            whole: 0,
            ending: Ending::Whole,
            rows: None,
        };
        let mut blocks = Blocks {
            file,
            start: 0,
            block: Vec::with_capacity(BLOCK_BYTES),
        };
        let mut record = OpenRecord::default();

        while blocks.next()? {
            let mut at = 0;
            while at + HEADER_BYTES <= blocks.block.len() {
                let fragment = Fragment::read(&blocks.block[at..]);
                let taken = fragment.ok().filter(|fragment| record.add(fragment));
                let Some(Fragment { kind, data }) = taken else {
                    this.ending = this.what_follows(&mut blocks, at)?;
                    this.bytes = blocks.length()?;
                    return Ok(this);
                };

                at += HEADER_BYTES + data.len();
                if matches!(kind, FULL | LAST) {
                    this.whole = blocks.start + at as u64;
                    if content == Content::Batches {
                        this.note_rows(rows_of(&record.head));
                    }
                }
            }

            // A full block may end in fewer bytes than a header has: they mean nothing.
            if at < blocks.block.len() && blocks.block.len() < BLOCK_BYTES {
                this.ending = Ending::Cut;
            }
        }

        if record.is_open {
            this.ending = Ending::Cut;
        }
        this.bytes = blocks.length()?;
        Ok(this)
    }

    fn note_rows(&mut self, rows: Option<(u64, u64)>) {
        if let Some((first, last)) = rows {
            self.rows = Some((self.rows.map_or(first, |(earliest, _)| earliest), last));
        }
    }

    /// What the file has from the fragment at `at` on, which cannot be read.
    fn what_follows(&self, blocks: &mut Blocks, at: usize) -> io::Result<Ending> {
        let first = blocks.block[at..].to_vec();
        let is_last = blocks.block.len() < BLOCK_BYTES;
        let mut zeros = true;
        let mut from = at;
        loop {
            let rest = &blocks.block[from..];
            zeros &= rest.iter().all(|byte| *byte == 0);
            if !zeros && (0..rest.len()).any(|at| self.is_later_record(&rest[at..])) {
                return Ok(Ending::Damaged);
            }
            if !blocks.next()? {
                break;
            }
            from = 0;
        }
        Ok(match Fragment::read(&first) {
            _ if zeros => Ending::Zeros,
            Err(Unreadable::TooLong) if is_last && !has_wrong_length(&first) => Ending::Cut,
            _ => Ending::Unreadable,
        })
    }

    /// Whether a whole record begins here that was written after all those read so far.
    fn is_later_record(&self, bytes: &[u8]) -> bool {
        // Most places are ruled out by the kind alone.
        if !matches!(bytes.get(HEADER_BYTES - 1), Some(&(FULL | FIRST))) {
            return false;
        }
        let Ok(Fragment { data, .. }) = Fragment::read(bytes) else {
            return false;
        };
        match (self.rows, rows_of(data)) {
            (Some((_, last)), Some((first, _))) => first > last,
            (Some(_), None) => false,
            (None, _) => !data.is_empty(),
        }
    }
}

/// Whether a fragment that seems to be longer than the rest of the file has a damaged length: its
/// checksum fits a shorter one.
fn has_wrong_length(fragment: &[u8]) -> bool {
    let expected = unmasked(fragment);
    let mut sum = crc32c::crc32c(&fragment[HEADER_BYTES - 1..HEADER_BYTES]);
    fragment[HEADER_BYTES..].iter().any(|byte| {
        sum = crc32c::crc32c_append(sum, &[*byte]);
        sum == expected
    })
}

/// The blocks of a file.
struct Blocks {
    file: File,
    /// Where the block begins.
    start: u64,
    block: Vec<u8>,
}

impl Blocks {
    /// Reads the next block; returns whether there is one.
    fn next(&mut self) -> io::Result<bool> {
        self.start += self.block.len() as u64;
        self.block.clear();
        (&self.file)
            .take(BLOCK_BYTES as u64)
            .read_to_end(&mut self.block)?;
        Ok(!self.block.is_empty())
    }

    fn length(&self) -> io::Result<u64> {
        Ok(self.file.metadata()?.len())
    }
}

/// A part of a record, or all of it.
#[derive(Debug, Clone, Copy)]
struct Fragment<'a> {
    kind: u8,
    data: &'a [u8],
}

/// Why there is no fragment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Unreadable {
    /// It would be longer than its block.
    TooLong,
    /// Its checksum does not fit, or it has none.
    Wrong,
}

impl<'a> Fragment<'a> {
    /// The fragment at the beginning of `bytes`, which has at least a header.
    fn read(bytes: &'a [u8]) -> Result<Self, Unreadable> {
        let Some((header, rest)) = bytes.split_at_checked(HEADER_BYTES) else {
            return Err(Unreadable::TooLong);
        };
        let length = usize::from(u16::from_le_bytes([header[4], header[5]]));
        let kind = header[HEADER_BYTES - 1];
        if kind == ZEROS {
            return Err(Unreadable::Wrong);
        }
        let data = rest.get(..length).ok_or(Unreadable::TooLong)?;
        let sum = crc32c::crc32c(&bytes[HEADER_BYTES - 1..HEADER_BYTES + length]);
        if sum == unmasked(bytes) {
            Ok(Self { kind, data })
        } else {
            Err(Unreadable::Wrong)
        }
    }
}

/// The checksum in a header. RocksDB stores it changed, because checksums of data that contain
/// checksums are weak.
fn unmasked(header: &[u8]) -> u32 {
    let stored = header
        .first_chunk::<4>()
        .map_or(0, |bytes| u32::from_le_bytes(*bytes));
    stored.wrapping_sub(0xa282_ead8).rotate_left(15)
}

/// The record to which the next fragment belongs.
#[derive(Debug, Default)]
struct OpenRecord {
    is_open: bool,
    /// Its first bytes.
    head: Vec<u8>,
}

impl OpenRecord {
    /// Adds a fragment; returns whether it can stand here.
    fn add(&mut self, fragment: &Fragment<'_>) -> bool {
        match (fragment.kind, self.is_open) {
            (FULL | FIRST, false) => self.head.clear(),
            (MIDDLE | LAST, true) => {}
            (FULL..=LAST, _) => return false,
            // Notes that RocksDB makes for itself.
            _ => return !self.is_open,
        }
        self.is_open = matches!(fragment.kind, FIRST | MIDDLE);
        let missing = BATCH_HEADER_BYTES.saturating_sub(self.head.len());
        self.head
            .extend_from_slice(&fragment.data[..fragment.data.len().min(missing)]);
        true
    }
}

/// The sequence numbers of a batch's first and last row; an empty batch counts as the row before
/// it.
fn rows_of(batch: &[u8]) -> Option<(u64, u64)> {
    let first = u64::from_le_bytes(*batch.first_chunk::<8>()?);
    let count = u32::from_le_bytes(*batch.get(8..)?.first_chunk::<4>()?);
    Some((
        first,
        first.saturating_add(u64::from(count)).saturating_sub(1),
    ))
}

#[cfg(test)]
mod tests;
