//! The counter's database and a node lose data under load, and the counts heal without an operator.
//!
//! `SEED` selects the calls, but not how they interleave with the faults. With an odd seed, the first
//! lender is a cluster, and takes its calls at a standby.

mod faults;
mod load;
mod ring;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use futures_util::future::join_all;
use interlock_client::Client;
use interlock_counter::Monitor;
use interlock_node::CounterKey;
use interlock_node_transport::metrics::Endpoint as _;
use interlock_node_transport::system::clock::now;
use interlock_record::SubjectTag;
use interlock_trials::dice::Dice;

use self::faults::{DatabaseFault, NodeFault, bring_back, prepare};
use self::load::{Cohort, ExpectedAnswer, call};
use self::ring::Ring;
use super::gaps::confirm;
use super::{
    Backing, KEY, Rig, all_sent, application, check, found, open_disputes, stores, try_check,
};
use crate::cluster::fixture::Cluster;
use crate::eventually;
use crate::support::approvals::owner;
use crate::support::backups::back_up;
use crate::support::governed::all_at;
use crate::support::node::Node;

/// The founders, which take the load. The member after them joins later, and audits the counts.
const LENDERS: usize = 3;
/// The lender whose node fails.
const FAILING: usize = LENDERS - 1;
/// How many calls each cohort makes before a dump or backup, and again after it.
const STEPS: usize = 16;
/// Limits the load during a fault, which would otherwise take the cores from other tests.
const STEP_EVERY: Duration = Duration::from_millis(100);

mod ci {
    use super::{DatabaseFault, NodeFault, run};

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL: runs in `scripts/test full`"]
    async fn counts_heal_after_each_kind_of_fault() {
        Box::pin(run(
            &[0],
            &[
                (DatabaseFault::Restore, NodeFault::Down),
                (DatabaseFault::Crash, NodeFault::Restore),
                (DatabaseFault::Empty, NodeFault::None),
                (DatabaseFault::Failover, NodeFault::None),
            ],
        ))
        .await;
    }
}

mod full {
    use super::DatabaseFault::{Crash, Empty, Failover, Restore};
    use super::{NodeFault, run};

    #[tokio::test(flavor = "multi_thread")]
    #[ignore = "needs PostgreSQL and HAProxy, and takes minutes"]
    async fn counts_heal_after_every_pair_of_faults() {
        let mut faults = Vec::new();
        for node in [NodeFault::Restore, NodeFault::None, NodeFault::Down] {
            faults.extend([Restore, Failover, Crash, Empty].map(|database| (database, node)));
        }
        // That would destroy both copies of the node's applications.
        faults.retain(|it| *it != (Empty, NodeFault::Restore));
        Box::pin(run(&[0, 1], &faults)).await;
    }
}

async fn run(seeds: &[u64], faults: &[(DatabaseFault, NodeFault)]) {
    for seed in crate::seeds().unwrap_or_else(|| seeds.to_vec()) {
        let mut torture = Box::pin(Torture::start(seed)).await;
        torture.audit(ExpectedAnswer::Right).await;
        for (database, node) in faults {
            println!(
                "SEED={seed} at {}: database {database:?}, node {node:?}",
                now()
            );
            Box::pin(torture.round(*database, *node)).await;
        }
        // The restored node now sends its loans again, which must change nothing.
        torture
            .rig
            .node(FAILING)
            .ask("store acknowledge --why reviewed")
            .success();
        all_sent(torture.rig.node(FAILING)).await;
        torture.audit(ExpectedAnswer::Right).await;
        torture.assert_private().await;
    }
}

struct Torture {
    /// The rest of the first lender's cluster.
    _cluster: Option<Cluster>,
    rig: Rig,
    monitors: Vec<Monitor>,
    /// The first is left alone during faults, so that only recovery can bring its entries back.
    cohorts: [Cohort; 3],
    rings: Vec<Ring>,
}

impl Torture {
    async fn start(seed: u64) -> Self {
        let mut rig = Rig::new(found(LENDERS).without_quota(), Backing::Postgres);
        rig.options.limits.daily_budget = 1_000_000;
        rig.options.limits.empty_grace = Duration::ZERO;
        let (postgres, _) = rig.postgres.as_ref().expect("a database");
        postgres
            .set("synchronous_commit", "off")
            .expect("the setting exists");
        let mut rig = rig.run().await;
        admit_auditor(&mut rig).await;
        let cluster = if seed % 2 == 1 {
            Some(Box::pin(form_cluster(&mut rig)).await)
        } else {
            None
        };
        let monitors = monitors(&mut rig).await;
        let mut dice = Dice::new(seed);
        let this = Self {
            _cluster: cluster,
            rig,
            monitors,
            rings: Vec::new(),
            cohorts: [0, 1, 2].map(|it| Cohort::new(it, dice.next())),
        };
        this.assert_private().await;
        this
    }

