//! The entries of a map's draft as tables of form fields, and the answers that those fields give.
//!
//! Entries are named by position, so that no text of the file goes through the browser unmasked.

use askama::Template;
use interlock_client::Measure;
use interlock_i18n::{Message, msg};
use interlock_import::{
    Answer, BLANK, CodeMeaning, ColumnDoubt, Draft, DraftCode, DraftColumn, DraftSetting,
    DraftTerm, Kind, Setting, Status,
};
use interlock_tables::{Concern, identifier_column};

use super::answers::Fields;
use super::check::{shortened, shown};
use super::field;
use crate::{filters, words};

/// The choice for a column that is deliberately not read.
pub(super) const IGNORE: &str = "ignore";
/// The choice for a column without a unit of its own.
const COMMON_UNIT: &str = "common";

/// A table of entries.
#[derive(Template)]
#[template(path = "import/entries.html")]
pub(super) struct MapSection {
    title: Message,
    hint: Option<Message>,
    headings: [Message; 3],
    pub entries: Vec<MapEntry>,
}

/// A column, a code or a format, and what it is taken for.
pub(super) struct MapEntry {
    name: String,
    label: Message,
    samples: Vec<String>,
    options: Vec<(String, Message)>,
    /// Empty if the person has to decide.
    chosen: String,
    hint: Option<Message>,
    /// The days that a status stands for, if it can stand for any.
    days: Option<String>,
    /// A column's qualifiers, each with whether it is set.
    qualifiers: Vec<(&'static str, Message, bool)>,
    is_new: bool,
}

/// The columns that are read, those that are not, each column's codes, the formats and the terms.
pub(super) fn groups(draft: &Draft, kind: Kind) -> Vec<MapSection> {
    let columns = || draft.columns.iter().enumerate();
    let headings = |first| {
        [
            first,
            msg!(ui_import_column_samples),
            msg!(ui_import_column_read_as),
        ]
    };
    let of_columns = |title, hint, entries| MapSection {
        title,
        hint: Some(hint),
        headings: headings(msg!(ui_import_column_title)),
        entries,
    };

    let (unread, read): (Vec<_>, Vec<_>) = columns()
        .map(|(index, it)| column(index, it, kind))
        .partition(|it| it.chosen == IGNORE);
    let mut groups = vec![
        of_columns(msg!(ui_import_columns), msg!(ui_import_columns_hint), read),
        of_columns(msg!(ui_import_unread), msg!(ui_import_unread_hint), unread),
    ];

    groups.extend(columns().map(|(index, it)| {
        MapSection {
            title: msg!(ui_import_codes, title = shown(&it.title)),
            hint: None,
            headings: [
                msg!(ui_import_code_value),
                msg!(ui_import_remark_count),
                msg!(ui_import_code_meaning),
            ],
            entries: codes(index, it)
                .map(|(name, entry)| code(name, entry, it))
                .collect(),
        }
    }));

    let settings = draft.settings.iter().map(setting);
    groups.push(MapSection {
        title: msg!(ui_import_formats),
        hint: None,
        headings: headings(msg!(ui_import_format)),
        entries: settings
            .chain(
                draft
                    .unit_columns()
                    .into_iter()
                    .map(|it| column_unit(it, &draft.columns[it])),
            )
            .collect(),
    });

    groups.push(MapSection {
        title: msg!(ui_import_terms),
        hint: None,
        headings: [
            msg!(ui_import_term_question),
            msg!(ui_import_term_text),
            msg!(ui_import_code_meaning),
        ],
        entries: draft
            .terms
            .iter()
            .enumerate()
            .map(|(index, it)| term(index, it))
            .collect(),
    });
    groups
}

/// The choices that settle an open entry, or differ from what was shown.
pub(super) fn answers(fields: &Fields, draft: &Draft, kind: Kind) -> Vec<Answer> {
    let mut answers = Vec::new();
    let names = kind.column_names();
    for (index, column) in draft.columns.iter().enumerate() {
        let title = || column.title.clone();
        let before = column.read_as.unwrap_or(IGNORE);
        let choice = fields.get(&format!("column{index}"));
        let chosen = names
            .iter()
            .copied()
            .chain([IGNORE])
            .find(|name| *name == choice);
        if let Some(name) = chosen.filter(|name| column.doubt.is_some() || *name != before) {
            answers.push(Answer::Columns(vec![(title(), name)]));
            if name != before {
                // The codes and the unit in the form are those of its former field.
                continue;
            }
        }

        for (name, entry) in codes(index, column) {
            let Some(&code) = column
                .code_choices
                .iter()
                .find(|it| **it == fields.get(&name))
            else {
                continue;
            };
            let keeps_code = entry.meaning.is_some_and(|it| it.code == code);
            let days = fields.get(&format!("{name}-days")).parse().ok();
            let meaning = CodeMeaning {
                code,
                days: if keeps_code || code == "OVERDUE" {
                    days
                } else {
                    None
                },
            };
            if entry.is_open || entry.meaning != Some(meaning) {
                answers.push(Answer::Code {
                    title: title(),
                    value: entry.value.clone(),
                    meaning,
                });
            }
        }

        let unit = fields.changed(
            &format!("unit{index}"),
            column.unit.as_deref().or(Some(COMMON_UNIT)),
        );
        answers.extend(unit.map(|unit| Answer::Unit {
            title: title(),
            unit,
        }));
    }

    for DraftSetting { setting, value, .. } in &draft.settings {
        let value = fields.changed(setting.name(), value.as_deref());
        answers.extend(value.map(|value| Answer::Setting(*setting, value)));
    }

    for (
        index,
        DraftTerm {
            kind,
            text,
            meaning,
            ..
        },
    ) in draft.terms.iter().enumerate()
    {
        let choice = fields.changed(&format!("term{index}"), *meaning);
        let chosen = kind
            .choices()
            .iter()
            .find(|it| Some(**it) == choice.as_deref());
        answers.extend(chosen.map(|&meaning| Answer::Term {
            kind: *kind,
            text: text.clone(),
            meaning,
        }));
    }
    answers
}

/// The columns whose ticked qualifiers differ from those that were shown, by position.
pub(super) fn qualifiers(fields: &Fields, draft: &Draft) -> Vec<(usize, Vec<&'static str>)> {
    let changed = |(index, column): (usize, &DraftColumn)| {
        let is_ticked = |name: &str| fields.has(&format!("column{index}-{name}"));
        let shown = column.qualifier_choices();
        let is_changed = shown
            .iter()
            .any(|(name, is_set)| is_ticked(name) != *is_set);
        is_changed.then(|| {
            (
                index,
                shown
                    .iter()
                    .map(|it| it.0)
                    .filter(|it| is_ticked(it))
                    .collect(),
            )
        })
    };
    draft
        .columns
        .iter()
        .enumerate()
        .filter_map(changed)
        .collect()
}

impl MapSection {
    /// Moves the entries with these choices, unless they are new or open, to a table of their own.
    pub(super) fn split_off_settled(&mut self, is_folded: fn(&str) -> bool) -> Self {
        let entries = self
            .entries
            .extract_if(.., |it| {
                !it.is_new && !it.is_open() && is_folded(&it.chosen)
            })
            .collect();
        Self {
            title: self.title.clone(),
            hint: None,
            headings: self.headings.clone(),
            entries,
        }
    }
}

impl MapEntry {
    fn new(name: String, label: Message, samples: &[String], chosen: Option<&str>) -> Self {
        Self {
            name,
            label,
            samples: samples.iter().map(|it| shortened(it)).collect(),
            options: Vec::new(),
            chosen: chosen.unwrap_or_default().to_owned(),
            hint: None,
            days: None,
            qualifiers: Vec::new(),
            is_new: false,
        }
    }

