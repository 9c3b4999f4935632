//! Drafts a map from a file, for a person to complete and confirm.
//!
//! `entries` lists all that a person can decide, and `answer` takes the answers. The terminal, the
//! console and the comments in a map (`to_do`) only display that list.

mod answer;
mod confirm;
mod doubts;
mod editing;
mod entries;
mod entry;
mod form;
mod profile;
mod settings;
mod survey;
mod to_do;
mod wording;

use std::collections::BTreeSet;

use interlock_tables::{Concern, Layout, OpenError, Zone};

pub use self::entry::{Choice, Control, Entry, EntryId, Round, Section};
use self::form::Form;
use self::profile::ValueType;
use self::settings::DraftSetting;
pub use self::wording::{field_label, shown};
use crate::map::{Codes, Field, Qualifiers};
use crate::{CodeMeaning, Error, Kind, Map, NodeContext, Source, Status, TermKind};

/// How a file is read with a map, and what that leaves open.
#[derive(Debug, Clone)]
pub struct Draft {
    /// The given map with the answers so far, and without the titles that the file lacks.
    pub map: Map,
    /// The names of a workbook's non-empty sheets, and whether each is read.
    pub(crate) sheets: Vec<(String, bool)>,
    /// The first captions and notes around the table, with identifiers masked.
    pub captions: Vec<String>,
    /// The columns of the sheets that are read.
    pub(crate) columns: Vec<DraftColumn>,
    /// The form of a loan list, until a person accepts it.
    pub(crate) form: Option<Form>,
    /// The settings that matter for this file.
    pub(crate) settings: Vec<DraftSetting>,
    /// Its months, captions and symbols.
    pub(crate) terms: Vec<DraftTerm>,
    /// The titles of the given map that the file lacks, each with its field or `ignore`.
    pub(crate) gone: Vec<(String, &'static str)>,
    /// Whether the file has only our own titles and codes.
    pub(crate) needs_no_map: bool,
    /// The format, if the table could be opened.
    pub(crate) layout: Option<Layout>,
    /// The encoding of a text file, even if the table could not be opened.
    encoding: Option<&'static str>,
    /// Why the table could not be opened: the map has to be corrected.
    pub problem: Option<OpenError>,
    /// Columns without which no row is usable. Each entry lists alternatives.
    pub(crate) missing: Vec<&'static [&'static str]>,
    /// The number of data rows.
    pub(crate) data_rows: u64,
    /// The number of hidden rows that are skipped.
    pub(crate) hidden_rows: u64,
    /// A generous estimate of the memory that a plan needs, in bytes.
    pub plan_bytes: u64,
    kind: Kind,
    node: NodeContext,
    /// Whether some loans are, or may be, current or repaid.
    may_end_flags: bool,
    /// Whether a repaid loan still has an overdue amount.
    has_repaid_arrears: bool,
    /// The fields that the import needs, beyond those that every list has.
    required: BTreeSet<&'static str>,
    /// The fields that the form has already asked for.
    asked: BTreeSet<&'static str>,
    /// The map before any answer.
    given: Map,
    /// The map's captions that the file lacks.
    lost_captions: Vec<String>,
    amount_digits: Option<u8>,
}

/// One column of a file.
#[derive(Debug, Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts")]
pub(crate) struct DraftColumn {
    /// Its name in a [`Map`].
    pub title: String,
    /// Its first values, with identifiers masked.
    pub samples: Vec<String>,
    /// The field that it is read as. While it is in doubt, this is only a suggestion.
    pub read_as: Option<&'static str>,
    /// Why a person has to say what it is.
    pub doubt: Option<ColumnDoubt>,
    /// The most likely answers, if it is in doubt.
    pub likely: Vec<&'static str>,
    /// Its own unit of amounts, such as `10000` or `unknown`.
    pub unit: Option<String>,
    /// Whether the confirmed map lacks it.
    pub is_new: bool,
    /// Its codes, in the order of their first rows.
    pub codes: Vec<DraftCode>,
    /// What a code can mean.
    pub code_choices: Vec<&'static str>,
    /// The title of its entry in the map.
    key: Option<String>,
    /// Its name in a confirmed map, if its title is repeated.
    anchored: Option<String>,
    qualifiers: Qualifiers,
    /// The map's codes, including those that this file does not have.
    stated: Codes,
    /// What it seems to hold, if an import cannot simply leave it unread.
    concern: Option<Concern>,
    /// The check that it serves while it is not read.
    proposal: Option<Field>,
    /// Whether its values look like amounts.
    has_sums: bool,
    /// Whether some row has no value.
    has_gaps: bool,
    value_type: ValueType,
    /// Whether its values may give some loans another state.
    is_telling: bool,
}

