//! The stored data of every release, and the program of the newest one.

use std::path::PathBuf;

/// Names a directory that has the newest release's program as `interlock-COMMIT`.
const PROGRAMS: &str = "INTERLOCK_RELEASED";

/// A released commit, and what tests need to know about its data in `tests/released`.
pub(crate) struct Release {
    pub(crate) commit: &'static str,
    /// Where its data is, below `tests/released`.
    pub(super) directory: &'static str,
    /// What the nodes' clocks show: after the last record. So no answer depends on when the test runs.
    pub(crate) now: &'static str,
    /// The directory with the members' governance keys.
    pub(super) governance: &'static str,
    /// A flagged identifier, which must still get the same tag.
    pub(super) id_number: &'static str,
    /// Resumes a stream at a cursor that a backend of coil's has kept.
    pub(super) watch: &'static str,
    /// Commands that read what the first release did not store, each with the member to ask.
    pub(super) queries: &'static [(&'static str, &'static str)],
}

pub(super) const RELEASE_6E89E7C: Release = Release {
    commit: "6e89e7c",
    directory: "6e89e7c",
    now: "2026-12-18T16:00:00Z",
    governance: "governance",
    id_number: "11010519491231002X",
    watch: "watch --cursor 8e68339c8eb89bdd.900 --limit 50",
    queries: &[],
};

pub(super) const RELEASE_C1959F6: Release = Release {
    commit: "c1959f6",
    directory: "c1959f6",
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

pub(super) const RELEASE_2D1D4D7F: Release = Release {
    commit: "2d1d4d7f",
    directory: "2d1d4d7f",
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

pub(super) const RELEASE_0AC3781C: Release = Release {
    commit: "0ac3781c",
    directory: "0ac3781c",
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

pub(super) const RELEASE_42095E34: Release = Release {
    commit: "42095e34",
    directory: "42095e34",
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
pub(super) const EXTENDED_4A2FDDE6: Release = Release {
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

pub(super) const RELEASE_BEC0C64F: Release = Release {
    commit: "bec0c64f",
    directory: "bec0c64f",
    now: "2027-01-05T14:22:34Z",
    watch: "watch --cursor 9f5531d2ea9f385c.10 --limit 5",
    ..RELEASE_2D1D4D7F
};

/// The extended data of 0.5.0 after coil has upgraded again, with reinstatements, owners and a refused report.
pub(super) const EXTENDED_BEC0C64F: Release = Release {
    commit: "bec0c64f",
    directory: "bec0c64f/extended",
    now: "2090-01-04T07:00:00Z",
    queries: &[
        (
            "coil",
            "loan show late regained bounced waiting blocked entry private",
        ),
        ("coil", "imports list"),
        ("coil", "review approvals"),
        ("coil", "export stale-loans"),
        ("coil", "explain --passport USA-bounced1"),
        ("coil", "report results --until 2090-01-05"),
    ],
    ..EXTENDED_42095E34
};

/// Acme's store after a borrower's only flag was erased for retention.
pub(crate) const EXPIRED_C1959F6: Release = Release {
    directory: "c1959f6/expired",
    now: "2090-01-01T00:00:00Z",
    ..RELEASE_C1959F6
};

/// Acme has an erasure that is not final yet, a customer, an override and an idempotency key.
pub(super) const UNFINISHED_C1959F6: Release = Release {
    directory: "c1959f6/unfinished",
    now: "2027-01-05T15:24:00Z",
    ..RELEASE_C1959F6
};

/// Acme's store with corrected loans that have no history.
pub(super) const CORRECTIONS_2D1D4D7F: Release = Release {
    directory: "2d1d4d7f/corrections",
    now: "2090-01-01T01:00:00Z",
    ..RELEASE_2D1D4D7F
};

/// Acme has erased entries at a counter without history, and has shared two of them again.
pub(super) const ERASURES_0AC3781C: Release = Release {
    directory: "0ac3781c/erasures",
    now: "2090-01-01T03:00:00Z",
    ..RELEASE_0AC3781C
};

/// Acme has loans that lost disputes and have no standing, and a loan without its number.
pub(super) const STANDING_4A2FDDE6: Release = Release {
    directory: "4a2fdde6/standing",
    now: "2090-02-03T01:00:00Z",
    ..EXTENDED_4A2FDDE6
};

/// The only release whose program must work beside today's, and the only one that tests may run.
pub(crate) const NEWEST_RELEASE: Release = EXTENDED_BEC0C64F;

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

    /// The newest release's program. Without it the test is skipped, and this says so.
    pub(crate) fn program(&self) -> Option<PathBuf> {
        assert_eq!(
            self.commit, NEWEST_RELEASE.commit,
            "older programs are not supported"
        );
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
