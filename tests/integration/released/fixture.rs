//! Unpacks a release's data, and runs nodes on it.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;

use interlock_record::Time;
use interlock_torture::clock::{ClockError, ClockLibrary, WrongClock};
use ruzstd::decoding::StreamingDecoder;
use tempfile::TempDir;

use super::releases::{NEWEST_RELEASE, Release};
use super::versioned_node::{VersionedNode, run};
use crate::support::governed::{outcome, word};
use crate::support::node::{Node, PROGRAM, program_at};
use crate::support::process::reserve_address;

pub(super) const MEMBERS: [&str; 3] = ["acme", "bolt", "coil"];

/// The fixture, unpacked into a directory of its own.
pub(crate) struct Released<'a> {
    release: &'a Release,
    dir: TempDir,
    /// Where its nodes look for their counter, if they have one.
    pub(super) counter_address: String,
}

impl<'a> Released<'a> {
    pub(crate) fn unpack(release: &'a Release) -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let this = Self {
            release,
            dir,
            counter_address: reserve_address(),
        };
        this.add("data.tar.zst");
        this
    }

    /// Unpacks one of the release's archives into the directory.
    pub(super) fn add(&self, archive: &str) {
        let packed = File::open(self.release.file(archive)).expect("it is in the repository");
        let unpacked = StreamingDecoder::new(packed).expect("zstd");
        tar::Archive::new(unpacked)
            .unpack(self.dir.path())
            .expect("a tar archive");
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Replaces coil's store with its backup.
    pub(super) fn restore_coil(&self) {
        let (data, backup) = (self.path("coil/data"), self.path("coil.backup"));
        std::fs::remove_dir_all(&data).expect("it is ours");
        let (backup, data) = (word(&backup), word(&data));
        let restore = ["store", "restore", "--backup", backup, "--data", data];
        let report = run(&program_under_test(self.release), &restore);
        assert_eq!(report["without_content_key"], 0, "{report}");
    }

    /// A node on the home directory of this name, which listens at a free address.
    pub(crate) fn node(&self, name: &str) -> VersionedNode {
        let address = reserve_address();
        let node = Node::new(name, self.path(name), address);
        let text = std::fs::read_to_string(node.path("node.toml")).expect("the fixture has it");
        let mut config: toml_edit::DocumentMut = text.parse().expect("TOML");
        upgrade(&mut config);
        config["listen"] = node.address.as_str().into();
        config["clock"]["stands_at"] = self.release.now.into();
        config["api"]["socket"] = "interlock.sock".into();
        if config["api"].get("listen").is_some() {
            config["api"]["listen"] = reserve_address().into();
        }
        if let Some(counter) = config.get_mut("counter") {
            counter["addresses"][0] = self.counter_address.as_str().into();
        }
        std::fs::write(node.path("node.toml"), config.to_string()).expect("it is writable");
        VersionedNode::new(node, &program_under_test(self.release))
    }

    /// Starts all members' nodes, and waits until they are connected.
    pub(super) async fn start(&self) -> [VersionedNode; 3] {
        let mut nodes = MEMBERS.map(|member| self.node(member));
        nodes.iter_mut().for_each(VersionedNode::start);
        for node in &nodes {
            node.node.answers().await;
        }
        move_to_own_addresses(self, &nodes);
        for node in &nodes {
            node.connected().await;
        }
        nodes
    }

    /// Takes the changelog's step for a map of version 1: states what it has left to guesses, and confirms it.
    pub(super) fn confirm_map(&self, name: &str, columns: &[(&str, &str)]) {
        let file = self.path(&format!("{name}.map"));
        let text = std::fs::read_to_string(&file).expect("the fixture has it");
        let mut map: toml_edit::DocumentMut = text.parse().expect("TOML");
        map["version"] = 2.into();
        map["confirmed"] = true.into();
        map["time_zone"].or_insert("+08:00".into());
        if name == "loans" {
            map["amount_unit"] = 1.into();
            map["decimal_mark"] = ".".into();
        }
        for (title, field) in columns {
            map["columns"][title] = (*field).into();
        }
        std::fs::write(file, map.to_string()).expect("it is writable");
    }

    pub(super) fn token(&self, name: &str) -> String {
        let text = std::fs::read_to_string(self.path(&format!("{name}.token")));
        text.expect("the fixture has it").trim().to_owned()
    }
}

