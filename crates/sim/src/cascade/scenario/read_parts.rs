//! The tables of the scenario file that say who there is and how long things take.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use interlock_engine::local::Overlay;
use interlock_record::{Span, saturating_usize};
use interlock_rules::charter::Quota;
use interlock_rules::limits::{MAX_MEMBERS, MAX_POLICY_BYTES, MAX_THRESHOLD};
use interlock_rules::text::{Item, Table};

use crate::graph::{Direction, MAX_GRAPH_FILE_BYTES, NamedGraph, read_edge_list, read_graphml};

use super::read::{Files, Read, span};
use super::{
    Breaker, Follows, GraphKind, MAX_PLATFORMS, Numbers, OverlayFor, PPM, Platforms, Receipts,
    Releases, Review, Sizes, Spread, member,
};

/// The most overlays of a scenario.
const MAX_OVERLAYS: usize = 64;
/// The most entries of a list of weighted numbers.
pub(super) const MAX_WEIGHTED: usize = 64;
const MAX_WEIGHT: u64 = 1_000_000;
const DEFAULT_RELEASE_K: u32 = 2;
const DEFAULT_REVIEW: Span = Span::from_days(1);

impl Default for Review {
    fn default() -> Self {
        let after = Spread::fixed(DEFAULT_REVIEW);
        Self {
            after,
            confirms_true_ppm: PPM,
            confirms_false_ppm: 0,
        }
    }
}

pub(super) fn platforms(table: &mut Table<'_>, files: &Files<'_>) -> Read<Platforms> {
    let count = small(&table.require("count")?, 1..=MAX_PLATFORMS)?;
    let follows = table.optional("follows", |item| follows(item, count, files))?;
    let sizes = sizes(table)?;
    let receipts = table.choice(
        "receipts",
        &[("named", Receipts::Named), ("unnamed", Receipts::Unnamed)],
    )?;
    let overlays = overlays(table, count, files)?;
    Ok(Platforms {
        count,
        follows: follows.unwrap_or(Follows::Everyone),
        sizes,
        receipts: receipts.unwrap_or(Receipts::Named),
        overlays,
        breaker: table.optional("breaker", |item| item.table(breaker))?,
        reduced_ppm: 0,
        checks_payout: false,
        checks_drawdowns: false,
        accepts_proof_for: None,
    })
}

pub(super) fn sizes(table: &mut Table<'_>) -> Read<Sizes> {
    let sizes = table.choice("sizes", &[("equal", Sizes::Equal), ("zipf", Sizes::Zipf)])?;
    Ok(sizes.unwrap_or(Sizes::Equal))
}

pub(super) fn overlays(
    table: &mut Table<'_>,
    count: u32,
    files: &Files<'_>,
) -> Read<Vec<OverlayFor>> {
    let mut taken = BTreeSet::new();
    let overlays = table.optional("overlay", |item| {
        let overlays = item.list(MAX_OVERLAYS)?;
        overlays
            .iter()
            .map(|item| item.table(|table| overlay(table, count, &mut taken, files)))
            .collect()
    })?;
    Ok(overlays.unwrap_or_default())
}

