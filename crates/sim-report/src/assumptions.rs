//! The scenario's inputs, as a reader must know them to judge its results.

use std::collections::BTreeSet;

use interlock_i18n::{Message, msg};
use interlock_record::{Reason, Span};
use interlock_report::gain::{Figure, grouped};
use interlock_rules::policy::{Confirm, Policy};
use interlock_sim::cascade::scenario::{
    Applicants, Cause, CutOff, DrawsAt, Follows, Lenders, Numbers, Observers, PPM, Receipts,
    Releases, Sizes, Spread, Stage,
};
use interlock_sim::cascade::{Scenario, Topic};

use crate::Outcome;
use crate::answer::{joined, sentences};
use crate::story::span;

/// Every assumption: the main ones, then the borrowers, what happens to them, and how lenders behave.
///
/// # Panics
/// If there are no outcomes.
pub fn all_assumptions(outcomes: &[Outcome]) -> Vec<Message> {
    let scenario = &outcomes[0].scenario;
    let mut all = main_assumptions(outcomes);
    all.extend(match &scenario.borrowers.lenders {
        _ if scenario.causes.is_empty() => None,
        Lenders::Drawn(counts) => Some(sentences([
            Some(msg!(sim_assumed_lenders, lenders = weighted(counts))),
            weights(counts),
        ])),
        Lenders::Given(_) => Some(msg!(sim_assumed_lenders_given)),
    });
    all.extend(causes(scenario).map(|it| cause(it, scenario)));
    if let Some(cut_off) = &scenario.cut_off
        && scenario.topic() == Topic::Locks
    {
        let reports = [msg!(sim_assumed_arrears), flags(&cut_off.arrears, scenario)];
        all.push(sentences(reports));
    }
    all.extend(scenario.applicants.iter().map(|group| {
        let people = msg!(
            sim_people,
            count = group.count,
            number = grouped(group.count)
        );
        let name = msg!(sim_assumed_group, name = group.name, people);
        if let Some(every) = group.draws_every {
            let lines = weighted(&group.lenders);
            let habit = msg!(sim_assumed_regulars, lines, every = spread(every));
            return sentences([Some(name), Some(habit), weights(&group.lenders)]);
        }

        let onset = msg!(sim_assumed_onset, after = spread(group.onset));
        sentences([name, onset, applications(group)])
    }));
    all.extend(lenders(scenario));
    if outcomes.iter().any(|it| it.scenario.counts_receipts()) {
        all.push(receipts(scenario));
    }
    all.push(msg!(sim_limits));
    all
}

/// What measures achieve, and the simplifications that most affect the result.
pub(crate) fn main_assumptions(outcomes: &[Outcome]) -> Vec<Message> {
    let scenario = &outcomes[0].scenario;
    let mut main = Vec::new();
    if let Some(effects) = scenario.effects {
        let [stopped, paid] = [effects.proof_stops_ppm, effects.reduced_ppm].map(percent);
        main.push(msg!(sim_assumed_effects, stopped, paid));
        if scenario.has_applications() {
            let review = &scenario.review;
            main.push(msg!(
                sim_assumed_proof,
                after = spread(review.after),
                share = percent(review.confirms_false_ppm)
            ));
        }
    } else {
        let paid = percent(scenario.platforms.reduced_ppm);
        if scenario.has_draws() {
            main.push(msg!(sim_assumed_only_freeze));
        }
        if scenario.has_applications() {
            main.push(msg!(sim_assumed_offers, paid));
        }
    }

    if scenario.has_applications() {
        main.push(msg!(sim_assumed_no_scoring));
    }
    if scenario.has_regulars() || scenario.applicants.iter().any(|group| group.line.is_some()) {
        main.push(if scenario.platforms.checks_drawdowns {
            msg!(sim_assumed_drawdown_check)
        } else {
            msg!(sim_assumed_no_drawdown_check)
        });
        if let Some(validity) = scenario.platforms.accepts_proof_for {
            main.push(msg!(sim_assumed_recent_proof, duration = span(validity)));
        }
    }

    if causes(scenario)
        .filter_map(|it| it.draws)
        .any(|it| it.at == DrawsAt::Platforms)
    {
        main.push(msg!(sim_assumed_draws_anywhere));
    }
    if causes(scenario).any(|it| it.reason == Reason::Overdue)
        && causes(scenario).all(|it| it.reported_every.is_none())
    {
        main.push(msg!(sim_assumed_reported_once));
    }
    if !outcomes[0]
        .stated
        .sharing
        .is_modelled(Figure::LossPrevented.name())
    {
        main.push(msg!(sim_assumed_no_losses));
    }

    let together: BTreeSet<u64> = causes(scenario).filter_map(|it| it.together_ppm).collect();
    let shares = together
        .into_iter()
        .map(|it| Message::verbatim(percent(it)));
    let shares = Message::list(shares, msg!(separator_items));
    main.extend(shares.map(|shares| msg!(sim_assumed_erring_together, shares)));
    main.extend(scenario.cut_off.as_ref().map(|it| dependence(it, scenario)));

    main.extend(review(outcomes));
    main
}

