//! The releases that today's program must stay compatible with.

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
    /// The newest store format that its program opens.
    pub(super) newest_store: u32,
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
    newest_store: 2,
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
    newest_store: 33,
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
        (
            "coil",
            "explain --id-number 999999199001010016 --borrower --lang zh",
        ),
    ],
};

pub(crate) const RELEASE_2D1D4D7F: Release = Release {
    commit: "2d1d4d7f",
    directory: "2d1d4d7f",
    newest_rules: 3,
    newest_store: 513,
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

pub(crate) const RELEASE_0AC3781C: Release = Release {
    commit: "0ac3781c",
    directory: "0ac3781c",
    newest_store: 2049,
    now: "2026-12-30T01:51:04Z",
    watch: "watch --cursor 7fe14195ac087dba.10 --limit 5",
    ..RELEASE_2D1D4D7F
};

/// The same consortium with a counter, imports, pending changes and batched rows.
pub(super) const EXTENDED_0AC3781C: Release = Release {
    directory: "0ac3781c/extended",
    now: "2090-01-01T07:00:00Z",
    watch: "watch --cursor 7fe14195ac087dba.100 --limit 20",
    queries: &[
        (
            "coil",
            "loan show history buyer moved finished-L1 partial-L1",
        ),
        ("coil", "imports list"),
        ("coil", "customers list"),
        ("coil", "token list"),
        (
            "coil",
            "lookup --attributes --allow-unknown-activity --passport USA-history1",
        ),
    ],
    ..RELEASE_0AC3781C
};

pub(crate) const RELEASE_42095E34: Release = Release {
    commit: "42095e34",
    directory: "42095e34",
    newest_rules: 4,
    newest_store: 4097,
    now: "2027-01-01T21:27:40Z",
    watch: "watch --cursor a157b797c5d21eff.10 --limit 5",
    ..RELEASE_2D1D4D7F
};

/// The same consortium with a chartered counter, stored checks, a draft, a confirmed map and packed loans.
pub(super) const EXTENDED_42095E34: Release = Release {
    directory: "42095e34/extended",
    now: "2090-01-01T07:00:00Z",
    watch: "watch --cursor a157b797c5d21eff.70 --limit 10",
    queries: &[
        (
            "coil",
            "loan show nightly running moved erased disowned unsent repaid",
        ),
        ("coil", "imports list"),
        ("coil", "review approvals"),
        ("coil", "charter review"),
        ("coil", "explain --passport USA-stacker1"),
        (
            "coil",
            "lookup --attributes --allow-unknown-activity --passport USA-nightly1",
        ),
        ("coil", "report results --until 2090-01-02"),
        ("coil", "export checks"),
        ("acme", "export checks"),
    ],
    ..RELEASE_42095E34
};

/// That data after coil has upgraded, and has written the fields that 0.4.0 lacks.
pub(crate) const EXTENDED_4A2FDDE6: Release = Release {
    commit: "4a2fdde6",
    directory: "4a2fdde6/extended",
    now: "2090-01-02T07:00:00Z",
    queries: &[
        ("coil", "loan show cents paidup ringA running"),
        ("coil", "imports list"),
        ("coil", "review approvals"),
        ("coil", "charter review"),
        ("coil", "explain --passport USA-running1"),
        ("coil", "report results --until 2090-01-03"),
        ("coil", "export checks"),
        ("acme", "export checks"),
    ],
    ..EXTENDED_42095E34
};

/// The only release whose program runs in `scripts/test ci`. It has no new format, so it has only extended data.
pub(crate) const NEWEST_RELEASE: Release = EXTENDED_4A2FDDE6;

/// Makes one test per release of each named `async fn(&Release)`. The first word selects the releases and the tiers:
///
/// - `data`: the newest data and the newest extended data in `scripts/test`, and the rest in `full`.
/// - `programs`: the newest release in `scripts/test ci`, and the older ones in `full`.
/// - `programs_since_0_2`: the same, without the releases before 0.2.0.
/// - `programs_before_0_2`: only those, in `full`.
/// - `programs_0_2_and_0_3`: these two, in `full`.
/// - `programs_since_0_4`: the same as `programs`, without the releases before 0.4.0.
macro_rules! test_each_release {
    ($selection:ident: $($test:ident),+ $(,)?) => {$(
        mod $test {
            use crate::released::releases::test_each_release;

            test_each_release!($selection $test);
        }
    )+};
    (data $test:ident) => {
        test_each_release!(programs_before_0_2 $test);
        test_each_release!(programs_0_2_and_0_3 $test);
        test_each_release!(full extended_2d1d4d7f, EXTENDED_2D1D4D7F, $test);
        test_each_release!(full extended_0ac3781c, EXTENDED_0AC3781C, $test);
        test_each_release!(full extended_42095e34, EXTENDED_42095E34, $test);
        test_each_release!(@ release_42095e34, RELEASE_42095E34, super::$test);
        test_each_release!(@ extended_4a2fdde6, EXTENDED_4A2FDDE6, super::$test);
    };
    (programs $test:ident) => {
        test_each_release!(programs_before_0_2 $test);
        test_each_release!(programs_since_0_2 $test);
    };
    (programs_before_0_2 $test:ident) => {
        test_each_release!(full release_6e89e7c, RELEASE_6E89E7C, $test);
        test_each_release!(full release_c1959f6, RELEASE_C1959F6, $test);
    };
    (programs_0_2_and_0_3 $test:ident) => {
        test_each_release!(full release_2d1d4d7f, RELEASE_2D1D4D7F, $test);
        test_each_release!(full release_0ac3781c, RELEASE_0AC3781C, $test);
    };
    (programs_since_0_2 $test:ident) => {
        test_each_release!(programs_0_2_and_0_3 $test);
        test_each_release!(programs_since_0_4 $test);
    };
    (programs_since_0_4 $test:ident) => {
        test_each_release!(full release_42095e34, RELEASE_42095E34, $test);
        mod ci {
            super::test_each_release!(
                @ #[ignore = "needs a released program: runs in `scripts/test ci`"]
                newest_release, NEWEST_RELEASE, super::super::$test
            );
        }
    };
    (full $name:ident, $release:ident, $test:ident) => {
        test_each_release!(@ #[ignore = "runs in `scripts/test full`"] $name, $release, super::$test);
    };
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
        [
            env!("CARGO_MANIFEST_DIR"),
            "../../tests/released",
            self.directory,
            name,
        ]
        .iter()
        .collect()
    }

    /// Its program. Without it the test is skipped, and this says so.
    pub(crate) fn program(&self) -> Option<PathBuf> {
        let Some(directory) = std::env::var_os(PROGRAMS).filter(|path| !path.is_empty()) else {
            interlock_test_support::skip(&format!(
                "it needs the program of {}, and {PROGRAMS} is not set (tests/released/README.md)",
                self.commit
            ));
            return None;
        };
        let path = PathBuf::from(directory).join(format!("interlock-{}", self.commit));
        assert!(
            path.is_file(),
            "{PROGRAMS}: there is no file {}",
            path.display()
        );
        Some(path)
    }
}
