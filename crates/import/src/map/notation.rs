//! How a file writes dates and numbers, and what its cells reveal about that.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt;

use interlock_tables::{
    WrittenDate, Zone, english_month, is_currency_sign, is_digits, is_digits_or, leading_digits,
    written_dates,
};

use crate::TermKind;
use crate::map::SAME_UNIT;

/// What the first and last days of calendars become with a year of two digits.
const NO_DAYS: [&str; 3] = ["1999-12-3", "2000-01-01", "2001-01-01"];

/// What a map says about all cells of a file.
#[derive(Debug, Clone)]
pub(crate) struct Notation {
    pub zone: Zone,
    /// The order of dates whose year comes last. Without it, they are not read.
    pub order: Option<DateOrder>,
    /// Whether the map says that the year comes first, also in a date of six digits.
    pub has_year_first: bool,
    pub decimal_mark: Option<char>,
    pub months: BTreeMap<String, &'static str>,
    pub symbols: BTreeMap<String, &'static str>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DateOrder {
    DayFirst,
    MonthFirst,
}

/// What an amount of 1 stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Unit {
    /// So many of the node's currency.
    Times(u64),
    /// A hundredth of the node's currency.
    Cents,
    /// Such amounts are checked, but not sent.
    Unknown,
}

/// Which of two notations the cells of a file fit, with a sample of each case.
#[derive(Debug, Default)]
pub(crate) struct NotationSamples {
    /// A cell that fits only the first, and one that fits only the second.
    pub only: [Option<Sample>; 2],
    /// A cell that fits both.
    pub either: Option<Sample>,
    /// A date of six digits, whose year may be first or last.
    compact: Option<Sample>,
    /// Whether one of the former is certain. `26-01-05` is not, since its year may be the first number.
    is_certain: bool,
}

/// A cell, and where it is.
#[derive(Debug)]
pub(crate) struct Sample {
    pub text: String,
    pub title: String,
    pub line: u64,
}

/// A number with a currency sign or a word beside it.
pub(crate) struct Symbol<'a> {
    /// Its key in a map.
    pub key: String,
    /// Whether it is placed as a currency is. Letters after a number may be a multiple.
    pub is_currency: bool,
    digits: &'a str,
    is_negative: bool,
}

impl Notation {
    /// A date in digits, with its year first.
    pub(crate) fn date<'a>(&self, text: &'a str) -> Cow<'a, str> {
        match self.order.and_then(|it| it.rewrite(&punctuated(text))) {
            Some(date) if has_short_year(text) && NO_DAYS.iter().any(|it| date.starts_with(it)) => {
                "0".into()
            }
            Some(date) => with_plain_time(date).into(),
            None if self.order.is_some()
                && (text.starts_with("00/01/") || text.starts_with("01/00/")) =>
            {
                "0".into()
            }
            None if has_foreign_month(text) => {
                with_plain_time(self.with_numeric_months(text)).into()
            }
            None => text.into(),
        }
    }

    /// A date of six digits, such as `260320`, with its year first; nothing unless the map gives its order.
    pub(crate) fn compact_date(&self, text: &str) -> Option<String> {
        let [first, second, third] = pairs(text)?;
        let date = match self.order {
            Some(order) => order.rewrite(&format!("{first}/{second}/{third}")),
            None if self.has_year_first => {
                DateOrder::DayFirst.rewrite(&format!("{third}/{second}/{first}"))
            }
            None => None,
        }?;
        let is_no_day = NO_DAYS.iter().any(|it| date.starts_with(it));
        Some(if is_no_day { "0".to_owned() } else { date })
    }

    /// The number of a date's month. Between a day and a year, a word may begin like the English name.
    pub(crate) fn month(&self, date: &WrittenDate<'_>) -> Option<u8> {
        let word = TermKind::Month.key(date.month);
        match self.months.get(&word) {
            Some(stated) => stated.parse().ok(),
            None => (word.parse().ok().or_else(|| english_month(&word)))
                .or_else(|| english_month(date.day.and(word.get(..3))?)),
        }
    }

    /// Rewrites dates such as `30 de junio de 2026` and `06/2026` in digits, with the year first.
    pub(crate) fn with_numeric_months(&self, text: &str) -> String {
        let mut rewritten = text.to_owned();
        for date in written_dates(text).into_iter().rev() {
            let Some(month) = self.month(&date) else {
                continue;
            };
            let day = date.day.map_or_default(|it| format!("-{it:02}"));
            rewritten.replace_range(date.range, &format!("{}-{month:02}{day}", date.year));
        }
        rewritten
    }

    /// A number without its symbol, unless that may change its value.
    pub(crate) fn without_symbol<'a>(&self, text: &'a str) -> Cow<'a, str> {
        let is_plain = |it: &Symbol<'_>| {
            self.symbols
                .get(&it.key)
                .map_or(it.is_currency, |it| *it == SAME_UNIT)
        };
        match Symbol::of(text).filter(is_plain) {
            Some(it) if it.is_negative => format!("-{}", it.digits).into(),
            Some(it) => it.digits.into(),
            None => text.into(),
        }
    }

    /// A number such as `1.25E+03` written out. A larger one than any amount is a rounded identifier.
    pub(crate) fn without_exponent(&self, text: &str) -> Option<String> {
        const MAX_AMOUNT: f64 = 1e10;
        let number: f64 = text
            .contains(['E', 'e'])
            .then(|| text.trim().replace(',', "."))?
            .parse()
            .ok()?;
        let mark = self.decimal_mark.unwrap_or('.');
        (number.abs() < MAX_AMOUNT).then(|| number.to_string().replace('.', &mark.to_string()))
    }

    /// A number with a decimal point and without groups. One that fits only the other mark is read too.
    pub(crate) fn number<'a>(&self, text: &'a str) -> Cow<'a, str> {
        if is_digits(text) {
            return text.into();
        }
        let plain = self.decimal_mark.and_then(|mark| {
            [mark, '.', ',']
                .into_iter()
                .find_map(|it| with_point(text, it))
        });
        plain.map_or(text.into(), Cow::Owned)
    }
}

