//! The page on which a person checks and confirms how a file is read, and gives the import's options.

use askama::Template;
use interlock_client::Measure;
use interlock_i18n::{Message, msg};
use interlock_import::{Draft, Example, Form, Kind, RowOutcome};
use interlock_tables::mask_identifiers;

use super::answers::{Fields, Trouble};
use super::causes;
use super::entries::{self, IGNORE, MapEntry, MapSection};
use super::field;
use super::form::FieldsForm;
use super::job::{MapStatus, Stage, State, Upload};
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
    draft: &'a Draft,
    /// A variant of `ui_import_map_state`.
    situation: &'static str,
    /// What has to be corrected in the map.
    requests: Vec<Message>,
    sheets: Vec<(String, bool)>,
    form: Option<FieldsForm>,
    /// The entries to check.
    groups: Vec<MapSection>,
    /// The entries that need no check, which are folded away.
    settled: Vec<MapSection>,
    /// Some rows as sentences, once the map can be confirmed.
    examples: Option<Vec<Message>>,
    cautions: Vec<Message>,
    measures: Vec<(&'static str, Message)>,
    has_measure_column: bool,
    /// The choices for the running loans; none without a counter.
    sharing: Vec<(&'static str, Message)>,
    /// How many removals the person is asked to confirm.
    removals: Option<String>,
    today: String,
}

pub(super) fn render(staff: &Staff, upload: &Upload, state: &State) -> String {
    let State {
        draft: Some(draft),
        answers,
        ..
    } = state
    else {
        return String::new();
    };

    let (trouble, examples) = match &state.stage {
        Stage::Checking(trouble) => (trouble.as_ref(), None),
        Stage::Confirming(examples) => (None, Some(examples.iter().map(sentence).collect())),
        _ => (None, None),
    };
    let situation = match (state.needs_confirmation(), state.map.is_confirmed()) {
        (false, true) => "FITS",
        (false, false) => "NEEDLESS",
        (true, true) if draft.has_changes() => "CHANGED",
        (true, true) if state.map_status == MapStatus::Edited => "EDITED",
        (true, _) => "DRAFT",
    };

    let mut groups = entries::groups(draft, upload.kind);
    let mut settled = Vec::new();
    if draft.form.is_some() {
        groups.clear();
    } else if !matches!(situation, "DRAFT" | "EDITED") {
        settled.extend(groups.iter_mut().map(|it| it.split_off_settled(|_| true)));
    } else if draft.has_fields() {
        // The first two tables have the columns.
        settled.extend(
            groups
                .iter_mut()
                .take(2)
                .map(|it| it.split_off_settled(Form::shows)),
        );
    }
    for list in [&mut groups, &mut settled] {
        list.retain(|group| !group.entries.is_empty());
    }

    let removals = match trouble {
        Some(Trouble::TooManyRemovals { missing, .. }) => Some(missing.to_string()),
        _ => answers
            .has("removals")
            .then(|| answers.get("removals").to_owned()),
    };
    let measure = |it: &Measure| (it.name(), msg!(ui_measure, measure = it));
    let today = staff
        .locale
        .zoned(staff.source.as_of)
        .map(|it| it.date().to_string());
    staff.locale.render(&CheckPage {
        path: upload.path(),
        kind: upload.kind,
        state,
        answers,
        trouble: trouble.map(Trouble::message),
        draft,
        situation,
        requests: requests(draft, &groups),
        sheets: draft
            .sheets
            .iter()
            .map(|(name, is_read)| (shown(name), *is_read))
            .collect(),
        groups,
        settled,
        examples,
        measures: Measure::ALL.iter().map(measure).collect(),
        sharing: sharing_choices(staff),
        has_measure_column: draft.reads("applied_measure"),
        form: draft.form.as_ref().map(|it| FieldsForm::new(draft, it)),
        cautions: draft.cautions(shown),
        removals,
        today: today.unwrap_or_default(),
    })
}

fn sharing_choices(staff: &Staff) -> Vec<(&'static str, Message)> {
    let choices = ["shared", "private"]
        .into_iter()
        .filter(|_| staff.uses_counter);
    let label = |it: &str| msg!(ui_import_setting_value, value = it.to_ascii_uppercase());
    choices.map(|it| (it, label(it))).collect()
}

/// Text from a file as it may appear on a page.
pub(super) fn shown(text: &str) -> String {
    shortened(&mask_identifiers(text))
}

pub(super) fn shortened(text: &str) -> String {
    match text.char_indices().nth(MAX_SHOWN_CHARS) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text.to_owned(),
    }
}

fn requests(draft: &Draft, groups: &[MapSection]) -> Vec<Message> {
    let mut requests = Vec::new();
    if let Some(form) = &draft.form {
        let is_open = form.fields().iter().any(|it| it.is_open);
        requests.extend(is_open.then(|| msg!(ui_import_problem, problem = "UNDECIDED")));
        return requests;
    }
    requests.extend(
        draft
            .problem
            .iter()
            .map(|it| causes::message(&it.error.cause)),
    );
    for (title, name) in &draft.gone {
        let field = (*name != IGNORE).then(|| field(name));
        requests.push(msg!(ui_import_gone, title = shown(title), field));
    }
    if groups
        .iter()
        .flat_map(|group| &group.entries)
        .any(MapEntry::is_open)
    {
        requests.push(msg!(ui_import_problem, problem = "UNDECIDED"));
    }
    for names in &draft.missing {
        let fields = Message::list(names.iter().copied().map(field), msg!(ui_import_or));
        requests.extend(fields.map(|fields| msg!(ui_import_needs, fields)));
    }
    requests
}

/// What a row says, and what the node would do about it.
fn sentence(example: &Example) -> Message {
    let cause = example.cause.as_ref().map(causes::message);
    let line = example.line.to_string();
    let first = match (example.fate, &example.key, example.state) {
        (RowOutcome::Applied | RowOutcome::Unchanged, Some(key), Some(state)) => {
            let days = msg!(days, count = example.days_overdue);
            let mut row = msg!(
                ui_import_example,
                state,
                key = shortened(key),
                days = days.clone()
            );
            if state == "CURRENT" || (example.days_overdue > 0 && state != "OVERDUE") {
                row = msg!(ui_import_example_days, row, days);
            }
            if state == "OVERDUE"
                && let Some(amount) = &example.overdue_amount
            {
                row = msg!(ui_import_example_amount, row, amount);
            }

            let usual = if example.fate == RowOutcome::Applied {
                "RECORDED"
            } else {
                "UNCHANGED"
            };
            msg!(
                ui_import_example_effect,
                row,
                effect = example.effect.unwrap_or(usual)
            )
        }
        (RowOutcome::Refused, ..) => msg!(ui_import_example_refused, line),
        _ => msg!(ui_import_example_skipped, line),
    };

    match cause {
        Some(next) => msg!(ui_sentences, first, next),
        None => first,
    }
}
