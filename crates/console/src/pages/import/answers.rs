//! Reads the form of the check page: the corrections to the map, and the import's options.
//!
//! Columns, sheets and status words are named by position, so that no text of the file goes through
//! the browser unmasked.

use std::collections::BTreeMap;

use interlock_client::ActivityKind;
use interlock_i18n::{Message, msg};
use interlock_import::customers::Others;
use interlock_import::{Error, Inspection, Kind, Map, Status, loans};
use interlock_tables::moment;
use serde::Deserialize;

use super::causes;
use super::plan::Request;
use crate::effect::EffectSummary;
use crate::problem::describe;

/// The choice for a column that is deliberately not read.
pub(super) const IGNORE: &str = "ignore";

/// A form whose fields depend on the file.
#[derive(Default, Deserialize)]
#[serde(transparent)]
pub(super) struct Fields(BTreeMap<String, String>);

/// Why there is no plan, or why applying it stopped.
#[derive(Clone)]
pub(super) enum Trouble {
    /// An answer is missing or invalid; this is a variant of `import_problem`.
    Answer(&'static str),
    TooManyRemovals {
        missing: usize,
        known: usize,
    },
    Busy,
    Other(Message),
}

impl Fields {
    /// A field's value; empty if it was not sent.
    pub(super) fn get(&self, name: &str) -> &str {
        self.0.get(name).map_or("", |value| value.trim())
    }

    pub(super) fn has(&self, name: &str) -> bool {
        !self.get(name).is_empty()
    }
}

/// The map with the person's corrections to what was shown.
pub(super) fn map(fields: &Fields, before: &Map, shown: &Inspection) -> Result<Map, Trouble> {
    let mut map = before.clone();
    map.time_zone = Some(fields.get("zone").parse().map_err(|_| Trouble::Answer("ZONE"))?);
    map.read_hidden_rows = fields.has("hidden_rows");
    let sheets = || shown.sheets.iter().enumerate();
    let is_ticked = |index: usize| fields.has(&format!("sheet{index}"));
    let is_changed = sheets().any(|(index, (_, is_read))| is_ticked(index) != *is_read);
    if shown.sheets.len() > 1 && (is_changed || fields.has("reread")) {
        let ticked = sheets().filter(|(index, _)| is_ticked(*index));
        map.sheets = ticked.map(|(_, (name, _))| name.clone()).collect();
        if map.sheets.is_empty() {
            return Err(Trouble::Answer("SHEETS"));
        }
        if is_changed {
            // Other sheets may have other titles.
            return Ok(Map { columns: BTreeMap::new(), ignore: Vec::new(), ..map });
        }
    }
    if shown.problem.is_some() {
        // An uploaded map may name columns that this file lacks, and the form cannot show those.
        map.columns.retain(|title, _| shown.columns.iter().any(|it| it.title == *title));
    }
    correct_columns(&mut map, fields, shown);
    for (index, (word, meaning)) in shown.statuses.iter().enumerate() {
        let code = fields.get(&format!("status{index}"));
        let chosen = Status::ALL.into_iter().find(|it| it.1 == code).map(|it| it.0);
        map.status.extend(chosen.filter(|_| chosen != *meaning).map(|it| (word.clone(), it)));
    }
    Ok(map)
}

/// Only deliberate choices enter the map, so that the reader's checks still cover all other columns.
fn correct_columns(map: &mut Map, fields: &Fields, shown: &Inspection) {
    let choices = || {
        let columns = shown.columns.iter().enumerate();
        let chosen = columns.map(|(index, it)| (it, fields.get(&format!("column{index}"))));
        chosen.filter(|(_, choice)| !choice.is_empty())
    };
    let changes: Vec<_> = choices()
        .filter(|(it, choice)| it.is_undecided || it.read_as.unwrap_or(IGNORE) != *choice)
        .collect();
    // A mapped title would silently outrank a recognised one with the same meaning.
    let is_rival = |choice: &str| choice != IGNORE && changes.iter().any(|it| it.1 == choice);
    let rivals = choices().filter(|(_, choice)| is_rival(choice));
    for (column, choice) in changes.iter().copied().chain(rivals) {
        map.columns.remove(&column.title);
        map.ignore.retain(|title| *title != column.title);
        if choice == IGNORE {
            map.ignore.push(column.title.clone());
        } else {
            map.columns.insert(column.title.clone(), choice.to_owned());
        }
    }
}

/// The import that the answers describe.
pub(super) fn request(kind: Kind, fields: &Fields, map: &Map) -> Result<Request, Trouble> {
    Ok(match kind {
        Kind::Loans if fields.has("backfill") && fields.has("record_activity") => {
            return Err(Trouble::Answer("BACKFILL_ACTIVITY"));
        }
        Kind::Loans => Request::Loans(loans::Options {
            as_of: moment(fields.get("as_of"), map.offset()).or(Err(Trouble::Answer("DATE")))?.at,
            applied_measure: fields.get("measure").parse().ok(),
            record_activity: fields.has("record_activity"),
            correction: fields.has("correction"),
            backfill: fields.has("backfill"),
            trust_as_of: fields.has("trust_as_of"),
            rule_version: fields.get("label").to_owned(),
        }),
        Kind::Customers => Request::Customers {
            others: match fields.get("others") {
                "keep" => Others::Keep,
                "remove" => Others::Remove { at_most: fields.get("removals").parse().ok() },
                _ => return Err(Trouble::Answer("OTHERS")),
            },
            is_correction: fields.has("wrong_identifiers"),
        },
        Kind::Activity => Request::Activity(
            fields.get("activity").parse::<ActivityKind>().or(Err(Trouble::Answer("KIND")))?,
        ),
    })
}

impl Trouble {
    pub(super) fn message(&self) -> Message {
        match self {
            Self::Answer(problem) => msg!(ui_import_problem, problem),
            Self::TooManyRemovals { missing, known } => {
                msg!(ui_import_too_many_removals, missing, known)
            }
            Self::Busy => msg!(ui_import_refusal_busy),
            Self::Other(message) => message.clone(),
        }
    }
}

impl From<Error> for Trouble {
    fn from(error: Error) -> Self {
        match error {
            Error::ApprovalPending { import, .. } => {
                Self::Other(msg!(ui_import_awaits_approval, id = import.to_string()))
            }
            Error::EffectExceeded { import, applied, measures, .. } => {
                let first = msg!(ui_import_exceeds_approval, id = import.to_string());
                let first = EffectSummary::new(&measures[..]).appended_to(first);
                Self::Other(msg!(ui_sentences, first, next = msg!(ui_import_resume, applied)))
            }
            Error::KindNeeded(_) => Self::Answer("KIND"),
            Error::MeasureNeeded => Self::Answer("MEASURE"),
            Error::InvalidDate(_) => Self::Answer("INVALID_DATE"),
            Error::BackfillUnsupported => Self::Answer("BACKFILL_UNSUPPORTED"),
            Error::TooManyRemovals { missing, known } => Self::TooManyRemovals { missing, known },
            Error::Node(error) if error.is_unavailable() => Self::Answer("UNAVAILABLE"),
            Error::Node(error) => Self::Other(describe(&error)),
            Error::File(_) | Error::Write(_) => {
                let causes = Message::list(causes::of_file(&error), Message::verbatim(" "));
                causes.map_or(Self::Answer("FAILED"), Self::Other)
            }
        }
    }
}
