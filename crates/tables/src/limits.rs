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

/// How many rows are searched for the header.
pub(crate) const MAX_HEAD_ROWS: usize = 50;
