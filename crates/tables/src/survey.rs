//! Accounts for columns: what the unread ones seem to hold, and whether the read ones were rounded.

use std::fmt;

use interlock_record::{Country, IdType};

use crate::cell::{clean, is_placeholder};
use crate::country::resembles;
use crate::header::Header;
use crate::moment::{is_no_date, looks_like_date};
use crate::owner::Owner;
use crate::rounded::RoundedNumbers;
use crate::source::Record;
use crate::title::{self, has_word};
use crate::{Cause, TableError};

/// How many values of a column are checked for identifiers and dates.
const SAMPLE: u64 = 1_000;
/// The longest value that is taken for a status, in bytes.
const MAX_STATUS_BYTES: usize = 60;
/// Values that say that a loan is over, or that there never was one.
const ENDED: [&str; 22] = [
    "结清",
    "还清",
    "已还",
    "已还款",
    "核销",
    "销户",
    "已关闭",
    "已完结",
    "已取消",
    "已撤销",
    "已作废",
    "已拒绝",
    "repaid",
    "settled",
    "closed",
    "paid",
    "paid off",
    "paid_off",
    "fully paid",
    "written off",
    "cancelled",
    "rejected",
];
/// The same as part of a short remark, unless it has one of the words of [`NOT_YET`].
const ENDED_PHRASES: [&str; 6] = ["结清", "还清", "核销", "销户", "已回款", "已还完"];
/// Words for what has not happened, or concerns only a part of the loan.
const NOT_YET: &str = "未 没 不 无 非 待 将 拟 承诺 预计 计划 申请 要求 第 部分 一期 本期 当期 上期 首期 期款 利息 欠息";
/// The same in English, as whole words. `t` is the end of "hasn't".
const NOT_YET_ENGLISH: &str = "not no non t never will would be if unless until once when pending promise \
    promised promises ptp plan plans request requested recommended eligible avoid partial partially \
    fee fees interest instalment installment arrears other previous prior";

/// Whether a cleaned cell is a short remark that states one of these phrases as a fact. English
/// phrases are given in lower case, and match whole words.
pub fn states(text: &str, phrases: &[&str]) -> bool {
    if text.len() > MAX_STATUS_BYTES || has_word(&text.replace("不良", ""), NOT_YET) {
        return false;
    }
    let lower = text.to_ascii_lowercase();
    let words: Vec<_> = lower
        .split(|it: char| !it.is_ascii_alphanumeric())
        .filter(|it| !it.is_empty())
        .collect();
    phrases.iter().any(|phrase| {
        if !phrase.is_ascii() {
            return text.contains(phrase);
        }
        let mut runs = words.windows(phrase.split(' ').count());
        runs.any(|run| run.iter().copied().eq(phrase.split(' ')))
            && !NOT_YET_ENGLISH.split(' ').any(|word| words.contains(&word))
    })
}

/// Whether a cleaned cell says that a loan is over, or that there never was one.
pub fn says_ended(text: &str) -> bool {
    ENDED.iter().any(|word| text.eq_ignore_ascii_case(word))
        || (!text.is_ascii() && states(text, &ENDED_PHRASES))
}

/// What reading a file has shown.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Summary {
    /// The number of data rows.
    pub data: u64,
    /// The number of skipped rows, including headers.
    pub skipped: u64,
    /// The number of rows that the reader refused.
    pub refused: u64,
    /// Why the file was not read completely, a phrase each.
    pub gaps: Vec<Cause>,
    /// The columns that were neither read nor ignored.
    pub unread: Vec<Unread>,
    /// Columns whose numbers a spreadsheet has rounded. No row of such a file can be trusted.
    pub rounded: Vec<TableError>,
}

impl Summary {
    /// The unread columns that could change what a row means.
    pub fn concerns(&self) -> impl Iterator<Item = (&Unread, Concern)> {
        self.unread
            .iter()
            .filter_map(|unread| Some((unread, unread.concern?)))
    }
}

/// A column that was not read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Unread {
    /// Its title, or a name like "column C".
    pub title: String,
    /// What it seems to hold, by its title or its values. An empty column holds nothing.
    pub concern: Option<Concern>,
    /// Whether its title explains the concern away: a guarantor's phone, or the date of a lawsuit.
    pub is_routine: bool,
    /// The heading or neighbour that suggests that its identifiers are not the borrower's.
    pub doubted_by: Option<String>,
    /// Whether it seems to hold days overdue or amounts owed, and some are zero.
    pub has_zero_arrears: bool,
}

/// What an unread column seems to hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Concern {
    /// Whether a loan is still running.
    Status,
    /// When a loan was repaid.
    RepaymentDate,
    /// Identifiers of people.
    Identifier(IdType),
}

