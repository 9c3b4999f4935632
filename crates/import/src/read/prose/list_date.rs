//! Compares the date that a list gives itself, above or below its table, with that of the import.

use interlock_record::{Span, Time};
use interlock_tables::{
    Cause, Layout, Row, Zone, cause, clean, english_month, has_word, mask_identifiers, moment,
    month,
};

use crate::read::status::DAY;

/// Labels of the day that the list describes.
const LABELS: &str = "数据日期 数据时间 数据时点 统计日期 统计时间 统计时点 截止 截至 基准日 asof asat datadate \
    snapshotdate periodending periodended";
/// Labels of its month, or of a day on or soon after it.
const LOOSE_LABELS: &str =
    "报表日期 报告日期 报告期 统计期间 统计周期 数据月份 统计月份 会计日期 业务日期 reportdate";
/// Labels that some systems give to the time of the export.
const EXPORT_LABELS: &str = "统计时间 数据时间";
/// Labels of a day that may be any time after it.
const LATER_LABELS: &str = "制表 打印 导出 填报日 生成 printed exported generated";
const CAPTIONS: &str = "清单 台账 明细 名单 表 list report";
/// Words for dates that select or describe loans.
const OF_LOANS: &str = "放款 发放 到期 还款 以来 起 granted disbursed since due";
/// Words for deadlines, and for the dates of forms and terms.
const UNRELATED: &str =
    "报送截止 上报截止 提交截止 反馈截止 回复截止 催收截止 缴款截止 版 模板 利率 汇率 有效期";
/// How far the import may be from a month, or from a date that is not clearly the list's.
pub(crate) const SLACK: Span = Span::from_days(31);

/// A text whose date does not fit the import's.
pub(crate) struct OtherDate {
    pub text: String,
    /// Whether it clearly dates the list. Otherwise it may be the date of a printout, for example.
    pub is_certain: bool,
}

/// The times that an import may have, according to one phrase.
struct Period {
    first: Time,
    last: Time,
    is_certain: bool,
}

/// The text in a row that dates the list differently, if there is one. A certain one is preferred.
pub(crate) fn other_date(row: &Row<'_>, as_of: Time, zone: &Zone) -> Option<OtherDate> {
    let cells: Vec<_> = row
        .cells()
        .map(|it| with_year_first(&clean(it)))
        .filter(|cell| !cell.is_empty())
        .collect();

    let mut found = Vec::new();
    for (index, cell) in cells.iter().enumerate() {
        let label = cell.to_lowercase().replace([' ', '_', '-'], "");
        let is_labelled = has_word(&label, LABELS) || has_word(&label, LOOSE_LABELS);
        // The date may be in the cell after its label.
        let text = match cells.get(index + 1) {
            Some(next) if is_labelled && !cell.contains("20") => format!("{cell} {next}"),
            _ => cell.clone(),
        };

        let phrases = text
            .split([';', ',', '(', ')'])
            .flat_map(|it| it.split("  "));
        found.extend(phrases.filter_map(|phrase| {
            let period =
                period(phrase, cells.len() == 1, zone).or_else(|| bare_month(phrase, as_of))?;
            let is_export = as_of < period.first && has_word(phrase, EXPORT_LABELS);
            (as_of < period.first || period.last < as_of).then(|| OtherDate {
                text: mask_identifiers(phrase.trim().trim_end_matches("T00:00:00.000")),
                is_certain: period.is_certain && !is_export,
            })
        }));
    }
    found.into_iter().min_by_key(|it| !it.is_certain)
}

/// The days and months in a text, whatever their labels, each as its first and last day.
pub(crate) fn dates_in(text: &str, zone: &Zone) -> Vec<(Time, Time)> {
    dates(&with_year_first(text), zone).collect()
}

/// Whether a caption has a word that says what its date is.
pub(crate) fn has_label(text: &str) -> bool {
    let plain = text
        .to_lowercase()
        .replace([' ', '_', '-'], "")
        .replace("overdue", "");
    [LABELS, LOOSE_LABELS, LATER_LABELS, OF_LOANS, UNRELATED]
        .iter()
        .any(|it| has_word(&plain, it))
}

