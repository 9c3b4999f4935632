//! Text from bytes in the encodings that people's programs save.

use std::io::{self, BufReader, Read};
use std::ops::RangeInclusive;

use encoding_rs::{Decoder, Encoding, GB18030, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};

/// Bytes that are no text, or could be two different ones.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub struct BadText {
    /// The line, from 1.
    pub line: u64,
    /// What is wrong, and what helps.
    pub message: &'static str,
}

const NEITHER: &str =
    "expected text in UTF-8, UTF-16 or GB18030: save the file again as UTF-8 (Excel: CSV UTF-8)";
const AMBIGUOUS: &str = "this could be UTF-8 or GB18030, which give different names: save the file again as UTF-8 with a byte-order mark (Excel: CSV UTF-8)";

/// How many bytes are decoded at once.
const CHUNK_BYTES: usize = 64 << 10;
/// How many bytes show whether a text without a byte-order mark is in UTF-16.
const UTF_16_SAMPLE_BYTES: usize = 1_024;

const CHINESE: RangeInclusive<char> = '\u{4e00}'..='\u{9fff}';

/// The text of a file in UTF-8, UTF-16 or GB18030 (and so GBK and GB2312), without its byte-order mark.
///
/// # Errors
/// [`BadText`] when it is in none of them.
pub fn decode(bytes: Vec<u8>) -> Result<String, BadText> {
    let found = likeliest(&mut bytes.as_slice());
    let (encoding, _) = found.unwrap_or(Err(BadText {
        line: 1,
        message: NEITHER,
    }))?;
    if encoding == UTF_8 && Encoding::for_bom(&bytes).is_none() {
        return String::from_utf8(bytes).or(Err(BadText {
            line: 1,
            message: NEITHER,
        }));
    }
    Ok(encoding.decode_with_bom_removal(&bytes).0.into_owned())
}

/// As [`decode`], for bytes that may be cut within a character. Invalid bytes are replaced.
pub fn decode_start(start: &[u8]) -> String {
    let is_utf_8 = std::str::from_utf8(start)
        .err()
        .is_none_or(|it| it.error_len().is_none());
    let utf_16 = utf_16_without_mark(&start[..start.len().min(UTF_16_SAMPLE_BYTES)]);
    // A byte-order mark overrides this choice.
    utf_16
        .unwrap_or(if is_utf_8 { UTF_8 } else { GB18030 })
        .decode(start)
        .0
        .into_owned()
}

/// Bytes that can be read several times.
pub(crate) trait Rewind {
    /// A reader from the first byte on.
    fn restart(&mut self) -> io::Result<Box<dyn Read + '_>>;
}

impl Rewind for &[u8] {
    fn restart(&mut self) -> io::Result<Box<dyn Read + '_>> {
        Ok(Box::new(*self))
    }
}

/// What a table is taken to be in if its bytes fit several encodings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Script {
    Chinese,
    Other,
}

/// How well bytes fit Windows-1252.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Windows1252Fit {
    Impossible,
    Possible,
    /// As GB18030, they would have a Chinese character within a Latin word.
    Certain,
}

/// The encoding of a table, which may have a few broken characters. Spreadsheets in China save tables as GB18030, so
/// there text that is equally likely in that and in UTF-8 is refused.
pub(crate) fn detect(
    bytes: &mut impl Rewind,
    script: Script,
) -> io::Result<Result<&'static Encoding, BadText>> {
    let found = match likeliest(bytes)? {
        Ok((_, Some(line))) if script == Script::Chinese && may_be_chinese(bytes)? => {
            return Ok(Err(BadText {
                line,
                message: AMBIGUOUS,
            }));
        }
        Ok((encoding, _)) if encoding != GB18030 => return Ok(Ok(encoding)),
        // UTF-8 with a broken character may be valid GB18030 by chance.
        _ if is_mostly_valid(bytes, UTF_8)? => return Ok(Ok(UTF_8)),
        found => found.map(|it| it.0),
    };
    Ok(match (western(bytes)?, script) {
        (Windows1252Fit::Certain, _) | (Windows1252Fit::Possible, Script::Other) => {
            Ok(WINDOWS_1252)
        }
        _ if found.is_ok() || is_mostly_valid(bytes, GB18030)? => Ok(GB18030),
        (Windows1252Fit::Possible, _) => Ok(WINDOWS_1252),
        (Windows1252Fit::Impossible, _) => found,
    })
}