/// When the borrowers who depend on credit fall behind, and how that ends.
fn dependence(cut_off: &CutOff, scenario: &Scenario) -> Message {
    let share = percent(cut_off.defaults_ppm);
    let falling_behind = match scenario.topic() {
        Topic::Loans => msg!(sim_assumed_dependent_applicants, share),
        Topic::Locks => {
            let needs = [cut_off.needs_ppm.least, cut_off.needs_ppm.most];
            msg!(
                sim_assumed_dependent,
                share,
                needs = range(needs.map(|it| Message::verbatim(percent(it)))),
                after = span(cut_off.after),
                catches_up = span(cut_off.catches_up),
            )
        }
    };
    let recovery = msg!(
        sim_assumed_recovery,
        share = percent(cut_off.recovers_ppm),
        after = spread(cut_off.recovers_after),
        amount = numbers(cut_off.amount),
    );
    sentences([falling_behind, recovery])
}

fn causes(scenario: &Scenario) -> impl Iterator<Item = &Cause> {
    scenario.causes.iter().filter(|it| it.share_ppm > 0)
}

fn lenders(scenario: &Scenario) -> impl Iterator<Item = Message> {
    let usual = &scenario.delays.usual;
    let differing = scenario.delays.differing.len();
    let reaction = msg!(
        sim_assumed_delays,
        react = spread(usual.react),
        reopen = spread(usual.reopen)
    );
    let delays = sentences([
        Some(msg!(sim_assumed_gossip, after = spread(usual.gossip))),
        (!scenario.causes.is_empty()).then_some(reaction),
        (differing > 0).then(|| {
            msg!(
                sim_assumed_other_delays,
                lenders = msg!(lenders, count = differing)
            )
        }),
    ]);

    let sizes = match scenario.platforms.sizes {
        _ if matches!(scenario.borrowers.lenders, Lenders::Given(_)) => None,
        Sizes::Equal => Some(msg!(sim_assumed_equal_sizes)),
        Sizes::Zipf => Some(msg!(sim_assumed_zipf_sizes)),
    };
    let payout = if scenario.platforms.checks_payout {
        msg!(sim_assumed_payout_check)
    } else {
        msg!(sim_assumed_no_payout_check)
    };

    let breaker = scenario.platforms.breaker.as_ref().map(|breaker| {
        let flags = grouped(breaker.quota.flags);
        let window = span(breaker.quota.window);
        let after = spread(breaker.released_after);
        let releases = match breaker.releases {
            Releases::None => msg!(sim_assumed_releases_none),
            Releases::True => msg!(sim_assumed_releases_correct, after),
            Releases::All => msg!(sim_assumed_releases_all, after),
        };
        sentences([msg!(sim_assumed_breaker, flags, window), releases])
    });

    [
        sizes,
        Some(delays),
        scenario.has_applications().then_some(payout),
        breaker,
    ]
    .into_iter()
    .flatten()
}

