//! Reads the output of `charter sign`, and explains why a signature does not count.

use std::path::Path;

use interlock_rules::charter::{Charter, CharterSignature};

use crate::exit::Failure;
use crate::file::read_text;

/// Why a signature of a copy with other line endings does not count.
pub const DIFFERENT_LINE_ENDINGS: &str = "it is a signature of a copy with different line endings (CRLF or LF). Sign and apply an exact copy of the draft";

/// Reads a file that `charter sign` wrote.
///
/// # Errors
/// When it cannot be read, or is another kind of file.
pub fn read_signature(file: &Path) -> anyhow::Result<CharterSignature> {
    serde_json::from_str(&read_text(file)?).map_err(|error| {
        let name = file.display();
        Failure::bad_input(format!(
            "{name}: expected a signature of `charter sign`: {error}"
        ))
        .into()
    })
}

/// Why a signature counts towards neither quorum of `next`; none if it counts.
pub fn why_ignored(
    previous: &Charter,
    next: &Charter,
    signature: &CharterSignature,
) -> Option<String> {
    let why = if signature.is_valid(&next.text) {
        if signature.signer().counts(previous, next) {
            return None;
        }
        "neither version names that key for it in this role"
    } else if signature.is_valid(&with_swapped_line_endings(&next.text)) {
        DIFFERENT_LINE_ENDINGS
    } else {
        "it is not a signature of this very document"
    };
    Some(format!(
        "{} ({}): {why}",
        signature.member,
        signature.role.name()
    ))
}

/// The document as an editor or a mail program of another system would save it.
pub fn with_swapped_line_endings(document: &str) -> String {
    if document.contains("\r\n") {
        document.replace("\r\n", "\n")
    } else {
        document.replace('\n', "\r\n")
    }
}
