//! Where something stands in a file of cases, and what is told of text that is no JSON.

use serde_json::Error;
use serde_json::value::RawValue;

/// The line of a mistake, and what is wrong.
pub(super) type Mistake = (u32, String);

/// Quotes that word processors and messengers put in the place of straight ones.
const CURLY_QUOTES: [char; 8] = ['“', '”', '„', '‟', '‘', '’', '«', '＂'];

/// The text of a file, comments taken out.
pub(super) struct Source {
    text: String,
    /// Where each line begins.
    lines: Vec<usize>,
}

impl Source {
    /// Lines that begin with `#` or `//` are comments: a JSON text has no line break in it, so nothing else begins so.
    pub(super) fn new(text: &str) -> Self {
        let mut kept = String::with_capacity(text.len());
        let mut lines = Vec::new();
        for line in text.split_inclusive('\n') {
            lines.push(kept.len());
            let begin = line.trim_start();
            let is_comment = begin.starts_with('#') || begin.starts_with("//");
            kept.push_str(if is_comment { "\n" } else { line });
        }
        Self { text: kept, lines }
    }

    pub(super) fn text(&self) -> &str {
        &self.text
    }

    /// The line on which a part of the text begins, from 1.
    pub(super) fn line_of(&self, part: &RawValue) -> u32 {
        let offset = part.get().as_ptr() as usize - self.text.as_ptr() as usize;
        self.line_at(offset)
    }

    fn line_at(&self, offset: usize) -> u32 {
        u32::try_from(self.lines.partition_point(|begin| *begin <= offset)).unwrap_or(u32::MAX)
    }

    /// What is wrong with a part of the text that is JSON, but not what is expected.
    pub(super) fn mistake(&self, part: &RawValue, error: &Error) -> Mistake {
        let below = u32::try_from(error.line().saturating_sub(1)).unwrap_or(u32::MAX);
        (self.line_of(part).saturating_add(below), told(error))
    }

    /// What is wrong where the text is no JSON; the value that could not be read begins at `begin` or after blanks.
    pub(super) fn no_json(&self, error: &Error, begin: usize) -> Mistake {
        let blanks = self.text[begin..].len() - self.text[begin..].trim_start().len();
        let first = self.line_at(begin + blanks);
        if error.is_eof() {
            return (
                first,
                "the case that begins here has no end: is a bracket or a quote missing?".to_owned(),
            );
        }
        let line = u32::try_from(error.line()).unwrap_or(u32::MAX);
        let place = self
            .lines
            .get(error.line() - 1)
            .map_or(0, |line| line + error.column());
        let quote = |at: usize| {
            self.text
                .get(at..)?
                .chars()
                .next()
                .filter(|c| CURLY_QUOTES.contains(c))
        };
        let column = error.column();
        let message = match quote(place.saturating_sub(1)) {
            Some(quote) => format!("column {column}: expected a straight quote (\"), got {quote}"),
            None => format!("column {column}: {}", told(error)),
        };
        (line, message)
    }
}

/// What the error says, without the place: that is another one in the whole file.
fn told(error: &Error) -> String {
    let text = error.to_string();
    text.rsplit_once(" at line ")
        .map_or(text.as_str(), |(text, _)| text)
        .to_owned()
}
