//! Reads the form of the check page: the corrections to the map, and the import's options.

use std::collections::BTreeMap;

use interlock_client::ActivityKind;
use interlock_i18n::{Message, msg};
use interlock_import::customers::Others;
use interlock_import::loans::Sharing;
use interlock_import::{Control, Draft, Entry, Error, Kind, Section, loans};
use interlock_tables::{Zone, moment};
use serde::Deserialize;

use super::causes;
use super::plan::Request;
use crate::effect::EffectSummary;
use crate::problem::describe;

/// The choice for a field that no column has.
pub(super) const NONE: &str = "none";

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
    /// The import with this id needs a second person.
    Pending(u64, Message),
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

    /// What this import says about the running loans, in place of its map.
    pub(super) fn sharing(&self) -> Option<Sharing> {
        match self.get("sharing") {
            "shared" => Some(Sharing::Shared),
            "private" => Some(Sharing::Private),
            _ => None,
        }
    }

    /// The answer to an entry, if it differs from the current one or settles an open entry.
    fn answer<'a>(&'a self, entry: &'a Entry) -> Option<Vec<&'a str>> {
        let name = entry.id.to_string();
        let selected = self.get(&name);
        let is_ticked = |value: &str| self.has(&format!("{name}-{value}"));
        let is_chosen = |value: &&str| {
            *value == selected || (entry.control == Control::Several && is_ticked(value))
        };

        let choices = entry.choices.iter().map(|it| it.value.as_str());
        let mut values = match entry.control {
            Control::Text => vec![selected],
            Control::Toggle => vec![entry.choices[usize::from(self.has(&name))].value.as_str()],
            _ => choices.filter(is_chosen).collect(),
        };
        let days = self.get(&format!("{name}-days"));
        if entry.control == Control::OneWithDays && !values.is_empty() && !days.is_empty() {
            values.push(days);
        }

        let is_answered = !values.is_empty() || selected == NONE;
        let is_wanted = if entry.section == Section::Sheets && self.has("reread") {
            true
        } else if entry.is_open {
            is_answered
        } else {
            // A browser sends nothing for boxes that are not ticked.
            (is_answered || entry.control == Control::Several) && values != entry.chosen
        };
        is_wanted.then_some(values)
    }
}

/// What a form has changed in a draft, from least to most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Edit {
    Nothing,
    /// The time zone, or whether hidden rows are read.
    Options,
    Sheets,
    /// Columns, codes or formats.
    Entries,
}

/// Applies the person's corrections to the draft that was shown. After an error it is unchanged.
pub(super) fn correct(draft: &mut Draft, fields: &Fields) -> Result<Edit, Trouble> {
    let entries = draft.entries();
    let qualifiers = entries.iter().filter_map(|it| it.qualifiers.as_deref());
    let answers: Vec<_> = qualifiers
        .chain(&entries)
        .filter_map(|entry| Some((entry, fields.answer(entry)?)))
        .collect();
    let changed: Vec<_> = answers
        .iter()
        .filter(|(entry, values)| *values != entry.chosen)
        .map(|(entry, _)| entry.id)
        .collect();

    let mut corrected = draft.clone();
    let mut edit = Edit::Nothing;
    let mut taken_columns = Vec::new();
    for (entry, mut values) in answers {
        if changed.iter().any(|it| entry.id.depends_on(*it)) {
            continue;
        }
        if entry.section == Section::Fields && !take_columns(entry, &mut values, &mut taken_columns)
        {
            continue;
        }
        corrected
            .choose(entry.id, &values)
            .map_err(Trouble::Other)?;
        edit = edit.max(match entry.section {
            Section::Options => Edit::Options,
            Section::Sheets => Edit::Sheets,
            _ => Edit::Entries,
        });
    }

    if corrected.has_form() && edit != Edit::Sheets {
        corrected.accept_form();
        edit = Edit::Entries;
    }
    *draft = corrected;
    Ok(edit)
}

/// Leaves a column to the earlier field that it has just been chosen for: it may still be ticked for
/// this one, and a BVN must not pass for a NIN. Returns whether this field still has an answer.
fn take_columns<'a>(field: &Entry, columns: &mut Vec<&'a str>, taken: &mut Vec<&'a str>) -> bool {
    let is_none = columns.is_empty();
    let was_chosen = |column: &str| field.chosen.iter().any(|it| it == column);
    columns.retain(|it| !(taken.contains(it) && (field.is_open || was_chosen(it))));
    taken.extend(columns.iter().copied());
    is_none || !field.is_open || !columns.is_empty()
}

/// The import that the answers describe.
pub(super) fn request(kind: Kind, fields: &Fields, zone: &Zone) -> Result<Request, Trouble> {
    let as_of = format!("{} {}", fields.get("as_of"), fields.get("as_of_time"));
    Ok(match kind {
        Kind::Loans if fields.has("backfill") && fields.sharing() == Some(Sharing::Shared) => {
            return Err(Trouble::Answer("BACKFILL_ACTIVITY"));
        }
        Kind::Loans => Request::Loans(loans::Options {
            as_of: moment(as_of.trim(), zone)
                .or(Err(Trouble::Answer("DATE")))?
                .at,
            applied_measure: fields.get("measure").parse().ok(),
            sharing: fields.sharing(),
            complete_list: fields.has("partial").then(|| "no".to_owned()),
            is_unattended: false,
            correction: fields.has("correction"),
            backfill: fields.has("backfill"),
            trust_as_of: fields.has("trust_as_of"),
            rule_version: fields.get("label").to_owned(),
        }),
        Kind::Customers => Request::Customers {
            others: match fields.get("others") {
                "keep" => Others::Keep,
                "remove" => Others::Remove {
                    at_most: fields.get("removals").parse().ok(),
                },
                _ => return Err(Trouble::Answer("OTHERS")),
            },
            is_correction: fields.has("wrong_identifiers"),
        },
        Kind::Activity => Request::Activity(
            fields
                .get("activity")
                .parse::<ActivityKind>()
                .or(Err(Trouble::Answer("KIND")))?,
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

            Self::Pending(_, message) | Self::Other(message) => message.clone(),
        }
    }
}

impl From<Error> for Trouble {
    fn from(error: Error) -> Self {
        match error {
            Error::ApprovalPending { import, .. } => Self::Pending(
                import,
                msg!(ui_import_awaits_approval, id = import.to_string()),
            ),
            Error::EffectExceeded {
                import,
                applied,
                measures,
                ..
            } => {
                let first = msg!(ui_import_exceeds_approval, id = import.to_string());
                let first = EffectSummary::of_changes(&measures).appended_to(first);
                let next = msg!(ui_import_resume, applied);
                Self::Pending(import, msg!(ui_sentences, first, next))
            }
            Error::MapOutdated(_) => Self::Answer("MAP_OUTDATED"),
            Error::MapRequired { .. } => Self::Answer("MAP_REQUIRED"),
            Error::KindNeeded(_) => Self::Answer("KIND"),
            Error::MeasureNeeded => Self::Answer("MEASURE"),
            Error::InvalidDate(_) => Self::Answer("INVALID_DATE"),
            Error::UnknownImport => Self::Answer("FAILED"),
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
