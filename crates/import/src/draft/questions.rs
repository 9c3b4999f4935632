//! Everything that a person has to say about a file, found in one go.

use interlock_tables::{OpenObstacle, Remedy, is_placeholder, mask_identifiers};

use super::form::{DAYS, LIST_DAY, OVERDUE_SINCE};
use super::profile::ValueType;
use super::wording::{describe_field, described, quoted, reason, setting_choice, setting_question};
use super::{Answer, ColumnDoubt, Draft, DraftCode, DraftColumn, DraftSetting, DraftTerm};
use crate::field::Field;
use crate::map::IGNORE;
use crate::{CodeMeaning, Error, Map, Setting, Source, TermKind};

/// How often a file is inspected, each time with provisional answers to the questions so far.
const MAX_ROUNDS: usize = 8;

/// Something that only the file's owner knows.
#[derive(Debug, Clone)]
pub struct Question {
    /// The question, with sample values in which identifiers are masked.
    pub text: String,
    /// The same without sample values, if it has any. A map is kept and shared, so it gets this text.
    pub(crate) without_samples: Option<String>,
    /// The possible answers, each with its description.
    pub choices: Vec<(String, Answer)>,
    /// Whether the answer `OVERDUE` needs a number of days in its [`CodeMeaning`].
    pub takes_days: bool,
    /// How to answer in a map.
    pub entry: Entry,
}

/// An entry of a map that a person has to complete.
#[derive(Debug, Clone)]
pub struct Entry {
    /// The map's table, such as `columns`; empty for the top level.
    pub table: String,
    /// The same as its keys.
    pub(crate) path: Vec<String>,
    /// The entry, with a gap or a placeholder.
    pub line: String,
    /// How to complete it.
    pub hint: String,
}

impl Draft {
    /// All that keeps the draft from being confirmed. An answer can change the questions after it.
    pub fn questions(&self) -> Vec<Question> {
        if let Some(question) = obstacle(self) {
            return vec![question];
        }

        let (late, early): (Vec<_>, Vec<_>) = (self.columns.iter().filter(|it| it.doubt.is_some()))
            .partition(|it| it.concern.is_none() && !it.is_new);
        let mut list: Vec<_> = early.into_iter().map(about_column).collect();
        list.extend(
            self.missing
                .iter()
                .map(|names| about_missing(names[0], self)),
        );
        let codes = self
            .codes()
            .filter(|(column, code)| code.is_open && column.doubt.is_none());
        list.extend(codes.map(|(column, code)| about_code(column, code, self)));
        list.extend(late.into_iter().map(about_column));

        list.extend(
            self.terms
                .iter()
                .filter(|it| it.meaning.is_none())
                .map(about_term),
        );
        list.extend(
            self.settings
                .iter()
                .filter(|it| it.value.is_none())
                .map(|it| about_setting(it, &self.map)),
        );
        list
    }

    /// For a map file: the questions of a table that does not open, and those about its columns that
    /// follow once it does. This reads the file as often as is needed.
    pub(super) fn questions_behind_obstacles(
        &self,
        source: &Source,
    ) -> Result<Vec<Question>, Error> {
        let survey = |map: &Map| Self::survey(source, self.kind, map, &[].into());
        let mut provisional = self.map.clone();
        let mut list = Vec::new();
        let mut draft = survey(&provisional)?;
        for _ in 0..MAX_ROUNDS {
            let Some(question) = obstacle(&draft) else {
                break;
            };
            // Assuming the likely answer lets this run find the questions that follow.
            provisional.answer(&question.choices[0].1);
            list.push(question);
            draft = survey(&provisional)?;
        }

        let undecided = draft.columns.iter().filter(|it| it.concern.is_some());
        list.extend(undecided.map(about_column));
        list.extend(
            draft
                .missing
                .iter()
                .map(|names| about_missing(names[0], &draft)),
        );
        Ok(list)
    }

