//! The stored state of this member's applications and loans.

use interlock_record::{Activity, ActivityKind, SubjectTag, Time, WithdrawCause};

use crate::ledger::Result;
use crate::replica::evidence::known::EvidenceReader;
use crate::replica::publish::activities::{activities_of_case, recorded};
use crate::replica::publish::import_claims::UndoScope;

/// A change to one application or loan.
#[derive(Debug, Clone)]
pub enum ActivityChange {
    /// Record it.
    Record(Activity),
    /// Close those with this case number, of one kind or both.
    Close(Option<ActivityKind>, String, WithdrawCause),
}

/// The state of one of this member's applications or loans.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ActivityState {
    /// Not recorded for this borrower.
    Unknown,
    /// Recorded and not closed.
    Open,
    /// Repaid or successfully disputed, so that recording it again has no effect.
    Ended,
    /// Withdrawn for another cause.
    Withdrawn,
}

/// The application or loan that a change names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StoredActivity {
    /// Its state.
    pub state: ActivityState,
    /// Whether it is closed but still history, so that closing it as an error would remove it.
    pub is_history: bool,
    /// Whether the undo that is being previewed leaves it alone.
    pub is_kept: bool,
    /// The time of the record that has the activity.
    pub recorded_at: Option<Time>,
}

impl EvidenceReader<'_> {
    /// Finds what a change names under these tags. With `undo`, it also says whether that undo applies.
    ///
    /// # Errors
    /// [`LedgerError`](crate::ledger::LedgerError).
    pub fn stored_activity(
        self,
        tags: impl IntoIterator<Item = SubjectTag>,
        change: &ActivityChange,
        undo: Option<&mut UndoScope<'_>>,
    ) -> Result<StoredActivity> {
        let history = self.history(tags)?;
        let (kind, case) = match change {
            ActivityChange::Record(it) => (Some(it.kind), it.case_ref.clone().unwrap_or_default()),
            ActivityChange::Close(kind, case, _) => (*kind, case.clone()),
        };

        let mut own = Vec::new();
        for on in &history.tags {
            own.extend(activities_of_case(&on.known, self.member, (on.tag, &case)));
        }
        own.retain(|it| kind.is_none_or(|kind| kind == it.kind));

        let (state, id) = match change {
            ActivityChange::Record(activity) => match recorded(activity, &history) {
                Some(id) if own.iter().any(|it| it.id == id && it.is_withdrawn) => {
                    (ActivityState::Ended, Some(id))
                }
                Some(id) => (ActivityState::Open, Some(id)),
                None => match own.iter().rfind(|it| it.is_withdrawn) {
                    Some(it) => (ActivityState::Withdrawn, Some(it.id)),
                    None => (ActivityState::Unknown, None),
                },
            },
            ActivityChange::Close(..) => {
                match (own.iter().rfind(|it| !it.is_withdrawn), own.last()) {
                    (Some(it), _) => (ActivityState::Open, Some(it.id)),
                    (_, Some(it)) if history.has_ended_activity(it) => {
                        (ActivityState::Ended, Some(it.id))
                    }
                    (_, Some(it)) => (ActivityState::Withdrawn, Some(it.id)),
                    (None, None) => (ActivityState::Unknown, None),
                }
            }
        };

        let placed = history.own_statements().find(|it| Some(it.id) == id);
        let is_history = own
            .iter()
            .any(|it| Some(it.id) == id && it.is_withdrawn && !it.is_retracted);
        let recorded_at = placed.map(|it| it.position.time);
        let is_kept = match (id, undo) {
            (Some(id), Some(scope)) => !history.is_undone(id, scope)?,
            _ => false,
        };
        Ok(StoredActivity {
            state,
            is_history,
            is_kept,
            recorded_at,
        })
    }
}
