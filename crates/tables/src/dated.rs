//! Dates within titles, captions and cells, found by their shape in any language.

use std::ops::Range;

use crate::cell::{clean, composed};
use crate::moment::MONTH_NAMES;

/// Stands for a date in an [`undated`] text.
pub(crate) const DATE_MARK: char = '*';

/// A date such as `15-Des-26`, `30 de junio de 2026`, `Mei 2026` or `06/2026`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WrittenDate<'a> {
    /// Its place in the text.
    pub range: Range<usize>,
    /// Without a day, the word before the year may be no month at all.
    pub day: Option<u8>,
    /// The word or number in the place of the month.
    pub month: &'a str,
    /// Two digits stand for a year from 2000 on.
    pub year: u16,
}

/// The dates in a text that have a word for their month, or only a month and a year.
pub fn written_dates(text: &str) -> Vec<WrittenDate<'_>> {
    let tokens = tokens(text);
    let mut dates = Vec::<WrittenDate<'_>>::new();
    for (index, token) in tokens.iter().enumerate() {
        if dates.last().is_none_or(|it| it.range.end <= token.start) {
            dates.extend(date_at(text, &tokens[index..]));
        }
    }
    dates
}

/// The number of the month with this English name or abbreviation, in lower case.
pub fn english_month(word: &str) -> Option<u8> {
    (1..)
        .zip(MONTH_NAMES)
        .find(|it| word.len() >= 3 && it.1.starts_with(word))
        .map(|it| it.0)
}

/// A title or a sheet's name, folded and without its dates: "11月明细" and "12月明细" are alike, and so
/// are "DPD Nov-26" and "DPD 31 Des 2026". Bands such as 31-60 and multiples such as 1000 stay.
pub fn undated(name: &str) -> String {
    let name = composed(&clean(name)).to_lowercase();
    let dates = written_dates(&name);
    let tokens = tokens(&name);
    let is_named = |at: &Range<usize>| {
        english_month(&name[at.clone()]).is_some()
            || dates
                .iter()
                .any(|it| it.day.is_some() && it.range.contains(&at.start))
    };
    let is_part = |at: &Range<usize>| is_named(at) || name[at.start..].starts_with(is_numeral);
    let mut plain = String::new();
    for run in tokens.chunk_by(|one, other| is_part(one) && is_part(other)) {
        let parts: Vec<_> = run.iter().map(|it| &name[it.clone()]).collect();
        let text = parts.concat();
        let rest = name[run[run.len() - 1].end..].trim_start();
        let is_band = matches!(parts[..], [first, last] if first.len() <= 3 && matches!(last.parse(), Ok(32..1000)));
        let is_long = text.chars().count() >= 4 && !is_band && !is_multiple(&text);
        if run.iter().any(is_named)
            || (is_part(&run[0]) && (is_long || rest.starts_with(DATE_UNITS)))
        {
            plain.push(DATE_MARK);
        } else {
            plain += &text;
        }
    }
    plain
}

/// The words of a caption in lower case, without the dates and figures that change from list to
/// list. Currency signs and multiples such as `'000` stay.
pub fn wording(caption: &str) -> String {
    let text = composed(&clean(caption)).to_lowercase();
    let dates = written_dates(&text);
    let tokens = tokens(&text);
    let is_number = |at: &Range<usize>| text[at.start..].starts_with(is_numeral);
    let mut words = Vec::new();
    let mut follows_figure = false;
    for run in tokens.chunk_by(|one, other| is_number(one) && is_number(other)) {
        let mut word: String = run.iter().map(|it| &text[it.clone()]).collect();
        if follows_figure {
            word.drain(..word.len() - word.trim_start_matches(DATE_UNITS).len());
        }
        // A few letters may belong to the figure, as in "1st" and "9:30 p.m.".
        let is_suffix = word.len() < 2
            || matches!(&*word, "am" | "pm")
            || (word.len() == 2 && text[..run[0].start].ends_with(is_numeral));
        follows_figure = (follows_figure && is_suffix && !text[..run[0].start].ends_with('('))
            || (is_number(&run[0]) && (!is_multiple(&word) || text[run[0].end..].starts_with(':')))
            || english_month(&word).is_some()
            || dates
                .iter()
                .any(|it| it.day.is_some() && it.range.contains(&run[0].start));
        words.extend((!follows_figure).then_some(word));
    }
    words.extend(
        text.chars()
            .filter(|it| is_currency_sign(*it))
            .map(String::from),
    );
    words.join(" ")
}

/// Whether a character is the sign of a currency.
pub const fn is_currency_sign(letter: char) -> bool {
    matches!(letter, '$' | '¢'..='¥' | '৳' | '฿' | '\u{20a0}'..='\u{20cf}')
}

const DATE_UNITS: [char; 3] = ['年', '月', '日'];