    /// Only an open entry has a hint.
    pub(super) const fn is_open(&self) -> bool {
        self.chosen.is_empty() || self.hint.is_some()
    }

    fn is_qualified(&self) -> bool {
        self.qualifiers.iter().any(|it| it.2)
    }

    /// Sets the options. A map that was edited by hand may have another value, which is offered too.
    fn offering<'a>(
        mut self,
        values: impl IntoIterator<Item = &'a str>,
        label: impl Fn(&str) -> Message,
    ) -> Self {
        for value in values
            .into_iter()
            .map(str::to_owned)
            .chain([self.chosen.clone()])
        {
            if !value.is_empty() && self.options.iter().all(|(it, _)| *it != value) {
                let text = label(&value);
                self.options.push((value, text));
            }
        }
        self
    }
}

fn column(index: usize, column: &DraftColumn, kind: Kind) -> MapEntry {
    let chosen = column
        .doubt
        .is_none()
        .then(|| column.read_as.unwrap_or(IGNORE));
    let label = Message::verbatim(shown(&column.title));
    let entry = MapEntry::new(format!("column{index}"), label, &column.samples, chosen);
    let names = [IGNORE]
        .into_iter()
        .chain(column.likely.iter().copied())
        .chain(kind.column_names());

    let qualifier = |(name, is_set): (&'static str, bool)| {
        (
            name,
            msg!(ui_import_qualifier, qualifier = name.to_ascii_uppercase()),
            is_set,
        )
    };
    let qualifiers = column
        .qualifier_choices()
        .into_iter()
        .map(qualifier)
        .collect();

    MapEntry {
        hint: column.doubt.as_ref().map(doubt),
        qualifiers,
        is_new: column.is_new,
        ..entry
    }
    .offering(names, |name| {
        if name == IGNORE {
            msg!(ui_import_not_read)
        } else {
            field(name)
        }
    })
}

