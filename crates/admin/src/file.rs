//! Reading what people wrote, with errors that name file and line. Every file may be gzipped, and
//! `-` is stdin. Every error ends the program with [`crate::exit::Exit::BadInput`].

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read, Seek as _};
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use anyhow::Result;
use flate2::read::MultiGzDecoder;
use interlock_files::{MAX_DOCUMENT_BYTES, read_stream};
use interlock_record::{Country, saturating_u32};
use interlock_rules::limits::MAX_POLICY_BYTES;
use interlock_rules::text::{FileError, check_toml_limits};
use interlock_tables::{MAX_BYTES, decode};

use crate::exit::Failure;

/// How a gzip file begins.
const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// The bytes of a table.
///
/// # Errors
/// When the file cannot be read or is too large.
pub fn read_bytes(path: &Path) -> Result<Vec<u8>> {
    read_bytes_within(path, MAX_BYTES)
}

/// The bytes of a file that has at most `limit` after decompression.
///
/// # Errors
/// When the file cannot be read or is too large.
pub fn read_bytes_within(path: &Path, limit: u64) -> Result<Vec<u8>> {
    read_unzipped(path, limit).map_err(|error| unreadable(path, &error, limit))
}

/// The text of a TOML or JSON document, or of a key. It may be in UTF-8, UTF-16 or GB18030, and
/// loses its byte-order mark.
///
/// # Errors
/// When the file cannot be read, is too large or is not text.
pub fn read_text(path: &Path) -> Result<String> {
    decode_text(path, &read_bytes_within(path, MAX_DOCUMENT_BYTES)?)
}

/// As [`read_text`], for evidence, which may be as large as a table.
///
/// # Errors
/// When the file cannot be read, is too large or is not text.
pub fn read_evidence_text(path: &Path) -> Result<String> {
    decode_text(path, &read_bytes(path)?)
}

/// As [`read_text`], for a file that can only be TOML.
///
/// # Errors
/// As [`read_text`] and [`within_toml_limits`].
pub fn read_toml_text(path: &Path) -> Result<String> {
    within_toml_limits(path, read_text(path)?)
}

/// Returns the text of a file, if it is safe to give to a TOML parser.
///
/// # Errors
/// When it exceeds a limit of the parser.
pub fn within_toml_limits(path: &Path, text: String) -> Result<String> {
    check_toml_limits(&path.display().to_string(), &text)?;
    Ok(text)
}

/// The text of a policy.
///
/// # Errors
/// When the file cannot be read, is too large or is not text.
pub fn read_policy_text(path: &Path) -> Result<String> {
    read_text_within(path, MAX_POLICY_BYTES)
}

/// As [`read_text`], for a text of at most `limit` bytes in UTF-8.
///
/// # Errors
/// When the file cannot be read, is too large or is not text.
pub fn read_text_within(path: &Path, limit: usize) -> Result<String> {
    let limit = limit as u64;
    // UTF-16 and GB18030 need up to twice as many bytes, and four for a byte-order mark.
    let bytes =
        read_unzipped(path, 2 * limit + 4).map_err(|error| unreadable(path, &error, limit))?;
    let text = decode_text(path, &bytes)?;
    if text.len() as u64 > limit {
        Err(too_large(path, limit))
    } else {
        Ok(text)
    }
}

/// Whether a regular file is gzipped.
pub fn is_gzipped(file: &File) -> bool {
    let mut start = [0; 2];
    file.read_exact_at(&mut start, 0).is_ok() && start == GZIP_MAGIC
}

fn read_unzipped(path: &Path, limit: u64) -> io::Result<Vec<u8>> {
    let (stream, size) = open_unzipped(path, limit)?;
    read_stream(stream, size, limit)
}

/// A file's contents and their size, which is 0 if unknown, and counted only to just beyond `limit`.
fn open_unzipped(path: &Path, limit: u64) -> io::Result<(Box<dyn Read>, u64)> {
    if path.as_os_str() == "-" {
        return open_pipe(io::stdin());
    }
    let mut file = File::open(path)?;
    let metadata = file.metadata()?;
    if !metadata.is_file() {
        return open_pipe(file);
    }
    if !is_gzipped(&file) {
        return Ok((Box::new(file), metadata.len()));
    }
    // It is measured first, so that refusing it takes no memory.
    let size = io::copy(
        &mut MultiGzDecoder::new(&file).take(limit + 1),
        &mut io::sink(),
    )?;
    file.rewind()?;
    Ok((Box::new(MultiGzDecoder::new(file)), size))
}

fn open_pipe(pipe: impl Read + 'static) -> io::Result<(Box<dyn Read>, u64)> {
    let mut pipe = BufReader::new(pipe);
    if pipe.fill_buf()?.starts_with(&GZIP_MAGIC) {
        Ok((Box::new(MultiGzDecoder::new(pipe)), 0))
    } else {
        Ok((Box::new(pipe), 0))
    }
}

fn decode_text(path: &Path, bytes: &[u8]) -> Result<String> {
    // Documents are read before a node could be asked for its country.
    Ok(decode(bytes, Country::default()).map_err(|error| {
        FileError::new(
            &path.display().to_string(),
            saturating_u32(error.line),
            error.to_string(),
        )
    })?)
}

fn unreadable(path: &Path, error: &io::Error, limit: u64) -> anyhow::Error {
    if error.kind() == io::ErrorKind::FileTooLarge {
        return too_large(path, limit);
    }
    Failure::bad_input(format!("cannot read {}: {error}", path.display())).into()
}

fn too_large(path: &Path, limit: u64) -> anyhow::Error {
    let message = format!("expected at most {limit} bytes");
    FileError::new(&path.display().to_string(), 1, message).into()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn the_limit_of_a_text_is_the_same_in_every_encoding() -> Result<()> {
        let file = tempfile::NamedTempFile::new()?;
        let text = "version = 1\n";
        let utf_16 = [0xfeff]
            .into_iter()
            .chain(text.encode_utf16())
            .flat_map(u16::to_le_bytes);
        let mut gzipped = Vec::new();
        flate2::read::GzEncoder::new(text.as_bytes(), flate2::Compression::fast())
            .read_to_end(&mut gzipped)?;
        for bytes in [text.as_bytes().to_vec(), utf_16.collect(), gzipped] {
            fs::write(file.path(), bytes)?;
            assert_eq!(read_text_within(file.path(), 12)?, text);
            let error = read_text_within(file.path(), 11)
                .expect_err("too long")
                .to_string();
            assert!(error.ends_with(":1: expected at most 11 bytes"), "{error}");
        }
        Ok(())
    }

    #[test]
    fn bytes_that_are_no_text_are_named_by_line() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("x.toml");
        fs::write(&path, b"version = 1\n# \xff\n").expect("it can be written");
        let error = read_text(&path).expect_err("not UTF-8").to_string();
        assert!(
            error.contains("x.toml:2: expected text in UTF-8"),
            "{error}"
        );
    }
}
