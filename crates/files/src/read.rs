//! Reads a file into memory, unless it exceeds a limit.

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::Path;

/// The limit for files whose format has no lower one.
pub const MAX_FILE_BYTES: u64 = 2 << 30;

/// Input of unknown size is held in chunks, because a growing buffer needs up to three times the memory.
const CHUNK_BYTES: u64 = 1 << 20;

/// Like [`std::fs::read`], up to [`MAX_FILE_BYTES`].
///
/// # Errors
/// As [`read_stream`].
pub fn read(path: &Path) -> io::Result<Vec<u8>> {
    read_file(File::open(path)?, MAX_FILE_BYTES)
}

/// Like [`std::fs::read_to_string`], up to [`MAX_FILE_BYTES`].
///
/// # Errors
/// As [`read_to_string_within`].
pub fn read_to_string(path: &Path) -> io::Result<String> {
    read_to_string_within(path, MAX_FILE_BYTES)
}

/// Reads a text of at most `limit` bytes.
///
/// # Errors
/// As [`read_stream`], and if it is not UTF-8.
pub fn read_to_string_within(path: &Path, limit: u64) -> io::Result<String> {
    String::from_utf8(read_file(File::open(path)?, limit)?)
        .map_err(|_| io::Error::new(ErrorKind::InvalidData, "stream did not contain valid UTF-8"))
}

/// Reads an open file of at most `limit` bytes. A larger regular file is refused unread.
///
/// # Errors
/// As [`read_stream`].
pub fn read_file(file: File, limit: u64) -> io::Result<Vec<u8>> {
    let size = file.metadata()?.len();
    read_stream(file, size, limit)
}

/// Reads a stream of at most `limit` bytes. `expected` is its size, or 0 if that is unknown. A stream
/// of the expected size is not copied, so a secret leaves nothing behind in freed memory.
///
/// # Errors
/// [`ErrorKind::FileTooLarge`] beyond the limit, or the stream's own error.
pub fn read_stream(mut stream: impl Read, expected: u64, limit: u64) -> io::Result<Vec<u8>> {
    let (mut chunks, mut total) = (Vec::new(), 0);
    let mut wanted = if expected == 0 { CHUNK_BYTES } else { expected + 1 };
    while expected.max(total) <= limit {
        let mut chunk = buffer(wanted)?;
        let count = stream.by_ref().take(wanted).read_to_end(&mut chunk)? as u64;
        chunks.push(chunk);
        total += count;
        if count < wanted && total <= limit {
            return join(chunks, total);
        }
        wanted = CHUNK_BYTES;
    }
    Err(io::Error::new(ErrorKind::FileTooLarge, format!("expected at most {limit} bytes")))
}

fn join(mut chunks: Vec<Vec<u8>>, total: u64) -> io::Result<Vec<u8>> {
    if chunks.len() == 1 {
        return Ok(chunks.remove(0));
    }
    let mut bytes = buffer(total)?;
    for chunk in chunks {
        bytes.extend_from_slice(&chunk);
    }
    Ok(bytes)
}

fn buffer(capacity: u64) -> io::Result<Vec<u8>> {
    let mut buffer = Vec::new();
    buffer.try_reserve_exact(usize::try_from(capacity).unwrap_or(usize::MAX))?;
    Ok(buffer)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limit_is_exact_whatever_size_was_expected() -> io::Result<()> {
        for bytes in [vec![7], vec![7; 1 << 20], b"abc".repeat(1 << 20)] {
            let size = bytes.len() as u64;
            for expected in [0, size / 2, size] {
                assert!(read_stream(&bytes[..], expected, size)? == bytes, "{expected} of {size}");
                let refused = read_stream(&bytes[..], expected, size - 1).err();
                assert_eq!(refused.map(|it| it.kind()), Some(ErrorKind::FileTooLarge));
            }
        }
        Ok(())
    }
}
