//! The catalogue's words for fields, codes and settings, and how text from a file is shown.

use interlock_i18n::{Message, msg};
use interlock_record::{Country, Measure};
use interlock_tables::{Concern, identifier_column, mask_identifiers};

use super::entries::COMMON_UNIT;
use super::{ColumnDoubt, Draft, DraftColumn, DraftSetting};
use crate::map::{BLANK, IGNORE, NOT_COMPLETE};
use crate::{Setting, Status};

/// The most characters of a title or a code that are shown. Long titles often differ only at the end.
const MAX_TITLE_CHARS: usize = 80;
/// The most characters of a sample that are shown.
const MAX_SAMPLE_CHARS: usize = 40;

/// The name for staff of the field with this name in a map.
pub fn field_label(name: &str) -> Message {
    if name == IGNORE {
        return msg!(ui_import_not_read);
    }
    msg!(ui_import_field, field = name.to_ascii_uppercase())
}

/// A title, a code or a sheet's name as it may be shown: with identifiers masked, and not too long.
pub fn shown(text: &str) -> String {
    shortened(&mask_identifiers(text), MAX_TITLE_CHARS)
}

/// Values whose identifiers are masked already, as they are shown.
pub(super) fn samples(values: &[String]) -> Vec<String> {
    let shorten = |it: &String| shortened(it, MAX_SAMPLE_CHARS);
    values.iter().map(shorten).collect()
}

fn shortened(text: &str, max_chars: usize) -> String {
    match text.char_indices().nth(max_chars) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

impl Draft {
    /// The file's format, its encoding and its number of rows, as far as they are known.
    pub fn description(&self) -> Option<Message> {
        let mut parts = Vec::new();
        let format = self.layout.as_ref().map(|it| it.format.to_string());
        parts.extend(format.map(Message::verbatim));
        parts.extend(self.encoding.map(|it| Message::verbatim(it.to_uppercase())));
        if self.layout.is_some() {
            parts.push(msg!(ui_import_rows, count = self.data_rows));
        }
        Message::list(parts, Message::verbatim(" · "))
    }

    /// The field and the quoted title of each column that is read.
    pub fn read_columns(&self) -> Vec<(Message, Message)> {
        let describe = |column: &DraftColumn| {
            let title = Message::verbatim(format!("“{}”", shown(&column.title)));
            Some((field_label(column.read_as?), title))
        };
        self.columns.iter().filter_map(describe).collect()
    }

    /// A sentence about each column of the given map that the file lacks.
    pub fn lost_columns(&self) -> Vec<Message> {
        let describe = |(title, name): &(String, &str)| {
            let field = (*name != IGNORE).then(|| field_label(name));
            msg!(ui_import_gone, title = shown(title), field)
        };
        self.gone.iter().map(describe).collect()
    }
}

/// The label and the hint of a field on the form.
pub(super) fn form_field(name: &str, country: Country) -> (Message, Message) {
    match country.number_name() {
        Some(number) if name == "id_number" => (
            msg!(ui_import_form_number, number),
            msg!(ui_import_form_agreed),
        ),
        _ => (
            field_label(name),
            msg!(ui_import_form_hint, field = name.to_ascii_uppercase()),
        ),
    }
}

pub(super) fn doubt(doubt: &ColumnDoubt) -> Message {
    let doubt = match doubt {
        ColumnDoubt::LooksLike(concern) => {
            let field = field_label(match *concern {
                Concern::Status => "status",
                Concern::RepaymentDate => "closed_at",
                Concern::Identifier(id_type) => identifier_column(id_type).name,
            });
            return msg!(ui_import_concern, field);
        }
        ColumnDoubt::Owner(other) => return msg!(ui_import_owner, other = shown(other)),
        ColumnDoubt::New => "NEW",
        ColumnDoubt::Misspelt => "MISSPELT",
        ColumnDoubt::Key => "KEY",
        ColumnDoubt::Contradicts => "CONTRADICTS",
        ColumnDoubt::UnclearCheck => "UNCLEAR_CHECK",
        ColumnDoubt::Qualifies => "QUALIFIES",
    };
    msg!(ui_import_doubt, doubt)
}

pub(super) fn code(value: &str) -> Message {
    if value == BLANK {
        return msg!(ui_import_code_blank);
    }
    Message::verbatim(shown(value))
}

pub(super) fn code_meaning(code: &str) -> Message {
    if Status::NAMES.contains(&code) {
        msg!(ui_import_status, status = code)
    } else if let Ok(measure) = code.parse::<Measure>() {
        msg!(ui_measure, measure)
    } else {
        msg!(ui_import_code, code)
    }
}

pub(super) fn setting_value(found: &DraftSetting, value: &str) -> Message {
    let number = value.parse::<usize>().ok();
    let caption = number.and_then(|it| found.samples.get(it.checked_sub(1)?));
    match (found.setting, value, caption) {
        (Setting::AmountUnit, ..) => unit(value),
        (Setting::CaptionDate, _, Some(date)) => {
            Message::verbatim(shortened(date, MAX_TITLE_CHARS))
        }
        (Setting::CompleteList, name, _) => {
            msg!(
                ui_import_complete_list,
                name = (name != NOT_COMPLETE).then_some(name)
            )
        }
        (Setting::AppliedMeasure, ..) => code_meaning(value),
        (_, ".", _) => msg!(ui_import_setting_value, value = "POINT"),
        (_, ",", _) => msg!(ui_import_setting_value, value = "COMMA"),
        _ => msg!(ui_import_setting_value, value = value.to_ascii_uppercase()),
    }
}

pub(super) fn unit(value: &str) -> Message {
    let value = match value {
        "1" => "AS_WRITTEN",
        "1000" => "THOUSANDS",
        "10000" => "TEN_THOUSANDS",
        "100000" => "LAKHS",
        "1000000" => "MILLIONS",
        "10000000" => "CRORES",
        "0.01" => "CENTS",
        "unknown" => "UNKNOWN",
        COMMON_UNIT => "COMMON",
        factor => return msg!(ui_import_unit, factor),
    };
    msg!(ui_import_setting_value, value)
}

pub(super) fn term_meaning(value: &str) -> Message {
    if value.parse::<u8>().is_ok() {
        return msg!(ui_import_month, month = value);
    }
    msg!(ui_import_term_meaning, meaning = value.to_ascii_uppercase())
}
