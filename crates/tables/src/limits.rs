//! The limits of a table.

/// The largest file, in bytes. For a gzip file, this is the size after decompression.
pub const MAX_BYTES: u64 = 2 << 30;
/// The largest content of a workbook or zip archive, in bytes after decompression.
pub const MAX_UNPACKED_BYTES: u64 = 1 << 30;
/// The most non-empty rows of a file.
pub const MAX_ROWS: u64 = 20_000_000;
/// The most columns of a table.
pub const MAX_COLUMNS: usize = 1_024;
/// The most cells of a workbook, which is held in memory. Empty cells left of a value count.
pub const MAX_WORKBOOK_CELLS: usize = 20_000_000;
/// The longest row of a text file, in bytes. A longer one is refused, and the others are read.
pub const MAX_ROW_BYTES: usize = 1 << 20;
/// The longest cell of a column that is read, in bytes.
pub const MAX_CELL_BYTES: usize = 1_024;

/// The limits that a caller can lower, for files from people whom it trusts less.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// See [`MAX_BYTES`].
    pub bytes: u64,
    /// See [`MAX_UNPACKED_BYTES`].
    pub unpacked_bytes: u64,
    /// See [`MAX_ROWS`].
    pub rows: u64,
    /// See [`MAX_WORKBOOK_CELLS`].
    pub workbook_cells: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            bytes: MAX_BYTES,
            unpacked_bytes: MAX_UNPACKED_BYTES,
            rows: MAX_ROWS,
            workbook_cells: MAX_WORKBOOK_CELLS,
        }
    }
}

/// A limit in bytes, for messages.
pub(crate) fn size(bytes: u64) -> String {
    let mut units = [(30, "GiB"), (20, "MiB")].into_iter();
    let (shift, unit) = units
        .find(|it| bytes.trailing_zeros() >= it.0)
        .unwrap_or((0, "bytes"));
    format!("{} {unit}", bytes >> shift)
}

/// How many rows are searched for the header.
pub(crate) const MAX_HEAD_ROWS: usize = 50;
