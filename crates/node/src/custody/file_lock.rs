//! Locks of the files that belong to a feed's key. Two processes that sign with one key can give one
//! number to two records, which forks the feed. So whoever signs holds a lock of the key's file and
//! one of the file that remembers what was signed last; a second process says who that is.
//!
//! The system releases a lock when the process that holds it ends, however it ends.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use rustix::fs::{FlockOperation, flock, fstat, major, minor};
use rustix::io::Errno;

/// How long to wait for a lock: after a restart the process before may still be ending. Shorter than
/// [`SIGNER_TIMEOUT`](super::external::SIGNER_TIMEOUT), so that a signer that a node starts can say
/// why it ends before the node ends it.
pub const LOCK_WAIT: Duration = Duration::from_secs(1);
/// How often to try meanwhile.
const TRY_EVERY: Duration = Duration::from_millis(50);
/// The most words of the holder's command line that are shown: its arguments may be secret.
const MAX_SHOWN_WORDS: usize = 3;
/// How often `/proc/locks` is searched for the holder.
const MAX_SEARCHES: usize = 8;

/// A file cannot be locked.
#[derive(Debug, thiserror::Error)]
pub enum LockError {
    /// Another process holds the lock.
    #[error(
        "{} is in use by {holder}: two processes that sign with one key fork its feed permanently, so \
         stop that one first",
        path.display()
    )]
    Held {
        /// The file.
        path: PathBuf,
        /// Which process.
        holder: String,
    },
    /// The file cannot be opened, or the system fails.
    #[error("cannot lock {}: {error}", path.display())]
    Io {
        /// The file.
        path: PathBuf,
        /// Why not.
        error: io::Error,
    },
}

/// The lock of a feed's key; released when dropped.
#[derive(Debug)]
pub struct KeyLock {
    _file: File,
}

impl KeyLock {
    /// Locks the file of a key, which is not changed.
    ///
    /// # Errors
    /// [`LockError`].
    pub fn acquire(path: &Path) -> Result<Self, LockError> {
        let file = File::open(path).map_err(|error| LockError::Io {
            path: path.to_owned(),
            error,
        })?;
        lock(&file, path)?;
        Ok(Self { _file: file })
    }
}

/// Locks an open file until it is closed. Waits up to [`LOCK_WAIT`] for the process that holds it. A
/// file system without locks is reported in the log, and is no error.
///
/// # Errors
/// [`LockError`].
pub(super) fn lock(file: &File, path: &Path) -> Result<(), LockError> {
    lock_within(LOCK_WAIT, file, path)
}

fn lock_within(wait: Duration, file: &File, path: &Path) -> Result<(), LockError> {
    let begun = Instant::now();
    loop {
        match flock(file, FlockOperation::NonBlockingLockExclusive) {
            Ok(()) => return Ok(()),
            Err(Errno::INTR) => {}
            Err(Errno::WOULDBLOCK) if begun.elapsed() < wait => std::thread::sleep(TRY_EVERY),
            Err(Errno::WOULDBLOCK) => {
                return Err(LockError::Held {
                    path: path.to_owned(),
                    holder: holder_of(file),
                });
            }
            // Network file systems without a lock service, and those that lock only what may be
            // written.
            Err(error @ (Errno::NOLCK | Errno::OPNOTSUPP | Errno::NOSYS | Errno::BADF)) => {
                tracing::warn!(
                    file = %path.display(),
                    %error,
                    "its file system cannot lock this file: nothing stops a second process from signing with the same key, which forks the feed permanently"
                );
                return Ok(());
            }
            Err(error) => {
                return Err(LockError::Io {
                    path: path.to_owned(),
                    error: error.into(),
                });
            }
        }
    }
}

/// The process that holds the lock of a file, in words.
fn holder_of(file: &File) -> String {
    let process = fstat(file).ok().and_then(|file| {
        let device = (major(file.st_dev), minor(file.st_dev));
        (0..MAX_SEARCHES).find_map(|_| process_in(&read_locks().ok()?, device, file.st_ino))
    });
    let Some(process) = process else {
        return "a process that this system does not show (in another container, or on another \
                machine)"
            .to_owned();
    };
    match std::fs::read(format!("/proc/{process}/cmdline")) {
        Ok(command) if !command.is_empty() => format!("process {process} ({})", shown(&command)),
        _ => format!("process {process}"),
    }
}