fn follows(item: &Item<'_>, count: u32, files: &Files<'_>) -> Read<Follows> {
    match item.text() {
        Ok("everyone") => return Ok(Follows::Everyone),
        Ok("nobody") => return Ok(Follows::Nobody),
        Ok(_) => {
            return Err(
                item.error("expected \"everyone\", \"nobody\" or a table that names a graph")
            );
        }
        Err(_) => {}
    }

    let others = u64::from(count).saturating_sub(1);
    let kind = item.table(|table| {
        let graph = table.require("graph")?;
        match graph.text()? {
            "random" => {
                let mean_degree_milli = table.require("mean_degree_milli")?.whole(0..=others * 1_000)?;
                Ok(GraphKind::Random { mean_degree_milli })
            }
            "preferential" => {
                let item = table.require("links")?;
                Ok(GraphKind::Preferential { links: small(&item, 1..=others.max(1))? })
            }
            "small-world" => {
                let item = table.require("degree")?;
                let degree = small(&item, 2..=others.max(2))?;
                if !degree.is_multiple_of(2) {
                    return Err(item.error(format!("expected an even number, got {degree}")));
                }
                let rewired_ppm = share(&table.require("rewired_ppm")?)?;
                Ok(GraphKind::SmallWorld { degree, rewired_ppm })
            }
            "degrees" => {
                let item = table.require("degrees")?;
                let degrees = item.list(MAX_MEMBERS)?;
                if degrees.len() != count as usize {
                    return Err(item.error(format!(
                        "expected a number for each of {count} platforms, got {}",
                        degrees.len()
                    )));
                }
                let degrees = degrees.iter().map(|entry| small(entry, 0..=others));
                Ok(GraphKind::Degrees(degrees.collect::<Read<_>>()?))
            }
            "file" => {
                let item = table.require("file")?;
                let (name, text) = files.text(&item, MAX_GRAPH_FILE_BYTES, &[])?;
                given(&item, &name, &text, count).map(GraphKind::Given)
            }
            other => Err(graph.error(format!(
                "expected \"random\", \"preferential\", \"small-world\", \"degrees\" or \"file\", got {other:?}"
            ))),
        }
    })?;
    Ok(Follows::Graph(kind))
}

/// Reads a graph from a file: GraphML where its name says so, else a list of edges.
pub(super) fn graph(file: &str, text: &str) -> Read<NamedGraph> {
    if file.ends_with(".graphml") {
        read_graphml(file, text)
    } else {
        read_edge_list(file, text, Direction::OneWay)
    }
}

/// Who follows whom, as a file has it.
fn given(item: &Item<'_>, file: &str, text: &str, count: u32) -> Read<Vec<(u32, u32)>> {
    let NamedGraph { graph, names } = graph(file, text)?;
    let mut platforms = Vec::with_capacity(names.len());
    for name in &names {
        platforms.push(platform(name, count).ok_or_else(|| {
            let all = platform_range(count);
            item.error(format!("expected a graph of platforms {all}, got {name:?}"))
        })?);
    }
    let mut edges = Vec::new();
    for (node, platform) in (0..).zip(&platforms) {
        for other in graph.neighbours(node) {
            edges.push((*platform, platforms[*other as usize]));
        }
    }
    Ok(edges)
}

fn overlay(
    table: &mut Table<'_>,
    count: u32,
    taken: &mut BTreeSet<u32>,
    files: &Files<'_>,
) -> Read<OverlayFor> {
    let (name, text) = files.text(&table.require("file")?, MAX_POLICY_BYTES, &[])?;
    let overlay = Overlay::parse(&name, &text)?;
    Ok(OverlayFor {
        overlay,
        members: members(table, count, taken)?,
    })
}

/// For which group of platforms a table is: for the next `count` that no earlier table has taken, or for
/// `members`.
pub(super) fn members(
    table: &mut Table<'_>,
    platforms: u32,
    taken: &mut BTreeSet<u32>,
) -> Read<Vec<u32>> {
    let mut members = Vec::new();
    match (table.take("count"), table.take("members")) {
        (Some(item), None) => {
            let left = u64::from(platforms) - taken.len() as u64;
            if left == 0 {
                return Err(
                    item.error("expected fewer platforms: earlier groups have taken the rest")
                );
            }
            let wanted = saturating_usize(item.whole(1..=left)?);
            let free = (0..platforms).filter(|platform| !taken.contains(platform));
            members.extend(free.take(wanted));
        }
        (None, Some(item)) => {
            for entry in item.list(MAX_MEMBERS)? {
                let platform = platform_of(&entry, platforms)?;
                if !taken.insert(platform) {
                    return Err(entry.error("expected each platform in one group only"));
                }
                members.push(platform);
            }
        }
        _ => return Err(table.error("expected either count or members")),
    }
    taken.extend(&members);
    Ok(members)
}

