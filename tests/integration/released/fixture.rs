//! Unpacks a release's data, and runs nodes on it.

use std::fs::File;
use std::path::PathBuf;

use ruzstd::decoding::StreamingDecoder;
use tempfile::TempDir;

use super::releases::Release;
use super::versioned_node::{VersionedNode, run};
use crate::support::governed::word;
use crate::support::node::{Node, program};
use crate::support::process::reserve_address;

pub(super) const MEMBERS: [&str; 3] = ["acme", "bolt", "coil"];

/// The fixture, unpacked into a directory of its own.
pub(super) struct Released<'a> {
    release: &'a Release,
    dir: TempDir,
    /// Where its nodes look for their counter, if they have one.
    pub(super) counter_address: String,
}

impl<'a> Released<'a> {
    pub(super) fn unpack(release: &'a Release) -> Self {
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
        let restore = ["restore", "--from", word(&backup), "--data", word(&data)];
        let report = run(&program_under_test(self.release), &restore);
        assert_eq!(report["without_content_key"], 0, "{report}");
    }

    /// A node on the home directory of this name, which listens at a free address.
    pub(super) fn node(&self, name: &str) -> VersionedNode {
        let address = reserve_address();
        let node = Node::new(name, self.path(name), address);
        let text = std::fs::read_to_string(node.path("node.toml")).expect("the fixture has it");
        let mut config: toml_edit::DocumentMut = text.parse().expect("TOML");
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

    pub(super) fn token(&self, name: &str) -> String {
        let text = std::fs::read_to_string(self.path(&format!("{name}.token")));
        text.expect("the fixture has it").trim().to_owned()
    }
}

/// Whether the released program is to write its answers down.
pub(super) fn records_answers() -> bool {
    std::env::var("INTERLOCK_BLESS").is_ok_and(|value| value == "1")
}

/// Today's program, or the released one where its answers are written down.
pub(super) fn program_under_test(release: &Release) -> PathBuf {
    if records_answers() {
        release
            .program()
            .expect("INTERLOCK_RELEASED names the program whose answers are written")
    } else {
        PathBuf::from(program().get_program())
    }
}

/// The charter names addresses at which other programs may listen by now. Gives it these nodes' own, as the
/// members of a consortium that moves would.
pub(super) fn move_to_own_addresses(released: &Released<'_>, nodes: &[VersionedNode]) {
    let version = released.path("next.toml");
    let addresses = MEMBERS.iter().zip(nodes).flat_map(|(member, node)| {
        [
            "--address".to_owned(),
            format!("{member}={}", node.node.address),
        ]
    });
    let propose = [
        "charter",
        "propose",
        "--effective-from",
        "2099-01-01T00:00:00Z",
        "--out",
        word(&version),
    ];
    nodes[0].run(
        &propose
            .map(str::to_owned)
            .into_iter()
            .chain(addresses)
            .collect::<Vec<_>>(),
    );
    let signatures = ["acme", "bolt"].map(|member| {
        let key = released
            .path(released.release.governance)
            .join(member)
            .join("governance.key");
        let out = released.path(&format!("{member}.sig"));
        let sign = ["--member", member, "--key", word(&key), "--out", word(&out)];
        run(
            &nodes[0].program,
            &[&["charter", "sign", word(&version)], &sign[..]].concat(),
        );
        out
    });
    // They do not reach each other yet: each is given the version.
    for node in nodes {
        let mut apply = vec!["charter", "apply", word(&version)];
        apply.extend(
            signatures
                .iter()
                .flat_map(|signature| ["--signature", word(signature)]),
        );
        assert_eq!(node.run(&apply)["holds"], true, "at {}", node.node.name);
    }
}