/// Reads `/proc/locks` in as few calls as possible. The kernel skips a line if another lock is released
/// between two calls, and returns at most a page per call, so a long list can still be incomplete.
fn read_locks() -> io::Result<String> {
    let mut locks = String::with_capacity(1 << 16);
    File::open("/proc/locks")?.read_to_string(&mut locks)?;
    Ok(locks)
}

/// The process that holds a lock of a file, by the lines of `/proc/locks`.
fn process_in(locks: &str, (major, minor): (u32, u32), inode: u64) -> Option<u32> {
    let held: Vec<(&str, u32)> = locks
        .lines()
        .filter_map(|line| {
            // 1: FLOCK  ADVISORY  WRITE 20636 fe:00:5375747 0 EOF
            let mut words = line.split_whitespace().skip(1);
            let process = words.by_ref().nth(3)?.parse().ok()?;
            Some((words.next()?, process))
        })
        .collect();
    let exact = format!("{major:02x}:{minor:02x}:{inode}");
    // Some file systems show another device here than a file's own.
    let any = format!(":{inode}");
    let of = |is_it: &dyn Fn(&str) -> bool| {
        held.iter()
            .find(|(file, _)| is_it(file))
            .map(|(_, process)| *process)
    };
    of(&|file| file == exact).or_else(|| of(&|file| file.ends_with(&any)))
}

/// The program and its subcommand, without the arguments.
fn shown(command: &[u8]) -> String {
    let command = String::from_utf8_lossy(command);
    let mut words = command
        .split('\0')
        .take_while(|word| !word.starts_with('-'));
    let program = words
        .next()
        .map(|word| word.rsplit('/').next().unwrap_or(word));
    let words = program
        .into_iter()
        .chain(words)
        .filter(|word| !word.is_empty());
    words.take(MAX_SHOWN_WORDS).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_holder_of_a_lock_is_found_by_its_file() {
        let locks = "1: FLOCK  ADVISORY  WRITE 20636 fe:00:5375747 0 EOF\n\
                     1: -> FLOCK  ADVISORY  WRITE 99 fe:00:5375747 0 EOF\n\
                     2: POSIX  ADVISORY  READ 8062 fe:01:5375747 128 128\n\
                     3: FLOCK  ADVISORY  WRITE 77 00:1f:12 0 EOF\n";
        assert_eq!(process_in(locks, (0xfe, 0), 5_375_747), Some(20_636));
        assert_eq!(process_in(locks, (0xfe, 1), 5_375_747), Some(8_062));
        assert_eq!(
            process_in(locks, (0, 0x2a), 12),
            Some(77),
            "another device is shown"
        );
        assert_eq!(process_in(locks, (0xfe, 0), 47), None);
        assert_eq!(process_in("", (0, 0), 1), None);
    }

    #[test]
    fn a_holder_is_shown_without_its_arguments() {
        let signer = b"/usr/bin/interlock\0key\0signer\0--key\0feed.key\0";
        assert_eq!(shown(signer), "interlock key signer");
        assert_eq!(
            shown(b"interlock\0node\0run\0secret\0"),
            "interlock node run"
        );
        assert_eq!(shown(b"cat\0"), "cat");
    }

    #[test]
    fn a_lock_ends_with_its_holder() {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let path = dir.path().join("feed.key");
        std::fs::write(&path, "key").expect("it is ours");
        let first = KeyLock::acquire(&path).expect("nobody has it");
        let second = File::open(&path).expect("it is there");
        let error = lock_within(Duration::ZERO, &second, &path)
            .expect_err("it is held")
            .to_string();
        let expected = format!("feed.key is in use by process {}", std::process::id());
        assert!(error.contains(&expected), "{error}");
        drop(first);
        KeyLock::acquire(&path).expect("nobody has it any more");
    }

    #[test]
    fn the_holder_is_found_while_other_locks_change() -> io::Result<()> {
        let held = tempfile::tempfile()?;
        flock(&held, FlockOperation::LockExclusive)?;
        let expected = format!("process {} ", std::process::id());
        std::thread::scope(|scope| {
            let searches = scope.spawn(|| {
                (0..500)
                    .filter(|_| !holder_of(&held).starts_with(&expected))
                    .count()
            });
            let other = tempfile::tempfile()?;
            while !searches.is_finished() {
                flock(&other, FlockOperation::LockExclusive)?;
                flock(&other, FlockOperation::Unlock)?;
            }
            assert_eq!(
                searches.join().ok(),
                Some(0),
                "searches that missed the holder"
            );
            Ok(())
        })
    }
}
