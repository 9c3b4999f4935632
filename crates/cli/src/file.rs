//! Reading what people wrote, with errors that name file and line.

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read};
use std::path::Path;

use flate2::read::MultiGzDecoder;
use interlock_engine::text::FileError;
pub(crate) use interlock_files::directory_of;
use interlock_tables::{MAX_BYTES, decode};

use crate::exit::Failure;

/// How a gzip file begins.
pub(crate) const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// The contents of a file, or of stdin for `-`, gzipped or not.
///
/// # Errors
/// When it cannot be read; the program ends with [`crate::exit::Exit::BadInput`].
pub(crate) fn open_maybe_zipped(path: &Path) -> anyhow::Result<Box<dyn Read>> {
    let opened: io::Result<Box<dyn Read>> = if path.as_os_str() == "-" {
        Ok(Box::new(io::stdin()))
    } else {
        File::open(path).map(|file| Box::new(file) as Box<dyn Read>)
    };
    let unreadable = |error| Failure::bad_input(format!("cannot read {}: {error}", path.display()));
    let mut input = BufReader::new(opened.map_err(unreadable)?);
    let zipped = input.fill_buf().map_err(unreadable)?.starts_with(&GZIP_MAGIC);
    Ok(if zipped { Box::new(MultiGzDecoder::new(input)) } else { Box::new(input) })
}

/// The bytes of a file, gzipped or not, or of stdin for `-`. Of one that is too large to be a table,
/// only as many as show it.
///
/// # Errors
/// When it cannot be read; the program ends with [`crate::exit::Exit::BadInput`].
pub(crate) fn read_bytes(path: &Path) -> anyhow::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    open_maybe_zipped(path)?
        .take(MAX_BYTES + 1)
        .read_to_end(&mut bytes)
        .map_err(|error| Failure::bad_input(format!("cannot read {}: {error}", path.display())))?;
    Ok(bytes)
}

/// The text of a file, gzipped or not, or of stdin for `-`: in any encoding that people's editors save,
/// and without a byte-order mark.
///
/// # Errors
/// When it cannot be read or is no text; the program ends with [`crate::exit::Exit::BadInput`].
pub(crate) fn read_text(path: &Path) -> anyhow::Result<String> {
    let text = decode(read_bytes(path)?).map_err(|error| FileError {
        file: path.display().to_string(),
        line: u32::try_from(error.line).unwrap_or(u32::MAX),
        message: error.message.to_owned(),
    })?;
    Ok(text)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn bytes_that_are_no_text_are_named_by_line() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("x.toml");
        fs::write(&path, b"version = 1\n# \xff\n").expect("it can be written");
        let error = read_text(&path).expect_err("not UTF-8").to_string();
        assert!(error.contains("x.toml:2: expected text in UTF-8"), "{error}");
    }
}
