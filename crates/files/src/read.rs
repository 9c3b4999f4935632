//! Reads a file into memory, unless it exceeds a limit.

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::Path;

/// The largest configuration, charter, key or similar file. A larger one is the wrong file.
pub const MAX_DOCUMENT_BYTES: u64 = 64 << 20;

/// Input of unknown size is held in chunks, because a growing buffer needs up to three times the memory.
const CHUNK_BYTES: u64 = 1 << 20;

/// Like [`std::fs::read`], for a file of at most [`MAX_DOCUMENT_BYTES`].
///
/// # Errors
/// As [`read_stream`].
pub fn read(path: &Path) -> io::Result<Vec<u8>> {
    read_file(path, MAX_DOCUMENT_BYTES)
}

/// Like [`read`], for a text.
///
/// # Errors
/// As [`read_to_string_within`].
pub fn read_to_string(path: &Path) -> io::Result<String> {
    read_to_string_within(path, MAX_DOCUMENT_BYTES)
}

/// Reads a text of at most `limit` bytes.
///
/// # Errors
/// As [`read_stream`], and if it is not UTF-8.
pub fn read_to_string_within(path: &Path, limit: u64) -> io::Result<String> {
    String::from_utf8(read_file(path, limit)?)
        .map_err(|_| io::Error::new(ErrorKind::InvalidData, "stream did not contain valid UTF-8"))
}

/// Reads a stream of at most `limit` bytes. `expected` is its size, or 0 if that is unknown. A stream
/// of that size, or below 1 MiB, is not copied, so a secret leaves nothing behind in freed memory.
///
/// # Errors
/// [`ErrorKind::FileTooLarge`] beyond the limit, or the error of the stream.
pub fn read_stream(mut stream: impl Read, expected: u64, limit: u64) -> io::Result<Vec<u8>> {
    let mut chunks = Vec::new();
    let mut total = 0;
    let mut wanted = if expected == 0 {
        CHUNK_BYTES
    } else {
        expected + 1
    };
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
    Err(io::Error::new(
        ErrorKind::FileTooLarge,
        format!("expected at most {limit} bytes"),
    ))
}

fn read_file(path: &Path, limit: u64) -> io::Result<Vec<u8>> {
    let file = File::open(path)?;
    read_stream(&file, file.metadata()?.len(), limit)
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
                let within = |limit| read_stream(&bytes[..], expected, limit);
                assert!(within(size)? == bytes, "{expected} of {size}");
                let refused = within(size - 1).err();
                assert_eq!(refused.map(|it| it.kind()), Some(ErrorKind::FileTooLarge));
            }
        }
        Ok(())
    }
}
