//! The tables of an answer: acting alone beside sharing, the same under other assumptions, and details.

use interlock_i18n::{Message, msg};
use interlock_record::Measure;
use interlock_report::gain::{Figure, Row, Table};
use interlock_sim::cascade::scenario::Assumption;
use interlock_sim::cascade::{NET, Topic};

use crate::answer::joined;
use crate::assumptions::percent;
use crate::samples::{BY_GENERATION, FigureSamples, LOCKED_ELSEWHERE};
use crate::{COMPARED, FigureMean, Outcome, PairedRuns};

pub(crate) fn comparison(outcomes: &[Outcome]) -> Table {
    let rows = |outcome: &Outcome| {
        COMPARED
            .map(|figure| (figure.label(), cells(&outcome.stated, figure.name())))
            .into()
    };
    Table {
        notes: vec![msg!(gain_note_terms), msg!(sim_note_counts)],
        ..by_policy(msg!(gain_comparison), outcomes, rows)
    }
}

/// The tables after the [`comparison`].
pub(crate) fn further(outcomes: &[Outcome]) -> Vec<Table> {
    let mut tables = sensitivity(outcomes);
    tables.push(details(outcomes));
    tables
}

/// How the gain and the harm move with the assumptions, if these were varied.
fn sensitivity(outcomes: &[Outcome]) -> Vec<Table> {
    let first = &outcomes[0];
    let table = |(column, figure): (&str, Message)| {
        let rows = |outcome: &Outcome| -> Vec<Row> {
            let varied = outcome.varied.iter().map(|(assumption, runs)| {
                let cells = runs.as_ref().map(|it| cells(it, column));
                (
                    label(*assumption),
                    cells.unwrap_or_else(|| vec![msg!(sim_not_modelled); 3]),
                )
            });
            let stated = (msg!(sim_as_stated), cells(&outcome.stated, column));
            [stated].into_iter().chain(varied).collect()
        };
        by_policy(msg!(sim_sensitivity, figure), outcomes, rows)
    };
    let shared =
        [Figure::LossPrevented, Figure::WrongfulMeasures].map(|it| (it.name(), it.label()));
    let figures = [(NET, msg!(sim_net))]
        .into_iter()
        .chain(shared)
        .chain([(LOCKED_ELSEWHERE, msg!(sim_locked_elsewhere))]);
    let is_shown =
        |column: &str| !first.varied.is_empty() && first.stated.sharing.is_modelled(column);
    figures.filter(|it| is_shown(it.0)).map(table).collect()
}

/// Who is locked or refused when lenders share, with a column per policy.
fn details(outcomes: &[Outcome]) -> Table {
    let scenario = &outcomes[0].scenario;
    let mut rows = Vec::new();
    let mut notes = Vec::new();

    if scenario.has_draws() {
        rows.push(row(
            msg!(sim_loss_prevented_elsewhere),
            outcomes,
            &["loss_prevented_elsewhere"],
        ));
    }
    if scenario.topic() == Topic::Locks {
        rows.extend(locks(outcomes));
        notes.push(msg!(sim_note_terms));
    }
    if scenario.has_applications() {
        rows.extend([
            (msg!(sim_applicants), Vec::new()),
            row(
                msg!(sim_defaulters_with_loan),
                outcomes,
                &["ring_borrowers"],
            ),
            row(msg!(sim_honest_asked), outcomes, &["honest_asked"]),
            row(msg!(sim_honest_refused), outcomes, &["honest_refused"]),
            row(
                msg!(sim_honest_without_loan),
                outcomes,
                &["honest_without_loan"],
            ),
        ]);
    }
    if scenario.has_regulars() {
        let people = ["regular_asked", "regular_persons"];
        let drawdowns = ["regular_proofs", "regular_drawdowns"];
        rows.extend([
            (msg!(sim_regulars), Vec::new()),
            row(msg!(sim_regulars_asked), outcomes, &people),
            row(msg!(sim_regulars_refused), outcomes, &["regular_refused"]),
            row(msg!(sim_regulars_proofs), outcomes, &drawdowns),
        ]);
    }

    let titles = outcomes.iter().map(Outcome::title).collect();
    Table {
        heading: msg!(sim_details),
        titles,
        rows,
        notes,
    }
}

/// The columns that count people whose most severe measure at other lenders was this: rightly, and wrongly.
pub(crate) fn most_severe(measure: Measure) -> [String; 2] {
    ["true", "wrongful"].map(|side| format!("elsewhere_{measure}_{side}").to_lowercase())
}

