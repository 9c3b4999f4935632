//! Compares a node with the other nodes of its cluster.
//!
//! A node that lacks something that another one has does not lead while that one can. If it therefore
//! fails calls or degrades them, it also leaves the load balancer, but only while another node is
//! eligible. Since it is not eligible itself, the nodes never all leave.

use std::collections::BTreeSet;

use interlock_cluster::Node;
use interlock_node::custody::peppers::Peppers;
use interlock_record::{Digest, FeedId, hex};
use interlock_rules::charter::NEWEST_CHARTER_RULES;
use interlock_wire::v1::DegradedReason;
use jiff::civil::date;
use jiff::tz::TimeZone;

use super::Cluster;
use crate::runtime::handles::NodeHandles;

/// The result of the comparison.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Fitness {
    /// What is wrong, for the operator.
    pub problems: Vec<String>,
    /// Whether it lacks a pepper that another node has, or has another feed key than the leader.
    pub is_misconfigured: bool,
    /// Whether another node should lead.
    pub is_unfit: bool,
    /// Whether another node should take its calls.
    pub is_outdone: bool,
    /// Why it cannot forward calls to the leader.
    pub no_route: Option<String>,
}

/// What is compared.
#[derive(Clone)]
struct Facts<'a> {
    labels: &'a BTreeSet<String>,
    /// The other nodes that are running.
    siblings: Vec<&'a Node>,
    /// The leader, if it is one of them.
    leader: Option<&'a Node>,
    is_leader_unreachable: bool,
    /// The epochs that the charter names, oldest first, and the labels of their peppers.
    named_peppers: Vec<(u32, String)>,
    /// The epoch in force.
    epoch: u32,
    /// Whether its feed is retired, its clock is wrong, or it lacks its cluster's counter.
    has_own_fault: bool,
}

/// What a node registers about its configuration. A pepper's check is no secret: the charter has it too.
pub(super) fn labels(feed: FeedId, peppers: &Peppers, zone: &TimeZone) -> BTreeSet<String> {
    let peppers = peppers
        .all()
        .map(|(epoch, pepper)| pepper_label(epoch, pepper.check()));
    let rules = format!("rules-{NEWEST_CHARTER_RULES}");
    peppers
        .chain([format!("feed-{}", feed.number.0), zone_label(zone), rules])
        .collect()
}

/// The newest charter rules that both this program and all these nodes can read. A row without that label
/// is ignored: the roster keeps the row of a stopped node for 30 days.
pub(super) fn lowest_rules<'a>(nodes: impl Iterator<Item = &'a Node>) -> u32 {
    nodes
        .filter_map(|node| {
            node.labels
                .iter()
                .find_map(|it| it.strip_prefix("rules-")?.parse::<u32>().ok())
        })
        .fold(NEWEST_CHARTER_RULES, u32::min)
}

/// The number of the feed whose key a node uses, if it says so.
pub(super) fn feed_of(labels: &BTreeSet<String>) -> Option<u32> {
    labels
        .iter()
        .find_map(|label| label.strip_prefix("feed-")?.parse().ok())
}

/// The offsets of a node's time zone, if its row has them.
pub(super) fn utc_offsets_of(labels: &BTreeSet<String>) -> Option<&str> {
    labels.iter().find_map(|label| label.strip_prefix("zone-"))
}

/// The offsets in January and July, because a zone can have several names or none. A distant year
/// has the zone's latest rules, and makes the label independent of when the node started.
fn zone_label(zone: &TimeZone) -> String {
    let [january, july] = [1, 7].map(|month| {
        date(2100, month, 15)
            .to_zoned_datetime(zone.clone())
            .expect("the date is in range")
            .offset()
    });
    if january == july {
        format!("zone-{january}")
    } else {
        format!("zone-{january}/{july}")
    }
}

fn pepper_label(epoch: u32, check: Digest) -> String {
    format!("pepper-{epoch}-{}", hex(&check.0[..4]))
}

fn pepper_epoch(label: &str) -> Option<u32> {
    label
        .strip_prefix("pepper-")?
        .split_once('-')?
        .0
        .parse()
        .ok()
}

/// Compares this node with the roster as it was last read.
pub(super) fn assess(cluster: &Cluster, handles: &NodeHandles) -> Fitness {
    let read = &handles.read;
    let charters = read.charters.now();
    let now = read.writer.time(read.clock.now());
    let leader = cluster.remote_leader().map(|(name, _)| name);

    let view = cluster.view();
    let siblings = view.running_siblings();
    let named = charters.chain().iter();
    // If the leader doubts its own clock, the difference may not be this node's fault.
    let is_mistimed =
        view.is_mistimed && view.has_log() && !view.inherited.contains(&DegradedReason::Clock);

    Facts {
        labels: &cluster.labels,
        leader: siblings
            .iter()
            .copied()
            .find(|node| Some(&node.name) == leader.as_ref()),
        siblings,
        is_leader_unreachable: view.is_leader_unreachable(),
        named_peppers: named
            .map(|charter| {
                let epoch = charter.pepper_epoch;
                (epoch, pepper_label(epoch, charter.pepper_check))
            })
            .collect(),
        epoch: charters.at(now).pepper_epoch,
        has_own_fault: is_mistimed
            || charters.retired_by(read.feed).is_some()
            || read.counter_context.counter().is_err(),
    }
    .judge()
}