impl<'a> Symbol<'a> {
    /// Splits a cell such as `Rp 85.000`, `-$5` or `95 dias`.
    pub(crate) fn of(text: &'a str) -> Option<Self> {
        /// Longer texts are remarks.
        const MAX_LETTERS: [usize; 2] = [4, 8];
        let (before, digits, after) = around_digits(text)?;
        let is_fraction = before
            .strip_suffix(['.', ','])
            .is_some_and(|it| !it.ends_with(char::is_alphabetic));
        if (before.is_empty() && after.is_empty()) || is_fraction || bucket(text).is_some() {
            return None;
        }

        let [prefix, suffix] = [before, after].map(|it| it.replace([' ', '.', '-', '(', ')'], ""));
        let key = TermKind::Symbol.key(&format!("{prefix}{suffix}"));
        // These are read without a map.
        let is_yuan = key.contains(['元', '万']);
        let is_symbol = !key.is_empty()
            && key
                .chars()
                .all(|it| it.is_alphabetic() || is_currency_sign(it))
            && !is_yuan
            && [&prefix, &suffix]
                .iter()
                .zip(MAX_LETTERS)
                .all(|(it, most)| it.chars().count() <= most)
            && is_digits_or(digits, ".,' ");

        is_symbol.then(|| Self {
            key,
            is_currency: suffix.chars().all(is_currency_sign),
            digits,
            is_negative: before.contains('-')
                || after.ends_with('-')
                || (before.contains('(') && after.contains(')')),
        })
    }
}

/// Whether a cell is a date whose month has a name that is not English, or a month such as `06/2026`.
pub(crate) fn has_foreign_month(text: &str) -> bool {
    let has_year_first = leading_digits(text) >= 4;
    !has_year_first
        && (text.len() <= "06/2026".len() || text.contains(char::is_alphabetic))
        && written_dates(text).first().is_some_and(|it| {
            it.range.start == 0 && english_month(&it.month.to_lowercase()).is_none()
        })
}

/// Whether a cell is a date that only a map makes readable.
pub(crate) fn is_foreign_date(text: &str) -> bool {
    DateOrder::ALL
        .iter()
        .any(|it| it.rewrite(&punctuated(text)).is_some())
        || has_foreign_month(text)
}