/// Whether UTF-8 text is also Chinese in GB18030, and has nothing that Chinese would hardly give: a
/// word in one alphabet, an accent within a Latin word, or a no-break space.
fn may_be_chinese(bytes: &mut impl Rewind) -> io::Result<bool> {
    /// Most Chinese names are shorter.
    const MIN_WORD_LETTERS: usize = 4;
    let alphabet = |letter: char| letter.is_alphabetic().then_some(u32::from(letter) >> 7);
    let mut is_chinese = true;
    let mut last = ' ';
    let mut run = 0;
    scan(bytes, UTF_8, |_, letter| {
        let is_accent = last.is_ascii_alphabetic() && matches!(letter, 'À'..='\u{36f}');
        run = if alphabet(last) == alphabet(letter) {
            run + 1
        } else {
            1
        };
        is_chinese &= letter.is_ascii()
            || !(is_accent
                || letter == '\u{a0}'
                || (letter.is_alphabetic() && run >= MIN_WORD_LETTERS));
        last = letter;
    })?;
    let invalid = scan(bytes, GB18030, |_, letter| {
        is_chinese &= letter.is_ascii() || CHINESE.contains(&letter);
    })?;
    Ok(is_chinese && invalid.is_none())
}

/// The encoding, and for UTF-8 without a mark the first line that may be GB18030 all the same: the
/// text's only letters beyond ASCII are Greek, Cyrillic and the like, two or more in a row, whose
/// bytes are those of common Chinese characters.
fn likeliest(
    bytes: &mut impl Rewind,
) -> io::Result<Result<(&'static Encoding, Option<u64>), BadText>> {
    let neither = |line| {
        Err(BadText {
            line,
            message: NEITHER,
        })
    };

    let mut start = Vec::new();
    bytes
        .restart()?
        .take(UTF_16_SAMPLE_BYTES as u64)
        .read_to_end(&mut start)?;
    let marked = Encoding::for_bom(&start).map(|(encoding, _)| encoding);
    if let Some(encoding) = marked.or_else(|| utf_16_without_mark(&start)) {
        return Ok(scan(bytes, encoding, |_, _| {})?.map_or(Ok((encoding, None)), neither));
    }

    let mut doubtful = None;
    let mut has_wide = false;
    let mut follows = false;
    let invalid = scan(bytes, UTF_8, |line, letter| {
        has_wide |= letter.len_utf8() > 2;
        if follows && !letter.is_ascii() {
            doubtful.get_or_insert(line);
        }
        follows = !letter.is_ascii();
    })?;
    let Some(line) = invalid else {
        return Ok(Ok((UTF_8, if has_wide { None } else { doubtful })));
    };

    if !has_pair(bytes.restart()?)? {
        return Ok(neither(line));
    }
    // The encoding that holds for longer is the file's, so its line is the one to correct.
    let invalid = scan(bytes, GB18030, |_, _| {})?;
    Ok(invalid.map_or(Ok((GB18030, None)), |other| neither(line.max(other))))
}

/// Whether a text is Chinese in this encoding, apart from a few characters. Databases cut long
/// remarks after a number of bytes, even within a character.
fn is_mostly_valid(bytes: &mut impl Rewind, encoding: &'static Encoding) -> io::Result<bool> {
    const MIN_VALID_PER_BROKEN: usize = 5;
    /// After so many broken characters, the rest of the text is not needed for a verdict.
    const ENOUGH_BROKEN: usize = 1_000;
    let mut chunks = Chunks::new(bytes.restart()?, encoding);
    let mut valid = 0;
    let mut broken = 0;
    let mut text = String::new();
    loop {
        text.clear();
        let state = chunks.append_to(&mut text)?;
        valid += text
            .chars()
            .filter(|letter| CHINESE.contains(letter))
            .count();
        broken += text.matches(char::REPLACEMENT_CHARACTER).count();
        if state == Decoded::End || broken >= ENOUGH_BROKEN {
            return Ok(valid > 0 && valid >= broken * MIN_VALID_PER_BROKEN);
        }
    }
}