impl Facts<'_> {
    fn judge(&self) -> Fitness {
        let lacking = self.lacking_peppers();
        let problem = |(epoch, node): &(u32, &str)| {
            format!(
                "this node lacks the pepper of epoch {epoch} that node {node} has: add it to `pepper`, and restart"
            )
        };

        let other_feed = self.leader.and_then(|leader| {
            let own = feed_of(self.labels)?;
            let theirs = feed_of(&leader.labels)?;
            (own != theirs).then(|| format!(
                "this node uses the key of feed {own}, and the leader {} that of feed {theirs}: give all nodes the same key",
                leader.name
            ))
        });
        let is_misconfigured = !lacking.is_empty() || other_feed.is_some();

        let unreachable = match self.leader {
            Some(leader) if self.is_leader_unreachable => Some(format!(
                "this node cannot reach the leader {} at {}: check the network, and that both have the same feed key",
                leader.name, leader.address
            )),
            _ => None,
        };
        let no_route = other_feed.or(unreachable);

        // A leader that is not eligible is waiting for a successor, which may have to be this node.
        let is_cut_off = no_route.is_some() && self.leader.is_some_and(|leader| leader.eligible);
        let fails_calls = is_cut_off
            || self.has_own_fault
            || lacking.iter().any(|(epoch, _)| *epoch <= self.epoch);

        Fitness {
            problems: lacking
                .iter()
                .map(problem)
                .chain(no_route.clone())
                .collect(),
            is_misconfigured,
            is_unfit: fails_calls || !lacking.is_empty(),
            is_outdone: fails_calls && self.siblings.iter().any(|node| node.eligible),
            no_route,
        }
    }

    /// The epochs of the peppers that only other nodes have, each with one of those nodes.
    fn lacking_peppers(&self) -> Vec<(u32, &str)> {
        let is_wrong = |epoch, label: &String| {
            self.named_peppers
                .iter()
                .any(|(it, named)| *it == epoch && named != label)
        };

        let mut lacking = Vec::new();
        for node in &self.siblings {
            for label in &node.labels {
                if let Some(epoch) = pepper_epoch(label)
                    && !is_wrong(epoch, label)
                    && !self.labels.contains(label)
                {
                    lacking.push((epoch, node.name.as_str()));
                }
            }
        }

        lacking.sort_unstable();
        lacking.dedup_by_key(|(epoch, _)| *epoch);
        lacking
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn node(labels: &str, eligible: bool) -> Node {
        Node {
            name: "b".to_owned(),
            address: String::new(),
            version: String::new(),
            labels: labels.split_whitespace().map(str::to_owned).collect(),
            step: 0,
            eligible,
            idle: Duration::ZERO,
        }
    }

    /// Whether the node is misconfigured, unfit and outdone. The charter names the peppers `a` and `b`.
    fn verdict(own: &str, leader: &Node, epoch: u32) -> [bool; 3] {
        let fitness = Facts {
            labels: &node(own, true).labels,
            siblings: vec![leader],
            leader: Some(leader),
            is_leader_unreachable: false,
            named_peppers: vec![(1, "pepper-1-a".to_owned()), (2, "pepper-2-b".to_owned())],
            epoch,
            has_own_fault: false,
        }
        .judge();
        [
            fitness.is_misconfigured,
            fitness.is_unfit,
            fitness.is_outdone,
        ]
    }

    #[test]
    fn a_node_is_judged_by_what_another_one_can_do() {
        let (both, first) = ("feed-1 pepper-1-a pepper-2-b", "feed-1 pepper-1-a");
        let (fine, warned, out) = ([false; 3], [true, true, false], [true; 3]);
        for (case, own, leader, epoch, expected) in [
            ("alike", both, node(both, true), 2, fine),
            (
                "another time zone",
                "feed-1 zone-+08",
                node("feed-1 zone-+00", true),
                2,
                fine,
            ),
            ("before the epoch", first, node(both, true), 1, warned),
            ("in the epoch", first, node(both, true), 2, out),
            ("nobody has the pepper", first, node(first, true), 2, fine),
            ("nobody is better", first, node(both, false), 2, warned),
            (
                "an earlier pepper",
                "feed-1 pepper-2-b",
                node(both, true),
                2,
                out,
            ),
            (
                "a wrong pepper",
                "feed-1 pepper-1-a pepper-2-x",
                node(both, true),
                2,
                out,
            ),
            (
                "the other's is wrong",
                both,
                node("feed-1 pepper-2-x", true),
                2,
                fine,
            ),
            (
                "one that no charter names yet",
                both,
                node("feed-1 pepper-3-c", true),
                2,
                warned,
            ),
            ("a row without labels", first, node("", true), 2, fine),
            ("another key", both, node("feed-2", true), 2, out),
            (
                "another key, while the leader stops",
                both,
                node("feed-2", false),
                2,
                [true, false, false],
            ),
        ] {
            assert_eq!(verdict(own, &leader, epoch), expected, "{case}");
        }
    }

    #[test]
    fn a_cluster_reads_only_the_rules_of_its_oldest_node() {
        let nodes = [
            node("feed-1 rules-99", true),
            node("", false),
            node("feed-1 rules-2", false),
        ];
        assert_eq!(lowest_rules(nodes[..2].iter()), NEWEST_CHARTER_RULES);
        assert_eq!(lowest_rules(nodes.iter()), 2);
    }

    #[test]
    fn time_zones_are_compared_by_their_offsets() {
        for (name, offsets) in [
            ("UTC", "+00"),
            ("Etc/UTC", "+00"),
            ("Asia/Shanghai", "+08"),
            ("Europe/London", "+00/+01"),
        ] {
            let labels = BTreeSet::from([zone_label(&TimeZone::get(name).expect("a time zone"))]);
            assert_eq!(utc_offsets_of(&labels), Some(offsets));
        }
    }
}