/// The three parts of a number of six digits, if they could be those of a date in some order.
fn pairs(text: &str) -> Option<[&str; 3]> {
    if text.len() != 6 || !is_digits(text) {
        return None;
    }
    let pairs = [&text[..2], &text[2..4], &text[4..]];
    let is_month = |it: &&str| ("01"..="12").contains(it);
    pairs[..2].iter().any(is_month).then_some(pairs)
}

fn has_short_year(date: &str) -> bool {
    date.split(|it: char| !it.is_ascii_digit())
        .all(|it| it.len() < 4)
}

/// `21122026` as `21/12/2026`, also if it has lost a leading zero. With the year first, its month would be 19 or 20.
fn punctuated(text: &str) -> Cow<'_, str> {
    match text.parse::<u32>() {
        Ok(date) if matches!(text.len(), 7 | 8) && (1900..2100).contains(&(date % 10_000)) => {
            format!(
                "{}/{}/{}",
                date / 1_000_000,
                date / 10_000 % 100,
                date % 10_000
            )
            .into()
        }
        _ => text.into(),
    }
}

/// Rewrites a time such as `, 14.30` or `2:30 p. m.` after a date with its year first.
fn with_plain_time(date: String) -> String {
    let Some((day, time)) = date.split_once(' ') else {
        return date;
    };
    let time = time.to_lowercase().replace(' ', "").replace(".m.", "m");
    let time = if time.contains(':') {
        time
    } else {
        time.replacen('.', ":", 2)
    };
    format!("{} {time}", day.trim_end_matches(','))
}

/// Whether a text is a bare number of several characters, and so no mark such as `1`.
pub(crate) fn is_figure(text: &str) -> bool {
    text.len() > 1 && text.starts_with(|it: char| it.is_ascii_digit()) && is_digits_or(text, ",.")
}

/// Whether a text is only a number whose thousands are grouped.
pub(crate) fn is_grouped_number(text: &str) -> bool {
    let digits = Symbol::of(text).map_or(text, |it| it.digits);
    is_digits_or(digits, ".,")
        && ['.', ',']
            .into_iter()
            .filter_map(|it| with_point(digits, it))
            .any(|it| it.len() < digits.len())
}

impl DateOrder {
    pub(crate) const ALL: [Self; 2] = [Self::DayFirst, Self::MonthFirst];

    /// A date such as `21/12/2026 9:00` with its year first; nothing if it does not have this order.
    pub(crate) fn rewrite(self, text: &str) -> Option<String> {
        /// Years of two digits are from 1970 to 2069, since loans mature decades ahead.
        const PIVOT: &str = "70";
        let mark = text.chars().take(3).find(|it| "/-.".contains(*it))?;
        let mut parts = text.splitn(3, mark);
        let mut number = || parts.next()?.parse::<u8>().ok();
        let first = number()?;
        let second = number()?;
        let (day, month) = if self == Self::DayFirst {
            (first, second)
        } else {
            (second, first)
        };
        let rest = parts.next()?;
        let (year, time) = rest.split_at(leading_digits(rest));
        let century = match year.len() {
            4 => "",
            2 if year < PIVOT => "20",
            2 => "19",
            _ => return None,
        };
        ((1..=31).contains(&day) && (1..=12).contains(&month))
            .then(|| format!("{century}{year}-{month:02}-{day:02}{time}"))
    }
}

/// Splits a text before its first digit and after its last.
fn around_digits(text: &str) -> Option<(&str, &str, &str)> {
    let start = text.find(|it: char| it.is_ascii_digit())?;
    let end = text.rfind(|it: char| it.is_ascii_digit())? + 1;
    Some((&text[..start], &text[start..end], &text[end..]))
}

/// Rewrites a number whose decimal mark is `mark`. Its sign and currency stay. Groups may be Indian.
fn with_point(text: &str, mark: char) -> Option<String> {
    let (before, digits, after) = around_digits(text)?;
    let (whole, fraction) = digits.split_once(mark).unwrap_or((digits, ""));
    let groups: Vec<_> = whole
        .split(['.', ',', ' ', '\'', '\u{a0}', '\u{202f}'])
        .collect();
    let is_grouped = match groups[..] {
        [first, ref middle @ .., last] => {
            first.len() <= 3
                && !first.starts_with('0')
                && last.len() == 3
                && middle.iter().all(|it| matches!(it.len(), 2 | 3))
        }
        _ => true,
    };
    let whole = groups.concat();
    let point = if fraction.is_empty() { "" } else { "." };
    (is_grouped && is_digits(&whole) && is_digits(fraction))
        .then(|| [before, &whole, point, fraction, after].concat())
}

