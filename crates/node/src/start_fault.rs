//! Whether a node that could not start can start later by itself, or needs somebody.

use std::error::Error;
use std::io::{self, ErrorKind};

use interlock_record::SigningFailed;
use interlock_store::StoreError;

use crate::custody::file_lock::LockError;
use crate::custody::last_signed::LastSignedError;

/// What another start would find.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StartFault {
    /// The same, until somebody has corrected a file, its owner or its mode.
    Lasting,
    /// Perhaps nothing: a full disk has room again, a signer is there, another process has ended.
    Passing,
}

/// The node's files do not fit its configuration. The message names the command that fixes it.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct NeedsOperator(pub String);

impl StartFault {
    /// Of the error with which a start ended; none: that does not tell.
    pub fn of(error: &anyhow::Error) -> Option<Self> {
        error.chain().find_map(of_cause)
    }
}

fn of_cause(cause: &(dyn Error + 'static)) -> Option<StartFault> {
    if cause.is::<NeedsOperator>() || is_wrong_password(cause) {
        return Some(StartFault::Lasting);
    }
    if let Some(error) = cause.downcast_ref::<io::Error>() {
        return of_io(error);
    }
    if let Some(error) = cause.downcast_ref::<StoreError>() {
        return Some(if error.is_lasting() { StartFault::Lasting } else { StartFault::Passing });
    }
    if let Some(error) = cause.downcast_ref::<SigningFailed>() {
        let is_away = matches!(error, SigningFailed::Unavailable(_) | SigningFailed::Unanswered(_));
        return Some(if is_away { StartFault::Passing } else { StartFault::Lasting });
    }
    if let Some(error) = cause.downcast_ref::<LastSignedError>() {
        return match error {
            LastSignedError::Io { error, .. } => of_io(error),
            LastSignedError::Lock(error) => of_lock(error),
            LastSignedError::Damaged { .. } | LastSignedError::OtherFeed { .. } => {
                Some(StartFault::Lasting)
            }
        };
    }
    cause.downcast_ref::<LockError>().and_then(of_lock)
}

/// Whether the cluster's database rejected the configured password.
pub(crate) fn is_wrong_password(cause: &(dyn Error + 'static)) -> bool {
    matches!(cause.downcast_ref(), Some(interlock_cluster::Error::WrongPassword(_)))
}

fn of_lock(error: &LockError) -> Option<StartFault> {
    match error {
        LockError::Held { .. } => Some(StartFault::Passing),
        LockError::Io { error, .. } => of_io(error),
    }
}

fn of_io(error: &io::Error) -> Option<StartFault> {
    match error.kind() {
        ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem => Some(StartFault::Lasting),
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded | ErrorKind::AddrInUse => {
            Some(StartFault::Passing)
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

    use anyhow::Context as _;

    use super::*;

    fn signed(kind: ErrorKind) -> anyhow::Error {
        let error = LastSignedError::Io { path: PathBuf::from("last-signed"), error: kind.into() };
        anyhow::Error::from(error).context("starting")
    }

    #[test]
    fn a_full_disk_passes_and_a_wrong_owner_lasts() {
        assert_eq!(StartFault::of(&signed(ErrorKind::PermissionDenied)), Some(StartFault::Lasting));
        assert_eq!(StartFault::of(&signed(ErrorKind::StorageFull)), Some(StartFault::Passing));
        let listening = Err::<(), _>(io::Error::from(ErrorKind::AddrInUse)).context("listening");
        let error = listening.expect_err("it is in use");
        assert_eq!(StartFault::of(&error), Some(StartFault::Passing));
        assert_eq!(StartFault::of(&anyhow::anyhow!("something else")), None);
    }
}