fn is_numeral(letter: char) -> bool {
    letter.is_ascii_digit() || "〇一二三四五六七八九十".contains(letter)
}

fn is_multiple(digits: &str) -> bool {
    let zeros = digits.strip_prefix('1').unwrap_or(digits);
    zeros.len() >= 3 && zeros.bytes().all(|it| it == b'0')
}

/// The places of the numbers and the words.
fn tokens(text: &str) -> Vec<Range<usize>> {
    let mut tokens = Vec::<Range<usize>>::new();
    let is_letter =
        |it: char| it.is_alphanumeric() || unicode_normalization::char::is_combining_mark(it);
    for (at, letter) in text.char_indices().filter(|it| is_letter(it.1)) {
        let end = at + letter.len_utf8();
        match tokens.last_mut() {
            Some(last)
                if last.end == at
                    && text[last.start..].starts_with(is_numeral) == is_numeral(letter) =>
            {
                last.end = end;
            }
            _ => tokens.push(at..end),
        }
    }
    tokens
}

/// The date that begins with the first of these tokens.
fn date_at<'a>(text: &'a str, tokens: &[Range<usize>]) -> Option<WrittenDate<'a>> {
    /// From here on, scripts have no spaces between their words.
    const EAST_ASIAN: char = '\u{2e80}';
    const MARKS: [char; 4] = ['-', '/', '.', ':'];

    let token = |index: usize| &text[tokens[index].clone()];
    let gap = |index: usize| &text[tokens[index - 1].end..tokens[index].start];
    let last = (1..tokens.len().min(5)).find(|it| token(*it).starts_with(is_numeral))?;
    let range = tokens[0].start..tokens[last].end;
    let number = token(0).parse().ok().filter(|it| (1..=31).contains(it));
    let year = match token(last).parse().ok()? {
        year @ 2000..2100 => year,
        year @ ..100 if number.is_some() && last == 2 && ["-", "/"].contains(&gap(1)) => {
            2000 + year
        }
        year @ 10..100
            if ["-", "'", "’", " '"].contains(&gap(last))
                && english_month(&token(last - 1).to_lowercase()).is_some() =>
        {
            2000 + year
        }
        _ => return None,
    };

    let before = &text[..range.start];
    let after = &text[range.end..];
    let is_within_number = before
        .strip_suffix(MARKS)
        .is_some_and(|it| it.ends_with(is_numeral))
        || after
            .strip_prefix(MARKS)
            .is_some_and(|it| it.starts_with(is_numeral))
        || after.starts_with(DATE_UNITS);
    if is_within_number || (1..=last).any(|it| gap(it).contains(|it| !" -/.,'’".contains(it))) {
        return None;
    }

    if let (Some(..=12), 1, "/" | "-" | ".") = (number, last, gap(1)) {
        return Some(WrittenDate {
            range,
            day: None,
            month: token(0),
            year,
        });
    }

    // Short words may link the parts.
    let length = |index: &usize| token(*index).chars().count();
    let mut words = usize::from(number.is_some())..last;
    let month = words.clone().rev().max_by_key(length)?;
    let is_date = token(month).len() >= 3
        && token(month)
            .chars()
            .all(|it| !it.is_numeric() && it < EAST_ASIAN)
        && words.all(|word| {
            word == month
                || if number.is_some() {
                    length(&word) <= 3
                } else {
                    word > month && token(word).len() <= 2
                }
        });
    is_date.then(|| WrittenDate {
        range,
        day: number,
        month: token(month),
        year,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_found_by_their_shape() {
        for (text, expected) in [
            ("al 30 de junio del 2026", Some((Some(30), "junio", 2026))),
            ("15-Des-26 09:30", Some((Some(15), "Des", 2026))),
            ("Bulan Mei 2026", Some((None, "Mei", 2026))),
            ("Mes 06/2026", Some((None, "06", 2026))),
            ("as on 30th Jun'26", Some((Some(30), "Jun", 2026))),
            ("MIS Jun-26", Some((None, "Jun", 2026))),
            ("Corte 2026-01-31", None),
            ("Corte 31/01/2026", None),
            ("31 to 60", None),
        ] {
            assert_eq!(
                written_dates(text)
                    .pop()
                    .map(|it| (it.day, it.month, it.year)),
                expected,
                "{text}"
            );
        }
    }

    #[test]
    fn the_wording_of_a_caption_outlasts_its_date() {
        for (caption, expected) in [
            ("Posisi 31 Mei 2026 (Rp '000)", "posisi rp 000"),
            ("As on Dec 1st, 2026 at 10:00 PM: $ 5,000", "as on at $"),
            ("Daftar 2026 WO", "daftar wo"),
            ("Daftar Penjamin 2026", "daftar penjamin"),
            ("2026年十一月逾期台账", "逾期台账"),
        ] {
            assert_eq!([wording(caption), wording(expected)], [expected; 2]);
        }
    }
}
