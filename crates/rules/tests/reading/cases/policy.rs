//! Random policy files.

use std::fmt::Write;

use super::random::Random;
use super::{CURES, MEASURES, REASONS, VICTIM};

/// Measures that a ceiling should often allow.
const HIGH: [&str; 7] = [
    "LOCK", "CLOSE", "LOCK", "CLOSE", "CLOSE", "FREEZE", "REVIEW",
];

pub(super) fn text(random: &mut Random, members: &[&str]) -> String {
    let mut text = String::new();
    let version = random.between(1, 3);
    head(&mut text, version, random, members).expect("a string takes it");
    trust_and_ceilings(&mut text, random, members).expect("a string takes it");
    for reason in REASONS {
        if !random.one_in(12) {
            self::reason(&mut text, reason, random).expect("a string takes it");
        }
    }
    if version == 3 {
        reason(&mut text, VICTIM, random).expect("a string takes it");
    }
    for measure in MEASURES {
        rules(&mut text, measure, random).expect("a string takes it");
    }
    cures(&mut text, random).expect("a string takes it");
    if version >= 2 {
        activity(&mut text, random).expect("a string takes it");
    }
    text
}

fn quoted(names: &[&str]) -> String {
    names
        .iter()
        .map(|name| format!("\"{name}\""))
        .collect::<Vec<_>>()
        .join(", ")
}

fn head(
    text: &mut String,
    version: usize,
    random: &mut Random,
    members: &[&str],
) -> std::fmt::Result {
    writeln!(text, "version = {version}")?;
    if random.one_in(3) {
        writeln!(
            text,
            "notice_delay = \"{}\"",
            random.pick(&["1us", "5s", "10d", "20d"])
        )?;
    }
    if random.one_in(3) {
        writeln!(text, "issuer_cap = {}", random.pick(&[10, 50, 80, 200]))?;
    }
    if random.one_in(3) {
        writeln!(text, "witness_points = {}", random.pick(&[1, 10, 50]))?;
    }
    if random.one_in(2) {
        writeln!(text, "exit_percent = {}", random.pick(&[1, 33, 50, 100]))?;
    }
    if random.one_in(2) {
        writeln!(text, "skin_in_game = false")?;
    }
    if random.one_in(2) {
        writeln!(text, "peer_receipts = \"count\"")?;
    }
    if random.one_in(4) {
        writeln!(text, "peers = [{}]", quoted(&random.some(members)))?;
    }
    if random.one_in(3) {
        let (one, other) = members.split_at(random.between(1, members.len()));
        let groups = if random.one_in(2) {
            vec![one]
        } else {
            vec![one, other]
        };
        let groups: Vec<_> = groups
            .into_iter()
            .filter(|group| !group.is_empty())
            .map(|group| format!("[{}]", quoted(group)))
            .collect();
        writeln!(text, "groups = [{}]", groups.join(", "))?;
    }
    if random.one_in(2) {
        writeln!(
            text,
            "dispute_deadline = \"{}\"",
            random.pick(&["10d", "30d"])
        )?;
    }
    if random.one_in(2) {
        writeln!(text, "dispute_rest = \"{}\"", random.pick(&["10d", "30d"]))?;
    }
    Ok(())
}

fn trust_and_ceilings(
    text: &mut String,
    random: &mut Random,
    members: &[&str],
) -> std::fmt::Result {
    if random.one_in(2) {
        writeln!(text, "[trust]")?;
        if random.one_in(3) {
            writeln!(text, "default = {}", random.pick(&[0, 50, 99, 200]))?;
        }
        for member in random.some(members) {
            writeln!(text, "{member} = {}", random.pick(&[0, 50, 100, 200]))?;
        }
    }
    if random.one_in(2) {
        writeln!(
            text,
            "[id_type.PHONE]\nceiling = \"{}\"",
            random.pick(&MEASURES)
        )?;
    }
    Ok(())
}

fn reason(text: &mut String, reason: &str, random: &mut Random) -> std::fmt::Result {
    let [low, medium] = [random.pick(&[0, 10, 20]), random.pick(&[25, 50])];
    let [high, critical] = [random.pick(&[50, 60]), random.pick(&[80, 100, 150])];
    writeln!(text, "[reason.{reason}]")?;
    writeln!(
        text,
        "points = {{ LOW = {low}, MEDIUM = {medium}, HIGH = {high}, CRITICAL = {critical} }}"
    )?;
    writeln!(
        text,
        "max_life = \"{}\"",
        random.pick(&["10d", "30d", "60d", "60d", "180d"])
    )?;
    let ceilings = if reason == VICTIM {
        &MEASURES[..2]
    } else {
        &HIGH
    };
    writeln!(text, "ceiling = \"{}\"", random.pick(ceilings))?;
    if random.one_in(10) {
        writeln!(text, "propagates = false")?;
    }
    if random.one_in(3) {
        writeln!(text, "disputed_ceiling = \"{}\"", random.pick(&MEASURES))?;
    }
    if random.one_in(2) {
        let steps = random.some(&[
            ("10d", 90),
            ("20d", 70),
            ("30d", 50),
            ("50d", 10),
            ("60d", 0),
        ]);
        let steps = steps
            .iter()
            .map(|(after, percent)| format!("{{ after = \"{after}\", percent = {percent} }}"));
        writeln!(text, "decay = [{}]", steps.collect::<Vec<_>>().join(", "))?;
    }
    Ok(())
}

fn rules(text: &mut String, measure: &str, random: &mut Random) -> std::fmt::Result {
    for _ in 0..random.pick(&[0, 1, 1, 2]) {
        let points = random.pick(&[0, 1, 20, 40, 50, 60, 80, 100, 150]);
        let issuers = random.pick(&[0, 0, 0, 0, 1, 2]);
        let permille = random.pick(&[0, 0, 0, 0, 0, 0, 250, 333, 500, 1000]);
        writeln!(text, "[[measure.{measure}.rule]]")?;
        if points > 0 || issuers + permille == 0 {
            writeln!(text, "points = {}", points.max(1))?;
        }
        if issuers > 0 {
            writeln!(text, "issuers = {issuers}")?;
        }
        if permille > 0 {
            writeln!(text, "peer_permille = {permille}")?;
        }
    }
    Ok(())
}

fn cures(text: &mut String, random: &mut Random) -> std::fmt::Result {
    for cure in random.some(&CURES) {
        let mut reasons = random.some(&REASONS);
        if reasons.is_empty() {
            reasons.push("OVERDUE");
        }
        writeln!(text, "[cure.{cure}]\nreasons = [{}]", quoted(&reasons))?;
        writeln!(text, "scope = \"{}\"", random.pick(&["own", "any"]))?;
        writeln!(text, "percent = {}", random.pick(&[0, 50, 90, 99, 100]))?;
    }
    Ok(())
}

fn activity(text: &mut String, random: &mut Random) -> std::fmt::Result {
    for _ in 0..random.between(0, 3) {
        writeln!(
            text,
            "[[activity]]\nkind = \"{}\"",
            random.pick(&["APPLIED", "GRANTED"])
        )?;
        writeln!(
            text,
            "within = \"{}\"",
            random.pick(&["10d", "20d", "30d", "60d"])
        )?;
        writeln!(text, "lenders = {}", random.pick(&[2, 2, 3]))?;
        writeln!(
            text,
            "measure = \"{}\"",
            random.pick(&["OBSERVE", "REVIEW", "REDUCE_LIMIT"])
        )?;
    }
    Ok(())
}
