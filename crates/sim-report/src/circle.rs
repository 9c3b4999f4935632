//! The circle on the page: one borrower's measures over time, and the locks of each generation.

use askama::Template;
use interlock_i18n::{Language, Message, msg};
use interlock_record::{Measure, Time};
use interlock_sim::cascade::{Change, RunError, Scenario, Trace};

use crate::Outcome;
use crate::cascade::drawn_platforms;
use crate::figure::number;
use crate::samples::{BY_GENERATION, FigureSamples};
use crate::story::day;

/// The length of the time axis and of the longest bar, in pixels.
const WIDTH: f64 = 260.0;
/// The height of a lender's row, in pixels.
const ROW: usize = 14;

#[derive(Template)]
#[template(path = "circle.html")]
pub(crate) struct Circle {
    language: Language,
    borrower: u32,
    /// Acting alone, and then each policy.
    panels: Vec<Panel>,
    /// The ends of the time axis.
    days: [Message; 2],
    legend: Vec<Measure>,
}

struct Panel {
    title: Message,
    /// Each lender's name, and the times of its measures.
    lenders: Vec<(String, Vec<(Measure, Stretch)>)>,
    arrears: Vec<Stretch>,
    retracted_at: Option<f64>,
    /// The mean number of locks in each generation, and the length of its bar.
    generations: Vec<(String, f64)>,
}

/// A time on the axis, in pixels.
struct Stretch {
    x: f64,
    width: f64,
}

struct TimeAxis {
    from: Time,
    until: Time,
}

impl Circle {
    /// The circle of a borrower in the run with this seed.
    pub(crate) fn of(
        outcomes: &[Outcome],
        (seed, borrower): (u64, u32),
        language: Language,
    ) -> Result<Self, RunError> {
        let first = &outcomes[0];
        let alone = first.scenario.alone();
        let sharing = outcomes
            .iter()
            .map(|it| (it.title(), &it.scenario, &it.stated.sharing));
        let sides: Vec<_> = [(msg!(gain_alone), &alone, &first.stated.alone)]
            .into_iter()
            .chain(sharing)
            .collect();
        let traces = sides.iter().map(|it| Trace::of(it.1, seed, borrower));
        let traces = traces.collect::<Result<Vec<_>, _>>()?;

        let changes = || traces.iter().flat_map(|it| it.applied.iter().flatten());
        let axis = TimeAxis {
            from: changes().map(|it| it.at).min().unwrap_or(alone.start),
            until: alone.end(),
        };
        let locks = |samples: &FigureSamples| {
            BY_GENERATION.map(|column| samples.mean(column).map_or(0.0, |it| it.value))
        };
        let most = sides.iter().flat_map(|it| locks(it.2)).fold(1.0, f64::max);
        let platforms = drawn_platforms(&traces[0]);

        let panel =
            |((title, _, samples), trace): (&(Message, &Scenario, &FigureSamples), &Trace)| {
                let lender = |platform: &u32| {
                    let name = alone.member(*platform).to_string();
                    (name, axis.measures(&trace.applied[*platform as usize]))
                };
                let arrears = trace.plan.arrears.iter();
                let bar = |locks: f64| (number(locks), (0.8 * WIDTH * locks / most).round());
                Panel {
                    title: title.clone(),
                    lenders: platforms.iter().map(lender).collect(),
                    arrears: arrears.map(|it| axis.stretch(it.from, it.until)).collect(),
                    retracted_at: trace.plan.retracted_at().map(|at| axis.x(at)),
                    generations: locks(samples).map(bar).into(),
                }
            };
        let occurs = |measure: &Measure| changes().any(|it| it.measure == *measure);
        Ok(Self {
            language,
            borrower,
            panels: sides.iter().zip(&traces).map(panel).collect(),
            days: [axis.from, axis.until.just_before()]
                .map(|at| msg!(sim_day, day = day(&alone, at))),
            legend: Measure::ALL[1..].iter().copied().filter(occurs).collect(),
        })
    }

    fn say(&self, message: &Message) -> String {
        message.text(self.language)
    }
}

impl TimeAxis {
    fn x(&self, at: Time) -> f64 {
        let micros = |at: Time| at.since(self.from).micros() as f64;
        let share = micros(at.min(self.until)) / micros(self.until).max(1.0);
        (share * WIDTH * 10.0).round() / 10.0
    }

    fn stretch(&self, from: Time, until: Option<Time>) -> Stretch {
        let x = self.x(from);
        let width = self.x(until.unwrap_or(self.until)) - x;
        Stretch { x, width }
    }

    fn measures(&self, changes: &[Change]) -> Vec<(Measure, Stretch)> {
        let ends = changes.iter().skip(1).map(|it| Some(it.at)).chain([None]);
        let stretches = changes.iter().zip(ends);
        stretches
            .map(|(change, until)| (change.measure, self.stretch(change.at, until)))
            .collect()
    }
}