    async fn round(&mut self, database: DatabaseFault, node: NodeFault) {
        let loses_commits = database != DatabaseFault::Crash;
        // Nothing can bring back what both the counter and its owner have lost.
        let has_gap = loses_commits && node == NodeFault::Restore;
        let active = if has_gap { FAILING } else { LENDERS };
        let ring = Ring::begin(self.rings.len(), &self.rig.consortium.nodes, active - 1).await;
        let backup =
            (node == NodeFault::Restore).then(|| back_up(self.rig.node(FAILING), "backup"));
        self.work(LENDERS).await;
        let inject = prepare(database, self.rig.postgres.take().expect("a database"));
        ring.finish(&self.rig.consortium.nodes).await;
        self.rings.push(ring);
        self.work(active).await;
        if loses_commits {
            // An owner learns of a dispute from a poll, and has stored it before the next.
            polled(&self.monitors, &self.rig.consortium.nodes, 2).await;
        }

        let running = if node == NodeFault::None {
            LENDERS
        } else {
            FAILING
        };
        if node != NodeFault::None {
            self.rig.consortium.nodes[FAILING].kill();
        }
        let (lenders, auditor) = (self.lenders(running), owner(self.rig.node(LENDERS)));
        let (undetected, detected) = if loses_commits {
            (ExpectedAnswer::Anything, ExpectedAnswer::RightOrMarked)
        } else {
            (ExpectedAnswer::Right, ExpectedAnswer::Right)
        };
        self.note(&format!("FAULT {database:?} {node:?}"));
        let fault = async {
            // Restarted instances have forgotten their commits, so only the nodes can prove the loss.
            let is_stopped = (database, node) == (DatabaseFault::Restore, NodeFault::Down);
            if is_stopped {
                self.rig.stop_counter().await;
            }
            let server = tokio::task::spawn_blocking(inject)
                .await
                .expect("it does not panic");
            self.rig.postgres = Some(server.expect("the fault is injected"));
            if is_stopped {
                self.rig.start_counter().await;
                self.monitors = monitors(&mut self.rig).await;
            }
            polled(&self.monitors, &self.rig.consortium.nodes[..running], 1).await;
        };
        under_load(
            &mut self.cohorts[1..],
            &lenders,
            undetected,
            Box::pin(fault),
        )
        .await;
        self.note("POLLED");
        self.audit(detected).await;

        let recovery = async {
            if node != NodeFault::None {
                assert_eq!(
                    is_recovering(&auditor).await,
                    loses_commits,
                    "a member is awaited"
                );
                bring_back(&mut self.rig.consortium.nodes[FAILING], backup.as_deref()).await;
            }
            healed(&self.rig, &auditor).await;
        };
        under_load(&mut self.cohorts[1..], &lenders, detected, recovery).await;
        if has_gap {
            // The restored node cannot know that it has lost nothing.
            confirm(&self.rig, super::LENDERS[FAILING]).await;
        }
        self.note("HEALED");
        self.audit(ExpectedAnswer::Right).await;
        self.assert_disputes().await;
        for ring in &self.rings {
            ring.audit(self.rig.node(LENDERS)).await;
        }
    }

    /// Makes calls at the first `count` lenders. Disputes can reach any lender, so they need all.
    async fn work(&mut self, count: usize) {
        let lenders = &self.lenders(count);
        join_all(self.cohorts.iter_mut().map(|cohort| async move {
            for step in 0..STEPS {
                if count == LENDERS && step % 8 == 4 {
                    cohort.dispute(lenders).await;
                }
                cohort.step(lenders, ExpectedAnswer::Right).await;
            }
        }))
        .await;
    }

    async fn audit(&self, expect: ExpectedAnswer) {
        let auditor = owner(self.rig.node(LENDERS));
        join_all(self.cohorts.iter().map(|it| it.audit(&auditor, expect))).await;
    }

    async fn assert_disputes(&self) {
        for lender in 0..LENDERS {
            let expected: BTreeMap<_, _> = self
                .cohorts
                .iter()
                .flat_map(|it| it.open_disputes(lender))
                .collect();
            eventually("open disputes have their original deadlines", async || {
                let open = open_disputes(self.rig.node(lender)).await.into_iter();
                let open: BTreeMap<_, _> = open.map(|it| (it.flag, it.deadline)).collect();
                if open == expected {
                    Ok(())
                } else {
                    Err(format!("{open:?}, not {expected:?}"))
                }
            })
            .await;
        }
    }

    /// Each member has one applicant of its own, who must be in its files and in nobody else's.
    async fn assert_private(&self) {
        let (nodes, mut names) = (&self.rig.consortium.nodes, Vec::new());
        for (who, node) in nodes.iter().enumerate() {
            let tag = check(node, who, &[]).await.identifiers.remove(0).subject;
            let pseudonym =
                CounterKey::new(&KEY).pseudonym(SubjectTag::from_slice(&tag).expect("a tag"));
            names.extend([(node, tag), (node, pseudonym)]);
        }
        self.rig.consortium.agreed().await;
        for (lender, name) in &names {
            // In a table, a key lacks the bytes that it shares with the previous one, and compression
            // may take those at either end.
            let name = &name[4..name.len() - 4];
            eventually("a lender keeps its own check and entry", async || {
                stores(lender, name)
                    .then_some(())
                    .ok_or_else(|| lender.name.clone())
            })
            .await;
            for other in nodes.iter().filter(|it| it.name != lender.name) {
                assert!(
                    !stores(other, name),
                    "{} has {}'s applicant",
                    other.name,
                    lender.name
                );
            }
        }
    }

