//! `[[applicants]]` and `[regulars]` of the scenario file: people who ask lenders for money, and the lenders that they ask.

use interlock_record::Span;
use interlock_rules::text::{Item, Table};

use super::read::{Files, Read};
use super::read_cause::{MAX_AMOUNT, name};
use super::read_parts::{MAX_WEIGHTED, numbers, overlays, share, sizes, small, spread, weighted};
use super::{
    Borrowers, Follows, Lenders, MAX_BORROWERS, MAX_PLATFORMS, MeasureEffects, Numbers, Platforms,
    Receipts, Spread,
};

/// The most groups of people who apply.
const MAX_GROUPS: usize = 64;
/// The most lenders that one person asks.
pub(super) const MAX_ASKED: u64 = 64;
/// The most drawdowns on one credit line.
const MAX_DRAWDOWNS: u64 = 64;

/// How many credit lines a regular has, unless the scenario says otherwise or has fewer lenders.
const DEFAULT_LINES: u64 = 3;
/// The time between a regular's drawdowns on one line, unless the scenario says otherwise.
const DEFAULT_EVERY: Spread = Spread {
    least: Span::from_days(7),
    most: Span::from_days(30),
};
/// What regulars draw. They always repay, so no figure depends on it.
const REGULAR_AMOUNT: Numbers = Numbers {
    least: 1_000,
    most: 1_000,
};

/// People who ask lenders for money.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Applicants {
    /// What they are called.
    pub name: String,
    /// How many they are.
    pub count: u32,
    /// When each begins, from the start.
    pub onset: Spread,
    /// How many lenders each asks: the number, and its weight.
    pub lenders: Vec<(u64, u64)>,
    /// From the first application to the last.
    pub within: Spread,
    /// How many ask through a marketplace that tells all lenders the same journey, in a million.
    pub marketplace_ppm: u64,
    /// How much each asks of each lender.
    pub amount: Numbers,
    /// How many of the offers each takes; none: all of them.
    pub takes: Option<Numbers>,
    /// How long after each loan they pay back. `None` if they never do: whoever refuses them is right.
    pub repays_after: Option<Spread>,
    /// The credit line that each of them already has.
    pub line: Option<CreditLine>,
    /// Set for *regulars*, who apply nowhere. They have a credit line at each of their `lenders`, draw on
    /// it at this interval, and repay each drawdown a day after the next one.
    pub draws_every: Option<Spread>,
}

/// A credit line that is too old for any activity rule. Each drawdown is reported as a new loan.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CreditLine {
    /// The number of drawdowns.
    pub drawdowns: Numbers,
    /// The time from the first application to each drawdown.
    pub after: Spread,
    /// The amount of each drawdown.
    pub amount: Numbers,
}

/// All groups of a scenario.
pub(super) fn applicants(item: &Item<'_>, platforms: u32, horizon: Span) -> Read<Vec<Applicants>> {
    let mut groups: Vec<Applicants> = Vec::new();
    for entry in item.list(MAX_GROUPS)? {
        let read = entry.table(|table| group(table, platforms))?;
        if groups.iter().any(|earlier| earlier.name == read.name) {
            return Err(entry.error(format!(
                "expected applicants with different names, {:?} is there twice",
                read.name
            )));
        }

        let exceeds_horizon = |after: Span| {
            read.onset.most.micros().saturating_add(after.micros()) > horizon.micros()
        };
        if exceeds_horizon(read.within.most) {
            return Err(entry.error(format!(
                "expected the last application within the horizon of {horizon}, got {} after the start and {} more",
                read.onset.most, read.within.most
            )));
        }
        if read
            .line
            .is_some_and(|line| exceeds_horizon(line.after.most))
        {
            let message = format!("expected the last drawdown within the horizon of {horizon}");
            return Err(entry.error(message));
        }
        groups.push(read);
    }

    if groups.is_empty() {
        return Err(item.error("expected at least one entry"));
    }
    Ok(groups)
}

fn group(table: &mut Table<'_>, platforms: u32) -> Read<Applicants> {
    let name = name(&table.require("name")?)?;
    let count = small(&table.require("count")?, 0..=MAX_BORROWERS)?;
    let onset = spread(&table.require("onset")?)?;
    let line = table.optional("line", |item| item.table(credit_line))?;
    Ok(Applicants {
        name,
        count,
        onset,
        line,
        ..applying(table, platforms)?
    })
}

fn credit_line(table: &mut Table<'_>) -> Read<CreditLine> {
    Ok(CreditLine {
        drawdowns: numbers(&table.require("drawdowns")?, 0..=MAX_DRAWDOWNS)?,
        after: spread(&table.require("after")?)?,
        amount: numbers(&table.require("amount")?, 1..=MAX_AMOUNT)?,
    })
}

