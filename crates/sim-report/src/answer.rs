//! What happened, in a few sentences and tables.

use interlock_i18n::{Message, msg};
use interlock_record::{Measure, Reason};
use interlock_report::gain::{Figure, Report, grouped, marked};
use interlock_sim::cascade::{Scenario, Topic};

use crate::assumptions::{main_assumptions, percent};
use crate::figure::number;
use crate::samples::LOCKED_ELSEWHERE;
use crate::story::span;
use crate::tables::{comparison, further, most_severe};
use crate::{Outcome, net};

/// The report on these outcomes of one scenario, with only its main assumptions.
///
/// # Panics
/// If there are no outcomes.
pub fn answer(outcomes: &[Outcome]) -> Report {
    let mut report = headline(outcomes);
    report.answer.extend(outcomes.iter().map(result));
    report.details.push(comparison(outcomes));
    report.details.extend(further(outcomes));
    report.assumptions = main_assumptions(outcomes);
    report
}

/// The beginning of the [`answer`], which fits on one screen: what is simulated, and the net.
///
/// # Panics
/// If there are no outcomes.
pub fn headline(outcomes: &[Outcome]) -> Report {
    let first = &outcomes[0];
    let scenario = &first.scenario;
    let mut warnings = match first.runs {
        1 => vec![msg!(sim_one_run)],
        runs @ 2..=4 => vec![msg!(sim_few_runs, runs)],
        _ => Vec::new(),
    };
    if scenario.effects.is_none() && scenario.cut_off.is_none() && scenario.topic() == Topic::Locks
    {
        warnings.push(msg!(sim_only_spread));
    }

    let verdicts = outcomes.iter().filter_map(net::verdict);
    let verdicts = Message::list(verdicts, msg!(sim_between_sentences));
    Report {
        facts: Vec::new(),
        warnings,
        answer: vec![
            introduction(first),
            verdicts.unwrap_or_else(|| msg!(sim_no_net)),
        ],
        comparison: net::table(outcomes),
        details: Vec::new(),
        assumptions: Vec::new(),
    }
}

pub(crate) fn joined(parts: impl IntoIterator<Item = Message>, separator: Message) -> Message {
    Message::list(parts, separator).unwrap_or_else(|| Message::verbatim(""))
}

/// These sentences, or those of them that are not `None`.
pub(crate) fn sentences(parts: impl IntoIterator<Item: Into<Option<Message>>>) -> Message {
    joined(
        parts.into_iter().filter_map(Into::into),
        msg!(sim_between_sentences),
    )
}

fn people(outcome: &Outcome, column: &str) -> Message {
    marked(
        people_on_average(outcome.mean_or_zero(column)),
        events(outcome, column),
    )
}

fn marked_number(outcome: &Outcome, column: &str) -> Message {
    marked(
        Message::verbatim(number(outcome.mean_or_zero(column))),
        events(outcome, column),
    )
}

fn events(outcome: &Outcome, column: &str) -> u64 {
    outcome.mean(column).map_or(0, |it| it.events)
}

fn people_on_average(mean: f64) -> Message {
    let number = number(mean);
    let count = if number == "1" { 1_u64 } else { 2 };
    msg!(sim_people, count, number)
}

