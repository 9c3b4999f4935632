//! Recognises a wrong file from its start, so that formats without a size limit need none.

use std::io::{self, BufRead, ErrorKind};

/// Less text than this may be cut within its first word, and is not judged.
const MIN_JUDGED_BYTES: usize = 1_024;

/// A text format, as far as the start of a file shows it.
#[derive(Debug, Clone, Copy)]
pub struct TextFormat {
    /// What follows "expected" in an error.
    pub name: &'static str,
    /// Given the start of a text without leading blank lines and `#` comments. It must return true
    /// whenever any continuation would be valid.
    pub may_start: fn(&str) -> bool,
}

impl TextFormat {
    /// A TOML document.
    pub const TOML: Self = Self {
        name: "TOML",
        may_start: may_start_toml,
    };

    /// TOML, JSON, an encrypted key, PEM or a secret on one line.
    pub const DOCUMENT_OR_KEY: Self = Self {
        name: "TOML, JSON, a key or a certificate",
        may_start: |text| {
            may_start_toml(text)
                || text.starts_with(['{', '['])
                || text.starts_with("interlock key")
                || !text.trim_end().contains(['\n', '\0'])
                || has_pem_section(text.as_bytes()).is_ok_and(|found| found)
        },
    };

    /// Checks the start of a large file.
    ///
    /// # Errors
    /// [`ErrorKind::InvalidData`] if no text of this format starts like it.
    pub fn check(self, start: &str) -> io::Result<()> {
        let mut text = start.trim_start_matches('\u{feff}').trim_start();
        while text.starts_with('#') {
            text = text
                .split_once('\n')
                .map_or("", |(_, rest)| rest.trim_start());
        }
        if text.len() < MIN_JUDGED_BYTES || (self.may_start)(text) {
            return Ok(());
        }
        let message = format!(
            "expected {}, got a large file that starts differently",
            self.name
        );
        Err(io::Error::new(ErrorKind::InvalidData, message))
    }
}

/// Whether a stream may have a `-----BEGIN` line. PEM allows any bytes before it.
pub(crate) fn has_pem_section(mut stream: impl BufRead) -> io::Result<bool> {
    let mut dashes = 0_u64;
    loop {
        dashes = match stream.skip_until(b'-')? {
            0 => return Ok(false),
            1 => dashes + 1,
            _ => 1,
        };
        if dashes >= 5 && stream.fill_buf()?.starts_with(b"B") {
            return Ok(true);
        }
    }
}

/// Whether a text starts with `key =` or a table header. A parser cannot tell a cut text from a wrong one.
fn may_start_toml(text: &str) -> bool {
    let rest = skip_key(text.trim_start_matches('['));
    if text.starts_with('[') {
        let rest = rest.trim_start_matches([']', ' ', '\t']);
        rest.is_empty() || rest.starts_with(['#', '\r', '\n'])
    } else {
        rest.is_empty() || rest.starts_with('=')
    }
}

fn skip_key(text: &str) -> &str {
    let mut quote = None;
    let mut is_escaped = false;
    text.trim_start_matches(|letter: char| {
        match (quote, letter) {
            _ if is_escaped => is_escaped = false,
            (Some('"'), '\\') => is_escaped = true,
            (Some(open), _) => quote = (letter != open).then_some(open),
            (None, '"' | '\'') => quote = Some(letter),
            (None, _) => return letter.is_ascii_alphanumeric() || "_-. \t".contains(letter),
        }
        true
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn accepts(format: TextFormat, start: &str) -> bool {
        format
            .check(&[start, &" ".repeat(MIN_JUDGED_BYTES)].concat())
            .is_ok()
    }

    #[test]
    fn toml_is_accepted_wherever_it_is_cut() {
        for text in [
            "\u{feff}# a, b\r\n\r\n  a-b . c_1 = [\n1,\n]",
            "[[ a.\"]\\\"，\" ]] # b\n",
            "[a]\r\nb = 1",
            "'借据\\'\t= '''\n'''",
        ] {
            for (cut, _) in text.char_indices() {
                assert!(accepts(TextFormat::TOML, &text[..cut]), "{}", &text[..cut]);
            }
        }
    }

    #[test]
    fn tables_dumps_and_logs_are_refused() {
        for text in [
            "a,b\n1,2",
            "\"a\",\"b\"\n1,2",
            "# a\n-- dump\nSET a = 1;",
            "PK\u{3}\u{4}\0",
        ] {
            assert!(!accepts(TextFormat::TOML, text), "{text}");
            assert!(!accepts(TextFormat::DOCUMENT_OR_KEY, text), "{text}");
        }
        assert!(!accepts(TextFormat::TOML, "[2026-01-05] started\n"));
        for text in [
            "{\n\"a\": 1",
            "\n5ec2e7\n",
            "interlock key\na = 1",
            "Root:\n-----BEGIN X",
        ] {
            assert!(!accepts(TextFormat::TOML, text), "{text}");
            assert!(accepts(TextFormat::DOCUMENT_OR_KEY, text), "{text}");
        }
    }
}
