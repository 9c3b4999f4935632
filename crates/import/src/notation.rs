//! How a file writes dates and numbers, and what its cells reveal about that.

use std::borrow::Cow;
use std::fmt;

use interlock_tables::UtcOffset;

/// What a map says about all cells of a file.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Notation {
    pub offset: UtcOffset,
    /// The order of dates whose year comes last. Without it, they are not read.
    pub order: Option<DateOrder>,
    pub decimal_mark: Option<char>,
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
    /// Such amounts are checked, but not sent.
    Unknown,
}

/// Which of two notations the cells of a file fit, with a sample of each case.
#[derive(Debug, Default)]
pub(crate) struct NotationSamples {
    /// A cell that fits only the first, and one that fits only the second.
    pub only: [Option<String>; 2],
    /// A cell that fits both.
    pub either: Option<String>,
}

impl Notation {
    /// A date with its year first.
    pub(crate) fn date(self, text: &str) -> Cow<'_, str> {
        self.order.and_then(|it| it.rewrite(text)).map_or(text.into(), Cow::Owned)
    }

    /// A number with a decimal point and without groups. One that fits only the other mark is read too.
    pub(crate) fn number(self, text: &str) -> Cow<'_, str> {
        let mark = self.decimal_mark.filter(|_| !text.bytes().all(|it| it.is_ascii_digit()));
        let plain =
            mark.and_then(|mark| [mark, '.', ','].into_iter().find_map(|it| with_point(text, it)));
        plain.map_or(text.into(), Cow::Owned)
    }
}

impl DateOrder {
    pub(crate) const ALL: [Self; 2] = [Self::DayFirst, Self::MonthFirst];

    /// A date such as `21/12/2026 9:00` with its year first; nothing if it does not have this order.
    pub(crate) fn rewrite(self, text: &str) -> Option<String> {
        /// As in Excel, years of two digits are from 1930 to 2029.
        const PIVOT: &str = "30";
        let mark = text.chars().take(3).find(|it| "/-.".contains(*it))?;
        let mut parts = text.splitn(3, mark);
        let mut number = || parts.next()?.parse::<u8>().ok();
        let (first, second) = (number()?, number()?);
        let (day, month) = if self == Self::DayFirst { (first, second) } else { (second, first) };
        let rest = parts.next()?;
        let (year, time) = rest.split_at(rest.bytes().take_while(u8::is_ascii_digit).count());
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

/// Rewrites a number whose decimal mark is `mark`. Its sign and currency stay. Groups may be Indian.
fn with_point(text: &str, mark: char) -> Option<String> {
    let start = text.find(|it: char| it.is_ascii_digit())?;
    let end = text.rfind(|it: char| it.is_ascii_digit())? + 1;
    let (whole, fraction) = text[start..end].split_once(mark).unwrap_or((&text[start..end], ""));
    let groups: Vec<_> = whole.split(['.', ',', ' ', '\'', '\u{a0}', '\u{202f}']).collect();
    let is_grouped = match groups[..] {
        [first, ref middle @ .., last] => {
            first.len() <= 3
                && !first.starts_with('0')
                && last.len() == 3
                && middle.iter().all(|it| matches!(it.len(), 2 | 3))
        }
        _ => true,
    };
    let (whole, point) = (groups.concat(), if fraction.is_empty() { "" } else { "." });
    (is_grouped && whole.bytes().chain(fraction.bytes()).all(|it| it.is_ascii_digit()))
        .then(|| [&text[..start], &whole, point, fraction, &text[end..]].concat())
}

impl NotationSamples {
    /// The notations are day first and month first.
    pub(crate) fn add_date(&mut self, text: &str) {
        let fits = DateOrder::ALL.map(|it| it.rewrite(text).is_some());
        // 26-01-05 proves nothing, since its year may be the first number.
        let is_short = || text.split(|it: char| !it.is_ascii_digit()).all(|it| it.len() < 4);
        self.add(text, if fits.contains(&true) && is_short() { [true; 2] } else { fits });
    }

    /// The notations are a decimal point and a decimal comma.
    pub(crate) fn add_number(&mut self, text: &str) {
        let digits = text.trim_matches(|it: char| !it.is_ascii_digit());
        if digits.contains(',')
            || (digits.contains('.')
                && (self.only[0].is_none() || digits.bytes().nth_back(3) == Some(b'.')))
        {
            self.add(text, ['.', ','].map(|it| with_point(digits, it).is_some()));
        }
    }

    fn add(&mut self, text: &str, fits: [bool; 2]) {
        let sample = match fits {
            [false, false] => return,
            [true, true] => &mut self.either,
            [_, is_second] => &mut self.only[usize::from(is_second)],
        };
        sample.get_or_insert_with(|| text.to_owned());
    }

    /// The notation that some cells need and none contradicts.
    pub(crate) const fn proven(&self) -> Option<usize> {
        match self.only {
            [Some(_), None] => Some(0),
            [None, Some(_)] => Some(1),
            _ => None,
        }
    }

    pub(crate) fn samples(&self) -> Vec<String> {
        self.only.iter().chain([&self.either]).flatten().cloned().collect()
    }
}

impl Unit {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let times = text.parse().ok().filter(|it| *it > 0).map(Self::Times);
        times.or((text == "unknown").then_some(Self::Unknown))
    }
}

impl fmt::Display for Unit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Times(times) => times.fmt(f),
            Self::Unknown => f.write_str("unknown"),
        }
    }
}

/// The months in arrears of a value such as `M2` or `M3+`.
pub(crate) fn bucket(text: &str) -> Option<u16> {
    text.strip_prefix(['M', 'm'])?.trim_end_matches('+').parse::<u8>().ok().map(u16::from)
}

/// The first day of a band of days overdue, such as `31-60天` or `90+`.
pub(crate) fn band_start(text: &str) -> Option<u16> {
    let is_month_end = |days: u16| days >= 29 && (days + 1) % 30 <= 2;
    let band = text.trim_end_matches(|it: char| it.is_ascii_alphabetic() || " 天".contains(it));
    let days = |it: &str| it.trim().parse::<u16>().ok().filter(|it| (1..10_000).contains(it));
    match band.split_once(['-', '~']) {
        Some((first, last)) => days(first).filter(|_| days(last).is_some_and(is_month_end)),
        None => days(band.strip_suffix('+').or_else(|| band.strip_suffix("天以上"))?)
            .filter(|it| is_month_end(*it)),
    }
}
