//! The store: backups, restarts, losses, erasure and retention.

mod backup_job;
mod backups;
mod compact_rows;
pub(crate) mod erasure;
mod journal_retention;
mod losses;
mod recovery;
mod restarts;
mod retention;
mod snapshots;