    /// For a map file, which has no form: the form's questions about the days overdue, the day of
    /// the list and the required fields, each with the columns that could answer it.
    pub(super) fn suggestions(&self) -> Vec<Question> {
        let suggest = |&name: &&'static str| {
            let (field, columns) = self.candidates(name);
            let titles: Vec<_> = columns
                .iter()
                .map(|it| quoted(&mask_identifiers(it.name())))
                .collect();

            let mut question = about_missing(field, self);
            question.entry.hint = format!(
                "replace TITLE with {}; if no column has it, assign each of these or \"ignore\" it",
                titles.join(" or ")
            );
            (!titles.is_empty()).then_some(question)
        };
        let open = self.form.iter().flat_map(|it| &it.open_fields);
        open.filter_map(suggest).collect()
    }

    /// The columns without an answer that could have a field of the form, and their field in a map.
    fn candidates(&self, name: &'static str) -> (&'static str, Vec<&DraftColumn>) {
        let matching = |fits: fn(&DraftColumn) -> bool| -> Vec<_> {
            let unanswered = self.columns.iter().filter(|it| it.key.is_none());
            unanswered.filter(|it| fits(it)).collect()
        };

        let columns = match name {
            DAYS if self.reads(OVERDUE_SINCE) => Vec::new(),
            DAYS if matching(has_counts).is_empty() => {
                let has_due_dates = |it: &DraftColumn| {
                    has_free_dates(it) || it.read_as == Some(Field::UnpaidSince.name())
                };
                return (OVERDUE_SINCE, matching(has_due_dates));
            }
            DAYS => matching(has_counts),
            LIST_DAY => matching(DraftColumn::may_date_list),
            _ if !self.required.contains(name) => Vec::new(),
            "granted_at" => matching(has_free_dates),
            _ => matching(|it| is_free(it) && !has_free_dates(it)),
        };
        (name, columns)
    }

    fn codes(&self) -> impl Iterator<Item = (&DraftColumn, &DraftCode)> {
        self.columns
            .iter()
            .flat_map(|column| column.codes.iter().map(move |code| (column, code)))
    }
}

impl Entry {
    fn new(path: &[&str], line: String, hint: String) -> Self {
        let table = if let [name, title] = path {
            format!("{name}.{}", quoted(title))
        } else {
            path.concat()
        };
        Self {
            table,
            line,
            hint,
            path: path.iter().map(ToString::to_string).collect(),
        }
    }
}

/// A question without whose answer the table cannot be opened. Its first choice is a likely one.
fn obstacle(draft: &Draft) -> Option<Question> {
    let problem = draft.problem.as_ref()?;
    if problem.remedy == Some(Remedy::ChooseSheet) || draft.columns.is_empty() {
        return about_sheets(match &problem.obstacle {
            Some(OpenObstacle::RivalSheets(names)) => names.clone(),
            _ => draft.sheets.iter().map(|(name, _)| name.clone()).collect(),
        });
    }

    if let Some(column) = draft
        .columns
        .iter()
        .find(|column| column.doubt == Some(ColumnDoubt::Misspelt))
    {
        return Some(about_column(column));
    }

    let Some(OpenObstacle::RivalTitles(name)) = problem.obstacle else {
        return None;
    };
    let rivals: Vec<_> = draft
        .columns
        .iter()
        .filter(|it| it.read_as == Some(name))
        .collect();

    let choice = |chosen: &&DraftColumn| {
        let entry = |it: &&DraftColumn| {
            (
                it.title.clone(),
                if it.title == chosen.title {
                    name
                } else {
                    IGNORE
                },
            )
        };
        (
            described(chosen),
            Answer::Columns(rivals.iter().map(entry).collect()),
        )
    };

    let titles: Vec<_> = rivals.iter().map(|it| quoted(it.name())).collect();
    (rivals.len() > 1).then(|| Question {
        text: format!(
            "Which of {} has {}?",
            titles.join(" and "),
            describe_field(name)
        ),
        without_samples: None,
        choices: rivals.iter().map(choice).collect(),
        takes_days: false,
        entry: title_entry(name),
    })
}

