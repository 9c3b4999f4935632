//! The file `last-signed`: which record the feed's key signed last. It is outside the store, so
//! that restoring the store from a backup does not reset it.
//!
//! The file is text in two slots of the same size that are written in turn, each with a count and a
//! checksum, so that a write that breaks off leaves the previous slot. Whoever has it open holds its
//! lock.

use std::fs::{File, OpenOptions};
use std::io::{self, Read as _, Write as _};
use std::os::unix::fs::{FileExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use interlock_record::{FeedId, Signer};
use interlock_types::claims::SignedHead;

use super::file_lock::{LockError, lock};

/// The size of a slot: what disks write at once.
const SLOT_BYTES: usize = 4_096;
const SLOTS: usize = 2;
const TITLE: &str = "interlock last signed, version 1";
const CHECK_DOMAIN: &[u8] = b"interlock/last-signed/v1\0";

/// What is wrong with the file.
#[derive(Debug, thiserror::Error)]
pub enum LastSignedError {
    /// It cannot be read or written.
    #[error("{}: {error}", path.display())]
    Io {
        /// The file.
        path: PathBuf,
        /// Why not.
        error: io::Error,
    },
    /// It is not what this program wrote.
    #[error(
        "{}: both of its slots are damaged: if you are sure that the store is up to date, move the \
         file away, and a new one is made from the store",
        path.display()
    )]
    Damaged {
        /// The file.
        path: PathBuf,
    },
    /// Another process signs with it.
    #[error(transparent)]
    Lock(#[from] LockError),
    /// It is about another feed.
    #[error("{}: expected the last signed record of feed {expected}, but it belongs to {found}", path.display())]
    OtherFeed {
        /// The file.
        path: PathBuf,
        /// The feed that it should be about.
        expected: FeedId,
        /// The feed that it names.
        found: String,
    },
}

impl LastSignedError {
    pub(super) fn io(path: &Path) -> impl Fn(io::Error) -> Self + Copy {
        move |error| Self::Io {
            path: path.to_owned(),
            error,
        }
    }
}

/// The file, open.
#[derive(Debug)]
pub struct LastSigned {
    path: PathBuf,
    file: File,
    feed: FeedId,
    /// How often it was written.
    count: u64,
    head: Option<SignedHead>,
    signer: Option<Arc<dyn Signer>>,
}

impl LastSigned {
    /// Opens the file of a feed and locks it; makes an empty one where there is none.
    ///
    /// # Errors
    /// [`LastSignedError`].
    pub fn open(path: &Path, feed: FeedId) -> Result<Self, LastSignedError> {
        let failed = LastSignedError::io(path);
        if !path.try_exists().map_err(failed)? {
            make(path)?;
        }
        let file = OpenOptions::new()
            .read(true)
            .write(true)
            .open(path)
            .map_err(failed)?;
        lock(&file, path)?;

        let mut bytes = Vec::new();
        // One byte more than the file should have, so that a longer file is found to be damaged.
        let most = (SLOTS * SLOT_BYTES + 1) as u64;
        (&file).take(most).read_to_end(&mut bytes).map_err(failed)?;
        let damaged = || LastSignedError::Damaged {
            path: path.to_owned(),
        };
        if bytes.len() != SLOTS * SLOT_BYTES {
            return Err(damaged());
        }

        // A write that broke off leaves one slot invalid. The other then has the previous record.
        let slots = bytes.chunks(SLOT_BYTES).filter_map(Slot::read);
        let mut this = Self {
            path: path.to_owned(),
            file,
            feed,
            count: 0,
            head: None,
            signer: None,
        };
        match slots.max_by_key(|slot| slot.count) {
            Some(slot) if slot.feed != feed.to_string() => {
                return Err(LastSignedError::OtherFeed {
                    path: this.path,
                    expected: feed,
                    found: slot.feed,
                });
            }
            Some(slot) => {
                this.count = slot.count;
                this.head = Some(slot.head);
            }
            None if bytes.iter().all(|byte| *byte == b'\n') => {}
            None => return Err(damaged()),
        }
        Ok(this)
    }

    /// As [`Self::open`], but uses `PATH.N` for feed N if `path` belongs to another of the member's
    /// feeds, as it does after a key rotation. The old feed keeps its protection.
    ///
    /// # Errors
    /// [`LastSignedError`].
    pub fn open_for_node(path: &Path, feed: FeedId) -> Result<Self, LastSignedError> {
        let numbered = &path.with_added_extension(feed.number.0.to_string());
        match Self::open(path, feed) {
            Err(LastSignedError::OtherFeed { found, .. })
                if found.starts_with(&format!("{}/", feed.member)) =>
            {
                Self::open(numbered, feed)
            }
            // The old feed's file has been deleted since.
            Ok(empty) if empty.head.is_none() && numbered.exists() => Self::open(numbered, feed),
            opened => opened,
        }
    }

