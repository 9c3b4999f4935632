//! The releases that today's program must stay compatible with.

use std::io::Write as _;
use std::path::PathBuf;

/// Names a directory that has each released program as `interlock-COMMIT`.
const PROGRAMS: &str = "INTERLOCK_RELEASED";

/// A released commit, and what tests need to know about its data in `tests/released`.
pub(crate) struct Release {
    pub(super) commit: &'static str,
    /// The newest charter rules that its program knows.
    pub(super) newest_rules: u32,
    /// What the nodes' clocks show: after the last record. So no answer depends on when the test runs.
    pub(super) now: &'static str,
    /// The directory with the members' governance keys.
    pub(super) governance: &'static str,
    /// A flagged identifier, which must still get the same tag.
    pub(super) id_number: &'static str,
    /// Resumes a stream at a cursor that a backend of coil's has kept.
    pub(super) watch: &'static str,
    /// Commands that read what the first release did not store, each with the member to ask.
    pub(super) queries: &'static [(&'static str, &'static str)],
}

pub(crate) const RELEASE_6E89E7C: Release = Release {
    commit: "6e89e7c",
    newest_rules: 1,
    now: "2026-12-18T16:00:00Z",
    governance: "governance",
    id_number: "11010519491231002X",
    watch: "watch --cursor 8e68339c8eb89bdd.900 --limit 50",
    queries: &[],
};

pub(crate) const RELEASE_C1959F6: Release = Release {
    commit: "c1959f6",
    newest_rules: 2,
    now: "2026-12-25T01:02:04Z",
    governance: "gov",
    id_number: "999999199001010016",
    watch: "watch --cursor 163951b7ba5fc8f2.10 --limit 5",
    queries: &[
        ("acme", "flag get --case-ref L-1"),
        ("coil", "customers list"),
        ("coil", "token list"),
        ("coil", "lookup-log --id-number 999999199001010091"),
        ("coil", "explain --id-number 999999199001010067"),
        ("coil", "explain --id-number 999999199001010075"),
        ("coil", "explain --id-number 999999199001010016 --borrower --lang zh"),
    ],
};

/// Makes one test per release of each named `async fn(&Release)`. After `ci:`, they run in `scripts/test ci`.
macro_rules! test_each_release {
    (ci: $($test:ident),+ $(,)?) => {
        mod ci {
            use super::{$($test),+};

            $($crate::released::releases::test_each_release!(
                #[ignore = "slow: runs in `scripts/test ci`"] $test
            );)+
        }
    };
    ($($(#[$attribute:meta])* $test:ident),+ $(,)?) => {$(
        mod $test {
            use crate::released::releases::{RELEASE_6E89E7C, RELEASE_C1959F6};

            #[tokio::test(flavor = "multi_thread")]
            $(#[$attribute])*
            async fn release_6e89e7c() {
                super::$test(&RELEASE_6E89E7C).await;
            }

            #[tokio::test(flavor = "multi_thread")]
            $(#[$attribute])*
            async fn release_c1959f6() {
                super::$test(&RELEASE_C1959F6).await;
            }
        }
    )+};
}
pub(super) use test_each_release;

impl Release {
    /// One of its files in `tests/released`.
    pub(super) fn file(&self, name: &str) -> PathBuf {
        [env!("CARGO_MANIFEST_DIR"), "../../tests/released", self.commit, name].iter().collect()
    }

    /// Its program. Without it the test is skipped, and this says so.
    pub(crate) fn program(&self) -> Option<PathBuf> {
        let Some(directory) = std::env::var_os(PROGRAMS).filter(|path| !path.is_empty()) else {
            // The test harness hides what `eprintln!` writes in a test that passes.
            let _ = writeln!(
                std::io::stderr(),
                "SKIPPED: a test with the program of {}, because {PROGRAMS} is not set (tests/released/README.md)",
                self.commit
            );
            return None;
        };
        let path = PathBuf::from(directory).join(format!("interlock-{}", self.commit));
        assert!(path.is_file(), "{PROGRAMS}: there is no file {}", path.display());
        Some(path)
    }
}