/// One value of a coded column.
#[derive(Debug, Clone)]
pub(crate) struct DraftCode {
    /// The value.
    pub value: String,
    /// How many rows have it.
    pub rows: u64,
    /// What it means. While it is open, this is only a suggestion.
    pub meaning: Option<CodeMeaning>,
    /// Whether a person has to say what it means.
    pub is_open: bool,
    /// Whether the confirmed map lacks it.
    pub is_new: bool,
    /// Whether it is a status in a list without days overdue, so that `OVERDUE` needs a number of days.
    pub takes_days: bool,
}

/// A month, a caption or a symbol.
#[derive(Debug, Clone)]
pub(crate) struct DraftTerm {
    /// Which of them it is.
    pub kind: TermKind,
    /// Its key in a [`Map`].
    pub text: String,
    /// How the file has it, with identifiers masked.
    pub sample: String,
    /// One of its kind's choices; `None` if a person has to choose.
    pub meaning: Option<&'static str>,
    /// Whether the confirmed map lacks it.
    pub is_new: bool,
}

/// Why a column is an open question.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ColumnDoubt {
    /// The confirmed map lacks it.
    New,
    /// Its title is almost one of ours.
    Misspelt,
    /// It is not read, but seems to hold this.
    LooksLike(Concern),
    /// The column or heading with this title suggests that its identifiers are not the borrower's.
    Owner(String),
    /// It is not clear whether this column or another tells the loans apart.
    Key,
    /// As it is read, it refuses rows of current or repaid loans.
    Contradicts,
    /// It is recognised as a check, but its values may be names or notes.
    UnclearCheck,
    /// Its values may say what a number in another column is.
    Qualifies,
}

impl Draft {
    /// Reads the whole file. This blocks the thread.
    ///
    /// # Errors
    /// [`Error::File`] if no map can make it readable.
    pub fn read(source: &Source, kind: Kind, map: &Map) -> Result<Self, Error> {
        let mut draft = Self::survey(source, kind, &source.localised(map), &[].into())?;
        let gone = std::mem::take(&mut draft.gone);
        for (title, _) in &gone {
            draft.map.remove(title);
        }
        if !gone.is_empty() && draft.problem.is_some() {
            draft = Self::survey(source, kind, &draft.map, &[].into())?;
        }

        // A confirmed map checks only what it names, so the checks of unread columns become fields.
        let proposed = draft
            .columns
            .iter()
            .filter_map(|it| Some((it.title.clone(), it.proposal?)));
        if proposed.clone().next().is_some() {
            draft = Self {
                needs_no_map: false,
                ..Self::survey(source, kind, &draft.map, &proposed.collect())?
            };
        }

        draft.gone = gone;
        draft.given = map.clone();
        draft.suggest_for_new_columns();
        if draft.lacks_states() {
            draft.missing.push(&["days_overdue", "status"]);
        }
        if draft.lacks_dates() {
            draft.missing.push(&["observed_at", "application_date"]);
        }

        let is_self_explanatory = draft.needs_no_map && draft.missing.is_empty();
        if !map.is_confirmed() && !is_self_explanatory {
            draft.guess_form();
            draft.ask_for_needed_fields();
        }
        Ok(draft)
    }