fn locks(outcomes: &[Outcome]) -> Vec<Row> {
    let scenario = &outcomes[0].scenario;
    let row = |label: Message, columns: &[&str]| row(label, outcomes, columns);
    let unless_zero = |label: Message, columns: &[&str]| {
        let occurs = |it: &Outcome| columns.iter().any(|column| it.mean_or_zero(column) > 0.0);
        outcomes.iter().any(occurs).then(|| row(label, columns))
    };

    let mut rows = vec![row(
        msg!(sim_wrongful_lock_days),
        &["wrongful_days_elsewhere"],
    )];
    rows.extend(unless_zero(
        msg!(sim_outlasting_lock_days),
        &["outlasting_days_elsewhere"],
    ));

    let percent = scenario.collective_permille as f64 / 10.0;
    let elsewhere = ["persons_locked_elsewhere_true", LOCKED_ELSEWHERE];
    rows.extend([
        (
            msg!(
                sim_people_locked,
                watch = msg!(measure, measure = scenario.watch)
            ),
            Vec::new(),
        ),
        row(
            msg!(sim_by_any_lender),
            &["persons_locked_true", "persons_locked_wrongful"],
        ),
        row(msg!(sim_by_other_lenders), &elsewhere),
        row(
            msg!(sim_collectively, percent),
            &["collective_true", "collective_wrongful"],
        ),
    ]);

    let by_measure = |measure: &Measure| {
        unless_zero(
            msg!(measure, measure),
            &most_severe(*measure).each_ref().map(String::as_str),
        )
    };
    let measures: Vec<_> = Measure::ALL[1..].iter().filter_map(by_measure).collect();
    if !measures.is_empty() {
        rows.push((msg!(sim_most_severe), Vec::new()));
    }
    rows.extend(measures);

    rows.extend([
        (msg!(sim_wrongful_locks), Vec::new()),
        row(msg!(sim_widest_mistake), &["widest_mistake"]),
        row(msg!(sim_spread_after), &["spread_p50"]),
        row(msg!(sim_lifted_after), &["lifted_p50"]),
        row(msg!(sim_never_lifted), &["persons_never_lifted"]),
    ]);
    rows.extend(unless_zero(msg!(sim_circle_generations), &BY_GENERATION));
    rows.extend(unless_zero(
        msg!(sim_circle_still_locked),
        &["circle_still_locked"],
    ));
    rows
}

/// A row with a cell per policy, in which slashes separate the figures.
fn row(label: Message, outcomes: &[Outcome], columns: &[&str]) -> Row {
    let cells = |outcome: &Outcome| {
        let parts = columns.iter().map(|it| cell(&outcome.stated.sharing, it));
        joined(parts, Message::verbatim(" / "))
    };
    (label, outcomes.iter().map(cells).collect())
}

/// A column's mean, or why it has none.
pub(crate) fn cell(samples: &FigureSamples, column: &str) -> Message {
    let mean = samples.mean(column);
    mean.map_or_else(|| absent(samples, column), FigureMean::cell)
}

/// A table for [`cells`]. With several policies, each heads its own rows.
fn by_policy(heading: Message, outcomes: &[Outcome], rows: impl Fn(&Outcome) -> Vec<Row>) -> Table {
    let rows = outcomes.iter().flat_map(|outcome| {
        let title = msg!(
            gain_labelled,
            label = msg!(sim_policy),
            value = outcome.title()
        );
        (outcomes.len() > 1)
            .then_some((title, Vec::new()))
            .into_iter()
            .chain(rows(outcome))
    });
    let titles = vec![msg!(gain_alone), msg!(gain_sharing), msg!(sim_difference)];
    Table {
        heading,
        titles,
        rows: rows.collect(),
        notes: Vec::new(),
    }
}

fn cells(runs: &PairedRuns, column: &str) -> Vec<Message> {
    match runs.compare(column) {
        Some([alone, sharing, gain]) => vec![alone.cell(), sharing.cell(), gain.difference_cell()],
        None => vec![absent(&runs.sharing, column); 3],
    }
}

/// Why a column has no mean.
fn absent(samples: &FigureSamples, column: &str) -> Message {
    if samples.is_modelled(column) {
        msg!(sim_no_case)
    } else {
        msg!(sim_not_modelled)
    }
}

fn label(assumption: Assumption) -> Message {
    match assumption {
        Assumption::ProofStopsPpm(ppm) => msg!(sim_varied_proof, share = percent(ppm)),
        Assumption::NoticePercent(percent) => {
            let factor = percent as f64 / 100.0;
            msg!(sim_varied_noticing, factor)
        }
        Assumption::TogetherPpm(ppm) => msg!(sim_varied_together, share = percent(ppm)),
        Assumption::DependentPpm(ppm) => msg!(sim_varied_dependent, share = percent(ppm)),
    }
}
