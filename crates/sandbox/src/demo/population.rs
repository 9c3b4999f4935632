//! Replays six months of synthetic borrowers, to show that the nodes agree.

use std::time::Duration;

use interlock_i18n::{Language, msg};
use interlock_record::{Country, IdType, WithdrawCause};
use interlock_sim::events::{self, Events, Purpose, Reading, to_csv};
use interlock_sim::plain::SAID;
use interlock_sim::population::{self, Population};
use interlock_tables::Zone;

use super::Print;
use super::consortium::{LENDERS, Members};
use crate::replay::{ObservedAt, Replay, Report, Speed};

/// The name of the generated events in errors.
const FILE: &str = "events.csv";
/// When the events begin. Only their order matters, because they are sent as current.
const START: &str = "2026-01-01T00:00:00Z";
const SETTLE_LIMIT: Duration = Duration::from_secs(120);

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

    let lenders = LENDERS.map(str::to_owned).into_iter();
    let replay = Replay {
        file: FILE.to_owned(),
        nodes: lenders.zip(members.clients.iter().cloned()).collect(),
        id_type: IdType::IdNumber,
        observed_at: ObservedAt::Now,
        cause: WithdrawCause::Error,
        speed: Speed::Max,
        settle_limit: SETTLE_LIMIT,
        say: |_| {},
    };
    let events = generate(borrowers, seed)?;
    let Report {
        events,
        sending_ms,
        locks,
        alike,
        ..
    } = replay.run(events, Box::new(|_| {})).await?;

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

/// The events that `interlock events generate` gives for the demo's lenders.
fn generate(borrowers: u32, seed: u64) -> anyhow::Result<Events> {
    let lenders = LENDERS.map(str::to_owned);
    let table = to_csv(population::events(&Population {
        seed,
        borrowers,
        lenders: lenders.to_vec(),
        start: START.parse()?,
    }));
    let reading = Reading {
        said: SAID,
        zone: &Zone::UTC,
        purpose: Purpose::Sending {
            id_type: Some(IdType::IdNumber),
            issuers: &lenders.into(),
            countries: &[Country::CHINA],
        },
    };
    Ok(events::read(FILE, table.into_bytes(), &reading)?.events)
}
