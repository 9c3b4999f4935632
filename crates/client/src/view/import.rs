//! Imports of files.

use interlock_record::{Measure, Time, hex};
use interlock_wire::v1;
use serde::Serialize;

use super::effect::measures;
use super::{ChangeView, ImportKind, ImportState, Term, some, time};

/// An import.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ImportView {
    /// Its id.
    pub id: u64,
    /// How far it has come.
    pub state: ImportState,
    /// The file.
    pub file: ImportFileView,
    /// Who started it.
    pub started: ImportEventView,
    /// The id of its request for approval.
    pub approval: Option<u64>,
    /// Who approved or rejected it.
    pub answered: Option<ImportEventView>,
    /// Who undid it.
    pub undone: Option<ImportEventView>,
    /// How many items have changed something so far.
    pub applied: u64,
    /// How many of those an undo cannot reverse.
    pub irreversible: u64,
    /// Whether it can be undone now.
    pub can_undo: bool,
}

/// A file and the plan for it, as its importer states them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ImportFileView {
    /// What it contains.
    pub kind: ImportKind,
    /// Its name.
    pub name: String,
    /// A keyed digest of its bytes.
    pub digest: String,
    /// How many loans, activities or customers were accepted.
    pub items: u64,
    /// How many of them change something.
    pub changes: u64,
    /// How many rows were refused.
    pub refused: u64,
    /// The planned changes of measures.
    pub measures: Vec<ChangeView>,
    /// The date of a list of loans.
    pub as_of: Option<Time>,
    /// The applied measure for the loans whose rows give none.
    pub applied_measure: Option<Term<Measure>>,
    /// Whether it corrects earlier reports or registrations.
    pub correction: bool,
    /// Whether it is a past list of loans.
    pub backfill: bool,
    /// The name of the complete list of loans that it is.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub list: Option<String>,
}

/// A step in an import's history.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ImportEventView {
    /// When it happened.
    pub at: Option<Time>,
    /// Who did it.
    pub by: String,
    /// Their reason; empty if they gave none.
    pub why: String,
}

/// What undoing an import would change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct UndoPreviewView {
    /// How many loans would lose a state, or how many activities would be withdrawn.
    pub items: u64,
    /// How many earlier flags would be raised again.
    pub restored_flags: u64,
    /// How the announced measures would change; `None` if the caller may not know.
    pub measures: Option<Vec<ChangeView>>,
    /// Whether the counts cover only a part of a large import.
    pub partial: bool,
    /// How many applied items stay, because they replaced something or were reported again since.
    pub kept: u64,
    /// How many of the restored flags have to wait for the quota.
    pub over_quota: u64,
}

impl From<v1::Import> for ImportView {
    fn from(import: v1::Import) -> Self {
        let event = |v1::ImportEvent { at, by, why }| ImportEventView {
            at: time(at),
            by,
            why,
        };
        Self {
            id: import.id,
            state: import.state().into(),
            file: import.file.unwrap_or_default().into(),
            started: event(import.started.unwrap_or_default()),
            approval: Some(import.approval).filter(|id| *id != 0),
            answered: import.answered.map(event),
            undone: import.undone.map(event),
            applied: import.applied,
            irreversible: import.irreversible,
            can_undo: import.can_undo,
        }
    }
}

impl From<v1::ImportFile> for ImportFileView {
    fn from(file: v1::ImportFile) -> Self {
        Self {
            kind: file.kind().into(),
            name: file.name,
            digest: hex(&file.digest),
            items: file.items,
            changes: file.changes,
            refused: file.refused,
            measures: measures(&file.measures),
            as_of: time(file.as_of),
            applied_measure: file.applied_measure.map(Term::from_wire),
            correction: file.correction,
            backfill: file.backfill,
            list: some(file.list),
        }
    }
}

impl From<v1::PreviewUndoResponse> for UndoPreviewView {
    fn from(preview: v1::PreviewUndoResponse) -> Self {
        Self {
            items: preview.items,
            restored_flags: preview.restored_flags,
            measures: (!preview.measures_hidden).then(|| measures(&preview.measures)),
            partial: preview.partial,
            kept: preview.kept,
            over_quota: preview.over_quota,
        }
    }
}
