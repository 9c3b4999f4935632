//! The map file: how one lender's export is read.

mod save;

use std::collections::BTreeMap;

use interlock_tables::{HiddenRows, Options, UtcOffset};
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Deserializer, de};

pub use self::save::SavedMap;
use crate::checks::titles::OTHER_DAYS;
use crate::{Answer, Error, Status};

/// The zone of dates without an offset, unless the map names another.
const CHINA: &str = "+08:00";
/// In place of a column's name, says that a title is deliberately not read.
pub(crate) const IGNORE: &str = "ignore";

/// How a file is read. The default finds the sheet and the columns by their usual titles.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Map {
    /// The sheets to read, in order.
    #[serde(alias = "sheet", deserialize_with = "names")]
    pub sheets: Vec<String>,
    /// The offset of dates that have none. Default: China time.
    #[serde(deserialize_with = "read_zone")]
    pub time_zone: Option<UtcOffset>,
    /// Whether hidden rows are read instead of skipped.
    pub read_hidden_rows: bool,
    /// The titles of columns that are deliberately not read.
    #[serde(deserialize_with = "names")]
    pub ignore: Vec<String>,
    /// The column that each title stands for.
    pub columns: BTreeMap<String, String>,
    /// The meaning of values in the status column.
    pub status: BTreeMap<String, Status>,
}

impl Map {
    /// Parses a map; `file` is its name, for messages.
    ///
    /// # Errors
    /// [`Error::File`].
    pub fn parse(file: &str, text: &str) -> Result<Self, Error> {
        let mut map: Self = toml::from_str(text).map_err(|error| {
            let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
            let advice = if text[before.len()..].lines().next().is_some_and(|it| !it.is_ascii()) {
 ": put Chinese text in straight quotation marks, and use only ASCII spaces and punctuation outside them" } else { "" };
            let line = before.matches('\n').count() as u64 + 1;
            Error::at(file, line, format!("{}{advice}", error.message()))
        })?;
        let ignored = map.columns.iter().filter(|(_, name)| *name == IGNORE);
        map.ignore.extend(ignored.map(|(title, _)| title.clone()));
        map.columns.retain(|_, name| name != IGNORE);
        match map.ignore.iter().find(|title| map.columns.contains_key(*title)) {
            Some(title) => Err(Error::at(file, 1, format!("{title:?} is both mapped and ignored"))),
            None => Ok(map),
        }
    }

    /// The offset of dates that have none.
    pub fn offset(&self) -> UtcOffset {
        self.time_zone.or_else(|| CHINA.parse().ok()).unwrap_or_default()
    }

    /// Adds an answer, in place of any earlier entry for the same thing.
    pub fn answer(&mut self, answer: &Answer) {
        match answer {
            Answer::Sheets(names) => self.sheets.clone_from(names),
            Answer::Status(value, status) => _ = self.status.insert(value.clone(), *status),
            Answer::Columns(columns) => {
                for (title, name) in columns {
                    self.columns.remove(title);
                    self.ignore.retain(|it| it != title);
                    if *name == IGNORE {
                        self.ignore.push(title.clone());
                    } else {
                        self.columns.insert(title.clone(), (*name).to_owned());
                    }
                }
            }
        }
    }

    pub(crate) fn options(&self) -> Options {
        let mut titles: Vec<(String, String)> = self.columns.clone().into_iter().collect();
        // Of several counts of days overdue, the largest is reported.
        for (_, name) in titles.iter_mut().filter(|(_, name)| name == "days_overdue").skip(1) {
            OTHER_DAYS.clone_into(name);
        }
        Options {
            sheets: self.sheets.clone(),
            titles,
            ignored: self.ignore.clone(),
            hidden_rows: if self.read_hidden_rows { HiddenRows::Read } else { HiddenRows::Skip },
            ..Options::default()
        }
    }
}

fn names<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged, expecting = "expected a name in quotation marks, or a list of them")]
    enum Names {
        One(String),
        Several(Vec<String>),
    }
    Ok(match Names::deserialize(deserializer)? {
        Names::One(name) => vec![name],
        Names::Several(names) => names,
    })
}

fn read_zone<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<UtcOffset>, D::Error> {
    let text = String::deserialize(deserializer)?;
    let offset = text.parse().ok().or_else(|| fixed_offset(&text));
    offset.map(Some).ok_or_else(|| {
        de::Error::custom(format!(
            "expected an offset like \"+08:00\", or a zone without daylight saving time like \"Asia/Shanghai\", got {text:?}"
        ))
    })
}

/// The offset of a named zone, if it has not changed since 2020.
fn fixed_offset(name: &str) -> Option<UtcOffset> {
    const YEARS_TO_2020: i64 = 50;
    let zone = TimeZone::get(name).ok()?;
    let since = Timestamp::UNIX_EPOCH + SignedDuration::from_hours(YEARS_TO_2020 * 365 * 24);
    let is_fixed = zone.following(since).next().is_none();
    is_fixed.then(|| zone.to_offset(since).to_string().parse().ok())?
}
