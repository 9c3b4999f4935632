//! Everything that a person has to say about a file, found in one go.

use std::fmt::Write as _;

use interlock_tables::{Concern, Remedy, identifier_column, mask_identifiers};

use crate::checks::titles::{ARREARS, CLASSIFICATION, REMARK, SETTLED};
use crate::map::IGNORE;
use crate::{Error, InspectedColumn, Inspection, Kind, Map, Source, Status};

/// How often a file is inspected, each time with provisional answers to the questions so far.
const MAX_ROUNDS: usize = 8;
/// The most characters of a sample value that are shown.
const MAX_SAMPLE_CHARS: usize = 20;

/// The open questions about a file.
#[derive(Debug, Default)]
pub struct Questions {
    /// In the order in which to ask them. An answer about a sheet or a column can change the rest.
    pub list: Vec<Question>,
    /// Whether the file has a column for the applied measure.
    pub has_measures: bool,
}

/// Something that only the file's owner knows.
#[derive(Debug, Clone)]
pub struct Question {
    /// The question, with sample values in which identifiers are masked.
    pub text: String,
    /// The same without sample values, if it has any. A map is kept and shared, so it gets this text.
    pub(crate) without_samples: Option<String>,
    /// The possible answers, each with its description.
    pub choices: Vec<(String, Answer)>,
    /// Whether the import stops without an answer. Otherwise it leaves out the column, or refuses
    /// the rows concerned.
    pub is_required: bool,
    /// How to answer in a map.
    pub entry: Entry,
}

/// An entry of a map that a person has to complete.
#[derive(Debug, Clone)]
pub struct Entry {
    /// The map's table: `columns`, `status`, or empty for the top level.
    pub table: &'static str,
    /// The entry, with a gap or a placeholder.
    pub line: String,
    /// How to complete it.
    pub hint: String,
}

