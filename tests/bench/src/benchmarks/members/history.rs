//! A node's start with a long history of charter versions.

use anyhow::{Context as _, ensure};
use interlock_engine::ledger::rows::{CharterRow, StoredRow as _};
use interlock_engine::ledger::{Column, Draft, Ledger as _};
use interlock_node_transport::system::clock::{now, random};
use interlock_record::{SigningKey, Span};
use interlock_rules::charter::{Charter, SignedCharter, file::ChainFile};
use interlock_store::Store;
use interlock_torture::node::Node;
use interlock_trials::consortium::{Consortium, governance_key};

use super::mesh;
use crate::harness::cpu::{Processes, resident_bytes};
use crate::harness::own_node::{Notice, Site, found, process_id};
use crate::harness::samples::Row;

const VERSIONS: u16 = 200;

/// What a node has used when it first answers.
struct Start {
    cpu_ms: f64,
    memory_mib: f64,
}

pub(super) async fn run(site: &Site, members: usize) -> anyhow::Result<Vec<Row>> {
    let directory = site.directory.join("history");
    let nodes = found(&site.interlock, &directory, members, Notice::Default)?.nodes;
    let node = &nodes[0];
    let mut versions = generate(std::fs::read_to_string(directory.join("charter.toml"))?)?;
    let floor = start(node, &versions[..1], 1).await?;
    let new = start(node, &versions, VERSIONS).await?;
    let stored = start(node, &versions[..1], VERSIONS).await?;
    let exported = start(node, &versions, VERSIONS).await?;

    // A node that verified any version would now refuse to start.
    spoil_stored_signatures(node)?;
    for signature in versions.iter_mut().flat_map(|it| &mut it.signatures) {
        signature.signature.0[9] ^= 1;
    }
    start(node, &versions, VERSIONS)
        .await
        .context("a start verifies stored signatures")?;

    let name = format!("CPU of a start, {members} members, {VERSIONS} stored versions beside 1");
    Ok(vec![
        Row::of(name, stored.cpu_ms, "ms").over(floor.cpu_ms),
        Row::of("  if the charter file is an export", exported.cpu_ms, "ms"),
        Row::of(
            "  the start that verifies and stores them",
            new.cpu_ms,
            "ms",
        ),
        Row::of("  memory after the start", stored.memory_mib, "MiB").over(floor.memory_mib),
    ])
}

/// Gives every member governance and recovery keys, and has a quorum sign one version a day.
fn generate(mut text: String) -> anyhow::Result<Vec<SignedCharter>> {
    for member in Charter::parse("charter", &text)?.member_ids() {
        let id = format!("id = \"{member}\"\n");
        let governance = governance_key(member).public();
        let recovery = SigningKey::from_seed(random()?).public();
        let keys =
            format!("{id}governance_key = \"{governance}\"\nrecovery_key = \"{recovery}\"\n");
        text = text.replace(&id, &keys);
    }
    let mut newest = Charter::parse("charter", &text)?;
    let signers: Vec<_> = newest
        .member_ids()
        .into_iter()
        .take(newest.quorum as usize)
        .collect();
    let mut versions = vec![SignedCharter {
        document: text,
        signatures: Vec::new(),
    }];
    for days_ago in (1..VERSIONS).rev() {
        let from = now().minus(Span::from_days(days_ago));
        let signed = Consortium::amendment(&newest, from, |text| text, &signers);
        newest = Charter::parse("charter", &signed.document)?;
        versions.push(signed);
    }
    Ok(versions)
}

/// Starts and stops the node with these versions in its charter file.
async fn start(node: &Node, file: &[SignedCharter], expected: u16) -> anyhow::Result<Start> {
    std::fs::write(
        node.home.join("charter.json"),
        serde_json::to_string(&ChainFile::of(file))?,
    )?;
    node.start()?;
    mesh::wait_for(node, "answer", async || Ok(node.status().await.is_ok())).await?;
    let id = process_id(node)?;
    let start = Start {
        cpu_ms: Processes::one(id).cpu_time()?.as_secs_f64() * 1_000.0,
        memory_mib: resident_bytes(id)? as f64 / 1_048_576.0,
    };
    let version = node.status().await?.charter_version;
    ensure!(
        version == u32::from(expected),
        "expected version {expected}, got {version}"
    );
    node.stop().await?;
    Ok(start)
}

fn spoil_stored_signatures(node: &Node) -> anyhow::Result<()> {
    let store = Store::open(&node.home.join("state/data"), random()?)?;
    let mut draft = Draft::new(&store);
    for (key, value) in store.all(Column::Charters)? {
        let mut row = CharterRow::decode(&value)?;
        for signature in &mut row.signatures {
            signature.signature[9] ^= 1;
        }
        draft.put(key, &row);
    }
    Ok(store.commit(&draft.into_changes())?)
}