    /// Clears this signer's pending request whenever a record is remembered here.
    #[must_use]
    pub fn signed_by(self, signer: Arc<dyn Signer>) -> Self {
        Self {
            signer: Some(signer),
            ..self
        }
    }

    /// Whether the signer remembers what it signed, so that no signed record may get lost.
    pub fn signer_remembers(&self) -> bool {
        self.signer
            .as_ref()
            .is_some_and(|signer| signer.pending_request().is_some())
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// The record that was signed last, as far as the file knows.
    pub const fn head(&self) -> Option<SignedHead> {
        self.head
    }

    /// Remembers a record; on disk when this returns.
    ///
    /// # Errors
    /// When it cannot be written. The signature must not be used then.
    pub fn remember(&mut self, head: SignedHead) -> Result<(), LastSignedError> {
        self.open_replacement()?;
        let count = self.count + 1;
        let slot = Slot {
            feed: self.feed.to_string(),
            head,
            count,
        };
        // The slot that does not have the latest count.
        let offset = (count % SLOTS as u64) * SLOT_BYTES as u64;
        self.file
            .write_all_at(&slot.write(), offset)
            .and_then(|()| self.file.sync_data())
            .map_err(LastSignedError::io(&self.path))?;

        self.count = count;
        self.head = Some(head);
        if let Some(pending) = self
            .signer
            .as_ref()
            .and_then(|signer| signer.pending_request())
        {
            pending.clear();
        }
        Ok(())
    }

    /// Remembers a record that another holder of the key has signed, unless a later one is known.
    ///
    /// # Errors
    /// If the file cannot be written.
    pub fn catch_up(&mut self, head: Option<SignedHead>) -> Result<(), LastSignedError> {
        let known = self.head.map_or(0, |head| head.sequence);
        head.filter(|head| head.sequence > known)
            .map_or(Ok(()), |head| self.remember(head))
    }

    /// If somebody has replaced or removed the file since it was opened, opens and locks what is there
    /// now: that is what a second process locks, and what the next start reads.
    fn open_replacement(&mut self) -> Result<(), LastSignedError> {
        if names(&self.path, &self.file).map_err(LastSignedError::io(&self.path))? {
            return Ok(());
        }
        let there = Self::open(&self.path, self.feed)?;
        tracing::warn!(
            file = %self.path.display(),
            "was replaced or removed while this process used it: the next signed record goes to the file that is there now"
        );
        self.file = there.file;
        self.count = there.count.max(self.count);
        Ok(())
    }
}

/// Whether a path still names an open file.
fn names(path: &Path, file: &File) -> io::Result<bool> {
    let open = file.metadata()?;
    match std::fs::metadata(path) {
        Ok(there) => Ok((there.dev(), there.ino()) == (open.dev(), open.ino())),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}

/// An empty file, on disk with its name. Of two processes that make it at the same time, the second
/// takes that of the first.
fn make(path: &Path) -> Result<(), LastSignedError> {
    let failed = LastSignedError::io(path);
    super::make_parent(path).map_err(failed)?;
    let new = path.with_extension("new");
    let file = super::open_private(&new).map_err(failed)?;
    lock(&file, &new)?;
    if path.try_exists().map_err(failed)? {
        let _ = std::fs::remove_file(&new);
        return Ok(());
    }
    fill(&file, &new, path).map_err(failed)
}

fn fill(mut file: &File, new: &Path, path: &Path) -> io::Result<()> {
    file.set_len(0)?;
    file.write_all(&[b'\n'; SLOTS * SLOT_BYTES])?;
    file.sync_all()?;
    std::fs::rename(new, path)?;
    super::sync_parent(path)
}

/// The content of a slot.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Slot {
    feed: String,
    head: SignedHead,
    count: u64,
}

impl Slot {
    fn write(&self) -> Vec<u8> {
        let text = format!(
            "{TITLE}\nfeed = {}\nsequence = {}\nrecord = {}\ncount = {}\n",
            self.feed, self.head.sequence, self.head.id, self.count
        );
        let mut bytes = super::with_checksum(CHECK_DOMAIN, &text).into_bytes();
        bytes.resize(SLOT_BYTES, b'\n');
        bytes
    }

    /// Nothing, where a write broke off or there never was one.
    fn read(bytes: &[u8]) -> Option<Self> {
        let text = std::str::from_utf8(bytes).ok()?;
        let mut lines = text.lines();
        let mut value = |name: &str| lines.next()?.strip_prefix(name).map(str::to_owned);
        value(TITLE)?;
        let slot = Self {
            feed: value("feed = ")?,
            head: SignedHead {
                sequence: value("sequence = ")?.parse().ok()?,
                id: value("record = ")?.parse().ok()?,
            },
            count: value("count = ")?.parse().ok()?,
        };
        // One spelling: this checks the checksum too.
        (slot.write() == bytes).then_some(slot)
    }
}

#[cfg(test)]
mod tests {
    use interlock_record::{FeedNumber, RecordId};

    use super::*;