fn receipts(scenario: &Scenario) -> Message {
    let whose = match scenario.platforms.follows {
        Follows::Graph(_) => msg!(sim_assumed_follow_graph),
        Follows::Everyone | Follows::Nobody => msg!(sim_assumed_follow_all),
    };
    let unnamed = scenario.platforms.receipts == Receipts::Unnamed;
    sentences([
        Some(whose),
        unnamed.then(|| msg!(sim_assumed_unnamed_receipts)),
    ])
}

/// How staff decide, if any result depends on them.
fn review(outcomes: &[Outcome]) -> Option<Message> {
    let needs_staff = |outcome: &Outcome| {
        let scenario = &outcome.scenario;
        let reach = scenario.reach();
        let is_manual = |policy: &Policy| {
            policy
                .measures
                .keys()
                .any(|it| *it <= reach && policy.confirm_of(*it) == Confirm::Manual)
        };
        (scenario.has_applications() && scenario.effects.is_none())
            || !scenario.platforms.overlays.is_empty()
            || scenario.policies.all().any(is_manual)
    };
    let review = &outcomes[0].scenario.review;
    outcomes.iter().any(needs_staff).then(|| {
        msg!(
            sim_assumed_review,
            after = spread(review.after),
            deserved = percent(review.confirms_true_ppm),
            undeserved = percent(review.confirms_false_ppm),
        )
    })
}

fn cause(cause: &Cause, scenario: &Scenario) -> Message {
    let lender = cause.customers_of.map(|it| scenario.member(it));
    let share = msg!(
        sim_assumed_share,
        name = cause.name,
        share = percent(cause.share_ppm),
        lender
    );
    sentences([
        Some(share),
        Some(msg!(sim_assumed_onset, after = spread(cause.onset))),
        cause.applies.as_ref().map(applications),
        (cause.seen_ppm > 0).then(|| flags(cause, scenario)),
        cause
            .lasts
            .filter(|it| it.micros() > 0)
            .map(|it| msg!(sim_assumed_lasts, duration = span(it))),
        (cause.episodes.most > 1).then(|| {
            msg!(
                sim_assumed_episodes,
                times = numbers(cause.episodes),
                every = spread(cause.every)
            )
        }),
        cause.draws.map(|it| {
            let times = numbers(it.count);
            let amount = numbers(it.amount);
            let place = match it.at {
                DrawsAt::Platforms => msg!(sim_at_any_lender),
                DrawsAt::Lenders => msg!(sim_at_own_lenders),
            };
            msg!(
                sim_assumed_draws,
                times,
                amount,
                place,
                after = spread(it.within)
            )
        }),
        cause.echoed.map(|it| {
            let who = observers(it.by, scenario);
            let chance = percent(it.share_ppm);
            sentences([
                Some(msg!(
                    sim_assumed_echoes,
                    who,
                    chance,
                    after = spread(it.after)
                )),
                (!it.is_declared).then(|| msg!(sim_assumed_hidden_copies)),
                it.withdrawn_after
                    .map(|it| msg!(sim_assumed_copies_withdrawn, after = spread(it))),
            ])
        }),
        cause.disputed.map(|it| {
            msg!(
                sim_assumed_disputes,
                share = percent(it.share_ppm),
                after = spread(it.after),
                answered = percent(it.answered_ppm),
                answer = spread(it.answer),
                upheld = percent(it.upheld_ppm),
            )
        }),
        cause.withdrawn.map(|it| {
            msg!(
                sim_assumed_withdrawals,
                share = percent(it.share_ppm),
                after = spread(it.after)
            )
        }),
        cause
            .recalled
            .map(|it| msg!(sim_assumed_recall, after = span(it.at))),
        cause.cured.map(|it| {
            msg!(
                sim_assumed_cures,
                share = percent(it.share_ppm),
                after = spread(it.after)
            )
        }),
    ])
}

