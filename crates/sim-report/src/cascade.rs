//! One borrower's cascade under each policy: the steps of the time slider, and the graphs that it changes.

use std::collections::BTreeSet;
use std::f64::consts::TAU;

use askama::Template;
use interlock_i18n::{Language, Message, msg};
use interlock_record::{ActivityKind, Measure, Span, Statement, Time};
use interlock_sim::cascade::{Act, RunError, Scenario, Trace};

use crate::Outcome;
use crate::answer::joined;
use crate::story::{event, measures, moment};

/// More platforms do not fit on the circle.
const MAX_NODES: usize = 40;
/// More lines would hide the platforms.
const MAX_FLAGGERS_WITH_LINES: usize = 8;
const MAX_STEPS: usize = 40;
/// Changes that are further apart are separate steps.
const WAVE_GAP: Span = Span::from_days(1);
/// A wave of this many changes is also shown when it is half over.
const LONG_WAVE: usize = 6;
const RADIUS: f64 = 140.0;

#[derive(Template)]
#[template(path = "cascade.html")]
pub(crate) struct Cascade {
    language: Language,
    heading: Message,
    notes: Vec<Message>,
    graphs: Vec<Graph>,
    steps: Vec<Step>,
    /// The step that is shown first, and in print: the one with the most severe measures.
    peak: usize,
    node_radius: usize,
    legend: Vec<(Measure, Message)>,
}

struct Graph {
    title: Message,
    nodes: Vec<Node>,
}

struct Node {
    name: String,
    x: f64,
    y: f64,
    /// Its CSS classes at each step.
    classes: Vec<String>,
    /// For a platform that flags the borrower: the path of its lines to the others, and their class at each step.
    lines: Option<(String, Vec<&'static str>)>,
}

#[derive(Clone)]
struct Step {
    at: Time,
    moment: Message,
    event: Message,
    /// What platforms apply under each policy.
    states: Vec<Message>,
}

impl Cascade {
    /// The cascade of a borrower in the run with this seed.
    pub(crate) fn of(
        outcomes: &[Outcome],
        (seed, borrower): (u64, u32),
        heading: Message,
        language: Language,
    ) -> Result<Self, RunError> {
        let traces = outcomes
            .iter()
            .map(|it| Trace::of(&it.scenario, seed, borrower));
        let traces = traces.collect::<Result<Vec<_>, _>>()?;
        let scenario = &outcomes[0].scenario;

        let mut steps = steps(scenario, &traces, arrears_events(outcomes, &traces));
        let mut notes = vec![msg!(sim_cascade_choice, borrower)];
        if steps.len() > MAX_STEPS {
            let last = steps.len() - 1;
            let kept = (0..MAX_STEPS).map(|it| it * last / (MAX_STEPS - 1));
            steps = kept.map(|index| steps[index].clone()).collect();
            notes.push(msg!(sim_cascade_fewer_steps));
        }

        let platforms = drawn_platforms(&traces[0]);
        if platforms.len() < traces[0].applied.len() {
            notes.push(msg!(sim_cascade_fewer_lenders, count = platforms.len()));
        }
        let graphs = outcomes.iter().zip(&traces).map(|(outcome, trace)| Graph {
            title: outcome.title(),
            nodes: nodes(scenario, trace, &platforms, &steps),
        });

        let severity = |step: &Step| -> usize {
            traces
                .iter()
                .flat_map(|it| it.measures_at(step.at))
                .map(|it| usize::from(it.number()))
                .sum()
        };
        let peak = (0..steps.len())
            .rev()
            .max_by_key(|index| severity(&steps[*index]))
            .unwrap_or(0);
        let changes = traces.iter().flat_map(|it| it.applied.iter().flatten());
        let legend: BTreeSet<_> = changes
            .map(|it| it.measure)
            .chain([Measure::None])
            .collect();

        Ok(Self {
            language,
            heading,
            notes,
            graphs: graphs.collect(),
            steps,
            peak,
            node_radius: (380 / platforms.len()).clamp(9, 22),
            legend: legend
                .into_iter()
                .map(|measure| (measure, msg!(measure, measure)))
                .collect(),
        })
    }

