//! `[cut_off]`: the borrowers who pay their instalments with new credit, and how their arrears are reported.

use interlock_record::{CureKind, IdType, Measure, Reason, Severity, Span};
use interlock_rules::text::{Item, Table};

use super::read::{Read, span};
use super::read_cause::{CERTAIN, MAX_AMOUNT, ONCE, stages};
use super::read_parts::{numbers, share, spread};
use super::{Cause, Cures, Numbers, Observers, PPM, Spread, Stage};

/// The name of the cause of their arrears. A scenario's own causes cannot have a full stop.
const ARREARS: &str = "cut_off.arrears";

/// The days overdue at which the sample policies change a loan's severity, and what its lender applies then.
const STAGES: [(u16, Severity, Measure); 4] = [
    (1, Severity::Low, Measure::Observe),
    (30, Severity::Medium, Measure::ReduceLimit),
    (60, Severity::High, Measure::Freeze),
    (90, Severity::Critical, Measure::Lock),
];

/// Some borrowers fall behind when their lenders restrict them. Shares are in parts per million.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CutOff {
    /// The share of borrowers who depend on new credit.
    pub defaults_ppm: u64,
    /// The share of their usual credit that each needs, as a mean over their accounts.
    pub needs_ppm: Numbers,
    /// How long they can do with less, before they miss payments at all their lenders.
    pub after: Span,
    /// How long they need enough credit again, to pay their arrears.
    pub catches_up: Span,
    /// The share of them who find the money elsewhere, whatever lenders do.
    pub recovers_ppm: u64,
    /// How long after the first missed payment these do.
    pub recovers_after: Spread,
    /// What lenders lose on one who does neither, in the smallest unit of a currency.
    pub amount: Numbers,
    /// How lenders report the arrears. When they begin and are cured follows from the other fields.
    pub arrears: Cause,
}

pub(super) fn cut_off(table: &mut Table<'_>) -> Read<CutOff> {
    let any_need = Numbers {
        least: PPM / 100,
        most: PPM,
    };
    let within_half_a_year = Spread {
        least: Span::from_days(30),
        most: Span::from_days(180),
    };
    Ok(CutOff {
        after: table.require("after")?.parse()?,
        defaults_ppm: share(&table.require("defaults_ppm")?)?,
        amount: numbers(&table.require("amount")?, 1..=MAX_AMOUNT)?,
        needs_ppm: table
            .optional("needs_ppm", |item| numbers(item, 1..=PPM))?
            .unwrap_or(any_need),
        catches_up: table
            .optional("catches_up", Item::parse)?
            .unwrap_or(Span::from_days(7)),
        recovers_ppm: table.optional("recovers_ppm", share)?.unwrap_or(PPM / 2),
        recovers_after: table
            .optional("recovers_after", spread)?
            .unwrap_or(within_half_a_year),
        arrears: arrears(table)?,
    })
}

fn arrears(table: &mut Table<'_>) -> Read<Cause> {
    let usual = STAGES.map(|(days, severity, applied)| Stage {
        after: Span::from_days(days),
        goes_on_ppm: PPM,
        severity,
        applied,
        deserves: applied,
    });
    let reported_every = table.optional("reported_every", |item| span(item, Span::from_days(1)))?;
    let at_once = Spread::fixed(Span::ZERO);
    Ok(Cause {
        name: ARREARS.to_owned(),
        share_ppm: PPM,
        customers_of: None,
        onset: at_once,
        episodes: ONCE,
        every: at_once,
        seers: Observers::Lenders,
        seen_ppm: PPM,
        together_ppm: None,
        noticed: at_once,
        reported_every: reported_every.or(Some(Span::from_days(30))),
        reason: Reason::Overdue,
        confidence: CERTAIN,
        id_type: IdType::IdNumber,
        expires: None,
        lasts: None,
        stages: table
            .optional("stages", stages)?
            .unwrap_or_else(|| usual.to_vec()),
        withdrawn: None,
        recalled: None,
        cured: Some(Cures {
            share_ppm: PPM,
            after: at_once,
            kind: CureKind::Repaid,
        }),
        disputed: None,
        echoed: None,
        draws: None,
        applies: None,
    })
}
