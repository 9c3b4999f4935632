//! Clocks that are wrong: a small library in C stands between a node and the system's clock.

use std::fs::File;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, ensure};

const SOURCE: &str = include_str!("clock.c");

/// The library, compiled.
#[derive(Debug, Clone)]
pub struct ClockLibrary(PathBuf);

/// A node's clock.
#[derive(Debug)]
pub struct WrongClock {
    library: ClockLibrary,
    /// Where the library reads how far it is off.
    path: PathBuf,
    file: File,
}

/// How a clock is off.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClockError {
    /// It is right.
    None,
    /// It is so many milliseconds ahead; negative: behind.
    Ahead(i64),
    /// It goes at half speed from now on.
    Slow,
}

impl ClockLibrary {
    /// Compiles it.
    ///
    /// # Errors
    /// When this system has no C compiler.
    pub fn compile(dir: &Path) -> anyhow::Result<Self> {
        let source = dir.join("clock.c");
        let library = dir.join("clock.so");
        std::fs::write(&source, SOURCE)?;
        let mut command = Command::new("cc");
        command
            .args(["-shared", "-fPIC", "-O2", "-o"])
            .arg(&library)
            .arg(&source);
        let ended = command.output().context("cannot start cc")?;
        ensure!(
            ended.status.success(),
            "cc: {}",
            String::from_utf8_lossy(&ended.stderr)
        );
        Ok(Self(library))
    }
}

impl WrongClock {
    /// A clock that is right so far, with its file at `path`.
    ///
    /// # Errors
    /// When that cannot be written.
    pub fn new(library: ClockLibrary, path: PathBuf) -> anyhow::Result<Self> {
        let clock = Self {
            library,
            file: File::create(&path)?,
            path,
        };
        clock.set(ClockError::None)?;
        Ok(clock)
    }

    /// Sets it right or wrong.
    ///
    /// # Errors
    /// When its file cannot be written.
    pub fn set(&self, error: ClockError) -> anyhow::Result<()> {
        let (ahead, slow_since) = match error {
            ClockError::None => (0, 0),
            ClockError::Ahead(millis) => (millis * 1_000_000, 0),
            ClockError::Slow => {
                let now = SystemTime::now().duration_since(UNIX_EPOCH)?;
                (0, i64::try_from(now.as_nanos())?)
            }
        };
        let bytes = [ahead.to_ne_bytes(), slow_since.to_ne_bytes()].concat();
        Ok(self.file.write_all_at(&bytes, 0)?)
    }

    /// Has a program that is not started yet go by it.
    pub fn set_for(&self, command: &mut Command) {
        command
            .env("LD_PRELOAD", &self.library.0)
            .env("TORTURE_CLOCK", &self.path);
    }
}