impl NotationSamples {
    /// The notations are day first and month first.
    pub(crate) fn add_date(&mut self, text: &str, place: (&str, u64)) {
        let fits = DateOrder::ALL.map(|it| it.rewrite(&punctuated(text)).is_some());
        self.is_certain = self.is_certain || (fits[0] != fits[1] && !has_short_year(text));
        self.add(text, place, fits);
    }

    pub(crate) fn add_compact_date(&mut self, text: &str, (title, line): (&str, u64)) {
        if self.compact.is_none() && pairs(text).is_some() {
            self.compact = Some(Sample {
                text: text.to_owned(),
                title: title.to_owned(),
                line,
            });
        }
    }

    /// The notations are a decimal point and a decimal comma.
    pub(crate) fn add_number(&mut self, text: &str, place: (&str, u64)) {
        let digits = text.trim_matches(|it: char| !it.is_ascii_digit());
        if digits.contains(',')
            || (digits.contains('.')
                && (self.only[0].is_none() || digits.bytes().nth_back(3) == Some(b'.')))
        {
            self.is_certain = true;
            self.add(
                text,
                place,
                ['.', ','].map(|it| with_point(digits, it).is_some()),
            );
        }
    }

    fn add(&mut self, text: &str, (title, line): (&str, u64), fits: [bool; 2]) {
        let sample = match fits {
            [false, false] => return,
            [true, true] => &mut self.either,
            [_, is_second] => &mut self.only[usize::from(is_second)],
        };
        sample.get_or_insert_with(|| Sample {
            text: text.to_owned(),
            title: title.to_owned(),
            line,
        });
    }

    /// The notation that some cells need and none contradicts.
    pub(crate) const fn proven(&self) -> Option<usize> {
        match self.only {
            _ if !self.is_certain => None,
            [Some(_), None] => Some(0),
            [None, Some(_)] => Some(1),
            _ => None,
        }
    }

    /// A cell that does not fit the notation with this index, unless another cell needs that one.
    pub(crate) fn misfit(&self, index: usize) -> Option<&Sample> {
        if self.only[index].is_some() {
            return None;
        }
        self.only[1 - index].as_ref()
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &Sample> {
        self.separated().chain(&self.compact)
    }

    /// The samples other than a date of six digits.
    pub(crate) fn separated(&self) -> impl Iterator<Item = &Sample> {
        self.only.iter().chain([&self.either]).flatten()
    }
}

impl Unit {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        match text {
            "0.01" => Some(Self::Cents),
            "unknown" => Some(Self::Unknown),
            _ => text.parse().ok().filter(|it| *it > 0).map(Self::Times),
        }
    }
}

impl fmt::Display for Unit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Times(times) => times.fmt(f),
            Self::Cents => f.write_str("0.01"),
            Self::Unknown => f.write_str("unknown"),
        }
    }
}

/// The months in arrears of a value such as `M2` or `M3+`.
pub(crate) fn bucket(text: &str) -> Option<u16> {
    text.strip_prefix(['M', 'm'])?
        .trim_end_matches('+')
        .parse::<u8>()
        .ok()
        .map(u16::from)
}

/// The first day of a band of days overdue, such as `31-60天` or `90+`.
pub(crate) fn band_start(text: &str) -> Option<u16> {
    let is_month_end = |days: u16| days >= 29 && (days + 1) % 30 <= 2;
    let band = text.trim_end_matches(|it: char| it.is_ascii_alphabetic() || " 天".contains(it));
    let days = |it: &str| {
        it.trim()
            .parse::<u16>()
            .ok()
            .filter(|it| (1..10_000).contains(it))
    };
    match band.split_once(['-', '~']) {
        Some((first, last)) if days(last).is_some_and(is_month_end) => days(first),
        Some(_) => None,
        None => days(
            band.strip_suffix('+')
                .or_else(|| band.strip_suffix("天以上"))?,
        )
        .filter(|it| is_month_end(*it)),
    }
}