/// How people apply, without saying who they are or when they begin.
pub(super) fn applying(table: &mut Table<'_>, platforms: u32) -> Read<Applicants> {
    let most = u64::from(platforms).min(MAX_ASKED);
    Ok(Applicants {
        name: String::new(),
        count: 0,
        onset: Spread::fixed(Span::ZERO),
        lenders: lenders(&table.require("lenders")?, most)?,
        within: table
            .optional("within", spread)?
            .unwrap_or(Spread::fixed(Span::ZERO)),
        marketplace_ppm: table.optional("marketplace_ppm", share)?.unwrap_or(0),
        amount: numbers(&table.require("amount")?, 1..=MAX_AMOUNT)?,
        takes: table.optional("takes", |item| numbers(item, 1..=most))?,
        repays_after: repays(&table.require("repays")?)?,
        line: None,
        draws_every: None,
    })
}

/// `[regulars]`, as a further group.
pub(super) fn regulars(table: &mut Table<'_>, platforms: u32, horizon: Span) -> Read<Applicants> {
    let most = u64::from(platforms).min(MAX_ASKED);
    let count = small(&table.require("count")?, 0..=MAX_BORROWERS)?;
    let lines = table.optional("lines", |item| lenders(item, most))?;
    let every = table.optional("every", spread)?.unwrap_or(DEFAULT_EVERY);

    let drawdowns = horizon.micros().checked_div(every.least.micros());
    let is_bounded = drawdowns.is_some_and(|it| it.unsigned_abs() < MAX_DRAWDOWNS);
    if !is_bounded || every.most > horizon {
        return Err(table.error(format!(
            "expected `every` to give each line 1 to {MAX_DRAWDOWNS} drawdowns within the horizon of {horizon}, but it is {} to {}", every.least, every.most
        )));
    }

    Ok(Applicants {
        name: "regulars".to_owned(),
        count,
        onset: Spread::fixed(Span::ZERO),
        lenders: lines.unwrap_or_else(|| vec![(DEFAULT_LINES.min(most), 1)]),
        within: Spread::fixed(Span::ZERO),
        marketplace_ppm: 0,
        amount: REGULAR_AMOUNT,
        takes: None,
        repays_after: Some(every),
        line: None,
        draws_every: Some(every),
    })
}

/// How many lenders somebody asks: a number, two for the least and the most, or weighted numbers.
fn lenders(item: &Item<'_>, most: u64) -> Read<Vec<(u64, u64)>> {
    let entries = item.list(MAX_WEIGHTED).unwrap_or_default();
    let is_weighted = entries
        .first()
        .is_some_and(|first| first.whole(0..=u64::MAX >> 1).is_err());
    if is_weighted {
        return weighted(item, most);
    }
    let Numbers { least, most } = numbers(item, 1..=most)?;
    Ok((least..=most).map(|count| (count, 1)).collect())
}

fn repays(item: &Item<'_>) -> Read<Option<Spread>> {
    if item.text() == Ok("never") {
        return Ok(None);
    }
    let after = spread(item)
        .map_err(|_| item.error("expected \"never\", a duration like \"30d\", or two of them"))?;
    if after.least == Span::ZERO {
        return Err(item.error("expected a duration above 0s"));
    }
    Ok(Some(after))
}

/// The platforms as far as they matter to people who apply.
pub(super) fn asked_platforms(
    table: &mut Table<'_>,
    files: &Files<'_>,
    effects: Option<MeasureEffects>,
) -> Read<Platforms> {
    let count = small(&table.require("count")?, 1..=MAX_PLATFORMS)?;
    let reduced_ppm = table.optional("reduced_ppm", |item| match effects {
        Some(_) => {
            Err(item.key_error("expected only effects.reduced_ppm, which replaces this key"))
        }
        None => share(item),
    })?;
    Ok(Platforms {
        count,
        follows: Follows::Nobody,
        sizes: sizes(table)?,
        receipts: Receipts::Named,
        overlays: overlays(table, count, files)?,
        breaker: None,
        reduced_ppm: reduced_ppm.unwrap_or(0),
        checks_payout: table
            .optional("checks_payout", Item::boolean)?
            .unwrap_or(false),
        checks_drawdowns: table
            .optional("checks_drawdowns", Item::boolean)?
            .unwrap_or(false),
        accepts_proof_for: table.optional("accepts_proof_for", Item::parse)?,
    })
}

/// All people who apply, as the borrowers of the scenario.
pub(super) fn everybody(item: &Item<'_>, groups: &[Applicants]) -> Read<Borrowers> {
    let all: u64 = groups.iter().map(|group| u64::from(group.count)).sum();
    let count = u32::try_from(all)
        .ok()
        .filter(|count| (1..=MAX_BORROWERS).contains(&u64::from(*count)));
    let count = count.ok_or_else(|| {
        item.error(format!(
            "expected 1 to {MAX_BORROWERS} people in all, got {all}"
        ))
    })?;
    Ok(Borrowers {
        count,
        lenders: Lenders::Drawn(Vec::new()),
    })
}
