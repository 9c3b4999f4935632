//! A `[[cause]]` of the scenario file.

use interlock_record::{IdType, Span};
use interlock_rules::text::{Item, Table};

use super::applicants::{MAX_ASKED, applying};
use super::read::{Read, span};
use super::read_parts::{numbers, platform_of, share, spread};
use super::{
    Cause, Cures, Disputes, Drawdowns, DrawsAt, Echoes, MAX_EPISODES, MAX_STAGES, Numbers,
    Observers, PPM, Recalls, Spread, Stage, Withdrawals,
};

/// The longest name of a cause in bytes: that of a rule version.
const MAX_NAME_BYTES: usize = 64;
/// The most draws of one episode.
const MAX_DRAWS: u64 = 1_024;
/// The greatest amount of a draw.
pub(super) const MAX_AMOUNT: u64 = 1_000_000_000_000;
pub(super) const CERTAIN: Numbers = Numbers {
    least: 100,
    most: 100,
};
pub(super) const ONCE: Numbers = Numbers { least: 1, most: 1 };

pub(super) fn cause(table: &mut Table<'_>, platforms: u32) -> Read<Cause> {
    let now = Spread::fixed(Span::ZERO);
    let read = Cause {
        name: name(&table.require("name")?)?,
        share_ppm: share(&table.require("share_ppm")?)?,
        customers_of: table.optional("customers_of", |item| platform_of(item, platforms))?,
        onset: spread(&table.require("onset")?)?,
        episodes: table
            .optional("episodes", |item| numbers(item, 1..=MAX_EPISODES))?
            .unwrap_or(ONCE),
        every: table.optional("every", spread)?.unwrap_or(now),
        seers: seers(&table.require("seers")?, platforms)?,
        seen_ppm: table.optional("seen_ppm", share)?.unwrap_or(PPM),
        together_ppm: table.optional("together_ppm", share)?,
        noticed: table.optional("noticed", spread)?.unwrap_or(now),
        reported_every: table.optional("reported_every", |item| span(item, Span::from_days(1)))?,
        reason: table.require("reason")?.parse()?,
        confidence: table
            .optional("confidence", |item| numbers(item, 1..=100))?
            .unwrap_or(CERTAIN),
        id_type: table
            .optional("id_type", Item::parse)?
            .unwrap_or(IdType::IdNumber),
        expires: table.optional("expires", |item| span(item, Span::from_secs(1)))?,
        lasts: table.optional("lasts", Item::parse)?,
        stages: stages(&table.require("stages")?)?,
        withdrawn: table.optional("withdrawn", |item| item.table(withdrawn))?,
        recalled: table.optional("recalled", |item| item.table(recalled))?,
        cured: table.optional("cured", |item| item.table(cured))?,
        disputed: table.optional("disputed", |item| item.table(disputed))?,
        echoed: table.optional("echoed", |item| {
            item.table(|table| echoed(table, platforms))
        })?,
        draws: table.optional("draws", |item| item.table(draws))?,
        applies: table.optional("applies", |item| {
            item.table(|table| applying(table, platforms))
        })?,
    };

    if read.episodes.most > 1 && read.applies.is_some() {
        return Err(table.error("episodes: expected one for a cause with `applies`"));
    }
    if read.episodes.most > 1 && read.every.least == Span::ZERO {
        return Err(table.error("every: required above 0s where there is more than one episode"));
    }
    if read.together_ppm.is_some() && read.seers != Observers::OneLender {
        return Err(table.error("together_ppm: expected only with seers = \"one-lender\""));
    }
    if read.applies.is_some() && read.draws.is_some_and(|it| it.at == DrawsAt::Lenders) {
        return Err(table.error(
            "draws.at: expected \"platforms\" for a cause with `applies`, whose lenders may refuse to open an account",
        ));
    }
    Ok(read)
}

/// The most statements that a cause can lead to about one borrower.
pub(super) fn statements(cause: &Cause, platforms: u32, most_lenders: u64, horizon: Span) -> u64 {
    let asked = cause
        .applies
        .as_ref()
        .map(|_| MAX_ASKED.min(platforms.into()));
    let most_lenders = asked.unwrap_or(most_lenders);
    let number = |seers: Observers| match seers {
        Observers::Lenders => most_lenders,
        Observers::OneLender | Observers::One(_) => 1,
        Observers::Platforms => u64::from(platforms),
    };
    let echoes = cause.echoed.map_or(0, |echoed| 2 * number(echoed.by));
    // The flag, its withdrawal, recall, cure, objection and answer, two releases, and the echoes.
    let of_a_flag = 8 + echoes;
    // Each repeated report, its withdrawal and two releases.
    let repeats = cause
        .reported_every
        .map_or(0, |every| 4 * (horizon.micros() / every.micros()));
    let of_a_seer = cause.stages.len() as u64 * of_a_flag + repeats.unsigned_abs();
    let seers = if cause.together_ppm.is_some() {
        most_lenders
    } else {
        number(cause.seers)
    };
    // An application, a loan and its repayment at each lender.
    (cause.episodes.most * seers)
        .saturating_mul(of_a_seer)
        .saturating_add(3 * asked.unwrap_or(0))
}