fn breaker(table: &mut Table<'_>) -> Read<Breaker> {
    let releases = table.choice(
        "releases",
        &[
            ("none", Releases::None),
            ("true", Releases::True),
            ("all", Releases::All),
        ],
    )?;
    let release_k = table.optional("release_k", |item| small(item, 1..=MAX_PLATFORMS))?;
    Ok(Breaker {
        quota: Quota {
            flags: table.require("flags")?.whole(0..=MAX_THRESHOLD)?,
            window: span(&table.require("window")?, Span::from_secs(1))?,
        },
        release_k: release_k.unwrap_or(DEFAULT_RELEASE_K),
        releases: releases.unwrap_or(Releases::None),
        released_after: table
            .optional("released_after", spread)?
            .unwrap_or(Spread::fixed(Span::from_days(1))),
    })
}

pub(super) fn review(table: &mut Table<'_>) -> Read<Review> {
    let usual = Review::default();
    Ok(Review {
        after: table.optional("after", spread)?.unwrap_or(usual.after),
        confirms_true_ppm: table
            .optional("confirms_true_ppm", share)?
            .unwrap_or(usual.confirms_true_ppm),
        confirms_false_ppm: table
            .optional("confirms_false_ppm", share)?
            .unwrap_or(usual.confirms_false_ppm),
    })
}

/// A share or a chance, in parts per million.
pub(super) fn share(item: &Item<'_>) -> Read<u64> {
    item.whole(0..=PPM)
}

/// A list of numbers of lenders up to `most`, each with its weight.
pub(super) fn weighted(item: &Item<'_>, most: u64) -> Read<Vec<(u64, u64)>> {
    let entry = |entry: &Item<'_>| {
        entry.table(|table| {
            let count = table.require("count")?.whole(1..=most)?;
            Ok((count, table.require("weight")?.whole(1..=MAX_WEIGHT)?))
        })
    };
    item.list(MAX_WEIGHTED)?.iter().map(entry).collect()
}

/// One duration, or the least and the most of them.
pub(super) fn spread(item: &Item<'_>) -> Read<Spread> {
    if item.text().is_ok() {
        return Ok(Spread::fixed(item.parse()?));
    }
    let Ok(ends) = item.list(2) else {
        return Err(item.error("expected a duration like \"2h\", or two like [\"1h\", \"3d\"]"));
    };
    let [least, most] = ends.as_slice() else {
        return Err(item.error("expected two durations, the least and the most"));
    };
    let spread = Spread {
        least: least.parse()?,
        most: most.parse()?,
    };
    if spread.most < spread.least {
        return Err(most.error(format!("expected at least {}", spread.least)));
    }
    Ok(spread)
}

/// One whole number, or the least and the most of them.
pub(super) fn numbers(item: &Item<'_>, range: RangeInclusive<u64>) -> Read<Numbers> {
    let Ok(ends) = item.list(2) else {
        let least = item.whole(range)?;
        return Ok(Numbers { least, most: least });
    };
    let [least, most] = ends.as_slice() else {
        return Err(item.error("expected two whole numbers, the least and the most"));
    };
    let numbers = Numbers {
        least: least.whole(range.clone())?,
        most: most.whole(range)?,
    };
    if numbers.most < numbers.least {
        return Err(most.error(format!("expected at least {}", numbers.least)));
    }
    Ok(numbers)
}

/// One of the platforms, by its name.
pub(super) fn platform_of(item: &Item<'_>, count: u32) -> Read<u32> {
    let name = item.text()?;
    platform(name, count).ok_or_else(|| {
        let all = platform_range(count);
        item.error(format!("expected a platform from {all}, got {name:?}"))
    })
}

/// "p1 to p3", for errors.
pub(super) fn platform_range(count: u32) -> String {
    format!("{} to {}", member(count, 0), member(count, count - 1))
}

/// The platform of a name; how many zeros it has in front does not matter, so that a scenario can be read
/// with more platforms, or fewer.
pub(super) fn platform(name: &str, count: u32) -> Option<u32> {
    let digits = name.strip_prefix('p')?;
    if digits.starts_with('+') {
        return None;
    }
    let number: u32 = digits.parse().ok()?;
    number.checked_sub(1).filter(|platform| *platform < count)
}

pub(super) fn small(item: &Item<'_>, range: RangeInclusive<u64>) -> Read<u32> {
    let number = item.whole(range)?;
    u32::try_from(number).map_err(|_| item.error("expected a number below 2^32"))
}
