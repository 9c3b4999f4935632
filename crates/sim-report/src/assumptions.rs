//! The scenario's inputs, as a reader must know them to judge its results.

use interlock_engine::policy::{Confirm, Policy};
use interlock_i18n::{Message, msg};
use interlock_sim::cascade::Scenario;
use interlock_sim::cascade::scenario::{
    Applicants, Cause, Lenders, Numbers, Observers, Releases, Repayment, Spread,
};

use crate::Outcome;
use crate::answer::joined;
use crate::figure::grouped;
use crate::story::span;

/// One sentence for each cause or group of applicants, and for how lenders behave.
pub(crate) fn assumptions(outcomes: &[Outcome]) -> Vec<Message> {
    let scenario = &outcomes[0].scenario;
    let causes = scenario.causes.iter().filter(|it| it.share_ppm > 0).map(|it| cause(it, scenario));
    let groups = scenario.applicants.iter().map(|group| {
        let people = msg!(sim_people, count = group.count, number = grouped(group.count.into()));
        sentences([
            Some(msg!(sim_assumed_group, name = group.name, people)),
            Some(applications(group)),
        ])
    });
    let delays = &scenario.delays.usual;
    let reaction =
        msg!(sim_assumed_delays, react = spread(delays.react), reopen = spread(delays.reopen));
    let reaction = (!scenario.causes.is_empty()).then_some(reaction);
    let lenders = match &scenario.borrowers.lenders {
        // The lenders of a borrower who applies are those that it asks.
        Lenders::Drawn(counts) if scenario.causes.iter().any(|it| it.applies.is_none()) => {
            Some(msg!(sim_assumed_lenders, lenders = weighted(counts)))
        }
        _ => None,
    };
    let breaker = scenario.platforms.breaker.as_ref().map(|it| {
        let (flags, window) = (grouped(it.quota.flags), span(it.quota.window));
        let after = spread(it.released_after);
        let releases = match it.releases {
            Releases::None => msg!(sim_assumed_releases_none),
            Releases::True => msg!(sim_assumed_releases_correct, after),
            Releases::All => msg!(sim_assumed_releases_all, after),
        };
        sentences([msg!(sim_assumed_breaker, flags, window), releases].map(Some))
    });
    let others = [reaction, breaker, review(outcomes)].into_iter().flatten();
    lenders.into_iter().chain(causes).chain(groups).chain(others).collect()
}

/// How staff decide, if any result depends on them.
pub(crate) fn review(outcomes: &[Outcome]) -> Option<Message> {
    let needs_staff = |outcome: &Outcome| {
        let (scenario, reach) = (&outcome.scenario, outcome.scenario.reach());
        let is_manual = |policy: &Policy| {
            policy
                .measures
                .keys()
                .any(|it| *it <= reach && policy.confirm_of(*it) == Confirm::Manual)
        };
        scenario.has_applications()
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
    let share =
        msg!(sim_assumed_share, name = cause.name, share = percent(cause.share_ppm), lender);
    let flags = cause.stages.last().filter(|_| cause.seen_ppm > 0).map(|stage| {
        msg!(
            sim_assumed_flags,
            who = match cause.seers {
                Observers::Lenders => msg!(sim_seers_lenders),
                Observers::OneLender => msg!(sim_seers_one_lender),
                Observers::Platforms => msg!(sim_seers_all),
                Observers::One(platform) =>
                    Message::verbatim(scenario.member(platform).to_string()),
            },
            chance = percent(cause.seen_ppm),
            after = spread(cause.noticed),
            reason = msg!(report_reason, reason = cause.reason),
            applied = msg!(measure, measure = stage.applied),
            deserved = msg!(measure, measure = stage.deserves),
        )
    });
    sentences([
        Some(share),
        cause.applies.as_ref().map(applications),
        flags,
        cause
            .lasts
            .filter(|it| it.micros() > 0)
            .map(|it| msg!(sim_assumed_lasts, duration = span(it))),
        (cause.episodes.most > 1).then(|| {
            msg!(sim_assumed_episodes, times = numbers(cause.episodes), every = spread(cause.every))
        }),
        cause.draws.map(|it| {
            let (times, amount) = (numbers(it.count), numbers(it.amount));
            msg!(sim_assumed_draws, times, amount, after = spread(it.within))
        }),
        cause.echoed.map(|it| {
            msg!(sim_assumed_echoes, chance = percent(it.share_ppm), after = spread(it.after))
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
            msg!(sim_assumed_withdrawals, share = percent(it.share_ppm), after = spread(it.after))
        }),
        cause.recalled.map(|it| msg!(sim_assumed_recall, after = span(it.at))),
        cause.cured.map(|it| {
            msg!(sim_assumed_cures, share = percent(it.share_ppm), after = spread(it.after))
        }),
    ])
}

fn applications(group: &Applicants) -> Message {
    let (lenders, within) = (weighted(&group.lenders), spread(group.within));
    let amount = numbers(group.amount);
    let repayment = match group.repays {
        Repayment::Never => msg!(sim_assumed_defaulters, lenders, within, amount),
        Repayment::After(_) => msg!(sim_assumed_honest, lenders, within, amount),
    };
    sentences([
        Some(repayment),
        group.takes.map(|it| msg!(sim_assumed_takes, offers = numbers(it))),
    ])
}

/// The range of numbers that have weights.
fn weighted(entries: &[(u64, u64)]) -> Message {
    let counts = || entries.iter().map(|(count, _)| *count);
    let [least, most] = [counts().min(), counts().max()].map(Option::unwrap_or_default);
    numbers(Numbers { least, most })
}

fn numbers(numbers: Numbers) -> Message {
    range([numbers.least, numbers.most].map(|it| Message::verbatim(grouped(it))))
}

fn sentences(parts: impl IntoIterator<Item = Option<Message>>) -> Message {
    joined(parts.into_iter().flatten(), msg!(sim_between_sentences))
}

fn spread(spread: Spread) -> Message {
    range([spread.least, spread.most].map(span))
}

fn range([least, most]: [Message; 2]) -> Message {
    if least == most { least } else { msg!(sim_range, least, most) }
}

fn percent(ppm: u64) -> String {
    format!("{}%", ppm as f64 / 10_000.0)
}
