//! The releases that today's program must stay compatible with.

use std::io::Write as _;
use std::path::PathBuf;

/// Names a directory that has each released program as `interlock-COMMIT`.
const PROGRAMS: &str = "INTERLOCK_RELEASED";

/// A released commit, and what tests need to know about its data in `tests/released`.
pub(crate) struct Release {
    pub(super) commit: &'static str,
    /// Where its data is, below `tests/released`.
    pub(super) directory: &'static str,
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
    directory: "6e89e7c",
    newest_rules: 1,
    now: "2026-12-18T16:00:00Z",
    governance: "governance",
    id_number: "11010519491231002X",
    watch: "watch --cursor 8e68339c8eb89bdd.900 --limit 50",
    queries: &[],
};

pub(crate) const RELEASE_C1959F6: Release = Release {
    commit: "c1959f6",
    directory: "c1959f6",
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

pub(crate) const RELEASE_2D1D4D7F: Release = Release {
    commit: "2d1d4d7f",
    directory: "2d1d4d7f",
    newest_rules: 3,
    now: "2026-12-26T22:58:51Z",
    governance: "gov",
    id_number: "999999199001010016",
    watch: "watch --cursor 8a0aa785fbdc998d.10 --limit 5",
    queries: &[
        ("acme", "flag get --case-ref L-1"),
        ("acme", "loan show N-10 N-11 N-12"),
        ("coil", "customers list"),
        ("coil", "token list"),
        ("coil", "lookup-log --id-number 999999199001010091"),
        ("coil", "explain --id-number 999999199001010067"),
        ("coil", "explain --id-number 999999199001010075"),
        ("coil", "explain --id-number 999999199001010139"),
        ("coil", "lookup --attributes --id-number 999999199001010104"),
        ("coil", "lookup --attributes --id-number 999999199001010139"),
    ],
};

/// The same consortium after its program has also written what that data lacks.
pub(super) const EXTENDED_2D1D4D7F: Release = Release {
    directory: "2d1d4d7f/extended",
    now: "2090-01-01T07:00:00Z",
    watch: "watch --cursor 8a0aa785fbdc998d.100 --limit 20",
    queries: &[
        ("coil", "flag get --case-ref L-1"),
        ("coil", "loan show K-1 K-2 K-3"),
        ("coil", "review approvals"),
        ("coil", "customers list"),
        ("coil", "token list"),
        ("coil", "lookup-log --id-number 999999199001010091"),
        ("coil", "lookup --attributes --id-number 999999199001010075"),
    ],
    ..RELEASE_2D1D4D7F
};

/// Makes one test per release of each named `async fn(&Release)`. The first word selects the releases and the tiers:
///
/// - `data`: all releases, in `scripts/test`.
/// - `programs`: the newest release in `scripts/test ci`, and the older ones in `full`.
/// - `programs_before_0_2`: only these, in `full`.
macro_rules! test_each_release {
    (data: $($test:ident),+ $(,)?) => {$(
        mod $test {
            use crate::released::releases::test_each_release;

            test_each_release!(@ release_6e89e7c, RELEASE_6E89E7C, super::$test);
            test_each_release!(@ release_c1959f6, RELEASE_C1959F6, super::$test);
            test_each_release!(@ release_2d1d4d7f, RELEASE_2D1D4D7F, super::$test);
        }
    )+};
    (programs: $($test:ident),+ $(,)?) => {
        $crate::released::releases::test_each_release!(programs_before_0_2: $($test),+);

        mod ci {$(
            mod $test {
                crate::released::releases::test_each_release!(
                    @ #[ignore = "needs a released program: runs in `scripts/test ci`"]
                    release_2d1d4d7f, RELEASE_2D1D4D7F, super::super::$test
                );
            }
        )+}
    };
    (programs_before_0_2: $($test:ident),+ $(,)?) => {$(
        mod $test {
            use crate::released::releases::test_each_release;

            test_each_release!(
                @ #[ignore = "needs an older release: runs in `scripts/test full`"]
                release_6e89e7c, RELEASE_6E89E7C, super::$test
            );
            test_each_release!(
                @ #[ignore = "needs an older release: runs in `scripts/test full`"]
                release_c1959f6, RELEASE_C1959F6, super::$test
            );
        }
    )+};
    (@ $(#[$attribute:meta])* $name:ident, $release:ident, $test:path) => {
        #[tokio::test(flavor = "multi_thread")]
        $(#[$attribute])*
        async fn $name() {
            $test(&crate::released::releases::$release).await;
        }
    };
}
pub(super) use test_each_release;

impl Release {
    /// One of its files in `tests/released`.
    pub(super) fn file(&self, name: &str) -> PathBuf {
        [env!("CARGO_MANIFEST_DIR"), "../../tests/released", self.directory, name].iter().collect()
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