/// A warning if the name of a sheet that is read has another date. People reuse last month's sheet
/// without renaming it, so this does not stop the import.
pub(crate) fn check_sheets(layout: &Layout, as_of: Time, zone: &Zone) -> Option<Cause> {
    let mut names = layout
        .sheets
        .iter()
        .filter(|it| it.is_read)
        .filter_map(|it| it.name.as_deref());
    let other = names.find(|name| {
        period(&with_year_first(&clean(name)), true, zone)
            .or_else(|| bare_month(name, as_of))
            .is_some_and(|it| as_of < it.first || it.last < as_of)
    })?;
    Some(warning(other))
}

/// The warning about a text that gives the list another date.
pub(crate) fn warning(text: &str) -> Cause {
    cause!(CaptionDate, caption = format!("{text:?}"))
}

/// A text with its English dates, such as `Sep 30, 2026` or `September 2026`, rewritten in digits.
fn with_year_first(text: &str) -> String {
    let parts: Vec<_> = text
        .split_inclusive(|it: char| !it.is_ascii_alphanumeric())
        .collect();
    let word = |at: usize| parts[at].trim_end_matches(|it: char| !it.is_ascii_alphanumeric());
    let mut rewritten = String::new();
    let mut at = 0;
    while at < parts.len() {
        // A comma and a space may separate two words.
        let places = (at..parts.len().min(at + 4)).filter(|it| *it == at || parts[*it] != " ");
        let places: Vec<_> = places.take(3).collect();
        let words: Vec<_> = places.iter().map(|it| word(*it)).collect();
        let is_joined = ['/', '-', '.']
            .iter()
            .any(|mark| parts[at..].iter().take(2).all(|it| it.ends_with(*mark)));
        if let Some((date, count)) = english_date(&words, is_joined) {
            at = places[count - 1];
            rewritten += &date;
            rewritten += &parts[at][word(at).len()..];
        } else {
            rewritten += parts[at];
        }
        at += 1;
    }
    rewritten
}

/// The day or month with which these words begin, and how many words it takes. `is_joined`
/// says that one mark, such as a slash, joins them.
fn english_date(words: &[&str], is_joined: bool) -> Option<(String, usize)> {
    let named = |word: &str| english_month(&word.to_ascii_lowercase());
    let number = |word: &str| {
        let digits = ["st", "nd", "rd", "th"]
            .iter()
            .find_map(|it| word.strip_suffix(it));
        digits
            .unwrap_or(word)
            .parse::<u8>()
            .ok()
            .filter(|it| (1..=31).contains(it))
    };
    let is_year = |word: &str| {
        word.parse::<u16>()
            .is_ok_and(|it| (2000..2100).contains(&it))
    };

    match *words {
        [first, year, ..] if is_year(year) => Some((format!("{year}-{:02}", named(first)?), 2)),
        [first, second, year] if is_year(year) => {
            let (month, day) = match (number(first), number(second)) {
                (Some(day), None) => (named(second)?, day),
                (None, Some(day)) => (named(first)?, day),
                _ if !is_joined => return None,
                // 1/2/2026 is ambiguous.
                (Some(month @ ..=12), Some(day @ 13..))
                | (Some(day @ 13..), Some(month @ ..=12)) => (month, day),
                _ => return None,
            };
            Some((format!("{year}-{month:02}-{day:02}"), 3))
        }
        [day, month, year] if is_joined && year.len() == 2 && number(year).is_some() => Some((
            format!("20{year}-{:02}-{:02}", named(month)?, number(day)?),
            3,
        )),
        _ => None,
    }
}