fn introduction(outcome: &Outcome) -> Message {
    let scenario = &outcome.scenario;
    let setting = msg!(
        sim_setting,
        name = scenario.name,
        lenders = msg!(lenders, count = scenario.platforms.count),
        count = scenario.borrowers.count,
        borrowers = grouped(scenario.borrowers.count),
        horizon = span(scenario.horizon),
    );
    let events = match scenario.topic() {
        Topic::Locks => {
            let mistaken = marked_number(outcome, "persons_flagged_mistaken");
            msg!(
                sim_flagged,
                people = people(outcome, "persons_flagged"),
                mistaken
            )
        }
        Topic::Loans => msg!(sim_defaulters, people = people(outcome, "ring_persons")),
    };

    let changed = Message::list(
        outcome.settings.iter().map(Message::verbatim),
        msg!(separator_comma),
    );
    let changed = changed.map(|settings| msg!(sim_changed, settings));
    let overlaid = (!scenario.platforms.overlays.is_empty()).then(|| msg!(sim_overlaid));
    let attempts = outcome.mean("bad_attempts").map(|_| {
        msg!(
            sim_attempts,
            attempts = marked_number(outcome, "bad_attempts")
        )
    });
    let dependent = scenario.cut_off.as_ref();
    let dependent = dependent.map(|it| msg!(sim_dependent, share = percent(it.defaults_ppm)));
    let averaged = (outcome.runs > 1).then(|| msg!(sim_averaged));

    // A scenario that compares policies of its own has to say what they are.
    let about = (!scenario.compared.is_empty() && !scenario.about.is_empty())
        .then(|| msg!(sim_about, about = scenario.about));

    sentences([
        Some(setting),
        about,
        Some(events),
        changed,
        overlaid,
        attempts,
        dependent,
        averaged,
    ])
}

pub(crate) fn result(outcome: &Outcome) -> Message {
    let scenario = &outcome.scenario;
    let reach = scenario.reach();
    let policy = outcome.name();
    let watch = msg!(measure, measure = scenario.watch);

    let effect = match scenario.topic() {
        Topic::Loans if reach == Measure::None => msg!(sim_result_no_rules, policy),
        Topic::Loans => {
            let asked = people(outcome, "honest_asked");
            msg!(
                sim_result_loans,
                policy,
                asked,
                refused = people(outcome, "honest_refused")
            )
        }
        Topic::Locks if reach < scenario.watch => {
            msg!(
                sim_result_out_of_reach,
                policy,
                watch,
                reach = msg!(measure, measure = reach)
            )
        }
        Topic::Locks => {
            let rightly = people(outcome, "persons_locked_elsewhere_true");
            let wrongly = marked_number(outcome, LOCKED_ELSEWHERE);
            msg!(sim_result_locks, policy, watch, rightly, wrongly)
        }
    };

    let unfair = misses_activity(scenario).then(|| msg!(sim_result_activity_not_modelled));
    sentences([
        Some(effect),
        milder_mistakes(outcome),
        loss(outcome),
        unfair,
    ])
}

/// The loss prevented alone and with sharing, and how sure the difference is.
fn loss(outcome: &Outcome) -> Option<Message> {
    let [alone, sharing, gain] = outcome.stated.compare(Figure::LossPrevented.name())?;
    let [alone, sharing] = [alone, sharing]
        .map(|it| marked(Message::verbatim(format!("{:.1}%", it.value)), it.events));
    let difference = gain.interval.map(|(low, high)| {
        let [value, low, high] = [gain.value, low, high].map(|it| gain.signed(it));
        msg!(sim_result_difference, value, low, high)
    });
    Some(sentences([
        Some(msg!(sim_result_loss, alone, sharing)),
        difference,
    ]))
}

/// The wrongful restrictions at other lenders that are too mild to count as locks.
fn milder_mistakes(outcome: &Outcome) -> Option<Message> {
    let wrongly = |measure| outcome.mean_or_zero(&most_severe(measure)[1]);
    let milder = Measure::ReduceLimit..outcome.scenario.watch;
    let measures = Measure::ALL
        .iter()
        .copied()
        .filter(|it| milder.contains(it) && wrongly(*it) > 0.0);
    let people = people_on_average(measures.clone().map(wrongly).sum());
    let cases: u64 = measures
        .clone()
        .map(|it| events(outcome, &most_severe(it)[1]))
        .sum();
    let people = marked(people, cases);
    let names = Message::list(measures.map(|measure| msg!(measure, measure)), msg!(sim_or))?;
    Some(msg!(sim_result_milder, measures = names, people))
}

/// Whether the policy's answer to loan stacking is activity, which the scenario does not generate.
fn misses_activity(scenario: &Scenario) -> bool {
    !scenario.has_applications()
        && scenario
            .policies
            .all()
            .any(|policy| !policy.activities.is_empty())
        && scenario
            .causes
            .iter()
            .any(|cause| cause.reason == Reason::MultiPlatformBorrowing)
}