fn about_sheets(names: Vec<String>) -> Option<Question> {
    let listed = names
        .iter()
        .map(|it| quoted(it))
        .collect::<Vec<_>>()
        .join(", ");
    let each = names
        .iter()
        .map(|it| (quoted(it), Answer::Sheets(vec![it.clone()])));
    let mut choices: Vec<_> = each.collect();
    if names.len() > 1 {
        choices.push(("all of them".to_owned(), Answer::Sheets(names)));
    }
    (!choices.is_empty()).then(|| Question {
        text: format!("Which of the sheets {listed} has the list?"),
        without_samples: None,
        choices,
        takes_days: false,
        entry: Entry::new(
            &[],
            "sheets = [\"NAME\"]".to_owned(),
            "replace NAME with one or more sheets".to_owned(),
        ),
    })
}

fn about_column(column: &DraftColumn) -> Question {
    let choice = |name: &&'static str| {
        (
            describe_field(name).to_owned(),
            Answer::Columns(vec![(column.title.clone(), *name)]),
        )
    };
    let listed: Vec<_> = column
        .likely
        .iter()
        .map(|it| quoted(&column.entry_for(it)))
        .collect();
    let title = quoted(column.name());
    let reason = reason(column);
    Question {
        text: format!("What is column {}? {reason}", described(column)),
        without_samples: Some(format!("What is column {title}? {reason}")),
        choices: column.likely.iter().map(choice).collect(),
        takes_days: false,
        entry: Entry::new(
            &["columns"],
            format!("{title} = \"\""),
            format!("fill in {}", listed.join(" or ")),
        ),
    }
}

/// For a map file only: on a screen, confirming the draft removes the title.
pub(super) fn about_gone(title: &str) -> Question {
    Question {
        text: format!("The file no longer has column {}.", quoted(title)),
        without_samples: None,
        choices: Vec::new(),
        takes_days: false,
        entry: Entry::new(
            &["columns"],
            String::new(),
            "remove or rename its entries".to_owned(),
        ),
    }
}

/// For a map file only: one question about all of these columns.
pub(super) fn about_unchecked(columns: &[&DraftColumn]) -> Option<Question> {
    let lines: Vec<_> = columns
        .iter()
        .map(|it| format!("{} = \"\"", quoted(it.name())))
        .collect();
    let hint = "fill in \"ignore\", or a field such as \"status\", \"days_overdue\", \"balance\", \"written_off\" or \"overdue_amount\" (\"overdue_amount, part\" for columns that add up to it)";
    (!lines.is_empty()).then(|| Question {
        text: "Does any of these columns have a field that was not found?".to_owned(),
        without_samples: None,
        choices: Vec::new(),
        takes_days: false,
        entry: Entry::new(&["columns"], lines.join("\n# "), hint.to_owned()),
    })
}

fn about_setting(
    DraftSetting {
        setting,
        choices,
        samples,
        ..
    }: &DraftSetting,
    map: &Map,
) -> Question {
    let choice = |(index, value): (usize, &String)| {
        let label = match samples.get(index) {
            Some(caption) if *setting == Setting::CaptionDate => {
                format!("date {value}, in {}", quoted(caption))
            }
            _ => setting_choice(value).to_owned(),
        };
        (label, Answer::Setting(*setting, value.clone()))
    };

    let text = setting_question(*setting);
    let listed = choices.iter().map(|it| quoted(it)).collect::<Vec<_>>();
    Question {
        text: if samples.is_empty() {
            text.to_owned()
        } else {
            format!("{text} The file has: {}", samples.join("; "))
        },
        without_samples: Some(text.to_owned()),
        choices: choices.iter().enumerate().map(choice).collect(),
        takes_days: false,
        entry: match (setting.name(), map.setting(*setting), listed.join(" or ")) {
            (name, None, listed) => {
                Entry::new(&[], format!("{name} = \"\""), format!("fill in {listed}"))
            }
            (name, Some(_), _) if *setting == Setting::AmountUnit => Entry::new(
                &[],
                String::new(),
                format!("check {name}, and remove the captions that the file no longer has"),
            ),
            (name, Some(_), listed) => {
                Entry::new(&[], String::new(), format!("change {name} to {listed}"))
            }
        },
    }
}

