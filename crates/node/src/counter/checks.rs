//! Converts the counter's answers to measures and to stored checks.

use interlock_engine::ledger::rows::{CheckRow, LenderRange};
use interlock_record::{ActivityKind, IdType, Measure, Span, SubjectTag, Time};
use interlock_rules::policy::Policy;
use interlock_wire::counter::{Answer, Entry, LINK_LIFE, time};
use interlock_wire::{timestamp, v1};

use super::{Counter, CounterContext};
use crate::checks::new_row;

impl Counter {
    /// The measure that an answer requires under this member's current settings, with its reasons.
    pub fn findings(&self, mut answer: Answer) -> v1::LastCheck {
        let measure = self
            .measures(&mut answer)
            .into_iter()
            .map(|(_, measure, _)| measure)
            .max();
        v1::LastCheck {
            at: Some(timestamp(time(answer.at))),
            measure: v1::Measure::from(measure.unwrap_or(Measure::None)).into(),
            counts: answer.counts,
            counts_partial: answer.is_partial || answer.is_recovering,
            activities: answer
                .rules
                .into_iter()
                .filter_map(|it| it.account)
                .collect(),
            shared_identifiers: answer
                .shared
                .into_iter()
                .map(|it| v1::SharedIdentifier { index: 0, ..it })
                .collect(),
            ..Default::default()
        }
    }

    /// Applies this member's limits to an answer. Returns each measure that the answer requires, with the
    /// index of its identifier and the time at which it ends. The counter is not trusted with more than
    /// `REDUCE_LIMIT`.
    pub fn measures(&self, answer: &mut Answer) -> Vec<(usize, Measure, Option<Time>)> {
        let mut measures = Vec::new();
        for rule in &mut answer.rules {
            let Some(account) = &mut rule.account else {
                continue;
            };
            let measure = Measure::try_from(account.measure())
                .unwrap_or(Measure::None)
                .min(Measure::ReduceLimit);
            account.set_measure(measure.into());
            measures.push((
                rule.identifier as usize,
                measure,
                account.until.and_then(|it| interlock_wire::time(&it).ok()),
            ));
        }

        for shared in &mut answer.shared {
            shared.review =
                self.config.needs_review(shared) && !answer.exempt.contains(&shared.index);
            if shared.review {
                measures.push((shared.index as usize, Measure::Review, None));
            }
        }
        measures
    }
}

/// As [`new_row`], for an answer of the counter.
pub fn counted_row(
    node: &CounterContext,
    counter: &Counter,
    answer: &Answer,
    id_type: IdType,
    observed_at: Time,
) -> CheckRow {
    let at = time(answer.at);
    let mut row = new_row(at, Some(&counter.findings(answer.clone())), observed_at);
    row.summary.is_partial = answer.is_partial || answer.is_recovering;
    row.id_type = id_type.number().into();
    row.lender_ranges = lender_ranges(answer, id_type, node.charters.now().policy_at(at));
    if id_type.is_document() && !answer.shared.is_empty() {
        row.has_links = true;
        row.expires_at = observed_at.min(at).plus(LINK_LIFE).micros();
    }
    row
}

/// Rebuilds a check from the answer that the counter keeps with an application, if the node lacks it. Blocks.
pub(super) fn refill_check(node: &CounterContext, entry: &Entry) {
    if let Some((subject, row)) = rebuilt(node, entry) {
        node.checks
            .push_if_missing(&node.store, subject, row, node.now());
    }
}

fn rebuilt(node: &CounterContext, entry: &Entry) -> Option<(SubjectTag, CheckRow)> {
    // A mistake can stay at the counter as the record of its dispute.
    if entry.is_retracted() && entry.cause() != v1::WithdrawCause::DisputeUpheld {
        return None;
    }

    let counter = node.configured.as_ref()?;
    let answer = entry.answer.as_ref()?;
    let owned = counter.key.open(node.me, entry)?;
    let id_type = entry.id_type().try_into().ok()?;
    let row = CheckRow {
        subject: owned.subject.to_vec(),
        application: entry.id.clone(),
        case_ref: owned.case_ref,
        ..counted_row(node, counter, answer, id_type, time(entry.observed_at))
    };
    Some((owned.subject, row))
}

/// The least and the most lenders that the answer allows, for each kind of activity and period.
fn lender_ranges(answer: &Answer, id_type: IdType, policy: &Policy) -> Vec<LenderRange> {
    let micros = |within: Option<prost_types::Duration>| {
        within.map_or(0, |it| {
            it.seconds
                .saturating_mul(1_000_000)
                .saturating_add(i64::from(it.nanos / 1_000))
        })
    };
    let range = |kind: ActivityKind, within: i64, least: u64, most: u64| LenderRange {
        kind: kind.number().into(),
        within,
        least,
        most,
    };

    let counts = answer.counts.unwrap_or_default();
    let mut ranges = vec![
        range(
            ActivityKind::Applied,
            micros(counts.within),
            counts.lenders.into(),
            counts.lenders.into(),
        ),
        range(ActivityKind::Granted, i64::MAX, 0, counts.loans.into()),
    ];

    for rule in policy
        .activities
        .iter()
        .filter(|it| it.covers(id_type, policy))
    {
        let kind = v1::ActivityKind::from(rule.kind);
        let within = rule.within.micros();
        let met = answer.rules.iter().filter_map(|it| it.account);
        let same = met.filter(|it| it.kind() == kind && micros(it.within) == within);
        ranges.push(match same.map(|it| u64::from(it.counted)).max() {
            Some(counted) => range(rule.kind, within, counted, counted),
            None => range(rule.kind, within, 0, rule.lenders.saturating_sub(1)),
        });
    }

    // Attributes cover only documents, and also count what has been closed since.
    if id_type.is_document()
        && let Some(all) = &answer.attributes
    {
        for (kind, windows) in [
            (ActivityKind::Applied, &all.applied),
            (ActivityKind::Granted, &all.granted),
        ] {
            ranges.extend(windows.iter().map(|it| {
                let within = Span::from_days(1).micros().saturating_mul(it.days.into());
                range(kind, within, 0, it.lenders.into())
            }));
        }
    }
    ranges
}
