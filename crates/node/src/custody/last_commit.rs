//! The file `last-signed.commit`: what the store had after its last commit. It is outside the store,
//! so that it shows when the store has lost commits.
//!
//! It is written after each commit, and nobody waits until it is on disk. So it is right after the
//! process was killed; after a power cut it may be some seconds old. It never names a commit that
//! the store has not on disk.
//!
//! The file also has the secret for [`Salts`], which must outlast the store too.
//!
//! A node goes on without the file, and warns: nodes ran before there was one, and their directory
//! may allow no new files.

use std::fs::File;
use std::io::{self, Read as _};
use std::os::unix::fs::{FileExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use interlock_engine::ledger::rows::{CountersRow, StoredRow};
use interlock_engine::ledger::{Changes, Column, MetaKey};
use interlock_node_transport::system::clock::{Clock, random};
use interlock_node_transport::system::threads::run_blocking;
use interlock_record::{Time, hex, unhex};
use interlock_store::{LastCommit, Store, StoreError};
use tokio_util::sync::CancellationToken;

use crate::custody::salts::Salts;

/// The file has two places of this size, written in turn: one of them is whole whenever a write
/// breaks off.
const SLOT_BYTES: usize = 512;
const SLOTS: usize = 2;
/// It has a secret.
const MODE: u32 = 0o600;
const TITLE: &str = "interlock last commit, version 1";
const CHECK_DOMAIN: &[u8] = b"interlock/last-commit/v1\0";
/// How often the file is flushed to disk.
const SYNC_EVERY: Duration = Duration::from_secs(10);

/// The file, open.
#[derive(Debug)]
pub struct LastCommitFile {
    path: PathBuf,
    /// None: it can be neither opened nor made.
    file: Option<File>,
    last: Option<LastCommit>,
    last_run: Option<Time>,
    salts: Salts,
    /// How often it was written.
    count: u64,
    /// Whether the last write failed, which is logged once.
    is_failing: bool,
    clock: Clock,
}

impl LastCommitFile {
    /// Opens the file, or makes an empty one.
    ///
    /// # Errors
    /// When the system has no random bytes for a new secret.
    pub fn open(path: &Path, clock: Clock) -> io::Result<Self> {
        let (file, slot) = match open_and_read(path) {
            Ok((file, slot)) => (Some(file), slot),
            Err(error) => {
                tracing::warn!(
                    file = %path.display(),
                    %error,
                    "the store's last commit is not known outside of it: a loss may go unnoticed"
                );
                (None, None)
            }
        };
        let (last, salts, count) = match slot {
            Some(Slot { last, salts, count }) => (Some(last), salts, count),
            None => (None, Salts::new(random()?), 0),
        };
        let last_run = last.map(|last| last.at);
        Ok(Self {
            path: path.to_owned(),
            file,
            last,
            last_run,
            salts,
            count,
            is_failing: false,
            clock,
        })
    }

    /// Reads the file, if it is there and names a commit.
    ///
    /// # Errors
    /// When it cannot be read.
    pub fn look(path: &Path) -> io::Result<Option<LastCommit>> {
        match File::open(path) {
            Ok(file) => Ok(read(&file)?.map(|slot| slot.last)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// The last commit, as far as the file knows.
    pub const fn last(&self) -> Option<LastCommit> {
        self.last
    }

    /// When the previous process last wrote the file.
    pub const fn last_run(&self) -> Option<Time> {
        self.last_run
    }

    /// Makes salts with the file's secret.
    pub fn salts(&self) -> Salts {
        self.salts.clone()
    }

    /// Takes the secret that all nodes of a cluster share.
    pub fn set_salts(&mut self, salts: Salts) {
        self.salts = salts;
    }

    /// Notes what the store has. All of it must be on disk.
    ///
    /// # Errors
    /// When the store cannot be read.
    pub fn follow(&mut self, store: &Store) -> Result<(), StoreError> {
        self.remember(store.last_commit(self.clock.now())?);
        Ok(())
    }

    /// Notes a commit of these changes to the store.
    pub fn note(&mut self, store: &Store, changes: &Changes) {
        let Some(mut last) = self.last else { return };
        let counters = changes
            .get(Column::Meta, MetaKey::Counters.bytes())
            .flatten();
        if let Some(Ok(counters)) = counters.map(<CountersRow as StoredRow>::decode) {
            last.entries = counters.journal;
            last.records = counters.arrivals;
        }
        last.store = store.id();
        last.row = store.last_row();
        last.at = self.clock.now();
        self.remember(last);
    }

    /// A failure is logged: the file then names an earlier commit, which does no harm.
    fn remember(&mut self, last: LastCommit) {
        self.last = Some(last);
        let Some(file) = &self.file else { return };
        self.count += 1;
        let offset = (self.count % SLOTS as u64) * SLOT_BYTES as u64;
        let slot = Slot {
            last,
            salts: self.salts.clone(),
            count: self.count,
        };
        let written = file.write_all_at(&slot.encode(), offset);
        if let Err(error) = &written
            && !self.is_failing
        {
            let file = self.path.display();
            tracing::warn!(%file, %error, "cannot note the store's last commit");
        }
        self.is_failing = written.is_err();
    }

    /// Flushes the file to disk now and then, until the node shuts down.
    ///
    /// # Errors
    /// When the file cannot be opened once more.
    pub fn sync_forever(
        &self,
        shutdown: &CancellationToken,
    ) -> io::Result<impl Future<Output = ()> + Send + use<>> {
        let file = self.file.as_ref().map(File::try_clone).transpose()?;
        let shutdown = shutdown.clone();
        Ok(async move {
            let Some(file) = file else { return };
            loop {
                tokio::select! {
                    () = tokio::time::sleep(SYNC_EVERY) => {}
                    () = shutdown.cancelled() => return,
                }
                let Ok(file) = file.try_clone() else { continue };
                // An error shows in the next write.
                let _ = run_blocking(move || file.sync_data()).await;
            }
        })
    }
}

/// One of the file's two places.
struct Slot {
    last: LastCommit,
    salts: Salts,
    /// How often the file had been written.
    count: u64,
}

/// Opens the file, or makes an empty one, and reads the place that was written last.
fn open_and_read(path: &Path) -> io::Result<(File, Option<Slot>)> {
    let file = super::open_private(path)?;
    file.set_permissions(std::fs::Permissions::from_mode(MODE))?;
    let slot = read(&file)?;
    if slot.is_none() {
        if file.metadata()?.len() > 0 {
            let file = path.display();
            tracing::warn!(%file, "this file is damaged, so the node cannot check whether the store has lost commits");
        }
        // A new file's name has to outlast a power cut.
        super::sync_parent(path)?;
    }
    Ok((file, slot))
}

/// The place that was written last.
fn read(file: &File) -> io::Result<Option<Slot>> {
    let mut bytes = Vec::new();
    file.take((SLOTS * SLOT_BYTES) as u64)
        .read_to_end(&mut bytes)?;
    Ok(bytes
        .chunks(SLOT_BYTES)
        .filter_map(Slot::decode)
        .max_by_key(|slot| slot.count))
}

impl Slot {
    fn encode(&self) -> Vec<u8> {
        let Self {
            last:
                LastCommit {
                    store,
                    row,
                    entries,
                    records,
                    at,
                },
            salts,
            count,
        } = self;
        let text = format!(
            "{TITLE}\nstore = {}\nrow = {row}\nentries = {entries}\nrecords = {records}\n\
             at = {}\nsecret = {}\ncount = {count}\n",
            hex(store),
            at.micros(),
            hex(salts.secret()),
        );
        let mut bytes = super::with_checksum(CHECK_DOMAIN, &text).into_bytes();
        bytes.resize(SLOT_BYTES, b'\n');
        bytes
    }

    /// None where a write broke off, or there never was one.
    fn decode(bytes: &[u8]) -> Option<Self> {
        let mut lines = std::str::from_utf8(bytes).ok()?.lines();
        let mut value = |name: &str| lines.next()?.strip_prefix(name);
        value(TITLE)?;
        let last = LastCommit {
            store: unhex(value("store = ")?)?.try_into().ok()?,
            row: value("row = ")?.parse().ok()?,
            entries: value("entries = ")?.parse().ok()?,
            records: value("records = ")?.parse().ok()?,
            at: Time::from_micros(value("at = ")?.parse().ok()?)?,
        };
        let salts = Salts::new(unhex(value("secret = ")?)?.try_into().ok()?);
        let slot = Self {
            last,
            salts,
            count: value("count = ")?.parse().ok()?,
        };
        // There is one spelling, so this checks the checksum too.
        (slot.encode() == bytes).then_some(slot)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn last(row: u64) -> LastCommit {
        let at = Time::from_micros(i64::try_from(row).expect("small")).expect("a time");
        LastCommit {
            store: *b"a store!",
            row,
            entries: row / 2,
            records: row / 3,
            at,
        }
    }

    #[test]
    fn the_last_commit_is_known_again_also_after_a_write_that_broke_off() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("last-signed.commit");
        assert_eq!(LastCommitFile::look(&path).expect("it is ours"), None);
        let open = || LastCommitFile::open(&path, Clock::system()).expect("it is ours");
        assert_eq!(open().last(), None, "empty");
        for row in 1..6 {
            let mut file = open();
            let before = std::fs::read(&path).expect("it is there");
            file.remember(last(row));
            assert_eq!(
                LastCommitFile::look(&path).expect("it is ours"),
                Some(last(row))
            );
            let after = std::fs::read(&path).expect("it is there");
            for cut in (0..before.len()).step_by(50) {
                std::fs::write(&path, [&after[..cut], &before[cut..]].concat()).expect("ours");
                let known = LastCommitFile::look(&path)
                    .expect("it is ours")
                    .expect("one of them");
                assert!(
                    [row - 1, row].contains(&known.row),
                    "cut at {cut}: {known:?}"
                );
            }
            std::fs::write(&path, after).expect("ours");
        }
    }
}
