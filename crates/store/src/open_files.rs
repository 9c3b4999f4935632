//! How many of its files a database keeps open. Their number grows with the data, and connections
//! need open files too.

use std::path::Path;

use rustix::process::{Resource, getrlimit};

/// Where a process may have this many open, a database keeps all of its own open.
const PLENTY: u64 = 16_384;
/// Else it keeps one in so many of them, and closes the one that was used least lately.
const PART: u64 = 8;
/// `RocksDB`'s word for all.
const ALL: i32 = -1;

/// The limit for a database of this process, as `RocksDB` takes it.
pub(crate) fn max_open_files() -> i32 {
    part_of(getrlimit(Resource::Nofile).current)
}

/// How many threads open the files of the database at `path`. RocksDB starts them anew for each column, so its
/// default of 16 pays off only with many files.
pub(crate) fn opening_threads(path: &Path) -> i32 {
    const FILES_PER_THREAD: usize = 64;
    let files = std::fs::read_dir(path).map_or(0, Iterator::count);
    i32::try_from(files / FILES_PER_THREAD)
        .unwrap_or(i32::MAX)
        .clamp(1, 16)
}

/// Of a process that may have so many open; none: any number.
fn part_of(limit: Option<u64>) -> i32 {
    match limit {
        Some(limit) if limit < PLENTY => i32::try_from(limit / PART).unwrap_or(ALL),
        _ => ALL,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_database_leaves_files_where_there_are_few() {
        assert_eq!(part_of(Some(1_024)), 128);
        assert_eq!(part_of(Some(PLENTY)), ALL);
        assert_eq!(part_of(None), ALL);
    }
}
