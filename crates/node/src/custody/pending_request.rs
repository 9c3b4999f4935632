//! The last request to an external signer, in a small file beside `last-signed`. It is on disk
//! before the request is sent. The engine encodes and decodes it.
//!
//! The file is a sequence of entries, each with a count and a checksum, and the last complete one
//! is valid: a write that breaks off leaves the one before. The file is emptied once the record is
//! on disk.

use std::fs::File;
use std::io::{self, Read as _};
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

use interlock_node_transport::system::Mutex;
use interlock_record::{PendingRequest, SigningFailed};

use super::checksum;

const CHECK_DOMAIN: &[u8] = b"interlock/asked-for/v1\0";
/// Checksum, count and length come before an entry's content.
const HEAD_BYTES: usize = 32 + 8 + 8;

/// The file, open.
#[derive(Debug)]
pub struct PendingRequestFile {
    path: PathBuf,
    state: Mutex<FileState>,
}

#[derive(Debug)]
struct FileState {
    file: File,
    count: u64,
    /// The content of the last entry.
    last: Vec<u8>,
    /// Where the next entry goes.
    end: u64,
}

impl PendingRequestFile {
    /// Opens the file; makes an empty one where there is none.
    ///
    /// # Errors
    /// When it cannot be read or made.
    pub fn open(path: &Path) -> io::Result<Self> {
        let is_new = !path.try_exists()?;
        if is_new {
            super::make_parent(path)?;
        }
        let mut file = super::open_private(path)?;
        if is_new {
            super::sync_parent(path)?;
        }

        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let mut state = FileState {
            file,
            count: 0,
            last: Vec::new(),
            end: 0,
        };
        let mut rest = bytes.as_slice();
        while let Some((count, what, left)) = read(rest).filter(|(count, ..)| *count > state.count)
        {
            state.count = count;
            state.last = what.to_vec();
            state.end += (rest.len() - left.len()) as u64;
            rest = left;
        }

        Ok(Self {
            path: path.to_owned(),
            state: Mutex::new(state),
        })
    }
}

impl PendingRequest for PendingRequestFile {
    fn save(&self, request: &[u8]) -> Result<(), SigningFailed> {
        let mut state = self.state.lock();
        if state.last == request {
            return Ok(());
        }
        // Nothing that is still needed is overwritten.
        let offset = if state.last.is_empty() { 0 } else { state.end };
        let entry = write(state.count + 1, request);
        let written = state
            .file
            .write_all_at(&entry, offset)
            .and_then(|()| state.file.sync_data());
        written.map_err(|error| {
            let path = self.path.display();
            SigningFailed::Unavailable(format!("it is not asked, since {path} says: {error}"))
        })?;
        state.count += 1;
        state.end = offset + entry.len() as u64;
        request.clone_into(&mut state.last);
        Ok(())
    }

    fn load(&self) -> Vec<u8> {
        self.state.lock().last.clone()
    }

    fn clear(&self) {
        let mut state = self.state.lock();
        state.last.clear();
        if let Err(error) = state.file.set_len(0) {
            // After a restart the engine sees that the feed has gone on, and ignores the entry.
            tracing::warn!(path = %self.path.display(), %error, "cannot empty a file");
        }
    }
}

fn write(count: u64, what: &[u8]) -> Vec<u8> {
    let mut counted = count.to_be_bytes().to_vec();
    counted.extend((what.len() as u64).to_be_bytes());
    counted.extend(what);
    let mut entry = checksum(CHECK_DOMAIN, &counted).to_vec();
    entry.extend(counted);
    entry
}

/// Count and content of the first entry, and what comes behind it.
fn read(bytes: &[u8]) -> Option<(u64, &[u8], &[u8])> {
    let (check, counted) = bytes.split_at_checked(32)?;
    let count = u64::from_be_bytes(counted.get(..8)?.try_into().ok()?);
    let length = u64::from_be_bytes(counted.get(8..16)?.try_into().ok()?);
    let end = usize::try_from(length).ok()?.checked_add(HEAD_BYTES - 32)?;
    let (counted, rest) = counted.split_at_checked(end)?;
    (checksum(CHECK_DOMAIN, counted) == check).then_some((count, &counted[HEAD_BYTES - 32..], rest))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kept(path: &Path) -> Vec<u8> {
        PendingRequestFile::open(path).expect("it opens").load()
    }

    #[test]
    fn what_was_kept_last_is_known_again_until_it_is_written() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("asked-for");
        assert!(kept(&path).is_empty());
        for what in [&b"one"[..], b"one and two", b"three", b"three"] {
            let file = PendingRequestFile::open(&path).expect("it opens");
            file.save(what).expect("it is ours");
            assert_eq!((file.load(), kept(&path)), (what.to_vec(), what.to_vec()));
        }
        let file = PendingRequestFile::open(&path).expect("it opens");
        file.clear();
        assert!(file.load().is_empty() && kept(&path).is_empty());
        assert_eq!(std::fs::metadata(&path).expect("it is there").len(), 0);
        // What is given up is forgotten on disk too.
        file.save(b"four").expect("it is ours");
        file.save(b"").expect("it is ours");
        assert!(kept(&path).is_empty());
        file.save(b"5").expect("it is ours");
        assert_eq!(kept(&path), b"5");
    }

    #[test]
    fn a_write_that_breaks_off_leaves_the_one_before() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("asked-for");
        let file = PendingRequestFile::open(&path).expect("it opens");
        file.save(b"the first record").expect("it is ours");
        let before = std::fs::read(&path).expect("it is there");
        file.save(b"the first record and the second")
            .expect("it is ours");
        let after = std::fs::read(&path).expect("it is there");
        for cut in before.len()..after.len() {
            std::fs::write(&path, &after[..cut]).expect("it is ours");
            assert_eq!(kept(&path), b"the first record", "cut at {cut}");
        }
    }

    #[test]
    fn what_is_left_of_older_entries_does_not_count() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("asked-for");
        let file = PendingRequestFile::open(&path).expect("it opens");
        file.save(b"old 1").expect("it is ours");
        file.save(b"old 2").expect("it is ours");
        let old = std::fs::read(&path).expect("it is there");
        file.clear();
        file.save(b"new 3").expect("it is ours");
        // The disk had not heard that the file was emptied.
        let new = std::fs::read(&path).expect("it is there");
        std::fs::write(&path, [&new, &old[new.len()..]].concat()).expect("it is ours");
        assert_eq!(kept(&path), b"new 3");
    }
}