    fn say(&self, message: &Message) -> String {
        message.text(self.language)
    }

    fn titles() -> [Message; 2] {
        [msg!(sim_time), msg!(sim_event)]
    }

    fn flag_legend() -> Message {
        msg!(sim_cascade_flag_legend)
    }
}

/// When the borrower falls behind, reaches a further stage, and catches up. That depends on the policy, so
/// an event names those under which it occurs, unless it occurs under all.
fn arrears_events(outcomes: &[Outcome], traces: &[Trace]) -> Vec<(Time, Message)> {
    let mut found: Vec<((Time, Message), Vec<Message>)> = Vec::new();
    for (outcome, trace) in outcomes.iter().zip(traces) {
        let mut events = Vec::new();
        for arrears in &trace.plan.arrears {
            events.push((arrears.from, msg!(sim_event_falls_behind)));
            let until = arrears.until.filter(|at| *at <= outcome.scenario.end());
            events.extend(until.map(|at| (at, msg!(sim_event_catches_up))));
        }
        let mut reported = None;
        for act in trace.plan.acts.iter().filter(|act| act.is_caused) {
            if let Statement::Flag(flag) = &act.placed.statement
                && reported.replace(flag.severity) != Some(flag.severity)
            {
                let severity = msg!(severity, severity = flag.severity);
                events.push((act.placed.position.time, msg!(sim_event_arrears, severity)));
            }
        }

        for event in events {
            match found.iter_mut().find(|(known, _)| *known == event) {
                Some((_, policies)) => policies.push(outcome.title()),
                None => found.push((event, vec![outcome.title()])),
            }
        }
    }

    let named = |((at, event), policies): ((Time, Message), Vec<Message>)| {
        if policies.len() == outcomes.len() {
            return (at, event);
        }
        let label = joined(policies, msg!(separator_comma));
        (at, msg!(gain_labelled, label, value = event))
    };
    found.into_iter().map(named).collect()
}

/// The events that are the same under every policy, those in `arrears`, and the waves of measures between them.
fn steps(scenario: &Scenario, traces: &[Trace], arrears: Vec<(Time, Message)>) -> Vec<Step> {
    let acts = &traces[0].plan.acts;
    let is_flag = |id| {
        acts.iter()
            .any(|act| act.placed.id == id && act.flag.is_some())
    };
    let is_repayment = |act: &Act| matches!(&act.placed.statement, Statement::Withdraw(it) if !is_flag(it.statement));
    let mut events: Vec<(Time, Option<Message>)> = acts
        .iter()
        .filter(|act| !act.is_caused && !is_repayment(act))
        .filter_map(|act| {
            Some((
                act.placed.position.time,
                Some(event(scenario, act.platform, &act.placed.statement)?),
            ))
        })
        .chain(arrears.into_iter().map(|(at, event)| (at, Some(event))))
        .collect();
    events.sort_by_key(|(at, _)| *at);
    // A lender withdraws all its reports on one borrower together.
    events.dedup_by(|later, earlier| {
        later.1 == earlier.1 && later.0.since(earlier.0) < Span::from_secs(1)
    });

    let times: Vec<Time> = events.iter().map(|(at, _)| *at).collect();
    let changes = traces
        .iter()
        .flat_map(|it| it.applied.iter().flatten())
        .map(|it| it.at);
    let mut changes: Vec<Time> = changes
        .filter(|at| *at <= scenario.end() && !times.contains(at))
        .collect();
    changes.sort_unstable();
    let events_before = |at: &Time| times.partition_point(|time| time < at);
    let is_one_wave = |one: &Time, next: &Time| {
        next.since(*one) <= WAVE_GAP && events_before(one) == events_before(next)
    };
    for wave in changes.chunk_by(is_one_wave) {
        if wave.len() >= LONG_WAVE {
            events.push((wave[wave.len() / 2], None));
        }
        events.push((wave[wave.len() - 1], None));
    }
    events.sort_by_key(|(at, _)| *at);

    let mut steps = Vec::new();
    let mut before = vec![Measure::None; traces.len() * traces[0].applied.len()];
    for (at, event) in events {
        let now: Vec<_> = traces.iter().flat_map(|it| it.measures_at(at)).collect();
        let [rise, fall] = [(&before, &now), (&now, &before)]
            .map(|(one, other)| one.iter().zip(other).any(|(a, b)| a < b));
        let event = event.or_else(|| match (rise, fall) {
            (true, true) => Some(msg!(sim_event_changes)),
            (true, false) => Some(msg!(sim_event_spread)),
            (false, true) => Some(msg!(sim_event_lifting)),
            (false, false) => None,
        });
        let states = traces.iter().map(|trace| state(trace, at)).collect();
        steps.extend(event.map(|event| Step {
            at,
            moment: moment(scenario, at),
            event,
            states,
        }));
        before = now;
    }
    steps
}

fn acts_until(trace: &Trace, at: Time) -> impl Iterator<Item = &Act> {
    trace
        .plan
        .acts
        .iter()
        .take_while(move |act| act.placed.position.time <= at)
}

fn state(trace: &Trace, at: Time) -> Message {
    let is_loan = |act: &&Act| matches!(&act.placed.statement, Statement::Activity(it) if it.kind == ActivityKind::Granted);
    let count = acts_until(trace, at).filter(is_loan).count();
    let loans = (count > 0).then(|| msg!(sim_loans_so_far, count));
    joined(
        [measures(&trace.measures_at(at))].into_iter().chain(loans),
        msg!(separator_semicolon),
    )
}

/// Whether a platform has flagged the borrower, and has neither retracted that nor reported a cure.
fn is_flagging(trace: &Trace, platform: u32, at: Time) -> bool {
    acts_until(trace, at)
        .filter(|act| act.platform == platform)
        .fold(false, |is_flagging, act| {
            match (&act.placed.statement, act.flag) {
                (Statement::Cure(_), _) => false,
                (_, Some(flag)) => is_flagging || flag.taken_back.is_none_or(|end| at < end),
                _ => is_flagging,
            }
        })
}

/// Those that publish something about the borrower, and as many others as fit.
pub(crate) fn drawn_platforms(trace: &Trace) -> Vec<u32> {
    let mut drawn = BTreeSet::new();
    let all = (0..).take(trace.applied.len());
    for platform in trace.plan.acts.iter().map(|act| act.platform).chain(all) {
        if drawn.len() < MAX_NODES {
            drawn.insert(platform);
        }
    }
    drawn.into_iter().collect()
}

fn nodes(scenario: &Scenario, trace: &Trace, platforms: &[u32], steps: &[Step]) -> Vec<Node> {
    let place = |index: usize| {
        let (sin, cos) = (TAU * index as f64 / platforms.len() as f64).sin_cos();
        ((RADIUS * sin).round(), (-RADIUS * cos).round())
    };
    let applied: Vec<_> = steps
        .iter()
        .map(|step| trace.measures_at(step.at))
        .collect();

    let mut flaggers = 0;
    let node = |(index, &platform): (usize, &u32)| {
        let flags: Vec<_> = steps
            .iter()
            .map(|it| {
                if is_flagging(trace, platform, it.at) {
                    "flagging"
                } else {
                    ""
                }
            })
            .collect();
        let (x, y) = place(index);
        let has_flagged = flags.iter().any(|it| !it.is_empty());
        flaggers += usize::from(has_flagged);

        let class = |(applied, flag): (&Vec<Measure>, &&str)| {
            format!("measure {} {flag}", applied[platform as usize])
        };
        let classes = applied.iter().zip(&flags).map(class).collect();
        let lines = (has_flagged && flaggers <= MAX_FLAGGERS_WITH_LINES).then(|| {
            let ends = (0..platforms.len()).map(place);
            (
                ends.map(|(to_x, to_y)| format!("M{x} {y}L{to_x} {to_y}"))
                    .collect::<Vec<_>>()
                    .concat(),
                flags,
            )
        });

        Node {
            name: scenario.member(platform).to_string(),
            x,
            y,
            classes,
            lines,
        }
    };
    platforms.iter().enumerate().map(node).collect()
}