fn doubt(doubt: &ColumnDoubt) -> Message {
    match doubt {
        ColumnDoubt::LooksLike(concern) => {
            let field = field(match *concern {
                Concern::Status => "status",
                Concern::RepaymentDate => "closed_at",
                Concern::Identifier(id_type) => identifier_column(id_type).name,
            });
            msg!(ui_import_concern, field)
        }
        ColumnDoubt::Owner(other) => msg!(ui_import_owner, other = shown(other)),
        _ => msg!(ui_import_doubt, doubt = doubt.name()),
    }
}

/// A column's codes, each with the name of its form field.
fn codes(index: usize, column: &DraftColumn) -> impl Iterator<Item = (String, &DraftCode)> {
    column
        .codes
        .iter()
        .enumerate()
        .map(move |(place, code)| (format!("code{index}-{place}"), code))
}

fn code(name: String, code: &DraftCode, column: &DraftColumn) -> MapEntry {
    let chosen = code.meaning.map(|it| it.code);
    let days = code.meaning.and_then(|it| it.days);
    let lacks_days = code.is_open && code.takes_days && chosen == Some("OVERDUE");
    let chosen = if code.is_open && !lacks_days {
        None
    } else {
        chosen
    };
    let label = if code.value == BLANK {
        msg!(ui_import_code_blank)
    } else {
        Message::verbatim(shown(&code.value))
    };
    let entry = MapEntry {
        hint: lacks_days.then(|| msg!(ui_import_code_needs_days)),
        days: days
            .map(|it| it.to_string())
            .or_else(|| code.takes_days.then(String::new)),
        // A renamed column inherits codes, which may now mean something else.
        is_new: code.is_new || column.is_new,
        ..MapEntry::new(name, label, &[code.rows.to_string()], chosen)
    };
    entry.offering(column.code_choices.iter().copied(), meaning)
}