    /// Whether nothing gives the loans a state but a column of repayment dates that is empty.
    fn lacks_states(&self) -> bool {
        let is_empty =
            |it: &DraftColumn| it.read_as == Some(Field::ClosedAt.name()) && it.samples.is_empty();
        self.kind == Kind::Loans
            && self.missing.is_empty()
            && self.columns.iter().any(is_empty)
            && !self
                .kind
                .missing(|it| it != Field::ClosedAt.name() && self.reads(it))
                .is_empty()
    }

    /// Whether it is a book of running loans or applications without their dates. Only repayments need none.
    fn lacks_dates(&self) -> bool {
        let running = [Status::Running, Status::Current, Status::Overdue];
        let may_run =
            !self.reads(Field::Status.name()) || running.into_iter().any(|it| self.has_status(it));
        let has_date = [
            Field::ObservedAt,
            Field::AppliedAt,
            Field::ClosedAt,
            Field::Settled,
        ]
        .iter()
        .any(|it| self.reads(it.name()));
        self.kind == Kind::Activity
            && !self.map.is_confirmed()
            && !self.needs_no_map
            && self.problem.is_none()
            && may_run
            && !has_date
    }

    /// Whether some code of a status column means this status.
    fn has_status(&self, status: Status) -> bool {
        let columns = self
            .columns
            .iter()
            .filter(|it| it.read_as == Some(Field::Status.name()));
        let mut meanings = columns.flat_map(|it| &it.codes).filter_map(|it| it.meaning);
        meanings.any(|it| it.code == status.name())
    }

    /// Reads the file again with the answers so far, which may raise new questions.
    ///
    /// # Errors
    /// As [`Self::read`].
    pub fn refresh(&mut self, source: &Source) -> Result<(), Error> {
        let next = Self::read(source, self.kind, &self.map)?;
        let before = std::mem::replace(self, next);
        if self.titles() == before.titles() {
            self.form = before.form;
            self.asked = before.asked;
        }
        if self.has_fields() && self.form.is_none() {
            self.drop_doubts_about_unread_columns();
        }

        for column in &mut self.columns {
            let Some(old) = before.columns.iter().find(|it| it.title == column.title) else {
                continue;
            };
            column.is_new |= old.is_new;
            for code in &mut column.codes {
                code.is_new |= old
                    .codes
                    .iter()
                    .any(|it| it.is_new && it.value == code.value);
            }
        }
        for new in &mut self.settings {
            new.is_new |= before
                .settings
                .iter()
                .any(|it| it.is_new && it.setting == new.setting);
        }
        for new in &mut self.terms {
            new.is_new |= before
                .terms
                .iter()
                .any(|it| it.is_new && it.text == new.text);
        }

        self.gone.extend(before.gone);
        self.given = before.given;
        self.required = before.required;
        self.suggest_for_new_columns();
        self.ask_for_needed_fields();
        Ok(())
    }

    /// Whether any column is read as the field with this name.
    pub fn reads(&self, name: &str) -> bool {
        let is_suggestion = |it: &DraftColumn| {
            use ColumnDoubt::{New, Qualifies, UnclearCheck};
            matches!(it.doubt, Some(New | UnclearCheck | Qualifies))
        };
        self.columns
            .iter()
            .any(|it| it.read_as == Some(name) && !is_suggestion(it))
    }

    /// The zone of the file's times without an offset.
    pub fn zone(&self) -> &Zone {
        self.map.zone()
    }

    /// Whether a person has nothing to confirm.
    pub fn is_settled(&self) -> bool {
        let fits = self.map.is_confirmed() && !self.has_changes();
        self.is_complete() && (fits || self.needs_no_map)
    }

    /// Whether nothing about the file itself is left open.
    pub(crate) fn is_complete(&self) -> bool {
        self.problem.is_none() && self.form.is_none() && self.questions().is_empty()
    }

    /// Whether the file differs from those for which the map was confirmed.
    pub fn has_changes(&self) -> bool {
        self.map.is_confirmed()
            && (!self.gone.is_empty() || self.map_entries().iter().any(|it| it.is_new))
    }
}
