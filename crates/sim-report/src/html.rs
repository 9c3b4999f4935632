//! The comparison as one self-contained page.

use askama::Template;
use interlock_i18n::{Language, Message, msg};
use interlock_record::Measure;
use interlock_report::chart::{Axis, Figures, Plot, Series};
use interlock_report::gain::{Figure, Report, Table, grouped};
use interlock_sim::cascade::RunError;
use interlock_sim::cascade::scenario::MAX_COMPARED;

use crate::answer::result;
use crate::cascade::Cascade;
use crate::circle::Circle;
use crate::figure::whole;
use crate::samples::FigureSamples;
use crate::tables::{comparison, further};
use crate::{Outcome, all_assumptions, headline, policies};

const COLOURS: [&str; MAX_COMPARED] = [
    "#0b5cad", "#d9730d", "#57606a", "#1a7f37", "#8250df", "#a4231c", "#bf3989", "#1f2328",
];
const ALONE_COLOUR: &str = "#a8b1ba";
/// What preventing losses costs innocent people. Each gets a plot.
const COSTS: [Figure; 2] = [Figure::WrongfulMeasures, Figure::GoodTroubled];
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
    report: String,
    file_heading: String,
    /// The scenario file with its settings applied.
    file: &'a str,
    repeat: String,
    command: &'a str,
}

#[derive(Template)]
#[template(path = "charts.html")]
struct Charts {
    trade_off_heading: String,
    trade_offs: Vec<Plot>,
    /// Why there are none.
    no_trade_off: String,
    cascades: Vec<Cascade>,
    policies_heading: String,
    policies: Figures,
    policies_note: String,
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
    let scenario = &outcomes[0].scenario;
    let mut cascades = Vec::new();
    for (index, heading) in [
        (1, msg!(sim_cascade_mistake)),
        (0, msg!(sim_cascade_deserved)),
    ] {
        if let Some(example) = outcomes.iter().filter_map(|it| it.examples[index]).max() {
            cascades.push(Cascade::of(
                outcomes,
                (inputs.seed, example.borrower()),
                heading,
                language,
            )?);
        }
    }

    let mistakes = outcomes.iter().filter_map(|it| it.examples[1]);
    let circle = mistakes.filter(|it| it.is_circle()).max();
    let circle = circle.map(|it| Circle::of(outcomes, (inputs.seed, it.borrower()), language));
    let circle = circle.transpose()?.map_or_default(|it| it.to_string());

    let rules = Table {
        heading: msg!(sim_policies),
        titles: outcomes.iter().map(Outcome::title).collect(),
        rows: policies::rows(outcomes),
        notes: Vec::new(),
    };
    let charts = Charts {
        trade_off_heading: text(msg!(sim_trade_off)),
        trade_offs: COSTS
            .into_iter()
            .filter_map(|it| trade_off(outcomes, it, language))
            .collect(),
        no_trade_off: text(msg!(sim_trade_off_not_modelled)),
        cascades,
        policies_heading: rules.heading.text(language),
        policies: rules.figures(language),
        policies_note: text(policies::note(outcomes)),
    };

    // The circle comes before the long tables.
    let mut beginning = headline(outcomes);
    beginning.warnings.insert(0, msg!(sim_caution));
    beginning.answer.extend(outcomes.iter().map(result));

    let mut comparison = comparison(outcomes);
    comparison.notes.extend(meanings(language));
    if outcomes[0].varied.is_empty() {
        comparison.notes.push(msg!(sim_note_sensitivity));
    }
    let rest = Report {
        facts: Vec::new(),
        warnings: Vec::new(),
        answer: Vec::new(),
        comparison,
        details: further(outcomes),
        assumptions: all_assumptions(outcomes),
    };

    let body = Body {
        report: beginning.body(language, &circle) + &rest.body(language, &charts),
        file_heading: text(msg!(sim_scenario_file)),
        file: scenario.texts.first().map_or("", |(_, text)| text),
        repeat: text(msg!(sim_repeat)),
        command: inputs.command,
    };
    let title = text(msg!(sim_title, name = scenario.name));
    Ok(interlock_report::page_with_script(
        language,
        &title,
        &body,
        Some(SCRIPT),
    ))
}

/// What the measures mean, in a language in which their names do not say so.
fn meanings(language: Language) -> Option<Message> {
    if language != Language::English {
        return None;
    }

    let meaning = |measure| msg!(sim_meaning, measure, meaning = msg!(ui_measure, measure));
    let meanings = Measure::ALL[1..].iter().copied().map(meaning);
    Message::list(meanings, msg!(separator_semicolon))
}

/// Loss prevented against a cost, or none if nothing could be lost.
fn trade_off(outcomes: &[Outcome], cost: Figure, language: Language) -> Option<Plot> {
    /// More runs would only fill the same area.
    const MAX_POINTS: usize = 200;
    let benefit = Figure::LossPrevented;
    let runs = |samples: &FigureSamples| -> Vec<(f64, f64)> {
        samples
            .values(cost.name())
            .zip(samples.values(benefit.name()))
            .filter_map(|(x, y)| x.zip(y))
            .collect()
    };

    let sides = outcomes
        .iter()
        .map(|it| &it.stated.sharing)
        .chain([&outcomes[0].stated.alone]);
    let highest = sides
        .flat_map(runs)
        .map(|(cost, _)| whole(cost.ceil()))
        .max()?;
    // The next even multiple of a power of ten, so that both ticks are round.
    let unit = 2 * 10_u64.pow((highest / 2).max(1).ilog10());
    let end = highest.max(1).next_multiple_of(unit);

    let point = |(cost, prevented): (f64, f64)| (cost / end as f64, prevented / 100.0);
    let one = |label: Message, colour: &'static str, samples: &FigureSamples| {
        let means = samples.mean(cost.name()).zip(samples.mean(benefit.name()));
        Series {
            label: label.text(language),
            colour,
            points: runs(samples)
                .into_iter()
                .take(MAX_POINTS)
                .map(point)
                .collect(),
            mean: means.map(|(x, y)| point((x.value, y.value))),
        }
    };

    let first = &outcomes[0];
    let alone = msg!(
        gain_labelled,
        label = msg!(gain_alone),
        value = first.title()
    );
    let series = outcomes
        .iter()
        .zip(COLOURS.into_iter().cycle())
        .map(|(outcome, colour)| {
            let label = msg!(
                gain_labelled,
                label = msg!(gain_sharing),
                value = outcome.title()
            );
            one(label, colour, &outcome.stated.sharing)
        });
    let series = series.chain([one(alone, ALONE_COLOUR, &first.stated.alone)]);

    Some(Plot {
        caption: msg!(sim_trade_off_caption).text(language),
        axes: [
            Axis {
                label: cost.label().text(language),
                ticks: [end / 2, end].map(grouped),
            },
            Axis::percent(benefit.label().text(language)),
        ],
        has_diagonal: false,
        series: series.collect(),
    })
}