/// An answer, for [`Map::answer`].
#[derive(Debug, Clone)]
pub enum Answer {
    /// The sheets to read.
    Sheets(Vec<String>),
    /// Titles, each with the name of its column or `ignore`.
    Columns(Vec<(String, &'static str)>),
    /// What a value of the status column means.
    Status(String, Status),
}

impl Questions {
    /// Reads the file as often as is needed. This blocks the thread.
    ///
    /// # Errors
    /// [`Error::File`] if no map can make it readable.
    pub fn find(source: &Source, kind: Kind, map: &Map) -> Result<Self, Error> {
        let (mut provisional, mut list) = (map.clone(), Vec::new());
        let mut inspection = Inspection::read(source, kind, map)?;
        for _ in 0..MAX_ROUNDS {
            let Some(question) = obstacle(&inspection, kind) else { break };
            provisional.answer(&question.choices[0].1);
            list.push(question);
            inspection = Inspection::read(source, kind, &provisional)?;
        }
        let undecided = || inspection.columns.iter().filter(|column| column.is_undecided);
        list.extend(undecided().map(|column| about_column(column, &inspection, kind)));
        let mut statuses = inspection.statuses.clone();
        // If a column turns out to be the status, its values are the next questions.
        if kind != Kind::Customers
            && !inspection.reads("status")
            && let Some(column) = undecided().find(|it| it.concern == Some(Concern::Status))
        {
            provisional.answer(&Answer::Columns(vec![(column.title.clone(), "status")]));
            statuses = Inspection::read(source, kind, &provisional)?.statuses;
        }
        list.extend(inspection.missing.iter().map(|names| about_missing(names[0], &inspection)));
        if inspection.lacks_days(kind) {
            list.push(Question {
                is_required: false,
                ..about_missing("days_overdue", &inspection)
            });
        }
        let unknown = statuses.iter().filter(|(_, meaning)| meaning.is_none());
        list.extend(unknown.map(|(value, _)| about_status(value)));
        Ok(Self { list, has_measures: inspection.reads("applied_measure") })
    }
}

/// A question without whose answer the table cannot be opened. Its first choice is a likely one.
fn obstacle(inspection: &Inspection, kind: Kind) -> Option<Question> {
    let problem = inspection.problem.as_ref()?;
    if problem.remedy == Some(Remedy::ChooseSheet) || inspection.columns.is_empty() {
        let names = inspection.sheets.iter().map(|(name, _)| name.clone());
        let named = names.clone().filter(|it| problem.error.message.contains(&format!("{it:?}")));
        let names = if problem.remedy == Some(Remedy::ChooseSheet) {
            named.collect()
        } else {
            names.collect()
        };
        return about_sheets(names);
    }
    if let Some(column) = inspection.columns.iter().find(|column| column.is_undecided) {
        return Some(about_column(column, inspection, kind));
    }
    let mut names = kind.column_names().into_iter();
    let name = names.find(|it| problem.error.message.contains(&format!("one column {it:?}")))?;
    let rivals: Vec<_> = inspection.columns.iter().filter(|it| it.read_as == Some(name)).collect();
    let choice = |chosen: &&InspectedColumn| {
        let entry = |it: &&InspectedColumn| {
            (it.title.clone(), if it.title == chosen.title { name } else { IGNORE })
        };
        (described(chosen), Answer::Columns(rivals.iter().map(entry).collect()))
    };
    let titles: Vec<_> = rivals.iter().map(|it| quoted(&it.title)).collect();
    (rivals.len() > 1).then(|| Question {
        text: format!("Which of {} has {}?", titles.join(" and "), meaning(name)),
        without_samples: None,
        choices: rivals.iter().map(choice).collect(),
        is_required: true,
        entry: title_entry(name),
    })
}

fn about_sheets(names: Vec<String>) -> Option<Question> {
    let listed = names.iter().map(|it| quoted(it)).collect::<Vec<_>>().join(", ");
    let each = names.iter().map(|it| (quoted(it), Answer::Sheets(vec![it.clone()])));
    let mut choices: Vec<_> = each.collect();
    if names.len() > 1 {
        choices.push(("all of them".to_owned(), Answer::Sheets(names)));
    }
    (!choices.is_empty()).then(|| Question {
        text: format!("Which of the sheets {listed} has the list?"),
        without_samples: None,
        choices,
        is_required: true,
        entry: Entry {
            table: "",
            line: "sheets = [\"NAME\"]".to_owned(),
            hint: "replace NAME with one or more sheets".to_owned(),
        },
    })
}

fn about_column(column: &InspectedColumn, inspection: &Inspection, kind: Kind) -> Question {
    let known = kind.column_names();
    let likely = match column.concern {
        Some(Concern::Identifier(id_type)) => vec![identifier_column(id_type).name],
        Some(Concern::Status) if inspection.reads("status") => vec![CLASSIFICATION, "status"],
        Some(Concern::Status) => vec!["status", SETTLED, REMARK],
        Some(Concern::RepaymentDate) => vec!["closed_at"],
        // The title may be misspelt.
        None => {
            kind.columns().iter().map(|it| it.name).filter(|it| !inspection.reads(it)).collect()
        }
    };
    let names: Vec<_> =
        [IGNORE].into_iter().chain(likely.into_iter().filter(|it| known.contains(it))).collect();
    let mut text = String::new();
    let _ = match (column.concern, &column.doubted_by) {
        (Some(concern), Some(by)) => {
            write!(
                text,
                " It has {concern}, but {} suggests that they are not the borrower's.",
                quoted(by)
            )
        }
        (Some(concern), None) => write!(text, " It looks like {concern}."),
        (None, _) => write!(text, " Its title may be misspelt."),
    };
    let choice = |name: &&'static str| {
        (meaning(name).to_owned(), Answer::Columns(vec![(column.title.clone(), *name)]))
    };
    let listed: Vec<_> = names.iter().map(|it| quoted(it)).collect();
    Question {
        text: format!("What is column {}?{text}", described(column)),
        without_samples: Some(format!("What is column {}?{text}", quoted(&column.title))),
        choices: names.iter().map(choice).collect(),
        is_required: column.doubted_by.is_none()
            || !kind.can_omit(column.concern, |name| inspection.reads(name)),
        entry: Entry {
            table: "columns",
            line: format!("{} = \"\"", quoted(&column.title)),
            hint: format!("fill in {}", listed.join(" or ")),
        },
    }
}

fn about_missing(name: &'static str, inspection: &Inspection) -> Question {
    let is_free = |it: &&InspectedColumn| {
        !it.samples.is_empty() && it.read_as.is_none_or(|name| name == ARREARS)
    };
    let choice =
        |it: &InspectedColumn| (described(it), Answer::Columns(vec![(it.title.clone(), name)]));
    Question {
        text: format!("Which column has {}? None of the titles is known for it.", meaning(name)),
        without_samples: None,
        choices: inspection.columns.iter().filter(is_free).map(choice).collect(),
        is_required: true,
        entry: title_entry(name),
    }
}

fn about_status(value: &str) -> Question {
    let choice = |(status, name): (Status, &str)| {
        (name.to_owned(), Answer::Status(value.to_owned(), status))
    };
    Question {
        text: format!("What does the status {} mean?", quoted(value)),
        without_samples: None,
        choices: Status::ALL.map(choice).into(),
        is_required: false,
        entry: Entry {
            table: "status",
            line: format!("{} = \"\"", quoted(value)),
            hint: format!("fill in one of {}", Status::ALL.map(|it| it.1).join(", ")),
        },
    }
}

fn title_entry(name: &str) -> Entry {
    Entry {
        table: "columns",
        line: format!("\"TITLE\" = {}", quoted(name)),
        hint: "replace TITLE with the column's title".to_owned(),
    }
}

/// A column's title and its first values.
fn described(column: &InspectedColumn) -> String {
    let short = |value: &String| {
        value.chars().take(MAX_SAMPLE_CHARS).collect::<String>().replace(['\r', '\n'], " ")
    };
    let samples: Vec<_> = column.samples.iter().map(short).collect();
    let title = quoted(&mask_identifiers(&column.title));
    if samples.is_empty() { title } else { format!("{title} ({})", samples.join(", ")) }
}

fn meaning(name: &str) -> &str {
    match name {
        IGNORE => "something else: do not read it",
        "loan" | "case_ref" => "the loan number",
        "reference" => "the customer reference",
        "days_overdue" => "the days overdue",
        "status" => "the loan's status",
        "closed_at" => "the date on which the loan was repaid in full",
        "id_number" => "the borrower's identity number",
        "phone" => "the borrower's phone",
        "bank_card" => "the borrower's bank card",
        CLASSIFICATION => "a second status, to check the first against",
        SETTLED => "whether the loan is repaid in full (yes or no)",
        REMARK => "a remark, to check the row against",
        name => name,
    }
}

/// A TOML string on one line.
fn quoted(text: &str) -> String {
    let mut quoted = String::from('"');
    for letter in text.chars() {
        let _ = match letter {
            '"' | '\\' => write!(quoted, "\\{letter}"),
            _ if letter.is_control() => write!(quoted, "\\u{:04x}", u32::from(letter)),
            _ => write!(quoted, "{letter}"),
        };
    }
    quoted + "\""
}
