//! Whether a node that could not start can start later by itself, or needs somebody.

use std::error::Error;
use std::io::{self, ErrorKind};

use interlock_node::config::NeedsOperator;
use interlock_node::custody::file_lock::LockError;
use interlock_node::custody::last_signed::LastSignedError;
use interlock_record::SigningFailed;
use interlock_store::StoreError;

use self::StartFailureKind::{Lasting, Passing};

/// What another start would find.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StartFailureKind {
    /// The same, until somebody has corrected a file, its owner or its mode.
    Lasting,
    /// Perhaps nothing: a full disk has room again, a signer is there, another process has ended.
    Passing,
}

impl StartFailureKind {
    /// Of the error with which a start ended; none: that does not tell.
    pub fn of(error: &anyhow::Error) -> Option<Self> {
        error.chain().find_map(of_cause)
    }
}

fn of_cause(cause: &(dyn Error + 'static)) -> Option<StartFailureKind> {
    if cause.is::<NeedsOperator>() || is_wrong_password(cause) {
        return Some(Lasting);
    }
    if let Some(error) = cause.downcast_ref::<io::Error>() {
        return of_io(error);
    }
    if let Some(error) = cause.downcast_ref::<StoreError>() {
        return Some(if error.is_lasting() { Lasting } else { Passing });
    }
    if let Some(error) = cause.downcast_ref::<SigningFailed>() {
        let is_away = matches!(
            error,
            SigningFailed::Unavailable(_) | SigningFailed::Unanswered(_)
        );
        return Some(if is_away { Passing } else { Lasting });
    }
    if let Some(error) = cause.downcast_ref::<LastSignedError>() {
        return match error {
            LastSignedError::Io { error, .. } => of_io(error),
            LastSignedError::Lock(error) => of_lock(error),
            LastSignedError::Damaged { .. } | LastSignedError::OtherFeed { .. } => Some(Lasting),
        };
    }
    cause.downcast_ref::<LockError>().and_then(of_lock)
}

/// Whether the cluster's database rejected the configured password.
pub(crate) fn is_wrong_password(cause: &(dyn Error + 'static)) -> bool {
    matches!(
        cause.downcast_ref(),
        Some(interlock_cluster::Error::WrongPassword(_))
    )
}

fn of_lock(error: &LockError) -> Option<StartFailureKind> {
    match error {
        LockError::Held { .. } => Some(Passing),
        LockError::Io { error, .. } => of_io(error),
    }
}

fn of_io(error: &io::Error) -> Option<StartFailureKind> {
    match error.kind() {
        ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem => Some(Lasting),
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded | ErrorKind::AddrInUse => Some(Passing),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

    use anyhow::Context as _;

    use super::*;

    fn signed(kind: ErrorKind) -> anyhow::Error {
        let error = LastSignedError::Io {
            path: PathBuf::from("last-signed"),
            error: kind.into(),
        };
        anyhow::Error::from(error).context("starting")
    }

    #[test]
    fn a_full_disk_passes_and_a_wrong_owner_lasts() {
        assert_eq!(
            StartFailureKind::of(&signed(ErrorKind::PermissionDenied)),
            Some(StartFailureKind::Lasting)
        );
        assert_eq!(
            StartFailureKind::of(&signed(ErrorKind::StorageFull)),
            Some(StartFailureKind::Passing)
        );
        let listening = Err::<(), _>(io::Error::from(ErrorKind::AddrInUse)).context("listening");
        let error = listening.expect_err("it is in use");
        assert_eq!(
            StartFailureKind::of(&error),
            Some(StartFailureKind::Passing)
        );
        assert_eq!(
            StartFailureKind::of(&anyhow::anyhow!("something else")),
            None
        );
    }
}
