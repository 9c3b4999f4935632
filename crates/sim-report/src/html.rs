//! The comparison as one self-contained page.

use askama::Template;
use interlock_i18n::{Language, Message, msg};
use interlock_record::Measure;
use interlock_report::chart::{Axis, Figures, Plot, Series};
use interlock_sim::cascade::{RunError, Scenario, Topic};

use crate::assumptions::assumptions;
use crate::cascade::Cascade;
use crate::figure::{Figure, grouped, whole};
use crate::{Answer, Outcome, policies};

const COLOURS: [&str; 8] =
    ["#0b5cad", "#d9730d", "#57606a", "#1a7f37", "#8250df", "#a4231c", "#a8b1ba", "#1f2328"];
const STYLE: &str = include_str!("../templates/cascade.css");
const SCRIPT: &str = include_str!("../templates/slider.js");

/// How the runs were made.
#[derive(Debug, Clone, Copy)]
pub struct Inputs<'a> {
    /// The seed of the first run.
    pub seed: u64,
    /// The command that repeats them.
    pub command: &'a str,
}

#[derive(Template)]
#[template(path = "report.html")]
struct Body<'a> {
    paragraphs: Vec<String>,
    caution: String,
    table: Figures,
    notes: Vec<String>,
    trade_off_heading: String,
    trade_offs: Vec<Plot>,
    /// Why there are none.
    no_trade_off: String,
    cascades: Vec<Cascade>,
    policies_heading: String,
    policies: Figures,
    policies_note: String,
    assumptions_heading: String,
    assumptions: Vec<String>,
    limits: String,
    repeat: String,
    command: &'a str,
}

/// The page for these outcomes of one scenario.
///
/// # Errors
/// [`RunError`], if the first run cannot be repeated.
///
/// # Panics
/// If there are no outcomes.
pub fn html(
    outcomes: &[Outcome],
    inputs: Inputs<'_>,
    language: Language,
) -> Result<String, RunError> {
    let text = |message: Message| message.text(language);
    let texts = |messages: Vec<Message>| messages.into_iter().map(text).collect::<Vec<_>>();
    let (answer, scenario) = (Answer::of(outcomes), &outcomes[0].scenario);
    let mut cascades = Vec::new();
    for (index, heading) in [(1, msg!(sim_cascade_mistake)), (0, msg!(sim_cascade_deserved))] {
        if let Some(example) = outcomes.iter().filter_map(|it| it.examples[index]).max() {
            cascades.push(Cascade::of(
                outcomes,
                (inputs.seed, example.borrower()),
                heading,
                language,
            )?);
        }
    }
    let titles = texts([vec![msg!(sim_policy)], answer.titles].concat());
    let table = |rows: Vec<(Message, Vec<Message>)>| Figures {
        titles: titles.clone(),
        rows: rows.into_iter().map(|(label, cells)| texts([vec![label], cells].concat())).collect(),
    };
    let plot = |cost| trade_off(outcomes, cost, language);
    let body = Body {
        paragraphs: texts(answer.paragraphs),
        caution: text(msg!(sim_caution)),
        table: table(answer.rows),
        notes: texts(answer.notes.into_iter().chain(meanings(language)).collect()),
        trade_off_heading: text(msg!(sim_trade_off)),
        trade_offs: costs(scenario).filter_map(plot).collect(),
        no_trade_off: text(msg!(sim_trade_off_not_modelled)),
        cascades,
        policies_heading: text(msg!(sim_policies)),
        policies: table(policies::rows(outcomes)),
        policies_note: text(policies::note(outcomes)),
        assumptions_heading: text(msg!(sim_assumptions)),
        assumptions: texts(assumptions(outcomes)),
        limits: text(msg!(sim_limits)),
        repeat: text(msg!(sim_repeat)),
        command: inputs.command,
    };
    let title = text(msg!(sim_title, name = scenario.name));
    Ok(interlock_report::page_with_script(language, &title, &body, Some(SCRIPT)))
}

/// What the measures mean, in a language in which their names do not say so.
fn meanings(language: Language) -> Option<Message> {
    let meaning = |measure| msg!(sim_meaning, measure, meaning = msg!(report_measure, measure));
    let meanings =
        Measure::ALL[1..].iter().copied().map(meaning).filter(|_| language == Language::English);
    Message::list(meanings, msg!(separator_semicolon))
}

/// What preventing losses costs innocent people in this scenario, each with its label.
fn costs(scenario: &Scenario) -> impl Iterator<Item = (Figure, Message)> {
    let first = match scenario.topic() {
        Topic::Locks => (Figure::WrongfulLockDays, msg!(sim_wrongful_lock_days)),
        Topic::Loans => (Figure::HonestRefused, msg!(sim_honest_refused)),
    };
    let asked = Figure::HonestAsked.is_modelled(scenario);
    [first].into_iter().chain(asked.then(|| (Figure::HonestAsked, msg!(sim_honest_asked))))
}

/// Loss prevented against a cost, or none if nothing could be lost.
fn trade_off(
    outcomes: &[Outcome],
    (cost, label): (Figure, Message),
    language: Language,
) -> Option<Plot> {
    /// More runs would only fill the same area.
    const MAX_POINTS: usize = 200;
    let runs = |outcome: &Outcome| outcome.trade_offs.get(&cost).cloned().unwrap_or_default();
    let highest = outcomes.iter().flat_map(runs).map(|(cost, _)| whole(cost.ceil())).max()?;
    // The next even multiple of a power of ten, so that both ticks are round.
    let unit = 2 * 10_u64.pow((highest / 2).max(1).ilog10());
    let end = highest.max(1).next_multiple_of(unit);
    let point = |(cost, prevented): (f64, f64)| (cost / end as f64, prevented / 100.0);
    let series = outcomes.iter().zip(COLOURS.into_iter().cycle()).map(|(outcome, colour)| Series {
        label: outcome.title().text(language),
        colour,
        points: runs(outcome).into_iter().take(MAX_POINTS).map(point).collect(),
        mean: Some(point((outcome.mean(cost), outcome.mean(Figure::LossPrevented)))),
    });
    Some(Plot {
        caption: msg!(sim_trade_off_caption).text(language),
        axes: [
            Axis { label: label.text(language), ticks: [end / 2, end].map(grouped) },
            Axis::percent(msg!(sim_loss_prevented).text(language)),
        ],
        has_diagonal: false,
        series: series.collect(),
    })
}
