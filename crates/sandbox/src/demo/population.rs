//! Replays six months of synthetic borrowers, to show that the nodes agree.

use std::fmt::Write as _;

use anyhow::Context as _;
use interlock_i18n::{Language, msg};
use serde::Deserialize;

use super::Print;
use super::consortium::{LENDERS, Members};
use crate::founding::interlock;

/// What `interlock events replay -o json` says.
#[derive(Debug, Deserialize)]
struct Replayed {
    events: u64,
    sending_ms: u64,
    locks: Locks,
    alike: bool,
}

#[derive(Debug, Deserialize)]
struct Locks {
    count: u64,
}

/// Generates the borrowers' events from the seed, replays them, and prints the result.
pub(super) async fn play(
    members: &Members,
    (borrowers, seed): (u32, u64),
    language: Language,
    print: &mut Print<'_>,
) -> anyhow::Result<()> {
    print(&format!(
        "\n{}",
        msg!(demo_replay, borrowers).text(language)
    ))?;
    print(&msg!(demo_replay_pace).text(language))?;

    let path = |name: &str| members.path(name).display().to_string();
    let events = path("events.csv");
    let map = path("nodes.toml");

    let borrowers = borrowers.to_string();
    let seed = seed.to_string();
    let lenders = LENDERS.map(|lender| format!("--lender={lender}"));
    let mut words = vec![
        "events",
        "generate",
        "--seed",
        &seed,
        "--borrowers",
        &borrowers,
    ];
    words.extend(lenders.iter().map(String::as_str));
    std::fs::write(&events, interlock(&words).await?)?;

    let mut nodes = String::new();
    for lender in LENDERS {
        let _ = writeln!(nodes, "\"{lender}\" = \"{}\"", members.address(lender));
    }
    std::fs::write(&map, nodes)?;

    let words = [
        "events",
        "replay",
        &events,
        "--id-type",
        "ID_NUMBER",
        "--map",
        &map,
        "-o",
        "json",
    ];
    let replayed = interlock(&words).await?;
    let Replayed {
        events,
        sending_ms,
        locks,
        alike,
    } = serde_json::from_str(&replayed).context("cannot parse the replay's result")?;

    let seconds = sending_ms.div_ceil(1_000).max(1);
    let reports = msg!(demo_reports, count = events);
    let result = if alike {
        let locks = msg!(demo_locks, count = locks.count);
        msg!(demo_replay_agreed, reports, seconds, locks)
    } else {
        msg!(demo_replay_disagreed, reports)
    };
    Ok(print(&result.text(language))?)
}