/// The period of a phrase, if it dates the list.
fn period(phrase: &str, is_alone: bool, zone: &Zone) -> Option<Period> {
    let plain = phrase.to_lowercase().replace([' ', '_'], "");
    // These are not due dates.
    let plain = plain.replace("overdue", "late").replace("pastdue", "late");
    let plain = with_quarter_as_month(plain);

    let label = LABELS
        .split(' ')
        .chain(LOOSE_LABELS.split(' '))
        .find(|it| plain.contains(it));
    let (before, after) = label
        .and_then(|it| plain.split_once(it))
        .unwrap_or(("", &plain));
    // What follows the next label is another date. Of a range, the end counts. "20" begins a year.
    let own = after.split("日期:").find(|it| it.contains("20"))?;
    let own = own.split("时间:").find(|it| it.contains("20"))?;
    let (first, last) = dates(own, zone).last()?;

    let about = after.split("20").next().unwrap_or_default();
    if has_word(about, OF_LOANS) || OF_LOANS.split(' ').any(|word| before.ends_with(word)) {
        return None;
    }
    let is_end_of_selection = has_word(before, "起始 开始") && has_word(before, "放款 发放 到期");
    if is_end_of_selection || has_word(&plain, UNRELATED) {
        return None;
    }

    if has_word(&plain, LABELS) && first == last {
        // The import may have a time of day.
        let last = last.plus(DAY).plus(DAY).just_before();
        return Some(Period {
            first: first.minus(DAY),
            last,
            is_certain: true,
        });
    }
    if label.is_none() && has_word(&plain, LATER_LABELS) {
        return Some(Period {
            first: Time::MIN,
            last: last.plus(SLACK),
            is_certain: false,
        });
    }

    let is_dated = ["日期:", "时间:", "date:"]
        .iter()
        .any(|it| plain.starts_with(it));
    let is_caption = !plain.contains(':')
        && !has_word(&plain, OF_LOANS)
        && (has_word(&plain, CAPTIONS) || (is_alone && plain.starts_with("20")));
    // A month is what a list is about, whereas a day may be when it was made.
    let is_certain = first != last;
    let period = Period {
        first: first.minus(SLACK),
        last: last.plus(SLACK),
        is_certain,
    };
    (label.is_some() || is_dated || is_caption).then_some(period)
}

/// Replaces the end of a quarter, such as 三季度末, with its month.
fn with_quarter_as_month(text: String) -> String {
    let quarters = [("一", "3月"), ("二", "6月"), ("三", "9月"), ("四", "12月")];
    quarters.iter().fold(text, |text, (quarter, month)| {
        text.replace("年第", "年")
            .replace(&format!("{quarter}季度末"), month)
    })
}

/// The period of a caption that begins with a month and has no year, such as 9月份贷款清单.
fn bare_month(phrase: &str, as_of: Time) -> Option<Period> {
    let (number, rest) = phrase.trim().split_once('月')?;
    let number: u8 = number.parse().ok()?;
    if !has_word(rest, CAPTIONS) || has_word(rest, OF_LOANS) {
        return None;
    }

    let year: u16 = as_of.plus(SLACK).to_string().get(..4)?.parse().ok()?;
    let mut starts = [year, year - 1]
        .into_iter()
        .filter_map(|it| month(&format!("{it}-{number}")));
    let start = starts.find(|it| it.minus(SLACK) <= as_of)?;
    Some(Period {
        first: start.minus(SLACK),
        last: start.plus(SLACK).plus(SLACK),
        is_certain: false,
    })
}

/// The days and months in a text without spaces, each as its first and last day.
fn dates(text: &str, zone: &Zone) -> impl Iterator<Item = (Time, Time)> {
    const MAX_TRIES: usize = 4;
    const MONTH: Span = Span::from_days(30);
    let runs = text.split(|it: char| !it.is_ascii_digit() && !"-/.年月".contains(it));
    runs.filter_map(move |run| {
        let run = &run[run.find("20")?..];
        // A time may follow the day directly, since spaces have been removed.
        let ends = run
            .char_indices()
            .map(|(at, it)| at + it.len_utf8())
            .rev()
            .filter(|end| *end >= 8);
        let day = ends
            .take(MAX_TRIES)
            .find_map(|end| moment(&run[..end], zone).ok());
        match day {
            Some(day) => Some((day.at, day.at)),
            None if run.len() > 4 => month(run).map(|first| (first, first.plus(MONTH))),
            None => None,
        }
    })
}