fn flags(cause: &Cause, scenario: &Scenario) -> Message {
    let raised = msg!(
        sim_assumed_flags,
        who = observers(cause.seers, scenario),
        chance = percent(cause.seen_ppm),
        after = spread(cause.noticed),
        reason = msg!(report_reason, reason = cause.reason),
        identifier = msg!(report_id_type, id_type = cause.id_type),
        confidence = numbers(cause.confidence),
    );
    sentences([
        Some(raised),
        cause
            .together_ppm
            .map(|it| msg!(sim_assumed_together, share = percent(it))),
        cause
            .reported_every
            .map(|it| msg!(sim_assumed_repeats, every = span(it))),
        cause
            .expires
            .map(|it| msg!(sim_assumed_expiry, after = span(it))),
        Some(sentences(cause.stages.iter().map(stage))),
    ])
}

fn stage(stage: &Stage) -> Message {
    let reached = (stage.after != Span::ZERO || stage.goes_on_ppm < PPM).then(|| {
        msg!(
            sim_assumed_next_stage,
            after = span(stage.after),
            share = percent(stage.goes_on_ppm)
        )
    });
    let flag = msg!(
        sim_assumed_stage,
        severity = msg!(severity, severity = stage.severity),
        applied = msg!(measure, measure = stage.applied),
        deserved = msg!(measure, measure = stage.deserves),
    );
    sentences([reached, Some(flag)])
}

fn observers(observers: Observers, scenario: &Scenario) -> Message {
    match observers {
        Observers::Lenders => msg!(sim_seers_lenders),
        Observers::OneLender => msg!(sim_seers_one_lender),
        Observers::Platforms => msg!(sim_seers_all),
        Observers::One(platform) => Message::verbatim(scenario.member(platform).to_string()),
    }
}

fn applications(group: &Applicants) -> Message {
    let lenders = weighted(&group.lenders);
    let within = spread(group.within);
    let amount = numbers(group.amount);
    let repayment = match group.repays_after {
        None => msg!(sim_assumed_defaulters, lenders, within, amount),
        Some(after) => {
            msg!(
                sim_assumed_honest,
                lenders,
                within,
                amount,
                after = spread(after)
            )
        }
    };

    sentences([
        Some(repayment),
        weights(&group.lenders),
        (group.marketplace_ppm > 0).then(|| {
            msg!(
                sim_assumed_marketplace,
                share = percent(group.marketplace_ppm)
            )
        }),
        group
            .takes
            .map(|it| msg!(sim_assumed_takes, offers = numbers(it))),
        group.line.map(|line| {
            msg!(
                sim_assumed_line,
                times = numbers(line.drawdowns),
                amount = numbers(line.amount),
                after = spread(line.after),
            )
        }),
    ])
}

/// The range of numbers that have weights.
fn weighted(entries: &[(u64, u64)]) -> Message {
    let counts = || entries.iter().map(|(count, _)| *count);
    let [least, most] = [counts().min(), counts().max()].map(Option::unwrap_or_default);
    numbers(Numbers { least, most })
}

/// The share of each number of lenders, unless the numbers are evenly spread over their range.
fn weights(entries: &[(u64, u64)]) -> Option<Message> {
    if entries
        .windows(2)
        .all(|pair| pair[1] == (pair[0].0 + 1, pair[0].1))
    {
        return None;
    }
    let total: u64 = entries.iter().map(|(_, weight)| weight).sum();
    let shares = entries.iter().map(|&(count, weight)| {
        msg!(
            sim_weight,
            lenders = msg!(lenders, count),
            share = percent(weight * PPM / total)
        )
    });
    Some(msg!(
        sim_assumed_weights,
        shares = joined(shares, msg!(separator_comma))
    ))
}

fn numbers(numbers: Numbers) -> Message {
    range([numbers.least, numbers.most].map(|it| Message::verbatim(grouped(it))))
}

fn spread(spread: Spread) -> Message {
    range([spread.least, spread.most].map(span))
}

fn range([least, most]: [Message; 2]) -> Message {
    if least == most {
        least
    } else {
        msg!(sim_range, least, most)
    }
}

pub(crate) fn percent(ppm: u64) -> String {
    format!("{}%", ppm as f64 / 10_000.0)
}
