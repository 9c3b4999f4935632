//! A consortium in which some members run the released program and others today's.

use std::path::{Path, PathBuf};

use serde_json::Value;
use tempfile::TempDir;

use crate::eventually;
use crate::released::differences;
use crate::released::releases::NEWEST_RELEASE;
use crate::released::versioned_node::{VersionedNode, run};
use crate::support::commands::CONSENT;
use crate::support::consortium::{POLICY, found_nodes};
use crate::support::governed::word;
use crate::support::node::PROGRAM;

/// Which node runs the released program to the end. The others may answer more than it does, not less.
const REFERENCE: usize = 1;

/// Four members' nodes; the first two run the released program, the others today's.
pub(super) struct MixedConsortium {
    pub(super) nodes: [VersionedNode; 4],
    dir: TempDir,
}

impl MixedConsortium {
    /// Founds it with the released program. Without that program, the test is reported as skipped.
    pub(super) async fn start() -> Option<Self> {
        let released = &NEWEST_RELEASE.program()?;
        let today = &PathBuf::from(PROGRAM);
        let dir = tempfile::tempdir().expect("a directory of our own");
        let members = ["acme", "bolt", "coil", "dune"].map(|name| (name, ",governance"));
        let options = ["--name", "mixed", "--max-clock-skew", "50ms"];
        let config = "seen_every = \"36500d\"\n";
        let mut founded = found_nodes(released, dir.path(), POLICY, &options, members, config);
        let mut nodes = [released, released, today, today]
            .map(|program| VersionedNode::new(founded.remove(0), program));
        nodes.iter_mut().for_each(VersionedNode::start);
        let this = Self { nodes, dir };
        this.connected().await;
        Some(this)
    }

    pub(super) async fn connected(&self) {
        for node in &self.nodes {
            node.connected().await;
        }
    }

    /// Waits until these measures apply to these subjects at every node, and asserts that all nodes know the
    /// same flags and changes.
    pub(super) async fn decides(&self, expected: &[(&Subject, &str)]) {
        let tags = expected
            .iter()
            .flat_map(|(subject, _)| ["--tag", subject.as_str()]);
        let check: Vec<&str> = ["lookup"]
            .into_iter()
            .chain(CONSENT.split(' '))
            .chain(tags)
            .collect();
        let measures: Vec<&str> = expected.iter().map(|(_, measure)| *measure).collect();
        eventually(&format!("every node applies {measures:?}"), async || {
            let answers = self
                .nodes
                .each_ref()
                .map(|node| node.run(&check)["decisions"].clone());
            for (node, answer) in self.nodes.iter().zip(&answers) {
                let decisions = answer.as_array().expect("one for each subject");
                let applied: Vec<&Value> = decisions.iter().map(|one| &one["apply"]).collect();
                let found = differences(&answers[REFERENCE], answer, &|_| false);
                if applied != measures || !found.is_empty() {
                    return Err(format!("{}: {applied:?}, {found:?}", node.node.name));
                }
            }
            Ok(())
        })
        .await;
        for (subject, _) in expected {
            let explain = ["explain", "--tag", subject];
            let answers = self.nodes.each_ref().map(|node| node.run(&explain));
            for (node, answer) in self.nodes.iter().zip(&answers) {
                for part in ["flags", "measures", "transitions"] {
                    let found = differences(&answers[REFERENCE][part], &answer[part], &|_| false);
                    assert!(found.is_empty(), "{part} at {}: {found:?}", node.node.name);
                }
            }
        }
    }

