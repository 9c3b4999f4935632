//! Reads the text of a map.

use std::collections::BTreeMap;

use interlock_tables::{Zone, match_titles};
use serde::{Deserialize, Deserializer, de};
use toml::{Spanned, Value};

use super::{IGNORE, Map, Setting, TermKind, VERSION, fingerprint};
use crate::map::code::{Codes, look_up};
use crate::map::field::{Field, Qualifier, Qualifiers, field_of};
use crate::map::notation::Unit;
use crate::{CodeMeaning, Error};

/// A value with its place in the text.
type Written = Spanned<Value>;
type Entries = BTreeMap<String, Written>;
/// Where in the text something is wrong, and what.
type Mistake = (usize, String);

/// A map as it is written.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Document {
    version: Option<i64>,
    confirmed: bool,
    #[serde(alias = "sheet", deserialize_with = "names")]
    sheets: Vec<String>,
    #[serde(deserialize_with = "read_zone")]
    time_zone: Option<Zone>,
    read_hidden_rows: bool,
    date_format: Option<Written>,
    decimal_mark: Option<Written>,
    amount_unit: Option<Written>,
    days_apply_to: Option<Written>,
    caption_date: Option<Written>,
    days_since: Option<Written>,
    zero_days: Option<Written>,
    running_loans: Option<Written>,
    complete_list: Option<Written>,
    applied_measure: Option<Written>,
    #[serde(deserialize_with = "names")]
    ignore: Vec<String>,
    columns: Entries,
    units: Entries,
    months: Entries,
    captions: Entries,
    symbols: Entries,
    amount_digits: Option<u8>,
    status: Entries,
    codes: BTreeMap<String, Entries>,
    guessed: Guessed,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Guessed {
    fingerprints: String,
    settings: Entries,
    columns: Entries,
}

impl Map {
    /// Parses a map; `file` is its name, for messages.
    ///
    /// # Errors
    /// [`Error::File`].
    pub fn parse(file: &str, text: &str) -> Result<Self, Error> {
        check_limits(file, text)?;

        let version = text
            .parse::<toml::Table>()
            .ok()
            .and_then(|it| it.get("version")?.as_integer());
        if let Some(version) = version.filter(|it| !(1..=VERSION).contains(it)) {
            return Err(Error::in_map(
                file,
                1,
                format!(
                    "expected a map of version 1 or {VERSION}, got {version}: upgrade this program"
                ),
            ));
        }
        let document: Document = toml::from_str(text).map_err(|error| {
            let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
            let advice = if text[before.len()..].split(['\r', '\n']).next().is_some_and(|it| !it.is_ascii()) {
 ": put Chinese text in straight quotation marks, and use only ASCII spaces and punctuation outside them" } else { "" };
            Error::in_map(file, line_at(text, before.len()), format!("{}{advice}", error.message()))
        })?;
        document
            .into_map()
            .map_err(|(at, message)| Error::in_map(file, line_at(text, at), message))
    }
}

fn line_at(text: &str, at: usize) -> u64 {
    text.get(..at).unwrap_or_default().matches('\n').count() as u64 + 1
}

/// Refuses a text that would take too much memory to parse.
pub(super) fn check_limits(file: &str, text: &str) -> Result<(), Error> {
    interlock_rules::text::check_toml_limits(file, text)
        .map_err(|error| Error::in_map(file, error.line.into(), error.message))
}

impl Document {
    fn into_map(self) -> Result<Map, Mistake> {
        let Self {
            sheets,
            time_zone,
            read_hidden_rows,
            ignore,
            amount_digits,
            ..
        } = self;
        let mut map = Map {
            sheets,
            time_zone,
            read_hidden_rows,
            ignore,
            amount_digits,
            ..Map::default()
        };

        let settings = [
            self.date_format,
            self.decimal_mark,
            self.amount_unit,
            self.days_apply_to,
            self.caption_date,
            self.days_since,
            self.zero_days,
            self.running_loans,
            self.complete_list,
            self.applied_measure,
        ];
        for (setting, value) in Setting::ALL.into_iter().zip(settings) {
            if let Some(value) = value {
                map.settings
                    .insert(setting, setting_value(setting, &value)?);
            }
        }

        for (title, value) in &self.columns {
            let entry = checked(value, str::parse::<Qualifiers>)?;
            if entry != IGNORE && map.ignore.contains(title) {
                return Err((0, format!("{title:?} is both mapped and ignored")));
            }
            map.assign(title, &entry);
        }
        for (title, value) in &self.units {
            let unit = setting_value(Setting::AmountUnit, value)?;
            map.units
                .extend(Unit::parse(&unit).map(|it| (title.clone(), it)));
        }

        for (kind, entries) in
            TermKind::ALL
                .into_iter()
                .zip([self.months, self.captions, self.symbols])
        {
            for (text, value) in entries {
                let meaning = choice(&text_of(&value), kind.choices())
                    .map_err(|it| (value.span().start, it))?;
                map.terms.insert((kind, kind.key(&text)), meaning);
            }
        }
        self.guessed.add_to(&mut map)?;

        map.status = codes(self.status, &Field::Status.codes())?;
        for (title, entries) in self.codes {
            map.codes
                .insert(title, codes(entries, &Field::all_codes())?);
        }
        map.codes.retain(|_, it| !it.is_empty());

        match (self.confirmed, self.version) {
            (true, Some(VERSION)) => {
                map.confirm();
                check_entries(&map).map_err(|it| (0, it))?;
            }
            (true, _) => return Err((0, format!("a confirmed map needs version = {VERSION}"))),
            (false, _) => {}
        }
        Ok(map)
    }
}

