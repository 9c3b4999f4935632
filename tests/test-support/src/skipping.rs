//! Reports tests that cannot run on this machine, which Rust's test harness counts as passed.

use std::fs::OpenOptions;
use std::io::{self, Write as _};

/// Names the file from which `scripts/test` lists the skipped tests.
const SKIPPED: &str = "INTERLOCK_SKIPPED";

/// Reports that the current test, or a part of it, is skipped. The caller then returns.
///
/// Call it on the test's own thread, which has the name of the test.
///
/// # Panics
/// If the skip cannot be recorded.
pub fn skip(reason: &str) {
    let thread = std::thread::current();
    let test = thread.name().unwrap_or("an unnamed test");
    let line = format!("{test}: {}\n", reason.trim().replace('\n', " "));
    // The test harness hides what `eprintln!` writes in a test that passes.
    let _ = write!(io::stderr(), "SKIPPED: {line}");
    if let Some(path) = std::env::var_os(SKIPPED).filter(|path| !path.is_empty()) {
        // A single write, so that the lines of concurrent tests do not mix.
        let file = OpenOptions::new().create(true).append(true).open(path);
        file.and_then(|mut file| file.write_all(line.as_bytes()))
            .expect("the list of skipped tests is writable");
    }
}
