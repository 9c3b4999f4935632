//! Acme as three nodes on PostgreSQL. Its first node stays where a single one would be.

use std::cell::Cell;
use std::net::SocketAddr;
use std::path::Path;

use interlock_test_support::ports::reserve;
use interlock_test_support::relay::{Link, Relay};
use interlock_torture::cluster::database::Database;
use interlock_torture::cluster::deployment::Network;
use rustix::process::Signal;
use tonic::transport::Channel;

use super::{Cluster, Lender};
use crate::eventually;
use crate::lifecycle::history::Disruption;
use crate::support::node::Node;

/// The nodes' names, which are also their directories.
const NAMES: [&str; 3] = ["acme", "acme-b", "acme-c"];

pub(super) struct Siblings {
    /// The second and the third node.
    nodes: [Node; 2],
    channels: [Option<Channel>; 3],
    /// Where each node listens for other members, and for its siblings.
    addresses: [[SocketAddr; 2]; 3],
    /// At the charter's address. Only the leader listens, so it gets the connections.
    balancer: Relay,
    database: Database,
    calls: Cell<usize>,
    is_formed: bool,
}

impl Siblings {
    pub(super) async fn new(dir: &Path, address: &str) -> Self {
        let addresses = NAMES.map(|_| [(); 2].map(|()| reserve().expect("a port is available")));
        let public = address.parse().expect("a reserved address is valid");
        let balancer = Relay::start(public, &addresses.map(|it| it[0])).await;
        let node = |name| {
            std::fs::create_dir(dir.join(name)).expect("the directory is writable");
            Node::new(name, dir.join(name), address.to_owned())
        };
        Self {
            nodes: [NAMES[1], NAMES[2]].map(node),
            channels: Default::default(),
            addresses,
            balancer: balancer.expect("the address is reserved"),
            database: Database::start(dir, Network::Direct).expect("PostgreSQL starts"),
            calls: Cell::new(0),
            is_formed: false,
        }
    }

    /// Calls go to the nodes in turn.
    fn next(&self) -> usize {
        self.calls.replace(self.calls.get() + 1) % NAMES.len()
    }

    pub(super) fn channel(&self) -> Channel {
        self.channels[self.next()]
            .clone()
            .expect("the node is running")
    }

    /// The API of the next node; none for the first.
    pub(super) fn api(&self) -> Option<String> {
        self.next()
            .checked_sub(1)
            .map(|index| self.nodes[index].api())
    }

    pub(super) fn kill(&mut self) {
        self.nodes.iter_mut().for_each(Node::kill);
    }
}

impl Cluster<'_> {
    pub(super) fn siblings_of(&self, lender: Lender) -> Option<&Siblings> {
        self.siblings.as_ref().filter(|_| lender == Lender::Acme)
    }

    fn siblings_mut(&mut self) -> &mut Siblings {
        self.siblings.as_mut().expect("Acme is a cluster")
    }

    fn sibling(&mut self, index: usize) -> &mut Node {
        match index {
            0 => &mut self.nodes[Lender::Acme as usize],
            _ => &mut self.siblings_mut().nodes[index - 1],
        }
    }

    /// Starts all three nodes. The first start forms the cluster.
    pub(super) async fn start_siblings(&mut self, config: &str) {
        let link = if self.undialable == Some(Lender::Acme) {
            Link::Resetting
        } else {
            Link::Open
        };
        let siblings = self.siblings_mut();
        siblings.balancer.set(link);
        let is_formed = std::mem::replace(&mut siblings.is_formed, true);
        let (addresses, url) = (
            siblings.addresses,
            Database::url(&siblings.database.addresses()),
        );
        let program = &self.target.program;
        for (index, (name, [members, own])) in NAMES.into_iter().zip(addresses).enumerate() {
            let config = format!(
                "{config}listen = '{members}'\n[cluster]\nname = '{name}'\n\
                 database = '{url}'\nlisten = '{own}'\nread_timeout = '10s'\n"
            );
            self.write(&format!("{name}/node.toml"), config);
            if !is_formed && index > 0 {
                let key = self.sibling(0).path("feed.key");
                std::fs::copy(key, self.sibling(index).path("feed.key")).expect("the key exists");
            }
            if !is_formed {
                let verb = if index == 0 { "init" } else { "join" };
                self.operate(&format!("cluster {verb} --config {name}/node.toml"));
            }
            self.sibling(index).start_program(program);
            if !is_formed {
                self.reconnect(index).await;
            }
        }
        for index in 0..NAMES.len() {
            self.reconnect(index).await;
        }
    }

    async fn reconnect(&mut self, index: usize) {
        self.sibling(index).answers().await;
        let channel = self
            .sibling(index)
            .channel()
            .await
            .expect("the node listens");
        self.siblings_mut().channels[index] = Some(channel);
    }

    /// Waits until all three nodes follow one leader, and returns it.
    pub(super) async fn elected(&self) -> Option<usize> {
        let siblings = self.siblings.as_ref()?;
        let nodes = [
            &self.nodes[Lender::Acme as usize],
            &siblings.nodes[0],
            &siblings.nodes[1],
        ];
        let elected = eventually("a leader is elected", async || {
            let mut views = Vec::new();
            for node in nodes {
                views.push(
                    node.status()
                        .await
                        .cluster
                        .expect("the node is in a cluster"),
                );
            }
            let leader = views.iter().position(|it| it.is_leader);
            let follows = |leader: &usize| {
                views.iter().all(|it| {
                    (it.leader.as_str(), it.term) == (NAMES[*leader], views[*leader].term)
                        && it.database_error.is_empty()
                })
            };
            leader.filter(follows).ok_or_else(|| format!("{views:?}"))
        });
        Some(elected.await)
    }

    pub(in super::super) async fn disrupt(&mut self, disruption: Disruption) {
        let leader = self.elected().await.expect("Acme is a cluster");
        match disruption {
            Disruption::StepDown => {
                self.operate("cluster step-down");
            }
            Disruption::StopLeader => {
                let status = self.sibling(leader).terminate().await;
                assert!(status.success(), "the leader exited with {status}");
                self.resume(leader).await;
            }
            Disruption::KillLeader | Disruption::KillStandby => {
                let index = (leader + usize::from(disruption == Disruption::KillStandby)) % 3;
                self.sibling(index).kill();
                self.resume(index).await;
            }
            Disruption::FreezeLeader => {
                self.sibling(leader).signal(Signal::STOP);
                let standby = &*self.sibling((leader + 1) % 3);
                eventually("another node leads", async || {
                    let name = standby.status().await.cluster.unwrap_or_default().leader;
                    (!["", NAMES[leader]].contains(&name.as_str()))
                        .then_some(())
                        .ok_or(name)
                })
                .await;
                self.sibling(leader).signal(Signal::CONT);
            }
        }
        self.connected().await;
    }

    /// Starts one node again. Its configuration still has the time of the cluster's start.
    async fn resume(&mut self, index: usize) {
        let (program, now) = (&self.target.program, super::timestamp(self.now));
        let node = self.sibling(index);
        let text = std::fs::read_to_string(node.path("node.toml")).expect("the file is readable");
        let line = text.lines().find(|it| it.starts_with("clock.stands_at"));
        node.edit(
            "node.toml",
            line.expect("the clock stands"),
            &format!("clock.stands_at = '{now}'"),
        );
        node.start_program(program);
        self.reconnect(index).await;
    }
}