/// Judges the bytes word by word. An accented letter would also form a Chinese character with the byte after it.
fn western(bytes: &mut impl Rewind) -> io::Result<Windows1252Fit> {
    const MAX_WORD_BYTES: usize = 64;
    const NO_BREAK_SPACE: u8 = 0xa0;
    let mut verdict = Windows1252Fit::Possible;
    let mut word = Vec::new();
    for byte in BufReader::new(bytes.restart()?).bytes().chain([Ok(b' ')]) {
        let byte = byte?;
        if (byte.is_ascii_alphabetic() || !byte.is_ascii()) && word.len() < MAX_WORD_BYTES {
            word.push(byte);
            continue;
        }
        let has_latin = word.iter().any(|it| it.is_ascii() || *it == NO_BREAK_SPACE);
        let is_chinese = word
            .split(u8::is_ascii)
            .any(|run| run.len() > 1 + usize::from(has_latin));
        let is_utf_8 = word.windows(2).any(|it| matches!(it, [0xc3, 0x80..0xc0]));
        if byte == 0 || is_chinese || is_utf_8 {
            return Ok(Windows1252Fit::Impossible);
        }
        // As in "Días", "ação" and "CRÉDITO".
        let is_within = |at: usize| {
            matches!(word[at..],
            [0..0x80, 0xe0..=0xff, b'a'..=b'z' | 0xe0..=0xff, b'a'..=b'z', ..]
            | [0..0x80, 0xc0..0xe0, b'A'..=b'Z', b'A'..=b'Z', b'A'..=b'Z', b'A'..=b'Z', ..])
        };
        if (0..word.len()).any(is_within) {
            verdict = Windows1252Fit::Certain;
        }
        word.clear();
    }
    Ok(verdict)
}

/// Whether two bytes beyond ASCII follow each other, as in Chinese text. A one-byte encoding such as
/// Windows-1252 has its letters one by one.
fn has_pair(bytes: impl Read) -> io::Result<bool> {
    let mut follows = false;
    for byte in BufReader::new(bytes).bytes() {
        let is_beyond = !byte?.is_ascii();
        if follows && is_beyond {
            return Ok(true);
        }
        follows = is_beyond;
    }
    Ok(false)
}

/// Visits each character with its line, and returns the first line that is invalid.
fn scan(
    bytes: &mut impl Rewind,
    encoding: &'static Encoding,
    mut visit: impl FnMut(u64, char),
) -> io::Result<Option<u64>> {
    let mut chunks = Chunks::new(bytes.restart()?, encoding);
    let mut line = 1;
    let mut text = String::new();
    loop {
        text.clear();
        let state = chunks.append_to(&mut text)?;
        for letter in text.chars() {
            if chunks.has_errors && letter == char::REPLACEMENT_CHARACTER {
                return Ok(Some(line));
            }
            line += u64::from(letter == '\n');
            visit(line, letter);
        }
        if state == Decoded::End {
            return Ok(None);
        }
    }
}

/// Decodes a stream piece by piece. Invalid bytes become the replacement character.
pub(crate) struct Chunks<R> {
    reader: R,
    decoder: Decoder,
    buffer: Vec<u8>,
    /// How many bytes have been read.
    pub position: u64,
    has_errors: bool,
}

/// What follows a piece of text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Decoded {
    More,
    End,
}

impl<R: Read> Chunks<R> {
    pub(crate) fn new(reader: R, encoding: &'static Encoding) -> Self {
        let decoder = encoding.new_decoder_with_bom_removal();
        Self {
            reader,
            decoder,
            buffer: Vec::new(),
            position: 0,
            has_errors: false,
        }
    }

    /// Appends the next piece. It must not be called again unless it returns [`Decoded::More`].
    pub(crate) fn append_to(&mut self, text: &mut String) -> io::Result<Decoded> {
        self.buffer.clear();
        let count = self
            .reader
            .by_ref()
            .take(CHUNK_BYTES as u64)
            .read_to_end(&mut self.buffer)?;
        self.position += count as u64;
        let is_last = count < CHUNK_BYTES;
        text.reserve(
            self.decoder
                .max_utf8_buffer_length(count)
                .unwrap_or_default(),
        );
        let (_, _, has_errors) = self.decoder.decode_to_string(&self.buffer, text, is_last);
        self.has_errors |= has_errors;
        Ok(if is_last { Decoded::End } else { Decoded::More })
    }
}

