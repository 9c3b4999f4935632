//! The comparison as one self-contained page.

use askama::Template;
use interlock_i18n::{Language, Message, msg};
use interlock_record::Measure;
use interlock_report::chart::{Axis, Figures, Plot, Series};
use interlock_sim::cascade::{RunError, Topic};

use crate::assumptions::assumptions;
use crate::cascade::Cascade;
use crate::figure::{Figure, grouped, whole};
use crate::{Answer, Outcome};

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
    /// Or why there is none.
    trade_off: Result<Plot, String>,
    cascades: Vec<Cascade>,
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
    let row = |label, cells| texts([vec![label], cells].concat());
    let body = Body {
        paragraphs: texts(answer.paragraphs),
        caution: text(msg!(sim_caution)),
        table: Figures {
            titles: row(msg!(sim_policy), answer.titles),
            rows: answer.rows.into_iter().map(|(label, cells)| row(label, cells)).collect(),
        },
        notes: texts(answer.notes.into_iter().chain(meanings(language)).collect()),
        trade_off_heading: text(msg!(sim_trade_off)),
        trade_off: trade_off(outcomes, language)
            .ok_or_else(|| text(msg!(sim_trade_off_not_modelled))),
        cascades,
        assumptions_heading: text(msg!(sim_assumptions)),
        assumptions: texts(assumptions(scenario)),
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

/// Loss prevented against its cost, or none if nothing could be lost.
fn trade_off(outcomes: &[Outcome], language: Language) -> Option<Plot> {
    /// More runs would only fill the same area.
    const MAX_POINTS: usize = 200;
    let highest =
        outcomes.iter().flat_map(|it| &it.trade_offs).map(|(cost, _)| whole(cost.ceil())).max()?;
    // The next even multiple of a power of ten, so that both ticks are round.
    let unit = 2 * 10_u64.pow((highest / 2).max(1).ilog10());
    let end = highest.max(1).next_multiple_of(unit);
    let point = |(cost, prevented): (f64, f64)| (cost / end as f64, prevented / 100.0);
    let series = outcomes.iter().zip(COLOURS.into_iter().cycle()).map(|(outcome, colour)| Series {
        label: outcome.title().text(language),
        colour,
        points: outcome.trade_offs.iter().take(MAX_POINTS).copied().map(point).collect(),
        mean: Some(point((
            outcome.mean(Figure::cost(&outcome.scenario)),
            outcome.mean(Figure::LossPrevented),
        ))),
    });
    let cost = match outcomes[0].scenario.topic() {
        Topic::Locks => msg!(sim_wrongful_lock_days),
        Topic::Loans => msg!(sim_honest_refused),
    };
    Some(Plot {
        caption: msg!(sim_trade_off_caption).text(language),
        axes: [
            Axis { label: cost.text(language), ticks: [end / 2, end].map(grouped) },
            Axis::percent(msg!(sim_loss_prevented).text(language)),
        ],
        has_diagonal: false,
        series: series.collect(),
    })
}