fn meaning(code: &str) -> Message {
    if Status::ALL.iter().any(|(_, name)| *name == code) {
        return msg!(ui_import_status, status = code);
    }
    code.parse::<Measure>()
        .map_or_else(|_| msg!(ui_import_code, code), words::measure)
}

fn setting(it: &DraftSetting) -> MapEntry {
    let name = it.setting.name();
    let label = msg!(ui_import_setting, setting = name.to_ascii_uppercase());
    let sample = |number: &str| {
        it.samples
            .get(number.parse::<usize>().ok()?.checked_sub(1)?)
    };
    let describe = |value: &str| match (it.setting, value, sample(value)) {
        (Setting::AmountUnit, ..) => unit(value),
        (Setting::CaptionDate, _, Some(date)) => Message::verbatim(shortened(date)),
        (_, ".", _) => msg!(ui_import_setting_value, value = "POINT"),
        (_, ",", _) => msg!(ui_import_setting_value, value = "COMMA"),
        _ => msg!(ui_import_setting_value, value = value.to_ascii_uppercase()),
    };
    let entry = MapEntry::new(name.to_owned(), label, &it.samples, it.value.as_deref());
    MapEntry {
        is_new: it.is_new,
        ..entry
    }
    .offering(it.choices.iter().map(String::as_str), describe)
}

fn term(index: usize, it: &DraftTerm) -> MapEntry {
    let label = msg!(ui_import_term, kind = it.kind.name().to_ascii_uppercase());
    let describe = |value: &str| match value.parse::<u8>() {
        Ok(_) => msg!(ui_import_month, month = value.to_owned()),
        Err(_) => msg!(ui_import_term_meaning, meaning = value.to_ascii_uppercase()),
    };
    let entry = MapEntry::new(
        format!("term{index}"),
        label,
        std::slice::from_ref(&it.sample),
        it.meaning,
    );
    MapEntry {
        is_new: it.is_new,
        ..entry
    }
    .offering(it.kind.choices().iter().copied(), describe)
}

fn column_unit(index: usize, column: &DraftColumn) -> MapEntry {
    let chosen = column.unit.as_deref().unwrap_or(COMMON_UNIT);
    let label = msg!(ui_import_unit_of, title = shown(&column.title));
    let entry = MapEntry::new(format!("unit{index}"), label, &column.samples, Some(chosen));
    MapEntry {
        is_new: column.is_new,
        ..entry
    }
    .offering(Setting::AmountUnit.choices().iter().copied(), unit)
}

fn unit(value: &str) -> Message {
    match value.parse::<u64>() {
        Ok(1) => msg!(ui_import_setting_value, value = "AS_WRITTEN"),
        Ok(factor) => msg!(ui_import_unit, factor = words::number(factor)),
        Err(_) if value == "0.01" => msg!(ui_import_setting_value, value = "CENTS"),
        Err(_) => msg!(ui_import_setting_value, value = value.to_ascii_uppercase()),
    }
}

#[cfg(test)]
mod tests {
    use interlock_client::Language;
    use interlock_import::{Map, NodeContext, Source};
    use interlock_record::Country;
    use interlock_tables::Zone;

    use super::*;

    #[test]
    fn every_field_and_each_of_its_codes_has_a_chinese_name() {
        let node = NodeContext {
            country: Country::CHINA,
            zone: Zone::UTC,
            has_counter: true,
        };
        let source = Source::bytes("t", "id_number,x\n999999199001010016,q\n".into(), node);
        for kind in [Kind::Loans, Kind::Activity, Kind::Customers] {
            for name in kind.column_names() {
                let map = Map::parse("map", &format!("[columns]\nx = '{name}'")).expect("a map");
                let draft = Draft::read(&source, kind, &map).expect("a table");
                let entries = groups(&draft, kind).into_iter().flat_map(|it| it.entries);
                for (value, label) in entries.flat_map(|it| it.options) {
                    assert!(!label.text(Language::Chinese).is_ascii(), "{name}: {value}");
                }
            }
        }
    }
}
