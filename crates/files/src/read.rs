//! Reads a file into memory, unless it exceeds a limit or its start shows that it is the wrong file.

use std::fs::File;
use std::io::{self, BufReader, ErrorKind, Read};
use std::path::Path;

use crate::format::{TextFormat, has_pem_section};

/// Input of unknown size is held in chunks, because a growing buffer needs up to three times the memory.
const CHUNK_BYTES: u64 = 1 << 20;

/// Like [`std::fs::read`], for a file of [`TextFormat::DOCUMENT_OR_KEY`].
///
/// # Errors
/// As [`read_checked`].
pub fn read(path: &Path) -> io::Result<Vec<u8>> {
    read_file(path, u64::MAX, |start| {
        let verdict = TextFormat::DOCUMENT_OR_KEY.check(&String::from_utf8_lossy(start));
        if verdict.is_err() && path.is_file() && has_pem_section(BufReader::new(File::open(path)?))?
        {
            return Ok(());
        }
        verdict
    })
}

/// Like [`read`], for a text.
///
/// # Errors
/// As [`read_as`].
pub fn read_to_string(path: &Path) -> io::Result<String> {
    into_text(read(path)?)
}

/// Reads a text of any size in this format.
///
/// # Errors
/// As [`read_checked`], and if it is not UTF-8.
pub fn read_as(path: &Path, format: TextFormat) -> io::Result<String> {
    into_text(read_file(path, u64::MAX, |start| {
        format.check(&String::from_utf8_lossy(start))
    })?)
}

/// Reads a text of at most `limit` bytes.
///
/// # Errors
/// As [`read_as`].
pub fn read_to_string_within(path: &Path, limit: u64) -> io::Result<String> {
    into_text(read_file(path, limit, |_| Ok(()))?)
}

/// Reads a stream of at most `limit` bytes. `expected` is its size, or 0 if that is unknown. If it has
/// 1 MiB or more, `check` sees that much before the rest is read. A smaller stream is not copied, so a
/// secret leaves nothing behind in freed memory.
///
/// # Errors
/// [`ErrorKind::FileTooLarge`] beyond the limit, or the error of `check` or the stream.
pub fn read_checked(
    mut stream: impl Read,
    expected: u64,
    limit: u64,
    check: impl FnOnce(&[u8]) -> io::Result<()>,
) -> io::Result<Vec<u8>> {
    if (1..CHUNK_BYTES).contains(&expected) || expected.max(CHUNK_BYTES) > limit {
        return read_stream(stream, expected, limit);
    }
    let mut start = buffer(CHUNK_BYTES)?;
    let count = stream.by_ref().take(CHUNK_BYTES).read_to_end(&mut start)? as u64;
    if count < CHUNK_BYTES {
        return Ok(start);
    }
    check(&start)?;
    read_stream(start.as_slice().chain(stream), expected, limit)
}

fn read_file(
    path: &Path,
    limit: u64,
    check: impl FnOnce(&[u8]) -> io::Result<()>,
) -> io::Result<Vec<u8>> {
    let file = File::open(path)?;
    read_checked(&file, file.metadata()?.len(), limit, check)
}

fn into_text(bytes: Vec<u8>) -> io::Result<String> {
    String::from_utf8(bytes)
        .map_err(|_| io::Error::new(ErrorKind::InvalidData, "stream did not contain valid UTF-8"))
}

fn read_stream(mut stream: impl Read, expected: u64, limit: u64) -> io::Result<Vec<u8>> {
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
    fn a_certificate_may_follow_any_amount_of_other_text() -> io::Result<()> {
        let file = tempfile::NamedTempFile::new()?;
        let mut bytes = b"Issuer: a root\n".repeat(100_000);
        std::fs::write(&file, &bytes)?;
        assert_eq!(
            read(file.path()).err().map(|it| it.kind()),
            Some(ErrorKind::InvalidData)
        );
        bytes.extend(b"-----BEGIN CERTIFICATE-----\n");
        std::fs::write(&file, &bytes)?;
        assert_eq!(read(file.path())?.len(), bytes.len());
        Ok(())
    }

    #[test]
    fn the_limit_is_exact_whatever_size_was_expected() -> io::Result<()> {
        for bytes in [vec![7], vec![7; 1 << 20], b"abc".repeat(1 << 20)] {
            let size = bytes.len() as u64;
            for expected in [0, size / 2, size] {
                let within = |limit| read_checked(&bytes[..], expected, limit, |_| Ok(()));
                assert!(within(size)? == bytes, "{expected} of {size}");
                let refused = within(size - 1).err();
                assert_eq!(refused.map(|it| it.kind()), Some(ErrorKind::FileTooLarge));
            }
        }
        Ok(())
    }
}
