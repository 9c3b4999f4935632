//! An entry of a draft: all that a terminal, a page or a map's comment needs to show one question.

use std::fmt;

use interlock_i18n::{Message, msg};

use crate::Setting;

/// Something about a file that a person can decide. Identifiers in its texts are masked.
#[derive(Debug, Clone)]
pub struct Entry {
    /// What [`Draft::choose`](super::Draft::choose) takes with an answer.
    pub id: EntryId,
    /// Where it is shown.
    pub section: Section,
    /// Its name in a table.
    pub label: Message,
    /// How it is asked.
    pub question: Message,
    /// Why it is asked, or how to decide.
    pub hint: Option<Message>,
    /// What the file has: the first values of a column, or the number of rows with a code.
    pub samples: Vec<String>,
    /// The form of an answer.
    pub control: Control,
    /// The possible answers.
    pub choices: Vec<Choice>,
    /// The values of the current answer. While the entry is open, they are at most a start.
    pub chosen: Vec<String>,
    /// A column's field or a code's meaning as a map has it; otherwise empty.
    pub in_map: String,
    /// What exactly a column holds, if its field leaves that open.
    pub qualifiers: Option<Box<Entry>>,
    /// When it is asked, if it is open.
    pub round: Round,
    /// Whether the map cannot be confirmed without an answer.
    pub is_open: bool,
    /// Whether the confirmed map lacks it.
    pub is_new: bool,
    /// Whether it is a column that the form of a loan list has already shown.
    pub is_on_form: bool,
}

/// What an entry is about. Columns, codes and terms are named by their positions, so that no text of
/// the file has to pass through a browser unmasked. It is displayed as the name of a form field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EntryId {
    /// The columns of a field on the form of a loan list.
    Field(&'static str),
    /// The column of a field that no title has, or that several have.
    Missing(&'static str),
    /// The field of a column.
    Column(usize),
    /// The qualifiers of a column.
    Qualifiers(usize),
    /// The meaning of a value: the position of its column, and then its own.
    Code(usize, usize),
    /// The value of a setting.
    Setting(Setting),
    /// The unit of a column's amounts.
    Unit(usize),
    /// The meaning of a month, a caption or a symbol.
    Term(usize),
    /// The sheets to read.
    Sheets,
    /// The zone of times without an offset.
    TimeZone,
    /// Whether hidden rows are read.
    HiddenRows,
}

/// A group of entries, in the order in which a page shows them.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Section {
    /// The sheets of a workbook.
    Sheets,
    /// The form of a loan list.
    Fields,
    /// The columns that are read, or in doubt.
    Columns,
    /// The columns that are not read.
    Unread,
    /// The fields that still need a column.
    Missing,
    /// The codes of the column with this position and title.
    Codes(usize, String),
    /// Settings and units.
    Formats,
    /// Months, captions and symbols.
    Terms,
    /// The time zone, and hidden rows.
    Options,
}

/// The form of an answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Control {
    /// One of the choices.
    One,
    /// One of the choices, which may be followed by a number of days.
    OneWithDays,
    /// One of the choices, or another factor.
    OneOrFactor,
    /// One of the choices, or none.
    Optional,
    /// Any number of the choices.
    Several,
    /// One of two choices: off or on.
    Toggle,
    /// Any text. The entry's hint describes it.
    Text,
}

/// The order of questions. An answer can change those of later rounds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Round {
    /// Without an answer, the table does not open.
    Table,
    /// What the columns are.
    Columns,
    /// Which columns have the remaining fields.
    Fields,
    /// What captions, months and symbols mean.
    Terms,
    /// Codes and settings.
    Values,
}

/// One possible answer.
#[derive(Debug, Clone)]
pub struct Choice {
    /// What [`Draft::choose`](super::Draft::choose) takes.
    pub value: String,
    /// What it means.
    pub label: Message,
    /// The first values of the column that it stands for, if any.
    pub samples: Vec<String>,
    /// Whether it belongs in a short list of the choices.
    pub is_likely: bool,
    /// Whether the answer is complete only with a number of days.
    pub takes_days: bool,
}

impl Entry {
    /// A settled entry without choices.
    pub(super) const fn new(
        id: EntryId,
        section: Section,
        label: Message,
        question: Message,
    ) -> Self {
        Self {
            id,
            section,
            label,
            question,
            hint: None,
            samples: Vec::new(),
            control: Control::One,
            choices: Vec::new(),
            chosen: Vec::new(),
            in_map: String::new(),
            qualifiers: None,
            round: Round::Values,
            is_open: false,
            is_new: false,
            is_on_form: false,
        }
    }

    /// The question with its hint. It has no samples, so a map may keep it.
    pub fn text(&self) -> Message {
        match &self.hint {
            Some(hint) => msg!(ui_sentences, first = self.question, next = *hint),
            None => self.question.clone(),
        }
    }

    /// Whether a choice is part of the current answer.
    pub fn has_chosen(&self, choice: &Choice) -> bool {
        self.chosen.contains(&choice.value)
    }

    /// The choices of the current answer.
    pub fn chosen_choices(&self) -> impl Iterator<Item = &Choice> {
        self.choices.iter().filter(|it| self.has_chosen(it))
    }
}

impl EntryId {
    /// Whether another answer to that entry makes this one meaningless.
    pub fn depends_on(self, other: Self) -> bool {
        match self {
            Self::Sheets | Self::TimeZone | Self::HiddenRows => false,
            // Other sheets may have other titles.
            _ if other == Self::Sheets => true,
            Self::Qualifiers(column) | Self::Code(column, _) | Self::Unit(column) => {
                other == Self::Column(column)
            }
            _ => false,
        }
    }
}

impl fmt::Display for EntryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Field(name) => write!(f, "field-{name}"),
            Self::Missing(name) => write!(f, "missing-{name}"),
            Self::Column(column) => write!(f, "column{column}"),
            Self::Qualifiers(column) => write!(f, "qualifiers{column}"),
            Self::Code(column, code) => write!(f, "code{column}-{code}"),
            Self::Setting(setting) => f.write_str(setting.name()),
            Self::Unit(column) => write!(f, "unit{column}"),
            Self::Term(term) => write!(f, "term{term}"),
            Self::Sheets => f.write_str("sheets"),
            Self::TimeZone => f.write_str("zone"),
            Self::HiddenRows => f.write_str("hidden_rows"),
        }
    }
}

impl Choice {
    pub(super) fn new(value: &str, label: Message) -> Self {
        Self {
            value: value.to_owned(),
            label,
            samples: Vec::new(),
            is_likely: true,
            takes_days: false,
        }
    }

    /// Its label, followed by any samples.
    pub fn text(&self) -> Message {
        if self.samples.is_empty() {
            return self.label.clone();
        }
        // A comma may be part of a value.
        let samples = self.samples.join(" | ");
        msg!(ui_import_with_samples, label = self.label, samples)
    }
}