impl Guessed {
    /// A guess that somebody has edited is an answer.
    fn add_to(self, map: &mut Map) -> Result<(), Mistake> {
        let is_guess =
            |key: &str, value: &str| self.fingerprints.contains(&fingerprint(key, value));
        for (key, value) in &self.settings {
            let setting = Setting::named(key);
            let setting =
                setting.ok_or_else(|| (value.span().start, format!("unknown field `{key}`")))?;
            let value = setting_value(setting, value)?;
            let settings = if is_guess(key, &value) {
                &mut map.guessed.settings
            } else {
                &mut map.settings
            };
            settings.entry(setting).or_insert(value);
        }
        for (title, value) in &self.columns {
            let entry = checked(value, str::parse::<Qualifiers>)?;
            if is_guess(title, &entry) {
                map.guessed.columns.insert(title.clone(), entry);
            } else if map.entry(title).is_none() {
                map.assign(title, &entry);
            }
        }
        Ok(())
    }
}

/// Checks that no entry of a confirmed map is silently without effect.
fn check_entries(map: &Map) -> Result<(), String> {
    let titles: Vec<_> = map.entries().map(|it| it.0).collect();
    let column = |key: &str| match_titles(&[key], &titles)[0].map(|it| titles[it]);
    if let Some(title) = map
        .units
        .keys()
        .chain(map.codes.keys())
        .find(|it| column(it).is_none())
    {
        return Err(format!(
            "{title:?} is under [units] or [codes], but not under [columns]"
        ));
    }

    for (title, entry) in &map.columns {
        let own = map.codes.iter().filter(|it| column(it.0) == Some(title));
        let mut codes = own.flat_map(|it| it.1);
        let has_words = entry
            .parse()
            .is_ok_and(|it: Qualifiers| it.has(Qualifier::UsualWords));
        match Field::named(field_of(entry)) {
            Some(Field::Remark) if !has_words && codes.next().is_none() => {
                return Err(format!(
                    "nothing checks the remarks in {title:?}: list phrases under [codes.{title:?}], or write \"remark, usual_words\""
                ));
            }
            Some(Field::Status) => {
                let differs = |(text, own): &(&String, &CodeMeaning)| {
                    look_up(&map.status, text).is_some_and(|it| it.code != own.code)
                };
                if let Some((text, _)) = codes.find(differs) {
                    return Err(format!(
                        "{text:?} has different meanings under [status] and [codes.{title:?}]: keep one of them"
                    ));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

fn text_of(value: &Written) -> String {
    value
        .get_ref()
        .as_str()
        .map_or_else(|| value.get_ref().to_string(), str::to_owned)
}

/// The choice that a text names, in any case.
fn choice(text: &str, choices: &[&'static str]) -> Result<&'static str, String> {
    let found = choices
        .iter()
        .copied()
        .find(|it| it.eq_ignore_ascii_case(text));
    found.ok_or_else(|| {
        format!(
            "unknown variant `{text}`, expected one of {}",
            choices.join(", ")
        )
    })
}

fn setting_value(setting: Setting, value: &Written) -> Result<String, Mistake> {
    choice(&text_of(value), setting.choices())
        .map(str::to_owned)
        .or_else(|_| checked(value, |it| setting.check(it)))
}

/// The text of a string or a number that passes a check.
fn checked<T>(
    value: &Written,
    check: impl Fn(&str) -> Result<T, String>,
) -> Result<String, Mistake> {
    let text = text_of(value);
    check(&text)
        .map(|_| text)
        .map_err(|message| (value.span().start, message))
}

fn codes(entries: Entries, choices: &[&'static str]) -> Result<Codes, Mistake> {
    let read =
        |value: &Written| meaning(value.get_ref(), choices).map_err(|it| (value.span().start, it));
    entries
        .into_iter()
        .map(|(text, value)| Ok((text, read(&value)?)))
        .collect()
}

fn meaning(value: &Value, choices: &[&'static str]) -> Result<CodeMeaning, String> {
    #[derive(Deserialize)]
    #[serde(deny_unknown_fields)]
    struct WithDays {
        status: String,
        days: Option<u16>,
    }
    let WithDays { status, days } = match value {
        Value::String(name) => WithDays {
            status: name.clone(),
            days: None,
        },
        _ => value.clone().try_into().or(Err(
            "expected a meaning such as \"SETTLED\" or { status = \"OVERDUE\", days = 61 }",
        ))?,
    };
    let code = choice(&status, choices)?;
    let meaning = CodeMeaning { code, days };
    meaning
        .is_valid()
        .then_some(meaning)
        .ok_or_else(|| format!("{code} cannot have these days overdue"))
}

fn names<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    #[derive(Deserialize)]
    #[serde(
        untagged,
        expecting = "expected a name in quotation marks, or a list of them"
    )]
    enum Names {
        One(String),
        Several(Vec<String>),
    }
    Ok(match Names::deserialize(deserializer)? {
        Names::One(name) => vec![name],
        Names::Several(names) => names,
    })
}

fn read_zone<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Zone>, D::Error> {
    let text = String::deserialize(deserializer)?;
    text.parse().map(Some).map_err(de::Error::custom)
}