impl fmt::Display for Concern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Status => "a status",
            Self::RepaymentDate => "a repayment date",
            Self::Identifier(IdType::IdNumber) => "identity numbers",
            Self::Identifier(IdType::Phone) => "phone numbers",
            Self::Identifier(IdType::BankCard) => "bank card numbers",
            Self::Identifier(IdType::Device) => "device identifiers",
            Self::Identifier(IdType::Passport) => "passport numbers",
            Self::Identifier(IdType::TravelPermit) => "travel permit numbers",
            Self::Identifier(IdType::ResidencePermit) => "residence permit numbers",
        })
    }
}

/// Observes the data rows of one sheet.
#[derive(Debug, Default)]
pub(crate) struct Survey {
    read: Vec<(usize, RoundedNumbers)>,
    unread: Vec<(usize, Values)>,
}

/// What the cells of an unread column have been.
#[derive(Debug, Default)]
struct Values {
    has_empty: bool,
    has_ended: bool,
    has_zero: bool,
    /// These counts are of the first values only.
    sampled: u64,
    dates: u64,
    identifiers: u64,
    id_type: Option<IdType>,
}

impl Survey {
    pub(crate) fn new(header: &Header, ignored: &[String]) -> Self {
        let unread = header.unread_places().filter(|place| {
            !header.ignored.contains(place) && !ignored.iter().any(|it| header.is_named(*place, it))
        });
        Self {
            read: header
                .read_places()
                .map(|place| (place, RoundedNumbers::default()))
                .collect(),
            unread: unread.map(|place| (place, Values::default())).collect(),
        }
    }

    pub(crate) fn add(&mut self, record: &Record, country: Country) {
        for (place, numbers) in &mut self.read {
            numbers.count(record.line, &clean(record.cell(*place)));
        }
        for (place, values) in &mut self.unread {
            values.add(record.cell(*place), country);
        }
    }

    /// The unread columns that have a title or a value.
    pub(crate) fn unread(&self, header: &Header) -> impl Iterator<Item = Unread> {
        let shown = self
            .unread
            .iter()
            .filter(|(place, it)| it.sampled > 0 || !header.titles[*place].is_empty());
        shown.map(|(place, values)| {
            let title = &header.titles[*place];
            let owner = header.owners.get(*place);
            let concern = values.concern(title);
            let is_identifier = matches!(concern, Some(Concern::Identifier(_)));
            Unread {
                title: header.name(*place),
                concern,
                is_routine: (is_identifier && owner == Some(&Owner::Other))
                    || (!values.has_ended
                        && concern.is_some_and(|it| title::is_routine(title, it))),
                doubted_by: match owner {
                    Some(Owner::Doubtful(by)) if is_identifier => Some(by.clone()),
                    _ => None,
                },
                has_zero_arrears: values.has_zero && title::names_arrears(title),
            }
        })
    }

    /// The first line and the message for each rounded column.
    pub(crate) fn rounded(&self, header: &Header) -> impl Iterator<Item = (u64, Cause)> {
        self.read.iter().filter_map(|(place, numbers)| {
            let (line, cause) = numbers.found()?;
            Some((line, cause.under(header.name(*place))))
        })
    }
}

impl Values {
    fn add(&mut self, cell: &str, country: Country) {
        let is_sampled = self.sampled < SAMPLE;
        let text = clean(cell);
        self.has_zero |= text.starts_with('0') && text.parse::<f64>().is_ok_and(|it| it == 0.0);
        let may_be_date = is_sampled && self.dates == self.sampled;
        if is_placeholder(&text) || (may_be_date && is_no_date(&text)) {
            self.has_empty = true;
            return;
        }
        self.has_ended |= says_ended(&text);
        if is_sampled {
            self.sampled += 1;
            self.dates += u64::from(looks_like_date(&text));
            let id_type = resembles(&text, country);
            self.identifiers += u64::from(id_type.is_some());
            self.id_type = self.id_type.or(id_type);
        }
    }

    fn concern(&self, title: &str) -> Option<Concern> {
        if self.sampled == 0 {
            return None;
        }

        // Other numbers pass for identifiers now and then.
        if let Some(id_type) = self.id_type
            && self.identifiers * 3 >= self.sampled
        {
            return Some(Concern::Identifier(id_type));
        }

        // Only the loans that have ended have a date.
        let is_end =
            self.dates == self.sampled && self.has_empty && !title::names_other_date(title);
        title::concern(title)
            .or(self.has_ended.then_some(Concern::Status))
            .or(is_end.then_some(Concern::RepaymentDate))
    }
}
