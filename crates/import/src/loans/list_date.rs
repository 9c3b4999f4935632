//! Compares the date that a list gives itself, above or below its table, with that of the import.

use interlock_record::{Span, Time};
use interlock_tables::{Row, UtcOffset, clean, has_word, mask_identifiers, moment, month};

use crate::status::DAY;

/// Labels of the day that the list describes.
const LABELS: &str =
    "数据日期 数据时间 数据时点 统计日期 统计时间 统计时点 截止 截至 基准日 asof datadate";
/// Labels of its month, or of a day on or soon after it.
const LOOSE_LABELS: &str = "报表日期 报告日期 报告期 数据月份 统计月份 reportdate";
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
const SLACK: Span = Span::from_days(31);

/// A text whose date does not fit the import's.
pub(super) struct OtherDate {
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
pub(super) fn other_date(row: &Row<'_>, as_of: Time, offset: UtcOffset) -> Option<OtherDate> {
    let cells: Vec<_> = row.cells().map(clean).filter(|cell| !cell.is_empty()).collect();
    let mut found = Vec::new();
    for (index, cell) in cells.iter().enumerate() {
        let label = cell.to_lowercase().replace([' ', '_', '-'], "");
        let is_labelled = has_word(&label, LABELS) || has_word(&label, LOOSE_LABELS);
        // The date may be in the cell after its label.
        let text = match cells.get(index + 1) {
            Some(next) if is_labelled && !cell.contains("20") => format!("{cell} {next}"),
            _ => cell.to_string(),
        };
        let phrases = text.split([';', ',', '(', ')']).flat_map(|it| it.split("  "));
        found.extend(phrases.filter_map(|phrase| {
            let Period { first, last, is_certain } = period(phrase, cells.len() == 1, offset)?;
            let is_export = as_of < first && has_word(phrase, EXPORT_LABELS);
            (as_of < first || last < as_of).then(|| OtherDate {
                text: mask_identifiers(phrase.trim().trim_end_matches("T00:00:00.000")),
                is_certain: is_certain && !is_export,
            })
        }));
    }
    found.into_iter().min_by_key(|it| !it.is_certain)
}

/// The period of a phrase, if it dates the list.
fn period(phrase: &str, is_alone: bool, offset: UtcOffset) -> Option<Period> {
    let plain = phrase.to_lowercase().replace([' ', '_'], "");
    let label = LABELS.split(' ').chain(LOOSE_LABELS.split(' ')).find(|it| plain.contains(it));
    let (before, after) = label.and_then(|it| plain.split_once(it)).unwrap_or(("", &plain));
    // What follows the next label is another date. Of a range, the end counts.
    let own = after.split("日期:").find(|it| it.contains("20"))?;
    let own = own.split("时间:").find(|it| it.contains("20"))?;
    let (first, last) = dates(own, offset).last()?;
    let about = after.split("20").next().unwrap_or_default();
    if has_word(about, OF_LOANS) || OF_LOANS.split(' ').any(|word| before.ends_with(word)) {
        return None;
    }
    if has_word(&plain, UNRELATED) {
        return None;
    }
    if has_word(&plain, LABELS) && first == last {
        // The import may have a time of day.
        let last = last.plus(DAY).plus(DAY).just_before();
        return Some(Period { first: first.minus(DAY), last, is_certain: true });
    }
    if label.is_none() && has_word(&plain, LATER_LABELS) {
        return Some(Period { first: Time::MIN, last: last.plus(SLACK), is_certain: false });
    }
    let is_dated = ["日期:", "时间:", "date:"].iter().any(|it| plain.starts_with(it));
    let is_caption = !plain.contains(':')
        && !has_word(&plain, OF_LOANS)
        && (has_word(&plain, CAPTIONS) || (is_alone && plain.starts_with("20")));
    // A month is what a list is about, whereas a day may be when it was made.
    let is_certain = first != last;
    let period = Period { first: first.minus(SLACK), last: last.plus(SLACK), is_certain };
    (label.is_some() || is_dated || is_caption).then_some(period)
}

/// The days and months in a text without spaces, each as its first and last day.
fn dates(text: &str, offset: UtcOffset) -> impl Iterator<Item = (Time, Time)> {
    const MAX_TRIES: usize = 4;
    const MONTH: Span = Span::from_days(30);
    let runs = text.split(|it: char| !it.is_ascii_digit() && !"-/.年月".contains(it));
    runs.filter_map(move |run| {
        let run = &run[run.find("20")?..];
        // A time may follow the day directly, since spaces have been removed.
        let ends =
            run.char_indices().map(|(at, it)| at + it.len_utf8()).rev().filter(|end| *end >= 8);
        let day = ends.take(MAX_TRIES).find_map(|end| moment(&run[..end], offset).ok());
        match day {
            Some(day) => Some((day.at, day.at)),
            None => month(run).filter(|_| run.len() > 4).map(|first| (first, first.plus(MONTH))),
        }
    })
}
