//! The map file: how one lender's export is read.

use std::collections::BTreeMap;

use interlock_tables::{HiddenRows, Options, UtcOffset};
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use crate::{Error, Status};

/// The zone of dates without an offset, unless the map names another.
const CHINA: &str = "+08:00";

/// How a file is read. The default finds the sheet and the columns by their usual titles.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Map {
    /// The sheets to read, in order.
    #[serde(alias = "sheet", deserialize_with = "names", skip_serializing_if = "Vec::is_empty")]
    pub sheets: Vec<String>,
    /// The offset of dates that have none. Default: China time.
    #[serde(deserialize_with = "read_zone", serialize_with = "write_zone")]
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
        let map: Self = toml::from_str(text).map_err(|error| {
            let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
            let advice = if text[before.len()..].lines().next().is_some_and(|it| !it.is_ascii()) {
 ": put Chinese text in straight quotation marks, and use only ASCII spaces and punctuation outside them" } else { "" };
            let line = before.matches('\n').count() as u64 + 1;
            Error::at(file, line, format!("{}{advice}", error.message()))
        })?;
        match map.ignore.iter().find(|title| map.columns.contains_key(*title)) {
            Some(title) => Err(Error::at(file, 1, format!("{title:?} is both mapped and ignored"))),
            None => Ok(map),
        }
    }

    /// The offset of dates that have none.
    pub fn offset(&self) -> UtcOffset {
        self.time_zone.or_else(|| CHINA.parse().ok()).unwrap_or_default()
    }

    pub(crate) fn options(&self) -> Options {
        Options {
            sheets: self.sheets.clone(),
            titles: self.columns.clone().into_iter().collect(),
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

#[expect(
    clippy::ref_option,
    clippy::trivially_copy_pass_by_ref,
    reason = "serde requires this signature"
)]
fn write_zone<S: Serializer>(zone: &Option<UtcOffset>, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(&zone.map_or_else(|| CHINA.to_owned(), |it| it.to_string()))
}