/// The byte order of UTF-16 that has no mark: in a table, most characters are ASCII, so every other
/// byte is zero.
fn utf_16_without_mark(start: &[u8]) -> Option<&'static Encoding> {
    let zeros = |first: usize| {
        start
            .iter()
            .skip(first)
            .step_by(2)
            .filter(|byte| **byte == 0)
            .count()
    };
    let even = zeros(0);
    let odd = zeros(1);
    let most = start.len() / 4;
    match (even, odd) {
        (0, odd) if odd > 0 && odd >= most => Some(UTF_16LE),
        (even, 0) if even > 0 && even >= most => Some(UTF_16BE),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "time,subject\n2026-01-05,张三\n";

    fn utf_16(text: &str, big_endian: bool) -> Vec<u8> {
        let bytes = |unit: u16| {
            if big_endian {
                unit.to_be_bytes()
            } else {
                unit.to_le_bytes()
            }
        };
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn every_usual_encoding_gives_the_same_text() {
        let marked = format!("\u{feff}{TEXT}");
        let (gb18030, _, _) = GB18030.encode(TEXT);
        for (name, bytes) in [
            ("UTF-8", TEXT.as_bytes().to_vec()),
            ("UTF-8 with a mark", marked.as_bytes().to_vec()),
            ("UTF-16 LE with a mark", utf_16(&marked, false)),
            ("UTF-16 BE with a mark", utf_16(&marked, true)),
            ("UTF-16 LE", utf_16(TEXT, false)),
            ("UTF-16 BE", utf_16(TEXT, true)),
            ("GB18030", gb18030.into_owned()),
        ] {
            assert_eq!(decode(bytes).as_deref(), Ok(TEXT), "{name}");
        }
    }

    #[test]
    fn what_is_in_no_known_encoding_is_named_by_line() {
        for bytes in [
            &b"a\nJos\xe9,1\n"[..],
            b"a\n\xff\xff\n",
            b"\xef\xbb\xbfa\n\xd5\xc5\n",
        ] {
            let error = decode(bytes.to_vec()).expect_err("no text");
            assert_eq!((error.line, error.message), (2, NEITHER), "{bytes:?}");
        }
    }

    #[test]
    fn text_that_two_encodings_give_is_refused() {
        // 摹摹 in GBK, and two Cyrillic letters in UTF-8.
        let bytes = b"a\n\xc4\xa1\xc4\xa1\n".to_vec();
        assert!(decode(bytes.clone()).is_ok());
        let detected =
            |mut bytes: &[u8]| detect(&mut bytes, Script::Chinese).expect("memory can be read");
        let error = detected(&bytes).expect_err("two readings");
        assert_eq!((error.line, error.message), (2, AMBIGUOUS));
        // One letter at a time is a European name; with a Chinese one beside it there is no doubt.
        for text in [
            "Иванов",
            "Situação",
            "é\u{a0}",
            "a\nM\u{fc}ller\n",
            "a\n\u{121}\u{121}\n张\n",
        ] {
            assert_eq!(detected(text.as_bytes()), Ok(UTF_8));
        }
    }

    #[test]
    fn a_start_is_decoded_although_its_last_character_is_cut() {
        let (marked, chinese) = (
            format!("\u{feff}{TEXT}"),
            GB18030.encode(TEXT).0.into_owned(),
        );
        for bytes in [
            TEXT.as_bytes().to_vec(),
            chinese,
            utf_16(TEXT, true),
            utf_16(&marked, false),
        ] {
            let start = decode_start(&bytes[..bytes.len() - 2]);
            assert!(start.starts_with("time,subject\n2026-01-05,张"), "{start}");
        }
    }

    #[test]
    fn a_western_table_is_not_taken_for_a_chinese_one() {
        for text in [
            "Días",
            "CRÉDITO",
            "Situação,João",
            "JOSÉ MUÑOZ",
            "Pagó,Crédito,Situação\n",
        ] {
            let bytes = WINDOWS_1252.encode(text).0;
            assert_eq!(
                detect(&mut &*bytes, Script::Chinese).expect("memory can be read"),
                Ok(WINDOWS_1252)
            );
        }
        let short = WINDOWS_1252.encode("Año").0;
        assert_eq!(
            detect(&mut &*short, Script::Other).expect("memory can be read"),
            Ok(WINDOWS_1252)
        );
        for text in [
            "web銀1,王\nweb銀2,\n",
            "web銀1",
            "产品\nweb銀\nweb銀\n",
            "e貸1,黃鳳輝\ne貸2,王\ne貸3,\n",
        ] {
            let bytes = GB18030.encode(text).0;
            assert_eq!(
                detect(&mut &*bytes, Script::Chinese).expect("memory can be read"),
                Ok(GB18030)
            );
        }
    }

    proptest::proptest! {
        #[test]
        fn any_bytes_are_text_or_an_error_on_a_line_of_the_file(bytes: Vec<u8>) {
            let lines = bytes.split(|byte| *byte == b'\n').count() as u64;
            if let Err(error) = decode(bytes) {
                proptest::prop_assert!((1..=lines).contains(&error.line));
            }
        }
    }
}