/// Takes the changelog's steps for a configuration whose backends send neither consent nor notices.
fn upgrade(config: &mut toml_edit::DocumentMut) {
    config["country"] = "CN".into();
    config["time_zone"] = "Etc/UTC".into();
    // 0.6.0, which records the answers, needs the log in this table.
    config["lookups"]["log"] = "lookups".into();
    config["lookups"]["require"] = toml_edit::value(toml_edit::Array::new());
    config["local"]["require_notice"] = false.into();
}

/// Whether this release's program is to write its answers down. Those of older releases never change.
pub(super) fn records_answers(release: &Release) -> bool {
    release.commit == NEWEST_RELEASE.commit
        && std::env::var("INTERLOCK_BLESS").is_ok_and(|value| value == "1")
}

/// Today's program, or the released one where its answers are written down.
pub(super) fn program_under_test(release: &Release) -> PathBuf {
    if records_answers(release) {
        release
            .program()
            .expect("INTERLOCK_RELEASED names the program whose answers are written")
    } else {
        PathBuf::from(PROGRAM)
    }
}

/// A system clock for other processes that runs on from `now`. Its files are in `dir`.
pub(super) fn wrong_clock(dir: &Path, now: Time) -> WrongClock {
    let library = ClockLibrary::compile(dir).expect("there is a C compiler");
    let clock = WrongClock::new(library, dir.join("clock")).expect("it is writable");
    let ahead_micros = now.micros() - interlock_node_transport::system::clock::now().micros();
    clock
        .set(ClockError::Ahead(ahead_micros / 1_000))
        .expect("it is writable");
    clock
}

/// The charter names addresses at which other programs may listen by now. Gives it these nodes' own, as the
/// members of a consortium that moves would.
pub(super) fn move_to_own_addresses(released: &Released<'_>, nodes: &[VersionedNode]) {
    let changes = format!(
        "--effective-from 2099-01-01T00:00:00Z {}",
        own_addresses(nodes)
    );
    amend(released, nodes, &changes, || program_at(&nodes[0].program));
}

/// The options of `charter propose` that give the members these nodes' addresses.
pub(super) fn own_addresses(nodes: &[VersionedNode]) -> String {
    let options: Vec<String> = MEMBERS
        .iter()
        .zip(nodes)
        .map(|(member, node)| format!("--address {member}={}", node.node.address))
        .collect();
    options.join(" ")
}

/// Drafts and signs a charter version. Each node is given it, because they may not reach each other.
pub(super) fn amend(
    released: &Released<'_>,
    nodes: &[VersionedNode],
    changes: &str,
    program: impl Fn() -> Command,
) {
    let ask = |node: &VersionedNode, line: &str| {
        let mut command = program();
        command
            .args(["-o", "json", "charter"])
            .args(line.split_whitespace())
            .env("INTERLOCK_NODE", node.node.api())
            .current_dir(released.path(""));
        outcome(&mut command).success()
    };

    ask(&nodes[0], &format!("propose --out next.toml {changes}"));
    for (member, node) in ["acme", "bolt"].into_iter().zip(nodes) {
        let key = format!("{}/{member}/governance.key", released.release.governance);
        let sign = format!("sign next.toml --member {member} --key {key} --out {member}.sig");
        ask(node, &sign);
    }
    for node in nodes {
        let apply = "apply next.toml --signature acme.sig --signature bolt.sig";
        assert_eq!(ask(node, apply)["holds"], true, "at {}", node.node.name);
    }
    for file in ["next.toml", "acme.sig", "bolt.sig"] {
        std::fs::remove_file(released.path(file)).expect("the commands wrote it");
    }
}
