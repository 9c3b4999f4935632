//! The page on which a person checks and confirms how a file is read, and gives the import's options.

use askama::Template;
use interlock_client::Measure;
use interlock_i18n::{Message, msg};
use interlock_import::{Draft, Entry, EntryId, Example, Kind, Setting};
use jiff::tz::TimeZone;

pub(super) use interlock_import::shown;

use super::answers::{Fields, Trouble};
use super::causes;
use super::entries::{FieldsForm, MapSection, tables};

use super::job::{MapStatus, Stage, State, Upload};
use crate::staff::Staff;
use crate::{filters, words};

#[derive(Template)]
#[template(path = "import/check.html")]
struct CheckPage<'a> {
    upload: &'a Upload,
    state: &'a State,
    answers: &'a Fields,
    trouble: Option<Message>,
    draft: &'a Draft,
    /// A variant of `ui_import_map_state`.
    situation: &'static str,
    /// What has to be corrected in the map.
    requests: Vec<Message>,
    sheets: Option<Entry>,
    hidden_rows: Option<Entry>,
    zone: Option<Entry>,
    form: Option<FieldsForm>,
    /// The entries to check.
    groups: Vec<MapSection>,
    /// The entries that need no check, which are folded away.
    settled: Vec<MapSection>,
    /// Some rows as sentences, once the map can be confirmed.
    examples: Option<Vec<Message>>,
    measures: Vec<(&'static str, Message)>,
    /// The person's answer, or else the map's.
    measure: &'a str,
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
        Stage::Confirming(examples) => {
            let sentences = examples.iter().map(|it| sentence(it, &staff.locale.zone));
            (None, Some(sentences.collect()))
        }
        _ => (None, None),
    };
    let situation = match (state.needs_confirmation(), state.map.is_confirmed()) {
        (false, true) => "FITS",
        (false, false) => "NEEDLESS",
        (true, true) if draft.has_changes() => "CHANGED",
        (true, true) if state.map_status == MapStatus::Edited => "EDITED",
        (true, _) => "DRAFT",
    };

    let mut entries = draft.entries();
    let requests = requests(draft, &entries);
    let mut take = |id: EntryId| entries.extract_if(.., |it| it.id == id).next();
    let sheets = take(EntryId::Sheets);
    let hidden_rows = take(EntryId::HiddenRows);
    let zone = take(EntryId::TimeZone);
    // The import's own questions have it.
    take(EntryId::Setting(Setting::AppliedMeasure));
    let form = draft
        .has_form()
        .then(|| FieldsForm::new(std::mem::take(&mut entries)));

    let is_draft = matches!(situation, "DRAFT" | "EDITED");
    let (to_check, settled) = entries
        .into_iter()
        .partition(|it| it.is_open || it.is_new || (is_draft && !it.is_on_form));

    let removals = match trouble {
        Some(Trouble::TooManyRemovals { missing, .. }) => Some(missing.to_string()),
        _ => answers
            .has("removals")
            .then(|| answers.get("removals").to_owned()),
    };
    let measure = |it: &Measure| (it.name(), words::measure(it));
    let today = staff
        .locale
        .zoned(staff.source.as_of)
        .map(|it| it.date().to_string());
    staff.locale.render(&CheckPage {
        upload,
        state,
        answers,
        trouble: trouble.map(Trouble::message),
        draft,
        situation,
        requests,
        sheets,
        hidden_rows,
        zone,
        groups: tables(to_check),
        settled: tables(settled),
        examples,
        measures: Measure::ALL.iter().map(measure).collect(),
        measure: match draft.map.applied_measure() {
            Some(measure) if !answers.has("measure") => measure.name(),
            _ => answers.get("measure"),
        },
        sharing: sharing_choices(staff),
        form,
        removals,
        today: today.unwrap_or_default(),
    })
}

fn sharing_choices(staff: &Staff) -> Vec<(&'static str, Message)> {
    if !staff.uses_counter {
        return Vec::new();
    }
    let label = |it: &str| msg!(ui_import_setting_value, value = it.to_ascii_uppercase());
    ["shared", "private"].map(|it| (it, label(it))).into()
}

fn requests(draft: &Draft, entries: &[Entry]) -> Vec<Message> {
    let mut requests = Vec::new();
    if !draft.has_form() {
        let problem = draft.problem.as_ref();
        requests.extend(problem.map(|it| causes::message(&it.error.cause)));
        requests.extend(draft.lost_columns());
    }
    if entries.iter().any(|it| it.is_open) {
        requests.push(msg!(ui_import_problem, problem = "UNDECIDED"));
    }
    requests
}

/// An example, followed by its cause.
fn sentence(example: &Example, zone: &TimeZone) -> Message {
    let cause = example.cause.as_ref().map(|it| causes::in_zone(it, zone));
    words::followed_by(example.message(), cause)
}
