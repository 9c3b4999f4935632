//! How the command line names a draft: by a file, or by the first digits of its hash.

use std::fmt;
use std::path::Path;
use std::str::FromStr;

use interlock_rules::charter::Charter;

use crate::draft_file::DraftFile;

const MIN_DIGITS: usize = 4;
const MAX_DIGITS: usize = 64;

/// An argument of the form `HASH|FILE`.
#[derive(Debug)]
pub enum DraftName {
    /// A published draft.
    Hash(HashPrefix),
    /// A draft that was read from a file.
    File(Box<Charter>),
}

impl DraftName {
    /// Reads the file, unless the argument looks like a hash and no file has that name.
    ///
    /// # Errors
    /// When the file is not a draft.
    pub fn read(argument: &Path) -> anyhow::Result<Self> {
        match argument.to_str().map(HashPrefix::from_str) {
            Some(Ok(prefix)) if !argument.exists() => Ok(Self::Hash(prefix)),
            _ => Ok(Self::File(Box::new(DraftFile::read(argument)?.draft))),
        }
    }
}

/// The first digits of a hash, in lower case.
#[derive(Debug, Clone)]
pub struct HashPrefix(String);

impl HashPrefix {
    /// Whether a hash in hexadecimal begins with these digits.
    pub fn matches(&self, hash: &str) -> bool {
        hash.starts_with(&self.0)
    }
}

impl FromStr for HashPrefix {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let is_hexadecimal = text.bytes().all(|digit| digit.is_ascii_hexdigit());
        if is_hexadecimal && (MIN_DIGITS..=MAX_DIGITS).contains(&text.len()) {
            return Ok(Self(text.to_ascii_lowercase()));
        }
        Err(format!(
            "expected a draft's hash, or at least its first {MIN_DIGITS} digits"
        ))
    }
}

impl fmt::Display for HashPrefix {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}