pub(super) fn name(item: &Item<'_>) -> Read<String> {
    let text = item.text()?;
    let fits = (1..=MAX_NAME_BYTES).contains(&text.len())
        && text
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    if !fits {
        return Err(item.error(format!(
            "expected a name of 1 to {MAX_NAME_BYTES} letters, digits, hyphens and underscores"
        )));
    }
    Ok(text.to_owned())
}

fn seers(item: &Item<'_>, platforms: u32) -> Read<Observers> {
    match item.text()? {
        "lenders" => Ok(Observers::Lenders),
        "one-lender" => Ok(Observers::OneLender),
        "platforms" => Ok(Observers::Platforms),
        name if name.starts_with('p') => platform_of(item, platforms).map(Observers::One),
        other => Err(item.error(format!(
            "expected \"lenders\", \"one-lender\", \"platforms\" or a platform's name, got {other:?}"
        ))),
    }
}

pub(super) fn stages(item: &Item<'_>) -> Read<Vec<Stage>> {
    let mut stages: Vec<Stage> = Vec::new();
    for entry in item.list(MAX_STAGES)? {
        let first = stages.is_empty();
        let stage = entry.table(|table| {
            Ok(Stage {
                after: table.optional("after", Item::parse)?.unwrap_or(Span::ZERO),
                goes_on_ppm: table.optional("goes_on_ppm", share)?.unwrap_or(PPM),
                severity: table.require("severity")?.parse()?,
                applied: table.require("applied")?.parse()?,
                deserves: table.require("deserves")?.parse()?,
            })
        })?;
        if stages.last().is_some_and(|last| last.after >= stage.after) {
            return Err(entry.error("expected `after` to rise from stage to stage"));
        }
        if first && stage.goes_on_ppm != PPM {
            return Err(entry.error(
                "expected the first stage without goes_on_ppm: share_ppm sets how many borrowers reach it",
            ));
        }
        stages.push(stage);
    }
    if stages.is_empty() {
        return Err(item.error("expected at least one stage"));
    }
    Ok(stages)
}

fn withdrawn(table: &mut Table<'_>) -> Read<Withdrawals> {
    Ok(Withdrawals {
        share_ppm: share(&table.require("share_ppm")?)?,
        after: spread(&table.require("after")?)?,
        cause: table.require("cause")?.parse()?,
    })
}

fn recalled(table: &mut Table<'_>) -> Read<Recalls> {
    Ok(Recalls {
        at: table.require("at")?.parse()?,
        cause: table.require("cause")?.parse()?,
    })
}

fn cured(table: &mut Table<'_>) -> Read<Cures> {
    Ok(Cures {
        share_ppm: share(&table.require("share_ppm")?)?,
        after: spread(&table.require("after")?)?,
        kind: table.require("kind")?.parse()?,
    })
}

fn disputed(table: &mut Table<'_>) -> Read<Disputes> {
    Ok(Disputes {
        share_ppm: share(&table.require("share_ppm")?)?,
        after: spread(&table.require("after")?)?,
        answered_ppm: share(&table.require("answered_ppm")?)?,
        answer: spread(&table.require("answer")?)?,
        upheld_ppm: share(&table.require("upheld_ppm")?)?,
    })
}

fn echoed(table: &mut Table<'_>, platforms: u32) -> Read<Echoes> {
    let is_declared = table.choice("declared", &[("derived", true), ("first-hand", false)])?;
    Ok(Echoes {
        by: seers(&table.require("by")?, platforms)?,
        share_ppm: share(&table.require("share_ppm")?)?,
        after: spread(&table.require("after")?)?,
        is_declared: is_declared
            .ok_or_else(|| table.error("declared: required, \"derived\" or \"first-hand\""))?,
        withdrawn_after: table.optional("withdrawn_after", spread)?,
    })
}

fn draws(table: &mut Table<'_>) -> Read<Drawdowns> {
    let places = [
        ("platforms", DrawsAt::Platforms),
        ("lenders", DrawsAt::Lenders),
    ];
    Ok(Drawdowns {
        at: table.choice("at", &places)?.unwrap_or(DrawsAt::Platforms),
        count: numbers(&table.require("count")?, 1..=MAX_DRAWS)?,
        within: spread(&table.require("within")?)?,
        amount: numbers(&table.require("amount")?, 1..=MAX_AMOUNT)?,
    })
}