    /// Lets `issuer` take back two flags that `other` confirmed and answer a dispute of a third. The subjects
    /// are those numbered from `first` on; gives their measures at the end.
    pub(super) async fn flag_and_correct(
        &self,
        issuer: &VersionedNode,
        other: &VersionedNode,
        first: u8,
    ) -> [(Subject, &'static str); 3] {
        let subjects @ [withdrawn, recalled, disputed] =
            &[first, first + 1, first + 2].map(subject);
        let flags = [
            (withdrawn, "right"),
            (recalled, "wrong"),
            (disputed, "right"),
        ]
        .map(|(subject, rule_version)| {
            raise(other, subject, "right");
            raise(issuer, subject, rule_version)
        });
        self.decides(&subjects.each_ref().map(|subject| (subject, "LOCK")))
            .await;

        issuer.run(&["flag", "withdraw", &flags[0], "--cause", "ERROR"]);
        issuer.run(&[
            "flag",
            "recall",
            "--rule-version",
            "wrong",
            "--cause",
            "SYSTEM_FAULT",
        ]);
        other.run(&[
            "dispute",
            "open",
            &flags[2],
            "--by",
            "li.na",
            "--why",
            "a receipt",
        ]);
        self.decides(&subjects.each_ref().map(|subject| (subject, "REVIEW")))
            .await;

        issuer.run(&["dispute", "resolve", &flags[2], "--outcome", "REJECTED"]);
        let [withdrawn, recalled, disputed] = subjects.clone();
        let measures = [
            (withdrawn, "REVIEW"),
            (recalled, "REVIEW"),
            (disputed, "LOCK"),
        ];
        self.decides(
            &measures
                .each_ref()
                .map(|(subject, measure)| (subject, *measure)),
        )
        .await;
        measures
    }

    /// Puts another charter version in force, proposed at one node and applied at another.
    pub(super) async fn change_charter(
        &self,
        proposer: &VersionedNode,
        applier: &VersionedNode,
        change: &[&str],
    ) {
        let version = self.path("next.toml");
        let propose = ["charter", "propose", "--out", word(&version)];
        let from = ["--effective-from", "2099-01-01T00:00:00Z"];
        proposer.run(&[&propose, change, &from[..]].concat());
        let [acme, bolt, coil, _] = &self.nodes;
        applier.run(&self.signed(&version, [acme, bolt, coil]));
        for node in &self.nodes {
            node.at_version_2().await;
        }
    }

    /// Has these members sign a charter version, each with its own program; the command that applies it.
    fn signed(&self, version: &Path, signers: [&VersionedNode; 3]) -> Vec<String> {
        let mut apply = vec![
            "charter".to_owned(),
            "apply".to_owned(),
            word(version).to_owned(),
        ];
        for node in signers {
            let member = &node.node.name;
            let key = self.path("governance").join(member).join("governance.key");
            let out = version.with_extension(format!("{member}.sig"));
            let sign = ["--member", member, "--key", word(&key), "--out", word(&out)];
            run(
                &node.program,
                &[&["charter", "sign", word(version)], &sign[..]].concat(),
            );
            apply.extend(["--signature".to_owned(), word(&out).to_owned()]);
        }
        apply
    }

    /// A file of the consortium's own.
    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }
}

impl VersionedNode {
    /// Waits until version 2 of the charter holds here.
    async fn at_version_2(&self) {
        eventually(&format!("{} has version 2", self.node.name), async || {
            let shown = self.run(&["charter", "show"]);
            if shown["version"] == 2 {
                Ok(())
            } else {
                Err(shown.to_string())
            }
        })
        .await;
    }
}

/// A subject's tag in hexadecimal digits.
pub(super) type Subject = String;

pub(super) fn subject(number: u8) -> Subject {
    format!("{number:02x}").repeat(32)
}

/// Raises a flag that makes a review, and with another member's a lock; its id.
pub(super) fn raise(node: &VersionedNode, subject: &Subject, rule_version: &str) -> String {
    let flag = [
        "--reason",
        "OVERDUE",
        "--severity",
        "HIGH",
        "--confidence",
        "100",
    ];
    let more = [
        "--applied-measure",
        "LOCK",
        "--id-type",
        "ID_NUMBER",
        "--tag",
        subject,
    ];
    let rule = ["--rule-version", rule_version, "--notice-ref", "N-1"];
    let raised = node.run(&[&["flag", "raise"], &flag[..], &more, &rule].concat());
    raised["statements"][0].as_str().expect("an id").to_owned()
}
