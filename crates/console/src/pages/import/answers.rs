//! Reads the form of the check page: the corrections to the map, and the import's options.

use std::collections::BTreeMap;

use interlock_client::ActivityKind;
use interlock_i18n::{Message, msg};
use interlock_import::customers::Others;
use interlock_import::loans::Sharing;
use interlock_import::{Answer, Draft, Error, Kind, loans};
use interlock_tables::{Zone, moment};
use serde::Deserialize;

use super::plan::Request;
use super::{causes, entries, form};
use crate::effect::EffectSummary;
use crate::problem::describe;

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

    /// What this import says about the running loans, in place of its map.
    pub(super) fn sharing(&self) -> Option<Sharing> {
        match self.get("sharing") {
            "shared" => Some(Sharing::Shared),
            "private" => Some(Sharing::Private),
            _ => None,
        }
    }

    /// A field's value, if it has one that differs from the one shown.
    pub(super) fn changed(&self, name: &str, shown: Option<&str>) -> Option<String> {
        Some(self.get(name))
            .filter(|it| !it.is_empty() && Some(*it) != shown)
            .map(str::to_owned)
    }
}

/// What a form has changed in a draft.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Edit {
    Nothing,
    /// The time zone, or whether hidden rows are read.
    Options,
    Sheets,
    /// Columns, codes or formats.
    Entries,
}

/// Applies the person's corrections to the draft that was shown. After an error it is unchanged.
pub(super) fn correct(draft: &mut Draft, kind: Kind, fields: &Fields) -> Result<Edit, Trouble> {
    let zone = fields
        .get("zone")
        .parse()
        .map_err(|_| Trouble::Answer("ZONE"))?;
    let mut days = fields
        .0
        .keys()
        .filter(|it| it.starts_with("code") && it.ends_with("-days"));
    if days.any(|it| fields.has(it) && fields.get(it).parse::<u16>().is_err()) {
        return Err(Trouble::Answer("DAYS"));
    }

    let mut edit = Edit::Entries;
    let mut answers = entries::answers(fields, draft, kind);
    let has_form = draft.form.is_some();
    let mut qualifiers = if has_form {
        Vec::new()
    } else {
        entries::qualifiers(fields, draft)
    };

    let sheets = || draft.sheets.iter().enumerate();
    let is_ticked = |index: usize| fields.has(&format!("sheet{index}"));
    let is_changed = sheets().any(|(index, (_, is_read))| is_ticked(index) != *is_read);
    if draft.sheets.len() > 1 && (is_changed || fields.has("reread")) {
        let ticked = sheets().filter(|(index, _)| is_ticked(*index));
        let names: Vec<_> = ticked.map(|(_, (name, _))| name.clone()).collect();
        if names.is_empty() {
            return Err(Trouble::Answer("SHEETS"));
        }
        // Other sheets may have other titles.
        if is_changed || (answers.is_empty() && qualifiers.is_empty()) {
            edit = Edit::Sheets;
            answers.clear();
            qualifiers.clear();
        }
        answers.push(Answer::Sheets(names));
    }

    let options = (Some(zone), fields.has("hidden_rows"));
    if answers.is_empty() && qualifiers.is_empty() {
        let is_same = options == (Some(draft.zone().clone()), draft.map.read_hidden_rows);
        edit = if is_same {
            Edit::Nothing
        } else {
            Edit::Options
        };
    }
    (draft.map.time_zone, draft.map.read_hidden_rows) = options;

    // An answer that gives a column another field replaces these.
    for (position, names) in qualifiers {
        draft.qualify(position, &names);
    }
    for answer in &answers {
        draft.answer(answer);
    }
    if has_form && edit != Edit::Sheets {
        form::submit(draft, fields);
        return Ok(Edit::Entries);
    }
    Ok(edit)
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
            Error::EffectExceeded {
                import,
                applied,
                measures,
                ..
            } => {
                let first = msg!(ui_import_exceeds_approval, id = import.to_string());
                let first = EffectSummary::new(&measures[..]).appended_to(first);
                Self::Other(msg!(
                    ui_sentences,
                    first,
                    next = msg!(ui_import_resume, applied)
                ))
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
