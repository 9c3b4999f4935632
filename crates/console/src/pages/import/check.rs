//! The page on which a person checks how a file is read, and gives the import's options.

use askama::Template;
use interlock_client::Measure;
use interlock_i18n::{Message, msg};
use interlock_import::{InspectedColumn, Kind, Status};
use interlock_tables::{Concern, identifier_column, mask_identifiers};

use super::answers::{Fields, IGNORE, Trouble};
use super::causes::Cause;
use super::field;
use super::job::{State, Upload};
use crate::filters;
use crate::staff::Staff;

/// The most characters of a title or value that are shown.
const MAX_SHOWN_CHARS: usize = 40;

#[derive(Template)]
#[template(path = "import/check.html")]
struct CheckPage<'a> {
    path: String,
    kind: Kind,
    state: &'a State,
    answers: &'a Fields,
    trouble: Option<Message>,
    /// What has to be corrected in the map.
    requests: Vec<Message>,
    sheets: Vec<(String, bool)>,
    columns: Vec<Choice>,
    /// What a column can be read as.
    fields: Vec<(&'static str, Message)>,
    statuses: Vec<Choice>,
    meanings: Vec<(&'static str, Message)>,
    measures: Vec<(&'static str, Message)>,
    has_measure_column: bool,
    /// How many removals the person is asked to confirm.
    removals: Option<String>,
    today: String,
}

/// A column or a status word, and what it is taken for.
struct Choice {
    text: String,
    samples: Vec<String>,
    /// Empty if the person has to decide.
    chosen: &'static str,
    hint: Option<Message>,
}

pub(super) fn render(
    staff: &Staff,
    upload: &Upload,
    state: &State,
    trouble: Option<&Trouble>,
) -> String {
    let State { inspection, answers, .. } = state;
    let mut requests = Vec::new();
    requests.extend(inspection.problem.iter().map(|it| Cause::of(&it.error.message).message()));
    if inspection.columns.iter().any(|column| column.is_undecided) {
        requests.push(msg!(ui_import_problem, problem = "UNDECIDED"));
    }
    for names in &inspection.missing {
        let fields = Message::list(names.iter().copied().map(field), msg!(ui_import_or));
        requests.extend(fields.map(|fields| msg!(ui_import_needs, fields)));
    }
    if inspection.missing.is_empty() && inspection.lacks_days(upload.kind) {
        requests.push(msg!(ui_import_needs, fields = field("days_overdue")));
    }
    let removals = match trouble {
        Some(Trouble::TooManyRemovals { missing, .. }) => Some(missing.to_string()),
        _ => answers.has("removals").then(|| answers.get("removals").to_owned()),
    };
    let measure = |it: &Measure| (it.name(), msg!(ui_measure, measure = it));
    let today = staff.locale.zoned(staff.source.as_of).map(|it| it.date().to_string());
    staff.locale.render(&CheckPage {
        path: upload.path(),
        kind: upload.kind,
        state,
        answers,
        trouble: trouble.map(Trouble::message),
        requests,
        sheets: inspection.sheets.iter().map(|(name, is_read)| (shown(name), *is_read)).collect(),
        columns: inspection.columns.iter().map(column).collect(),
        fields: upload.kind.column_names().into_iter().map(|name| (name, field(name))).collect(),
        statuses: inspection
            .statuses
            .iter()
            .map(|(word, meaning)| status(word, *meaning))
            .collect(),
        meanings: Status::ALL.map(|(_, status)| (status, msg!(ui_import_status, status))).into(),
        measures: Measure::ALL.iter().map(measure).collect(),
        has_measure_column: inspection.reads("applied_measure"),
        removals,
        today: today.unwrap_or_default(),
    })
}

/// Text from a file as it may appear on a page.
pub(super) fn shown(text: &str) -> String {
    shortened(&mask_identifiers(text))
}

fn shortened(text: &str) -> String {
    match text.char_indices().nth(MAX_SHOWN_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

fn column(column: &InspectedColumn) -> Choice {
    let hint = column.concern.map(|concern| {
        let field = field(match concern {
            Concern::Status => "status",
            Concern::RepaymentDate => "closed_at",
            Concern::Identifier(id_type) => identifier_column(id_type).name,
        });
        match &column.doubted_by {
            Some(other) => msg!(ui_import_doubt, field, other = shown(other)),
            None => msg!(ui_import_concern, field),
        }
    });
    Choice {
        text: shown(&column.title),
        samples: column.samples.iter().map(|it| shortened(it)).collect(),
        chosen: column.read_as.unwrap_or(if column.is_undecided { "" } else { IGNORE }),
        hint,
    }
}

fn status(word: &str, meaning: Option<Status>) -> Choice {
    let chosen = Status::ALL.into_iter().find(|it| Some(it.0) == meaning).map_or("", |it| it.1);
    Choice { text: shown(word), samples: Vec::new(), chosen, hint: None }
}
