//! A consortium of nodes on this machine, made with the program itself as its members would.

use std::path::Path;
use std::sync::Arc;

use interlock_node::CharterWatch;
use interlock_record::ConsortiumId;
use interlock_rules::charter::{Charter, Charters};
use interlock_test_support::process;
use interlock_test_support::program::{distribute, found};
use tempfile::TempDir;

use crate::support::governed::alike;
use crate::support::node::{Node, PROGRAM, program};
use crate::support::process::reserve_address;

/// One HIGH flag makes a REVIEW, two of different members a LOCK; a MEDIUM one is only observed.
pub(crate) const POLICY: &str = r#"version = 1
notice_delay = "1050ms"
[reason.OVERDUE]
points = { LOW = 10, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }
max_life = "180d"
ceiling = "LOCK"
[reason.FRAUD_SUSPECTED]
points = { LOW = 10, MEDIUM = 25, HIGH = 50, CRITICAL = 80 }
max_life = "180d"
ceiling = "LOCK"
[[measure.OBSERVE.rule]]
points = 20
[[measure.REVIEW.rule]]
points = 40
[[measure.LOCK.rule]]
points = 100
issuers = 2
"#;

/// How long announced measures take to come into force, by the policy above.
pub(crate) const NOTICE_MICROS: i64 = 1_050_000;

/// Nodes by the order of their names; all of it goes away when this is dropped.
pub(crate) struct Consortium {
    pub(crate) nodes: Vec<Node>,
    pub(crate) charter: Arc<Charter>,
    dir: TempDir,
}

impl Consortium {
    /// The consortium's id.
    pub(crate) fn id(&self) -> ConsortiumId {
        ConsortiumId(self.charter.id().0)
    }

    /// Who may connect, as long as the first charter holds.
    pub(crate) fn roster(&self) -> CharterWatch {
        let charters = Charters::first(Charter::clone(&self.charter));
        CharterWatch::new(tokio::sync::watch::channel(Arc::new(charters)).1)
    }

    /// Keys, pepper, charter and configurations; no node runs yet.
    pub(crate) fn found(members: &[&str]) -> Self {
        Self::found_with(members, POLICY)
    }

    /// The same with another policy.
    pub(crate) fn found_with(members: &[&str], policy: &str) -> Self {
        Self::found_fully(members, policy, "", |_, _| String::new())
    }

    /// The same with more lines in every configuration, and what `more` says of each member in the
    /// charter; it is given the consortium's directory.
    pub(crate) fn found_fully(
        members: &[&str],
        policy: &str,
        config: &str,
        more: impl Fn(&Path, &str) -> String,
    ) -> Self {
        let dir = tempfile::tempdir().expect("a directory of our own");
        let members = members.iter().map(|name| (*name, more(dir.path(), name)));
        let options = ["--name", "test", "--max-clock-skew", "50ms"];
        let nodes = found_nodes(
            Path::new(PROGRAM),
            dir.path(),
            policy,
            &options,
            members,
            config,
        );
        let text =
            std::fs::read_to_string(dir.path().join("charter.toml")).expect("it was written");
        let charter =
            Arc::new(Charter::parse("charter.toml", &text).expect("the program wrote it"));
        Self {
            nodes,
            charter,
            dir,
        }
    }

    /// A consortium of which the first `running` nodes run, reach each other, and sign: where they
    /// are no quorum, since they are told to.
    pub(crate) async fn start(members: &[&str], running: usize) -> Self {
        Self::found(members).run(running).await
    }

    /// The same with another first charter, before any node runs.
    pub(crate) fn rewrite_charter(mut self, edit: impl Fn(String) -> String) -> Self {
        let text = edit(self.charter.text.clone());
        assert_ne!(text, self.charter.text, "the edit found nothing");
        for node in &self.nodes {
            std::fs::write(node.path("charter.toml"), &text).expect("it is ours");
        }
        self.charter = Arc::new(Charter::parse("charter.toml", &text).expect("still a charter"));
        self
    }

    /// The same with these rules in the first charter, before any node runs.
    pub(crate) fn with_rules(self, rules: u32) -> Self {
        if rules == self.charter.rules {
            return self;
        }
        let [old, new] = [self.charter.rules, rules].map(|it| format!("\nrules = {it}\n"));
        self.rewrite_charter(|text| text.replacen(&old, &new, 1))
    }

    /// The same without any member's quota, before any node runs.
    pub(crate) fn without_quota(self) -> Self {
        self.rewrite_charter(|text| {
            let tables = text.split("\n\n");
            let others = tables.filter(|table| !table.starts_with("[member.feed.quota]"));
            others.collect::<Vec<_>>().join("\n\n")
        })
    }

    /// Puts lines at the head of every node's configuration.
    pub(crate) fn configure(self, lines: &str) -> Self {
        for node in &self.nodes {
            node.edit("node.toml", "charter = ", &format!("{lines}charter = "));
        }
        self
    }

    /// Two members, of which `acme` runs and may raise so many flags: `3/1h`.
    pub(crate) async fn with_quota(quota: &str) -> Self {
        let terms = |member: &str| match member {
            "acme" => format!(",quota={quota}"),
            _ => String::new(),
        };
        Self::found_governed(&["acme", "bolt"], terms).run(1).await
    }

    /// Starts the first `running` nodes and waits until they reach each other.
    pub(crate) async fn run(mut self, running: usize) -> Self {
        let forced = running < self.charter.quorum as usize;
        self.nodes.iter_mut().for_each(|node| node.forced = forced);
        self.nodes[..running].iter_mut().for_each(Node::start);
        self.connected(running).await;
        self
    }

    /// Waits until the first `running` nodes reach each other, both ways, sign, and have caught up.
    pub(crate) async fn connected(&self, running: usize) {
        all_connected(&self.nodes[..running]).await;
    }

    /// Waits until all nodes know the same records.
    pub(crate) async fn agreed(&self) {
        alike(&self.nodes.iter().collect::<Vec<_>>()).await;
    }

    /// A file of the consortium's own.
    pub(crate) fn path(&self, name: &str) -> std::path::PathBuf {
        self.dir.path().join(name)
    }
}

/// Founds a consortium with any version of the program, and configures its nodes. A member is a name and its
/// terms in the charter, such as `,governance`.
pub(crate) fn found_nodes<'a>(
    program: &Path,
    dir: &Path,
    policy: &str,
    options: &[&str],
    members: impl IntoIterator<Item = (&'a str, impl std::fmt::Display)>,
    config: &str,
) -> Vec<Node> {
    let (mut nodes, mut entries) = (Vec::new(), Vec::new());
    for (name, terms) in members {
        let address = reserve_address();
        entries.push(format!("{name}={address}{terms}"));
        nodes.push(Node::new(name, dir.join(name), address));
    }
    found(program, dir, policy, options, entries).expect("the charter is valid");
    for node in &nodes {
        distribute(dir, &node.name).expect("the directory is writable");
        node.configure(&node.name, config);
    }
    nodes
}

/// Waits until these nodes reach each other, sign, and have caught up.
pub(crate) async fn all_connected(nodes: &[Node]) {
    for node in nodes {
        node.answers().await;
    }
    for node in nodes {
        node.connected_to(|member| nodes.iter().any(|it| it.name == member))
            .await;
        node.caught_up().await;
    }
}

/// Runs the program to its good end; what it printed.
pub(crate) fn run(words: &[&str]) -> String {
    process::run(program().args(words)).expect("the command succeeds")
}
