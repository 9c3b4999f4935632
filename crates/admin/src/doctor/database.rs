//! The findings about PostgreSQL that clusters and counters share.

use interlock_i18n::msg;
use interlock_node_server::cluster::DatabaseChecks;

use super::finding::{Finding, see};
use crate::manual;

/// Each commit leaves an old row version, and this many make a statement several times slower.
const MAX_SNAPSHOT_AGE: u64 = 10_000;

/// Whose database is examined.
#[derive(Debug, Clone, Copy)]
pub(super) enum Database {
    Cluster,
    Counter,
}

impl Database {
    pub(super) fn check(self, checks: &DatabaseChecks, findings: &mut Vec<Finding>) {
        findings.push(self.replication(checks.is_synchronous));
        findings.extend(self.snapshot(checks.snapshot_age));
        check_settings(checks, findings);
    }

    pub(super) fn replication(self, is_synchronous: bool) -> Finding {
        let (check, why, section) = match self {
            Self::Cluster => (
                "CLUSTER_SYNCHRONOUS",
                msg!(doctor_not_synchronous_why),
                manual::CLUSTER_DATABASE,
            ),
            Self::Counter => (
                "COUNTER_SYNCHRONOUS",
                msg!(doctor_instance_asynchronous_why),
                manual::COUNTER_INSTANCES,
            ),
        };
        if is_synchronous {
            Finding::good(check, msg!(doctor_synchronous))
        } else {
            Finding::warning(check, msg!(doctor_not_synchronous), why, see(section))
        }
    }

    pub(super) fn snapshot(self, age: u64) -> Option<Finding> {
        let check = match self {
            Self::Cluster => "CLUSTER_SNAPSHOT",
            Self::Counter => "COUNTER_SNAPSHOT",
        };
        let what = msg!(doctor_old_snapshot, transactions = age);
        let why = msg!(doctor_old_snapshot_why);
        (age > MAX_SNAPSHOT_AGE)
            .then(|| Finding::warning(check, what, why, see(manual::CLUSTER_SNAPSHOTS)))
    }
}

/// Warns of a server without `fsync`, and of a transaction pooler.
pub(super) fn check_settings(checks: &DatabaseChecks, findings: &mut Vec<Finding>) {
    if !checks.has_fsync {
        findings.push(Finding::warning(
            "DATABASE_FSYNC",
            msg!(doctor_no_fsync),
            msg!(doctor_no_fsync_why),
            see(manual::DATABASE_DURABILITY),
        ));
    }
    if !checks.keeps_session {
        findings.push(Finding::warning(
            "DATABASE_POOLER",
            msg!(doctor_pooler),
            msg!(doctor_pooler_why),
            see(manual::DATABASE_POOLERS),
        ));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cluster_and_a_counter_get_the_same_warnings() {
        let bad = DatabaseChecks {
            snapshot_age: MAX_SNAPSHOT_AGE + 1,
            ..Default::default()
        };
        for (database, owner) in [
            (Database::Cluster, "CLUSTER"),
            (Database::Counter, "COUNTER"),
        ] {
            let mut findings = Vec::new();
            database.check(&bad, &mut findings);
            assert_eq!(
                findings
                    .iter()
                    .map(|it| it.check)
                    .collect::<Vec<_>>()
                    .join(" "),
                format!("{owner}_SYNCHRONOUS {owner}_SNAPSHOT DATABASE_FSYNC DATABASE_POOLER")
            );
            assert!(database.snapshot(MAX_SNAPSHOT_AGE).is_none());
        }
    }
}
