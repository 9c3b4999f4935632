//! The database and the stores of a cluster that 2d1d4d7f ran.
//!
//! Its node c was stopped before the last writes. Then the leader a and the standby b were killed.

use std::path::Path;

use super::fixture::Released;
use super::versioned_node::VersionedNode;
use crate::cluster::fixture::Cluster;
use crate::eventually;
use crate::support::node::PROGRAM;

/// The archive with the nodes' state and the dump.
const ARCHIVE: &str = "cluster.tar.zst";
/// The output of `pg_dump`.
const DUMP: &str = "database.sql";

/// Starts an empty database, and configures coil's node and two more as its cluster.
fn configure(released: &Released<'_>) -> (Cluster, [VersionedNode; 3]) {
    let coil = released.node("coil").node;
    for file in ["charter.toml", "pepper.key"] {
        std::fs::copy(released.path(file), coil.path(file)).expect("the fixture has it");
    }
    let mut cluster = Cluster::configure(coil);
    let nodes =
        std::array::from_fn(|_| VersionedNode::new(cluster.nodes.remove(0), Path::new(PROGRAM)));
    (cluster, nodes)
}

/// Waits until these nodes agree that one of them leads, and the others are eligible. Returns its index.
async fn elected(nodes: &[&VersionedNode]) -> usize {
    for node in nodes {
        node.node.answers().await;
    }
    eventually("a leader is elected", async || {
        let mut statuses = Vec::new();
        for node in nodes {
            statuses.push(node.node.cluster_status().await);
        }
        let leader = statuses.iter().position(|status| status.is_leader);
        let is_agreed = |leader: &usize| {
            let is_eligible = |node: &&VersionedNode| {
                let listed = &statuses[*leader].nodes;
                listed
                    .iter()
                    .any(|it| it.name == node.node.name && it.eligible)
            };
            statuses
                .iter()
                .all(|status| status.leader == nodes[*leader].node.name)
                && nodes.iter().all(is_eligible)
        };
        leader
            .filter(is_agreed)
            .ok_or_else(|| format!("{statuses:?}"))
    })
    .await
}

mod ci {
    use super::{ARCHIVE, DUMP, configure, elected};
    use crate::cluster::fixture::DATABASE;
    use crate::released::continuing::{applied, approve, settle_loan, store_format};
    use crate::released::data::{JOURNAL, ask, compare_or_record};
    use crate::released::fixture::{Released, move_to_own_addresses};
    use crate::released::releases::EXTENDED_2D1D4D7F;
    use crate::support::commands::cli;

    /// Every feature of a store but the use of a counter.
    const CLUSTERED_FORMAT: u32 = 3585;
    /// The answer to each includes something that c has only from the database.
    const QUERIES: [&str; 6] = [
        "loan show K-1 K-2 K-3 K-4",
        "review approvals",
        "token list",
        "audit --limit 1000",
        "audit replay",
        JOURNAL,
    ];

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL"]
    async fn a_released_cluster_starts_from_its_database_and_stores() {
        let release = &EXTENDED_2D1D4D7F;
        let released = Released::unpack(release);
        let (cluster, [mut a, mut b, mut c]) = configure(&released);
        for directory in ["data", "content-keys"] {
            std::fs::remove_dir_all(a.node.path(directory)).expect("the single node had it");
        }
        released.add(ARCHIVE);
        let dump = std::fs::read_to_string(released.path(DUMP)).expect("the archive has it");
        cluster
            .postgres
            .restore(DATABASE, &dump)
            .expect("the dump is restored");
        // Other tests may have reserved the registered addresses. Each node registers its own when it starts.
        cluster.sql(&format!(
            "UPDATE interlock_nodes SET address = '{}'",
            cluster.api_address
        ));
        // Keys and registrations expire by the database's clock. The result must not depend on today's date.
        cluster.sql("UPDATE interlock_epochs SET started_at = now() - interval '1 year'");
        cluster.sql("UPDATE interlock_nodes SET registered_at = now() - interval '1 year'");

        // No other node runs, so c must decrypt and apply the released program's steps.
        c.start();
        elected(&[&c]).await;
        let queries = QUERIES.map(str::to_owned);
        let answers = ask(&c, queries.clone()).await;
        compare_or_record(release, "cluster", &answers);
        a.start();
        b.start();
        assert_eq!(elected(&[&a, &b, &c]).await, 2);
        for node in [&a, &b] {
            assert_eq!(
                ask(node, queries.clone()).await,
                answers,
                "at {}",
                node.node.name
            );
        }

        let mut members = [released.node("acme"), released.node("bolt"), c];
        for node in &mut members[..2] {
            node.start();
            node.node.answers().await;
        }
        move_to_own_addresses(&released, &members);
        let [acme, _, c] = &mut members;
        c.connected().await;
        c.node.kill();
        let leader = [&a, &b][elected(&[&a, &b]).await];
        leader.node.signs().await;
        assert_eq!(leader.node.status().await.loss, None);
        cli(&a.node, "", "token mark zhao --person zhao").expect("the token is marked");
        approve(&a.node, &released.token("zhao"), "FREEZE").expect("zhao is a second person");
        assert_eq!(applied(&b.node, "999999199001010075"), "FREEZE");
        settle_loan(&b.node, &acme.node, "K-4", "999999199001010112").await;
        assert_eq!(
            acme.node.status().await.equivocations,
            1,
            "only bolt's old feed has forked"
        );
        assert_eq!(store_format(&c.node.path("data")), CLUSTERED_FORMAT);
    }
}
