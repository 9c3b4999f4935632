//! Text from bytes. `chardetng` guesses the encoding, and `encoding_rs` decodes it.

use std::io::{self, BufRead, Read as _};

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, GB18030, GBK, UTF_8};
use interlock_record::Country;

/// How many bytes the detector sees, because it is far slower than the rest of an import.
const SAMPLE_BYTES: usize = 32 << 10;

/// Bytes that are not text in the encoding that they seem to have.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "expected text in UTF-8, but this line is unclear when read as {encoding}: save the file again as UTF-8"
)]
pub struct BadText {
    /// The line, from 1.
    pub line: u64,
    /// The name of the encoding that was assumed.
    pub encoding: &'static str,
}

/// The text of a document, such as a policy or a map, without its byte-order mark.
///
/// # Errors
/// When it has invalid bytes, or is neither UTF-8 nor reliably in another encoding.
#[expect(clippy::missing_panics_doc, reason = "reading memory cannot fail")]
pub fn decode(bytes: &[u8], country: Country) -> Result<String, BadText> {
    let guess = Guess::read(bytes, country).expect("memory can be read");
    let (text, encoding, has_errors) = guess.encoding.decode(bytes);

    let bad = text.find(|letter: char| {
        // UTF-16 without a byte-order mark has zeros.
        letter == '\0'
            || (has_errors && letter == char::REPLACEMENT_CHARACTER)
            || (guess.is_doubtful() && !letter.is_ascii())
    });
    match bad {
        None => Ok(text.into_owned()),
        Some(at) => Err(BadText {
            line: text[..at].matches('\n').count() as u64 + 1,
            encoding: encoding.name(),
        }),
    }
}

/// The encoding in which a file is read.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Guess {
    pub encoding: &'static Encoding,
    /// See [`is_reliable`].
    is_reliable: bool,
}

impl Guess {
    /// Takes the byte-order mark, or else asks the detector, with the lender's country as its hint.
    pub(crate) fn read(mut file: impl BufRead, country: Country) -> io::Result<Self> {
        if let Some((encoding, _)) = Encoding::for_bom(file.fill_buf()?) {
            return Ok(Self {
                encoding,
                is_reliable: true,
            });
        }

        // ASCII tells the detector nothing, and the first name may come after a million rows of it.
        let mut sample = Vec::new();
        let mut is_at_end = false;
        while !is_at_end && sample.len() < SAMPLE_BYTES {
            let start = sample.len();
            let mut line = file.by_ref().take(SAMPLE_BYTES as u64);
            is_at_end = line.read_until(b'\n', &mut sample)? == 0;
            if sample[start..].is_ascii() {
                sample.truncate(start);
            }
        }

        let domain = country.short_code().map(str::to_ascii_lowercase);
        let hint = domain.as_deref().map(str::as_bytes);
        let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
        // Before it has seen anything, the detector names the country's usual encoding.
        let usual = detector.guess(hint, Utf8Detection::Deny);
        detector.feed(&sample, is_at_end);
        let encoding = detector.guess(hint, Utf8Detection::Allow);

        Ok(Self {
            // Both have the same decoder, which reads all of GB18030.
            encoding: if encoding == GBK { GB18030 } else { encoding },
            is_reliable: is_reliable(encoding, usual, &sample),
        })
    }

    /// Whether words that are not ASCII may be garbled. Words in other encodings are rarely valid UTF-8.
    pub(crate) fn is_doubtful(self) -> bool {
        self.encoding != UTF_8 && !self.is_reliable
    }

    /// Whether a cell that is not ASCII, before it is cleaned, can be trusted to be as it was written.
    pub(crate) fn is_sure_of(self, cell: &str) -> bool {
        // Exports in two encodings may have been joined.
        let is_joined = || {
            let (bytes, encoding, _) = self.encoding.encode(cell);
            encoding != UTF_8 && str::from_utf8(&bytes).is_ok() && is_unlike(&bytes, encoding)
        };
        self.is_reliable && !is_joined()
    }
}

/// Whether the same bytes would be read alike in the next list. A guess depends on the whole sample,
/// and a loan whose number is read differently would be taken for another loan. So only UTF-8 and the
/// country's usual encoding are relied on, and only if the sample could not just as well be the other.
fn is_reliable(guess: &'static Encoding, usual: &'static Encoding, sample: &[u8]) -> bool {
    if guess == UTF_8 {
        return is_unlike(sample, usual);
    }

    // One cut character makes the detector rule out UTF-8.
    let mut whole = 0;
    let mut cut = 0;
    for chunk in sample.utf8_chunks() {
        whole += chunk.valid().chars().filter(|it| !it.is_ascii()).count();
        cut += usize::from(!chunk.invalid().is_empty());
    }
    guess == usual && cut > whole
}

/// Whether valid UTF-8 is unlikely to be text in another encoding. Many Chinese characters have the two
/// bytes of an accented letter, but few words have the three bytes of other characters.
fn is_unlike(utf_8: &[u8], other: &'static Encoding) -> bool {
    other.is_single_byte() || utf_8.iter().any(|byte| *byte >= 0xe0)
}

#[cfg(test)]
mod tests {
    use encoding_rs::WINDOWS_1252;

    use super::*;

    const TEXT: &str = "[columns]\n\"借据号\" = \"loan\"\n";

    fn marked_utf_16(bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        let units = [0xfeff].into_iter().chain(TEXT.encode_utf16());
        units.flat_map(bytes).collect()
    }

    #[test]
    fn every_usual_encoding_gives_the_same_text() {
        for bytes in [
            TEXT.as_bytes().to_vec(),
            format!("\u{feff}{TEXT}").into_bytes(),
            marked_utf_16(u16::to_le_bytes),
            marked_utf_16(u16::to_be_bytes),
            GB18030.encode(TEXT).0.into_owned(),
        ] {
            assert_eq!(decode(&bytes, Country::CHINA).as_deref(), Ok(TEXT));
        }

        let spanish = "\"Días de atraso\" = \"days_overdue\"";
        for (bytes, country) in [
            (&*WINDOWS_1252.encode(spanish).0, Country::MEXICO),
            (spanish.as_bytes(), Country::CHINA),
        ] {
            assert_eq!(decode(bytes, country).as_deref(), Ok(spanish));
        }
    }

    #[test]
    fn bytes_that_do_not_fit_are_named_by_line() {
        for bytes in [
            &b"a\nJos\xe9,1\n"[..],
            b"a\n\xff\xff\n",
            b"\xef\xbb\xbfa\n\xd5\xc5\n",
            b"a\n\xe5\x80\x9f\xe6\x8d\n",
            b"\n\0a\0",
        ] {
            let error = decode(bytes, Country::CHINA).expect_err("no text");
            assert_eq!(error.line, 2, "{bytes:?}");
        }
    }

    proptest::proptest! {
        #[test]
        fn any_bytes_are_text_or_an_error_on_a_line_of_the_file(bytes: Vec<u8>) {
            let lines = bytes.split(|byte| *byte == b'\n').count() as u64;
            if let Err(error) = decode(&bytes, Country::CHINA) {
                proptest::prop_assert!((1..=lines).contains(&error.line));
            }
        }
    }
}