    impl LastSigned {
        /// A file that cannot be written.
        pub(crate) fn broken(path: &Path, feed: FeedId) -> Self {
            let file = OpenOptions::new()
                .write(true)
                .open(path)
                .expect("it is there");
            Self {
                path: path.to_owned(),
                file,
                feed,
                count: 0,
                head: None,
                signer: None,
            }
        }
    }

    fn feed(number: u32) -> FeedId {
        FeedId {
            member: "acme".parse().expect("valid"),
            number: FeedNumber(number),
        }
    }

    fn head(sequence: u64) -> SignedHead {
        SignedHead {
            sequence,
            id: RecordId([u8::try_from(sequence % 251).unwrap_or(0); 32]),
        }
    }

    fn kept(path: &Path) -> Option<SignedHead> {
        LastSigned::open(path, feed(1)).expect("it opens").head()
    }

    #[test]
    fn the_last_that_was_remembered_is_known_again() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("last-signed");
        assert_eq!(kept(&path), None, "made, and empty");
        assert_eq!(kept(&path), None, "opened, and empty");
        for sequence in 1..=5 {
            let mut file = LastSigned::open(&path, feed(1)).expect("it opens");
            file.remember(head(sequence)).expect("it is ours");
            assert_eq!(file.head(), Some(head(sequence)));
            drop(file);
            assert_eq!(kept(&path), Some(head(sequence)));
        }
        // An operator may force a node to sign on an older head.
        let mut file = LastSigned::open(&path, feed(1)).expect("it opens");
        file.remember(head(2)).expect("it is ours");
        drop(file);
        assert_eq!(kept(&path), Some(head(2)));
        let other = LastSigned::open(&path, feed(2))
            .expect_err("of another feed")
            .to_string();
        assert!(
            other.contains("acme/2") && other.contains("acme/1"),
            "{other}"
        );
    }

    #[test]
    fn a_file_that_was_replaced_or_removed_is_taken_up_where_it_is_now() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let (path, copy) = (dir.path().join("last-signed"), dir.path().join("copy"));
        let mut file = LastSigned::open(&path, feed(1)).expect("it opens");
        file.remember(head(1)).expect("it is ours");
        std::fs::copy(&path, &copy).expect("both are ours");
        for sequence in 2..=4 {
            file.remember(head(sequence)).expect("it is ours");
        }
        // An operator puts an old copy in its place.
        std::fs::rename(&copy, &path).expect("both are ours");
        file.remember(head(5)).expect("it is ours");
        let error = LastSigned::open(&path, feed(1))
            .expect_err("it is locked")
            .to_string();
        assert!(
            error.contains("last-signed is in use by process"),
            "{error}"
        );
        std::fs::remove_file(&path).expect("it is ours");
        file.remember(head(6)).expect("it is ours");
        drop(file);
        assert_eq!(kept(&path), Some(head(6)));

        // A second process has taken the new file: the first signs no more.
        let mut first = LastSigned::open(&path, feed(1)).expect("it opens");
        std::fs::remove_file(&path).expect("it is ours");
        let mut second = LastSigned::open(&path, feed(1)).expect("nobody has the new file");
        let error = first.remember(head(7)).expect_err("the second has it");
        assert!(matches!(error, LastSignedError::Lock(_)), "{error}");
        second.remember(head(7)).expect("it is its own");
    }

    #[test]
    fn a_write_that_breaks_off_leaves_the_one_before() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("last-signed");
        let mut file = LastSigned::open(&path, feed(1)).expect("it opens");
        file.remember(head(1)).expect("it is ours");
        let before = std::fs::read(&path).expect("it is there");
        file.remember(head(2)).expect("it is ours");
        let after = std::fs::read(&path).expect("it is there");
        drop(file);
        for cut in (0..before.len()).step_by(7) {
            let torn = [&after[..cut], &before[cut..]].concat();
            std::fs::write(&path, &torn).expect("it is ours");
            let known = kept(&path).expect("one of the two");
            assert!(
                [head(1), head(2)].contains(&known),
                "cut at {cut}: {known:?}"
            );
        }
    }

    #[test]
    fn damage_is_told() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("last-signed");
        LastSigned::open(&path, feed(1))
            .expect("it opens")
            .remember(head(1))
            .expect("it is ours");
        let good = std::fs::read(&path).expect("it is there");
        let text = String::from_utf8_lossy(&good).into_owned();
        let at = text.find("sequence").expect("it is there");
        for at in at..at + 200 {
            let mut bad = good.clone();
            bad[at] ^= 1;
            std::fs::write(&path, bad).expect("it is ours");
            let error = LastSigned::open(&path, feed(1)).expect_err("damaged");
            assert!(matches!(error, LastSignedError::Damaged { .. }), "{error}");
        }
        for wrong in [&good[1..], &[&good[..], b"\n"].concat(), b""] {
            std::fs::write(&path, wrong).expect("it is ours");
            let error = LastSigned::open(&path, feed(1)).expect_err("damaged");
            assert!(matches!(error, LastSignedError::Damaged { .. }), "{error}");
        }
    }
}
