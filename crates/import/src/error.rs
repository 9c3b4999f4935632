//! Why an import stopped.

use std::{fmt, io};

use interlock_client::view::ChangeView;
use interlock_tables::{Cause, CauseKind, FileErrors, TableError, cause};

use crate::Guesses;

/// Why an import stopped. A problem with single rows is not an error: see [`Rows`](crate::Rows).
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The file or the map is unusable. Nothing changed.
    #[error(transparent)]
    File(#[from] FileErrors),
    /// The file has a header, a code or a notation that its map does not cover. Nothing changed.
    #[error(transparent)]
    MapOutdated(FileErrors),
    /// The file has other titles, codes or formats than ours, and no confirmed map. Nothing changed.
    #[error("{file} needs a confirmed map: {guesses}")]
    MapRequired {
        /// The file's name.
        file: String,
        /// What a draft would guess.
        guesses: Guesses,
    },
    /// The file looks like a list of applications, and no kind was given. Nothing changed.
    #[error(
        "column {0:?} suggests applications, but the file does not say whether they became loans"
    )]
    KindNeeded(String),
    /// A loan is in arrears, and neither the file nor the caller gives a measure. Nothing changed.
    #[error("the file does not say which measure you applied to overdue loans")]
    MeasureNeeded,
    /// The node does not accept the date of a list of loans. Nothing changed.
    #[error("the date of the list is not accepted: {0}")]
    InvalidDate(String),
    /// The file to undo matches no import at the node. Nothing changed.
    #[error(
        "the node has no import of this file, so nothing was undone. If the file has changed since its import, find the import with `interlock imports list`, and run `interlock imports undo ID`. If it is not listed, add --since TIME to withdraw the file's rows that were recorded from then on"
    )]
    UnknownImport,
    /// More customers would be removed than allowed. Nothing changed.
    #[error(
        "{missing} of {known} customers are not in the file, and their measures would be lifted: nothing was done"
    )]
    TooManyRemovals {
        /// How many would be removed.
        missing: usize,
        /// How many are registered.
        known: usize,
    },
    /// The import waits for a second person. Nothing changed.
    #[error(
        "nothing was sent yet: import {import} waits for a second person to approve request {approval}"
    )]
    ApprovalPending {
        /// The import's id.
        import: u64,
        /// The id of the request for approval.
        approval: u64,
    },
    /// The import would exceed its approved effect, and waits for another approval. Earlier batches
    /// stay applied. To continue, make a new plan.
    #[error(
        "import {import} would exceed its approved effect, and waits for a second person to approve request {approval}"
    )]
    EffectExceeded {
        /// The import's id.
        import: u64,
        /// The id of the new request for approval.
        approval: u64,
        /// How many items have changed something so far, in this run and in earlier ones.
        applied: u64,
        /// The effect that now needs approval; empty if the caller may not see it.
        measures: Vec<ChangeView>,
    },
    /// A call failed. While applying, earlier calls have taken effect.
    #[error(transparent)]
    Node(#[from] interlock_client::Error),
    /// The refused rows could not be written.
    #[error(transparent)]
    Write(#[from] io::Error),
}

impl Error {
    pub(crate) fn at(file: &str, line: u64, cause: Cause) -> Self {
        TableError::new(file, line, cause).into()
    }

    /// A mistake in a map file.
    pub(crate) fn in_map(file: &str, line: u64, text: impl fmt::Display) -> Self {
        Self::at(file, line, cause!(Other, text))
    }

    /// Whether confirming a map, or confirming it again, may make the file readable.
    pub fn asks_for_map(&self) -> bool {
        let kinds = [
            CauseKind::AbsentTitle,
            CauseKind::DuplicateColumn,
            CauseKind::MissingColumn,
            CauseKind::MissingTitle,
            CauseKind::Misspelt,
            CauseKind::NoHeader,
            CauseKind::NoMappedHeader,
            CauseKind::NoSuchSheet,
            CauseKind::WhichSheet,
        ];
        match self {
            Self::MapRequired { .. } | Self::MapOutdated(_) => true,
            Self::File(errors) => errors
                .listed
                .iter()
                .any(|it| kinds.contains(&it.cause.kind())),
            _ => false,
        }
    }
}

impl From<TableError> for Error {
    fn from(error: TableError) -> Self {
        Self::File(error.into())
    }
}
