//! The disk as a file system that processes use, by FUSE. It crashes the process that uses it at a
//! chosen operation: alone, or with the power.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use fuser::{BackgroundSession, Config, Errno, MountOption};
use interlock_trials::dice::Dice;
use rustix::process::{Pid, Signal, kill_process};

use super::{Disk, Lost, Outcome};

/// What a crash takes down.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CrashKind {
    /// The process: what it wrote is there, synced or not.
    Process,
    /// The machine: what was not synced may be lost.
    Power,
}

/// A crash at a chosen operation.
#[derive(Debug, Clone, Copy)]
pub struct Crash {
    /// What it takes down.
    pub kind: CrashKind,
    /// The process that uses the disk.
    pub process: Pid,
    /// How many changes the disk takes before that.
    pub changes_before: u64,
    /// Whether the change at which it happens is made, though never answered.
    pub last_is_made: bool,
}

/// A mounted disk. It is unmounted when this is dropped.
#[derive(Debug)]
pub struct Mount {
    at: PathBuf,
    state: Shared,
    session: Mutex<Option<BackgroundSession>>,
}

#[derive(Debug, Default)]
pub(super) struct State {
    pub(super) disk: Disk,
    power_is_off: bool,
    crash: Option<Crash>,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Shared(Arc<Mutex<State>>);

impl Mount {
    /// Mounts an empty disk.
    ///
    /// # Errors
    /// When this system forbids it.
    pub fn new(at: &Path) -> io::Result<Self> {
        let state = Shared::default();
        let mut config = Config::default();
        config.mount_options = vec![
            MountOption::FSName("interlock-torture".to_owned()),
            MountOption::NoAtime,
        ];
        let session = fuser::spawn_mount(state.clone(), at, &config)?;
        Ok(Self {
            at: at.to_owned(),
            state,
            session: Mutex::new(Some(session)),
        })
    }

    /// Plans a crash, in place of one that was planned.
    pub fn plan(&self, crash: Crash) {
        self.state.lock().crash = Some(crash);
    }

    /// Takes the planned crash back, unless it has happened.
    pub fn take_planned(&self) -> Option<Crash> {
        self.state.lock().crash.take()
    }

    /// Crashes at once. Nobody may have waited for the end of the process yet.
    pub fn crash(&self, kind: CrashKind, process: Pid) {
        self.state.lock().crash(kind, process);
    }

    /// Switches the power on again; what had been lost.
    pub fn power_on(&self, dice: &mut Dice) -> Lost {
        let mut state = self.state.lock();
        let lost = if state.power_is_off {
            state.disk.after_power_cut(dice)
        } else {
            Lost::default()
        };
        state.power_is_off = false;
        lost
    }

    /// Leaves so many bytes free, or as many as anybody wants.
    pub fn leave_free(&self, bytes: Option<usize>) {
        let mut state = self.state.lock();
        state.disk.capacity = bytes.map_or(usize::MAX, |bytes| state.disk.used() + bytes);
    }

    /// Unmounts it, and writes its files into the directory where it was.
    ///
    /// # Errors
    /// When they cannot be written.
    pub fn keep_files(&self) -> io::Result<()> {
        let session = self
            .session
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .take();
        match session {
            Some(session) => {
                session.umount_and_join()?;
                self.state.lock().disk.save(&self.at)
            }
            None => Ok(()),
        }
    }
}

impl Shared {
    pub(super) fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn read<T>(&self, read: impl FnOnce(&mut Disk) -> Outcome<T>) -> Result<T, Errno> {
        let mut state = self.lock();
        if state.power_is_off {
            Err(Errno::EIO)
        } else {
            read(&mut state.disk).map_err(errno)
        }
    }

    /// Makes a change, unless the planned crash comes first.
    pub(super) fn change<T>(
        &self,
        change: impl FnOnce(&mut Disk) -> Outcome<T>,
    ) -> Result<T, Errno> {
        let mut state = self.lock();
        let due = state.crash.take_if(|crash| {
            let is_due = crash.changes_before == 0;
            crash.changes_before = crash.changes_before.saturating_sub(1);
            is_due
        });
        let Some(crash) = due else {
            drop(state);
            return self.read(change);
        };
        if crash.last_is_made {
            let _ = change(&mut state.disk);
        }
        state.crash(crash.kind, crash.process);
        Err(Errno::EIO)
    }
}

impl State {
    fn crash(&mut self, kind: CrashKind, process: Pid) {
        self.power_is_off = kind == CrashKind::Power;
        // It may have ended by itself; its parent has not waited for it, so the number is nobody else's.
        let _ = kill_process(process, Signal::KILL);
    }
}

fn errno(error: ErrorKind) -> Errno {
    match error {
        ErrorKind::NotFound => Errno::ENOENT,
        ErrorKind::AlreadyExists => Errno::EEXIST,
        ErrorKind::NotADirectory => Errno::ENOTDIR,
        ErrorKind::IsADirectory => Errno::EISDIR,
        ErrorKind::DirectoryNotEmpty => Errno::ENOTEMPTY,
        ErrorKind::StorageFull => Errno::ENOSPC,
        ErrorKind::CrossesDevices => Errno::EXDEV,
        _ => Errno::EIO,
    }
}