fn about_term(
    DraftTerm {
        kind, text, sample, ..
    }: &DraftTerm,
) -> Question {
    let choice = |meaning: &&'static str| {
        (
            kind.describe(meaning).to_owned(),
            Answer::Term {
                kind: *kind,
                text: text.clone(),
                meaning,
            },
        )
    };
    let question = kind.question(&quoted(text));
    let mut hint = format!("fill in one of {}", kind.choices().join(", "));
    if *kind == TermKind::Caption {
        hint += "; remove any caption that it replaces, and check amount_unit and caption_date";
    }
    Question {
        text: format!("{question} The file has: {sample}"),
        without_samples: Some(question),
        choices: kind.choices().iter().map(choice).collect(),
        takes_days: false,
        entry: Entry::new(&[kind.name()], format!("{} = \"\"", quoted(text)), hint),
    }
}

fn about_missing(name: &'static str, draft: &Draft) -> Question {
    let free = || draft.columns.iter().filter(|it| is_free(it));
    let choice = |it: &DraftColumn| {
        (
            described(it),
            Answer::Columns(vec![(it.title.clone(), name)]),
        )
    };
    // Every column is offered, so that each has its usual number.
    let choices = if free().next().is_some() {
        draft.columns.iter().map(choice).collect()
    } else {
        Vec::new()
    };

    let mut entry = title_entry(name);
    // No column is drafted until the table opens.
    if draft.problem.is_some() && free().next().is_some() {
        let titles: Vec<_> = free()
            .map(|it| quoted(&mask_identifiers(it.name())))
            .collect();
        entry.hint = format!("{}, one of {}", entry.hint, titles.join(", "));
    }

    Question {
        text: format!(
            "Which column has {}? None of the titles is known for it.",
            describe_field(name)
        ),
        without_samples: None,
        choices,
        takes_days: false,
        entry,
    }
}

fn about_code(column: &DraftColumn, code: &DraftCode, draft: &Draft) -> Question {
    let value = quoted(&code.value);
    let is_status = column.read_as == Some(Field::Status.name());
    let names = &column.code_choices;
    let choice = |name: &&'static str| {
        let title = column.title.clone();
        let value = code.value.clone();
        (
            (*name).to_owned(),
            Answer::Code {
                title,
                value,
                meaning: CodeMeaning::of(name),
            },
        )
    };
    let choices = names.iter().map(choice).collect();

    let mut hint = format!("fill in one of {}", names.join(", "));
    if code.takes_days {
        hint += "; no column is read as days_overdue, so give OVERDUE its days, as in { status = \"OVERDUE\", days = 61 }";
    }
    let title = match &column.key {
        Some(key) if draft.map.is_confirmed() => key.as_str(),
        _ => column.name(),
    };
    let own = ["codes", title];
    let path: &[&str] = if is_status && !draft.map.status.contains_key(&code.value) {
        &["status"]
    } else {
        &own
    };

    Question {
        text: if is_status {
            format!("What does the status {value} mean?")
        } else {
            format!(
                "What does {value} mean in column {}?",
                quoted(&column.title)
            )
        },
        without_samples: None,
        choices,
        takes_days: code.takes_days,
        entry: Entry::new(path, format!("{value} = \"\""), hint),
    }
}

/// Whether a column could still be one that is missing.
fn is_free(column: &DraftColumn) -> bool {
    !column.samples.is_empty()
        && (column.doubt.is_some()
            || column
                .read_as
                .is_none_or(|name| name == Field::Arrears.name()))
}

/// Whether a free column has only short numbers, as days are.
fn has_counts(column: &DraftColumn) -> bool {
    const MAX_DIGITS: usize = 4;
    let is_count = |text: &String| {
        let digits = text.bytes().filter(u8::is_ascii_digit).count();
        text.trim_start_matches('-').starts_with(char::is_numeric) && digits <= MAX_DIGITS
    };
    let is_fitting = |text: &String| is_placeholder(text) || is_count(text);
    is_free(column) && column.samples.iter().all(is_fitting)
}

fn has_free_dates(column: &DraftColumn) -> bool {
    is_free(column) && matches!(column.value_type, ValueType::Dates)
}

fn title_entry(name: &str) -> Entry {
    Entry::new(
        &["columns"],
        format!("\"TITLE\" = {}", quoted(name)),
        "replace TITLE with the column's title".to_owned(),
    )
}