    fn lenders(&self, count: usize) -> Vec<Client> {
        self.rig.consortium.nodes[..count]
            .iter()
            .map(owner)
            .collect()
    }

    fn note(&mut self, event: &str) {
        for cohort in &mut self.cohorts {
            cohort.history.push(event.to_owned());
        }
    }
}

/// Adds a member, which checks its own applicant before it has the counter's settings.
async fn admit_auditor(rig: &mut Rig) {
    let (consortium, (mut dune, key)) = (&rig.consortium, rig.consortium.enrol("dune"));
    let candidate = consortium.candidate(&dune, &key);
    let words = ["--add-member", &candidate, "--effective-from", "+1ms"];
    consortium.amend(rig.node(0), &words, &super::LENDERS);
    all_at(&consortium.nodes.iter().collect::<Vec<_>>(), 2).await;
    fs::copy(consortium.export(rig.node(0)), dune.path("charter.toml")).expect("the file exists");
    dune.configure("dune", "");
    dune.start();
    dune.answers().await;
    let refused = try_check(&dune, application(LENDERS, "early", &[]))
        .await
        .expect_err("it is refused");
    assert_eq!(
        crate::support::hostile::reason(&refused),
        "COUNTER_UNAVAILABLE"
    );
    rig.connect(&dune, LENDERS);
    dune.restart().await;
    rig.consortium.nodes.push(dune);
    rig.consortium.connected(LENDERS + 1).await;
}

/// Turns the first lender into a cluster, and puts a standby in its node's place.
async fn form_cluster(rig: &mut Rig) -> Cluster {
    let mut single = rig.consortium.nodes.remove(0);
    single.terminate().await;
    let mut cluster = Cluster::configure(single);
    cluster.form().await;
    let (_, [standby, _]) = cluster.roles().await;
    let mut standby = cluster.nodes.remove(standby);
    super::LENDERS[0].clone_into(&mut standby.name);
    rig.consortium.nodes.insert(0, standby);
    cluster
}

/// Keeps the cohorts busy until `event` is over.
async fn under_load(
    cohorts: &mut [Cohort],
    lenders: &[Client],
    expect: ExpectedAnswer,
    event: impl Future<Output = ()>,
) {
    let is_over = &Cell::new(false);
    let load = join_all(cohorts.iter_mut().map(|cohort| async move {
        while !is_over.get() {
            cohort.step(lenders, expect).await;
            tokio::time::sleep(STEP_EVERY).await;
        }
    }));
    let event = Box::pin(async {
        event.await;
        is_over.set(true);
    });
    tokio::join!(load, event);
}

async fn monitors(rig: &mut Rig) -> Vec<Monitor> {
    let mut monitors = Vec::new();
    for instance in &mut rig.instances {
        monitors.push(instance.monitor(None).await.expect("it binds no address"));
    }
    monitors
}

/// Waits until the counter has answered `count` more polls of each node.
async fn polled(monitors: &[Monitor], nodes: &[Node], count: u64) {
    let before = polls(monitors, nodes).await;
    eventually("every node has polled", async || {
        let after = polls(monitors, nodes).await;
        let is_done = before
            .iter()
            .zip(&after)
            .all(|(before, after)| after - before >= count);
        if is_done {
            Ok(())
        } else {
            Err(format!("{before:?}, then {after:?}"))
        }
    })
    .await;
}

async fn polls(monitors: &[Monitor], nodes: &[Node]) -> Vec<u64> {
    let mut metrics = String::new();
    for monitor in monitors {
        metrics.push_str(&monitor.text().await.expect("metrics"));
    }
    let count = |node: &Node| -> u64 {
        let labels = format!(
            r#"{{member="{}",operation="Sync",result="OK"}} "#,
            node.name
        );
        let samples = metrics.lines().filter_map(|line| line.split_once(&labels));
        samples
            .map(|(_, value)| value.parse::<u64>().expect("a count"))
            .sum()
    };
    nodes.iter().map(count).collect()
}

async fn is_recovering(auditor: &Client) -> bool {
    call(auditor, application(LENDERS, "probe", &[]))
        .await
        .counts_recovering
}

/// Waits until answers are no longer marked, and every node has its copies.
async fn healed(rig: &Rig, auditor: &Client) {
    eventually("the counter has recovered", async || {
        let is_marked = is_recovering(auditor).await;
        for node in &rig.consortium.nodes {
            let status = node.status().await.counter.expect("a counter");
            if !status.keeps_history || status.copying || status.resending {
                return Err(format!("{}: {status:?}", node.name));
            }
        }
        if is_marked {
            Err("answers are still marked".to_owned())
        } else {
            Ok(())
        }
    })
    .await;
}
